//! A block: consecutive rows of a table in one entry of redb, which fills one page. The entry's key is the key of the
//! last row. Its value has these parts, with numbers in little endian:
//!
//! | bytes | content |
//! |---|---|
//! | 2 | the number of rows |
//! | 2, 2 | the lengths of the prefix and the suffix that all keys share with the entry's key |
//! | 2 for each row | where it begins; it ends where the next one begins |
//! | the rest | the rows: the length of the key without prefix and suffix, that part of the key, the value |
//!
//! A key's length takes one byte; from 255 on, it is 255 and four more bytes. A row that is larger than a page has a
//! block to itself.

use super::Layout;
use crate::{StorageError, memtable::Chunk};
use std::{cmp::Ordering, ops::Range};

/// What an entry may take of redb's page of 4 KiB: the page has a header of 4 bytes, and two offsets of 4.
pub(super) const ENTRY_BYTES_MAX: usize = 4096 - 12;
const HEADER_BYTES: usize = 6;
const LONG_KEY: u8 = 255;

/// Reads an entry. In the plain layout, that is a single row.
#[derive(Clone, Copy)]
pub(super) struct Block<'a> {
    prefix: &'a [u8],
    suffix: &'a [u8],
    /// `None` in the plain layout.
    starts: Option<&'a [[u8; 2]]>,
    bytes: &'a [u8],
}

#[cold]
fn damaged() -> StorageError {
    StorageError::corrupt("a block of rows is damaged")
}

impl<'a> Block<'a> {
    pub(super) fn new(layout: Layout, key: &'a [u8], bytes: &'a [u8]) -> Result<Block<'a>, StorageError> {
        match layout {
            Layout::Plain => Ok(Block { prefix: key, suffix: &[], starts: None, bytes }),
            Layout::Blocks => Block::parse(key, bytes).ok_or_else(damaged),
        }
    }

    fn parse(key: &'a [u8], bytes: &'a [u8]) -> Option<Block<'a>> {
        let (header, starts) = bytes.as_chunks().0.split_first_chunk::<3>()?;
        let [rows, prefix, suffix] = header.map(|number| usize::from(u16::from_le_bytes(number)));
        let (prefix, rest) = key.split_at_checked(prefix)?;
        let suffix = &rest[rest.len().checked_sub(suffix)?..];
        Some(Block { prefix, suffix, starts: Some(starts.get(..rows)?), bytes })
    }

    pub(super) fn len(&self) -> usize {
        self.starts.map_or(1, <[_]>::len)
    }

    /// Row `n`: its key without prefix and suffix, and where its value is in the entry's.
    fn parts(&self, n: usize) -> Option<(&'a [u8], Range<usize>)> {
        let Some(starts) = self.starts else { return Some((&[], 0..self.bytes.len())) };
        let start = |n: usize| starts.get(n).map(|start| usize::from(u16::from_le_bytes(*start)));
        let end = start(n + 1).unwrap_or(self.bytes.len());
        let (middle, value) = match self.bytes.get(start(n)?..end)?.split_first()? {
            (&LONG_KEY, rest) => {
                let (length, rest) = rest.split_first_chunk()?;
                rest.split_at_checked(u32::from_le_bytes(*length) as usize)?
            }
            (&length, rest) => rest.split_at_checked(length.into())?,
        };
        Some((middle, end - value.len()..end))
    }

    /// Where the value of row `n` is in the entry's value.
    pub(super) fn value_range(&self, n: usize) -> Result<Range<usize>, StorageError> {
        Ok(self.parts(n).ok_or_else(damaged)?.1)
    }

    /// Puts the key of row `n` into `key`, and returns where its value is in the entry's value.
    pub(super) fn read(&self, n: usize, key: &mut Vec<u8>) -> Result<Range<usize>, StorageError> {
        let (middle, value) = self.parts(n).ok_or_else(damaged)?;
        key.clear();
        for part in [self.prefix, middle, self.suffix] {
            key.extend_from_slice(part);
        }
        Ok(value)
    }

    /// The number of the row with this key, or else of the first row after it.
    pub(super) fn search(&self, key: &[u8]) -> Result<Result<usize, usize>, StorageError> {
        let Some(rest) = key.strip_prefix(self.prefix) else {
            return Ok(Err(if key < self.prefix { 0 } else { self.len() }));
        };
        let mut low = 0;
        let mut high = self.len();
        while low < high {
            let n = low.midpoint(high);
            let (middle, _) = self.parts(n).ok_or_else(damaged)?;
            let (front, back) = rest.split_at(middle.len().min(rest.len()));
            match middle.cmp(front).then_with(|| self.suffix.cmp(back)) {
                Ordering::Less => low = n + 1,
                Ordering::Equal => return Ok(Ok(n)),
                Ordering::Greater => high = n,
            }
        }
        Ok(Err(low))
    }
}

/// Which rows of a chunk make a block, and what their keys share.
pub(super) struct BlockPlan {
    pub(super) rows: Range<usize>,
    prefix: usize,
    suffix: usize,
    /// The size of the entry, with its key. It may be a little too high.
    pub(super) bytes: usize,
}

