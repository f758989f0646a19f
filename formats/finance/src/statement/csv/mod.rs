//! Statements as tables. Banks share no layout, so a row is clear only if all of its cells are understood.

mod amounts;
mod columns;
mod dates;
mod other_columns;
mod roles;
mod signs;

pub use columns::{StatementColumn, StatementTable, VALUE_MEANINGS};
pub use dates::{DATE_ORDERS, parse_day};
pub use roles::ColumnRole;

use super::{
    BankStatement, Doubt, DoubtKind, StatementError, StatementLine, StatementOptions, accounts, is_reference,
    is_row_number, one_line,
    words::{BALANCE_ROW, TOTAL, Words},
};
use amounts::{MarkedAmount, currencies, currency_in};
use other_columns::OtherColumn;
use registry::billing::{BankCsvFormat, Currency, Money};
use spreadsheet::{CsvRecord, DateOrder};
use std::collections::BTreeMap;

const MONEY: [ColumnRole; 3] = [ColumnRole::Amount, ColumnRole::Credit, ColumnRole::Debit];

#[derive(Debug, thiserror::Error)]
enum RowError {
    #[error(transparent)]
    Date(#[from] spreadsheet::ParseTimeError),
    #[error("{0:?} is ambiguous")]
    DateOrder(String),
    #[error(transparent)]
    Amount(#[from] spreadsheet::ParseAmountError),
    #[error("the currency is missing or unknown: choose its column, or a currency for the file")]
    Currency,
    #[error("the amount is too large")]
    TooLarge,
    #[error("the transaction ID has lost digits in a spreadsheet: use the bank's own file")]
    LostDigits,
    #[error("the row has more cells than the header: put quotes around a value that contains the separator")]
    TooWide,
    #[error(
        "this belongs to another table than the header in line {0}: import each table as a file of its own"
    )]
    OtherTable(u64),
}

impl RowError {
    fn at(self, line: u64) -> StatementError {
        match self {
            RowError::DateOrder(date) => StatementError::DateOrder { line, date },
            other => StatementError::Line { line, problem: other.to_string() },
        }
    }
}

struct RowReader<'t> {
    table: &'t StatementTable,
    others: Vec<OtherColumn<'t>>,
    /// By line, the column that speaks against the amount's sign.
    doubtful_signs: BTreeMap<u64, usize>,
    date_order: Option<DateOrder>,
    default_currency: Option<Currency>,
    /// The fewest cells that a transaction has.
    width: usize,
    /// What the lines above the present row say about the account.
    account: String,
    currency: Option<&'t str>,
}

pub fn parse(text: &str, options: &StatementOptions) -> Result<BankStatement, StatementError> {
    let table = StatementTable::read(text, options)?;
    table.ensure_complete()?;

    let mut statement = BankStatement::default();
    let mut reader = RowReader::new(&table, options.currency);
    for row in table.rows.iter().filter(|row| row.cells != table.header.cells) {
        let at_line = |error: RowError| error.at(row.line);
        if table.meaning(table.cell(row, ColumnRole::Status)) == Some("pending") {
            // A pending row can lack its day or its amount, which must not keep the booked ones out.
            match reader.line(row) {
                Ok(line) => statement.lines.push(line),
                Err(_) => statement
                    .notices
                    .push(format!("line {}: skipped a row that is not booked, and is incomplete", row.line)),
            }
        } else if reader.is_transaction(row).map_err(at_line)? {
            statement.lines.push(reader.line(row).map_err(at_line)?);
        } else {
            // A row with a date may be a payment whose payer wrote "Total", so only its amounts are the bank's.
            let cells =
                match dates::is_date(table.cell(row, ColumnRole::Date)) && row.line > table.header.line {
                    true => MONEY.map(|role| table.cell(row, role)).to_vec(),
                    false => row.filled().collect(),
                };
            reader.account = cells.iter().copied().find_map(accounts::iban_in).unwrap_or(reader.account);
            reader.currency = cells.iter().copied().find_map(currency_in).or(reader.currency);
            let text = one_line(&row.cells.join(" "), 40);
            statement.notices.push(format!("line {}: skipped {text:?}, which is no transaction", row.line));
        }
    }

    let unused =
        reader.others.iter().map(|other| &table.columns[other.at]).filter(|it| !it.example.is_empty());
    let unused: Vec<_> = unused.map(|column| format!("{:?}", column.title)).collect();
    if !unused.is_empty() {
        statement
            .notices
            .insert(0, format!("columns that were checked but not imported: {}", unused.join(", ")));
    }
    if options.remembered.get(&table.key).cloned().unwrap_or_default() != table.format {
        statement.formats.insert(table.key, table.format.clone());
    } else if table.format != BankCsvFormat::default() {
        statement.notices.insert(0, "used the columns that were chosen for an earlier file".into());
    }
    Ok(statement)
}

