//! Chooses the addresses at which each name server reaches the nodes.

use crate::{cluster::ClusterStatus, doctor::Probe};
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    net::{IpAddr, Ipv6Addr, SocketAddr, UdpSocket},
};

/// The primaries in a provider's files, with what they were chosen from.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ChosenPrimaries {
    nodes: Vec<Node>,
    /// For each server that takes the zones from the registry. Empty if no address suits it.
    pub(super) by_server: BTreeMap<SocketAddr, Vec<SocketAddr>>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Node {
    id: u64,
    dns: SocketAddr,
    raft: String,
}

impl ChosenPrimaries {
    /// Warns of each node that is left out.
    pub(super) async fn choose(
        cluster: &ClusterStatus,
        servers: &[SocketAddr],
        warnings: &mut Vec<String>,
    ) -> ChosenPrimaries {
        let unknown =
            |id: u64| format!("node {id} is left out, because its dns address is unknown; see --primary");
        let mut nodes = Vec::new();
        for member in &cluster.members {
            let raft = member.addresses.get("raft").cloned().unwrap_or_default();
            match member.addresses.get("dns").and_then(|dns| dns.parse().ok()) {
                Some(dns) => nodes.push(Node { id: member.id, dns, raft }),
                None if member.reachable => {}
                None => warnings.push(unknown(member.id)),
            }
        }

        let machines = look_up(&nodes).await;
        let mut by_server: BTreeMap<_, _> = servers.iter().map(|at| (*at, Vec::new())).collect();
        for (node, machine) in nodes.iter().zip(machines) {
            let Ok(machine) = machine else {
                warnings.push(unknown(node.id));
                continue;
            };
            for (server, primaries) in &mut by_server {
                match node.address_for(server.ip(), &machine, is_own) {
                    Some(at) => primaries.push(at),
                    None => warnings.push(format!(
                        "node {} is left out for {server}, which can reach none of its known addresses; see --primary",
                        node.id
                    )),
                }
            }
        }
        ChosenPrimaries { nodes, by_server }
    }

    /// Whether the choice would be the same now. Only the node that made it can tell, because machines get different
    /// answers for a name.
    pub async fn check(&self) -> Probe {
        match look_up(&self.nodes).await.into_iter().collect::<Result<Vec<_>, _>>() {
            Ok(machines) => self.compare(&machines),
            Err(error) => Probe::Unknown(error.to_string()),
        }
    }

    fn compare(&self, machines: &[Vec<IpAddr>]) -> Probe {
        for (server, written) in &self.by_server {
            let nodes = self.nodes.iter().zip(machines);
            let current: Vec<_> =
                nodes.filter_map(|(node, machine)| node.address_for(server.ip(), machine, is_own)).collect();
            if current != *written {
                return Probe::Failed(format!(
                    "{server} takes the zones from {}, but the nodes' names now give {}",
                    list(written),
                    list(&current)
                ));
            }
        }
        Probe::Passed(())
    }
}

impl Node {
    /// The addresses of its machine. If it listens on all, those are where its peers reach it.
    async fn machine(&self) -> Result<Vec<IpAddr>, dial::LookupError> {
        let ip = self.dns.ip();
        if !ip.is_unspecified() && !ip.is_loopback() {
            return Ok(vec![ip]);
        }
        match dial::look_up(&self.raft).addresses().await {
            Ok(found) => Ok(found.iter().map(SocketAddr::ip).collect()),
            // A server on loopback still reaches it.
            Err(_) if ip.is_loopback() => Ok(Vec::new()),
            Err(error) => Err(error),
        }
    }

    /// `None`: the server can reach none of the addresses on which the node is known to listen.
    fn address_for(
        &self,
        server: IpAddr,
        machine: &[IpAddr],
        is_own: fn(IpAddr) -> bool,
    ) -> Option<SocketAddr> {
        let is_beside = server.is_loopback()
            || machine.contains(&server)
            || (is_own(server) && machine.iter().copied().any(is_own));
        let suits = |ip: &IpAddr| match ip {
            _ if ip.is_loopback() && !is_beside => false,
            IpAddr::V4(_) => true,
            // 0.0.0.0 takes no IPv6, and a link-local address would need the server's interface.
            IpAddr::V6(ip) => self.dns.is_ipv6() && !ip.is_unicast_link_local(),
        };

        let known = if self.dns.ip().is_unspecified() { machine.to_vec() } else { vec![self.dns.ip()] };
        // The choice must not depend on the order of the answer, so that the files stay the same.
        let rank = |ip: &IpAddr| (ip.is_loopback(), ip.is_ipv4() != server.is_ipv4(), *ip);
        let ip = known.into_iter().filter(suits).min_by_key(rank)?;
        Some(SocketAddr::new(ip, self.dns.port()))
    }
}

