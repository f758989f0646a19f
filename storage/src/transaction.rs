//! Writing: a transaction, which sees its own writes, and the batch that publishes it.
//!
//! Writes are a draft until [`Tx::keep`]; [`Tx::undo`] discards them. So code can start writing and still decide
//! against it. A transaction on a [`View`] ([`View::draft`]) shows the result of a change without making it.

use crate::{
    ChangedRows, Index, Key, Read, Record, StateHeader, StorageError, Store, Table, TrackedRow, TrackedRows,
    View,
    cache::rows::RowCache,
    codec,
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

/// A state with writes on top of it. Only a [`WriteBatch`] can publish them.
pub struct Tx {
    header: StateHeader,
    writes: WriteSet,
    savepoint: Savepoint,
    /// The replicated writes, during [`Tx::track`].
    tracked: Option<Vec<TrackedRow>>,
    /// How many of them are kept.
    tracked_kept: usize,
    layers: Arc<Layers>,
    /// Empty, unless this is a batch.
    cache: RowCache,
    /// See [`crate::StoreOptions::assert_fresh`].
    asserts_old_values: bool,
    /// Set during each read and write. A panic leaves it set, which tells where the panic came from.
    in_storage: Cell<bool>,
}

/// The fields of the header that [`Tx::undo`] restores, as they were before the draft.
struct Savepoint {
    next_id: u64,
    digest: u128,
}

impl Savepoint {
    fn of(header: &StateHeader) -> Savepoint {
        Savepoint { next_id: header.next_id, digest: header.digest }
    }
}

/// One write, encoded. The value of an index's key is empty.
pub(crate) struct RowChange {
    pub(crate) key: RowKey,
    /// `None`: the row is new.
    pub(crate) old: Option<Vec<u8>>,
    /// `None`: the row is removed.
    pub(crate) new: Option<Vec<u8>>,
}

/// The only way to change the store. Only one can be open; it belongs to the thread that applies the log.
pub struct WriteBatch<'s> {
    tx: Tx,
    store: &'s Store,
}

impl Tx {
    pub(crate) fn new(layers: Arc<Layers>) -> Tx {
        let header = layers.header.clone();
        let savepoint = Savepoint::of(&header);
        Tx {
            header,
            writes: WriteSet::default(),
            savepoint,
            tracked: None,
            tracked_kept: 0,
            layers,
            cache: RowCache::default(),
            asserts_old_values: false,
            in_storage: Cell::new(false),
        }
    }

    /// Keeps what was written since the last call.
    pub fn keep(&mut self) {
        self.writes.keep();
        self.savepoint = Savepoint::of(&self.header);
        self.tracked_kept = self.tracked.as_ref().map_or(0, Vec::len);
    }

    /// Runs `work`, and also returns the rows that it has written and not undone. It keeps before and after.
    pub fn track<T>(&mut self, work: impl FnOnce(&mut Tx) -> T) -> (T, TrackedRows) {
        /// Enough for most commands.
        const ROWS: usize = 24;

        let state_time = self.header.state_time;
        self.tracked = Some(Vec::with_capacity(ROWS));
        self.keep();
        let result = work(self);
        let writes = self.tracked.take().unwrap_or_default();
        self.keep();
        (result, TrackedRows::new(writes, state_time))
    }

    /// Shows `read` the replicated rows and the state time from before the last [`Tx::track`], which returned `tracked`.
    /// Nothing may have been written since.
    ///
    /// # Errors
    /// Those of `read`.
    pub fn read_before<T>(
        &mut self,
        tracked: &TrackedRows,
        read: impl FnOnce(&Tx) -> Result<T, StorageError>,
    ) -> Result<T, StorageError> {
        for row in &tracked.rows {
            let slot = self.layers.state_file.catalog.slot(row.table)?;
            self.writes.put(slot, RowKey::new(row.key.as_bytes()), row.old.clone());
        }
        let state_time = std::mem::replace(&mut self.header.state_time, tracked.state_time);

        let result = read(self);
        self.header.state_time = state_time;
        self.writes.undo();
        result
    }

    /// The rows that differ from what they were at the last [`Tx::keep`].
    ///
    /// # Errors
    /// An old value can't be read.
    pub fn changed_rows(&self) -> Result<ChangedRows, StorageError> {
        ChangedRows::new(&self.source(), &self.writes)
    }

