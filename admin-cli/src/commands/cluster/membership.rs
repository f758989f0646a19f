//! `namingo-admin cluster add-node`, `remove-node` and `renew-certificate`: adding and removing nodes, and replacing
//! their certificates.

use crate::{
    output::{
        self,
        result::{CliError, CommandOutput},
    },
    target_node::{CONFIG_HELP, TargetNode},
};
use admin::CallError;
use clap::Args;
use config::{
    AddedNode, CertificateRenewal, CertificateSource, ClusterFile, HttpsConfig, NodeAddress, NodeAddresses,
    NodeSection, PendingNode, ProvisionError,
};
use operations::{
    Operation,
    cluster::{AllocateNode, CertifyNode, NewNodeRole, NodeAllocated, RemoveNode},
};
use serde::Serialize;
use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
};

#[derive(Debug, Args)]
pub struct AddNodeArgs {
    #[arg(long, value_name = "FILE", help = CONFIG_HELP)]
    config: Option<PathBuf>,
    /// What the node is for: voter, standby or edge
    #[arg(long, value_name = "ROLE")]
    role: config::ConfiguredRole,
    /// Where its peers reach it
    #[arg(long, value_name = "ADDR")]
    raft: NodeAddress,
    /// Where administrators reach it
    #[arg(long, value_name = "ADDR")]
    admin: NodeAddress,
    /// Plain HTTP: metrics, health, readiness
    #[arg(long, value_name = "ADDR")]
    metrics: Option<SocketAddr>,
    #[arg(long, value_name = "ADDR", help = "EPP over TLS; not for an edge")]
    epp: Option<SocketAddr>,
    /// WHOIS, usually port 43
    #[arg(long, value_name = "ADDR")]
    whois: Option<SocketAddr>,
    /// The domain availability service (DAS)
    #[arg(long, value_name = "ADDR")]
    das: Option<SocketAddr>,
    /// RDAP over plain HTTP, behind a proxy that handles TLS
    #[arg(long, value_name = "ADDR")]
    rdap: Option<SocketAddr>,
    /// The address for zone transfers to name servers
    #[arg(long, value_name = "ADDRESS:PORT")]
    dns: Option<SocketAddr>,
    #[arg(long, value_name = "ADDR", help = "The control panel over HTTPS; not for an edge")]
    panel: Option<SocketAddr>,
    /// The public base URL of RDAP
    #[arg(long, value_name = "URL")]
    rdap_url: Option<String>,
    /// RDAP and the look-up page over HTTPS, usually port 443
    #[arg(long, value_name = "ADDR")]
    rdap_https: Vec<SocketAddr>,
    /// Plain HTTP for the ACME server's challenges, usually port 80
    #[arg(long, value_name = "ADDR")]
    acme_http: Vec<SocketAddr>,
    /// Get the certificate of RDAP for this name from the ACME server
    #[arg(long, value_name = "NAME", conflicts_with = "rdap_certificate")]
    rdap_acme: Option<Vec<String>>,
    /// The certificate chain of RDAP on the node's machine, in PEM
    #[arg(long, value_name = "FILE", requires = "rdap_key")]
    rdap_certificate: Option<PathBuf>,
    /// The private key of that certificate
    #[arg(long, value_name = "FILE", requires = "rdap_certificate")]
    rdap_key: Option<PathBuf>,
    /// Get the certificate of EPP for this name from the ACME server
    #[arg(long, value_name = "NAME", conflicts_with = "epp_certificate")]
    epp_acme: Option<Vec<String>>,
    /// The certificate chain of EPP on the node's machine, in PEM
    #[arg(long, value_name = "FILE", requires = "epp_key")]
    epp_certificate: Option<PathBuf>,
    /// The private key of that certificate
    #[arg(long, value_name = "FILE", requires = "epp_certificate")]
    epp_key: Option<PathBuf>,
    /// Get the certificate of the control panel for this name from the ACME server
    #[arg(long, value_name = "NAME", conflicts_with = "panel_certificate")]
    panel_acme: Option<Vec<String>>,
    /// The certificate chain of the control panel on the node's machine, in PEM
    #[arg(long, value_name = "FILE", requires = "panel_key")]
    panel_certificate: Option<PathBuf>,
    /// The private key of that certificate
    #[arg(long, value_name = "FILE", requires = "panel_certificate")]
    panel_key: Option<PathBuf>,
    /// The encryption keys, as `keys export` wrote them [default: those of a node whose directory is here]
    #[arg(long, value_name = "FILE")]
    keys: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct RenewCertificateArgs {
    /// The node
    #[arg(value_name = "N")]
    id: u64,
    /// Somebody may have its key: revoke the old certificates at once
    #[arg(long)]
    stolen: bool,
    #[arg(long, value_name = "FILE", help = CONFIG_HELP)]
    config: Option<PathBuf>,
}

/// The files that `renew-certificate` created, as JSON.
#[derive(Serialize)]
struct RenewReport<'a> {
    id: u64,
    written: &'a Path,
}

/// The files that `add-node` created, as JSON.
#[derive(Serialize)]
struct AddNodeReport<'a> {
    id: u64,
    written: &'a Path,
    config: &'a Path,
}

