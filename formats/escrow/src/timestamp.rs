//! Instants as the files write them.

use crate::{RecordError, source_report::ObjectDiagnostics};
use jiff::{Timestamp, civil::Date, tz::Offset};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spreadsheet::{DateOrder, parse_table_time};
use std::fmt;

/// Milliseconds since 1970 in UTC.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct RecordTime(pub i64);

impl RecordTime {
    /// Parses RFC 3339, and what databases and spreadsheets write. Without a zone it is UTC, and a date means its first instant.
    pub fn parse(text: &str) -> Option<RecordTime> {
        RecordTime::try_parse(text).ok()
    }

    pub(crate) fn try_parse(text: &str) -> Result<RecordTime, RecordError> {
        // Exports have millions of plain dates, for which the general parser is slow.
        if matches!(text.as_bytes(), [_, _, _, _, b'-', _, _, b'-', _, _])
            && let Ok(instant) = text.parse::<Date>().and_then(|date| Offset::UTC.to_timestamp(date.into()))
        {
            return Ok(RecordTime(instant.as_millisecond()));
        }

        let instant = text.trim().parse::<Timestamp>().or_else(|_| spreadsheet::parse_time(text))?;
        Ok(RecordTime(instant.as_millisecond()))
    }

    /// A time in a plain file, where UTC is the documented default.
    pub(crate) fn from_cell(text: &str, at: ObjectDiagnostics<'_>) -> Result<RecordTime, RecordError> {
        let time = RecordTime::try_parse(text)?;
        let mut numbers = text.splitn(3, '.').map(str::parse::<u8>);
        if let (Some(Ok(day)), Some(Ok(month))) = (numbers.next(), numbers.next())
            && day <= 12
            && day != month
        {
            at.assumed("in dates with dots, the day comes first");
        }
        Ok(time)
    }

    /// A time in a column of dates. `date_order` reads the whole table, so it is asked only if the cell needs it.
    pub(crate) fn from_table(
        text: &str,
        date_order: &dyn Fn() -> Option<DateOrder>,
        at: ObjectDiagnostics<'_>,
    ) -> Result<RecordTime, RecordError> {
        if let Ok(time) = RecordTime::from_cell(text, at) {
            return Ok(time);
        }
        if let Ok(instant) = parse_table_time(text, None) {
            at.assumed("a year of two digits is between 1969 and 2068");
            return Ok(RecordTime(instant.as_millisecond()));
        }

        let order = date_order();
        let instant = parse_table_time(text, order)?;
        let first = match order {
            Some(DateOrder::MonthFirst) => "month",
            Some(DateOrder::YearFirst) => "year",
            _ => "day",
        };
        at.assumed(format!("the {first} comes first in a date, as other dates of the table show"));
        Ok(RecordTime(instant.as_millisecond()))
    }

    /// A time in a deposit, where RFC 9022 section 4.1 asks for RFC 3339.
    pub(crate) fn from_deposit(text: &str, at: ObjectDiagnostics<'_>) -> Result<RecordTime, RecordError> {
        if let Ok(instant) = text.parse::<Timestamp>() {
            return Ok(RecordTime(instant.as_millisecond()));
        }
        let time = RecordTime::from_cell(text, at)?;
        at.assumed("times that don't follow RFC 3339 are in UTC, unless they have an offset");
        Ok(time)
    }
}

/// `2026-01-31T12:00:00.000Z`
impl fmt::Display for RecordTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match Timestamp::from_millisecond(self.0) {
            Ok(instant) => write!(f, "{instant:.3}"),
            Err(_) => write!(f, "{} ms after 1970", self.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_registry_and_database_formats() {
        let noon = Some(RecordTime(1_769_860_800_000));
        for text in [
            "2026-01-31T12:00:00Z",
            "2026-01-31T12:00:00.0Z",
            "2026-01-31T14:00:00+02:00",
            "2026-01-31 12:00:00",
            "2026-01-31 12:00:00.000",
            " 2026-01-31T12:00:00.000Z ",
        ] {
            assert_eq!(RecordTime::parse(text), noon, "{text}");
        }
        assert_eq!(RecordTime::parse("2026-01-31"), Some(RecordTime(1_769_817_600_000)));
        for text in
            ["", "31.01.26", "01/02/2026", "2026-02-30", "2026-01-31T12:00:00+99:00", "0000-00-00 00:00:00"]
        {
            assert_eq!(RecordTime::parse(text), None, "{text}");
        }
        for never in ["9999-12-31", "9999-12-31T23:59:59Z"] {
            assert_eq!(RecordTime::parse(never), Some(RecordTime(registry::Timestamp::LAST.0)), "{never}");
        }
        assert_eq!(RecordTime(1_769_860_800_000).to_string(), "2026-01-31T12:00:00.000Z");
    }
}
