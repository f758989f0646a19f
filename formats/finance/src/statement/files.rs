//! Turns a download from a bank into text: unpacks it, and decodes each file.

use super::{
    STATEMENT_BYTES_MAX, STATEMENT_ROWS_MAX, StatementError, StatementOptions, StatementTable, is_table,
    mt940, parse_statement,
};
use decoding::Encoding;
use registry::billing::{BankCsvFormat, BankCsvFormats};
use ring::digest::{SHA256, digest};
use spreadsheet::{ColumnSpec, FileKind, Grid, TableLayout, UPLOADED_WORKBOOK_BYTES_MAX};
use std::io::{Cursor, Read};
use zip::ZipArchive;

/// How many files an archive can have.
pub const STATEMENT_FILES_MAX: usize = 1000;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StatementFiles {
    /// The name and the text of each. The name is empty unless the file is from an archive.
    pub files: Vec<(String, String)>,
    /// What was skipped or assumed.
    pub notices: Vec<String>,
    /// The named encoding of each bank, if it differs from the remembered one.
    pub formats: BankCsvFormats,
}

impl StatementFiles {
    /// Reads a statement, or a ZIP archive of statements. A workbook becomes CSV. `encoding` is for files that
    /// state none. Without it, a file that is not UTF-8 has the encoding that is remembered for its bank.
    pub fn read(
        bytes: &[u8],
        encoding: Option<Encoding>,
        remembered: &BankCsvFormats,
    ) -> Result<StatementFiles, StatementError> {
        if bytes.len() > STATEMENT_BYTES_MAX {
            return Err(StatementError::TooLarge);
        }
        let mut read = StatementFiles::default();
        if matches!(spreadsheet::file_kind(bytes), Some(FileKind::Zip | FileKind::Workbook)) {
            let archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
            if archive.index_for_name("xl/workbook.xml").is_none() {
                read.unpack(archive, encoding, remembered)?;
                return Ok(read);
            }
        }
        read.add("", bytes, encoding, remembered, UPLOADED_WORKBOOK_BYTES_MAX)?;
        Ok(read)
    }

    fn unpack(
        &mut self,
        mut archive: ZipArchive<Cursor<&[u8]>>,
        encoding: Option<Encoding>,
        remembered: &BankCsvFormats,
    ) -> Result<(), StatementError> {
        if archive.len() > STATEMENT_FILES_MAX {
            return Err(StatementError::TooManyFiles);
        }

        let mut unpacked = Vec::new();
        let mut left = STATEMENT_BYTES_MAX;
        for index in 0..archive.len() {
            let file = archive.by_index(index).map_err(damaged)?;
            let name = super::one_line(&String::from_utf8_lossy(file.name_raw()), 200);
            // Folders, and what macOS adds.
            if name.rsplit('/').next().is_some_and(|last| last.is_empty() || last.starts_with('.')) {
                continue;
            }
            if name.to_ascii_lowercase().ends_with(".pdf") {
                self.notices.push(format!("skipped {name}, which is a PDF document"));
                continue;
            }

            // The size that an archive declares can be wrong.
            let mut bytes = Vec::new();
            file.take(left as u64 + 1).read_to_end(&mut bytes).map_err(damaged)?;
            left = left.checked_sub(bytes.len()).ok_or(StatementError::TooLarge)?;
            unpacked.push((name, bytes));
        }

        // Workbooks are archives themselves. They share one limit, each by its size.
        let total = (STATEMENT_BYTES_MAX - left).max(1) as u64;
        for (name, bytes) in unpacked {
            let share = UPLOADED_WORKBOOK_BYTES_MAX * bytes.len() as u64 / total;
            self.add(&name, &bytes, encoding, remembered, share).map_err(|error| error.in_file(&name))?;
        }

        self.files.sort();
        if self.files.is_empty() { Err(StatementError::NoStatement) } else { Ok(()) }
    }

