//! `namingo-admin doctor …`

mod bundle;

use crate::{
    output::{
        self,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Subcommand};
use config::command_hint;
use operations::doctor::{
    AcceptFinding, DoctorCheck, DoctorFinding, DoctorReport, FindingStatus, ReopenFinding, RunDoctor,
};
use std::{collections::BTreeSet, fmt::Write, path::PathBuf};

#[derive(Debug, Args)]
#[command(after_long_help = "Examples:\n  namingo-admin doctor\n  namingo-admin doctor --bundle report.tar")]
pub struct DoctorArgs {
    /// Write a tar archive for a bug report instead. It has no secrets and no personal data
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
    #[command(subcommand)]
    command: Option<DoctorCommand>,
}

#[derive(Debug, Subcommand)]
enum DoctorCommand {
    /// Accept a finding until it changes. It stays listed, but raises no alert.
    #[command(
        after_long_help = "Example:\n  namingo-admin doctor accept escrow:example --reason \"no contract asks for it\""
    )]
    Accept(AcceptFinding),
    /// End the acceptance of a finding.
    #[command(after_long_help = "Example:\n  namingo-admin doctor reopen escrow:example")]
    Reopen(ReopenFinding),
}

impl DoctorArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        if self.command.is_none() && output::is_interactive() {
            output::note("Checking. If servers don't respond, this can take half a minute.");
        }

        match (self.command, self.bundle) {
            (None, None) => {
                let report = client.call(&RunDoctor {}).await?;
                Ok(CommandOutput::new(&report, render(&report))?
                    .with_success(report.status() != FindingStatus::Failure))
            }
            (None, Some(path)) => Box::pin(bundle::write(&client, &target.cluster_file(None), &path)).await,
            (Some(_), Some(_)) => Err(CliError::Usage("--bundle can't be used with a subcommand".into())),
            (Some(DoctorCommand::Accept(request)), None) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("{} is accepted until it changes", request.id),
            ),
            (Some(DoctorCommand::Reopen(request)), None) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("{} is open again", request.id),
            ),
        }
    }
}

/// Of the findings that every demonstration has, only each check's first failure is shown.
fn shown_findings(report: &DoctorReport) -> Vec<&DoctorFinding> {
    let mut failed_checks = BTreeSet::new();
    let mut shown = Vec::new();
    for finding in &report.findings {
        if !finding.is_expected()
            || (finding.status == FindingStatus::Failure && failed_checks.insert(&finding.check))
        {
            shown.push(finding);
        }
    }
    shown
}

fn render(report: &DoctorReport) -> String {
    let shown = shown_findings(report);
    let mut text = String::new();
    for group in shown.chunk_by(|one, next| one.group == next.group) {
        let _ = writeln!(text, "{}", group[0].group.to_uppercase());
        text.extend(group.iter().copied().map(render_finding));
        text.push('\n');
    }
    if shown.len() < report.findings.len() {
        text += "This is a demonstration, so it is not set up for production. Only a few of the findings about that are shown.\n\
                 To see them all, add --json, or open Checklist for production in the control panel.\n\n";
    }

    let count = |state: &str| shown.iter().filter(|finding| finding.state() == state).count();
    if count("ok") == report.findings.len() {
        return text + "All checks passed.";
    }
    let [failures, warnings, unknown, accepted] = ["failure", "warning", "unknown", "accepted"].map(count);
    let _ = writeln!(
        text,
        "Failures: {failures}. Warnings: {warnings}. Unknown: {unknown}. Accepted: {accepted}."
    );
    if report.status() != FindingStatus::Ok {
        text +=
            &command_hint::complete("If a finding is intended: namingo-admin doctor accept ID --reason TEXT");
    }
    text
}

fn render_finding(finding: &DoctorFinding) -> String {
    if finding.status == FindingStatus::Ok {
        let width = DoctorCheck::ALL.iter().map(|check| check.as_str().len()).max().unwrap_or_default();
        return format!("  ok        {:width$} {}\n", finding.id, finding.message);
    }

    let mut lines = vec![finding.message.clone()];
    if let Some(accepted) = &finding.accepted {
        lines.push(format!("Accepted by {} at {}: {}", accepted.by, accepted.at, accepted.reason));
    } else {
        lines.extend(finding.step.as_deref().map(command_hint::complete));
        lines.extend(
            finding.command.as_ref().map(|command| command_hint::complete(&format!("Run: {command}"))),
        );
    }

    let state = if finding.is_open() { finding.state().to_uppercase() } else { finding.state().to_owned() };
    let mut text = format!("  {state:10}{}\n", finding.id);
    text.extend(lines.iter().map(|line| format!("            {}\n", output::one_line(line))));
    text
}
