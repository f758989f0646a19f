//! Removes a node: its number can never belong to the cluster again.

use super::{Node, NodeRole, NodeState, update};
use crate::engine::{
    outcome::Reply,
    refusal::RuleError,
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Removes a node for good.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRemove {
    pub id: u64,
    /// The node's role in membership. This is needed because the initial nodes have no row.
    pub role: NodeRole,
}

impl Rule for NodeRemove {
    fn object(&self) -> String {
        format!("node {}", self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        update(ctx, self.id, self.role, "is removed already", |node| Node {
            state: NodeState::Removed,
            ..node
        })
    }
}
