//! The accounts of authorities and others who request data often.

use super::decide_requests::seal_error;
use crate::{
    ApiError, Context, Mutation, Query,
    operation::Prepared,
    values::{DateTime, Open, Secret},
};
use clap::Args;
use registry::{
    Command, auth,
    disclosure::{self, DisclosureApplication},
    tld::RequesterKind,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Opens an account for sending disclosure requests: for an authority, a CSIRT or a dispute resolution provider.
#[derive(Args, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OpenRequesterAccount {
    /// The name of the account: 2 to 32 lower-case letters, digits and hyphens. Backups have it unencrypted, so choose a
    /// neutral one if requests can be secret
    pub name: String,
    /// The kind of requester: authority, csirt or dispute. The TLD's policy says which data each kind can get
    #[arg(long, value_parser = ["authority", "csirt", "dispute"])]
    pub kind: String,
    /// The public body or company. Backups have it unencrypted too
    #[arg(long, value_name = "NAME")]
    pub organisation: String,
    /// Who is responsible for the account
    #[arg(long, value_name = "NAME")]
    pub person: String,
    /// The e-mail address to notify of decisions
    #[arg(long, value_name = "ADDRESS")]
    pub email: String,
    /// The API token that the account sends with each request.
    #[arg(skip)]
    pub token: Secret,
    /// How you verified the applicant, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

/// Prints no personal data.
impl fmt::Debug for OpenRequesterAccount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("OpenRequesterAccount")
    }
}

impl Mutation for OpenRequesterAccount {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let reason = format!("{:?} is not a kind of account; use authority, csirt or dispute", self.kind);
        let kind = RequesterKind::parse(&self.kind).ok_or_else(|| ApiError::bad_request("kind", reason))?;
        let owner = DisclosureApplication {
            name: self.person,
            email: self.email,
            reason: "-".into(),
            language: "en".into(),
        };
        if let Some(field) = owner.invalid_field() {
            return Err(ApiError::bad_request(field, format!("the {field} is not valid")));
        }
        let sealing = context.services().keys.for_repository(&context.services().repository);
        let open = disclosure::RequesterOpen {
            owner: disclosure::seal_account(sealing, &self.name, random::bytes(), &owner)
                .map_err(seal_error)?,
            token: auth::token(self.token.expose().as_bytes()),
            name: self.name,
            kind,
            organisation: self.organisation,
        };
        Ok(Prepared::with_reason(Command::RequesterOpen(Box::new(open)), self.reason))
    }
}

/// Replaces the API token of an account for disclosure requests.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetRequesterToken {
    /// The name of the account
    pub name: String,
    /// The new API token.
    #[arg(skip)]
    pub token: Secret,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for SetRequesterToken {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let token = auth::token(self.token.expose().as_bytes());
        let command = Command::RequesterToken(disclosure::RequesterToken { name: self.name, token });
        Ok(Prepared::with_reason(command, self.reason))
    }
}

/// Closes an account for disclosure requests.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CloseRequesterAccount {
    /// The name of the account
    pub name: String,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for CloseRequesterAccount {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let command = Command::RequesterClose(disclosure::RequesterClose { name: self.name });
        Ok(Prepared::with_reason(command, self.reason))
    }
}

/// Lists the accounts for disclosure requests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListRequesterAccounts {}

impl Query for ListRequesterAccounts {
    async fn run(self, context: &Context) -> Result<Vec<RequesterView>, ApiError> {
        let all = disclosure::list_accounts(&context.view().await?)?;
        let account_view = |(name, account): (String, disclosure::RequesterAccount)| RequesterView {
            name,
            kind: account.kind.into(),
            organisation: account.organisation,
            opened: DateTime(account.opened),
            closed: account.closed.map(DateTime),
        };
        Ok(all.into_iter().map(account_view).collect())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RequesterView {
    pub name: String,
    pub kind: Open<RequesterKind>,
    pub organisation: String,
    pub opened: DateTime,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed: Option<DateTime>,
}
