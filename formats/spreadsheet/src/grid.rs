//! Tables that others have laid out, such as a bank's export. The caller tells the columns by their titles and values.

use crate::{
    CsvRecord, CsvRecords, Error, TableSource,
    detect_header::{COLUMNS_MAX, SAMPLE_LINES, SEPARATORS, declared},
    line_reader::{Line, Lines},
    split_csv_cells::{split_line, trim},
};

/// Callers visit each column of each row, so a table with the most rows can have only this many columns.
const COLUMNS_AT_MOST_ROWS: usize = 20;

/// All rows of a table that have a value, including titles and the header. Cells have no spaces around them.
#[derive(Clone, Debug)]
pub struct Grid {
    pub separator: char,
    pub rows: Vec<CsvRecord>,
}

impl Grid {
    /// `is_key` recognizes a cell that most rows have, such as a date. The separator is the one that finds it most often.
    ///
    /// # Errors
    /// Quotes don't match, a row is too long, or the table is larger than `rows_max` allows.
    pub fn read(text: &str, rows_max: usize, is_key: impl Fn(&str) -> bool) -> Result<Grid, Error> {
        let mut lines = Lines::new(TableSource::text(text), None)?;
        let sample = lines.peek(SAMPLE_LINES, |line| !trim(line).is_empty())?;
        let named = sample.first().and_then(|line| Some((declared(&line.text)?, line.number)));
        let (separator, consumed) =
            named.unwrap_or_else(|| (detect_separator(&whole_rows(&sample), is_key), 0));
        lines.skip_through(consumed);

        let cells_max = rows_max * COLUMNS_AT_MOST_ROWS;
        let mut rows = Vec::new();
        let mut width = 0;
        for record in CsvRecords::lenient(lines, separator) {
            let mut record = record?;
            if record.cells.len() > COLUMNS_MAX {
                let message = format!("the row has more than {COLUMNS_MAX} cells: remove some");
                return Err(Error::fatal(record.line, message));
            }
            record.check_quotes(separator, record.cells.len().max(2))?;
            record.cells.iter_mut().for_each(|cell| *cell = trim(cell).to_owned());
            if record.filled().next().is_none() {
                continue;
            }

            width = width.max(record.cells.len());
            if rows.len() == rows_max || (rows.len() + 1) * width > cells_max {
                let message =
                    format!("the table has more than {rows_max} rows or {cells_max} cells: split it");
                return Err(Error::fatal(record.line, message));
            }
            record.cells.shrink_to_fit();
            rows.push(record);
        }
        Ok(Grid { separator, rows })
    }
}

/// Joins the lines of a value in quotes. A stranger may have written it, and each of its lines would count as a row.
fn whole_rows(sample: &[&Line]) -> Vec<String> {
    let mut rows = Vec::new();
    let mut row = String::new();
    let mut is_open = false;
    for line in sample {
        row += &line.text;
        is_open ^= line.text.matches('"').count() % 2 == 1;
        if is_open {
            row.push(' ');
        } else {
            rows.push(std::mem::take(&mut row));
        }
    }
    rows.extend(is_open.then(|| row + "\""));
    rows
}

fn detect_separator(rows: &[String], is_key: impl Fn(&str) -> bool) -> char {
    let has_key = |row: &str, separator: char| {
        split_line(row, separator).is_some_and(|cells| cells.iter().any(|cell| is_key(trim(cell))))
    };
    // A value can contain any number of other separators and keys, but only after the separator that precedes it.
    let first_row = rows.iter().find(|row| SEPARATORS.into_iter().any(|separator| has_key(row, separator)));
    let earliest = first_row.and_then(|row| row.chars().find(|c| SEPARATORS.contains(c)));

    let score = |separator: &char| {
        let with_key = rows.iter().filter(|row| has_key(row, *separator)).count();
        let cells: usize =
            rows.iter().filter_map(|row| split_line(row, *separator)).map(|cells| cells.len()).sum();
        (with_key, earliest == Some(*separator), cells)
    };
    SEPARATORS.into_iter().rev().max_by_key(score).unwrap_or(',')
}

impl CsvRecord {
    /// The cell at a position. It is empty beyond the end of the row.
    pub fn cell(&self, at: usize) -> &str {
        self.cells.get(at).map_or("", String::as_str)
    }

    /// The cells that are not empty.
    pub fn filled(&self) -> impl Iterator<Item = &str> {
        self.cells.iter().map(String::as_str).filter(|cell| !cell.is_empty())
    }

    /// The position of the column that a user names by its title in this row, or by its number from 1. `None` also if
    /// two columns have the title.
    pub fn position_of(&self, column: &str) -> Option<usize> {
        let mut titled = (0..self.cells.len()).filter(|at| crate::same_word(self.cell(*at), column));
        match column.trim().parse::<usize>() {
            Ok(number) => number.checked_sub(1).filter(|at| *at < self.cells.len()),
            Err(_) => titled.next().filter(|_| titled.next().is_none()),
        }
    }
}
