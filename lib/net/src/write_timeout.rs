//! A socket with a timeout for writes: if the client reads nothing for some time, the write fails. Otherwise a client
//! that asks but never reads could keep its connection forever.

use std::{
    future::Future,
    io,
    pin::Pin,
    task::{Context, Poll},
    time::Duration,
};

use tokio::{
    io::{AsyncRead, AsyncWrite, ReadBuf},
    time::{Sleep, sleep},
};

/// A stream with a write timeout. Reads are passed through, because readers have their own limits.
#[derive(Debug)]
pub struct WriteTimeout<W> {
    stream: W,
    timeout: Duration,
    /// Runs while the client reads nothing.
    stalled: Option<Pin<Box<Sleep>>>,
}

impl<W> WriteTimeout<W> {
    /// A write that makes no progress for `timeout` fails with [`io::ErrorKind::TimedOut`].
    pub fn new(stream: W, timeout: Duration) -> WriteTimeout<W> {
        WriteTimeout { stream, timeout, stalled: None }
    }

    fn poll_timeout<T>(
        &mut self,
        context: &mut Context<'_>,
        polled: Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        if polled.is_ready() {
            self.stalled = None;
            return polled;
        }
        let timeout = self.timeout;
        let stalled = self.stalled.get_or_insert_with(|| Box::pin(sleep(timeout)));
        let reason = "the client did not read its answer in time";
        stalled.as_mut().poll(context).map(|()| Err(io::Error::new(io::ErrorKind::TimedOut, reason)))
    }
}

impl<W: AsyncRead + Unpin> AsyncRead for WriteTimeout<W> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(context, into)
    }
}

impl<W: AsyncWrite + Unpin> AsyncWrite for WriteTimeout<W> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let polled = Pin::new(&mut self.stream).poll_write(context, bytes);
        self.poll_timeout(context, polled)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let polled = Pin::new(&mut self.stream).poll_flush(context);
        self.poll_timeout(context, polled)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let polled = Pin::new(&mut self.stream).poll_shutdown(context);
        self.poll_timeout(context, polled)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let polled = Pin::new(&mut self.stream).poll_write_vectored(context, bytes);
        self.poll_timeout(context, polled)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

    const TIMEOUT: Duration = Duration::from_secs(5);

    #[tokio::test(start_paused = true)]
    async fn a_client_that_reads_nothing_is_an_error() {
        let (_client, server) = duplex(8);
        let mut stream = WriteTimeout::new(server, TIMEOUT);
        let failed = stream.write_all(&[0; 9]).await.unwrap_err();
        assert_eq!(failed.kind(), io::ErrorKind::TimedOut);
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_that_reads_slowly_is_not_an_error() {
        let (mut client, server) = duplex(8);
        let mut stream = WriteTimeout::new(server, TIMEOUT);
        let reading = tokio::spawn(async move {
            let mut taken = 0;
            while taken < 40 {
                sleep(TIMEOUT * 4 / 5).await;
                taken += client.read(&mut [0; 8]).await.unwrap();
            }
        });
        stream.write_all(&[0; 40]).await.unwrap();
        reading.await.unwrap();
    }
}
