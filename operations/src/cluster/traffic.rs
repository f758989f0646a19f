//! Adds up the public queries of all nodes.

use crate::{ApiError, Context, Query};
use net::{NetworkTraffic, enclosing_network};
use registry::repository::query_rules::QueryService;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

/// How many networks the reply names for each service.
const NETWORKS_MAX: usize = 10;

/// What one node knows of its queries. It travels between nodes, so its fields can't change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrafficReport {
    /// By the name of the service.
    pub queries_per_minute: BTreeMap<String, u64>,
    pub networks: Vec<NetworkCount>,
    /// False at an edge of several partitions, unless this cluster is its first.
    pub follows_rules: bool,
}

/// A [`NetworkTraffic`] of one service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NetworkCount {
    pub service: QueryService,
    pub traffic: NetworkTraffic,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberTraffic {
    pub id: u64,
    pub label: Option<String>,
    /// `None` if it did not answer, or its release doesn't count networks.
    pub report: Option<TrafficReport>,
}

/// Shows the WHOIS, RDAP and DAS queries of each node, and the networks that send the most.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowTraffic {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClusterTraffic {
    pub nodes: Vec<NodeTrafficView>,
    /// The busiest networks of the last five to ten minutes, the busiest first.
    pub networks: Vec<NetworkTrafficView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeTrafficView {
    pub id: u64,
    pub label: Option<String>,
    /// By service, over the last ten seconds. Absent if the node did not answer.
    pub queries_per_minute: Option<BTreeMap<String, u64>>,
    /// Whether it is an edge that follows the query rules of another partition.
    pub follows_other_rules: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NetworkTrafficView {
    /// The source that clearly sent most queries of one IPv4 /24 or IPv6 /56, or else the smallest network that has all.
    pub network: String,
    pub service: String,
    /// It has sent at least this many.
    pub queries: u64,
    /// How many of them a rate, a quota or a block has refused.
    pub limited: u64,
    /// The nodes that it has asked.
    pub nodes: Vec<u64>,
}

impl Query for ShowTraffic {
    async fn run(self, context: &Context) -> Result<ClusterTraffic, ApiError> {
        let members = context.services().control.traffic().await;
        let networks = busiest_networks(&members);
        Ok(ClusterTraffic { nodes: members.into_iter().map(node_view).collect(), networks })
    }
}

fn node_view(MemberTraffic { id, label, report }: MemberTraffic) -> NodeTrafficView {
    let follows_other_rules = report.as_ref().is_some_and(|report| !report.follows_rules);
    let mut queries_per_minute = report.map(|report| report.queries_per_minute);
    // An edge may send any text.
    if let Some(rates) = &mut queries_per_minute {
        rates.retain(|service, _| QueryService::parse(service).is_some());
    }
    NodeTrafficView { id, label, queries_per_minute, follows_other_rules }
}

struct NetworkSum {
    traffic: NetworkTraffic,
    nodes: BTreeSet<u64>,
}

fn busiest_networks(members: &[MemberTraffic]) -> Vec<NetworkTrafficView> {
    let mut sums: BTreeMap<(IpAddr, QueryService), NetworkSum> = BTreeMap::new();
    for member in members {
        for count in member.report.iter().flat_map(|report| &report.networks) {
            let NetworkCount { service, traffic } = *count;
            let sum = sums
                .entry((enclosing_network(traffic.network), service))
                .and_modify(|sum| sum.traffic.merge(traffic))
                .or_insert(NetworkSum { traffic, nodes: BTreeSet::new() });
            sum.nodes.insert(member.id);
        }
    }

    let mut busiest = Vec::from_iter(sums.into_iter().map(|((_, service), sum)| NetworkTrafficView {
        network: sum.traffic.origin().to_string(),
        service: service.to_string(),
        queries: sum.traffic.queries,
        limited: sum.traffic.limited,
        nodes: sum.nodes.into_iter().collect(),
    }));
    busiest.sort_by_key(|it| Reverse(it.queries));

    // Each service gets its share. Otherwise the registrars' DAS would hide a scraper of WHOIS.
    let mut listed: BTreeMap<String, usize> = BTreeMap::new();
    busiest.retain(|it| {
        let count = listed.entry(it.service.clone()).or_default();
        *count += 1;
        *count <= NETWORKS_MAX
    });
    busiest
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(id: u64, networks: impl IntoIterator<Item = NetworkCount>) -> MemberTraffic {
        let report = TrafficReport { networks: networks.into_iter().collect(), ..TrafficReport::default() };
        MemberTraffic { id, label: None, report: Some(report) }
    }

    fn count(service: QueryService, network: &str, queries: u64) -> NetworkCount {
        NetworkCount { service, traffic: NetworkTraffic::of_source(network.parse().unwrap(), queries, 1) }
    }

    #[test]
    fn a_scraper_is_added_up_over_nodes_and_not_hidden_by_another_service() {
        let registrars = (0..30).map(|number| count(QueryService::Das, &format!("10.0.{number}.1/32"), 9000));
        let members = [
            member(1, registrars),
            member(4, [count(QueryService::Whois, "192.0.2.1/32", 300)]),
            member(5, [count(QueryService::Whois, "192.0.2.2/32", 200)]),
        ];
        let scraper = NetworkTrafficView {
            network: "192.0.2.0/30".into(),
            service: "whois".into(),
            queries: 500,
            limited: 2,
            nodes: vec![4, 5],
        };
        assert_eq!(busiest_networks(&members)[NETWORKS_MAX..], [scraper]);
    }
}
