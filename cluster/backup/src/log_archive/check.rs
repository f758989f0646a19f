//! Checks that the archived log continues a backup without a hole. A file's name has only its first entry, so a listing
//! can't show that. A busy day has too many files to read each time, so each is read once, and then only listed.

use super::{ArchiveReader, LogFile};
use crate::{BackupCatalog, BackupError};

/// Up to these limits, the log is small enough to be read again.
const REREAD_FILES_MAX: usize = 500;
const REREAD_BYTES_MAX: u64 = 16 << 20;

/// How far the log after a backup has been read.
#[derive(Debug, Default)]
pub struct ArchiveCheck {
    /// The first entry after the backup, and the first that was not read yet.
    first: u64,
    next: u64,
    /// The files of the last listing, sorted.
    files: Vec<LogFile>,
    bytes_read: u64,
}

impl ArchiveCheck {
    /// Makes the next check read everything again, unless that is much. It then finds a file that has changed.
    pub fn reset_if_small(&mut self) {
        let files = self.files.iter().filter(|file| file.name.first >= self.first).count();
        if files <= REREAD_FILES_MAX && self.bytes_read <= REREAD_BYTES_MAX {
            *self = ArchiveCheck::default();
        }
    }

    /// Reads what is new in the log after the backup of the entry `index`. Returns the last entry that can be restored.
    ///
    /// # Errors
    /// `Damaged` for a hole or a damaged file; the location can't be read.
    pub async fn run(&mut self, catalog: &BackupCatalog, index: u64) -> Result<u64, BackupError> {
        let first = index + 1;
        let mut reader = ArchiveReader::open(catalog, first).await?;
        let has_lost_files = self.files.iter().any(|file| reader.files.binary_search(file).is_err());
        if self.first != first || has_lost_files {
            *self = ArchiveCheck { first, next: first, ..ArchiveCheck::default() };
        }
        self.files.clone_from(&reader.files);

        reader.next = self.next;
        reader.bytes_read = self.bytes_read;
        while !reader.read().await?.is_empty() {
            self.next = reader.next;
            self.bytes_read = reader.bytes_read;
        }
        Ok(self.next - 1)
    }
}
