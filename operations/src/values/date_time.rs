//! Instants in requests and responses.

use crate::ParseFieldError;
use registry::Timestamp;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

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

    /// Parses RFC 3339, or a date or time in any form that a table can have. Without an offset it is in UTC.
    fn from_str(text: &str) -> Result<DateTime, ParseFieldError> {
        let as_in_table = || spreadsheet::parse_time(text).map(|at| Timestamp(at.as_millisecond()));
        Timestamp::parse(text).map_or_else(as_in_table, Ok).map(DateTime).map_err(ParseFieldError::DateTime)
    }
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
