//! Finds dates that Excel has read in the wrong order.
//!
//! An Excel that expects the month first turns `03/04/2030` into 4 March, and leaves `25/04/2030` as text. So the column
//! has texts with a day over 12, and date cells without one. Hand-typed dates can look the same, so the column is refused.

use crate::{DateOrder, Error, error::quoted, parse_table_time};
use jiff::civil::Date;
use std::collections::BTreeMap;

/// The refusal of each column that can't be read, by its position.
pub(crate) type ColumnErrors = BTreeMap<usize, Error>;

#[derive(Default)]
pub(crate) struct SwappedDates(BTreeMap<u32, DateColumn>);

#[derive(Default)]
struct DateColumn {
    /// A text that is a date in only one order.
    text: Option<String>,
    /// The line of the first date cell that a swap would change.
    suspect: Option<u64>,
    /// Whether a date cell has a day that can't be a month.
    has_late_day: bool,
}

impl SwappedDates {
    /// `value` begins with the date in the form of ISO 8601.
    pub fn see_date(&mut self, row: u32, column: u32, value: &str) {
        let Some(date) = value.get(..10).and_then(|date| date.parse::<Date>().ok()) else { return };
        let column = self.0.entry(column).or_default();
        column.has_late_day |= date.day() > 12;
        if date.day() != date.month() {
            column.suspect.get_or_insert(u64::from(row) + 1);
        }
    }

    pub fn see_text(&mut self, column: u32, value: &str) {
        // Most texts are no dates, and this is the quickest way to tell.
        if !matches!(
            value.as_bytes(),
            [b'0'..=b'9', b'/' | b'-' | b'.', ..] | [b'0'..=b'9', _, b'/' | b'-' | b'.', ..]
        ) {
            return;
        }
        let column = self.0.entry(column).or_default();
        let is_date = |order| parse_table_time(value, Some(order)).is_ok();
        if column.text.is_none() && is_date(DateOrder::DayFirst) != is_date(DateOrder::MonthFirst) {
            column.text = Some(quoted(value));
        }
    }

    pub fn errors(self) -> ColumnErrors {
        let error = |(at, column): (u32, DateColumn)| {
            let message = format!(
                "Excel may have swapped day and month in column {}: its date cells have no day over 12, and {} is \
                 text. Use the file that Excel opened, or check these dates and write them all as 2030-01-31",
                at + 1,
                column.text?
            );
            Some((at as usize, Error::fatal(column.suspect?, message)))
        };
        self.0.into_iter().filter(|(_, column)| !column.has_late_day).filter_map(error).collect()
    }
}
