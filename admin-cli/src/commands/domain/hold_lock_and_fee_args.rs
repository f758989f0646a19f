//! The `domain` commands whose arguments differ from their request: presets of `update`, and those with a fee waiver.

use super::with_lifecycle;
use crate::output::{
    columns::KeyValues,
    output_and_error::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use operations::{DomainChanged, UpdateDomain};

/// The three statuses of a lock.
pub fn lock_statuses() -> Vec<String> {
    ["serverUpdateProhibited", "serverDeleteProhibited", "serverTransferProhibited"].map(str::to_owned).into()
}

/// The status that takes a domain out of the zone.
pub fn hold_statuses() -> Vec<String> {
    vec!["serverHold".to_owned()]
}

/// The reason for a command that has a price.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub struct ChargeArgs {
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    /// Waive the fee, for this reason. A large waiver needs four-eyes approval
    #[arg(long, alias = "free", value_name = "REASON")]
    waive_fee: Option<String>,
}

impl ChargeArgs {
    /// Whether the fee is waived, and the reason.
    pub fn into_parts(self) -> (bool, String) {
        (self.waive_fee.is_some(), self.waive_fee.or(self.reason).unwrap_or_default())
    }
}

#[derive(Debug, Args)]
pub struct DomainArgs {
    /// The domain
    name: String,
    /// The reason, kept in the journal and sent to the registrar. For a dispute, begin with "URS NUMBER" or "UDRP
    /// NUMBER"
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

impl DomainArgs {
    pub async fn add(self, client: &Client, add: Vec<String>, what: &str) -> Result<CommandOutput, CliError> {
        let request = UpdateDomain { name: self.name, add, reason: self.reason, ..UpdateDomain::default() };
        render_change(&request.name, what, &client.call(&request).await?)
    }

    pub async fn remove(
        self,
        client: &Client,
        remove: Vec<String>,
        what: &str,
    ) -> Result<CommandOutput, CliError> {
        let request =
            UpdateDomain { name: self.name, remove, reason: self.reason, ..UpdateDomain::default() };
        let changed = client.call(&request).await?;
        let remaining = changed.domain.iter().flat_map(|domain| &domain.causes);
        let remaining =
            remaining.filter(|it| request.remove.contains(&it.status) && it.cause != "transfer_policy");
        let remaining: std::collections::BTreeSet<String> = remaining.map(super::render_cause).collect();
        if remaining.is_empty() {
            return render_change(&request.name, what, &changed);
        }
        let causes = Vec::from_iter(remaining).join(", ");
        render_change(
            &request.name,
            &format!("released by staff, but still restricted by: {causes}"),
            &changed,
        )
    }
}

/// Reports what was done, and the domain's present state.
pub fn render_change(name: &str, what: &str, changed: &DomainChanged) -> Result<CommandOutput, CliError> {
    let head = format!("{} is {what} (svTRID {})", registry::view::both_forms(name), changed.svtrid);
    let Some(domain) = &changed.domain else {
        return CommandOutput::new(changed, format!("{head}\nThe name is free."));
    };
    CommandOutput::new(changed, format!("{head}\n{}", with_lifecycle(KeyValues::default(), domain).text()))
}
