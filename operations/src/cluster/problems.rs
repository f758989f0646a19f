//! Finds the nodes that answer but don't get their work done.
//!
//! `/readyz`, the metrics, `cluster status`, `can-stop`, `doctor` and the panel only translate this.

use super::{ClusterStatus, ConsensusReport, DiskState, LogConflictReport, MemberStatus, WriteStallCause};
use crate::{doctor::FindingText, text};
use registry::cluster::{node::NodeRole, quorum::QuorumObstacle};
use std::fmt;

/// Why a node that answers doesn't do its work, or does it slowly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeProblem {
    DiskStalled {
        node: u64,
        wait_ms: u64,
    },
    DiskSlow {
        node: u64,
        sync_ms: u64,
    },
    LinkStuck {
        from: u64,
        to: u64,
    },
    /// Two voters run, but connections fail in one direction or both. `from` has the lower number.
    LinkCut {
        from: u64,
        to: u64,
    },
    /// The leader waits for this voter, and no report says why.
    Overdue {
        node: u64,
        overdue_ms: u64,
    },
    /// `cause` is `None` if a later version names one that this version doesn't know.
    WritesStalled {
        node: u64,
        cause: Option<WriteStallCause>,
        duration_ms: u64,
    },
    SteppingAside {
        node: u64,
    },
    /// The node has refused a leader that contradicts its committed log.
    LogConflict {
        node: u64,
        conflict: LogConflictReport,
    },
}

impl NodeProblem {
    /// Whether the node that reports this fails `/readyz`. A slow disk doesn't, because all nodes may share one storage
    /// system. Neither does a stuck link, which may be one that no write needs.
    pub fn fails_readiness(self) -> bool {
        matches!(self, NodeProblem::DiskStalled { .. } | NodeProblem::SteppingAside { .. })
            || self.fails_serving()
    }

    /// Whether the node that reports this fails `/servingz` too.
    pub fn fails_serving(self) -> bool {
        matches!(self, NodeProblem::LogConflict { conflict, .. } if conflict.out_of_service)
    }

    /// Whether this needs a repair. The other problems may pass by themselves.
    pub fn is_failure(self) -> bool {
        !matches!(
            self,
            NodeProblem::DiskSlow { .. } | NodeProblem::LinkCut { .. } | NodeProblem::Overdue { .. }
        )
    }

    /// The problem without figures, so that the text stays the same while the problem lasts.
    pub(crate) fn summary(self) -> FindingText {
        match self {
            NodeProblem::DiskStalled { node, .. } => text!("node-stalled-disk", id = node),
            NodeProblem::DiskSlow { node, .. } => text!("node-slow-disk", id = node),
            NodeProblem::LinkStuck { from, to } => {
                text!("large-messages-from-node", from, to)
            }
            NodeProblem::LinkCut { from, to } => text!("node-cant-reach-node", from, to),
            NodeProblem::Overdue { node, .. } => text!("node-doesnt-store-new", id = node),
            NodeProblem::WritesStalled { node, .. } => {
                text!("node-leads-but-writes", id = node)
            }
            NodeProblem::SteppingAside { node } => text!("node-stepping-aside", id = node),
            NodeProblem::LogConflict { node, conflict } if conflict.out_of_service => {
                text!("node-reports-voters-went", id = node)
            }
            NodeProblem::LogConflict { node, .. } => text!("node-refused-second-leader", id = node),
        }
    }

    /// What was measured.
    pub(crate) fn detail(self) -> FindingText {
        match self {
            NodeProblem::DiskStalled { wait_ms, .. } => {
                text!("write-waited-s", seconds = wait_ms / 1000)
            }
            NodeProblem::DiskSlow { sync_ms, .. } => text!("sync-takes-ms", ms = sync_ms),
            NodeProblem::LinkStuck { .. } => text!("small-ones-arrive-check"),
            NodeProblem::LinkCut { .. } => text!("both-run-but-connections"),
            NodeProblem::Overdue { overdue_ms, .. } => {
                text!("leader-waited-s", seconds = overdue_ms / 1000)
            }
            NodeProblem::WritesStalled { cause, duration_ms, .. } => {
                let cause = cause.map_or("its log says why", WriteStallCause::phrase);
                text!("oldest-waited-s", seconds = duration_ms / 1000, cause)
            }
            NodeProblem::SteppingAside { .. } => text!("waits-another-voter-take"),
            NodeProblem::LogConflict { conflict, .. } => {
                let LogConflictReport { leader, term, committed, .. } = conflict;
                text!("log-contradicts", committed, leader, term)
            }
        }
    }
}

