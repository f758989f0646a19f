//! One file of the archived log: a line with the format, the entries with their lengths, and the SHA-256 of everything
//! before.

use super::LogFileName;
use crate::{BackupError, BackupLocation, checksum};
use bytes::Bytes;
use raft::LoggedEntry;
use registry::StampedRequest;
use storage::codec;

const FORMAT_LINE: &[u8] = b"namingo log 1\n";

/// What is wrong with a damaged file.
#[derive(Debug, thiserror::Error)]
enum DecodeError {
    #[error("it is truncated")]
    Truncated,
    #[error("it is truncated, or its content was changed")]
    ChecksumMismatch,
    #[error("it is of another format")]
    UnknownFormat,
    #[error(transparent)]
    Entry(#[from] storage::StorageError),
}

/// The content of a file with these entries.
pub(super) fn encode(entries: &[LoggedEntry]) -> Bytes {
    let mut bytes = FORMAT_LINE.to_vec();
    for (_, entry) in entries {
        let record = codec::encode_record(&entry.as_ref());
        // an entry came through the log, whose frames also have a length of four bytes
        bytes.extend_from_slice(&(record.len() as u32).to_le_bytes());
        bytes.extend_from_slice(&record);
    }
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

/// The entries in the content of a file.
pub(super) fn parse(
    location: &BackupLocation,
    name: LogFileName,
    bytes: &[u8],
) -> Result<Vec<LoggedEntry>, BackupError> {
    decode(bytes, name.first)
        .map_err(|reason| BackupError::damaged(&format!("{location}/{}", name.file()), reason))
}

fn decode(bytes: &[u8], first: u64) -> Result<Vec<LoggedEntry>, DecodeError> {
    let (content, hash) =
        bytes.split_at_checked(bytes.len().wrapping_sub(checksum::BYTES)).ok_or(DecodeError::Truncated)?;
    if checksum::sha256(content).as_ref() != hash {
        return Err(DecodeError::ChecksumMismatch);
    }
    let mut rest = content.strip_prefix(FORMAT_LINE).ok_or(DecodeError::UnknownFormat)?;
    let mut found = Vec::new();
    while let Some((length, more)) = rest.split_first_chunk::<4>() {
        let (record, more) =
            more.split_at_checked(u32::from_le_bytes(*length) as usize).ok_or(DecodeError::Truncated)?;
        let entry: Option<StampedRequest> = codec::decode_record(record)?;
        found.push((first + found.len() as u64, entry));
        rest = more;
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn round_trips_and_detects_truncation_and_changes() {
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
