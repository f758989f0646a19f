//! A server with the sample repository on a free port, and a client that shows raw HTTP.

#![allow(dead_code, reason = "each test file uses its part")]

// The sample repository of the WHOIS tests.
#[path = "../../../whois/tests/seed/mod.rs"]
pub mod seed;

use std::sync::Arc;

use net::{PlainTcp, QueryRates, Service};
use rdap::RdapService;
use registry::Backend;
use serde_json::Value;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};

pub use seed::server::Server;

pub const BASE: &str = "https://rdap.nic.example/";

pub async fn server() -> Server {
    server_with(seed::repository()).await
}

/// Starts a server for a repository that the test can still write to.
pub async fn server_with(repository: impl Backend) -> Server {
    limited_server(repository, QueryRates::default()).await
}

pub async fn limited_server(repository: impl Backend, queries: QueryRates) -> Server {
    Server::start(Service::Rdap, queries, |listener, metrics, shutdown| {
        let terms = "Use of this data is subject to the terms of service.";
        let service = RdapService::new(BASE, "https://nic.example/terms", terms, metrics).unwrap();
        let partitions = net::Partitions::single(repository);
        rdap::serve(listener, PlainTcp, partitions, vec![Arc::new(service)], shutdown)
    })
    .await
}

/// A response as received.
#[derive(Debug)]
pub struct Response {
    pub status: u16,
    /// With names in lower case.
    pub headers: Vec<(String, String)>,
    pub body: String,
}

impl Response {
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(n, _)| n == name).map(|(_, value)| value.as_str())
    }

    pub fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap()
    }

    /// All headers except the date.
    pub fn stable_headers(&self) -> Vec<(String, String)> {
        self.headers.iter().filter(|(name, _)| name != "date").cloned().collect()
    }
}

impl Server {
    pub async fn connect(&self) -> TcpStream {
        TcpStream::connect(self.address).await.unwrap()
    }

    /// Sends bytes, closes its side of the connection, and returns everything that comes back.
    pub async fn raw(&self, sent: &[u8]) -> Vec<u8> {
        let (mut read, mut write) = self.connect().await.into_split();
        let sent = sent.to_vec();
        // The server may answer and close before it has read everything.
        let writer = tokio::spawn(async move { write.write_all(&sent).await.is_ok() });
        let mut bytes = Vec::new();
        let _ = read.read_to_end(&mut bytes).await;
        writer.await.unwrap();
        bytes
    }

    pub async fn request(&self, method: &str, path: &str) -> Response {
        let sent = format!("{method} {path} HTTP/1.1\r\nHost: rdap.nic.example\r\nConnection: close\r\n\r\n");
        parse(&self.raw(sent.as_bytes()).await)
    }

    pub async fn get(&self, path: &str) -> Response {
        self.request("GET", path).await
    }
}

pub fn parse(bytes: &[u8]) -> Response {
    let text = std::str::from_utf8(bytes).unwrap();
    let (head, body) = text.split_once("\r\n\r\n").unwrap_or_else(|| panic!("no response in {text:?}"));
    let mut lines = head.lines();
    let status = lines.next().unwrap().split(' ').nth(1).unwrap().parse().unwrap();
    let header = |line: &str| line.split_once(": ").map(|(n, v)| (n.to_ascii_lowercase(), v.to_owned()));
    Response { status, headers: lines.filter_map(header).collect(), body: body.to_owned() }
}
