//! Providers that receive the zones. Each has its own key, and the servers that fetch the zones from here.

use crate::{
    crypto::seal::{Keys, NONCE_BYTES, SealContext, SealError, Sealed},
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{PROVIDER, TLD},
    },
    types::{domain_name::DomainName, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use storage::{Read, Record, StorageError};
use words::words;

/// How many providers there can be, and how many servers each can have.
pub const PROVIDERS_MAX: usize = 16;
pub const SECONDARIES_MAX: usize = 32;
/// The longest id of a keystore, in characters.
pub const KEYSTORE_ID_MAX: usize = 64;
/// Length of a generated TSIG secret in bytes.
pub const TSIG_SECRET_LEN: usize = 32;

/// A provider. Its name is the key of its row, and the name of its TSIG key (hmac-sha256) unless it brought its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DnsProvider {
    pub created: Timestamp,
    pub secret: Sealed,
    pub secondaries: Vec<Secondary>,
    #[serde(with = "storage::Since::<3>")]
    pub own_key: Option<OwnKey>,
    /// The zones that it may transfer; empty: all.
    #[serde(with = "storage::Since::<3>")]
    pub zones: Vec<DomainName>,
    /// The id of the operator's keystore in which its Knot signer keeps the private keys; `None`: in files.
    #[serde(with = "storage::Since::<9>")]
    pub keystore: Option<String>,
}

impl Record for DnsProvider {}

impl DnsProvider {
    pub fn serves(&self, zone: &DomainName) -> bool {
        self.zones.is_empty() || self.zones.contains(zone)
    }

    /// The name and the algorithm of its key. `provider` is its own name.
    pub fn key<'p>(&'p self, provider: &'p str) -> (&'p str, TsigAlgorithm) {
        self.own_key
            .as_ref()
            .map_or((provider, TsigAlgorithm::Sha256), |key| (key.name.as_str(), key.algorithm))
    }
}

/// A TSIG key that the provider chose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnKey {
    /// In lower case, without a final dot.
    pub name: String,
    pub algorithm: TsigAlgorithm,
}

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum TsigAlgorithm {
        Sha256 = "hmac-sha256",
        Sha384 = "hmac-sha384",
        Sha512 = "hmac-sha512",
    }
}

/// A server that is notified of each new serial.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Secondary {
    /// Its first address, which identifies it and gets NOTIFY.
    pub at: SocketAddr,
    /// Whether it gets the zone from a signer, which uses its own serials.
    pub behind_signer: bool,
    /// Whether it is a public server behind a signer, and so never the validator.
    #[serde(with = "storage::Since::<5>")]
    pub public: bool,
    /// The other addresses on which it answers. With anycast, several servers have the same one.
    #[serde(with = "storage::Since::<8>")]
    pub extra_addresses: Vec<SocketAddr>,
}

/// Adds a provider, or replaces the servers of an existing one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderSet {
    pub name: String,
    /// Only for a new provider.
    pub secret: Option<Sealed>,
    pub secondaries: Vec<Secondary>,
    /// Only for a new provider.
    #[serde(with = "storage::Since::<3>")]
    pub own_key: Option<OwnKey>,
    /// `None` keeps the zones.
    #[serde(with = "storage::Since::<3>")]
    pub zones: Option<Vec<DomainName>>,
    /// `None` keeps the keystore, and an empty id removes it.
    #[serde(with = "storage::Since::<9>")]
    pub keystore: Option<String>,
}

impl ProviderSet {
    /// The provider's keystore after this command, if it had `old` before.
    fn keystore_after(&self, old: Option<&String>) -> Option<String> {
        self.keystore.as_ref().or(old).filter(|id| !id.is_empty()).cloned()
    }
}

/// Whether a text can be the id of a keystore. It is written into `knot.conf`.
pub fn is_keystore_id(text: &str) -> bool {
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || b"-_.".contains(&b);
    (1..=KEYSTORE_ID_MAX).contains(&text.len()) && text.bytes().all(is_plain)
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
        if self.keystore.as_ref().is_some_and(|id| !id.is_empty() && !is_keystore_id(id)) {
            let reason = format!(
                "a keystore's id is 1 to {KEYSTORE_ID_MAX} letters, digits, hyphens, underscores and dots"
            );
            return Err(invalid(reason).into());
        }
        for zone in self.zones.iter().flatten() {
            if !ctx.has(&TLD, zone)? {
                return Err(invalid(format!("there is no zone {zone}")).into());
            }
        }

        let old = ctx.get(&PROVIDER, &self.name)?;
        match (old, &self.secret) {
            (None, None) => return Err(missing(&self.name)),
            (Some(_), Some(_)) => return Err(Refusal::Exists { object: object(&self.name) }.into()),
            (None, Some(_)) if ctx.row_keys(&PROVIDER, ..).count() >= PROVIDERS_MAX => {
                return Err(invalid(format!("there are {PROVIDERS_MAX} providers already")).into());
            }
            (None, Some(secret)) => {
                let new = DnsProvider {
                    created: ctx.at,
                    secret: secret.clone(),
                    secondaries: self.secondaries.clone(),
                    own_key: self.own_key.clone(),
                    zones: self.zones.clone().unwrap_or_default(),
                    keystore: self.keystore_after(None),
                };

                let (key, _) = new.key(&self.name);
                let is_label = |label: &str| {
                    (1..=63).contains(&label.len()) && label.bytes().all(|b| plain(b) || b == b'_')
                };
                if key.len() > 253 || !key.split('.').all(is_label) {
                    return Err(invalid("the name of its key must be a domain name".into()).into());
                }

                // A TSIG signature identifies its key by name, so two providers can't share one.
                if let Some((other, _)) = providers(ctx)?.iter().find(|(name, it)| it.key(name).0 == key) {
                    return Err(invalid(format!("the key of {other} is called {key} already")).into());
                }

                ctx.insert(&PROVIDER, &self.name, &new)?;
            }
            (Some(old), None) => {
                let zones = self.zones.as_ref().unwrap_or(&old.zones).clone();
                let keystore = self.keystore_after(old.keystore.as_ref());
                let new =
                    DnsProvider { secondaries: self.secondaries.clone(), zones, keystore, ..old.clone() };
                if new.zones != old.zones {
                    // Secondaries fetch the catalog zone again only if its serial rises.
                    super::remove::raise_catalog_serial(ctx)?;
                }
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
    secret: &[u8],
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
