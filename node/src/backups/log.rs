//! The job that archives the log.

use super::{Backups, Failed};
use backup::{Archive, BackupError, Catalogue, Place};
use job::{Job, Progress};
use registry::Timestamp;
use std::{collections::BTreeSet, sync::Arc};
use storage::{Header, Read};

/// Bytes of log that go into one file.
const STEP: usize = 4 << 20;
/// How many earlier log entries are included when a node starts to save the log.
const BEFORE: u64 = 10_000;

/// What the job remembers between runs.
struct Cursor {
    place: Place,
    archive: Archive,
    term: u64,
    /// The peers that needed a snapshot at the last run.
    behind: BTreeSet<u64>,
}

impl Backups {
    /// Runs until the task is dropped.
    pub(super) async fn archive_log(self: Arc<Self>, mut job: Job) {
        let (progress, mut cursor) = (job.progress(), None);
        loop {
            if job.wait().await.was_interrupted {
                cursor = None;
            }
            // After a failure, the place says what has arrived.
            cursor = job.run(self.archive(cursor.take(), &progress)).await;
            self.metrics.backup_fails("log", cursor.is_none());
        }
    }

    /// Saves all log entries that are applied by now, except for heartbeats that can wait.
    async fn archive(&self, cursor: Option<Cursor>, progress: &Progress) -> Result<Cursor, Failed> {
        let status = self.cluster.status();
        // In another term, another node may have been the leader, and may have saved log entries.
        let Cursor { place, mut archive, term, behind: were_behind } =
            match cursor.filter(|cursor| cursor.term == status.term) {
                Some(cursor) => cursor,
                None => {
                    let place = self.place_for(progress).await?;
                    let archive = self.resume(&place).await?;
                    Cursor { place, archive, term: status.term, behind: BTreeSet::new() }
                }
            };
        let is_behind =
            |id: &u64| *id != status.id && status.matched.get(id).copied().unwrap_or(0) < status.purged;
        let behind: BTreeSet<u64> = status.members.keys().copied().filter(is_behind).collect();
        // A peer that got a snapshot lacks the entries before it. If it became the leader, it could not archive them.
        let may_wait = were_behind.is_subset(&behind);
        let Header { index: end, state_time, .. } = *self.cluster.store().view().header();
        while archive.next() <= end {
            let (cluster, next) = (self.cluster.clone(), archive.next());
            let from = self.still_logged(next);
            let entries = tokio::task::spawn_blocking(move || cluster.commands(from, STEP)).await??;
            let Some((first, _)) = entries.first() else {
                return Err(format!("entry {next} is no longer in this node's log").into());
            };
            if *first != next {
                tracing::error!(
                    from = next,
                    to = first - 1,
                    "entries left the log before they were archived"
                );
                self.known().gaps += 1;
                archive = Archive::begin(&place, status.id, *first);
            }
            let is_all = entries.last().is_some_and(|(last, _)| *last >= end);
            if may_wait && is_all && archive.can_wait(&entries) {
                break;
            }
            archive.append(&entries).await?;
        }
        self.metrics.backed_up("log", Timestamp(state_time));
        Ok(Cursor { place, archive, term, behind })
    }

    /// The first entry from `index` on that was not purged. The log of a restored cluster begins far from 0.
    fn still_logged(&self, index: u64) -> u64 {
        match self.cluster.status().purged {
            0 => index,
            purged => index.max(purged + 1),
        }
    }

    async fn resume(&self, place: &Place) -> Result<Archive, Failed> {
        let (node, store) = (self.cluster.id(), self.cluster.store());
        match Archive::resume(place, node, store.applied()).await {
            Ok(Some(archive)) => Ok(archive),
            Ok(None) => {
                // A backup that is new or in progress needs the entries right after it.
                // An older one may have been made on request while the cluster was on hold.
                let needed =
                    Catalogue::of(place.clone()).await?.backups.last().map(|newest| newest.index + 1);
                let wanted =
                    self.still_logged(store.applied().saturating_sub(BEFORE).min(needed.unwrap_or(u64::MAX)));
                let first = self.cluster.commands(wanted, 0)?.first().map_or(wanted, |(first, _)| *first);
                self.known().gaps += u64::from(needed.is_some_and(|needed| needed < first));
                Ok(Archive::begin(place, node, first))
            }
            Err(damage @ BackupError::Damaged { .. }) => {
                tracing::error!(%damage, "the archived log goes on behind the damage, with a new backup");
                let archive = Archive::begin(place, node, store.applied());
                self.known().gaps += 1;
                Ok(archive)
            }
            Err(other) => Err(other.into()),
        }
    }
}
