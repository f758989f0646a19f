//! A UDP socket that replies from the address that was asked (RFC 2181 section 4.1). On a wildcard address, the kernel
//! would choose the source by its routes, and the client would drop the reply.

use nix::{
    libc::{in_pktinfo, in6_pktinfo},
    sys::socket::{
        ControlMessage, ControlMessageOwned, MsgFlags, SockaddrStorage, recvmsg, sendmsg, setsockopt, sockopt,
    },
};
use std::{
    io::{self, IoSlice, IoSliceMut},
    net::SocketAddr,
    os::fd::AsRawFd,
};
use tokio::{io::Interest, net::UdpSocket};

pub struct ReplySocket(UdpSocket);

/// Both ends of a request.
pub(crate) struct ReturnPath {
    client: Option<SockaddrStorage>,
    source: Option<Source>,
}

enum Source {
    V4(in_pktinfo),
    /// Also for IPv4 on a socket of both families, as a mapped address.
    V6(in6_pktinfo),
}

impl Source {
    /// The interface is left to the routes, because the way back may be another one.
    fn of(message: &ControlMessageOwned) -> Option<Source> {
        match message {
            ControlMessageOwned::Ipv4PacketInfo(info) => {
                Some(Source::V4(in_pktinfo { ipi_ifindex: 0, ipi_spec_dst: info.ipi_addr, ..*info }))
            }
            ControlMessageOwned::Ipv6PacketInfo(info) => {
                Some(Source::V6(in6_pktinfo { ipi6_ifindex: 0, ..*info }))
            }
            _ => None,
        }
    }

    fn to_message(&self) -> ControlMessage<'_> {
        match self {
            Source::V4(info) => ControlMessage::Ipv4PacketInfo(info),
            Source::V6(info) => ControlMessage::Ipv6PacketInfo(info),
        }
    }
}

impl ReplySocket {
    /// # Errors
    /// The address is in use, or is not this machine's.
    pub async fn bind(address: SocketAddr) -> io::Result<ReplySocket> {
        let socket = UdpSocket::bind(address).await?;
        if address.ip().is_unspecified() {
            match address {
                SocketAddr::V4(_) => setsockopt(&socket, sockopt::Ipv4PacketInfo, &true)?,
                SocketAddr::V6(_) => setsockopt(&socket, sockopt::Ipv6RecvPacketInfo, &true)?,
            }
        }
        Ok(ReplySocket(socket))
    }

    /// Returns the length of the next request, and where its reply goes.
    pub(crate) async fn receive(&self, bytes: &mut [u8]) -> io::Result<(usize, ReturnPath)> {
        self.0.async_io(Interest::READABLE, || self.try_receive(bytes)).await
    }

    fn try_receive(&self, bytes: &mut [u8]) -> io::Result<(usize, ReturnPath)> {
        let mut control = nix::cmsg_space!(in6_pktinfo);
        let mut parts = [IoSliceMut::new(bytes)];
        let received = recvmsg::<SockaddrStorage>(
            self.0.as_raw_fd(),
            &mut parts,
            Some(control.as_mut_slice()),
            MsgFlags::empty(),
        )?;
        let source = received.cmsgs()?.find_map(|message| Source::of(&message));
        Ok((received.bytes, ReturnPath { client: received.address, source }))
    }

    pub(crate) async fn reply(&self, bytes: &[u8], path: &ReturnPath) -> io::Result<usize> {
        let send = || {
            let control = path.source.as_ref().map(Source::to_message);
            let parts = [IoSlice::new(bytes)];
            sendmsg(self.0.as_raw_fd(), &parts, control.as_slice(), MsgFlags::empty(), path.client.as_ref())
                .map_err(io::Error::from)
        };
        self.0.async_io(Interest::WRITABLE, send).await
    }
}

// Only Linux has all of 127.0.0.0/8 on its loopback interface.
#[cfg(target_os = "linux")]
#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_reply_comes_from_the_address_that_was_asked() {
        let mut cases =
            vec![("0.0.0.0:0", "127.0.0.1:0", "127.0.0.2"), ("127.0.0.2:0", "127.0.0.1:0", "127.0.0.2")];
        if UdpSocket::bind("[::1]:0").await.is_ok() {
            cases.extend([("[::]:0", "127.0.0.1:0", "127.0.0.2"), ("[::]:0", "[::1]:0", "::1")]);
        }

        for (listener, client, asked) in cases {
            let server = ReplySocket::bind(listener.parse().unwrap()).await.unwrap();
            let asked = SocketAddr::new(asked.parse().unwrap(), server.0.local_addr().unwrap().port());
            let client = UdpSocket::bind(client).await.unwrap();
            client.send_to(b"query", asked).await.unwrap();

            let mut bytes = [0; 16];
            let (length, path) = server.receive(&mut bytes).await.unwrap();
            server.reply(&bytes[..length], &path).await.unwrap();
            assert_eq!(client.recv_from(&mut bytes).await.unwrap(), (5, asked), "{listener}");
        }
    }
}
