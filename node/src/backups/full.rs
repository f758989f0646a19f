//! The job that backs up the whole state. While nothing is due, it sends no request.

use super::{BackupService, BackupServiceError};
use crate::confirmed_time;
use backup::BackupManifest;
use job::{Job, JobProgress};
use registry::HOUR_MS;
use std::sync::Arc;

impl BackupService {
    /// Runs until the task is dropped.
    pub(super) async fn run_full_backups(self: Arc<Self>, mut job: Job, every_h: u32) {
        let progress = job.progress();
        // The newest backup. Valid only while this node leads, because other leaders make backups too.
        let mut newest = None;
        loop {
            if job.wait().await.was_interrupted {
                newest = None;
            }
            let saved = job.run(self.backup_if_due(every_h, &mut newest, &progress)).await;
            self.metrics.set_backup_failing("state", saved.is_none());
        }
    }

    /// Makes a backup now, and reads it again. Returns `false` if another one is in progress.
    pub async fn create_verified(
        self: &Arc<Self>,
        progress: &JobProgress,
    ) -> Result<bool, BackupServiceError> {
        let progress = progress.clone();
        let location = self.own_location().await?.with_progress(move || progress.report());
        let Some(running) = self.try_start() else { return Ok(false) };
        let created = running.create(&location, false).await?;
        self.catalogs.load(location).await?.verify_checksums(&created).await?;
        Ok(true)
    }

    async fn backup_if_due(
        self: &Arc<Self>,
        every_h: u32,
        newest: &mut Option<BackupManifest>,
        progress: &JobProgress,
    ) -> Result<(), BackupServiceError> {
        let now = confirmed_time::now(&self.cluster);
        let is_due = |newest: &Option<BackupManifest>| {
            let Some(newest) = newest else { return true };
            // A history that has just got its identity begins with a backup.
            let lacks_identity = newest.point().is_legacy();
            let is_old = newest.at().plus_ms(i64::from(every_h) * HOUR_MS) <= now;
            lacks_identity || is_old || self.has_uncovered_gap() || self.state.lock().needs_backup
        };
        if !is_due(newest) {
            return Ok(());
        }
        // A backup on request is in progress. It may be the one that is due.
        if self.state.lock().running {
            return Ok(());
        }

        let location = self.location_with_progress(progress).await?;
        *newest = self.newest_own(self.catalogs.load(location.clone()).await?).await?;
        if let Some(at) = newest.as_ref().map(BackupManifest::at) {
            self.metrics.set_backup_time("state", at);
        }
        if !is_due(newest) {
            // The backups may be those of a version without markers.
            return Ok(self.write_marker(&location, false).await.inspect_err(|_| *newest = None)?);
        }

        let Some(running) = self.try_start() else { return Ok(()) };
        let created = running.create(&location, false).await?;
        self.metrics.set_backup_time("state", created.at());
        *newest = Some(created);
        Ok(())
    }
}
