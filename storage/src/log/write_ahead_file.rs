//! The log's files: a write-ahead log in segments. Each write appends one frame and is synced before it is
//! acknowledged.
//!
//! A segment begins with everything needed from earlier ones, so a purge can free whole segments. They are wiped and
//! reused instead of deleted, because a sync is faster if the file's size doesn't change.
//!
//! After a power failure, only the last write of the last segment can be incomplete, and it was never acknowledged. If
//! valid data follows damaged data, acknowledged data is lost, and the log refuses to open. It also refuses
//! if it ends before its recorded durable end.

use super::{
    LogMetaKey, LogOptions,
    durable_end::DurableEnd,
    frame_format::{self, FrameLocation, LogMetadata, Op, SegmentStart},
    in_memory_state::WriteJob,
    recover_on_open::{self, Recovered},
    segment::{Positions, Segment},
    segment_directory::{LogDirectory, SegmentFile},
};
use crate::{StorageError, disk::Disk};
use parking_lot::{Mutex, MutexGuard};
use std::{
    collections::{BTreeMap, VecDeque},
    io,
    ops::Range,
    sync::Arc,
};

/// How many freed segments are kept for reuse. Others are deleted.
pub(super) const SPARE_SEGMENTS_MAX: usize = 2;
/// A write buffer that has grown larger than this is freed.
const BUFFER_MAX: usize = 1 << 20;

/// The content of the log when it is opened.
pub(super) struct LogContents {
    pub(super) purged: Option<(u64, Arc<[u8]>)>,
    /// Indexes of the readable entries, if any.
    pub(super) entries: Option<Range<u64>>,
    pub(super) meta: BTreeMap<LogMetaKey, Arc<[u8]>>,
}

pub(super) struct LogFile {
    pub(super) dir: LogDirectory,
    pub(super) durable_end: Option<DurableEnd>,
    writer: Mutex<WriterState>,
    /// Never locked during disk access.
    index: Mutex<SegmentIndex>,
}

/// Data that only the writer uses.
struct WriterState {
    /// Where the next frame begins.
    offset: u64,
    metadata: LogMetadata,
    /// Files that still have purged entries.
    freed: Vec<SegmentFile>,
    /// Files that are wiped.
    spare: Vec<SegmentFile>,
    buffer: Vec<u8>,
}

/// The oldest segment that has an entry which is not purged, or else the last one.
pub(super) struct OldestSegment {
    pub(super) segment: Arc<Segment>,
    /// Its length. `None` while writes go to it.
    pub(super) full_bytes: Option<u64>,
}

/// Which segment has which entries.
pub(super) struct SegmentIndex {
    /// Oldest first. New frames go to the last one.
    pub(super) segments: VecDeque<IndexedSegment>,
    /// Positions in the last segment.
    pub(super) positions: Positions,
}

pub(super) struct IndexedSegment {
    pub(super) segment: Arc<Segment>,
    /// The entries to read from this segment: those that no later segment has replaced.
    pub(super) live: Range<u64>,
    /// The segment's length once it is full.
    pub(super) bytes: u64,
}

impl IndexedSegment {
    /// Entries from `end` on are no longer valid.
    pub(super) fn truncate_from(&mut self, end: u64) {
        self.live = self.live.start.min(end)..self.live.end.min(end);
    }
}

impl LogFile {
    /// Opens the log, or creates an empty one.
    ///
    /// # Errors
    /// Damage, another format, or disk errors.
    pub(super) fn open(
        disk: Arc<dyn Disk>,
        options: &LogOptions,
    ) -> Result<(LogFile, LogContents), StorageError> {
        let dir = LogDirectory::new(disk, options);
        let Recovered { metadata, index, offset, spare } = recover_on_open::recover(&dir)?;
        let durable_end = options.records_end.then(|| dir.open_durable_end()).transpose()?;
        if let Some(end) = &durable_end {
            end.advance(FrameLocation { segment: index.current().segment.number, offset });
        }

        let found = LogContents {
            purged: metadata.purged.clone(),
            entries: index.readable(metadata.keep_from()),
            meta: metadata.meta.clone(),
        };
        let writer =
            Mutex::new(WriterState { offset, metadata, freed: spare, spare: Vec::new(), buffer: Vec::new() });
        Ok((LogFile { dir, durable_end, writer, index: Mutex::new(index) }, found))
    }

