//! Methods for reading, the same for a published state (`View`) and an unfinished batch (`Tx`). A rule that takes
//! `&impl Read` runs on both.

use crate::{
    DefectLog, Index, Key, Memo, Record, StateHeader, StorageError, Table, Tx,
    cache::rows::{CachedRows, Part, RowCache},
    codec, key,
    read_view::Layers,
    scratch_buffer::with_scratch,
    state_file::{FileTable, StateFile},
    table_definition::{CachedValue, TableCatalog, TableMeta, encode_key},
    write_set::{RowKey, TableWrites, WriteSet},
};
use serde::{Serialize, de::DeserializeOwned};
use std::{
    any::Any,
    cell::{Cell, Ref, RefCell},
    ops::RangeBounds,
    sync::Arc,
};

pub(crate) use crate::merge_iterator::{Bounds, Direction, MergedRows};

/// How many decoded rows of a table [`Read::get_shared`] keeps.
const SHARED_ROWS_MAX: usize = 1024;

/// What a reader reads from. Public only because a sealed trait uses it.
pub struct ReadSource<'a> {
    pub(crate) header: &'a StateHeader,
    /// What a transaction has written.
    pub(crate) writes: Option<&'a WriteSet>,
    pub(crate) cache: Option<&'a RowCache>,
    pub(crate) layers: &'a Layers,
    pub(crate) in_storage: Option<&'a Cell<bool>>,
}

/// Whether the caller expects the row to exist.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LookupHint {
    /// Checking fingerprints first isn't worth it.
    Present,
    MaybeAbsent,
}

/// Where a look-up ends.
enum Location<'a> {
    /// The value is known, or that there is none.
    Memory(Option<&'a [u8]>),
    Cache(Ref<'a, [u8]>),
    /// Only the file can tell.
    File(&'a FileTable),
}

/// Prevents implementations of `Read` outside this crate, except through [`AsTx`].
pub trait RawRead {
    fn source(&self) -> ReadSource<'_>;
}

/// Something that contains a transaction and reads through it.
pub trait AsTx {
    fn tx(&self) -> &Tx;
}

impl<T: AsTx> RawRead for T {
    fn source(&self) -> ReadSource<'_> {
        self.tx().source()
    }
}

impl<T: AsTx> Read for T {}

impl<'a> ReadSource<'a> {
    pub(crate) fn state_file(&self) -> &'a StateFile {
        &self.layers.state_file
    }

    pub(crate) fn catalog(&self) -> &'a TableCatalog {
        &self.layers.state_file.catalog
    }

    /// What a transaction has written to a table.
    pub(crate) fn writes(&self, slot: usize) -> Option<&'a TableWrites> {
        self.writes?.table(slot)
    }

    /// Runs `f` with the "inside storage" mark set. After a panic the mark stays set, to show where it happened.
    fn within<T>(&self, f: impl FnOnce() -> T) -> T {
        if let Some(mark) = self.in_storage {
            mark.set(true);
        }
        let r = f();
        if let Some(mark) = self.in_storage {
            mark.set(false);
        }
        r
    }

    /// Finds a row and passes its bytes to `f`. Tries the memtables, then the state file; the first match counts. With
    /// [`LookupHint::MaybeAbsent`] it checks the fingerprints before it reads the file.
    pub(crate) fn find<T>(
        &self,
        meta: TableMeta,
        key: &[u8],
        hint: LookupHint,
        f: impl FnOnce(&[u8]) -> Result<T, StorageError>,
    ) -> Result<Option<T>, StorageError> {
        let (location, cache) = self.locate(meta, key, hint)?;
        let f = |value: &[u8]| {
            if let Some(cache) = cache {
                cache.borrow_mut().insert(key, Part::Value, value);
            }
            f(value)
        };
        match location {
            Location::Memory(value) => value.map(f).transpose(),
            Location::Cache(value) => f(&value).map(Some),
            Location::File(table) => table.get(key, f).map_err(|e| e.with_row(meta.name, key))?.transpose(),
        }
    }

    /// The part of [`ReadSource::find`] that is the same for all types. Also returns the cache that should get the row.
    fn locate(
        &self,
        meta: TableMeta,
        key: &[u8],
        hint: LookupHint,
    ) -> Result<(Location<'a>, Option<&'a RefCell<CachedRows>>), StorageError> {
        let slot = self.catalog().slot(meta)?;
        if let Some((_, value)) = self.writes(slot).and_then(|writes| writes.get(key)) {
            return Ok((Location::Memory(value), None));
        }
        let cache = self.cache.filter(|_| meta.is_cached).and_then(|cache| cache.table(slot));
        if let Some(value) = cache.and_then(|cache| CachedRows::get(cache, key, Part::Value)) {
            return Ok((Location::Cache(value), None));
        }
        if let Some((_, value)) = self.layers.maps(slot).find_map(|map| map.get(key)) {
            return Ok((Location::Memory(value), cache));
        }
        let fingerprints = self.layers.fingerprints.as_deref().filter(|_| hint == LookupHint::MaybeAbsent);
        let table =
            self.state_file().table(slot).filter(|_| !fingerprints.is_some_and(|f| f.excludes(slot, key)));
        Ok((table.map_or(Location::Memory(None), Location::File), cache))
    }

    pub(crate) fn look_up<T>(
        &self,
        meta: TableMeta,
        key: &impl Key,
        hint: LookupHint,
        f: impl FnOnce(&[u8]) -> Result<T, StorageError>,
    ) -> Result<Option<T>, StorageError> {
        self.layers.ensure_readable(meta)?;

        // a batch mostly looks for rows that it is about to create
        let hint = if self.in_storage.is_some() { LookupHint::MaybeAbsent } else { hint };
        self.within(|| {
            with_scratch(|encoded| {
                key.encode(encoded);
                self.find(meta, encoded, hint, |b| f(b).map_err(|e| e.with_row(meta.name, encoded)))
            })
        })
        .inspect_err(|error| self.catalog().report(error))
    }
}

