//! TLS settings: which servers the client trusts, and its own certificate.

use rustls::{
    ClientConfig, RootCertStore, SupportedProtocolVersion,
    crypto::ring::default_provider,
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
    sign::CertifiedKey,
};
use std::{
    fmt,
    fs::File,
    io::Read,
    path::{Path, PathBuf},
    sync::Arc,
};

/// The maximum size of a file of certificates or of a key, in bytes.
const FILE_MAX: u64 = 1 << 20;

/// Who must have signed the server's certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trust {
    /// An authority that this machine trusts.
    System,
    /// An authority from a PEM file.
    File(PathBuf),
}

/// A client certificate and its key, in PEM or DER. The certificate's file may contain its chain, in any order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Identity {
    pub certificate: PathBuf,
    pub key: PathBuf,
}

/// Creates the TLS settings of a client.
///
/// # Errors
/// A file can't be read or has nothing usable. The message names it.
pub fn tls(
    trust: &Trust,
    identity: Option<&Identity>,
    versions: &[&'static SupportedProtocolVersion],
) -> Result<Arc<ClientConfig>, String> {
    let config = ClientConfig::builder_with_provider(Arc::new(default_provider()))
        .with_protocol_versions(versions)
        .map_err(|e| e.to_string())?
        .with_root_certificates(roots(trust)?);
    let Some(Identity { certificate, key }) = identity else {
        return Ok(Arc::new(config.with_no_client_auth()));
    };
    let mut chain = certificates(certificate)?;
    let file = read(key)?;
    let secret = PrivateKeyDer::from_pem_slice(&file)
        .or_else(|e| PrivateKeyDer::try_from(file.clone()).map_err(|_| file_error(key, e)))?;
    // TLS sends the client's own certificate first
    let has_key = |own: &CertificateDer<'static>| {
        CertifiedKey::from_der(vec![own.clone()], secret.clone_key(), &default_provider()).is_ok()
    };
    if let Some(own) = chain.iter().position(has_key) {
        chain[..=own].rotate_right(1);
    }
    config.with_client_auth_cert(chain, secret).map(Arc::new).map_err(|e| file_error(certificate, e))
}

fn roots(trust: &Trust) -> Result<RootCertStore, String> {
    let mut roots = RootCertStore::empty();
    let (found, origin) = match trust {
        Trust::System => (rustls_native_certs::load_native_certs().certs, "this machine".to_owned()),
        Trust::File(path) => (certificates(path)?, path.display().to_string()),
    };
    roots.add_parsable_certificates(found);
    if roots.is_empty() { Err(format!("{origin} has no certificate of an authority")) } else { Ok(roots) }
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    let file = read(path)?;
    let all: Vec<_> =
        CertificateDer::pem_slice_iter(&file).collect::<Result<_, _>>().map_err(|e| file_error(path, e))?;
    // DER begins with a SEQUENCE of more than 127 bytes
    let is_der = all.is_empty() && matches!(file[..], [0x30, 0x81 | 0x82, ..]);
    Ok(if is_der { vec![file.into()] } else { all })
}

fn read(path: &Path) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let length = File::open(path).and_then(|file| file.take(FILE_MAX + 1).read_to_end(&mut bytes));
    if length.map_err(|e| file_error(path, e))? as u64 > FILE_MAX {
        return Err(file_error(path, "the file is larger than the limit of 1 MiB"));
    }
    Ok(bytes)
}

fn file_error(path: &Path, reason: impl fmt::Display) -> String {
    format!("{}: {reason}", path.display())
}
