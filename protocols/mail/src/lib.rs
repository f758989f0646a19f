//! Mail from the registry to registrants, to requesters of data, and to its own staff.
//!
//! Rules decide who gets which mail, and record that in the journal. [`MailDispatcher`] follows the journal on the leader. `draft`
//! decrypts the address and renders the text with [`template`]. [`smtp`] sends it to a mail server. [`bounce`] reads
//! bounces.
//!
//! Addresses and links are only in the mails: never in a log, nor in an error.

pub mod bounce;
mod bounce_classification;
mod compose;
mod error;
mod message;
mod next_mail;
pub mod provider;
mod provider_client;
mod queue;
mod settings;
pub mod smtp;
pub mod template;

pub use error::{ComposeError, MailError, PasswordFileError, SmtpConnectError};
pub use message::{EncodedMail, MailHeaders, MailSender, Mailbox, compose};
pub use provider::VerificationProvider;
pub use queue::MailDispatcher;
pub use settings::MailSettings;
pub use smtp::{DeliveryError, SmtpConnection, SmtpServer, SmtpTls};
