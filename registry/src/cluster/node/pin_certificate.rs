//! Certifies a node again. In the end only the new certificate is accepted for it, so a copy of the old key is
//! useless.

use super::{Node, NodeRole, update};
use crate::engine::{
    outcome::Reply,
    refusal::RuleError,
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Gives a node a new certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeCertify {
    pub id: u64,
    /// The node's role in membership. This is needed because the initial nodes have no row.
    pub role: NodeRole,
    /// SHA-256 of the new certificate (DER).
    pub certificate: [u8; 32],
    #[serde(with = "storage::Since::<10>")]
    pub step: CertifyStep,
}

/// What happens to the node's other certificates. The order is replicated: append only.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CertifyStep {
    /// They are revoked.
    #[default]
    Replace,
    /// The one in use stays valid beside the new one.
    Offer,
    /// They are revoked if the new one is still the offered one. A late confirmation must not undo a replacement.
    Confirm,
}

impl Rule for NodeCertify {
    fn object(&self) -> String {
        format!("node {}", self.id)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        update(ctx, self.id, self.role, "is removed", |node| {
            let new = Some(self.certificate);
            match self.step {
                CertifyStep::Offer => Node { next_certificate: new, ..node },
                CertifyStep::Confirm if node.next_certificate != new => node,
                CertifyStep::Replace | CertifyStep::Confirm => {
                    Node { certificate: new, next_certificate: None, ..node }
                }
            }
        })
    }
}
