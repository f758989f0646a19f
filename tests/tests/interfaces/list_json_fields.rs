//! Lists the fields of a JSON value with their types, as in `.rows[].index number`.

use super::Lines;
use serde_json::Value;

/// Adds a line for each field below `path`. `text` gives the type of a string from its path and content.
pub fn list(path: &str, value: &Value, text: &impl Fn(&str, &str) -> String, lines: &mut Lines) {
    let kind = match value {
        Value::Null => "null".to_owned(),
        Value::Bool(_) => "boolean".to_owned(),
        Value::Number(_) => "number".to_owned(),
        Value::String(string) => text(path, string),
        Value::Array(items) => {
            items.iter().for_each(|item| list(&format!("{path}[]"), item, text, lines));
            "array".to_owned()
        }
        Value::Object(fields) => {
            for (key, field) in fields {
                let is_name = key.starts_with(char::is_alphabetic)
                    && key.chars().all(|c| c.is_alphanumeric() || "_-".contains(c));
                // Other keys are data.
                let key = if is_name { key } else { "*" };
                list(&format!("{}.{key}", path.strip_suffix('.').unwrap_or(path)), field, text, lines);
            }
            "object".to_owned()
        }
    };
    lines.insert(format!("{path} {kind}"));
}
