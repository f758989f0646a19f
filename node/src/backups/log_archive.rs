//! The job that archives the log.

use super::{BackupService, BackupServiceError, keys::KeySet};
use crate::{confirmed_time, consensus::is_on_hold};
use backup::{ArchiveFindings, BackupCatalog, BackupError, BackupLocation, LogArchiver};
use job::{Job, JobProgress};
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use tokio::time::timeout;

/// How long a silent backup location can hold up a node that stops.
const FIRST_RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a slow one can. This ends before systemd and Compose kill the node after 60 s. At 600 ms and 2 Mbit/s, it
/// is enough to read one full file, write two, and spend 10 s on small requests.
const STOP_TIMEOUT: Duration = Duration::from_secs(40);

/// What the job remembers between runs.
struct ArchiveCursor {
    location: BackupLocation,
    archive: LogArchiver,
    term: u64,
    /// The peers that needed a snapshot at the last run.
    lagging: BTreeSet<u64>,
    saved_keys: Option<KeySet>,
}

impl BackupService {
    /// Runs until the task is dropped.
    pub(super) async fn archive_log(self: Arc<Self>, mut job: Job) {
        let progress = job.progress();
        let mut cursor = None;
        loop {
            if job.wait().await.was_interrupted {
                cursor = None;
            }
            // After a failure, the position is read from the backup location again.
            cursor = job.run(self.archive(cursor.take(), Some(&progress))).await;
            self.metrics.set_backup_failing("log", cursor.is_none());
        }
    }

    /// Whether this node is the one that archives the log, or would do so without the restore hold.
    pub fn is_archiver(&self) -> bool {
        let leads_on_hold = self.cluster.is_leader() && is_on_hold(&self.cluster);
        self.config.is_some() && (super::is_active(&self.cluster) || leads_on_hold)
    }

    /// Archives the rest of the applied log, after the job has ended. A new leader may archive the same entries, which
    /// readers expect.
    pub async fn archive_before_exit(&self) {
        let applied = self.cluster.store().applied();
        tracing::info!(applied, "archiving the end of the log");
        let archived = timeout(STOP_TIMEOUT, Box::pin(self.archive_rest())).await;
        match archived.unwrap_or(Err(BackupServiceError::StopTimeout(STOP_TIMEOUT))) {
            Ok(()) => tracing::info!(applied, "the end of the log is archived"),
            Err(reason) => tracing::warn!(applied, %reason, "the end of the log could not be archived"),
        }
    }

    /// Also fails if the entries were written, but a restore can't reach them. No backup follows that would repair it.
    async fn archive_rest(&self) -> Result<(), BackupServiceError> {
        if is_on_hold(&self.cluster) {
            return Err(BackupServiceError::OnHold);
        }

        let first_request = async {
            let location = self.open_location().await?;
            let has_lost_files = self.has_lost_files(&location).await?;
            Ok::<_, BackupServiceError>((location, has_lost_files))
        };
        let response = timeout(FIRST_RESPONSE_TIMEOUT, first_request).await;
        let (location, has_lost_files) =
            response.map_err(|_| BackupServiceError::StopTimeout(FIRST_RESPONSE_TIMEOUT))??;

        self.archive(None, None).await?;
        if has_lost_files {
            return Err(BackupServiceError::LostFiles(location.to_string()));
        }
        if self.has_uncovered_gap() {
            return Err(BackupServiceError::UncoveredGap);
        }
        if !BackupCatalog::has_backup(&location).await? {
            return Err(BackupServiceError::NoFullBackup);
        }
        Ok(())
    }

    /// Saves all log entries that are applied by now, except for heartbeats that can wait.
    async fn archive(
        &self,
        cursor: Option<ArchiveCursor>,
        progress: Option<&JobProgress>,
    ) -> Result<ArchiveCursor, BackupServiceError> {
        let mut findings = ArchiveFindings::default();
        let result = Box::pin(self.upload(cursor, progress, &mut findings)).await;

        if let Some(reason) = findings.gap {
            tracing::error!(reason, "the archived log has a gap; a full backup follows");
            self.note_gap();
        }
        self.state.lock().may_be_forked |= findings.may_be_forked;
        if let Err(BackupServiceError::Backup(BackupError::Forked(fork))) = &result {
            self.note_fork(Some(fork));
        }
        result
    }

    async fn upload(
        &self,
        cursor: Option<ArchiveCursor>,
        progress: Option<&JobProgress>,
        findings: &mut ArchiveFindings,
    ) -> Result<ArchiveCursor, BackupServiceError> {
        let status = self.cluster.status();
        // In another term, another node may have been the leader, and may have saved log entries.
        let ArchiveCursor { location, mut archive, term, lagging: were_lagging, saved_keys } =
            match self.if_still_valid(cursor.filter(|cursor| cursor.term == status.term)).await? {
                Some(cursor) => cursor,
                None => {
                    let location = match progress {
                        Some(progress) => self.location_with_progress(progress).await?,
                        None => self.open_location().await?,
                    };
                    let archive = LogArchiver::for_log(&location, &self.log, findings).await?;
                    ArchiveCursor {
                        location,
                        archive,
                        term: status.term,
                        lagging: BTreeSet::new(),
                        saved_keys: None,
                    }
                }
            };

        let is_behind =
            |id: &u64| *id != status.id && status.matched.get(id).copied().unwrap_or(0) < status.purged;
        let lagging: BTreeSet<u64> = status.members.keys().copied().filter(is_behind).collect();
        // A peer that got a snapshot lacks the entries before it. If it became the leader, it could not archive them.
        let may_wait = were_lagging.is_subset(&lagging);

        let time = confirmed_time::now(&self.cluster);
        let saved_keys = self.save_keys(&location, saved_keys).await?;
        archive.catch_up(&self.log, may_wait, findings).await?;
        self.metrics.set_backup_time("log", time);
        Ok(ArchiveCursor { location, archive, term, lagging, saved_keys })
    }

    /// Drops the cursor if the archive no longer ends where this node left it, as after a late mount. The node then goes
    /// on from the real end, so its own log fills what would be a hole.
    async fn if_still_valid(
        &self,
        cursor: Option<ArchiveCursor>,
    ) -> Result<Option<ArchiveCursor>, BackupError> {
        let must_resume = std::mem::take(&mut self.state.lock().must_resume);
        let Some(cursor) = cursor.filter(|_| !must_resume) else { return Ok(None) };
        if self.is_directory() && cursor.archive.has_lost_last_file().await? {
            tracing::error!(location = %cursor.location, "the end of the archived log is gone; a full backup follows");
            self.note_gap();
            return Ok(None);
        }
        Ok(Some(cursor))
    }
}
