//! Splits lines into cells (RFC 4180). It refuses quotes that don't match. The crate `csv` doesn't: after one unclosed
//! quote, it silently swallows the rows that follow.

use crate::{
    Error, ROW_BYTES_MAX, TableSource,
    expected_columns::is_comment,
    line_reader::{Line, Lines},
};
use decoding::Encoding;

const QUOTING: &str = "put quotes around the whole value, and double those inside it";
/// A row with more cells has to grow its lists.
const USUAL_CELLS: usize = 16;

/// The cells of a row, as they are written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CsvRecord {
    /// The line on which it begins.
    pub line: u64,
    pub cells: Vec<String>,
    pub(crate) quoted: Vec<bool>,
}

/// Reads a file with a known separator. It has no header, nothing is trimmed, and only empty lines are skipped.
pub struct CsvRecords<'a> {
    lines: Lines<'a>,
    pub(crate) separator: char,
    /// Spaces may stand around a quoted value.
    is_lenient: bool,
    pub(crate) skips_comments: bool,
    columns: Option<usize>,
    /// Line breaks inside the cells of a sheet, which don't count as rows.
    breaks: u64,
    has_ended: bool,
}

impl<'a> CsvRecords<'a> {
    /// An error means that the file can't be read, or is an archive or the like.
    pub fn new(
        source: TableSource<'a>,
        separator: char,
        encoding: Option<Encoding>,
    ) -> Result<CsvRecords<'a>, Error> {
        Ok(CsvRecords { is_lenient: false, ..CsvRecords::lenient(source.text_lines(encoding)?, separator) })
    }

    pub(crate) fn lenient(lines: Lines<'a>, separator: char) -> CsvRecords<'a> {
        let is_lenient = true;
        let skips_comments = false;
        let has_ended = false;
        CsvRecords { lines, separator, is_lenient, skips_comments, columns: None, breaks: 0, has_ended }
    }

    /// Knowing how many cells a row has, the reader also refuses a stray quote that a later one closes.
    pub fn columns(self, count: usize) -> CsvRecords<'a> {
        CsvRecords { columns: Some(count), ..self }
    }

    fn read(&mut self) -> Result<Option<CsvRecord>, Error> {
        let line = loop {
            let Some(line) = self.lines.next().transpose()? else { return Ok(None) };
            let is_skipped = line.text.is_empty() || self.skips_comments && is_comment(&line.text);
            if !is_skipped {
                break line;
            }
        };
        let first = line.number - self.breaks;
        let mut last = line.number;
        let start = line.number;
        let lines = &mut self.lines;
        let mut more = || Ok(lines.next().transpose()?.inspect(|line| last = line.number));
        let record = CsvRecord { line: first, ..split(line, self.separator, self.is_lenient, &mut more)? };
        if self.lines.is_sheet {
            self.breaks += last - start;
        } else if let Some(columns) = self.columns {
            record.check_quotes(self.separator, columns)?;
        }
        Ok(Some(record))
    }
}

impl Iterator for CsvRecords<'_> {
    type Item = Result<CsvRecord, Error>;

    fn next(&mut self) -> Option<Result<CsvRecord, Error>> {
        if self.has_ended {
            return None;
        }
        let record = self.read();
        self.has_ended = record.as_ref().is_err_and(|error| error.is_fatal);
        record.transpose()
    }
}

/// The cells of one line, if its quotes match.
pub fn split_line(text: &str, separator: char) -> Option<Vec<String>> {
    let line = Line { number: 0, text: text.to_owned(), ending: "" };
    split(line, separator, true, &mut || Ok(None)).ok().map(|record| record.cells)
}

