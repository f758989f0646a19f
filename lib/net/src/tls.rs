//! TLS for the public services: versions 1.2 and 1.3, only with AEAD suites and ephemeral keys (RFC 9325). Also loads
//! certificate files.
//!
//! ChaCha20 is not offered with TLS 1.2, because ICANN's conformance tool complains about it. The crypto provider
//! is passed explicitly, so that nothing depends on a process-wide default.

use std::{
    fmt,
    path::{Path, PathBuf},
    sync::Arc,
};

use rustls::{
    CipherSuite, ServerConfig,
    crypto::CryptoProvider,
    pki_types::{
        CertificateDer, PrivateKeyDer,
        pem::{Error as PemError, PemObject},
    },
    server::ResolvesServerCertUsingSni,
    version::{TLS12, TLS13},
};

use crate::client_cert_fingerprint::{AnyClientCert, Fingerprint};

/// A server's certificate chain (its own certificate first) and private key.
pub struct ServerIdentity {
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
    chain_file: PathBuf,
    key_file: PathBuf,
}

impl fmt::Debug for ServerIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Identity").field("chain_file", &self.chain_file).finish_non_exhaustive()
    }
}

impl ServerIdentity {
    /// Reads a certificate chain and a private key (PKCS#8, PKCS#1 or SEC1), both in PEM format.
    ///
    /// # Errors
    /// A file can't be read, is not PEM, or has no such item. The error names the file.
    pub fn load(chain_file: &Path, key_file: &Path) -> Result<ServerIdentity, TlsError> {
        let broken = |file: &Path, what, cause| TlsError::File { file: file.to_owned(), what, cause };
        let chain = CertificateDer::pem_file_iter(chain_file)
            .and_then(|certificates| certificates.collect::<Result<Vec<_>, _>>())
            .and_then(|chain| if chain.is_empty() { Err(PemError::NoItemsFound) } else { Ok(chain) })
            .map_err(|cause| broken(chain_file, "certificate", cause))?;
        let key =
            PrivateKeyDer::from_pem_file(key_file).map_err(|cause| broken(key_file, "private key", cause))?;
        Ok(ServerIdentity { chain, key, chain_file: chain_file.to_owned(), key_file: key_file.to_owned() })
    }

    /// The server's own certificate, then its issuers.
    pub fn chain(&self) -> &[CertificateDer<'static>] {
        &self.chain
    }

    pub fn fingerprint(&self) -> Fingerprint {
        self.chain.first().map_or(Fingerprint([0; 32]), |certificate| Fingerprint::of(certificate))
    }

    /// A server configuration for browsers: it asks for no client certificate.
    ///
    /// # Errors
    /// As [`ServerIdentity::server_config`].
    pub fn web_config(&self) -> Result<Arc<ServerConfig>, TlsError> {
        let mismatch = |cause| TlsError::KeyMismatch {
            chain_file: self.chain_file.clone(),
            key_file: self.key_file.clone(),
            cause,
        };
        let config = ServerConfig::builder_with_provider(Arc::new(provider()))
            .with_protocol_versions(&[&TLS13, &TLS12])
            .map_err(mismatch)?
            .with_no_client_auth()
            .with_single_cert(self.chain.clone(), self.key.clone_key())
            .map_err(mismatch)?;
        Ok(Arc::new(config))
    }

    /// Creates a server configuration that asks for a client certificate and accepts any or none. The login checks
    /// later whose certificate it is, by its [`Fingerprint`].
    ///
    /// # Errors
    /// The certificate is malformed or does not match the key. The error names both files.
    pub fn server_config(self) -> Result<Arc<ServerConfig>, TlsError> {
        let provider = Arc::new(provider());
        let verifier = AnyClientCert::new(&provider);
        let mismatch = |cause| TlsError::KeyMismatch {
            chain_file: self.chain_file.clone(),
            key_file: self.key_file.clone(),
            cause,
        };
        let config = ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13, &TLS12])
            .map_err(mismatch)?
            .with_client_cert_verifier(verifier)
            .with_single_cert(self.chain, self.key)
            .map_err(mismatch)?;
        Ok(Arc::new(config))
    }
}

/// The same configuration, which also offers HTTP/2.
pub fn with_http2(config: &ServerConfig) -> Arc<ServerConfig> {
    let mut config = config.clone();
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Arc::new(config)
}

/// A configuration that ends every handshake, for a server that has no certificate yet.
pub fn without_certificate() -> Result<Arc<ServerConfig>, rustls::Error> {
    let builder =
        ServerConfig::builder_with_provider(Arc::new(provider())).with_safe_default_protocol_versions()?;
    Ok(Arc::new(
        builder.with_no_client_auth().with_cert_resolver(Arc::new(ResolvesServerCertUsingSni::new())),
    ))
}

/// The cipher suites that we offer, in order.
const SUITES: [CipherSuite; 7] = [
    CipherSuite::TLS13_AES_128_GCM_SHA256,
    CipherSuite::TLS13_AES_256_GCM_SHA384,
    CipherSuite::TLS13_CHACHA20_POLY1305_SHA256,
    CipherSuite::TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
    CipherSuite::TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
    CipherSuite::TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
    CipherSuite::TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
];

/// The crypto provider with only the cipher suites that we offer.
pub fn provider() -> CryptoProvider {
    let all = tls_provider::default_provider();
    let find = |id: &CipherSuite| all.cipher_suites.iter().copied().find(|suite| suite.suite() == *id);
    let cipher_suites = SUITES.iter().filter_map(find).collect();
    CryptoProvider { cipher_suites, ..all }
}

#[derive(Debug)]
pub enum TlsError {
    /// A file is missing, unreadable, or has no usable item.
    File { file: PathBuf, what: &'static str, cause: PemError },
    /// The certificate and the key do not match.
    KeyMismatch { chain_file: PathBuf, key_file: PathBuf, cause: rustls::Error },
}

impl fmt::Display for TlsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TlsError::File { file, what, cause: PemError::NoItemsFound } => {
                write!(f, "{}: no PEM {what} in this file", file.display())
            }
            TlsError::File { file, what, cause } => {
                write!(f, "{}: cannot read a {what} from this file: {cause}", file.display())
            }
            TlsError::KeyMismatch { chain_file, key_file, cause } => write!(
                f,
                "{}: cannot serve TLS with this certificate and the key in {}: {cause}",
                chain_file.display(),
                key_file.display()
            ),
        }
    }
}

impl std::error::Error for TlsError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            TlsError::File { cause, .. } => Some(cause),
            TlsError::KeyMismatch { cause, .. } => Some(cause),
        }
    }
}
