//! Encrypts sealing keys to the recovery key, with HPKE (RFC 9180) in its base mode. The result is the encapsulated
//! secret, followed by the ciphertext.

use super::sealing_keys::SECRET_LEN;
use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use registry::crypto::recovery_key::RecoveryKey;
use rustls::crypto::hpke::{EncapsulatedSecret, HpkePrivateKey, HpkePublicKey};
use std::fmt;
use tls_provider::hpke;
use zeroize::Zeroizing;

const INFO: &[u8] = b"namingo sealing key";
/// `Nenc` of DHKEM(X25519, HKDF-SHA256), in bytes.
const ENCAPSULATED_LEN: usize = 32;

/// Both halves of a recovery key. The secret one is never printed, and is erased from memory when dropped.
pub struct RecoveryKeyPair {
    pub public: RecoveryKey,
    secret: HpkePrivateKey,
}

/// # Errors
/// `to` is no usable X25519 key, or there are no random numbers.
pub fn encrypt_key(to: RecoveryKey, epoch: u32, secret: &[u8; SECRET_LEN]) -> Result<Vec<u8>, rustls::Error> {
    let public = HpkePublicKey(to.0.to_vec());
    let (encapsulated, ciphertext) = hpke().seal(INFO, &epoch.to_be_bytes(), secret, &public)?;
    Ok([encapsulated.0, ciphertext].concat())
}

impl RecoveryKeyPair {
    /// `None` if there are no random numbers.
    pub fn generate() -> Option<RecoveryKeyPair> {
        let (public, secret) = hpke().generate_key_pair().ok()?;
        Some(RecoveryKeyPair { public: RecoveryKey(public.0.try_into().ok()?), secret })
    }

    /// `None` unless the hexadecimal digits are two halves of one key.
    pub(super) fn parse(public: &str, secret: &str) -> Option<RecoveryKeyPair> {
        let public = RecoveryKey::parse(public)?;
        let secret = HEXLOWER_PERMISSIVE.decode(secret.as_bytes()).ok()?.into();
        let pair = RecoveryKeyPair { public, secret };
        pair.decrypt_key(0, &encrypt_key(public, 0, &[0; SECRET_LEN]).ok()?)?;
        Some(pair)
    }

    pub(super) fn secret_hex(&self) -> String {
        HEXLOWER.encode(self.secret.secret_bytes())
    }

    /// `None` if the bytes are damaged, or are for another recovery key or epoch.
    pub fn decrypt_key(&self, epoch: u32, encrypted: &[u8]) -> Option<Zeroizing<[u8; SECRET_LEN]>> {
        let (encapsulated, ciphertext) = encrypted.split_at_checked(ENCAPSULATED_LEN)?;
        let encapsulated = EncapsulatedSecret(encapsulated.to_vec());
        let opened = hpke().open(&encapsulated, INFO, &epoch.to_be_bytes(), ciphertext, &self.secret).ok()?;
        Zeroizing::new(opened).as_slice().try_into().ok().map(Zeroizing::new)
    }
}

impl fmt::Debug for RecoveryKeyPair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "RecoveryKeyPair({})", self.public)
    }
}
