//! Checks that the location can restore the present: it still has the cluster's earlier files, and the archived log
//! leads from the newest backup up to now. The leader does so in a job, and every voter for `doctor`.

use super::{BackupService, BackupServiceError, newest::READ_TIMEOUT};
use backup::{ArchiveCheck, BackupCatalog, BackupError, BackupLocation, ClusterMarker};
use config::{ClusterFile, NodeBundle, paths};
use job::{Job, JobProgress};
use path_permits::PathPermits;
use registry::{Timestamp, view};
use std::{fs, os::unix::fs::MetadataExt, path, sync::Arc, time::Duration};
use tokio::time::{Instant, sleep, timeout};

/// How often the job checks the archived log. It checks a directory for its earlier files in every run.
pub(super) const LOG_EVERY: Duration = Duration::from_secs(300);
/// How much later than `log_every_s` a change may reach the archive.
const DELAY_MAX: Duration = Duration::from_secs(60);
/// The longest wait for the leader's next upload, before a change counts as missing.
const UPLOAD_WAIT_MAX: Duration = Duration::from_secs(6);

/// Whether this node has seen its cluster's files in the location that is configured now.
pub fn has_seen_location(file: &ClusterFile, bundle: &NodeBundle) -> bool {
    let remembered = config::bounded_read::read_text(&bundle.dir.join(paths::BACKUP_LOCATION)).ok();
    remembered.is_some() && remembered == folder_name(file, bundle)
}

/// The name of the cluster's folder in the configured location.
pub(super) fn folder_name(file: &ClusterFile, bundle: &NodeBundle) -> Option<String> {
    let name = format!("{}/{}", file.backup_location()?, bundle.cluster_id());
    Some(absolute_name(name, file.backup.as_ref()?.is_directory()))
}

/// The node may be started in another working directory next time.
fn absolute_name(name: String, is_directory: bool) -> String {
    if is_directory && let Ok(absolute) = path::absolute(&name) {
        return absolute.display().to_string();
    }
    name
}

impl BackupService {
    /// Runs until the task is dropped.
    pub(super) async fn run_checks(self: Arc<Self>, mut job: Job, log_every: Duration) {
        let progress = job.progress();
        let mut due = Instant::now();
        loop {
            job.wait().await;
            let includes_log = Instant::now() >= due;
            let passed = job.run(self.check(includes_log, &progress)).await.is_some();
            if passed && includes_log {
                due = Instant::now() + log_every;
            }
            self.metrics.set_backup_failing("check", !passed);
        }
    }

    async fn check(&self, includes_log: bool, progress: &JobProgress) -> Result<(), BackupServiceError> {
        let includes_log = includes_log || self.state.lock().may_be_forked;
        // A bucket is not mounted, and its requests cost money.
        if !includes_log && !self.is_directory() && !self.state.lock().has_lost_files {
            return Ok(());
        }
        let location = self.location_with_progress(progress).await?;
        let has_lost_files = self.has_lost_files(&location).await?;
        self.state.lock().has_lost_files = has_lost_files;
        if has_lost_files {
            return Err(BackupServiceError::LostFiles(location.to_string()));
        }
        if !includes_log {
            return Ok(());
        }

        self.save_keys(&location, None).await?;
        self.check_rivals(&location).await;
        let catalog = self.list_own(location).await?;
        self.state.lock().may_be_forked = false;
        let mut read = self.archive_check.lock().await;
        self.check_log(&mut read, &catalog).await
    }

    /// Whether the location is a directory on the file system of this node's data. A mount that hangs is another one.
    pub async fn is_on_own_disk(&self) -> bool {
        let Some((name, _)) = &self.config else { return false };
        if !self.is_directory() {
            return false;
        }
        let node_dir = self.node_dir.clone();
        let compare = move |location: &path::Path| {
            Ok::<_, std::io::Error>(fs::metadata(location)?.dev() == fs::metadata(node_dir)?.dev())
        };
        path_permits::read(name, compare).await.flatten().unwrap_or(false)
    }

    /// Whether the cluster's marker is missing from a location in which this node has seen it. An empty directory
    /// looks like a first start, so the node remembers that in its own directory.
    pub(super) async fn has_lost_files(&self, location: &BackupLocation) -> Result<bool, BackupError> {
        let name = absolute_name(location.to_string(), self.is_directory());
        let file = self.node_dir.join(paths::BACKUP_LOCATION);
        // Every caller has a deadline, and tries again.
        let permits = PathPermits::of(&file);
        let remembered = permits.run(move || config::bounded_read::read_text(&file)).await;
        let is_known = remembered
            .map_err(|error| BackupError::State(error.to_string()))?
            .is_ok_and(|known| known == name);

        let has_marker = ClusterMarker::exists(location).await?;
        if has_marker && !is_known {
            let file = self.node_dir.join(paths::BACKUP_LOCATION);
            if let Err(error) = permits.run(move || durable::write(file, name)).await.flatten() {
                tracing::warn!(%error, "the backup location can't be noted; its loss may go unnoticed");
            }
        }
        Ok(is_known && !has_marker)
    }

    /// Reads what `progress` has not read of the log after the newest backup. If that has a hole, the leader begins a
    /// full backup.
    pub(super) async fn check_log(
        &self,
        progress: &mut ArchiveCheck,
        catalog: &BackupCatalog,
    ) -> Result<(), BackupServiceError> {
        let Some(newest) = catalog.backups.last() else { return Ok(()) };
        let log_every = Duration::from_secs(self.config.as_ref().map_or(0, |(_, it)| it.log_every_s.into()));

        let mut end = self.read_log(progress, catalog, newest.index).await?;
        if self.overdue_change(end, log_every)?.is_some() {
            // The registry's time jumps after a stop, and then every change that waits seems to be late.
            sleep((log_every + Duration::from_secs(1)).min(UPLOAD_WAIT_MAX)).await;
            let current = self.own_archive(&self.catalog().await?).await?.catalog;
            let Some(newest) = current.backups.last() else { return Ok(()) };
            end = self.read_log(progress, &current, newest.index).await?;
        }
        match self.overdue_change(end, log_every)? {
            Some(since) => Err(BackupServiceError::NotArchived { end, since }),
            None => Ok(()),
        }
    }

    /// Returns the last entry that can be restored with the backup of the entry `index`.
    async fn read_log(
        &self,
        progress: &mut ArchiveCheck,
        catalog: &BackupCatalog,
        index: u64,
    ) -> Result<u64, BackupServiceError> {
        let read = timeout(READ_TIMEOUT, progress.run(catalog, index)).await;
        match read.map_err(|_| BackupServiceError::ReadTimeout)? {
            Err(hole @ BackupError::Damaged { .. }) => {
                // One new backup is enough, however often the hole is found before that is complete.
                if self.cluster.is_leader() && self.state.lock().hole_after.replace(index) != Some(index) {
                    tracing::error!(%hole, "the archived log can't be restored; a full backup follows");
                    self.note_gap();
                    self.state.lock().must_resume = true;
                }
                Err(BackupServiceError::Hole(hole))
            }
            end => Ok(end?),
        }
    }

    /// The time of the first change after the entry `end`, if it should be in the archive by now.
    fn overdue_change(&self, end: u64, log_every: Duration) -> Result<Option<Timestamp>, BackupError> {
        let state = self.cluster.store().view();
        let first = view::journal_after(&state, end).next().transpose()?;
        let allowed_ms = i64::try_from((log_every + DELAY_MAX).as_millis()).unwrap_or(i64::MAX);
        Ok(first.map(|row| row.at).filter(|at| at.plus_ms(allowed_ms) < view::state_time(&state)))
    }
}
