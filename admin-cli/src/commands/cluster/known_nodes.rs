//! Which machines have a node already. `cluster.toml` alone can't say, because each machine has its own copy.

use crate::{
    commands::cluster::membership::call_any_node, output::result::CliError, target_node::TargetNode,
};
use config::{ClusterFile, ConfiguredRole, Host, NodeAddress, join::is_prepared};
use operations::cluster::{MemberStatus, ShowClusterStatus};

pub struct KnownNode {
    pub id: u64,
    pub role: ConfiguredRole,
    pub host: Host,
    /// Whether its directory waits here for its machine.
    pub is_waiting: bool,
}

/// The cluster's members, and the further nodes of a file.
#[derive(Default)]
pub struct KnownNodes {
    members: Vec<MemberStatus>,
}

impl KnownNodes {
    /// Asks a running node. Hosts that the file lists need none, as their cluster may be yet to start.
    pub async fn ask(
        target: &TargetNode,
        file: &ClusterFile,
        hosts: &[&Host],
    ) -> Result<KnownNodes, CliError> {
        let listed = KnownNodes::default();
        if hosts.is_empty() {
            return Ok(listed);
        }
        match call_any_node(target, &file.data_dir(), file.nodes.keys().copied(), &ShowClusterStatus {}).await
        {
            Ok(status) => Ok(KnownNodes { members: status.members }),
            Err(_) if hosts.iter().all(|host| listed.on(file, host).is_some()) => Ok(listed),
            Err(error) => Err(error),
        }
    }

    /// The node of a machine: a member before one that waits, and that before one that may be removed.
    pub fn on(&self, file: &ClusterFile, host: &Host) -> Option<KnownNode> {
        let found = self.all(file).into_iter().filter(|node| node.host.is_same_machine(host));
        found.max_by_key(|node| (self.is_member(node.id), node.is_waiting))
    }

    pub fn voters(&self, file: &ClusterFile) -> usize {
        self.all(file).iter().filter(|node| node.role == ConfiguredRole::Voter).count()
    }

    /// The members that have no section.
    pub fn unlisted(&self, file: &ClusterFile) -> impl Iterator<Item = u64> {
        self.members.iter().map(|member| member.id).filter(|id| !file.nodes.contains_key(id))
    }

    fn is_member(&self, id: u64) -> bool {
        self.members.iter().any(|member| member.id == id)
    }

    fn all(&self, file: &ClusterFile) -> Vec<KnownNode> {
        let members = self.members.iter().filter_map(|member| {
            Some(KnownNode {
                id: member.id,
                role: ConfiguredRole::parse(member.role.as_str())?,
                host: member.addresses.get("raft")?.parse::<NodeAddress>().ok()?.host(),
                // The first voters are members before their machines have joined.
                is_waiting: !member.reachable && is_prepared(file, member.id),
            })
        });
        let others = file.nodes.iter().filter(|(id, _)| !self.is_member(**id)).map(|(id, node)| KnownNode {
            id: *id,
            role: node.role,
            host: node.addresses.raft.host(),
            is_waiting: is_prepared(file, *id),
        });
        members.chain(others).collect()
    }
}
