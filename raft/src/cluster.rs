//! One node of the cluster: everything that the process and its services call.

use crate::{
    apply::{
        checkpoint_times::CheckpointTimes,
        midnight_view::MidnightView,
        state_machine::{rebuild_outcomes, wait_until_flushed},
    },
    backpressure::{Backpressure, BackpressureStats},
    clock_trust::ClockState,
    config::RaftConfig,
    data_age::DataAge,
    health::ConsensusHealth,
    leadership::{
        self,
        eligibility::{Eligibility, TimeReply},
        fast_failover::FastFailover,
        handover::LeaderTransferError,
        status::{RaftStatus, unresponsive},
    },
    log::store::{LoggedEntry, read_commands},
    log_conflict::guard::LogConflict,
    membership::{
        address_change::Announcement,
        bootstrap::InitialMember,
        members::{Members, MembershipError},
        voter_facts,
    },
    network::{Network, PeerCallError},
    node_builder::build_node,
    non_consensus_requests::{self, AppRequestError, Handler, RequestHandler},
    peer::messages::PeerRequest,
    read::queue::ReadQueue,
    repair::{
        digest_check::DigestChecker,
        digest_offset::{OffsetCheck, OffsetVerdict},
        source::RepairSource,
    },
    replication::{log_retention::BackupRetention, snapshot_transfer::SnapshotReceiver},
    shared_node_state::Node,
    startup_checks::{self, StartError},
    type_config::{RaftRole, TypeConfig},
    write_budgets::WriteBudgets,
};
use openraft::{async_runtime::WatchReceiver, type_config::TypeConfigExt};
use registry::cluster::quorum::VoterFacts;
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    sync::{Arc, OnceLock},
    time::Duration,
};
use storage::{Log, Store};

/// A handle on this node of the cluster.
pub struct Cluster<C: TypeConfig, N: Network> {
    pub(crate) inner: Arc<Inner<C, N>>,
}

impl<C: TypeConfig, N: Network> Clone for Cluster<C, N> {
    fn clone(&self) -> Self {
        Cluster { inner: self.inner.clone() }
    }
}

pub(crate) struct Inner<C: TypeConfig, N: Network> {
    pub(crate) node: Arc<Node<C, N>>,
    pub(crate) members: Arc<Members<C, N>>,
    pub(crate) eligibility: Arc<Eligibility<C, N>>,
    pub(crate) failover: Arc<FastFailover<C, N>>,
    pub(crate) backpressure: Backpressure,
    pub(crate) budgets: WriteBudgets,
    pub(crate) has_backups: bool,
    pub(crate) reads: ReadQueue<C>,
    pub(crate) digests: DigestChecker<C, N>,
    pub(crate) offsets: OffsetCheck<C, N>,
    pub(crate) inbox: Arc<SnapshotReceiver<C, N>>,
    pub(crate) repairs: Arc<RepairSource<C, N>>,
    pub(crate) svtrids: OnceLock<Arc<registry::SvTridGenerator>>,
    pub(crate) handler: Handler,
    pub(crate) counters: registry::QueryCounters,
}

impl<C: TypeConfig, N: Network> Inner<C, N> {
    /// Adds to `node` the parts that are built on top of consensus.
    fn new(node: Arc<Node<C, N>>, config: &RaftConfig) -> Inner<C, N> {
        let eligibility = Arc::new(Eligibility::new(node.clone(), config));
        Inner {
            members: Arc::new(Members::new(node.clone())),
            failover: FastFailover::spawn(node.clone(), eligibility.clone(), config.profile),
            eligibility,
            backpressure: Backpressure::new(config.write_limits),
            budgets: WriteBudgets::new(),
            has_backups: config.has_backups,
            reads: ReadQueue::new(),
            digests: DigestChecker::new(node.clone(), config.disk_work),
            offsets: OffsetCheck::new(node.clone(), config.disk_work),
            inbox: Arc::new(SnapshotReceiver::new(node.clone(), config.disk_work)),
            repairs: Arc::new(RepairSource::new(node.clone(), config.disk_work)),
            svtrids: OnceLock::new(),
            handler: Handler::default(),
            counters: registry::QueryCounters::default(),
            node,
        }
    }
}

