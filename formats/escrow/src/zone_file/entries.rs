//! Splits a zone file into entries: the words of a line, or of several lines that parentheses join.

use super::completeness::Completeness;
use crate::{
    error::{FileLocation, SourceError, display_name},
    list_input_files,
};
use decoding::{DecodeError, Encoding};
use registry::types::zone_syntax;
use spreadsheet::TableSource;
use std::{
    borrow::Cow,
    fs::File,
    io::{BufRead, BufReader, Cursor, Read},
    path::Path,
    sync::Arc,
};

/// The size of the largest file. Those who read one keep its records in memory.
const ZONE_FILE_MAX: u64 = 2 << 30;
/// The size of the longest entry.
const ENTRY_BYTES_MAX: u64 = 1 << 20;
/// The size of the largest file that has to be converted in memory.
const CONVERTED_BYTES_MAX: u64 = 256 << 20;

pub(super) struct Entry {
    pub location: FileLocation,
    /// An entry that begins with a blank belongs to the owner of the previous one.
    pub is_indented: bool,
    /// At least one. Quotes and escapes are still in them.
    pub words: Vec<String>,
}

pub(super) struct Entries<'a> {
    input: Box<dyn BufRead + 'a>,
    file: Arc<str>,
    encoding: Encoding,
    line: u64,
    buffer: Vec<u8>,
    pub completeness: Completeness,
}

#[derive(Debug, thiserror::Error)]
enum SplitError {
    #[error("the quote in this line is never closed")]
    OpenQuote,
    #[error("the parenthesis of this record is never closed")]
    OpenParenthesis,
    #[error("a parenthesis is closed that was never opened")]
    StrayParenthesis,
    #[error("this record is longer than {} MiB", ENTRY_BYTES_MAX >> 20)]
    TooLong,
}

impl<'a> Entries<'a> {
    pub fn new(input: impl BufRead + 'a, file: Arc<str>) -> Entries<'a> {
        Entries {
            input: Box::new(input),
            file,
            encoding: Encoding::UTF_8,
            line: 0,
            buffer: Vec::new(),
            completeness: Completeness::default(),
        }
    }

    pub fn open(path: &Path, encoding: Option<Encoding>) -> Result<Entries<'static>, SourceError> {
        if path.metadata().map_err(SourceError::io(path))?.len() > ZONE_FILE_MAX {
            let message = format!(
                "a zone file can have {} GiB: remove its RRSIG and NSEC records below the apex",
                ZONE_FILE_MAX >> 30
            );
            return Err(SourceError::in_file(path, message));
        }

        let mut file = BufReader::new(File::open(path).map_err(SourceError::io(path))?);
        let start = file.fill_buf().map_err(SourceError::io(path))?;
        if let Ok(Some(kind)) = TableSource::bytes(start).kind(encoding) {
            return Err(SourceError::in_file(path, format!("this is {kind}, not a zone file in text form")));
        }

        // Old Macs end lines with CR alone.
        let has_cr_alone = start.contains(&b'\r') && !start.contains(&b'\n');
        let input = decoding::reader(file, encoding).map_err(|cause| SourceError::in_file(path, cause))?;
        let encoding = input.get_ref().encoding;
        if !has_cr_alone {
            return Ok(Entries { encoding, ..Entries::new(input, display_name(path)) });
        }

        let mut bytes = Vec::new();
        input.take(CONVERTED_BYTES_MAX + 1).read_to_end(&mut bytes).map_err(SourceError::io(path))?;
        if bytes.len() as u64 > CONVERTED_BYTES_MAX {
            let name = list_input_files::file_name(path);
            return Err(SourceError::in_file(path, format!("save {name} with LF after each line")));
        }
        bytes.iter_mut().filter(|byte| **byte == b'\r').for_each(|byte| *byte = b'\n');
        Ok(Entries { encoding, ..Entries::new(Cursor::new(bytes), display_name(path)) })
    }

    /// Whether the file ends in the last line that was read.
    pub fn lacks_line_break(&self) -> bool {
        !self.buffer.ends_with(b"\n")
    }

    /// `None` at the end of the file.
    pub fn read(&mut self) -> Result<Option<Entry>, SourceError> {
        let location = FileLocation { file: self.file.clone(), line: 0 };
        let mut entry = Entry { location, is_indented: false, words: Vec::new() };
        let mut is_open = false;
        let mut size = 0;

        while is_open || entry.words.is_empty() {
            self.buffer.clear();
            let read = self.input.by_ref().take(ENTRY_BYTES_MAX + 1).read_until(b'\n', &mut self.buffer);
            let read = read.map_err(|cause| SourceError::at(&entry.location, cause))?;
            if read == 0 && is_open {
                return Err(SourceError::at(&entry.location, SplitError::OpenParenthesis));
            }
            if read == 0 {
                return Ok(None);
            }

            let text = String::from_utf8_lossy(&self.buffer);
            self.line += 1;
            if !is_open {
                entry.location.line = self.line;
                entry.is_indented = text.starts_with([' ', '\t']);
                size = 0;
            }

            size += read as u64;
            if size > ENTRY_BYTES_MAX {
                return Err(SourceError::at(&entry.location, SplitError::TooLong));
            }

            if text.starts_with(';') {
                self.completeness.see_comment(&text, &entry.location);
            }

            is_open = split(&text, is_open, &mut entry.words)
                .map_err(|error| SourceError::at(&entry.location, error))?;

            // Nothing reads a comment, so it may be in any encoding.
            if matches!(text, Cow::Owned(_)) && entry.words.iter().any(|word| word.contains('\u{fffd}')) {
                let error = DecodeError::Malformed { line: self.line, encoding: self.encoding };
                return Err(SourceError::at(&entry.location, error));
            }
        }
        Ok(Some(entry))
    }
}

/// Adds the words of a line. Returns whether a parenthesis is open at its end.
fn split(line: &str, mut is_open: bool, words: &mut Vec<String>) -> Result<bool, SplitError> {
    for word in zone_syntax::words(line) {
        match word.map_err(|_| SplitError::OpenQuote)? {
            // Otherwise a forgotten parenthesis would swallow the records that follow it.
            "(" if is_open => return Err(SplitError::OpenParenthesis),
            ")" if !is_open => return Err(SplitError::StrayParenthesis),
            "(" | ")" => is_open = !is_open,
            word => words.push(word.to_owned()),
        }
    }
    Ok(is_open)
}
