//! The job that archives the log.

use super::{BackupService, BackupServiceError};
use crate::consensus::is_on_hold;
use backup::{BackupCatalog, BackupError, BackupLocation, LogArchiver};
use job::{Job, JobProgress};
use registry::Timestamp;
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use storage::{Read, StateHeader};
use tokio::time::timeout;

/// Bytes of log that go into one file. A node that stops reads the last file first, which takes 9 s at 2 Mbit/s.
const SEGMENT_BYTES: usize = 2 << 20;
/// How many earlier log entries are included when a node starts to save the log.
const LOOKBACK_ENTRIES: u64 = 10_000;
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
        let status = self.cluster.status();
        // In another term, another node may have been the leader, and may have saved log entries.
        let ArchiveCursor { location, mut archive, term, lagging: were_lagging } =
            match self.if_still_valid(cursor.filter(|cursor| cursor.term == status.term)).await? {
                Some(cursor) => cursor,
                None => {
                    let location = match progress {
                        Some(progress) => self.location_with_progress(progress).await?,
                        None => self.open_location().await?,
                    };
                    let archive = self.resume(&location).await?;
                    ArchiveCursor { location, archive, term: status.term, lagging: BTreeSet::new() }
                }
            };

        let is_behind =
            |id: &u64| *id != status.id && status.matched.get(id).copied().unwrap_or(0) < status.purged;
        let lagging: BTreeSet<u64> = status.members.keys().copied().filter(is_behind).collect();
        // A peer that got a snapshot lacks the entries before it. If it became the leader, it could not archive them.
        let may_wait = were_lagging.is_subset(&lagging);

        let StateHeader { index: end, state_time, .. } = *self.cluster.store().view().header();
        while archive.next() <= end {
            let cluster = self.cluster.clone();
            let next = archive.next();
            let from = self.first_retained_index(next);
            let entries =
                tokio::task::spawn_blocking(move || cluster.read_entries(from, SEGMENT_BYTES)).await??;
            let Some((first, _)) = entries.first() else {
                return Err(BackupServiceError::Purged(next));
            };

            if *first != next {
                tracing::error!(
                    from = next,
                    to = first - 1,
                    "entries left the log before they were archived"
                );
                self.note_gap();
                archive = LogArchiver::begin(&location, status.id, *first);
            }

            let is_all = entries.last().is_some_and(|(last, _)| *last >= end);
            if may_wait && is_all && archive.can_wait(&entries) {
                break;
            }
            archive.append(&entries).await?;
        }

        self.metrics.set_backup_time("log", Timestamp(state_time));
        Ok(ArchiveCursor { location, archive, term, lagging })
    }

    /// Drops the cursor if the archive no longer ends where this node left it, as after a late mount. The node then goes
    /// on from the real end, so its own log fills what would be a hole.
    async fn if_still_valid(
        &self,
        cursor: Option<ArchiveCursor>,
    ) -> Result<Option<ArchiveCursor>, BackupError> {
        let must_resume = std::mem::take(&mut self.state().must_resume);
        let Some(cursor) = cursor.filter(|_| !must_resume) else { return Ok(None) };
        if self.is_directory() && cursor.archive.has_lost_last_file().await? {
            tracing::error!(location = %cursor.location, "the end of the archived log is gone; a full backup follows");
            self.note_gap();
            return Ok(None);
        }
        Ok(Some(cursor))
    }

    /// The first entry from `index` on that was not purged. The log of a restored cluster begins far from 0.
    fn first_retained_index(&self, index: u64) -> u64 {
        match self.cluster.status().purged {
            0 => index,
            purged => index.max(purged + 1),
        }
    }

    async fn resume(&self, location: &BackupLocation) -> Result<LogArchiver, BackupServiceError> {
        let node = self.cluster.id();
        let store = self.cluster.store();
        match LogArchiver::resume(location, node, store.applied()).await {
            Ok(Some(archive)) => Ok(archive),
            Ok(None) => {
                // A backup that is new or in progress needs the entries right after it.
                // An older one may have been made on request while the cluster was on hold.
                let needed = BackupCatalog::load(location.clone())
                    .await?
                    .backups
                    .last()
                    .map(|newest| newest.index + 1);
                let start = self.first_retained_index(
                    store.applied().saturating_sub(LOOKBACK_ENTRIES).min(needed.unwrap_or(u64::MAX)),
                );
                let first = self.cluster.read_entries(start, 0)?.first().map_or(start, |(first, _)| *first);

                if needed.is_some_and(|needed| needed < first) {
                    self.note_gap();
                }
                Ok(LogArchiver::begin(location, node, first))
            }
            Err(damage @ BackupError::Damaged { .. }) => {
                tracing::error!(%damage, "the archived log is damaged; archiving continues with a new backup");
                let archive = LogArchiver::begin(location, node, store.applied());
                self.note_gap();
                Ok(archive)
            }
            Err(other) => Err(other.into()),
        }
    }
}
