//! `namingo-admin cluster …`

pub(crate) mod add_remove_renew_node;
pub(crate) mod invite;
mod known_nodes;
pub(crate) mod recover;
pub(crate) mod replace_node;
pub(crate) mod upgrade;

use crate::{
    output::{
        columns::{columns, or_dash},
        output_and_error::{CliError, CommandOutput},
    },
    target_node::{CONFIG_HELP, TargetNode},
};
use clap::Subcommand;
use config::{ClusterFile, command_hint};
use operations::{
    ClusterStatus, CompareDigests, DigestReport, MemberDigest, MemberStatus, RemoveNode, ShowClusterStatus,
    TransferLeader,
};
use recover::RecoverArgs;
use replace_node::ReplaceNodeArgs;
use serde::Serialize;
use std::{collections::BTreeSet, fmt::Write, path::PathBuf};
use upgrade::UpgradeArgs;

#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// Make the certificates, keys and node directories of a new cluster (works without a node).
    ///
    /// Reads cluster.toml and writes, below its data_dir: ca/ (the certificate authority), admin/ (the administrator's
    /// certificate) and node-N/ for every [node.N]. Nothing that exists is overwritten.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster init\n  \
        namingo-admin cluster init --config cluster.toml")]
    Init {
        #[arg(long, value_name = "FILE", help = CONFIG_HELP)]
        config: Option<PathBuf>,
    },
    /// Add machines: print a token for each, and wait until they have joined.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca). A new host gets a number, and the services
    /// of the other nodes. Nodes that `cluster init`, `cluster add-node` or `cluster replace-node` has prepared are
    /// invited without a running node.
    ///
    /// Each machine runs `namingo-node join` with its token, creates its own keys, and gets its certificate,
    /// cluster.toml and the secrets of its role. A token works once, and only while this command runs.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster invite b.example.net c.example.net\n  \
        namingo-admin cluster invite 198.51.100.7 --role edge\n  \
        namingo-admin cluster invite --init\n  \
        namingo-admin cluster invite 4 --listen 192.0.2.10:7002 --token-dir tokens")]
    Invite(invite::InviteArgs),
    /// Show the members, the leader, and how up to date each node is.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster status\n  \
        namingo-admin --data-dir data/cluster --node 2 cluster status --json\n  \
        namingo-admin cluster status --digest")]
    Status {
        /// Compare the digests of all members' states instead. A member that differs stops serving
        #[arg(long)]
        digest: bool,
        /// With --digest: every member hashes all its rows again, which takes seconds for each million
        #[arg(long, requires = "digest")]
        recompute: bool,
    },
    /// Make another voter the leader, for example before you stop the leader's machine.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster transfer-leader\n  \
        namingo-admin cluster transfer-leader 2")]
    TransferLeader {
        /// The voter to make leader [default: the most up-to-date one]
        #[arg(value_name = "N", conflicts_with = "to")]
        voter: Option<u64>,
        /// The voter to make leader, as an option instead of an argument
        #[arg(long, value_name = "N")]
        to: Option<u64>,
    },
    /// Add a node: assign its number, and create its directory and its section in cluster.toml.
    ///
    /// This is for a node with services or ports of its own. For one like the others, `cluster invite HOST` is enough.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca). Then copy the new directory to the node's
    /// machine and start the node. It joins automatically. A voter votes once it has caught up. Voters and standbys
    /// also get the encryption keys.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster add-node --config cluster.toml --role voter \\\n    \
        --raft 192.0.2.4:7001 --admin 192.0.2.4:7091 --epp 0.0.0.0:700\n  \
        namingo-admin --endpoint https://192.0.2.1:7091 cluster add-node --role edge \\\n    \
        --raft 198.51.100.7:7001 --admin 198.51.100.7:7091 --whois 0.0.0.0:43")]
    AddNode(Box<add_remove_renew_node::AddNodeArgs>),
    /// Remove a node for ever, for example one that lost its disk.
    ///
    /// Its number is never used again, and its certificate is refused. If the node runs, it stops by itself.
    /// Ask any other node. If the node leads, move leadership first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster remove-node 4\n  \
        namingo-admin --node 1 cluster remove-node 2 --yes")]
    RemoveNode(RemoveNode),
    /// Replace a node with a new one that has the same role, addresses and settings.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca). It moves leadership away if needed,
    /// removes the node, creates the new node's directory, and gives it the old section in cluster.toml. If the new
    /// machine has other addresses, change them in that section first. If the command is interrupted, repeat it.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster replace-node 2\n  \
        namingo-admin cluster replace-node 2 --config cluster.toml --yes")]
    ReplaceNode(ReplaceNodeArgs),
    /// Give a node a new certificate and revoke its old ones, for example after its key was copied.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca). Every node refuses the old certificate
    /// within a second, on open connections too. The node is cut off until it runs with the new one. If it leads, move
    /// leadership first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster renew-certificate 4 --config cluster.toml\n  \
        namingo-admin --endpoint https://192.0.2.1:7091 cluster renew-certificate 4")]
    RenewCertificate(add_remove_renew_node::RenewCertificateArgs),
    /// Enable the features of a new version, once every node runs it.
    ///
    /// Raises the cluster's feature level, which never falls. Until then, each node can go back to the version before.
    /// Without --yes, the command only shows the version of each node, and what it would do.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster upgrade\n  \
        namingo-admin cluster upgrade --yes")]
    Upgrade(UpgradeArgs),
    /// Start a new cluster from one node's disk, when the majority of the old one is lost for good.
    ///
    /// Works without a running node. First it only shows what would be lost, and which last commands are uncertain. The
    /// node's directory is not changed. Nodes of the old cluster can't talk to the new one.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster recover --from data/cluster/node-1 --config recovered.toml\n  \
        namingo-admin cluster recover --from data/cluster/node-1 --config recovered.toml --yes")]
    Recover(RecoverArgs),
}