/// The record that begins on `line`. `more` gives the next line, for a value with a line break.
fn split(
    mut line: Line,
    separator: char,
    is_lenient: bool,
    more: &mut dyn FnMut() -> Result<Option<Line>, Error>,
) -> Result<CsvRecord, Error> {
    let mut record = CsvRecord {
        line: line.number,
        cells: Vec::with_capacity(USUAL_CELLS),
        quoted: Vec::with_capacity(USUAL_CELLS),
    };
    let padding = |text: &str| {
        text.len() - text.trim_start_matches(|c| is_lenient && c != separator && is_padding(c)).len()
    };

    let mut at = 0;
    let mut bytes = line.text.len();
    loop {
        let start = at + padding(&line.text[at..]);
        let is_quoted = line.text[start..].starts_with('"');
        let mut cell = String::new();
        if is_quoted {
            let opened = line.number;
            let unclosed = || {
                let message = format!("the quote in this line is never closed: remove it, or {QUOTING}");
                Error::fatal(opened, message)
            };
            at = start + 1;
            while !unquote(&line.text, &mut at, &mut cell) {
                cell += line.ending;
                (line, at) = (more()?.ok_or_else(unclosed)?, 0);
                bytes += line.text.len() + 1;

                // Without a limit, one stray quote would pull the rest of the file into memory.
                if bytes > ROW_BYTES_MAX {
                    return Err(unclosed());
                }
            }

            at += padding(&line.text[at..]);
            if at < line.text.len() && !line.text[at..].starts_with(separator) {
                let mismatch = Error::in_row(opened, format!("the quotes don't match: {QUOTING}"));

                // A mismatch on a later line is fatal, because it is no longer clear where the next row begins.
                return Err(if opened == line.number {
                    mismatch.with_row_text(&line.text)
                } else {
                    unclosed()
                });
            }
        } else {
            let end = line.text[at..].find(separator).map_or(line.text.len(), |length| at + length);
            cell = String::from(&line.text[at..end]);
            at = end;
        }

        record.cells.push(cell);
        record.quoted.push(is_quoted);
        if at == line.text.len() {
            return Ok(record);
        }
        at += separator.len_utf8();
    }
}

/// Copies a quoted value from `at` on. Returns whether its closing quote is in this line.
fn unquote(text: &str, at: &mut usize, cell: &mut String) -> bool {
    while let Some(length) = text[*at..].find('"') {
        cell.push_str(&text[*at..*at + length]);
        *at += length + 1;
        if !text[*at..].starts_with('"') {
            return true;
        }
        cell.push('"');
        *at += 1;
    }
    cell.push_str(&text[*at..]);
    false
}

/// Spaces, and what is invisible around a value: zero-width spaces, the byte order mark of a second file, and DOS's end mark.
pub(crate) fn is_padding(c: char) -> bool {
    c.is_whitespace() || matches!(c, '\u{200b}' | '\u{feff}' | '\x1a')
}

pub(crate) fn trim(text: &str) -> &str {
    // Each cell is trimmed several times, and few have padding.
    if let [first, .., last] = text.as_bytes()
        && first.is_ascii_graphic()
        && last.is_ascii_graphic()
    {
        return text;
    }
    text.trim_matches(is_padding)
}

pub(crate) fn has_line_break(cell: &str) -> bool {
    cell.bytes().any(|byte| matches!(byte, b'\n' | b'\r'))
}

impl CsvRecord {
    /// Adds its cells to an error about it.
    pub(crate) fn refused(&self, error: Error) -> Error {
        error.with_row_text(&self.cells.join(" "))
    }

    /// Refuses a value with line breaks whose lines, read without its quotes, would be rows of `columns` cells or more.
    pub(crate) fn check_quotes(&self, separator: char, columns: usize) -> Result<(), Error> {
        let mut line = self.line;
        for (before, cell) in self.cells.iter().enumerate().filter(|(_, cell)| has_line_break(cell)) {
            let cell = cell.replace("\r\n", "\n");
            let separators: Vec<_> =
                cell.split(['\n', '\r']).map(|part| part.matches(separator).count()).collect();
            let last = line + separators.len() as u64 - 1;
            if before + separators[0] + 1 >= columns && separators[1..].iter().any(|count| *count >= before) {
                let message = format!(
                    "the quote in this line is not closed until line {last}, so the rows up to there would become one \
                     value: remove the quote or the line breaks, or {QUOTING}"
                );
                return Err(Error::in_row(line, message));
            }
            line = last;
        }
        Ok(())
    }
}
