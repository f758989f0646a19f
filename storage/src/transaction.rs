//! Writing: a transaction, which sees its own writes, and the batch that publishes it.
//!
//! Writes are a draft until [`Tx::keep`]; [`Tx::undo`] discards them. So code can start writing and still decide
//! against it. A transaction on a [`View`] ([`View::draft`]) shows the result of a change without making it.

use crate::{
    Index, Key, Read, Record, StateHeader, StorageError, Store, Table, View,
    cache::rows::RowCache,
    codec,
    lock_ignoring_poison::lock,
    memtable::Memtable,
    read_trait::{AsTx, LookupHint, RawRead, ReadSource},
    read_view::Layers,
    state_digest,
    table_definition::{TableKind, TableMeta},
    write_set::{RowKey, WriteSet},
};
use std::{
    cell::Cell,
    ops::{Deref, DerefMut},
    sync::Arc,
};

pub struct Tx {
    header: StateHeader,
    writes: WriteSet,
    /// `next_id` and `digest` without the draft.
    savepoint: (u64, u128),
    layers: Arc<Layers>,
    /// Empty, unless this is a batch.
    cache: RowCache,
    asserts_old_values: bool,
    in_storage: Cell<bool>,
}

/// The only way to change the store. Only one can be open; it belongs to the thread that applies the log.
pub struct WriteBatch<'s> {
    tx: Tx,
    store: &'s Store,
}

impl Tx {
    pub(crate) fn new(layers: Arc<Layers>, asserts_old_values: bool) -> Tx {
        let header = layers.header.clone();
        let savepoint = (header.next_id, header.digest);
        Tx {
            header,
            writes: WriteSet::default(),
            savepoint,
            layers,
            cache: RowCache::default(),
            asserts_old_values,
            in_storage: Cell::new(false),
        }
    }

    /// Keeps what was written since the last call.
    pub fn keep(&mut self) {
        self.writes.keep();
        self.savepoint = (self.header.next_id, self.header.digest);
    }

    /// The active memtable with what was written.
    fn memtable(&self) -> Memtable {
        self.layers.active.with_writes(&self.layers.state_file.catalog, &self.writes)
    }

    /// The state with what was kept, for readers that need a [`View`]. It is never published.
    pub fn into_view(mut self) -> View {
        self.writes.undo();
        let mut active = self.memtable();
        active.fork_revisions(&self.layers.active);
        let layers = Layers { header: self.header, active: Arc::new(active), ..(*self.layers).clone() };
        View { layers: Arc::new(layers) }
    }

    /// Discards what was written since the last [`Tx::keep`], including new object numbers. The state time stays.
    pub fn undo(&mut self) {
        self.writes.undo();
        (self.header.next_id, self.header.digest) = self.savepoint;
        self.in_storage.set(false);
    }

    /// Makes sure that [`Tx::next_id`] never returns `id` or a lower number.
    pub fn skip_ids(&mut self, id: u64) {
        self.header.next_id = self.header.next_id.max(id.saturating_add(1));
    }

    /// Returns the number for a new object. It is never used twice, unless its batch was dropped.
    pub fn next_id(&mut self) -> u64 {
        let id = self.header.next_id;
        self.header.next_id += 1;
        id
    }

    /// Makes the digest match the rows again. `offset` is what [`crate::digest_offset`] has found.
    pub fn correct_digest(&mut self, offset: u128) {
        self.header.digest = self.header.digest.wrapping_sub(offset);
    }

    /// Advances the state time. Ignores an earlier time, because state time never goes backwards.
    pub fn set_state_time(&mut self, at: i64) {
        self.header.state_time = self.header.state_time.max(at);
    }

    /// Writes a row whose key must not exist yet: for example a new id, a journal position, or a key that was just
    /// looked up.
    ///
    /// # Errors
    /// `StorageError::Misuse` if the table is not in the store's list, as for all writes.
    pub fn insert<K: Key, V: Record>(&mut self, t: &Table<K, V>, k: &K, v: &V) -> Result<(), StorageError> {
        self.write(t.meta(), || (RowKey::of(k), None, Some(codec::encode_record(v))))
    }

