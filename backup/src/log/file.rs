//! One file of the archived log: a line with the format, the entries with their lengths, and the SHA-256 of everything
//! before.

use super::Name;
use crate::{BackupError, Place, digest};
use bytes::Bytes;
use raft::Logged;
use registry::Entry;
use storage::codec;

const HEAD: &[u8] = b"namingo log 1\n";

/// The content of a file with these entries.
pub(super) fn encode(entries: &[Logged]) -> Bytes {
    let mut bytes = HEAD.to_vec();
    for (_, entry) in entries {
        let record = codec::encode_record(&entry.as_ref());
        // an entry came through the log, whose frames also have a length of four octets
        bytes.extend_from_slice(&(record.len() as u32).to_le_bytes());
        bytes.extend_from_slice(&record);
    }
    let hash = digest::raw(&bytes);
    bytes.extend_from_slice(hash.as_ref());
    bytes.into()
}

/// The entries of a file.
pub(super) async fn read(place: &Place, name: Name) -> Result<Vec<Logged>, BackupError> {
    let octets = place.get(&name.file()).await?;
    entries(&octets, name.first).map_err(|why| BackupError::damaged(&format!("{place}/{}", name.file()), why))
}

fn entries(octets: &[u8], first: u64) -> Result<Vec<Logged>, String> {
    let cut = || "it was cut".to_owned();
    let (content, hash) =
        octets.split_at_checked(octets.len().wrapping_sub(digest::OCTETS)).ok_or_else(cut)?;
    if digest::of(content) != digest::hex(hash) {
        return Err("it was cut, or its content was changed".to_owned());
    }
    let mut rest = content.strip_prefix(HEAD).ok_or("it is of another format")?;
    let mut found = Vec::new();
    while let Some((length, more)) = rest.split_first_chunk::<4>() {
        let (record, more) = more.split_at_checked(u32::from_le_bytes(*length) as usize).ok_or_else(cut)?;
        let entry: Option<Entry> = codec::decode_record(record).map_err(|e| e.to_string())?;
        found.push((first + found.len() as u64, entry));
        rest = more;
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_reads_back_and_a_shorter_or_changed_one_does_not() {
        let shorter = encode(&[(7, None)]);
        let whole = encode(&[(7, None), (8, None)]);
        assert_eq!(entries(&shorter, 7).unwrap(), [(7, None)]);
        assert_eq!(entries(&whole, 7).unwrap(), [(7, None), (8, None)]);
        for end in 0..whole.len() {
            assert!(entries(&whole[..end], 7).is_err(), "cut at {end}");
            let mut changed = whole.to_vec();
            changed[end] ^= 1;
            assert!(entries(&changed, 7).is_err(), "changed at {end}");
        }
    }
}
