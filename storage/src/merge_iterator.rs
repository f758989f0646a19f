//! Reads a range from all layers at once, in key order. Upper layers hide lower ones, and tombstones hide rows.

use crate::{StorageError, memtable::RowMap, read_trait::ReadSource, table_definition::TableMeta};
use imbl::shared_ptr::DefaultSharedPtr;
use redb::AccessGuard;
use std::{cmp::Ordering, collections::btree_map, ops::Bound, sync::Arc};

/// Ascending or descending key order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Direction {
    Ascending,
    Descending,
}

pub(crate) type Bounds = (Bound<Vec<u8>>, Bound<Vec<u8>>);

/// Bytes in memory or in a page of the file.
pub(crate) enum RowBytes<'a> {
    Memory(&'a [u8]),
    File(AccessGuard<'static, &'static [u8]>),
}

impl RowBytes<'_> {
    pub(crate) fn bytes(&self) -> &[u8] {
        match self {
            RowBytes::Memory(b) => b,
            RowBytes::File(guard) => guard.value(),
        }
    }
}

type Entry<'a> = (RowBytes<'a>, Option<RowBytes<'a>>);
type MemoryRange<'a> = imbl::ordmap::RangedIter<'a, Arc<[u8]>, Option<Arc<[u8]>>, DefaultSharedPtr>;
type FileRange = redb::Range<'static, &'static [u8], &'static [u8]>;

enum LayerIter<'a> {
    Draft(btree_map::Range<'a, Vec<u8>, Option<Vec<u8>>>),
    Memory(MemoryRange<'a>),
    File(Box<FileRange>),
}

impl<'a> LayerIter<'a> {
    fn step(&mut self, direction: Direction) -> Result<Option<Entry<'a>>, StorageError> {
        match self {
            LayerIter::Draft(it) => {
                let row = if direction == Direction::Ascending { it.next() } else { it.next_back() };
                Ok(row.map(|(k, v)| (RowBytes::Memory(k), v.as_deref().map(RowBytes::Memory))))
            }
            LayerIter::Memory(it) => {
                let row = if direction == Direction::Ascending { it.next() } else { it.next_back() };
                Ok(row.map(|(k, v)| (RowBytes::Memory(k), v.as_deref().map(RowBytes::Memory))))
            }
            LayerIter::File(it) => {
                let row = if direction == Direction::Ascending { it.next() } else { it.next_back() };
                let (k, v) = match row {
                    Some(row) => row?,
                    None => return Ok(None),
                };
                Ok(Some((RowBytes::File(k), Some(RowBytes::File(v)))))
            }
        }
    }
}

struct Cursor<'a> {
    iter: LayerIter<'a>,
    head: Option<Entry<'a>>,
}

/// The merged range. It ends after an error.
pub(crate) struct MergedRows<'a> {
    /// Top layer first. If several have the same key, the first one counts.
    cursors: Vec<Cursor<'a>>,
    direction: Direction,
    started: bool,
    table: &'static str,
}

fn is_empty(b: &Bounds) -> bool {
    match b {
        (Bound::Included(a), Bound::Included(z)) => a > z,
        (Bound::Included(a) | Bound::Excluded(a), Bound::Excluded(z))
        | (Bound::Excluded(a), Bound::Included(z)) => a >= z,
        _ => false,
    }
}

fn slices(b: &Bounds) -> (Bound<&[u8]>, Bound<&[u8]>) {
    (b.0.as_ref().map(Vec::as_slice), b.1.as_ref().map(Vec::as_slice))
}

impl<'a> MergedRows<'a> {
    pub(crate) fn new(
        source: &ReadSource<'a>,
        meta: TableMeta,
        bounds: Bounds,
        direction: Direction,
    ) -> Result<MergedRows<'a>, StorageError> {
        let slot = source.catalog().slot(meta)?;
        let mut rows =
            MergedRows { cursors: Vec::with_capacity(3), direction, started: false, table: meta.name };
        if is_empty(&bounds) {
            return Ok(rows);
        }
        if let Some(draft) = source.draft.map(|draft| &draft[slot]).filter(|rows| !rows.is_empty()) {
            rows.cursors
                .push(Cursor { iter: LayerIter::Draft(draft.range::<[u8], _>(slices(&bounds))), head: None });
        }
        rows.push_memory(source.active.map(slot), &bounds);
        if let Some(d) = &source.layers.flushing {
            rows.push_memory(d.rows.map(slot), &bounds);
        }
        if let Some(table) = source.state_file().table(slot) {
            let range = table
                .range::<&[u8]>(slices(&bounds))
                .map_err(|e| StorageError::from(e).with_row(meta.name, &[]))?;
            rows.cursors.push(Cursor { iter: LayerIter::File(Box::new(range)), head: None });
        }
        Ok(rows)
    }

    fn push_memory(&mut self, map: &'a RowMap, bounds: &Bounds) {
        if !map.is_empty() {
            let range = map.range::<_, [u8]>(slices(bounds));
            self.cursors.push(Cursor { iter: LayerIter::Memory(range), head: None });
        }
    }

    /// The cursor with the next key. If several have the same key, the top one.
    fn first(&self) -> Option<usize> {
        let mut best: Option<(usize, &[u8])> = None;
        for (i, c) in self.cursors.iter().enumerate() {
            let Some((k, _)) = &c.head else { continue };
            let before = match best {
                None => true,
                Some((_, b)) if self.direction == Direction::Ascending => k.bytes() < b,
                Some((_, b)) => k.bytes() > b,
            };
            if before {
                best = Some((i, k.bytes()));
            }
        }
        best.map(|(i, _)| i)
    }

    /// Takes the row of cursor `i` and advances every cursor with the same key.
    fn take(&mut self, i: usize) -> Result<Option<Entry<'a>>, StorageError> {
        let Some(row) = self.cursors[i].head.take() else { return Ok(None) };
        for (j, c) in self.cursors.iter_mut().enumerate().skip(i) {
            let same = c.head.as_ref().is_some_and(|(k, _)| k.bytes().cmp(row.0.bytes()) == Ordering::Equal);
            if j == i || same {
                c.head = c.iter.step(self.direction)?;
            }
        }
        Ok(Some(row))
    }

    fn advance(&mut self) -> Result<Option<(RowBytes<'a>, RowBytes<'a>)>, StorageError> {
        if !self.started {
            self.started = true;
            for c in &mut self.cursors {
                c.head = c.iter.step(self.direction)?;
            }
        }
        while let Some(i) = self.first() {
            if let Some((k, Some(v))) = self.take(i)? {
                return Ok(Some((k, v)));
            }
        }
        Ok(None)
    }
}

impl<'a> Iterator for MergedRows<'a> {
    type Item = Result<(RowBytes<'a>, RowBytes<'a>), StorageError>;

    fn next(&mut self) -> Option<Self::Item> {
        let row = self.advance();
        if row.is_err() {
            self.cursors.clear();
        }
        row.map_err(|e| e.with_row(self.table, &[])).transpose()
    }
}