impl<C: TypeConfig, N: Network> Cluster<C, N> {
    /// Starts consensus with an opened log and state. The caller must also run the log's writer, the flush and
    /// [`Cluster::serve_reads`].
    ///
    /// # Errors
    /// An error of the log or state, or a log that doesn't match the state.
    pub async fn start(
        config: RaftConfig,
        store: Arc<Store>,
        log: Arc<Log>,
        net: N,
    ) -> Result<Cluster<C, N>, StartError> {
        // An incarnation is a random number that identifies a log, so that peers notice when a node has lost its log.
        // The checks come before one is stored, because they recognize a new log by its lack of one.
        startup_checks::ensure_own_log(config.id, &log, &store)?;
        startup_checks::ensure_no_gap(config.id, &log, &store)?;
        startup_checks::ensure_readable(&log, &store, &config.release)?;

        // Recent outcomes are kept only in memory, and are needed to recognize a command that is sent again. The log
        // may have such a command, so this comes before its replay.
        let began = C::now();
        rebuild_outcomes(&store)?;
        tracing::info!(took_ms = (C::now() - began).as_millis(), "start: read the end of the journal");

        let incarnation = startup_checks::load_or_store_incarnation(&log, config.incarnation).await?;
        let node = build_node::<C, N>(&config, incarnation, store, log, net).await?;
        let inner = Arc::new(Inner::new(node, &config));

        // No election may begin before the clock agrees with a majority of the voters. The probes below find that
        // out, and then allow elections.
        inner.node.raft.runtime_config().elect(false);
        inner.node.raft.run();

        // A log with entries is this node's own, because it contains its incarnation. So the node may vote at once.
        let has_entries =
            inner.node.raft.is_initialized().await.map_err(|error| StartError::Raft(error.to_string()))?;
        if has_entries {
            inner.members.bootstrap.allow_consensus();
        }

        leadership::probes::spawn(&inner.eligibility);
        Ok(Cluster { inner })
    }

    /// Bootstraps the cluster together with the other initial members. Returns at once if the node has its log.
    /// Otherwise a voter waits for the other initial voters, and a learner waits for the leader to add it.
    ///
    /// # Errors
    /// The cluster was already bootstrapped without this log, this node was removed, or consensus has failed.
    pub async fn bootstrap(&self, initial_members: &BTreeMap<u64, InitialMember>) -> Result<(), StartError> {
        let Inner { node, members, .. } = &*self.inner;
        members.bootstrap.set_initial_members(initial_members);

        let Some(own) = initial_members.get(&node.id) else {
            return Err(StartError::Config(format!("node {} is not one of the initial voters", node.id)));
        };
        let mut voters = initial_members.clone();
        voters.retain(|_, member| member.role == RaftRole::Voter);

        if own.role == RaftRole::Voter {
            members.bootstrap.run(node, &voters).await
        } else {
            let contacts = voters.iter().map(|(id, voter)| (*id, voter.raft.clone())).collect();
            self.join(own.clone(), contacts, initial_members).await
        }
    }

    /// Joins the cluster with the role in `own`. `contacts` are the voters that this node knows about. Returns at once
    /// if its own log shows that it already has that role. Otherwise waits as long as it takes.
    ///
    /// # Errors
    /// The node was not allocated, was removed, or is a member with another log.
    pub async fn join(
        &self,
        own: InitialMember,
        contacts: BTreeMap<u64, String>,
        initial_members: &BTreeMap<u64, InitialMember>,
    ) -> Result<(), StartError> {
        self.inner.members.join(own, contacts, initial_members).await
    }

    /// Tells the cluster that this node's address for its peers is `raft`. Call it at each start. `listed` says where
    /// other nodes may be if they moved too. Returns once the leader has confirmed it, or this process has turned out to
    /// be a copy of a running node. A copy stands for no election.
    pub async fn announce_address(&self, raft: &str, listed: &BTreeMap<u64, String>) {
        if self.inner.members.announce(raft, listed).await == Announcement::Duplicate {
            self.begin_shutdown();
        }
    }

