//! Counts the lines and bytes that are read of a file, and limits the length of a token.

use std::io::{self, BufRead, Read};

/// How long one row, tag or text may be, in bytes.
pub(crate) const TOKEN_BYTES_MAX: u64 = 1 << 20;
/// The buffer size of readers. A token may exceed its limit by this.
const BUFFER_BYTES: u64 = 64 << 10;

/// Counts what is read of a file: its lines, and the bytes since the last complete token (a row, tag or text). Without
/// a limit, one quote that is never closed would fill the memory.
pub(crate) struct CountingReader<R> {
    inner: R,
    /// Counted from 1.
    pub line: u64,
    token_bytes: u64,
}

impl<R> CountingReader<R> {
    pub fn new(inner: R) -> CountingReader<R> {
        CountingReader { inner, line: 1, token_bytes: 0 }
    }

    /// A token is complete.
    pub fn end_token(&mut self) {
        self.token_bytes = 0;
    }
}

impl<R: BufRead> Read for CountingReader<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let read = self.fill_buf()?.read(out)?;
        self.consume(read);
        Ok(read)
    }
}

impl<R: BufRead> BufRead for CountingReader<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.token_bytes > TOKEN_BYTES_MAX + BUFFER_BYTES {
            let reason =
                format!("more than {TOKEN_BYTES_MAX} bytes without an end: is a quote or a tag not closed?");
            return Err(io::Error::other(reason));
        }
        self.inner.fill_buf()
    }

    fn consume(&mut self, bytes: usize) {
        // the buffer is full already, so this reads nothing
        if let Ok(buffer) = self.inner.fill_buf() {
            self.line +=
                buffer[..bytes.min(buffer.len())].iter().filter(|byte| **byte == b'\n').count() as u64;
        }
        self.token_bytes += bytes as u64;
        self.inner.consume(bytes);
    }
}
