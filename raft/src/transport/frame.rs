//! The frames of the protocol between nodes.

use std::io;
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufWriter},
    sync::mpsc,
};

/// The longest payload of a frame. It is twice the codec's limit, so that a message that is too long still gets an
/// error as its response.
pub(super) const FRAME_MAX: usize = 32 << 20;
/// The longest payload of a response: enough for a list of all nodes.
const RESPONSE_MAX: usize = 1 << 20;
/// The number of a response to no request: the peer has revoked the caller's certificate. The last release ignores it.
pub(super) const REVOCATION_NOTICE: u64 = u64::MAX;
/// With this many calls in progress on a connection, one frame is usually followed by others at once.
const BUSY_CALLS: usize = 8;

pub(super) struct Frame {
    pub(super) number: u64,
    pub(super) payload: Vec<u8>,
}

pub(super) struct FrameHeader {
    pub(super) number: u64,
    /// Length of the following payload in bytes.
    pub(super) length: usize,
}

/// Reads a frame's header. Returns `None` if the peer closed the connection between frames.
pub(super) async fn read_header<R: AsyncRead + Unpin>(from: &mut R) -> io::Result<Option<FrameHeader>> {
    let length = match from.read_u32().await {
        Ok(length) => length as usize,
        Err(e) if e.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        Err(e) => return Err(e),
    };
    if length > FRAME_MAX {
        return Err(too_long(length));
    }
    Ok(Some(FrameHeader { number: from.read_u64().await?, length }))
}

pub(super) async fn read_payload<R: AsyncRead + Unpin>(from: &mut R, head: FrameHeader) -> io::Result<Frame> {
    let mut payload = vec![0; head.length];
    from.read_exact(&mut payload).await?;
    Ok(Frame { number: head.number, payload })
}

/// Reads a response. Returns `None` if the peer closed the connection between frames.
pub(super) async fn read_response<R: AsyncRead + Unpin>(from: &mut R) -> io::Result<Option<Frame>> {
    match read_header(from).await? {
        Some(head) if head.length > RESPONSE_MAX => Err(too_long(head.length)),
        Some(head) => read_payload(from, head).await.map(Some),
        None => Ok(None),
    }
}

fn too_long(length: usize) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("a frame of {length} bytes"))
}

/// Writes a frame without flushing.
pub(super) async fn write<W: AsyncWrite + Unpin>(to: &mut W, frame: &Frame) -> io::Result<()> {
    let length = u32::try_from(frame.payload.len())
        .ok()
        .filter(|n| *n as usize <= FRAME_MAX)
        .ok_or_else(|| io::Error::new(io::ErrorKind::InvalidInput, "the frame is too long"))?;
    to.write_u32(length).await?;
    to.write_u64(frame.number).await?;
    to.write_all(&frame.payload).await
}

/// Writes queued frames, and flushes when the queue is empty. Ends with the queue or the connection.
/// `open_calls` counts the connection's calls that are in progress.
pub(super) async fn write_all<W: AsyncWrite + Unpin>(
    to: W,
    mut queue: mpsc::Receiver<Frame>,
    open_calls: impl Fn() -> usize,
) {
    let mut to = BufWriter::new(to);
    while let Some(first) = queue.recv().await {
        // Tokio runs this task right after the one that woke it, so each frame would get its own system call.
        if open_calls() >= BUSY_CALLS {
            tokio::task::yield_now().await;
        }
        let mut next = Some(first);
        while let Some(frame) = next {
            if write(&mut to, &frame).await.is_err() {
                return;
            }
            next = queue.try_recv().ok();
        }
        if to.flush().await.is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn frames_round_trip_within_limits() {
        let (mut a, mut b) = tokio::io::duplex(1 << 16);
        write(&mut a, &Frame { number: 7, payload: b"hello".to_vec() }).await.unwrap();
        let frame = read_response(&mut b).await.unwrap().unwrap();
        assert_eq!((frame.number, frame.payload.as_slice()), (7, b"hello".as_slice()));
        a.write_u32(u32::MAX).await.unwrap();
        assert!(read_response(&mut b).await.is_err());
        drop(a);
        assert!(read_response(&mut b).await.unwrap().is_none());
    }

    #[tokio::test]
    async fn oversized_response_is_rejected() {
        let (mut a, mut b) = tokio::io::duplex(1 << 16);
        a.write_u32(u32::try_from(RESPONSE_MAX + 1).unwrap()).await.unwrap();
        a.write_u64(7).await.unwrap();
        // without the limit, this would wait for the payload
        assert!(read_response(&mut b).await.is_err());
    }
}
