//! Tests what generated clients need of the OpenAPI document, and the reference page. `clients::registrar_api` runs such
//! clients.

use super::in_process::Server;
use crate::fixture::Fixture;
use serde_json::Value;
use std::collections::BTreeSet;

fn document() -> Value {
    serde_json::from_str(registrar_api::openapi_json()).unwrap()
}

fn operations(document: &Value) -> Vec<(&String, &Value)> {
    let paths = document["paths"].as_object().unwrap().values();
    paths.flat_map(|methods| methods.as_object().unwrap()).collect()
}

/// Follows a reference, also one that can be `null`.
fn resolve<'d>(document: &'d Value, schema: &Value) -> Option<&'d Value> {
    let reference = schema["$ref"].as_str().or(schema["anyOf"][0]["$ref"].as_str())?;
    Some(document.pointer(reference.trim_start_matches('#')).unwrap())
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_operation_has_one_type_of_result() {
    let document = document();
    for (_, operation) in operations(&document) {
        let responses = operation["responses"].as_object().unwrap().iter();
        let successes = responses.filter(|(status, _)| status.starts_with('2'));
        let schemas: BTreeSet<String> =
            successes.map(|(_, response)| response["content"].to_string()).collect();
        let is_plain = schemas.len() == 1 && schemas.iter().all(|schema| !schema.contains("anyOf"));
        assert!(is_plain, "{}: {schemas:?}", operation["operationId"]);
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_date_that_is_read_can_be_sent_back() {
    let text = document().to_string();
    assert!(text.contains(r#""format":"date-time""#) && !text.contains(r#""format":"date""#));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_patch_has_nothing_that_a_client_would_send_unasked() {
    let document = document();
    let patches = operations(&document).into_iter().filter(|(method, _)| *method == "patch");
    let bodies = patches.map(|(_, operation)| {
        assert_eq!(operation["requestBody"]["required"], false, "{}", operation["operationId"]);
        &operation["requestBody"]["content"]["application/json"]["schema"]
    });
    let mut schemas: Vec<&Value> = bodies.map(|body| resolve(&document, body).unwrap()).collect();
    assert!(!schemas.is_empty());

    while let Some(schema) = schemas.pop() {
        assert!(schema.get("required").is_none(), "{schema}");
        for (name, member) in schema["properties"].as_object().unwrap() {
            let is_nullable_or_plain = member["type"] != "array" && member["type"] != "object";
            assert!(is_nullable_or_plain && member.get("default").is_none(), "{name}: {member}");
            schemas.extend(resolve(&document, member));
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_reference_needs_no_token_and_has_every_operation() {
    let server = Server::start(&Fixture::new());
    let response = server.send("nobody", "GET /docs", &Value::Null);
    assert_eq!(
        (response.status, response.headers["content-type"].as_str()),
        (200, "text/html; charset=utf-8")
    );
    assert_eq!(server.send("nobody", "GET /docs.css", &Value::Null).headers["content-type"], "text/css");

    let page = response.body.as_str().unwrap();
    let document = document();
    let ids =
        operations(&document).into_iter().map(|(_, operation)| operation["operationId"].as_str().unwrap());
    let links = page.split("href=\"#").skip(1).map(|rest| rest.split_once('"').unwrap().0);
    for id in ids.chain(links) {
        assert!(page.contains(&format!(" id=\"{id}\"")), "{id}");
    }
    assert!(
        page.contains("<code>street</code></td><td>array of string or null</td><td>At most three lines.")
    );
}
