//! The booking days of a table. All its rows have day, month and year in one order.

use registry::{DAY_MS, Timestamp};
use spreadsheet::{DateOrder, ParseTimeError, parse_table_day};

/// What users call each of [`DateOrder::ALL`].
pub const DATE_ORDERS: [&str; 3] = ["dmy", "mdy", "ymd"];

pub fn named_order(name: &str) -> Option<DateOrder> {
    DATE_ORDERS.iter().position(|known| *known == name).map(|at| DateOrder::ALL[at])
}

/// The start in UTC of the day that the bank wrote. Without an order, an ambiguous date is an error.
pub fn parse_day(text: &str, order: Option<DateOrder>) -> Result<Timestamp, ParseTimeError> {
    Ok(Timestamp(parse_table_day(text, order)?.as_millisecond().div_euclid(DAY_MS) * DAY_MS))
}

pub fn is_date(text: &str) -> bool {
    (6..=40).contains(&text.len()) && DateOrder::ALL.iter().any(|order| parse_day(text, Some(*order)).is_ok())
}
