//! Reads a table that a command names, and reports on it as `FILE:LINE: message`.

use crate::{
    input,
    output::{self, result::CliError},
};
use spreadsheet::{DateOrder, Error, TableLayout, TableNotice, TableReader, TableRow, TableSource};
use std::{fmt::Display, path::Path};

/// How many errors of a file are printed.
const ERRORS_MAX: usize = 50;

/// The value of each row that has one. If any row is wrong, the error lists the wrong rows and ends with `outcome`.
pub fn read<T, E: Display>(
    file: &Path,
    layout: &TableLayout,
    outcome: &str,
    mut parse: impl FnMut(&TableRow) -> Result<Option<T>, E>,
) -> Result<Vec<T>, CliError> {
    read_with_dates(file, layout, None, outcome, |row, _| parse(row))
}

/// As [`read`]. `parse` also gets the order of the dates in `date_column`.
pub fn read_with_dates<T, E: Display>(
    file: &Path,
    layout: &TableLayout,
    date_column: Option<&str>,
    outcome: &str,
    mut parse: impl FnMut(&TableRow, Option<DateOrder>) -> Result<Option<T>, E>,
) -> Result<Vec<T>, CliError> {
    let bytes = input::read_bytes(file, input::FILE_MAX)?;
    let mut values = Vec::new();
    let mut errors = FileErrors::new(file);

    let open = || TableReader::new(TableSource::bytes(&bytes), layout);
    let date_order = date_column.and_then(|column| open().ok()?.date_order(&[column]));
    match open() {
        Ok(mut reader) => {
            for row in reader.by_ref() {
                match row.and_then(|row| {
                    parse(&row, date_order).map_err(|reason| Error::in_row(row.line, reason.to_string()))
                }) {
                    Ok(value) => values.extend(value),
                    Err(error) => errors.add(error.line, &error.message),
                }
            }

            print_notices(file, &reader.notices());
            if values.is_empty() && errors.count == 0 {
                output::note(&located(file, None, &"the file has no rows"));
            }
        }
        Err(error) => errors.add(error.line, &error.message),
    }

    errors.report(outcome).map_or(Ok(values), |report| Err(CliError::Usage(report)))
}

pub fn located(file: &Path, line: Option<u64>, message: &dyn Display) -> String {
    let line = line.map(|line| format!(":{line}")).unwrap_or_default();
    format!("{}{line}: {}", file.display(), output::one_line(&message.to_string()))
}

pub fn print_notices(file: &Path, notices: &[TableNotice]) {
    for notice in notices {
        output::note(&located(file, notice.line, &notice.message()));
    }
}

/// The first errors of a file, and their total number.
pub struct FileErrors<'p> {
    file: &'p Path,
    text: String,
    count: usize,
}

impl<'p> FileErrors<'p> {
    pub fn new(file: &'p Path) -> FileErrors<'p> {
        FileErrors { file, text: String::new(), count: 0 }
    }

    pub fn add(&mut self, line: Option<u64>, message: &dyn Display) {
        self.count += 1;
        if self.count <= ERRORS_MAX {
            self.text += &(located(self.file, line, message) + "\n");
        }
    }

    /// `None` if there are no errors.
    pub fn report(self, outcome: &str) -> Option<String> {
        match self.count {
            0 => None,
            1..=ERRORS_MAX => Some(self.text + outcome),
            count => Some(format!("{}and {} more errors. {outcome}", self.text, count - ERRORS_MAX)),
        }
    }
}
