//! A snapshot is a handle on the state file as of its last flush. Taking one is free. While it exists, the file can't
//! reuse the pages it needs. Written to a stream, it contains the replicated tables in key order.
//!
//! This folder writes and installs the stream. It may not know who sends it, or over which network.

pub(crate) mod derived;
mod format;
pub(crate) mod install;

use crate::{
    StateHeader, StorageError, Store, TableKind, state_digest, state_file::StateFile, store::MonotonicClock,
};
use derived::Derivation;
use format::{FORMAT, StreamHeader, StreamWriter};
use parking_lot::Mutex;
use std::{collections::BTreeMap, fmt, io, sync::Arc, time::Duration};

/// Why an export or import failed. Only [`SnapshotError::Storage`] means a problem with this node's own state.
#[derive(Debug, thiserror::Error)]
pub enum SnapshotError {
    /// The stream failed.
    #[error("snapshot stream: {0}")]
    Stream(#[source] io::Error),
    /// The snapshot is damaged, has other tables, or is not newer than the state. Nothing was changed.
    #[error("{0}")]
    Refused(String),
    /// The snapshot doesn't fit on the disk. Nothing was changed.
    #[error("the snapshot is refused: the disk has no space for it beside the state file")]
    DiskFull(#[source] std::io::Error),
    /// Another snapshot is being written. One is written to a peer at a time, one to anywhere else, and two that are
    /// derived.
    #[error("another snapshot has been written for {} s: try again when it is done", since.as_secs())]
    Busy { since: Duration },
    #[error("snapshot: {0}")]
    Storage(#[from] StorageError),
}

/// The existing snapshot handles, and whether one is being written.
#[derive(Clone)]
pub(crate) struct SnapshotTracker {
    clock: MonotonicClock,
    open: Arc<Mutex<OpenSnapshots>>,
}

#[derive(Default)]
struct OpenSnapshots {
    next: u64,
    since: BTreeMap<u64, Duration>,
    writing_since: BTreeMap<Destination, Duration>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Destination {
    Backup,
    Peer,
    Derived(u8),
}

impl SnapshotTracker {
    pub(crate) fn new(clock: MonotonicClock) -> SnapshotTracker {
        SnapshotTracker { clock, open: Arc::default() }
    }

    fn register(&self) -> Registration {
        let mut a = self.open.lock();
        a.next += 1;
        let number = a.next;
        a.since.insert(number, (self.clock)());
        Registration { number, tracker: self.clone() }
    }

    /// Age of the oldest handle.
    pub(crate) fn oldest(&self) -> Option<Duration> {
        let first = self.open.lock().since.values().next().copied();
        first.map(|since| (self.clock)().saturating_sub(since))
    }

    fn begin_writing(&self, destination: Destination) -> Result<SnapshotPermit, SnapshotError> {
        let now = (self.clock)();
        let mut a = self.open.lock();
        if let Some(&since) = a.writing_since.get(&destination) {
            return Err(SnapshotError::Busy { since: now.saturating_sub(since) });
        }
        a.writing_since.insert(destination, now);
        Ok(SnapshotPermit { tracker: self.clone(), destination })
    }
}

struct Registration {
    number: u64,
    tracker: SnapshotTracker,
}

impl Drop for Registration {
    fn drop(&mut self) {
        self.tracker.open.lock().since.remove(&self.number);
    }
}

/// The right to write a snapshot of a store. Only one exists for each destination.
pub struct SnapshotPermit {
    tracker: SnapshotTracker,
    destination: Destination,
}

impl fmt::Debug for SnapshotPermit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Turn")
    }
}

impl Drop for SnapshotPermit {
    fn drop(&mut self) {
        self.tracker.open.lock().writing_since.remove(&self.destination);
    }
}

/// The state as of the last flush. Later batches and flushes don't change it.
pub struct Snapshot {
    state_file: Arc<StateFile>,
    registration: Registration,
    /// What is written in place of the stored rows.
    derivation: Option<Derivation>,
}

impl Store {
    /// A snapshot of the state as of the last flush. If you need the newest state, force a flush first.
    pub fn snapshot(&self) -> Snapshot {
        Snapshot {
            state_file: self.layers.load().state_file.clone(),
            registration: self.snapshots.register(),
            derivation: None,
        }
    }
}

impl Snapshot {
    pub fn header(&self) -> &StateHeader {
        self.derivation.as_ref().map_or(&self.state_file.header, |derivation| &derivation.header)
    }

    /// Writes the replicated tables for [`Store::import`]. This takes minutes for a large registry. Only one such export
    /// at a time.
    ///
    /// # Errors
    /// `Busy`, the stream's error, or an error of the state file. If the rows don't match the digest, the stream gets no
    /// trailer, so nobody accepts it.
    pub fn write(&self, to: &mut dyn io::Write) -> Result<(), SnapshotError> {
        self.write_with_permit(self.reserve()?, to)
    }

    /// Reserves the right to write before anything is written.
    ///
    /// # Errors
    /// `Busy`.
    pub fn reserve(&self) -> Result<SnapshotPermit, SnapshotError> {
        self.registration.tracker.begin_writing(Destination::Backup)
    }

    /// The same for a transfer to another node. That can take hours, so it doesn't hold up a backup.
    ///
    /// # Errors
    /// `Busy`.
    pub fn reserve_for_peer(&self) -> Result<SnapshotPermit, SnapshotError> {
        self.registration.tracker.begin_writing(Destination::Peer)
    }

    /// [`Snapshot::write`] with a permit that was reserved before. It is released at the end.
    ///
    /// # Errors
    /// The stream's error, or an error of the state file.
    pub fn write_with_permit(
        &self,
        _permit: SnapshotPermit,
        to: &mut dyn io::Write,
    ) -> Result<(), SnapshotError> {
        if let Some(derivation) = &self.derivation {
            return self.write_derived(derivation, to);
        }
        self.write_rows(to).inspect_err(|error| {
            // A mismatch may be on every node, so it must not stop this one.
            if let SnapshotError::Storage(error) = error
                && !matches!(error, StorageError::DigestMismatch { .. })
            {
                self.state_file.catalog.report(error);
            }
        })
    }

    fn write_rows(&self, to: &mut dyn io::Write) -> Result<(), SnapshotError> {
        // a neighbouring release may lack a table, or list it elsewhere: so empty ones are left out, and the order is
        // that of the numbers
        let mut filled = Vec::new();
        for (slot, meta) in self.state_file.catalog.metas().iter().enumerate() {
            if let Some(table) = self.state_file.table(slot).filter(|_| meta.kind == TableKind::Replicated) {
                filled.push((meta, table));
            }
        }
        filled.sort_by_key(|(meta, _)| meta.id);

        let opening = StreamHeader {
            format: FORMAT.to_owned(),
            header: self.state_file.header.clone(),
            tables: filled.iter().map(|(m, _)| (m.id, m.name.to_owned())).collect(),
            layout: self.state_file.layout,
            is_derived: false,
        };
        let mut sink = StreamWriter::open(to, &opening)?;

        let mut digest = 0u128;
        for (meta, table) in filled {
            let written = table.for_each(|key, value| {
                digest = digest.wrapping_add(state_digest::hash_row(meta.id, key, value));
                sink.row(meta.id, key, value)
            });
            written.map_err(|error| match error {
                SnapshotError::Storage(error) => error.with_row(meta.name, &[]).into(),
                other => other,
            })?;
        }
        let offset = self.state_file.catalog.digest.ensure_matches(digest, self.header())?;
        sink.close(offset)
    }
}
