//! A real directory. Opening it takes an exclusive lock until the value is dropped or the process ends. Don't use it on
//! network file systems: their locks and syncs are less reliable.

use super::{Disk, DiskFile, already_open, validate_name};
use crate::StorageError;
use std::{
    fs::{DirBuilder, File, OpenOptions, TryLockError},
    io,
    os::unix::fs::{DirBuilderExt, FileExt, MetadataExt, OpenOptionsExt},
    path::{Path, PathBuf},
    sync::Arc,
};

const LOCK_FILE: &str = "lock";

/// A directory that only this process uses. Files have mode 0600, the directory 0700.
#[derive(Debug)]
pub struct DirDisk {
    path: PathBuf,
    directory: File,
    _lock: File,
}

impl DirDisk {
    /// Opens the directory. Creates it and its parents if they are missing.
    ///
    /// # Errors
    /// `StorageError::Locked` if another process has it open, or another value in this process; otherwise
    /// `StorageError::Io`.
    pub fn open(path: impl AsRef<Path>) -> Result<DirDisk, StorageError> {
        let path = path.as_ref().to_owned();
        let io = |e: io::Error| StorageError::io(&format!("open directory {}", path.display()), &e);
        DirBuilder::new().recursive(true).mode(0o700).create(&path).map_err(io)?;
        let lock = open_file(&path.join(LOCK_FILE)).map_err(io)?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(StorageError::Locked { directory: path }),
            Err(TryLockError::Error(e)) => return Err(io(e)),
        }
        let directory = File::open(&path).map_err(io)?;
        Ok(DirDisk { path, directory, _lock: lock })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    fn file_path(&self, name: &str) -> io::Result<PathBuf> {
        validate_name(name).map(|n| self.path.join(n))
    }
}

fn open_file(path: &Path) -> io::Result<File> {
    OpenOptions::new().read(true).write(true).create(true).truncate(false).mode(0o600).open(path)
}

impl Disk for DirDisk {
    fn open(&self, name: &str) -> io::Result<Arc<dyn DiskFile>> {
        let file = open_file(&self.file_path(name)?)?;
        match file.try_lock() {
            Ok(()) => Ok(Arc::new(DirFile(file))),
            Err(TryLockError::WouldBlock) => Err(already_open(name)),
            Err(TryLockError::Error(e)) => Err(e),
        }
    }

    fn exists(&self, name: &str) -> io::Result<bool> {
        self.file_path(name)?.try_exists()
    }

    fn has_room_for_copy(&self, name: &str) -> io::Result<bool> {
        let disk = rustix::fs::fstatvfs(&self.directory)?;
        // the file may have holes, which a copy doesn't need either
        let bytes = self.file_path(name)?.metadata()?.blocks() * 512;
        Ok(disk.f_bavail.saturating_mul(disk.f_frsize) >= bytes)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        std::fs::remove_file(self.file_path(name)?)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        std::fs::rename(self.file_path(from)?, self.file_path(to)?)
    }

    fn sync_dir(&self) -> io::Result<()> {
        self.directory.sync_all()
    }

    fn list(&self) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in std::fs::read_dir(&self.path)? {
            names.extend(entry?.file_name().into_string());
        }
        names.sort();
        Ok(names)
    }
}

#[derive(Debug)]
struct DirFile(File);

impl DiskFile for DirFile {
    fn size(&self) -> io::Result<u64> {
        Ok(self.0.metadata()?.len())
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.0.read_exact_at(out, offset)
    }

    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.0.write_all_at(data, offset)
    }

    fn set_size(&self, size: u64) -> io::Result<()> {
        self.0.set_len(size)
    }

    fn sync(&self) -> io::Result<()> {
        self.0.sync_data()
    }
}
