//! Splits the received bytes into lines and answers many of them at once. A client that sends hundreds of names
//! together costs only one view and one write.

use bytes::{Buf, BytesMut};
use memchr::{memchr, memchr_iter};
use registry::view::DasStatus;

use crate::response_line::{self, LINE_MAX};

/// Most lines that are answered with one view and one write.
pub(crate) const BATCH_MAX: usize = 256;

/// Received bytes that are not answered yet.
#[derive(Debug, Default)]
pub(crate) struct LineBuffer {
    pub(crate) bytes: BytesMut,
    /// The current line was too long. It has been answered, and the rest of it will be discarded.
    skipping: bool,
}

impl LineBuffer {
    /// Must be called after each read. Discards the rest of an over-long line, which would otherwise fill the buffer.
    pub(crate) fn after_read(&mut self) {
        if !self.skipping {
            return;
        }
        match self.line_end() {
            Some(end) => {
                self.bytes.advance(end + 1);
                self.skipping = false;
            }
            None => self.bytes.clear(),
        }
    }

    /// Whether there is a line to answer.
    pub(crate) fn is_ready(&self) -> bool {
        self.is_too_long() || self.line_end().is_some()
    }

    /// Drops everything after the first line.
    pub(crate) fn keep_first_line(&mut self) {
        if let Some(end) = self.line_end() {
            self.bytes.truncate(end + 1);
        }
    }

    /// The number of lines in the next batch.
    pub(crate) fn batch_len(&self) -> u32 {
        let complete = memchr_iter(b'\n', &self.bytes).take(BATCH_MAX).count();
        let is_one_without_end = complete == 0 && !self.bytes.is_empty();
        u32::try_from(complete).unwrap_or(u32::MAX) + u32::from(is_one_without_end)
    }

    /// Appends the responses of up to [`BATCH_MAX`] lines to `out`. Calls `status` for each.
    ///
    /// # Errors
    /// The first error of `status`.
    pub(crate) fn answer_batch<E>(
        &mut self,
        out: &mut Vec<u8>,
        mut status: impl FnMut(Option<&[u8]>) -> Result<DasStatus, E>,
    ) -> Result<(), E> {
        let mut rest = &*self.bytes;
        let mut lines = 0;
        while lines < BATCH_MAX
            && let Some(end) = memchr(b'\n', rest)
        {
            answer_line(out, &rest[..end], &mut status)?;
            rest = &rest[end + 1..];
            lines += 1;
        }
        let consumed = self.bytes.len() - rest.len();
        self.bytes.advance(consumed);
        if lines < BATCH_MAX && self.is_too_long() { self.answer_overlong_line(out, status) } else { Ok(()) }
    }

    /// Answers the last line, which may end with the stream instead of LF.
    ///
    /// # Errors
    /// The error of `status`.
    pub(crate) fn finish<E>(
        &mut self,
        out: &mut Vec<u8>,
        mut status: impl FnMut(Option<&[u8]>) -> Result<DasStatus, E>,
    ) -> Result<(), E> {
        let line = self.bytes.split();
        if line.is_empty() { Ok(()) } else { answer_line(out, &line, &mut status) }
    }

    /// Answers an over-long line before its end has arrived.
    fn answer_overlong_line<E>(
        &mut self,
        out: &mut Vec<u8>,
        mut status: impl FnMut(Option<&[u8]>) -> Result<DasStatus, E>,
    ) -> Result<(), E> {
        self.skipping = true;
        let line = self.bytes.split();
        answer_line(out, &line, &mut status)
    }

    fn line_end(&self) -> Option<usize> {
        memchr(b'\n', &self.bytes)
    }

    /// Used only if there is no line end, or if it makes no difference. Allows one byte more, because the limit does
    /// not count the CR.
    fn is_too_long(&self) -> bool {
        self.bytes.len() > LINE_MAX + 1
    }
}

fn answer_line<E>(
    out: &mut Vec<u8>,
    line: &[u8],
    status: &mut impl FnMut(Option<&[u8]>) -> Result<DasStatus, E>,
) -> Result<(), E> {
    let line = line.strip_suffix(b"\r").unwrap_or(line).trim_ascii();
    response_line::write(out, line, status)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::convert::Infallible;

    /// Returns a status that depends on the line, so that the test notices mixed-up answers.
    fn status(name: Option<&[u8]>) -> Result<DasStatus, Infallible> {
        Ok(if name.map_or(0, <[u8]>::len).is_multiple_of(2) {
            DasStatus::Free
        } else {
            DasStatus::Registered
        })
    }

    /// Sends the pieces one after the other, then ends the stream. Returns all responses.
    fn exchange<'a>(chunks: impl IntoIterator<Item = &'a [u8]>) -> String {
        let mut buffer = LineBuffer::default();
        let mut out = Vec::new();
        for chunk in chunks {
            buffer.bytes.extend_from_slice(chunk);
            buffer.after_read();
            while buffer.is_ready() {
                buffer.answer_batch(&mut out, status).unwrap();
            }
            assert!(buffer.bytes.len() <= LINE_MAX + 1);
        }
        buffer.finish(&mut out, status).unwrap();
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn lines_end_with_lf_crlf_or_eof() {
        assert_eq!(
            exchange([b"aa\r\nb\n\n cc \nd".as_slice()]),
            "aa free\nb registered\n? free\ncc free\nd registered\n"
        );
    }

    #[test]
    fn an_endless_line_is_answered_once() {
        let long = [b'a'; 3 * LINE_MAX];
        let responses = exchange([long.as_slice(), &long, b"a\nbb\n"]);
        assert_eq!(responses, format!("{}... free\nbb free\n", "a".repeat(253)));
    }

    #[test]
    fn a_batch_is_bounded() {
        let mut buffer = LineBuffer::default();
        let mut out = Vec::new();
        buffer.bytes.extend_from_slice(&b"a\n".repeat(BATCH_MAX + 1));
        buffer.answer_batch(&mut out, status).unwrap();
        assert_eq!(out.len(), b"a registered\n".len() * BATCH_MAX);
        assert!(buffer.is_ready());
        buffer.answer_batch(&mut out, status).unwrap();
        assert!(!buffer.is_ready() && buffer.bytes.is_empty());
    }

    proptest! {
        #[test]
        fn read_boundaries_do_not_matter(
            lines in proptest::collection::vec(("[ -~é]{0,40}", 0..12_usize), 0..40),
            cut in 1..300_usize,
        ) {
            let text: String = lines.iter().map(|(line, times)| line.repeat(*times) + "\n").collect();
            let whole = exchange([text.as_bytes()]);
            prop_assert_eq!(whole.lines().count(), lines.len());
            prop_assert_eq!(exchange(text.as_bytes().chunks(cut)), whole);
        }
    }
}
