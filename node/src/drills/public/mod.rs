//! Finds the public ports that a drill can ask, and a domain to ask for. It knows a node only as the public does, and by
//! the addresses that it reports.

mod client;
mod ports;

use crate::consensus::RaftNode;
pub use client::QueryResult;
use client::{Protocol, PublicClient};
use config::ClusterFile;
use futures_util::future::join_all;
use operations::cluster::{ClusterStatus, MemberStatus};
use ports::{PublicPort, ports_of, query_pause};
use registry::{DomainName, engine::tables::DOMAIN, view::ViewCache};
use std::{collections::BTreeMap, time::Duration};
use storage::{Read, View};

/// How long a query may take, besides two round trips. A node that waits for the end of a fault must miss it.
const QUERY_TIMEOUT: Duration = Duration::from_secs(3);
/// One late answer must not leave a port unchecked.
const CONNECT_ATTEMPTS: usize = 2;
/// How many domains are tried, to find one that the public can see.
const CANDIDATES_MAX: usize = 100;

/// The ports that have responded before the drill. The others may be behind a firewall or a proxy, and fail nothing.
#[derive(Default)]
pub struct QueryTargets {
    /// `None` in a registry without domains.
    pub domain: Option<DomainName>,
    pub open: Vec<OpenPort>,
    /// The other services, by node.
    pub not_asked: BTreeMap<u64, Vec<&'static str>>,
}

pub struct OpenPort {
    pub node: u64,
    pub client: PublicClient,
    pub pause: Duration,
}

impl QueryTargets {
    pub async fn find(cluster: &RaftNode, status: &ClusterStatus, file: &ClusterFile) -> QueryTargets {
        let domain = public_domain(&cluster.store().view());
        // The store reports a failed read itself.
        let settings = crate::public_settings::in_force(&cluster.store().view(), file).unwrap_or_default();

        let mut attempts = Vec::new();
        for member in &status.members {
            let raft = cluster.address_of(member.id).unwrap_or_default();
            for port in ports_of(member, &raft, status, file) {
                let domain = domain.as_ref();
                attempts.push(async move { (member.id, port.service, connect(member, &port, domain).await) });
            }
        }

        let mut open = Vec::new();
        let mut not_asked: BTreeMap<u64, Vec<&'static str>> = BTreeMap::new();
        for (node, service, connected) in join_all(attempts).await {
            match connected {
                Some((protocol, client)) => {
                    open.push(OpenPort { node, client, pause: query_pause(&settings, protocol) });
                }
                None => not_asked.entry(node).or_default().push(service),
            }
        }
        QueryTargets { domain, open, not_asked }
    }

    /// Whether a node is asked often enough to get several queries during a fault of five seconds.
    pub fn includes(&self, node: u64) -> bool {
        self.open.iter().any(|port| port.node == node && port.pause <= Duration::from_secs(1))
    }
}

/// The oldest of the first domains, because an edge may not have a new one yet.
fn public_domain(view: &View) -> Option<DomainName> {
    let candidates = view.range(&DOMAIN, ..).take(CANDIDATES_MAX).flatten();
    let public = candidates.filter(|(name, _)| is_public(view, name));
    public.min_by_key(|(_, domain)| domain.created).map(|(name, _)| name)
}

pub fn is_public(view: &View, name: &DomainName) -> bool {
    matches!(registry::view::domain(view, &ViewCache::default(), name), Ok(Some(_)))
}

/// A client for the first address of a port that responds. A wrong response counts too: it is no firewall.
async fn connect(
    member: &MemberStatus,
    port: &PublicPort,
    domain: Option<&DomainName>,
) -> Option<(Protocol, PublicClient)> {
    let limit = QUERY_TIMEOUT + 2 * Duration::from_millis(member.round_trip_ms.unwrap_or(0));
    for (protocol, host) in &port.addresses {
        for address in dial::look_up(host).addresses().await.unwrap_or_default() {
            let client = PublicClient::new(*protocol, address, limit).ok()?;
            for _ in 0..CONNECT_ATTEMPTS {
                if matches!(client.query(domain).await, QueryResult::Found | QueryResult::Other) {
                    return Some((*protocol, client));
                }
            }
        }
    }
    None
}
