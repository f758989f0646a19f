//! Removes a node: its number can never belong to the cluster again.

use super::{Node, NodeRole, NodeState, count_removals, update};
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
    /// The [`count_removals`] with which the remaining voters were checked. Another removal outdates that check.
    #[serde(with = "storage::Since::<8>")]
    pub earlier_removals: Option<u64>,
}

impl NodeRemove {
    /// A removal that doesn't depend on other removals.
    pub fn new(id: u64, role: NodeRole) -> NodeRemove {
        NodeRemove { id, role, earlier_removals: None }
    }
}

impl Rule for NodeRemove {
    fn object(&self) -> String {
        format!("node {}", self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if let Some(checked) = self.earlier_removals
            && checked != count_removals(ctx)?
        {
            return Err(RuleError::Superseded);
        }
        update(ctx, self.id, self.role, "is removed already", |node| Node {
            state: NodeState::Removed,
            ..node
        })
    }
}