impl fmt::Display for NodeProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", as_clause(&self.summary()), as_clause(&self.detail()))
    }
}

/// The opposite of [`as_sentence`].
fn as_clause(sentence: &FindingText) -> String {
    let english = sentence.english();
    let mut chars = english.trim_end_matches('.').chars();
    let first = chars.next().map(|first| first.to_ascii_lowercase());
    first.into_iter().chain(chars).collect()
}

/// Makes a sentence of a problem's text.
pub fn as_sentence(text: &str) -> String {
    let mut chars = text.chars();
    let first = chars.next().map(|first| first.to_ascii_uppercase());
    first.into_iter().chain(chars).chain(['.']).collect()
}

impl ConsensusReport {
    /// The problems that `node`, whose report this is, knows of by itself.
    pub fn problems(&self, node: u64) -> Vec<NodeProblem> {
        let mut found = self.local_problems(node);
        found.extend(self.stuck_links.iter().map(|to| NodeProblem::LinkStuck { from: node, to: *to }));
        found.extend(self.write_stall(node));
        if self.stepping_aside {
            found.push(NodeProblem::SteppingAside { node });
        }
        found
    }

    /// The problems of its own disk and log.
    fn local_problems(&self, node: u64) -> Vec<NodeProblem> {
        let conflict = self.log_conflict.map(|conflict| NodeProblem::LogConflict { node, conflict });
        conflict.into_iter().chain(self.disk_problem(node)).collect()
    }

    fn disk_problem(&self, node: u64) -> Option<NodeProblem> {
        match self.disk.known()? {
            DiskState::Stalled => Some(NodeProblem::DiskStalled { node, wait_ms: self.disk_wait_ms }),
            DiskState::Slow => Some(NodeProblem::DiskSlow { node, sync_ms: self.sync_ms }),
            // `disk_full` says so.
            DiskState::Healthy | DiskState::Full => None,
        }
    }

    fn write_stall(&self, node: u64) -> Option<NodeProblem> {
        let stall =
            self.write_stall.as_ref().filter(|stall| stall.duration_ms > self.voter_disk().delay_max_ms())?;
        Some(NodeProblem::WritesStalled { node, cause: stall.cause.known(), duration_ms: stall.duration_ms })
    }
}

impl MemberStatus {
    /// `None` if it has not reported its health.
    pub fn consensus(&self) -> Option<&ConsensusReport> {
        self.health.as_ref()?.consensus.as_ref()
    }

    pub(super) fn has_stalled_disk(&self) -> bool {
        self.consensus().is_some_and(|report| report.disk == DiskState::Stalled)
    }

    /// Whether it has refused a leader's log, and no other leader continues its own.
    pub fn is_diverged(&self) -> bool {
        self.consensus()
            .and_then(|report| report.log_conflict)
            .is_some_and(|conflict| conflict.out_of_service)
    }

    /// Whether its link to node `to` loses large messages.
    pub fn has_stuck_link(&self, to: u64) -> bool {
        self.consensus().is_some_and(|report| report.stuck_links.contains(&to))
    }
}

impl ClusterStatus {
    /// The problems of all members, in the order of the members.
    pub fn problems(&self) -> Vec<NodeProblem> {
        self.members.iter().flat_map(|member| self.problems_of(member)).collect()
    }

