//! The table of routes in docs/reference/registrar-api.md.

use super::{Page, code, table};
use serde_json::Value;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn routes_are_current() {
    let document: Value = serde_json::from_str(registrar_api::openapi_json()).unwrap();
    let mut rows = Vec::new();
    for (path, methods) in document["paths"].as_object().unwrap() {
        for (method, operation) in methods.as_object().unwrap() {
            let text = |key: &str| operation[key].as_str().unwrap().to_owned();
            rows.push([
                code(format!("{} {path}", method.to_uppercase())),
                code(text("x-scope")),
                text("summary"),
            ]);
        }
    }
    Page::read("registrar-api.md").assert_current(&table(["route", "scope", "what it does"], rows));
}
