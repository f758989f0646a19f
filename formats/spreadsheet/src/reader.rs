//! The rows of a table, with their cells by column name.

use crate::{
    ColumnChoice, CsvRecord, CsvRecords, DateOrder, Error, NoticeEffect, ROW_BYTES_MAX, TableLayout,
    TableNotice, TableSource,
    detect_header::{self, ColumnSlot, RowFormat, SAMPLE_LINES},
    expected_columns::{FORMULA_ERRORS, is_comment, is_null},
    split_csv_cells::{has_line_break, trim},
};
use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};

/// Something that can occur in many rows. It gets one notice, in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Recurring {
    MultilineValue,
    UnnamedValue,
    ExtraCells,
    Null,
    RepeatedHeader,
}

impl Recurring {
    fn notice(self, line: u64, count: u64) -> TableNotice {
        let (effect, subject) = match self {
            Recurring::MultilineValue => {
                (NoticeEffect::Assumed, "a value in quotes continues on the next line")
            }
            Recurring::UnnamedValue => (NoticeEffect::Lost, "a value in a column without a name"),
            Recurring::ExtraCells => (NoticeEffect::Ignored, "empty cells beyond the last column"),
            Recurring::Null => (NoticeEffect::Assumed, "read NULL or \\N as an empty cell"),
            Recurring::RepeatedHeader => (NoticeEffect::Skipped, "a repetition of the header"),
        };
        match count {
            1 => TableNotice::at(line, effect, subject),
            _ => TableNotice::at(line, effect, format!("{subject} ({count} times)")),
        }
    }
}

