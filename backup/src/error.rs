//! Why a backup could not be made or used.

use std::fmt;
use storage::{SnapshotError, StorageError};

#[derive(Clone, Debug)]
pub enum BackupError {
    /// A file is missing, was cut or was changed.
    Damaged { file: String, reason: String },
    /// The location can't be read or written.
    Location { location: String, reason: String },
    /// The request is impossible with the existing data.
    Refused(String),
    /// A state could not be read or built.
    State(String),
}

impl BackupError {
    pub(crate) fn damaged(file: &str, reason: impl fmt::Display) -> BackupError {
        BackupError::Damaged { file: file.to_owned(), reason: reason.to_string() }
    }

    pub(crate) fn state(reason: impl fmt::Display) -> BackupError {
        BackupError::State(reason.to_string())
    }
}

impl fmt::Display for BackupError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BackupError::Damaged { file, reason } => write!(f, "{file} is damaged: {reason}"),
            BackupError::Location { location, reason } => write!(f, "{location}: {reason}"),
            BackupError::Refused(reason) | BackupError::State(reason) => f.write_str(reason),
        }
    }
}

impl std::error::Error for BackupError {}

macro_rules! state_errors {
    ($($error:ty),* $(,)?) => {
        $(impl From<$error> for BackupError {
            fn from(error: $error) -> BackupError {
                BackupError::state(error)
            }
        })*
    };
}

state_errors!(
    StorageError,
    SnapshotError,
    cluster::ProvisionError,
    cluster::BundleError,
    tokio::task::JoinError
);
