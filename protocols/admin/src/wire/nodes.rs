//! Adding and removing nodes.

use super::Operation;
use registry::node::NodeRole;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The role of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    Voter,
    Standby,
    Edge,
}

impl From<Role> for NodeRole {
    fn from(role: Role) -> NodeRole {
        match role {
            Role::Voter => NodeRole::Voter,
            Role::Standby => NodeRole::Standby,
            Role::Edge => NodeRole::Edge,
        }
    }
}

/// Allocates a number for a new node, which may then join.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeAllocate {
    pub role: Role,
    /// The cluster that the number is for. Numbers of another cluster would be useless.
    pub cluster_id: String,
    /// The highest number in use that the caller knows.
    pub at_least: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeAllocated {
    pub id: u64,
    /// The addresses at which nodes reach the voters. A new node contacts them.
    pub contacts: BTreeMap<u64, cluster::Address>,
}

/// Removes a node from the cluster for good.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeRemove {
    pub id: u64,
    /// Accepts that only one voter or an even number of voters is left.
    #[serde(default)]
    pub accept: bool,
    /// Only checks whether the node could be removed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub dry_run: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRemoved {
    pub id: u64,
    /// The remaining voters.
    pub voters: Vec<u64>,
}

/// Revokes all certificates of a node except one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeCertify {
    pub id: u64,
    /// The cluster whose authority issued it.
    pub cluster_id: String,
    /// SHA-256 fingerprint of the certificate that stays valid: 64 hexadecimal digits, colons allowed.
    pub certificate: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCertified {
    pub id: u64,
}

impl Operation for NodeCertify {
    const NAME: &'static str = "cluster/certify-node";
    type Reply = NodeCertified;
}

impl Operation for NodeAllocate {
    const NAME: &'static str = "cluster/allocate-node";
    type Reply = NodeAllocated;
}

impl Operation for NodeRemove {
    const NAME: &'static str = "cluster/remove-node";
    type Reply = NodeRemoved;
}