/// The position in the file and the name of each column that the file has. A layout can have many more.
type PresentColumns = Arc<[(usize, &'static str)]>;

/// Reads a table row by row. After an error that [is fatal](Error::is_fatal), it ends.
pub struct TableReader<'a> {
    records: CsvRecords<'a>,
    /// What comes before the next of the `records`.
    ahead: VecDeque<Result<CsvRecord, Error>>,
    has_ended: bool,
    layout: TableLayout,
    names: Vec<&'static str>,
    present: PresentColumns,
    format: RowFormat,
    /// The position of the column `escaped`.
    escaped_at: Option<usize>,
    is_sheet: bool,
    /// How many cells each row must have. Some programs end all rows but the header with a separator.
    usual_cells: Option<usize>,
    notices: Vec<TableNotice>,
    /// Notices that many rows can cause, each with its first line and a count.
    repeated: BTreeMap<Recurring, (u64, u64)>,
}

/// A row of a table.
#[derive(Clone, Debug)]
pub struct TableRow {
    /// The line on which it begins.
    pub line: u64,
    present: PresentColumns,
    /// In the file's order.
    values: Vec<Value>,
    ignored: Vec<(usize, String)>,
}

#[derive(Clone, Debug, Default)]
struct Value {
    text: String,
    /// Our own export says that it is meant exactly so.
    is_literal: bool,
    is_null: bool,
}

impl Value {
    fn trimmed(&self) -> &str {
        if self.is_literal { &self.text } else { trim(&self.text) }
    }
}

impl TableRow {
    fn find(&self, column: &str) -> Option<&Value> {
        self.present.iter().find(|(_, name)| *name == column).map(|(at, _)| &self.values[*at])
    }

    /// The cell without the spaces around it. It is empty if the file has no such column.
    pub fn get(&self, column: &str) -> &str {
        self.find(column).map_or("", Value::trimmed)
    }

    /// As [`TableRow::get`], but `None` for an empty cell, and for `NULL` if the layout [has nulls](TableLayout::nulls).
    pub fn value(&self, column: &str) -> Option<&str> {
        self.find(column).filter(|value| !value.is_null).map(Value::trimmed).filter(|text| !text.is_empty())
    }

    /// As [`TableRow::get`], but with the spaces that stand inside quotes.
    pub fn exact(&self, column: &str) -> &str {
        self.find(column).map_or("", |value| &value.text)
    }

    /// The values in columns that the layout ignores, each with its index in the [header](TableReader::header).
    pub fn ignored(&self) -> impl Iterator<Item = (usize, &str)> {
        self.ignored.iter().map(|(at, value)| (*at, value.as_str()))
    }
}

impl<'a> TableReader<'a> {
    /// Reads up to the header. An error means that the file is no table, or not one of this layout.
    pub fn new(source: TableSource<'a>, layout: &TableLayout) -> Result<TableReader<'a>, Error> {
        let (mut lines, mut notices) = source.lines(layout)?;
        let format = detect_header::find(&mut lines, layout, &mut notices)?;
        let is_sheet = lines.is_sheet;
        // The error takes the place of the first row, so that callers can still look at the header.
        let mut swapped = std::mem::take(&mut lines.swapped_dates);
        swapped.retain(|at, _| matches!(format.slots.get(*at), Some(ColumnSlot::Column(_))));
        let mut records = CsvRecords::lenient(lines, format.separator);
        // in another column, "#1042" can be a value
        records.skips_comments = layout.has_comments
            && matches!(format.slots.first(), Some(ColumnSlot::Column(0) | ColumnSlot::Unnamed));
        let names: Vec<_> = layout.columns.iter().map(|column| column.name).collect();
        let locate = |(index, name): (usize, &'static str)| {
            Some((format.slots.iter().rposition(|slot| *slot == ColumnSlot::Column(index))?, name))
        };
        let present = names.iter().copied().enumerate().filter_map(locate).collect();
        let layout = layout.clone();
        let repeated = BTreeMap::new();
        let escaped_at = format.slots.iter().position(|slot| *slot == ColumnSlot::Escaped);
        Ok(TableReader {
            records,
            ahead: swapped.into_values().map(Err).collect(),
            has_ended: false,
            layout,
            names,
            present,
            format,
            escaped_at,
            is_sheet,
            usual_cells: None,
            notices,
            repeated,
        })
    }

    /// The columns of the layout that the file has, in the file's order.
    pub fn columns(&self) -> Vec<&'static str> {
        let name = |slot: &ColumnSlot| {
            if let ColumnSlot::Column(index) = slot { Some(self.names[*index]) } else { None }
        };
        self.format.slots.iter().filter_map(name).collect()
    }

    pub fn has(&self, column: &str) -> bool {
        self.columns().contains(&column)
    }

    /// Whether a choice of the layout applies to one of the file's columns.
    pub fn follows(&self, choice: &ColumnChoice) -> bool {
        self.header().iter().any(|title| self.layout.choice_for(title) == Some(choice))
    }

    /// The header as it is written. It is empty if the file has none.
    pub fn header(&self) -> &[String] {
        self.format.header.as_deref().unwrap_or_default()
    }

    /// The line of the header, or 0 if the file has none.
    pub fn header_line(&self) -> u64 {
        self.format.line
    }

    /// How many rows were skipped so far because they repeat the header.
    pub fn repeated_headers(&self) -> u64 {
        self.repeated.get(&Recurring::RepeatedHeader).map_or(0, |(_, count)| *count)
    }

    /// What was skipped or assumed so far. There are only a few, however long the file is.
    pub fn notices(&self) -> Vec<TableNotice> {
        let counted = self.repeated.iter().map(|(kind, (line, count))| kind.notice(*line, *count));
        self.notices.iter().cloned().chain(counted).collect()
    }

    /// Reads all rows, and [infers](DateOrder::infer) the order of the dates in these columns.
    pub fn date_order(self, columns: &[&str]) -> Option<DateOrder> {
        let cells =
            |row: TableRow| columns.iter().filter_map(move |column| row.value(column).map(str::to_owned));
        DateOrder::infer(self.flatten().flat_map(cells))
    }

    fn note(&mut self, line: u64, kind: Recurring) {
        self.repeated.entry(kind).or_insert((line, 0)).1 += 1;
    }

    /// `None` for a record that holds no data.
    fn row(&mut self, mut record: CsvRecord) -> Result<Option<TableRow>, Error> {
        let line = record.line;
        let width = self.format.slots.len();
        let escaped = self.escaped_at.and_then(|at| record.cells.get(at)).cloned().unwrap_or_default();
        if self.is_skipped(&record, &escaped) {
            return Ok(None);
        }

        let may_be_comment = self.layout.has_comments && !self.is_sheet && escaped.is_empty();
        if may_be_comment && !record.quoted[0] && is_comment(&record.cells[0]) {
            let message =
                "the # can begin a comment or a value here: remove the line, or put quotes around the value";
            return Err(record.refused(Error::in_row(line, message)));
        }

        let literal_titles: Vec<&str> = escaped.split('/').map(trim).collect();
        let is_literal = |at: usize, header: &[String]| {
            header.get(at).is_some_and(|title| literal_titles.contains(&title.as_str()))
        };
        let has_break = |(at, cell): (usize, &String)| has_line_break(cell) && !is_literal(at, self.header());

        // A line break in a value may come from a stray quote that swallowed the following rows.
        if !self.is_sheet && record.cells.iter().enumerate().any(has_break) {
            let min = if self.allows_short_rows() { self.layout.required() } else { width };
            record.check_quotes(self.format.separator, min).map_err(|error| record.refused(error))?;
            self.note(line, Recurring::MultilineValue);
        }
        self.check_width(&mut record).map_err(|error| record.refused(error))?;

        let mut values = vec![Value::default(); width];
        let mut ignored = Vec::new();
        let mut refusal = None;
        for (at, (cell, is_quoted)) in record.cells.into_iter().zip(record.quoted).enumerate().take(width) {
            match self.format.slots[at] {
                ColumnSlot::Column(_) if is_literal(at, self.header()) => {
                    let text = cell.strip_prefix('\'').unwrap_or(&cell).to_owned();
                    values[at] = Value { text, is_literal: true, is_null: false };
                }
                ColumnSlot::Column(index) => match self.value(line, index, cell, is_quoted) {
                    Ok(value) => values[at] = value,
                    Err(error) => refusal = refusal.or(Some(error)),
                },
                ColumnSlot::Unnamed | ColumnSlot::Ignored if trim(&cell).is_empty() => {}
                ColumnSlot::Ignored => ignored.push((at, cell)),
                ColumnSlot::Unnamed if self.layout.ignores_unknown && self.format.header.is_some() => {
                    self.note(line, Recurring::UnnamedValue);
                    ignored.push((at, cell));
                }
                ColumnSlot::Unnamed => {
                    let message = format!(
                        "column {} has a value but no name: name it in a header, or remove it",
                        at + 1
                    );
                    refusal = refusal.or(Some(Error::in_row(line, message)));
                }
                ColumnSlot::Escaped => {}
            }
        }
        if let Some(error) = refusal {
            return Err(error.with_row_text(&Vec::from_iter(values.iter().map(Value::trimmed)).join(" ")));
        }

        Ok(Some(TableRow { line, present: self.present.clone(), values, ignored }))
    }

    fn is_skipped(&mut self, record: &CsvRecord, escaped: &str) -> bool {
        let mut filled = record.cells.iter().enumerate().filter(|(_, cell)| !trim(cell).is_empty());
        let Some((at, first)) = filled.next() else { return true };
        let is_alone = filled.next().is_none();
        let is_key = self.format.slots.get(at) == Some(&ColumnSlot::Column(0))
            && self.format.slots[..at].iter().all(|slot| *slot == ColumnSlot::Unnamed);
        let is_one_line = || self.is_sheet || !record.cells.iter().any(|cell| has_line_break(cell));
        if self.layout.has_comments
            && is_comment(first)
            && is_one_line()
            && escaped.is_empty()
            && (is_key || is_alone)
        {
            return true;
        }
        let is_header = !is_alone && self.is_header(record);
        if is_header {
            self.note(record.line, Recurring::RepeatedHeader);
        }
        is_header
    }

    fn is_header(&self, record: &CsvRecord) -> bool {
        record.cells.iter().map(|cell| trim(cell)).eq(self.header())
    }

    fn allows_short_rows(&self) -> bool {
        self.layout.has_short_rows || self.is_sheet || self.format.header.is_none()
    }

    /// Checks the number of cells. A separator without quotes around it moves all later values to the wrong columns.
    fn check_width(&mut self, record: &mut CsvRecord) -> Result<(), Error> {
        let line = record.line;
        let count = record.cells.len();
        let width = self.format.slots.len();
        let used = record.cells.iter().rposition(|cell| !trim(cell).is_empty()).map_or(0, |last| last + 1);
        let last =
            if let Some(ColumnSlot::Column(index)) = self.format.slots.last() { Some(*index) } else { None };
        let separator = self.format.separator;
        let named = self.header().len();
        let takes_rest = self.layout.last_takes_rest && last.is_some_and(|last| last + 1 == self.names.len());

        let mismatch = |expected: String, has_more: bool| {
            let remedy = match has_more {
                true => format!(
                    "put quotes around a value that contains {separator:?}, or remove the extra cells"
                ),
                false => "add the missing cells, even if they are empty".to_owned(),
            };
            let count = if count == 1 { "1 cell".to_owned() } else { format!("{count} cells") };
            Err(Error::in_row(line, format!("the row has {count}, and {expected}: {remedy}")))
        };

        if used > width && takes_rest && !self.is_sheet && !record.quoted[width - 1..used].contains(&true) {
            record.cells[width - 1] = record.cells[width - 1..used].join(&separator.to_string());
        } else if used > width && named == 0 {
            return mismatch(format!("a row is {}", self.names.join(",")), true);
        } else if used > width || count < width && !self.allows_short_rows() {
            return mismatch(format!("the header has {width}"), used > width);
        }

        // Empty cells beyond the header are harmless if all rows have them, or if the last column can't be empty.
        let ends_required = last.is_some_and(|last| self.layout.columns[last].is_required);
        if named > 0 && !self.is_sheet && !takes_rest && !ends_required {
            let usual = self.usual_cells.unwrap_or_else(|| self.find_usual_cells(count));
            self.usual_cells = Some(usual);
            if count > usual {
                let others = if usual == named { "the header has" } else { "other rows have" };
                return mismatch(format!("{others} {usual}"), true);
            }
            // The rows that this puts in doubt are accepted already.
            if count.max(named) < usual {
                let message = format!(
                    "this row has fewer cells than the {usual} of the rows above, whose values may be in the wrong \
                     columns: put quotes around values that contain {separator:?}, or give all rows {named} cells"
                );
                return Err(Error::fatal(line, message));
            }
            if count > named {
                self.note(line, Recurring::ExtraCells);
            }
        }

        Ok(())
    }

    /// The first row's extra cells can come from a stray separator, so they count only if the next rows have them too.
    fn find_usual_cells(&mut self, first_count: usize) -> usize {
        let named = self.header().len();
        if first_count <= named {
            return named;
        }

        let mut bytes = 0;
        while self.ahead.len() < SAMPLE_LINES && bytes < ROW_BYTES_MAX {
            let Some(record) = self.records.next() else { break };
            let cells = record.iter().flat_map(|record| &record.cells);
            bytes += cells.map(|cell| cell.len() + size_of::<String>()).sum::<usize>();
            self.ahead.push_back(record);
        }

        let is_row = |record: &&CsvRecord| {
            let is_complete = record.cells.len() >= self.format.slots.len() || self.allows_short_rows();
            is_complete && record.filled().next().is_some() && !self.is_header(record)
        };
        let fewest = self.ahead.iter().flatten().filter(is_row).map(|record| record.cells.len()).min();
        fewest.unwrap_or(named).clamp(named, first_count)
    }

    fn value(&mut self, line: u64, column: usize, mut text: String, is_quoted: bool) -> Result<Value, Error> {
        let trimmed = trim(&text);
        if FORMULA_ERRORS.contains(&trimmed) {
            let name = self.names[column];
            return Err(Error::in_row(
                line,
                format!("{name} is {trimmed}: correct the formula in the spreadsheet"),
            ));
        }
        let is_null = self.layout.has_nulls && is_null(trimmed);
        if is_null {
            self.note(line, Recurring::Null);
        }
        if (!is_quoted || self.is_sheet) && trimmed.len() < text.len() {
            text = trimmed.to_owned();
        }
        if text.contains('\r') {
            text = text.replace("\r\n", "\n").replace('\r', "\n");
        }
        Ok(Value { text, is_literal: false, is_null })
    }
}

impl Iterator for TableReader<'_> {
    type Item = Result<TableRow, Error>;

    fn next(&mut self) -> Option<Result<TableRow, Error>> {
        while !self.has_ended {
            let record = self.ahead.pop_front().or_else(|| self.records.next())?;
            if let Some(row) = record.and_then(|record| self.row(record)).transpose() {
                self.has_ended = row.as_ref().is_err_and(|error| error.is_fatal);
                return Some(row);
            }
        }
        None
    }
}
