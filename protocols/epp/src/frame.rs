//! Frames (RFC 5734 section 4): four bytes with the total length, then the XML document.
//!
//! Each connection has a small buffer. Longer frames take memory from a [`FrameBudget`] that all connections of a node
//! share. A single registrar may use only part of it. If no memory is free, the frame waits. If none becomes free in
//! time, the frame is skipped and the connection continues.

use registry::RegistrarId;
use std::{io, sync::Arc, time::Duration};

use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt},
    sync::{OwnedSemaphorePermit, Semaphore},
    time::{error::Elapsed, timeout},
};

use crate::per_client_semaphore::{Quota, QuotaMember};

/// Bytes of the length field.
const HEADER_BYTES: usize = 4;
/// Longest document in bytes that needs no memory from the budget. Nearly all commands are shorter.
pub const SMALL_FRAME_MAX: usize = 16 * 1024;
/// Longest frame in bytes.
pub const FRAME_MAX: usize = 1 << 20;
/// How much of a refused frame is read and discarded, in bytes and in time. Closing with unread bytes would reset the
/// connection, and the client could lose the response.
const DISCARD_MAX: u64 = 2 << 20;
const DISCARD_TIME: Duration = Duration::from_secs(2);

/// Memory of all connections for documents longer than [`SMALL_FRAME_MAX`]. Clones share it.
#[derive(Clone, Debug)]
pub struct FrameBudget {
    total: Arc<Semaphore>,
    /// The limit for all connections of one registrar, in units.
    quota: Quota<u64>,
}

/// Memory taken from the budget, until it is dropped.
#[derive(Debug)]
pub struct Reservation {
    _all: OwnedSemaphorePermit,
    _share: Option<OwnedSemaphorePermit>,
}

/// The semaphores count memory in units of this many bytes.
const UNIT: usize = 1024;
/// A registrar may use one part in this many of the budget, but always enough for one frame.
const SHARES: usize = 4;

impl FrameBudget {
    /// Creates a budget. It must have room for one frame of the greatest length.
    pub fn new(bytes: usize) -> FrameBudget {
        let share = (bytes / SHARES).max(FRAME_MAX).min(bytes) / UNIT;
        FrameBudget { total: Arc::new(Semaphore::new(bytes / UNIT)), quota: Quota::new(share) }
    }

    /// Waits for the registrar's own share first, so that the registrar never asks the common budget for more than
    /// that.
    async fn reserve(&self, share: Option<&QuotaMember<u64>>, bytes: usize) -> io::Result<Reservation> {
        let units = u32::try_from(bytes.div_ceil(UNIT)).unwrap_or(u32::MAX);
        let share = match share {
            Some(share) => Some(share.acquire(units).await.map_err(io::Error::other)?),
            None => None,
        };
        let all = Arc::clone(&self.total).acquire_many_owned(units).await.map_err(io::Error::other)?;
        Ok(Reservation { _all: all, _share: share })
    }
}

#[derive(Debug)]
pub struct FrameStream<S> {
    stream: S,
    buffer: Vec<u8>,
    bytes_max: usize,
    /// How long one frame may take, in either direction.
    frame_timeout: Duration,
    budget: FrameBudget,
    /// The memory that the buffer currently uses.
    reservation: Option<Reservation>,
    /// The registrar's share of the budget, once the registrar is known.
    share: Option<QuotaMember<u64>>,
}

/// Why no frame was received or sent.
#[derive(Debug, thiserror::Error)]
pub enum FrameError {
    /// The length field leaves no room for a document.
    #[error("the frame's length field says {0}; it counts its own 4 bytes (RFC 5734)")]
    TooShort(u32),
    /// The length field exceeds the limit.
    #[error("the frame's length field says {bytes}; at most {bytes_max} bytes are accepted")]
    TooLong { bytes: u32, bytes_max: usize },
    /// No frame came, or it was not complete in time.
    #[error("timed out waiting for a complete frame")]
    Idle,
    /// No memory became free for a long frame. It was skipped, and the next one can be read.
    #[error("the server is too busy for a frame of this size; nothing was done, send it again")]
    OutOfMemory,
    /// The client did not read a document in time.
    #[error("the client did not read the response in time")]
    Stalled,
    #[error("the connection failed: {0}")]
    Io(io::Error),
}

impl From<io::Error> for FrameError {
    fn from(cause: io::Error) -> FrameError {
        FrameError::Io(cause)
    }
}