    pub fn id(&self) -> u64 {
        self.inner.node.id
    }

    /// The state before the last midnight, if this node has kept it for deposits.
    pub fn midnight(&self) -> &MidnightView {
        &self.inner.node.progress.midnight
    }

    pub fn checkpoint_times(&self) -> &CheckpointTimes {
        &self.inner.node.progress.checkpoint_times
    }

    /// Waits at most `limit` until this node has applied an entry. Returns whether it has.
    pub async fn wait_until_applied(&self, index: u64, limit: Duration) -> bool {
        matches!(C::timeout(limit, self.inner.node.progress.wait(index)).await, Ok(Ok(())))
    }

    pub fn store(&self) -> &Arc<Store> {
        &self.inner.node.store
    }

    pub fn is_leader(&self) -> bool {
        self.inner.node.is_leader()
    }

    /// The leader as far as this node knows. It may already be gone.
    pub fn leader(&self) -> Option<u64> {
        self.inner.node.leader().map(|(id, _)| id)
    }

    /// The leader and its address, if it has not answered lately on the connection that writes are forwarded on. `None`
    /// on an edge, which forwards nothing.
    pub fn unreachable_leader(&self) -> Option<(u64, String)> {
        let Inner { node, eligibility, .. } = &*self.inner;
        let (id, leader) = node.leader()?;
        let forwards = node.listed(node.id)?.role != RaftRole::Edge;
        (forwards && unresponsive(node, &eligibility.clocks).contains(&id)).then_some((id, leader.raft))
    }

    pub fn voters(&self) -> BTreeSet<u64> {
        self.inner.node.voters().into_iter().collect()
    }

    /// The sets of voters that each need a majority: two while the voters change. This node's log may be behind, so the
    /// voters in the status of its `leader` count too.
    pub fn voter_sets(&self, leader: Option<&RaftStatus>) -> Vec<BTreeSet<u64>> {
        let mut sets = self.inner.node.configs();
        sets.extend(leader.map(|leader| leader.voters.clone()).filter(|voters| *voters != self.voters()));
        sets
    }

    /// What this node knows about its own use to a majority.
    pub fn voter_facts(&self) -> VoterFacts {
        voter_facts::own(&self.inner.node, &self.inner.eligibility)
    }

    /// Waits until a majority of the voters without `removed` has stored a new entry, for at most 7 s. After that, the
    /// reports also show a disk that had only just begun to hang.
    pub async fn wait_for_new_entry(&self, removed: u64) {
        voter_facts::wait_for_new_entry(&self.inner.node, &self.inner.eligibility, removed).await;
    }

    /// Where this node connects to a member. During a move, the membership still has another address.
    pub fn address_of(&self, id: u64) -> Option<String> {
        self.inner.node.members().remove(&id).map(|member| member.raft)
    }

    pub fn incarnation(&self) -> u128 {
        self.inner.node.incarnation
    }

    pub fn status(&self) -> RaftStatus {
        self.inner.eligibility.status()
    }

    pub fn health(&self) -> ConsensusHealth {
        self.inner.eligibility.health()
    }

    pub fn log_conflict(&self) -> Option<LogConflict> {
        self.inner.node.conflicts.conflict()
    }

    /// False if this node's disk is much slower than those of the others, its apply is behind, its large messages don't
    /// reach a majority, or it has failed as the leader in the last minute.
    pub fn is_fit_to_lead(&self) -> bool {
        self.inner.eligibility.is_fit()
    }

    /// Call it several times a second: on the leader, that is when commits are noted.
    pub fn data_age(&self) -> DataAge {
        self.inner.node.data_age()
    }

    pub fn is_receiving_snapshot(&self) -> bool {
        self.inner.inbox.is_receiving()
    }

    pub fn network(&self) -> &N {
        &self.inner.node.net
    }

