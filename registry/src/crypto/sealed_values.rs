//! Sealed values that belong to a row of another table. Key rotation seals them again without knowing what they are.

use super::seal::{NONCE_BYTES, RepositoryKeys, SealContext, SealError, Sealed};
use crate::engine::{rule::RuleContext, tables::SEALED_VALUE};
use storage::{Read, StorageError};

/// What kind of value it is, such as `bank_transaction`, and whose.
pub type SealedKey = (String, String);

fn context<'a>(repository: &'a str, key: &'a SealedKey) -> SealContext<'a> {
    let (kind, handle) = key;
    SealContext { repository, kind, handle }
}

/// `nonce` must be random.
pub fn seal(
    keys: RepositoryKeys<'_>,
    key: &SealedKey,
    nonce: [u8; NONCE_BYTES],
    plain: &[u8],
) -> Result<Sealed, SealError> {
    keys.ring.seal(&context(keys.repository, key), nonce, plain)
}

pub fn open(keys: RepositoryKeys<'_>, key: &SealedKey, sealed: &Sealed) -> Result<Vec<u8>, SealError> {
    keys.ring.open(&context(keys.repository, key), sealed)
}

pub fn get(db: &impl Read, key: &SealedKey) -> Result<Option<Sealed>, StorageError> {
    db.get(&SEALED_VALUE, key)
}

/// Stores, replaces or removes a value. The rule must name its epoch in `Rule::epochs`.
pub(crate) fn set(
    ctx: &mut RuleContext<'_>,
    key: &SealedKey,
    new: Option<&Sealed>,
) -> Result<(), StorageError> {
    match (get(ctx, key)?, new) {
        (Some(old), Some(new)) => ctx.replace(&SEALED_VALUE, key, &old, new),
        (Some(old), None) => ctx.remove(&SEALED_VALUE, key, &old),
        (None, Some(new)) => ctx.insert(&SEALED_VALUE, key, new),
        (None, None) => Ok(()),
    }
}
