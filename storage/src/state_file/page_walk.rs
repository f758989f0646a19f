//! Visits and verifies the pages of a state file without redb, whose cache would hide what the disk has.
//!
//! A rented volume limits the operations a second, and the order of a tree says little about the places of its pages. So
//! the leaves are collected first, and then read in the order of the file, with their neighbours.

use super::{
    redb_format::{FileHeader, HEADER_BYTES, PagePointer, TreePage},
    verified_file::{INVALID_HEADER, cut_off, mismatch},
};
use crate::StorageError;
use std::{collections::BTreeMap, io, ops::Range, rc::Rc};

/// The most leaves that are collected: those of 1 GiB, in 14 MiB of memory.
const LEAVES_MAX: usize = 1 << 18;
/// The most bytes of neighbours in one read. Volumes count a larger read as several operations.
const READ_MAX: u64 = 256 << 10;
/// Reading across a gap of this size costs a volume about as much as another operation.
const GAP_MAX: u64 = 32 << 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PageKind {
    Header,
    Branch,
    Leaf,
}

/// A page that a state file uses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Page {
    pub offset: u64,
    /// The rest of the page has no meaning.
    pub used_bytes: usize,
    pub kind: PageKind,
    /// `None` for the header, the table lists and redb's own tables.
    pub table: Option<String>,
}

impl Page {
    pub(super) const HEADER: Page =
        Page { offset: 0, used_bytes: HEADER_BYTES, kind: PageKind::Header, table: None };
}

/// Where a walk gets its bytes.
pub(super) trait PageSource {
    fn read(&self, range: Range<u64>) -> io::Result<Vec<u8>>;

    /// What it means that a page in use can't be read.
    fn unreadable(&self, offset: u64, error: io::Error) -> StorageError;
}

impl PageSource for &[u8] {
    fn read(&self, range: Range<u64>) -> io::Result<Vec<u8>> {
        let bytes = self.get(range.start as usize..range.end as usize);
        Ok(bytes.ok_or(io::ErrorKind::UnexpectedEof)?.to_vec())
    }

    fn unreadable(&self, offset: u64, _: io::Error) -> StorageError {
        StorageError::damaged(cut_off(offset))
    }
}

struct PendingPage {
    pointer: PagePointer,
    table: Option<Rc<str>>,
    depth: u32,
}

struct Walk<'s, V> {
    source: &'s dyn PageSource,
    visit: V,
    pending: Vec<PendingPage>,
    /// A pointer doesn't say whether its page is a leaf, but all leaves of a table have the depth of the first.
    leaf_depths: BTreeMap<Rc<str>, u32>,
}

/// Passes the pages from `root` down to `visit`, until it returns `false`. Returns whether all were visited.
pub(super) fn walk(
    root: Option<PagePointer>,
    source: &dyn PageSource,
    visit: impl FnMut(Page, &TreePage<'_>) -> Result<bool, StorageError>,
) -> Result<bool, StorageError> {
    let pending = Vec::from_iter(root.map(|pointer| PendingPage { pointer, table: None, depth: 0 }));
    let mut walk = Walk { source, visit, pending, leaf_depths: BTreeMap::new() };

    let mut leaves = Vec::new();
    while let Some(page) = walk.pending.pop() {
        let leaf_depth = page.table.as_ref().and_then(|table| walk.leaf_depths.get(table));
        if leaf_depth == Some(&page.depth) {
            leaves.push(page);
        } else if !walk.read_page(&page)? {
            return Ok(false);
        }

        if walk.pending.is_empty() || leaves.len() >= LEAVES_MAX {
            leaves.sort_unstable_by_key(|leaf| leaf.pointer.offset);
            if !walk.read_sorted(&leaves)? {
                return Ok(false);
            }
            leaves.clear();
        }
    }
    Ok(true)
}

/// Each method returns whether the walk goes on.
impl<V: FnMut(Page, &TreePage<'_>) -> Result<bool, StorageError>> Walk<'_, V> {
    fn read_sorted(&mut self, pages: &[PendingPage]) -> Result<bool, StorageError> {
        let are_neighbours = |one: &PendingPage, next: &PendingPage| {
            one.pointer.offset / READ_MAX == next.pointer.offset / READ_MAX
                && next.pointer.offset <= one.pointer.end() + GAP_MAX
        };
        for neighbours in pages.chunk_by(are_neighbours) {
            let start = neighbours[0].pointer.offset;
            let end = neighbours.iter().map(|page| page.pointer.end()).fold(start, u64::max);
            let read = self.source.read(start..end);

            for page in neighbours {
                let at = (page.pointer.offset - start) as usize;
                let goes_on = match &read {
                    Ok(bytes) => self.verify_page(page, &bytes[at..][..page.pointer.bytes as usize])?,
                    // A bad sector may lie in a gap, where it is no damage.
                    Err(_) => self.read_page(page)?,
                };
                if !goes_on {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    fn read_page(&mut self, page: &PendingPage) -> Result<bool, StorageError> {
        let offset = page.pointer.offset;
        let read = self.source.read(offset..page.pointer.end());
        let bytes = read.map_err(|error| self.source.unreadable(offset, error))?;
        self.verify_page(page, &bytes)
    }

    fn verify_page(&mut self, page: &PendingPage, bytes: &[u8]) -> Result<bool, StorageError> {
        let pointer = page.pointer;
        let damaged = || StorageError::damaged(mismatch(pointer.offset));
        let content = TreePage::verify(bytes, pointer.shape, pointer.checksum).ok_or_else(damaged)?;
        for child in content.children().ok_or_else(damaged)?.into_iter().rev() {
            let table = child.table.map(Rc::from).or_else(|| page.table.clone());
            self.pending.push(PendingPage { pointer: child.pointer, table, depth: page.depth + 1 });
        }
        if content.is_leaf
            && let Some(table) = &page.table
        {
            self.leaf_depths.insert(table.clone(), page.depth);
        }

        let kind = if content.is_leaf { PageKind::Leaf } else { PageKind::Branch };
        let table = page.table.as_deref().map(str::to_owned);
        (self.visit)(Page { offset: pointer.offset, used_bytes: content.bytes.len(), kind, table }, &content)
    }
}

/// The pages that the last commit uses, given the bytes of a state file.
///
/// # Errors
/// `StorageError::Damaged` if one of them is invalid.
pub fn pages_in_use(file: &[u8]) -> Result<Vec<Page>, StorageError> {
    let roots = file.first_chunk().and_then(|header| FileHeader(*header).roots());
    let roots = roots.ok_or_else(|| StorageError::damaged(INVALID_HEADER))?;

    let mut pages = vec![Page::HEADER];
    for (root, is_ours) in [(roots.system, false), (roots.user, true)] {
        walk(root, &file, |page, _| {
            pages.push(Page { table: page.table.filter(|_| is_ours), ..page });
            Ok(true)
        })?;
    }
    Ok(pages)
}
