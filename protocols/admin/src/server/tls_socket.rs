//! The TCP port of the administration endpoint. The client needs a certificate from the cluster's authority.

use super::{
    authenticate_caller::Caller,
    listener::{Authenticate, Listener, SocketError},
};
use config::{PeerIdentity, pki::tls::identity_of};
use rustls::ServerConfig;
use std::{
    fmt, io,
    net::{IpAddr, SocketAddr},
    sync::Arc,
};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::{TlsAcceptor, server::TlsStream};

/// The endpoint for operators on other machines.
pub struct TlsSocket {
    listener: TcpListener,
    address: SocketAddr,
    acceptor: TlsAcceptor,
}

impl fmt::Debug for TlsSocket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TlsSocket({})", self.address)
    }
}

impl TlsSocket {
    /// Binds the port. `config` comes from [`config::pki::tls::server_config`].
    ///
    /// # Errors
    /// The port is in use, or can't be bound.
    pub async fn bind(address: SocketAddr, config: Arc<ServerConfig>) -> Result<TlsSocket, SocketError> {
        let failed = |cause: io::Error| {
            let place = address.to_string();
            match cause.kind() {
                io::ErrorKind::AddrInUse => SocketError::InUse { location: place },
                _ => SocketError::Io { location: place, cause },
            }
        };
        let listener = TcpListener::bind(address).await.map_err(failed)?;
        let address = listener.local_addr().map_err(failed)?;
        Ok(TlsSocket { listener, address, acceptor: TlsAcceptor::from(config) })
    }

    /// The bound address. If port 0 was requested, it has the port that the system chose.
    pub fn address(&self) -> SocketAddr {
        self.address
    }
}

impl Listener for TlsSocket {
    type Raw = TcpStream;
    type Stream = TlsStream<TcpStream>;
    type Authenticator = MutualTls;

    async fn accept(&self) -> io::Result<(TcpStream, Option<IpAddr>)> {
        self.listener.accept().await.map(|(stream, address)| (stream, Some(address.ip().to_canonical())))
    }

    fn authenticator(&self) -> MutualTls {
        MutualTls(self.acceptor.clone())
    }

    fn location(&self) -> String {
        self.address.to_string()
    }
}

/// Identifies the caller by certificate.
pub(super) struct MutualTls(TlsAcceptor);

impl Authenticate<TcpStream, TlsStream<TcpStream>> for MutualTls {
    async fn authenticate(self, tcp: TcpStream) -> io::Result<(TlsStream<TcpStream>, Caller)> {
        tcp.set_nodelay(true)?;
        let stream = self.0.accept(tcp).await?;
        let peer_cert = stream.get_ref().1.peer_certificates().and_then(|chain| chain.first());
        let fingerprint = peer_cert.map_or([0; 32], |certificate| net::Fingerprint::of(certificate).0);
        let caller = match peer_cert.and_then(identity_of) {
            Some(PeerIdentity::Admin(name)) => Caller::Certificate { name: name.into(), fingerprint },
            Some(PeerIdentity::Node(id)) => Caller::Node(id),
            None => return Err(io::Error::other("the certificate names no administrator")),
        };
        Ok((stream, caller))
    }
}
