//! Numbers that can exceed 2^53, which JavaScript and `jq` round. Inputs take them as strings too.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, de::Error};

/// A number, or its decimal digits as a string.
#[derive(Deserialize, JsonSchema)]
#[serde(untagged, expecting = "expected a number, or its digits as a string")]
pub(super) enum LargeNumber {
    Number(u64),
    Text(String),
}

pub(super) fn optional<'de, D: Deserializer<'de>>(from: D) -> Result<Option<u64>, D::Error> {
    match Option::deserialize(from)? {
        None => Ok(None),
        Some(LargeNumber::Number(number)) => Ok(Some(number)),
        Some(LargeNumber::Text(text)) => {
            text.parse().map(Some).map_err(|_| D::Error::custom(format!("{text:?} is not a number")))
        }
    }
}