type Row<K, V> = Result<(K, V), StorageError>;

pub(crate) fn rows<'a, K: Key, T>(
    source: ReadSource<'a>,
    meta: TableMeta,
    bounds: Bounds,
    direction: Direction,
    value: impl Fn(&[u8]) -> Result<T, StorageError>,
) -> impl Iterator<Item = Row<K, T>> {
    let catalog = source.catalog();
    let readable = source.layers.ensure_readable(meta);
    let is_readable = readable.is_ok();
    let (mut merged, mut error) =
        match readable.and_then(|()| MergedRows::new(&source, meta, bounds, direction)) {
            Ok(rows) => (Some(rows), None),
            Err(e) => (None, Some(e)),
        };

    std::iter::from_fn(move || {
        source.within(|| {
            if let Some(e) = error.take() {
                return Some(Err(e));
            }
            let row = merged.as_mut()?.next_row().transpose()?;
            Some(row.and_then(|(k, v)| {
                let at = |e: StorageError| e.with_row(meta.name, k);
                Ok((key::encoding::from_bytes(k).map_err(at)?, value(v).map_err(at)?))
            }))
        })
    })
    .inspect(move |row| {
        if is_readable && let Err(error) = row {
            catalog.report(error);
        }
    })
}

fn bounds<K: Key>(r: &impl RangeBounds<K>) -> Bounds {
    (r.start_bound().map(encode_key), r.end_bound().map(encode_key))
}

fn skip_value(_: &[u8]) -> Result<(), StorageError> {
    Ok(())
}

/// Stands for any key, and decodes nothing.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct SkippedKey;

impl Key for SkippedKey {
    fn encode(&self, _: &mut Vec<u8>) {}

    fn decode(bytes: &mut &[u8]) -> Result<SkippedKey, StorageError> {
        *bytes = &[];
        Ok(SkippedKey)
    }
}

/// A large record, of which many commands need only a few values. See [`Read::summary`].
pub trait Summarize: Record {
    type Summary: Serialize + DeserializeOwned;

    fn summary(&self) -> Self::Summary;
}

