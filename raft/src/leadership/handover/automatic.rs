//! After each round of probes, collects what the leader knows, and carries out the decision about a handover.

use super::{
    LeaderTransferError,
    decision::{Advantage, Candidate, Decision, Leader, Objection, RETRY_MAX, Reason, decide},
};
use crate::{
    health::{connectivity::Connectivity, voters::VoterReport},
    leadership::{
        eligibility::{Eligibility, RESPONSE_TIMEOUT},
        status::RaftStatus,
    },
    network::Network,
    peer::messages::PeerRequest,
    shared_node_state::Node,
    type_config::TypeConfig,
};
use openraft::type_config::{TypeConfigExt, alias::InstantOf};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// A healthy link carries several parts of a snapshot in this time.
const SNAPSHOT_PAUSE_MAX: Duration = Duration::from_secs(10);

pub(crate) struct AutomaticHandover<C: TypeConfig> {
    advantages: BTreeMap<u64, Advantage>,
    /// How often this node has handed over to each voter, and when last. It is back, so that didn't last.
    attempts: BTreeMap<u64, (u32, InstantOf<C>)>,
    was_drained: bool,
    /// When this node last followed another, unless it was drained after that.
    followed_at: Option<InstantOf<C>>,
    /// The last term in which it has warned that nobody can take over.
    logged_term: u64,
    /// The last decision about each voter, while this node leads.
    logged_decisions: BTreeMap<u64, Decision>,
}

impl<C: TypeConfig> AutomaticHandover<C> {
    pub(crate) fn new() -> AutomaticHandover<C> {
        AutomaticHandover {
            advantages: BTreeMap::new(),
            attempts: BTreeMap::new(),
            was_drained: false,
            followed_at: None,
            logged_term: 0,
            logged_decisions: BTreeMap::new(),
        }
    }

    pub(crate) async fn check<N: Network>(&mut self, own: &Arc<Eligibility<C, N>>) {
        // An operator's drain takes effect at once, whatever was tried before.
        if std::mem::replace(&mut self.was_drained, own.is_drained()) != own.is_drained() {
            self.attempts.clear();
            self.followed_at = None;
        }
        self.attempts.retain(|_, (_, at)| C::now() - *at < 2 * RETRY_MAX);

        let Some(vote) = own.node.leader_vote() else {
            self.advantages.clear();
            self.logged_decisions.clear();
            self.followed_at = Some(C::now());
            return;
        };

        // With slow disks, the last handover may still be under way.
        if own.node.pacing.is_election_running() {
            return;
        }

        let reports = own.node.measured.voters.reports();
        let connectivity = own.connectivity(&reports);
        let own_served = connectivity.served_by(own.node.id);

        let mut is_out_of_reach = false;
        for candidate in self.candidates(own, &reports, &connectivity) {
            let to = candidate.id;
            let decision = self.decide(own, &candidate, own_served);
            self.log_change(to, decision);
            let Ok(reason) = decision else { continue };
            if reason == Reason::Unreachable && !reaches_majority(&own.node, to).await {
                continue;
            }

            // A drained voter is better than a sick one.
            if let Err(error) = own.transfer(to, reason != Reason::Drained).await {
                tracing::debug!(to, ?reason, %error, "leadership could not be handed over");
                is_out_of_reach |= reason == Reason::Links
                    && own.node.measured.voters.lossy_links().contains(&to)
                    && !matches!(error, LeaderTransferError::Ineligible(_) | LeaderTransferError::Raft(_));
                continue;
            }
            // A link that flaps quickly looks sound half of the time, and a drained successor would hand leadership back.
            if reason == Reason::Links {
                own.node.pacing.failed_as_leader();
            }
            self.record(to, reason);
            return;
        }

        // A handover needs a link that works for several messages in a row. Stepping aside needs none.
        if is_out_of_reach {
            own.step_aside.request();
        }

        let term = vote.leader_id.term;
        if own.is_ineligible() && std::mem::replace(&mut self.logged_term, term) != term {
            tracing::warn!(
                "there is a problem with this leader's clock or disk, but no other voter can take over"
            );
        }
    }

