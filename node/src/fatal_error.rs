//! Fatal errors: one line that says what was wrong, where, and what to do.

use std::{fmt, io, net::SocketAddr, process::ExitCode};

/// The result of functions whose errors end the process.
pub type NodeResult = Result<(), FatalError>;

/// A fatal error with its message for the operator.
#[derive(Debug)]
pub struct FatalError {
    message: String,
    damage: Option<DamageCause>,
    persistence: Persistence,
    is_usage: bool,
}

/// Whether another start can end differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    Unknown,
    /// Only an operator can remove the cause.
    Lasting,
    /// Something is missing that a machine may get late, such as an address.
    Late,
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
        FatalError {
            message: reason.to_string(),
            damage: None,
            persistence: Persistence::Unknown,
            is_usage: false,
        }
    }

    /// The command line lacks something.
    pub fn usage(reason: impl fmt::Display) -> FatalError {
        FatalError { is_usage: true, ..FatalError::new(reason) }
    }

    pub fn exit_code(&self) -> ExitCode {
        ExitCode::from(if self.is_usage { 2 } else { 1 })
    }

    /// Proved damage to the state file, which the node repairs.
    pub fn damaged(cause: DamageCause, reason: impl fmt::Display) -> FatalError {
        FatalError { damage: Some(cause), ..FatalError::new(reason) }
    }

    pub fn damage(&self) -> Option<DamageCause> {
        self.damage
    }

    pub fn persistence(&self) -> Persistence {
        self.persistence
    }

    pub fn with_persistence(self, persistence: Persistence) -> FatalError {
        FatalError { persistence, ..self }
    }

    /// Formats the message as `what: reason`.
    pub fn with_context(what: impl fmt::Display, reason: impl fmt::Display) -> FatalError {
        FatalError::new(format!("{what}: {reason}"))
    }

    /// Returns an error about a port that can't be opened. `what` is the service.
    pub fn bind(what: &str, address: SocketAddr, cause: &io::Error) -> FatalError {
        let reason = match cause.kind() {
            io::ErrorKind::AddrInUse => "another process already uses that port".to_owned(),
            io::ErrorKind::AddrNotAvailable if ["peers", "raft"].contains(&what) => {
                "this machine has no such address; if a router has it, set behind_nat = true".to_owned()
            }
            io::ErrorKind::AddrNotAvailable => "this machine has no such address".to_owned(),
            io::ErrorKind::PermissionDenied => "not permitted (ports below 1024 need a privilege)".to_owned(),
            _ => cause.to_string(),
        };
        FatalError::new(format!("{what} cannot listen on {address}: {reason}")).of_bind(cause)
    }

    fn of_bind(self, cause: &io::Error) -> FatalError {
        let is_late = cause.kind() == io::ErrorKind::AddrNotAvailable;
        self.with_persistence(if is_late { Persistence::Late } else { Persistence::Unknown })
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
    rustls::Error,
);

impl From<net::BindError> for FatalError {
    fn from(error: net::BindError) -> FatalError {
        FatalError::new(&error).of_bind(&error.cause)
    }
}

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
