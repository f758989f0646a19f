//! The public half of the recovery key. Nodes encrypt the sealing keys to it, and save them beside the backups. So the
//! secret half, which stays offline, restores every backup.

use crate::{
    Feature,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::RECOVERY_KEY,
    },
};
use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Read, Record, StorageError};

/// An X25519 public key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveryKey(pub [u8; 32]);

impl Record for RecoveryKey {}

impl RecoveryKey {
    /// Reads 64 hexadecimal digits.
    pub fn parse(text: &str) -> Option<RecoveryKey> {
        let bytes = HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok()?;
        bytes.try_into().ok().map(RecoveryKey)
    }
}

impl fmt::Display for RecoveryKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        HEXLOWER.encode_display(&self.0).fmt(f)
    }
}

/// The key in use.
pub fn current(db: &impl Read) -> Result<Option<RecoveryKey>, StorageError> {
    Ok(db.range_rev(&RECOVERY_KEY, ..).next().transpose()?.map(|(_, key)| key))
}

/// Whether the registry could have a recovery key, and has none.
pub fn is_missing(db: &impl Read) -> Result<bool, StorageError> {
    Ok(Feature::RecoveryKeys.is_on(db)? && current(db)?.is_none())
}

/// Makes a key the current one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveryKeySet {
    /// Counts from 1. So a request that has waited for approval can't replace a key that came meanwhile.
    pub number: u32,
    pub key: RecoveryKey,
}

impl RecoveryKeySet {
    /// It is refused if the registry has a key.
    pub fn first(key: RecoveryKey) -> RecoveryKeySet {
        RecoveryKeySet { number: 1, key }
    }

    /// It replaces the key that `db` has.
    pub fn next(db: &impl Read, key: RecoveryKey) -> Result<RecoveryKeySet, StorageError> {
        let last = db.range_rev(&RECOVERY_KEY, ..).next().transpose()?;
        Ok(RecoveryKeySet { number: last.map_or(1, |(number, _)| number.saturating_add(1)), key })
    }
}

impl Rule for RecoveryKeySet {
    fn object(&self) -> String {
        format!("recovery key {}", self.number)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        for row in ctx.range(&RECOVERY_KEY, ..) {
            let (number, key) = row?;
            // A former key never comes back, because it may have been stolen.
            if number >= self.number || key == self.key {
                return Err(Refusal::Exists { object: format!("recovery key {number}") }.into());
            }
        }
        ctx.insert(&RECOVERY_KEY, &self.number, &self.key)?;
        Ok(Reply::Ok)
    }
}
