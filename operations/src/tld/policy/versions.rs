//! Exports a TLD's policy, lists its earlier versions, and compares two of them.

use super::{PolicyChange, diff, file, idn_tables, label_list_csv, label_list_diff};
use crate::{
    ApiError, Context, Query, api_error::ApiErrorKind, context::scan, tld::show::find_tld, values::DateTime,
};
use clap::Args;
use registry::{
    Timestamp,
    audit::history::Author,
    engine::record_with_history::change_chain,
    tld::{self, Policy, Tld},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, View};

/// How many versions are listed.
pub const POLICY_VERSIONS_MAX: usize = 1000;

/// Exports a TLD's policy as a TOML file.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExportPolicy {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Export the policy in force at this time: a date, or an instant as 2027-11-24T12:00:00Z [default: now]
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub at: Option<DateTime>,
    /// Whether to include its lists of premium and reserved names, and its IDN tables.
    #[serde(default)]
    #[arg(skip)]
    pub lists: bool,
}

impl Query for ExportPolicy {
    async fn run(self, context: &Context) -> Result<PolicyText, ApiError> {
        scan(context.view().await?, move |view| {
            let (name, now) = find_tld(view, &self.name)?;
            let entries = self.lists.then(|| tld::lists(view, now.id, self.at.map(|at| at.0))).transpose()?;
            let mut lists = label_list_csv::write(name.as_str(), &entries.unwrap_or_default())
                .map_err(|error| ApiError::new(ApiErrorKind::Internal, "internal", error.to_string()))?;
            let (when, zone) = match self.at {
                Some(at) => {
                    let policy = policy_at(view, name.as_str(), at)?;
                    (format!("as it was on {at}"), Tld { policy, ..now })
                }
                None => ("as it is".to_owned(), now),
            };
            let file = file::write(name.as_str(), &when, &zone, lists.keys());
            if self.lists {
                lists.append(&mut idn_tables::sources(view, &zone.policy)?);
            }
            Ok(PolicyText { file, lists })
        })
        .await
    }
}

/// Lists the versions of a TLD's policy, newest first.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListPolicyVersions {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
}

impl Query for ListPolicyVersions {
    async fn run(self, context: &Context) -> Result<Vec<PolicyVersion>, ApiError> {
        scan(context.view().await?, move |view| {
            let (name, now) = find_tld(view, &self.name)?;
            let zone = now.id;

            // One extra version is read, to compare the oldest listed one with.
            let all = change_chain::versions::<Tld>(view, name.as_str(), Some(now), POLICY_VERSIONS_MAX + 1)?;
            let policy = |n: usize| all.get(n).and_then(|version| version.values.as_ref()?.policy.as_ref());

            let mut views = Vec::new();
            for (n, version) in all.iter().enumerate().take(POLICY_VERSIONS_MAX) {
                let keys = match (policy(n + 1), policy(n)) {
                    (Some(old), Some(new)) => {
                        let mut keys = changed_keys(old, new);
                        if tld::has_changed_lists(view, zone, version.row.at, version.key.0)? {
                            keys.push("lists".to_owned());
                        }
                        keys
                    }
                    _ => Vec::new(),
                };

                let by = Author::new(view, &version.row.by)?.to_string();
                let reason = version.row.by.reason().to_owned();
                let approver = version.row.approver.as_ref().map(|by| Author::new(view, by)).transpose()?;
                views.push(PolicyVersion {
                    from: DateTime(version.row.at),
                    by,
                    approver: approver.map(|by| by.to_string()),
                    reason,
                    svtrid: version.row.svtrid.to_string(),
                    keys,
                });
            }

            Ok(views)
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PolicyVersion {
    pub from: DateTime,
    pub by: String,
    /// The second user, if one had to approve it.
    pub approver: Option<String>,
    pub reason: String,
    pub svtrid: String,
    /// The keys that differ from the version before, and `lists` if those changed with it.
    pub keys: Vec<String>,
}

/// Compares the policies that a TLD had at two times.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DiffPolicy {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// The earlier date, or an instant as 2027-11-24T12:00:00Z
    pub from: DateTime,
    /// The later one [default: now]
    #[serde(default)]
    pub to: Option<DateTime>,
}

impl Query for DiffPolicy {
    async fn run(self, context: &Context) -> Result<Vec<PolicyChange>, ApiError> {
        scan(context.view().await?, move |view| {
            let old = policy_at(view, &self.name, self.from)?;
            let to = self.to.unwrap_or(DateTime(Timestamp(view.header().state_time)));
            let new = policy_at(view, &self.name, to)?;
            let zone = find_tld(view, &self.name)?.1.id;
            let [was, is] = [self.from, to].map(|at| tld::lists(view, zone, Some(at.0)));
            Ok([diff::between(view, &old, &new, to.0)?, label_list_diff::between(&was?, &is?)].concat())
        })
        .await
    }
}

/// The text of a policy file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PolicyText {
    pub file: String,
    /// The lists that belong to it, by the names that the file uses.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub lists: BTreeMap<String, String>,
}

fn changed_keys(old: &Policy, new: &Policy) -> Vec<String> {
    let pairs = old.pairs().into_iter().zip(new.pairs());
    pairs.filter(|((_, old), (_, new))| old != new).map(|((key, _), _)| key.to_owned()).collect()
}

/// The policy that a TLD had at an instant.
pub(crate) fn policy_at(view: &View, zone: &str, at: DateTime) -> Result<Policy, ApiError> {
    let (name, now) = find_tld(view, zone)?;
    let then = change_chain::values_at(view, name.as_str(), Some(now), at.0)?;
    then.and_then(|was| was.policy).ok_or_else(|| {
        ApiError::new(ApiErrorKind::Refused, ApiError::NOT_FOUND, format!("there was no TLD {name} on {at}"))
    })
}
