//! `namingo-admin jobs …`

use crate::{
    output::{
        columns::columns,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::wire::{DateTime, DiscardHeldEffects, JobView, JobsStatus, ResumeJobs, ShowJobs};
use clap::Subcommand;
use cluster::command_hint;

#[derive(Debug, Subcommand)]
pub enum RestoreHoldCommand {
    /// Show the background jobs of all nodes, and whether zones, mail and backups are on hold after a restore.
    #[command(after_long_help = "Example:\n  namingo-admin jobs status")]
    Status,
    /// Resume publishing zones, sending mail and making backups. Run this only on the live registry.
    #[command(after_long_help = "Example:\n  namingo-admin jobs resume")]
    Resume,
    /// Drop the waiting changes: zones stay as last published until you unfreeze them.
    #[command(after_long_help = "Example:\n  namingo-admin jobs discard")]
    Discard,
}

impl RestoreHoldCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            RestoreHoldCommand::Status => {
                let status = client.call(&ShowJobs {}).await?;
                let text = match status.held_since {
                    Some(since) => format!(
                        "held since the restore ({since}): nothing goes out to the world. `namingo-admin jobs resume` \
                         releases it"
                    ),
                    None => "nothing is held".to_owned(),
                };
                CommandOutput::new(&status, command_hint::complete(&(text + &render_jobs(&status))))
            }
            RestoreHoldCommand::Discard => {
                let done = client.call(&DiscardHeldEffects {}).await?;
                let text = match done.frozen.as_slice() {
                    [] => "nothing waited; from now on everything goes out".to_owned(),
                    frozen => {
                        let unfreeze =
                            |zone| format!("\n  namingo-admin zone thaw {}", command_hint::quote(zone));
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

/// Jobs that need attention come first.
fn render_jobs(status: &JobsStatus) -> String {
    let time = |at: &Option<DateTime>| at.as_ref().map_or_else(|| "never".to_owned(), ToString::to_string);
    let row = |job: &JobView| {
        let error = job.last_error.as_ref().map(|error| format!("{}: {error}", time(&job.last_error_at)));
        let (node, state) = (job.node.to_string(), job.state().to_owned());
        [node, job.name.clone(), state, time(&job.last_success), error.unwrap_or_default()]
    };
    let mut jobs: Vec<&JobView> = status.jobs.iter().collect();
    jobs.sort_by_key(|job| (!job.overdue, job.consecutive_failures == 0));
    let rows: Vec<_> = jobs.into_iter().map(row).collect();
    let mut text = String::from("\n");
    if !rows.is_empty() {
        text += &format!("\n{}", columns(["NODE", "JOB", "STATE", "LAST SUCCESS", "LAST ERROR"], &rows));
    }
    for node in &status.unreachable_nodes {
        text += &format!("node {node} did not report its jobs: it is down or older, or you asked an edge\n");
    }
    text
}
