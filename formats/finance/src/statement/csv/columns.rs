//! Finds the header of a table, and gives each column its role: the one that staff chose, or else by its title.

use super::{
    ColumnRole, DATE_ORDERS,
    amounts::{MarkedAmount, currencies},
    dates::is_date,
};
use crate::statement::{
    STATEMENT_ROWS_MAX, StatementError, StatementOptions, one_line,
    words::{BOOKED, CREDIT, DEBIT, KIND_TITLES, PENDING, fold},
};
use registry::billing::BankCsvFormat;
use ring::digest::{SHA256, digest};
use spreadsheet::{CsvRecord, Grid};

/// What staff can say that a bank's word means.
pub const VALUE_MEANINGS: [&str; 4] = ["credit", "debit", "booked", "pending"];
/// How many rows are searched for the header.
const HEADER_ROWS: usize = 50;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatementColumn {
    /// `column 3` if it has none.
    pub title: String,
    /// Its first value.
    pub example: String,
    pub role: Option<ColumnRole>,
}

/// A statement that is a table, before its rows are read.
pub struct StatementTable {
    pub columns: Vec<StatementColumn>,
    /// What was remembered, with the new choices.
    pub format: BankCsvFormat,
    pub(crate) key: [u8; 32],
    /// On line 0 and with empty cells if the file has none.
    pub(super) header: CsvRecord,
    /// All others, including those above the header.
    pub(super) rows: Vec<CsvRecord>,
}

impl StatementTable {
    /// An error means that the text is no table of transactions, or that a choice doesn't fit it.
    pub fn read(text: &str, options: &StatementOptions) -> Result<StatementTable, StatementError> {
        let is_key = |cell: &str| {
            is_date(cell) && !cell.contains([';', '\t', '|']) || ColumnRole::of_title(cell).is_some()
        };
        let Grid { mut rows, separator } = Grid::read(text, STATEMENT_ROWS_MAX, is_key)?;
        let mut header = find_header(&rows).map(|at| rows.remove(at)).unwrap_or_default();
        let data: Vec<_> =
            rows.iter().filter(|row| row.line > header.line && row.filled().any(is_date)).collect();
        let values = |at: usize| data.iter().map(move |row| row.cell(at)).filter(|cell| !cell.is_empty());

        let identity = if header.line == 0 {
            let width = data.iter().map(|row| row.cells.len()).max().filter(|width| *width > 1);
            header.cells = vec![String::new(); width.ok_or(StatementError::NoStatement)?];
            Vec::from_iter((0..header.cells.len()).map(|at| shape(values(at).next())))
                .join(&separator.to_string())
        } else {
            // A currency's symbol is part of the title.
            header.cells.join("\n").trim_end().to_lowercase()
        };
        let mut key = [0; 32];
        key.copy_from_slice(digest(&SHA256, identity.as_bytes()).as_ref());

        // Another bank's file can have the same shape, so new choices for one without a header start afresh.
        let is_fresh = options.forgets || header.line == 0 && !options.columns.is_empty();
        let remembered = options.remembered.get(&key).filter(|_| !is_fresh).cloned().unwrap_or_default();
        let format = with_choices(remembered, &header, options)?;

        let column = |(at, title): (usize, &String)| StatementColumn {
            title: if title.is_empty() { format!("column {}", at + 1) } else { one_line(title, 60) },
            example: one_line(values(at).next().unwrap_or_default(), 30),
            role: format.columns.get(&(at as u16)).and_then(|word| ColumnRole::parse_any_case(word)),
        };
        let mut columns: Vec<_> = header.cells.iter().enumerate().map(column).collect();
        let suggest = |(at, title): (usize, &String)| {
            ColumnRole::of_title(title)
                .or_else(|| Some((by_values(title, &Vec::from_iter(values(at)))?, usize::MAX)))
        };
        assign(&mut columns, &Vec::from_iter(header.cells.iter().enumerate().map(suggest)));

        Ok(StatementTable { columns, format, key, header, rows })
    }

    pub fn positions(&self, role: ColumnRole) -> impl Iterator<Item = usize> {
        (0..self.columns.len()).filter(move |at| self.columns[*at].role == Some(role))
    }

    pub(super) fn position(&self, role: ColumnRole) -> Option<usize> {
        self.positions(role).next()
    }

    /// Empty if no column has the role.
    pub(super) fn cell<'r>(&self, row: &'r CsvRecord, role: ColumnRole) -> &'r str {
        self.position(role).map_or("", |at| row.cell(at))
    }

    /// One of [`VALUE_MEANINGS`].
    pub(super) fn meaning(&self, value: &str) -> Option<&str> {
        let mut known = [CREDIT, DEBIT, BOOKED, PENDING].into_iter().zip(VALUE_MEANINGS);
        let chosen = self.format.values.get(&fold(value)).map(String::as_str);
        chosen.or_else(|| known.find(|(words, _)| words.has(value)).map(|(_, meaning)| meaning))
    }

    pub(super) fn ensure_complete(&self) -> Result<(), StatementError> {
        use ColumnRole::{Amount, Credit, Date, Description, Reference};
        let needed: [&[ColumnRole]; 3] = [&[Date], &[Amount, Credit], &[Description, Reference]];
        let missing = needed.iter().filter(|roles| roles.iter().all(|role| self.position(*role).is_none()));
        let missing: Vec<_> = missing.map(|roles| roles[0].as_str()).collect();
        if missing.is_empty() {
            return Ok(());
        }

        let listed = self.columns.iter().zip(1..=60).map(|(column, number)| match self.header.line {
            0 => format!("{number} {:?}", column.example),
            _ => format!("{number} {:?}", column.title),
        });
        let columns = Vec::from_iter(listed).join(", ");
        Err(StatementError::Columns { line: self.header.line.max(1), missing: missing.join(", "), columns })
    }
}

