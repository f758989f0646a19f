//! The job that deletes old backups. While nothing is due, it sends no request.

use super::{BackupService, BackupServiceError};
use crate::confirmed_time;
use backup::BackupCatalog;
use job::{Job, JobProgress};
use registry::{HOUR_MS, Timestamp};
use std::sync::Arc;

impl BackupService {
    /// Runs until the task is dropped.
    pub(super) async fn prune(self: Arc<Self>, mut job: Job, keep_days: u32) {
        let progress = job.progress();
        // When the window begins at this time, there is something to delete. `None`: unknown.
        let mut next: Option<Timestamp> = None;
        loop {
            let was_interrupted = job.wait().await.was_interrupted;
            if std::mem::take(&mut self.state().needs_prune) || was_interrupted {
                next = None;
            }
            let start = confirmed_time::now(&self.cluster).plus_ms(-i64::from(keep_days) * 24 * HOUR_MS);
            next = job.run(self.prune_before(start, next, &progress)).await;
            self.metrics.set_backup_failing("prune", next.is_none());
        }
    }

    async fn prune_before(
        &self,
        start: Timestamp,
        next: Option<Timestamp>,
        progress: &JobProgress,
    ) -> Result<Timestamp, BackupServiceError> {
        if let Some(next) = next.filter(|next| start < *next) {
            return Ok(next);
        }
        let catalog = BackupCatalog::load(self.location_with_progress(progress).await?).await?;
        let pruned = backup::prune(&catalog, start).await?;
        if !pruned.backups.is_empty() {
            let backups = pruned.backups.len();
            let log_files = pruned.log_files;
            tracing::info!(backups, log_files, "old backups were deleted");
        }
        Ok(pruned.next.unwrap_or(Timestamp::LAST))
    }
}
