//! `namingo-admin restore-hold …`

use crate::{
    output::output_and_error::{CliError, CommandOutput},
    target_node::TargetNode,
};
use clap::Subcommand;
use config::command_hint;
use operations::{DiscardHeldEffects, JobsStatus, ResumeJobs, ShowJobs};

#[derive(Debug, Subcommand)]
pub enum RestoreHoldCommand {
    /// Show whether zones, mail and backups are on hold.
    #[command(after_long_help = "Example:\n  namingo-admin restore-hold status")]
    Status,
    /// Resume publishing zones, sending mail and making backups. Run this only on the live registry.
    #[command(after_long_help = "Example:\n  namingo-admin restore-hold resume")]
    Resume,
    /// Drop the waiting changes: zones stay as last published until you unfreeze them.
    #[command(after_long_help = "Example:\n  namingo-admin restore-hold discard")]
    Discard,
}

impl RestoreHoldCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            RestoreHoldCommand::Status => {
                let status = client.call(&ShowJobs {}).await?;
                CommandOutput::new(&status, render(&status))
            }
            RestoreHoldCommand::Discard => {
                let done = client.call(&DiscardHeldEffects {}).await?;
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
            RestoreHoldCommand::Resume => {
                let done = client.call(&ResumeJobs {}).await?;
                CommandOutput::new(&done, format!("released (svTRID {})", done.svtrid))
            }
        }
    }
}

pub fn render(status: &JobsStatus) -> String {
    match status.held_since {
        Some(since) => command_hint::complete(&format!(
            "held since the restore ({since}): no zone is published, no mail is sent and no backup is made. \
             `namingo-admin restore-hold resume` releases them"
        )),
        None => "nothing is held".to_owned(),
    }
}
