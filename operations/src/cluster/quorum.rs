//! Puts the cluster's status into the form that [`Quorum::check`] takes, and asks it.

use super::{ClusterStatus, ConsensusReport, DiskState, LAG_MAX, MemberState, MemberStatus};
use registry::cluster::{
    node::NodeRole,
    quorum::{Quorum, VoterChange, VoterDisk, VoterFacts},
};

/// A voter that is farther behind would hold up writes. An idle cluster alone accounts for one second.
const CURRENT_MAX_S: u64 = 3;

impl ConsensusReport {
    pub(super) fn voter_disk(&self) -> VoterDisk {
        match self.disk.known() {
            Some(DiskState::Slow) => VoterDisk::Slow { sync_ms: self.sync_ms },
            Some(DiskState::Stalled) => VoterDisk::Stalled,
            Some(DiskState::Full) => VoterDisk::Full,
            Some(DiskState::Healthy) | None => VoterDisk::Healthy,
        }
    }
}

impl ClusterStatus {
    pub fn quorum(&self) -> Quorum {
        let mut voter_sets = self.voter_sets.clone();
        if voter_sets.is_empty() {
            voter_sets.push(self.voters().map(|voter| voter.id).collect());
        }
        let answering =
            self.members.iter().filter(|it| it.role == NodeRole::Voter && it.state() != MemberState::Silent);
        let answering = answering.map(|voter| (voter.id, self.facts_of(voter))).collect();
        Quorum {
            leader: self.leader,
            voter_sets,
            answering,
            has_drill: self.has_drill(),
            ..Quorum::default()
        }
    }

    /// Whether a drill is running. An edge knows of none, and must not be able to hold up maintenance.
    pub fn has_drill(&self) -> bool {
        let trusted = self.members.iter().filter(|member| member.role != NodeRole::Edge);
        trusted.filter_map(|member| member.health.as_ref()).any(|health| health.drill)
    }

    /// The voters that could acknowledge a write now. A drained one can, and so can one whose syncs take up to 2 s.
    pub fn current_voters(&self) -> impl Iterator<Item = &MemberStatus> {
        let quorum = self.quorum();
        self.voters().filter(move |voter| quorum.obstacle(voter.id).is_none())
    }

    /// Whether the other voters would elect a leader and commit while node `id` is down.
    pub fn can_stop(&self, id: u64) -> bool {
        self.quorum().check(VoterChange::Stop(id)).is_ok()
    }

    /// Why a member that is to become a voter doesn't vote yet. `None` for any other member.
    pub fn promotion_delay(&self, member: &MemberStatus) -> Option<String> {
        if !self.is_joining(member) {
            return None;
        }
        // Without entries it knows no voter to compare its clock with.
        let is_empty = member.applied == Some(0);
        Some(match self.quorum().check(VoterChange::Promote(member.id)) {
            Err(refusal) if !is_empty => refusal.to_string(),
            _ => "the leader waits for it to store its entries".to_owned(),
        })
    }

    /// Whether a voter has applied too little to be current.
    pub fn is_behind(&self, voter: &MemberStatus) -> bool {
        // What a voter has applied also trails while a large entry moves, or a sync runs. So it counts for less if both
        // the voter and its leader would report a fault.
        let is_watched = voter.consensus().is_some() && self.leader_report().is_some();
        let behind_max_s = if is_watched { LAG_MAX.as_secs() } else { CURRENT_MAX_S };
        voter.behind_s.is_some_and(|seconds| seconds > behind_max_s)
    }

    fn facts_of(&self, voter: &MemberStatus) -> VoterFacts {
        let report = voter.consensus().cloned().unwrap_or_default();
        // Only the leader knows what a voter has on disk. This also covers a voter that reports nothing about its disk.
        let overdue_ms = self.leader_report().and_then(|leader| leader.overdue_ms.get(&voter.id));
        VoterFacts {
            is_starting: voter.state() == MemberState::Starting,
            is_behind: self.is_behind(voter),
            is_diverged: voter.is_diverged(),
            may_lead: voter.clock_trusted,
            clock_offset_ms: voter.clock_offset_ms,
            disk: if voter.disk_full { VoterDisk::Full } else { report.voter_disk() },
            overdue_ms: overdue_ms.copied().unwrap_or(0),
            stall_ms: report.write_stall.map_or(0, |stall| stall.duration_ms),
            is_stepping_aside: report.stepping_aside,
            stuck_links: report.stuck_links,
            silent_links: report.silent_links,
        }
    }

