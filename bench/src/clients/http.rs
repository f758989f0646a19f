//! An HTTP/1.1 connection that is kept open.

use super::{connect, insecure_tls::Connector};
use memchr::memmem;
use std::{io, net::SocketAddr};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};
use tokio_rustls::client::TlsStream;

/// Buffer size: the longest response with its header.
const READ_BYTES: usize = 256 * 1024;

enum Stream {
    Plain(TcpStream),
    Tls(Box<TlsStream<TcpStream>>),
}

pub struct HttpConnection {
    stream: Stream,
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

impl HttpConnection {
    pub async fn open(address: SocketAddr, tls: Option<&Connector>) -> io::Result<HttpConnection> {
        let stream = match tls {
            Some(tls) => Stream::Tls(Box::new(tls.open(address).await?)),
            None => Stream::Plain(connect(address).await?),
        };
        Ok(HttpConnection { stream, buffer: vec![0; READ_BYTES] })
    }

    /// Sends a request, and returns the status and the body of the response.
    pub async fn send(&mut self, request: &[u8]) -> io::Result<(u16, &[u8])> {
        self.write(request).await?;

        let mut filled = 0;
        let mut head = None;
        loop {
            filled += self.read(filled).await?;
            if head.is_none() {
                head = Head::find(&self.buffer[..filled])?;
            }
            if let Some(head) = head.take_if(|head| filled >= head.bytes + head.body) {
                return Ok((head.status, &self.buffer[head.bytes..][..head.body]));
            }
        }
    }

    async fn write(&mut self, request: &[u8]) -> io::Result<()> {
        match &mut self.stream {
            Stream::Plain(stream) => stream.write_all(request).await,
            Stream::Tls(stream) => stream.write_all(request).await,
        }
    }

    /// Reads at least one byte into the buffer, from `offset` on.
    async fn read(&mut self, offset: usize) -> io::Result<usize> {
        let received = match &mut self.stream {
            Stream::Plain(stream) => stream.read(&mut self.buffer[offset..]).await?,
            Stream::Tls(stream) => stream.read(&mut self.buffer[offset..]).await?,
        };
        if received == 0 { Err(io::ErrorKind::UnexpectedEof.into()) } else { Ok(received) }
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
