//! WHOIS: a new connection for each query (RFC 3912).

use super::{PublicTarget, Request, connect};
use crate::load::{Connection, ResponseKind, Responses, Target};
use std::{io, net::SocketAddr};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};

/// Buffer size. Longer answers are read completely, but only their beginning is checked.
const READ_BYTES: usize = 16 * 1024;

pub struct Whois(pub PublicTarget);

impl Whois {
    /// A whole answer.
    ///
    /// # Errors
    /// The connection fails.
    pub async fn sample(&self) -> io::Result<Vec<u8>> {
        let mut line = self.connect(0).await?;
        let bytes = line.query().await?;
        Ok(line.buffer[..bytes].to_vec())
    }
}

impl Target for Whois {
    type Connection = WhoisConnection;

    async fn connect(&self, number: usize) -> io::Result<WhoisConnection> {
        let at = self.0.address(number);
        let request = self.0.request("", "\r\n");
        // each query opens its own connection; this one only checks that the server listens
        drop(connect(at).await?);
        Ok(WhoisConnection { at, request, buffer: vec![0; READ_BYTES] })
    }
}

pub struct WhoisConnection {
    at: SocketAddr,
    request: Request,
    buffer: Vec<u8>,
}

impl WhoisConnection {
    /// Sends a query and reads the response. Returns how many bytes of it are in the buffer.
    async fn query(&mut self) -> io::Result<usize> {
        let mut stream = TcpStream::connect(self.at).await?;
        stream.write_all(self.request.next()).await?;
        let mut filled = 0;
        loop {
            let at = if filled == READ_BYTES { READ_BYTES / 2 } else { filled };
            match stream.read(&mut self.buffer[at..]).await? {
                0 => return Ok(filled),
                received => filled = (at + received).max(filled),
            }
        }
    }
}

impl Connection for WhoisConnection {
    async fn run_operation(&mut self, responses: &mut Responses) -> io::Result<()> {
        let filled = self.query().await?;
        let response = &self.buffer[..filled];
        if response.starts_with(b"Domain Name: ") {
            responses.good(ResponseKind::Text("found"), 1);
        } else if response.starts_with(b"No match") {
            responses.good(ResponseKind::Text("not found"), 1);
        } else {
            responses.bad(ResponseKind::Text("something else"), 1);
        }
        Ok(())
    }
}
