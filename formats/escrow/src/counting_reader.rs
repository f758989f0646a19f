//! Counts the lines and bytes that are read of a file, and limits the length of a token.

use std::{
    cell::Cell,
    io::{self, BufRead, Read},
    rc::Rc,
};

/// How long one row, tag or text may be, in bytes.
pub(crate) const TOKEN_BYTES_MAX: u64 = 1 << 20;

/// Counts what is read of a file: its lines, and the bytes since the last complete token (a row, tag or text). Without
/// a limit, one quote that is never closed would fill the memory.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReadCounter {
    lines: Rc<Cell<u64>>,
    bytes: Rc<Cell<u64>>,
}

impl ReadCounter {
    pub fn line(&self) -> u64 {
        self.lines.get() + 1
    }

    /// A token is complete.
    pub fn end_token(&self) {
        self.bytes.set(0);
    }

    fn add(&self, read: &[u8]) {
        self.lines.set(self.lines.get() + read.iter().filter(|byte| **byte == b'\n').count() as u64);
        self.bytes.set(self.bytes.get() + read.len() as u64);
    }

    fn check(&self) -> io::Result<()> {
        if self.bytes.get() <= TOKEN_BYTES_MAX + BUFFER_BYTES as u64 {
            return Ok(());
        }
        let reason =
            format!("more than {TOKEN_BYTES_MAX} bytes without an end: is a quote or a tag not closed?");
        Err(io::Error::other(reason))
    }
}

/// The buffer size of readers. A token may exceed its limit by this.
const BUFFER_BYTES: usize = 64 << 10;

pub(crate) struct CountingReader<R> {
    inner: R,
    count: ReadCounter,
}

impl<R> CountingReader<R> {
    pub fn new(inner: R, count: ReadCounter) -> CountingReader<R> {
        CountingReader { inner, count }
    }
}

impl<R: Read> Read for CountingReader<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        self.count.check()?;
        let read = self.inner.read(out)?;
        self.count.add(&out[..read]);
        Ok(read)
    }
}

impl<R: BufRead> BufRead for CountingReader<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        self.count.check()?;
        self.inner.fill_buf()
    }

    fn consume(&mut self, bytes: usize) {
        // the buffer is full already, so this reads nothing
        if let Ok(buffer) = self.inner.fill_buf() {
            self.count.add(&buffer[..bytes.min(buffer.len())]);
        }
        self.inner.consume(bytes);
    }
}
