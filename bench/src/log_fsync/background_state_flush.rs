//! A state file to flush: a table with values and an index, with keys in random order.

use super::noise;
use crate::name_generator::spread;
use serde::{Deserialize, Serialize};
use std::{
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use storage::{DirDisk, FlushOutcome, Index, Read, StorageError, Store, StoreOptions, Table};

#[derive(Serialize, Deserialize)]
struct Blob(Vec<u8>);
impl storage::Record for Blob {}

const ROWS: Table<u64, Blob> = Table::new(1, "rows");
const INDEX: Index<(u64, u64)> = Index::new(2, "places");

/// The size of a domain's record.
const VALUE_BYTES: usize = 300;

/// Rows in each batch.
const BATCH: u64 = 1_000;

pub struct FlushLoad {
    store: Store,
    next: u64,
    index: u64,
}

impl FlushLoad {
    pub fn new(path: &Path, sync_every_bytes: u64) -> Result<FlushLoad, StorageError> {
        let options = StoreOptions { sync_every_bytes, freeze_rows: usize::MAX, ..StoreOptions::default() };
        let store = Store::open(Arc::new(DirDisk::open(path)?), &[ROWS.meta(), INDEX.meta()], options)?;
        Ok(FlushLoad { store, next: 0, index: 0 })
    }

    /// Writes and flushes `rows` rows.
    pub fn load(&mut self, rows: u64) -> Result<(), StorageError> {
        let end = self.next + rows;
        while self.next < end {
            self.fill((end - self.next).min(200_000))?;
            self.flush()?;
        }
        Ok(())
    }

    /// Writes `rows` rows to memory, half of them to the index, and freezes them.
    pub fn fill(&mut self, rows: u64) -> Result<(), StorageError> {
        let end = self.next + rows;
        while self.next < end {
            let mut tx = self.store.begin();
            let pairs = (end - self.next).min(BATCH).div_ceil(2);
            for _ in 0..pairs {
                let key = spread(self.next);
                tx.insert(&ROWS, &key, &Blob(noise(self.next, VALUE_BYTES)))?;
                tx.add(&INDEX, &(spread(key), key))?;
                self.next += 2;
            }
            self.index += 1;
            tx.commit(self.index, Arc::default());
        }
        self.store.freeze();
        Ok(())
    }

    /// Flushes the frozen rows. Returns how long it took.
    pub fn flush(&self) -> Result<Duration, StorageError> {
        let start = Instant::now();
        while self.store.flush(Some(u64::MAX))? != FlushOutcome::Nothing {}
        let took = start.elapsed();
        debug_assert_eq!(self.store.view().header().index, self.index);
        Ok(took)
    }
}
