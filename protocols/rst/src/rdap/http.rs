//! One HTTP/1.1 request at one address. It follows no redirect, and shows a body even after HEAD.

use crate::report::Failure;
use epp_client::Server;
use rustls::{ClientConnection, StreamOwned, pki_types::ServerName};
use std::{
    io::{self, Read, Write},
    net::TcpStream,
    time::{Duration, Instant},
};

const TIMEOUT: Duration = Duration::from_secs(15);
const RESPONSE_MAX: usize = 4 << 20;

pub struct Response {
    head: String,
    pub body: Vec<u8>,
}

impl Response {
    fn status(&self) -> Option<u16> {
        self.head.split(' ').nth(1)?.get(..3)?.parse().ok()
    }

    /// Empty if there is none.
    pub fn header(&self, name: &str) -> &str {
        let mut fields = self.head.lines().filter_map(|line| line.split_once(':'));
        fields.find(|(own, _)| own.eq_ignore_ascii_case(name)).map_or("", |(_, value)| value.trim())
    }

    pub fn json(&self) -> Option<serde_json::Value> {
        match self.header("transfer-encoding") {
            "chunked" => serde_json::from_slice(&join_chunks(&self.body)?).ok(),
            _ => serde_json::from_slice(&self.body).ok(),
        }
    }
}

/// Sends a request, and checks the status and the CORS header.
pub fn expect(
    server: &Server,
    method: &str,
    base_url: &str,
    path: &str,
    status: u16,
    error: &str,
) -> Result<Response, Failure> {
    let response = request(server, method, base_url, path)
        .map_err(|cause| Failure::new(error, "a response", cause.to_string()))?;
    if response.status() != Some(status) {
        return Err(Failure::new(
            error,
            status.to_string(),
            response.head.lines().next().unwrap_or_default(),
        ));
    }
    match response.header("access-control-allow-origin") {
        "*" => Ok(response),
        other => Err(Failure::new(error, "access-control-allow-origin: *", format!("{other:?}"))),
    }
}

pub fn request(server: &Server, method: &str, base_url: &str, path: &str) -> io::Result<Response> {
    let (host, prefix) = base_url.trim_start_matches("https://").split_once('/').unwrap_or_default();
    let started = Instant::now();
    let tcp = TcpStream::connect_timeout(&server.address, TIMEOUT)?;
    tcp.set_read_timeout(Some(TIMEOUT))?;
    tcp.set_write_timeout(Some(TIMEOUT))?;
    let name = ServerName::try_from(server.name.clone()).map_err(io::Error::other)?;
    let mut stream =
        StreamOwned::new(ClientConnection::new(server.tls.clone(), name).map_err(io::Error::other)?, tcp);

    let fields = format!("Host: {host}\r\nAccept: application/rdap+json\r\nConnection: close");
    stream.write_all(format!("{method} /{prefix}{path} HTTP/1.1\r\n{fields}\r\n\r\n").as_bytes())?;

    let mut bytes = Vec::new();
    let mut buffer = [0; 8192];
    loop {
        match stream.read(&mut buffer) {
            Ok(0) => break,
            Ok(count) => bytes.extend_from_slice(&buffer[..count]),
            // many servers close without TLS's alert
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => break,
            Err(error) => return Err(error),
        }
        if bytes.len() > RESPONSE_MAX || started.elapsed() > TIMEOUT {
            return Err(io::Error::other("the response takes more than 15 s or 4 MiB"));
        }
    }

    let end = bytes
        .windows(4)
        .position(|four| four == b"\r\n\r\n")
        .ok_or_else(|| io::Error::other("this is not HTTP"))?;
    Ok(Response { head: String::from_utf8_lossy(&bytes[..end]).into_owned(), body: bytes.split_off(end + 4) })
}

/// RFC 9112 section 7.1.
fn join_chunks(mut rest: &[u8]) -> Option<Vec<u8>> {
    let mut body = Vec::new();
    loop {
        let (line, after) = rest.split_at(rest.iter().position(|byte| *byte == b'\n')? + 1);
        let size =
            usize::from_str_radix(std::str::from_utf8(line).ok()?.split(';').next()?.trim(), 16).ok()?;
        if size == 0 {
            return Some(body);
        }
        body.extend_from_slice(after.get(..size)?);
        rest = after.get(size + 2..)?;
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn chunks_are_joined() {
        assert_eq!(super::join_chunks(b"2\r\n{\"\r\n5;x\r\na\":1}\r\n0\r\n\r\n").unwrap(), b"{\"a\":1}");
        assert_eq!(super::join_chunks(b"ffffffffffffffff\r\nab"), None);
    }
}
