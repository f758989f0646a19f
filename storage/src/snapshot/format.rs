//! The format of a snapshot stream. A frame has a length (u32, little endian) and a payload, whose first byte is the
//! frame's kind. The first frame has the header. Then come blocks of rows in key order. The trailer has the number of
//! rows and a hash of everything before it. The transport is responsible for encryption.

use crate::{SnapshotError, StateHeader, StorageError, codec, state_file::Layout};
use serde::{Deserialize, Serialize};
use siphasher::sip128::{Hasher128, SipHasher13};
use std::{hash::Hasher, io};

/// The stream's format. Whoever changes it keeps reading the older one.
pub(crate) const FORMAT: &str = "namingo snapshot 1";

/// A block ends when it has this many bytes.
const BLOCK_BYTES: usize = 1 << 20;

/// The longest frame that a reader accepts: a block plus the largest value that can be decoded.
const FRAME_MAX: usize = BLOCK_BYTES + codec::DECODE_LIMIT + (1 << 16);

const HASH_KEY: [u8; 16] = *b"snapshot frames1";
const OPENING: u8 = b'O';
const BLOCK: u8 = b'B';
const CLOSING: u8 = b'C';

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct StreamHeader {
    pub(crate) format: String,
    pub(crate) header: StateHeader,
    /// Number and name of every table with rows, in the order of the numbers.
    pub(crate) tables: Vec<(u8, String)>,
    /// How the sender stores its rows. The receiver does the same.
    #[serde(with = "codec::Since::<3>")]
    pub(crate) layout: Layout,
    /// The rows are computed while they are sent. So the header has no digest, and no tables are listed.
    #[serde(with = "codec::Since::<10>")]
    pub(crate) is_derived: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct StreamTrailer {
    pub(crate) rows: u64,
    hash: u128,
    /// By how much the header's digest misses the rows.
    #[serde(with = "codec::Since::<5>")]
    pub(crate) digest_offset: u128,
}

/// Writes frames and hashes them.
pub(crate) struct StreamWriter<'w> {
    to: &'w mut dyn io::Write,
    hash: SipHasher13,
    rows: u64,
    block: Vec<u8>,
}

impl<'w> StreamWriter<'w> {
    pub(crate) fn open(
        to: &'w mut dyn io::Write,
        opening: &StreamHeader,
    ) -> Result<StreamWriter<'w>, SnapshotError> {
        let hash = SipHasher13::new_with_key(&HASH_KEY);
        let mut sink = StreamWriter { to, hash, rows: 0, block: Vec::new() };
        sink.frame(OPENING, &codec::encode_record(opening))?;
        Ok(sink)
    }

    pub(crate) fn row(&mut self, table: u8, key: &[u8], value: &[u8]) -> Result<(), SnapshotError> {
        if self.block.first() != Some(&table) || self.block.len() >= BLOCK_BYTES {
            self.end_block()?;
            self.block.push(table);
        }
        for part in [key, value] {
            let len =
                u32::try_from(part.len()).map_err(|_| StorageError::corrupt("a row of more than 4 GiB"))?;
            self.block.extend_from_slice(&len.to_le_bytes());
            self.block.extend_from_slice(part);
        }
        self.rows += 1;
        Ok(())
    }

    pub(crate) fn close(mut self, digest_offset: u128) -> Result<(), SnapshotError> {
        self.end_block()?;
        let closing = StreamTrailer { rows: self.rows, hash: self.hash.finish128().as_u128(), digest_offset };
        self.frame(CLOSING, &codec::encode_record(&closing))?;
        self.to.flush().map_err(SnapshotError::Stream)
    }

    fn end_block(&mut self) -> Result<(), SnapshotError> {
        if self.block.is_empty() {
            return Ok(());
        }
        let block = std::mem::take(&mut self.block);
        self.frame(BLOCK, &block)?;
        self.block = block;
        self.block.clear();
        Ok(())
    }

    fn frame(&mut self, kind: u8, payload: &[u8]) -> Result<(), SnapshotError> {
        let len = u32::try_from(payload.len() + 1)
            .map_err(|_| StorageError::corrupt("a frame of more than 4 GiB"))?;
        let mut head = [0; 5];
        head[..4].copy_from_slice(&len.to_le_bytes());
        head[4] = kind;
        self.hash.write(&head);
        self.hash.write(payload);
        let written = self.to.write_all(&head).and_then(|()| self.to.write_all(payload));
        written.map_err(SnapshotError::Stream)
    }
}