    /// Collects what is needed to read `r` as it is now.
    pub(super) fn reader(&self, r: Range<u64>) -> EntryReader {
        let index = self.index.lock();
        let mut parts = Vec::new();
        for (n, indexed) in index.segments.iter().enumerate() {
            let range = r.start.max(indexed.live.start)..r.end.min(indexed.live.end);
            if range.is_empty() {
                continue;
            }
            let is_last = n + 1 == index.segments.len();
            let positions = is_last.then(|| index.positions.slice(range.clone()));
            parts.push(SegmentRange {
                segment: indexed.segment.clone(),
                range,
                bytes: indexed.bytes,
                positions,
            });
        }
        EntryReader { parts, wanted: r }
    }

    /// Prepares the segment that follows the full one, and its first operation.
    fn next_segment(&self, writer: &mut WriterState) -> Result<(Arc<Segment>, SegmentStart), StorageError> {
        let (begin, number) = {
            let mut index = self.index.lock();
            let previous = index.positions.summary(writer.offset);
            index.current_mut().bytes = writer.offset;
            let begin = SegmentStart { previous: Some(previous), metadata: writer.metadata.clone() };
            (begin, index.current().segment.number + 1)
        };
        let segment_file = match writer.spare.pop() {
            Some(segment_file) => segment_file,
            None => {
                // No write waits for a wipe. On a full disk, the new file needs the room of one that isn't wiped yet.
                if let Some(freed) = writer.freed.pop() {
                    self.dir.remove(&freed.name)?;
                }
                self.dir.create_file()?
            }
        };
        Ok((Arc::new(Segment::new(segment_file, number)), begin))
    }

    /// Keeps a segment for reuse if nobody is reading it. Otherwise deletes its file, which lasts until its readers are
    /// done.
    fn recycle(&self, segment: Arc<Segment>, writer: &mut WriterState) -> Result<(), StorageError> {
        let is_wanted = writer.freed.len() + writer.spare.len() < SPARE_SEGMENTS_MAX;
        let name = segment.file.name.clone();
        match Arc::into_inner(segment) {
            Some(segment) if is_wanted => writer.freed.push(segment.file),
            _ => self.dir.remove(&name)?,
        }
        Ok(())
    }

    pub(super) fn take_freed(&self) -> Option<SegmentFile> {
        self.writer.lock().freed.pop()
    }

    pub(super) fn add_spare(&self, wiped: SegmentFile) {
        self.writer.lock().spare.push(wiped);
    }

    /// The files that wait for a wipe or for their reuse.
    pub(super) fn take_unused(&self) -> Vec<SegmentFile> {
        let mut writer = self.writer.lock();
        let mut unused = std::mem::take(&mut writer.freed);
        unused.append(&mut writer.spare);
        unused
    }

    /// The first entry that no durable purge has removed.
    pub(super) fn keep_from(&self) -> u64 {
        self.writer.lock().metadata.keep_from()
    }

    pub(super) fn oldest_needed(&self, keep_from: u64) -> OldestSegment {
        let index = self.index.lock();
        // After a start, segments without a needed entry stay in the index until the first write.
        match index.segments.range(..index.segments.len() - 1).find(|indexed| indexed.live.end > keep_from) {
            Some(full) => OldestSegment { segment: full.segment.clone(), full_bytes: Some(full.bytes) },
            None => OldestSegment { segment: index.current().segment.clone(), full_bytes: None },
        }
    }

    /// Puts `copy` in the place of a full segment's file, unless that segment was freed meanwhile.
    pub(super) fn replace(&self, old: &Arc<Segment>, copy: SegmentFile) -> Result<(), StorageError> {
        // Otherwise the writer could free the segment, and give its name to a new one.
        let _writer = self.writer.lock();
        let position =
            self.index.lock().segments.iter().position(|indexed| Arc::ptr_eq(&indexed.segment, old));
        let Some(position) = position else { return Ok(()) };

        let file = self.dir.rename(copy, &old.file.name)?;
        self.index.lock().segments[position].segment = Arc::new(Segment::new(file, old.number));
        Ok(())
    }

