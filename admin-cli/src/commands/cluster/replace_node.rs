//! `namingo-admin cluster replace-node`
//!
//! Everything is checked before the old node is removed. Each later step can be repeated, so running the command again
//! completes a replacement that was interrupted or waited for an approval.

use crate::{
    commands::cluster::membership::{api_role, failed},
    output::result::{CliError, CommandOutput},
    target_node::{CONFIG_HELP, TargetNode},
};
use admin::{CallError, Client};
use clap::Args;
use config::{
    ClusterFile, ConfiguredRole, NodeReplacement,
    command_hint::{self, quote},
};
use operations::{
    ApiError,
    api_error::ApiErrorKind,
    cluster::{
        AllocateNode, ClusterStatus, EpochStageKind, ListKeys, RemoveNode, ShowClusterStatus, TransferLeader,
    },
};
use registry::{cluster::node::NodeRole, crypto::keys::KeyFingerprint};
use serde::Serialize;
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::{Instant, sleep};

/// How long an election or a change of leader may take.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_DELAY: Duration = Duration::from_millis(200);

#[derive(Debug, Args)]
pub struct ReplaceNodeArgs {
    /// The node
    #[arg(value_name = "N")]
    id: u64,
    #[arg(long = "config", value_name = "FILE", help = CONFIG_HELP)]
    config_flag: Option<PathBuf>,
    #[arg(skip)]
    config: PathBuf,
    /// The encryption keys, as `keys export` wrote them [default: those of a node whose directory is here]
    #[arg(long, value_name = "FILE")]
    keys: Option<PathBuf>,
    /// Replace the node. Without this, the command only checks that it can
    #[arg(long)]
    yes: bool,
    /// Replace it even if the disks, links or clocks of the other voters would then stop the writes, or a drill is running
    #[arg(long)]
    force: bool,
}

/// The result, as JSON. A dry run has no new node.
#[derive(Serialize)]
struct ReplaceReport<'a> {
    replaced: u64,
    id: Option<u64>,
    written: Option<PathBuf>,
    config: &'a Path,
}

impl ReplaceNodeArgs {
    pub async fn run(mut self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        self.config = target.cluster_file(self.config_flag.as_deref());
        let file = ClusterFile::load(&self.config).map_err(|e| CliError::Failed(e.to_string()))?;
        if let Some(new) = NodeReplacement::resume(&file, self.id, !self.yes).map_err(failed)? {
            let is_complete = self.yes || !file.nodes.contains_key(&self.id);
            return if is_complete { self.render_done(&file, new) } else { self.render_dry_run(&file) };
        }

        let replacement = NodeReplacement::prepare(&file, self.id, self.keys.as_deref()).map_err(failed)?;
        let role = file.nodes[&self.id].role;
        let (client, status) = self.connect(target, &file, replacement.cluster_id()).await?;
        if role.holds_keys() {
            check_keys(&client, &replacement).await?;
        }

        self.remove(&client, &status, true).await?;
        if !self.yes {
            return self.render_dry_run(&file);
        }

        self.remove(&client, &status, false).await?;

        let cluster_id = replacement.cluster_id().to_owned();
        let allocate =
            AllocateNode { role: api_role(role), cluster_id, at_least: replacement.highest_node_id() };
        let mut new = client.call(&allocate).await.map_err(|error| self.unfinished(error))?;
        new.contacts.remove(&self.id);

        replacement
            .complete(new.id, new.contacts)
            .map_err(|e| CliError::Failed(self.with_resume_hint(&e.to_string())))?;
        self.render_done(&file, new.id)
    }

    /// Finds another voter or standby that knows a leader. The old node can't be asked, because it stops halfway.
    async fn connect(
        &self,
        target: &TargetNode,
        file: &ClusterFile,
        cluster_id: &str,
    ) -> Result<(Client, ClusterStatus), CliError> {
        let old = self.id;
        if file.nodes.iter().all(|(id, node)| *id == old || node.role != ConfiguredRole::Voter) {
            return Err(CliError::Failed(format!(
                "node {old} is the only voter. If it runs, add its successor with `cluster add-node`, then remove it. \
                 If it is lost, use `cluster recover` or `backup restore`"
            )));
        }

        let clients = target.clients_except(file, old)?;
        let until = Instant::now() + ELECTION_TIMEOUT;
        loop {
            let mut problem =
                CliError::Usage("no other voter or standby is in reach; name one with --endpoint".into());
            let mut leaderless = None;
            for client in &clients {
                match client.call(&ShowClusterStatus {}).await {
                    Ok(status) if status.cluster_id != cluster_id => {
                        let found = status.cluster_id;
                        problem = CliError::Failed(format!(
                            "{client} belongs to cluster {found}, not to {cluster_id}"
                        ));
                    }
                    Ok(status) if status.node == old || is_edge(&status) => {}
                    Ok(status) if status.leader.is_some() => return Ok((client.clone(), status)),
                    Ok(status) => leaderless = Some((client.clone(), status)),
                    Err(error) => problem = error.into(),
                }
            }

            match leaderless {
                None => return Err(problem),

                // An election may be under way, for example if the old node was the leader.
                Some(_) if Instant::now() < until => sleep(RETRY_DELAY).await,
                Some(_) => {
                    let reason = "there is no leader, so no node can be replaced: start a majority of the voters, or see \"The \
                               majority is gone for good\" in docs/how-to/disaster-recovery.md";
                    return Err(CallError::Failed(ApiError::new(
                        ApiErrorKind::Unavailable,
                        "no_leader",
                        reason,
                    ))
                    .into());
                }
            }
        }
    }

