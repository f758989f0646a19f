//! Ends access to the API: that of one token, or that of a registrar.

use super::{ApiToken, ApiTokenKey, is_refused, of_registrar};
use crate::{
    CommandField, Refusal, RegistrarId, Reply, RuleError,
    engine::{
        rule::{Rule, RuleContext},
        tables::{API_REFUSED, API_TOKEN, API_TOKEN_HASH},
    },
    registrar,
};
use serde::{Deserialize, Serialize};
use storage::StorageError;

/// Deletes a token. Its name can be used again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiTokenRevoke {
    /// The clID.
    pub registrar: String,
    pub name: String,
}

impl Rule for ApiTokenRevoke {
    fn object(&self) -> String {
        format!("{} {}", self.registrar, self.name)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (registrar, _) = registrar::load_own(ctx, &self.registrar)?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.name.clone() };
        let token = of_registrar(ctx, registrar)?.into_iter().find(|token| token.name == self.name.trim());
        remove(ctx, &token.ok_or_else(missing)?)?;
        registrar::mail_change(ctx, registrar, registrar::CredentialKind::Token)?;
        Ok(Reply::Ok)
    }
}

/// Refuses the API and webhooks to a registrar, or allows them again. Its tokens and endpoints are kept.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiAccessSet {
    /// The clID.
    pub registrar: String,
    pub is_refused: bool,
}

impl Rule for ApiAccessSet {
    fn object(&self) -> String {
        format!("{} {}", self.registrar, if self.is_refused { "refused" } else { "allowed" })
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let (registrar, _) = registrar::load_own(ctx, &self.registrar)?;
        set_refused(ctx, registrar, self.is_refused)?;
        Ok(Reply::Ok)
    }
}

fn set_refused(ctx: &mut RuleContext<'_>, registrar: RegistrarId, new: bool) -> Result<(), StorageError> {
    let old = is_refused(ctx, registrar)?;
    ctx.reindex(&API_REFUSED, old.then_some(registrar), new.then_some(registrar))
}

fn remove(ctx: &mut RuleContext<'_>, token: &ApiToken) -> Result<(), StorageError> {
    ctx.remove(&API_TOKEN, &(token.registrar, token.id), token)?;
    ctx.remove(&API_TOKEN_HASH, &token.hash, &ApiTokenKey { registrar: token.registrar, id: token.id })
}

pub(crate) fn revoke_all(ctx: &mut RuleContext<'_>, registrar: RegistrarId) -> Result<(), StorageError> {
    of_registrar(ctx, registrar)?.iter().try_for_each(|token| remove(ctx, token))
}

/// Removes the rows of a registrar that is deleted.
pub(crate) fn remove_all(ctx: &mut RuleContext<'_>, registrar: RegistrarId) -> Result<(), StorageError> {
    revoke_all(ctx, registrar)?;
    set_refused(ctx, registrar, false)
}