    /// The shortest recent round trip to a member, if it was ever reached.
    pub fn round_trip(&self, id: u64) -> Option<Duration> {
        self.inner.node.net.round_trip(id)
    }

    /// A drained voter votes and stands for election, but hands leadership to any other that can take it.
    pub fn set_drained(&self, is_drained: bool) {
        self.inner.eligibility.set_drained(is_drained);
    }

    /// Names the voters in this node's own configuration, with their addresses. Like the voters in its log, they can
    /// vouch for a leader that joined while this node was away. Only the first call counts.
    pub fn set_configured_voters(&self, voters: BTreeMap<u64, String>) {
        self.inner.members.configured_voters.get_or_init(|| voters);
    }

    /// Sets the addresses that this node's [`crate::RaftStatus`] reports for its services. Only the first call counts.
    pub fn set_service_addresses(&self, services: BTreeMap<String, String>) {
        self.inner.node.services.get_or_init(|| services);
    }

    /// A snapshot of everything that this node has applied. While it exists, the state file can't reuse the pages it
    /// needs.
    ///
    /// # Errors
    /// Consensus has stopped on this node.
    pub async fn snapshot(&self) -> io::Result<storage::Snapshot> {
        wait_until_flushed::<C>(&self.inner.node.store, &self.inner.node.progress).await?;
        Ok(self.inner.node.store.snapshot())
    }

    /// The applied commands from entry `from` on, as many as fit in `max_bytes`. Begins later if the log was purged.
    ///
    /// # Errors
    /// The log can't be read.
    pub fn read_entries(&self, from: u64, max_bytes: usize) -> io::Result<Vec<LoggedEntry>> {
        let end = self.inner.node.store.applied() + 1;
        read_commands(&self.inner.node.log, from..end.max(from), max_bytes)
    }

    /// The last entry of this node's log, applied or not.
    ///
    /// # Errors
    /// The log can't be read.
    pub fn last_log_index(&self) -> io::Result<u64> {
        Ok(crate::log::store::last_log_id(&self.inner.node.log)?.map_or(0, |id| id.index))
    }

    /// How many writes are in progress on this node, and how many were refused because of overload.
    pub fn write_stats(&self) -> BackpressureStats {
        self.inner.backpressure.stats()
    }

    /// How many elections this node has started because the leader's process was gone.
    pub fn fast_failovers(&self) -> u64 {
        self.inner.failover.elections()
    }

    /// Whether a write on this node waits for disk space.
    pub fn disk_is_full(&self) -> bool {
        self.inner.node.store.space().is_full()
    }

    pub fn clock_state(&self) -> ClockState {
        self.inner.eligibility.clocks.state()
    }

    /// Like [`Cluster::clock_state`], without waiting for a probe to find a jump, or for a write to find a gap.
    pub fn check_clock(&self) -> ClockState {
        self.inner.eligibility.clocks.fresh_state(&self.inner.node)
    }

    /// The monotonic time since this process last accepted a jump or a gap of its clock, with or without the operator.
    pub fn since_clock_step(&self) -> Option<Duration> {
        let accepted_at = self.inner.eligibility.clocks.accepted_at()?;
        Some(self.inner.node.uptime().saturating_sub(accepted_at))
    }

    /// Accepts the clocks of this node and of the leader after a jump or a long gap.
    ///
    /// # Errors
    /// The leader doesn't answer. This node's own clock is accepted anyway.
    pub async fn accept_clock(&self) -> Result<(), PeerCallError> {
        let Inner { node, eligibility, .. } = &*self.inner;
        eligibility.clocks.accept();
        match self.leader() {
            Some(leader) if leader != node.id => {
                node.call(leader, &PeerRequest::AcceptClock, Duration::from_secs(1)).await
            }
            _ => Ok(()),
        }
    }

    /// Announces that a drill will shift this node's clock. The jump then stops its proposals even in development, until
    /// [`Self::accept_own_clock`]. A command from the future would stop all writes until that time.
    pub fn expect_clock_drill(&self) {
        self.inner.eligibility.clocks.expect_drill();
    }

