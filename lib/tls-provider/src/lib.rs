//! The cryptography behind every TLS connection of both programs. No other crate names a provider.
//!
//! `docs/explanation/decisions/0011-tls-provider.md` explains the choice.

mod version_1;

pub use version_1::with_version;

/// The algorithms of ring.
#[expect(deprecated, reason = "ring has no post-quantum key exchange, which the decision accepts")]
pub fn default_provider() -> rustls::crypto::CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Sets the provider for libraries that take the default of the process. Calling it again changes nothing.
pub fn install_default() {
    drop(default_provider().install_default());
}