    /// Waits until no one else is writing.
    pub(super) fn writer(&self) -> WriteGuard<'_> {
        WriteGuard { file: self, writer: self.writer.lock() }
    }
}

pub(super) struct WriteGuard<'l> {
    file: &'l LogFile,
    writer: MutexGuard<'l, WriterState>,
}

impl WriteGuard<'_> {
    /// Writes a batch and syncs it. Returns the last durable index, or the purge point if no entry is left.
    pub(super) fn commit(&mut self, batch: &[WriteJob]) -> Result<Option<u64>, StorageError> {
        let file = self.file;
        let writer = &mut *self.writer;
        let mut ops: Vec<Op> = batch.iter().filter_map(op).collect();

        let current = file.index.lock().current().segment.clone();
        let current_bytes = writer.offset;
        let must_end = batch.iter().any(|job| matches!(job, WriteJob::NewSegment));
        let new_segment = if must_end || current_bytes >= file.dir.segment_bytes {
            let (segment, start) = file.next_segment(writer)?;
            ops.insert(0, Op::SegmentStart(start));
            writer.offset = 0;
            Some(segment)
        } else {
            None
        };

        // The whole batch is one frame, so it costs one sync.
        let segment = new_segment.as_ref().unwrap_or(&current);
        let location = FrameLocation { segment: segment.number, offset: writer.offset };
        let mut buffer = std::mem::take(&mut writer.buffer);
        buffer.clear();
        let entry_offsets = frame_format::write(&mut buffer, location, &ops, batch.iter().flat_map(entries));
        writer.offset += buffer.len() as u64;
        file.dir.write_and_sync(&segment.file, location.offset, &mut buffer)?;

        // The old segment is marked as full only once the new one is durable.
        if new_segment.is_some() {
            file.dir.sync_dir()?;
            file.dir.mark_full(&current, current_bytes)?;
        }
        if let Some(end) = &file.durable_end {
            end.advance(FrameLocation { offset: writer.offset, ..location });
        }

        // An oversized buffer is dropped, so that one large batch doesn't hold its memory forever.
        if buffer.capacity() <= BUFFER_MAX {
            writer.buffer = buffer;
        }

        // The index changes only after the sync, so that it never points to data that isn't durable.
        for op in &ops {
            writer.metadata.apply(op);
        }
        let keep_from = writer.metadata.keep_from();
        let mut index = file.index.lock();
        if let Some(segment) = new_segment {
            index.begin(segment);
        }
        index.apply(&ops, &entry_offsets);
        let last_entry = index.last();
        let freed = index.free(keep_from);
        drop(index);

        // Segments are recycled outside the index lock, so that readers don't wait for the disk. `current` may be
        // among them, and would look like a reader's handle.
        drop(current);
        for segment in freed {
            file.recycle(segment, writer)?;
        }

        let last_purged = keep_from.checked_sub(1);
        Ok(last_entry.max(last_purged))
    }
}

/// What a frame records of a job. `None` if it changes neither entries nor metadata.
fn op(job: &WriteJob) -> Option<Op> {
    match job {
        WriteJob::Append { entries, .. } => {
            let (first, _) = entries.first()?;
            Some(Op::Append { first: *first, count: entries.len() as u64 })
        }
        WriteJob::Truncate { last, .. } => Some(Op::Truncate { last: *last }),
        WriteJob::Purge { upto, id, .. } => Some(Op::Purge { upto: *upto, id: id.clone() }),
        WriteJob::Meta { key, v, .. } => Some(Op::Meta { key: *key, value: v.clone() }),
        WriteJob::NewSegment => None,
    }
}

fn entries(job: &WriteJob) -> impl Iterator<Item = (u64, &[u8])> {
    let entries = match job {
        WriteJob::Append { entries, .. } => entries.as_slice(),
        _ => &[],
    };
    entries.iter().map(|(index, bytes)| (*index, &**bytes))
}