/// Methods for reading. Ranges come in key order, merged from all layers. Every method returns a `StorageError` if the
/// disk fails, if bytes can't be decoded, or if the store was opened without the table. A range ends after an error.
pub trait Read: RawRead {
    /// The value of a key.
    fn get<K: Key, V: Record>(&self, t: &Table<K, V>, k: &K) -> Result<Option<V>, StorageError> {
        self.source().look_up(t.meta(), k, LookupHint::Present, codec::decode_record)
    }

    /// Like `get`, for a key that is probably missing: tries the table's fingerprints before the file.
    fn get_unlikely<K: Key, V: Record>(&self, t: &Table<K, V>, k: &K) -> Result<Option<V>, StorageError> {
        self.source().look_up(t.meta(), k, LookupHint::MaybeAbsent, codec::decode_record)
    }

    /// Like `get`, but keeps the decoded value until the table changes. It takes the table's place in [`Read::cached`].
    fn get_shared<K, V>(&self, t: &Table<K, V>, k: K) -> Result<Option<Arc<V>>, StorageError>
    where
        K: Key + Ord + Copy + Send + 'static,
        V: Record + Send + Sync + 'static,
    {
        let rows = self.cached(t.meta(), |_| Ok(Memo::new(SHARED_ROWS_MAX)))?;
        rows.get(k, || Ok(self.get(t, &k)?.map(Arc::new))).map(Arc::unwrap_or_clone)
    }

    /// The summary of a key's value. If the table is [`Table::cached`], batches keep it, and decode the row only once.
    fn summary<K: Key, V: Summarize>(
        &self,
        t: &Table<K, V>,
        k: &K,
    ) -> Result<Option<V::Summary>, StorageError> {
        let source = self.source();
        let slot = source.catalog().slot(t.meta())?;
        let key = RowKey::of(k);
        let key = key.as_bytes();

        // What an unfinished batch wrote may never be published.
        let is_written = source.writes(slot).is_some_and(|writes| writes.get(key).is_some());
        let cache = if is_written { None } else { source.cache.and_then(|cache| cache.table(slot)) };
        if let Some(bytes) = cache.and_then(|cache| CachedRows::get(cache, key, Part::Summary)) {
            return codec::decode(&bytes).map(Some);
        }

        // The whole row would only push summaries out of the cache.
        let uncached = ReadSource { cache: None, ..source };
        let row: Option<V> = uncached.look_up(t.meta(), k, LookupHint::Present, codec::decode_record)?;
        let Some(summary) = row.as_ref().map(V::summary) else { return Ok(None) };
        if let Some(cache) = cache {
            cache.borrow_mut().insert(key, Part::Summary, &codec::encode(&summary));
        }
        Ok(Some(summary))
    }

    /// The first field of a key's value, which must have the type `F`. Cheaper than `get` for a large value.
    fn first_field<K: Key, V: Record, F: DeserializeOwned>(
        &self,
        t: &Table<K, V>,
        k: &K,
    ) -> Result<Option<F>, StorageError> {
        self.source().look_up(t.meta(), k, LookupHint::Present, codec::decode_first_field)
    }

    /// Whether a key has a value. Cheaper than `get`, because nothing is decoded.
    fn has<K: Key, V: Record>(&self, t: &Table<K, V>, k: &K) -> Result<bool, StorageError> {
        Ok(self.source().look_up(t.meta(), k, LookupHint::MaybeAbsent, skip_value)?.is_some())
    }

    /// Whether an index has a key.
    fn contains<K: Key>(&self, t: &Index<K>, k: &K) -> Result<bool, StorageError> {
        Ok(self.source().look_up(t.meta(), k, LookupHint::MaybeAbsent, skip_value)?.is_some())
    }

    /// The rows with keys in `r`, in ascending order.
    fn range<K: Key, V: Record>(
        &self,
        t: &Table<K, V>,
        r: impl RangeBounds<K>,
    ) -> impl Iterator<Item = Result<(K, V), StorageError>> {
        rows(self.source(), t.meta(), bounds(&r), Direction::Ascending, codec::decode_record)
    }

