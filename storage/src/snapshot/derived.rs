//! A snapshot whose rows are computed from the stored ones while it is written.
//!
//! Its digest is known only after the last row, and a second pass would double the work. So its header has none, and
//! the receiver takes the sum of the rows that it gets. The stream's own hash protects them on their way.

use super::{
    Destination, Snapshot, SnapshotError, SnapshotPermit,
    format::{FORMAT, StreamHeader, StreamWriter},
};
use crate::{
    StateHeader, TableMeta, View, memtable::Memtable, read_view::Layers, state_digest, state_file::Layout,
};
use std::{io, sync::Arc};

/// Computes rows from a state. It passes each table, key and value to its second argument, in the order of table numbers
/// and then keys.
pub type DeriveRows = fn(
    &View,
    &mut dyn FnMut(TableMeta, &[u8], &[u8]) -> Result<(), SnapshotError>,
) -> Result<(), SnapshotError>;

pub(super) struct Derivation {
    pub(super) header: StateHeader,
    rows: DeriveRows,
}

impl Snapshot {
    /// The same snapshot with other rows, and with `meta` in its header. Of the stored header, only index and time stay.
    #[must_use]
    pub fn derive(self, meta: Arc<[u8]>, rows: DeriveRows) -> Snapshot {
        let StateHeader { index, state_time, .. } = self.state_file.header;
        let header = StateHeader { index, state_time, meta, ..StateHeader::default() };
        Snapshot { derivation: Some(Derivation { header, rows }), ..self }
    }

    pub fn is_derived(&self) -> bool {
        self.derivation.is_some()
    }

    /// Reserves the right to write a derived snapshot. It holds up no other kind. Two are written at a time, because each
    /// keeps a thread busy, and one slow receiver must not stop all others.
    ///
    /// # Errors
    /// `Busy`.
    pub fn reserve_derived(&self) -> Result<SnapshotPermit, SnapshotError> {
        let tracker = &self.registration.tracker;
        tracker
            .begin_writing(Destination::Derived(0))
            .or_else(|_| tracker.begin_writing(Destination::Derived(1)))
    }

    /// The stored rows. Unlike a view of the store, it keeps no memtable alive, so it may be held for hours.
    fn view(&self) -> View {
        // Nothing that is cached for a revision of the store's views may count for this one.
        let base = Memtable::new(&self.state_file.catalog);
        let mut active = base.cleared();
        active.fork_revisions(&base);

        let layers = Layers {
            header: self.state_file.header.clone(),
            active: Arc::new(active),
            flushing: None,
            state_file: self.state_file.clone(),
            fingerprints: None,
        };
        View { layers: Arc::new(layers) }
    }

    pub(super) fn write_derived(
        &self,
        derivation: &Derivation,
        to: &mut dyn io::Write,
    ) -> Result<(), SnapshotError> {
        let opening = StreamHeader {
            format: FORMAT.to_owned(),
            header: derivation.header.clone(),
            tables: Vec::new(),
            layout: Layout::Blocks,
            is_derived: true,
        };
        let mut sink = StreamWriter::open(to, &opening)?;

        let written =
            (derivation.rows)(&self.view(), &mut |table, key, value| sink.row(table.id, key, value));
        match written {
            Ok(()) => sink.close(0),
            // The receiver may get the error's text, which can name a stored row that it must not know.
            Err(SnapshotError::Storage(error)) => {
                tracing::error!(%error, "the rows of a snapshot can't be derived");
                Err(SnapshotError::Refused("the rows can't be derived; see the sender's log".to_owned()))
            }
            Err(other) => Err(other),
        }
    }
}

impl View {
    /// The digest of a state that has only the rows which `rows` computes from this one.
    ///
    /// # Errors
    /// Those of `rows`.
    pub fn derived_digest(&self, rows: DeriveRows) -> Result<u128, SnapshotError> {
        let mut digest = 0u128;
        rows(self, &mut |table, key, value| {
            digest = digest.wrapping_add(state_digest::hash_row(table.id, key, value));
            Ok(())
        })?;
        Ok(digest)
    }
}
