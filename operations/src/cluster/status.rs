//! The cluster's state, and its leader.

use crate::{ApiError, ApiErrorKind, Context, DateTime, Query, Workflow};
use registry::{Command, engine::feature_level};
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
    pub role: String,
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

/// Compares the digests of all members' states. Members that differ from the majority quarantine themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CompareDigests {
    /// Whether each member also hashes all its rows again, which takes seconds for each million.
    #[serde(default)]
    pub recompute: bool,
}

impl Query for CompareDigests {
    async fn run(self, context: &Context) -> Result<DigestReport, ApiError> {
        Ok(context.services().control.digest(self.recompute).await?)
    }
}

/// The members' digests after the same log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DigestReport {
    pub index: u64,
    /// The digest of more than half of the voters, in hexadecimal.
    pub majority: Option<String>,
    pub members: Vec<MemberDigest>,
}

/// One member's digest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MemberDigest {
    pub id: u64,
    /// Absent if the member did not answer, or if it got the entry as part of a snapshot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
    /// Whether its state is known to differ from the majority's.
    pub differs: bool,
    /// Why there is no digest, or the result of hashing again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remark: Option<String>,
}

/// Raises the cluster's feature level, if every member can read it. It never falls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RaiseFeatureLevel {
    /// The new feature level.
    pub to: u8,
}

impl Workflow for RaiseFeatureLevel {
    async fn execute(self, context: &Context) -> Result<FeatureLevelRaised, ApiError> {
        let members = context.services().control.cluster_status().await.members;
        let blockers: Vec<String> =
            members.iter().filter_map(|member| upgrade_blocker(member, self.to)).collect();
        if !blockers.is_empty() {
            let reason = format!("the feature level stays as it is: {}", blockers.join("; "));
            return Err(ApiError::new(ApiErrorKind::Refused, "level_unreadable", reason));
        }
        context.write(Command::LevelRaise(feature_level::LevelRaise { to: self.to })).await?;
        Ok(FeatureLevelRaised { level: self.to })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FeatureLevelRaised {
    pub level: u8,
}

/// Hands leadership to another voter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TransferLeader {
    /// The ID of the new leader. The default is the most up-to-date voter.
    #[serde(default)]
    pub to: Option<u64>,
}

impl Workflow for TransferLeader {
    async fn execute(self, context: &Context) -> Result<NewLeader, ApiError> {
        let transfer = context.services().control.transfer_leader(self.to).await;
        transfer
            .map(|leader| NewLeader { leader })
            .map_err(|error| ApiError::new(ApiErrorKind::Refused, "not_transferred", error.to_string()))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NewLeader {
    pub leader: u64,
}

/// Why the cluster can't use this feature level because of one member.
fn upgrade_blocker(member: &MemberStatus, level: u8) -> Option<String> {
    match (member.reads, &member.version) {
        (Some(reads), _) if reads >= level => None,
        (Some(reads), Some(version)) => {
            Some(format!("node {} runs version {version}, which reads only up to level {reads}", member.id))
        }
        _ => Some(format!("node {} does not answer", member.id)),
    }
}
