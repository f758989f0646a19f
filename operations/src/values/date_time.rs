//! Instants in requests and responses.

use crate::api_error::ParseFieldError;
use registry::{DAY_MS, Timestamp};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use spreadsheet::DateOrder;
use std::borrow::Cow;

/// The words in German, French and Dutch dates that don't begin an English month's name. The CLI has no catalog of texts.
const TRANSLATIONS: [(&str, &[&str]); 13] = [
    ("jan", &["janv", "janvier", "januari"]),
    ("feb", &["févr", "février", "februari"]),
    ("mar", &["märz", "mars", "mrt", "maart"]),
    ("apr", &["avr", "avril"]),
    ("may", &["mai", "mei"]),
    ("jun", &["juni", "juin"]),
    ("jul", &["juli", "juil", "juillet"]),
    ("aug", &["août", "augustus"]),
    ("sep", &["septembre"]),
    ("oct", &["okt", "oktober", "octobre"]),
    ("nov", &["novembre"]),
    ("dec", &["dez", "dezember", "déc", "décembre"]),
    ("at", &["um", "à", "om"]),
];

/// An instant as RFC 3339 text in UTC, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DateTime(pub Timestamp);

impl Serialize for DateTime {
    fn serialize<S: serde::Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for DateTime {
    fn deserialize<D: serde::Deserializer<'de>>(d: D) -> Result<DateTime, D::Error> {
        String::deserialize(d)?.parse().map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for DateTime {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "DateTime".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "format": "date-time" })
    }
}

impl std::str::FromStr for DateTime {
    type Err = ParseFieldError;

    /// Parses RFC 3339, any form that a table can have, or a date or time as the panel and mails print it. Without an
    /// offset it is in UTC.
    fn from_str(text: &str) -> Result<DateTime, ParseFieldError> {
        // The error must quote what was typed.
        let at = parse_file_time(text).or_else(|error| parse_file_time(&in_english(text)).map_err(|_| error));
        at.map(DateTime).map_err(ParseFieldError::DateTime)
    }
}

/// A date or time in a file, where months have only their English names.
fn parse_file_time(text: &str) -> Result<Timestamp, spreadsheet::ParseTimeError> {
    let as_in_table = || spreadsheet::parse_time(text).map(|at| Timestamp(at.as_millisecond()));
    Timestamp::parse(text).map_or_else(as_in_table, Ok)
}

fn in_english(text: &str) -> String {
    let text = text.to_lowercase();
    let words = text.split_whitespace().map(|word| {
        let known = TRANSLATIONS.iter().find(|(_, others)| others.contains(&word.trim_end_matches('.')));
        known.map_or(word, |(english, _)| *english)
    });
    Vec::from_iter(words).join(" ")
}

/// The last instant up to `latest` that has a time of day such as `14:02` or `14:02:07 UTC`.
pub fn parse_time_of_day(text: &str, latest: Timestamp) -> Option<Timestamp> {
    if !text.contains(':') {
        return None;
    }
    // With an offset, its date can differ from that in UTC.
    let dates = [1, 0, -1, -2].map(|days| latest.plus_ms(days * DAY_MS).date());
    dates.iter().map_while(|date| parse_time(&format!("{date} {text}"))).find(|at| *at <= latest)
}

/// The start of a day in UTC. It is the day that the text names, whatever time and time zone follow.
///
/// # Errors
/// It is no date, or can mean two days.
pub fn parse_day(text: &str, order: Option<DateOrder>) -> Result<Timestamp, spreadsheet::ParseTimeError> {
    finance::parse_day(text, order)
        .or_else(|error| finance::parse_day(&in_english(text), order).map_err(|_| error))
}

/// A date or time as [`DateTime`] reads it.
pub fn parse_time(text: &str) -> Option<Timestamp> {
    text.parse::<DateTime>().ok().map(|time| time.0)
}

impl std::fmt::Display for DateTime {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}
