//! `namingo-admin restore-hold …`

use crate::{
    output::result::{CliError, CommandOutput},
    target_node::TargetNode,
};
use clap::Subcommand;
use config::command_hint;
use operations::{
    billing::RaiseInvoiceNumber,
    cluster::{DiscardHeldEffects, JobsStatus, ResumeJobs, ShowJobs},
};

#[derive(Debug, Subcommand)]
pub enum RestoreHoldCommand {
    /// Show whether zones, mail and backups are on hold, and the next invoice and credit note numbers.
    #[command(after_long_help = "Example:\n  namingo-admin restore-hold status")]
    Status,
    /// Skip the invoice or credit note numbers that the lost cluster has issued. This can't be undone.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin restore-hold raise-number 2027-000124\n  \
        namingo-admin restore-hold raise-number C2027-000005")]
    RaiseNumber(RaiseInvoiceNumber),
    /// Resume publishing zones, sending mail and making backups. Run this only on the live registry.
    #[command(after_long_help = "Example:\n  namingo-admin restore-hold resume")]
    Resume(ResumeJobs),
    /// Resume, but drop the waiting mail and webhooks. Zones stay as last published until you unfreeze them.
    #[command(after_long_help = "Example:\n  namingo-admin restore-hold discard")]
    Discard(DiscardHeldEffects),
}

impl RestoreHoldCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            RestoreHoldCommand::Status => {
                let status = client.call(&ShowJobs {}).await?;
                CommandOutput::new(&status, render(&status) + &render_numbers(&status))
            }
            RestoreHoldCommand::RaiseNumber(request) => {
                let done = client.call(&request).await?;
                CommandOutput::receipt(&done, &format!("the next number is {}", request.number))
            }
            RestoreHoldCommand::Discard(request) => {
                let done = client.call(&request).await?;
                let text = match done.frozen.as_slice() {
                    [] => "no changes were waiting; zones, mail and backups are resumed".to_owned(),
                    frozen => {
                        let unfreeze =
                            |zone| format!("\n  namingo-admin zone unfreeze {}", command_hint::quote(zone));
                        let commands: String = frozen.iter().map(unfreeze).collect();
                        let zones = frozen.join(", ");
                        format!("frozen as published last: {zones}. To publish changes again:{commands}")
                    }
                };
                CommandOutput::new(&done, command_hint::complete(&text))
            }
            RestoreHoldCommand::Resume(request) => {
                let done = client.call(&request).await?;
                CommandOutput::receipt(&done, "released")
            }
        }
    }
}

pub fn render(status: &JobsStatus) -> String {
    match status.held_since {
        Some(since) => command_hint::complete(&format!(
            "held since the restore ({since}): no zone is published, no mail is sent and no backup is made. \
             `namingo-admin restore-hold resume` releases them; never run that on a staging copy"
        )),
        None if status.is_from_edge => {
            "an edge knows only its own jobs, and not whether anything is held; ask a voter or a standby"
                .to_owned()
        }
        None => "nothing is held".to_owned(),
    }
}

fn render_numbers(status: &JobsStatus) -> String {
    let (Some(invoice), Some(credit_note)) = (&status.next_invoice, &status.next_credit_note) else {
        return String::new();
    };
    command_hint::complete(&format!(
        "\nThe next invoice is {invoice}, and the next credit note {credit_note}. If the lost cluster has issued them, \
         skip them first with `namingo-admin restore-hold raise-number NUMBER`"
    ))
}
