//! Writes the rows of one table of the state file, in either layout.
//!
//! A block that gets changes is merged with them and written again. The rows of neighbouring blocks are cut into blocks
//! together, so that they fill their pages.

use super::{
    FileTable, Layout,
    block_format::{Block, BlockPlan, ENTRY_BYTES_MAX},
    definition,
    table_reader::Bytes,
};
use crate::{
    StorageError, TableMeta,
    memtable::{Chunk, Row},
};
use redb::{ReadableTable, ReadableTableMetadata, WriteTransaction};
use std::{iter::Peekable, ops::Bound};

/// Blocks are cut when this much memory of rows is waiting.
const PENDING_BYTES_MAX: usize = 256 << 10;

/// Which rows follow those that are cut into blocks.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Next {
    /// More are coming: the last two blocks wait for them.
    MoreRows,
    /// A block that stays: the last two blocks share their rows evenly, so that both have room for more.
    OldBlock,
    /// The table ends here. New keys tend to be the highest, so all blocks but the last are full.
    Nothing,
}

pub(crate) struct TableWriter<'w> {
    entries: redb::Table<'w, Bytes, Bytes>,
    layout: Layout,
    pending: Chunk,
    /// The keys of the first and the last entry that the pending rows replace.
    replaced: Option<(Vec<u8>, Vec<u8>)>,
}

impl<'w> TableWriter<'w> {
    pub(crate) fn open(
        w: &'w WriteTransaction,
        meta: &TableMeta,
        layout: Layout,
    ) -> Result<Self, StorageError> {
        let entries = w.open_table(definition(meta))?;
        Ok(TableWriter { entries, layout, pending: Chunk::default(), replaced: None })
    }

    /// Adds a row with a key above all others. [`TableWriter::finish`] must follow.
    pub(crate) fn append(&mut self, key: &[u8], value: &[u8]) -> Result<(), StorageError> {
        if self.layout == Layout::Plain {
            self.entries.insert(key, value)?;
            return Ok(());
        }
        self.pending.push((key, Some(value)));
        if self.pending.size() >= PENDING_BYTES_MAX { self.cut(Next::MoreRows) } else { Ok(()) }
    }

    pub(crate) fn finish(mut self) -> Result<(), StorageError> {
        self.cut(Next::Nothing)
    }

    /// Writes `count` changes, which are in key order. `old` is the table as it is now, if it has rows. `written` gets
    /// each change, and whether the table had a row with its key.
    pub(crate) fn merge<'a>(
        mut self,
        old: Option<&FileTable>,
        changes: impl Iterator<Item = Row<'a>>,
        count: usize,
        mut written: impl FnMut(Row<'a>, bool),
    ) -> Result<(), StorageError> {
        let mut changes = changes.peekable();
        if let Some(old) = old.filter(|old| old.layout == Layout::Blocks) {
            self.merge_blocks(old, &mut changes, count, &mut written)?;
        }
        for (key, value) in changes {
            let existed = match (self.layout, value) {
                (Layout::Plain, Some(value)) => self.entries.insert(key, value)?.is_some(),
                (Layout::Plain, None) => self.entries.remove(key)?.is_some(),
                (Layout::Blocks, Some(value)) => self.append(key, value).map(|()| false)?,
                (Layout::Blocks, None) => false,
            };
            written((key, value), existed);
        }
        self.finish()
    }

    /// Merges the changes up to the table's last key.
    fn merge_blocks<'a>(
        &mut self,
        old: &FileTable,
        changes: &mut Peekable<impl Iterator<Item = Row<'a>>>,
        count: usize,
        written: &mut impl FnMut(Row<'a>, bool),
    ) -> Result<(), StorageError> {
        let Some((end, _)) = old.entries.last()? else { return Ok(()) };
        let end = end.value();
        // with few changes, the next block rarely has one, and looking at it would only cost a read of the disk
        let is_dense = count as u64 >= old.entries.len()? / 4;

        while let Some(&(first, _)) = changes.peek() {
            let mut entries = old.entries.lower_bound(Bound::Included(first.min(end)))?;
            while let Some((last, bytes)) = entries.next()? {
                let last = last.value();
                let bytes = bytes.value();
                if changes.peek().is_none_or(|(key, _)| (*key).min(end) > last) {
                    break;
                }
                self.merge_block(last, bytes, changes, written)?;
                if last == end {
                    return Ok(());
                }
                if !is_dense {
                    break;
                }
            }
            self.cut(Next::OldBlock)?;
        }
        Ok(())
    }

