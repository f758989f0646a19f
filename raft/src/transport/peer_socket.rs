//! A TCP connection between nodes, which sends its TLS handshake in small packets.
//!
//! A post-quantum key share would fill a packet. On a path with a wrong MTU, no connection could then be opened, and the
//! peer would look dead instead of stuck.

use rustix::net::{SendFlags, send};
use std::{
    io::{self, IoSlice},
    pin::Pin,
    task::{Context, Poll, ready},
};
use tokio::{
    io::{AsyncRead, AsyncWrite, Interest, ReadBuf},
    net::TcpStream,
};

/// With its headers, such a segment fits the least MTU of IPv6.
const HANDSHAKE_SEGMENT_MAX: usize = 1200;

pub(super) struct PeerSocket {
    tcp: TcpStream,
    is_handshaking: bool,
}

impl PeerSocket {
    pub(super) fn new(tcp: TcpStream) -> PeerSocket {
        PeerSocket { tcp, is_handshaking: true }
    }

    pub(super) fn tcp(&self) -> &TcpStream {
        &self.tcp
    }

    /// From now on, packets have their full size.
    pub(super) fn end_handshake(&mut self) {
        self.is_handshaking = false;
    }

    fn poll_send_segment(&self, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let segment = &bytes[..bytes.len().min(HANDSHAKE_SEGMENT_MAX)];
        // The flag keeps Linux from joining segments, also when it sends them again. Other systems refuse it for TCP.
        let flags = if cfg!(target_os = "linux") { SendFlags::EOR } else { SendFlags::empty() };
        loop {
            ready!(self.tcp.poll_write_ready(cx))?;
            match self.tcp.try_io(Interest::WRITABLE, || Ok(send(&self.tcp, segment, flags)?)) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                sent => return Poll::Ready(sent),
            }
        }
    }
}

impl AsyncRead for PeerSocket {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.tcp).poll_read(cx, buffer)
    }
}

impl AsyncWrite for PeerSocket {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        if self.is_handshaking {
            return self.poll_send_segment(cx, bytes);
        }
        Pin::new(&mut self.tcp).poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        if self.is_handshaking
            && let Some(first) = slices.iter().find(|slice| !slice.is_empty())
        {
            return self.poll_send_segment(cx, first);
        }
        Pin::new(&mut self.tcp).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.tcp.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.tcp).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.tcp).poll_shutdown(cx)
    }
}
