//! What a node reports about itself, and the state that follows from all reports. `cluster status`, `doctor` and the
//! panel only translate this.

use super::{ClusterStatus, ConsensusReport, MemberStatus};
use crate::values::{DateTime, Open};
use registry::cluster::node::NodeRole;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, time::Duration};
use words::words;

/// A node that is farther behind its leader is neither ready nor serving.
pub const LAG_MAX: Duration = Duration::from_secs(10);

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
        /// It is serving, but is not ready. No node reports this itself: it follows from the state of its disk.
        DiskStalled = "disk_stalled",
        Silent = "silent",
        /// It answers, but has not reported its health.
        Unknown = "unknown",
    }
}

impl MemberState {
    /// Whether the node gets queries, at least when no better one is left.
    pub fn is_available(self) -> bool {
        matches!(
            self,
            MemberState::Serving
                | MemberState::Behind
                | MemberState::Stuck
                | MemberState::NoCertificate
                | MemberState::DiskStalled
        )
    }
}

/// A node's own report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct NodeHealth {
    /// What its `/servingz` says.
    pub state: Open<MemberState>,
    /// Whether its `/readyz` passes.
    pub ready: Option<bool>,
    /// How far it is behind the last commit that it has heard of. Absent without data.
    pub lag_ms: Option<u64>,
    /// The age of its data.
    pub age_ms: Option<u64>,
    pub label: Option<String>,
    pub prefer_leader: bool,
    /// Whether it observes a drill, or leads while one has not ended.
    pub drill: bool,
    pub disk_free_bytes: Option<u64>,
    pub disk_size_bytes: Option<u64>,
    /// The resident memory of its process.
    pub memory_bytes: Option<u64>,
    /// For `whois`, `rdap` and `das`, over the last ten seconds.
    pub queries_per_minute: BTreeMap<String, u64>,
    /// The last warnings and errors in its log, newest first.
    pub warnings: Vec<NodeWarning>,
    pub consensus: Option<ConsensusReport>,
    /// A hash of the terms, the query rates and the other public settings in its `cluster.toml`, as long as they count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file_settings: Option<String>,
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
        // A voter that is still starting reports no age, and may have the newest data.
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
                Some(MemberState::Serving) if member.has_stalled_disk() => MemberState::DiskStalled,
                None if is_empty => MemberState::Starting,
                None if is_behind => MemberState::Behind,
                reported => reported.unwrap_or(MemberState::Unknown),
            };
            member.state = state.into();
            member.behind_s = behind_ms.map(|ms| ms / 1000);
        }
        self
    }

    /// Without those that are still joining.
    pub fn voters(&self) -> impl Iterator<Item = &MemberStatus> {
        self.members.iter().filter(|member| member.role == NodeRole::Voter && !self.is_joining(member))
    }

    /// Whether a member is to become a voter, and doesn't vote yet.
    pub fn is_joining(&self, member: &MemberStatus) -> bool {
        let votes = self.voter_sets.is_empty() || self.voter_sets.iter().any(|set| set.contains(&member.id));
        member.role == NodeRole::Voter && !votes
    }

    pub fn majority(&self) -> usize {
        self.voters().count() / 2 + 1
    }

    /// Whether `member` is an edge that gets queries, and no other edge would answer them as well.
    pub fn is_last_edge(&self, member: &MemberStatus) -> bool {
        let own = member.state();
        let is_serving =
            |state: MemberState| matches!(state, MemberState::Serving | MemberState::DiskStalled);
        let can_replace = |state: MemberState| {
            if is_serving(own) { is_serving(state) } else { state.is_available() }
        };
        let mut others =
            self.members.iter().filter(|other| other.role == NodeRole::Edge && other.id != member.id);
        member.role == NodeRole::Edge && own.is_available() && !others.any(|other| can_replace(other.state()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::DiskState;
    use registry::Timestamp;

    fn edge(id: u64, state: MemberState, lag_ms: u64, disk: DiskState) -> MemberStatus {
        let health = NodeHealth {
            state: state.into(),
            lag_ms: Some(lag_ms),
            consensus: Some(ConsensusReport { disk: disk.into(), ..ConsensusReport::default() }),
            ..NodeHealth::default()
        };
        let role = NodeRole::Edge.into();
        MemberStatus { id, role, reachable: true, health: Some(health), ..MemberStatus::default() }
    }

    #[test]
    fn a_stalled_disk_hides_no_state_that_the_public_notices() {
        for (reported, lag_ms, expected) in [
            (MemberState::Serving, 0, MemberState::DiskStalled),
            (MemberState::Serving, 60_000, MemberState::Stuck),
            (MemberState::Behind, 60_000, MemberState::Behind),
            (MemberState::NoCertificate, 0, MemberState::NoCertificate),
        ] {
            let members = vec![edge(4, reported, lag_ms, DiskState::Stalled)];
            let status = ClusterStatus { members, ..ClusterStatus::default() }.assessed();
            assert_eq!(status.members[0].state(), expected);
        }
    }

    #[test]
    fn an_edge_with_a_stalled_disk_counts_as_serving() {
        let last_edges_beside = |other: MemberState| {
            let stalled = edge(4, MemberState::Serving, 0, DiskState::Stalled);
            let members = vec![stalled, edge(5, other, 0, DiskState::Healthy)];
            let status = ClusterStatus { members, ..ClusterStatus::default() }.assessed();
            Vec::from_iter(status.members.iter().filter(|it| status.is_last_edge(it)).map(|it| it.id))
        };
        assert_eq!(last_edges_beside(MemberState::Behind), [4]);
        assert!(last_edges_beside(MemberState::Serving).is_empty());
    }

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
    fn the_only_voter_with_a_report_is_not_current_just_because_it_says_so() {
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
