//! Finds out what a restore to an earlier moment takes back. The archive has commands but no outcomes, so the rest of
//! it is replayed on a copy of the restored state.

use crate::{
    BackupCatalog, BackupError, BackupManifest, fresh_identifiers::Counters, log_archive::ArchiveReader,
    lost_events, recover_from_disk::copy, restore::replay, trial_restore::open_store,
};
use raft::LoggedEntry;
use registry::{
    Command, Timestamp,
    billing::InvoiceNumber,
    cluster::lost_changes::{self, LostChange, LostKind},
    crypto::recovery_key::{self, RecoveryKey},
    repository::skipped_numbers,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    sync::Arc,
};
use storage::{Read, Store};
use tokio::task::spawn_blocking;

/// What the archive has after the restored moment.
#[derive(Clone, Debug)]
pub struct TakenBack {
    /// The last entry that was examined, and its time.
    pub index: u64,
    pub time: Timestamp,
    /// The digest of the state then, in hexadecimal.
    digest: String,
    /// Why later entries could not be examined.
    pub incomplete: Option<String>,
    pub changes: Vec<(LostChange, Repetition)>,
    /// How many of each kind are too many to be listed.
    pub unlisted: BTreeMap<LostKind, usize>,
    /// The numbers that the next invoices and credit notes would have got.
    pub(crate) next_invoices: Vec<InvoiceNumber>,
    /// The recovery key at the end.
    pub(crate) recovery_key: Option<RecoveryKey>,
    /// How many events each registrar loses, by clID.
    pub events: BTreeMap<String, usize>,
}

impl TakenBack {
    /// Whether it is more than the cluster's routine.
    pub fn has_writes(&self) -> bool {
        !self.changes.is_empty() || !self.events.is_empty()
    }

    /// Marks the list as incomplete if the cluster has gone on beyond the examined log, to the entry `end`.
    fn note_missing_log(&mut self, catalog: &BackupCatalog, end: u64) {
        // The heartbeats of an idle cluster wait for their upload, so a backup can be ahead of the log.
        let is_same_state = |last: &BackupManifest| last.index == end && last.digest == self.digest;
        if self.index < end && !catalog.backups.last().is_some_and(is_same_state) {
            self.incomplete.get_or_insert_with(|| format!("the archived log ends before entry {end}"));
        }
    }

    /// Adds what an earlier cluster has lost. Where both have changed an object, the successor's change counts.
    pub(crate) fn add_predecessor(&mut self, earlier: TakenBack) {
        let mut changes = earlier.changes;
        let known = BTreeSet::from_iter(self.changes.iter().map(|(change, _)| (change.kind, &change.object)));
        changes.retain(|(change, _)| !known.contains(&(change.kind, &change.object)));
        changes.append(&mut self.changes);
        changes.sort_by_key(|(change, _)| change.kind);
        self.changes = changes;

        for (kind, count) in earlier.unlisted {
            // Both count what they have in common.
            let total = self.unlisted.entry(kind).or_default();
            *total = count.max(*total);
        }
        for (registrar, count) in earlier.events {
            *self.events.entry(registrar).or_default() += count;
        }
        self.incomplete = earlier.incomplete.or(self.incomplete.take());
    }
}

/// Whether a lost change was repeated in the restored state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Repetition {
    NotTried,
    Done,
    /// With the reason.
    Failed(String),
}

/// Replays the log after `restored`, as far as it can be read. The copy is made in `scratch`, and deleted again. The
/// registrars' files go to `events_dir`. Also returns the counters at the end. `end` is the last entry that the backups know.
///
/// # Errors
/// The location can't be read, or there is no room for the copy.
pub(crate) async fn find(
    catalog: &BackupCatalog,
    end: u64,
    restored: Arc<Store>,
    scratch: &Path,
    events_dir: PathBuf,
) -> Result<(TakenBack, Counters), BackupError> {
    let dir = tempfile::tempdir_in(scratch).map_err(BackupError::state)?;
    let states = Arc::new(States { lost: open_store(dir.path())?, restored });
    let shared = states.clone();
    spawn_blocking(move || shared.fill_copy()).await??;

    let index = states.restored.applied();
    let reader = ArchiveReader::open(catalog, index + 1).await?;
    let (mut found, counters) = states.examine(reader, EventFiles { dir: events_dir, after: index }).await?;
    found.note_missing_log(catalog, end);
    Ok((found, counters))
}