pub(crate) enum Frame {
    /// Rows of one table.
    Block(Vec<u8>),
    /// The end of the stream. Its hash was checked.
    StreamTrailer(StreamTrailer),
}

/// Reads frames and checks the hash.
pub(crate) struct StreamReader<'r> {
    from: &'r mut dyn io::Read,
    hash: SipHasher13,
}

impl<'r> StreamReader<'r> {
    pub(crate) fn open(
        from: &'r mut dyn io::Read,
    ) -> Result<(StreamReader<'r>, StreamHeader), SnapshotError> {
        let mut source = StreamReader { from, hash: SipHasher13::new_with_key(&HASH_KEY) };
        let payload = source.payload()?;
        let opening: StreamHeader = match payload.split_first() {
            Some((&OPENING, rest)) => codec::decode_record(rest).map_err(|e| refused(&e.to_string()))?,
            _ => return Err(refused("it does not begin with an opening frame")),
        };
        if opening.format != FORMAT {
            return Err(refused(&format!(
                "its format is \"{}\", this version reads \"{FORMAT}\"",
                opening.format
            )));
        }
        source.hash_frame(&payload);
        Ok((source, opening))
    }

    pub(crate) fn next(&mut self) -> Result<Frame, SnapshotError> {
        let mut payload = self.payload()?;
        match payload.first() {
            Some(&BLOCK) => {
                self.hash_frame(&payload);
                payload.remove(0);
                Ok(Frame::Block(payload))
            }
            Some(&CLOSING) => {
                let closing: StreamTrailer =
                    codec::decode_record(&payload[1..]).map_err(|e| refused(&e.to_string()))?;
                if closing.hash != self.hash.finish128().as_u128() {
                    return Err(refused("its hash does not match its content"));
                }
                Ok(Frame::StreamTrailer(closing))
            }
            _ => Err(refused("it contains a frame of an unknown kind")),
        }
    }

    fn payload(&mut self) -> Result<Vec<u8>, SnapshotError> {
        let mut len = [0; 4];
        self.from.read_exact(&mut len).map_err(SnapshotError::Stream)?;
        let len = u32::from_le_bytes(len) as usize;
        if len == 0 || len > FRAME_MAX {
            return Err(refused(&format!("it contains a frame of {len} bytes, the limit is {FRAME_MAX}")));
        }
        let mut payload = vec![0; len];
        self.from.read_exact(&mut payload).map_err(SnapshotError::Stream)?;
        Ok(payload)
    }

    fn hash_frame(&mut self, payload: &[u8]) {
        // a frame never exceeds FRAME_MAX, which fits in a u32
        self.hash.write(&(payload.len() as u32).to_le_bytes());
        self.hash.write(payload);
    }
}

/// The rows of a block: the table's number, and an iterator over keys and values.
pub(crate) fn rows(block: &[u8]) -> Result<(u8, BlockRows<'_>), SnapshotError> {
    let (table, rest) = block.split_first().ok_or_else(|| refused("it contains an empty block"))?;
    Ok((*table, BlockRows(rest)))
}

pub(crate) struct BlockRows<'a>(&'a [u8]);

impl<'a> BlockRows<'a> {
    fn part(&mut self) -> Option<&'a [u8]> {
        let (len, rest) = self.0.split_first_chunk::<4>()?;
        let (part, rest) = rest.split_at_checked(u32::from_le_bytes(*len) as usize)?;
        self.0 = rest;
        Some(part)
    }
}

impl<'a> Iterator for BlockRows<'a> {
    type Item = Result<(&'a [u8], &'a [u8]), SnapshotError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.0.is_empty() {
            return None;
        }
        let row = self.part().zip(self.part());
        if row.is_none() {
            self.0 = &[];
        }
        Some(row.ok_or_else(|| refused("it contains a block that ends inside a row")))
    }
}

pub(crate) fn refused(reason: &str) -> SnapshotError {
    SnapshotError::Refused(format!("the snapshot is refused: {reason}"))
}
