//! One file of the archived log: a line with the format, the entries with their lengths, and the SHA-256 of everything
//! before. A second line names the writer, except in a legacy file.

use super::LogFileName;
use crate::{BackupError, BackupLocation, HistoryPoint, checksum, history::Discontinuity};
use bytes::Bytes;
use raft::LoggedEntry;
use registry::StampedRequest;
use storage::codec;

const FORMAT_LINE: &[u8] = b"namingo log 2\n";
const LEGACY_FORMAT_LINE: &[u8] = b"namingo log 1\n";

pub(crate) struct LogFileContent {
    pub(crate) writer: String,
    pub(crate) entries: Vec<LoggedEntry>,
}

/// What is wrong with a damaged file.
#[derive(Debug, thiserror::Error)]
enum DecodeError {
    #[error("it is truncated")]
    Truncated,
    #[error("it is truncated, or its content was changed")]
    ChecksumMismatch,
    #[error("it is of another format")]
    UnknownFormat,
    #[error("its entries don't match its name")]
    WrongName,
    #[error(transparent)]
    Entry(#[from] storage::StorageError),
}

/// The content of a file with these entries.
pub(super) fn encode(name: LogFileName, writer: &str, entries: &[LoggedEntry]) -> Bytes {
    let mut bytes = match name.span {
        Some(_) => [FORMAT_LINE, writer.replace('\n', " ").as_bytes(), b"\n"].concat(),
        None => LEGACY_FORMAT_LINE.to_vec(),
    };
    for (_, entry) in entries {
        let record = codec::encode_record(&entry.as_ref());
        // an entry came through the log, whose frames also have a length of four bytes
        bytes.extend_from_slice(&(record.len() as u32).to_le_bytes());
        bytes.extend_from_slice(&record);
    }
    with_checksum(bytes)
}

fn with_checksum(mut bytes: Vec<u8>) -> Bytes {
    let hash = checksum::sha256(&bytes);
    bytes.extend_from_slice(hash.as_ref());
    bytes.into()
}

/// The entries of a file.
pub(super) async fn read(
    location: &BackupLocation,
    name: LogFileName,
) -> Result<Vec<LoggedEntry>, BackupError> {
    parse(location, name, &location.get(&name.file()).await?)
}

/// `None` if the file is damaged or missing.
pub(crate) async fn read_if_sound(
    location: &BackupLocation,
    name: LogFileName,
) -> Result<Option<LogFileContent>, BackupError> {
    match location.get(&name.file()).await {
        Err(BackupError::Damaged { .. }) => Ok(None),
        bytes => Ok(decode(&bytes?, name).ok()),
    }
}

/// For fuzzing: reads a text as each kind of name, and a content as if its checksum were right.
pub fn read_any_file(name: &str, content: &[u8]) {
    let _ = Discontinuity::parse(name);
    let _ = name.parse::<HistoryPoint>();
    if let Some(name) = LogFileName::parse(name) {
        drop(decode(&with_checksum(content.to_vec()), name));
    }
}

/// The entries in the content of a file.
pub(super) fn parse(
    location: &BackupLocation,
    name: LogFileName,
    bytes: &[u8],
) -> Result<Vec<LoggedEntry>, BackupError> {
    decode(bytes, name)
        .map(|content| content.entries)
        .map_err(|reason| BackupError::damaged(&format!("{location}/{}", name.file()), reason))
}

fn decode(bytes: &[u8], name: LogFileName) -> Result<LogFileContent, DecodeError> {
    let (content, hash) =
        bytes.split_at_checked(bytes.len().wrapping_sub(checksum::BYTES)).ok_or(DecodeError::Truncated)?;
    if checksum::sha256(content).as_ref() != hash {
        return Err(DecodeError::ChecksumMismatch);
    }

    let format_line = if name.span.is_some() { FORMAT_LINE } else { LEGACY_FORMAT_LINE };
    let mut rest = content.strip_prefix(format_line).ok_or(DecodeError::UnknownFormat)?;
    let mut writer = format!("node {}", name.node);
    if name.span.is_some() {
        let end = rest.iter().position(|byte| *byte == b'\n').ok_or(DecodeError::Truncated)?;
        writer = String::from_utf8_lossy(&rest[..end]).into_owned();
        rest = &rest[end + 1..];
    }

    let mut found = Vec::new();
    while let Some((length, more)) = rest.split_first_chunk::<4>() {
        let (record, more) =
            more.split_at_checked(u32::from_le_bytes(*length) as usize).ok_or(DecodeError::Truncated)?;
        let entry: Option<StampedRequest> = codec::decode_record(record)?;
        found.push((name.first.saturating_add(found.len() as u64), entry));
        rest = more;
    }

    if name.span.is_some_and(|span| span.start.after(&found) != span.end) {
        return Err(DecodeError::WrongName);
    }
    Ok(LogFileContent { writer, entries: found })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_trips_and_detects_truncation_and_changes() {
        let name = |first| LogFileName { first, span: None, node: 1 };
        let encode = |entries: &[LoggedEntry]| encode(name(7), "", entries);
        let decode = |bytes: &[u8], first| decode(bytes, name(first)).map(|content| content.entries);
        let shorter = encode(&[(7, None)]);
        let whole = encode(&[(7, None), (8, None)]);
        assert_eq!(decode(&shorter, 7).unwrap(), [(7, None)]);
        assert_eq!(decode(&whole, 7).unwrap(), [(7, None), (8, None)]);
        for end in 0..whole.len() {
            assert!(decode(&whole[..end], 7).is_err(), "cut at {end}");
            let mut changed = whole.to_vec();
            changed[end] ^= 1;
            assert!(decode(&changed, 7).is_err(), "changed at {end}");
        }
    }
}
