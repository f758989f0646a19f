//! Sends `domain update` and its presets, such as `hold` and `lock`.

use super::change_report::render_change;
use crate::output::result::{CliError, CommandOutput};
use admin::{CallError, Client};
use clap::Args;
use config::command_hint::quote;
use operations::domain::{StatusPreset, UpdateDomain};
use registry::restriction::{Cause, CauseKind, StaffMeasure};

/// If other measures of staff keep a status, adds the commands that lift them. `noun` is `domain` or `contact`.
pub fn with_lifting_commands(mut error: CallError, noun: &str, name: &str) -> CallError {
    if let CallError::Failed(failure) = &mut error
        && failure.reason == "status_held"
    {
        for measure in StaffMeasure::ALL {
            let (verb, option) = match measure {
                StaffMeasure::Update => ("update", " --remove STATUS"),
                StaffMeasure::Lock => ("unlock", ""),
                StaffMeasure::Hold => ("unhold", ""),
            };
            // The journal stores the text of a cause, so it never changes.
            let cause = Cause::Measure(measure).to_string();
            if failure.message.contains(&cause) {
                let command = format!("{noun} {verb} {}{option} --reason TEXT", quote(name));
                failure.message += &format!(". To end the {cause}, run `namingo-admin {command}`");
            }
        }
    }
    error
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
    let changed =
        client.call(&request).await.map_err(|error| with_lifting_commands(error, "domain", &request.name))?;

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
