//! TLS without checking the server's certificate, because the generator only connects to servers under test.

use rustls::{ClientConfig, pki_types::ServerName};
use std::{io, net::SocketAddr, sync::Arc};
use tls_provider::default_provider;
use tokio::net::TcpStream;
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

    /// # Errors
    /// The connection or the handshake fails.
    pub async fn open(&self, at: SocketAddr) -> io::Result<TlsStream<TcpStream>> {
        let tcp = super::connect(at).await?;
        self.0.connect(ServerName::IpAddress(at.ip().into()), tcp).await
    }
}
