//! Tokens for the registrars' HTTP API. A token belongs to a registrar, and outlives the user who created it.
//!
//! Only the SHA-256 of its secret is stored. The secret has 256 random bits, so a slow hash would add nothing.

mod authenticate;
mod create;
mod record_use;
mod revoke;
mod staff_tokens;

pub(super) use authenticate::current_scopes;
pub use authenticate::{ApiCaller, authenticate, by_secret};
pub use create::{ApiTokenCreate, LIFETIME_DEFAULT_DAYS, NAME_MAX, TOKENS_MAX};
pub use record_use::ApiTokensUsed;
pub use revoke::{ApiAccessSet, ApiTokenRevoke};
pub(crate) use revoke::{remove_all, revoke_all};
pub(crate) use staff_tokens::index_earlier_staff_tokens;
pub use staff_tokens::orphaned;

use super::{Permission, User, permissions, user_by_name};
use crate::{
    Refusal, RegistrarId, RuleError, Timestamp,
    engine::tables::{API_REFUSED, API_TOKEN},
};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

const PREFIX: &str = "nmg_";
/// A suffix gives away 16 of the secret's 256 bits.
const SUFFIX_CHARS: usize = 4;

/// The permissions that a token can have.
pub const SCOPES: [Permission; 9] = [
    Permission::DomainRead,
    Permission::DomainWrite,
    Permission::ContactRead,
    Permission::ContactWrite,
    Permission::ContactReveal,
    Permission::AccountRead,
    Permission::RulesRead,
    Permission::VerificationRead,
    Permission::RegistrarAccess,
];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiToken {
    pub id: u64,
    pub registrar: RegistrarId,
    /// Unique among the registrar's tokens.
    pub name: String,
    /// The words of the permissions that it was created with.
    pub scopes: Vec<String>,
    pub hash: [u8; 32],
    /// The user who created it; `None`: the owner of a node.
    pub creator: Option<String>,
    pub created: Timestamp,
    pub expires: Timestamp,
    /// Correct to about an hour.
    pub last_used: Option<Timestamp>,
    /// The last characters of the secret, by which its owner recognizes it.
    pub suffix: String,
}

impl Record for ApiToken {}

impl ApiToken {
    /// `nmg_…7f3a`
    pub fn masked_secret(&self) -> String {
        format!("{PREFIX}…{}", self.suffix)
    }

    /// The user who created it, even if removed since.
    pub fn load_creator(&self, db: &impl Read) -> Result<Option<User>, StorageError> {
        self.creator.as_deref().map_or(Ok(None), |name| user_by_name(db, name))
    }

    /// What it may do now: its scopes, without those that its creator's role has lost since.
    pub fn effective_scopes(&self, db: &impl Read) -> Result<Vec<Permission>, StorageError> {
        let mut scopes = grantable_scopes(db, self.creator.as_deref())?;
        scopes.retain(|scope| self.scopes.iter().any(|word| word == scope.as_str()));
        Ok(scopes)
    }
}

/// Where the token with a hash is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiTokenKey {
    pub(crate) registrar: RegistrarId,
    pub(crate) id: u64,
}

impl Record for ApiTokenKey {}

/// The scopes that a user can give to a token. `None` stands for the owner of a node.
pub fn grantable_scopes(db: &impl Read, user: Option<&str>) -> Result<Vec<Permission>, StorageError> {
    let Some(name) = user else { return Ok(SCOPES.to_vec()) };
    let Some(user) = user_by_name(db, name)? else { return Ok(Vec::new()) };
    let own = permissions(db, user.role)?;
    Ok(SCOPES.into_iter().filter(|scope| own.contains(scope)).collect())
}

/// The secret as its owner sees it. The prefix lets scanners recognize a leaked one.
pub fn secret_text(random: &[u8; 32]) -> String {
    format!("{PREFIX}{}", HEXLOWER.encode(random))
}

/// The part of a secret that is stored as it is.
pub fn suffix(secret: &str) -> String {
    secret.chars().skip(secret.len().saturating_sub(SUFFIX_CHARS)).collect()
}

/// What a secret is looked up by.
pub fn hash(secret: &str) -> [u8; 32] {
    super::token(secret.as_bytes())
}

/// The tokens of a registrar, oldest first, including expired ones.
pub fn of_registrar(db: &impl Read, registrar: RegistrarId) -> Result<Vec<ApiToken>, StorageError> {
    db.range(&API_TOKEN, (registrar, 0)..=(registrar, u64::MAX))
        .map(|row| row.map(|(_, token)| token))
        .collect()
}

/// The tokens that a user created, and that have not expired at `at`.
pub fn created_by(db: &impl Read, user: &str, at: Timestamp) -> Result<Vec<ApiToken>, StorageError> {
    let mut found = Vec::new();
    for row in db.range(&API_TOKEN, ..) {
        let (_, token) = row?;
        if token.creator.as_deref() == Some(user) && at < token.expires {
            found.push(token);
        }
    }
    Ok(found)
}

/// Whether the operator refuses the API to a registrar.
pub fn is_refused(db: &impl Read, registrar: RegistrarId) -> Result<bool, StorageError> {
    db.contains(&API_REFUSED, &registrar)
}

pub(crate) fn ensure_not_refused(db: &impl Read, registrar: RegistrarId) -> Result<(), RuleError> {
    if is_refused(db, registrar)? { Err(Refusal::ApiRefused.into()) } else { Ok(()) }
}
