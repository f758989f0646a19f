//! A real directory. Opening it takes an exclusive lock until the value is dropped or the process ends. Don't use it on
//! network file systems: their locks and syncs are less reliable.

#![allow(clippy::disallowed_methods, reason = "the log and the state file decide when they sync")]

use super::{Disk, DiskFile, already_open, retry_when_full::is_full, validate_name};
use crate::StorageError;
use std::{
    fs::{File, OpenOptions, TryLockError},
    io,
    os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt},
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
};

const LOCK_FILE: &str = "lock";
/// Direct I/O needs offsets, lengths and addresses that are multiples of the sector size.
const DIRECT_ALIGNMENT: usize = 4096;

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
        durable::create_private_dir_all(&path).map_err(io)?;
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

/// Says which disk is full. Only this layer knows a path.
fn locate(error: io::Error, dir: &Path) -> io::Error {
    if !is_full(&error) {
        return error;
    }
    io::Error::new(error.kind(), format!("{}: {error}; free some space, or use a larger disk", dir.display()))
}

impl Disk for DirDisk {
    fn open(&self, name: &str) -> io::Result<Arc<dyn DiskFile>> {
        let file = open_file(&self.file_path(name)?).map_err(|e| locate(e, &self.path))?;
        match file.try_lock() {
            Ok(()) => Ok(Arc::new(DirFile { file, dir: self.path.clone(), direct: OnceLock::new() })),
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
struct DirFile {
    file: File,
    dir: PathBuf,
    /// The same file with `O_DIRECT`, if the file system has that.
    direct: OnceLock<Option<File>>,
}

/// Opens the file by its descriptor, because its name may have changed.
#[cfg(target_os = "linux")]
fn open_direct(file: &File) -> Option<File> {
    let path = format!("/proc/self/fd/{}", std::os::fd::AsRawFd::as_raw_fd(file));
    OpenOptions::new()
        .read(true)
        .custom_flags(rustix::fs::OFlags::DIRECT.bits().cast_signed())
        .open(path)
        .ok()
}

#[cfg(not(target_os = "linux"))]
fn open_direct(_: &File) -> Option<File> {
    None
}

impl DiskFile for DirFile {
    fn size(&self) -> io::Result<u64> {
        Ok(self.file.metadata()?.len())
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.file.read_exact_at(out, offset)
    }

    fn read_uncached(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let Some(direct) = self.direct.get_or_init(|| open_direct(&self.file)) else {
            return self.read(offset, out);
        };
        let bytes = out.len().next_multiple_of(DIRECT_ALIGNMENT);
        let mut buffer = vec![0_u8; bytes + DIRECT_ALIGNMENT];
        let start = buffer.as_ptr().align_offset(DIRECT_ALIGNMENT);
        let aligned = &mut buffer[start..][..bytes];

        match direct.read_exact_at(aligned, offset) {
            // The sectors are larger, or the file ends inside one.
            Err(e) if matches!(e.kind(), io::ErrorKind::InvalidInput | io::ErrorKind::UnexpectedEof) => {
                self.read(offset, out)
            }
            result => result.map(|()| out.copy_from_slice(&aligned[..out.len()])),
        }
    }

    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        self.file.write_all_at(data, offset).map_err(|e| locate(e, &self.dir))
    }

    fn set_size(&self, size: u64) -> io::Result<()> {
        self.file.set_len(size).map_err(|e| locate(e, &self.dir))
    }

    fn sync(&self) -> io::Result<()> {
        self.file.sync_data().map_err(|e| locate(e, &self.dir))
    }
}
