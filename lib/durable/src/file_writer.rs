//! A file that is written piece by piece, under its final name.

use crate::{DEFAULT_MODE, directory::sync_file, sync_name};
use std::{
    fs::{self, File, OpenOptions},
    io::{self, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

/// Hundreds of megabytes that go to the disk at once would delay each commit of a node on the same disk.
const UNSYNCED_BYTES_MAX: usize = 4 << 20;

/// Has no buffer. The file is on disk only after [`FileWriter::finish`].
#[derive(Debug)]
pub struct FileWriter {
    pub(crate) file: File,
    path: PathBuf,
    unsynced_bytes: usize,
}

impl FileWriter {
    /// Creates or empties a file. It may also be a link, a pipe or a device.
    pub fn create(path: &Path, mode: u32) -> io::Result<FileWriter> {
        FileWriter::open(path, OpenOptions::new().write(true).create(true).truncate(true).mode(mode))
    }

    /// Fails if the name is taken.
    pub fn create_new(path: &Path, mode: u32) -> io::Result<FileWriter> {
        FileWriter::open(path, OpenOptions::new().write(true).create_new(true).mode(mode))
    }

    /// Creates a file, or continues at its end.
    pub fn append(path: &Path) -> io::Result<FileWriter> {
        FileWriter::open(path, OpenOptions::new().append(true).create(true).mode(DEFAULT_MODE))
    }

    fn open(path: &Path, options: &OpenOptions) -> io::Result<FileWriter> {
        Ok(FileWriter { file: options.open(path)?, path: path.to_owned(), unsynced_bytes: 0 })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Syncs what was written, and the name.
    pub fn finish(&self) -> io::Result<()> {
        sync_file(&self.file)?;
        // A link leads to another directory. That of a pipe, such as `/dev/stdout`, leads to none.
        sync_name(fs::canonicalize(&self.path).as_ref().unwrap_or(&self.path))
    }
}

impl Write for FileWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.unsynced_bytes >= UNSYNCED_BYTES_MAX {
            sync_file(&self.file)?;
            self.unsynced_bytes = 0;
        }
        self.file.write(bytes).inspect(|written| self.unsynced_bytes += written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}
