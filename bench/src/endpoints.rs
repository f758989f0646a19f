//! Where a registry listens: the ports of `namingo-node dev`, or given addresses.

use crate::http_client;
use std::{error::Error, net::SocketAddr};

/// The first node's ports without an offset.
pub const EPP: u16 = 7700;
pub const WHOIS: u16 = 7043;
pub const DAS: u16 = 7044;
pub const PANEL: u16 = 7070;
pub const RDAP: u16 = 7080;
pub const RDAP_HTTPS: u16 = 7081;
pub const METRICS: u16 = 7090;

/// Distance between the ports of two nodes.
const NODE_STEP: u16 = 100;

/// Which nodes get the load.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum TargetNodes {
    /// All nodes equally
    All,
    /// The leader
    Leader,
    /// The first node that doesn't lead
    Follower,
}

/// A registry on this machine.
#[derive(Clone, Debug, clap::Args)]
pub struct Endpoints {
    /// The `--port-offset` of `namingo-node dev`
    #[arg(long, default_value_t = 0)]
    pub port_offset: u16,
    /// The `--nodes` of `namingo-node dev`
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=5))]
    pub nodes: u16,
    /// Which of them get the load
    #[arg(long, value_enum, default_value = "all")]
    pub at: TargetNodes,
    /// Address to use instead of these options; can be repeated
    #[arg(long = "to", value_name = "ADDRESS")]
    to: Vec<SocketAddr>,
}

impl Endpoints {
    /// A registry that this program has started.
    pub fn new(port_offset: u16, nodes: u16, at: TargetNodes) -> Endpoints {
        Endpoints { port_offset, nodes, at, to: Vec::new() }
    }

    /// The address of a node's service. Nodes are numbered from 1.
    ///
    /// # Errors
    /// The offset is too large.
    pub fn node(&self, node: u16, port: u16) -> Result<SocketAddr, String> {
        let port =
            port.checked_add(NODE_STEP * (node - 1)).and_then(|port| port.checked_add(self.port_offset));
        let port = port.ok_or("--port-offset: a port would be above 65535")?;
        Ok(SocketAddr::from(([127, 0, 0, 1], port)))
    }

    /// The addresses that get the load. `port` is the service's port on the first node.
    ///
    /// # Errors
    /// No node leads, or a node doesn't answer.
    pub async fn addresses(&self, port: u16) -> Result<Vec<SocketAddr>, Box<dyn Error>> {
        if !self.to.is_empty() {
            return Ok(self.to.clone());
        }
        let mut nodes: Vec<u16> = (1..=self.nodes).collect();
        if self.at != TargetNodes::All {
            let leader = self.leader().await?;
            nodes.retain(|node| (*node == leader) == (self.at == TargetNodes::Leader));
            nodes.truncate(1);
        }
        if nodes.is_empty() {
            return Err("there is no follower: say --nodes 3".into());
        }
        Ok(nodes.into_iter().map(|node| self.node(node, port)).collect::<Result<_, _>>()?)
    }

    /// The node whose metrics say that it leads.
    ///
    /// # Errors
    /// No node leads, or a node doesn't answer.
    pub async fn leader(&self) -> Result<u16, Box<dyn Error>> {
        for node in 1..=self.nodes {
            let asked = http_client::get(self.node(node, METRICS)?, "/metrics").await;
            let (_, metrics) = asked.map_err(|e| {
                format!("node {node} can't be asked who leads: {e}; are --port-offset and --nodes right?")
            })?;
            if metrics.lines().any(|line| line == "namingo_raft_is_leader 1") {
                return Ok(node);
            }
        }
        Err(format!("none of the {} nodes leads; is --nodes right?", self.nodes).into())
    }

    /// The highest term of all nodes. It grows with every election.
    ///
    /// # Errors
    /// A node doesn't answer.
    pub async fn term(&self) -> Result<u64, Box<dyn Error>> {
        let terms = self.metric("namingo_raft_term").await?;
        Ok(terms.into_iter().reduce(f64::max).ok_or("no node tells its term")? as u64)
    }

    /// The values of a metric without labels, from the nodes that have it.
    ///
    /// # Errors
    /// A node doesn't answer.
    pub async fn metric(&self, name: &str) -> Result<Vec<f64>, Box<dyn Error>> {
        let mut values = Vec::new();
        for node in 1..=self.nodes {
            let (_, metrics) = http_client::get(self.node(node, METRICS)?, "/metrics").await?;
            let value = metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
            values.extend(value.map(str::parse::<f64>).transpose()?);
        }
        Ok(values)
    }

    /// Whether every node answers `/readyz` with 200.
    pub async fn is_ready(&self) -> bool {
        for node in 1..=self.nodes {
            let Ok(address) = self.node(node, METRICS) else { return false };
            if !http_client::get(address, "/readyz").await.is_ok_and(|(status, _)| status == 200) {
                return false;
            }
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn ports_are_those_of_dev() {
        let endpoints = Endpoints::new(10_000, 3, TargetNodes::All);
        let ports: Vec<u16> = endpoints.addresses(EPP).await.unwrap().iter().map(SocketAddr::port).collect();
        assert_eq!(ports, [17_700, 17_800, 17_900]);
        assert!(Endpoints::new(60_000, 1, TargetNodes::All).addresses(EPP).await.is_err());
    }
}
