//! The cluster's state: its leader, and each member's progress.

use crate::{ApiError, Context, DateTime, Open, Query};
use registry::cluster::node::NodeRole;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Shows the leader, the feature level and every member, as this node sees them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowClusterStatus {}

impl Query for ShowClusterStatus {
    async fn run(self, context: &Context) -> Result<ClusterStatus, ApiError> {
        Ok(context.services().control.cluster_status().await)
    }
}

/// The cluster as one node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClusterStatus {
    pub cluster_id: String,
    pub cluster_name: String,
    /// The node that sent this response.
    pub node: u64,
    pub leader: Option<u64>,
    pub term: u64,
    /// The feature level: what new versions bring is used from their level on.
    #[serde(default)]
    pub level: u8,
    /// By id.
    pub members: Vec<MemberStatus>,
}

/// One member. Indexes are log indexes. They are absent if the answering node doesn't know them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MemberStatus {
    pub id: u64,
    /// `voter`, `standby` or `edge`.
    pub role: Open<NodeRole>,
    /// Service → address.
    #[serde(default)]
    pub addresses: BTreeMap<String, String>,
    /// Whether it answered this request.
    pub reachable: bool,
    /// The last entry that the leader knows to be in the member's log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matched: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub committed: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub applied: Option<u64>,
    /// The last entry whose effects are in its state file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub drained: Option<u64>,
    /// The member's state time, which shows how fresh its answers are.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state_time: Option<DateTime>,
    /// The member's own clock status.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock: Option<String>,
    /// Whether it is waiting for free disk space to write.
    #[serde(default)]
    pub disk_full: bool,
    /// The version that it runs, and the newest feature level that this version can read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads: Option<u8>,
}
