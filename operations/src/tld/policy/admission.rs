//! Opens and closes a TLD. Both change only the key `registrars` of its policy.

use super::{PolicyFile, drafts::set_command};
use crate::{
    ApiError, Context, Mutation, api_error::ApiErrorKind, context::scan, operation::Prepared,
    tld::show::find_tld,
};
use clap::Args;
use registry::{
    Command, DomainName,
    tld::{self, AdmittedRegistrars, Policy, Tld},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, View};

/// Admits registrars to a closed TLD.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OpenTld {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Admit only these registrars [default: those that it admitted before it was closed, or else all]
    #[serde(default)]
    #[arg(long = "registrar", value_name = "CLID", value_delimiter = ',')]
    pub registrars: Vec<String>,
    /// Kept in the journal
    #[serde(default)]
    #[arg(long, default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for OpenTld {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        scan(context.view().await?, move |view| {
            let (name, tld) = find_tld(view, &self.name)?;
            let is_open = !tld.policy.admits_nobody();
            let registrars = if !self.registrars.is_empty() {
                AdmittedRegistrars::These(self.registrars.into_iter().map(Into::into).collect())
            } else if is_open {
                tld.policy.registrars.clone()
            } else {
                tld::formerly_admitted(view, &name, &tld)?.unwrap_or(AdmittedRegistrars::All)
            };
            if is_open && registrars != tld.policy.registrars {
                let message = format!("{name} is already open; to admit other registrars, change its policy");
                return Err(ApiError::new(ApiErrorKind::Refused, "nothing_to_do", message));
            }
            Ok(Prepared::with_optional_reason(admit(view, &name, &tld, registrars), self.reason))
        })
        .await
    }
}

/// Stops all registrations and transfers in a TLD. `tld/open` admits the same registrars again.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CloseTld {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub name: String,
    /// Kept in the journal
    #[serde(default)]
    #[arg(long, default_value = "", hide_default_value = true)]
    pub reason: String,
}

impl Mutation for CloseTld {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let (name, tld) = find_tld(&view, &self.name)?;
        Ok(Prepared::with_optional_reason(admit(&view, &name, &tld, AdmittedRegistrars::NOBODY), self.reason))
    }
}

fn admit(view: &View, name: &DomainName, tld: &Tld, registrars: AdmittedRegistrars) -> Command {
    let policy = Policy { registrars, ..tld.policy.clone() };
    Command::PolicySet(set_command(name, tld, policy, view.header().index))
}

/// Whom a policy file admits. `old` is `None` for a new TLD.
///
/// A file without the key `registrars` opens a TLD only by giving it its first prices, and only if it was never open.
pub(super) fn admitted_by_file(
    view: &View,
    name: &DomainName,
    old: Option<&Tld>,
    file: &PolicyFile,
) -> Result<AdmittedRegistrars, StorageError> {
    if file.has("registrars") {
        return Ok(file.policy.registrars.clone());
    }
    if let Some(old) = old
        && (!old.policy.admits_nobody()
            || old.policy.is_priced()
            || tld::formerly_admitted(view, name, old)?.is_some())
    {
        return Ok(old.policy.registrars.clone());
    }
    Ok(if file.policy.is_priced() { AdmittedRegistrars::All } else { AdmittedRegistrars::NOBODY })
}

/// Says that a TLD is closed, if its file doesn't.
pub(super) fn closed_notice(name: &DomainName, file: &PolicyFile) -> Option<String> {
    let is_unstated = file.policy.admits_nobody() && !file.has("registrars");
    is_unstated.then(|| format!("The TLD stays closed until you run `namingo-admin tld open {name}`."))
}