    /// Reads this node's own clock again, and accepts it.
    pub fn accept_own_clock(&self) {
        self.inner.eligibility.clocks.accept_fresh(&self.inner.node);
    }

    /// Asks a member for its status.
    ///
    /// # Errors
    /// It doesn't answer within `limit`.
    pub async fn status_of(&self, id: u64, limit: Duration) -> Result<RaftStatus, PeerCallError> {
        if id == self.id() {
            return Ok(self.inner.eligibility.fresh_status());
        }
        let status: RaftStatus = self.inner.node.call(id, &PeerRequest::Status, limit).await?;
        match status.id == id {
            true => Ok(status),
            false => Err(PeerCallError::Lost(format!("node {id} returned the status of another node"))),
        }
    }

    /// The shortest of a few round trips to a member. `None` if it doesn't answer.
    pub async fn measure_round_trip(&self, id: u64) -> Option<Duration> {
        let node = &self.inner.node;
        for _ in 0..3 {
            node.call::<TimeReply>(id, &PeerRequest::Time, Duration::from_secs(1)).await.ok()?;
        }
        node.net.round_trip(id)
    }

    /// Hands leadership to the voter `to`. Works on any node. Returns once this node sees the new leader.
    ///
    /// # Errors
    /// There is no leader, `to` can't lead now, or nothing changed within 5 s and six syncs.
    pub async fn transfer_leader(&self, to: u64) -> Result<(), LeaderTransferError> {
        self.inner.eligibility.request_transfer(to).await
    }

    /// Hands leadership to another voter, and tries each that could lead. Works on any node. Returns the new leader.
    ///
    /// # Errors
    /// There is no leader, or no voter took over. The error is that of the best one.
    pub async fn hand_over(&self) -> Result<u64, LeaderTransferError> {
        let leader = self.leader().ok_or(LeaderTransferError::NoLeader)?;
        let status = self.status_of(leader, Duration::from_secs(1)).await?;
        self.inner.eligibility.request_handover(&status).await
    }

    /// Removes a node from consensus. Works on any node. Succeeds if it is not a member.
    ///
    /// # Errors
    /// There is no leader, the node leads, it is the last voter, or the change took too long.
    pub async fn remove(&self, id: u64) -> Result<(), MembershipError> {
        self.inner.members.remove(id).await
    }

    /// On the leader: completes a change of voters that an earlier leader left unfinished.
    pub async fn finish_membership_change(&self) {
        if self.is_leader()
            && let Err(reason) = self.inner.members.finish_change().await
        {
            tracing::debug!(%reason, "a change of the membership is not complete yet");
        }
    }

    /// Purges the log except for the newest `keep_bytes`, as far as possible now. Call it regularly.
    ///
    /// # Errors
    /// The log can't be read, or consensus has stopped.
    pub async fn purge_log(&self, keep_bytes: u64) -> io::Result<()> {
        self.inner.node.purge_log(keep_bytes, None).await.map(drop)
    }

    /// Like [`Cluster::purge_log`], but keeps what follows a backup. Returns whether that has held the purge back.
    ///
    /// # Errors
    /// As [`Cluster::purge_log`].
    pub async fn purge_log_until(&self, keep_bytes: u64, backup: BackupRetention) -> io::Result<bool> {
        self.inner.node.purge_log(keep_bytes, Some(backup)).await
    }

    /// Purges the entries up to `last`, as far as possible now. Call it until the status shows that.
    ///
    /// # Errors
    /// As [`Cluster::purge_log`].
    pub async fn purge_log_through(&self, last: u64) -> io::Result<()> {
        self.inner.node.purge_log_through(last).await
    }

    /// The index of the last applied command that is older than `time`, unless it was purged. It may block.
    ///
    /// # Errors
    /// The log can't be read.
    pub fn last_command_before(&self, time: registry::Timestamp) -> io::Result<Option<u64>> {
        self.inner.node.last_command_before(time)
    }

