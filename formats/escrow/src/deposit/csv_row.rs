//! The rows of a deposit's CSV files. A row remembers which of its cells were read, so that the others can be reported.

use super::csv_definition::{CsvDefinition, CsvFile};
use crate::{
    RecordError, RecordTime,
    census::{self, LineCensus},
    error::{FileLocation, SourceError},
    list_input_files::file_name,
    normalize_keywords,
    source_report::{Diagnostics, ObjectDiagnostics, sanitize},
};
use std::cell::Cell;

/// Fields of RFC 9022 that the registry has no use for.
const IGNORED_FIELDS: [&str; 11] = [
    "fIsRegistrarContact",
    "fStatusName",
    "fUName",
    "fIdnTableId",
    "fOriginalName",
    "fMaxSigLife",
    "fMirroringNS",
    "fCrID",
    "fUpID",
    "fReID",
    "fAcID",
];

/// The fields that name a domain, or something below one. The first that a table has is what its rows are about.
const NAME_FIELDS: [&str; 3] = ["csvDomain:fName", "csvNNDN:fAName", "csvHost:fName"];

pub(super) struct Row<'t> {
    pub table: &'t CsvDefinition,
    file: &'t CsvFile,
    line: u64,
    /// How many lines of the census it covers.
    lines: u32,
    /// The cells with [`Row::ends`] between them. Millions of rows wait in memory, so each has only two allocations.
    text: Box<str>,
    ends: Box<[u32]>,
    /// A bit for each field.
    read: Cell<u128>,
}

/// Gives `visit` the rows of a table's files, and takes their census.
pub(super) fn rows<'t, E: From<SourceError>>(
    table: &'t CsvDefinition,
    log: &Diagnostics,
    mut visit: impl FnMut(Row<'t>) -> Result<(), E>,
) -> Result<(), E> {
    for file in &table.files {
        let mut lines = if log.is_enabled() {
            LineCensus::from_input(&file.input, file.encoding)?
        } else {
            LineCensus::default()
        };
        log.found(&file_name(&file.input.path), lines.count());

        let to_error = |error| SourceError::from_table(&file.name, error);
        let opened = file.input.open().map_err(SourceError::io(&file.input.path))?;
        let records = spreadsheet::CsvRecords::new(
            spreadsheet::TableSource::reader(opened),
            table.separator,
            file.encoding,
        );
        for record in records.map_err(to_error)?.columns(table.fields.len()) {
            let spreadsheet::CsvRecord { line, cells, .. } = record.map_err(to_error)?;
            if cells.iter().all(|cell| cell.trim().is_empty()) {
                continue;
            }

            let span = census::line_span(cells.iter().map(String::as_str));
            let end = |end: &mut u32, cell: &String| {
                *end += cell.len() as u32;
                Some(*end)
            };
            let text = cells.concat().into();
            let ends = cells.iter().scan(0, end).collect();
            let row = Row {
                table,
                file,
                line,
                lines: lines.take(line, span) as u32,
                text,
                ends,
                read: Cell::new(0),
            };

            if span > 1 {
                log.assumed(&row.location(), "a value in quotes continues on the next line");
            }
            visit(row)?;
        }
    }
    Ok(())
}

