//! Adding and removing nodes.

use super::Operation;
use registry::cluster::node::NodeRole;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The role of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum NewNodeRole {
    Voter,
    Standby,
    Edge,
}

impl From<NewNodeRole> for NodeRole {
    fn from(role: NewNodeRole) -> NodeRole {
        match role {
            NewNodeRole::Voter => NodeRole::Voter,
            NewNodeRole::Standby => NodeRole::Standby,
            NewNodeRole::Edge => NodeRole::Edge,
        }
    }
}

/// Allocates an id for a new node, which may then join.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AllocateNode {
    pub role: NewNodeRole,
    /// The cluster that the id is for. Ids of another cluster would be useless.
    pub cluster_id: String,
    /// The highest id in use that the caller knows.
    pub at_least: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeAllocated {
    pub id: u64,
    /// The addresses at which nodes reach the voters. A new node contacts them.
    pub contacts: BTreeMap<u64, cluster::NodeAddress>,
}

/// Removes a node from the cluster for good.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RemoveNode {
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
pub struct CertifyNode {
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

impl Operation for CertifyNode {
    const NAME: &'static str = "cluster/certify-node";
    type Reply = NodeCertified;
}

impl Operation for AllocateNode {
    const NAME: &'static str = "cluster/allocate-node";
    type Reply = NodeAllocated;
}

impl Operation for RemoveNode {
    const NAME: &'static str = "cluster/remove-node";
    type Reply = NodeRemoved;
}
