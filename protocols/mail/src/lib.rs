//! Mail from the registry to holders of domain names, to people who ask for data, and to its own staff.
//!
//! Rules decide who gets which letter, and record that in the journal. [`Queue`] follows the journal on the leader. `write`
//! decrypts the address and composes the text from [`letter`]. [`post`] sends it to a mail server. [`report`] reads
//! bounces.
//!
//! Addresses and links are only in the mails: never in a log, nor in an error.

mod cursor;
mod diagnosis;
pub mod letter;
mod message;
pub mod post;
mod queue;
pub mod report;
pub mod service;
mod service_client;
mod settings;
mod write;

pub use message::{Headers, Mail, Mailbox, Sender, compose};
pub use post::{Post, Server, Tls, Undelivered};
pub use queue::Queue;
pub use service::Service;
pub use settings::Settings;
