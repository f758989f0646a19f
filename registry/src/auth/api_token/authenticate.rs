//! Finds out whose request it is, and what it may do.

use super::{ApiToken, ensure_not_refused, hash};
use crate::{
    Actor, Feature, Refusal, RegistrarId, RuleError, Timestamp,
    auth::Permission,
    engine::tables::{API_TOKEN, API_TOKEN_HASH, REGISTRAR},
};
use std::{net::IpAddr, sync::Arc};
use storage::{Read, StorageError};

/// The sender of an authenticated request.
#[derive(Clone, Debug)]
pub struct ApiCaller {
    pub registrar: RegistrarId,
    /// The registrar's clID.
    pub handle: String,
    /// How many of its requests can be in progress at one node.
    pub sessions_max: u32,
    pub token: Arc<ApiToken>,
    scopes: Vec<Permission>,
}

impl ApiCaller {
    /// The token as the author of commands.
    pub fn actor(&self) -> Actor {
        Actor::Token { registrar: self.registrar, id: self.token.id, name: self.token.name.as_str().into() }
    }

    pub fn has_scope(&self, scope: Permission) -> bool {
        self.scopes.contains(&scope)
    }

    /// # Errors
    /// [`Refusal::ScopeMissing`].
    pub fn ensure_scope(&self, scope: Permission) -> Result<(), Refusal> {
        if self.has_scope(scope) { Ok(()) } else { Err(Refusal::ScopeMissing { scope: scope.to_string() }) }
    }
}

/// Authenticates a bearer token (RFC 6750) that came from `address`.
///
/// # Errors
/// [`Refusal::ApiTokenInvalid`], [`Refusal::ApiRefused`], [`Refusal::AddressNotAllowed`], [`Refusal::Suspended`].
pub fn authenticate(
    db: &impl Read,
    bearer: &str,
    address: IpAddr,
    at: Timestamp,
) -> Result<ApiCaller, RuleError> {
    let key = db.get(&API_TOKEN_HASH, &hash(bearer))?.ok_or(Refusal::ApiTokenInvalid)?;
    let token = load_usable(db, key.registrar, key.id, at)?;

    let owner = db.get_shared(&REGISTRAR, key.registrar)?.ok_or(Refusal::ApiTokenInvalid)?;
    owner.validate_address(address)?;
    if owner.suspended.is_some() {
        return Err(Refusal::Suspended.into());
    }

    let scopes = token.effective_scopes(db)?;
    Ok(ApiCaller {
        registrar: key.registrar,
        handle: owner.handle.clone(),
        sessions_max: owner.sessions_max,
        token,
        scopes,
    })
}

/// The token with this secret, also if it can't be used now.
pub fn by_secret(db: &impl Read, bearer: &str) -> Result<Option<ApiToken>, StorageError> {
    let Some(key) = db.get(&API_TOKEN_HASH, &hash(bearer))? else { return Ok(None) };
    db.get(&API_TOKEN, &(key.registrar, key.id))
}

/// The scopes of a token when its command is applied. So a revocation also stops a command that is on its way.
pub(crate) fn current_scopes(
    db: &impl Read,
    registrar: RegistrarId,
    id: u64,
    at: Timestamp,
) -> Result<Vec<Permission>, RuleError> {
    Ok(load_usable(db, registrar, id, at)?.effective_scopes(db)?)
}

fn load_usable(
    db: &impl Read,
    registrar: RegistrarId,
    id: u64,
    at: Timestamp,
) -> Result<Arc<ApiToken>, RuleError> {
    let token = db.get_shared(&API_TOKEN, (registrar, id))?.filter(|token| at < token.expires);
    let token = token.ok_or(Refusal::ApiTokenInvalid)?;
    // A removal has revoked the tokens, or has kept them on purpose.
    let is_paused =
        token.load_creator(db)?.is_some_and(|user| user.suspended.is_some() && user.removed.is_none());
    if is_paused && Feature::SuspensionPausesTokens.is_on(db)? {
        return Err(Refusal::ApiTokenInvalid.into());
    }
    ensure_not_refused(db, registrar)?;
    Ok(token)
}
