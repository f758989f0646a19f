//! All nodes that the cluster ever had, by number: which may join, in which role, and which were removed for good.
//!
//! A number is never reused. A node that was removed, or that lost its disks, comes back with a new number, so that
//! nobody mistakes it for the old node. The initial nodes have no row until they are removed or get a new certificate.
//!
//! Who takes part in consensus now is up to membership, in the replication layer. Certificates and addresses are not
//! here either.

mod allocate_id;
mod pin_certificate;
mod remove;

pub use allocate_id::NodeAllocate;
pub use pin_certificate::{CertifyStep, NodeCertify};
pub use remove::NodeRemove;

use crate::engine::{
    event::Event,
    outcome::Reply,
    refusal::{Refusal, RuleError},
    rule::RuleContext,
    tables::NODE,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};
use words::words;

/// The highest node number. svTRIDs and certificates have room for far more, but a registry with this many nodes has a
/// problem.
pub const ID_MAX: u64 = 1_000_000;

words! {
    /// The role that a node was allocated for. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum NodeRole {
        Voter = "voter",
        Standby = "standby",
        Edge = "edge",
    }
}

/// Whether a node may belong to the cluster. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NodeState {
    /// It may join, or has joined.
    Allocated,
    /// Removed for good.
    Removed,
}

/// One node; its number is its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    pub role: NodeRole,
    pub state: NodeState,
    /// SHA-256 of the only certificate (DER) accepted for it; `None`: any that the cluster's authority issued to it.
    pub certificate: Option<[u8; 32]>,
    /// SHA-256 of a new certificate that is accepted too, and that the node doesn't use yet.
    #[serde(with = "storage::Since::<10>")]
    pub next_certificate: Option<[u8; 32]>,
}

impl Record for Node {}

impl Node {
    pub fn new(role: NodeRole, state: NodeState) -> Node {
        Node { role, state, certificate: None, next_certificate: None }
    }

    /// Whether a certificate that the cluster's authority has issued to this node is still valid.
    pub fn accepts(&self, certificate: &[u8; 32]) -> bool {
        self.certificate.is_none_or(|only| only == *certificate)
            || self.next_certificate == Some(*certificate)
    }
}

pub fn find(db: &impl Read, id: u64) -> Result<Option<Node>, StorageError> {
    db.get(&NODE, &id)
}

/// Whether the number was removed for good.
pub fn is_removed(db: &impl Read, id: u64) -> Result<bool, StorageError> {
    Ok(find(db, id)?.is_some_and(|node| node.state == NodeState::Removed))
}

/// How many nodes were removed, without the edges, which never vote.
pub fn count_removals(db: &impl Read) -> Result<u64, StorageError> {
    let mut count = 0;
    for row in db.range(&NODE, ..) {
        let (_, node) = row?;
        if node.state == NodeState::Removed && node.role != NodeRole::Edge {
            count += 1;
        }
    }
    Ok(count)
}

/// Changes a node for the operator. An initial node gets its row here, with `role`. `if_removed` is the reason to
/// refuse if the node was removed.
fn update(
    ctx: &mut RuleContext<'_>,
    id: u64,
    role: NodeRole,
    if_removed: &str,
    change: impl FnOnce(Node) -> Node,
) -> Result<Reply, RuleError> {
    ctx.by.ensure_operator()?;
    if id == 0 {
        return Err(invalid(id, "is not the number of a node"));
    }
    match find(ctx, id)? {
        Some(Node { state: NodeState::Removed, .. }) => return Err(invalid(id, if_removed)),
        Some(old) => {
            ctx.replace(&NODE, &id, &old, &change(old))?;
            ctx.emit(Event::Node(old));
        }
        None => {
            ctx.insert(&NODE, &id, &change(Node::new(role, NodeState::Allocated)))?;
        }
    }
    Ok(Reply::Ok)
}

fn invalid(id: u64, reason: impl Into<String>) -> RuleError {
    Refusal::NodeInvalid { id, reason: reason.into() }.into()
}