/// For the primaries that the user names. Loopback is not refused, because a tunnel or another node may be there.
pub(super) fn loopback_warnings(named: &[SocketAddr], servers: &[SocketAddr]) -> Vec<String> {
    let mut warnings = Vec::new();
    for primary in named.iter().filter(|at| at.ip().is_loopback()) {
        for server in servers.iter().filter(|at| !at.ip().is_loopback() && !is_own(at.ip())) {
            warnings.push(format!(
                "the primary {primary} is a loopback address, so {server} will ask its own machine, not this node's"
            ));
        }
    }
    warnings
}

/// All look-ups begin at once, so that a dead resolver costs its time only once.
async fn look_up(nodes: &[Node]) -> Vec<Result<Vec<IpAddr>, dial::LookupError>> {
    let lookups: Vec<_> = nodes.iter().map(Node::machine).collect();
    join_all(lookups).await
}

/// Asks the routes, and sends nothing. Binding alone proves nothing on a machine with `ip_nonlocal_bind`.
fn is_own(ip: IpAddr) -> bool {
    // IPv4 has no route from a foreign source. IPv6 has one, but by itself chooses an own destination as the source.
    let source = if ip.is_ipv4() { ip } else { IpAddr::V6(Ipv6Addr::UNSPECIFIED) };
    let Ok(socket) = UdpSocket::bind((source, 0)) else { return false };
    socket.connect((ip, 53)).is_ok() && socket.local_addr().is_ok_and(|at| at.ip() == ip)
}

fn list(addresses: &[SocketAddr]) -> String {
    if addresses.is_empty() {
        return "no address that it can reach".to_owned();
    }
    Vec::from_iter(addresses.iter().map(ToString::to_string)).join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_distant_server_with_a_loopback_primary_gets_a_warning() {
        let addresses: [SocketAddr; 2] = ["127.0.0.1:53", "192.0.2.53:53"].map(|at| at.parse().unwrap());
        let warnings = loopback_warnings(&addresses, &addresses);
        assert_eq!(warnings.len(), 1, "{warnings:?}");
        assert!(warnings[0].contains("127.0.0.1:53 is a loopback address, so 192.0.2.53:53"));
    }

    #[test]
    fn a_primary_suits_the_server_that_reads_it() {
        let is_own = |ip: IpAddr| ip.is_loopback() || ip == IpAddr::from([192, 0, 2, 1]);
        for (dns, machine, server, expected) in [
            ("[::]:7053", "127.0.1.1", "192.0.2.53", None),
            ("[::]:7053", "127.0.1.1 fe80::1", "2001:db8::53", None),
            ("[::]:7053", "127.0.1.1", "192.0.2.1", Some("127.0.1.1:7053")),
            ("[::]:7053", "127.0.1.1", "127.0.0.1", Some("127.0.1.1:7053")),
            ("[::]:7053", "127.0.1.1 2001:db8::1 192.0.2.1", "192.0.2.53", Some("192.0.2.1:7053")),
            ("[::]:7053", "192.0.2.1 2001:db8::1", "2001:db8::53", Some("[2001:db8::1]:7053")),
            ("0.0.0.0:7053", "192.0.2.1 2001:db8::1", "2001:db8::53", Some("192.0.2.1:7053")),
            ("0.0.0.0:7053", "2001:db8::1", "2001:db8::53", None),
            ("127.0.0.1:7053", "192.0.2.2", "192.0.2.2", Some("127.0.0.1:7053")),
            ("127.0.0.1:7053", "192.0.2.2", "192.0.2.1", None),
        ] {
            let node = Node { id: 1, dns: dns.parse().unwrap(), raft: String::new() };
            let machine: Vec<IpAddr> = machine.split(' ').map(|ip| ip.parse().unwrap()).collect();
            let found = node.address_for(server.parse().unwrap(), &machine, is_own).map(|at| at.to_string());
            assert_eq!(found.as_deref(), expected, "{dns} on {machine:?} for {server}");
        }
    }
}
