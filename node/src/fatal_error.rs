//! Fatal errors: one line that says what was wrong, where, and what to do.

use std::{fmt, io, net::SocketAddr};

/// The result of functions whose errors end the process.
pub type NodeResult = Result<(), FatalError>;

/// A fatal error with its message for the operator.
#[derive(Debug)]
pub struct FatalError {
    message: String,
    damage: Option<DamageCause>,
}

/// Why the state file is damaged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DamageCause {
    Disk,
    Drill,
    /// Its pages are sound, but its digest misses its rows, and no other voter can say whether a defect did that.
    Digest,
}

impl FatalError {
    pub fn new(reason: impl fmt::Display) -> FatalError {
        FatalError { message: reason.to_string(), damage: None }
    }

    /// Proved damage to the state file, which the node repairs.
    pub fn damaged(cause: DamageCause, reason: impl fmt::Display) -> FatalError {
        FatalError { message: reason.to_string(), damage: Some(cause) }
    }

    pub fn damage(&self) -> Option<DamageCause> {
        self.damage
    }

    /// Formats the message as `what: reason`.
    pub fn with_context(what: impl fmt::Display, reason: impl fmt::Display) -> FatalError {
        FatalError::new(format!("{what}: {reason}"))
    }

    /// Returns an error about a port that can't be opened. `what` is the service.
    pub fn bind(what: &str, address: SocketAddr, cause: &io::Error) -> FatalError {
        let reason = match cause.kind() {
            io::ErrorKind::AddrInUse => "another process already uses that port".to_owned(),
            io::ErrorKind::AddrNotAvailable => "this machine has no such address".to_owned(),
            io::ErrorKind::PermissionDenied => "not permitted (ports below 1024 need a privilege)".to_owned(),
            _ => cause.to_string(),
        };
        FatalError::new(format!("{what} cannot listen on {address}: {reason}"))
    }
}

impl fmt::Display for FatalError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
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
    storage::StorageError,
    net::BindError,
    rustls::Error,
);

impl From<upgrade::Error> for FatalError {
    fn from(error: upgrade::Error) -> FatalError {
        match error {
            upgrade::Error::DamagedState(reason) => FatalError::damaged(DamageCause::Disk, reason),
            other => FatalError::new(other),
        }
    }
}

impl From<raft::StartError> for FatalError {
    fn from(error: raft::StartError) -> FatalError {
        match error {
            // Damage to the file's header can look like a crash, and bring back an earlier flush.
            raft::StartError::StateLost { state, purged, .. } => FatalError::damaged(
                DamageCause::Disk,
                format!(
                    "the state file is lost or old: it ends at entry {state}, but the log begins after {purged}"
                ),
            ),
            other => FatalError::new(other),
        }
    }
}

impl From<net::tls::TlsError> for FatalError {
    fn from(error: net::tls::TlsError) -> FatalError {
        FatalError::new(format!(
            "{error}; copy the certificate and its key again, or name others in cluster.toml"
        ))
    }
}
