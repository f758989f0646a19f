//! Dates with slashes. `03/04/2030` has two meanings, unless other dates of its table show which part comes first.

use spreadsheet::TableReader;

const COLUMNS: [&str; 7] = [
    "expiry",
    "created",
    "updated",
    "transferred",
    "transfer_requested",
    "transfer_answer_at",
    "transfer_expiry",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DateOrder {
    DayFirst,
    MonthFirst,
}

impl DateOrder {
    /// The order of the dates that can have only one. `None`: there are none, or they disagree.
    pub fn detect(rows: TableReader<'_>) -> Option<DateOrder> {
        let mut found = None;
        for row in rows.flatten() {
            for (first, second, _) in COLUMNS.iter().filter_map(|column| parts(row.get(column))) {
                let order = match (first > 12, second > 12) {
                    (true, false) => DateOrder::DayFirst,
                    (false, true) => DateOrder::MonthFirst,
                    _ => continue,
                };
                if *found.get_or_insert(order) != order {
                    return None;
                }
            }
        }
        found
    }

    pub fn notice(self) -> &'static str {
        match self {
            DateOrder::DayFirst => {
                "in dates with slashes, the day comes first, as other dates of the table show"
            }
            DateOrder::MonthFirst => {
                "in dates with slashes, the month comes first, as other dates of the table show"
            }
        }
    }
}

/// The text with the year first, if it is a date with slashes and `order` knows how to read it.
pub(super) fn with_year_first(
    text: &str,
    order: impl FnOnce() -> Option<DateOrder>,
) -> Option<(String, DateOrder)> {
    let (first, second, rest) = parts(text)?;
    let order = order()?;
    let (year, time) = rest.split_at(4);
    let (day, month) = if order == DateOrder::DayFirst { (first, second) } else { (second, first) };
    Some((format!("{year}-{month:02}-{day:02}{time}"), order))
}

/// The two numbers before a year of four digits, and the rest from the year on.
fn parts(text: &str) -> Option<(u8, u8, &str)> {
    let mut parts = text.splitn(3, '/');
    let first = parts.next()?.parse().ok()?;
    let second = parts.next()?.parse().ok()?;
    let rest = parts.next()?;
    (rest.bytes().take_while(u8::is_ascii_digit).count() == 4).then_some((first, second, rest))
}
