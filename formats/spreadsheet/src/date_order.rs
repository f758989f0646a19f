//! The dates of a table. `03/04/2030` has two meanings, unless the other dates show which part comes first.

use crate::{
    ParseTimeError,
    parse_dates::{Cause, is_digits, month_number, number},
    parse_time,
};
use jiff::{Timestamp, civil::Date};

/// Which part of a date comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DateOrder {
    DayFirst,
    MonthFirst,
    YearFirst,
}

impl DateOrder {
    pub const ALL: [DateOrder; 3] = [DateOrder::DayFirst, DateOrder::MonthFirst, DateOrder::YearFirst];

    /// The only order in which all dates exist. Cells that are no dates don't count.
    pub fn infer(cells: impl IntoIterator<Item = impl AsRef<str>>) -> Option<DateOrder> {
        let mut possible = DateOrder::ALL.to_vec();
        let mut has_dots = false;
        for cell in cells {
            let Some(date) = DateParts::split(cell.as_ref()) else { continue };
            let fits =
                |order: &DateOrder| date.usual_orders.contains(order) && date.in_order(*order).is_some();
            if date.usual_orders == [DateOrder::DayFirst] {
                has_dots = true;
            } else if DateOrder::ALL.iter().any(fits) {
                possible.retain(fits);
            }
        }

        // Dates with dots can contradict the others, but prove nothing about them.
        let [order] = possible[..] else { return None };
        (!has_dots || order == DateOrder::DayFirst).then_some(order)
    }
}

/// As [`parse_time`], for a cell of a table with this order. A year of two digits is between 1969 and 2068, as in POSIX.
pub fn parse_table_time(text: &str, order: Option<DateOrder>) -> Result<Timestamp, ParseTimeError> {
    let Some(date) = DateParts::split(text) else { return parse_time(text) };
    let error = |cause| ParseTimeError { text: text.to_owned(), cause };

    // A date that contradicts the order must not be read in another one.
    let orders = if order.is_some() { order.as_slice() } else { date.usual_orders };
    let mut days = orders.iter().filter_map(|order| date.in_order(*order));
    let day = days.next().ok_or_else(|| error(Cause::Impossible))?;
    if days.any(|other| other != day) {
        return Err(error(Cause::Ambiguous));
    }
    parse_time(&format!("{day}{}", date.time)).map_err(|failed| error(failed.cause))
}

/// An instant in UTC on the day that a cell names, whatever time and time zone follow.
pub fn parse_table_day(text: &str, order: Option<DateOrder>) -> Result<Timestamp, ParseTimeError> {
    // Some programs write the year after the time.
    parse_table_time(without_time(text), order).or_else(|_| parse_table_time(text, order))
}

fn without_time(text: &str) -> &str {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    if digits == 14 || digits == 8 && text[8..].starts_with('T') {
        return &text[..8];
    }
    let Some((before, _)) = text.split_once(':') else { return text.trim_end_matches(" UTC") };
    before.trim_end_matches(|c: char| c.is_ascii_digit()).trim_end_matches(['T', ' ', ','])
}

/// A date that begins with a number of one or two digits.
struct DateParts<'t> {
    parts: [&'t str; 3],
    /// The orders in which people write a date with its marks.
    usual_orders: &'static [DateOrder],
    time: &'t str,
}

impl<'t> DateParts<'t> {
    fn split(text: &'t str) -> Option<DateParts<'t>> {
        let (date, time) = text.split_at(without_time(text).len());
        let mut words = date.split(['.', '/', '-', ' ']).filter(|word| !word.is_empty());
        let parts = [words.next()?, words.next()?, words.next()?];
        let is_short = |part: &str| part.len() <= 2 && is_digits(part);
        if words.next().is_some() || !is_short(parts[0]) || !is_digits(parts[2]) {
            return None;
        }

        let has_month_name = !is_digits(parts[1]) && month_number(parts[1]).is_some();
        let usual_orders: &'static [DateOrder] = if has_month_name {
            &DateOrder::ALL
        } else if !is_short(parts[1]) {
            return None;
        } else if date.contains('.') {
            &[DateOrder::DayFirst]
        } else if date.contains('-') {
            &DateOrder::ALL
        } else {
            &[DateOrder::DayFirst, DateOrder::MonthFirst]
        };
        Some(DateParts { parts, usual_orders, time })
    }

    fn in_order(&self, order: DateOrder) -> Option<Date> {
        let [first, second, third] = self.parts;
        // The day stands before a month's name, whatever the order of the other dates.
        let order = if is_digits(second) { order } else { DateOrder::DayFirst };
        let [year, month, day] = match order {
            DateOrder::DayFirst => [third, second, first],
            DateOrder::MonthFirst => [third, first, second],
            DateOrder::YearFirst => [first, second, third],
        };
        let year = match (year.len(), number::<i16>(year)?) {
            (4, year) => year,
            (2, year @ 69..) => 1900 + year,
            (2, year) => 2000 + year,
            _ => return None,
        };
        Date::new(year, month_number(month)?, number(day)?).ok()
    }
}
