//! Reads a policy from TOML in a test, like from a policy file.

use registry::{
    Timestamp,
    tld::{Policy, PolicyReader, RawValue, SpannedValue},
};
use toml::{Table, Value};

/// `instant` converts a text that means an instant. For other texts it returns `None`.
fn to_value(value: &Value, instant: &dyn Fn(&str) -> Option<Timestamp>) -> SpannedValue {
    let plain = match value {
        Value::String(text) => instant(text).map_or_else(|| RawValue::Text(text.clone()), RawValue::Time),
        Value::Integer(number) => RawValue::Number(*number),
        Value::Boolean(flag) => RawValue::Flag(*flag),
        Value::Datetime(at) => Timestamp::parse(&at.to_string()).map_or(RawValue::Other, RawValue::Time),
        Value::Array(items) => RawValue::List(items.iter().map(|item| to_value(item, instant)).collect()),
        Value::Table(table) => RawValue::Table(
            table.iter().map(|(key, value)| (key.clone(), to_value(value, instant))).collect(),
        ),
        Value::Float(_) => RawValue::Other,
    };
    SpannedValue { at: 0, value: plain }
}

/// A policy with keys from a file applied to it.
pub fn policy(mut policy: Policy, keys: &Table, instant: &dyn Fn(&str) -> Option<Timestamp>) -> Policy {
    for (key, value) in keys {
        let mut reader = PolicyReader::default();
        let is_read = policy.read(key, &to_value(value, instant), &mut reader);
        assert!(reader.diagnostics.is_empty(), "{key}: {:?}", reader.diagnostics);
        assert!(is_read || policy.set(key, value.clone()), "{key} = {value}");
    }
    policy
}
