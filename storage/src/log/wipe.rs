//! Removes the bytes of purged entries from the log's files, because they may have personal data that was erased.
//!
//! A freed segment is overwritten with zeros. The oldest one that is still needed is replaced by a copy, in which the
//! purged entries are zeros: a change in place would look like damage after a power failure. No write waits for either.

use super::{
    Log,
    frame_format::{self, Frame, FrameLocation, Op},
    in_memory_state::WriteJob,
    segment::Segment,
    segment_directory::SegmentFile,
};
use crate::StorageError;
use std::sync::Arc;

/// How much is written between two syncs. A sync of the log may have to wait for that much.
const STEP_BYTES: usize = 1 << 20;

struct StoredEntry {
    index: u64,
    bytes: Arc<[u8]>,
}

impl Log {
    /// Overwrites the freed segments. Only then are they reused.
    ///
    /// # Errors
    /// A file can't be written. It is deleted instead, and the log goes on.
    pub fn wipe_freed(&self) -> Result<(), StorageError> {
        // A deletion must not miss the file that is being overwritten.
        let _no_deletion = self.wiped_before.lock();
        while let Some(file) = self.file.take_freed() {
            if let Err(error) = overwrite(&file) {
                self.file.dir.remove(&file.name)?;
                return Err(error);
            }
            self.file.add_spare(file);
        }
        Ok(())
    }

    /// Makes all later writes go to a new segment, so that a purge of the earlier entries frees every older file.
    pub fn end_segment(&self) {
        self.submit(WriteJob::NewSegment);
    }

    /// Deletes the freed segments instead of reusing them. A segment is freed by the first write that finds it purged.
    ///
    /// # Errors
    /// A file can't be deleted. The log goes on, and finds it again when it is opened.
    pub fn delete_unused_files(&self) -> Result<(), StorageError> {
        let _no_wipe = self.wiped_before.lock();
        self.file.dir.remove_copy()?;
        for file in self.file.take_unused() {
            self.file.dir.remove(&file.name)?;
        }
        self.file.dir.sync_dir()
    }

    /// Wipes the purged entries that share a segment with others. If writes still go to that segment, this only makes
    /// the writer begin a new one, and the next call does the rest. Returns the size of the segment that was copied.
    ///
    /// # Errors
    /// The segment is damaged, or the copy can't be written. The log goes on.
    pub fn wipe_purged(&self) -> Result<u64, StorageError> {
        let mut wiped_before = self.wiped_before.lock();
        let keep_from = self.file.keep_from();
        if keep_from == *wiped_before {
            return Ok(0);
        }
        // A crash may have left one.
        self.file.dir.remove_copy()?;

        let oldest = self.file.oldest_needed(keep_from);
        if !has_purged_data(&oldest.segment, keep_from)? {
            *wiped_before = keep_from;
            return Ok(0);
        }
        let Some(bytes) = oldest.full_bytes else {
            self.end_segment();
            return Ok(0);
        };

        let copy = self.file.dir.create_copy(&oldest.segment.file)?;
        let replaced = write_copy(&oldest.segment, bytes, keep_from, &copy)
            .and_then(|()| self.file.replace(&oldest.segment, copy));
        self.file.dir.remove_copy()?;
        replaced?;
        self.file.dir.sync_dir()?;
        *wiped_before = keep_from;
        Ok(bytes)
    }
}

fn overwrite(file: &SegmentFile) -> Result<(), StorageError> {
    let zeros = vec![0; STEP_BYTES];
    for offset in (0..file.size()).step_by(STEP_BYTES) {
        let length = (file.size() - offset).min(STEP_BYTES as u64);
        file.write_without_waiting(offset, &zeros[..length as usize])?;
    }
    Ok(())
}

fn has_purged_data(segment: &Segment, keep_from: u64) -> Result<bool, StorageError> {
    let has_data = |entry: &StoredEntry| entry.index < keep_from && entry.bytes.iter().any(|byte| *byte != 0);
    for frame in segment.frames() {
        if entries_of(segment, &frame?)?.iter().any(has_data) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Writes each frame of a full segment to the same offset in `copy`. `bytes` is the segment's length.
fn write_copy(segment: &Segment, bytes: u64, keep_from: u64, copy: &SegmentFile) -> Result<(), StorageError> {
    let mut pending = Vec::new();
    let mut offset = 0;
    for frame in segment.frames() {
        let frame = frame?;
        let mut entries = entries_of(segment, &frame)?;
        for entry in entries.iter_mut().filter(|entry| entry.index < keep_from) {
            entry.bytes = vec![0; entry.bytes.len()].into();
        }

        let mut encoded = Vec::new();
        let location = FrameLocation { segment: segment.number, offset };
        let items = entries.iter().map(|entry| (entry.index, &*entry.bytes));
        frame_format::write(&mut encoded, location, &frame.ops, items);
        if offset + encoded.len() as u64 != frame.end {
            return Err(segment.damaged(offset));
        }
        offset = frame.end;

        pending.append(&mut encoded);
        if pending.len() >= STEP_BYTES {
            copy.write_without_waiting(copy.size(), &pending)?;
            pending.clear();
        }
    }

    // The frames end at the first one that is damaged.
    if offset < bytes {
        return Err(segment.damaged(offset));
    }
    copy.write_without_waiting(copy.size(), &pending)
}

/// Also those that a later truncation has removed.
fn entries_of(segment: &Segment, frame: &Frame) -> Result<Vec<StoredEntry>, StorageError> {
    let indexes = frame.ops.iter().flat_map(|op| match op {
        Op::Append { first, count } => *first..first + count,
        _ => 0..0,
    });
    let read = |(index, at): (u64, &u64)| {
        let bytes = frame_format::read_entry(&segment.file, *at, index)?;
        Ok(StoredEntry { index, bytes: bytes.ok_or_else(|| segment.damaged(*at))? })
    };
    indexes.zip(&frame.entry_offsets).map(read).collect()
}
