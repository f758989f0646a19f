//! Takes a node out of service, and back in. Both are local to the node, so they need no leader.

use crate::{ApiError, ApiErrorKind, Context, Workflow};
use clap::Args;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Makes a node fail `/readyz` and `/servingz`, and hand over leadership. It keeps answering and voting.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DrainNode {
    /// The ID of the node
    #[arg(value_name = "N")]
    pub id: u64,
    /// Drain it even if it is the last serving edge
    #[serde(default)]
    #[arg(long)]
    pub force: bool,
}

/// Ends a node's drain.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UndrainNode {
    /// The ID of the node
    #[arg(value_name = "N")]
    pub id: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DrainStatus {
    pub id: u64,
    pub drained: bool,
    /// Whether the node leads. A drained one does until another voter can.
    pub leads: bool,
}

impl Workflow for DrainNode {
    async fn execute(self, context: &Context) -> Result<DrainStatus, ApiError> {
        let control = &context.services().control;
        let before = control.cluster_status().await;
        let member = before.members.iter().find(|member| member.id == self.id);
        if !self.force && member.is_some_and(|member| before.is_last_edge(member)) {
            return Err(last_edge(self.id));
        }
        let status = set_drained(context, self.id, true).await?;

        // A script may drain all edges at once, and then each passes the first check.
        if !self.force
            && let Some(member) = member
            && control.cluster_status().await.is_last_edge(member)
        {
            set_drained(context, self.id, false).await?;
            return Err(last_edge(self.id));
        }
        Ok(status)
    }
}

impl Workflow for UndrainNode {
    async fn execute(self, context: &Context) -> Result<DrainStatus, ApiError> {
        set_drained(context, self.id, false).await
    }
}

async fn set_drained(context: &Context, id: u64, drained: bool) -> Result<DrainStatus, ApiError> {
    let status = context.services().control.set_drained(id, drained).await;
    status.map_err(|error| ApiError::new(ApiErrorKind::Refused, "drain_failed", error.to_string()))
}

fn last_edge(id: u64) -> ApiError {
    let reason = format!(
        "node {id} is the last serving edge, as far as this node can see; to drain it anyway, add --force"
    );
    ApiError::new(ApiErrorKind::Refused, "last_serving_edge", reason)
}