    /// A stuck link belongs to its sender, and a cut one to the end with the lower number.
    pub fn problems_of(&self, member: &MemberStatus) -> Vec<NodeProblem> {
        let report = member.consensus();
        // An edge runs anywhere, so it is believed only about its own disk and log.
        if member.role != NodeRole::Voter {
            return report.map(|report| report.local_problems(member.id)).unwrap_or_default();
        }

        let mut found = report.map(|report| report.problems(member.id)).unwrap_or_default();
        if self.leader.is_none() {
            // A node that has lost its majority still reports as a leader.
            found.retain(|problem| !matches!(problem, NodeProblem::WritesStalled { .. }));
        }

        let quorum = self.quorum();
        let node = member.id;
        let cut_off = self.voters().filter(|other| node < other.id && quorum.is_cut(node, other.id));
        found.extend(cut_off.map(|other| NodeProblem::LinkCut { from: node, to: other.id }));

        if let Some(facts) = quorum.answering.get(&node)
            && !facts.is_starting
            && quorum.obstacle(node) == Some(QuorumObstacle::Overdue(node))
        {
            found.push(NodeProblem::Overdue { node, overdue_ms: facts.overdue_ms });
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{MemberState, NodeHealth, WriteStallReport};

    /// Three voters that have applied everything. Node 1 leads.
    fn cluster(reports: [Option<ConsensusReport>; 3]) -> ClusterStatus {
        let voter = |(id, consensus): (u64, Option<ConsensusReport>)| MemberStatus {
            id,
            role: NodeRole::Voter.into(),
            reachable: true,
            health: Some(NodeHealth {
                state: MemberState::Serving.into(),
                lag_ms: Some(0),
                consensus,
                ..NodeHealth::default()
            }),
            ..MemberStatus::default()
        };
        let members = (1..).zip(reports).map(voter).collect();
        ClusterStatus { leader: Some(1), members, ..ClusterStatus::default() }.assessed()
    }

    fn disk(state: DiskState, ms: u64) -> ConsensusReport {
        ConsensusReport { disk: state.into(), sync_ms: ms, disk_wait_ms: ms, ..ConsensusReport::default() }
    }

    fn healthy() -> ConsensusReport {
        disk(DiskState::Healthy, 2)
    }

    fn waiting_for_node_3(ms: u64) -> ConsensusReport {
        ConsensusReport { overdue_ms: [(2, 0), (3, ms)].into(), ..healthy() }
    }

    fn losing_messages_to(node: u64) -> ConsensusReport {
        ConsensusReport { stuck_links: [node].into(), ..healthy() }
    }

    fn not_answered_by(node: u64) -> ConsensusReport {
        ConsensusReport { silent_links: [node].into(), ..healthy() }
    }

    fn stall(duration_ms: u64) -> Option<WriteStallReport> {
        Some(WriteStallReport { cause: WriteStallCause::Replication.into(), duration_ms })
    }

    fn stoppable(status: &ClusterStatus) -> Vec<u64> {
        (1..=3).filter(|id| status.can_stop(*id)).collect()
    }

    #[test]
    fn a_voter_with_a_stalled_disk_is_not_current_although_it_applies_entries() {
        let status = cluster([waiting_for_node_3(9000), healthy(), disk(DiskState::Stalled, 9000)].map(Some));
        assert_eq!(status.problems(), [NodeProblem::DiskStalled { node: 3, wait_ms: 9000 }]);
        assert_eq!(status.members[2].state(), MemberState::DiskStalled);
        assert_eq!(stoppable(&status), [3]);
    }

    #[test]
    fn the_leader_notices_the_disk_of_a_voter_that_reports_none() {
        let status = cluster([Some(waiting_for_node_3(4000)), Some(healthy()), None]);
        assert_eq!(status.problems(), [NodeProblem::Overdue { node: 3, overdue_ms: 4000 }]);
        assert_eq!(stoppable(&status), [3]);

        let status = cluster([Some(waiting_for_node_3(500)), Some(healthy()), None]);
        assert_eq!(stoppable(&status), [1, 2, 3]);
    }

    #[test]
    fn voters_whose_syncs_take_a_second_are_current() {
        let slow = disk(DiskState::Slow, 1000);
        let leader =
            ConsensusReport { overdue_ms: [(3, 4000)].into(), write_stall: stall(4000), ..slow.clone() };

        let status = cluster([leader, slow.clone(), slow].map(Some));
        assert_eq!(status.problems(), [1, 2, 3].map(|node| NodeProblem::DiskSlow { node, sync_ms: 1000 }));
        assert_eq!(stoppable(&status), [1, 2, 3]);
    }

    #[test]
    fn a_voter_that_receives_a_large_entry_is_current_only_if_its_leader_can_tell() {
        let mut status = cluster([waiting_for_node_3(0), healthy(), healthy()].map(Some));
        status.members[2].behind_s = Some(6);
        assert_eq!(stoppable(&status), [1, 2, 3]);

        let mut status = cluster([None, Some(healthy()), Some(healthy())]);
        status.members[2].behind_s = Some(6);
        assert_eq!(stoppable(&status), [3]);
    }

    #[test]
    fn a_voter_that_gets_no_large_messages_from_the_leader_is_not_current() {
        let status = cluster([losing_messages_to(3), healthy(), healthy()].map(Some));
        assert_eq!(status.problems(), [NodeProblem::LinkStuck { from: 1, to: 3 }]);
        assert_eq!(stoppable(&status), [3]);
    }

    #[test]
    fn the_leader_must_stay_while_a_link_between_its_followers_is_stuck() {
        let both_ways = cluster([healthy(), losing_messages_to(3), losing_messages_to(2)].map(Some));
        assert_eq!(stoppable(&both_ways), [2, 3]);

        let one_way = cluster([healthy(), losing_messages_to(3), healthy()].map(Some));
        assert_eq!(stoppable(&one_way), [2, 3]);
    }

    #[test]
    fn a_cut_link_makes_the_third_voter_indispensable() {
        let between_followers = cluster([healthy(), not_answered_by(3), not_answered_by(2)].map(Some));
        assert_eq!(between_followers.problems(), [NodeProblem::LinkCut { from: 2, to: 3 }]);
        assert_eq!(stoppable(&between_followers), [2, 3]);

        let from_leader = cluster([not_answered_by(3), healthy(), not_answered_by(1)].map(Some));
        assert_eq!(from_leader.problems(), [NodeProblem::LinkCut { from: 1, to: 3 }]);
        assert_eq!(stoppable(&from_leader), [3]);
    }

    #[test]
    fn a_restart_is_no_cut_link() {
        let restarted = cluster([not_answered_by(3), not_answered_by(3), healthy()].map(Some));
        assert!(restarted.problems().is_empty());
        assert_eq!(stoppable(&restarted), [1, 2, 3]);

        for state in [MemberState::Silent, MemberState::Starting] {
            let mut status = cluster([healthy(), not_answered_by(3), not_answered_by(2)].map(Some));
            status.members[2].state = state.into();
            assert!(status.problems().is_empty(), "{state}");
        }

        // Alone, a node can't tell a cut link from a voter that is down.
        assert!(not_answered_by(3).problems(2).is_empty());
    }

    #[test]
    fn a_leader_whose_writes_stall_is_not_current() {
        let leader = ConsensusReport { write_stall: stall(7000), ..healthy() };
        let status = cluster([leader, healthy(), healthy()].map(Some));
        assert_eq!(
            status.problems()[0].to_string(),
            "node 1 leads, but its writes don't complete: the oldest has waited for 7 s, and its entries don't \
             reach the disks of a majority of the voters"
        );
        assert_eq!(stoppable(&status), [1]);
        assert!(ClusterStatus { leader: None, ..status }.problems().is_empty());
    }

    #[test]
    fn an_edge_is_believed_only_about_its_disk() {
        let claims =
            ConsensusReport { stepping_aside: true, stuck_links: [1].into(), ..disk(DiskState::Slow, 200) };
        let mut status = cluster([healthy(), healthy(), claims].map(Some));
        status.members[2].role = NodeRole::Edge.into();
        assert_eq!(status.problems(), [NodeProblem::DiskSlow { node: 3, sync_ms: 200 }]);
    }
}
