//! The errors of sending mail. Their messages contain no recipient's address, no link and no registrant's data.

use crate::{DeliveryError, smtp::SmtpCommandError, verification_provider::ProviderError};
use registry::{RuleError, Unavailable};
use std::{io, path::PathBuf};
use storage::StorageError;

/// Why a mail can't be encoded.
#[derive(Debug, thiserror::Error)]
pub enum ComposeError {
    /// An address of the configuration.
    #[error("{0:?} is not an address")]
    Mailbox(String),
    #[error("the recipient's address is malformed")]
    Recipient,
    #[error(transparent)]
    Encode(#[from] io::Error),
}

/// Why a file with a password or a shared secret can't be used.
#[derive(Debug, thiserror::Error)]
pub enum PasswordFileError {
    #[error("{path}: {cause}")]
    Io { path: PathBuf, cause: io::Error },
    #[error("{0}: the first line is empty")]
    Empty(PathBuf),
}

/// Why there is no connection to the mail server. `server` is its host and port.
#[derive(Debug, thiserror::Error)]
pub enum SmtpConnectError {
    #[error("{server} did not answer within {seconds} s")]
    Timeout { server: String, seconds: u64 },
    #[error(transparent)]
    Lookup(#[from] dial::LookupError),
    #[error("{server}: connecting: {cause}")]
    Connect { server: String, cause: io::Error },
    #[error("{server}: {step}: {cause}")]
    Step { server: String, step: &'static str, cause: SmtpCommandError },
    #[error("{server} does not offer STARTTLS; set tls to \"tls\" or \"none\"")]
    NoStartTls { server: String },
    #[error(transparent)]
    Password(#[from] PasswordFileError),
}

/// Why a mail was not sent, or a run of the mail queue failed.
#[derive(Debug, thiserror::Error)]
pub enum MailError {
    #[error(transparent)]
    Compose(#[from] ComposeError),
    #[error(transparent)]
    Connect(#[from] SmtpConnectError),
    #[error(transparent)]
    Delivery(#[from] DeliveryError),
    #[error(transparent)]
    Provider(#[from] std::sync::Arc<ProviderError>),
    #[error("the mails can't be read: {0}")]
    Read(Box<RuleError>),
    #[error("a mail's result can't be recorded: {0}")]
    Record(String),
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
}
