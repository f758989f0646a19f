//! RDAP: `GET /domain/NAME` over open connections (RFC 7480). Checks only the status and length of a response, not its
//! body.

use super::{PublicTarget, Request, connect, insecure_tls::Connector};
use crate::load::{Connection, ResponseKind, Responses, Target};
use memchr::memmem;
use std::io;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};
use tokio_rustls::client::TlsStream;

/// Buffer size: the longest response with its header.
const READ_BYTES: usize = 64 * 1024;

pub struct Rdap(PublicTarget, Option<Connector>);

impl Rdap {
    pub fn plain(target: PublicTarget) -> Rdap {
        Rdap(target, None)
    }

    /// # Errors
    /// TLS can't be set up.
    pub fn https(target: PublicTarget) -> Result<Rdap, rustls::Error> {
        Ok(Rdap(target, Some(Connector::new()?)))
    }

    /// The body of a response.
    ///
    /// # Errors
    /// The connection fails, or the response is not HTTP.
    pub async fn sample(&self) -> io::Result<Vec<u8>> {
        let mut line = self.connect(0).await?;
        let head = line.query().await?;
        Ok(line.buffer[head.bytes..head.bytes + head.body].to_vec())
    }
}

impl Target for Rdap {
    type Connection = RdapConnection;

    async fn connect(&self, number: usize) -> io::Result<RdapConnection> {
        let stream = match &self.1 {
            Some(tls) => Stream::Tls(Box::new(tls.open(self.0.address(number)).await?)),
            None => Stream::Plain(connect(self.0.address(number)).await?),
        };
        let request = self.0.request("GET /domain/", " HTTP/1.1\r\nHost: localhost\r\n\r\n");
        Ok(RdapConnection { stream, request, buffer: vec![0; READ_BYTES] })
    }
}

enum Stream {
    Plain(TcpStream),
    Tls(Box<TlsStream<TcpStream>>),
}

pub struct RdapConnection {
    stream: Stream,
    request: Request,
    buffer: Vec<u8>,
}

/// The header of a response.
#[derive(Debug, PartialEq, Eq)]
struct Head {
    status: u16,
    /// Length of the header in bytes.
    bytes: usize,
    /// Length of the body in bytes.
    body: usize,
}

impl RdapConnection {
    /// Sends the next request and reads the whole answer.
    async fn query(&mut self) -> io::Result<Head> {
        match &mut self.stream {
            Stream::Plain(stream) => stream.write_all(self.request.next()).await?,
            Stream::Tls(stream) => stream.write_all(self.request.next()).await?,
        }
        let mut filled = 0;
        let mut head = None;
        loop {
            let received = match &mut self.stream {
                Stream::Plain(stream) => stream.read(&mut self.buffer[filled..]).await?,
                Stream::Tls(stream) => stream.read(&mut self.buffer[filled..]).await?,
            };
            if received == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            filled += received;
            if head.is_none() {
                head = Head::find(&self.buffer[..filled])?;
            }
            if let Some(head) = head.take_if(|head| filled >= head.bytes + head.body) {
                return Ok(head);
            }
        }
    }
}

impl Head {
    /// Returns `None` until the header is complete.
    fn find(bytes: &[u8]) -> io::Result<Option<Head>> {
        let Some(end) = memmem::find(bytes, b"\r\n\r\n") else { return Ok(None) };
        let strange = || io::Error::other("an answer without status or length");
        let head = std::str::from_utf8(&bytes[..end]).map_err(|_| strange())?;
        let status = head.get(9..12).and_then(|status| status.parse().ok()).ok_or_else(strange)?;
        let length = |line: &str| {
            let (name, value) = line.split_once(':')?;
            if name.eq_ignore_ascii_case("content-length") { value.trim().parse().ok() } else { None }
        };
        let body = head.lines().find_map(length).ok_or_else(strange)?;
        if end + 4 + body > READ_BYTES {
            return Err(io::Error::other(format!(
                "a body of {body} bytes exceeds the limit of {READ_BYTES}"
            )));
        }
        Ok(Some(Head { status, bytes: end + 4, body }))
    }
}

impl Connection for RdapConnection {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        match self.query().await?.status {
            status @ (200 | 404) => responses.good(ResponseKind::Code(status), 1),
            status => responses.bad(ResponseKind::Code(status), 1),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn heads_are_found_once_they_are_complete() {
        let response = b"HTTP/1.1 200 OK\r\nx: y\r\nContent-Length: 5\r\n\r\nhello";
        assert_eq!(Head::find(response).unwrap(), Some(Head { status: 200, bytes: 44, body: 5 }));
        assert_eq!(Head::find(&response[..40]).unwrap(), None);
        assert!(Head::find(b"HTTP/1.1 200 OK\r\n\r\n").is_err());
        assert!(Head::find(b"HTTP/1.1 200 OK\r\ncontent-length: 999999\r\n\r\n").is_err());
    }
}
