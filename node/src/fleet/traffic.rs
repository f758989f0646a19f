//! Asks all nodes for their public queries.

use super::Fleet;
use futures_util::future::join_all;
use net::QueryLimiters;
use operations::cluster::{MemberTraffic, NetworkCount, TrafficReport};
use raft::RaftRole;
use registry::repository::query_rules::QueryService;
use std::time::Duration;
use storage::codec;

/// The only byte of a request for a [`TrafficReport`].
pub const TRAFFIC_REQUEST: u8 = 0xD9;
/// For a near node. The network allows a distant one more, and counts connecting separately.
const TIMEOUT: Duration = Duration::from_secs(1);
/// For each service. This many always fit into one response.
const NETWORKS_MAX: usize = 200;

/// What counts the public queries of this process.
pub struct QueryCounts {
    pub metrics: net::Metrics,
    pub limiters: QueryLimiters,
    /// Whether the limiters follow this cluster, and not another partition.
    pub follows_rules: bool,
}

impl Fleet {
    /// The response to [`TRAFFIC_REQUEST`]. An edge must not learn who asks other nodes, so it gets an empty report.
    pub fn handle_traffic_request(&self, asker: RaftRole) -> Vec<u8> {
        let report = if asker == RaftRole::Edge { TrafficReport::default() } else { self.own_traffic() };
        codec::encode_record(&report)
    }

    pub async fn traffic(&self) -> Vec<MemberTraffic> {
        let nodes = Vec::from_iter(self.cluster.status().members.into_keys());
        join_all(nodes.into_iter().map(|id| self.traffic_of(id))).await
    }

    async fn traffic_of(&self, id: u64) -> MemberTraffic {
        MemberTraffic { id, label: self.label(id), report: self.traffic_report(id).await }
    }

    async fn traffic_report(&self, node: u64) -> Option<TrafficReport> {
        if node == self.cluster.id() {
            return Some(self.own_traffic());
        }
        // Pages don't wait for a node that was silent a moment ago.
        if self.timed_out().contains(&node) {
            return None;
        }
        let response = self.cluster.request(node, vec![TRAFFIC_REQUEST], TIMEOUT).await.ok()?;
        codec::decode_record(&response).ok()
    }

    fn own_traffic(&self) -> TrafficReport {
        let QueryLimiters { whois, das, rdap } = &self.queries.limiters;
        let mut networks = Vec::new();
        for (service, limiter) in
            [(QueryService::Whois, whois), (QueryService::Das, das), (QueryService::Rdap, rdap)]
        {
            let busiest = limiter.busiest_networks(NETWORKS_MAX);
            networks.extend(busiest.into_iter().map(|traffic| NetworkCount { service, traffic }));
        }

        let queries_per_minute = self.state.lock().query_rates.per_minute();
        TrafficReport { queries_per_minute, networks, follows_rules: self.queries.follows_rules }
    }
}
