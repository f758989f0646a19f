//! Reads the log's files when the log is opened.

use super::{
    frame_format::{self, Frame, FrameLocation, LogMetadata, Op, SegmentStart, SegmentSummary},
    segment::Segment,
    segment_directory::{LogDirectory, SegmentFile},
    write_ahead_file::{IndexedSegment, SPARE_SEGMENTS_MAX, SegmentIndex},
};
use crate::StorageError;
use std::sync::Arc;

/// The log file of an older format.
const OLD_FILE: &str = "log.redb";

pub(super) struct Recovered {
    pub(super) metadata: LogMetadata,
    pub(super) index: SegmentIndex,
    /// Where the next frame begins in the last segment.
    pub(super) offset: u64,
    pub(super) spare: Vec<SegmentFile>,
}

/// A file with a valid first frame.
struct StartedSegment {
    segment: Segment,
    begin: SegmentStart,
}

/// Reads the first frame of every segment and all of the last segment. Makes the last write durable, because the
/// process may have been killed before its sync. Creates an empty log if there are no segments.
///
/// # Errors
/// Damage, another format, or disk errors.
pub(super) fn recover(dir: &LogDirectory) -> Result<Recovered, StorageError> {
    if dir.has(OLD_FILE)? {
        return Err(frame_format::format_error(OLD_FILE, "namingo log 2"));
    }

    let mut started = Vec::new();
    let mut others = Vec::new();
    for slot in dir.segment_files()? {
        match first_frame(&slot)? {
            Some((number, begin)) => {
                started.push(StartedSegment { segment: Segment::new(slot, number), begin });
            }
            None => others.push(slot),
        }
    }

    // Files are reused, so their names don't give the order of the segments.
    started.sort_by_key(|found| found.segment.number);
    if let Some([a, b]) = started.array_windows().find(|[a, b]| a.segment.number == b.segment.number) {
        let number = a.segment.number;
        let a = &a.segment.file.name;
        let b = &b.segment.file.name;
        return Err(StorageError::corrupt(format!(
            "the log files {a} and {b} are both segment {number}: one is a copy, so remove it"
        )));
    }

    let last = started.pop();
    let number = last.as_ref().map_or(0, |last| last.segment.number);
    for slot in &others {
        // if a new segment was never acknowledged, nothing valid follows its lost beginning
        if let Some(location) = frame_format::find(slot, number, 0)? {
            let text = format!(
                "the beginning of {} is lost, but there is valid data at byte {}",
                slot.name, location.offset
            );
            return Err(damaged(&text));
        }
    }

    match last {
        None => create_empty(dir, others),
        Some(last) => resume(dir, started, last, others),
    }
}

fn damaged(what: &str) -> StorageError {
    StorageError::corrupt(format!("the log is damaged: {what}; replace this node"))
}

fn missing(number: u64) -> StorageError {
    damaged(&format!("segment {number} is missing or its beginning is lost"))
}

/// A segment's number and its first operation.
fn first_frame(slot: &SegmentFile) -> Result<Option<(u64, SegmentStart)>, StorageError> {
    let Some(number) = frame_format::segment_number(slot)? else { return Ok(None) };
    let frame = frame_format::read(slot, FrameLocation { segment: number, offset: 0 })?;
    Ok(frame.and_then(|frame| frame.begin().cloned()).map(|begin| (number, begin)))
}

/// Creates an empty log.
fn create_empty(dir: &LogDirectory, mut spare: Vec<SegmentFile>) -> Result<Recovered, StorageError> {
    if let Some(end) = dir.durable_end() {
        if !spare.is_empty() {
            return Err(missing(end.segment));
        }
        // All files of the log were removed. The new log's incarnation shows that.
        dir.remove_durable_end()?;
    }

    let slot = match spare.pop() {
        Some(slot) => slot,
        None => dir.create_file()?,
    };
    let segment = Segment::new(slot, 1);
    let ops = [Op::SegmentStart(SegmentStart { previous: None, metadata: LogMetadata::default() })];
    let mut bytes = Vec::new();
    let location = FrameLocation { segment: segment.number, offset: 0 };
    frame_format::write(&mut bytes, location, &ops, [].into_iter());
    let offset = bytes.len() as u64;
    dir.write_and_sync(&segment.file, 0, &mut bytes)?;
    dir.sync_dir()?;
    let mut index = SegmentIndex::new(Arc::new(segment));
    index.apply(&ops, &[]);
    Ok(Recovered { metadata: LogMetadata::default(), index, offset, spare })
}

/// Opens a log whose last segment is known.
fn resume(
    dir: &LogDirectory,
    mut started: Vec<StartedSegment>,
    last: StartedSegment,
    mut spare: Vec<SegmentFile>,
) -> Result<Recovered, StorageError> {
    let StartedSegment { segment, begin } = last;
    let mut number = segment.number;
    let mut previous = begin.previous;
    let (metadata, mut index, offset) = replay(dir, segment)?;
    dir.sync_dir()?;

    // the full segments before it, newest first; each one is described by the segment after it
    let mut cut = index.positions.first_replaced();
    while let Some(SegmentSummary { bytes, low, end, cut: cut_there }) = previous {
        number -= 1;
        let Some(found) = started.pop_if(|found| found.segment.number == number) else {
            // A missing segment is harmless only if all its entries were purged or truncated.
            if end.min(cut) > metadata.keep_from() {
                return Err(missing(number));
            }
            break;
        };

        let mut indexed = IndexedSegment { segment: Arc::new(found.segment), live: low..end, bytes };
        indexed.truncate_from(cut);
        if number + 1 == index.current().segment.number {
            // a power failure may have prevented this write
            dir.mark_full(&indexed.segment, bytes)?;
        }
        index.segments.push_front(indexed);
        cut = cut.min(cut_there);
        previous = found.begin.previous;
    }

    spare.extend(started.into_iter().map(|found| found.segment.file));
    for slot in spare.drain(SPARE_SEGMENTS_MAX.min(spare.len())..) {
        dir.remove(&slot.name)?;
    }
    Ok(Recovered { metadata, index, offset, spare })
}

/// Reads the last segment. Returns its metadata, its index and its end. Rewrites the last frame: if its sync failed
/// or never happened, syncing again may not be enough.
fn replay(dir: &LogDirectory, segment: Segment) -> Result<(LogMetadata, SegmentIndex, u64), StorageError> {
    let segment = Arc::new(segment);
    let mut index = SegmentIndex::new(segment.clone());
    let mut metadata = LogMetadata::default();
    let mut last_frame = 0;
    let mut offset = 0;
    for frame in segment.frames() {
        let Frame { ops, entry_offsets, end } = frame?;
        if ops.contains(&Op::Full) {
            return Err(missing(segment.number + 1));
        }
        ops.iter().for_each(|op| metadata.apply(op));
        index.apply(&ops, &entry_offsets);
        (last_frame, offset) = (offset, end);
    }
    let slot = &segment.file;
    if frame_format::find(slot, segment.number, offset)?.is_some() {
        return Err(segment.damaged(offset));
    }
    let end = FrameLocation { segment: segment.number, offset };
    if dir.durable_end().is_some_and(|durable| end < durable) {
        return Err(segment.damaged(offset));
    }

    let mut bytes = vec![0; (offset - last_frame) as usize];
    slot.read(last_frame, &mut bytes)?;
    dir.write_and_sync(slot, last_frame, &mut bytes)?;
    Ok((metadata, index, offset))
}
