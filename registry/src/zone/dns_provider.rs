//! Providers that receive the zones. Each has its own key, and the servers that fetch the zones from here.

use crate::{
    crypto::seal::{Keys, NONCE_BYTES, SealContext, SealError, Sealed},
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule_and_context::{Rule, RuleContext},
        tables::PROVIDER,
    },
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use storage::{Read, Record, StorageError};

/// How many providers there can be, and how many servers each can have.
pub const PROVIDERS_MAX: usize = 16;
pub const SECONDARIES_MAX: usize = 32;
/// Length of a TSIG key's secret in bytes.
pub const TSIG_SECRET_LEN: usize = 32;

/// A provider. Its name is the key of its row, and the name of its TSIG key (hmac-sha256).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DnsProvider {
    pub created: Timestamp,
    pub secret: Sealed,
    pub secondaries: Vec<Secondary>,
}

impl Record for DnsProvider {}

/// A server that is notified of each new serial.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Secondary {
    pub at: SocketAddr,
    /// Whether it gets the zone from a signer, which uses its own serials.
    pub behind_signer: bool,
}

/// Adds a provider, or replaces the servers of an existing one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderSet {
    pub name: String,
    /// Only for a new provider.
    pub secret: Option<Sealed>,
    pub secondaries: Vec<Secondary>,
}

/// Removes a provider. Its key is no longer accepted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderRemove {
    pub name: String,
}

fn object(name: &str) -> String {
    format!("provider {name}")
}

fn missing(name: &str) -> RuleError {
    Refusal::NotFound { about: CommandField::Object, object: object(name) }.into()
}

impl Rule for ProviderSet {
    fn object(&self) -> String {
        object(&self.name)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.secret.as_ref().map(|secret| secret.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let invalid = |reason: String| Refusal::ProviderInvalid { provider: self.name.clone(), reason };
        let plain = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
        if !(1..=32).contains(&self.name.len()) || !self.name.bytes().all(plain) {
            return Err(invalid("a name is 1 to 32 lower-case letters, digits and hyphens".into()).into());
        }
        if self.secondaries.len() > SECONDARIES_MAX {
            return Err(invalid(format!("it has {SECONDARIES_MAX} servers at most")).into());
        }
        let old = ctx.get(&PROVIDER, &self.name)?;
        match (old, &self.secret) {
            (None, None) => return Err(missing(&self.name)),
            (Some(_), Some(_)) => return Err(Refusal::Exists { object: object(&self.name) }.into()),
            (None, Some(_)) if ctx.row_keys(&PROVIDER, ..).count() >= PROVIDERS_MAX => {
                return Err(invalid(format!("there are {PROVIDERS_MAX} providers already")).into());
            }
            (None, Some(secret)) => {
                let secondaries = self.secondaries.clone();
                let new = DnsProvider { created: ctx.at, secret: secret.clone(), secondaries };
                ctx.insert(&PROVIDER, &self.name, &new)?;
            }
            (Some(old), None) => {
                let new = DnsProvider { secondaries: self.secondaries.clone(), ..old.clone() };
                ctx.replace(&PROVIDER, &self.name, &old, &new)?;
            }
        }
        Ok(Reply::Ok)
    }
}

impl Rule for ProviderRemove {
    fn object(&self) -> String {
        object(&self.name)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = ctx.get(&PROVIDER, &self.name)?.ok_or_else(|| missing(&self.name))?;
        ctx.remove(&PROVIDER, &self.name, &old)?;
        Ok(Reply::Ok)
    }
}

/// All providers, by name.
pub fn providers(db: &impl Read) -> Result<Vec<(String, DnsProvider)>, StorageError> {
    db.range(&PROVIDER, ..).collect()
}

fn context<'a>(repository: &'a str, provider: &'a str) -> SealContext<'a> {
    SealContext { repository, kind: "tsig", handle: provider }
}

/// Seals the secret of a provider's key.
///
/// # Errors
/// This node has no sealing keys.
pub fn seal_secret(
    keys: &Keys,
    repository: &str,
    provider: &str,
    nonce: [u8; NONCE_BYTES],
    secret: &[u8; TSIG_SECRET_LEN],
) -> Result<Sealed, SealError> {
    keys.seal(&context(repository, provider), nonce, secret)
}

/// # Errors
/// As [`Keys::open`].
pub fn open_secret(
    keys: &Keys,
    repository: &str,
    provider: &str,
    sealed: &Sealed,
) -> Result<Vec<u8>, SealError> {
    keys.open(&context(repository, provider), sealed)
}

/// # Errors
/// As [`Keys::reseal`].
pub fn reseal_secret(
    keys: &Keys,
    repository: &str,
    provider: &str,
    nonce: [u8; NONCE_BYTES],
    sealed: &Sealed,
) -> Result<Sealed, SealError> {
    keys.reseal(&context(repository, provider), nonce, sealed)
}