    /// The other voters that answer, the best leader first.
    fn candidates<N: Network>(
        &self,
        own: &Eligibility<C, N>,
        reports: &BTreeMap<u64, VoterReport>,
        connectivity: &Connectivity,
    ) -> Vec<Candidate> {
        let node = &own.node;
        let flapping = node.measured.voters.flapping_links();

        let mut candidates = Vec::new();
        for (&id, report) in reports {
            candidates.push(Candidate {
                id,
                is_working: report.is_working,
                is_fit: report.is_fit,
                is_flapping: flapping.contains(&id),
                is_drained: report.is_drained,
                served: connectivity.served_by(id),
                matched: node.matched(id),
                attempts: self.attempts.get(&id).map_or(0, |(count, _)| *count),
            });
        }

        candidates.sort_by_key(Candidate::rank);
        candidates
    }

    /// Call it once in a round for each candidate. It reads the node again, because the attempt before may have taken
    /// a while.
    fn decide<N: Network>(
        &mut self,
        own: &Eligibility<C, N>,
        candidate: &Candidate,
        own_served: usize,
    ) -> Decision {
        let advantage = self.advantages.entry(candidate.id).or_default();
        advantage.record_round(candidate.served > own_served);

        let leader = Leader {
            is_ineligible: own.is_ineligible(),
            is_unreachable: own.is_unreachable(),
            is_drained: own.is_drained(),
            served: own_served,
            led_for: self.followed_at.map(|at| C::now() - at),
            sync: own.node.measured.quorum_sync(),
        };
        let since_attempt = self.attempts.get(&candidate.id).map(|(_, at)| C::now() - *at);
        decide(&leader, candidate, *advantage, since_attempt)
    }

    fn log_change(&mut self, to: u64, decision: Decision) {
        let before = self.logged_decisions.insert(to, decision).unwrap_or(Err(Objection::NotNeeded));
        if before == decision {
            return;
        }
        match decision {
            Ok(reason) => tracing::info!(to, "this leader tries to hand over: {reason}"),
            Err(objection) => tracing::info!(to, "this leader doesn't hand over: {objection}"),
        }
    }

    fn record(&mut self, to: u64, reason: Reason) {
        let count = self.attempts.get(&to).map_or(0, |(count, _)| *count);
        self.attempts.insert(to, (count.saturating_add(1), C::now()));
        self.advantages.clear();

        if reason == Reason::Drained {
            tracing::info!(to, "handing over leadership: {reason}");
        } else {
            tracing::warn!(to, "handing over leadership: {reason}");
        }
    }
}

/// A voter that doesn't reach a majority could not collect the votes, and nobody would lead.
async fn reaches_majority<C: TypeConfig, N: Network>(node: &Node<C, N>, id: u64) -> bool {
    let status = node.call::<RaftStatus>(id, &PeerRequest::Status, RESPONSE_TIMEOUT).await;
    status.is_ok_and(|status| status.voters.difference(&status.silent).count() > status.voters.len() / 2)
}

impl<C: TypeConfig, N: Network> Eligibility<C, N> {
    /// On the leader: the links between the voters. A probe can get lost beside a large transfer, so a link of the
    /// leader is stuck only if entries are overdue too, and no snapshot moves instead.
    fn connectivity(&self, reports: &BTreeMap<u64, VoterReport>) -> Connectivity {
        let node = &self.node;
        // For a voter that never answers this leader, a lossy link to another is still the better one.
        let heard = &node.measured.voters.answering() | &node.measured.voters.lossy_links();
        let mut reached = BTreeMap::new();
        for (id, report) in reports {
            let mut ids = &report.reached() - &(&report.lossy_links & &heard);
            ids.extend(report.answering.get(&node.id));
            reached.insert(*id, ids);
        }

        // A link that flaps may never be found stuck.
        let mut stuck = &node.measured.voters.stuck_links() | &node.measured.voters.lossy_links();
        stuck.retain(|id| self.is_overdue(*id) && !node.snapshot_sender.is_moving(*id, SNAPSHOT_PAUSE_MAX));
        reached.insert(node.id, &node.measured.voters.answering() - &stuck);
        Connectivity::new(&node.voters(), reached)
    }
}
