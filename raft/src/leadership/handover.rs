//! Hands leadership to another voter: when asked to, or when another would be the better leader.

use super::{
    eligibility::{Eligibility, RESPONSE_TIMEOUT, TimeReply},
    status::{RaftStatus, unresponsive},
};
use crate::{
    health::{SYNC_MAX, connectivity::Connectivity, voters::VoterReport},
    network::{Network, PeerCallError, RemoteError},
    peer::messages::PeerRequest,
    shared_node_state::Node,
    type_config::TypeConfig,
};
use openraft::{
    async_runtime::WatchReceiver,
    errors::Fatal,
    raft::{TransferLeaderError, TransferLeaderRequest},
    type_config::{TypeConfigExt, alias::InstantOf},
};
use std::{cmp::Reverse, collections::BTreeMap, sync::Arc, time::Duration};

/// How long a handover may take, besides six syncs.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// A voter whose entries are overdue by this much, and two syncs, is not served.
const OVERDUE_MAX: Duration = Duration::from_secs(2);
/// A healthy link carries several parts of a snapshot in this time.
const SNAPSHOT_PAUSE_MAX: Duration = Duration::from_secs(10);
/// For how many rounds of probes another voter must serve more voters. A round in which it doesn't takes half a one back.
const BETTER_ROUNDS: u32 = 6;
/// How long a voter that is elected while drained leads, besides six syncs. A handover may fail, so the writes that have
/// waited for the election go first.
const DRAINED_LEAD: Duration = Duration::from_secs(3);
/// The pause before a leader that could stay hands over to the same voter again. It grows fourfold each time.
const RETRY_MIN: Duration = Duration::from_secs(4);
/// The longest such pause. After twice this time, the attempts are forgotten.
const RETRY_MAX: Duration = Duration::from_secs(256);

