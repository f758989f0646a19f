//! The OpenAPI document as one page for people. It has no scripts, and loads nothing from other servers.

use crate::{client_schemas::referenced_name, openapi, server::PREFIX};
use quick_xml::escape::escape;
use serde_json::Value;
use std::{collections::BTreeMap, sync::LazyLock};

pub(crate) const MEDIA_TYPE: &str = "text/html; charset=utf-8";
pub(crate) const CONTENT_SECURITY_POLICY: &str =
    "default-src 'none'; style-src 'self'; frame-ancestors 'none'";

pub(crate) const STYLE: &str = ":root{color-scheme:light dark}\
    body{font:16px/1.5 system-ui,sans-serif;max-width:62rem;margin:0 auto;padding:1rem}\
    h2{margin-top:3rem}h3{margin:2rem 0 0;padding-top:1rem;border-top:1px solid #8886;overflow-wrap:anywhere}\
    nav a{display:inline-block;padding:.2rem .8rem .2rem 0}code{font-size:.92em}\
    table{display:block;overflow-x:auto;border-collapse:collapse;margin:1rem 0}\
    th,td{padding:.3rem 1rem .3rem 0;border-bottom:1px solid #8884;text-align:left;vertical-align:top}";

pub(crate) fn html() -> &'static str {
    static PAGE: LazyLock<String> = LazyLock::new(|| page(openapi::document()));
    &PAGE
}

fn page(document: &Value) -> String {
    let mut sections: BTreeMap<&str, String> = BTreeMap::new();
    for (path, methods) in entries(&document["paths"]) {
        for (method, found) in entries(methods) {
            let resource = found["tags"][0].as_str().unwrap_or_default();
            sections.entry(resource).or_default().push_str(&operation(method, path, found));
        }
    }
    let schemas: String =
        entries(&document["components"]["schemas"]).map(|(name, found)| schema(name, found)).collect();

    let mut links = String::new();
    let mut main = String::new();
    for (name, content) in sections.into_iter().chain([("schemas", schemas)]) {
        links += &format!("<a href=\"#{name}\">{name}</a> ");
        main += &format!("<h2 id=\"{name}\">{name}</h2>\n{content}");
    }

    let title = text(&document["info"]["title"]);
    let introduction = text(&document["info"]["description"]);
    let failure = text(&document["components"]["responses"]["Problem"]["description"]);
    format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\
         <title>{title}</title><link rel=\"stylesheet\" href=\"{PREFIX}/docs.css\"></head>\n<body><main><h1>{title}</h1><p>{introduction}</p>\n\
         <p>Paths are below <code>{PREFIX}</code>. Send your token as <code>Authorization: Bearer TOKEN</code>. \
         Generate a client from <a href=\"{PREFIX}/openapi.json\">openapi.json</a>.</p>\n\
         <p>A status of 400 or more comes with a <a href=\"#Problem\">Problem</a>. {failure}</p>\n\
         <nav>{links}</nav>\n{main}</main></body></html>\n"
    )
}

fn operation(method: &str, path: &str, operation: &Value) -> String {
    let parameters = items(&operation["parameters"]).iter().map(|parameter| {
        let name = format!("<code>{}</code> ({})", text(&parameter["name"]), text(&parameter["in"]));
        [name, type_of(&parameter["schema"]), text(&parameter["description"])]
    });
    let responses = entries(&operation["responses"]).filter(|(status, _)| *status != "default");
    let responses = responses
        .map(|(status, response)| [status.clone(), content(response), text(&response["description"])]);

    let mut html = format!(
        "<h3 id=\"{}\"><code>{} {}</code></h3>\n<p>{} {}</p>\n",
        text(&operation["operationId"]),
        method.to_uppercase(),
        escape(path),
        text(&operation["summary"]),
        text(&operation["description"])
    );
    if let Some(body) = operation.get("requestBody") {
        html += &format!("<p>Body: {}</p>\n", content(body));
    }
    html += &table(["Parameter", "Type", "Description"], parameters);
    html += &table(["Status", "Body", "Description"], responses);
    html
}

fn schema(name: &str, schema: &Value) -> String {
    let members = entries(&schema["properties"]).map(|(name, member)| {
        let is_required = items(&schema["required"]).iter().any(|required| required == name);
        let mark = if is_required { " (required)" } else { "" };
        [format!("<code>{}</code>{mark}", escape(name)), type_of(member), text(&member["description"])]
    });
    let table = table(["Member", "Type", "Description"], members);
    format!("<h3 id=\"{name}\">{name}</h3>\n<p>{}</p>\n{table}", text(&schema["description"]))
}

/// The type of a request's or a response's body.
fn content(message: &Value) -> String {
    let describe = |(media_type, content): (&String, &Value)| match referenced_name(&content["schema"]) {
        Some(_) => type_of(&content["schema"]),
        None => escape(media_type).into_owned(),
    };
    entries(&message["content"]).map(describe).collect()
}

/// Such as `array of string or null`.
fn type_of(schema: &Value) -> String {
    if let Some(name) = referenced_name(schema) {
        let nullable = if schema.get("anyOf").is_some() { " or null" } else { "" };
        return format!("<a href=\"#{name}\">{name}</a>{nullable}");
    }
    let describe = |kind: &Value| match (kind.as_str(), schema["format"].as_str()) {
        (Some("array"), _) => format!("array of {}", type_of(&schema["items"])),
        (Some("object"), _) => format!("object of {}", type_of(&schema["additionalProperties"])),
        (Some("string"), Some(format)) => format!("string ({})", escape(format)),
        _ => text(kind),
    };
    items(&schema["type"]).iter().map(describe).collect::<Vec<_>>().join(" or ")
}

/// Nothing if there are no rows. The cells are HTML.
fn table(titles: [&str; 3], rows: impl Iterator<Item = [String; 3]>) -> String {
    let rows: Vec<String> =
        rows.map(|cells| format!("<tr><td>{}</td></tr>", cells.join("</td><td>"))).collect();
    if rows.is_empty() {
        return String::new();
    }
    format!("<table><tr><th>{}</th></tr>\n{}</table>\n", titles.join("</th><th>"), rows.join("\n"))
}

/// A string of the document as HTML. What is between backticks is code.
fn text(value: &Value) -> String {
    let escaped = escape(value.as_str().unwrap_or_default());
    let parts = escaped.split('`').zip([false, true].into_iter().cycle());
    parts
        .map(|(part, is_code)| if is_code { format!("<code>{part}</code>") } else { part.to_owned() })
        .collect()
}

fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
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