impl SegmentIndex {
    /// For a log with only this segment, before its first frame.
    pub(super) fn new(segment: Arc<Segment>) -> SegmentIndex {
        let segments = VecDeque::from([IndexedSegment { segment, live: 0..0, bytes: 0 }]);
        SegmentIndex { segments, positions: Positions::default() }
    }

    pub(super) fn current(&self) -> &IndexedSegment {
        self.segments.back().expect("a log has a segment that is written to")
    }

    pub(super) fn current_mut(&mut self) -> &mut IndexedSegment {
        self.segments.back_mut().expect("a log has a segment that is written to")
    }

    /// Starts a new last segment. The previous one keeps the positions of its entries.
    fn begin(&mut self, segment: Arc<Segment>) {
        let positions = std::mem::take(&mut self.positions);
        self.current().segment.set_positions(positions);
        self.segments.push_back(IndexedSegment { segment, live: 0..0, bytes: 0 });
    }

    /// Updates the index after a frame was added to the last segment. `entry_offsets` says where each entry of the frame
    /// begins in that segment.
    pub(super) fn apply(&mut self, ops: &[Op], entry_offsets: &[u64]) {
        self.positions.apply(ops, entry_offsets);

        // A truncation can reach back into earlier segments.
        let first_replaced = self.positions.first_replaced();
        for indexed in &mut self.segments {
            indexed.truncate_from(first_replaced);
        }
        self.current_mut().live = self.positions.range();
    }

    fn last(&self) -> Option<u64> {
        self.segments
            .iter()
            .rev()
            .find(|indexed| !indexed.live.is_empty())
            .map(|indexed| indexed.live.end - 1)
    }

    /// The entries at the end of the log without a gap, from `keep_from` on.
    fn readable(&self, keep_from: u64) -> Option<Range<u64>> {
        let mut lives =
            self.segments.iter().rev().map(|indexed| indexed.live.clone()).filter(|live| !live.is_empty());
        let mut run = lives.next()?;
        for live in lives {
            if live.end != run.start {
                break;
            }
            run.start = live.start;
        }
        run.start = run.start.max(keep_from);
        (!run.is_empty()).then_some(run)
    }

    /// Removes and returns the oldest segments that have no needed entry left.
    fn free(&mut self, keep_from: u64) -> Vec<Arc<Segment>> {
        let mut freed = Vec::new();
        while self.segments.len() > 1
            && self.segments.front().is_some_and(|indexed| indexed.live.end <= keep_from)
        {
            freed.extend(self.segments.pop_front().map(|indexed| indexed.segment));
        }
        freed
    }
}

/// Reads a range of entries as of one instant.
pub(super) struct EntryReader {
    parts: Vec<SegmentRange>,
    wanted: Range<u64>,
}

struct SegmentRange {
    segment: Arc<Segment>,
    range: Range<u64>,
    bytes: u64,
    /// Only for the last segment.
    positions: Option<Positions>,
}

impl EntryReader {
    /// Ends with the entry that takes their size over `max_bytes`.
    pub(super) fn entries(self, max_bytes: usize) -> io::Result<Vec<Arc<[u8]>>> {
        let mut found = Vec::new();
        let mut bytes = 0;
        for part in self.parts {
            if part.range.start != self.wanted.start + found.len() as u64 {
                break;
            }
            let positions = match part.positions {
                Some(positions) => positions,
                None => part.segment.positions(part.bytes).map_err(into_io)?.slice(part.range),
            };
            for entry in part.segment.entries(&positions) {
                let entry = entry.map_err(into_io)?;
                bytes += entry.len();
                found.push(entry);
                if bytes > max_bytes {
                    return Ok(found);
                }
            }
        }
        let wanted = self.wanted;
        if found.len() as u64 != wanted.end - wanted.start {
            let text = format!("the log lacks index {} of {wanted:?}", wanted.start + found.len() as u64);
            return Err(io::Error::new(io::ErrorKind::InvalidData, text));
        }
        Ok(found)
    }
}

fn into_io(f: StorageError) -> io::Error {
    match f {
        StorageError::Io(e) => e,
        other => io::Error::new(io::ErrorKind::InvalidData, other),
    }
}