pub fn known_titles(row: &CsvRecord) -> usize {
    row.filled().filter_map(ColumnRole::of_title).count()
}

/// The first of the widest rows of nothing but words. It has known titles, or else a date below it.
///
/// `TableReader` can't find this header, because a bank's titles may all be unknown.
fn find_header(rows: &[CsvRecord]) -> Option<usize> {
    let is_value = |cell: &str| is_date(cell) || MarkedAmount::split(cell).value().is_some();
    let is_header = |at: &usize| {
        let row = &rows[*at];
        let is_above_data = rows.get(at + 1).is_some_and(|next| next.filled().any(is_date));
        !row.filled().any(is_value) && (known_titles(row) >= 2 || row.filled().count() >= 3 && is_above_data)
    };
    (0..rows.len().min(HEADER_ROWS)).rev().filter(is_header).max_by_key(|at| rows[*at].filled().count())
}

/// What tells a column of a file without a header from that of another bank.
fn shape(value: Option<&str>) -> String {
    match value {
        Some(date) if is_date(date) => format!("date{}", date.replace(char::is_alphanumeric, "")),
        Some(text) if MarkedAmount::split(text).value().is_none() => "text".into(),
        _ => "number".into(),
    }
}

/// Some titles have different meanings at different banks: "Valuta" is a currency or a date.
fn by_values(title: &str, values: &[&str]) -> Option<ColumnRole> {
    let all = |fits: fn(&str) -> bool| !values.is_empty() && values.iter().all(|value| fits(value));
    match fold(title).as_str() {
        "valuta" if all(|value| currencies(value).len() == 1) => Some(ColumnRole::Currency),
        "info" if values.iter().any(|value| BOOKED.has(value) || PENDING.has(value)) => {
            Some(ColumnRole::Status)
        }
        _ if KIND_TITLES.has(title)
            && all(|value| value.len() > 1 && (CREDIT.has(value) || DEBIT.has(value))) =>
        {
            Some(ColumnRole::Direction)
        }
        _ => None,
    }
}

/// Gives each role that staff didn't choose to the column with the best title.
fn assign(columns: &mut [StatementColumn], suggested: &[Option<(ColumnRole, usize)>]) {
    let chosen: Vec<_> = columns.iter().filter_map(|column| column.role).collect();
    for role in ColumnRole::ALL {
        if chosen.contains(&role) || role == ColumnRole::Amount && chosen.contains(&ColumnRole::Credit) {
            continue;
        }
        let free = (0..columns.len()).filter(|at| columns[*at].role.is_none());
        let ranked =
            |at: usize| suggested[at].filter(|(found, _)| *found == role).map(|(_, rank)| (rank, at));
        let mut found: Vec<_> = free.filter_map(ranked).collect();
        found.sort_unstable();

        // Which of two amounts was booked is for staff to say.
        if !role.allows_several() {
            found.truncate(usize::from(found.len() == 1 || !role.is_money()));
        }
        for (_, at) in found {
            columns[at].role = Some(role);
        }
    }
}

fn with_choices(
    mut format: BankCsvFormat,
    header: &CsvRecord,
    options: &StatementOptions,
) -> Result<BankCsvFormat, StatementError> {
    let invalid =
        |choice: &str, remedy: String| StatementError::Choice { choice: one_line(choice, 100), remedy };

    let mut chosen: Vec<(u16, ColumnRole)> = Vec::new();
    for choice in &options.columns {
        let Some((role, column)) =
            choice.split_once('=').and_then(|(role, it)| Some((ColumnRole::parse_any_case(role)?, it)))
        else {
            let roles = Vec::from_iter(ColumnRole::ALL.iter().map(|role| role.as_str())).join(", ");
            return Err(invalid(choice, format!("write ROLE=COLUMN, with one of the roles {roles}")));
        };
        let absent =
            || invalid(choice, format!("give a unique title, or a number from 1 to {}", header.cells.len()));
        let at = header.position_of(column).ok_or_else(absent)? as u16;
        if chosen.iter().any(|other| other.0 == at || other.1 == role && !role.allows_several()) {
            return Err(invalid(choice, "its column or its role is chosen twice".into()));
        }
        chosen.push((at, role));
        format.columns.retain(|_, old| role == ColumnRole::Ignore || old.as_str() != role.as_str());
    }
    format.columns.extend(chosen.into_iter().map(|(at, role)| (at, role.as_str().to_owned())));

    for choice in &options.values {
        let parts = choice.split_once('=').filter(|(meaning, _)| VALUE_MEANINGS.contains(meaning));
        let form =
            || invalid(choice, format!("write MEANING=WORD, with one of {}", VALUE_MEANINGS.join(", ")));
        let (meaning, word) = parts.ok_or_else(form)?;
        format.values.insert(fold(word), meaning.to_owned());
    }

    if let Some(order) = &options.date_order {
        if !DATE_ORDERS.contains(&order.as_str()) {
            return Err(invalid(order, format!("the order of a date is one of {}", DATE_ORDERS.join(", "))));
        }
        format.date_order = Some(order.clone());
    }
    Ok(format)
}