    fn leader_report(&self) -> Option<&ConsensusReport> {
        self.voters().find(|voter| Some(voter.id) == self.leader)?.consensus()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use VoterChange::{Promote, Remove, Stop};

    /// Node 1 leads. The nodes after the `voters` are joining.
    fn cluster(voters: u64, nodes: u64) -> ClusterStatus {
        let member = |id: u64| MemberStatus {
            id,
            role: NodeRole::Voter.into(),
            reachable: true,
            clock_offset_ms: Some(0),
            ..MemberStatus::default()
        };
        let members = (1..=nodes).map(member).collect();
        let voter_sets = vec![(1..=voters).collect()];
        ClusterStatus { leader: Some(1), members, voter_sets, ..ClusterStatus::default() }
    }

    fn verdict(status: &ClusterStatus, change: VoterChange) -> String {
        status.quorum().check(change).map_or_else(|refusal| refusal.to_string(), |()| "safe".into())
    }

    #[test]
    fn voters_that_may_not_lead_acknowledge_but_need_one_that_may() {
        let mut status = cluster(3, 3);
        status.members[1].clock_trusted = Some(false);
        status.members[2].clock_trusted = Some(false);
        assert_eq!([1, 2, 3].map(|id| status.can_stop(id)), [false, true, true]);
        assert!(verdict(&status, Remove(1)).starts_with("node 2 may not lead"));
    }

    #[test]
    fn a_drill_holds_up_every_change_unless_only_an_edge_reports_it() {
        let mut status = cluster(3, 4);
        status.members[3].health =
            Some(crate::cluster::NodeHealth { drill: true, ..crate::cluster::NodeHealth::default() });
        for change in [Stop(3), Remove(3), Promote(4)] {
            assert_eq!(verdict(&status, change), "a drill is running, and may take a voter away");
        }

        status.members[3].role = NodeRole::Edge.into();
        assert!(status.can_stop(3));
    }

    #[test]
    fn the_voter_between_two_clocks_is_indispensable() {
        let mut status = cluster(3, 3);
        status.members[1].clock_offset_ms = Some(1_500);
        status.members[2].clock_offset_ms = Some(3_000);
        assert_eq!(verdict(&status, Remove(2)), "the clocks of node 1 and node 3 differ by more than 2 s");
        assert_eq!(verdict(&status, Remove(3)), "safe");
    }

    #[test]
    fn a_stop_keeps_the_size_of_the_majority_and_a_removal_needs_both() {
        let mut status = cluster(2, 2);
        assert_eq!(verdict(&status, Stop(2)), "too few voters would remain");
        assert_eq!(verdict(&status, Remove(2)), "safe");
        status.members[1].disk_full = true;
        assert_eq!(verdict(&status, Remove(2)), "node 2 has a full disk");

        let mut shrinking = cluster(3, 3);
        shrinking.voter_sets.push([1, 2].into());
        assert_eq!([2, 3].map(|id| shrinking.can_stop(id)), [false, true]);
    }

    #[test]
    fn changes_that_repair_a_cluster_stay_possible() {
        let mut status = cluster(3, 4);
        status.members[1].behind_s = Some(60);
        assert_eq!(verdict(&status, Remove(3)), "node 2 is behind the leader");
        assert_eq!(verdict(&status, Remove(2)), "safe");

        status.members[2].disk_full = true;
        assert_eq!(verdict(&status, Remove(3)), "safe");

        status.members[2].reachable = false;
        for change in [Remove(3), Promote(4), Remove(4)] {
            assert_eq!(verdict(&status, change), "safe", "{change:?}");
        }
    }

    #[test]
    fn a_dead_voter_stays_while_the_other_clocks_differ() {
        let mut status = cluster(3, 3);
        status.members[0].clock_trusted = Some(false);
        status.members[1].reachable = false;
        status.members[2].clock_offset_ms = Some(5_000);
        assert_eq!(verdict(&status, Remove(2)), "the clocks of node 1 and node 3 differ by more than 2 s");
    }

    #[test]
    fn a_marked_voter_helps_to_commit_a_removal_but_does_not_stay() {
        let is_allowed = |voters: u64, id: u64| {
            let mut status = cluster(voters, voters);
            status.members[2].disk_full = true;
            Quorum { leaving: [2].into(), ..status.quorum() }.check(Remove(id)).is_ok()
        };
        assert!(is_allowed(3, 3));
        assert!(!is_allowed(4, 4));
    }

    #[test]
    fn a_joining_voter_counts_for_no_majority_but_may_soon_be_needed() {
        assert!(!cluster(2, 3).can_stop(2));

        let mut status = cluster(1, 2);
        assert!(!status.can_stop(2));
        status.members[1].clock_offset_ms = Some(5_000);
        assert!(status.can_stop(2));
        assert!(status.promotion_delay(&status.members[1]).unwrap().starts_with("the clocks"));
    }
}
