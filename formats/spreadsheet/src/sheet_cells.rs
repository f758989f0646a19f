//! The cells of a sheet as Excel shows them, in the form of CSV.

use crate::{
    Error,
    detect_header::COLUMNS_MAX,
    error::quoted,
    swapped_dates::{ColumnErrors, SwappedDates},
};
use calamine::{DataRef, Dimensions, Style, Xlsx};
use std::{
    collections::BTreeMap,
    fmt::Display,
    io::{Read, Seek},
    ops::Range,
};

/// Excel's own limit.
const ROWS_MAX: u32 = 1 << 20;

pub(crate) fn damaged(cause: impl Display) -> Error {
    Error::in_file(format!("the workbook can't be read ({cause}): save it again, or as \"CSV UTF-8\""))
}

/// A line for each row, and what Excel may have damaged. A row ends with its last value, and each value has quotes.
///
/// The value of each of the `merges` is in all its rows that have a value of their own. It stays in the first column,
/// because cells are merged across columns for titles. `None`: the text is longer than `bytes_max`.
pub(crate) fn as_csv(
    workbook: &mut Xlsx<impl Read + Seek>,
    name: &str,
    merges: &[Dimensions],
    bytes_max: usize,
) -> Result<Option<(String, ColumnErrors)>, Error> {
    let mut cells = workbook.worksheet_cells_reader(name).map_err(damaged)?;
    let zero_formats: Vec<_> = cells.styles().iter().map(zero_format).collect();
    let mut csv = SheetText { bytes_max, ..SheetText::default() };
    csv.merges.extend(merges.iter().map(|merge| (merge.start, merge.end.0)));
    let mut dates = SwappedDates::default();

    while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(damaged)? {
        let (row, column) = cell.get_position();
        let mut value = as_text(cell.get_value());
        if value.is_empty() {
            continue;
        }

        if row >= ROWS_MAX || csv.last.is_some_and(|last| last >= (row, column)) {
            return Err(damaged("its cells are out of order"));
        }
        if column as usize >= COLUMNS_MAX {
            let message =
                format!("the sheet {} has more than {COLUMNS_MAX} columns: remove some", quoted(name));
            return Err(Error::fatal(u64::from(row) + 1, message));
        }

        match (cell.get_value(), zero_formats.get(style)) {
            (DataRef::Int(_) | DataRef::Float(_), Some(Some(format))) => value = with_zeros(&value, format),
            (DataRef::DateTime(_), _) => dates.see_date(row, column, &value),
            (DataRef::String(_) | DataRef::SharedString(_), _) => dates.see_text(column, &value),
            _ => {}
        }
        csv.add(row, column, value);
        if csv.is_full() {
            return Ok(None);
        }
    }

    csv.end_row();
    Ok(if csv.is_full() { None } else { Some((csv.text, dates.errors())) })
}

#[derive(Default)]
struct SheetText {
    text: String,
    bytes_max: usize,
    /// The row and the column of the last value.
    last: Option<(u32, u32)>,
    /// The last row of each merge, by its first cell.
    merges: BTreeMap<(u32, u32), u32>,
    /// The merges that reach the present row, by column.
    open: BTreeMap<u32, MergedValue>,
}

struct MergedValue {
    last_row: u32,
    value: String,
}

impl SheetText {
    fn is_full(&self) -> bool {
        self.text.len() > self.bytes_max
    }

    fn add(&mut self, row: u32, column: u32, value: String) {
        match self.last {
            Some((last_row, last_column)) if last_row == row => self.fill(row, last_column + 1..column + 1),
            _ => {
                self.end_row();
                self.open.retain(|_, merged| merged.last_row >= row);
                self.fill(row, 0..column + 1);
            }
        }

        // LibreOffice keeps the values that a merge hides.
        if self.open.contains_key(&column) {
            return;
        }
        self.write(row, column, &value);
        if let Some(&last_row) = self.merges.get(&(row, column)) {
            self.open.insert(column, MergedValue { last_row, value });
        }
    }

    fn end_row(&mut self) {
        if let Some((row, column)) = self.last {
            self.fill(row, column + 1..u32::MAX);
        }
    }

    /// Writes the merged values of these columns.
    fn fill(&mut self, row: u32, columns: Range<u32>) {
        let open = std::mem::take(&mut self.open);
        for (column, merged) in open.range(columns) {
            self.write(row, *column, &merged.value);
        }
        self.open = open;
    }

    fn write(&mut self, row: u32, column: u32, value: &str) {
        let (last_row, last_column) = self.last.replace((row, column)).unwrap_or((0, 0));
        let skipped = if row == last_row { column - last_column } else { column };
        self.text += &"\n".repeat((row - last_row) as usize);
        self.text += &",".repeat(skipped as usize);
        // in quotes, a cell is never joined with its neighbour
        self.text += &format!("\"{}\"", value.replace('"', "\"\""));
    }
}

/// A number format that pads with zeros, such as `00000` or `00-000` for postal codes.
fn zero_format(style: &Style) -> Option<String> {
    // The first section is for positive numbers. A locale or a colour can stand before it, in brackets.
    let code = style.number_format.as_ref()?.format_code.split(';').next()?.rsplit(']').next()?;
    let format = code.replace(['\\', '"'], "");
    let has_only_zeros = format.starts_with('0') && format.chars().all(|c| matches!(c, '0' | '-' | ' '));
    has_only_zeros.then_some(format)
}

/// A number with a sign or a fraction stays as it is, because rounding would change an amount.
fn with_zeros(number: &str, format: &str) -> String {
    if !number.bytes().all(|byte| byte.is_ascii_digit()) {
        return number.to_owned();
    }
    let mut digits = number.chars().rev();
    let mut shown: Vec<char> = format
        .chars()
        .rev()
        .map(|mark| if mark == '0' { digits.next().unwrap_or('0') } else { mark })
        .collect();
    shown.extend(digits);
    shown.into_iter().rev().collect()
}

fn as_text(value: &DataRef<'_>) -> String {
    // Excel keeps 15 digits, and what follows them is the noise of binary fractions
    let number = |value: f64| format!("{value:.14e}").parse().unwrap_or(value).to_string();
    match value {
        DataRef::Empty => String::new(),
        DataRef::Int(value) => value.to_string(),
        DataRef::Float(value) if value.abs() >= 1e15 => format!("{value:E}").replace('E', "E+"),
        DataRef::Float(value) => number(*value),
        DataRef::Bool(value) => value.to_string(),
        DataRef::SharedString(text) => (*text).to_owned(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => text.clone(),
        DataRef::Error(error) => error.to_string(),
        // from 1900 to 9999
        DataRef::DateTime(time) if time.is_datetime() && (1.0..2_958_466.0).contains(&time.as_f64()) => {
            let (year, month, day, hour, minute, second, milli) = time.to_ymd_hms_milli();
            let date = format!("{year:04}-{month:02}-{day:02}");
            match (hour, minute, second, milli) {
                (0, 0, 0, 0) => date,
                (.., 0) => format!("{date} {hour:02}:{minute:02}:{second:02}"),
                _ => format!("{date} {hour:02}:{minute:02}:{second:02}.{milli:03}"),
            }
        }
        DataRef::DateTime(time) => number(time.as_f64()),
    }
}
