//! All that lets somebody act as a registrar, and who made it.

use crate::{
    ApiError, Context, Mutation, Query,
    context::scan,
    operation::Prepared,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command, CommandField, Refusal,
    audit::{
        history::Author,
        registrar_credentials::{self, Credential},
    },
    auth::user_by_name,
    registrar::{self, CredentialKind},
    webhook::{self, WebhookDelete},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// Lists a registrar's password, certificates, networks, API tokens, users and webhooks, with who made each.
/// It shows no secret.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListCredentials {
    /// The registrar's clID
    #[arg(value_name = "CLID")]
    pub registrar: String,
}

impl Query for ListCredentials {
    async fn run(self, context: &Context) -> Result<Vec<CredentialView>, ApiError> {
        scan(context.view().await?, move |view| {
            let found = registrar::by_handle(view, &self.registrar)?;
            let (id, found) =
                found.ok_or(Refusal::NotFound { about: CommandField::Object, object: self.registrar })?;
            let all = registrar_credentials::credentials(view, id, &found)?;
            Ok(all.into_iter().map(|it| to_view(view, it)).collect::<Result<Vec<_>, _>>()?)
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CredentialView {
    /// `password`, `certificate`, `network`, `token`, `user` or `webhook`.
    pub kind: Open<CredentialKind>,
    /// A certificate's fingerprint, a network, the name of a token or a user, or a webhook's ID and server. It is empty for
    /// the password.
    pub name: String,
    pub expires: Option<DateTime>,
    /// Who made it, as histories show it. For a user, it is whoever last set up their sign-in for them. `None`: too many
    /// changes have followed.
    pub made_by: Option<String>,
    /// The same, for the panel.
    #[serde(skip)]
    pub author: Option<Author>,
    pub made: Option<DateTime>,
    /// Whether the registry's staff made it, and so may know its secret.
    pub made_by_staff: bool,
    /// Since when the user is suspended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub suspended: Option<DateTime>,
}

fn to_view(db: &impl Read, credential: Credential) -> Result<CredentialView, StorageError> {
    let Credential { kind, name, expires, origin } = credential;
    let user = if matches!(kind, CredentialKind::User) { user_by_name(db, &name)? } else { None };

    Ok(CredentialView {
        kind: kind.into(),
        name,
        expires: expires.map(DateTime),
        made: origin.as_ref().map(|origin| DateTime(origin.at)),
        made_by_staff: origin.as_ref().is_some_and(|origin| matches!(origin.by, Author::Staff(_))),
        made_by: origin.as_ref().map(|origin| origin.by.to_string()),
        author: origin.map(|origin| origin.by),
        suspended: user.and_then(|user| user.suspended).map(|suspension| DateTime(suspension.since)),
    })
}

/// Deletes a registrar's webhook endpoint. It never waits for approval.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteWebhook {
    /// The endpoint's ID, as `registrar credentials` lists it
    pub id: String,
}

impl Mutation for DeleteWebhook {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let invalid = || {
            ApiError::bad_request(
                "id",
                "enter a webhook's ID such as wh_17; `registrar credentials` lists them",
            )
        };
        let id = webhook::parse_id(&self.id).ok_or_else(invalid)?;
        Ok(Prepared::new(Command::WebhookDelete(WebhookDelete { id })))
    }
}