    /// Removes the old node, or only checks that this is possible.
    async fn remove(&self, client: &Client, status: &ClusterStatus, dry_run: bool) -> Result<(), CliError> {
        let remove = RemoveNode { id: self.id, accept: true, dry_run, force: self.force };
        let others = status.voters().filter(|voter| voter.id != self.id && voter.reachable);
        let successor = others.max_by_key(|member| member.matched).map(|member| member.id);

        let until = Instant::now() + ELECTION_TIMEOUT;
        let mut rechecks = 2;
        loop {
            let failure = match client.call(&remove).await {
                Ok(_) => return Ok(()),
                Err(CallError::Failed(failure)) => failure,
                Err(error) => return Err(error.into()),
            };

            let retries = Instant::now() < until;
            match failure.reason.as_str() {
                // It is removed already.
                "node_invalid" => return Ok(()),
                // An initial edge or standby that never started is unknown to the cluster.
                "not_found" => return Ok(()),
                "node_leads" if dry_run => return Ok(()),
                // If this fails, the next round says that the node still leads.
                "node_leads" if retries => drop(client.call(&TransferLeader { to: successor }).await),
                "no_leader" | "not_removed_yet" if retries => {}
                // A busy voter may have missed one request for its status.
                "no_majority_left" if rechecks > 0 => rechecks -= 1,
                _ if failure.kind == ApiErrorKind::Waiting => {
                    return Err(self.unfinished(CallError::Failed(failure)));
                }
                _ => return Err(CallError::Failed(failure).into()),
            }

            sleep(RETRY_DELAY).await;
        }
    }

    fn command(&self) -> String {
        let keys = self.keys.as_ref().map(|file| format!(" --keys {}", quote(file))).unwrap_or_default();
        let force = if self.force { " --force" } else { "" };
        let id = self.id;
        let config = quote(&self.config);
        command_hint::complete(&format!(
            "namingo-admin cluster replace-node {id} --config {config}{keys}{force} --yes"
        ))
    }

    fn with_resume_hint(&self, reason: &str) -> String {
        format!("{reason}. The replacement is not complete; to continue, run `{}`", self.command())
    }

    fn unfinished(&self, error: CallError) -> CliError {
        CliError::Call(match error {
            CallError::Failed(mut failure) => {
                failure.message = self.with_resume_hint(&failure.message);
                CallError::Failed(failure)
            }
            CallError::Unreachable { endpoint, reason } => {
                CallError::Unreachable { endpoint, reason: self.with_resume_hint(&reason) }
            }
            CallError::Broken { endpoint, reason } => {
                CallError::Broken { endpoint, reason: self.with_resume_hint(&reason) }
            }
            other => other,
        })
    }

    fn render_dry_run(&self, file: &ClusterFile) -> Result<CommandOutput, CliError> {
        let old = self.id;
        let section = &file.nodes[&self.id];
        let addresses: String = section.listeners().map(|(name, at)| format!("  {name} {at}\n")).collect();
        let text = format!(
            "Node {old} would be removed permanently. A new {} would get its settings and these addresses:\n{addresses}\
             Nothing is changed yet. To replace it:\n  {}",
            section.role,
            self.command()
        );
        CommandOutput::new(
            &ReplaceReport { replaced: old, id: None, written: None, config: &self.config },
            text,
        )
    }

    fn render_done(&self, file: &ClusterFile, new: u64) -> Result<CommandOutput, CliError> {
        let old = self.id;
        let written = file.node_dir(new);
        let edge_note =
            if file.has_edges() { format!("{}\n", config::EDGE_FILE_NOTE) } else { String::new() };
        let text = format!(
            "Node {new} replaces node {old}: its directory is {}, and [node.{old}] in {} is now [node.{new}].\n\
             Copy the file to all machines, and the directory (mode 0700) to the new node's. Node {old} stops by itself.\n\
             {edge_note}\
             Instead of copying the directory, `cluster invite {new}` lets the machine fetch it.\n\
             Then start node {new}. With the package, run `systemctl restart namingo`. Otherwise:\n  \
             namingo-node run --config {} --id {new}\n\
             It joins automatically. To see when it has caught up:\n  \
             namingo-admin --data-dir {} --node {new} cluster status",
            written.display(),
            self.config.display(),
            quote(&self.config),
            quote(file.data_dir()),
        );
        CommandOutput::new(
            &ReplaceReport { replaced: old, id: Some(new), written: Some(written), config: &self.config },
            text,
        )
    }
}

/// Whether an edge responded. It can't execute commands.
fn is_edge(status: &ClusterStatus) -> bool {
    status.members.iter().any(|member| member.id == status.node && member.role == NodeRole::Edge)
}

/// Checks that the new node gets every key in use. The copies here may be older than the last rotation.
async fn check_keys(client: &Client, replacement: &NodeReplacement) -> Result<(), CliError> {
    let here = replacement.keys().fingerprints();
    let epochs = client.call(&ListKeys {}).await?.epochs;
    for epoch in epochs.iter().filter(|epoch| {
        matches!(epoch.stage.known(), Some(EpochStageKind::Active | EpochStageKind::Retiring))
    }) {
        if here.get(&epoch.epoch).map(|bytes| KeyFingerprint(*bytes).to_string()) != epoch.fingerprint {
            return Err(CliError::Failed(format!(
                "the keys here lack the cluster's key of epoch {}; run `keys export` on a running voter, and pass the \
                 file with --keys",
                epoch.epoch
            )));
        }
    }
    Ok(())
}
