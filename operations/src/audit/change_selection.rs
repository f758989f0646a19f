//! The criteria that select changes, as users give them.

use super::large_number::{self, LargeNumber};
use crate::{ApiError, values::DateTime};
use clap::Args;
use registry::{
    CommandField, Refusal,
    audit::selection::{ChangeSelection, ChangeType},
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::Read;

/// Which changes are meant. An absent field matches everything.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SelectChanges {
    /// Made by this registrar: over EPP, with its API tokens or by its users
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// Made or approved by this user
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NAME")]
    pub user: Option<String>,
    /// Made with the API token of this name
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "NAME")]
    pub token: Option<String>,
    /// From this time on: a date or an instant
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TIME")]
    pub since: Option<DateTime>,
    /// Before this time
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TIME")]
    pub until: Option<DateTime>,
    /// Only changes of these kinds: `name_servers`, `dnssec`, `glue`, `host_name`, `statuses`, `contacts`,
    /// `contact_data`, `authinfo`, `create`, `renew`, `transfer`, `delete` or `restore`
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[arg(long = "kind", value_name = "KIND", value_delimiter = ',')]
    pub kinds: Vec<String>,
    /// Part of the bulk action with this number
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "large_number::optional")]
    #[schemars(with = "Option<LargeNumber>")]
    #[arg(long, value_name = "NUMBER")]
    pub bulk: Option<u64>,
}

impl SelectChanges {
    /// # Errors
    /// There is no such registrar or kind.
    pub fn resolve(&self, db: &impl Read) -> Result<ChangeSelection, ApiError> {
        let mut selection = ChangeSelection {
            user: self.user.clone(),
            token: self.token.clone(),
            since: self.since.map(|at| at.0),
            until: self.until.map(|at| at.0),
            bulk: self.bulk,
            ..ChangeSelection::default()
        };
        if let Some(handle) = &self.registrar {
            let missing = || Refusal::NotFound { about: CommandField::Object, object: handle.clone() };
            selection.registrar = Some(registrar::by_handle(db, handle)?.ok_or_else(missing)?.0);
        }
        for word in &self.kinds {
            let unknown = || {
                let known = ChangeType::ALL.map(ChangeType::as_str).join(", ");
                ApiError::bad_request(
                    "kinds",
                    format!("{word:?} is not a kind of change; use one of {known}"),
                )
            };
            selection.kinds.push(ChangeType::parse_any_case(word).ok_or_else(unknown)?);
        }
        Ok(selection)
    }
}
