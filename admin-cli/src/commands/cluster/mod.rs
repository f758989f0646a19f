//! `namingo-admin cluster …`

pub(crate) mod clock;
mod edge_config;
pub(crate) mod invite;
pub(crate) mod jobs;
mod key_files;
mod known_nodes;
mod maintenance;
pub(crate) mod membership;
pub(crate) mod query_rules;
pub(crate) mod recover;
pub(crate) mod rejoin_steps;
pub(crate) mod replace_node;
pub(crate) mod sealing_keys;
pub(crate) mod settings;
pub(crate) mod status;
mod trace;
mod traffic;
pub(crate) mod upgrade;

use crate::{
    output::result::{CliError, CommandOutput},
    target_node::{CONFIG_HELP, TargetNode},
};
use clap::Subcommand;
use config::{ClusterFile, InitializedCluster};
use operations::cluster::{DrainNode, RemoveNode, TransferLeader, UndrainNode};
use recover::RecoverArgs;
use replace_node::ReplaceNodeArgs;
use serde::Serialize;
use std::path::PathBuf;
use upgrade::UpgradeArgs;

const NO_BACKUP_HELP: &str = "Create the cluster although its file has no [backup]";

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
        #[arg(long, help = NO_BACKUP_HELP)]
        no_backup: bool,
    },
    /// Add machines: print a token for each, and wait until they have joined.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca). A new host gets a number, and the services
    /// of the other nodes. Nodes that `cluster init`, `cluster add-node` or `cluster replace-node` has prepared are
    /// invited without a running node.
    ///
    /// Each machine runs `namingo-node join` with its token, creates its own keys, and gets its certificate, and what
    /// its role needs of cluster.toml and the secrets. A token works once, and only while this command runs.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster invite b.example.net c.example.net\n  \
        namingo-admin cluster invite 198.51.100.7 --role edge --anycast --label Sydney\n  \
        namingo-admin cluster invite --init\n  \
        namingo-admin cluster invite 4 --listen 192.0.2.10:7002 --token-dir tokens")]
    Invite(invite::InviteArgs),
    /// Show the members, the leader, and how up to date each node is.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster status\n  \
        namingo-admin --data-dir data/cluster --node 2 cluster status --json\n  \
        namingo-admin cluster status --digest")]
    Status {
        /// Compare the digests of all members' states instead. A member that differs stops serving. Fails for a voter
        /// that can't be compared
        #[arg(long)]
        digest: bool,
        /// With --digest: every member hashes all its rows again, which takes seconds for each million
        #[arg(long, requires = "digest")]
        recompute: bool,
    },
    /// Show the way of a write: the node that takes it, the leader, and when each node has it.
    ///
    /// The write changes no object, so this suits production. Ask a voter or a standby. A node that doesn't respond is
    /// listed as silent.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster trace\n  \
        namingo-admin --node 3 cluster trace --json")]
    Trace,
    /// Show the WHOIS, RDAP and DAS queries of each node, and the busiest networks.
    ///
    /// Nodes count these in memory, and keep no log of queries. `query-rule add` limits a network.
    #[command(after_long_help = "Example:\n  namingo-admin cluster traffic")]
    Traffic,
    /// Check that the other voters would elect a leader and commit without a node.
    ///
    /// Exits with 1 if stopping the node would stop writes. It changes nothing.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster can-stop 2")]
    CanStop {
        /// The ID of the node
        #[arg(value_name = "N")]
        id: u64,
    },
    /// Take a node out of service, for example before a restart.
    ///
    /// It fails /readyz and /servingz, so that routes and load balancers avoid it, and it hands over leadership. It keeps
    /// answering and voting, and leads if nobody else can. This survives a restart, and needs no leader.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster drain 4\n  \
        namingo-admin cluster drain 4 --force")]
    Drain(DrainNode),
    /// Put a drained node back into service.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster undrain 4")]
    Undrain(UndrainNode),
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
    /// machine and start the node. It joins automatically. A voter votes once it has caught up and its clock agrees.
    /// Voters and standbys also get the encryption keys.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster add-node --config cluster.toml --role voter \\\n    \
        --raft 192.0.2.4:7001 --admin 192.0.2.4:7091 --epp 0.0.0.0:700\n  \
        namingo-admin --endpoint https://192.0.2.1:7091 cluster add-node --role edge \\\n    \
        --raft 198.51.100.7:7001 --admin 198.51.100.7:7091 --whois 0.0.0.0:43")]
    AddNode(Box<membership::AddNodeArgs>),
    /// Print the part of cluster.toml that an edge needs (works without a node).
    ///
    /// It has no backup location, mail server, feeds or passwords. `cluster invite` sends an edge the same part. Use
    /// this if you copy an edge's files yourself, or to renew its file.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster edge-config 4\n  \
        namingo-admin cluster edge-config 4 --config cluster.toml")]
    EdgeConfig(edge_config::EdgeConfigArgs),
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
    /// Give a node a new certificate. Its old ones are revoked once it runs with that.
    ///
    /// Run this on the machine with the certificate authority (data_dir/ca).
    ///
    /// With --stolen, every node refuses the old certificate within a second, on open connections too. The node is then
    /// cut off until it runs with the new one. If it leads, move leadership first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster renew-certificate 4 --config cluster.toml\n  \
        namingo-admin --endpoint https://192.0.2.1:7091 cluster renew-certificate 4 --stolen")]
    RenewCertificate(membership::RenewCertificateArgs),
    /// Enable the features of a new version, once every node runs it.
    ///
    /// Raises the cluster's feature level, which never falls. Until then, each node can go back to the version before.
    /// The level rises by itself once all nodes have run the new version for seven days, after a full backup. The raise
    /// replaces unsafe former defaults. Without an option, the command only shows the version of each node, and what
    /// the raise changes.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin cluster upgrade\n  \
        namingo-admin cluster upgrade --hold\n  \
        namingo-admin cluster upgrade --keep authinfo_reset:example\n  \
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
            ClusterCommand::Init { config, no_backup } => {
                init(&target.new_cluster_file(config.as_deref()), no_backup)
            }
            ClusterCommand::Status { digest: true, recompute } => {
                status::compare_digests(target, recompute).await
            }
            ClusterCommand::Status { .. } => status::show(target).await,
            ClusterCommand::Trace => trace::run(target).await,
            ClusterCommand::Traffic => traffic::run(target).await,
            ClusterCommand::CanStop { id } => maintenance::can_stop(target, id).await,
            ClusterCommand::Drain(request) => {
                maintenance::render_drain(&target.client()?.call(&request).await?)
            }
            ClusterCommand::Undrain(request) => {
                maintenance::render_drain(&target.client()?.call(&request).await?)
            }
            ClusterCommand::Invite(invite) => Box::pin(invite.run(target)).await,
            ClusterCommand::AddNode(add) => add.run(target).await,
            ClusterCommand::EdgeConfig(edge) => edge.run(target),
            ClusterCommand::RemoveNode(request) => membership::remove(target, &request).await,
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

/// A node's number, and its label if it has one.
pub fn node_name(id: u64, label: Option<&str>) -> String {
    label.map_or_else(|| id.to_string(), |label| format!("{id} {label}"))
}

/// Creates the files of a new cluster, which has backups unless the user has said otherwise.
fn create_cluster(file: &ClusterFile, no_backup: bool) -> Result<InitializedCluster, CliError> {
    if file.backup.is_none() && !no_backup {
        return Err(CliError::Usage(format!(
            "{} has no [backup], so a lost disk could lose the registry. Add that section, or give --no-backup",
            file.path.display()
        )));
    }
    config::init(file).map_err(|e| CliError::Failed(e.to_string()))
}

fn init(config: &std::path::Path, no_backup: bool) -> Result<CommandOutput, CliError> {
    let file = ClusterFile::load(config).map_err(|e| CliError::Failed(e.to_string()))?;
    let created = create_cluster(&file, no_backup)?;
    let json = InitReport {
        cluster_id: &created.cluster_id,
        data_dir: &created.data_dir,
        nodes: &created.nodes,
        written: &created.written,
    };
    CommandOutput::new(&json, created.to_string())
}
