//! An immutable sequence of sorted rows. A merge makes a new one, which shares the chunks that did not change.

use super::chunk::{Chunk, Row};
use crate::key::order::compare;
use std::{ops::Range, sync::Arc};

/// A chunk ends with the row that reaches this size.
const CHUNK_BYTES: usize = 32 << 10;
/// A last chunk of this size is not copied to append rows to it. The journal only ever appends.
const SHARED_CHUNK_BYTES: usize = 4 << 10;

/// The number of a chunk, and of a row in it.
pub(crate) type Position = (usize, usize);

#[derive(Default)]
pub(crate) struct SortedRun {
    /// None is empty.
    chunks: Vec<Arc<Chunk>>,
    /// The last key of each chunk except the last.
    separators: Chunk,
    pub(crate) rows: usize,
    pub(crate) bytes: usize,
}

impl SortedRun {
    /// The position of the row with this key, or else of the first row after it.
    pub(crate) fn search(&self, key: &[u8]) -> Result<Position, Position> {
        let (Ok(n) | Err(n)) = self.separators.search(key);
        let Some(chunk) = self.chunks.get(n) else { return Err((0, 0)) };
        chunk.search(key).map(|row| (n, row)).map_err(|row| (n, row))
    }

    /// The row with this key, which has this tag.
    pub(crate) fn get(&self, key: &[u8], tag: u16) -> Option<Row<'_>> {
        let (Ok(n) | Err(n)) = self.separators.search(key);
        self.chunks.get(n)?.get(key, tag)
    }

    pub(crate) fn end(&self) -> Position {
        self.chunks.last().map_or((0, 0), |last| (self.chunks.len() - 1, last.len()))
    }

    pub(crate) fn range(&self, from: Position, to: Position) -> impl DoubleEndedIterator<Item = Row<'_>> {
        (from.0..self.chunks.len().min(to.0 + 1)).flat_map(move |n| {
            let chunk = &*self.chunks[n];
            let rows = if n == from.0 { from.1 } else { 0 }..if n == to.0 { to.1 } else { chunk.len() };
            rows.map(|row| chunk.row(row))
        })
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Row<'_>> {
        self.range((0, 0), self.end())
    }

    /// This run with newer rows, which replace those with the same key. They must be in key order; `rows` and
    /// `bytes` are their size. If nothing lies below this run, `keeps_tombstones` can be `false`.
    pub(crate) fn merged<'a>(
        &self,
        newer: impl Iterator<Item = Row<'a>>,
        rows: usize,
        bytes: usize,
        keeps_tombstones: bool,
    ) -> SortedRun {
        let mut out = RunBuilder::new(self.rows + rows, self.bytes + bytes, keeps_tombstones);
        let mut newer = newer.peekable();
        for (n, chunk) in self.chunks.iter().enumerate() {
            let last = if n < self.separators.len() {
                Some(self.separators.key(n))
            } else {
                let last = chunk.key(chunk.len() - 1);
                let is_append = newer.peek().is_some_and(|(key, _)| compare(key, last).is_gt());
                (is_append && chunk.size() >= SHARED_CHUNK_BYTES).then_some(last)
            };
            let belongs = |(key, _): &Row<'_>| last.is_none_or(|last| compare(key, last).is_le());
            if !newer.peek().is_some_and(belongs) {
                out.share(chunk);
                continue;
            }

            let mut from = 0;
            while let Some(row) = newer.next_if(belongs) {
                let found = chunk.search_from(from, row.0);
                let (Ok(at) | Err(at)) = found;
                out.copy(chunk, from..at);
                out.push(row);
                from = at + usize::from(found.is_ok());
            }
            out.copy(chunk, from..chunk.len());
        }

        newer.for_each(|row| out.push(row));
        out.finish()
    }
}

struct RunBuilder {
    run: SortedRun,
    open: Chunk,
    /// The rows to expect in one chunk, and their memory.
    capacity: (usize, usize),
    keeps_tombstones: bool,
}

impl RunBuilder {
    fn new(rows: usize, bytes: usize, keeps_tombstones: bool) -> RunBuilder {
        let chunk_size = bytes.min(CHUNK_BYTES + CHUNK_BYTES / 16);
        let chunk_rows = (rows * chunk_size).div_ceil(bytes.max(1));
        let capacity = (chunk_rows, chunk_size);
        RunBuilder { run: SortedRun::default(), open: Chunk::default(), capacity, keeps_tombstones }
    }

    fn push(&mut self, row: Row<'_>) {
        if row.1.is_some() || self.keeps_tombstones {
            self.make_room();
            self.open.push(row);
        }
    }

    fn copy(&mut self, from: &Chunk, mut rows: Range<usize>) {
        while !rows.is_empty() {
            self.make_room();
            let end = from.end_within(rows.clone(), CHUNK_BYTES - self.open.size());
            self.open.extend(from, rows.start..end);
            rows.start = end;
        }
    }

    fn share(&mut self, chunk: &Arc<Chunk>) {
        self.close();
        self.add(chunk.clone());
    }

    fn make_room(&mut self) {
        if self.open.size() >= CHUNK_BYTES {
            self.close();
        }
        if self.open.is_empty() {
            self.open.reserve(self.capacity.0, self.capacity.1);
        }
    }

    fn close(&mut self) {
        if !self.open.is_empty() {
            let mut chunk = std::mem::take(&mut self.open);
            chunk.trim();
            self.add(Arc::new(chunk));
        }
    }

    fn add(&mut self, chunk: Arc<Chunk>) {
        if let Some(last) = self.run.chunks.last() {
            self.run.separators.push((last.key(last.len() - 1), None));
        }
        self.run.rows += chunk.len();
        self.run.bytes += chunk.size();
        self.run.chunks.push(chunk);
    }

    fn finish(mut self) -> SortedRun {
        self.close();
        self.run
    }
}
