//! `namingo-admin data …`

use crate::{
    output::{
        self, Progress,
        columns::columns,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Subcommand};
use config::command_hint;
use operations::integrity::{CheckData, DataFinding, DataStatus, RepairData, ShowDataStatus};
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug, Subcommand)]
pub enum DataCommand {
    /// Test every link, index, counter and deadline against the rows.
    ///
    /// The node reads its whole state at a limited rate, while it serves. It goes on if you interrupt this command. The
    /// exit status is 1 if there are findings.
    #[command(after_long_help = "Example:\n  namingo-admin data check")]
    Check,
    /// Show the last check of this node, or how far the present one is.
    #[command(after_long_help = "Example:\n  namingo-admin data status")]
    Status,
    /// Rebuild what is derived, remove links to nothing, correct the digest, and run postponed tasks.
    ///
    /// Without --plan, the command checks the data and only shows what it would do. It never guesses a registrant or an
    /// amount. It needs a second user's approval where there is one.
    #[command(after_long_help = "Examples:\n  namingo-admin data repair\n  \
        namingo-admin data repair --plan 5d41402abc4b --reason \"ticket 4711\"")]
    Repair(RepairArgs),
}

#[derive(Args, Debug)]
pub struct RepairArgs {
    /// Carry out this plan, and check again
    #[arg(long, value_name = "ID", requires = "reason")]
    plan: Option<String>,
    /// The reason, for the journal and for the sponsors of domains that change
    #[arg(long, value_name = "TEXT", requires = "plan")]
    reason: Option<String>,
}

impl DataCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            DataCommand::Check => verdict(&check(target).await?),
            DataCommand::Status => {
                let status = target.client()?.call(&ShowDataStatus {}).await?;
                CommandOutput::new(&status, render(&status))
            }
            DataCommand::Repair(RepairArgs { plan: Some(plan), reason: Some(reason) }) => {
                let done = target.client()?.call(&RepairData { plan, reason }).await?;
                output::interim(&format!(
                    "the repair was accepted (svTRID {}); checking again\n",
                    done.svtrid
                ));
                wait(target).await?;
                verdict(&check(target).await?)
            }
            DataCommand::Repair(_) => {
                let status = check(target).await?;
                CommandOutput::new(&status, render(&status))
            }
        }
    }
}

async fn check(target: &TargetNode) -> Result<DataStatus, CliError> {
    // A check changes nothing, so a dry run of `data repair` can start one, too.
    target.client()?.with_dry_run(false).call(&CheckData {}).await?;
    let status = wait(target).await?;
    if status.failed || status.last.is_none() {
        let message =
            "the check has failed, or the node has restarted; `namingo-admin jobs status` has any error";
        return Err(CliError::Failed(command_hint::complete(message)));
    }
    Ok(status)
}

/// Waits until neither a check nor a repair is under way.
async fn wait(target: &TargetNode) -> Result<DataStatus, CliError> {
    let client = target.client()?;
    let mut progress = Progress::default();
    loop {
        let status = client.call(&ShowDataStatus {}).await?;
        let Some(line) = activity(&status) else { return Ok(status) };
        progress.show(&line);
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn activity(status: &DataStatus) -> Option<String> {
    let checking = status.running.as_ref().map(|it| format!("{} rows read, checking {}", it.rows, it.table));
    checking.or_else(|| status.repairing.as_ref().map(|check| format!("repairing: {check}")))
}

fn verdict(status: &DataStatus) -> Result<CommandOutput, CliError> {
    let is_sound = status.last.is_some_and(|last| last.findings() == 0);
    Ok(CommandOutput::new(status, render(status))?.with_success(is_sound))
}

fn render(status: &DataStatus) -> String {
    if let Some(line) = activity(status) {
        return line;
    }
    let Some(last) = status.last else {
        return command_hint::complete(
            "this node has no result since its start; run `namingo-admin data check`",
        );
    };

    let mut text = format!(
        "{}: node {} read {} rows in {:.1} s, from log entry {} on\n",
        last.ended,
        last.node,
        last.rows,
        Duration::from_millis(last.took_ms).as_secs_f64(),
        last.index
    );
    if last.findings() == 0 {
        return text + "no findings\n";
    }

    text += &table(status, true, last.repairable, "THE REPAIR");
    text += &table(status, false, last.reported, "WHAT TO DO");
    if let Some(plan) = &status.plan {
        let command = format!("namingo-admin data repair --plan {plan} --reason TEXT");
        text += &command_hint::complete(&format!("\nTo carry out this repair:\n  {command}\n"));
    }
    text
}

/// The findings that are repairable, or the others.
fn table(status: &DataStatus, is_repairable: bool, total: u64, remedy: &str) -> String {
    if total == 0 {
        return String::new();
    }
    let row = |it: &DataFinding| [it.check.clone(), it.row.clone(), it.problem.clone(), it.remedy.clone()];
    let rows: Vec<_> = status.findings.iter().filter(|it| it.repairable == is_repairable).map(row).collect();
    let kind = if is_repairable { "repairable" } else { "for a person to decide" };
    format!(
        "\n{kind}: {total}, of which {} are shown\n{}",
        rows.len(),
        columns(["CHECK", "ROW", "PROBLEM", remedy], &rows)
    )
}
