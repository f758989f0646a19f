//! The basis that all parts of a node share: its identity, consensus, log and state, and requests to peers.

use crate::{
    apply::{progress::ApplyProgress, state_machine::StateMachine},
    data_age::{CommitTimes, DataAge},
    election_pacing::ElectionPacing,
    health::Measurements,
    log_conflict::guard::ConflictGuard,
    network::{Network, PeerCallError, TrafficClass},
    node_version::NodeRelease,
    peer::{
        self,
        access::DataAccess,
        messages::PeerRequest,
        snapshot_tracker::SnapshotSender,
        tracker::{LAG_MAX, LeaderState},
    },
    type_config::{NodeInfo, RaftRole, TypeConfig, Vote},
};
use openraft::{
    Raft,
    async_runtime::WatchReceiver,
    type_config::{TypeConfigExt, alias::InstantOf},
};
use parking_lot::Mutex;
use registry::{Timestamp, cluster::node, engine::backend::Clock};
use serde::de::DeserializeOwned;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, OnceLock},
    time::Duration,
};
use storage::{Log, Store, WritePressure};

/// A peer that lacks more bytes of log neither becomes a voter nor is handed leadership.
const LAG_BYTES_MAX: usize = 1 << 20;

const LEADER_POLL_INTERVAL: Duration = Duration::from_millis(50);

pub(crate) struct Node<C: TypeConfig, N: Network> {
    pub(crate) id: u64,
    pub(crate) incarnation: u128,
    pub(crate) release: NodeRelease,
    pub(crate) raft: Raft<C, StateMachine<C>>,
    pub(crate) store: Arc<Store>,
    pub(crate) log: Arc<Log>,
    pub(crate) conflicts: Arc<ConflictGuard<C>>,
    pub(crate) progress: Arc<ApplyProgress>,
    pub(crate) leader_state: Arc<LeaderState<C>>,
    pub(crate) snapshot_sender: Arc<SnapshotSender<C>>,
    pub(crate) measured: Arc<Measurements<C>>,
    pub(crate) pacing: Arc<ElectionPacing<C>>,
    pub(crate) net: N,
    pub(crate) clock: Clock,
    pub(crate) time: Clock,
    pub(crate) started: StartTime<C>,
    pub(crate) commit_times: Mutex<CommitTimes>,
    /// Where this node listens, by service. Part of its status.
    pub(crate) services: OnceLock<BTreeMap<String, String>>,
}

/// When this node started, by both clocks.
#[derive(Debug)]
pub(crate) struct StartTime<C: TypeConfig> {
    pub(crate) monotonic: InstantOf<C>,
    pub(crate) wall: Timestamp,
}

impl<C: TypeConfig> StartTime<C> {
    pub(crate) fn now(wall: Timestamp) -> StartTime<C> {
        StartTime { monotonic: C::now(), wall }
    }
}

impl<C: TypeConfig, N: Network> Node<C, N> {
    pub(crate) fn is_leader(&self) -> bool {
        self.leader().is_some_and(|(id, _)| id == self.id)
    }

    /// The vote with which this node leads.
    pub(crate) fn leader_vote(&self) -> Option<Vote> {
        // The metrics of a deposed leader change only once it has stored its vote, which a hung disk prevents.
        if self.pacing.is_storing_vote() {
            return None;
        }
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.state.is_leader().then_some(metrics.vote)
    }

    /// Whether memory, disk or log should take no more proposals. The log's own limit is much higher, and reaching it
    /// would end the node.
    pub(crate) fn is_full(&self) -> bool {
        self.store.pressure() != WritePressure::Free || self.log.is_writer_behind()
    }

    /// The time on this machine's clock.
    pub(crate) fn wall_clock(&self) -> Timestamp {
        (self.clock)()
    }

    /// The time that commands are stamped with: the wall clock, or a clock that stands still.
    pub(crate) fn registry_time(&self) -> Timestamp {
        (self.time)()
    }

    pub(crate) fn uptime(&self) -> Duration {
        C::now() - self.started.monotonic
    }

    pub(crate) fn record_commit(&self, index: u64) {
        self.commit_times.lock().record(index, C::now() - self.started.monotonic);
    }

    pub(crate) fn data_age(&self) -> DataAge {
        // The leader gets no heartbeats.
        let committed = self.raft.metrics().borrow_watched().local_committed;
        if self.is_leader()
            && let Some(committed) = committed
        {
            self.record_commit(committed.index);
        }

        let state_age_ms =
            self.registry_time().0.saturating_sub(registry::view::state_time(&self.store.view()).0);
        let state_age = Duration::from_millis(state_age_ms.try_into().unwrap_or(0));
        self.commit_times.lock().measure(self.store.applied(), C::now() - self.started.monotonic, state_age)
    }

