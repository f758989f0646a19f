//! Writes a public state. It takes rows as they come, and runs no rule.

use super::{PublicChanges, derivation::Derivation, derive_all};
use crate::{Timestamp, engine::tables};
use std::sync::Arc;
use storage::{RawKey, Read, StorageError, Store, TableMeta, View};

/// One log entry, as an edge gets it.
#[derive(Clone, Debug)]
pub struct PublicEntry {
    pub index: u64,
    /// Data that the replication layer commits with this entry; opaque here.
    pub meta: Arc<[u8]>,
    /// The time of its command. `None`: an entry that belongs to the replication layer.
    pub at: Option<Timestamp>,
    pub changes: PublicChanges,
}

/// Applies a batch to a public state, and publishes it.
///
/// # Errors
/// `StorageError::Misuse` if the state is not public, `StorageError::Corrupt` for malformed changes, and the errors of
/// the disk. Nothing of the batch is published then.
pub fn apply_batch(store: &Store, entries: &[PublicEntry]) -> Result<(), StorageError> {
    let Some(last) = entries.last() else { return Ok(()) };
    let mut batch = store.begin();
    if !batch.is_public() {
        return Err(StorageError::Misuse("public changes need a public state".to_owned()));
    }

    for entry in entries {
        let changes = entry.changes.decode()?;
        if let Some(time) = changes.state_time.or(entry.at.map(|at| at.0)) {
            batch.set_state_time(time);
        }
        for write in changes.writes {
            batch.set_raw(Derivation::by_id(write.table)?.table, &write.key, write.value)?;
        }
    }

    batch.commit(last.index, last.meta.clone());
    Ok(())
}

/// The public state of a view, in memory. For tests: a node gets it as a snapshot.
///
/// # Errors
/// The view can't be read.
pub fn copy_of(view: &View) -> Result<Store, StorageError> {
    let store = Store::memory(tables::ALL);
    let mut batch = store.begin();
    derive_all(view, &mut |table: TableMeta, key: &[u8], value: &[u8]| {
        batch.set_raw(table, &RawKey::from_bytes(key), Some(value.to_vec()))
    })?;

    let header = view.header();
    batch.set_state_time(header.state_time);
    batch.commit(header.index, header.meta.clone());
    Ok(store)
}