impl<'t> RowReader<'t> {
    fn new(table: &'t StatementTable, default_currency: Option<Currency>) -> RowReader<'t> {
        let below = table.rows.iter().filter(|row| row.line > table.header.line);
        let dated: Vec<_> = below.filter(|row| dates::is_date(table.cell(row, ColumnRole::Date))).collect();
        let days = dated.iter().map(|row| table.cell(row, ColumnRole::Date));
        let mut amounts =
            dated.iter().filter_map(|row| MarkedAmount::split(table.cell(row, ColumnRole::Amount)).value());
        let has_signs =
            table.position(ColumnRole::Direction).or(table.position(ColumnRole::Credit)).is_some()
                || amounts.any(|amount| amount < 0);
        let chosen_order = table.format.date_order.as_deref().and_then(dates::named_order);
        let date_order = chosen_order.or_else(|| DateOrder::infer(days));

        RowReader {
            table,
            others: OtherColumn::all(table, has_signs),
            doubtful_signs: signs::doubtful(table, &dated, date_order),
            date_order,
            default_currency,
            width: dated.iter().map(|row| row.cells.len()).min().unwrap_or_default(),
            account: String::new(),
            currency: None,
        }
    }

    /// Titles, totals and balances are not. A row with a damaged date or amount is, so that it gets its error.
    fn is_transaction(&self, row: &CsvRecord) -> Result<bool, RowError> {
        let table = self.table;
        let has_date = dates::is_date(table.cell(row, ColumnRole::Date));
        let has_amount = MONEY.iter().any(|role| table.cell(row, *role).contains(char::is_numeric));
        let is_total = || row.filled().any(|cell| TOTAL.find_in(cell).is_some());
        let other_table = Err(RowError::OtherTable(table.header.line));

        if row.line < table.header.line {
            return if has_date && has_amount && !is_total() { other_table } else { Ok(false) };
        }
        if has_date {
            let text = table.cell(row, ColumnRole::Description);
            let is_balance = BALANCE_ROW.has(text) || Words("total saldo").has(text);
            // A payer can write those words too.
            let has_payer = [ColumnRole::Payer, ColumnRole::Reference]
                .iter()
                .any(|role| !table.cell(row, *role).is_empty());
            if has_amount && has_payer {
                return Ok(true);
            }
            return Ok(!is_balance && (has_amount || !is_total()));
        }
        if !has_amount && columns::known_titles(row) >= 2 {
            return other_table;
        }
        let is_damaged = table.cell(row, ColumnRole::Date).starts_with(char::is_numeric);
        let has_text = row.filled().any(|cell| MarkedAmount::split(cell).value().is_none());
        Ok(has_amount && row.filled().count() > 1 && (is_damaged || has_text && !is_total()))
    }

    fn line(&self, row: &CsvRecord) -> Result<StatementLine, RowError> {
        let table = self.table;
        let header = &table.header.cells;
        if row.cells.iter().skip(header.len()).any(|cell| !cell.is_empty()) {
            return Err(RowError::TooWide);
        }

        let not_booked =
            table.position(ColumnRole::Status).filter(|at| table.meaning(row.cell(*at)) != Some("booked"));
        let mut date = table.cell(row, ColumnRole::Date);
        if date.is_empty() && not_booked.is_some() {
            // What was never booked has only the day on which it began.
            date = row.filled().find(|cell| dates::is_date(cell)).unwrap_or_default();
        }
        let day = dates::parse_day(date, self.date_order).map_err(|error| match self.date_order {
            None if dates::is_date(date) => RowError::DateOrder(date.to_owned()),
            _ => error.into(),
        })?;

        let mut doubts = Vec::from_iter(not_booked.map(|at| self.doubt(DoubtKind::NotBooked, row, at)));
        // A cell too few or too many moves the later values to the wrong columns.
        let named = header.iter().rposition(|title| !title.is_empty()).map_or(header.len(), |last| last + 1);
        if !(named..=header.len().max(self.width)).contains(&row.cells.len()) {
            doubts.push(DoubtKind::Incomplete.because(&format!("line {}", row.line)));
        }
        let currency = self.currency(row, &mut doubts)?;
        let money = Money { units: self.units(row, currency, &mut doubts)?, currency };
        for other in self.others.iter().filter(|_| money.units > 0) {
            doubts.extend(
                other.objection(table, row.cell(other.at), money).map(|kind| self.doubt(kind, row, other.at)),
            );
        }
        doubts.extend(self.doubtful_signs.get(&row.line).map(|at| self.doubt(DoubtKind::Debit, row, *at)));
        let balance =
            table.positions(ColumnRole::Description).find(|at| BALANCE_ROW.is_part_of(row.cell(*at)));
        doubts.extend(balance.map(|at| self.doubt(DoubtKind::UnknownValue, row, at)));

        // Spreadsheets round long numbers to scientific notation, which no longer identifies a transaction.
        let id = table.cell(row, ColumnRole::Id);
        if id.split_once("E+").is_some_and(|(_, exponent)| exponent.parse::<u8>().is_ok()) {
            return Err(RowError::LostDigits);
        }

        let texts = table.positions(ColumnRole::Reference).chain(table.positions(ColumnRole::Description));
        let account = table.cell(row, ColumnRole::Account);
        Ok(StatementLine {
            reference: if is_reference(id) && !is_row_number(id) { id.into() } else { String::new() },
            payer: table.cell(row, ColumnRole::Payer).into(),
            text: Vec::from_iter(texts.map(|at| row.cell(at))).join(" "),
            account: if account.is_empty() { self.account.clone() } else { account.into() },
            doubt: doubts.into_iter().min_by_key(|doubt| doubt.kind == DoubtKind::UnknownValue),
            ..StatementLine::new(day, money)
        })
    }

    fn doubt(&self, kind: DoubtKind, row: &CsvRecord, at: usize) -> Doubt {
        kind.because(&format!("{}: {}", self.table.columns[at].title, row.cell(at)))
    }

    /// A column, an amount and its title can each name the currency. They must agree.
    fn currency(&self, row: &CsvRecord, doubts: &mut Vec<Doubt>) -> Result<Currency, RowError> {
        let table = self.table;
        let mut marks = Vec::from_iter(table.position(ColumnRole::Currency).map(|at| row.cell(at)));
        for at in MONEY.iter().filter_map(|role| table.position(*role)) {
            marks.extend(MarkedAmount::split(row.cell(at)).currency);
            marks.extend(currency_in(&table.columns[at].title));
        }

        let certain = |mark: &str| Some(currencies(mark)).filter(|all| all.len() == 1).map(|all| all[0]);
        let named = marks.iter().copied().find_map(certain);
        marks.extend(self.currency.filter(|_| named.is_none()));
        let currency =
            named.or(self.default_currency).or(self.currency.and_then(certain)).ok_or(RowError::Currency)?;

        let other = marks.iter().find(|mark| !currencies(mark).contains(&currency));
        doubts.extend(other.map(|mark| DoubtKind::OtherCurrency.because(mark)));
        Ok(currency)
    }

    fn units(&self, row: &CsvRecord, currency: Currency, doubts: &mut Vec<Doubt>) -> Result<i64, RowError> {
        let table = self.table;
        let amount = |role: ColumnRole| -> Result<i64, RowError> {
            let marked = MarkedAmount::split(table.cell(row, role));
            if role != ColumnRole::Amount && matches!(marked.number.trim(), "" | "-") {
                return Ok(0);
            }
            match spreadsheet::parse_amount(&marked.number, currency.decimals().into())? {
                units if units.abs() > Money::MAX => Err(RowError::TooLarge),
                units => Ok(if marked.is_debit { -units.abs() } else { units }),
            }
        };

        // A debit must reduce the amount whether or not the bank writes it with a minus sign.
        let units = match table.position(ColumnRole::Amount) {
            Some(_) => amount(ColumnRole::Amount)?,
            None => amount(ColumnRole::Credit)? - amount(ColumnRole::Debit)?.abs(),
        };
        if let Some(at) =
            table.position(ColumnRole::Debit).filter(|_| !matches!(amount(ColumnRole::Debit), Ok(0)))
        {
            doubts.extend((units > 0).then(|| self.doubt(DoubtKind::Debit, row, at)));
        }
        // Beside an amount, "Credit" can be a flag.
        if let Some(at) =
            table.position(ColumnRole::Credit).filter(|_| amount(ColumnRole::Credit).ok() != Some(units))
        {
            doubts.extend((units > 0).then(|| self.doubt(DoubtKind::UnknownValue, row, at)));
        }

        let Some(at) = table.position(ColumnRole::Direction) else { return Ok(units) };
        match table.meaning(row.cell(at)) {
            Some("credit") => {}
            Some("debit") => return Ok(-units.abs()),
            _ => doubts.push(self.doubt(DoubtKind::UnknownValue, row, at)),
        }
        Ok(units)
    }
}
