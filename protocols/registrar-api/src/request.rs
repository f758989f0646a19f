//! Reads the path, the query, the headers and the body of a request.

use crate::{
    paging::{LIMIT_DEFAULT, LIMIT_MAX},
    problem::Problem,
    route::{JSON, Route},
    update_mask::UPDATE_MASK,
    values::{NAME_MAX, stored_name},
};
use axum::{
    body::Body,
    http::{HeaderMap, Method},
};
use percent_encoding::percent_decode_str;
use registry::types::unsafe_chars::is_xml_char;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use std::{collections::BTreeSet, fmt, time::Duration};

const BODY_BYTES_MAX: usize = 256 << 10;
pub(crate) const KEY_BYTES_MAX: usize = 255;
pub(crate) const IDEMPOTENCY_KEY: &str = "Idempotency-Key";
/// How much of a parser's message is sent. It may quote the input.
const DETAIL_MAX: usize = 500;

/// What a handler's input is parsed from.
pub(crate) enum Input {
    Query(String),
    Body(Value),
}

impl Input {
    pub fn parse<I: DeserializeOwned>(self) -> Result<I, Problem> {
        match self {
            // Tracking the path costs time, and only an error needs it.
            Input::Body(value) => I::deserialize(&value)
                .or_else(|_| serde_path_to_error::deserialize(value))
                .map_err(|error| mismatch(&error)),
            Input::Query(text) => {
                let pairs = serde_urlencoded::Deserializer::new(form_urlencoded::parse(text.as_bytes()));
                serde_path_to_error::deserialize(pairs).map_err(|error| mismatch(&error))
            }
        }
    }

    /// What an idempotency key stands for. Spaces and the order of members don't count.
    pub fn canonical(&self, route: &Route, object: &str) -> Vec<u8> {
        let content = match self {
            Input::Body(value) => serde_json::to_vec(value).unwrap_or_default(),
            Input::Query(text) => text.clone().into_bytes(),
        };
        [route.id.as_bytes(), object.as_bytes(), content.as_slice()].join(&0)
    }
}

fn mismatch<E: fmt::Display>(error: &serde_path_to_error::Error<E>) -> Problem {
    let message: String = in_json_terms(&error.inner().to_string()).chars().take(DETAIL_MAX).collect();
    let path = error.path().to_string();
    // The path of a missing member ends at its object.
    match message.strip_prefix("missing field `") {
        Some(rest) => {
            let path = format!("{path}.{}", rest.trim_end_matches('`'));
            let field = path.trim_start_matches('.');
            Problem::new(2003, "invalid_request", format!("{field} is required")).at(field)
        }
        None if path == "." => malformed(message),
        None => malformed(format!("{path}: {message}")).at(&path),
    }
}

/// Serde's messages name Rust's types.
fn in_json_terms(message: &str) -> String {
    let Some((found, expected)) = message.rsplit_once(", expected ") else { return message.to_owned() };
    let expected = match expected {
        "a sequence" => "an array",
        "u8" => "a whole number from 0 to 255",
        "u16" => "a whole number from 0 to 65535",
        other if other == "a map" || other.starts_with("struct ") => "an object",
        other => other,
    };
    let found = found.replace("type: sequence", "type: array").replace("type: map", "type: object");
    format!("{found}, expected {expected}")
}

fn malformed(detail: impl Into<String>) -> Problem {
    Problem::new(2001, "invalid_request", detail)
}

/// The query parameters that routes have in common.
pub(crate) struct Query {
    pub is_dry_run: bool,
    pub limit: usize,
    pub after: Option<String>,
    /// Empty: the request has no mask.
    pub update_mask: BTreeSet<String>,
    /// The handler's own, still encoded.
    pub rest: String,
}

impl Query {
    pub fn parse(route: &Route, text: &str) -> Result<Query, Problem> {
        let mut query = Query {
            is_dry_run: false,
            limit: LIMIT_DEFAULT,
            after: None,
            update_mask: BTreeSet::new(),
            rest: String::new(),
        };
        let mut rest = form_urlencoded::Serializer::new(String::new());
        for (name, value) in form_urlencoded::parse(text.as_bytes()) {
            let expected = |what: &str| Problem::invalid(&name, format!("{name} must be {what}"));
            match &*name {
                "dry_run" if route.is_write => {
                    query.is_dry_run |= value.parse::<bool>().map_err(|_| expected("true or false"))?;
                }
                "limit" if route.is_paged => {
                    let limit = value.parse::<usize>().ok().filter(|limit| (1..=LIMIT_MAX).contains(limit));
                    query.limit =
                        limit.ok_or_else(|| expected(&format!("a number from 1 to {LIMIT_MAX}")))?;
                }
                "after" if route.is_paged => query.after = Some(value.into_owned()),
                UPDATE_MASK if route.method == Method::PATCH => {
                    query.update_mask.extend(value.split(',').map(|member| member.trim().to_owned()));
                }
                _ if route.has_body() => {
                    return Err(malformed(format!("unknown query parameter {name:?}")).at(&name));
                }
                _ if !is_short_line(&value) => {
                    return Err(expected(&format!("one line of at most {NAME_MAX} characters")));
                }
                _ => {
                    rest.append_pair(&name, &value);
                }
            }
        }
        Ok(Query { rest: rest.finish(), ..query })
    }
}