/// The files that `cluster init` created, as JSON.
#[derive(Serialize)]
struct InitReport<'a> {
    cluster_id: &'a str,
    data_dir: &'a PathBuf,
    nodes: &'a [u64],
    written: &'a [PathBuf],
}

impl ClusterCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        match self {
            ClusterCommand::Init { config } => init(&target.new_cluster_file(config.as_deref())),
            ClusterCommand::Status { digest: true, recompute } => {
                let report = target.client()?.call(&CompareDigests { recompute }).await?;
                let consistent = !is_undecided(&report) && report.members.iter().all(|m| !m.differs);
                Ok(CommandOutput::new(&report, render_digests(&report))?.with_success(consistent))
            }
            ClusterCommand::Status { .. } => {
                let status = target.client()?.call(&ShowClusterStatus {}).await?;
                CommandOutput::new(&status, render_status(&status))
            }
            ClusterCommand::Invite(invite) => Box::pin(invite.run(target)).await,
            ClusterCommand::AddNode(add) => add.run(target).await,
            ClusterCommand::RemoveNode(request) => add_remove_renew_node::remove(target, &request).await,
            ClusterCommand::ReplaceNode(replace) => replace.run(target).await,
            ClusterCommand::RenewCertificate(renew) => renew.run(target).await,
            ClusterCommand::Recover(recover) => recover.run(target).await,
            ClusterCommand::Upgrade(upgrade) => upgrade.run(target).await,
            ClusterCommand::TransferLeader { voter, to } => {
                let new = target.client()?.call(&TransferLeader { to: voter.or(to) }).await?;
                CommandOutput::new(&new, format!("node {} leads", new.leader))
            }
        }
    }
}

fn init(config: &std::path::Path) -> Result<CommandOutput, CliError> {
    let file = ClusterFile::load(config).map_err(|e| CliError::Failed(e.to_string()))?;
    let created = config::init(&file).map_err(|e| CliError::Failed(e.to_string()))?;
    let json = InitReport {
        cluster_id: &created.cluster_id,
        data_dir: &created.data_dir,
        nodes: &created.nodes,
        written: &created.written,
    };
    CommandOutput::new(&json, created.to_string())
}

fn render_digests(report: &DigestReport) -> String {
    let mut out = format!("digests after entry {}:\n\n", report.index);
    let rows: Vec<_> = report.members.iter().map(|member| digest_row(report, member)).collect();
    out.push_str(&columns(["NODE", "DIGEST", "VERDICT", "REMARK"], &rows));
    if is_undecided(report) {
        out.push_str(
            "\nUNDECIDED: the digests differ, and no majority of the voters has one; no node is quarantined\n",
        );
    }
    out
}

/// Whether members have different digests and there is no majority to show which is right.
fn is_undecided(report: &DigestReport) -> bool {
    let known: BTreeSet<&String> = report.members.iter().filter_map(|m| m.digest.as_ref()).collect();
    report.majority.is_none() && known.len() > 1
}

fn digest_row(report: &DigestReport, member: &MemberDigest) -> [String; 4] {
    let verdict = match (&member.digest, member.differs) {
        (_, true) => "DIFFERS, quarantined",
        (Some(_), false) if is_undecided(report) => "UNDECIDED",
        (Some(_), false) if member.digest == report.majority => "equal",
        (Some(_), false) => "no majority",
        (None, false) => "not known",
    };
    [
        member.id.to_string(),
        member.digest.clone().unwrap_or_else(|| "-".into()),
        verdict.to_owned(),
        member.remark.clone().unwrap_or_default(),
    ]
}

