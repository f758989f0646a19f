//! Removes a user, and reports the credentials that outlive them.

use super::{
    ApiTokenView, KnownCredentialView, ListKnownCredentials, RevokeApiToken, api_token::tokens_created_by,
};
use crate::{ApiError, Context, Mutation, Query, Workflow, api_error::ApiErrorKind, operation::Prepared};
use clap::Args;
use registry::{
    Command,
    audit::known_credentials::KnownCredentialKind,
    auth::{self, Permission},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Removes all of a user's rights, at once and for good.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoveUser {
    /// The user's name
    pub name: String,
    /// Also revoke the API tokens that the user created. That never waits for approval, and works after the removal too
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub revoke_tokens: bool,
    /// Leave those tokens working. If there are any, the removal needs one of the two
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long, conflicts_with = "revoke_tokens")]
    pub keep_tokens: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UserRemoved {
    pub svtrid: String,
    /// The API tokens that the user created. They work until they are revoked or expire.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub api_tokens: Vec<ApiTokenView>,
    /// The same tokens, if the request has revoked them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub revoked_tokens: Vec<ApiTokenView>,
    /// All that the user made or could see, and that still works.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub credentials: Vec<KnownCredentialView>,
    /// Nothing was written, because it was so already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl Mutation for RemoveUser {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::UserRemove(auth::UserRemove { name: self.name })))
    }
}

impl Workflow for RemoveUser {
    async fn execute(self, context: &Context) -> Result<UserRemoved, ApiError> {
        let view = context.view().await?;
        let tokens = tokens_created_by(&view, &self.name, context.services().backend.now())?;
        let (api_tokens, revoked_tokens) = match self.revoke_tokens {
            true => (Vec::new(), tokens),
            false => (tokens, Vec::new()),
        };
        if !revoked_tokens.is_empty() {
            context.ensure_permission(&view, Permission::RegistrarAccess)?;
        }

        let name = self.name.clone();
        let user = auth::user_by_name(&view, &name)?;
        // The rule refuses an unknown user.
        let mut credentials = Vec::new();
        if user.is_some() {
            credentials = ListKnownCredentials { name: name.clone() }.run(context).await?;
        }
        if !api_tokens.is_empty() && !self.keep_tokens {
            return Err(tokens_remain(&name, &api_tokens));
        }
        if self.revoke_tokens {
            credentials.retain(|credential| credential.kind != KnownCredentialKind::ApiToken);
        }

        // The removal comes first, so that nothing is revoked if it is refused.
        let is_removed = user.is_some_and(|user| user.removed.is_some());
        let mut submitted = Vec::new();
        if !is_removed || revoked_tokens.is_empty() {
            submitted.push(context.submit_or_store(self.prepare(context).await?).await?);
        }
        for token in &revoked_tokens {
            let revoke = RevokeApiToken { registrar: token.registrar.clone(), name: token.name.clone() };
            submitted.push(context.submit(revoke.prepare(context).await?).await?);
        }

        let unchanged = submitted.iter().all(|it| it.unchanged);
        let first = submitted.swap_remove(0).executed().map_err(|waits| ApiError { unchanged, ..waits });
        let first = first.map_err(|waits| mention_tokens(waits, api_tokens.len(), revoked_tokens.len()));
        let first = first.map_err(|waits| mention_next_steps(waits, &name))?;
        Ok(UserRemoved {
            svtrid: first.svtrid.to_string(),
            api_tokens,
            revoked_tokens,
            credentials,
            unchanged,
        })
    }
}

/// Neither choice is a safe default: the user may know the tokens, and a registrar's shop may depend on them.
fn tokens_remain(name: &str, tokens: &[ApiTokenView]) -> ApiError {
    let names = Vec::from_iter(tokens.iter().map(|token| format!("{} ({})", token.name, token.registrar)));
    let message = format!(
        "{name} created API tokens that would keep working: {}. Nothing was changed. Add --revoke-tokens, or \
         --keep-tokens if a shop still needs them",
        names.join(", ")
    );
    ApiError::new(ApiErrorKind::Refused, "tokens_remain", message)
}

fn mention_tokens(waits: ApiError, kept: usize, revoked: usize) -> ApiError {
    let note = match (kept, revoked) {
        (0, 0) => return waits,
        (0, _) => format!("API tokens of this user that are revoked now: {revoked}"),
        _ => format!("API tokens of this user that will still work: {kept}. `--revoke-tokens` revokes them"),
    };
    ApiError { message: format!("{}. {note}", waits.message), ..waits }
}

fn mention_next_steps(waits: ApiError, name: &str) -> ApiError {
    let message = format!(
        "{}. Until then, {name} has access unless suspended with `user suspend`. {}",
        waits.message,
        credentials_hint(name)
    );
    ApiError { message, ..waits }
}

pub(super) fn credentials_hint(name: &str) -> String {
    format!("To list what they made or saw that still works, run `namingo-admin user credentials {name}`")
}