/// Like [`find`], for a cluster that has continued `restored`. `lost` has the state of its backup `start`.
///
/// # Errors
/// The location can't be read.
pub(crate) async fn find_after_backup(
    catalog: &BackupCatalog,
    start: &BackupManifest,
    restored: Arc<Store>,
    lost: Arc<Store>,
    events: EventFiles,
) -> Result<TakenBack, BackupError> {
    let reader = ArchiveReader::after(catalog, start).await?;
    let (mut found, _) = Arc::new(States { restored, lost }).examine(reader, events).await?;
    found.note_missing_log(catalog, Counters::last_index(&Counters::of_backups(catalog).await?));
    Ok(found)
}

/// Where the registrars' lost events go.
pub(crate) struct EventFiles {
    pub(crate) dir: PathBuf,
    /// The last entry whose events are not lost, or are written already.
    pub(crate) after: u64,
}

struct States {
    restored: Arc<Store>,
    /// Begins as a copy or as a successor's backup, and gets the rest of the log.
    lost: Arc<Store>,
}

impl States {
    async fn examine(
        self: Arc<States>,
        mut reader: ArchiveReader<'_>,
        events: EventFiles,
    ) -> Result<(TakenBack, Counters), BackupError> {
        let mut of_commands = Vec::new();
        let incomplete = loop {
            let entries = match reader.read().await {
                Err(damage @ BackupError::Damaged { .. }) => break Some(damage.to_string()),
                read => read?,
            };
            if entries.is_empty() {
                break None;
            }
            let shared = self.clone();
            let replaying = spawn_blocking(move || {
                let mut found = Vec::new();
                let replayed = shared.replay(&entries, &mut found);
                (found, replayed)
            });
            let (found, replayed) = replaying.await?;
            of_commands.extend(found);
            // An entry that can't be applied may be the reason for this restore.
            if let Err(error) = replayed {
                break Some(error.to_string());
            }
        };

        spawn_blocking(move || self.compare(of_commands, incomplete, &events)).await?
    }

    fn fill_copy(&self) -> Result<(), BackupError> {
        raft::flush_store(&self.restored)?;
        if let Err(error) = copy(&self.restored, &self.lost) {
            // A defect in the replayed log may have made the digest miss its rows. The restore corrects that later.
            match storage::digest_offset(&self.restored.view())? {
                0 => return Err(error),
                offset => self.restored.accept_digest_offset(offset)?,
            }
            copy(&self.restored, &self.lost)?;
        }
        Ok(raft::rebuild_outcomes(&self.lost)?)
    }

    /// Adds to `all` what the commands among the entries have revoked or erased.
    fn replay(&self, entries: &[LoggedEntry], all: &mut Vec<LostChange>) -> Result<(), BackupError> {
        // Such a command begins a batch, because it is examined in the state right before it.
        for batch in entries.chunk_by(|_, next| examined_command(next).is_none()) {
            let found = match examined_command(&batch[0]) {
                Some(command) => lost_changes::of_command(&self.restored.view(), &self.lost.view(), command)?,
                None => Vec::new(),
            };
            replay(&self.lost, batch.to_vec(), None)?;
            if lost_changes::has_succeeded(&self.lost.view(), batch[0].0)? {
                all.extend(found);
            }
        }
        Ok(())
    }

    fn compare(
        &self,
        of_commands: Vec<LostChange>,
        incomplete: Option<String>,
        events: &EventFiles,
    ) -> Result<(TakenBack, Counters), BackupError> {
        let restored = self.restored.view();
        let lost = self.lost.view();
        let changes = lost_changes::compare(&restored, &lost, of_commands)?;
        let end = Counters::of_state(&lost)?;
        let loss = TakenBack {
            index: end.index,
            time: end.time,
            digest: format!("{:032x}", lost.header().digest),
            incomplete,
            changes: changes.listed.into_iter().map(|change| (change, Repetition::NotTried)).collect(),
            unlisted: changes.unlisted,
            next_invoices: skipped_numbers::next_invoices(&lost)?,
            recovery_key: recovery_key::current(&lost)?,
            events: lost_events::write(&lost, events.after, &events.dir)?,
        };
        Ok((loss, end))
    }
}

fn examined_command(logged: &LoggedEntry) -> Option<&Command> {
    let command = &logged.1.as_ref()?.request.command;
    lost_changes::is_examined(command).then_some(command)
}
