//! The OpenAPI 3.1 document of the admin API, generated from the catalog. The doc comments of requests and replies are
//! its descriptions. `docs/reference/openapi.json` is a copy.

use crate::{
    ApiError, Operation,
    catalog::each_operation,
    dispatch::OperationVisitor,
    dry_run::{DryRunReport, has_dry_run},
    operation::OperationKind,
};
use registry::auth::Permission;
use schemars::{Schema, SchemaGenerator, generate::SchemaSettings, transform::RecursiveTransform};
use serde_json::{Map, Value, json};
use std::sync::LazyLock;

const INTRODUCTION: &str = "Every operation is `POST /v1/NAME` with a JSON object. A node serves the API on the Unix \
    socket in its directory, and on its `admin` address with mutual TLS. Any node accepts any operation. Reads see \
    every write that was acknowledged before.\n\n\
    An operation with `x-dry-run` can be tried with the same request at `POST /v1/dry-run/NAME`. That changes nothing, \
    and answers with a `DryRunReport`, or with the error that the operation would have.\n\n\
    Some routes and fields have older names: `zone` is a TLD except below `/v1/zone`, `person` is a user, `holder` a \
    registrant, `handle` a clID or contact ID, `money` billing, and `verb` the name of a command.";

/// The responses other than 200, each with an [`ApiError`]: status, name and description.
const ERRORS: [(&str, &str, &str); 3] = [
    (
        "202",
        "AwaitingApproval",
        "Nothing is done yet: the command needs four-eyes approval. Another user decides with `approval/approve` or \
         `approval/refuse`.",
    ),
    (
        "4XX",
        "Refused",
        "400: the request is invalid. 403: the caller lacks the permission. 404: there is no such object. 409: the \
         registry's rules refuse it. 413: the request is too large.",
    ),
    (
        "5XX",
        "Failed",
        "503: nothing was done; try again, or at another node. 504: the outcome is unknown; ask `outcome` for the \
         `svtrid`. 500: a bug or a broken disk.",
    ),
];

/// The document as indented JSON.
pub fn openapi_json() -> &'static str {
    static TEXT: LazyLock<String> = LazyLock::new(|| format!("{:#}\n", document()));
    &TEXT
}

/// Generates the schemas of an OpenAPI document, with doc comments as their descriptions.
pub fn schema_generator() -> SchemaGenerator {
    let mut settings = SchemaSettings::draft2020_12()
        .with_transform(RecursiveTransform(plain_description))
        .with_transform(RecursiveTransform(merge_words));
    settings.definitions_path = "/components/schemas".into();
    settings.into_generator()
}

fn document() -> Value {
    let mut paths = Paths { generator: schema_generator(), items: Map::new() };
    each_operation(&mut paths);
    let _ = paths.generator.subschema_for::<DryRunReport>();

    let error = json_content(&paths.generator.subschema_for::<ApiError>());
    let response = |(_, name, description): (_, &str, _)| {
        (name.to_owned(), json!({ "description": description, "content": error }))
    };
    let certificate = "A user's client certificate, from `user certificate issue`. On the Unix socket, \
        the caller's Unix account takes its place.";

    let mut document = json!({
        "openapi": "3.1.0",
        "info": { "title": "Namingo admin API", "version": "1", "description": INTRODUCTION },
        "security": [{ "certificate": [] }],
        "paths": paths.items,
        "components": {
            "schemas": paths.generator.take_definitions(true),
            "responses": Map::from_iter(ERRORS.map(response)),
            "securitySchemes": { "certificate": { "type": "mutualTLS", "description": certificate } },
        },
    });

    // The order would otherwise depend on whether any crate turns on serde_json's `preserve_order`.
    document.sort_all_objects();
    document
}

struct Paths {
    generator: SchemaGenerator,
    items: Map<String, Value>,
}

