//! The cluster's state, and its leader.

use super::{DateTime, Operation};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Requests [`ClusterStatus`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowClusterStatus {}

/// The cluster as one node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterStatus {
    pub cluster_id: String,
    pub cluster_name: String,
    /// The node that sent this answer.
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CompareDigests {
    /// Whether each member also hashes all its rows again, which takes seconds for each million.
    #[serde(default)]
    pub recompute: bool,
}

/// The members' digests after the same log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DigestReport {
    pub index: u64,
    /// The digest of more than half of the voters, in hexadecimal.
    pub majority: Option<String>,
    pub members: Vec<MemberDigest>,
}

/// One member's digest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RaiseFeatureLevel {
    pub to: u8,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeatureLevelRaised {
    pub level: u8,
}

/// Hands leadership to another voter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TransferLeader {
    /// `None`: the most up-to-date voter.
    #[serde(default)]
    pub to: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewLeader {
    pub leader: u64,
}

impl Operation for ShowClusterStatus {
    const NAME: &'static str = "cluster/status";
    type Reply = ClusterStatus;
}

impl Operation for CompareDigests {
    const NAME: &'static str = "cluster/digest";
    type Reply = DigestReport;
}

impl Operation for RaiseFeatureLevel {
    const NAME: &'static str = "cluster/upgrade";
    type Reply = FeatureLevelRaised;
}

impl Operation for TransferLeader {
    const NAME: &'static str = "cluster/transfer-leader";
    type Reply = NewLeader;
}
