//! The cluster's state: its leader, and each member's progress.

use super::{AwaitedNode, MemberState, NodeHealth, UpgradeStatus};
use crate::{
    ApiError, Context, Query,
    values::{DateTime, Open},
};
use registry::{cluster::node::NodeRole, indexes};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::{StorageError, View};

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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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
    /// Present while the leader builds the indexes that came with the feature level.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub index_build: Option<IndexBuildStatus>,
    /// Present while this node reads a higher feature level than the cluster uses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub upgrade: Option<UpgradeStatus>,
    /// By id.
    pub members: Vec<MemberStatus>,
    /// The sets of voters that each need a majority: several while the voters change. A voter that is still joining is in
    /// none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub voter_sets: Vec<BTreeSet<u64>>,
    /// The nodes that have a number, but have not joined.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub awaited: Vec<AwaitedNode>,
    /// Whether a node has `simulated_delay_ms`, which the round trips then include.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_simulated_distances: bool,
}

/// How far the indexes are. The build reads one table after the other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IndexBuildStatus {
    /// The table that is being read.
    pub table: String,
    /// Its number, from 1 to `tables`.
    pub position: u64,
    pub tables: u64,
    /// How many rows of all tables were read so far.
    pub rows: u64,
}

impl IndexBuildStatus {
    /// `None` if no build is under way.
    pub fn of(view: &View) -> Result<Option<IndexBuildStatus>, StorageError> {
        let Some(progress) = indexes::progress(view)? else { return Ok(None) };
        Ok(progress.table().map(|table| IndexBuildStatus {
            table: table.name.into(),
            position: u64::from(progress.tables) + 1,
            tables: indexes::SOURCES.len() as u64,
            rows: progress.rows,
        }))
    }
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
    /// Whether it is silent because it still runs with a revoked certificate.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_revoked_certificate: bool,
    /// `serving`, `starting`, `drained`, `behind`, `stuck`, `no_certificate`, `disk_stalled`, `silent` or `unknown`.
    #[serde(default)]
    pub state: Open<MemberState>,
    /// How many seconds it is behind the leader.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub behind_s: Option<u64>,
    /// The last one known, if it is silent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    /// From the node that sent this response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub round_trip_ms: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub health: Option<NodeHealth>,
    /// The last entry that the leader knows to be in the member's log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matched: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub committed: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub applied: Option<u64>,
    /// The last entry whose effects are in its state file. `state` shows the effect of `cluster drain`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub drained: Option<u64>,
    /// The member's state time, which shows how fresh its answers are.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state_time: Option<DateTime>,
    /// The member's own clock status.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock: Option<String>,
    /// Whether its clock allows it to lead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock_trusted: Option<bool>,
    /// How far its clock is ahead of that of the node that sent this response.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock_offset_ms: Option<i64>,
    /// Whether it is waiting for free disk space to write.
    #[serde(default)]
    pub disk_full: bool,
    /// The version that it runs, and the newest feature level that this version can read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads: Option<u8>,
}
