//! `keys export` and `keys import`, which work on the files of a node.

use super::sealing_keys::comma_separated;
use crate::{
    commands::backup::open_location,
    output::{
        self,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::CallError;
use backup::{AvailableKeys, BackupError};
use clap::Args;
use config::{
    BootstrapManifest, BundleError, ClusterFile, KeyFile, RecoveryKeyPair, SealingKeys, export_keys,
    import_keys, paths,
};
use data_encoding::HEXLOWER;
use operations::{
    api_error::ApiErrorKind,
    cluster::{KeysView, ListKeys, SetRecoveryKey},
};
use serde::Serialize;
use std::{
    fmt::Write,
    path::{Path, PathBuf},
};

#[derive(Debug, Args)]
pub struct ExportArgs {
    /// A file that does not exist yet; only its owner may read it
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Replace the registry's recovery key with a new one in this file, because the old one is lost or stolen
    #[arg(long)]
    new_recovery_key: bool,
}

/// The exported keys, as JSON.
#[derive(Serialize)]
struct KeyExportReport<'a> {
    file: &'a Path,
    epochs: Vec<u32>,
    /// The public half of the file's recovery key.
    #[serde(skip_serializing_if = "Option::is_none")]
    recovery_key: Option<String>,
}

/// The imported keys, as JSON.
#[derive(Serialize)]
struct KeyImportReport {
    added: Vec<u32>,
    present: Vec<u32>,
}

fn failed(error: BundleError) -> CliError {
    BackupError::from(error).into()
}

impl ExportArgs {
    pub(super) async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let dir = target.live_directory()?;
        let pair = self.generate_recovery_key(target).await?;
        let recovery_key = pair.as_ref().map(|pair| pair.public.to_string());
        // The file comes first: no backup may depend on a key that was never written.
        let epochs = export_keys(&dir, &self.file, pair).map_err(failed)?;

        let mut text = format!("{} holds now:\n", self.file.display());
        for (epoch, fingerprint) in &epochs {
            let _ = writeln!(text, "  epoch {epoch}  {}", HEXLOWER.encode_display(fingerprint));
        }
        text += "Whoever has this file can read every contact: keep it safe, and apart from the backups.\n";

        let report = KeyExportReport { file: &self.file, epochs: epochs.into_keys().collect(), recovery_key };
        let Some(public_key) = report.recovery_key.clone() else {
            return CommandOutput::new(
                &report,
                text + "It has no recovery key, so keep the file that has one.",
            );
        };
        let _ = writeln!(
            text,
            "It also has the new recovery key {public_key}, which restores every later backup.\n\
             Move the file to offline storage now."
        );

        let request = SetRecoveryKey { public_key, replace: self.new_recovery_key };
        match target.client()?.call(&request).await {
            Ok(_) => CommandOutput::new(&report, text),
            Err(CallError::Failed(error)) if error.kind == ApiErrorKind::Waiting => {
                let text = format!("{text}The registry doesn't use that key yet: {}", error.message);
                Ok(CommandOutput::new(&report, text)?.awaiting_approval())
            }
            Err(error) => Err(CliError::Failed(format!(
                "{} is written, but the registry has not confirmed its recovery key: {error}. Keep the file if \
                 `namingo-admin keys list` shows {}",
                self.file.display(),
                request.public_key
            ))),
        }
    }

    /// `None` if the file gets none.
    async fn generate_recovery_key(&self, target: &TargetNode) -> Result<Option<RecoveryKeyPair>, CliError> {
        let is_wanted = match list_keys(target).await {
            Ok(keys) => self.new_recovery_key || keys.needs_recovery_key,
            Err(error) if self.new_recovery_key => return Err(error),
            // An export is needed most when the cluster doesn't work.
            Err(_) => false,
        };
        if !is_wanted {
            return Ok(None);
        }
        let pair = RecoveryKeyPair::generate();
        pair.map(Some).ok_or_else(|| CliError::Failed("the system's random source failed".into()))
    }
}

async fn list_keys(target: &TargetNode) -> Result<KeysView, CliError> {
    Ok(target.client()?.call(&ListKeys {}).await?)
}

pub(super) async fn import(target: &TargetNode, file: &Path) -> Result<CommandOutput, CliError> {
    let (dir, id) = target.directory()?;
    let recovered = recover_keys(target, &dir, file).await?;
    let done = import_keys(&dir, id, file, &recovered).map_err(failed)?;
    let text = match done.added.as_slice() {
        [] => format!("node {id} holds all of these keys already"),
        added => format!("node {id} holds the keys of epochs {} now", comma_separated(added)),
    };
    CommandOutput::new(&KeyImportReport { added: done.added, present: done.present }, text)
}

/// The node's keys that the file's recovery key decrypts in the backups. Empty without either.
async fn recover_keys(target: &TargetNode, node_dir: &Path, file: &Path) -> Result<SealingKeys, CliError> {
    let content = KeyFile::load(file).map_err(failed)?;
    let config = target.cluster_file(None);
    let location = ClusterFile::load(&config).ok().and_then(|cluster| cluster.backup_location());
    let (Some(location), Some(_)) = (location, &content.recovery_key) else {
        return Ok(SealingKeys::default());
    };

    let manifest = BootstrapManifest::load(&node_dir.join(paths::BOOTSTRAP_MANIFEST)).map_err(failed)?;
    let recover = async {
        let location = open_location(&location, &config).await?.for_cluster(&manifest.cluster_id);
        Ok(AvailableKeys::recover(content, &location).await?.recovered_for(node_dir))
    };
    // The file itself may have the key that the node lacks.
    Ok(recover.await.unwrap_or_else(|error: CliError| {
        output::note(&format!("WARNING: the keys in the backups can't be read: {error}"));
        SealingKeys::default()
    }))
}
