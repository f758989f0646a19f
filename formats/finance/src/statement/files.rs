//! Turns a download from a bank into text: unpacks it, and decodes each file.

use super::{STATEMENT_BYTES_MAX, STATEMENT_ROWS_MAX, StatementError, mt940};
use encoding_rs::{Encoding, UTF_8, WINDOWS_1252};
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
}

impl StatementFiles {
    /// Reads a statement, or a ZIP archive of statements. A workbook becomes CSV. `encoding` is a label such as
    /// `windows-1251`, for files that name none.
    pub fn read(bytes: &[u8], encoding: Option<&str>) -> Result<StatementFiles, StatementError> {
        if bytes.len() > STATEMENT_BYTES_MAX {
            return Err(StatementError::TooLarge);
        }
        let encoding = encoding.map(by_label).transpose()?;
        let mut read = StatementFiles::default();
        if matches!(spreadsheet::file_kind(bytes), Some(FileKind::Zip | FileKind::Workbook)) {
            let archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
            if archive.index_for_name("xl/workbook.xml").is_none() {
                read.unpack(archive, encoding)?;
                return Ok(read);
            }
        }
        read.add("", bytes, encoding, UPLOADED_WORKBOOK_BYTES_MAX)?;
        Ok(read)
    }

    fn unpack(
        &mut self,
        mut archive: ZipArchive<Cursor<&[u8]>>,
        encoding: Option<&'static Encoding>,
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
            self.add(&name, &bytes, encoding, share).map_err(|error| error.in_file(&name))?;
        }

        self.files.sort();
        if self.files.is_empty() { Err(StatementError::NoStatement) } else { Ok(()) }
    }

    fn add(
        &mut self,
        name: &str,
        bytes: &[u8],
        chosen: Option<&'static Encoding>,
        workbook_bytes_max: u64,
    ) -> Result<(), StatementError> {
        let layout = TableLayout::new([ColumnSpec::required("date").aliases(&[
            "booking date",
            "datum",
            "buchungstag",
        ])]);
        let layout = layout.ignore_unknown_columns().money().workbook_limit(workbook_bytes_max);
        let as_table = || spreadsheet::to_text(bytes, &layout);
        let western = WINDOWS_1252.decode(bytes).0;

        let (text, notices) = match (spreadsheet::file_kind(bytes), declared_encoding(bytes)?.or(chosen)) {
            (Some(FileKind::Workbook | FileKind::Zip), _) => {
                let (text, notices) = as_table()?;
                (with_equal_rows(&text)?, notices)
            }
            (_, Some(encoding)) => match encoding.decode(bytes) {
                (text, _, false) => (text.into_owned(), Vec::new()),
                _ => return Err(StatementError::WrongEncoding(encoding.name())),
            },
            // SWIFT's own characters are ASCII, so a wrong code page can only garble a name.
            _ if mt940::is_mt940(&western) => {
                spreadsheet::decode(bytes).unwrap_or_else(|_| (western.to_string(), Vec::new()))
            }
            (None | Some(FileKind::Xml), _) => spreadsheet::decode(bytes)
                .map_err(|error| StatementError::NoEncoding(error.line.unwrap_or(1)))?,
            _ => as_table()?,
        };

        self.notices.extend(notices.iter().map(|notice| format!("{name} {notice}").trim_start().to_owned()));
        self.files.push((name.to_owned(), text));
        let size: usize = self.files.iter().map(|(_, text)| text.len()).sum();
        if size > STATEMENT_BYTES_MAX { Err(StatementError::TooLarge) } else { Ok(()) }
    }
}

fn damaged(cause: impl std::fmt::Display) -> StatementError {
    StatementError::Archive(cause.to_string())
}

fn by_label(label: &str) -> Result<&'static Encoding, StatementError> {
    Encoding::for_label(label.as_bytes()).ok_or_else(|| StatementError::UnknownEncoding(label.to_owned()))
}

/// The code page in an XML declaration. Editors save as UTF-8 and leave the declaration, so valid UTF-8 overrules it.
fn declared_encoding(bytes: &[u8]) -> Result<Option<&'static Encoding>, StatementError> {
    let start = String::from_utf8_lossy(&bytes[..bytes.len().min(200)]);
    let declaration = start.trim_start().strip_prefix("<?xml").and_then(|rest| rest.split("?>").next());
    let label = declaration.and_then(|text| text.split_once("encoding")?.1.split(['"', '\'']).nth(1));
    let encoding = label.filter(|_| std::str::from_utf8(bytes).is_err()).map(by_label).transpose()?;
    Ok(encoding.filter(|encoding| encoding.output_encoding() != UTF_8))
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