impl From<Elapsed> for FrameError {
    fn from(_: Elapsed) -> FrameError {
        FrameError::Idle
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> FrameStream<S> {
    /// Accepts frames of at most `bytes_max` bytes, including the header. Has its own memory for one long frame.
    pub fn new(stream: S, bytes_max: usize, frame_timeout: Duration) -> FrameStream<S> {
        FrameStream::with_budget(stream, bytes_max, frame_timeout, FrameBudget::new(bytes_max + UNIT))
    }

    /// The same, but with a shared budget.
    pub fn with_budget(
        stream: S,
        bytes_max: usize,
        frame_timeout: Duration,
        budget: FrameBudget,
    ) -> FrameStream<S> {
        FrameStream {
            stream,
            buffer: Vec::new(),
            bytes_max,
            frame_timeout,
            budget,
            share: None,
            reservation: None,
        }
    }

    /// Changes the longest frame to `bytes_max` bytes.
    pub fn set_max_bytes(&mut self, bytes_max: usize) {
        self.bytes_max = bytes_max;
    }

    /// Counts long frames for this registrar from now on.
    pub fn set_registrar(&mut self, registrar: RegistrarId) {
        if self.share.is_none() {
            self.share = Some(self.budget.quota.join(registrar.0));
        }
    }

    /// Frees the buffer of a long document after it was read. The parsed command may be just as large, so the caller
    /// keeps the returned part of the budget until the command is done.
    pub fn release(&mut self) -> Option<Reservation> {
        self.buffer.clear();
        self.buffer.shrink_to(SMALL_FRAME_MAX);
        self.reservation.take()
    }

    /// Returns the next document, or `None` if the client closed the connection between two frames. Waits without limit
    /// for the first byte; the caller has to limit that.
    ///
    /// # Errors
    /// [`FrameError`]. After an error other than [`FrameError::OutOfMemory`] nothing more can be read.
    pub async fn recv(&mut self) -> Result<Option<&[u8]>, FrameError> {
        let mut header = [0; HEADER_BYTES];
        if self.stream.read(&mut header[..1]).await? == 0 {
            return Ok(None);
        }
        let frame_timeout = self.frame_timeout;
        if let Some(body) = timeout(frame_timeout, self.read_header_and_small_body(&mut header)).await?? {
            self.reserve_or_skip(body).await?;
            timeout(frame_timeout, self.read_body(body)).await??;
        }
        Ok(Some(&self.buffer))
    }

    /// Reads the rest of a short frame. Its buffer grows with what arrives, not with what was announced. For a long
    /// frame it reads only the header and returns the length of the document.
    async fn read_header_and_small_body(
        &mut self,
        header: &mut [u8; HEADER_BYTES],
    ) -> Result<Option<usize>, FrameError> {
        self.stream.read_exact(&mut header[1..]).await?;
        let bytes = u32::from_be_bytes(*header);
        let length = usize::try_from(bytes).unwrap_or(usize::MAX);
        if length <= HEADER_BYTES {
            return Err(FrameError::TooShort(bytes));
        }
        if length > self.bytes_max {
            return Err(FrameError::TooLong { bytes, bytes_max: self.bytes_max });
        }
        drop(self.release());
        let body = length - HEADER_BYTES;
        if body > SMALL_FRAME_MAX {
            return Ok(Some(body));
        }
        self.read_body(body).await.map(|()| None)
    }

    /// Takes memory for a long document before reading it. If none becomes free in time, reads and discards the
    /// document, so that the next one can be found.
    async fn reserve_or_skip(&mut self, body: usize) -> Result<(), FrameError> {
        let taking = self.budget.reserve(self.share.as_ref(), body);
        if let Ok(taken) = timeout(self.frame_timeout, taking).await {
            self.reservation = Some(taken?);
            self.buffer.reserve_exact(body);
            return Ok(());
        }
        let mut passed_over = (&mut self.stream).take(body as u64);
        let read =
            timeout(self.frame_timeout, tokio::io::copy(&mut passed_over, &mut tokio::io::sink())).await??;
        if read < body as u64 {
            return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
        }
        Err(FrameError::OutOfMemory)
    }

    async fn read_body(&mut self, body: usize) -> Result<(), FrameError> {
        let read = (&mut self.stream).take(body as u64).read_to_end(&mut self.buffer).await?;
        if read < body { Err(io::Error::from(io::ErrorKind::UnexpectedEof).into()) } else { Ok(()) }
    }

    /// Sends a document.
    ///
    /// # Errors
    /// [`FrameError`], also if the client does not read it in time.
    pub async fn send(&mut self, document: Vec<u8>) -> Result<(), FrameError> {
        let length = u32::try_from(document.len() + HEADER_BYTES).map_err(io::Error::other)?;
        // Send everything with one write, because over TLS each write is a record, a system call and a packet. This
        // also avoids a second copy.
        let mut frame = document;
        frame.splice(0..0, length.to_be_bytes());
        timeout(self.frame_timeout, async {
            self.stream.write_all(&frame).await?;
            self.stream.flush().await
        })
        .await
        .map_err(|_| FrameError::Stalled)??;
        Ok(())
    }

    /// Reads the rest of a refused frame for a short time.
    pub async fn discard(&mut self) {
        let mut rest = (&mut self.stream).take(DISCARD_MAX);
        // A timeout does not matter here.
        let _ = timeout(DISCARD_TIME, tokio::io::copy(&mut rest, &mut tokio::io::sink())).await;
    }

    /// Closes the connection properly (for TLS with close_notify).
    pub async fn close(&mut self) {
        // Ignore errors: the client may already be gone.
        let _ = timeout(self.frame_timeout, self.stream.shutdown()).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{DuplexStream, duplex};

    const LONG: Duration = Duration::from_secs(3600);

    fn pair() -> (DuplexStream, FrameStream<DuplexStream>) {
        let (client, server) = duplex(1 << 16);
        (client, FrameStream::new(server, 100, LONG))
    }

    async fn received(bytes: &[u8]) -> Result<Vec<Vec<u8>>, FrameError> {
        let (mut client, mut frames) = pair();
        client.write_all(bytes).await.unwrap();
        drop(client);
        let mut documents = Vec::new();
        while let Some(document) = frames.recv().await? {
            documents.push(document.to_vec());
        }
        Ok(documents)
    }

    #[tokio::test]
    async fn frames_follow_each_other() {
        let documents = received(b"\0\0\0\x07abc\0\0\0\x05d").await.unwrap();
        assert_eq!(documents, [b"abc".to_vec(), b"d".to_vec()]);
        assert!(received(b"").await.unwrap().is_empty());
    }

    #[tokio::test]
    async fn impossible_lengths_are_refused() {
        for short in 0u32..=4 {
            assert!(matches!(received(&short.to_be_bytes()).await, Err(FrameError::TooShort(_))));
        }
        assert!(matches!(received(&101u32.to_be_bytes()).await, Err(FrameError::TooLong { bytes: 101, .. })));
        assert!(matches!(received(b"GET / HTTP/1.1\r\n").await, Err(FrameError::TooLong { .. })));
    }

    #[tokio::test]
    async fn truncated_frame_is_an_error() {
        for cut in [b"\0".as_slice(), b"\0\0\0\x07", b"\0\0\0\x07ab"] {
            assert!(matches!(received(cut).await, Err(FrameError::Io(_))));
        }
    }

    #[tokio::test]
    async fn frames_round_trip() {
        let (client, mut frames) = pair();
        let mut other = FrameStream::new(client, 100, LONG);
        frames.send(b"<epp/>".to_vec()).await.unwrap();
        assert_eq!(other.recv().await.unwrap().unwrap(), b"<epp/>");
        frames.close().await;
        assert!(other.recv().await.unwrap().is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn a_long_frame_waits_for_memory_and_gives_it_back() {
        let budget = FrameBudget::new(2 * SMALL_FRAME_MAX + UNIT);
        let long = |byte: u8| {
            let length = u32::try_from(2 * SMALL_FRAME_MAX + HEADER_BYTES).unwrap();
            [&length.to_be_bytes()[..], &vec![byte; 2 * SMALL_FRAME_MAX]].concat()
        };
        let open = || {
            let (client, server) = duplex(1 << 20);
            (client, FrameStream::with_budget(server, 1 << 20, Duration::from_secs(5), budget.clone()))
        };
        let (mut first, mut holds) = open();
        let (mut second, mut waits) = open();
        first.write_all(&long(1)).await.unwrap();
        second.write_all(&long(2)).await.unwrap();
        assert_eq!(holds.recv().await.unwrap().unwrap().len(), 2 * SMALL_FRAME_MAX);
        assert!(matches!(waits.recv().await, Err(FrameError::OutOfMemory)));
        // A short one needs no memory from the budget.
        let (mut third, mut short) = open();
        third.write_all(b"\0\0\0\x07abc").await.unwrap();
        assert_eq!(short.recv().await.unwrap().unwrap(), b"abc");
        holds.release();
        assert!(holds.buffer.capacity() <= SMALL_FRAME_MAX);
        third.write_all(&long(3)).await.unwrap();
        assert_eq!(short.recv().await.unwrap().unwrap()[0], 3);
    }

    #[tokio::test(start_paused = true)]
    async fn unread_response_times_out() {
        let (_client, server) = duplex(64);
        let mut frames = FrameStream::new(server, 100, Duration::from_secs(5));
        assert!(matches!(frames.send(vec![b'x'; 100]).await, Err(FrameError::Stalled)));
    }

    #[tokio::test(start_paused = true)]
    async fn slow_frame_times_out() {
        let (mut client, server) = duplex(64);
        let mut frames = FrameStream::new(server, 100, Duration::from_secs(5));
        client.write_all(b"\0\0\0\x10abc").await.unwrap();
        assert!(matches!(frames.recv().await, Err(FrameError::Idle)));
    }
}
