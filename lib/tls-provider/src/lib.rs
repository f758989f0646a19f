//! The cryptography behind every TLS connection of both programs. No other crate names a provider.
//!
//! `docs/explanation/decisions/0011-tls-provider.md` explains the choice.

mod accept_any_certificate;
mod version_1;

pub use accept_any_certificate::AcceptAnyCertificate;
pub use version_1::with_version;

/// The algorithms of aws-lc-rs.
pub fn default_provider() -> rustls::crypto::CryptoProvider {
    rustls::crypto::aws_lc_rs::default_provider()
}

/// Sets the provider for libraries that take the default of the process. Calling it again changes nothing.
pub fn install_default() {
    drop(default_provider().install_default());
}

/// HPKE (RFC 9180) with X25519, HKDF-SHA256 and AES-256-GCM. Backups are encrypted with it, so it never changes.
pub fn hpke() -> &'static dyn rustls::crypto::hpke::Hpke {
    rustls::crypto::aws_lc_rs::hpke::DH_KEM_X25519_HKDF_SHA256_AES_256
}
