//! States and kinds in replies, which a client also reads from a newer node.

use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::{borrow::Cow, fmt};
use words::Word;

/// A variant of `T`, or a word that this version doesn't know. In JSON and its schema, it is a plain string.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Open<T> {
    Known(T),
    Unknown(String),
}

impl<T: Word> Open<T> {
    /// The variant, if this version knows the word.
    pub fn known(&self) -> Option<T> {
        match self {
            Open::Known(variant) => Some(*variant),
            Open::Unknown(_) => None,
        }
    }

    pub fn as_str(&self) -> &str {
        match self {
            Open::Known(variant) => variant.word(),
            Open::Unknown(word) => word,
        }
    }
}

/// The empty word.
impl<T> Default for Open<T> {
    fn default() -> Open<T> {
        Open::Unknown(String::new())
    }
}

impl<T: Word> From<T> for Open<T> {
    fn from(variant: T) -> Open<T> {
        Open::Known(variant)
    }
}

impl<T: Word + PartialEq> PartialEq<T> for Open<T> {
    fn eq(&self, variant: &T) -> bool {
        self.known() == Some(*variant)
    }
}

impl<T: Word> fmt::Display for Open<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl<T: Word> Serialize for Open<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

impl<'de, T: Word> Deserialize<'de> for Open<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Open<T>, D::Error> {
        let word = String::deserialize(deserializer)?;
        Ok(T::from_word(&word).map_or(Open::Unknown(word), Open::Known))
    }
}

impl<T> JsonSchema for Open<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        String::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        String::json_schema(generator)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::launch::ApplicationStatus;
    use serde_json::json;

    #[test]
    fn json_holds_the_word_and_not_the_name_of_the_variant() {
        let status = Open::from(ApplicationStatus::PendingAllocation);
        assert_eq!(json!(status), "pendingAllocation");

        let decoded: Open<ApplicationStatus> = serde_json::from_value(json!("pendingAllocation")).unwrap();
        assert_eq!(decoded, status);
    }

    #[test]
    fn the_schema_is_that_of_a_string() {
        let mut generator = SchemaGenerator::default();
        let open = generator.subschema_for::<Option<Open<ApplicationStatus>>>();
        assert_eq!(open, generator.subschema_for::<Option<String>>());
    }
}
