//! Starts an election as soon as the leader's process is gone, instead of waiting for the election timeout.
//!
//! The operating system closes the connections of a process that ends, and refuses new ones. A voter considers its
//! leader gone if the leader has no connection to it, and has refused every new one for a heartbeat interval. Silence,
//! a timeout or a certificate error never counts. The voter then asks the other voters. If a majority agrees and none
//! objects, the one with the longest log stands for election. For example, when node 1 is killed:
//!
//! ```text
//!   0 ms  nodes 2 and 3 lose the last connection from node 1, and their own are refused
//! 100 ms  still refused: each asks the other, and learns that node 3 has the longer log
//! 110 ms  node 3 stands, node 2 votes for it
//! ```
//!
//! While a leader's lease lasts, openraft refuses votes and pre-votes, also for a triggered election. Only a transfer
//! of leadership overrides the lease, so the candidate transfers leadership to itself in the leader's name. The
//! agreement takes the place of the pre-vote: no term or lease changes before it.
//!
//! A wrong guess costs an election, never correctness. The votes follow Raft's usual rules, and reads rely on stored
//! votes, not on the lease (see `read::index`). If anything here fails, the election timeout still applies.

use super::eligibility::Eligibility;
use crate::{
    log,
    network::{Network, PeerCallError, TrafficClass},
    peer::{self, messages::PeerRequest},
    shared_node_state::Node,
    timing_profile::TimingProfile,
    type_config::{LogId, NodeInfo, TypeConfig, Vote},
};
use futures_util::future::join_all;
use openraft::{
    async_runtime::WatchReceiver,
    raft::TransferLeaderRequest,
    type_config::{TypeConfigExt, alias::InstantOf},
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::sync::Notify;

/// Pause between two attempts to reach a leader whose connections have closed.
const PROBE_INTERVAL: Duration = Duration::from_millis(10);
/// A leader that refused connections and still leads is behind a flapping link. For this long after each such outage,
/// only the election timeout replaces it.
const HOLD_DOWN: Duration = Duration::from_secs(60);

/// The response of a voter that also considers the leader gone.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Agreement {
    last_log: Option<LogId>,
    may_lead: bool,
}

pub(crate) struct FastFailover<C: TypeConfig, N: Network> {
    node: Arc<Node<C, N>>,
    eligibility: Arc<Eligibility<C, N>>,
    profile: TimingProfile,
    state: Mutex<State>,
    /// A peer's last connection has closed, or this node is gone.
    disconnected: Arc<Notify>,
}

#[derive(Default)]
struct State {
    /// The number of open connections from each peer that has any.
    connections: BTreeMap<u64, usize>,
    /// The leader that has refused connections for long enough.
    gone: Option<Vote>,
    elections: u64,
}

impl<C: TypeConfig, N: Network> FastFailover<C, N> {
    /// Starts watching the leader, until the result is dropped.
    pub(crate) fn spawn(
        node: Arc<Node<C, N>>,
        eligibility: Arc<Eligibility<C, N>>,
        profile: TimingProfile,
    ) -> Arc<Self> {
        let disconnected = Arc::new(Notify::new());
        let failover = Arc::new(FastFailover {
            node,
            eligibility,
            profile,
            state: Mutex::default(),
            disconnected: disconnected.clone(),
        });

        let weak = Arc::downgrade(&failover);
        drop(C::spawn(async move {
            let mut last_outage: Option<(Vote, InstantOf<C>)> = None;
            loop {
                disconnected.notified().await;
                let Some(own) = weak.upgrade() else { return };
                let Some(leader) = own.disconnected_leader() else { continue };

                let is_flapping =
                    last_outage.is_some_and(|(vote, at)| vote == leader && C::now() - at < HOLD_DOWN);
                if own.probe_and_elect(leader, is_flapping).await {
                    last_outage = Some((leader, C::now()));
                }
                own.state.lock().gone = None;
            }
        }));

        failover
    }

    /// How many elections this process has started because the leader was gone.
    pub(crate) fn elections(&self) -> u64 {
        self.state.lock().elections
    }

    pub(crate) fn connection_opened(&self, from: u64) {
        *self.state.lock().connections.entry(from).or_default() += 1;
    }

    pub(crate) fn connection_closed(&self, from: u64) {
        let mut state = self.state.lock();
        match state.connections.get_mut(&from) {
            Some(open) if *open > 1 => *open -= 1,
            _ => {
                state.connections.remove(&from);
                self.disconnected.notify_one();
            }
        }
    }

