//! Reads the archived log, starting at any entry.

use super::{LogFileName, OVERLAP, file_format, names_from};
use crate::{BackupError, BackupLocation};
use bytes::Bytes;
use futures_util::future::join_all;
use raft::LoggedEntry;
use std::collections::BTreeMap;

/// How many files are downloaded at once. Most are small, so the round trips take the time.
const READ_AHEAD: usize = 16;

/// Consecutive entries, one file at a time.
pub(crate) struct ArchiveReader<'a> {
    location: &'a BackupLocation,
    pub(super) names: Vec<LogFileName>,
    /// The next entry to read.
    pub(crate) next: u64,
    /// The size of the files whose entries were returned.
    pub(super) bytes_read: u64,
    /// Downloaded files, by their position in `names`. An error counts only once its file is needed. They are decoded
    /// only then too, because their entries take several times the memory.
    ahead: BTreeMap<usize, Result<Bytes, BackupError>>,
}

impl<'a> ArchiveReader<'a> {
    /// # Errors
    /// The location can't be read.
    pub(crate) async fn open(
        location: &'a BackupLocation,
        first: u64,
    ) -> Result<ArchiveReader<'a>, BackupError> {
        Ok(ArchiveReader {
            location,
            names: names_from(location, first).await?,
            next: first,
            bytes_read: 0,
            ahead: BTreeMap::new(),
        })
    }

    /// The next entries; empty at the end.
    ///
    /// # Errors
    /// A file is damaged, or there is a gap before later entries.
    pub(crate) async fn read(&mut self) -> Result<Vec<LoggedEntry>, BackupError> {
        let end = self.names.partition_point(|name| name.first <= self.next);
        let mut damage = None;

        // Usually the file that begins last has the next entry. Where two leaders overlap, an earlier one may have it.
        for at in (end.saturating_sub(OVERLAP)..end).rev() {
            let content = self.file(at).await;
            let size = content.as_ref().map_or(0, Bytes::len);
            let parsed = content.and_then(|bytes| file_format::parse(self.location, self.names[at], &bytes));
            let mut entries = match parsed {
                Err(found @ BackupError::Damaged { .. }) => {
                    if self.names[at].first == self.names[end - 1].first {
                        damage = Some(found);
                    }
                    continue;
                }
                read => read?,
            };

            entries.retain(|(index, _)| *index >= self.next);
            if let Some((last, _)) = entries.last() {
                self.next = last + 1;
                self.bytes_read += size as u64;
                return Ok(entries);
            }
        }

        let gap = self.names.get(end).map(|later| {
            let from = self.next;
            let to = later.first - 1;
            let missing = format!("entries {from} to {to} of the archived log are missing before it");
            BackupError::damaged(&format!("{}/{}", self.location, later.file()), missing)
        });
        damage.or(gap).map_or(Ok(Vec::new()), Err)
    }

    async fn file(&mut self, at: usize) -> Result<Bytes, BackupError> {
        if let Some(read) = self.ahead.remove(&at) {
            return read;
        }
        let count = if self.names[at].first < self.next { 1 } else { READ_AHEAD };
        let paths: Vec<String> = self.names[at..].iter().take(count).map(|name| name.file()).collect();
        let mut reads = Vec::new();
        for path in &paths {
            reads.push(self.location.get(path));
        }
        let mut files = join_all(reads).await;
        if count == READ_AHEAD {
            self.ahead = (at + 1..).zip(files.split_off(1)).collect();
        }
        files.remove(0)
    }
}
