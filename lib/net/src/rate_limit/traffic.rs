//! The networks that send the most queries, by the Space-Saving algorithm in each set of a table. Nothing is stored of a
//! single query.

use super::address_table::{AddressTable, Evictable};
use crate::connections_per_source::{network_of, source_block};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::{cmp::Reverse, collections::BTreeMap, net::IpAddr, time::Duration};

/// How many networks a period counts at once.
const NETWORKS_MAX: usize = 2048;
const PERIOD_S: u64 = 300;

/// The queries of one IPv4 /24 or IPv6 /56. The counts are never too high. They are too low if others have displaced the
/// network meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NetworkTraffic {
    /// The smallest part of it that has all sources of these queries.
    pub network: IpNet,
    pub queries: u64,
    /// Those of them that were refused.
    pub limited: u64,
    /// The candidate of Boyer and Moore's majority vote.
    main_source: IpNet,
    /// Its queries that no query of another source has cancelled.
    lead: u64,
}

impl NetworkTraffic {
    pub fn of_source(source: IpNet, queries: u64, limited: u64) -> NetworkTraffic {
        NetworkTraffic { network: source, queries, limited, main_source: source, lead: queries }
    }

    /// What a rule should name. If one source clearly sent most queries, that spares its neighbours.
    pub fn origin(&self) -> IpNet {
        if self.lead > self.queries / 2 { self.main_source } else { self.network }
    }

    /// Adds other counts of the same [`enclosing_network`].
    pub fn merge(&mut self, more: NetworkTraffic) {
        while !self.network.contains(&more.network)
            && let Some(wider) = self.network.supernet()
        {
            self.network = wider;
        }

        if more.main_source == self.main_source {
            self.lead = self.lead.saturating_add(more.lead);
        } else {
            if more.lead > self.lead {
                self.main_source = more.main_source;
            }
            self.lead = self.lead.abs_diff(more.lead);
        }

        self.queries = self.queries.saturating_add(more.queries);
        self.limited = self.limited.saturating_add(more.limited);
    }
}

/// The first address of the IPv4 /24 or IPv6 /56 that `part` is counted in.
pub fn enclosing_network(part: IpNet) -> IpAddr {
    network_of(part.addr())
}

#[derive(Clone, Copy, Default)]
struct Counter {
    period: u64,
    /// The queries of this network, and of those that it has displaced.
    weight: u64,
    traffic: Option<NetworkTraffic>,
}

impl Evictable for Counter {
    type Rank = (u64, u64);

    fn rank(&self) -> (u64, u64) {
        (self.period, self.weight)
    }

    fn successor(&self) -> Counter {
        Counter { traffic: None, ..*self }
    }
}

/// One table for the even periods, and one for the odd ones.
pub(super) struct TrafficSketch([AddressTable<Counter>; 2]);

impl TrafficSketch {
    pub(super) fn new() -> TrafficSketch {
        TrafficSketch([AddressTable::new(NETWORKS_MAX), AddressTable::new(NETWORKS_MAX)])
    }

    pub(super) fn count(&self, client: IpAddr, queries: u32, is_limited: bool, now: Duration) {
        let queries = u64::from(queries);
        let source = IpNet::new_assert(source_block(client), if client.is_ipv4() { 32 } else { 64 });
        let new = NetworkTraffic::of_source(source, queries, if is_limited { queries } else { 0 });

        let period = now.as_secs() / PERIOD_S;
        self.0[(period % 2) as usize].update(network_of(client), |counter| {
            if counter.period != period {
                *counter = Counter { period, ..Counter::default() };
            }
            counter.weight += queries;
            match &mut counter.traffic {
                Some(traffic) => traffic.merge(new),
                None => counter.traffic = Some(new),
            }
        });
    }

    /// Of the current period and the one before it.
    pub(super) fn busiest(&self, now: Duration, max: usize) -> Vec<NetworkTraffic> {
        let period = now.as_secs() / PERIOD_S;
        let recent = self.0.iter().flat_map(|table| table.values()).filter(|it| it.period + 1 >= period);

        let mut sums: BTreeMap<IpAddr, NetworkTraffic> = BTreeMap::new();
        for traffic in recent.filter_map(|counter| counter.traffic) {
            sums.entry(enclosing_network(traffic.network))
                .and_modify(|sum| sum.merge(traffic))
                .or_insert(traffic);
        }

        let mut busiest = Vec::from_iter(sums.into_values());
        busiest.sort_by_key(|traffic| Reverse(traffic.queries));
        busiest.truncate(max);
        busiest
    }

    #[cfg(test)]
    pub(super) fn bytes(&self) -> usize {
        self.0.iter().map(AddressTable::bytes).sum()
    }
}