/// Why leadership was not transferred.
#[derive(Debug, thiserror::Error)]
pub enum LeaderTransferError {
    #[error("the cluster has no leader at the moment")]
    NoLeader,
    #[error("there is no other voter that could lead")]
    NoSuccessor,
    #[error("node {0} is not a voter")]
    NotAVoter(u64),
    #[error("node {0} is silent: leadership stays here")]
    Silent(u64),
    #[error("node {to} does not answer, leadership stays here: {error}")]
    Unreachable { to: u64, error: PeerCallError },
    #[error(
        "node {0} says that it can't lead: it is stopping, or there is a problem with its clock or disk, or with its network"
    )]
    Ineligible(u64),
    #[error("node {0} is drained; run `namingo-admin cluster undrain {0}` first")]
    Drained(u64),
    #[error("node {to} lacks {behind} entries: try again when it has caught up")]
    Lagging { to: u64, behind: u64 },
    #[error("node {to} did not take over within {seconds} s")]
    TimedOut { to: u64, seconds: u64 },
    #[error("this node is stopping")]
    Stopping,
    /// openraft's message.
    #[error("{0}")]
    Raft(String),
    /// The request did not reach the leader.
    #[error(transparent)]
    Call(#[from] PeerCallError),
    /// The leader is another node, and it refused.
    #[error(transparent)]
    Leader(#[from] RemoteError),
}

impl<C: TypeConfig, N: Network> Eligibility<C, N> {
    /// On any node: asks the leader to hand over to `to`, and waits until this node sees that one lead.
    pub(crate) async fn request_transfer(&self, to: u64) -> Result<(), LeaderTransferError> {
        let node = &self.node;
        let (leader, _) = node.leader().ok_or(LeaderTransferError::NoLeader)?;
        if leader == to {
            return Ok(());
        }
        if !node.voters().contains(&to) {
            return Err(LeaderTransferError::NotAVoter(to));
        }
        if leader == node.id {
            self.transfer_leader(to).await?;
        } else {
            let limit = Duration::from_secs(1);
            node.call::<Result<(), RemoteError>>(leader, &PeerRequest::HandOver { to }, limit).await??;
        }

        let began = C::now();
        while node.leader().is_none_or(|(id, _)| id != to) {
            let sync = node.measured.quorum_sync().max(node.measured.voters.sync_of(to));
            let waited = C::now() - began;
            if waited >= TRANSFER_TIMEOUT + 6 * sync {
                return Err(LeaderTransferError::TimedOut { to, seconds: waited.as_secs() });
            }
            C::sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// On any node: tries each of the successors in the leader's `status`, the fit ones first. Returns the new leader.
    pub(crate) async fn request_handover(&self, status: &RaftStatus) -> Result<u64, LeaderTransferError> {
        let mut reports = self.node.measured.voters.reports();
        reports.insert(self.node.id, self.report());
        let mut successors = status.successors();
        successors.sort_by_key(|id| reports.get(id).is_some_and(|report| !report.is_fit));

        let mut first_error = None;
        for to in successors {
            let Err(error) = self.request_transfer(to).await else { return Ok(to) };
            first_error.get_or_insert(error);

            // After a failed handover, an ordinary election may have done the job.
            if let Some((leader, _)) = self.node.leader()
                && leader != status.id
            {
                return Ok(leader);
            }
        }
        Err(first_error.unwrap_or(LeaderTransferError::NoSuccessor))
    }

    /// On the leader: hands leadership to another voter. A drained one gets it only if this node can't lead.
    pub(crate) async fn transfer_leader(&self, to: u64) -> Result<(), LeaderTransferError> {
        self.transfer(to, !self.reply().may_lead).await
    }

    /// openraft can't take a handover back once it has begun, and proposes nothing more. So this first refuses voters
    /// that are silent, can't lead or are behind. If the voter dies after that, an election follows.
    async fn transfer(&self, to: u64, accepts_drained: bool) -> Result<(), LeaderTransferError> {
        let node = &self.node;
        if unresponsive(node, &self.clocks).contains(&to) {
            return Err(LeaderTransferError::Silent(to));
        }
        let reply = node.call(to, &PeerRequest::Time, RESPONSE_TIMEOUT).await;
        let reply: TimeReply = reply.map_err(|error| LeaderTransferError::Unreachable { to, error })?;
        if !reply.may_lead {
            return Err(LeaderTransferError::Ineligible(to));
        }
        if reply.ineligible && !accepts_drained {
            return Err(LeaderTransferError::Drained(to));
        }
        if node.is_lagging(to) || self.is_overdue(to) {
            let behind = node.last_log().saturating_sub(node.matched(to));
            return Err(LeaderTransferError::Lagging { to, behind });
        }

        if let Some(vote) = node.leader_vote() {
            node.pacing.handover_announced(&vote, to);
        }
        let triggered = node.raft.trigger().transfer_leader(to).await;
        triggered.map_err(|error| LeaderTransferError::Raft(error.to_string()))
    }

    /// On the leader: whether entries don't get to the disk of a voter.
    fn is_overdue(&self, id: u64) -> bool {
        let limit = OVERDUE_MAX + 2 * self.node.measured.voters.sync_of(id);
        let was_overdue =
            self.step_aside.findings().overdue.get(&id).is_some_and(|overdue| *overdue >= limit);
        was_overdue && self.node.matched(id) < self.node.last_log()
    }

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

/// Answers a leader's announcement of a handover.
pub(crate) async fn accept_announcement<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    request: TransferLeaderRequest<C>,
) -> Result<Result<(), TransferLeaderError<C>>, Fatal<C>> {
    if node.raft.metrics().borrow_watched().vote == *request.from_leader() {
        node.pacing.handover_announced(request.from_leader(), *request.to_node_id());
    }

    // The successor needs the whole log on its disk, and openraft waits only one election timeout for that.
    let until = C::now() + 2 * SYNC_MAX;
    loop {
        let result = node.raft.handle_transfer_leader(request.clone()).await?;
        let is_syncing = !node.measured.disk.health().waiting.is_zero();
        if !matches!(result, Err(TransferLeaderError::LogNotFlushed { .. }))
            || !is_syncing
            || C::now() >= until
        {
            return Ok(result);
        }
    }
}

/// Why a leader hands over without being asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reason {
    Ineligible,
    Unreachable,
    Links,
    Drained,
}

/// Another voter, as the leader sees it.
struct Candidate {
    id: u64,
    is_working: bool,
    is_fit: bool,
    is_flapping: bool,
    is_drained: bool,
    served: usize,
}

/// Decides after each round of probes whether the leader hands over, and to whom.
pub(crate) struct AutomaticHandover<C: TypeConfig> {
    /// For each voter: in half rounds, for how long it has served more voters than this leader.
    better_for: BTreeMap<u64, u32>,
    /// How often this node has handed over to each voter, and when last. It is back, so that didn't last.
    attempts: BTreeMap<u64, (u32, InstantOf<C>)>,
    was_drained: bool,
    /// When this node last followed another, unless it was drained after that.
    followed_at: Option<InstantOf<C>>,
    /// The last term in which it has warned that nobody can take over.
    logged_term: u64,
}

impl<C: TypeConfig> AutomaticHandover<C> {
    pub(crate) fn new() -> AutomaticHandover<C> {
        AutomaticHandover {
            better_for: BTreeMap::new(),
            attempts: BTreeMap::new(),
            was_drained: false,
            followed_at: None,
            logged_term: 0,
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
            self.better_for.clear();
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
            let Some(reason) = self.reason(own, &candidate, own_served) else { continue };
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
        let ineligible = own.clocks.ineligible();

        let mut candidates = Vec::new();
        for id in node.measured.voters.answering() {
            // A voter of an older release reports nothing, and is taken to be as well connected as this one.
            let report = reports.get(&id);
            candidates.push(Candidate {
                id,
                is_working: report.is_none_or(|report| report.is_working),
                is_fit: report.is_none_or(|report| report.is_fit),
                is_flapping: flapping.contains(&id),
                is_drained: report.map_or(ineligible.contains(&id), |report| report.is_drained),
                served: connectivity.served_by(if report.is_some() { id } else { node.id }),
            });
        }

        candidates.sort_by_key(|it| {
            let attempts = self.attempts.get(&it.id).map_or(0, |(count, _)| *count);
            let quality = (!it.is_fit, Reverse(it.served), it.is_flapping, it.is_drained);
            (quality, attempts, Reverse((node.matched(it.id), it.id)))
        });
        candidates
    }

    /// Why `candidate` should lead instead. Call it once in a round for each.
    fn reason<N: Network>(
        &mut self,
        own: &Eligibility<C, N>,
        candidate: &Candidate,
        own_served: usize,
    ) -> Option<Reason> {
        let is_better = candidate.served > own_served;
        let better_for = self.better_for.entry(candidate.id).or_default();
        *better_for =
            if is_better { (*better_for + 2).min(2 * BETTER_ROUNDS) } else { better_for.saturating_sub(1) };
        let is_long_better = *better_for == 2 * BETTER_ROUNDS;

        if own.is_ineligible() {
            return Some(Reason::Ineligible);
        }
        if own.is_unreachable() {
            return Some(Reason::Unreachable);
        }

        // This node could stay, so it takes no risk.
        if !self.may_retry(candidate.id) {
            return None;
        }
        if is_long_better && candidate.is_working {
            return Some(Reason::Links);
        }
        let is_sound = candidate.is_working && candidate.is_fit && !candidate.is_flapping;
        let is_as_good = is_sound && candidate.served >= own_served;
        let lead_min = DRAINED_LEAD + 6 * own.node.measured.quorum_sync();
        let has_led = self.followed_at.is_none_or(|at| C::now() - at >= lead_min);
        (own.is_drained() && has_led && !candidate.is_drained && is_as_good).then_some(Reason::Drained)
    }

    fn may_retry(&self, id: u64) -> bool {
        self.attempts.get(&id).is_none_or(|(count, at)| {
            C::now() - *at >= RETRY_MIN.saturating_mul(4u32.saturating_pow(count - 1)).min(RETRY_MAX)
        })
    }

    fn record(&mut self, to: u64, reason: Reason) {
        let count = self.attempts.get(&to).map_or(0, |(count, _)| *count);
        self.attempts.insert(to, (count.saturating_add(1), C::now()));
        self.better_for.clear();

        match reason {
            Reason::Ineligible => {
                tracing::warn!(
                    to,
                    "handing over leadership: there is a problem with this node's clock or disk"
                );
            }
            Reason::Unreachable => tracing::warn!(
                to,
                "handing over leadership: a majority of the voters can't reach this node; check its firewall"
            ),
            Reason::Links => {
                tracing::warn!(to, "handing over leadership: that node has working links to more voters");
            }
            Reason::Drained => tracing::info!(to, "handing over leadership: this node is drained"),
        }
    }
}

/// A voter that doesn't reach a majority could not collect the votes, and nobody would lead.
async fn reaches_majority<C: TypeConfig, N: Network>(node: &Node<C, N>, id: u64) -> bool {
    let status = node.call::<RaftStatus>(id, &PeerRequest::Status, RESPONSE_TIMEOUT).await;
    status.is_ok_and(|status| status.voters.difference(&status.silent).count() > status.voters.len() / 2)
}
