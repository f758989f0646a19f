//! Caches values computed from single rows that many queries read, such as name servers and technical contacts.
//!
//! A value belongs to one commit of the state file, and is used only if no memtable has its row. So writes to other rows
//! leave it valid, and no writer has to know of the cache. After a flush or a snapshot it is computed again.

use crate::{
    Key, StorageError, Table, TableMeta, View, lock_ignoring_poison::lock, scratch_buffer::with_scratch,
};
use std::sync::{Arc, Mutex, OnceLock};

/// A cache with a fixed number of slots, for the rows of one table whose keys are numbers.
pub struct SharedRowCache<V> {
    /// The other tables that the values depend on.
    dependencies: Box<[TableMeta]>,
    capacity: usize,
    /// Allocated at the first use, because many caches are made for one request and never see such a row.
    slots: OnceLock<Box<[Mutex<Slot<V>>]>>,
}

struct Slot<V> {
    /// The number of the last row that was asked for.
    number: u64,
    entry: Option<(Version, Arc<V>)>,
}

/// What a value was computed from.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Version {
    number: u64,
    file_generation: u64,
    dependencies: u64,
}

impl<V> SharedRowCache<V> {
    /// A cache for values computed only from one row and from `dependencies`. `capacity` is at least 1.
    pub fn new(dependencies: &[TableMeta], capacity: usize) -> SharedRowCache<V> {
        SharedRowCache {
            dependencies: dependencies.into(),
            capacity: capacity.max(1),
            slots: OnceLock::new(),
        }
    }

    /// Returns what `make` computes from the row with this key. `number` is the key as a number.
    ///
    /// # Errors
    /// Those of `make`, which are not cached; `StorageError::Misuse` if the store was opened without one of the tables.
    pub fn get<K: Key, R>(
        &self,
        view: &View,
        table: &Table<K, R>,
        key: &K,
        number: u64,
        make: impl FnOnce() -> Result<V, StorageError>,
    ) -> Result<Arc<V>, StorageError> {
        if is_in_memtable(view, table.meta(), key)? {
            return make().map(Arc::new);
        }

        let version = self.version(view, number)?;
        let slot = self.slot(number);
        let is_repeated = {
            let mut slot = lock(slot);
            let previous = std::mem::replace(&mut slot.number, number);
            match &slot.entry {
                Some((cached, value)) if *cached == version => return Ok(value.clone()),
                _ => previous == number,
            }
        };

        // Most registrants have one domain. Their rows would only push out those that are shared.
        let value = Arc::new(make()?);
        if is_repeated {
            lock(slot).entry = Some((version, value.clone()));
        }
        Ok(value)
    }

    fn version(&self, view: &View, number: u64) -> Result<Version, StorageError> {
        let mut dependencies = 0_u64;
        for table in &self.dependencies {
            dependencies = dependencies.wrapping_add(view.revision(*table)?);
        }
        Ok(Version { number, file_generation: view.layers.state_file.generation, dependencies })
    }

    fn slot(&self, number: u64) -> &Mutex<Slot<V>> {
        let empty = |_| Mutex::new(Slot { number: u64::MAX, entry: None });
        let slots = self.slots.get_or_init(|| (0..self.capacity).map(empty).collect());
        // the remainder is less than the number of slots
        &slots[(number % slots.len() as u64) as usize]
    }
}

/// Whether the row was written or removed since the state file's commit.
fn is_in_memtable(view: &View, table: TableMeta, key: &impl Key) -> Result<bool, StorageError> {
    let slot = view.layers.state_file.catalog.slot(table)?;
    Ok(with_scratch(|encoded| {
        key.encode(encoded);
        view.layers.maps(slot).any(|map| map.get(encoded).is_some())
    }))
}
