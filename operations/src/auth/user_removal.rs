//! Removes a user, and deals with the API tokens that they created.

use super::api_token::tokens_created_by;
use crate::{ApiError, ApiTokenView, Context, Mutation, Prepared, RevokeApiToken, Workflow};
use clap::Args;
use registry::{
    Command,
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

        // The removal comes first, so that nothing is revoked if it is refused.
        let is_removed = auth::user_by_name(&view, &self.name)?.is_some_and(|user| user.removed.is_some());
        let mut submitted = Vec::new();
        if !is_removed || revoked_tokens.is_empty() {
            submitted.push(context.submit_or_store(self.prepare(context).await?).await?);
        }
        for token in &revoked_tokens {
            let revoke = RevokeApiToken { registrar: token.registrar.clone(), name: token.name.clone() };
            submitted.push(context.submit(revoke.prepare(context).await?).await?);
        }

        let first = submitted.swap_remove(0).executed();
        let first = first.map_err(|waits| mention_tokens(waits, api_tokens.len(), revoked_tokens.len()))?;
        Ok(UserRemoved { svtrid: first.svtrid.to_string(), api_tokens, revoked_tokens })
    }
}

fn mention_tokens(waits: ApiError, kept: usize, revoked: usize) -> ApiError {
    let note = match (kept, revoked) {
        (0, 0) => return waits,
        (0, _) => format!("API tokens of this user that are revoked now: {revoked}"),
        _ => format!("API tokens of this user that will still work: {kept}. `--revoke-tokens` revokes them"),
    };
    ApiError { message: format!("{}. {note}", waits.message), ..waits }
}