impl BlockPlan {
    /// Takes as many rows from `from` on as fit into `bytes_max`, but at least one.
    pub(super) fn new(chunk: &Chunk, from: usize, bytes_max: usize) -> BlockPlan {
        let first = chunk.key(from);
        let mut plan = BlockPlan { rows: from..from, prefix: 0, suffix: 0, bytes: 0 };
        let mut shortest = first.len().min(u16::MAX.into());
        let mut prefix = shortest;
        let mut suffix = shortest;
        let mut unshared = 0;

        for n in from..chunk.len() {
            let (key, value) = chunk.row(n);
            shortest = shortest.min(key.len());
            if !key.starts_with(&first[..prefix]) {
                prefix = key.iter().zip(first).take_while(|(a, b)| a == b).count();
            }
            if !key.ends_with(&first[first.len() - suffix..]) {
                suffix = key.iter().rev().zip(first.iter().rev()).take_while(|(a, b)| a == b).count();
            }

            // in a short key, the two may overlap
            let suffix = suffix.min(shortest - prefix);
            let length_bytes = if key.len() < LONG_KEY.into() { 1 } else { 5 };
            unshared += 2 + length_bytes + key.len() + value.map_or(0, <[u8]>::len);
            let bytes = key.len() + HEADER_BYTES + unshared - (n + 1 - from) * (prefix + suffix);
            if bytes > bytes_max && n > from {
                break;
            }
            plan = BlockPlan { rows: from..n + 1, prefix, suffix, bytes };
        }
        plan
    }

    /// Puts the entry's value into `out`, and returns its key.
    pub(super) fn encode<'c>(&self, chunk: &'c Chunk, out: &mut Vec<u8>) -> &'c [u8] {
        let number = |n: usize| u16::try_from(n).expect("every row begins within one page").to_le_bytes();
        out.clear();
        out.extend([self.rows.len(), self.prefix, self.suffix].map(number).as_flattened());
        out.resize(HEADER_BYTES + 2 * self.rows.len(), 0);
        for (slot, n) in self.rows.clone().enumerate() {
            let start = number(out.len());
            out[HEADER_BYTES + 2 * slot..][..2].copy_from_slice(&start);
            let (key, value) = chunk.row(n);
            let middle = &key[self.prefix..key.len() - self.suffix];
            let length = u32::try_from(middle.len()).expect("a key is far smaller than 4 GiB");
            match u8::try_from(length) {
                Ok(short) if short < LONG_KEY => out.push(short),
                _ => out.extend([LONG_KEY].into_iter().chain(length.to_le_bytes())),
            }
            out.extend_from_slice(middle);
            out.extend_from_slice(value.unwrap_or_default());
        }
        chunk.key(self.rows.end - 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{collection, prelude::*};

    /// Keys of few letters, so that they often share both ends. Some are longer than a byte can say.
    fn key() -> impl Strategy<Value = Vec<u8>> {
        prop_oneof![9 => collection::vec(0..2u8, 0..7), 1 => collection::vec(0..2u8, 250..270)]
    }

    fn encoded(chunk: &Chunk, from: usize) -> (BlockPlan, Vec<u8>, Vec<u8>) {
        let plan = BlockPlan::new(chunk, from, ENTRY_BYTES_MAX);
        let mut bytes = Vec::new();
        let key = plan.encode(chunk, &mut bytes).to_vec();
        (plan, key, bytes)
    }

    #[test]
    fn the_format_is_pinned() {
        let mut chunk = Chunk::default();
        chunk.push((b"id-alpha.test", Some(b"1")));
        chunk.push((b"id-be.test", Some(b"")));
        let (_, key, bytes) = encoded(&chunk, 0);
        assert_eq!(key, b"id-be.test");
        assert_eq!(bytes, b"\x02\0\x03\0\x05\0\x0a\0\x11\0\x05alpha1\x02be");
    }

    proptest! {
        #[test]
        fn blocks_fit_a_page_and_return_their_rows(
            rows in collection::btree_map(key(), prop_oneof![9 => 0..300usize, 1 => 4000..70_000usize], 1..40),
            wanted in key(),
        ) {
            let mut chunk = Chunk::default();
            for (n, (key, length)) in (0..).zip(&rows) {
                chunk.push((key, Some(&vec![n; *length])));
            }
            let mut from = 0;
            while from < chunk.len() {
                let (plan, last, bytes) = encoded(&chunk, from);
                prop_assert!(plan.rows.len() == 1 || last.len() + bytes.len() <= ENTRY_BYTES_MAX);
                let block = Block::new(Layout::Blocks, &last, &bytes).unwrap();
                let keys: Vec<_> = plan.rows.clone().map(|n| chunk.key(n)).collect();
                prop_assert_eq!(block.search(&wanted).unwrap(), keys.binary_search(&&*wanted));
                for n in 0..block.len() {
                    let mut key = Vec::new();
                    let value = &bytes[block.read(n, &mut key).unwrap()];
                    prop_assert_eq!((&*key, Some(value)), chunk.row(from + n));
                    prop_assert_eq!(block.search(&key).unwrap(), Ok(n));
                }
                from += block.len();
            }
        }

        #[test]
        fn noise_never_panics(key in key(), bytes in collection::vec(prop_oneof![Just(0u8), 0..20u8, Just(255)], 0..40)) {
            if let Ok(block) = Block::new(Layout::Blocks, &key, &bytes) {
                let _ = block.search(&key);
                for value in (0..block.len()).flat_map(|n| block.read(n, &mut Vec::new())) {
                    prop_assert!(bytes.get(value).is_some());
                }
            }
        }
    }
}
