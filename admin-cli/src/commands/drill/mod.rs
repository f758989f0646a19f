//! `namingo-admin drill …`

mod follow;
mod html_report;
mod summary;

use crate::{
    input,
    output::{
        self,
        columns::columns,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Args;
use operations::cluster::{DrillKind, DrillReport, ShowDrill, StartDrill};
use registry::cluster::drill_results::DrillVerdict;
use std::{
    fmt::Write,
    io::{self, IsTerminal},
    path::PathBuf,
};

/// Run a failover drill: cause a fault, and check what registrars and the public would notice.
///
/// The node you ask observes. It writes throughout, without changing any object, and queries the WHOIS, RDAP and DAS
/// of every node. The drill fails if a write fails or is lost, or if a running node leaves a query unanswered. It is
/// "not run" if it can't be completed, or if a slow machine explains what it found. Both end with the reason, and
/// with exit status 1.
///
/// Needs `settings set --drills true`. One drill runs at a time. Each fault ends by itself, even if this command is
/// interrupted. Then `drill status` has the result, on any voter or standby.
#[derive(Debug, Args)]
#[command(after_long_help = "Examples:\n  \
    namingo-admin drill kill-leader --html drill.html\n  \
    namingo-admin drill status\n\n\
    Drills:\n  \
    kill-leader      the leader's process ends at once, and starts again after five seconds\n  \
    lose-majority    most voters are disconnected for five seconds; all writes wait, and queries go on\n  \
    cut-off-edge     an edge is disconnected for five seconds, answers from its copy, and catches up\n  \
    partition        the leader and the other nodes can't reach each other for five seconds\n  \
    full-disk        the leader's disk takes nothing for five seconds\n  \
    slow-disk        each sync takes 200 ms longer on all voters, and the leader hands over\n  \
    stuck-link       the leader's messages above 1,400 bytes vanish, until another node leads\n  \
    damaged-disk     a byte changes in a follower's state file, and it fetches the state from a peer\n  \
    clock-jump       the leader's clock is an hour ahead for five seconds\n  \
    rolling-restart  every node but the one that is asked is stopped and started, one after the other\n  \
    restore          the newest backup is restored beside the registry, and its digest compared")]
pub struct DrillArgs {
    /// kill-leader, lose-majority, cut-off-edge, partition, full-disk, slow-disk, stuck-link, damaged-disk, clock-jump,
    /// rolling-restart or restore; status shows the last drill
    #[arg(value_name = "DRILL")]
    what: String,
    /// Also write the result as an HTML page with a chart
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// Start lose-majority without asking
    #[arg(long)]
    yes: bool,
}

impl DrillArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        let mut report = if self.what == "status" {
            client.call(&ShowDrill::default()).await?
        } else {
            let kind = self.what.parse::<DrillKind>().map_err(|e| CliError::Usage(e.to_string()))?;
            if kind == DrillKind::LoseMajority && !self.yes {
                confirm_write_pause()?;
            }

            let started = client.call(&StartDrill { kind }).await?;
            if output::is_interactive() {
                output::aside("The drill is running. The cluster page of the control panel shows it live.");
            }
            follow::until_ended(started, async |request| client.call(&request).await).await?
        };

        if let Some(file) = &self.html {
            let written = durable::write(file, html_report::drill_report_html(&report));
            written.map_err(|e| CliError::Failed(format!("{}: {e}", file.display())))?;
        }

        let passed = report.passed;
        let text = render(&report);
        // the write rate is only for the chart; programs use the milestones
        report.pace.clear();
        Ok(CommandOutput::new(&report, text)?.with_success(passed))
    }
}

fn confirm_write_pause() -> Result<(), CliError> {
    const EFFECT: &str = "lose-majority stops all writes and EPP logins for five to ten seconds";
    if !io::stdin().is_terminal() {
        return Err(CliError::Usage(format!("{EFFECT}; add --yes to start it")));
    }

    output::prompt(&format!("{EFFECT}. Start it? [y/N] "));
    let answer = input::read_line()?.unwrap_or_default();
    match answer.trim().to_lowercase().as_str() {
        "y" | "yes" => Ok(()),
        _ => Err(CliError::Failed("the drill was not started".into())),
    }
}

fn render(report: &DrillReport) -> String {
    let verdict = match report.to_record().verdict() {
        None => "still running",
        Some(DrillVerdict::Passed) => "passed",
        Some(DrillVerdict::NotRun) => "not run",
        Some(DrillVerdict::Failed) => "FAILED",
    };
    let mut text = format!("drill {}, watched by node {}: {verdict}\n\n", report.kind, report.watched_by);

    let rows: Vec<[String; 2]> =
        report.moments.iter().map(|step| [summary::time_of(step, report), step.what.clone()]).collect();
    text.push_str(&columns(["AFTER", "WHAT"], &rows));

    text.push('\n');
    for finding in summary::findings(report) {
        let _ = writeln!(text, "{finding}");
    }
    let _ = writeln!(
        text,
        "longest time without a write: {} ms; writes: {}, failed: {}",
        report.write_gap_ms, report.writes, report.failed_writes
    );

    if !report.nodes.is_empty() {
        let rows: Vec<_> = report.nodes.iter().map(summary::node_row).collect();
        let _ = writeln!(text, "\n{}\n{}", columns(summary::NODE_COLUMNS, &rows), summary::METHOD);
    }
    for problem in &report.problems {
        let _ = writeln!(text, "\n{problem}");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use operations::cluster::Milestone;

    #[test]
    fn a_step_that_is_missing_is_still_to_come_or_has_its_reason_at_the_end() {
        let moments = vec![Milestone { what: "the fault begins".into(), at_ms: None }];
        let mut report = DrillReport {
            watched_by: 3,
            running: true,
            moments,
            affected_nodes: vec![2],
            ..DrillReport::default()
        };
        let text = render(&report);
        assert!(text.contains("still running") && text.contains("not yet"), "{text}");

        report.abandon();
        let text = render(&report);
        assert!(
            text.contains("node 3: not run\n") && text.contains("the fault may have been at: node 2"),
            "{text}"
        );
        let reason = text.lines().last().unwrap();
        assert!(reason.starts_with("The step \"the fault begins\" was not reached: node 3"), "{text}");
    }
}
