//! Reads a range from all layers at once, in key order. Upper layers hide lower ones, and tombstones hide rows.

use crate::{
    StorageError,
    memtable::{Row, SortedRun},
    read_trait::ReadSource,
    state_file::FileCursor,
    table_definition::TableMeta,
};
use std::{cmp::Ordering, ops::Bound};

/// Ascending or descending key order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Direction {
    Ascending,
    Descending,
}

impl Direction {
    /// A scan splits the rows at its bound, and reads those on one side. Whether the row at the bound comes before
    /// the split, in key order.
    pub(crate) fn splits_after(self, from: Bound<&[u8]>) -> bool {
        matches!(from, Bound::Excluded(_)) == (self == Direction::Ascending)
    }
}

pub(crate) type Bounds = (Bound<Vec<u8>>, Bound<Vec<u8>>);

/// A key and its value.
type LiveRow<'a> = (&'a [u8], &'a [u8]);

/// A layer that is at a row.
enum Cursor<'a> {
    Memory { row: Row<'a>, rest: Box<dyn Iterator<Item = Row<'a>> + Send + Sync + 'a> },
    File(Box<FileCursor<'a>>),
}

impl Cursor<'_> {
    fn key(&self) -> &[u8] {
        match self {
            Cursor::Memory { row, .. } => row.0,
            Cursor::File(file) => file.key(),
        }
    }

    fn value(&self) -> Option<&[u8]> {
        match self {
            Cursor::Memory { row, .. } => row.1,
            Cursor::File(file) => Some(file.value()),
        }
    }

    fn advance(&mut self) -> Result<bool, StorageError> {
        match self {
            Cursor::Memory { row, rest } => Ok(rest.next().map(|next| *row = next).is_some()),
            Cursor::File(file) => file.advance(),
        }
    }
}

/// The merged range. It ends after an error.
pub(crate) struct MergedRows<'a> {
    /// Top layer first. If several have the same key, the first one counts.
    cursors: Vec<Cursor<'a>>,
    /// One bit for each cursor that is at the row that was returned last.
    returned: u32,
    direction: Direction,
    /// Where the scan ends: the lower bound of a descending one.
    until: Bound<Vec<u8>>,
    table: &'static str,
}

impl<'a> MergedRows<'a> {
    pub(crate) fn new(
        source: &ReadSource<'a>,
        meta: TableMeta,
        bounds: Bounds,
        direction: Direction,
    ) -> Result<MergedRows<'a>, StorageError> {
        let slot = source.catalog().slot(meta)?;
        let (low, high) = bounds;
        let (from, until) = if direction == Direction::Ascending { (low, high) } else { (high, low) };
        let from = from.as_ref().map(Vec::as_slice);
        let mut rows = MergedRows { cursors: Vec::new(), returned: 0, direction, until, table: meta.name };

        if let Some(writes) = source.writes(slot) {
            rows.push(match direction {
                Direction::Ascending => writes.range(from, Bound::Unbounded),
                Direction::Descending => writes.range(Bound::Unbounded, from),
            });
        }
        for run in source.layers.maps(slot).flat_map(|map| map.runs()) {
            rows.push_run(run, from);
        }

        if let Some(table) = source.state_file().table(slot) {
            let in_table = |e: StorageError| e.with_row(meta.name, &[]);
            let mut file = table.scan(from, direction).map_err(in_table)?;
            if file.advance().map_err(in_table)? && rows.is_within(file.key()) {
                rows.cursors.push(Cursor::File(Box::new(file)));
            }
        }
        Ok(rows)
    }

    fn push_run(&mut self, run: &'a SortedRun, from: Bound<&[u8]>) {
        let (Bound::Included(key) | Bound::Excluded(key)) = from else {
            return self.push(run.range((0, 0), run.end()));
        };
        let is_ascending = self.direction == Direction::Ascending;
        let split = match run.search(key) {
            Ok((chunk, row)) if self.direction.splits_after(from) => (chunk, row + 1),
            Ok(at) | Err(at) => at,
        };
        self.push(if is_ascending { run.range(split, run.end()) } else { run.range((0, 0), split) });
    }

    fn push(&mut self, mut rows: impl DoubleEndedIterator<Item = Row<'a>> + Send + Sync + 'a) {
        let is_ascending = self.direction == Direction::Ascending;
        let first = if is_ascending { rows.next() } else { rows.next_back() };
        if let Some(row) = first.filter(|(key, _)| self.is_within(key)) {
            self.cursors.push(match is_ascending {
                true => Cursor::Memory { row, rest: Box::new(rows) },
                false => Cursor::Memory { row, rest: Box::new(rows.rev()) },
            });
        }
    }

    /// Compares keys in the order of the scan.
    fn compare(&self, a: &[u8], b: &[u8]) -> Ordering {
        if self.direction == Direction::Ascending { a.cmp(b) } else { b.cmp(a) }
    }

    fn is_within(&self, key: &[u8]) -> bool {
        match &self.until {
            Bound::Included(until) => self.compare(key, until).is_le(),
            Bound::Excluded(until) => self.compare(key, until).is_lt(),
            Bound::Unbounded => true,
        }
    }

    /// Moves past the last row, and returns the top cursor that is at the next key.
    fn step(&mut self) -> Result<Option<usize>, StorageError> {
        for n in (0..self.cursors.len()).rev().filter(|n| self.returned & (1 << n) != 0) {
            if !self.cursors[n].advance()? {
                self.cursors.remove(n);
            }
        }
        let Some(top) = self.cursors.first() else { return Ok(None) };
        let mut key = top.key();
        let mut at_key = 1;
        for (n, cursor) in self.cursors.iter().enumerate().skip(1) {
            match self.compare(cursor.key(), key) {
                Ordering::Less => (key, at_key) = (cursor.key(), 1 << n),
                Ordering::Equal => at_key |= 1 << n,
                Ordering::Greater => {}
            }
        }
        let is_within = self.is_within(key);
        self.returned = at_key;
        Ok(is_within.then_some(self.returned.trailing_zeros() as usize))
    }

    /// The next row. It is borrowed from the layers, so this is not an `Iterator`.
    pub(crate) fn next_row(&mut self) -> Result<Option<LiveRow<'_>>, StorageError> {
        loop {
            match self.step() {
                Ok(Some(n)) if self.cursors[n].value().is_none() => {}
                Ok(Some(n)) => return Ok(Some(self.cursors[n].key()).zip(self.cursors[n].value())),
                end => {
                    self.cursors.clear();
                    return end.map(|_| None).map_err(|e| e.with_row(self.table, &[]));
                }
            }
        }
    }
}
