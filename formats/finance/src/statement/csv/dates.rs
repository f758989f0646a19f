//! The booking days of a table. All its rows have day, month and year in one order.

use registry::{DAY_MS, Timestamp};
use spreadsheet::ParseTimeError;

pub const DATE_ORDERS: [&str; 3] = ["dmy", "mdy", "ymd"];

/// The booking day is the one that the bank wrote, whatever its time zone.
fn without_time(text: &str) -> &str {
    if text.bytes().take_while(u8::is_ascii_digit).count() == 14 || text.get(8..9) == Some("T") {
        return &text[..8];
    }
    let Some((before, _)) = text.split_once(':') else { return text };
    before.trim_end_matches(|c: char| c.is_ascii_digit()).trim_end_matches(['T', ' ', ','])
}

/// The start of the day in UTC. `order` is one of [`DATE_ORDERS`]; without it, an ambiguous date is an error.
pub fn parse_day(text: &str, order: Option<&str>) -> Result<Timestamp, ParseTimeError> {
    let date = without_time(text);
    let iso = |year: &str, month: &str, day: &str| {
        format!("{}{year}-{month}-{day}", if year.len() == 2 { "20" } else { "" })
    };
    let parts: Vec<_> = date.split(['.', '/', '-', ' ']).filter(|part| !part.is_empty()).collect();
    let plain = match (&parts[..], order) {
        (&[first, ..], _) if first.len() > 2 => date.to_owned(),
        (&[day, month, year], _) if month.len() > 2 => iso(year, month, day),
        (&[day, month, year], Some("dmy")) => iso(year, month, day),
        (&[month, day, year], Some("mdy")) => iso(year, month, day),
        (&[year, month, day], Some("ymd")) => iso(year, month, day),
        _ => date.to_owned(),
    };

    // A date that contradicts the order must not be read in another one.
    let at = match spreadsheet::parse_time(&plain) {
        Err(_) if plain == date => spreadsheet::parse_time(text),
        parsed => parsed,
    };
    Ok(Timestamp(at?.as_millisecond().div_euclid(DAY_MS) * DAY_MS))
}

pub fn is_date(text: &str) -> bool {
    (6..=40).contains(&text.len()) && DATE_ORDERS.iter().any(|order| parse_day(text, Some(order)).is_ok())
}

/// The order in which all dates exist. `None`: there is none, or there are several with different results.
pub fn infer_order(dates: &[&str]) -> Option<&'static str> {
    let has = |mark: char| dates.iter().any(|date| without_time(date).contains(mark));
    // With dots, the day comes first. A year of two digits comes first only with hyphens.
    let usual = &DATE_ORDERS[..if has('.') { 1 } else { 2 + usize::from(has('-')) }];
    let mut fitting = usual.iter().filter_map(|order| {
        let days: Option<Vec<_>> = dates.iter().map(|date| parse_day(date, Some(order)).ok()).collect();
        Some((*order, days?))
    });
    let (order, days) = fitting.next()?;
    fitting.all(|(_, others)| others == days).then_some(order)
}
