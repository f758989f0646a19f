//! Asks the WHOIS, RDAP and DAS of every node throughout a drill, for a domain that is registered.

use crate::drills::{
    host::DrillHost,
    problem::{Delay, Finding, Problem},
    public::{OpenPort, QueryResult, QueryTargets, is_public},
};
use operations::cluster::{DrillOutage, DrillReport};
use parking_lot::Mutex;
use registry::DomainName;
use std::{collections::BTreeMap, sync::Arc};
use tokio::{
    sync::watch,
    task::JoinSet,
    time::{Instant, timeout},
};

/// Unanswered queries that are this close belong to one outage.
const OUTAGE_GAP_MS: u64 = 1_100;
/// The outages of a node that are told apart. The last one grows after that.
const OUTAGES_MAX: usize = 50;

/// What the queries to one node have shown.
#[derive(Default)]
struct NodeQueries {
    answered: u64,
    unanswered: u64,
    /// The unanswered queries that a stop by the drill doesn't explain.
    unexpected: u64,
    first_unexpected_ms: Option<u64>,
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
            self.first_unexpected_ms.get_or_insert(query.from_ms);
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

/// Asks until it is finished or dropped.
pub struct QueryProbe {
    nodes: SharedQueries,
    stop: watch::Sender<()>,
    clients: JoinSet<()>,
}

impl QueryProbe {
    /// Times count from `began`.
    pub fn start(host: &Arc<dyn DrillHost>, targets: QueryTargets, began: Instant) -> QueryProbe {
        let nodes = SharedQueries::default();
        for (node, not_asked) in targets.not_asked {
            nodes.lock().insert(node, NodeQueries { not_asked, ..NodeQueries::default() });
        }

        let stop = watch::Sender::new(());
        let mut clients = JoinSet::new();
        for port in targets.open {
            let domain = targets.domain.clone();
            let queries = QueryLoop { host: host.clone(), nodes: nodes.clone(), port, domain, began };
            clients.spawn(queries.run(stop.subscribe()));
        }
        QueryProbe { nodes, stop, clients }
    }

    /// While the drill has stopped a node, it is expected to be silent.
    pub fn set_stopped(&self, node: u64, is_stopped: bool) {
        self.nodes.lock().entry(node).or_default().is_stopped = is_stopped;
    }

    /// Whether a node has answered a query that began at or after this time.
    pub fn has_answered_since(&self, node: u64, since_ms: u64) -> bool {
        self.nodes.lock().get(&node).is_some_and(|it| it.last_answered_ms >= Some(since_ms))
    }

    /// Waits for the queries in progress, so that a node that has just fallen silent is noticed too.
    pub async fn finish(&mut self) {
        self.stop.send_replace(());
        while self.clients.join_next().await.is_some() {}
    }

    /// The queries that a node has left unanswered while it should have been running, if there are any.
    pub fn finding(&self, node: u64) -> Option<Finding> {
        let nodes = self.nodes.lock();
        let queries = nodes.get(&node)?;
        let at_ms = queries.first_unexpected_ms?;
        let problem = Problem::Delay { node, what: Delay::Unanswered(queries.unexpected) };
        Some(Finding { problem, at_ms: Some(at_ms) })
    }

    pub fn fill_report(&self, report: &mut DrillReport) {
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
    host: Arc<dyn DrillHost>,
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
            QueryResult::Other => self.domain.as_ref().is_none_or(|name| !is_public(&self.host.view(), name)),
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
