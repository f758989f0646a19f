//! A flush moves rows from memory to the state file. It writes one frozen memtable as one durable transaction; then
//! readers switch to the file. A thread does this in production. A simulation calls both halves separately.
//!
//! A flush may not know why its rows are durable: its caller makes sure that the log has them.

pub(crate) mod throttle;

use crate::{
    StateHeader, StorageError, Store,
    key_filter::{ChangeRecorder, FingerprintChange, Fingerprints, Loading},
    lock_ignoring_poison::lock,
    memtable::{Memtable, Row, RowMap},
    read_view::{FrozenMemtable, Layers},
    state_file::{self, StateFile, TableWriter},
};
use std::sync::{Arc, atomic::Ordering};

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
    /// The file after its conversion, until a flush has followed. Readers still use the plain one.
    pub(crate) converted: Option<Arc<StateFile>>,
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

pub(crate) fn retire<T>(retired: &mut Vec<Arc<T>>, one: Arc<T>) {
    retired.push(one);
    if retired.len() > RETIRED_MAX {
        retired.remove(0);
    }
}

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
        let done = self.commit_flush(log_synced)?;
        self.publish_flush();
        Ok(done)
    }

    /// The first half: the durable commit. Readers still use memory. After a crash the rows are in the file.
    ///
    /// # Errors
    /// As [`Store::flush`].
    pub fn commit_flush(&self, log_synced: Option<u64>) -> Result<FlushOutcome, StorageError> {
        let mut state = lock(&self.flush_state);
        state.sweep();
        let layers = self.layers.load_full();
        let Some(frozen) = layers.flushing.as_ref().filter(|_| state.committed.is_none()) else {
            return Ok(FlushOutcome::Nothing);
        };
        let needs = frozen.header.index;
        if log_synced.is_none_or(|synced| synced < needs) {
            return Ok(FlushOutcome::LogBehind { needs });
        }
        let recorder = self.recorder(&state, layers.fingerprints.as_deref());
        let write = || {
            let file = state.converted.clone().unwrap_or_else(|| layers.state_file.clone());
            state.converted = self.convert_if_due(&file)?.map(Arc::new).or(state.converted.take());
            self.write_memtable(state.converted.as_ref().unwrap_or(&file), frozen, recorder)
        };
        let written = layers.state_file.db.file.guard(write)?;
        let Some(committed) = written else { return Ok(FlushOutcome::Cancelled) };
        (state.committed, state.converted) = (Some(committed), None);
        Ok(FlushOutcome::Done { header: frozen.header.clone(), rows: frozen.rows.rows })
    }

    /// The second half: new readers use the new state of the file. Returns `false` if nothing was committed.
    pub fn publish_flush(&self) -> bool {
        let mut state = lock(&self.flush_state);
        let Some(CommittedFlush { state_file, changes }) = state.committed.take() else { return false };
        // the state file and the fingerprints change only under this lock
        let before = self.layers.load().fingerprints.clone();
        let fingerprints = self.fingerprints_after_flush(&mut state, before, changes);
        let mut retired = None;
        self.publish_with(|l| {
            retired = l.flushing.as_ref().map(|d| d.rows.clone());
            Some(Layers { flushing: None, state_file, fingerprints, ..l.clone() })
        });
        if let Some(rows) = retired {
            retire(&mut state.retired, rows);
        }
        state.sweep();
        true
    }

    /// Returns `None` if it was cancelled.
    fn write_memtable(
        &self,
        current: &StateFile,
        frozen: &FrozenMemtable,
        mut recorder: Option<ChangeRecorder>,
    ) -> Result<Option<CommittedFlush>, StorageError> {
        if frozen.rows.rows >= self.options.reclaim_rows {
            // redb reuses the pages that the last flush replaced only after another commit
            state_file::begin_write(&current.db)?.commit()?;
        }

        let w = state_file::begin_write(&current.db)?;
        let _working = self.throttle.start();
        for (slot, meta) in self.catalog.metas().iter().enumerate() {
            let Some(changes) = frozen.rows.map(slot).map(RowMap::to_run) else { continue };
            let old = current.table(slot);
            let mut rows = old.map_or(0, |old| old.rows);
            let mut recorder = recorder.as_mut().filter(|recorder| recorder.tracks(slot));
            let written = |(key, value): Row<'_>, existed: bool| {
                rows = (rows + u64::from(value.is_some())).saturating_sub(existed.into());
                if let Some(recorder) = &mut recorder {
                    recorder.record(slot, key, existed, value.is_some());
                }
            };

            let mut is_cancelled = false;
            let paced = changes.iter().enumerate().map_while(|(n, change)| {
                if n % ROWS_PER_STEP == 0 {
                    is_cancelled |= self.cancel_flush.load(Ordering::Acquire);
                    self.throttle.pause();
                }
                self.throttle.count_row();
                (!is_cancelled).then_some(change)
            });

            let writer = TableWriter::open(&w, meta, current.layout)?;
            writer.merge(old, paced.fuse(), changes.rows, written).map_err(|e| e.with_row(meta.name, &[]))?;

            // A cancelled merge succeeds with only some of the rows, so it must not be committed.
            if is_cancelled {
                return Ok(None);
            }
            state_file::put_row_count(&w, meta, rows)?;
        }

        // The header is committed with the rows, so the file's index always matches its content.
        state_file::put_header(&w, &frozen.header)?;
        w.commit()?;

        let state_file = Arc::new(StateFile::open(current.db.clone(), current.catalog.clone())?);
        Ok(Some(CommittedFlush {
            state_file,
            changes: recorder.map(|recorder| recorder.changes).unwrap_or_default(),
        }))
    }
}
