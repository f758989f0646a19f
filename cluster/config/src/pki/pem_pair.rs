//! A certificate and its key as PEM text.

use crate::InitError;
use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use rustls::pki_types::{CertificateDer, pem::PemObject};
use std::fmt;
use zeroize::Zeroize;

/// A certificate and its PKCS#8 key. The key is never printed, and is erased from memory when dropped.
pub(crate) struct PemPair {
    pub certificate: String,
    pub key: String,
}

impl PemPair {
    /// SHA-256 of the certificate, 64 hexadecimal digits.
    pub fn fingerprint(&self) -> Result<String, InitError> {
        let der = CertificateDer::from_pem_slice(self.certificate.as_bytes())
            .map_err(|e| InitError::Internal(e.to_string()))?;
        Ok(HEXLOWER.encode(digest(&SHA256, &der).as_ref()))
    }
}

impl fmt::Debug for PemPair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Pem")
    }
}

impl Drop for PemPair {
    fn drop(&mut self) {
        self.key.zeroize();
    }
}
