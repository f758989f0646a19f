//! Everything a reader needs, in one immutable value behind one pointer. Never load a part of it separately: a newer
//! state file contains rows from the future, and with an older one a whole memtable is missing.

use crate::{
    StorageError, Tx,
    key_filter::Fingerprints,
    memtable::{Memtable, RowMap},
    read_trait::{RawRead, ReadSource},
    state_file::StateFile,
    state_header::StateHeader,
    table_definition::TableMeta,
};
use std::sync::Arc;

/// A memtable that waits for the flush, with its header from when it was frozen. The flush commits this header, never
/// a newer one.
#[derive(Clone)]
pub(crate) struct FrozenMemtable {
    pub(crate) rows: Arc<Memtable>,
    pub(crate) header: StateHeader,
}

/// The layers of a state. A look-up tries the active memtable, the one being flushed, then the state file. The first
/// match counts, even a tombstone.
#[derive(Clone)]
pub(crate) struct Layers {
    pub(crate) header: StateHeader,
    pub(crate) active: Arc<Memtable>,
    pub(crate) flushing: Option<FrozenMemtable>,
    pub(crate) state_file: Arc<StateFile>,
    /// Fingerprints of the keys in `state_file`. `None` while they are loading, or if there are none.
    pub(crate) fingerprints: Option<Arc<Fingerprints>>,
}

impl Layers {
    /// The rows of a table that are in memory, the newest first.
    pub(crate) fn maps(&self, slot: usize) -> impl Iterator<Item = &RowMap> {
        let flushing = self.flushing.as_ref().and_then(|frozen| frozen.rows.map(slot));
        [self.active.map(slot), flushing].into_iter().flatten()
    }

    /// Nobody removes the mark, so it is enough that a layer has anything of its table.
    pub(crate) fn is_public(&self) -> bool {
        let Some(slot) = self.state_file.catalog.public_mark else { return false };
        self.state_file.table(slot).is_some()
            || self.active.map(slot).is_some()
            || self.flushing.as_ref().is_some_and(|frozen| frozen.rows.map(slot).is_some())
    }

    /// Callers don't report this error, because nothing is wrong with the node.
    pub(crate) fn ensure_readable(&self, table: TableMeta) -> Result<(), StorageError> {
        if table.is_public || !self.is_public() {
            return Ok(());
        }
        Err(StorageError::Misuse(format!(
            "this node has only public data, which lacks the table {}",
            table.name
        )))
    }
}

/// The state at one instant. It is cheap to take and to clone. It keeps all its data in memory, so hold it only
/// briefly.
#[derive(Clone)]
pub struct View {
    pub(crate) layers: Arc<Layers>,
}

impl View {
    /// A number that changes whenever the table's rows change. Something computed from the table stays valid for every
    /// view with the same number, until the process ends.
    ///
    /// # Errors
    /// `StorageError::Misuse` if the store was opened without the table.
    pub fn revision(&self, table: TableMeta) -> Result<u64, StorageError> {
        let slot = self.layers.state_file.catalog.slot(table)?;
        Ok(self.layers.active.revision(slot))
    }

    /// A transaction on this state that can't be published. It shows what a change would do.
    pub fn draft(&self) -> Tx {
        Tx::new(self.layers.clone())
    }
}

impl RawRead for View {
    fn source(&self) -> ReadSource<'_> {
        let layers = &self.layers;
        ReadSource { header: &layers.header, writes: None, cache: None, layers, in_storage: None }
    }
}

impl crate::Read for View {}
