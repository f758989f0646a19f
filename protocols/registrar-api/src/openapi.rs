//! The OpenAPI 3.1 document, generated from the routes. The doc comments of inputs and outputs are its descriptions.

use crate::{
    auth_info::{AUTH_INFO, AUTH_INFO_ROID},
    client_schemas::{self, referenced_name},
    entity_tag::{IF_MATCH, IF_NONE_MATCH},
    paging::{LIMIT_DEFAULT, LIMIT_MAX},
    problem::{self, ProblemDocument},
    request::{IDEMPOTENCY_KEY, KEY_BYTES_MAX},
    resources::ROUTES,
    route::{JSON, Route},
    server::PREFIX,
    update_mask::UPDATE_MASK,
};
use axum::http::Method;
use registry::ObjectKind;
use schemars::SchemaGenerator;
use serde_json::{Map, Value, json};
use std::sync::LazyLock;

const INTRODUCTION: &str = "Registrars manage their domains, hosts and contacts here, under the same rules as over EPP. \
    Any node accepts any request, and reads see every write that was acknowledged before. Times are RFC 3339 in UTC. \
    Amounts are strings. Responses may get further members; requests with unknown ones are refused.";

/// The document as indented JSON.
pub fn openapi_json() -> &'static str {
    static TEXT: LazyLock<String> = LazyLock::new(|| format!("{:#}\n", document()));
    &TEXT
}

pub(crate) fn document() -> &'static Value {
    static DOCUMENT: LazyLock<Value> = LazyLock::new(generate);
    &DOCUMENT
}

/// The schema of a route's body.
pub(crate) fn request_schema(route: &Route) -> &'static Value {
    let operation = &document()["paths"][route.path][route.method.as_str().to_lowercase()];
    &operation["requestBody"]["content"][JSON]["schema"]
}

/// The members of the object that a schema refers to.
pub(crate) fn members(schema: &Value) -> Option<&'static Map<String, Value>> {
    document()["components"]["schemas"][referenced_name(schema)?]["properties"].as_object()
}

fn generate() -> Value {
    let mut generator = operations::openapi::schema_generator();
    let mut paths = json!({});
    let mut results = Vec::new();
    let mut patches = Vec::new();
    for route in ROUTES.iter() {
        paths[route.path][route.method.as_str().to_lowercase()] = operation(route, &mut generator);
        if route.is_write {
            results.push((route.output_schema)(&mut generator).to_value());
        }
        if route.method == Method::PATCH {
            patches.push((route.input_schema)(&mut generator).to_value());
        }
    }

    let problem = json!({
        "description": "The request failed and changed nothing. Only after 504 is its outcome unknown.",
        "content": { problem::MEDIA_TYPE: { "schema": generator.subschema_for::<ProblemDocument>() } },
    });

    let mut schemas = generator.take_definitions(true);
    for object in results.iter().filter_map(referenced_name) {
        client_schemas::add_result(&mut schemas, object);
    }
    for patch in patches.iter().filter_map(referenced_name) {
        client_schemas::make_patch(&mut schemas, patch);
    }

    let mut document = json!({
        "openapi": "3.1.0",
        "info": { "title": "Namingo registrar API", "version": "1", "description": INTRODUCTION },
        "servers": [{ "url": PREFIX }],
        "security": [{ "token": [] }],
        "paths": paths,
        "components": {
            "schemas": schemas,
            "responses": { "Problem": problem },
            "securitySchemes": { "token": { "type": "http", "scheme": "bearer", "description": "An API token." } },
        },
    });
    document.sort_all_objects();
    document
}

fn operation(route: &Route, generator: &mut SchemaGenerator) -> Value {
    let fields = (route.input_fields)(generator).to_value();
    let mut operation = json!({
        "operationId": route.id,
        "tags": [route.path.split('/').nth(1)],
        "summary": route.summary,
        "description": format!("Needs the scope `{}`.", route.scope),
        "x-scope": route.scope.as_str(),
        "parameters": parameters(route, &fields),
        "responses": responses(route, generator),
    });
    if route.has_body() && fields["properties"].as_object().is_some_and(|members| !members.is_empty()) {
        operation["requestBody"] = json!({
            "required": route.method != Method::PATCH && fields.get("required").is_some(),
            "content": { JSON: { "schema": (route.input_schema)(generator) } },
        });
    }
    operation
}