fn is_short_line(text: &str) -> bool {
    text.chars().count() <= NAME_MAX && !text.contains(char::is_control)
}

/// Decodes the parameter of the path. A name gets its stored form.
pub(crate) fn path_object(route: &Route, encoded: &str) -> Result<String, Problem> {
    let Some(parameter) = route.parameter() else { return Ok(String::new()) };
    let text = percent_decode_str(encoded).decode_utf8().ok().filter(|text| is_short_line(text));
    let text = text.ok_or_else(|| {
        Problem::invalid(
            parameter,
            format!("the {parameter} in the path must be UTF-8 text of at most {NAME_MAX} characters"),
        )
    })?;
    Ok(if matches!(parameter, "name" | "tld") { stored_name(&text) } else { text.into_owned() })
}

pub(crate) fn header<'h>(headers: &'h HeaderMap, name: &str) -> Result<Option<&'h str>, Problem> {
    let mut values = headers.get_all(name).iter();
    let Some(value) = values.next() else { return Ok(None) };
    match (str::from_utf8(value.as_bytes()), values.next()) {
        (Ok(text), None) => Ok(Some(text)),
        _ => Err(Problem::invalid(name, format!("send the header {name} once, as UTF-8"))),
    }
}

pub(crate) fn bearer(headers: &HeaderMap) -> Result<&str, Problem> {
    let advice = "send an API token in the header `Authorization: Bearer TOKEN`";
    net::bearer_token(headers).ok_or_else(|| Problem::new(2200, "api_token_missing", advice))
}

pub(crate) fn idempotency_key(headers: &HeaderMap) -> Result<Option<&str>, Problem> {
    let is_valid = |key: &str| {
        (1..=KEY_BYTES_MAX).contains(&key.len()) && key.bytes().all(|byte| matches!(byte, b' '..=b'~'))
    };
    match header(headers, IDEMPOTENCY_KEY)? {
        Some(key) if !is_valid(key) => Err(Problem::invalid(
            IDEMPOTENCY_KEY,
            format!("an Idempotency-Key has 1 to {KEY_BYTES_MAX} printable ASCII characters"),
        )),
        key => Ok(key),
    }
}

/// Reads a JSON object, with its members sorted. No body counts as `{}`.
pub(crate) async fn read_body(headers: &HeaderMap, body: Body, timeout: Duration) -> Result<Value, Problem> {
    let Ok(read) = tokio::time::timeout(timeout, axum::body::to_bytes(body, BODY_BYTES_MAX)).await else {
        let detail = format!("the body did not arrive within {} seconds", timeout.as_secs());
        return Err(Problem::new(2001, "request_timeout", detail).with_status(408));
    };
    let Ok(bytes) = read else {
        let detail = format!("the body is larger than {} KiB, or incomplete", BODY_BYTES_MAX >> 10);
        return Err(Problem::new(2001, "body_too_large", detail).with_status(413));
    };
    if bytes.is_empty() {
        return Ok(Map::new().into());
    }

    let media_type =
        header(headers, "Content-Type")?.and_then(|text| text.split(';').next()).unwrap_or_default();
    if ![JSON, "application/merge-patch+json"]
        .iter()
        .any(|known| media_type.trim().eq_ignore_ascii_case(known))
    {
        let detail = "send the body with `Content-Type: application/json`";
        return Err(Problem::new(2001, "unsupported_media_type", detail).with_status(415));
    }

    // RFC 8259 section 8.1 lets a parser ignore a byte order mark.
    let json = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
    let members: Map<String, Value> = serde_json::from_slice(json)
        .map_err(|error| malformed(format!("the body is not a JSON object: {error}")))?;
    if let Some((name, _)) = members.iter().find(|(_, value)| !is_storable(value)) {
        return Err(Problem::invalid(
            name,
            format!("{name} has a control character or a noncharacter; remove it"),
        ));
    }
    let mut value = Value::Object(members);
    value.sort_all_objects();
    Ok(value)
}

/// Whether EPP and deposits could carry its texts.
fn is_storable(value: &Value) -> bool {
    match value {
        Value::String(text) => text.chars().all(is_xml_char),
        Value::Array(items) => items.iter().all(is_storable),
        Value::Object(members) => members.values().all(is_storable),
        _ => true,
    }
}
