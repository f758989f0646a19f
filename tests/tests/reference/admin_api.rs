//! The operations of the admin API and their requests, from the OpenAPI document.

use super::{Page, code, table};
use serde_json::Value;

fn referenced(schema: &Value) -> Option<&str> {
    schema["$ref"].as_str()?.rsplit('/').next()
}

fn type_name(schema: &Value) -> String {
    let either = |names: Vec<String>| names.join(" or ");
    if let Some(name) = referenced(schema) {
        return name.to_owned();
    }
    if let Some(choices) = schema["anyOf"].as_array().or(schema["oneOf"].as_array()) {
        return either(choices.iter().map(type_name).collect());
    }
    let name = |kind: &Value| match kind.as_str() {
        Some("array") if schema["items"].is_object() => format!("list of {}", type_name(&schema["items"])),
        kind => kind.unwrap_or("any").to_owned(),
    };
    match &schema["type"] {
        Value::Array(kinds) => either(kinds.iter().map(name).collect()),
        kind => name(kind),
    }
}

fn fields(request: &Value) -> String {
    let Some(fields) = request["properties"].as_object().filter(|fields| !fields.is_empty()) else {
        return String::new();
    };
    let row = |(name, field): (&String, &Value)| {
        let is_required = request["required"].as_array().is_some_and(|all| all.iter().any(|it| it == name));
        let default = match &field["default"] {
            _ if is_required => "required".into(),
            Value::Null => "none".into(),
            value => code(value),
        };
        [code(name), type_name(field), default, field["description"].as_str().unwrap_or_default().to_owned()]
    };
    table(["field", "type", "default", "meaning"], fields.iter().map(row))
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn admin_api_reference_is_current() {
    let document: Value = serde_json::from_str(operations::openapi::openapi_json()).unwrap();
    let section = |(path, item): (&String, &Value)| {
        let operation = &item["post"];
        let request = referenced(&operation["requestBody"]["content"]["application/json"]["schema"]);
        let reply = match &operation["responses"]["200"]["content"]["application/json"]["schema"] {
            Value::Null => "text".to_owned(),
            schema => type_name(schema),
        };
        format!(
            "\n## {}\n\n{} Returns: {reply}.\n{}",
            path.trim_start_matches("/v1/"),
            operation["description"].as_str().unwrap(),
            request.map(|name| fields(&document["components"]["schemas"][name])).unwrap_or_default()
        )
    };
    let generated: String = document["paths"].as_object().unwrap().iter().map(section).collect();
    Page::read("admin-api.md").assert_current(&generated);
}
