//! What a node reports about itself, and what follows from all reports. `cluster status`, `doctor` and the panel
//! only translate this.

use crate::{ClusterStatus, DateTime, MemberStatus, Open};
use registry::cluster::node::NodeRole;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, time::Duration};
use words::words;

/// A node that is farther behind its leader is neither ready nor serving.
pub const LAG_MAX: Duration = Duration::from_secs(10);
/// A voter that is farther behind would hold up writes. An idle cluster alone accounts for one second.
const CURRENT_MAX_S: u64 = 3;

words! {
    pub enum MemberState {
        Serving = "serving",
        /// It has no data yet, or its ports are closed.
        Starting = "starting",
        Drained = "drained",
        /// It is catching up.
        Behind = "behind",
        /// It is behind, and makes no progress.
        Stuck = "stuck",
        NoCertificate = "no_certificate",
        Silent = "silent",
        /// It answers, but runs a release that reports no health.
        Unknown = "unknown",
    }
}

impl MemberState {
    /// Whether the node gets queries, at least when no better one is left.
    pub fn is_available(self) -> bool {
        matches!(
            self,
            MemberState::Serving | MemberState::Behind | MemberState::Stuck | MemberState::NoCertificate
        )
    }
}

/// A node's own report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct NodeHealth {
    /// What its `/servingz` says.
    pub state: Open<MemberState>,
    /// How far it is behind the last commit that it has heard of. Absent without data.
    pub lag_ms: Option<u64>,
    /// The age of its data.
    pub age_ms: Option<u64>,
    pub label: Option<String>,
    pub prefer_leader: bool,
    /// Whether it is running a drill.
    pub drill: bool,
    pub disk_free_bytes: Option<u64>,
    pub disk_size_bytes: Option<u64>,
    /// The resident memory of its process.
    pub memory_bytes: Option<u64>,
    /// For `whois`, `rdap` and `das`, over the last ten seconds.
    pub queries_per_minute: BTreeMap<String, u64>,
    /// The last warnings and errors in its log, newest first.
    pub warnings: Vec<NodeWarning>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeWarning {
    pub time: DateTime,
    pub text: String,
}

/// A node that has a number, but has not joined.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AwaitedNode {
    pub id: u64,
    pub role: Open<NodeRole>,
    /// Its address for peers, if the answering node's `cluster.toml` has it.
    pub address: Option<String>,
    pub label: Option<String>,
}

impl MemberStatus {
    pub fn state(&self) -> MemberState {
        if self.reachable { self.state.known().unwrap_or(MemberState::Unknown) } else { MemberState::Silent }
    }

    fn age_ms(&self) -> Option<u64> {
        self.health.as_ref()?.age_ms
    }
}

impl ClusterStatus {
    /// Sets each member's `state` and `behind_s`. A node that hears no leader doesn't know that it is behind, so its
    /// data is also compared with the newest of any voter.
    #[must_use]
    pub fn assessed(mut self) -> ClusterStatus {
        let youngest_ms = self.voters().filter_map(MemberStatus::age_ms).min();
        let newest_time = self.voters().filter_map(|voter| voter.state_time).max();
        // A voter of 0.5.0 reports no age, and may have the newest data.
        let lacks_ages = self.voters().any(|voter| voter.reachable && voter.health.is_none());

        for member in &mut self.members {
            let times = newest_time.zip(member.state_time);
            let by_time =
                times.map(|(newest, own)| u64::try_from(newest.0.0.saturating_sub(own.0.0)).unwrap_or(0));
            let by_age = member.age_ms().zip(youngest_ms).map(|(own, min)| own.saturating_sub(min));
            // A node without any entry knows no members, and so refuses to report its health.
            let is_empty = member.applied == Some(0);
            let behind_ms = match &member.health {
                Some(health) if lacks_ages => by_age.max(health.lag_ms).max(by_time),
                Some(health) => by_age.max(health.lag_ms),
                None if is_empty => None,
                None => by_time,
            };
            let is_behind = behind_ms.is_some_and(|ms| Duration::from_millis(ms) > LAG_MAX);
            let state = match member.health.as_ref().and_then(|health| health.state.known()) {
                _ if !member.reachable => MemberState::Silent,
                Some(MemberState::Serving) if is_behind => MemberState::Stuck,
                None if is_empty => MemberState::Starting,
                None if is_behind => MemberState::Behind,
                reported => reported.unwrap_or(MemberState::Unknown),
            };
            member.state = state.into();
            member.behind_s = behind_ms.map(|ms| ms / 1000);
        }
        self
    }

    pub fn voters(&self) -> impl Iterator<Item = &MemberStatus> {
        self.members.iter().filter(|member| member.role == NodeRole::Voter)
    }

    pub fn majority(&self) -> usize {
        self.voters().count() / 2 + 1
    }

    /// The voters that could acknowledge a write now. A drained one can.
    pub fn current_voters(&self) -> impl Iterator<Item = &MemberStatus> {
        self.voters().filter(|voter| {
            let is_running = !matches!(voter.state(), MemberState::Silent | MemberState::Starting);
            is_running && !voter.disk_full && voter.behind_s.is_none_or(|seconds| seconds <= CURRENT_MAX_S)
        })
    }

    /// Whether `member` is an edge that gets queries, and no other edge would answer them as well.
    pub fn is_last_edge(&self, member: &MemberStatus) -> bool {
        let own = member.state();
        let can_replace = |state: MemberState| {
            if own == MemberState::Serving { state == own } else { state.is_available() }
        };
        let mut others =
            self.members.iter().filter(|other| other.role == NodeRole::Edge && other.id != member.id);
        member.role == NodeRole::Edge && own.is_available() && !others.any(|other| can_replace(other.state()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::Timestamp;

    #[test]
    fn a_node_without_entries_is_starting_and_not_decades_behind() {
        let node = |applied: u64, state_ms: i64| MemberStatus {
            role: NodeRole::Voter.into(),
            reachable: true,
            applied: Some(applied),
            state_time: Some(DateTime(Timestamp(state_ms))),
            ..MemberStatus::default()
        };
        let members = vec![node(160, 1_800_000_000_000), node(0, 0)];

        let status = ClusterStatus { members, ..ClusterStatus::default() }.assessed();
        assert_eq!(status.members[1].state(), MemberState::Starting);
        assert_eq!(status.members[1].behind_s, None);
    }

    #[test]
    fn the_only_upgraded_voter_is_not_current_just_because_it_says_so() {
        let voter = |id: u64, state_ms: i64, health: Option<NodeHealth>| MemberStatus {
            id,
            role: NodeRole::Voter.into(),
            reachable: true,
            state_time: Some(DateTime(Timestamp(state_ms))),
            health,
            ..MemberStatus::default()
        };
        let state = MemberState::Serving.into();
        let unaware = NodeHealth { state, lag_ms: Some(0), age_ms: Some(60_000), ..NodeHealth::default() };
        let members = vec![voter(1, 60_000, None), voter(2, 60_000, None), voter(3, 0, Some(unaware))];

        let status = ClusterStatus { members, ..ClusterStatus::default() }.assessed();
        assert_eq!(status.members[2].state(), MemberState::Stuck);
        assert_eq!(Vec::from_iter(status.current_voters().map(|it| it.id)), [1, 2]);
    }
}
