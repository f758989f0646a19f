//! Shapes the schemas of the OpenAPI document so that generated clients lose nothing.

use serde_json::{Map, Value, json};

const REFERENCE_PREFIX: &str = "#/components/schemas/";
const RECEIPT: &str = "Receipt";

type Schemas = Map<String, Value>;

/// The name in a reference, also in one that can be `null`.
pub(crate) fn referenced_name(schema: &Value) -> Option<&str> {
    schema["$ref"].as_str().or(schema["anyOf"][0]["$ref"].as_str())?.strip_prefix(REFERENCE_PREFIX)
}

/// The schema of all successes of a write that returns `object`. Generators take the schema of only one status, or make a
/// union that is hard to use.
pub(crate) fn result_of(object: &str) -> Value {
    let suffix = if object == RECEIPT { "" } else { "Result" };
    json!({ "$ref": format!("{REFERENCE_PREFIX}{object}{suffix}") })
}

/// Defines [`result_of`]: the members of the object and of a receipt, of which none is required.
pub(crate) fn add_result(schemas: &mut Schemas, object: &str) {
    if object == RECEIPT {
        return;
    }
    let members_of = |name: &str| schemas[name]["properties"].as_object().cloned().unwrap_or_default();
    let mut members = members_of(RECEIPT);
    members.extend(members_of(object));

    let description = format!(
        "The `{object}` after a write. A dry run, and a replay whose object is gone, have only `dry_run` and the cost."
    );
    let result = json!({ "type": "object", "description": description, "properties": members });
    schemas.insert(format!("{object}Result"), result);
}

/// Makes sure that a client sends only those members of a patch that were set. Generated clients also send what is required
/// or has a default, and an empty list for an array that can't be `null`.
pub(crate) fn make_patch(schemas: &mut Schemas, name: &str) {
    let mut patch = schemas[name].clone();
    if let Some(keywords) = patch.as_object_mut() {
        keywords.remove("required");
    }

    for member in patch["properties"].as_object_mut().into_iter().flat_map(Map::values_mut) {
        if let Some(keywords) = member.as_object_mut() {
            keywords.remove("default");
        }
        if member["type"] == "array" {
            member["type"] = json!(["array", "null"]);
        }

        // An inner object is merged too. If it is also sent whole, its patch needs a schema of its own.
        let Some(mut inner) = referenced_name(member).map(str::to_owned) else { continue };
        if schemas[&inner].get("required").is_some() {
            let whole = schemas[&inner].clone();
            inner.push_str("Patch");
            schemas.insert(inner.clone(), whole);
            let reference = if member.get("anyOf").is_some() { &mut member["anyOf"][0] } else { member };
            reference["$ref"] = format!("{REFERENCE_PREFIX}{inner}").into();
        }
        make_patch(schemas, &inner);
    }
    schemas.insert(name.to_owned(), patch);
}
