//! `namingo-admin cluster recover`

use crate::{
    answer::{Answer, Stop},
    backups::founded_answer,
    columns::{columns, or_dash},
};
use backup::{Founded, Loss, Uncertain};
use clap::Args;
use cluster::hint::quote;
use serde::Serialize;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct Recover {
    /// The directory of the surviving node, for example data/cluster/node-1
    #[arg(long, value_name = "DIR")]
    from: PathBuf,
    /// The file of the new cluster: like cluster.toml, with another data_dir
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// What `keys export` wrote, if the directory is that of an edge
    #[arg(long, value_name = "FILE")]
    keys: Option<PathBuf>,
    /// Carry out the recovery. Without this, the command tries it in a temporary directory, and shows what
    /// would be lost
    #[arg(long)]
    yes: bool,
}

/// What the disk says about the loss, as JSON.
#[derive(Serialize)]
struct LossReport {
    cluster_id: String,
    index: u64,
    time: String,
    uncertain: Vec<Command>,
}

#[derive(Serialize)]
struct Command {
    index: u64,
    time: String,
    svtrid: String,
    verb: &'static str,
    object: String,
    registrar: Option<String>,
}

impl Recover {
    pub async fn run(self) -> Result<Answer, Stop> {
        let work = tokio::task::spawn_blocking(move || self.work());
        work.await.map_err(|e| Stop::Failed(e.to_string()))?
    }

    fn work(self) -> Result<Answer, Stop> {
        let Recover { from, config, keys, yes } = self;
        let (loss, founded) = backup::recover(&from, keys.as_deref(), &config, !yes)?;
        let text = text(&loss) + &skipped(&founded);
        if yes {
            return founded_answer(&founded, &config, &text);
        }
        let keys = keys.map(|file| format!(" --keys {}", quote(file))).unwrap_or_default();
        let (from, config) = (quote(from), quote(config));
        let more = format!(
            "Nothing is changed yet. Compare other disks that are left. To recover from this one:\n  \
             namingo-admin cluster recover --from {from} --config {config}{keys} --yes"
        );
        Answer::new(&loss_report(&loss), text + &more)
    }
}

/// Says which sections of the file the new cluster does not get.
pub fn skipped(founded: &Founded) -> String {
    let line = |id| format!("[node.{id}] is left out, because the old cluster had removed node {id}.\n");
    founded.made.skipped.iter().map(line).collect()
}

/// The result of a restore with `--dry-run`.
pub fn dry_run_answer(founded: &Founded) -> Result<Answer, Stop> {
    let Founded { index, time, digest, made, .. } = founded;
    let json = serde_json::json!({
        "index": index, "time": time.to_string(), "digest": digest, "nodes": made.nodes, "dry_run": true,
    });
    let text = format!(
        "{}The restore would succeed, up to entry {index} of {time} (digest {digest}). Nothing was changed.",
        skipped(founded)
    );
    Answer::new(&json, text)
}

fn loss_report(loss: &Loss) -> LossReport {
    let command = |u: &Uncertain| Command {
        index: u.index,
        time: u.at.to_string(),
        svtrid: u.svtrid.clone(),
        verb: u.verb,
        object: u.object.clone(),
        registrar: u.registrar.clone(),
    };
    LossReport {
        cluster_id: loss.cluster_id.clone(),
        index: loss.index,
        time: loss.time.to_string(),
        uncertain: loss.uncertain.iter().map(command).collect(),
    }
}

fn text(loss: &Loss) -> String {
    let mut text = format!(
        "This disk ends with entry {} of {}. What other nodes acknowledged after it is lost.\n",
        loss.index, loss.time
    );
    if loss.uncertain.is_empty() {
        text.push_str("No command on it is uncertain.\n");
        return text;
    }
    text.push_str(
        "These last commands are kept, but their registrars may have got no answer, or another one:\n\n",
    );
    let rows: Vec<[String; 5]> = loss
        .uncertain
        .iter()
        .map(|u| {
            [
                u.at.to_string(),
                or_dash(u.registrar.as_ref()),
                u.verb.to_owned(),
                u.object.clone(),
                u.svtrid.clone(),
            ]
        })
        .collect();
    text.push_str(&columns(["TIME", "REGISTRAR", "COMMAND", "OBJECT", "SVTRID"], &rows));
    text.push('\n');
    text
}
