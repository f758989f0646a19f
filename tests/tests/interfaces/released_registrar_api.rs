//! `registrar-api.txt`: the operations of the registrars' HTTP API with their scopes, parameters, statuses and headers,
//! and the members of its schemas, as in `Domain.expires_at string`. Generated clients use all these names.
//!
//! A line with `requires` lists all that a request's body must have, so no member can become required. One with
//! `always` names a member that a response can't leave out. One that begins with `event` names a type of event.

use super::{Lines, check, is_in, read};
use serde_json::{Value, json};

pub const FILE: &str = "registrar-api.txt";

fn members(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

/// The items of a list, or a single value.
fn items(value: &Value) -> &[Value] {
    match value {
        Value::Array(items) => items,
        Value::Null => &[],
        single => std::slice::from_ref(single),
    }
}

fn add_schema(path: &str, schema: &Value, lines: &mut Lines) {
    for kind in items(&schema["type"]).iter().chain(items(&schema["$ref"])) {
        lines
            .insert(format!("{path} {}", kind.as_str().unwrap().trim_start_matches("#/components/schemas/")));
    }
    for value in items(&schema["enum"]).iter().chain(items(&schema["const"])) {
        lines.insert(format!("{path} {value}"));
    }
    // Only requests refuse unknown members.
    if schema["additionalProperties"] == false {
        let required: Lines = items(&schema["required"]).iter().map(Value::to_string).collect();
        lines.insert(format!("{path} requires [{}]", Vec::from_iter(required).join(", ")));
    } else {
        lines.extend(items(&schema["required"]).iter().map(|name| format!("{path} always has {name}")));
    }

    for (name, member) in members(&schema["properties"]) {
        add_schema(&format!("{path}.{name}"), member, lines);
    }
    for (keyword, suffix) in
        [("items", "[]"), ("additionalProperties", ".*"), ("allOf", ""), ("anyOf", ""), ("oneOf", "")]
    {
        for inner in items(&schema[keyword]) {
            add_schema(&format!("{path}{suffix}"), inner, lines);
        }
    }
}

fn add_operation(route: &str, operation: &Value, lines: &mut Lines) {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    lines.insert(format!("{route} is {}", text(&operation["operationId"])));
    lines.insert(format!("{route} needs {}", text(&operation["x-scope"])));
    for parameter in items(&operation["parameters"]) {
        let path = format!("{route} {} {}", text(&parameter["in"]), text(&parameter["name"]));
        add_schema(&path, &parameter["schema"], lines);
    }

    let responses = members(&operation["responses"]).map(|(status, response)| (status.as_str(), response));
    for (label, message) in responses.chain([("request", &operation["requestBody"])]) {
        lines.extend(members(&message["headers"]).map(|(name, _)| format!("{route} {label} header {name}")));
        for (media_type, content) in members(&message["content"]) {
            add_schema(&format!("{route} {label} {media_type}"), &content["schema"], lines);
        }
    }
}

fn describe(document: &Value) -> Lines {
    let mut lines = Lines::new();
    let prefix = document["servers"][0]["url"].as_str().unwrap();
    for (path, methods) in members(&document["paths"]) {
        for (method, operation) in members(methods) {
            add_operation(&format!("{} {prefix}{path}", method.to_uppercase()), operation, &mut lines);
        }
    }
    for (name, schema) in members(&document["components"]["schemas"]) {
        add_schema(name, schema, &mut lines);
    }
    lines
}

fn document() -> Value {
    serde_json::from_str(::registrar_api::openapi_json()).unwrap()
}

pub fn record() -> Lines {
    let mut lines = describe(&document());
    lines.extend(registry::webhook::event::TYPES.iter().map(|name| format!("event {name}")));
    lines
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn registrar_api_keeps_its_operations_and_members() {
    let found = record();
    check(FILE, |line| is_in(&found, line));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_breaking_change_loses_a_line() {
    let mut released = read(FILE);
    released.retain(|line| !line.starts_with("event "));
    let is_kept = |document: &Value| {
        let found = describe(document);
        released.iter().all(|line| found.contains(line))
    };
    assert!(is_kept(&document()));

    for (pointer, value) in [
        ("/paths/~1domains", json!({})),
        ("/paths/~1domains/post/x-scope", json!("other")),
        ("/paths/~1domains/post/responses/201", json!({})),
        ("/paths/~1domains/get/parameters", json!([])),
        ("/components/schemas/Domain/properties/roid/type", json!("integer")),
        ("/components/schemas/Domain/required", json!(["name"])),
        ("/components/schemas/NewDomain/required", json!(["name", "years"])),
    ] {
        let mut changed = document();
        *changed.pointer_mut(pointer).expect(pointer) = value;
        assert!(!is_kept(&changed), "{pointer}");
    }
}
