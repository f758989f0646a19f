//! Tokens for the registrars' HTTP API, and who may use that API.

use crate::{
    ApiError, Context, Mutation, Query, Workflow,
    operation::Prepared,
    shared_services::Services,
    values::{DateTime, Secret},
};
use clap::Args;
use registry::{
    Command, CommandField, HOUR_MS, Refusal, RegistrarId, Timestamp,
    auth::{
        SessionToken,
        api_token::{self, ApiAccessSet, ApiToken, ApiTokenCreate, ApiTokenRevoke},
    },
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Creates a token for a registrar's requests to `/api/v1`. The reply shows it once, even if it waits for approval.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateApiToken {
    /// The registrar's clID
    #[arg(value_name = "CLID")]
    pub registrar: String,
    /// What the token is for; the journal shows it
    #[arg(long)]
    pub name: String,
    /// A permission of the token, such as domain.read [default: all that you can give]
    #[serde(default)]
    #[arg(long = "scope", value_name = "SCOPE", value_delimiter = ',')]
    pub scopes: Vec<String>,
    /// When the token expires [default: in 365 days]
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub expires: Option<DateTime>,
}

impl CreateApiToken {
    /// Generates the secret and the command that stores its hash. A registrar's user must give their session.
    pub fn generate(self, session: Option<SessionToken>) -> Result<(Secret, Prepared), ApiError> {
        let secret = Secret::new(api_token::secret_text(&random::bytes()));
        let create = ApiTokenCreate {
            registrar: self.registrar,
            name: self.name,
            scopes: self.scopes,
            expires: self.expires.map(|expires| expires.0),
            hash: api_token::hash(secret.expose()),
            session,
            suffix: api_token::suffix(secret.expose()),
        };
        Ok((secret, Prepared::new(Command::ApiTokenCreate(Box::new(create)))))
    }
}

impl Workflow for CreateApiToken {
    async fn execute(self, context: &Context) -> Result<ApiTokenCreated, ApiError> {
        let (token, prepared) = self.generate(None)?;
        let submitted = context.submit_or_store(prepared).await?;
        Ok(ApiTokenCreated { token, svtrid: submitted.svtrid.to_string(), waits: submitted.approval() })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApiTokenCreated {
    /// Shown here only once.
    pub token: Secret,
    pub svtrid: String,
    /// The approval that it waits for. Until then the token doesn't work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waits: Option<u64>,
}

/// Lists a registrar's API tokens, without their secrets.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListApiTokens {
    /// The registrar's clID
    #[arg(value_name = "CLID")]
    pub registrar: String,
}

impl Query for ListApiTokens {
    async fn run(self, context: &Context) -> Result<Vec<ApiTokenView>, ApiError> {
        let view = context.view().await?;
        let found = registrar::by_handle(&view, &self.registrar)?;
        let (id, _) =
            found.ok_or(Refusal::NotFound { about: CommandField::Object, object: self.registrar })?;
        api_token::of_registrar(&view, id)?.into_iter().map(|token| to_view(&view, token)).collect()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApiTokenView {
    pub registrar: String,
    pub name: String,
    /// The last four characters of the secret.
    pub suffix: String,
    /// What it may do now.
    pub scopes: Vec<String>,
    /// The user who created it; `None`: the owner of a node.
    pub creator: Option<String>,
    pub created: DateTime,
    pub expires: DateTime,
    /// Correct to about an hour.
    pub last_used: Option<DateTime>,
}

fn to_view(view: &View, token: ApiToken) -> Result<ApiTokenView, ApiError> {
    Ok(ApiTokenView {
        registrar: registrar::handle_of(view, token.registrar)?,
        scopes: token.effective_scopes(view)?.iter().map(ToString::to_string).collect(),
        name: token.name,
        suffix: token.suffix,
        creator: token.creator,
        created: DateTime(token.created),
        expires: DateTime(token.expires),
        last_used: token.last_used.map(DateTime),
    })
}

/// The unexpired tokens that a user created.
pub(crate) fn tokens_created_by(
    view: &View,
    user: &str,
    at: Timestamp,
) -> Result<Vec<ApiTokenView>, ApiError> {
    api_token::created_by(view, user, at)?.into_iter().map(|token| to_view(view, token)).collect()
}

/// Revokes an API token, at once and on every node.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RevokeApiToken {
    /// The registrar's clID
    #[arg(value_name = "CLID")]
    pub registrar: String,
    /// The token's name
    #[arg(long)]
    pub name: String,
}

impl Mutation for RevokeApiToken {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::ApiTokenRevoke(ApiTokenRevoke {
            registrar: self.registrar,
            name: self.name,
        })))
    }
}

/// Refuses the HTTP API and webhooks to a registrar, or allows them again. EPP and the panel are not affected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetApiAccess {
    /// The registrar's clID
    pub registrar: String,
    /// Whether the API is refused to it
    pub refused: bool,
}

impl Mutation for SetApiAccess {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::ApiAccessSet(ApiAccessSet {
            registrar: self.registrar,
            is_refused: self.refused,
        })))
    }
}

impl Services {
    /// Notes that a token has authenticated a request, unless a use in the last hour is on record.
    pub fn note_token_use(&self, token: &ApiToken) {
        if token.last_used.is_none_or(|used| used.plus_ms(HOUR_MS) <= self.backend.now()) {
            self.used_tokens.lock().insert((token.registrar, token.id));
        }
    }

    /// The tokens that were noted since the last call.
    pub fn take_used_tokens(&self) -> Vec<(RegistrarId, u64)> {
        Vec::from_iter(std::mem::take(&mut *self.used_tokens.lock()))
    }
}
