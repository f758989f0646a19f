//! Why a backup could not be made or used.

use std::fmt;
use storage::{SnapshotError, StorageError};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BackupError {
    /// A file is missing, was cut or was changed, or it can't be read although others can.
    #[error("{file} is damaged: {reason}")]
    Damaged { file: String, reason: String },
    /// The location can't be read or written.
    #[error("{location}: {reason}")]
    Location { location: String, reason: String },
    /// The request is impossible with the existing data.
    #[error("{0}")]
    Refused(String),
    /// The archive has more than one history, and an operator must decide.
    #[error("{0}")]
    Forked(String),
    /// A state could not be read or built.
    #[error("{0}")]
    State(String),
}

impl BackupError {
    pub(crate) fn damaged(file: &str, reason: impl fmt::Display) -> BackupError {
        BackupError::Damaged { file: file.to_owned(), reason: reason.to_string() }
    }

    pub(crate) fn location(location: &str, reason: impl fmt::Display) -> BackupError {
        let hint = config::service_sandbox::hint(&format!("{location}: {reason}"));
        BackupError::Location { location: location.to_owned(), reason: format!("{reason}{hint}") }
    }

    pub(crate) fn legacy_fork(location: &impl fmt::Display) -> BackupError {
        BackupError::Forked(format!(
            "{location} has another history than this node, because a machine was copied or rolled back. Stop any copy"
        ))
    }

    pub(crate) fn state(reason: impl fmt::Display) -> BackupError {
        BackupError::State(reason.to_string())
    }
}

impl From<SnapshotError> for BackupError {
    fn from(error: SnapshotError) -> BackupError {
        match error {
            // The cause names the folder.
            SnapshotError::DiskFull(cause) => BackupError::state(cause),
            other => BackupError::state(other),
        }
    }
}

macro_rules! state_errors {
    ($($error:ty),* $(,)?) => {
        $(impl From<$error> for BackupError {
            fn from(error: $error) -> BackupError {
                BackupError::state(error)
            }
        })*
    };
}

state_errors!(StorageError, config::ProvisionError, config::BundleError, tokio::task::JoinError);