fn render_status(status: &ClusterStatus) -> String {
    let leader = match status.leader {
        Some(id) => format!("node {id} leads"),
        None => "there is no leader".to_owned(),
    };
    let mut out = format!(
        "cluster {} ({}): {leader} in term {}; feature level {}; seen by node {}\n\n",
        status.cluster_name, status.cluster_id, status.term, status.level, status.node
    );

    if let Some(build) = &status.index_build {
        let _ = writeln!(
            out,
            "building indexes: reading table {} of {} ({}), {} rows so far\n",
            build.position, build.tables, build.table, build.rows
        );
    }

    let rows: Vec<_> = status.members.iter().map(|member| member_row(status, member)).collect();
    let heading = [
        "NODE",
        "ROLE",
        "VERSION",
        "REACHABLE",
        "STATE TIME",
        "REPLICATED",
        "COMMITTED",
        "APPLIED",
        "FLUSHED",
    ];
    out.push_str(&columns(heading, &rows));
    out.push('\n');

    for member in &status.members {
        let addresses: Vec<_> = member.addresses.iter().map(|(name, at)| format!("{name} {at}")).collect();
        let _ = writeln!(out, "node {}: {}", member.id, addresses.join(", "));
    }

    for member in
        status.members.iter().filter(|m| m.clock.as_deref().is_some_and(|c| !c.starts_with("agrees")))
    {
        let clock = options_for(member).complete(member.clock.as_deref().unwrap_or_default());
        let _ = writeln!(out, "node {}: its clock: {clock}", member.id);
    }

    for member in status.members.iter().filter(|m| m.disk_full) {
        let _ = writeln!(
            out,
            "node {}: its disk is full: it acknowledges nothing until there is room, and needs no restart then",
            member.id
        );
    }

    out
}

/// The options for a command that must reach this member.
fn options_for(member: &MemberStatus) -> command_hint::ConnectionOptions {
    let mut options = command_hint::in_use().clone();
    match options.endpoint.as_ref().and(member.addresses.get("admin")) {
        Some(address) => options.endpoint = Some(format!("https://{address}")),
        None => (options.node, options.endpoint) = (Some(member.id), None),
    }
    options
}

fn member_row(status: &ClusterStatus, member: &MemberStatus) -> [String; 9] {
    let leads = if status.leader == Some(member.id) { "*" } else { "" };
    [
        format!("{}{leads}", member.id),
        member.role.to_string(),
        or_dash(member.version.as_deref()),
        if member.reachable { "yes" } else { "no" }.to_owned(),
        or_dash(member.state_time),
        or_dash(member.matched),
        or_dash(member.committed),
        or_dash(member.applied),
        or_dash(member.drained),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(majority: Option<&str>, digests: &[(u64, Option<&str>, bool)]) -> DigestReport {
        let member = |(id, digest, differs): &(u64, Option<&str>, bool)| MemberDigest {
            id: *id,
            digest: digest.map(Into::into),
            differs: *differs,
            remark: None,
        };
        let members = digests.iter().map(member).collect();
        DigestReport { index: 7, majority: majority.map(Into::into), members }
    }

    fn verdicts(report: &DigestReport) -> Vec<String> {
        report.members.iter().map(|member| digest_row(report, member)[2].clone()).collect()
    }

    #[test]
    fn the_status_shows_a_build_of_indexes() {
        let build = operations::IndexBuildStatus { table: "host".into(), position: 4, tables: 8, rows: 7000 };
        let status = ClusterStatus {
            cluster_id: String::new(),
            cluster_name: String::new(),
            node: 1,
            leader: None,
            term: 1,
            level: 5,
            index_build: Some(build),
            members: Vec::new(),
        };
        assert!(
            render_status(&status)
                .contains("building indexes: reading table 4 of 8 (host), 7000 rows so far")
        );
        assert!(!render_status(&ClusterStatus { index_build: None, ..status }).contains("indexes"));
    }

    #[test]
    fn only_the_majority_digest_counts_as_equal() {
        let consistent =
            report(Some("aa"), &[(1, Some("aa"), false), (2, Some("bb"), true), (3, None, false)]);
        assert_eq!(verdicts(&consistent), ["equal", "DIFFERS, quarantined", "not known"]);
        let torn = report(None, &[(1, Some("aa"), false), (2, Some("bb"), false), (3, None, false)]);
        assert!(is_undecided(&torn) && render_digests(&torn).contains("no node is quarantined"));
        assert_eq!(verdicts(&torn), ["UNDECIDED", "UNDECIDED", "not known"]);
        let alone = report(None, &[(1, Some("aa"), false), (2, None, false), (3, None, false)]);
        assert!(!is_undecided(&alone));
        assert_eq!(verdicts(&alone), ["no majority", "not known", "not known"]);
    }
}
