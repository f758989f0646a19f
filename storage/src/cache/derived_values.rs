//! Caches values computed from rows until their tables change, for rows that every query reads and that rarely change.
//! Never stale, because it compares the table revisions of the reader's own view. Needs no lock.

use crate::{StorageError, TableMeta, View};
use arc_swap::ArcSwapOption;
use std::sync::Arc;

struct CacheEntry<V> {
    key: u64,
    revision: u64,
    value: Arc<V>,
}

/// A cache with a fixed number of slots. Each key has one slot, where a newer value replaces an older one. Use it for
/// views of one store only.
pub struct RevisionCache<V> {
    tables: Box<[TableMeta]>,
    slots: Box<[ArcSwapOption<CacheEntry<V>>]>,
}

impl<V> RevisionCache<V> {
    /// A cache for values computed only from rows of `tables`. `slots` is at least 1.
    pub fn new(tables: &[TableMeta], slots: usize) -> RevisionCache<V> {
        RevisionCache {
            tables: tables.into(),
            slots: (0..slots.max(1)).map(|_| ArcSwapOption::empty()).collect(),
        }
    }

    /// Returns the cached value for `key`. Computes it if it is missing or if a table has changed.
    ///
    /// # Errors
    /// Those of `make`, which are not cached; `StorageError::Misuse` if the store was opened without one of the tables.
    pub fn get<E: From<StorageError>>(
        &self,
        view: &View,
        key: u64,
        make: impl FnOnce() -> Result<V, E>,
    ) -> Result<Arc<V>, E> {
        if let Some(value) = self.find(view, key)? {
            return Ok(value);
        }
        let value = Arc::new(make()?);
        self.insert(view, key, value.clone())?;
        Ok(value)
    }

    /// Returns the cached value for `key` if it is valid for the view.
    ///
    /// # Errors
    /// `StorageError::Misuse` if the store was opened without one of the tables.
    pub fn find(&self, view: &View, key: u64) -> Result<Option<Arc<V>>, StorageError> {
        let cached = self.slot(key).load();
        let Some(cached) = cached.as_ref().filter(|cached| cached.key == key) else { return Ok(None) };
        Ok((cached.revision == self.revision(view)?).then(|| cached.value.clone()))
    }

    /// Stores a value that was computed from the view.
    ///
    /// # Errors
    /// `StorageError::Misuse` if the store was opened without one of the tables.
    pub fn insert(&self, view: &View, key: u64, value: Arc<V>) -> Result<(), StorageError> {
        let revision = self.revision(view)?;
        self.slot(key).store(Some(Arc::new(CacheEntry { key, revision, value })));
        Ok(())
    }

    /// The sum of the tables' revisions. Revisions only grow, so the sum changes whenever one of them does.
    ///
    /// # Errors
    /// `StorageError::Misuse` if the store was opened without one of the tables.
    pub fn revision(&self, view: &View) -> Result<u64, StorageError> {
        self.tables.iter().map(|table| view.revision(*table)).sum()
    }

    fn slot(&self, key: u64) -> &ArcSwapOption<CacheEntry<V>> {
        // the remainder is less than the number of slots
        &self.slots[(key % self.slots.len() as u64) as usize]
    }
}
