//! Starts backups, and reports on them. The node makes them.

use super::{Context, Handle, NodeControl};
use crate::wire::{ApiError, ApiErrorKind, BackupStatus, CreateBackup, ShowBackupStatus};
use registry::Backend;
use std::future::Future;

/// What the node provides for backups.
pub trait BackupControl {
    /// Starts a backup, unless one is already being made.
    fn start_backup(&self) -> impl Future<Output = Result<BackupStatus, String>> + Send;

    /// The present state of backups.
    fn backup_status(&self) -> impl Future<Output = Result<BackupStatus, String>> + Send;
}

fn unavailable(reason: String) -> ApiError {
    ApiError::new(ApiErrorKind::Unavailable, "no_backup", reason)
}

impl<B: Backend, C: NodeControl> Handle<B, C> for CreateBackup {
    async fn handle(self, context: &Context<B, C>) -> Result<BackupStatus, ApiError> {
        context.services().control.start_backup().await.map_err(unavailable)
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowBackupStatus {
    async fn handle(self, context: &Context<B, C>) -> Result<BackupStatus, ApiError> {
        context.services().control.backup_status().await.map_err(unavailable)
    }
}
