//! The accounts of authorities and others who request data often.

use super::request::seal_error;
use crate::{ApiError, Context, DateTime, Mutation, Prepared, Query, Secret, password::random};
use registry::{
    Command, auth,
    disclosure::{self, DisclosureApplication},
    tld::RequesterKind,
};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Opens an account for an authority, a CSIRT, or a provider of dispute resolution.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenRequesterAccount {
    pub name: String,
    /// `authority`, `csirt` or `dispute`.
    pub kind: String,
    pub organisation: String,
    /// Who is responsible for the account there.
    pub person: String,
    pub email: String,
    /// The bearer token that the account sends with each request.
    pub token: Secret,
    /// How staff checked who that is.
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
        let sealing = (&*context.services().keys, context.services().repository.as_str());
        let open = disclosure::RequesterOpen {
            owner: disclosure::seal_account(sealing, &self.name, random()?, &owner).map_err(seal_error)?,
            token: auth::token(self.token.expose().as_bytes()),
            name: self.name,
            kind,
            organisation: self.organisation,
        };
        Ok(Prepared::with_reason(Command::RequesterOpen(Box::new(open)), self.reason))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SetRequesterToken {
    pub name: String,
    pub token: Secret,
    pub reason: String,
}

impl Mutation for SetRequesterToken {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let token = auth::token(self.token.expose().as_bytes());
        let command = Command::RequesterToken(disclosure::RequesterToken { name: self.name, token });
        Ok(Prepared::with_reason(command, self.reason))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CloseRequesterAccount {
    pub name: String,
    pub reason: String,
}

impl Mutation for CloseRequesterAccount {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let command = Command::RequesterClose(disclosure::RequesterClose { name: self.name });
        Ok(Prepared::with_reason(command, self.reason))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListRequesterAccounts {}

impl Query for ListRequesterAccounts {
    async fn run(self, context: &Context) -> Result<Vec<RequesterView>, ApiError> {
        let all = disclosure::list_accounts(&context.view().await?)?;
        let account_view = |(name, account): (String, disclosure::RequesterAccount)| RequesterView {
            name,
            kind: account.kind.to_string(),
            organisation: account.organisation,
            opened: DateTime(account.opened),
            closed: account.closed.map(DateTime),
        };
        Ok(all.into_iter().map(account_view).collect())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequesterView {
    pub name: String,
    pub kind: String,
    pub organisation: String,
    pub opened: DateTime,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed: Option<DateTime>,
}
