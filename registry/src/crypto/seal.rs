//! Seals personal data and credentials before they enter the log (AES-256-GCM). Each key belongs to an epoch.
//!
//! Voters and standbys have the keys, edges do not. This module generates no random values: callers supply the nonces.

use parking_lot::RwLock;
use ring::{
    aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey},
    hmac,
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt, sync::Arc};
use storage::Record;

/// Length of a nonce in bytes.
pub const NONCE_BYTES: usize = NONCE_LEN;
/// Length of an epoch's secret in bytes: 32 for sealing, 32 for the HMAC of authorization information.
pub const SECRET_LEN: usize = 64;

/// Ciphertext, with everything except the epoch's key that is needed to decrypt it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sealed {
    pub epoch: u32,
    nonce: [u8; NONCE_BYTES],
    #[serde(with = "serde_bytes")]
    text: Box<[u8]>,
}

impl Record for Sealed {}

impl fmt::Debug for Sealed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Sealed(epoch {}, {} bytes)", self.epoch, self.text.len())
    }
}

/// Why a sealed record could not be decrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SealError {
    /// This node has no key of that epoch.
    NoKey { epoch: u32 },
    /// The ciphertext was changed, or belongs to another object.
    Broken { epoch: u32 },
}

impl fmt::Display for SealError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SealError::NoKey { epoch } => write!(f, "this node holds no sealing key of epoch {epoch}"),
            SealError::Broken { epoch } => {
                write!(f, "a record sealed with epoch {epoch} does not open: wrong key or altered data")
            }
        }
    }
}

impl std::error::Error for SealError {}

struct EpochKeys {
    seal: LessSafeKey,
    mac: hmac::Key,
}

/// The sealing keys of a node by epoch, shared by all its tasks. Epochs can be added and become current while the node
/// runs.
pub struct Keys {
    ring: RwLock<KeyRing>,
}

/// A node's keys with the name of a repository. The name is authenticated with each record, so a record opens only in
/// the repository for which it was sealed.
#[derive(Clone, Copy)]
pub struct RepositoryKeys<'a> {
    pub ring: &'a Keys,
    pub repository: &'a str,
}

struct KeyRing {
    epochs: BTreeMap<u32, Arc<EpochKeys>>,
    /// The epoch that new records are sealed with.
    current: Option<u32>,
}

impl fmt::Debug for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Keys(epochs {:?})", self.ring.read().epochs.keys().collect::<Vec<_>>())
    }
}

impl Keys {
    /// Takes the secrets by epoch. New records are sealed with the newest one until [`Keys::seal_with`] sets another.
    pub fn new(secrets: &BTreeMap<u32, [u8; SECRET_LEN]>) -> Keys {
        let epochs: BTreeMap<_, _> =
            secrets.iter().map(|(epoch, secret)| (*epoch, Arc::new(EpochKeys::new(secret)))).collect();
        let current = epochs.last_key_value().map(|(epoch, _)| *epoch);
        Keys { ring: RwLock::new(KeyRing { epochs, current }) }
    }

    /// These keys, for the records of one repository.
    pub fn for_repository<'a>(&'a self, repository: &'a str) -> RepositoryKeys<'a> {
        RepositoryKeys { ring: self, repository }
    }

    /// Adds the secret of an epoch, or replaces it: an epoch that is not in use yet may be proposed again. The epoch
    /// for new records stays the same.
    pub fn insert(&self, epoch: u32, secret: &[u8; SECRET_LEN]) {
        self.ring.write().epochs.insert(epoch, Arc::new(EpochKeys::new(secret)));
    }

    /// Seals new records with `epoch` from now on.
    ///
    /// # Errors
    /// This node lacks the epoch's key; nothing changes.
    pub fn seal_with(&self, epoch: u32) -> Result<(), SealError> {
        let mut ring = self.ring.write();
        if !ring.epochs.contains_key(&epoch) {
            return Err(SealError::NoKey { epoch });
        }
        ring.current = Some(epoch);
        Ok(())
    }

