//! `namingo-admin cluster recover`

use crate::{
    commands::backup::{render_bootstrap, restore_loss::RestoreLossReport},
    output::{
        columns::{columns, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use backup::{RecoveryLoss, RecoveryOptions, RestoredCluster, TakenBack, UncertainCommand};
use clap::Args;
use config::{ClusterFile, command_hint::quote};
use serde::Serialize;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct RecoverArgs {
    /// The directory of a surviving voter or standby, for example data/cluster/node-1
    #[arg(long, value_name = "DIR")]
    from: PathBuf,
    /// The file of the new cluster: like cluster.toml, with another data_dir
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Don't repeat the revocations, holds and erasures that the backups have after this disk. Then the backups need
    /// not be readable
    #[arg(long)]
    no_repeat: bool,
    /// Give up the writes that the backups have after this disk
    #[arg(long)]
    force: bool,
    /// Execute the recovery. Without this, the command makes a dry run in a temporary directory, and shows what
    /// would be lost
    #[arg(long)]
    yes: bool,
}

/// What the disk says about the loss, as JSON.
#[derive(Serialize)]
struct LossReport<'a> {
    cluster_id: String,
    index: u64,
    time: String,
    uncertain: Vec<UncertainCommandReport>,
    warnings: &'a [String],
    /// What only the backups have.
    lost: Option<RestoreLossReport<'a>>,
}

#[derive(Serialize)]
struct UncertainCommandReport {
    index: u64,
    time: String,
    svtrid: String,
    verb: &'static str,
    object: String,
    registrar: Option<String>,
}

impl RecoverArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        target.note_other_config(&self.config);
        let RecoverArgs { from, config, no_repeat, force, yes } = self;
        // The recovery itself reports a mistake in the file.
        if let Ok(file) = ClusterFile::load(&config) {
            file.install_http_proxy();
        }

        let options = RecoveryOptions {
            dir: from.clone(),
            config: config.clone(),
            is_dry_run: !yes,
            skips_repetition: no_repeat,
            gives_up_writes: force,
        };
        let (loss, bootstrapped) = Box::pin(backup::recover(options)).await?;
        let text = render_loss(&loss) + &render_skipped(&bootstrapped);
        if yes {
            return render_bootstrap(&bootstrapped, &config, &text);
        }

        let report = loss_report(&loss, &bootstrapped);
        let archived = report.lost.as_ref().map(RestoreLossReport::text).unwrap_or_default();
        let no_repeat = if no_repeat { " --no-repeat" } else { "" };
        let from = quote(from);
        let config = quote(config);
        let command = format!("namingo-admin cluster recover --from {from} --config {config}{no_repeat}");
        let more = if bootstrapped.loss.as_ref().is_some_and(TakenBack::has_writes) {
            format!(
                "Nothing is changed yet. `backup restore` would keep those writes. To give them up:\n  {command} --force --yes"
            )
        } else {
            format!(
                "Nothing is changed yet. Compare other disks that are left. To recover from this one:\n  {command} --yes"
            )
        };
        CommandOutput::new(&report, text + &archived + &more)
    }
}

/// Says which backups were passed over, and which sections and members the new cluster does not get.
pub fn render_skipped(bootstrapped: &RestoredCluster) -> String {
    let line = |id| format!("[node.{id}] is left out, because the old cluster had removed node {id}.\n");
    let warnings = bootstrapped.warnings.iter().map(|warning| format!("WARNING: {warning}\n"));
    let unlisted = bootstrapped.unlisted.iter().map(|config::FormerMember { id, role, raft }| {
        let address = raft.as_ref().map_or_else(|| "address unknown".to_owned(), ToString::to_string);
        format!("The file lacks node {id} ({role}, {address}). It needs an invitation to the new cluster.\n")
    });
    warnings.chain(bootstrapped.cluster.skipped.iter().map(line)).chain(unlisted).collect()
}

/// The result of a restore with `--dry-run`.
pub fn render_dry_run(bootstrapped: &RestoredCluster) -> Result<CommandOutput, CliError> {
    let RestoredCluster { index, time, digest, cluster, warnings, .. } = bootstrapped;
    let lost = RestoreLossReport::new(bootstrapped, true);
    let loss = lost.as_ref().map(RestoreLossReport::text).unwrap_or_default();
    let json = serde_json::json!({
        "index": index, "time": time.to_string(), "digest": digest, "nodes": cluster.nodes, "dry_run": true,
        "warnings": warnings, "lost": lost, "unlisted": bootstrapped.unlisted,
    });
    let text = format!(
        "{}{loss}The restore would succeed, up to entry {index} of {time} (digest {digest}). Nothing was changed.",
        render_skipped(bootstrapped)
    );
    CommandOutput::new(&json, text)
}

fn loss_report<'a>(loss: &RecoveryLoss, dry_run: &'a RestoredCluster) -> LossReport<'a> {
    let command = |u: &UncertainCommand| UncertainCommandReport {
        index: u.index,
        time: u.at.to_string(),
        svtrid: u.svtrid.clone(),
        verb: u.command,
        object: u.object.clone(),
        registrar: u.registrar.clone(),
    };
    LossReport {
        cluster_id: loss.cluster_id.clone(),
        index: loss.index,
        time: loss.time.to_string(),
        uncertain: loss.uncertain.iter().map(command).collect(),
        warnings: &dry_run.warnings,
        lost: RestoreLossReport::new(dry_run, true),
    }
}

fn render_loss(loss: &RecoveryLoss) -> String {
    let mut text = format!(
        "This disk ends with entry {} of {}. What other nodes acknowledged after it is lost.\n",
        loss.index, loss.time
    );

    if loss.uncertain.is_empty() {
        text.push_str("No command on it is uncertain.\n");
        return text;
    }

    text.push_str(
        "These last commands are kept, but their registrars may have got no response, or another one:\n\n",
    );

    let rows: Vec<[String; 5]> = loss
        .uncertain
        .iter()
        .map(|u| {
            [
                u.at.to_string(),
                or_dash(u.registrar.as_ref()),
                u.command.to_owned(),
                u.object.clone(),
                u.svtrid.clone(),
            ]
        })
        .collect();

    text.push_str(&columns(["TIME", "REGISTRAR", "COMMAND", "OBJECT", "SVTRID"], &rows));
    text.push('\n');
    text
}
