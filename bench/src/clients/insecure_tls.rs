//! TLS without checking the server's certificate, because the generator only connects to servers under test.

use rustls::{ClientConfig, client::Resumption, pki_types::ServerName};
use std::{
    io,
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
};
use tls_provider::default_provider;
use tokio::net::{TcpSocket, TcpStream};
use tokio_rustls::{TlsConnector, client::TlsStream};

/// Opens connections with one configuration.
#[derive(Clone)]
pub struct Connector(TlsConnector);

impl Connector {
    /// # Errors
    /// The provider doesn't support the default TLS versions.
    pub fn new() -> Result<Connector, rustls::Error> {
        let config = ClientConfig::builder_with_provider(Arc::new(default_provider()))
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(test_support::AcceptAnyCertificate))
            .with_no_client_auth();
        Ok(Connector(TlsConnector::from(Arc::new(config))))
    }

    /// Each connection makes a full handshake, as those of most EPP clients do.
    #[must_use]
    pub fn without_resumption(self) -> Connector {
        let mut config = ClientConfig::clone(self.0.config());
        config.resumption = Resumption::disabled();
        Connector(TlsConnector::from(Arc::new(config)))
    }

    /// # Errors
    /// The connection or the handshake fails.
    pub async fn open(&self, at: SocketAddr) -> io::Result<TlsStream<TcpStream>> {
        let tcp = super::connect(at).await?;
        self.0.connect(ServerName::IpAddress(at.ip().into()), tcp).await
    }

    /// Connects from another address of this machine, like another client.
    ///
    /// # Errors
    /// There is no such address, or the connection or the handshake fails.
    pub async fn open_from(&self, source: Ipv4Addr, at: SocketAddr) -> io::Result<TlsStream<TcpStream>> {
        let socket = TcpSocket::new_v4()?;
        socket.bind((source, 0).into())?;
        let tcp = socket.connect(at).await?;
        tcp.set_nodelay(true)?;
        self.0.connect(ServerName::IpAddress(at.ip().into()), tcp).await
    }
}
