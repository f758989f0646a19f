//! TLS for a client: which authorities it trusts.

use rustls::{
    ClientConfig, RootCertStore,
    pki_types::{CertificateDer, pem::PemObject},
};
use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

#[derive(Debug, thiserror::Error)]
pub enum TrustError {
    #[error("{}: it must be readable, and have at least one certificate in PEM", .0.display())]
    CaFile(PathBuf),
    #[error(transparent)]
    Tls(#[from] rustls::Error),
}

/// Reads the machine's authorities from disk. `SSL_CERT_FILE` names others.
pub fn client_config() -> Result<ClientConfig, rustls::Error> {
    client_config_only(rustls_native_certs::load_native_certs().certs)
}

/// Trusts the authorities in `ca_file`, too.
pub fn client_config_with(ca_file: Option<&Path>) -> Result<ClientConfig, TrustError> {
    let mut roots = RootCertStore::empty();
    if let Some(path) = ca_file {
        let found = CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
        roots.add_parsable_certificates(found.unwrap_or_default());
        if roots.is_empty() {
            return Err(TrustError::CaFile(path.to_owned()));
        }
    }
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    Ok(build(roots)?)
}

/// Trusts these authorities, and not those of the machine.
pub fn client_config_only(authorities: Vec<CertificateDer<'_>>) -> Result<ClientConfig, rustls::Error> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(authorities);
    build(roots)
}

fn build(roots: RootCertStore) -> Result<ClientConfig, rustls::Error> {
    let builder = ClientConfig::builder_with_provider(Arc::new(tls_provider::default_provider()));
    Ok(builder.with_safe_default_protocol_versions()?.with_root_certificates(roots).with_no_client_auth())
}
