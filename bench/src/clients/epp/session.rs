//! A logged-in EPP session.

use super::{super::insecure_tls::Connector, frames};
use std::{io, net::SocketAddr, time::Duration};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
    time::sleep,
};
use tokio_rustls::client::TlsStream;

/// Bytes of the length field.
const HEADER: usize = 4;
/// Bytes read at a time. Most answers are shorter.
const READ_BYTES: usize = 16 * 1024;
/// The longest response in bytes.
const RESPONSE_MAX: usize = 1 << 20;
/// How often a create is repeated if the registry is overloaded, and the pause before each attempt.
const ATTEMPTS: u32 = 50;
const PAUSE: Duration = Duration::from_millis(200);

/// A registrar and its password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    pub registrar: String,
    pub password: String,
}

pub struct Session {
    stream: TlsStream<TcpStream>,
    /// Its length is the available space, not the amount of data.
    buffer: Vec<u8>,
}

impl Session {
    /// Connects and logs in.
    ///
    /// # Errors
    /// The connection fails or the login is refused.
    pub async fn open(tls: &Connector, at: SocketAddr, account: &Account) -> io::Result<Session> {
        let mut session = Session::greeted(tls.open(at).await?).await?;
        let code = session.login(account).await?;
        if code == 1000 {
            Ok(session)
        } else {
            Err(io::Error::other(format!("the login of {} at {at} was answered {code}", account.registrar)))
        }
    }

    /// Reads the greeting.
    ///
    /// # Errors
    /// The connection fails.
    pub async fn greeted(stream: TlsStream<TcpStream>) -> io::Result<Session> {
        let mut session = Session { stream, buffer: vec![0; READ_BYTES] };
        session.receive().await?;
        Ok(session)
    }

    /// Returns the login's result code.
    ///
    /// # Errors
    /// The connection fails.
    pub async fn login(&mut self, account: &Account) -> io::Result<u16> {
        self.command(&frames::login(&account.registrar, &account.password)).await
    }

    /// Waits until the server ends the connection.
    pub async fn closed(mut self) {
        while self.receive().await.is_ok() {}
    }

    /// Sends a frame, waits for the response and returns its result code.
    ///
    /// # Errors
    /// The connection fails. The outcome may be unknown.
    pub async fn command(&mut self, frame: &[u8]) -> io::Result<u16> {
        Ok(frames::code(self.request(frame).await?))
    }

    /// Sends a create until the object exists.
    ///
    /// # Errors
    /// The connection fails, or the create is refused for another reason than that the object exists.
    pub async fn create_with_retries(&mut self, create: &[u8]) -> io::Result<()> {
        let mut attempts = 0;
        loop {
            match self.command(create).await? {
                // 2302: the object exists because of an earlier attempt whose outcome was unknown
                1000 | 2302 => return Ok(()),
                2400 if attempts < ATTEMPTS => {
                    attempts += 1;
                    sleep(PAUSE).await;
                }
                code => {
                    let what = String::from_utf8_lossy(&create[HEADER..]);
                    return Err(io::Error::other(format!("answered {code}: {what}")));
                }
            }
        }
    }

    /// Sends a frame, waits for the response and returns its document.
    ///
    /// # Errors
    /// The connection fails.
    pub async fn request(&mut self, frame: &[u8]) -> io::Result<&[u8]> {
        self.stream.write_all(frame).await?;
        // TLS keeps what the socket doesn't take at once.
        self.stream.flush().await?;
        self.receive().await
    }

    /// The document of the next frame. Nothing can follow it, because only one command is sent at a time.
    async fn receive(&mut self) -> io::Result<&[u8]> {
        let mut filled = 0;
        loop {
            let received = self.stream.read(&mut self.buffer[filled..]).await?;
            if received == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            filled += received;
            let Some(header) = self.buffer[..filled].first_chunk::<HEADER>() else { continue };
            let length = u32::from_be_bytes(*header) as usize;
            if length > RESPONSE_MAX {
                return Err(io::Error::other(format!("a frame of {length} bytes")));
            }
            if filled >= length.max(HEADER) {
                return Ok(&self.buffer[HEADER..length.max(HEADER)]);
            }
            if self.buffer.len() < length {
                self.buffer.resize(length, 0);
            }
        }
    }
}
