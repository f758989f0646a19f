//! Frames: each write adds one frame to a segment of the log.
//!
//! A frame has a header, operations, and the entries that they append. Each entry's header has a checksum of the entry.
//! The frame's checksum covers the rest. So every byte is hashed once, and an entry can be checked on its own.
//!
//! A frame contains its segment number and offset, so that leftovers from an earlier use of the file are never mistaken
//! for current frames. Frames never share a sector.

use super::{LogMetaKey, segment_directory::SegmentFile};
use crate::{StorageError, codec};
use serde::{Deserialize, Serialize};
use siphasher::sip::SipHasher13;
use std::{collections::BTreeMap, hash::Hasher, sync::Arc};

/// Disks write a sector completely or not at all.
const SECTOR: u64 = 512;
/// The version of the layout. Every header has it.
const FORMAT: u32 = 3;
/// Checksum, segment, offset, format, length of the operations, length of the entries.
const HEADER: usize = 8 + 8 + 8 + 4 + 4 + 4;
/// Index, checksum and length before every entry.
const ITEM_HEADER: usize = 8 + 8 + 4;
/// Fixed: it only makes these checksums differ from other hashes.
const KEY: [u8; 16] = *b"registry log, v3";

/// Where a frame is: its segment's number, and the offset in bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct FrameLocation {
    pub(super) segment: u64,
    pub(super) offset: u64,
}

/// A change to the log, as stored.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) enum Op {
    /// The first operation of every segment, and nowhere else. A segment without it is empty, because it is written
    /// together with the rest of its frame.
    SegmentStart(SegmentStart),
    /// The entries follow after the operations, in order.
    Append {
        first: u64,
        count: u64,
    },
    Truncate {
        last: Option<u64>,
    },
    Purge {
        upto: u64,
        id: Arc<[u8]>,
    },
    Meta {
        key: LogMetaKey,
        value: Arc<[u8]>,
    },
    /// Marks the end of a full segment. It is written once the next segment is durable, and proves that there must be
    /// one.
    Full,
}

/// What a segment must know of earlier ones, so that those can be deleted.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct SegmentStart {
    pub(super) previous: Option<SegmentSummary>,
    pub(super) metadata: LogMetadata,
}

/// The content of the previous segment when it was full.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(super) struct SegmentSummary {
    /// Offset of the end of its last frame.
    pub(super) bytes: u64,
    /// Index of its first entry.
    pub(super) low: u64,
    /// Index after its last entry.
    pub(super) end: u64,
    /// Entries of earlier segments from this index on are replaced or removed.
    pub(super) cut: u64,
}

/// What the log stores besides entries.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct LogMetadata {
    pub(super) purged: Option<(u64, Arc<[u8]>)>,
    pub(super) meta: BTreeMap<LogMetaKey, Arc<[u8]>>,
}

impl LogMetadata {
    pub(super) fn keep_from(&self) -> u64 {
        self.purged.as_ref().map_or(0, |(upto, _)| upto + 1)
    }

    pub(super) fn apply(&mut self, op: &Op) {
        match op {
            Op::Purge { upto, id } if self.keep_from() <= *upto => self.purged = Some((*upto, id.clone())),
            Op::Meta { key, value } => drop(self.meta.insert(*key, value.clone())),
            Op::SegmentStart(begin) => *self = begin.metadata.clone(),
            Op::Append { .. } | Op::Truncate { .. } | Op::Purge { .. } | Op::Full => {}
        }
    }
}

/// A valid frame that was read.
pub(super) struct Frame {
    pub(super) ops: Vec<Op>,
    /// The offset of each appended entry in the segment.
    pub(super) entry_offsets: Vec<u64>,
    /// Where the next frame begins.
    pub(super) end: u64,
}

impl Frame {
    pub(super) fn begin(&self) -> Option<&SegmentStart> {
        match self.ops.first() {
            Some(Op::SegmentStart(begin)) => Some(begin),
            _ => None,
        }
    }
}

/// Writes the frame for `location` to an empty buffer. Returns the offsets of its entries.
pub(super) fn write<'e>(
    out: &mut Vec<u8>,
    location: FrameLocation,
    ops: &[Op],
    entries: impl Iterator<Item = (u64, &'e [u8])>,
) -> Vec<u64> {
    let ops = codec::encode(ops);
    out.resize(HEADER, 0);
    out.extend_from_slice(&ops);
    let items_from = out.len();
    let mut entry_offsets = Vec::new();
    let mut sum = SipHasher13::new_with_key(&KEY);
    for (index, bytes) in entries {
        entry_offsets.push(location.offset + out.len() as u64);
        let header = item_header(index, bytes);
        sum.write(&header);
        out.extend_from_slice(&header);
        out.extend_from_slice(bytes);
    }
    let header = FrameHeader { location, format: FORMAT, ops: ops.len(), items: out.len() - items_from };
    out[..HEADER].copy_from_slice(&header.encode(checksum(&header, &ops, sum.finish())));
    out.resize(align(out.len() as u64, SECTOR) as usize, 0);
    entry_offsets
}

