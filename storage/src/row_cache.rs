//! Keeps the rows that batches read again and again, such as name servers and technical contacts. A search of the
//! layers misses the CPU's cache about twenty times, a hash table twice. Only the writer uses it, so it needs no lock.

use crate::{memtable::Memtable, table_definition::TableCatalog, transaction::Writes};
use std::{
    cell::{Ref, RefCell},
    collections::HashMap,
    hash::BuildHasher,
};

/// The rows of a table are dropped when they reach this size.
const TABLE_BYTES_MAX: usize = 16 << 20;
/// A row's share of the hash table.
const ROW_OVERHEAD: usize = 64;

/// Published rows of the tables that are marked with [`crate::Table::cached`], by slot.
#[derive(Default)]
pub(crate) struct RowCache(Vec<(usize, RefCell<CachedRows>)>);

#[derive(Default)]
pub(crate) struct CachedRows {
    /// The revision of the table that the rows belong to.
    revision: u64,
    /// By the hash of the key: the key's length, and the key followed by the value.
    rows: HashMap<u64, (usize, Box<[u8]>)>,
    /// All that was added since the rows were last dropped.
    bytes: usize,
}

impl RowCache {
    pub(crate) fn new(catalog: &TableCatalog) -> RowCache {
        let cached = catalog.metas().iter().enumerate().filter(|(_, meta)| meta.is_cached);
        RowCache(cached.map(|(slot, _)| (slot, RefCell::default())).collect())
    }

    pub(crate) fn table(&self, slot: usize) -> Option<&RefCell<CachedRows>> {
        self.0.iter().find(|(of, _)| *of == slot).map(|(_, rows)| rows)
    }

    /// Before a batch: drops the tables that something else has changed, such as a snapshot.
    pub(crate) fn begin(&mut self, published: &Memtable) {
        for (slot, cached) in &mut self.0 {
            let revision = published.revision(*slot);
            if cached.get_mut().revision != revision {
                *cached.get_mut() = CachedRows { revision, ..CachedRows::default() };
            }
        }
    }

    /// Drops the rows that a batch has written. `next` is its memtable.
    pub(crate) fn commit(&mut self, writes: &Writes, next: &Memtable) {
        for (slot, cached) in &mut self.0 {
            let cached = cached.get_mut();
            for key in writes.table(*slot).into_iter().flat_map(|rows| rows.keys()) {
                cached.rows.remove(&cached.hash(key));
            }
            cached.revision = next.revision(*slot);
        }
    }
}

impl CachedRows {
    fn hash(&self, key: &[u8]) -> u64 {
        self.rows.hasher().hash_one(key)
    }

    pub(crate) fn get<'c>(cached: &'c RefCell<CachedRows>, key: &[u8]) -> Option<Ref<'c, [u8]>> {
        let value = Ref::filter_map(cached.borrow(), |cached| {
            let (key_len, row) = cached.rows.get(&cached.hash(key))?;
            row.strip_prefix(key).filter(|_| *key_len == key.len())
        });
        value.ok()
    }

    pub(crate) fn insert(&mut self, key: &[u8], value: &[u8]) {
        if self.bytes >= TABLE_BYTES_MAX {
            self.rows.clear();
            self.bytes = 0;
        }
        self.bytes += key.len() + value.len() + ROW_OVERHEAD;
        self.rows.insert(self.hash(key), (key.len(), [key, value].concat().into()));
    }
}