    /// The epoch used for new records.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn current(&self) -> Result<u32, SealError> {
        self.ring.read().current.ok_or(SealError::NoKey { epoch: 0 })
    }

    /// How many epochs this node has keys for.
    pub fn epoch_count(&self) -> u64 {
        self.ring.read().epochs.len() as u64
    }

    /// Seals `plain` for the object that `context` names. `nonce` must be random and used once.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn seal(
        &self,
        context: &SealContext<'_>,
        nonce: [u8; NONCE_BYTES],
        plain: &[u8],
    ) -> Result<Sealed, SealError> {
        let epoch = self.current()?;
        let mut text = plain.to_vec();
        self.epoch_keys(epoch)?
            .seal
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), context.aad(epoch), &mut text)
            .map_err(|_| SealError::Broken { epoch })?;
        Ok(Sealed { epoch, nonce, text: text.into() })
    }

    /// Decrypts what [`Keys::seal`] made for the same context.
    ///
    /// # Errors
    /// The epoch's key is missing, or the key, context or data don't match.
    pub fn open(&self, context: &SealContext<'_>, sealed: &Sealed) -> Result<Vec<u8>, SealError> {
        let epoch = sealed.epoch;
        let mut text = sealed.text.to_vec();
        let plain = self
            .epoch_keys(epoch)?
            .seal
            .open_in_place(Nonce::assume_unique_for_key(sealed.nonce), context.aad(epoch), &mut text)
            .map_err(|_| SealError::Broken { epoch })?;
        Ok(plain.to_vec())
    }

    /// Seals a record again with the current epoch's key.
    ///
    /// # Errors
    /// The key of either epoch is missing, or the record can't be decrypted.
    pub fn reseal(
        &self,
        context: &SealContext<'_>,
        nonce: [u8; NONCE_BYTES],
        sealed: &Sealed,
    ) -> Result<Sealed, SealError> {
        self.seal(context, nonce, &self.open(context, sealed)?)
    }

    /// The HMAC of a text with the key of an epoch.
    pub(crate) fn sign(&self, epoch: u32, text: &[u8]) -> Result<hmac::Tag, SealError> {
        Ok(hmac::sign(&self.epoch_keys(epoch)?.mac, text))
    }

    /// Whether `mac` is the HMAC of `text` with the key of an epoch. Takes the same time whatever differs.
    pub(crate) fn is_signed(&self, epoch: u32, text: &[u8], mac: &[u8]) -> Result<bool, SealError> {
        Ok(hmac::verify(&self.epoch_keys(epoch)?.mac, text, mac).is_ok())
    }

    fn epoch_keys(&self, epoch: u32) -> Result<Arc<EpochKeys>, SealError> {
        self.ring.read().epochs.get(&epoch).cloned().ok_or(SealError::NoKey { epoch })
    }
}

impl EpochKeys {
    fn new(secret: &[u8; SECRET_LEN]) -> EpochKeys {
        let (seal, mac) = secret.split_at(SECRET_LEN / 2);
        let unbound = UnboundKey::new(&AES_256_GCM, seal).expect("32 octets are an AES-256 key");
        EpochKeys { seal: LessSafeKey::new(unbound), mac: hmac::Key::new(hmac::HMAC_SHA256, mac) }
    }
}

/// The object that a sealed record belongs to. It is authenticated, but not stored.
#[derive(Clone, Copy, Debug)]
pub struct SealContext<'a> {
    pub repository: &'a str,
    /// `contact` or `password`.
    pub kind: &'a str,
    /// The folded handle.
    pub handle: &'a str,
}

impl SealContext<'_> {
    fn aad(&self, epoch: u32) -> Aad<Vec<u8>> {
        let mut out = Vec::with_capacity(64);
        for part in [self.repository, self.kind, self.handle] {
            out.extend_from_slice(&(part.len() as u64).to_be_bytes());
            out.extend_from_slice(part.as_bytes());
        }
        out.extend_from_slice(&epoch.to_be_bytes());
        Aad::from(out)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(epoch: u32, byte: u8) -> Keys {
        Keys::new(&BTreeMap::from([(epoch, [byte; SECRET_LEN])]))
    }

    #[test]
    fn opens_only_with_key_and_context() {
        let ctx = SealContext { repository: "main", kind: "contact", handle: "sh8013" };
        let k = keys(1, 7);
        let sealed = k.seal(&ctx, [1; NONCE_BYTES], b"Jane Doe").unwrap();
        assert_eq!(k.open(&ctx, &sealed).unwrap(), b"Jane Doe");
        assert!(!format!("{sealed:?}").contains("Jane"));
        let other = SealContext { handle: "sh8014", ..ctx };
        assert_eq!(k.open(&other, &sealed), Err(SealError::Broken { epoch: 1 }));
        assert_eq!(keys(1, 8).open(&ctx, &sealed), Err(SealError::Broken { epoch: 1 }));
        assert_eq!(keys(2, 7).open(&ctx, &sealed), Err(SealError::NoKey { epoch: 1 }));
        assert_eq!(Keys::new(&BTreeMap::new()).current(), Err(SealError::NoKey { epoch: 0 }));
    }

    #[test]
    fn new_epoch_seals_once_selected_and_old_records_still_open() {
        let ctx = SealContext { repository: "main", kind: "contact", handle: "sh8013" };
        let keys = keys(1, 7);
        let old = keys.seal(&ctx, [1; NONCE_BYTES], b"Jane Doe").unwrap();
        assert_eq!(keys.seal_with(2), Err(SealError::NoKey { epoch: 2 }));
        keys.insert(2, &[8; SECRET_LEN]);
        assert_eq!(keys.epoch_count(), 2);
        assert_eq!(keys.seal(&ctx, [2; NONCE_BYTES], b"Jane Doe").unwrap().epoch, 1);
        keys.seal_with(2).unwrap();
        let new = keys.seal(&ctx, [3; NONCE_BYTES], b"Jane Doe").unwrap();
        assert_eq!((old.epoch, new.epoch), (1, 2));
        assert_eq!(keys.open(&ctx, &old), keys.open(&ctx, &new));
    }
}
