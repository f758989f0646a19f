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

use crate::{
    per_client_semaphore::{Quota, QuotaMember},
    read_ahead::ReadAhead,
};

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
    _total: OwnedSemaphorePermit,
    _share: Option<OwnedSemaphorePermit>,
}

/// The semaphores count memory in units of this many bytes.
const UNIT: usize = 1024;
/// A registrar may use one part in this many of the budget, but always enough for one frame.
const SHARES: usize = 4;

impl FrameBudget {
    /// Creates a budget. It must have room for one frame of the greatest length.
    pub fn new(bytes: usize) -> FrameBudget {
        let share_bytes = (bytes / SHARES).max(FRAME_MAX).min(bytes);
        FrameBudget { total: Arc::new(Semaphore::new(bytes / UNIT)), quota: Quota::new(share_bytes / UNIT) }
    }

    /// Waits for the registrar's own share first, so that the registrar never asks the common budget for more than
    /// that.
    async fn reserve(&self, share: Option<&QuotaMember<u64>>, bytes: usize) -> io::Result<Reservation> {
        let units = u32::try_from(bytes.div_ceil(UNIT)).unwrap_or(u32::MAX);
        let share = match share {
            Some(share) => Some(share.acquire(units).await.map_err(io::Error::other)?),
            None => None,
        };
        let total = Arc::clone(&self.total).acquire_many_owned(units).await.map_err(io::Error::other)?;
        Ok(Reservation { _total: total, _share: share })
    }
}

/// Reads and writes the frames of one connection.
#[derive(Debug)]
pub struct FrameStream<S> {
    stream: ReadAhead<S>,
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

/// How far a frame is read when its header is known.
enum Progress {
    /// The document is small, and in the buffer.
    Complete,
    /// The document is long, and still unread.
    NeedsMemory { body_bytes: usize },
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
            stream: ReadAhead::new(stream),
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
        // The first byte is read alone, because the frame's time limit begins with it.
        let mut header = [0; HEADER_BYTES];
        let read_bytes = self.stream.read(&mut header[..1]).await?;
        if read_bytes == 0 {
            return Ok(None);
        }

        let frame_timeout = self.frame_timeout;
        let progress = timeout(frame_timeout, self.read_header_and_small_body(&mut header)).await??;
        if let Progress::NeedsMemory { body_bytes } = progress {
            // The wait for memory is not the client's fault, so the time limit begins again after it.
            self.reserve_or_skip(body_bytes).await?;
            timeout(frame_timeout, self.read_body(body_bytes)).await??;
        }
        Ok(Some(&self.buffer))
    }

    /// Reads the rest of the header, and the document if it is small.
    async fn read_header_and_small_body(
        &mut self,
        header: &mut [u8; HEADER_BYTES],
    ) -> Result<Progress, FrameError> {
        self.stream.read_exact(&mut header[1..]).await?;
        let body_bytes = self.body_bytes(*header)?;

        // The buffer still has the previous document, unless the caller has released it.
        drop(self.release());

        if body_bytes > SMALL_FRAME_MAX {
            return Ok(Progress::NeedsMemory { body_bytes });
        }
        self.read_body(body_bytes).await?;
        Ok(Progress::Complete)
    }

    /// Validates a header, and returns the length of its document.
    fn body_bytes(&self, header: [u8; HEADER_BYTES]) -> Result<usize, FrameError> {
        let announced = u32::from_be_bytes(header);
        let frame_bytes = usize::try_from(announced).unwrap_or(usize::MAX);
        if frame_bytes <= HEADER_BYTES {
            return Err(FrameError::TooShort(announced));
        }
        if frame_bytes > self.bytes_max {
            return Err(FrameError::TooLong { bytes: announced, bytes_max: self.bytes_max });
        }
        Ok(frame_bytes - HEADER_BYTES)
    }

    /// Takes memory for a long document before reading it. If none becomes free in time, skips the document, so that
    /// the next one can be found.
    async fn reserve_or_skip(&mut self, body_bytes: usize) -> Result<(), FrameError> {
        let reserving = self.budget.reserve(self.share.as_ref(), body_bytes);
        let Ok(reserved) = timeout(self.frame_timeout, reserving).await else {
            timeout(self.frame_timeout, self.skip_body(body_bytes)).await??;
            return Err(FrameError::OutOfMemory);
        };

        self.reservation = Some(reserved?);
        self.buffer.reserve_exact(body_bytes);
        Ok(())
    }

    /// Reads a document into the buffer. For a small document, the buffer grows with what arrives, so its header alone
    /// takes no memory. For a long one, `reserve_or_skip` has already allocated the room, within the budget.
    async fn read_body(&mut self, body_bytes: usize) -> io::Result<()> {
        let mut body = (&mut self.stream).take(body_bytes as u64);
        let read_bytes = body.read_to_end(&mut self.buffer).await?;
        if read_bytes < body_bytes {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(())
    }

    async fn skip_body(&mut self, body_bytes: usize) -> io::Result<()> {
        let mut body = (&mut self.stream).take(body_bytes as u64);
        let skipped_bytes = tokio::io::copy(&mut body, &mut tokio::io::sink()).await?;
        if skipped_bytes < body_bytes as u64 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(())
    }

    /// Completes when the client has closed the connection. Safe to cancel: frames that arrive meanwhile are kept.
    pub(crate) async fn closed(&mut self) {
        self.stream.closed().await;
    }

    /// Whether [`FrameStream::closed`] has completed.
    pub(crate) fn is_closed(&self) -> bool {
        self.stream.is_closed()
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

        match timeout(self.frame_timeout, self.write_frame(&frame)).await {
            Ok(written) => written.map_err(FrameError::Io),
            Err(_timed_out) => Err(FrameError::Stalled),
        }
    }

    async fn write_frame(&mut self, frame: &[u8]) -> io::Result<()> {
        self.stream.inner.write_all(frame).await?;
        self.stream.inner.flush().await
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
        let _ = timeout(self.frame_timeout, self.stream.inner.shutdown()).await;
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
