//! The `domain` commands whose arguments differ from their request: presets of `update`, and those with a fee waiver.

use super::with_lifecycle;
use crate::output::{
    columns::KeyValues,
    result::{CliError, CommandOutput},
};
use admin::{CallError, Client};
use clap::Args;
use operations::{DomainChanged, StatusPreset, UpdateDomain};
use registry::restriction::CauseKind;

/// Whether the node is of a release without measures. It has changed nothing, and takes the plain list of statuses.
pub fn is_measure_unknown(error: &CallError) -> bool {
    matches!(error, CallError::Failed(error) if error.message.contains("unknown field `measure`"))
}

/// The reason for a command that has a price.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub struct ChargeArgs {
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    /// Waive the fee, for this reason. A waiver needs four-eyes approval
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
    pub fn impose(self, preset: StatusPreset) -> UpdateDomain {
        UpdateDomain { add: preset.statuses(), ..self.request(preset) }
    }

    pub fn lift(self, preset: StatusPreset) -> UpdateDomain {
        UpdateDomain { remove: preset.statuses(), ..self.request(preset) }
    }

    fn request(self, preset: StatusPreset) -> UpdateDomain {
        UpdateDomain {
            name: self.name,
            reason: self.reason,
            measure: Some(preset),
            ..UpdateDomain::default()
        }
    }
}

/// Sends an update, and names the causes that keep a status which it removed.
pub async fn update(client: &Client, request: UpdateDomain, what: &str) -> Result<CommandOutput, CliError> {
    let changed = match client.call(&request).await {
        Err(error) if is_measure_unknown(&error) => {
            client.call(&UpdateDomain { measure: None, ..request.clone() }).await?
        }
        result => result?,
    };

    let remaining = changed.domain.iter().flat_map(|domain| &domain.causes);
    let remaining = remaining.filter(|it| {
        request.remove.contains(&it.status.to_string()) && it.cause != CauseKind::TransferPolicy
    });
    let remaining: std::collections::BTreeSet<String> = remaining.map(super::render_cause).collect();
    if remaining.is_empty() {
        return render_change(&request.name, what, &changed);
    }
    let done = if request.measure.is_some() { "released by staff" } else { what };
    let causes = Vec::from_iter(remaining).join(", ");
    render_change(&request.name, &format!("{done}, but still restricted by: {causes}"), &changed)
}

/// Reports what was done, and the domain's present state.
pub fn render_change(name: &str, what: &str, changed: &DomainChanged) -> Result<CommandOutput, CliError> {
    let head = format!("{} is {what} (svTRID {})", registry::view::both_forms(name), changed.svtrid);
    let Some(domain) = &changed.domain else {
        let dns = changed.purged.as_ref().map(|state| format!(" It is {}.", state.describe_dns()));
        return CommandOutput::new(changed, format!("{head}\nThe name is free.{}", dns.unwrap_or_default()));
    };
    CommandOutput::new(changed, format!("{head}\n{}", with_lifecycle(KeyValues::default(), domain).text()))
}
