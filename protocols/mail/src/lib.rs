//! Mail from the registry to registrants, to requesters of data, and to its own staff.
//!
//! Rules decide who gets which mail, and record that in the journal. [`MailDispatcher`] follows the journal on the leader. `draft`
//! decrypts the address and renders the text with [`template`]. [`smtp`] sends it to a mail server. [`bounce_parser`] reads
//! bounces.
//!
//! Addresses and links are only in the mails: never in a log, nor in an error.

#![cfg_attr(test, allow(clippy::disallowed_methods, reason = "the files of tests need no sync"))]

mod bounce_classification;
pub mod bounce_parser;
mod case_notices;
mod change_notices;
mod compose;
mod dnssec_notices;
mod error;
mod failure_notices;
mod freeze_notices;
mod implicit_tls;
mod invoice_mail;
mod loss_warnings;
mod mime_message;
mod pick_next_mail;
mod registrant_message;
mod send_loop;
mod settings;
pub mod smtp;
mod staff_addresses;
pub mod template;
mod user_mail;
pub mod verification_provider;
mod verification_provider_backoff;

pub use error::{ComposeError, MailError, PasswordFileError, SmtpConnectError};
pub use mime_message::{EncodedMail, MailHeaders, MailSender, Mailbox, compose};
pub use send_loop::MailDispatcher;
pub use settings::MailSettings;
pub use smtp::{DeliveryError, SmtpConnection, SmtpServer, SmtpTls};
pub use template::CATALOG;
pub use verification_provider::VerificationProvider;
