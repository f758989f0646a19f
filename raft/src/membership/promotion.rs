//! How the leader makes a learner a voter. From then on writes may need that node, and only a write can take its vote
//! away again. So it first proves that it stores entries, that large messages reach it, and that its clock agrees.

use super::{
    members::{Members, MembershipError},
    voter_facts,
};
use crate::{
    clock_trust::ahead_ms,
    leadership::{
        eligibility::{Eligibility, TimeReply},
        probes::large_probe,
    },
    network::{Network, PeerCallError},
    peer::messages::{JoinResponse, PeerRequest},
    type_config::TypeConfig,
};
use openraft::{ChangeMembers, type_config::TypeConfigExt};
use registry::cluster::quorum::{NoQuorum, QuorumObstacle, VoterChange, VoterDisk};
use std::{collections::BTreeSet, sync::Arc, time::Duration};

/// A slower answer would say too little about the clock.
const TIME_TIMEOUT: Duration = Duration::from_millis(500);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

impl<C: TypeConfig, N: Network> Members<C, N> {
    /// Answers a learner that asks for its vote.
    pub(super) async fn promote(self: &Arc<Self>, id: u64, eligibility: &Eligibility<C, N>) -> JoinResponse {
        if let Err(error) = self.finish_change().await {
            return JoinResponse::Later(error.to_string());
        }

        // The newest membership is the entry that added it, or a later one.
        let (membership_index, _) = self.node.membership();
        let has_stored_membership = self.node.leader_state.matched(id) >= membership_index;
        if !has_stored_membership || self.node.is_lagging(id) {
            return JoinResponse::Learning {
                behind: self.node.last_log().saturating_sub(self.node.matched(id)),
            };
        }
        if let Err(refusal) = self.prove(id, eligibility).await {
            return JoinResponse::Later(format!("node {id} stays a learner: {refusal}"));
        }

        // A learner's removal is not checked, so it must not become the removal of a voter.
        if self.node.is_removed(id) {
            return JoinResponse::Removed;
        }
        if self.node.membership().0 != membership_index {
            return JoinResponse::Later(MembershipError::InProgress.to_string());
        }
        match self.change(ChangeMembers::AddVoterIds(BTreeSet::from([id]))).await {
            Ok(()) => {
                tracing::info!(node = id, "caught up; votes from now on");
                JoinResponse::Member
            }
            Err(error) => JoinResponse::Later(error.to_string()),
        }
    }

    /// What a learner acknowledged earlier proves nothing about its disk now, so it must store the newest entry too.
    async fn prove(&self, id: u64, eligibility: &Eligibility<C, N>) -> Result<(), NoQuorum> {
        let newest = self.node.last_log();
        let disk = self.examine(id, eligibility).await?;
        if self.node.matched(id) >= newest {
            return Ok(());
        }

        let until = C::now() + Duration::from_millis(disk.delay_max_ms());
        while self.node.matched(id) < newest {
            if C::now() >= until {
                return Err(QuorumObstacle::Overdue(id).into());
            }
            C::sleep(POLL_INTERVAL).await;
        }
        self.examine(id, eligibility).await.map(drop)
    }

    /// Asks the learner directly, because only voters are probed. Returns the state of its disk.
    async fn examine(&self, id: u64, eligibility: &Eligibility<C, N>) -> Result<VoterDisk, NoQuorum> {
        let node = &self.node;
        let address = node.members().remove(&id).ok_or(QuorumObstacle::Silent(id))?;
        let report = large_probe(node, id, &address).await;

        let before = node.wall_clock();
        let time = node.call::<TimeReply>(id, &PeerRequest::Time, TIME_TIMEOUT).await;
        let time = time.map_err(|_| QuorumObstacle::Silent(id))?;
        let middle = before.plus_ms((node.wall_clock().0 - before.0) / 2);

        let mut facts = match report {
            Ok(report) => voter_facts::reported(&report),
            Err(PeerCallError::Refused(_)) => return Err(QuorumObstacle::Silent(id).into()),
            Err(_) => return Err(QuorumObstacle::LinkStuck(node.id, id).into()),
        };
        facts.clock_offset_ms = Some(ahead_ms(time.at, middle));
        let disk = facts.disk;

        let mut quorum = voter_facts::probed(node, eligibility);
        quorum.answering.insert(id, facts);
        quorum.check(VoterChange::Promote(id))?;
        Ok(disk)
    }
}
