//! `namingo-admin jobs …`: background jobs.

use crate::{
    commands::backup::restore_hold,
    output::{
        columns::columns,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use operations::{
    cluster::{JobView, JobsStatus, ShowJobs},
    values::DateTime,
};

#[derive(Debug, Subcommand)]
pub enum JobsCommand {
    /// Show the background jobs of all nodes with their last errors, and whether there is a restore hold.
    #[command(after_long_help = "Example:\n  namingo-admin jobs status")]
    Status,
}

impl JobsCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            JobsCommand::Status => {
                let status = target.client()?.call(&ShowJobs {}).await?;
                CommandOutput::new(&status, restore_hold::render(&status) + &render_jobs(&status))
            }
        }
    }
}

/// Jobs that need attention come first.
fn render_jobs(status: &JobsStatus) -> String {
    let time = |at: &Option<DateTime>| at.as_ref().map_or_else(|| "never".to_owned(), ToString::to_string);
    let row = |job: &JobView| {
        let error = job.last_error.as_ref().map(|error| format!("{}: {error}", time(&job.last_error_at)));
        let node = job.node.to_string();
        let state = job.state().to_owned();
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
        text += &format!("node {node} did not report its jobs\n");
    }
    text
}