impl AddNodeArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let addresses = NodeAddresses {
            raft: self.raft,
            admin: self.admin,
            metrics: self.metrics,
            epp: self.epp,
            whois: self.whois,
            das: self.das,
            rdap: self.rdap,
            dns: self.dns,
            panel: self.panel,
            rdap_url: self.rdap_url,
        };
        let source = |names: Option<Vec<String>>, chain: Option<PathBuf>, key: Option<PathBuf>| {
            names.map(CertificateSource::Acme).or_else(|| Some(CertificateSource::Files(chain?, key?)))
        };
        let https = HttpsConfig {
            rdap_https: self.rdap_https,
            acme_http: self.acme_http,
            rdap: source(self.rdap_acme, self.rdap_certificate, self.rdap_key),
            panel: source(self.panel_acme, self.panel_certificate, self.panel_key),
            epp_acme: self.epp_acme,
        };
        let section = NodeSection {
            role: self.role,
            addresses,
            epp_certificate: self.epp_certificate,
            epp_key: self.epp_key,
            local_checks_ms: None,
            placement: config::Placement::default(),
            https,
        };

        let path = target.cluster_file(self.config.as_deref());
        let created = add(target, &path, section, self.keys.as_deref()).await?;
        if self.role == config::ConfiguredRole::Voter
            && let Ok(file) = ClusterFile::load(&path)
        {
            warn_of_local_backups(&file);
        }
        CommandOutput::new(
            &AddNodeReport { id: created.id, written: &created.written, config: &created.config },
            created.to_string(),
        )
    }
}

/// Gets a number from the cluster, and creates the node's directory and its section in the file at `path`.
pub async fn add(
    target: &TargetNode,
    path: &Path,
    section: NodeSection,
    keys: Option<&Path>,
) -> Result<AddedNode, CliError> {
    let role = api_role(section.role);
    let pending = PendingNode::prepare_section(path, section, keys).map_err(failed)?;
    let allocate = AllocateNode {
        role,
        cluster_id: pending.cluster_id().to_owned(),
        at_least: pending.highest_node_id(),
    };
    let NodeAllocated { id, contacts } =
        call_any_node(target, &pending.data_dir(), pending.nodes(), &allocate).await?;
    pending.complete(id, contacts).map_err(failed)
}

/// For a cluster that gets another voter.
pub fn warn_of_local_backups(file: &ClusterFile) {
    if let Some(dir) = file.local_backup_directory() {
        output::note(&format!(
            "Warning: backups go to {}, which doesn't seem to be shared. Whichever voter leads writes them, so mount \
             one network file system there on all voters, or use a bucket.",
            dir.display()
        ));
    }
}

impl RenewCertificateArgs {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let renewal = CertificateRenewal::prepare(&target.cluster_file(self.config.as_deref()), self.id)
            .map_err(failed)?;
        let certify = CertifyNode {
            id: self.id,
            cluster_id: renewal.cluster_id().to_owned(),
            certificate: renewal.fingerprint().to_owned(),
            routine: !self.stolen,
        };
        call_any_node(target, &renewal.data_dir(), renewal.nodes(), &certify).await?;
        let created = renewal.complete().map_err(failed)?;

        let when = if self.stolen { "from now on" } else { "once it runs with this one" };
        let text =
            format!("Node {} has a new certificate. Its old ones are refused {when}.\n{created}", self.id);
        CommandOutput::new(&RenewReport { id: created.id, written: &created.written }, text)
    }
}

pub fn api_role(role: config::ConfiguredRole) -> NewNodeRole {
    match role {
        config::ConfiguredRole::Voter => NewNodeRole::Voter,
        config::ConfiguredRole::Standby => NewNodeRole::Standby,
        config::ConfiguredRole::Edge => NewNodeRole::Edge,
    }
}

#[allow(clippy::needless_pass_by_value, reason = "the form that map_err wants")]
pub fn failed(e: ProvisionError) -> CliError {
    CliError::Failed(e.to_string())
}

/// Calls the endpoint from the command line, otherwise the nodes of the file that run here, one after the other.
/// Trying the next one is safe: a node that could not be reached has done nothing.
pub async fn call_any_node<O: Operation>(
    target: &TargetNode,
    here: &Path,
    nodes: impl Iterator<Item = u64>,
    operation: &O,
) -> Result<O::Reply, CliError> {
    let clients = target.clients_at(here, nodes)?;
    let mut unreachable = None;
    for client in clients {
        match client.call(operation).await {
            Err(e @ CallError::Unreachable { .. }) => unreachable = Some(e),
            result => return Ok(result?),
        }
    }
    Err(unreachable.map_or_else(
        || {
            CliError::Usage(format!(
                "no node of the cluster runs in {}; name one with --endpoint",
                here.display()
            ))
        },
        CliError::Call,
    ))
}

pub async fn remove(target: &TargetNode, request: &RemoveNode) -> Result<CommandOutput, CliError> {
    let RemoveNode { id, dry_run, .. } = *request;
    let removed = target.client()?.call(request).await?;
    let voters = removed.voters.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
    let text = match dry_run {
        true => {
            format!("node {id} can be removed; nodes that would vote: {voters}. Nothing was changed.")
        }
        false => format!(
            "node {id} is removed for ever; nodes that vote now: {voters}\n\
                 Delete [node.{id}] from the configuration file, or give it to a new node with `cluster replace-node`."
        ),
    };
    CommandOutput::new(&removed, text)
}
