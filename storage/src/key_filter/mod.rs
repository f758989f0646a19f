//! Answers from memory whether a key exists, with a 64-bit fingerprint of every key that the state file has in certain
//! tables. Fingerprints are published together with the file, so they are as current as the rest of a view.
//!
//! A fingerprint is a hash with a random key, so nobody outside can search for two names with the same one. An existing
//! key is always found. A missing key is reported as existing with a probability of 2^-64 per key in the table.
//! Therefore only a `View` offers `KeyFilter`. Rules run on a `Tx`, which uses fingerprints only to skip rows that
//! can't exist.

mod background_load;
mod fingerprint_set;

pub use background_load::FingerprintLoad;
pub(crate) use background_load::Loading;

use crate::{
    Key, StorageError, Table, View, key::encoding::KeyLike, read_view::Layers, table_definition::TableMeta,
};
use fingerprint_set::FingerprintSet;
use std::{
    hash::{BuildHasher, Hasher, RandomState},
    marker::PhantomData,
};

/// Which tables have fingerprints, and how much memory they may use.
#[derive(Debug, Clone, Copy, Default)]
pub struct FingerprintOptions {
    pub tables: &'static [TableMeta],
    /// These have fingerprints only while there is room beside those of `tables`.
    pub optional_tables: &'static [TableMeta],
    /// Limit for all tables together, in bytes; a key needs about 8.1. Loading and flushes need more for a moment,
    /// because parts exist twice. 0 disables fingerprints.
    pub bytes_max: usize,
}

/// Number and size of the fingerprints, for metrics.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct FingerprintStats {
    /// Without those of the optional tables.
    pub keys: usize,
    pub bytes: usize,
}

#[derive(Clone, Default)]
pub(crate) struct Fingerprinter(RandomState);

impl Fingerprinter {
    fn fingerprint(&self, key: &[u8]) -> u64 {
        let mut hasher = self.0.build_hasher();
        hasher.write(key);
        hasher.finish()
    }
}

/// A fingerprint that a flush added or removed.
pub(crate) struct FingerprintChange {
    slot: usize,
    fingerprint: u64,
    is_added: bool,
}

/// Records what a flush changes in the tables that have fingerprints.
pub(crate) struct ChangeRecorder {
    hasher: Fingerprinter,
    slots: Vec<usize>,
    pub(crate) changes: Vec<FingerprintChange>,
}

impl ChangeRecorder {
    pub(crate) fn tracks(&self, slot: usize) -> bool {
        self.slots.contains(&slot)
    }

    /// Called for each written or removed row. `before` and `now` tell whether the file had the row before and has it
    /// now.
    pub(crate) fn record(&mut self, slot: usize, key: &[u8], before: bool, now: bool) {
        if before != now {
            self.changes.push(FingerprintChange {
                slot,
                fingerprint: self.hasher.fingerprint(key),
                is_added: now,
            });
        }
    }
}

/// The fingerprints of a state file, by the table's slot.
#[derive(Clone)]
pub(crate) struct Fingerprints {
    hasher: Fingerprinter,
    /// Those of the optional tables come last.
    sets: Vec<(usize, FingerprintSet)>,
}

impl Fingerprints {
    fn set(&self, slot: usize) -> Option<&FingerprintSet> {
        self.sets.iter().find(|(of, _)| *of == slot).map(|(_, set)| set)
    }

    /// Whether the file certainly lacks the key.
    pub(crate) fn excludes(&self, slot: usize, key: &[u8]) -> bool {
        self.set(slot).is_some_and(|set| !set.contains(self.hasher.fingerprint(key)))
    }

    fn slots(&self) -> Vec<usize> {
        self.sets.iter().map(|(slot, _)| *slot).collect()
    }

    pub(crate) fn stats(&self, options: &FingerprintOptions) -> FingerprintStats {
        FingerprintStats {
            keys: self.sets.iter().take(options.tables.len()).map(|(_, set)| set.len()).sum(),
            bytes: self.sets.iter().map(|(_, set)| set.bytes()).sum(),
        }
    }

    /// Drops the optional tables if memory is short, and returns the size of what remains.
    fn shrink_to_limit(&mut self, options: &FingerprintOptions) -> FingerprintStats {
        if self.stats(options).bytes > options.bytes_max {
            self.sets.truncate(options.tables.len());
        }
        self.stats(options)
    }

    /// The fingerprints after a flush that made these changes.
    fn with_changes(&self, changes: &[FingerprintChange]) -> Fingerprints {
        let sets = self.sets.iter().map(|(slot, set)| {
            let of_set = changes.iter().filter(|c| c.slot == *slot);
            let of_set = of_set.map(|c| (c.fingerprint, if c.is_added { 1 } else { -1 }));
            (*slot, set.with_changes(of_set.collect()))
        });
        Fingerprints { hasher: self.hasher.clone(), sets: sets.collect() }
    }
}

/// Looks up keys of one table in one view, without reading rows.
pub struct KeyFilter<'v, K> {
    slot: usize,
    meta: TableMeta,
    layers: &'v Layers,
    /// Whether tombstones in memory may hide rows of the file.
    has_tombstones: bool,
    fingerprints: Option<(&'v Fingerprinter, &'v FingerprintSet)>,
    _key: PhantomData<fn(K)>,
}

impl View {
    /// Prepares many look-ups in one table.
    ///
    /// # Errors
    /// `StorageError::Misuse` if the store was opened without the table.
    pub fn key_filter<K: Key, V>(&self, table: &Table<K, V>) -> Result<KeyFilter<'_, K>, StorageError> {
        let layers = &*self.layers;
        let meta = table.meta();
        layers.ensure_readable(meta)?;
        let slot = layers.state_file.catalog.slot(meta)?;
        let has_tombstones = layers.maps(slot).any(|map| map.has_tombstones);
        let fingerprints = layers.fingerprints.as_deref().and_then(|all| Some((&all.hasher, all.set(slot)?)));
        Ok(KeyFilter { slot, meta, layers, has_tombstones, fingerprints, _key: PhantomData })
    }
}

impl<K: Key> KeyFilter<'_, K> {
    /// Whether the key exists; the module's documentation says how certain the answer is. `buffer` is a buffer for the
    /// key's bytes: reuse it to avoid allocations.
    ///
    /// # Errors
    /// An error of the file, if it had to be read.
    pub fn may_contain(&self, key: &impl KeyLike<K>, buffer: &mut Vec<u8>) -> Result<bool, StorageError> {
        buffer.clear();
        key.encode(buffer);
        let in_file = self.fingerprints.map(|(hasher, set)| set.contains(hasher.fingerprint(buffer)));
        if in_file == Some(true) && !self.has_tombstones {
            return Ok(true);
        }
        if let Some((_, value)) = self.layers.maps(self.slot).find_map(|map| map.get(buffer)) {
            return Ok(value.is_some());
        }
        match in_file {
            Some(in_file) => Ok(in_file),
            None => self.read(buffer).inspect_err(|error| self.layers.state_file.catalog.report(error)),
        }
    }

    fn read(&self, key: &[u8]) -> Result<bool, StorageError> {
        let Some(table) = self.layers.state_file.table(self.slot) else { return Ok(false) };
        let found = table.get(key, |_| ()).map_err(|e| e.with_row(self.meta.name, key))?;
        Ok(found.is_some())
    }
}
