//! Counts the lines and elements of files without parsing them.
//!
//! The census shares only the decoding with the readers, so it can't repeat their mistakes. It knows nothing of quotes,
//! separators or namespaces: a row that a reader swallows is still a line here.

use crate::{
    error::SourceError,
    input_file::{InputFile, for_each_chunk},
};
use calamine::{DataRef, Xlsx, XlsxError};
use decoding::Encoding;
use std::{collections::BTreeMap, path::Path};

/// How many different element names a deposit may have.
pub(crate) const NAMES_MAX: usize = 2000;
/// How many characters of a name tell it from others.
const NAME_MAX: usize = 64;

/// The lines of a file that have a letter or digit of ASCII, as every row of an object does.
#[derive(Debug, Default)]
pub(crate) struct LineCensus {
    bits: Vec<u64>,
}

impl LineCensus {
    pub fn from_file(path: &Path, encoding: Option<Encoding>) -> Result<LineCensus, SourceError> {
        LineCensus::from_input(&InputFile::on_disk(path), encoding)
    }

    pub fn from_input(input: &InputFile, encoding: Option<Encoding>) -> Result<LineCensus, SourceError> {
        let mut lines = LineCensus::default();
        let mut line = 1;
        let mut last = 0;
        for_each_byte(input, encoding, |byte| {
            match byte {
                b'\n' if last == b'\r' => {}
                b'\n' | b'\r' => line += 1,
                _ if byte.is_ascii_alphanumeric() => lines.add(line),
                _ => {}
            }
            last = byte;
        })?;
        Ok(lines)
    }

    /// The rows of a sheet that have a value.
    pub fn from_sheet(path: &Path, sheet: &str) -> Result<LineCensus, SourceError> {
        let count = || {
            let mut workbook: Xlsx<_> = calamine::open_workbook(path)?;
            let mut cells = workbook.worksheet_cells_reader(sheet)?;
            let mut lines = LineCensus::default();
            while let Some(cell) = cells.next_cell()? {
                let has_value = match cell.get_value() {
                    DataRef::Empty => false,
                    DataRef::String(text) => text.contains(char::is_alphanumeric),
                    DataRef::SharedString(text) => text.contains(char::is_alphanumeric),
                    _ => true,
                };
                if has_value {
                    lines.add(u64::from(cell.get_position().0) + 1);
                }
            }
            Ok::<_, XlsxError>(lines)
        };
        count().map_err(|cause| SourceError::in_file(path, cause))
    }

    fn add(&mut self, line: u64) {
        let word = (line / 64) as usize;
        if self.bits.len() <= word {
            self.bits.resize(word + 1, 0);
        }
        self.bits[word] |= 1 << (line % 64);
    }

    pub fn count(&self) -> u64 {
        self.bits.iter().map(|word| u64::from(word.count_ones())).sum()
    }

    /// Removes `span` lines from `first` on. Returns how many of them were there.
    pub fn take(&mut self, first: u64, span: u64) -> u64 {
        let mut taken = 0;
        for line in first..first + span {
            let Some(word) = self.bits.get_mut((line / 64) as usize) else { break };
            taken += (*word >> (line % 64)) & 1;
            *word &= !(1 << (line % 64));
        }
        taken
    }
}

/// How many lines a row with these cells takes.
pub(crate) fn line_span<'c>(cells: impl Iterator<Item = &'c str>) -> u64 {
    let breaks = |cell: &str| cell.matches(['\n', '\r']).count() - cell.matches("\r\n").count();
    1 + cells.filter(|cell| cell.contains(['\n', '\r'])).map(breaks).sum::<usize>() as u64
}

/// The census key for the elements of a name.
pub(crate) fn element_key(name: &str) -> String {
    let name: String = name.chars().filter(char::is_ascii_graphic).take(NAME_MAX).collect();
    format!("<{name}>")
}

/// The start tags of an XML file, by [`element_key`].
pub(crate) fn count_elements(input: &InputFile) -> Result<BTreeMap<String, u64>, SourceError> {
    enum State {
        Text,
        /// After `<`.
        Tag,
        /// In a comment, a CDATA section or a processing instruction, which ends like this.
        Until(&'static [u8]),
    }

    let mut state = State::Text;
    let mut name = String::new();
    let mut last = [0; 3];
    let mut counts = BTreeMap::<String, u64>::new();
    for_each_byte(input, None, |byte| {
        last = [last[1], last[2], byte];
        match (&state, byte) {
            (State::Text, b'<') => {
                name.clear();
                state = State::Tag;
            }
            (State::Text, _) => {}
            (State::Until(end), _) if last.ends_with(end) => state = State::Text,
            (State::Until(_), _) => {}
            (State::Tag, b'/') if name.is_empty() => state = State::Text,
            (State::Tag, b'?') if name.is_empty() => state = State::Until(b"?>"),

            // The window is reset so that the dashes that open a comment can't also close it.
            (State::Tag, b'-') if name == "!-" => (state, last) = (State::Until(b"-->"), [0; 3]),
            (State::Tag, b'[') if name == "!" => state = State::Until(b"]]>"),

            // The prefix is dropped because each file chooses its own namespace prefixes.
            (State::Tag, b':') => name.clear(),
            (State::Tag, b' ' | b'\t' | b'\r' | b'\n' | b'/' | b'>') => {
                // One name beyond the limit is stored, so that the check below can tell that it was exceeded.
                if let Some(count) = counts.get_mut(&name) {
                    *count += 1;
                } else if counts.len() <= NAMES_MAX {
                    counts.insert(name.clone(), 1);
                }
                state = State::Text;
            }
            (State::Tag, _) if byte.is_ascii_graphic() && name.len() < NAME_MAX => name.push(byte.into()),
            (State::Tag, _) => {}
        }
    })?;

    if counts.len() > NAMES_MAX {
        let message =
            format!("the file has more than {NAMES_MAX} different element names, so it is no deposit");
        return Err(SourceError::in_file(&input.path, message));
    }
    Ok(counts.into_iter().map(|(name, count)| (element_key(&name), count)).collect())
}

/// Gives `visit` the bytes of a file, in UTF-8.
fn for_each_byte(
    file: &InputFile,
    encoding: Option<Encoding>,
    mut visit: impl FnMut(u8),
) -> Result<(), SourceError> {
    let path = &file.path;
    let opened = file.open().map_err(SourceError::io(path))?;
    let input = decoding::reader(opened, encoding).map_err(|cause| SourceError::in_file(path, cause))?;
    for_each_chunk(input, |chunk| chunk.iter().copied().for_each(&mut visit)).map_err(SourceError::io(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_rows_that_no_reader_took() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, "a,\"open\r\nb,swallowed\r\n\r\n,,\rc,last").unwrap();
        let mut lines = LineCensus::from_file(file.path(), None).unwrap();
        assert_eq!(lines.count(), 3);
        assert_eq!((lines.take(1, 1), lines.take(1, 1), lines.take(3, 9)), (1, 0, 1));
        assert_eq!(lines.count(), 1);
    }
}