    /// This node's answer to whether `leader` is gone. `None` is an objection.
    pub(crate) fn agreement(&self, leader: Vote) -> Option<Agreement> {
        let gone = self.state.lock().gone;
        if gone != Some(leader) || self.disconnected_leader() != Some(leader) {
            return None;
        }
        let last_log = log::store::last_log_id(&self.node.log).ok()?;
        Some(Agreement { last_log, may_lead: self.eligibility.may_lead() && !self.eligibility.defers() })
    }

    /// The vote of the leader that this voter follows, if that leader has no connection to it.
    fn disconnected_leader(&self) -> Option<Vote> {
        let vote = self.node.raft.metrics().borrow_watched().vote;
        let own = self.node.id;
        let leader = vote.leader_id.node_id;
        let follows = vote.committed && leader != own && self.node.voters().contains(&own);
        (follows && !self.state.lock().connections.contains_key(&leader)).then_some(vote)
    }

    /// Probes `leader` until it is back or replaced, or the election timeout has taken over. Returns whether it refused
    /// a connection.
    async fn probe_and_elect(&self, leader: Vote, is_flapping: bool) -> bool {
        let id = leader.leader_id.node_id;
        let Some(address) = self.node.members().remove(&id) else { return false };
        let grace = Duration::from_millis(self.profile.heartbeat_ms);
        // the lease and the longest election timeout
        let until = C::now() + Duration::from_millis(2 * self.profile.election_max_ms);

        let mut has_refused = false;
        let mut refusing_since = None;
        while C::now() < until && self.disconnected_leader() == Some(leader) {
            match probe(&self.node, id, &address, self.call_timeout()).await {
                Ok(()) => break,
                Err(PeerCallError::ConnectionRefused(_)) => {
                    if !std::mem::replace(&mut has_refused, true) {
                        tracing::info!(leader = id, is_flapping, "the leader refuses connections");
                        self.connect_to_voters(id);
                    }
                    refusing_since.get_or_insert_with(C::now);
                }
                Err(_) => refusing_since = None,
            }

            let is_gone = !is_flapping && refusing_since.is_some_and(|since| C::now() - since >= grace);
            self.state.lock().gone = is_gone.then_some(leader);

            // if the whole network was down, the voters answer again at the same moment as the leader
            let still_refuses = async {
                let probed = probe(&self.node, id, &address, self.call_timeout()).await;
                matches!(probed, Err(PeerCallError::ConnectionRefused(_)))
            };
            if is_gone && self.is_chosen(leader).await && still_refuses.await && self.stand(leader).await {
                break;
            }
            C::sleep(PROBE_INTERVAL).await;
        }

        has_refused
    }

    /// A probe needs no disk, so the shortest election timeout is enough.
    fn call_timeout(&self) -> Duration {
        Duration::from_millis(self.profile.election_min_ms)
    }

    /// The voters other than this node and the leader.
    fn other_voters(&self, leader: u64) -> BTreeMap<u64, NodeInfo> {
        let voters = self.node.voters();
        let mut members = self.node.members();
        members.retain(|id, _| voters.contains(id) && ![leader, self.node.id].contains(id));
        members
    }

    /// Opens the connections that an election needs, so that their handshakes overlap with the wait for the leader.
    fn connect_to_voters(&self, leader: u64) {
        for (id, address) in self.other_voters(leader) {
            let node = self.node.clone();
            let limit = self.call_timeout();
            drop(C::spawn(async move { probe(&node, id, &address, limit).await }));
        }
    }

    /// Asks the other voters. One that doesn't answer is left out.
    async fn is_chosen(&self, leader: Vote) -> bool {
        let request = &PeerRequest::LeaderGone { leader };
        let ask = |(id, address): (u64, NodeInfo)| async move {
            let called = self.node.call_on(TrafficClass::Raft, id, &address, request, self.call_timeout());
            Some((id, called.await.ok()?))
        };
        let responses = join_all(self.other_voters(leader.leader_id.node_id).into_iter().map(ask)).await;
        let mut responses: BTreeMap<u64, Option<Agreement>> = responses.into_iter().flatten().collect();
        // last, because the leader may have come back meanwhile
        responses.insert(self.node.id, self.agreement(leader));
        let membership = self.node.raft.metrics().borrow_watched().membership_config.clone();
        candidate(&responses, membership.membership().get_joint_config()) == Some(self.node.id)
    }

