//! A flush moves rows from memory to the state file. It writes one frozen memtable as one durable transaction; then
//! readers switch to the file. A thread does this in production. A simulation calls both halves separately.
//!
//! A flush may not know the log. Its caller says how far the log is durable.
//!
//! A flush has two more duties:
//! - It keeps the fingerprints current. These are hashes of the file's keys, which tell from memory whether a key exists
//!   (`key_filter`). A `ChangeRecorder` collects the changes to them while the rows are written.
//! - Once the feature level allows it, it converts the file from the plain layout (one redb entry for each row) to
//!   blocks (one entry for each page of rows).

mod sync_size;
pub(crate) mod throttle;

use crate::{
    StateHeader, StorageError, Store,
    key_filter::{ChangeRecorder, FingerprintChange, Fingerprints, Loading},
    memtable::{Memtable, Row, SortedRun},
    read_view::{FrozenMemtable, Layers},
    state_file::{self, StateFile, TableWriter},
};
use redb::WriteTransaction;
use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

/// How many flushed memtables and old fingerprints to keep until their last reader is done. Freeing them takes
/// milliseconds; this way the flush thread does it, not the reader.
const RETIRED_MAX: usize = 4;

/// Rows written between two pauses and checks for cancellation.
const ROWS_PER_STEP: usize = 1024;

/// The result of a flush.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FlushOutcome {
    /// No memtable is frozen.
    Nothing,
    /// The log is not yet durable up to index `needs`, the memtable's end. Flushing now could put the state file
    /// ahead of the log. Try again after the next log sync.
    LogBehind { needs: u64 },
    /// A snapshot is being installed, which replaces the frozen rows.
    Cancelled,
    /// The memtable with this header is durable.
    Done { header: StateHeader, rows: usize },
}

/// The flush's data between its steps.
#[derive(Default)]
pub(crate) struct FlushState {
    /// Committed to the file, but readers don't use it yet.
    pub(crate) committed: Option<CommittedFlush>,
    /// The file after its conversion to blocks, until a flush has followed. Readers still use the plain layout.
    pub(crate) converted: Option<Arc<StateFile>>,
    /// When a flush last left many free pages; see [`Store::compact_if_due`].
    pub(crate) last_burst: Option<Duration>,
    /// Set while fingerprints are being loaded.
    pub(crate) loading: Option<Loading>,
    /// How often loading has started.
    pub(crate) loadings: u64,
    retired: Vec<Arc<Memtable>>,
    pub(crate) retired_fingerprints: Vec<Arc<Fingerprints>>,
}

/// A committed state file, and its changes to the fingerprints.
pub(crate) struct CommittedFlush {
    state_file: Arc<StateFile>,
    changes: Vec<FingerprintChange>,
}

impl FlushState {
    pub(crate) fn retired(&self) -> usize {
        self.retired.len()
    }

    fn sweep(&mut self) {
        sweep(&mut self.retired);
        sweep(&mut self.retired_fingerprints);
    }
}

/// Keeps a value until its readers are done. Beyond the limit, the oldest one is left to its last reader.
pub(crate) fn retire<T>(retired: &mut Vec<Arc<T>>, one: Arc<T>) {
    retired.push(one);
    if retired.len() > RETIRED_MAX {
        retired.remove(0);
    }
}

/// Frees the values that no reader holds any more.
fn sweep<T>(retired: &mut Vec<Arc<T>>) {
    retired.retain(|one| Arc::strong_count(one) > 1);
}

impl Store {
    /// Writes the frozen memtable to the file and switches readers to it. `log_synced` is the last durable index of
    /// the log, or `Some(u64::MAX)` if there is no log.
    ///
    /// # Errors
    /// Any error of the file. The node must then stop, because redb accepts no more writes.
    pub fn flush(&self, log_synced: Option<u64>) -> Result<FlushOutcome, StorageError> {
        let outcome = self.commit_flush(log_synced)?;
        self.publish_flush();
        Ok(outcome)
    }

    /// The first half: the durable commit. Readers still use memory. After a crash the rows are in the file.
    ///
    /// # Errors
    /// As [`Store::flush`].
    pub fn commit_flush(&self, log_synced: Option<u64>) -> Result<FlushOutcome, StorageError> {
        let mut state = self.flush_state.lock();
        state.sweep();

        let layers = self.layers.load_full();
        let Some(frozen) = &layers.flushing else { return Ok(FlushOutcome::Nothing) };
        if state.committed.is_some() {
            // This memtable is in the file already, and only waits for `publish_flush`.
            return Ok(FlushOutcome::Nothing);
        }

        let needs = frozen.header.index;
        let is_log_durable = log_synced.is_some_and(|synced| synced >= needs);
        if !is_log_durable {
            return Ok(FlushOutcome::LogBehind { needs });
        }

        // The guard turns a panic of redb into an error that reports damage.
        let recorder = self.recorder(&state, layers.fingerprints.as_deref());
        let written = layers.state_file.db.file.guard(|| {
            let file = self.file_to_write(&mut state, &layers.state_file)?;
            self.write_memtable(&file, frozen, recorder)
        })?;
        let Some(committed) = written else { return Ok(FlushOutcome::Cancelled) };

        state.committed = Some(committed);
        state.converted = None;
        if Store::is_burst(&layers, frozen.rows.rows)? {
            state.last_burst = Some((self.options.clock)());
        }
        Ok(FlushOutcome::Done { header: frozen.header.clone(), rows: frozen.rows.rows })
    }

