//! Creates a token.

use super::{ApiToken, ApiTokenKey, ensure_not_refused, grantable_scopes, of_registrar};
use crate::{
    Actor, Refusal, Reply, RuleError, Timestamp,
    auth::{SessionToken, panel_session, user_by_name},
    engine::{
        rule::{Rule, RuleContext},
        tables::{API_TOKEN, API_TOKEN_HASH, STAFF_TOKEN},
    },
    registrar::{self, CredentialKind},
    types::unsafe_chars::is_unprintable,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// How many tokens a registrar can have, including expired ones.
pub const TOKENS_MAX: usize = 50;
/// Longest name, in characters.
pub const NAME_MAX: usize = 64;
pub const LIFETIME_DEFAULT_DAYS: u16 = 365;
const LIFETIME_MAX_YEARS: u8 = 100;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiTokenCreate {
    /// The clID.
    pub registrar: String,
    pub name: String,
    /// Empty: all that the creator can give.
    pub scopes: Vec<String>,
    /// `None`: after [`LIFETIME_DEFAULT_DAYS`]. A token never lasts beyond the planned end of its creator's access.
    pub expires: Option<Timestamp>,
    pub hash: [u8; 32],
    /// The session in which a registrar's user has just given a second factor.
    pub session: Option<SessionToken>,
    /// The last characters of the secret.
    pub suffix: String,
}

impl Rule for ApiTokenCreate {
    fn object(&self) -> String {
        format!("{} {}", self.registrar, self.name)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (registrar, _) = registrar::load_own(ctx, &self.registrar)?;
        self.ensure_creator(ctx)?;
        ensure_not_refused(ctx, registrar)?;

        let name = self.name.trim();
        if !(1..=NAME_MAX).contains(&name.chars().count()) || name.contains(is_unprintable) {
            return Err(Refusal::ApiTokenName { max: NAME_MAX as u64 }.into());
        }
        let others = of_registrar(ctx, registrar)?;
        if others.iter().any(|other| other.name == name) || ctx.has(&API_TOKEN_HASH, &self.hash)? {
            return Err(Refusal::Exists { object: name.into() }.into());
        }
        if others.len() >= TOKENS_MAX {
            return Err(Refusal::TooManyApiTokens { max: TOKENS_MAX as u64 }.into());
        }

        let id = ctx.next_id();
        let token = ApiToken {
            id,
            registrar,
            name: name.into(),
            scopes: self.granted_scopes(ctx)?,
            hash: self.hash,
            creator: ctx.by.user_name().map(str::to_owned),
            created: ctx.at,
            expires: self.expiry(ctx)?,
            last_used: None,
            suffix: self.suffix.clone(),
        };
        ctx.insert(&API_TOKEN, &(registrar, id), &token)?;
        ctx.insert(&API_TOKEN_HASH, &self.hash, &ApiTokenKey { registrar, id })?;
        if registrar::announce_change(ctx, registrar, CredentialKind::Token, name)? {
            ctx.add(&STAFF_TOKEN, &id)?;
        }
        Ok(Reply::Ok)
    }
}

impl ApiTokenCreate {
    /// Neither a stolen session nor a stolen token may be turned into a lasting credential.
    fn ensure_creator(&self, ctx: &RuleContext<'_>) -> Result<(), RuleError> {
        let Actor::User { name, .. } = ctx.by else { return ctx.by.ensure_operator() };
        match &self.session {
            Some(session) if panel_session::load_own_session(ctx, name, session)?.is_stepped_up(ctx.at) => {
                Ok(())
            }
            _ => Err(Refusal::SessionExpired.into()),
        }
    }

    fn granted_scopes(&self, ctx: &RuleContext<'_>) -> Result<Vec<String>, RuleError> {
        let mut words: Vec<String> =
            grantable_scopes(ctx, ctx.by.user_name())?.iter().map(ToString::to_string).collect();
        if let Some(scope) = self.scopes.iter().find(|scope| !words.contains(scope)) {
            return Err(Refusal::ScopeNotGrantable { scope: scope.clone(), scopes: words.join(", ") }.into());
        }
        words.retain(|word| self.scopes.is_empty() || self.scopes.contains(word));
        Ok(words)
    }

    fn expiry(&self, ctx: &RuleContext<'_>) -> Result<Timestamp, RuleError> {
        let expires = self.expires.unwrap_or(ctx.at.plus_days(LIFETIME_DEFAULT_DAYS));
        if expires <= ctx.at || expires > ctx.at.plus_years(LIFETIME_MAX_YEARS) {
            return Err(Refusal::ApiTokenExpiry { max: LIFETIME_MAX_YEARS }.into());
        }
        let creator = ctx.by.user_name().map(|name| user_by_name(ctx, name)).transpose()?.flatten();
        Ok(creator.and_then(|user| user.until).map_or(expires, |until| until.min(expires)))
    }
}