    /// Starts the election. openraft ignores this if the node no longer follows `leader`.
    async fn stand(&self, leader: Vote) -> bool {
        let transfer = TransferLeaderRequest::new(leader, self.node.id, None);
        let is_accepted = matches!(self.node.raft.handle_transfer_leader(transfer).await, Ok(Ok(())));
        if is_accepted {
            self.state.lock().elections += 1;
            let leader = leader.leader_id.node_id;
            tracing::info!(leader, "a majority finds the leader gone; this node stands for election");
        }
        is_accepted
    }
}

impl<C: TypeConfig, N: Network> Drop for FastFailover<C, N> {
    fn drop(&mut self) {
        self.disconnected.notify_one();
    }
}

/// Succeeds if the peer's process sends any response, even a refusal.
async fn probe<C: TypeConfig, N: Network>(
    node: &Node<C, N>,
    to: u64,
    address: &NodeInfo,
    limit: Duration,
) -> Result<(), PeerCallError> {
    let request = peer::messages::encode(&PeerRequest::<C>::Time);
    node.net.call(to, address, TrafficClass::Raft, request, limit).await.map(drop)
}

/// The voter that should stand: of those that may lead, the one with the longest log, then with the highest id. `None`
/// if a voter objects, or if the candidate would not get the votes of a majority of each set in `configs`.
fn candidate(responses: &BTreeMap<u64, Option<Agreement>>, configs: &[BTreeSet<u64>]) -> Option<u64> {
    let agreed = responses.iter().map(|(id, response)| Some((*id, (*response)?)));
    let agreed: BTreeMap<u64, Agreement> = agreed.collect::<Option<_>>()?;
    let eligible = agreed.iter().filter(|(_, voter)| voter.may_lead);
    let (last_log, id) = eligible.map(|(id, voter)| (voter.last_log, *id)).max()?;
    let would_vote = |id: &&u64| agreed.get(*id).is_some_and(|voter| voter.last_log <= last_log);
    configs.iter().all(|voters| voters.iter().filter(would_vote).count() > voters.len() / 2).then_some(id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::type_config::Leader;

    const THREE: &[&[u64]] = &[&[1, 2, 3]];
    const FIVE: &[&[u64]] = &[&[1, 2, 3, 4, 5]];

    fn log(term: u64, index: u64) -> Agreement {
        Agreement { last_log: Some(LogId::new(Leader { term, node_id: 1 }, index)), may_lead: true }
    }

    fn chosen(agreed: &[(u64, Agreement)], objecting: &[u64], configs: &[&[u64]]) -> Option<u64> {
        let agreed = agreed.iter().map(|(id, agreement)| (*id, Some(*agreement)));
        let responses = agreed.chain(objecting.iter().map(|id| (*id, None))).collect();
        let configs: Vec<BTreeSet<u64>> = configs.iter().map(|ids| ids.iter().copied().collect()).collect();
        candidate(&responses, &configs)
    }

    #[test]
    fn the_longest_log_stands_then_the_highest_id() {
        assert_eq!(chosen(&[(2, log(4, 9)), (3, log(4, 8))], &[], THREE), Some(2));
        assert_eq!(chosen(&[(2, log(4, 9)), (3, log(4, 9))], &[], THREE), Some(3));
        assert_eq!(chosen(&[(2, log(4, 9)), (3, log(3, 20))], &[], THREE), Some(2), "the later term counts");
    }

    #[test]
    fn nobody_stands_without_a_majority_or_against_an_objection() {
        let agreed = [(2, log(4, 9)), (3, log(4, 9)), (4, log(4, 9))];
        assert_eq!(chosen(&agreed[..1], &[], THREE), None);
        assert_eq!(chosen(&agreed[..2], &[], FIVE), None);
        assert_eq!(chosen(&agreed, &[], FIVE), Some(4));
        assert_eq!(chosen(&agreed, &[5], FIVE), None);
        assert_eq!(chosen(&agreed[..2], &[], &[&[1, 2, 3], &[1, 3, 4]]), None, "while the voters change");
        assert_eq!(chosen(&agreed, &[], &[&[1, 2, 3], &[1, 3, 4]]), Some(4));
    }

    #[test]
    fn a_voter_that_may_not_lead_only_votes() {
        let ineligible = |index| Agreement { may_lead: false, ..log(4, index) };
        assert_eq!(chosen(&[(2, log(4, 9)), (3, ineligible(9))], &[], THREE), Some(2));
        assert_eq!(chosen(&[(2, log(4, 9)), (3, ineligible(10))], &[], THREE), None, "it would refuse");
    }
}