    /// The leader as far as this node knows, and how to reach it.
    pub(crate) fn leader(&self) -> Option<(u64, NodeInfo)> {
        let (id, mut node) = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            let id = metrics.current_leader?;
            (id, metrics.membership_config.membership().get_node(&id)?.clone())
        };
        // A voter that was rolled back has the same ID, but its read index says nothing about this log.
        if id != self.id && self.conflicts.may_be_diverged() {
            return None;
        }
        node.raft = self.leader_state.current_address(id, node.raft);
        Some((id, node))
    }

    /// Returns once this node knows another leader than `old`.
    pub(crate) async fn leader_changed(&self, old: u64) {
        loop {
            C::sleep(LEADER_POLL_INTERVAL).await;
            if self.leader().is_some_and(|(now, _)| now != old) {
                return;
            }
        }
    }

    pub(crate) fn members(&self) -> BTreeMap<u64, NodeInfo> {
        self.membership().1
    }

    /// The known members, and the index of the log entry with this membership.
    pub(crate) fn membership(&self) -> (Option<u64>, BTreeMap<u64, NodeInfo>) {
        let stored = self.raft.metrics().borrow_watched().membership_config.clone();
        let members = stored.membership().nodes().map(|(id, node)| {
            let raft = self.leader_state.current_address(*id, node.raft.clone());
            (*id, NodeInfo { raft, ..node.clone() })
        });
        (stored.log_id().as_ref().map(|id| id.index), members.collect())
    }

    /// A member as the membership lists it, also after it has moved.
    pub(crate) fn listed(&self, id: u64) -> Option<NodeInfo> {
        self.raft.metrics().borrow_watched().membership_config.membership().get_node(&id).cloned()
    }

    /// What a peer may get of the data that is applied now.
    pub(crate) fn access_of(&self, id: u64) -> DataAccess {
        DataAccess::of(id, self.listed(id).map(|member| member.role), &self.store.view())
    }

    /// The members that get only public rows.
    pub(crate) fn public_edges(&self) -> BTreeSet<u64> {
        let edges = self.members().into_iter().filter(|(_, member)| member.role == RaftRole::Edge);
        edges.map(|(id, _)| id).filter(|id| self.access_of(*id) == DataAccess::PublicRows).collect()
    }

    pub(crate) fn voters(&self) -> Vec<u64> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().voter_ids().collect()
    }

    /// The sets of voters that each need a majority: two while the voters change.
    pub(crate) fn configs(&self) -> Vec<BTreeSet<u64>> {
        self.raft.metrics().borrow_watched().membership_config.membership().get_joint_config().clone()
    }

    /// The longest known round trip to a voter.
    pub(crate) fn farthest_voter(&self) -> Option<Duration> {
        self.voters().into_iter().filter_map(|id| self.net.round_trip(id)).max()
    }

    /// Whether the state here says that a node was removed permanently.
    pub(crate) fn is_removed(&self, id: u64) -> bool {
        node::is_removed(&self.store.view(), id).unwrap_or_else(|error| {
            tracing::error!(%error, "the list of nodes can't be read");
            false
        })
    }

    pub(crate) fn last_log(&self) -> u64 {
        self.raft.metrics().borrow_watched().last_log_index.unwrap_or(0)
    }

    /// On the leader: the index up to which a peer is known to have the log.
    pub(crate) fn matched(&self, id: u64) -> u64 {
        self.leader_state.matched(id).unwrap_or(0)
    }

    /// On the leader: whether writes would have to wait if they needed this peer now. A few entries can be large.
    pub(crate) fn is_lagging(&self, id: u64) -> bool {
        let missing = self.matched(id) + 1..self.last_log() + 1;
        let is_large =
            |entries: Vec<Arc<[u8]>>| entries.iter().map(|entry| entry.len()).sum::<usize>() > LAG_BYTES_MAX;
        missing.end.saturating_sub(missing.start) >= LAG_MAX
            || self.log.read_limited(missing, LAG_BYTES_MAX).is_ok_and(is_large)
    }

    /// Sends a request to a member, on the lane for requests outside of consensus.
    pub(crate) async fn call<T: DeserializeOwned>(
        &self,
        to: u64,
        request: &PeerRequest<C>,
        limit: Duration,
    ) -> Result<T, PeerCallError> {
        let node = self.members().remove(&to);
        let node = node.ok_or_else(|| PeerCallError::Unreachable(format!("node {to} is not a member")))?;
        self.call_at(to, &node, request, limit).await
    }

    pub(crate) async fn call_at<T: DeserializeOwned>(
        &self,
        to: u64,
        node: &NodeInfo,
        request: &PeerRequest<C>,
        limit: Duration,
    ) -> Result<T, PeerCallError> {
        self.call_on(TrafficClass::Forward, to, node, request, limit).await
    }

    pub(crate) async fn call_on<T: DeserializeOwned>(
        &self,
        lane: TrafficClass,
        to: u64,
        node: &NodeInfo,
        request: &PeerRequest<C>,
        limit: Duration,
    ) -> Result<T, PeerCallError> {
        let response = self.net.call(to, node, lane, peer::messages::encode(request), limit).await?;
        peer::messages::call_result(&response)
    }
}
