//! Creates, writes, syncs and removes the log's files.

use super::{
    LogOptions,
    durable_end::DurableEnd,
    frame_format::{self, FrameLocation, Op, align},
    segment::Segment,
};
use crate::{
    StorageError,
    disk::{Disk, DiskFile, DiskSpace},
};
use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

const PREFIX: &str = "log-";
/// The copy of a segment, until it replaces the original.
const COPY: &str = "segment-copy";
/// Writes end at page boundaries. Otherwise the system would have to read the rest of the page from the disk first.
const PAGE: u64 = 4096;
/// Files grow by this many zero bytes at a time, before data is written there.
const GROW_BYTES: u64 = 1 << 20;
/// Segments stay far below 4 GiB, because positions in them have 32 bits and the last write may be large.
const SEGMENT_MAX: u64 = 1 << 30;

/// A file of the log. Its content, not its name, tells which segment it is.
#[derive(Debug)]
pub(super) struct SegmentFile {
    pub(super) name: String,
    file: Arc<dyn DiskFile>,
    size: AtomicU64,
}

impl SegmentFile {
    pub(super) fn size(&self) -> u64 {
        self.size.load(Ordering::Relaxed)
    }

    pub(super) fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), StorageError> {
        self.file.read(offset, out).map_err(|e| match e.kind() {
            io::ErrorKind::UnexpectedEof => {
                StorageError::corrupt(format!("the log file {} was truncated: replace this node", self.name))
            }
            _ => self.failed("read", &e),
        })
    }

    /// Writes bytes and syncs them. Fails if the disk is full.
    pub(super) fn write_without_waiting(&self, offset: u64, bytes: &[u8]) -> Result<(), StorageError> {
        self.file
            .write(offset, bytes)
            .and_then(|()| self.file.sync())
            .map_err(|e| self.failed("write", &e))?;
        self.size.fetch_max(offset + bytes.len() as u64, Ordering::Relaxed);
        Ok(())
    }

    fn failed(&self, action: &str, e: &io::Error) -> StorageError {
        StorageError::io(&format!("{action} {} of the log", self.name), e)
    }
}

/// The directory with the log's files.
pub(super) struct LogDirectory {
    disk: Arc<dyn Disk>,
    space: DiskSpace,
    /// A segment is full at this many bytes.
    pub(super) segment_bytes: u64,
}

impl LogDirectory {
    pub(super) fn new(disk: Arc<dyn Disk>, options: &LogOptions) -> LogDirectory {
        LogDirectory {
            disk,
            space: options.space.clone(),
            segment_bytes: options.segment_bytes.min(SEGMENT_MAX),
        }
    }

    pub(super) fn has(&self, name: &str) -> Result<bool, StorageError> {
        self.disk.exists(name).map_err(|e| failed(&e))
    }

    pub(super) fn durable_end(&self) -> Option<FrameLocation> {
        DurableEnd::read(&*self.disk)
    }

    pub(super) fn open_durable_end(&self) -> Result<DurableEnd, StorageError> {
        self.space.retry_while_full(|| DurableEnd::open(&*self.disk)).map_err(|e| failed(&e))
    }

    pub(super) fn remove_durable_end(&self) -> Result<(), StorageError> {
        DurableEnd::remove(&*self.disk).map_err(|e| failed(&e))
    }

    pub(super) fn segment_files(&self) -> Result<Vec<SegmentFile>, StorageError> {
        let names = self.disk.list().map_err(|e| failed(&e))?;
        names.into_iter().filter(|name| is_log_file(name)).map(|name| self.open(name)).collect()
    }

    /// Creates a file with a new name. It is durable after [`LogDirectory::sync_dir`].
    pub(super) fn create_file(&self) -> Result<SegmentFile, StorageError> {
        let used = self.disk.list().map_err(|e| failed(&e))?;
        let names = (0..=used.len()).map(|n| format!("{PREFIX}{n:03}"));
        let name = names.filter(|name| !used.contains(name)).min().unwrap_or_default();
        self.open(name)
    }

    /// Creates the file for a copy of `original`, unless that would fill the disk.
    pub(super) fn create_copy(&self, original: &SegmentFile) -> Result<SegmentFile, StorageError> {
        if matches!(self.disk.has_room_for_copy(&original.name), Ok(false)) {
            return Err(original.failed("copy", &io::ErrorKind::StorageFull.into()));
        }
        let file = self.disk.open(COPY).map_err(|e| failed(&e))?;
        Ok(SegmentFile { name: COPY.to_owned(), file, size: AtomicU64::new(0) })
    }

    pub(super) fn remove_copy(&self) -> Result<(), StorageError> {
        if self.has(COPY)? { self.remove(COPY) } else { Ok(()) }
    }

    /// Replaces the file `name`. Those who are reading that one can continue.
    pub(super) fn rename(&self, file: SegmentFile, name: &str) -> Result<SegmentFile, StorageError> {
        self.disk.rename(&file.name, name).map_err(|e| failed(&e))?;
        Ok(SegmentFile { name: name.to_owned(), ..file })
    }

    /// Opens or creates a file. Waits while the disk is full.
    fn open(&self, name: String) -> Result<SegmentFile, StorageError> {
        let opened =
            self.space.retry_while_full(|| self.disk.open(&name)).and_then(|file| Ok((file.size()?, file)));
        let (size, file) = opened.map_err(|e| StorageError::io(&format!("open {name} of the log"), &e))?;
        Ok(SegmentFile { name, file, size: AtomicU64::new(size) })
    }

    /// Writes bytes at an offset, padded to a full page, and syncs them.
    pub(super) fn write_and_sync(
        &self,
        slot: &SegmentFile,
        from: u64,
        bytes: &mut Vec<u8>,
    ) -> Result<(), StorageError> {
        let end = align(from + bytes.len() as u64, PAGE);
        bytes.resize((end - from) as usize, 0);
        let size = slot.size();
        let written = || -> io::Result<()> {
            if end > size {
                let step = align(self.segment_bytes.clamp(PAGE, GROW_BYTES), PAGE);
                let grown = align(end, step);
                let zeros = vec![0; (grown - size) as usize];
                self.space.retry_while_full(|| slot.file.write(size, &zeros))?;
                slot.size.store(grown, Ordering::Relaxed);
            }
            self.space.retry_while_full(|| slot.file.write(from, bytes))?;
            slot.file.sync()
        };
        written().map_err(|e| slot.failed("write", &e))
    }

    /// Marks the end of a full segment.
    pub(super) fn mark_full(&self, segment: &Segment, bytes: u64) -> Result<(), StorageError> {
        let mut full = Vec::new();
        let location = FrameLocation { segment: segment.number, offset: bytes };
        frame_format::write(&mut full, location, &[Op::Full], [].into_iter());
        self.write_and_sync(&segment.file, bytes, &mut full)
    }

    pub(super) fn sync_dir(&self) -> Result<(), StorageError> {
        self.disk.sync_dir().map_err(|e| failed(&e))
    }

    /// Deletes a file. Those who are reading it can continue.
    pub(super) fn remove(&self, name: &str) -> Result<(), StorageError> {
        self.disk.remove(name).map_err(|e| failed(&e))
    }
}

/// Whether the log uses such names. Other files, such as copies that somebody made, are left alone.
fn is_log_file(name: &str) -> bool {
    let number = name.strip_prefix(PREFIX);
    number.is_some_and(|n| n.len() >= 3 && n.bytes().all(|b| b.is_ascii_digit()))
}

fn failed(e: &io::Error) -> StorageError {
    StorageError::io("the log's directory", e)
}
