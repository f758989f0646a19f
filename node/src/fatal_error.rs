//! Fatal errors: one line that says what was wrong, where, and what to do.

use std::{fmt, io, net::SocketAddr};

/// The result of functions whose errors end the process.
pub type NodeResult = Result<(), FatalError>;

/// A fatal error with its message for the operator.
#[derive(Debug)]
pub struct FatalError(String);

impl FatalError {
    pub fn new(reason: impl fmt::Display) -> FatalError {
        FatalError(reason.to_string())
    }

    /// Formats the message as `what: reason`.
    pub fn with_context(what: impl fmt::Display, reason: impl fmt::Display) -> FatalError {
        FatalError(format!("{what}: {reason}"))
    }

    /// Returns an error about a port that can't be opened. `what` is the service.
    pub fn bind(what: &str, address: SocketAddr, cause: &io::Error) -> FatalError {
        let reason = match cause.kind() {
            io::ErrorKind::AddrInUse => "another process already uses that port".to_owned(),
            io::ErrorKind::AddrNotAvailable => "this machine has no such address".to_owned(),
            io::ErrorKind::PermissionDenied => "not permitted (ports below 1024 need a privilege)".to_owned(),
            _ => cause.to_string(),
        };
        FatalError(format!("{what} cannot listen on {address}: {reason}"))
    }
}

impl fmt::Display for FatalError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

macro_rules! impl_from {
    ($($error:ty),* $(,)?) => {
        $(impl From<$error> for FatalError {
            fn from(error: $error) -> FatalError {
                FatalError::new(error)
            }
        })*
    };
}

impl_from!(
    admin::SocketError,
    config::ConfigError,
    config::BundleError,
    config::InitError,
    upgrade::Error,
    raft::StartError,
    storage::StorageError,
    net::BindError,
    net::tls::TlsError,
    rustls::Error,
);
