//! What `cluster.toml` configures: a type for each section, and the file's parser and writer.

pub(crate) mod access;
pub(crate) mod address;
pub(crate) mod backup;
pub(crate) mod file;
pub(crate) mod limits;
pub(crate) mod mail;
pub(crate) mod role;

/// A word that is not one of those that its key allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseChoiceError {
    #[error("the role must be voter, standby or edge")]
    Role,
    #[error("the profile must be region or continent")]
    Profile,
    #[error("must be tls, starttls or none")]
    MailTls,
}
