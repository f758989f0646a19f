//! `namingo-admin keys …`

use super::key_files;
use crate::{
    output::{
        columns::or_dash,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use config::command_hint;
use operations::cluster::{EpochStageKind, EpochView, KeysView, ListKeys, RetireKey, RotateKey};
use std::{fmt::Write, path::PathBuf};

#[derive(Debug, Subcommand)]
pub enum KeysCommand {
    /// List the key epochs: how much is encrypted with each, and which nodes have it.
    ///
    /// Reads every contact and domain, which takes seconds for each million. The exit status is 1 if a node that needs
    /// a key lacks it or has another one.
    #[command(after_long_help = "Example:\n  namingo-admin keys list")]
    List(ListOptions),
    /// Show a key epoch. It takes as long as `keys list`.
    #[command(after_long_help = "Example:\n  namingo-admin keys show 1")]
    Show {
        /// The number of the epoch
        epoch: String,
    },
    /// Write the encryption keys of a node of this machine into a file (works without a node).
    ///
    /// If the node runs, and the registry has no recovery key, the file gets one. Anyone with this file can read every
    /// contact. Keep it safe, and away from the backups.
    ///
    /// Without --data-dir or --node, it fails if the service, or a restored copy beside the node, is another registry.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin --data-dir data --node 1 keys export /media/safe/namingo.keys\n  \
        namingo-admin keys export --new-recovery-key recovery.keys")]
    Export(key_files::ExportArgs),
    /// Import keys into a node of this machine (works without a node).
    ///
    /// With the recovery key, they come from the backups. A running node loads them automatically. Existing keys are
    /// never replaced.
    #[command(after_long_help = "Example:\n  \
        namingo-admin --data-dir data --node 2 keys import /media/safe/recovery.keys")]
    Import {
        /// The recovery key, or what `keys export` wrote
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    /// Generate a new key, distribute it to every voter and standby, and encrypt with it from then on.
    ///
    /// The backup location gets the key first, encrypted to the recovery key. Older data is encrypted again in the
    /// background. If a node or the location can't be reached, nothing changes: run the same command again later.
    #[command(after_long_help = "Example:\n  namingo-admin keys rotate")]
    Rotate(RotateKey),
    /// Announce when an old key will be retired.
    ///
    /// An authInfo can't be moved to a new key. Any authInfo that still uses the old key is unset at the announced
    /// time, so warn the registrars first. Its mailed links end then too. After that time you can
    /// remove the key from the nodes.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin keys retire 1 --at 2027-03-01\n  \
        namingo-admin keys retire 1 --now")]
    Retire(RetireKey),
}

impl KeysCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            KeysCommand::List(options) => list(target, &options).await,
            KeysCommand::Show { epoch } => list(target, &ListOptions::only(epoch)).await,
            KeysCommand::Export(args) => args.run(target).await,
            KeysCommand::Import { file } => key_files::import(target, &file).await,
            KeysCommand::Rotate(request) => {
                let done = target.client()?.call(&request).await?;
                let text = format!(
                    "new records are encrypted with epoch {} ({}); nodes {} hold its key (svTRID {})\nOlder records are \
                     re-encrypted in the background: see `namingo-admin keys list`.",
                    done.epoch,
                    done.fingerprint,
                    comma_separated(&done.nodes),
                    done.svtrid
                );
                CommandOutput::new(&done, command_hint::complete(&text))
            }
            KeysCommand::Retire(request) => {
                let RetireKey { epoch, at, .. } = &request;
                let when = at.map_or_else(|| "now".to_owned(), |at| format!("at {at}"));
                let what = format!("authInfo of epoch {epoch} is unset {when}, then the epoch is retired");
                CommandOutput::receipt(&target.client()?.call(&request).await?, &what)
            }
        }
    }
}

pub(super) fn comma_separated(numbers: &[impl ToString]) -> String {
    match numbers {
        [] => "-".to_owned(),
        some => some.iter().map(ToString::to_string).collect::<Vec<_>>().join(","),
    }
}

async fn list(target: &TargetNode, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut view = target.client()?.call(&ListKeys {}).await?;
    let is_healthy = view.epochs.iter().all(|e| e.missing_on.is_empty() && e.differs_on.is_empty());

    let heading = [
        "EPOCH",
        "STAGE",
        "FINGERPRINT",
        "SINCE",
        "ENDS",
        "CONTACTS",
        "PASSWORDS",
        "AUTHINFO",
        "HELD BY",
        "REMARK",
    ];
    let mut notes = String::new();
    if let Some(key) = &view.recovery_key {
        let _ = writeln!(notes, "The recovery key's public half is {key}.");
    }
    for node in &view.silent {
        let _ = writeln!(notes, "node {} did not report its keys: {}", node.id, node.why);
    }
    let list = options.cut(&mut view.epochs)?.rows(heading, &view.epochs, |it| row(&view, it, options));
    Ok(list.between("", &notes).output(&view)?.with_success(is_healthy))
}

fn row(view: &KeysView, e: &EpochView, options: &ListOptions) -> [String; 10] {
    let is_current = view.current == Some(e.epoch);
    let current = if is_current && options.is_table() { "*" } else { "" };

    let mut remarks = Vec::new();
    if is_current && !options.is_table() {
        remarks.push("current".to_owned());
    }
    if !e.missing_on.is_empty() {
        remarks.push(format!("MISSING on {}", comma_separated(&e.missing_on)));
    }
    if !e.differs_on.is_empty() {
        remarks.push(format!("ANOTHER KEY on {}", comma_separated(&e.differs_on)));
    }
    if e.stage == EpochStageKind::Retired {
        remarks.push("its key may be removed".to_owned());
    }

    [
        format!("{}{current}", e.epoch),
        e.stage.to_string(),
        or_dash(e.fingerprint.as_ref()),
        or_dash(e.since),
        or_dash(e.ends),
        e.contacts.to_string(),
        e.passwords.to_string(),
        e.authinfo.to_string(),
        comma_separated(&e.held_by),
        remarks.join("; "),
    ]
}