impl Row<'_> {
    pub fn location(&self) -> FileLocation {
        FileLocation { file: self.file.name.clone(), line: self.line }
    }

    fn cell(&self, index: usize) -> &str {
        let Some(end) = self.ends.get(index) else { return "" };
        let start = index.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.text[start as usize..*end as usize]
    }

    /// A separator without quotes around it moves all later values to the wrong fields.
    pub fn check_width(&self) -> Result<(), RecordError> {
        let cells = self.ends.len();
        let fields = self.table.fields.len();
        let table = &self.table;
        if cells == fields {
            return Ok(());
        }
        Err(RecordError::RowWidth {
            table: sanitize(&table.name),
            cells,
            fields,
            separator: table.separator,
            row_text: self.joined().into(),
        })
    }

    fn joined(&self) -> String {
        Vec::from_iter((0..self.ends.len()).map(|index| self.cell(index))).join(" ")
    }

    /// Free text, whose spaces count. `None`: it is empty, or the file does not have the field.
    pub fn line(&self, field: &str) -> Option<String> {
        let is_same_field =
            |(index, name): &(usize, &String)| *name == field && !self.cell(*index).trim_ascii().is_empty();
        let (index, _) = self.table.fields.iter().enumerate().find(is_same_field)?;
        self.read.set(self.read.get() | 1 << index);
        Some(self.cell(index).to_owned())
    }

    /// The value without the spaces around it.
    pub fn get(&self, field: &str) -> Option<String> {
        self.line(field)
            .map(|line| if line.trim_ascii() == line { line } else { line.trim_ascii().to_owned() })
    }

    pub fn required(&self, field: &str) -> Result<String, RecordError> {
        self.get(field).ok_or_else(|| RecordError::MissingField(field.into()))
    }

    pub fn time(&self, field: &str, at: ObjectDiagnostics<'_>) -> Result<Option<RecordTime>, RecordError> {
        self.get(field)
            .map(|text| RecordTime::from_deposit(&text, at).map_err(|error| error.context(field)))
            .transpose()
    }

    pub fn number<T: std::str::FromStr>(&self, field: &str) -> Result<T, RecordError> {
        let text = self.required(field)?;
        text.parse().map_err(|_| RecordError::Number { label: field.into(), text })
    }

    pub fn flag(&self, field: &str) -> Result<Option<bool>, RecordError> {
        self.get(field)
            .map(|text| normalize_keywords::boolean(&text).map_err(|error| error.context(field)))
            .transpose()
    }

    /// Leaves out the cells that were not read so far, with a notice.
    pub fn ignore_remaining(&self, message: &str, log: &Diagnostics) {
        self.read.set(u128::MAX);
        log.ignored(&self.location(), message);
    }

    pub fn count_as_read(&self, log: &Diagnostics) {
        if log.is_enabled() {
            log.read(&file_name(&self.file.input.path), self.lines.into());
        }
    }

    pub fn count_as_ignored(&self, log: &Diagnostics) {
        log.skipped(&file_name(&self.file.input.path), self.lines.into());
    }

    /// Reports a row that goes into no object, and the name that may be lost with it.
    pub fn report_lost(&self, message: String, log: &Diagnostics) {
        let location = self.location();
        log.lost(&location, message);
        self.count_as_ignored(log);

        let Some(field) = NAME_FIELDS.into_iter().find(|field| self.table.has(field)) else { return };
        let is_shifted = self.ends.len() != self.table.fields.len();
        let text = if is_shifted { self.joined() } else { self.get(field).unwrap_or_default() };
        log.orphan(text, location);
    }

    /// Reports the values that were not read.
    pub fn report_unread(&self, log: &Diagnostics) {
        if !log.is_enabled() {
            return;
        }
        for (index, field) in self.table.fields.iter().enumerate() {
            let name = field.split_once(':').map_or("", |(_, name)| name);
            // A language belongs to a description, which is reported.
            if self.read.get() >> index & 1 == 1 || self.cell(index).trim().is_empty() || name == "fLang" {
                continue;
            }
            if name == "fAddrVersion" {
                if let Some(address) = self.get("csvHost:fAddr") {
                    super::check_ip_version(self.cell(index), &address, log.at(&self.location()));
                }
                continue;
            }
            let message =
                format!("the field {} of the table {}", sanitize(field), sanitize(&self.table.name));
            // a registrar has one address, and its numbers have no extensions
            let is_detail =
                self.table.is("registrar") && (field.starts_with("csvContact:") || name == "fName");
            if IGNORED_FIELDS.contains(&name) || is_detail {
                log.ignored(&self.location(), message + ", which the registry doesn't keep");
            } else {
                log.lost(&self.location(), message);
            }
        }
    }
}