    /// Serves linearizable reads until the node is gone. Without it no such read is answered. Run it on the readers'
    /// runtime, because waking a reader from another runtime is slow. A second call does nothing.
    pub fn serve_reads(&self) -> impl Future<Output = ()> + Send + use<C, N> {
        self.inner.reads.serve(&self.inner.node)
    }

    /// Sets the handler for requests from other members. Only the first call counts.
    pub fn set_request_handler(&self, handler: RequestHandler) {
        self.inner.handler.set(handler);
    }

    /// Lets [`Self::request`] send an edge the requests with these first bytes. Only the first call counts.
    pub fn allow_requests_to_edges(&self, kinds: &'static [u8]) {
        self.inner.handler.edge_kinds.get_or_init(|| kinds);
    }

    /// From now on, sends the state to peers that repair theirs. `svtrids` is for the checkpoint before each transfer.
    pub fn serve_repairs(&self, svtrids: Arc<registry::SvTridGenerator>) {
        self.inner.svtrids.get_or_init(|| svtrids);
    }

    /// Sends a request to a member and waits for its response, at most `limit`.
    ///
    /// # Errors
    /// The request is too long, there is no response in time, or the member reports an error.
    pub async fn request(
        &self,
        to: u64,
        request: Vec<u8>,
        limit: Duration,
    ) -> Result<Vec<u8>, AppRequestError> {
        let edge_kinds = self.inner.handler.edge_kinds.get().copied().unwrap_or_default();
        non_consensus_requests::send(&self.inner.node, edge_kinds, to, request, limit).await
    }

    /// Resolves when this node was removed from the cluster. Returns a message that says so.
    pub async fn removed(&self) -> String {
        self.inner.members.removed().await
    }

    /// Compares this node's digest offset with those of the voters, which all hash their rows for it. The offset is the
    /// stored digest minus the digest computed from the rows, so it is 0 on a healthy node.
    pub async fn compare_digest_offset(&self, offset: u128) -> OffsetVerdict {
        self.inner.offsets.verdict(offset).await
    }

    /// Asks the process to rebuild this node's state: see [`Cluster::rebuild_requested`].
    pub fn request_rebuild(&self) {
        self.inner.offsets.rebuild.notify_one();
    }

    /// Resolves after [`Cluster::request_rebuild`].
    pub async fn rebuild_requested(&self) {
        self.inner.offsets.rebuild.notified().await;
    }

    /// Withdraws this node, because its rows don't match its own digest.
    pub fn quarantine_for_wrong_rows(&self, reason: String) {
        self.inner.digests.quarantine(reason);
    }

    /// Resolves when this node's state was found to differ from the cluster's, or it has lost acknowledged entries.
    /// Returns the finding.
    pub async fn quarantined(&self) -> String {
        self.inner.digests.quarantined().await
    }

    /// Resolves with the reason when consensus has failed on this node for good. The process must then end.
    pub async fn failed(&self) -> String {
        let raft = &self.inner.node.raft;
        // This channel closes when consensus ends. Unlike the metrics, it doesn't change with every append.
        let mut votes = raft.watch_vote_progress();
        while votes.changed().await.is_ok() {}

        let fatal = raft.metrics().borrow_watched().running_state.clone().err();
        let reason = self.inner.node.progress.unsupported_level().or(fatal.map(|fatal| fatal.to_string()));
        reason.unwrap_or_else(|| "consensus has stopped".into())
    }

    /// Prepares a stop: from now on this node stands for no election and accepts no leadership.
    pub fn begin_shutdown(&self) {
        self.inner.eligibility.begin_shutdown();
    }

    /// Stops consensus on this node. Log and state stay usable. Peers that ask are told about it. A leader first waits
    /// up to a second for its edges.
    pub async fn stop(&self) {
        self.begin_shutdown();
        let node = &self.inner.node;
        node.wait_for_edges().await;
        node.progress.begin_stop();
        if node.raft.shutdown().await.is_err() {
            tracing::warn!("consensus had already stopped");
        }
        node.progress.close();
        node.progress.midnight.release();
    }
}
