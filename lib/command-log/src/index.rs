//! The index of a file says which period each block of its lines covers.
//!
//! Lines are in the order of the answers. A command can have arrived long before its neighbours, and a clock can jump, so
//! neither the names of the files nor a binary search would find it.
//!
//! `N.index` has a line of JSON for each block of `N.jsonl`. It is only a cache: what it lacks is read from the file.

use crate::{CommandRecord, partition::if_exists};
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, File},
    io::{self, BufRead, BufReader, Seek, SeekFrom},
    path::{Path, PathBuf},
};

/// A block ends with the line that reaches this size.
pub(crate) const BLOCK_BYTES: u64 = 256 << 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Block {
    /// Offsets in the file.
    pub start: u64,
    pub end: u64,
    pub first_arrival: i64,
    pub last_answer: i64,
    /// A bit for each registrar's number modulo 64.
    registrars: u64,
    pub has_refusal: bool,
    /// The CRC-32 of its bytes.
    checksum: u32,
    /// Whether a line was unreadable before it was indexed. Its time and its registrar are unknown.
    pub has_damaged_line: bool,
}

impl Block {
    pub fn empty_at(start: u64) -> Block {
        Block {
            start,
            end: start,
            first_arrival: i64::MAX,
            last_answer: i64::MIN,
            registrars: 0,
            has_refusal: false,
            checksum: 0,
            has_damaged_line: false,
        }
    }

    pub fn bytes(&self) -> u64 {
        self.end - self.start
    }

    pub fn add_line(&mut self, line: &[u8]) {
        let mut hasher = crc32fast::Hasher::new_with_initial(self.checksum);
        hasher.update(line);
        self.checksum = hasher.finalize();
        self.end += line.len() as u64;
    }

    /// Whether these are the bytes that were indexed.
    pub fn is_intact(&self, bytes: &[u8]) -> bool {
        crc32fast::hash(bytes) == self.checksum
    }

    /// Notes the record of a line.
    pub fn include(&mut self, record: &CommandRecord) {
        self.first_arrival = self.first_arrival.min(record.arrived());
        self.last_answer = self.last_answer.max(record.at);
        self.registrars |= 1 << (record.registrar % 64);
        self.has_refusal |= record.is_refused();
    }

    pub fn may_have(&self, registrar: u64) -> bool {
        self.registrars & (1 << (registrar % 64)) != 0
    }

    pub fn to_line(self) -> io::Result<String> {
        Ok(serde_json::to_string(&self)? + "\n")
    }
}

pub(crate) struct Index {
    pub blocks: Vec<Block>,
    /// How much of the file had to be read, because the stored index doesn't cover it.
    pub scanned_bytes: u64,
    pub stored_bytes: u64,
}

pub(crate) fn path_of(file: &Path) -> PathBuf {
    file.with_extension("index")
}

/// The blocks of a whole file.
pub(crate) fn load(file: &Path) -> io::Result<Index> {
    let stored = fs::read(path_of(file)).unwrap_or_default();
    let length = fs::metadata(file)?.len();

    // After a power loss, either file can be shorter than the other expects.
    let mut blocks = Vec::new();
    let mut end = 0;
    for block in serde_json::Deserializer::from_slice(&stored).into_iter::<Block>().map_while(Result::ok) {
        if block.start != end || !(end..=length).contains(&block.end) {
            break;
        }
        end = block.end;
        blocks.push(block);
    }

    if end < length {
        blocks.extend(scan(file, end)?);
    }
    Ok(Index { blocks, scanned_bytes: length - end, stored_bytes: stored.len() as u64 })
}

fn scan(file: &Path, start: u64) -> io::Result<Vec<Block>> {
    let mut reader = BufReader::new(File::open(file)?);
    reader.seek(SeekFrom::Start(start))?;

    let mut blocks = Vec::new();
    let mut block = Block::empty_at(start);
    let mut line = Vec::new();
    while reader.read_until(b'\n', &mut line)? > 0 {
        if block.bytes() >= BLOCK_BYTES {
            blocks.push(block);
            block = Block::empty_at(block.end);
        }
        match serde_json::from_slice::<CommandRecord>(&line) {
            Ok(record) => block.include(&record),
            Err(_) => block.has_damaged_line |= line.ends_with(b"\n"),
        }
        block.add_line(&line);

        // The writer may be in the middle of this line, and its rest would look damaged.
        if !line.ends_with(b"\n") {
            break;
        }
        line.clear();
    }
    blocks.push(block);
    Ok(blocks)
}

/// Stores the whole indexes of files that no longer grow: those of earlier processes and versions.
pub(crate) fn complete_all(files: &[PathBuf]) {
    // The oldest come last, because the writer may be about to delete them.
    for file in files.iter().rev() {
        if let Err(reason) = if_exists(complete(file)) {
            tracing::warn!(%reason, file = %file.display(), "a file of the command log can't be indexed");
        }
    }
}

fn complete(file: &Path) -> io::Result<()> {
    let index = load(file)?;
    if index.scanned_bytes == 0 {
        return Ok(());
    }
    let text = index.blocks.into_iter().map(Block::to_line).collect::<io::Result<String>>()?;
    fs::write(path_of(file), text)
}
