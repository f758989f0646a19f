//! Certifies a node again. From then on only the new certificate is accepted for it, so a copy of the old key is
//! useless.

use super::{Node, NodeRole, update};
use crate::engine::{
    outcome::Reply,
    refusal::RuleError,
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Revokes all certificates of a node except one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCertify {
    pub id: u64,
    /// The node's role in membership. This is needed because the initial nodes have no row.
    pub role: NodeRole,
    /// SHA-256 of the certificate that stays valid (DER).
    pub certificate: [u8; 32],
}

impl Rule for NodeCertify {
    fn object(&self) -> String {
        format!("node {}", self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        update(ctx, self.id, self.role, "is removed", |node| Node {
            certificate: Some(self.certificate),
            ..node
        })
    }
}