/// Rounds `n` up to a multiple of `to`.
pub(super) fn align(n: u64, to: u64) -> u64 {
    n.div_ceil(to) * to
}

/// Reads the frame at `location`. Returns `None` if there is no valid one.
pub(super) fn read(slot: &SegmentFile, location: FrameLocation) -> Result<Option<Frame>, StorageError> {
    let size = slot.size();
    let mut bytes = [0; HEADER];
    if location.offset + HEADER as u64 > size {
        return Ok(None);
    }
    slot.read(location.offset, &mut bytes)?;
    let (check, header) = FrameHeader::decode(&bytes);
    let bytes = (header.ops + header.items) as u64;
    let body_from = location.offset + HEADER as u64;

    // Earlier versions reused files without wiping them, so a frame with a valid checksum may be left from an earlier segment.
    if header.location != location || bytes > size - body_from {
        return Ok(None);
    }

    let mut body = vec![0; bytes as usize];
    slot.read(body_from, &mut body)?;
    let (ops, items) = body.split_at(header.ops);
    let Some((entry_offsets, sum)) = verify_items(items, body_from + ops.len() as u64) else {
        return Ok(None);
    };
    if checksum(&header, ops, sum) != check {
        return Ok(None);
    }

    // The checksum comes first, so that a torn write is not reported as another format.
    if header.format != FORMAT {
        return Err(format_error(
            &format!("the log file {}", slot.name),
            &format!("namingo log {}", header.format),
        ));
    }
    let end = location.offset + align((HEADER + body.len()) as u64, SECTOR);
    if end > size {
        return Ok(None);
    }

    let ops = codec::decode(ops).map_err(|reason| {
        StorageError::corrupt(format!(
            "the log file {} has valid data at byte {} that this version can't read ({reason}): use the \
             version that wrote it",
            slot.name, location.offset
        ))
    })?;
    Ok(Some(Frame { ops, entry_offsets, end }))
}

/// The error for a file of another version.
pub(super) fn format_error(file: &str, found: &str) -> StorageError {
    let expected = format!("namingo log {FORMAT}");
    StorageError::Format { file: file.to_owned(), found: found.to_owned(), expected }
}

/// The segment number in a file's first header, which may be invalid.
pub(super) fn segment_number(slot: &SegmentFile) -> Result<Option<u64>, StorageError> {
    if slot.size() < HEADER as u64 {
        return Ok(None);
    }
    let mut bytes = [0; HEADER];
    slot.read(0, &mut bytes)?;
    Ok(Some(FrameHeader::decode(&bytes).1.location.segment))
}

/// Finds a valid frame at or after `from` that belongs to segment `number` or a later one.
pub(super) fn find(
    slot: &SegmentFile,
    number: u64,
    from: u64,
) -> Result<Option<FrameLocation>, StorageError> {
    const CHUNK_BYTES: u64 = 64 << 10;
    let end = slot.size() / SECTOR * SECTOR;
    let mut chunk = Vec::new();
    for chunk_from in (from..end).step_by(CHUNK_BYTES as usize) {
        chunk.resize(CHUNK_BYTES.min(end - chunk_from) as usize, 0);
        slot.read(chunk_from, &mut chunk)?;
        for (offset, sector) in (chunk_from..).step_by(SECTOR as usize).zip(chunk.chunks(SECTOR as usize)) {
            let Some(bytes) = sector.first_chunk::<HEADER>() else { continue };
            let location = FrameHeader::decode(bytes).1.location;
            if location.offset == offset && location.segment >= number && read(slot, location)?.is_some() {
                return Ok(Some(location));
            }
        }
    }
    Ok(None)
}

/// Reads the entry whose header is at `at`. Returns `None` if it is invalid or has another index.
pub(super) fn read_entry(slot: &SegmentFile, at: u64, index: u64) -> Result<Option<Arc<[u8]>>, StorageError> {
    let mut header = [0; ITEM_HEADER];
    slot.read(at, &mut header)?;
    let len = u64::from(u32::from_le_bytes(array(&header[16..])));
    if len > slot.size().saturating_sub(at + ITEM_HEADER as u64) {
        return Ok(None);
    }
    let mut bytes = vec![0; len as usize];
    slot.read(at + ITEM_HEADER as u64, &mut bytes)?;
    Ok((item_header(index, &bytes) == header).then(|| bytes.into()))
}

