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

#[cfg(test)]
mod tests {
    use crate::audit::SelectChanges;
    use serde_json::{Value, json};

    #[test]
    fn a_number_and_its_digits_select_the_same_bulk_action() {
        let parse = |bulk: Value| serde_json::from_value::<SelectChanges>(json!({"bulk": bulk})).ok();
        let number = 359_719_080_131_575_346_u64;
        for value in [json!(number), json!(number.to_string())] {
            assert_eq!(parse(value).and_then(|it| it.bulk), Some(number));
        }
        for value in [json!("soon"), json!(-1), json!(3.6e17)] {
            assert_eq!(parse(value), None);
        }
    }
}
