//! Mutual TLS 1.3 inside a cluster: between nodes, and from administrators to nodes.
//!
//! Both sides present a certificate from the cluster's authority. The client checks that it reached the right node. The
//! server learns from [`identity_of`] who the client is. The crypto provider is passed explicitly, so that
//! nothing depends on a process-wide default.

use crate::{CertificateSubject, NodeBundle, PeerIdentity, TlsCredentials};
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, ServerConfig,
    SignatureScheme,
    client::{
        WebPkiServerVerifier,
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    },
    crypto::CryptoProvider,
    pki_types::{CertificateDer, ServerName, UnixTime},
    server::{WebPkiClientVerifier, danger::ClientCertVerifier},
    version::TLS13,
};
use std::sync::Arc;

/// How to reach one node. Use both fields to connect; otherwise another node could answer.
#[derive(Clone, Debug)]
pub struct PeerTls {
    pub config: Arc<ClientConfig>,
    pub name: ServerName<'static>,
}

/// Creates the server's settings. They accept only nodes and administrators of the bundle's cluster.
///
/// # Errors
/// rustls can't use the certificate. [`NodeBundle::load`] finds that earlier.
pub fn server_config(bundle: &NodeBundle) -> Result<Arc<ServerConfig>, Error> {
    let provider = Arc::new(provider());
    let credentials = &bundle.credentials;
    let config = ServerConfig::builder_with_provider(provider.clone())
        .with_protocol_versions(&[&TLS13])?
        .with_client_cert_verifier(client_verifier(credentials, provider)?)
        .with_single_cert(vec![credentials.certificate().clone()], credentials.key().clone_key())?;
    Ok(Arc::new(config))
}

/// Creates the settings for a connection to node `to` of the bundle's cluster, and to no other node.
pub fn client_config(bundle: &NodeBundle, to: u64) -> Result<PeerTls, Error> {
    let subject =
        CertificateSubject { cluster_id: bundle.cluster_id().to_owned(), identity: PeerIdentity::Node(to) };
    let name = ServerName::try_from(subject.dns_name()).map_err(|e| Error::General(e.to_string()))?;
    Ok(PeerTls { config: trusting_client(&bundle.credentials)?, name })
}

/// Creates the settings for an administrator. They accept every node of the cluster, whatever its address.
pub fn admin_config(credentials: &TlsCredentials) -> Result<Arc<ClientConfig>, Error> {
    let provider = Arc::new(provider());
    let nodes = WebPkiServerVerifier::builder_with_provider(roots(credentials)?, provider.clone())
        .build()
        .map_err(|e| Error::General(e.to_string()))?;
    let config = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(AnyNodeVerifier(nodes)))
        .with_client_auth_cert(vec![credentials.certificate().clone()], credentials.key().clone_key())?;
    Ok(Arc::new(config))
}

/// Checks a certificate against the node that it names, not against the address that was called: nodes may move.
#[derive(Debug)]
struct AnyNodeVerifier(Arc<WebPkiServerVerifier>);

impl ServerCertVerifier for AnyNodeVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        _called: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let node = CertificateSubject::from_certificate(certificate)
            .filter(|subject| matches!(subject.identity, PeerIdentity::Node(_)));
        let node = node.ok_or(Error::InvalidCertificate(CertificateError::NotValidForName))?;
        let name = ServerName::try_from(node.dns_name()).map_err(|e| Error::General(e.to_string()))?;
        self.0.verify_server_cert(certificate, chain, &name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.0.verify_tls12_signature(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.0.verify_tls13_signature(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.supported_verify_schemes()
    }
}

/// Returns the owner of a peer's certificate. Use it only after the handshake, which checks that the certificate is
/// genuine.
pub fn identity_of(certificate: &CertificateDer<'_>) -> Option<PeerIdentity> {
    CertificateSubject::from_certificate(certificate).map(|subject| subject.identity)
}

/// Whom a server with these credentials would take a certificate for. `None`: the handshake would fail now.
pub fn verified_identity(
    credentials: &TlsCredentials,
    certificate: &CertificateDer<'_>,
) -> Option<PeerIdentity> {
    let verifier = client_verifier(credentials, Arc::new(provider())).ok()?;
    verify_own(&*verifier, certificate).ok()?;
    identity_of(certificate)
}

pub(crate) fn provider() -> CryptoProvider {
    tls_provider::default_provider()
}

fn roots(credentials: &TlsCredentials) -> Result<Arc<RootCertStore>, Error> {
    let mut roots = RootCertStore::empty();
    roots.add(credentials.authority().clone())?;
    Ok(Arc::new(roots))
}

fn trusting_client(credentials: &TlsCredentials) -> Result<Arc<ClientConfig>, Error> {
    let config = ClientConfig::builder_with_provider(Arc::new(provider()))
        .with_protocol_versions(&[&TLS13])?
        .with_root_certificates(roots(credentials)?)
        .with_client_auth_cert(vec![credentials.certificate().clone()], credentials.key().clone_key())?;
    Ok(Arc::new(config))
}

pub(crate) fn client_verifier(
    credentials: &TlsCredentials,
    provider: Arc<CryptoProvider>,
) -> Result<Arc<dyn ClientCertVerifier>, Error> {
    WebPkiClientVerifier::builder_with_provider(roots(credentials)?, provider)
        .build()
        .map_err(|e| Error::General(e.to_string()))
}

/// Whether peers would accept this certificate now.
pub(crate) fn verify_own(
    verifier: &dyn ClientCertVerifier,
    certificate: &CertificateDer<'_>,
) -> Result<(), Error> {
    verifier.verify_client_cert(certificate, &[], UnixTime::now()).map(drop)
}
