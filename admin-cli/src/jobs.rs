//! `namingo-admin jobs …`

use crate::{
    answer::{Answer, Stop},
    columns::columns,
    target::Target,
};
use admin::wire::{Instant, JobView, JobsDiscard, JobsQuery, JobsResume, JobsStatus};
use clap::Subcommand;
use cluster::hint;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show the background jobs of all nodes, and whether zones, mail and backups are on hold after a restore.
    #[command(after_long_help = "Example:\n  namingo-admin jobs status")]
    Status,
    /// Resume publishing zones, sending mail and making backups. Run this only on the live registry.
    #[command(after_long_help = "Example:\n  namingo-admin jobs resume")]
    Resume,
    /// Drop the waiting changes: zones stay as last published until you thaw them.
    #[command(after_long_help = "Example:\n  namingo-admin jobs discard")]
    Discard,
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::Status => {
                let status = client.call(&JobsQuery {}).await?;
                let text = match status.held_since {
                    Some(since) => format!(
                        "held since the restore ({since}): nothing goes out to the world. `namingo-admin jobs resume` \
                         releases it"
                    ),
                    None => "nothing is held".to_owned(),
                };
                Answer::new(&status, hint::complete(&(text + &job_table(&status))))
            }
            Command::Discard => {
                let done = client.call(&JobsDiscard {}).await?;
                let text = match done.frozen.as_slice() {
                    [] => "nothing waited; from now on everything goes out".to_owned(),
                    frozen => {
                        let thaw = |zone| format!("\n  namingo-admin zone thaw {}", hint::quote(zone));
                        let commands: String = frozen.iter().map(thaw).collect();
                        let zones = frozen.join(", ");
                        format!("frozen as published last: {zones}. To publish changes again:{commands}")
                    }
                };
                Answer::new(&done, hint::complete(&text))
            }
            Command::Resume => {
                let done = client.call(&JobsResume {}).await?;
                Answer::new(&done, format!("released (svTRID {})", done.svtrid))
            }
        }
    }
}

/// Jobs that need attention come first.
fn job_table(status: &JobsStatus) -> String {
    let time = |at: &Option<Instant>| at.as_ref().map_or_else(|| "never".to_owned(), ToString::to_string);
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
