//! Reads the archived log, starting at any entry.

use super::{LogFile, OVERLAP, file_format, files_from};
use crate::{BackupCatalog, BackupError, BackupLocation, BackupManifest, HistoryPoint};
use bytes::Bytes;
use futures_util::future::join_all;
use raft::{HistoryHash, LoggedEntry};
use std::collections::BTreeMap;

/// How many files are downloaded at once. Most are small, so the round trips take the time.
const READ_AHEAD: usize = 16;

/// Consecutive entries, one file at a time.
pub(crate) struct ArchiveReader<'a> {
    location: &'a BackupLocation,
    pub(super) files: Vec<LogFile>,
    /// The next entry to read.
    pub(crate) next: u64,
    /// The history's hash before it, if that is known.
    hash: Option<HistoryHash>,
    /// The size of the files whose entries were returned.
    pub(super) bytes_read: u64,
    /// Downloaded files, by their position in `files`. An error counts only once its file is needed. They are decoded
    /// only then too, because their entries take several times the memory.
    ahead: BTreeMap<usize, Result<Bytes, BackupError>>,
}

impl<'a> ArchiveReader<'a> {
    /// # Errors
    /// The location can't be read.
    pub(crate) async fn open(
        catalog: &'a BackupCatalog,
        first: u64,
    ) -> Result<ArchiveReader<'a>, BackupError> {
        Ok(ArchiveReader {
            location: &catalog.location,
            files: files_from(&catalog.location, catalog.history.as_deref(), first).await?,
            next: first,
            hash: None,
            bytes_read: 0,
            ahead: BTreeMap::new(),
        })
    }

    /// Reads only what continues a backup.
    pub(crate) async fn after(
        catalog: &'a BackupCatalog,
        backup: &BackupManifest,
    ) -> Result<ArchiveReader<'a>, BackupError> {
        let reader = ArchiveReader::open(catalog, backup.index + 1).await?;
        Ok(ArchiveReader { hash: Some(backup.point().hash), ..reader })
    }

    /// The next entries; empty at the end.
    ///
    /// # Errors
    /// A file is damaged, or there is a gap before later entries.
    pub(crate) async fn read(&mut self) -> Result<Vec<LoggedEntry>, BackupError> {
        let end = self.files.partition_point(|file| file.name.first <= self.next);
        let mut damage = None;

        // Usually the file that begins last has the next entry. Where two leaders overlap, an earlier one may have it.
        for at in (0..end).rev() {
            let file = self.files[at];
            // A legacy name doesn't say where the file ends.
            let is_legacy = file.name.span.is_none();
            if file.until < self.next || (is_legacy && at + OVERLAP < end) {
                continue;
            }

            match self.file(at).await.and_then(|bytes| self.advance(file, &bytes)) {
                Ok(entries) if entries.is_empty() => {}
                Err(found @ BackupError::Damaged { .. }) => {
                    if !is_legacy || file.name.first == self.files[end - 1].name.first {
                        damage = Some(found);
                    }
                }
                read => return read,
            }
        }

        let gap = self.files.get(end).map(|later| {
            let from = self.next;
            let to = later.name.first - 1;
            let missing = format!("entries {from} to {to} of the archived log are missing before it");
            BackupError::damaged(&format!("{}/{}", self.location, later.name.file()), missing)
        });
        damage.or(gap).map_or(Ok(Vec::new()), Err)
    }

    /// Moves past the file that has the next entry, after it has turned out to be damaged. Returns false if no name
    /// shows that it has that entry.
    pub(crate) fn skip_file(&mut self) -> bool {
        let has_next =
            |file: &&LogFile| file.name.span.is_some() && (file.name.first..=file.until).contains(&self.next);
        let Some(last) = self.files.iter().filter(has_next).map(|file| file.until).min() else {
            return false;
        };
        self.next = last + 1;
        self.hash = None;
        true
    }

    /// Returns the entries of a file that come next, and moves past them.
    fn advance(&mut self, file: LogFile, bytes: &[u8]) -> Result<Vec<LoggedEntry>, BackupError> {
        let mut earlier = file_format::parse(self.location, file.name, bytes)?;
        let mut entries = earlier.split_off(earlier.partition_point(|(index, _)| *index < self.next));
        entries.retain(|(index, _)| *index <= file.until);
        let Some(&(last, _)) = entries.last() else { return Ok(entries) };

        let start = file.name.span.map_or(HistoryPoint::default(), |span| span.start.after(&earlier));
        if self.hash.is_some_and(|hash| hash != start.hash) {
            let named = format!("{}/{}", self.location, file.name.file());
            return Err(BackupError::damaged(&named, "it continues another history"));
        }

        self.hash = Some(match file.name.span {
            Some(span) if span.end.index == last => span.end.hash,
            Some(_) => start.after(&entries).hash,
            None => HistoryHash::NONE,
        });
        self.next = last + 1;
        self.bytes_read += bytes.len() as u64;
        Ok(entries)
    }

    async fn file(&mut self, at: usize) -> Result<Bytes, BackupError> {
        if let Some(read) = self.ahead.remove(&at) {
            return read;
        }
        let count = if self.files[at].name.first < self.next { 1 } else { READ_AHEAD };
        let paths: Vec<String> = self.files[at..].iter().take(count).map(|file| file.name.file()).collect();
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
