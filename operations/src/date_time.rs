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
        let text = String::deserialize(d)?;
        Timestamp::parse(&text)
            .map(DateTime)
            .ok_or_else(|| serde::de::Error::custom(format_args!("{text:?} is not an RFC 3339 instant")))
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

    /// Parses an RFC 3339 instant, or a date, which means its first instant in UTC.
    fn from_str(text: &str) -> Result<DateTime, ParseFieldError> {
        Timestamp::parse(text).map(DateTime).ok_or_else(|| ParseFieldError::DateTime(text.to_owned()))
    }
}

impl std::fmt::Display for DateTime {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}