    /// Merges the changes up to the block's last key.
    fn merge_block<'a>(
        &mut self,
        last: &[u8],
        bytes: &[u8],
        changes: &mut Peekable<impl Iterator<Item = Row<'a>>>,
        written: &mut impl FnMut(Row<'a>, bool),
    ) -> Result<(), StorageError> {
        let first = self.replaced.take().map_or_else(|| last.to_vec(), |(first, _)| first);
        self.replaced = Some((first, last.to_vec()));

        let block = Block::new(Layout::Blocks, last, bytes)?;
        let mut key = Vec::with_capacity(last.len() * 2);
        for n in 0..block.len() {
            let mut old = Some(&bytes[block.read(n, &mut key)?]);
            while let Some(change) = changes.next_if(|(changed, _)| *changed <= key.as_slice()) {
                let existed = change.0 == key;
                old = old.filter(|_| !existed);
                change.1.map_or(Ok(()), |value| self.append(change.0, value))?;
                written(change, existed);
            }
            old.map_or(Ok(()), |value| self.append(&key, value))?;
        }

        // without this check, a damaged block would keep its changes for ever
        if key == last && block.len() > 0 {
            Ok(())
        } else {
            Err(StorageError::corrupt("a block ends with another key"))
        }
    }

    fn plan(&self, mut from: usize, plans: &mut Vec<BlockPlan>) {
        while from < self.pending.len() {
            let plan = BlockPlan::new(&self.pending, from, ENTRY_BYTES_MAX);
            from = plan.rows.end;
            plans.push(plan);
        }
    }

    /// Cuts the pending rows into blocks, and writes them in place of the old ones.
    fn cut(&mut self, next: Next) -> Result<(), StorageError> {
        let mut plans = Vec::new();
        self.plan(0, &mut plans);
        match (next, plans.as_slice()) {
            (Next::MoreRows, [.., _, _, _]) => plans.truncate(plans.len() - 2),
            (Next::OldBlock, [.., full, rest]) if rest.bytes < full.bytes / 2 => {
                let half = (full.bytes.midpoint(rest.bytes)).min(ENTRY_BYTES_MAX);
                let half = BlockPlan::new(&self.pending, full.rows.start, half);
                let from = half.rows.end;
                plans.truncate(plans.len() - 2);
                plans.push(half);
                self.plan(from, &mut plans);
            }
            _ => {}
        }
        self.write(&plans)?;
        self.pending.remove_front(plans.last().map_or(0, |plan| plan.rows.end));
        Ok(())
    }

    fn write(&mut self, plans: &[BlockPlan]) -> Result<(), StorageError> {
        let mut bytes = Vec::with_capacity(ENTRY_BYTES_MAX);
        match (self.replaced.take(), plans) {
            (Some((first, last)), [only]) if first == last && last == self.pending.key(only.rows.end - 1) => {
                self.entries.insert(only.encode(&self.pending, &mut bytes), bytes.as_slice())?;
                return Ok(());
            }
            (Some((first, last)), _) => {
                self.entries.retain_in(first.as_slice()..=last.as_slice(), |_, _| false)?;
            }
            (None, _) => {}
        }
        let Some(first) = plans.first() else { return Ok(()) };
        let mut gap = self.entries.lower_bound_mut(Bound::Included(self.pending.key(first.rows.start)))?;
        for plan in plans {
            gap.insert_before(plan.encode(&self.pending, &mut bytes), bytes.as_slice())?;
        }
        Ok(gap.close()?)
    }
}