impl OperationVisitor for Paths {
    fn operation<O: Operation>(&mut self) {
        let schemas = [self.generator.subschema_for::<O>(), self.generator.subschema_for::<O::Reply>()];
        self.add(O::NAME, &O::schema_name(), O::KIND, O::PERMISSIONS, &schemas);
    }
}

impl Paths {
    /// Not generic, so that it is compiled once for all operations.
    fn add(
        &mut self,
        route: &str,
        request_type: &str,
        kind: OperationKind,
        permissions: &[Permission],
        [request, reply]: &[Schema; 2],
    ) {
        let doc =
            self.generator.definitions().get(request_type).and_then(|schema| schema["description"].as_str());
        let doc = plain(doc.unwrap_or_default());

        let permissions: Vec<String> = permissions.iter().map(ToString::to_string).collect();
        let access = match permissions.as_slice() {
            [] => "Open to every user; the registry's rules decide what each may do.".to_owned(),
            any => format!("Needs the permission `{}`.", any.join("` or `")),
        };

        let content = match kind {
            OperationKind::Stream => json!({ "text/plain": { "schema": reply } }),
            _ => json_content(reply),
        };
        let mut responses = json!({ "200": { "description": "Done.", "content": content } });
        for (status, name, _) in ERRORS {
            if status != "202" || matches!(kind, OperationKind::Mutation | OperationKind::Workflow) {
                responses[status] = json!({ "$ref": format!("#/components/responses/{name}") });
            }
        }

        let operation = json!({
            "operationId": request_type,
            "tags": [route.split('/').next()],
            "summary": doc.split_inclusive(". ").next().map(str::trim_end),
            "description": format!("{doc}\n\n{access}"),
            "x-permissions": permissions,
            "x-dry-run": has_dry_run(route, kind),
            "requestBody": { "required": true, "content": json_content(request) },
            "responses": responses,
        });
        self.items.insert(format!("/v1/{route}"), json!({ "post": operation }));
    }
}

fn json_content(schema: &Schema) -> Value {
    json!({ "application/json": { "schema": schema } })
}

fn plain_description(schema: &mut Schema) {
    if let Some(Value::String(description)) = schema.get_mut("description") {
        *description = plain(description);
    }
}

/// Turns the words of a `oneOf` into one `enum`, and moves their descriptions into that of the type. schemars gives each
/// documented variant a constant of its own, but a client of openapi-python-client accepts only the first of those.
fn merge_words(schema: &mut Schema) {
    let Some(choices) = schema.get("oneOf").and_then(Value::as_array) else { return };
    let mut words = Vec::new();
    let mut meanings = Vec::new();
    let mut others = Vec::new();
    for choice in choices {
        if let Some(word) = choice["const"].as_str() {
            words.push(json!(word));
            meanings.extend(choice["description"].as_str().map(|text| format!("- `{word}`: {text}")));
        } else if let Some(undocumented) = choice["enum"].as_array() {
            words.extend(undocumented.iter().cloned());
        } else {
            others.push(choice.clone());
        }
    }
    if words.is_empty() {
        return;
    }

    if !meanings.is_empty() {
        let about = schema.get("description").and_then(Value::as_str).unwrap_or_default();
        let description = format!("{about}\n\n{}", meanings.join("\n"));
        schema.insert("description".into(), description.trim_start().into());
    }
    if others.is_empty() {
        schema.remove("oneOf");
        schema.insert("type".into(), "string".into());
        schema.insert("enum".into(), words.into());
    } else {
        others.insert(0, json!({ "type": "string", "enum": words }));
        schema.insert("oneOf".into(), others.into());
    }
}

/// Rewrites a doc comment for readers of JSON: no line breaks within a paragraph, and `null` for `None`.
fn plain(doc: &str) -> String {
    let paragraphs: Vec<String> = doc.split("\n\n").map(|paragraph| paragraph.replace('\n', " ")).collect();
    paragraphs.join("\n\n").replace("`None`", "`null`")
}
