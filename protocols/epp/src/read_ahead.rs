//! Notices that a client has closed its connection, without losing the commands that it has sent ahead.

use std::{
    collections::VecDeque,
    future::pending,
    io,
    pin::Pin,
    task::{Context, Poll},
};

use tokio::io::{AsyncRead, AsyncReadExt, ReadBuf};

/// The end of a stream comes after its data, so a hang-up behind more than this goes unnoticed.
const BYTES_MAX: usize = 64 * 1024;
const CHUNK_BYTES: usize = 1024;

/// A stream that first returns what [`ReadAhead::closed`] has read.
#[derive(Debug)]
pub(crate) struct ReadAhead<S> {
    pub(crate) inner: S,
    unread: VecDeque<u8>,
    is_closed: bool,
}

impl<S: AsyncRead + Unpin> ReadAhead<S> {
    pub(crate) fn new(inner: S) -> ReadAhead<S> {
        ReadAhead { inner, unread: VecDeque::new(), is_closed: false }
    }

    /// Completes when the stream ends or fails. Safe to cancel.
    pub(crate) async fn closed(&mut self) {
        // Every command makes this future, and few poll it. So the buffer is not part of it.
        let mut chunk = vec![0; CHUNK_BYTES];
        while self.unread.len() < BYTES_MAX {
            match self.inner.read(&mut chunk).await {
                Ok(0) | Err(_) => {
                    self.is_closed = true;
                    return;
                }
                Ok(read_bytes) => self.unread.extend(&chunk[..read_bytes]),
            }
        }
        pending::<()>().await;
    }

    /// Whether [`ReadAhead::closed`] has completed.
    pub(crate) fn is_closed(&self) -> bool {
        self.is_closed
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for ReadAhead<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.unread.is_empty() {
            return Pin::new(&mut self.inner).poll_read(cx, buffer);
        }

        let (oldest, _) = self.unread.as_slices();
        let length = oldest.len().min(buffer.remaining());
        buffer.put_slice(&oldest[..length]);
        self.unread.drain(..length);
        if self.unread.is_empty() {
            self.unread.shrink_to_fit();
        }
        Poll::Ready(Ok(()))
    }
}
