//! Rows in memory, in one persistent ordered map per table. Clones are cheap, so each batch works on a clone, and
//! dropping the clone undoes the batch.

use crate::table_definition::{TableCatalog, TableKind};
use std::sync::atomic::{AtomicU64, Ordering};
use std::{sync::Arc, time::Duration};

/// `None` is a tombstone: it hides the row of a lower layer.
pub(crate) type RowMap = imbl::OrdMap<Arc<[u8]>, Option<Arc<[u8]>>>;

/// Estimated memory per row besides its bytes: two shared allocations and its share of the map's nodes.
const ROW_OVERHEAD: usize = 96;

/// All writes since the last freeze. Rows of volatile tables always stay in the active memtable.
#[derive(Clone)]
pub(crate) struct Memtable {
    maps: Vec<RowMap>,
    /// By slot: increases with every change to the table since the process started.
    revisions: Vec<u64>,
    /// By slot: the number of tombstones.
    tombstones: Vec<usize>,
    /// The number of rows that a flush will write.
    pub(crate) rows: usize,
    /// Their estimated memory.
    pub(crate) bytes: usize,
    /// Estimated memory of the rows in volatile tables. No flush frees it.
    pub(crate) volatile_bytes: usize,
    /// When the first batch was committed to it.
    pub(crate) since: Option<Duration>,
}

impl Memtable {
    pub(crate) fn new(catalog: &TableCatalog) -> Memtable {
        let tables = catalog.metas().len();
        Memtable {
            maps: vec![RowMap::new(); tables],
            revisions: vec![0; tables],
            tombstones: vec![0; tables],
            rows: 0,
            bytes: 0,
            volatile_bytes: 0,
            since: None,
        }
    }

    /// An empty memtable for after a snapshot was installed. All tables count as changed.
    pub(crate) fn cleared(&self) -> Memtable {
        let revisions: Vec<u64> = self.revisions.iter().map(|r| r + 1).collect();
        Memtable {
            maps: vec![RowMap::new(); revisions.len()],
            tombstones: vec![0; revisions.len()],
            revisions,
            rows: 0,
            bytes: 0,
            volatile_bytes: 0,
            since: None,
        }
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

    pub(crate) fn map(&self, slot: usize) -> &RowMap {
        &self.maps[slot]
    }

    /// Whether this memtable may hide rows of lower layers.
    pub(crate) fn has_tombstones(&self, slot: usize) -> bool {
        self.tombstones[slot] > 0
    }

    /// Sets a row, or hides it with `None`.
    pub(crate) fn put(&mut self, slot: usize, kind: TableKind, key: Vec<u8>, value: Option<Vec<u8>>) {
        self.revisions[slot] += 1;
        let map = &mut self.maps[slot];
        let key_len = key.len();
        let cost = |value: usize| key_len + value + ROW_OVERHEAD;
        let new = cost(value.as_ref().map_or(0, Vec::len));
        if kind == TableKind::Volatile {
            let old = match value {
                Some(v) => {
                    self.volatile_bytes += new;
                    map.insert(key.into(), Some(v.into()))
                }
                None => map.remove(key.as_slice()),
            };
            self.volatile_bytes -= old.map_or(0, |v| cost(v.map_or(0, |v| v.len())));
            return;
        }
        self.bytes += new;
        self.rows += 1;
        self.tombstones[slot] += usize::from(value.is_none());
        if let Some(old) = map.insert(key.into(), value.map(Into::into)) {
            self.rows -= 1;
            self.tombstones[slot] -= usize::from(old.is_none());
            self.bytes -= cost(old.map_or(0, |v| v.len()));
        }
    }

    /// Splits off the frozen part for the flush. The next active memtable keeps the volatile rows.
    pub(crate) fn split(&self, catalog: &TableCatalog) -> (Memtable, Memtable) {
        let (mut frozen, mut next) = (self.clone(), Memtable::new(catalog));
        next.revisions.clone_from(&self.revisions);
        for (slot, meta) in catalog.metas().iter().enumerate() {
            if meta.kind == TableKind::Volatile {
                std::mem::swap(&mut frozen.maps[slot], &mut next.maps[slot]);
            }
        }
        std::mem::swap(&mut frozen.volatile_bytes, &mut next.volatile_bytes);
        (frozen, next)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Table;

    #[test]
    fn counts_follow_overwrites_and_volatile_rows_stay() {
        let metas = [Table::<u8, u8>::new(1, "p").meta(), Table::<u8, u8>::volatile(2, "v").meta()];
        let c = TableCatalog::new(&metas).unwrap();
        let mut g = Memtable::new(&c);
        g.put(0, TableKind::Replicated, vec![1], Some(vec![1, 2, 3]));
        assert!(!g.has_tombstones(0));
        g.put(0, TableKind::Replicated, vec![1], None);
        g.put(0, TableKind::Replicated, vec![1], None);
        assert!(g.has_tombstones(0));
        g.put(1, TableKind::Volatile, vec![1], Some(vec![1]));
        g.put(1, TableKind::Volatile, vec![2], Some(vec![1]));
        g.put(1, TableKind::Volatile, vec![2], None);
        g.put(1, TableKind::Volatile, vec![1], Some(vec![1, 2]));
        assert_eq!((g.rows, g.bytes), (1, 1 + ROW_OVERHEAD));
        assert_eq!(g.volatile_bytes, 3 + ROW_OVERHEAD);
        let (frozen, next) = g.split(&c);
        assert_eq!((frozen.map(0).len(), frozen.map(1).len()), (1, 0));
        assert_eq!((frozen.has_tombstones(0), next.has_tombstones(0)), (true, false));
        g.put(0, TableKind::Replicated, vec![1], Some(vec![4]));
        assert!(!g.has_tombstones(0));
        assert_eq!((next.map(0).len(), next.map(1).len(), next.rows), (0, 1, 0));
        assert_eq!((frozen.volatile_bytes, next.volatile_bytes), (0, 3 + ROW_OVERHEAD));
    }
}
