//! What `cluster.toml` configures: a type for each section, and the file's parser and writer.

pub(crate) mod backup;
pub(crate) mod dns_checks;
pub(crate) mod election_profile;
pub(crate) mod file;
pub(crate) mod host;
pub(crate) mod https;
pub(crate) mod limits;
mod listen_addresses;
pub(crate) mod mail;
pub(crate) mod memory;
pub(crate) mod network_access;
pub(crate) mod node_address;
pub(crate) mod role;
pub(crate) mod verification_provider;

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
