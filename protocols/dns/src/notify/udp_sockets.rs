//! The sockets for NOTIFY and queries. Secondaries accept NOTIFY only from the address of their primary (RFC 1996
//! section 3.10), so messages leave from the address at which this node serves its zones.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
};
use tokio::net::UdpSocket;

/// The maximum size of a response in bytes.
const RESPONSE_MAX: usize = 4096;

pub(super) struct Sockets {
    source: IpAddr,
    bound: UdpSocket,
    /// For servers that can't be reached from `source`. It serves both families if the machine has IPv6.
    wildcard: UdpSocket,
}

impl Sockets {
    pub async fn bind(source: IpAddr) -> io::Result<Sockets> {
        let wildcard = match UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0)).await {
            Ok(socket) => socket,
            Err(_) => UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).await?,
        };
        Ok(Sockets { source, bound: UdpSocket::bind((source, 0)).await?, wildcard })
    }

    pub async fn send(&self, message: &[u8], to: SocketAddr) -> io::Result<usize> {
        if self.source.is_ipv4() == to.is_ipv4() && (to.ip().is_loopback() || !self.source.is_loopback()) {
            return self.bound.send_to(message, to).await;
        }
        let to = match to.ip() {
            IpAddr::V4(ip) if self.wildcard.local_addr()?.is_ipv6() => {
                (ip.to_ipv6_mapped(), to.port()).into()
            }
            _ => to,
        };
        self.wildcard.send_to(message, to).await
    }

    pub async fn receive(&self) -> io::Result<(Vec<u8>, SocketAddr)> {
        let socket = tokio::select! {
            ready = self.bound.readable() => ready.map(|()| &self.bound)?,
            ready = self.wildcard.readable() => ready.map(|()| &self.wildcard)?,
        };
        let mut message = vec![0; RESPONSE_MAX];
        let (length, from) = socket.try_recv_from(&mut message)?;
        message.truncate(length);
        Ok((message, SocketAddr::new(from.ip().to_canonical(), from.port())))
    }
}
