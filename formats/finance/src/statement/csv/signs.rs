//! Finds amounts that look like credits, although the other rows show that they may lack a minus sign.

use super::{ColumnRole, StatementTable, amounts::MarkedAmount, dates::parse_day, roles::without_currency};
use crate::statement::words::BALANCE_TITLES;
use spreadsheet::{CsvRecord, DateOrder};
use std::collections::BTreeMap;

/// The lines of such rows, each with the column that speaks against it.
pub fn doubtful(
    table: &StatementTable,
    rows: &[&CsvRecord],
    date_order: Option<DateOrder>,
) -> BTreeMap<u64, usize> {
    let mut found = BTreeMap::new();
    let Some(amount) = table.position(ColumnRole::Amount) else { return found };
    if table.position(ColumnRole::Direction).is_some() {
        return found;
    }

    // Some banks write a plus before every credit.
    let positive = rows.iter().copied().filter(|row| value(row, amount) > Some(0));
    let (signed, unsigned): (Vec<_>, Vec<_>) = positive.partition(|row| row.cell(amount).contains('+'));
    if signed.len() > unsigned.len() {
        found.extend(unsigned.iter().map(|row| (row.line, amount)));
    }

    let balance = table
        .columns
        .iter()
        .position(|column| column.role.is_none() && BALANCE_TITLES.has(&without_currency(&column.title)));
    let Some(balance) = balance else { return found };

    // The oldest row is the first or the last. If both have one day, the order that explains more rows counts.
    let day = |row: Option<&&CsvRecord>| parse_day(table.cell(row?, ColumnRole::Date), date_order).ok();
    let reversed = Vec::from_iter(rows.iter().rev().copied());
    let orders = [rows, &reversed[..]].into_iter().filter(|rows| day(rows.first()) <= day(rows.last()));
    let best = orders
        .map(|rows| BalanceSteps::of(rows, amount, balance))
        .max_by_key(|steps| (steps.agreeing + steps.opposite.len(), steps.agreeing));
    found.extend(best.unwrap_or_default().opposite.into_iter().map(|line| (line, balance)));
    found
}

fn value(row: &CsvRecord, at: usize) -> Option<i64> {
    MarkedAmount::split(row.cell(at)).value()
}

/// How the balance changes from row to row. An export can leave rows out, so other changes mean nothing.
#[derive(Default)]
struct BalanceSteps {
    agreeing: usize,
    /// The lines on which it changes by the amount, but in the other direction.
    opposite: Vec<u64>,
}

impl BalanceSteps {
    fn of(oldest_first: &[&CsvRecord], amount: usize, balance: usize) -> BalanceSteps {
        let mut steps = BalanceSteps::default();
        for pair in oldest_first.windows(2) {
            let Some((before, after)) = value(pair[0], balance).zip(value(pair[1], balance)) else {
                continue;
            };
            match value(pair[1], amount) {
                Some(units) if before.checked_add(units) == Some(after) => steps.agreeing += 1,
                Some(units) if before.checked_sub(units) == Some(after) => steps.opposite.push(pair[1].line),
                _ => {}
            }
        }
        steps
    }
}
