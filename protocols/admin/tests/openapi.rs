//! Tests the OpenAPI document: it is served, its copy in the docs is current, and it describes every request.

use crate::{support::Node, transport::raw};
use serde_json::Value;
use std::collections::BTreeSet;

const COPY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/reference/openapi.json");

#[tokio::test]
async fn docs_have_the_served_document() {
    let node = Node::start().await;
    let request = "GET /v1/openapi.json HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n";
    let response = raw(&node.socket, request).await;
    let (head, served) = response.split_once("\r\n\r\n").unwrap();
    assert!(head.starts_with("HTTP/1.1 200 ") && head.contains("content-type: application/json"), "{head}");
    test_support::assert_golden(COPY.as_ref(), served);
}

#[test]
fn every_operation_and_request_field_has_a_description() {
    let document: Value = serde_json::from_str(operations::openapi::openapi_json()).unwrap();
    let mut missing = Vec::new();
    let mut seen = BTreeSet::new();
    let mut pending = Vec::new();
    for (path, item) in document["paths"].as_object().unwrap() {
        if item["post"]["summary"].as_str().is_none_or(str::is_empty) {
            missing.push(path.clone());
        }
        find_references(&item["post"]["requestBody"], &mut pending);
    }
    while let Some(reference) = pending.pop() {
        if !seen.insert(reference) {
            continue;
        }
        let schema = document.pointer(reference.trim_start_matches('#')).unwrap();
        find_references(schema, &mut pending);
        let fields = schema["properties"].as_object().into_iter().flatten();
        let bare = fields.filter(|(_, field)| !field["description"].is_string());
        missing.extend(bare.map(|(name, _)| format!("{reference}.{name}")));
    }
    assert!(seen.contains("#/components/schemas/DomainCriteria"), "nested types were not checked");
    assert!(missing.is_empty(), "these need a doc comment: {missing:#?}");
}

#[test]
fn the_words_of_a_type_are_one_enum() {
    let document: Value = serde_json::from_str(operations::openapi::openapi_json()).unwrap();
    let schemas = document["components"]["schemas"].as_object().unwrap();
    for (name, schema) in schemas {
        let mut choices = schema["oneOf"].as_array().into_iter().flatten();
        assert!(choices.all(|choice| choice["const"].is_null()), "{name}");
    }

    let model = &schemas["ContactModel"];
    assert_eq!(model["enum"], serde_json::json!(["minimum", "maximum", "registrar"]));
    assert!(model["description"].as_str().unwrap().ends_with("- `registrar`: Each registrar chooses."));
    assert_eq!(schemas["ImportStepResult"]["oneOf"][0]["enum"], serde_json::json!(["passed", "failed"]));
}

fn find_references<'v>(value: &'v Value, found: &mut Vec<&'v str>) {
    match value {
        Value::Object(members) => {
            found.extend(members.get("$ref").and_then(Value::as_str));
            members.values().for_each(|member| find_references(member, found));
        }
        Value::Array(items) => items.iter().for_each(|item| find_references(item, found)),
        _ => {}
    }
}
