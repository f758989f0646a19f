//! Asks the WHOIS, RDAP and DAS of every node throughout a drill, for a domain that is registered.

use super::{
    DrillError,
    public_client::{Protocol, PublicClient, QueryResult},
    public_ports::{PublicPort, ports_of, query_pause},
};
use crate::consensus::RaftNode;
use config::ClusterFile;
use futures_util::future::join_all;
use operations::{ClusterStatus, DrillOutage, DrillReport, MemberStatus};
use parking_lot::Mutex;
use registry::{DomainName, engine::tables::DOMAIN, view::ViewCache};
use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};
use storage::{Read, View};
use tokio::{sync::watch, task::JoinSet, time::timeout};

/// How long a query may take, besides two round trips. A node that waits for the end of a fault must miss it.
const QUERY_TIMEOUT: Duration = Duration::from_secs(3);
/// Unanswered queries that are this close belong to one outage.
const OUTAGE_GAP_MS: u64 = 1_100;
/// The outages of a node that are told apart. The last one grows after that.
const OUTAGES_MAX: usize = 50;
/// How many domains are tried, to find one that the public can see.
const CANDIDATES_MAX: usize = 100;

/// What the queries to one node have shown.
#[derive(Default)]
struct NodeQueries {
    answered: u64,
    unanswered: u64,
    /// The unanswered queries that a stop by the drill doesn't explain.
    unexpected: u64,
    /// When the newest query began that got an answer.
    last_answered_ms: Option<u64>,
    outages: Vec<DrillOutage>,
    not_asked: Vec<&'static str>,
    is_stopped: bool,
}

impl NodeQueries {
    fn record_answer(&mut self, began_ms: u64) {
        self.answered += 1;
        self.last_answered_ms = self.last_answered_ms.max(Some(began_ms));
    }

    /// `was_stopped`: the node was stopped when the query began.
    fn record_silence(&mut self, query: DrillOutage, was_stopped: bool) {
        self.unanswered += 1;
        if !was_stopped && !self.is_stopped {
            self.unexpected += 1;
        }

        let is_full = self.outages.len() >= OUTAGES_MAX;
        match self.outages.last_mut() {
            Some(last) if is_full || query.from_ms <= last.to_ms + OUTAGE_GAP_MS => {
                last.from_ms = last.from_ms.min(query.from_ms);
                last.to_ms = last.to_ms.max(query.to_ms);
            }
            _ => self.outages.push(query),
        }
    }
}

type SharedQueries = Arc<Mutex<BTreeMap<u64, NodeQueries>>>;

/// The ports that have responded before the drill. The others may be behind a firewall or a proxy, and fail nothing.
pub(super) struct QueryTargets {
    /// `None` in a registry without domains.
    domain: Option<DomainName>,
    open: Vec<OpenPort>,
    nodes: BTreeMap<u64, NodeQueries>,
}

struct OpenPort {
    node: u64,
    client: PublicClient,
    pause: Duration,
}

impl QueryTargets {
    pub(super) async fn find(cluster: &RaftNode, status: &ClusterStatus, file: &ClusterFile) -> QueryTargets {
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
        let mut nodes = BTreeMap::from_iter(status.members.iter().map(|it| (it.id, NodeQueries::default())));
        for (node, service, connected) in join_all(attempts).await {
            match connected {
                Some((protocol, client)) => {
                    open.push(OpenPort { node, client, pause: query_pause(&settings, protocol) });
                }
                None => nodes.entry(node).or_default().not_asked.push(service),
            }
        }
        QueryTargets { domain, open, nodes }
    }

    /// Whether a node is asked often enough to get several queries during a fault of five seconds.
    pub(super) fn includes(&self, node: u64) -> bool {
        self.open.iter().any(|port| port.node == node && port.pause <= Duration::from_secs(1))
    }
}

/// The oldest of the first domains, because an edge may not have a new one yet.
fn public_domain(view: &View) -> Option<DomainName> {
    let candidates = view.range(&DOMAIN, ..).take(CANDIDATES_MAX).flatten();
    let public = candidates.filter(|(name, _)| is_public(view, name));
    public.min_by_key(|(_, domain)| domain.created).map(|(name, _)| name)
}

fn is_public(view: &View, name: &DomainName) -> bool {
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
            if matches!(client.query(domain).await, QueryResult::Found | QueryResult::Other) {
                return Some((*protocol, client));
            }
        }
    }
    None
}