    /// The rows with keys in `r`, in descending order.
    fn range_rev<K: Key, V: Record>(
        &self,
        t: &Table<K, V>,
        r: impl RangeBounds<K>,
    ) -> impl Iterator<Item = Result<(K, V), StorageError>> {
        rows(self.source(), t.meta(), bounds(&r), Direction::Descending, codec::decode_record)
    }

    /// Like [`Read::range_rev`], with only the first fields of each value. `F` must have their types.
    fn first_fields_rev<K: Key, V: Record, F: DeserializeOwned>(
        &self,
        t: &Table<K, V>,
        r: impl RangeBounds<K>,
    ) -> impl Iterator<Item = Result<(K, F), StorageError>> {
        rows(self.source(), t.meta(), bounds(&r), Direction::Descending, codec::decode_first_field)
    }

    /// The keys of a table in `r`, in ascending order. Cheaper than `range`, because values are not decoded.
    fn row_keys<K: Key, V: Record>(
        &self,
        t: &Table<K, V>,
        r: impl RangeBounds<K>,
    ) -> impl Iterator<Item = Result<K, StorageError>> {
        rows(self.source(), t.meta(), bounds(&r), Direction::Ascending, skip_value)
            .map(|r| r.map(|(k, ())| k))
    }

    /// The keys of an index in `r`, in ascending order.
    fn keys<K: Key>(
        &self,
        t: &Index<K>,
        r: impl RangeBounds<K>,
    ) -> impl Iterator<Item = Result<K, StorageError>> {
        rows(self.source(), t.meta(), bounds(&r), Direction::Ascending, skip_value)
            .map(|r| r.map(|(k, ())| k))
    }

    /// The keys of an index in `r`, in descending order.
    fn keys_rev<K: Key>(
        &self,
        t: &Index<K>,
        r: impl RangeBounds<K>,
    ) -> impl Iterator<Item = Result<K, StorageError>> {
        rows(self.source(), t.meta(), bounds(&r), Direction::Descending, skip_value)
            .map(|r| r.map(|(k, ())| k))
    }

    /// How many keys an index has in `r`, up to `max`. Cheaper than `keys`, because they are not decoded.
    fn count_keys<K: Key>(
        &self,
        t: &Index<K>,
        r: impl RangeBounds<K>,
        max: usize,
    ) -> Result<usize, StorageError> {
        let keys =
            rows::<SkippedKey, ()>(self.source(), t.meta(), bounds(&r), Direction::Ascending, skip_value);
        keys.take(max).try_fold(0, |count, key| key.map(|_| count + 1))
    }

    /// Returns what `make` computes from a whole table, and caches it until the table changes. For tables that every
    /// command reads and that rarely change.
    fn cached<T: Any + Send + Sync>(
        &self,
        table: TableMeta,
        make: impl FnOnce(&Self) -> Result<T, StorageError>,
    ) -> Result<Arc<T>, StorageError> {
        let source = self.source();
        let slot = source.catalog().slot(table)?;
        let revision = source.layers.active.revision(slot);
        // don't cache what an unfinished batch wrote: it may never be published
        let published = source.writes(slot).is_none();
        let cache = source.catalog().cached(slot);
        if let Some(entry) = cache.load().as_ref().filter(|entry| published && entry.revision == revision)
            && let Ok(value) = entry.value.clone().downcast()
        {
            return Ok(value);
        }
        let value = Arc::new(make(self)?);
        if published {
            cache.store(Some(Arc::new(CachedValue { revision, value: value.clone() })));
        }
        Ok(value)
    }

    /// The defects that this process has met in any state of the store.
    fn defects(&self) -> &DefectLog {
        &self.source().catalog().defects
    }

    /// Whether the state has the [`crate::PUBLIC_MARK`].
    fn is_public(&self) -> bool {
        self.source().layers.is_public()
    }

    /// Log position, state time, id counter and digest of the state.
    fn header(&self) -> &StateHeader {
        self.source().header
    }
}
