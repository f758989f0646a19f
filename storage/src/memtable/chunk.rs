//! Sorted rows, back to back in one buffer. Copying many of them is one `memcpy`, and reading them follows no pointers.

use crate::key::order::compare;
use std::{cmp::Ordering, ops::Range};

/// A key and its value. `None` is a tombstone: it hides the row of a lower layer.
pub(crate) type Row<'a> = (&'a [u8], Option<&'a [u8]>);

/// Set in [`Slot::key_len`] for a tombstone.
const TOMBSTONE: u32 = 1 << 31;

/// Where a row begins. It ends where the next one begins.
#[derive(Clone, Copy)]
struct Slot {
    start: u32,
    key_len: u32,
}

#[derive(Default)]
pub(crate) struct Chunk {
    bytes: Vec<u8>,
    slots: Vec<Slot>,
    /// The [`tag`] of each key. Scanning these takes less time than the cache misses of a binary search.
    tags: Vec<u16>,
}

/// The memory of a row besides its key and value.
const ROW_OVERHEAD: usize = size_of::<Slot>() + size_of::<u16>();

/// A short hash. Keys with the same one only cost comparisons, at most those of one chunk.
pub(crate) fn tag(key: &[u8]) -> u16 {
    let mix = |hash: u64, word: u64| (hash.rotate_left(26) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let (words, rest) = key.as_chunks();
    let hash = words.iter().fold(0, |hash, word| mix(hash, u64::from_be_bytes(*word)));
    let rest = rest.iter().fold(1, |word, byte| word << 8 | u64::from(*byte));
    (mix(hash, rest) >> 48) as u16
}

fn offset(bytes: usize) -> u32 {
    u32::try_from(bytes).ok().filter(|bytes| *bytes < TOMBSTONE).expect("a row is far smaller than 2 GiB")
}

impl Chunk {
    pub(crate) fn len(&self) -> usize {
        self.slots.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.slots.is_empty()
    }

    /// The memory that the rows use.
    pub(crate) fn size(&self) -> usize {
        self.bytes.len() + self.len() * ROW_OVERHEAD
    }

    /// The memory that one more row would use.
    pub(crate) fn size_of(row: Row<'_>) -> usize {
        let (key, value) = row;
        key.len() + value.map_or(0, <[u8]>::len) + ROW_OVERHEAD
    }

    fn start(&self, n: usize) -> usize {
        self.slots.get(n).map_or(self.bytes.len(), |slot| slot.start as usize)
    }

    fn key_at(&self, slot: Slot) -> &[u8] {
        &self.bytes[slot.start as usize..][..(slot.key_len & !TOMBSTONE) as usize]
    }

    pub(crate) fn key(&self, n: usize) -> &[u8] {
        self.key_at(self.slots[n])
    }

    pub(crate) fn row(&self, n: usize) -> Row<'_> {
        let Slot { start, key_len } = self.slots[n];
        let row = &self.bytes[start as usize..self.start(n + 1)];
        let (key, value) = row.split_at((key_len & !TOMBSTONE) as usize);
        (key, (key_len & TOMBSTONE == 0).then_some(value))
    }

    /// The row with this key, which has this [`tag`].
    pub(crate) fn get(&self, key: &[u8], tag: u16) -> Option<Row<'_>> {
        const GROUP: usize = 32;
        // without an early exit, a group is compared with vector instructions
        let has_tag = |tags: &[u16]| tags.iter().fold(false, |found, other| found | (*other == tag));
        let groups = self.tags.chunks(GROUP).enumerate().filter(|(_, tags)| has_tag(tags));
        let mut rows = groups.flat_map(|(group, tags)| group * GROUP..group * GROUP + tags.len());
        rows.find(|n| self.tags[*n] == tag && self.key(*n) == key).map(|n| self.row(n))
    }

    /// The number of the row with this key, or else of the first row after it.
    pub(crate) fn search(&self, key: &[u8]) -> Result<usize, usize> {
        self.slots.binary_search_by(|slot| compare(self.key_at(*slot), key))
    }

    /// Like [`Chunk::search`], for a key that is at row `from` or not far behind it.
    pub(crate) fn search_from(&self, mut from: usize, key: &[u8]) -> Result<usize, usize> {
        let mut step = 4;
        while from + step < self.len() && compare(self.key(from + step), key) != Ordering::Greater {
            (from, step) = (from + step, step * 2);
        }
        let near = &self.slots[from..self.len().min(from + step)];
        near.binary_search_by(|slot| compare(self.key_at(*slot), key)).map(|n| from + n).map_err(|n| from + n)
    }

    /// Where `rows` must end, so that all but their last one fit into `size` bytes.
    pub(crate) fn end_within(&self, rows: Range<usize>, size: usize) -> usize {
        let limit = self.start(rows.start) + size;
        match self.start(rows.end) <= limit {
            true => rows.end,
            false => rows.start + self.slots[rows].partition_point(|slot| slot.start as usize <= limit),
        }
    }

    /// Makes room for so many rows, which use `size` bytes of memory together.
    pub(crate) fn reserve(&mut self, rows: usize, size: usize) {
        self.slots.reserve(rows);
        self.tags.reserve(rows);
        self.bytes.reserve(size.saturating_sub(rows * ROW_OVERHEAD));
    }

    /// Frees the spare memory if there is much. The allocator copies the rows for that.
    pub(crate) fn trim(&mut self) {
        let capacity = self.bytes.capacity() + self.slots.capacity() * ROW_OVERHEAD;
        if capacity > self.size() + self.size() / 4 {
            self.slots.shrink_to_fit();
            self.tags.shrink_to_fit();
            self.bytes.shrink_to_fit();
        }
    }

    /// Appends a row. Its key must be the highest.
    pub(crate) fn push(&mut self, row: Row<'_>) {
        let (key, value) = row;
        let key_len = offset(key.len()) | if value.is_none() { TOMBSTONE } else { 0 };
        self.slots.push(Slot { start: offset(self.bytes.len()), key_len });
        self.tags.push(tag(key));
        self.bytes.extend_from_slice(key);
        self.bytes.extend_from_slice(value.unwrap_or_default());
    }

    /// Appends rows of another chunk.
    pub(crate) fn extend(&mut self, from: &Chunk, rows: Range<usize>) {
        let bytes = from.start(rows.start)..from.start(rows.end);
        let shift = offset(self.bytes.len()).wrapping_sub(offset(bytes.start));
        let moved = |slot: &Slot| Slot { start: slot.start.wrapping_add(shift), ..*slot };
        self.tags.extend_from_slice(&from.tags[rows.clone()]);
        self.slots.extend(from.slots[rows].iter().map(moved));
        self.bytes.extend_from_slice(&from.bytes[bytes]);
    }

    /// Removes the first `rows` rows.
    pub(crate) fn remove_front(&mut self, rows: usize) {
        let bytes = self.start(rows);
        self.bytes.drain(..bytes);
        self.slots.drain(..rows);
        self.tags.drain(..rows);
        self.slots.iter_mut().for_each(|slot| slot.start -= offset(bytes));
    }
}