/// Asks until it is finished or dropped.
pub(super) struct QueryProbe {
    nodes: SharedQueries,
    stop: watch::Sender<()>,
    clients: JoinSet<()>,
}

impl QueryProbe {
    /// Times count from `began`.
    pub(super) fn start(cluster: &RaftNode, targets: QueryTargets, began: Instant) -> QueryProbe {
        let nodes = Arc::new(Mutex::new(targets.nodes));
        let stop = watch::Sender::new(());
        let mut clients = JoinSet::new();
        for port in targets.open {
            let domain = targets.domain.clone();
            let queries = QueryLoop { cluster: cluster.clone(), nodes: nodes.clone(), port, domain, began };
            clients.spawn(queries.run(stop.subscribe()));
        }
        QueryProbe { nodes, stop, clients }
    }

    /// While the drill has stopped a node, it is expected to be silent.
    pub(super) fn set_stopped(&self, node: u64, is_stopped: bool) {
        self.nodes.lock().entry(node).or_default().is_stopped = is_stopped;
    }

    /// Whether a node has answered a query that began at or after this time.
    pub(super) fn has_answered_since(&self, node: u64, since_ms: u64) -> bool {
        self.nodes.lock().get(&node).is_some_and(|it| it.last_answered_ms >= Some(since_ms))
    }

    /// Waits for the queries in progress, so that a node that has just fallen silent is noticed too.
    pub(super) async fn finish(&mut self) {
        self.stop.send_replace(());
        while self.clients.join_next().await.is_some() {}
    }

    /// # Errors
    /// The node has left a query unanswered while it should have been running.
    pub(super) fn ensure_answered(&self, node: u64) -> Result<(), DrillError> {
        match self.nodes.lock().get(&node).map_or(0, |it| it.unexpected) {
            0 => Ok(()),
            count => Err(DrillError::Unanswered { node, count }),
        }
    }

    pub(super) fn fill_report(&self, report: &mut DrillReport) {
        let nodes = self.nodes.lock();
        for node in &mut report.nodes {
            let Some(queries) = nodes.get(&node.id) else { continue };
            node.answered = queries.answered;
            node.unanswered = queries.unanswered;
            node.not_asked = queries.not_asked.iter().map(ToString::to_string).collect();
            node.outages.clone_from(&queries.outages);
            node.was_stopped |= queries.is_stopped;
        }
    }
}

/// The queries to one port.
struct QueryLoop {
    cluster: RaftNode,
    nodes: SharedQueries,
    port: OpenPort,
    domain: Option<DomainName>,
    began: Instant,
}

impl QueryLoop {
    async fn run(self, mut stop: watch::Receiver<()>) {
        loop {
            self.ask().await;
            if timeout(self.port.pause, stop.changed()).await.is_ok() {
                return;
            }
        }
    }

    async fn ask(&self) {
        let now_ms = || self.began.elapsed().as_millis() as u64;
        let from_ms = now_ms();
        let was_stopped = self.nodes.lock().entry(self.port.node).or_default().is_stopped;

        let is_answered = match self.port.client.query(self.domain.as_ref()).await {
            QueryResult::Found => true,
            // Its registrar may have deleted the domain meanwhile.
            QueryResult::Other => {
                self.domain.as_ref().is_none_or(|name| !is_public(&self.cluster.store().view(), name))
            }
            QueryResult::NoResponse => false,
            QueryResult::RateLimited => return,
        };

        let mut nodes = self.nodes.lock();
        let node = nodes.entry(self.port.node).or_default();
        if is_answered {
            node.record_answer(from_ms);
        } else {
            node.record_silence(DrillOutage { from_ms, to_ms: now_ms() }, was_stopped);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silence_is_expected_only_around_a_stop_by_the_drill() {
        let query = |from_ms, to_ms| DrillOutage { from_ms, to_ms };
        let mut node = NodeQueries { is_stopped: true, ..NodeQueries::default() };

        node.record_silence(query(990, 1_010), false);
        node.is_stopped = false;
        node.record_silence(query(1_250, 4_250), true);
        assert_eq!((node.unanswered, node.unexpected), (2, 0));

        node.record_silence(query(9_000, 9_001), false);
        assert_eq!((node.unanswered, node.unexpected), (3, 1));
        assert_eq!(node.outages, [query(990, 4_250), query(9_000, 9_001)]);
    }
}