    /// A draft that has the new values of `rows`. It is for reading: its header and digest are still those of `view`.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn with_rows(view: &View, rows: &ChangedRows) -> Result<Tx, StorageError> {
        let mut tx = view.draft();
        rows.write_to(&mut tx.writes, &tx.layers.state_file.catalog)?;
        Ok(tx)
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
        self.header.next_id = self.savepoint.next_id;
        self.header.digest = self.savepoint.digest;
        if let Some(tracked) = &mut self.tracked {
            tracked.truncate(self.tracked_kept);
        }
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
    pub fn insert<K: Key, V: Record>(
        &mut self,
        table: &Table<K, V>,
        key: &K,
        value: &V,
    ) -> Result<(), StorageError> {
        self.write(table.meta(), || RowChange {
            key: RowKey::of(key),
            old: None,
            new: Some(codec::encode_record(value)),
        })
    }

    /// Replaces a row. `old` must be its current value; the digest needs it.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn replace<K: Key, V: Record>(
        &mut self,
        table: &Table<K, V>,
        key: &K,
        old: &V,
        new: &V,
    ) -> Result<(), StorageError> {
        self.write(table.meta(), || RowChange {
            key: RowKey::of(key),
            old: Some(codec::encode_record(old)),
            new: Some(codec::encode_record(new)),
        })
    }

    /// Removes a row. `old` must be its current value.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn remove<K: Key, V: Record>(
        &mut self,
        table: &Table<K, V>,
        key: &K,
        old: &V,
    ) -> Result<(), StorageError> {
        self.write(table.meta(), || RowChange {
            key: RowKey::of(key),
            old: Some(codec::encode_record(old)),
            new: None,
        })
    }

    /// Adds a key to an index. It must not exist yet.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn add<K: Key>(&mut self, index: &Index<K>, key: &K) -> Result<(), StorageError> {
        self.write(index.meta(), || RowChange { key: RowKey::of(key), old: None, new: Some(Vec::new()) })
    }

    /// Removes a key from an index. It must exist.
    ///
    /// # Errors
    /// As [`Tx::insert`].
    pub fn remove_key<K: Key>(&mut self, index: &Index<K>, key: &K) -> Result<(), StorageError> {
        self.write(index.meta(), || RowChange { key: RowKey::of(key), old: Some(Vec::new()), new: None })
    }

    /// Whether the panic that was just caught came from storage, and not from the caller's rules.
    pub fn was_inside_storage(&self) -> bool {
        self.in_storage.get()
    }

    /// `encode` runs in here, so that a panic of the codec counts as one of storage.
    pub(crate) fn write(
        &mut self,
        meta: TableMeta,
        encode: impl FnOnce() -> RowChange,
    ) -> Result<(), StorageError> {
        self.in_storage.set(true);
        let result = self.put(meta, encode());
        self.in_storage.set(false);
        result
    }

    fn put(&mut self, meta: TableMeta, change: RowChange) -> Result<(), StorageError> {
        let RowChange { key, old, new } = change;
        let slot = self.layers.state_file.catalog.slot(meta)?;
        if self.asserts_old_values {
            self.assert_old(meta, key.as_bytes(), old.as_deref())?;
        }

        // The digest is the sum of the hashes of all replicated rows, so a write updates it without reading anything.
        if meta.kind == TableKind::Replicated {
            let hash = |value: &[u8]| state_digest::hash_row(meta.id, key.as_bytes(), value);
            let removed = old.as_deref().map_or(0, hash);
            let added = new.as_deref().map_or(0, hash);
            self.header.digest = self.header.digest.wrapping_sub(removed).wrapping_add(added);
            if let Some(tracked) = &mut self.tracked {
                tracked.push(TrackedRow { table: meta, key: RowKey::new(key.as_bytes()), old });
            }
        }

        self.writes.put(slot, key, new);
        Ok(())
    }

    /// For the digest, callers must pass the correct old value. Tests check it here.
    fn assert_old(&self, meta: TableMeta, key: &[u8], old: Option<&[u8]>) -> Result<(), StorageError> {
        let stored = self.source().find(meta, key, LookupHint::Present, |bytes| Ok(bytes.to_vec()))?;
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
        // The batch owns the cache until it is dropped, so that its reads need no lock.
        let mut cache = std::mem::take(&mut *store.row_cache.lock());
        cache.begin(&layers.active);

        let tx = Tx { cache, asserts_old_values: store.asserts_old_values(), ..Tx::new(layers) };
        WriteBatch { tx, store }
    }

    /// Publishes the batch: new readers see all of it. `index` is its last log entry. `meta` is data that the consensus
    /// layer wants stored with it.
    ///
    /// # Panics
    /// If `index` is lower than that of an earlier batch.
    pub fn commit(mut self, index: u64, meta: Arc<[u8]>) {
        let tx = &mut self.tx;
        tx.keep();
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
        *self.store.row_cache.lock() = std::mem::take(&mut self.tx.cache);
        self.store.end_batch();
    }
}
