//! A large file that is synced while it is written.

use std::{
    fs::File,
    io::{self, Write},
};

const UNSYNCED_MAX: usize = 4 << 20;

/// Hundreds of megabytes that go to the disk at once would delay each commit of a node on the same disk.
#[derive(Debug)]
pub struct SyncedFile {
    pub(crate) file: File,
    unsynced: usize,
}

impl From<File> for SyncedFile {
    fn from(file: File) -> SyncedFile {
        SyncedFile { file, unsynced: 0 }
    }
}

impl Write for SyncedFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.unsynced >= UNSYNCED_MAX {
            self.file.sync_data()?;
            self.unsynced = 0;
        }
        self.file.write(bytes).inspect(|written| self.unsynced += written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}
