//! Where a drill asks a node's public services, and how often.

use super::client::Protocol;
use config::{ClusterFile, NodeAddress};
use operations::cluster::{ClusterStatus, MemberStatus};
use registry::{cluster::node::NodeRole, repository::public_settings::PublicSettings};
use std::{collections::BTreeMap, net::SocketAddr, time::Duration};

/// The shortest pause between two queries to one port.
const PAUSE_MIN: Duration = Duration::from_millis(250);

/// The services, each with the keys of `cluster.toml` that can name its port. The first that answers is used.
const SERVICES: [(&str, &[(&str, Protocol)]); 3] = [
    ("whois", &[("whois", Protocol::Whois)]),
    ("rdap", &[("rdap_https", Protocol::RdapOverTls), ("rdap", Protocol::Rdap)]),
    ("das", &[("das", Protocol::Das)]),
];

/// A service that a node offers.
pub(super) struct PublicPort {
    pub(super) service: &'static str,
    /// `HOST:PORT`. Empty if no address certainly leads to this node.
    pub(super) addresses: Vec<(Protocol, String)>,
}

/// `raft` is where this node reaches the member. What the member itself says about that can't be trusted.
pub(super) fn ports_of(
    member: &MemberStatus,
    raft: &str,
    status: &ClusterStatus,
    file: &ClusterFile,
) -> Vec<PublicPort> {
    let configured = configured_addresses(file, member.id);
    let listeners = if member.reachable { &member.addresses } else { &configured };

    let mut ports = Vec::new();
    for (service, keys) in SERVICES {
        // Of a silent node that this node's file lacks, nothing is known.
        if !listeners.is_empty() && !keys.iter().any(|(key, _)| listeners.contains_key(*key)) {
            continue;
        }

        let mut addresses = Vec::new();
        for (key, protocol) in keys {
            let Some(listener) = listeners.get(*key) else { continue };
            let is_configured = configured.get(*key) == Some(listener);
            addresses
                .extend(address_of(member, raft, status, listener, is_configured).map(|at| (*protocol, at)));
        }
        ports.push(PublicPort { service, addresses });
    }
    ports
}

fn configured_addresses(file: &ClusterFile, id: u64) -> BTreeMap<String, String> {
    let listeners = file.nodes.get(&id).into_iter().flat_map(|node| node.listeners());
    listeners.map(|(key, address)| (key.to_owned(), address.to_string())).collect()
}

/// Where to connect for one of a member's listeners.
fn address_of(
    member: &MemberStatus,
    raft: &str,
    status: &ClusterStatus,
    listener: &str,
    is_configured: bool,
) -> Option<String> {
    let at: SocketAddr = listener.parse().ok()?;
    let machine_ip = raft.parse::<NodeAddress>().ok()?.ip();

    if at.ip().is_unspecified() {
        let (host, _) = raft.rsplit_once(':')?;
        return Some(format!("{host}:{}", at.port()));
    }
    if Some(at.ip()) == machine_ip {
        return Some(listener.to_owned());
    }

    // A port on loopback is for a proxy on its own machine, and an anycast address leads to any node.
    let is_remote_loopback = at.ip().is_loopback() && member.id != status.node;
    let has_listener = |other: &&MemberStatus| other.addresses.values().any(|address| address == listener);
    let is_anycast = !at.ip().is_loopback() && status.members.iter().filter(has_listener).count() > 1;
    // An edge may have been stolen, so it can't send this node to another machine.
    let is_trusted = is_configured || member.role != NodeRole::Edge;
    (is_trusted && !is_remote_loopback && !is_anycast).then(|| listener.to_owned())
}

/// The pause between two queries. A drill takes at most half of what the rate limit gives to one address.
pub(super) fn query_pause(settings: &PublicSettings, protocol: Protocol) -> Duration {
    let limit = match protocol {
        Protocol::Whois => settings.whois,
        Protocol::Das => settings.das,
        Protocol::Rdap | Protocol::RdapOverTls => settings.rdap,
    };
    let rates = [limit.per_source, limit.per_network];
    match rates.into_iter().filter(|rate| *rate > 0).min() {
        Some(per_minute) => (Duration::from_mins(2) / per_minute).max(PAUSE_MIN),
        None => PAUSE_MIN,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(id: u64, role: NodeRole, raft: &str, whois: &str) -> MemberStatus {
        let addresses = BTreeMap::from([("raft".into(), raft.into()), ("whois".into(), whois.into())]);
        MemberStatus { id, role: role.into(), addresses, reachable: true, ..MemberStatus::default() }
    }

    #[test]
    fn only_an_address_that_leads_to_the_node_is_asked() {
        let cases = [
            (member(1, NodeRole::Voter, "192.0.2.1:7001", "127.0.0.1:43"), Some("127.0.0.1:43")),
            (member(2, NodeRole::Voter, "192.0.2.2:7001", "127.0.0.1:43"), None),
            (member(3, NodeRole::Voter, "192.0.2.3:7001", "198.51.100.3:43"), Some("198.51.100.3:43")),
            (member(4, NodeRole::Edge, "edge.example:7001", "0.0.0.0:43"), Some("edge.example:43")),
            (member(5, NodeRole::Edge, "[2001:db8::5]:7001", "[::]:43"), Some("[2001:db8::5]:43")),
            (member(6, NodeRole::Edge, "192.0.2.6:7001", "10.0.0.1:25"), None),
            (member(7, NodeRole::Standby, "192.0.2.7:7001", "203.0.113.1:43"), None),
            (member(8, NodeRole::Standby, "192.0.2.8:7001", "203.0.113.1:43"), None),
        ];
        let members = cases.iter().map(|(member, _)| member.clone()).collect();
        let status = ClusterStatus { node: 1, members, ..ClusterStatus::default() };

        for (member, expected) in &cases {
            let address =
                address_of(member, &member.addresses["raft"], &status, &member.addresses["whois"], false);
            assert_eq!(address.as_deref(), *expected, "node {}", member.id);
        }

        let liar = member(9, NodeRole::Edge, "10.0.0.1:7001", "0.0.0.0:25");
        let address = address_of(&liar, "192.0.2.9:7001", &status, "0.0.0.0:25", false);
        assert_eq!(address.as_deref(), Some("192.0.2.9:25"));
    }

    #[test]
    fn queries_take_half_of_the_lowest_rate_limit() {
        let mut limits = PublicSettings::default();
        assert_eq!(query_pause(&limits, Protocol::Whois), Duration::from_secs(1));
        assert_eq!(query_pause(&limits, Protocol::Das), PAUSE_MIN);

        limits.rdap.per_source = 0;
        limits.rdap.per_network = 12;
        assert_eq!(query_pause(&limits, Protocol::Rdap), Duration::from_secs(10));
    }
}
