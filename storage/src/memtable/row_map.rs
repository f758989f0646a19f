//! The rows of one table in memory: an immutable ordered map, made of sorted runs of growing size.
//!
//! Each batch publishes a new map while readers keep the old one. A tree would copy a path for every row at a random
//! place. Here a batch copies only the smallest run, and a run that has reached its limit is merged into the next.

use super::{
    chunk::{Chunk, Row, tag},
    sorted_run::SortedRun,
};
use std::sync::Arc;

/// The limit of each run except the last, in bytes.
const RUN_BYTES_MAX: [usize; 3] = [2 << 10, 32 << 10, 1 << 20];

#[derive(Clone, Default)]
pub(crate) struct RowMap {
    /// The newest first. An empty one is `None`.
    runs: [Option<Arc<SortedRun>>; RUN_BYTES_MAX.len() + 1],
    /// Whether a tombstone was ever written.
    pub(crate) has_tombstones: bool,
}

impl RowMap {
    /// The newest first.
    pub(crate) fn runs(&self) -> impl Iterator<Item = &SortedRun> {
        self.runs.iter().flatten().map(|run| &**run)
    }

    pub(crate) fn get(&self, key: &[u8]) -> Option<Row<'_>> {
        let tag = tag(key);
        self.runs().find_map(|run| run.get(key, tag))
    }

    /// The number of rows and their memory. A row that was replaced counts until its run is merged.
    pub(crate) fn size(&self) -> (usize, usize) {
        self.runs().fold((0, 0), |(rows, bytes), run| (rows + run.rows, bytes + run.bytes))
    }

    /// This map with newer rows, which must be in key order. `hides_rows`: whether there is a layer below.
    pub(crate) fn merged<'a>(
        &self,
        newer: impl Iterator<Item = Row<'a>> + Clone,
        hides_rows: bool,
    ) -> RowMap {
        let mut next = self.clone();
        let mut rows = 0;
        let mut bytes = 0;
        for row in newer.clone() {
            rows += 1;
            bytes += Chunk::size_of(row);
            next.has_tombstones |= row.1.is_none();
        }

        // Rows that would overflow an empty run at once skip it.
        let limits = self.runs.iter().zip(RUN_BYTES_MAX);
        let first = limits.take_while(|(run, limit)| run.is_none() && bytes > *limit).count();
        next.merge_into(first, newer, rows, bytes, hides_rows);
        for (n, limit) in RUN_BYTES_MAX.into_iter().enumerate().skip(first) {
            let Some(full) = next.runs[n].take_if(|run| run.bytes > limit) else { break };
            next.merge_into(n + 1, full.iter(), full.rows, full.bytes, hides_rows);
        }
        next
    }

    /// All rows in one run.
    pub(crate) fn to_run(&self) -> Arc<SortedRun> {
        let merge = |newer: Arc<SortedRun>, older: Arc<SortedRun>| {
            Arc::new(older.merged(newer.iter(), newer.rows, newer.bytes, true))
        };
        self.runs.iter().flatten().cloned().reduce(merge).unwrap_or_default()
    }

    fn merge_into<'a>(
        &mut self,
        n: usize,
        newer: impl Iterator<Item = Row<'a>>,
        rows: usize,
        bytes: usize,
        hides_rows: bool,
    ) {
        let keeps_tombstones = hides_rows || self.runs[n + 1..].iter().any(Option::is_some);
        let empty = SortedRun::default();
        let run = self.runs[n].as_deref().unwrap_or(&empty).merged(newer, rows, bytes, keeps_tombstones);
        self.runs[n] = (run.rows > 0).then(|| Arc::new(run));
    }
}