    /// The second half: new readers use the new state of the file. Returns `false` if nothing was committed.
    pub fn publish_flush(&self) -> bool {
        let mut state = self.flush_state.lock();
        let Some(CommittedFlush { state_file, changes }) = state.committed.take() else { return false };

        // The state file and the fingerprints change only under the lock on `flush_state`, so this value stays current.
        let before = self.layers.load().fingerprints.clone();
        let fingerprints = self.fingerprints_after_flush(&mut state, before, changes);

        // Readers lose the memtable and get the file with its rows in one step.
        let mut flushed = None;
        self.publish_with(|layers| {
            flushed = layers.flushing.as_ref().map(|frozen| frozen.rows.clone());
            Some(Layers { flushing: None, state_file, fingerprints, ..layers.clone() })
        });

        if let Some(memtable) = flushed {
            retire(&mut state.retired, memtable);
        }
        state.sweep();
        true
    }

    /// The newest state of the file, converted to blocks first if that is due. A conversion is durable by itself, so
    /// `state` remembers it in case this flush is cancelled.
    fn file_to_write(
        &self,
        state: &mut FlushState,
        published: &Arc<StateFile>,
    ) -> Result<Arc<StateFile>, StorageError> {
        let newest = state.converted.as_ref().unwrap_or(published).clone();
        let Some(converted) = self.convert_if_due(&newest)? else { return Ok(newest) };

        let converted = Arc::new(converted);
        state.converted = Some(converted.clone());
        Ok(converted)
    }

    /// Writes all tables in one transaction. Returns `None` if it was cancelled.
    fn write_memtable(
        &self,
        current: &StateFile,
        frozen: &FrozenMemtable,
        mut recorder: Option<ChangeRecorder>,
    ) -> Result<Option<CommittedFlush>, StorageError> {
        if frozen.rows.rows >= self.options.reclaim_rows {
            // redb reuses the pages that the last flush replaced only after another commit.
            state_file::begin_write(&current.db)?.commit()?;
        }

        let transaction = state_file::begin_write(&current.db)?;
        let _working = self.throttle.start();
        for slot in 0..self.catalog.metas().len() {
            let Some(changes) = frozen.rows.map(slot) else { continue };
            let outcome =
                self.write_table(&transaction, current, slot, &changes.to_run(), recorder.as_mut())?;
            if outcome == TableOutcome::Cancelled {
                // Dropping the transaction discards the tables before this one too.
                return Ok(None);
            }
        }

        // The header is committed with the rows, so the file's index always matches its content.
        state_file::put_header(&transaction, &frozen.header)?;
        transaction.commit()?;

        let state_file = Arc::new(StateFile::open(current.db.clone(), current.catalog.clone())?);
        let changes = recorder.map(|recorder| recorder.changes).unwrap_or_default();
        Ok(Some(CommittedFlush { state_file, changes }))
    }

    /// Merges `changes` into the table in `slot`, and stores its new number of rows.
    fn write_table(
        &self,
        transaction: &WriteTransaction,
        current: &StateFile,
        slot: usize,
        changes: &SortedRun,
        recorder: Option<&mut ChangeRecorder>,
    ) -> Result<TableOutcome, StorageError> {
        let meta = &self.catalog.metas()[slot];
        let old = current.table(slot);
        let mut tally = TableTally {
            slot,
            rows: old.map_or(0, |old| old.rows),
            recorder: recorder.filter(|recorder| recorder.tracks(slot)),
        };
        let mut paced = PacedRows { store: self, rows: changes.iter().fuse(), taken: 0, is_cancelled: false };

        let writer = TableWriter::open(transaction, meta, current.layout)?;
        writer
            .merge(old, &mut paced, changes.rows, |row, existed| tally.count(row, existed))
            .map_err(|error| error.with_row(meta.name, &[]))?;

        // A cancelled merge succeeds with only some of the rows, so it must not be committed.
        if paced.is_cancelled {
            return Ok(TableOutcome::Cancelled);
        }
        state_file::put_row_count(transaction, meta, tally.rows)?;
        Ok(TableOutcome::Written)
    }
}

#[derive(PartialEq, Eq)]
enum TableOutcome {
    Written,
    Cancelled,
}

/// Follows which keys a merge adds to a table, and which it removes.
struct TableTally<'r> {
    slot: usize,
    /// How many rows the table has so far.
    rows: u64,
    /// `None` if the table has no fingerprints.
    recorder: Option<&'r mut ChangeRecorder>,
}

impl TableTally<'_> {
    /// Counts a written row. `existed`: the table had a row with its key before.
    fn count(&mut self, (key, value): Row<'_>, existed: bool) {
        let exists = value.is_some();
        if exists && !existed {
            self.rows += 1;
        } else if existed && !exists {
            self.rows = self.rows.saturating_sub(1);
        }

        if let Some(recorder) = &mut self.recorder {
            recorder.record(self.slot, key, existed, exists);
        }
    }
}

/// Hands rows to a merge at the throttle's pace. Ends early if the flush is cancelled.
struct PacedRows<'s, I> {
    store: &'s Store,
    rows: I,
    taken: usize,
    is_cancelled: bool,
}

impl<I: Iterator> Iterator for PacedRows<'_, I> {
    type Item = I::Item;

    fn next(&mut self) -> Option<I::Item> {
        if self.is_cancelled {
            return None;
        }
        let row = self.rows.next()?;

        if self.taken.is_multiple_of(ROWS_PER_STEP) {
            self.is_cancelled = self.store.cancel_flush.load(Ordering::Acquire);
            self.store.throttle.pause();
        }
        self.taken += 1;
        self.store.throttle.count_row();

        if self.is_cancelled { None } else { Some(row) }
    }
}
