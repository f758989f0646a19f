//! A client of the registrar API of a running cluster.

use crate::{
    epp_session::insecure_tls_config,
    test_cluster::{TestCluster, connect},
};
use serde_json::Value;
use std::{
    collections::BTreeMap,
    io::{self, Read, Write},
    net::SocketAddr,
};

#[derive(Clone, Debug)]
pub struct ApiClient {
    pub at: SocketAddr,
    pub token: String,
}

#[derive(Clone, Debug)]
pub struct ApiResponse {
    pub status: u16,
    /// With names in lower case.
    pub headers: BTreeMap<String, String>,
    /// A string if the body is not JSON.
    pub body: Value,
}

impl ApiResponse {
    pub fn new(status: u16, headers: BTreeMap<String, String>, body: &str) -> ApiResponse {
        ApiResponse { status, headers, body: serde_json::from_str(body).unwrap_or_else(|_| body.into()) }
    }

    /// The result code that EPP has for it.
    pub fn epp_code(&self) -> u16 {
        let success = if self.status == 202 { 1001 } else { 1000 };
        self.body["epp_code"].as_u64().and_then(|code| code.try_into().ok()).unwrap_or(success)
    }

    pub fn is_replay(&self) -> bool {
        self.headers.contains_key("idempotent-replayed")
    }
}

impl ApiClient {
    /// Creates a token with the name `test` and all scopes.
    ///
    /// # Panics
    /// The registry refuses that.
    pub fn new(registry: &TestCluster, node: u64, registrar: &str) -> ApiClient {
        let output = registry.admin(node, &["registrar", "api-token", "create", registrar, "--name", "test"]);
        let token = output.split_whitespace().find(|word| word.starts_with("nmg_")).expect("a token");
        ApiClient { at: registry.at(node, 7070), token: token.to_owned() }
    }

    /// Sends a request such as `POST /domains`. `null` stands for no body.
    ///
    /// # Panics
    /// There is no response.
    pub fn send(&self, request: &str, body: &Value) -> ApiResponse {
        self.try_send(request, &[], body).expect("a response")
    }

    /// # Errors
    /// There is no complete response.
    pub fn try_send(&self, request: &str, headers: &[&str], body: &Value) -> io::Result<ApiResponse> {
        let name = "localhost".try_into().map_err(io::Error::other)?;
        let tls =
            rustls::ClientConnection::new(insecure_tls_config(None)?, name).map_err(io::Error::other)?;
        let mut stream = rustls::StreamOwned::new(tls, connect(self.at)?);

        let body = if body.is_null() { String::new() } else { body.to_string() };
        let mut lines = vec![
            format!("{} HTTP/1.0", request.replacen(' ', " /api/v1", 1)),
            format!("Content-Type: application/json\r\nContent-Length: {}", body.len()),
        ];
        lines.extend((!self.token.is_empty()).then(|| format!("Authorization: Bearer {}", self.token)));
        lines.extend(headers.iter().map(ToString::to_string));
        stream.write_all(format!("{}\r\n\r\n{body}", lines.join("\r\n")).as_bytes())?;

        let mut bytes = Vec::new();
        let ended = stream.read_to_end(&mut bytes);
        let all = String::from_utf8_lossy(&bytes);
        let (head, body) =
            all.split_once("\r\n\r\n").ok_or_else(|| io::Error::other(format!("no response: {ended:?}")))?;
        let status = head.split(' ').nth(1).and_then(|code| code.parse().ok()).unwrap_or_default();
        let headers = head.lines().filter_map(|line| line.split_once(": "));
        Ok(ApiResponse::new(
            status,
            headers.map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
            body,
        ))
    }
}
