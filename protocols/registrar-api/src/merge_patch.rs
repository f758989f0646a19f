//! Turns the members of a JSON merge patch (RFC 7396) into what a command adds and removes.

use crate::problem::Problem;
use registry::{
    Refusal,
    types::epp_status::{Status, Statuses},
};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{
    Deserialize, Deserializer,
    de::{MapAccess, Visitor, value::MapAccessDeserializer},
};
use serde_json::{Map, Value};
use std::{borrow::Cow, fmt, marker::PhantomData};

/// A member of a patch. Its struct needs `#[serde(default)]`.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) enum Patch<T> {
    #[default]
    Absent,
    Null,
    Value(T),
}

impl<T> From<Option<T>> for Patch<T> {
    fn from(value: Option<T>) -> Patch<T> {
        value.map_or(Patch::Null, Patch::Value)
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Patch<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Patch<T>, D::Error> {
        Option::<T>::deserialize(from).map(Patch::from)
    }
}

/// Reads a struct whose members are all optional. Serde would take `[]` for it, which then would remove nothing.
pub(crate) fn object<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<Patch<T>, D::Error> {
    from.deserialize_any(ObjectVisitor(PhantomData))
}

/// Reads a list, or `null` as an empty one.
pub(crate) fn list<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<Vec<T>, D::Error> {
    Option::<Vec<T>>::deserialize(from).map(Option::unwrap_or_default)
}

struct ObjectVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for ObjectVisitor<T> {
    type Value = Patch<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object or null")
    }

    fn visit_unit<E>(self) -> Result<Patch<T>, E> {
        Ok(Patch::Null)
    }

    fn visit_map<A: MapAccess<'de>>(self, members: A) -> Result<Patch<T>, A::Error> {
        T::deserialize(MapAccessDeserializer::new(members)).map(Patch::Value)
    }
}

impl<T: JsonSchema> JsonSchema for Patch<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        Option::<T>::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        Option::<T>::json_schema(generator)
    }
}

impl<T: Clone + Default> Patch<T> {
    /// The new value, if the patch has one. `null` gives the empty value.
    pub fn replacement(&self) -> Option<T> {
        match self {
            Patch::Absent => None,
            Patch::Null => Some(T::default()),
            Patch::Value(value) => Some(value.clone()),
        }
    }
}

impl<T> Patch<T> {
    /// The same for a member of this object. Removing the object empties all of them.
    pub fn member<M: Clone + Default>(&self, select: impl FnOnce(&T) -> &Patch<M>) -> Option<M> {
        match self {
            Patch::Absent => None,
            Patch::Null => Some(M::default()),
            Patch::Value(object) => select(object).replacement(),
        }
    }
}

pub(crate) struct Difference<T> {
    pub add: Vec<T>,
    pub rem: Vec<T>,
}

impl<T: Clone + PartialEq> Difference<T> {
    /// `new` is `None` if the list stays as it is.
    pub fn new(old: &[T], new: Option<Vec<T>>) -> Difference<T> {
        let Some(mut add) = new else { return Difference { add: Vec::new(), rem: Vec::new() } };
        let rem = old.iter().filter(|item| !add.contains(item)).cloned().collect();
        add.retain(|item| !old.contains(item));
        Difference { add, rem }
    }
}

/// Replaces the client statuses. Others that the object shows are ignored, so a client can send back the list that it got.
pub(crate) fn status_difference(
    patch: &Patch<Vec<String>>,
    stored: Statuses,
    shown: &[impl AsRef<str>],
    settable: &[Status],
) -> Result<Difference<String>, Problem> {
    let is_settable = |word: &str| settable.iter().any(|status| status.as_str() == word);
    let is_known =
        |word: &str| is_settable(word) || word == "ok" || shown.iter().any(|shown| shown.as_ref() == word);

    let mut new = patch.replacement();
    if let Some(words) = &mut new {
        if let Some(word) = words.iter().find(|word| !is_known(word)) {
            return Err(Refusal::StatusNotSettable { status: word.chars().take(64).collect() }.into());
        }
        words.retain(|word| is_settable(word));
    }
    let old: Vec<String> =
        stored.iter().map(Status::as_str).filter(|word| is_settable(word)).map(str::to_owned).collect();
    Ok(Difference::new(&old, new))
}

/// Applies a patch to a JSON value. A `null` for a member that it lacks stays, so that a misspelled name is noticed.
pub(crate) fn merge(target: &mut Value, patch: &Map<String, Value>) {
    let Value::Object(members) = target else {
        *target = patch.clone().into();
        return;
    };
    for (name, value) in patch {
        match value {
            Value::Object(inner) => merge(members.entry(name.as_str()).or_insert(Value::Null), inner),
            Value::Null if members.contains_key(name) => drop(members.remove(name)),
            _ => drop(members.insert(name.clone(), value.clone())),
        }
    }
}