struct FrameHeader {
    location: FrameLocation,
    format: u32,
    ops: usize,
    items: usize,
}

impl FrameHeader {
    fn encode(&self, check: u64) -> [u8; HEADER] {
        let mut out = [0; HEADER];
        out[..8].copy_from_slice(&check.to_le_bytes());
        out[8..16].copy_from_slice(&self.location.segment.to_le_bytes());
        out[16..24].copy_from_slice(&self.location.offset.to_le_bytes());
        out[24..28].copy_from_slice(&self.format.to_le_bytes());
        out[28..32].copy_from_slice(&(self.ops as u32).to_le_bytes());
        out[32..].copy_from_slice(&(self.items as u32).to_le_bytes());
        out
    }

    fn decode(b: &[u8; HEADER]) -> (u64, FrameHeader) {
        let long = |from: usize| u64::from_le_bytes(array(&b[from..]));
        let short = |from: usize| u32::from_le_bytes(array(&b[from..]));
        let location = FrameLocation { segment: long(8), offset: long(16) };
        let ops = short(28) as usize;
        let items = short(32) as usize;
        (long(0), FrameHeader { location, format: short(24), ops, items })
    }
}

/// The first `N` bytes of a slice that is long enough.
fn array<const N: usize>(b: &[u8]) -> [u8; N] {
    let mut out = [0; N];
    out.copy_from_slice(&b[..N]);
    out
}

fn item_header(index: u64, bytes: &[u8]) -> [u8; ITEM_HEADER] {
    let mut h = SipHasher13::new_with_key(&KEY);
    h.write_u64(index);
    h.write(bytes);
    let mut out = [0; ITEM_HEADER];
    out[..8].copy_from_slice(&index.to_le_bytes());
    out[8..16].copy_from_slice(&h.finish().to_le_bytes());
    out[16..].copy_from_slice(&(bytes.len() as u32).to_le_bytes());
    out
}

/// `items` is the checksum of the entries' headers.
fn checksum(header: &FrameHeader, ops: &[u8], items: u64) -> u64 {
    let mut h = SipHasher13::new_with_key(&KEY);
    h.write(&header.encode(items));
    h.write(ops);
    h.finish()
}

/// The offsets of the entries and the checksum of their headers; `None` if any entry is invalid.
fn verify_items(mut rest: &[u8], mut at: u64) -> Option<(Vec<u64>, u64)> {
    let mut places = Vec::new();
    let mut sum = SipHasher13::new_with_key(&KEY);
    while !rest.is_empty() {
        let header = rest.first_chunk::<ITEM_HEADER>()?;
        let index = u64::from_le_bytes(array(header));
        let len = u32::from_le_bytes(array(&header[16..])) as usize;
        let bytes = rest.get(ITEM_HEADER..ITEM_HEADER + len)?;
        if item_header(index, bytes) != *header {
            return None;
        }
        sum.write(header);
        places.push(at);
        at += (ITEM_HEADER + len) as u64;
        rest = &rest[ITEM_HEADER + len..];
    }
    Some((places, sum.finish()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        Disk, SimDisk,
        log::{LogOptions, segment_directory::LogDirectory},
    };

    /// The error for a valid frame with this format and these operations.
    fn error_text(format: u32, ops: &[u8]) -> String {
        let location = FrameLocation { segment: 1, offset: 0 };
        let header = FrameHeader { location, format, ops: ops.len(), items: 0 };
        let check = checksum(&header, ops, SipHasher13::new_with_key(&KEY).finish());
        let mut bytes = header.encode(check).to_vec();
        bytes.extend_from_slice(ops);
        bytes.resize(SECTOR as usize, 0);
        let disk = SimDisk::new();
        disk.open("log-007").unwrap().write(0, &bytes).unwrap();
        let dir = LogDirectory::new(Arc::new(disk), &LogOptions::default());
        let slots = dir.segment_files().unwrap();
        read(&slots[0], location).map(drop).unwrap_err().to_string()
    }

    #[test]
    fn data_of_another_version_is_reported_with_its_file() {
        for (format, ops, expected) in [
            (FORMAT + 1, &[0][..], "the log file log-007 has the format \"namingo log 4\""),
            (FORMAT, &[1, 99], "the log file log-007 has valid data at byte 0 that this version can't read"),
        ] {
            let error_message = error_text(format, ops);
            assert!(error_message.contains(expected), "{error_message}");
            assert!(error_message.contains("use the version that wrote it"), "{error_message}");
        }
    }
}
