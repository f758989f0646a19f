//! Sends any text as a request. The fuzz target `api_requests` includes this file.

use super::in_process::Server;
use crate::fixture::*;
use axum::http::{HeaderName, HeaderValue, Method, Uri};

/// It has the objects that the transcripts name most.
pub fn start() -> Server {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create_contact(contact("ada")));
    fixture.done(&ALPHA, create(domain("shop.example")));
    fixture.done(&ALPHA, create_host("b.example.net", &[]));
    let server = Server::start(&fixture);
    let body = serde_json::json!({
        "name": "shop.test", "registrant": "ada", "contacts": { "admin": ["ada"], "tech": ["ada"] }
    });
    assert_eq!(server.send("alpha", "POST /domains", &body).status, 201);
    server
}

/// Sends `METHOD PATH [BODY] [| Header: value]…`, and returns the status. `None`: HTTP can't carry this request.
pub fn check(server: &mut Server, text: &str) -> Option<u16> {
    let mut parts = text.split(" | ");
    let (method, rest) = parts.next()?.split_once(" /")?;
    let (path, body) = rest.split_once(' ').unwrap_or((rest, ""));
    let headers: Vec<String> = parts.map(str::to_owned).collect();

    method.parse::<Method>().ok()?;
    format!("/{path}").parse::<Uri>().ok()?;
    for header in &headers {
        let (name, value) = header.split_once(": ")?;
        name.parse::<HeaderName>().ok()?;
        value.parse::<HeaderValue>().ok()?;
    }

    let applied = server.backend.store().applied();
    let response =
        server.runtime.block_on(server.request("alpha", &format!("{method} /{path}"), &headers, body));
    // A panic in a handler becomes a 504.
    assert!(response.status < 500, "{text:?}: {response:?}");
    assert!(response.status < 400 || response.body["code"].is_string(), "{text:?}: {response:?}");

    // Every input meets the same state, so that a finding can be repeated.
    if server.backend.store().applied() != applied {
        *server = start();
    }
    Some(response.status)
}
