//! `namingo-admin drill …`

mod html_report;

use crate::{
    output::{
        columns::columns,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::CallError;
use clap::Args;
use operations::{DrillKind, DrillReport, ShowDrill, StartDrill};
use std::{fmt::Write, path::PathBuf, time::Duration};

/// How often to ask the node for progress.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Inject a fault, and measure how the cluster copes while domains are registered.
///
/// Needs drills = true in cluster.toml. The node you ask observes. The others inject the fault themselves and
/// end it, even if this command is interrupted. Then `drill status` has the result.
#[derive(Debug, Args)]
#[command(after_long_help = "Examples:\n  \
    namingo-admin drill kill-leader --html drill.html\n  \
    namingo-admin drill status\n\n\
    Drills:\n  \
    kill-leader      the leader's process ends at once, and starts again after five seconds\n  \
    partition        the leader and the other nodes can't reach each other for five seconds\n  \
    full-disk        the leader's disk takes nothing for five seconds\n  \
    slow-disk        each sync takes 200 ms longer on all voters, and the leader hands over\n  \
    stuck-link       the leader's messages above 1,400 bytes vanish, until another node leads\n  \
    damaged-disk     a byte changes in a follower's state file, and it fetches the state from a peer\n  \
    clock-jump       the leader's clock is an hour ahead for five seconds\n  \
    rolling-restart  every node but the one that is asked is stopped and started, one after the other\n  \
    restore          the newest backup is restored beside the registry, and its digest compared")]
pub struct DrillArgs {
    /// kill-leader, partition, full-disk, slow-disk, stuck-link, damaged-disk, clock-jump, rolling-restart or restore;
    /// status shows the last drill
    #[arg(value_name = "DRILL")]
    what: String,
    /// Also write the result as an HTML page with a chart
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
}

impl DrillArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        let mut report = if self.what == "status" {
            client.call(&ShowDrill {}).await?
        } else {
            let kind = self.what.parse::<DrillKind>().map_err(|e| CliError::Usage(e.to_string()))?;
            let mut report = client.call(&StartDrill { kind }).await?;
            while report.running {
                tokio::time::sleep(POLL_INTERVAL).await;
                report = match client.call(&ShowDrill {}).await {
                    Ok(report) => report,
                    // the observing node keeps running, and will respond again soon
                    Err(CallError::Unreachable { .. } | CallError::Broken { .. }) => continue,
                    Err(other) => return Err(other.into()),
                };
            }
            report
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

fn render(report: &DrillReport) -> String {
    let verdict = match (report.running, report.passed) {
        (true, _) => "still running",
        (false, true) => "passed",
        (false, false) => "FAILED",
    };
    let mut text = format!("drill {}, watched by node {}: {verdict}\n\n", report.kind, report.watched_by);

    let rows: Vec<[String; 2]> = report
        .moments
        .iter()
        .map(|milestone| {
            let at = milestone.at_ms.map(|ms| format!("{}.{:03} s", ms / 1000, ms % 1000));
            [at.unwrap_or_else(|| "never".to_owned()), milestone.what.clone()]
        })
        .collect();
    text.push_str(&columns(["AFTER", "WHAT"], &rows));

    let _ = writeln!(
        text,
        "\nlongest time without a write: {} ms; writes: {}, failed: {}",
        report.write_gap_ms, report.writes, report.failed_writes
    );
    for problem in &report.problems {
        let _ = writeln!(text, "{problem}");
    }
    text
}