    fn add(
        &mut self,
        name: &str,
        bytes: &[u8],
        encoding: Option<Encoding>,
        remembered: &BankCsvFormats,
        workbook_bytes_max: u64,
    ) -> Result<(), StatementError> {
        let layout = TableLayout::new([ColumnSpec::required("date").aliases(&[
            "booking date",
            "datum",
            "buchungstag",
        ])]);
        let layout = layout.ignore_unknown_columns().money().workbook_limit(workbook_bytes_max);

        let (text, notices) = match spreadsheet::file_kind(bytes) {
            Some(FileKind::Workbook | FileKind::Zip) => {
                let (text, notices) = spreadsheet::to_text(bytes, &layout)?;
                (with_equal_rows(&text)?, Vec::from_iter(notices.iter().map(ToString::to_string)))
            }
            _ => match (decode(bytes, encoding), encoding) {
                (Ok(text), Some(named)) => {
                    self.remember(bytes, named, remembered);
                    (text, Vec::new())
                }
                (Err(error), None) => {
                    let earlier = bank_key(bytes).and_then(|key| recall(remembered, key)).ok_or(error)?;
                    let notice = format!("used the encoding {earlier}, which was named for an earlier file");
                    (decode(bytes, Some(earlier))?, vec![notice])
                }
                (text, _) => (text?, Vec::new()),
            },
        };

        self.notices.extend(notices.iter().map(|notice| format!("{name} {notice}").trim_start().to_owned()));
        self.files.push((name.to_owned(), text));
        let size: usize = self.files.iter().map(|(_, text)| text.len()).sum();
        if size > STATEMENT_BYTES_MAX { Err(StatementError::TooLarge) } else { Ok(()) }
    }

    fn remember(&mut self, bytes: &[u8], named: Encoding, remembered: &BankCsvFormats) {
        if let Some(key) = bank_key(bytes)
            && recall(remembered, key) != Some(named)
        {
            self.formats
                .insert(key, BankCsvFormat { encoding: Some(named.into()), ..BankCsvFormat::default() });
        }
    }
}

fn recall(remembered: &BankCsvFormats, key: [u8; 32]) -> Option<Encoding> {
    remembered.get(&key)?.encoding.as_ref()?.parse().ok()
}

/// What tells a file's bank before it is decoded: the header of a table, or else the account. It is stored.
fn bank_key(bytes: &[u8]) -> Option<[u8; 32]> {
    // A character for each byte keeps dates, tags and separators, in code pages and in UTF-16.
    let text = String::from_iter(bytes.iter().filter(|byte| **byte != 0).map(|byte| char::from(*byte)));
    let options = StatementOptions::default();
    let identity = if is_table(&text) {
        StatementTable::read(&text, &options).ok()?.key.to_vec()
    } else {
        let lines = parse_statement(&text, &options).ok()?.lines;
        lines.into_iter().find(|line| !line.account.is_empty())?.account.into_bytes()
    };
    digest(&SHA256, &identity).as_ref().try_into().ok()
}

fn damaged(cause: impl std::fmt::Display) -> StatementError {
    StatementError::Archive(cause.to_string())
}

fn decode(bytes: &[u8], encoding: Option<Encoding>) -> Result<String, spreadsheet::Error> {
    // MT940 can have control characters, like binary data.
    if spreadsheet::file_kind(bytes) == Some(FileKind::Xml) || mt940::is_mt940(&decoding::preview(bytes)) {
        return Ok(decoding::decode(bytes, encoding)?);
    }
    Ok(spreadsheet::to_text(bytes, &TableLayout::default().encoding(encoding))?.0)
}

/// A row of a sheet ends with its last value. In CSV, that would look as if a cell were lost.
fn with_equal_rows(sheet: &str) -> Result<String, StatementError> {
    if sheet.len() > STATEMENT_BYTES_MAX {
        return Err(StatementError::TooLarge);
    }
    let rows = Grid::read(&format!("sep=,\n{sheet}"), STATEMENT_ROWS_MAX, |_| true)?.rows;
    let width = rows.iter().map(|row| row.cells.len()).max().unwrap_or_default();

    let mut text = String::new();
    let mut line = 2;
    for row in &rows {
        let quoted = |at| format!("\"{}\"", row.cell(at).replace('"', "\"\"").replace(['\n', '\r'], " "));
        text += &"\n".repeat((row.line - line) as usize);
        text += &Vec::from_iter((0..width).map(quoted)).join(",");
        line = row.line;
        if text.len() > STATEMENT_BYTES_MAX {
            return Err(StatementError::TooLarge);
        }
    }
    Ok(text)
}
