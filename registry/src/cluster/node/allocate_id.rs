//! Allocates a number for a new node.

use super::{ID_MAX, Node, NodeRole, NodeState, invalid};
use crate::engine::{
    outcome::Reply,
    refusal::RuleError,
    rule::{Rule, RuleContext},
    tables::NODE,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// Allocates the next number after all that were ever used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeAllocate {
    pub role: NodeRole,
    /// The highest number in use without a row here. The initial nodes are only known from the bootstrap list and from
    /// membership.
    pub at_least: u64,
}

impl Rule for NodeAllocate {
    fn object(&self) -> String {
        self.role.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let last = ctx.range_rev(&NODE, ..).next().transpose()?.map_or(0, |(id, _)| id);
        let id = last.max(self.at_least).saturating_add(1);
        if id > ID_MAX {
            return Err(invalid(id, format!("is beyond {ID_MAX}, the highest number of a node")));
        }
        ctx.insert(&NODE, &id, &Node::new(self.role, NodeState::Allocated))?;
        Ok(Reply::NodeAllocated { id })
    }
}
