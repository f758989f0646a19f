//! The idempotency keys of registrars. A key leads to the journal row of the command that used it, for 24 hours.

use crate::{
    DAY_MS, RegistrarId, RuleError, Timestamp,
    crypto::seal::{Keys, SealError},
    engine::{
        journal::JournalKey,
        rule::RuleContext,
        tables::{IDEMPOTENCY_HEAD, IDEMPOTENCY_KEY, IDEMPOTENCY_UNTIL},
    },
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How long a key is remembered.
pub const RETENTION_MS: i64 = DAY_MS;
/// How many expired keys each new one deletes at most.
const PURGE_MAX: usize = 4;

/// The first half of a SHA-256 or of an HMAC.
pub type KeyHash = [u8; 16];

/// A key with its request. Both are hashed, because both may contain personal data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdempotencyKey {
    hash: KeyHash,
    request: RequestDigest,
}

/// It is keyed, so that nobody can test guesses of an authInfo against it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct RequestDigest {
    epoch: u32,
    mac: KeyHash,
}

/// What is remembered about a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyUse {
    request: RequestDigest,
    pub row: JournalKey,
    pub(crate) until: Timestamp,
}

impl Record for KeyUse {}

fn first_half(bytes: &[u8]) -> KeyHash {
    bytes.first_chunk().copied().unwrap_or_default()
}

impl RequestDigest {
    fn new(keys: &Keys, epoch: u32, request: &[u8]) -> Result<RequestDigest, SealError> {
        let mac = keys.sign(epoch, &[b"idempotent request\0".as_slice(), request].concat())?;
        Ok(RequestDigest { epoch, mac: first_half(mac.as_ref()) })
    }
}

impl KeyUse {
    /// Whether the key was used for this request, also if the sealing key was rotated since.
    ///
    /// # Errors
    /// This node lacks the sealing key of that time.
    pub fn is_for(&self, keys: &Keys, request: &[u8]) -> Result<bool, SealError> {
        Ok(RequestDigest::new(keys, self.request.epoch, request)? == self.request)
    }
}

impl IdempotencyKey {
    /// # Errors
    /// This node has no sealing keys.
    pub fn new(keys: &Keys, key: &str, request: &[u8]) -> Result<IdempotencyKey, SealError> {
        let hash = first_half(digest(&SHA256, key.as_bytes()).as_ref());
        Ok(IdempotencyKey { hash, request: RequestDigest::new(keys, keys.current()?, request)? })
    }

    /// The use of this key by a registrar, if it is still remembered.
    pub fn earlier_use(
        &self,
        db: &impl Read,
        registrar: RegistrarId,
    ) -> Result<Option<KeyUse>, StorageError> {
        let found = db.get_unlikely(&IDEMPOTENCY_KEY, &(registrar, self.hash))?;
        Ok(found.filter(|found| db.header().state_time < found.until.0))
    }

    /// Records that the present command uses the key.
    ///
    /// # Errors
    /// [`RuleError::Superseded`] if another command has used it.
    pub(super) fn claim(&self, ctx: &mut RuleContext<'_>, registrar: RegistrarId) -> Result<(), RuleError> {
        let key = (registrar, self.hash);
        let old = ctx.get(&IDEMPOTENCY_KEY, &key)?;
        if let Some(old) = &old {
            if ctx.at < old.until {
                return Err(RuleError::Superseded);
            }
            ctx.remove_key(&IDEMPOTENCY_UNTIL, &(old.until.0, registrar, self.hash))?;
        }

        let new = KeyUse { request: self.request, row: ctx.row, until: ctx.at.plus_ms(RETENTION_MS) };
        ctx.set_row(&IDEMPOTENCY_KEY, &key, old.as_ref(), Some(&new))?;
        ctx.add(&IDEMPOTENCY_UNTIL, &(new.until.0, registrar, self.hash))?;
        Ok(purge(ctx)?)
    }
}

/// The search begins where the last one ended, because deleted rows stay in memory for a while and would slow it down.
fn purge(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let now = ctx.at.0;
    let old_head = ctx.get(&IDEMPOTENCY_HEAD, &0)?;
    let head = old_head.map_or(i64::MIN, u64::cast_signed);
    if now < head {
        return Ok(());
    }

    let oldest: Vec<_> = ctx
        .keys(&IDEMPOTENCY_UNTIL, (head, RegistrarId::NONE, [0; 16])..)
        .take(PURGE_MAX + 1)
        .collect::<Result<_, _>>()?;
    let (expired, staying) =
        oldest.split_at(oldest.partition_point(|(until, ..)| *until <= now).min(PURGE_MAX));
    for &(until, registrar, hash) in expired {
        let old = ctx.get(&IDEMPOTENCY_KEY, &(registrar, hash))?;
        ctx.set_row(&IDEMPOTENCY_KEY, &(registrar, hash), old.as_ref(), None)?;
        ctx.remove_key(&IDEMPOTENCY_UNTIL, &(until, registrar, hash))?;
    }

    let head = staying.first().map(|(until, ..)| until.cast_unsigned());
    ctx.set_row(&IDEMPOTENCY_HEAD, &0, old_head.as_ref(), head.as_ref())
}
