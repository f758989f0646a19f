//! Reads text lines from a socket, for the query services (WHOIS, DAS).
//!
//! A line ends with LF, CRLF or the end of the stream. RFC 3912 requires CRLF, but users type LF. Errors distinguish a
//! client that sent too much or too slowly from one that left.

use std::{fmt, io, time::Duration};

use bytes::{Buf, BytesMut};
use tokio::{
    io::{AsyncRead, AsyncReadExt},
    time::timeout,
};

/// Reads lines with a size limit and a time limit.
#[derive(Debug)]
pub struct LineReader<R> {
    source: R,
    buffer: BytesMut,
    bytes_max: usize,
    idle: Duration,
}

/// Why there is no further line.
#[derive(Debug)]
pub enum LineError {
    /// No line end came within this number of bytes.
    TooLong(usize),
    /// The line was not complete in time.
    Idle,
    Io(io::Error),
}

impl fmt::Display for LineError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LineError::TooLong(bytes) => write!(f, "a line is longer than {bytes} bytes"),
            LineError::Idle => f.write_str("timed out waiting for a complete line"),
            LineError::Io(cause) => write!(f, "reading failed: {cause}"),
        }
    }
}

impl std::error::Error for LineError {}

impl<R: AsyncRead + Unpin> LineReader<R> {
    /// Accepts lines of at most `bytes_max` bytes without the line end. Each must be complete within `idle`.
    pub fn new(source: R, bytes_max: usize, idle: Duration) -> LineReader<R> {
        LineReader { source, buffer: BytesMut::with_capacity(256), bytes_max, idle }
    }

    /// Returns the next line without its line end, or `None` at the end of the stream. Safe to cancel: bytes that have
    /// arrived stay in the buffer.
    ///
    /// # Errors
    /// [`LineError`]. The reader can't be used after an error.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, LineError> {
        let idle = self.idle;
        timeout(idle, self.read_line()).await.unwrap_or(Err(LineError::Idle))
    }

    /// Returns the socket, for writing a response.
    pub fn get_mut(&mut self) -> &mut R {
        &mut self.source
    }

    async fn read_line(&mut self) -> Result<Option<Vec<u8>>, LineError> {
        let mut searched = 0;
        loop {
            if let Some(end) = self.buffer[searched..].iter().position(|byte| *byte == b'\n') {
                return self.take(searched + end, 1).map(Some);
            }
            searched = self.buffer.len();
            // The limit does not count the CR, so allow one byte more.
            if searched > self.bytes_max + 1 {
                return Err(LineError::TooLong(self.bytes_max));
            }
            if self.source.read_buf(&mut self.buffer).await.map_err(LineError::Io)? == 0 {
                return if searched == 0 { Ok(None) } else { self.take(searched, 0).map(Some) };
            }
        }
    }

    /// Removes the first `length` bytes and the `ending` bytes after them. Returns the line without a trailing CR.
    fn take(&mut self, length: usize, ending: usize) -> Result<Vec<u8>, LineError> {
        let mut line = self.buffer.split_to(length).to_vec();
        self.buffer.advance(ending);
        if line.last() == Some(&b'\r') {
            line.pop();
        }
        if line.len() > self.bytes_max { Err(LineError::TooLong(self.bytes_max)) } else { Ok(line) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LONG: Duration = Duration::from_secs(3600);

    async fn all(input: &[u8], bytes_max: usize) -> Result<Vec<String>, LineError> {
        let mut lines = LineReader::new(input, bytes_max, LONG);
        let mut found = Vec::new();
        while let Some(line) = lines.next().await? {
            found.push(String::from_utf8(line).unwrap());
        }
        Ok(found)
    }

    #[tokio::test]
    async fn a_line_ends_with_lf_crlf_or_the_stream() {
        assert_eq!(
            all(b"a.test\r\nb.test\n\nc.test", 100).await.unwrap(),
            ["a.test", "b.test", "", "c.test"]
        );
        assert!(all(b"", 100).await.unwrap().is_empty());
    }

    #[tokio::test]
    async fn the_limit_counts_the_line_without_its_end() {
        assert_eq!(all(b"1234\r\n1234\n", 4).await.unwrap(), ["1234", "1234"]);
        assert!(matches!(all(b"12345\n", 4).await, Err(LineError::TooLong(4))));
        assert!(matches!(all(&[b'x'; 5000], 4).await, Err(LineError::TooLong(4))));
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_that_sends_too_slowly_is_an_error() {
        let (mut client, server) = tokio::io::duplex(64);
        let mut lines = LineReader::new(server, 100, Duration::from_secs(5));
        let dribble = tokio::spawn(async move {
            use tokio::io::AsyncWriteExt;
            while client.write_all(b"x").await.is_ok() {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
        });
        assert!(matches!(lines.next().await, Err(LineError::Idle)));
        dribble.abort();
    }
}
