//! The rows of a deposit's CSV files. A row remembers which of its cells were read, so that the others can be reported.

use super::tables::{CsvFile, Table};
use crate::{
    Time,
    audit::{At, Log, shown},
    census::{self, Lines},
    folder::file_name,
    trouble::{Place, Trouble},
    words,
};
use std::cell::Cell;

/// Fields of RFC 9022 that the registry has no use for.
const NOT_KEPT: [&str; 11] = [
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
/// Fields that say nothing which isn't in another.
const REDUNDANT: [&str; 2] = ["fAddrVersion", "fLang"];

pub(super) struct Row<'t> {
    pub table: &'t Table,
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

/// Gives `each` the rows of a table's files, and takes their census.
pub(super) fn rows<'t, E: From<Trouble>>(
    table: &'t Table,
    log: &Log,
    mut each: impl FnMut(Row<'t>) -> Result<(), E>,
) -> Result<(), E> {
    for file in &table.files {
        let mut lines = if log.is_on() { Lines::of_file(&file.path)? } else { Lines::default() };
        log.found(&file_name(&file.path), lines.count());
        let trouble = |error| Trouble::of_table(&file.name, error);
        let records =
            table::Source::path(&file.path).and_then(|source| table::Records::new(source, table.separator));
        for record in records.map_err(trouble)?.columns(table.fields.len()) {
            let table::Record { line, cells, .. } = record.map_err(trouble)?;
            if cells.iter().all(|cell| cell.trim().is_empty()) {
                continue;
            }
            let span = census::span(cells.iter().map(String::as_str));
            let end = |end: &mut u32, cell: &String| {
                *end += cell.len() as u32;
                Some(*end)
            };
            let (text, ends) = (cells.concat().into(), cells.iter().scan(0, end).collect());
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
                log.assumed(&row.place(), "a value in quotes continues on the next line");
            }
            each(row)?;
        }
    }
    Ok(())
}

impl Row<'_> {
    pub fn place(&self) -> Place {
        Place { file: self.file.name.clone(), line: self.line }
    }

    fn cell(&self, index: usize) -> &str {
        let Some(end) = self.ends.get(index) else { return "" };
        let start = index.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.text[start as usize..*end as usize]
    }

    /// A separator without quotes around it moves all later values to the wrong fields.
    pub fn check_width(&self) -> Result<(), String> {
        let (cells, fields, table) = (self.ends.len(), self.table.fields.len(), &self.table);
        if cells == fields {
            return Ok(());
        }
        let remedy = match cells > fields {
            true => format!("put quotes around a value that contains {:?}", table.separator),
            false => "add the missing cells, even if they are empty".to_owned(),
        };
        Err(format!(
            "the row has {cells} cells, and the table {} has {fields} fields: {remedy}",
            shown(&table.name)
        ))
    }

    /// Free text, whose spaces count. `None`: it is empty, or the file does not have the field.
    pub fn line(&self, field: &str) -> Option<String> {
        let is_it =
            |(index, name): &(usize, &String)| *name == field && !self.cell(*index).trim_ascii().is_empty();
        let (index, _) = self.table.fields.iter().enumerate().find(is_it)?;
        self.read.set(self.read.get() | 1 << index);
        Some(self.cell(index).to_owned())
    }

    /// The value without the spaces around it.
    pub fn get(&self, field: &str) -> Option<String> {
        self.line(field)
            .map(|line| if line.trim_ascii() == line { line } else { line.trim_ascii().to_owned() })
    }

    pub fn needed(&self, field: &str) -> Result<String, String> {
        self.get(field).ok_or_else(|| format!("the field {field} is missing or empty"))
    }

    pub fn time(&self, field: &str, at: At<'_>) -> Result<Option<Time>, String> {
        self.get(field)
            .map(|text| Time::of_deposit(&text, at).map_err(|error| format!("{field}: {error}")))
            .transpose()
    }

    pub fn number<T: std::str::FromStr>(&self, field: &str) -> Result<T, String> {
        let text = self.needed(field)?;
        text.parse().map_err(|_| format!("{field} {text:?} is not a number in the allowed range"))
    }

    pub fn flag(&self, field: &str) -> Result<Option<bool>, String> {
        self.get(field)
            .map(|text| words::boolean(&text).map_err(|error| format!("{field}: {error}")))
            .transpose()
    }

    /// Leaves out the cells that were not read so far, with a notice.
    pub fn leave_rest(&self, what: &str, log: &Log) {
        self.read.set(u128::MAX);
        log.ignored(&self.place(), what);
    }

    pub fn count_as_read(&self, log: &Log) {
        if log.is_on() {
            log.read(&file_name(&self.file.path), self.lines.into());
        }
    }

    pub fn count_as_ignored(&self, log: &Log) {
        log.skipped(&file_name(&self.file.path), self.lines.into());
    }

    /// Reports the values that were not read.
    pub fn report_unread(&self, log: &Log) {
        if !log.is_on() {
            return;
        }
        for (index, field) in self.table.fields.iter().enumerate() {
            let name = field.split_once(':').map_or("", |(_, name)| name);
            if self.read.get() >> index & 1 == 1
                || self.cell(index).trim().is_empty()
                || REDUNDANT.contains(&name)
            {
                continue;
            }
            let what = format!("the field {} of the table {}", shown(field), shown(&self.table.name));
            // a registrar has one address, and its numbers have no extensions
            let is_detail =
                self.table.is("registrar") && (field.starts_with("csvContact:") || name == "fName");
            if NOT_KEPT.contains(&name) || is_detail {
                log.ignored(&self.place(), what + ", which the registry doesn't keep");
            } else {
                log.lost(&self.place(), what);
            }
        }
    }
}
