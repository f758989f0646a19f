//! Rows in memory, in one immutable ordered map per table. A batch makes a new memtable, which shares the rest.
//!
//! Commands don't write to redb, because its commit can take over 100 ms. `row_map` says why the maps are not trees.

mod chunk;
mod row_map;
mod sorted_run;

pub(crate) use chunk::{Chunk, Row};
pub(crate) use row_map::RowMap;
pub(crate) use sorted_run::SortedRun;

use crate::{
    table_definition::{TableCatalog, TableKind},
    write_set::WriteSet,
};
use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

/// All writes since the last freeze. Rows of volatile tables always stay in the active memtable.
#[derive(Clone, Default)]
pub(crate) struct Memtable {
    /// By slot. `None`: the table was not written.
    maps: Vec<Option<Arc<RowMap>>>,
    /// By slot: increases with every change to the table since the process started.
    revisions: Vec<u64>,
    /// The most rows that a flush will write.
    pub(crate) rows: usize,
    /// Their memory.
    pub(crate) bytes: usize,
    /// The memory of the rows in volatile tables. No flush frees it.
    pub(crate) volatile_bytes: usize,
    /// When the first batch was committed to it.
    pub(crate) since: Option<Duration>,
}

impl Memtable {
    pub(crate) fn new(catalog: &TableCatalog) -> Memtable {
        Memtable::with_revisions(vec![0; catalog.metas().len()])
    }

    fn with_revisions(revisions: Vec<u64>) -> Memtable {
        Memtable { maps: vec![None; revisions.len()], revisions, ..Memtable::default() }
    }

    /// An empty memtable for after a snapshot was installed. All tables count as changed.
    pub(crate) fn cleared(&self) -> Memtable {
        Memtable::with_revisions(self.revisions.iter().map(|r| r + 1).collect())
    }

    pub(crate) fn revision(&self, slot: usize) -> u64 {
        self.revisions[slot]
    }

    /// Gives each table that differs from `base` a revision that no other memtable has, so that a value which is cached
    /// for this one is never taken for a published one.
    pub(crate) fn fork_revisions(&mut self, base: &Memtable) {
        static NEXT: AtomicU64 = AtomicU64::new(1 << 63);
        for (own, _) in self.revisions.iter_mut().zip(&base.revisions).filter(|(own, base)| **own != **base) {
            *own = NEXT.fetch_add(1 << 32, Ordering::Relaxed);
        }
    }

    pub(crate) fn map(&self, slot: usize) -> Option<&RowMap> {
        self.maps[slot].as_deref()
    }

    /// This memtable with the writes of a batch.
    pub(crate) fn with_writes(&self, catalog: &TableCatalog, writes: &WriteSet) -> Memtable {
        let mut next = self.clone();
        let empty = RowMap::default();
        for (slot, rows) in writes.tables() {
            let is_volatile = catalog.metas()[slot].kind == TableKind::Volatile;
            let old = self.map(slot).unwrap_or(&empty);
            let new = old.merged(rows.rows(), !is_volatile);
            let (old_rows, old_bytes) = old.size();
            let (new_rows, new_bytes) = new.size();
            if is_volatile {
                next.volatile_bytes = next.volatile_bytes + new_bytes - old_bytes;
            } else {
                (next.rows, next.bytes) =
                    (next.rows + new_rows - old_rows, next.bytes + new_bytes - old_bytes);
            }
            next.maps[slot] = Some(Arc::new(new));
            next.revisions[slot] += 1;
        }
        next
    }

    /// Splits off the frozen part for the flush. The next active memtable keeps the volatile rows.
    pub(crate) fn split(&self, catalog: &TableCatalog) -> (Memtable, Memtable) {
        let mut frozen = self.clone();
        let mut next = Memtable::with_revisions(self.revisions.clone());
        for (slot, meta) in catalog.metas().iter().enumerate() {
            if meta.kind == TableKind::Volatile {
                next.maps[slot] = frozen.maps[slot].take();
            }
        }
        std::mem::swap(&mut frozen.volatile_bytes, &mut next.volatile_bytes);
        (frozen, next)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Table, write_set::RowKey};

    #[test]
    fn counts_follow_overwrites_and_volatile_rows_stay() {
        let metas = [Table::<u8, u8>::new(1, "p").meta(), Table::<u8, u8>::volatile(2, "v").meta()];
        let catalog = TableCatalog::new(&metas).unwrap();
        let mut memtable = Memtable::new(&catalog);
        for (slot, key, value) in [
            (0, 1, Some(vec![1, 2, 3])),
            (0, 1, None),
            (1, 1, Some(vec![1])),
            (1, 2, Some(vec![1])),
            (1, 2, None),
            (1, 1, Some(vec![1, 2])),
        ] {
            let mut writes = WriteSet::default();
            writes.put(slot, RowKey::new(&[key]), value);
            memtable = memtable.with_writes(&catalog, &writes);
        }
        let volatile = Chunk::size_of((&[1], Some(&[1, 2])));
        assert_eq!((memtable.rows, memtable.bytes), (1, Chunk::size_of((&[1], None))));
        assert_eq!(memtable.volatile_bytes, volatile, "a volatile table needs no tombstone");
        let (frozen, next) = memtable.split(&catalog);
        assert_eq!((frozen.map(0).is_some(), frozen.map(1).is_some()), (true, false));
        assert_eq!((next.map(0).is_some(), next.map(1).is_some(), next.rows), (false, true, 0));
        assert_eq!((frozen.volatile_bytes, next.volatile_bytes), (0, volatile));
    }
}
