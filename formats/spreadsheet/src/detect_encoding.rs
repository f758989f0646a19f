//! Finds the encoding of a text file.

use crate::{Error, NoticeEffect, TableNotice};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use std::io::Read;

/// How much of a file tells its kind.
pub(crate) const START_BYTES: usize = 4096;
pub(crate) const CHUNK_BYTES: u64 = 64 << 10;
pub(crate) const REMEDY: &str = "save the file as \"CSV UTF-8\"";

/// The encoding that a byte order mark names, or that the zero bytes of UTF-16 show.
pub(crate) fn from_prefix(start: &[u8]) -> Option<&'static Encoding> {
    if let Some((encoding, _)) = Encoding::for_bom(start) {
        return Some(encoding);
    }
    let line_end = start.iter().skip(1).position(|byte| matches!(byte, b'\n' | b'\r'));
    if start[..line_end.map_or(start.len(), |at| at + 1)].iter().all(|byte| *byte >= b'\t') {
        return None;
    }

    // Latin characters have a zero in their high byte. Surrogates don't count, because some, such as the second one of
    // U+1F600, have it in the low byte.
    let is_high_byte = |high: usize| {
        let units = || start.chunks_exact(2).filter(|unit| !(0xD8..=0xDF).contains(&unit[high]));
        let zeros = |at: usize| units().filter(|unit| unit[at] == 0).count();
        zeros(high) > units().count() / 4 && zeros(1 - high) <= zeros(high) / 8
    };
    [(UTF_16LE, is_high_byte(1)), (UTF_16BE, is_high_byte(0))]
        .into_iter()
        .find_map(|(encoding, is_match)| is_match.then_some(encoding))
}

/// Reads a whole file to tell UTF-8 from Windows-1252. A mixture is an error, and so is text that can't be Western European.
pub(crate) fn by_content(mut input: impl Read) -> Result<(&'static Encoding, Option<TableNotice>), Error> {
    let mut seen = ByteStats::default();
    let mut buffer = Vec::new();
    loop {
        let is_last = input.by_ref().take(CHUNK_BYTES).read_to_end(&mut buffer)? == 0;
        // a character can lie across two chunks
        let unfinished = buffer.iter().rev().take(3).position(|byte| *byte >= 0xC0).filter(|_| !is_last);
        let end = buffer.len() - unfinished.map_or(0, |back| back + 1);
        seen.add(&buffer[..end]);
        buffer.drain(..end);
        if is_last || seen.is_refused() {
            break;
        }
    }

    let Some((line, byte)) = seen.first_invalid else { return Ok((UTF_8, None)) };
    if seen.is_refused() {
        return Err(Error::fatal(line, format!("this line is not in UTF-8: {REMEDY}")));
    }

    let byte = [byte];
    let (example, _) = WINDOWS_1252.decode_without_bom_handling(&byte);
    let message = format!(
        "the file is not in UTF-8 and was read as Windows-1252, which gives {example:?} here. If that is wrong, {REMEDY}"
    );
    Ok((WINDOWS_1252, Some(TableNotice::at(line, NoticeEffect::Assumed, message))))
}

#[derive(Default)]
struct ByteStats {
    line_ends: u64,
    last: u8,
    /// Its line, and the byte.
    first_invalid: Option<(u64, u8)>,
    has_utf8: bool,
    /// Invalid bytes in a row. Western words have few accents in a row, and other scripts have nothing else.
    run: usize,
    is_other_script: bool,
}

impl ByteStats {
    fn add(&mut self, bytes: &[u8]) {
        for chunk in bytes.utf8_chunks() {
            let valid = chunk.valid();
            let invalid = chunk.invalid();
            self.has_utf8 |= !valid.is_ascii();
            if self.first_invalid.is_none() {
                for byte in valid.bytes() {
                    self.line_ends += u64::from(byte == b'\r' || byte == b'\n' && self.last != b'\r');
                    self.last = byte;
                }
                self.first_invalid = invalid.first().map(|byte| (self.line_ends + 1, *byte));
            }
            self.run = invalid.len() + if valid.is_empty() { self.run } else { 0 };
            let is_unassigned = |byte: &u8| matches!(byte, 0x81 | 0x8D | 0x8F | 0x90 | 0x9D);
            self.is_other_script |= self.run >= 4 || invalid.iter().any(is_unassigned);
        }
    }

    fn is_refused(&self) -> bool {
        self.first_invalid.is_some() && (self.has_utf8 || self.is_other_script)
    }
}
