//! Writes CSV (RFC 4180) in which no free text is a formula.
//!
//! A spreadsheet runs a cell that begins with `=`, `+`, `-` or `@`, so such text gets an apostrophe in front. In a file from
//! elsewhere, an apostrophe is part of the value. Our exports therefore name the escaped cells of each row in a last column,
//! which also survives sorting and saving in a spreadsheet.

use crate::{
    expected_columns::{ESCAPED, is_null},
    parse_dates::is_digits,
    split_csv_cells::{is_padding, trim},
};
use std::{
    borrow::Cow,
    io::{self, Write},
};

/// A value to write.
#[derive(Clone, Copy, Debug)]
pub enum CsvCell<'t> {
    /// Text that somebody else chose.
    Text(&'t str),
    /// A value of a checked form, which may begin with a sign: a phone number, an amount, a date.
    Plain(&'t str),
}

impl<'t> CsvCell<'t> {
    /// For a column that holds amounts or text: a decimal number is plain.
    pub fn number_or_text(text: &'t str) -> CsvCell<'t> {
        let is_number = text.strip_prefix('-').unwrap_or(text).splitn(2, '.').all(is_digits);
        if is_number { CsvCell::Plain(text) } else { CsvCell::Text(text) }
    }

    fn text(self) -> &'t str {
        let (CsvCell::Text(text) | CsvCell::Plain(text)) = self;
        text
    }

    fn is_formula(self) -> bool {
        let CsvCell::Text(text) = self else { return false };
        text.starts_with(['\t', '\r'])
            || text.trim_start_matches(is_padding).starts_with(['=', '+', '-', '@'])
    }

    /// Whether the cell would be read as something else if an export didn't mark it.
    pub fn needs_escape(self) -> bool {
        let text = self.text();
        self.is_formula()
            || trim(text) != text
            || is_null(text)
            || text.starts_with('#')
            || text.contains(['\n', '\r'])
    }

    /// The cell as it stands in a report.
    pub fn to_csv(self) -> Cow<'t, str> {
        if self.is_formula() {
            quote(&format!("'{}", self.text())).into_owned().into()
        } else {
            quote(self.text())
        }
    }
}

/// Also quotes the other separators: a spreadsheet that splits at them could find a formula behind one.
pub(crate) fn quote(text: &str) -> Cow<'_, str> {
    match text.contains([',', ';', '\t', '"', '\n', '\r']) || trim(text) != text {
        true => format!("\"{}\"", text.replace('"', "\"\"")).into(),
        false => text.into(),
    }
}

/// Writes rows, with commas and LF.
#[derive(Debug)]
pub struct CsvWriter<W> {
    out: W,
    /// The columns of an export. A report has none.
    columns: Vec<String>,
}

impl<W: Write> CsvWriter<W> {
    /// For a file that [`TableReader`](crate::TableReader) reads back unchanged. It gets the last column `escaped`.
    pub fn export(out: W, header: &[&str]) -> io::Result<CsvWriter<W>> {
        let writer = CsvWriter::report(out, &[header, &[ESCAPED]].concat())?;
        Ok(CsvWriter { columns: header.iter().map(|name| (*name).to_owned()).collect(), ..writer })
    }

    /// For a file that the registry never reads back.
    pub fn report(out: W, header: &[&str]) -> io::Result<CsvWriter<W>> {
        let mut writer = CsvWriter { out, columns: Vec::new() };
        writer.row(header.iter().copied().map(CsvCell::Text))?;
        Ok(writer)
    }

    pub fn row<'t>(&mut self, cells: impl IntoIterator<Item = CsvCell<'t>>) -> io::Result<()> {
        let cells: Vec<CsvCell<'t>> = cells.into_iter().collect();
        if self.columns.is_empty() {
            return self.out.write_all(line(cells).as_bytes());
        }
        if cells.len() != self.columns.len() {
            return Err(io::Error::other("a row has another number of cells than the header"));
        }

        let is_empty = cells.iter().all(|cell| cell.text().is_empty());
        let mut line = String::new();
        let mut escaped = Vec::new();
        for (cell, name) in cells.into_iter().zip(&self.columns) {
            let text = cell.text();
            let is_escaped = cell.needs_escape() || is_empty && escaped.is_empty();
            if is_escaped {
                escaped.push(name.as_str());
            }

            // the reader removes one apostrophe from an escaped cell, and skips a line that begins with #
            let is_comment = line.is_empty() && text.starts_with('#');
            if is_escaped && (cell.is_formula() || text.starts_with('\'') || is_comment) {
                line += &quote(&format!("'{text}"));
            } else {
                line += &quote(text);
            }
            line.push(',');
        }

        writeln!(self.out, "{line}{}", quote(&escaped.join("/")))
    }

    pub fn finish(mut self) -> io::Result<W> {
        self.out.flush()?;
        Ok(self.out)
    }
}

/// One row of a report, with its line end.
pub fn line<'t>(cells: impl IntoIterator<Item = CsvCell<'t>>) -> String {
    cells.into_iter().map(CsvCell::to_csv).collect::<Vec<_>>().join(",") + "\n"
}