fn parameters(route: &Route, fields: &Value) -> Vec<Value> {
    let mut all = Vec::new();
    let mut add = |location: &str, name: &str, schema: &Value, description: &str| {
        all.push(json!({ "in": location, "name": name, "required": location == "path", "schema": schema, "description": description }));
    };
    let text = json!({ "type": "string" });

    if let Some(name) = route.parameter() {
        add(
            "path",
            name,
            &text,
            if name == "name" { "With A-labels or U-labels." } else { "As in the list." },
        );
    }
    for (name, field) in fields["properties"].as_object().filter(|_| !route.has_body()).into_iter().flatten()
    {
        // A query has no null: an optional parameter is left out.
        let mut schema = json!({ "type": field["type"].get(0).unwrap_or(&field["type"]) });
        if let Some(format) = field.get("format") {
            schema["format"] = format.clone();
        }
        add("query", name, &schema, field["description"].as_str().unwrap_or_default());
    }

    if route.is_paged {
        let limit =
            json!({ "type": "integer", "minimum": 1, "maximum": LIMIT_MAX, "default": LIMIT_DEFAULT });
        add("query", "limit", &limit, "The most items on the page.");
        add("query", "after", &text, "The `next` of the previous page.");
    }
    if route.takes_auth_info {
        add("header", AUTH_INFO, &text, "The authInfo of another registrar's object.");
        if route.object_kind() == Some(ObjectKind::Domain) {
            add(
                "header",
                AUTH_INFO_ROID,
                &text,
                "If the authInfo is that of a contact of the domain: the contact's ROID.",
            );
        }
    }
    if route.is_write {
        add(
            "query",
            "dry_run",
            &json!({ "type": "boolean" }),
            "Checks the request and returns its price, but changes nothing.",
        );
        let key = json!({ "type": "string", "minLength": 1, "maxLength": KEY_BYTES_MAX });
        add(
            "header",
            IDEMPOTENCY_KEY,
            &key,
            "For 24 hours, repeating the request with this key has no further effect.",
        );
        if route.object_kind().is_some() {
            add("header", IF_MATCH, &text, "The `ETag` that the object must still have.");
        }
    }

    // Generated clients take parameters by position, so new ones come last.
    if route.method == Method::PATCH {
        let description = "The members to change, with commas between them, such as `statuses,contacts.tech`. The others \
            are ignored. One that the body lacks is removed.";
        add("query", UPDATE_MASK, &text, description);
    }
    if gets_object(route) {
        add(
            "header",
            IF_NONE_MATCH,
            &text,
            "An `ETag` that you have. If it is still current, the status is 304.",
        );
    }
    all
}

/// Whether it is the `GET` of a domain, a host or a contact.
fn gets_object(route: &Route) -> bool {
    route.method == Method::GET && route.object_kind().is_some() && route.path.ends_with('}')
}

fn responses(route: &Route, generator: &mut SchemaGenerator) -> Value {
    let mut schema = match route.media_type {
        JSON => (route.output_schema)(generator).to_value(),
        _ => json!({ "type": "string", "format": "binary" }),
    };
    let header = |description: &str| json!({ "description": description, "schema": { "type": "string" } });
    let mut headers = json!({ "Request-Id": header("The svTRID of the request.") });
    if matches!(referenced_name(&schema), Some("Domain" | "Host" | "Contact")) {
        headers["ETag"] = header("It changes whenever the object does.");
    }
    if route.statuses.contains(&201) {
        headers["Location"] = header("The path of the new object.");
    }

    let mut all = json!({ "default": { "$ref": "#/components/responses/Problem" } });
    if gets_object(route) {
        all["304"] = json!({ "description": "Not modified.", "headers": headers });
    }
    if route.is_write {
        schema = client_schemas::result_of(referenced_name(&schema).unwrap_or_default());
        all["200"] =
            json!({ "description": "The result of a dry run.", "content": { JSON: { "schema": schema } } });
        headers["Idempotent-Replayed"] = header("`true` if an earlier request with this key had the effect.");
    }

    for status in route.statuses {
        let description = match status {
            201 => "Created.",
            202 => "Accepted and pending. A message reports the end.",
            _ => "Done.",
        };
        all[status.to_string()] = json!({ "description": description, "headers": headers, "content": { route.media_type: { "schema": schema } } });
    }
    all
}
