//! `namingo-admin cluster add-node`, `remove-node` and `renew-certificate`: adding and removing nodes, and replacing
//! their certificates.

use crate::{
    answer::{Answer, Stop},
    target::{Target, cluster_file},
};
use admin::{
    CallError,
    wire::{NodeAllocate, NodeAllocated, NodeCertify, NodeRemove, Operation, Role},
};
use clap::Args;
use cluster::{Address, Addresses, Admission, AdmissionError, Renewal};
use serde::Serialize;
use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
};

#[derive(Debug, Args)]
pub struct Add {
    /// The cluster's file; the new node's section is added at its end
    /// [env: NAMINGO_CONFIG] [default: cluster.toml, or else /etc/namingo/cluster.toml]
    #[arg(long, value_name = "FILE", default_value_os_t = cluster_file(), hide_default_value = true)]
    config: PathBuf,
    /// What the node is for: voter, standby or edge
    #[arg(long, value_name = "ROLE")]
    role: cluster::Role,
    /// Where its peers reach it
    #[arg(long, value_name = "ADDR")]
    raft: Address,
    /// Where administrators reach it
    #[arg(long, value_name = "ADDR")]
    admin: Address,
    /// Plain HTTP: metrics, health, readiness
    #[arg(long, value_name = "ADDR")]
    metrics: Option<SocketAddr>,
    #[arg(long, value_name = "ADDR", help = "EPP over TLS; not for an edge")]
    epp: Option<SocketAddr>,
    #[arg(long, value_name = "ADDR")]
    whois: Option<SocketAddr>,
    #[arg(long, value_name = "ADDR")]
    das: Option<SocketAddr>,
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
    /// The sealing keys, as `keys export` wrote them [default: those of a node whose directory is here]
    #[arg(long, value_name = "FILE")]
    keys: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct Remove {
    /// The node
    #[arg(value_name = "N")]
    id: u64,
    /// Remove it even if that leaves one voter, or an even number of voters
    #[arg(long)]
    yes: bool,
    /// Only check whether the node could be removed
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Args)]
pub struct Renew {
    /// The node
    #[arg(value_name = "N")]
    id: u64,
    /// The cluster's file [env: NAMINGO_CONFIG] [default: cluster.toml, or else /etc/namingo/cluster.toml]
    #[arg(long, value_name = "FILE", default_value_os_t = cluster_file(), hide_default_value = true)]
    config: PathBuf,
}

/// The files that `renew-certificate` created, as JSON.
#[derive(Serialize)]
struct Renewed<'a> {
    id: u64,
    written: &'a Path,
}

/// The files that `add-node` created, as JSON.
#[derive(Serialize)]
struct Added<'a> {
    id: u64,
    written: &'a Path,
    config: &'a Path,
}

impl Add {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let addresses = Addresses {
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
        let prepared = Admission::prepare(&self.config, self.role, addresses, self.keys.as_deref());
        let admission = prepared.map_err(failed)?;
        let allocate = NodeAllocate {
            role: wire_role(self.role),
            cluster_id: admission.cluster_id().to_owned(),
            at_least: admission.highest(),
        };
        let here = (admission.data_dir(), admission.nodes());
        let NodeAllocated { id, contacts } = ask(target, here, &allocate).await?;
        let made = admission.complete(id, contacts).map_err(failed)?;
        Answer::new(&Added { id, written: &made.written, config: &made.config }, made.to_string())
    }
}

impl Renew {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let renewal = Renewal::prepare(&self.config, self.id).map_err(failed)?;
        let certify = NodeCertify {
            id: self.id,
            cluster_id: renewal.cluster_id().to_owned(),
            certificate: renewal.fingerprint().to_owned(),
        };
        ask(target, (renewal.data_dir(), renewal.nodes()), &certify).await?;
        let made = renewal.complete().map_err(failed)?;
        Answer::new(&Renewed { id: made.id, written: &made.written }, made.to_string())
    }
}

pub fn wire_role(role: cluster::Role) -> Role {
    match role {
        cluster::Role::Voter => Role::Voter,
        cluster::Role::Standby => Role::Standby,
        cluster::Role::Edge => Role::Edge,
    }
}

#[allow(clippy::needless_pass_by_value, reason = "the form that map_err wants")]
pub fn failed(e: AdmissionError) -> Stop {
    Stop::Failed(e.to_string())
}

/// Asks the endpoint from the command line, otherwise the nodes of the file that run here, one after the other. Trying
/// the next one is safe: a node that could not be reached has done nothing.
pub async fn ask<O: Operation>(
    target: &Target,
    (here, nodes): (PathBuf, impl Iterator<Item = u64>),
    operation: &O,
) -> Result<O::Reply, Stop> {
    let clients = target.clients_at(&here, nodes)?;
    let mut unreachable = None;
    for client in clients {
        match client.call(operation).await {
            Err(e @ CallError::Unreachable { .. }) => unreachable = Some(e),
            answer => return Ok(answer?),
        }
    }
    Err(unreachable.map_or_else(
        || {
            Stop::Usage(format!(
                "no node of the cluster runs in {}; name one with --endpoint",
                here.display()
            ))
        },
        Stop::Call,
    ))
}

impl Remove {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let Remove { id, yes, dry_run } = self;
        let removed = target.client()?.call(&NodeRemove { id, accept: yes, dry_run }).await?;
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
        Answer::new(&removed, text)
    }
}