    /// Replaces a row. `old` must be its current value; the digest needs it.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn replace<K: Key, V: Record>(
        &mut self,
        t: &Table<K, V>,
        k: &K,
        old: &V,
        new: &V,
    ) -> Result<(), StorageError> {
        self.write(t.meta(), || {
            (RowKey::of(k), Some(codec::encode_record(old)), Some(codec::encode_record(new)))
        })
    }

    /// Removes a row. `old` must be its current value.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn remove<K: Key, V: Record>(&mut self, t: &Table<K, V>, k: &K, old: &V) -> Result<(), StorageError> {
        self.write(t.meta(), || (RowKey::of(k), Some(codec::encode_record(old)), None))
    }

    /// Adds a key to an index. It must not exist yet.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn add<K: Key>(&mut self, t: &Index<K>, k: &K) -> Result<(), StorageError> {
        self.write(t.meta(), || (RowKey::of(k), None, Some(Vec::new())))
    }

    /// Removes a key from an index. It must exist.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn remove_key<K: Key>(&mut self, t: &Index<K>, k: &K) -> Result<(), StorageError> {
        self.write(t.meta(), || (RowKey::of(k), Some(Vec::new()), None))
    }

    /// Whether the panic that was just caught came from storage, and not from the caller's rules.
    pub fn was_inside_storage(&self) -> bool {
        self.in_storage.get()
    }

    pub(crate) fn write(
        &mut self,
        meta: TableMeta,
        parts: impl FnOnce() -> (RowKey, Option<Vec<u8>>, Option<Vec<u8>>),
    ) -> Result<(), StorageError> {
        self.in_storage.set(true);
        let (key, old, new) = parts();
        let done = self.put(meta, key, old.as_deref(), new);
        self.in_storage.set(false);
        done
    }

    fn put(
        &mut self,
        meta: TableMeta,
        key: RowKey,
        old: Option<&[u8]>,
        new: Option<Vec<u8>>,
    ) -> Result<(), StorageError> {
        let slot = self.layers.state_file.catalog.slot(meta)?;
        if self.asserts_old_values {
            self.assert_old(meta, key.as_bytes(), old)?;
        }
        if meta.kind == TableKind::Replicated {
            let hash = |v: &[u8]| state_digest::hash_row(meta.id, key.as_bytes(), v);
            let removed = old.map_or(0, hash);
            let added = new.as_deref().map_or(0, hash);
            self.header.digest = self.header.digest.wrapping_sub(removed).wrapping_add(added);
        }
        self.writes.put(slot, key, new);
        Ok(())
    }

    /// For the digest, callers must pass the correct old value. Tests check it here.
    fn assert_old(&self, meta: TableMeta, key: &[u8], old: Option<&[u8]>) -> Result<(), StorageError> {
        let stored = self.source().find(meta, key, LookupHint::Present, |b| Ok(b.to_vec()))?;
        assert!(
            stored.as_deref() == old,
            "table {}, key {key:02x?}: the caller says the old value is {old:02x?}, stored is {stored:02x?}",
            meta.name
        );
        Ok(())
    }
}

impl RawRead for Tx {
    fn source(&self) -> ReadSource<'_> {
        ReadSource {
            header: &self.header,
            writes: Some(&self.writes),
            cache: Some(&self.cache),
            layers: &self.layers,
            in_storage: Some(&self.in_storage),
        }
    }
}

impl Read for Tx {}

impl<'s> WriteBatch<'s> {
    pub(crate) fn new(store: &'s Store, layers: Arc<Layers>) -> WriteBatch<'s> {
        let mut cache = std::mem::take(&mut *lock(&store.row_cache));
        cache.begin(&layers.active);
        WriteBatch { tx: Tx { cache, ..Tx::new(layers, store.asserts_old_values()) }, store }
    }

    /// Publishes the batch: new readers see all of it. `index` is its last log entry. `meta` is data that the consensus
    /// layer wants stored with it.
    ///
    /// # Panics
    /// If `index` is lower than that of an earlier batch.
    pub fn commit(mut self, index: u64, meta: Arc<[u8]>) {
        self.tx.keep();
        let tx = &mut self.tx;
        assert!(index >= tx.header.index, "log index {index} after {}", tx.header.index);
        let header = StateHeader { index, meta, ..tx.header.clone() };
        let active = tx.memtable();
        tx.cache.commit(&tx.writes, &active);
        self.store.publish(header, active);
    }
}

impl Deref for WriteBatch<'_> {
    type Target = Tx;

    fn deref(&self) -> &Tx {
        &self.tx
    }
}

impl DerefMut for WriteBatch<'_> {
    fn deref_mut(&mut self) -> &mut Tx {
        &mut self.tx
    }
}

impl AsTx for WriteBatch<'_> {
    fn tx(&self) -> &Tx {
        &self.tx
    }
}

impl Drop for WriteBatch<'_> {
    fn drop(&mut self) {
        *lock(&self.store.row_cache) = std::mem::take(&mut self.tx.cache);
        self.store.end_batch();
    }
}
