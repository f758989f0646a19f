//! Sealed documents of cases, registry locks and launches: evidence, notes, marks, and the people who report or confirm. The secrets
//! of webhooks are stored in the same way.
//!
//! Each is a [`sealed_values`] entry, under a random id that the accepting node chooses.

use super::{
    seal::{NONCE_BYTES, RepositoryKeys, SealError, Sealed},
    sealed_values,
    sealed_values::SealedKey,
};
use crate::{
    contact::ValueHash,
    engine::{refusal::RuleError, rule::RuleContext},
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use storage::{Read, StorageError, codec};

/// A document inside a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Document {
    pub id: u64,
    pub sealed: Sealed,
    /// The hash of a lock contact's address, by which a rule recognizes it in several locks.
    #[serde(with = "storage::Since::<9>")]
    pub address: Option<ValueHash>,
}

/// Somebody outside the registry who gets mail: a reporter, or a lock contact.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    /// May be empty.
    pub name: String,
    pub email: String,
    /// An RFC 5646 tag; may be empty.
    pub language: String,
}

pub(crate) fn key(id: u64) -> SealedKey {
    ("case_document".into(), id.to_string())
}

impl Document {
    /// Seals a value. `id` and `nonce` must be random.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn seal<T: Serialize>(
        keys: RepositoryKeys<'_>,
        id: u64,
        nonce: [u8; NONCE_BYTES],
        value: &T,
    ) -> Result<Document, SealError> {
        let sealed = sealed_values::seal(keys, &key(id), nonce, &codec::encode_record(value))?;
        Ok(Document { id, sealed, address: None })
    }

    /// # Errors
    /// This node lacks the key, or the document can't be decrypted.
    pub fn open<T: DeserializeOwned>(&self, keys: RepositoryKeys<'_>) -> Result<T, SealError> {
        let plain = sealed_values::open(keys, &key(self.id), &self.sealed)?;
        codec::decode_record(&plain).map_err(|_| SealError::Broken { epoch: self.sealed.epoch })
    }

    /// Stores it, and returns its id.
    pub(crate) fn store(&self, ctx: &mut RuleContext<'_>) -> Result<u64, RuleError> {
        super::keys::ensure_epoch_in_use(ctx, self.sealed.epoch)?;
        if by_id(ctx, self.id)?.is_some() {
            return Err(RuleError::Superseded);
        }
        sealed_values::set(ctx, &key(self.id), Some(&self.sealed))?;
        Ok(self.id)
    }
}

/// A stored document; `None` if it was erased.
pub fn by_id(db: &impl Read, id: u64) -> Result<Option<Document>, StorageError> {
    Ok(sealed_values::get(db, &key(id))?.map(|sealed| Document { id, sealed, address: None }))
}

pub(crate) fn erase(ctx: &mut RuleContext<'_>, id: u64) -> Result<(), StorageError> {
    sealed_values::set(ctx, &key(id), None)
}
