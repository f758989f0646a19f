//! Answers the requests of peers.

use crate::{
    backend::{Charge, transfer_time},
    cluster::{Cluster, Inner},
    leadership::handover::{self, LeaderTransferError},
    log_conflict::guard::ConflictError,
    membership::members::MembershipError,
    network::{Network, PeerService, RemoteError},
    peer::{
        self,
        access::DataAccess,
        messages::{AppendResponse, HintedResponse, JoinRequest, JoinResponse, PeerRequest, VoteRequest},
        snapshot_parts::Encoding,
    },
    repair::source::{RepairOffer, SourceError},
    type_config::{Payload, TypeConfig, Vote},
};
use futures_util::future::BoxFuture;
use openraft::{
    async_runtime::WatchReceiver,
    errors::RaftError,
    raft::{AppendEntriesRequest, AppendError, AppendResult, TransferLeaderRequest, VoteResponse},
    type_config::TypeConfigExt,
};
use serde::Serialize;
use std::{fmt::Display, io, sync::Arc, time::Duration};

/// How long an append waits for the one before it, which came first on the same connection.
const PREDECESSOR_TIMEOUT: Duration = Duration::from_secs(2);
const STEPPED_ASIDE: &str = "this leader has stepped aside";

impl<C: TypeConfig, N: Network> PeerService for Cluster<C, N> {
    async fn handle(&self, from: u64, request: Vec<u8>) -> Vec<u8> {
        let bytes = request.len();
        let request = match peer::messages::decode(&request) {
            Ok(request) => request,
            Err(error) => {
                self.inner.members.warn_once(from, &error.to_string());
                return encode_error(error);
            }
        };

        match self.inner.admit_request(from, &request) {
            Ok(()) => {
                self.inner.record_commit(&request);
                self.inner.handle(from, request, bytes).await
            }
            // After a plain refusal, a node of 0.9.0 would skip the comparison.
            Err(reason) if matches!(request, PeerRequest::LogSample { .. }) => {
                encode_as_value(Err::<(), _>(reason))
            }
            Err(reason) => encode_error(reason),
        }
    }

    fn connection_opened(&self, from: u64) {
        self.inner.failover.connection_opened(from);
    }

    fn connection_closed(&self, from: u64) {
        self.inner.failover.connection_closed(from);
    }
}

impl<C: TypeConfig, N: Network> Inner<C, N> {
    fn admit_request(&self, from: u64, request: &PeerRequest<C>) -> Result<(), RemoteError> {
        // once consensus has stopped, each request would add an error to the log
        if self.node.progress.is_stopping() {
            return Err(RemoteError::new(format_args!("node {} is stopping", self.node.id)));
        }
        self.members.authorize(from, request).map_err(RemoteError::new)?;

        // Both are sums over private rows, with which a thief could test guesses at them.
        let asks_for_digest =
            matches!(request, PeerRequest::Digest { .. } | PeerRequest::DigestOffset { .. });
        if asks_for_digest && self.node.access_of(from) != DataAccess::Full {
            return Err(RemoteError::new(
                "a node gives its digest only to the voters and standbys that it knows",
            ));
        }

        let conflicts = &self.node.conflicts;
        let checked = match request {
            PeerRequest::Append(append) | PeerRequest::PipelinedAppend { append, .. } => {
                conflicts.check_append(append)
            }
            PeerRequest::SnapshotBegin(offer) => {
                conflicts.check_snapshot(offer.vote.leader_id, offer.meta.last_log_id)
            }
            // The majority would withdraw this node, and `cluster recover` would then refuse its disk.
            PeerRequest::Digest { .. } | PeerRequest::DigestOffset { .. } | PeerRequest::Withdraw { .. }
                if conflicts.may_be_diverged() =>
            {
                Err(ConflictError::Contradicts)
            }
            _ => Ok(()),
        };
        checked.map_err(RemoteError::new)
    }

    async fn handle(self: &Arc<Self>, from: u64, request: PeerRequest<C>, request_bytes: usize) -> Vec<u8> {
        match request {
            // heartbeats are still answered; the leader sends the entries again later
            PeerRequest::Append(rpc) | PeerRequest::PipelinedAppend { append: rpc, .. }
                if !rpc.entries.is_empty() && self.eligibility.is_behind() =>
            {
                encode_error("this node's disk is full, or far behind")
            }
            PeerRequest::Append(rpc) | PeerRequest::PipelinedAppend { append: rpc, .. }
                if !self.can_apply(&rpc) =>
            {
                encode_value(&HintedResponse::plain(AppendResponse::NeedsSnapshot))
            }
            PeerRequest::Append(rpc) => self.append_plain(rpc).await,
            PeerRequest::PipelinedAppend { append, has_predecessor } => {
                self.append_in_order(append, has_predecessor).await
            }
            PeerRequest::Acknowledged { leader, index } => {
                encode_result(self.withdraw_if_lost(leader, index))
            }
            PeerRequest::LogSample { committed, applied } => self.sample_log(committed, applied),
            PeerRequest::LogConflict { leader } => {
                encode_result(self.node.conflicts.record(leader.leader_id))
            }
            // the process takes a moment to stop
            PeerRequest::Vote(_) | PeerRequest::PreVote(_) if self.digests.is_quarantined() => {
                encode_error("this node is withdrawn")
            }
            PeerRequest::Vote(rpc) => encode_result(self.vote(rpc).await),
            PeerRequest::PreVote(rpc) => self.pre_vote(rpc).await,
            PeerRequest::TransferLeader(rpc) => self.accept_transfer(rpc).await,
            PeerRequest::StepAside { leader } => encode_value(&self.node.pacing.leader_stepped_aside(leader)),
            PeerRequest::Probe { .. } => encode_value(&self.eligibility.report()),
            PeerRequest::Submit { command, sent } => {
                encode_value(&self.propose(*command, sent, transfer_time(request_bytes), Charge::Due).await)
            }
            PeerRequest::SubmitCharged { command, sent } => {
                encode_value(&self.propose(*command, sent, transfer_time(request_bytes), Charge::Paid).await)
            }
            PeerRequest::ReadIndex { follows } => {
                encode_value(&self.node.read_index_for_peer(follows.map(|leader| (from, leader))).await)
            }
            PeerRequest::Follows => encode_value(&self.node.voted_for()),
            PeerRequest::LeaderGone { leader } => encode_value(&self.failover.agreement(leader)),
            PeerRequest::Hello => encode_value(&self.members.bootstrap.hello(&self.node, from)),
            PeerRequest::Status => encode_value(&self.eligibility.fresh_status()),
            PeerRequest::Time => {
                self.eligibility.inbound.record_probe(from);
                encode_value(&self.eligibility.reply())
            }
            PeerRequest::Digest { index, recompute } => {
                encode_result(self.digests.reply(index, recompute).await)
            }
            PeerRequest::DigestOffset { index } => encode_result(self.offsets.reply(from, index).await),
            PeerRequest::Withdraw { index } => self.clone().begin_withdrawal(index),
            PeerRequest::ClockSteady => encode_value(&self.eligibility.clock_steady_ms()),
            PeerRequest::AcceptClock => encode_value(&self.eligibility.clocks.accept()),
            PeerRequest::SnapshotBegin(announced) => encode_result(self.inbox.begin(from, *announced).await),
            PeerRequest::SnapshotPart { transfer, number, bytes } => {
                encode_result(self.inbox.part(from, transfer, number, (Encoding::Plain, bytes)).await)
            }
            PeerRequest::SnapshotCompressedPart { transfer, number, bytes } => {
                encode_result(self.inbox.part(from, transfer, number, (Encoding::Deflate, bytes)).await)
            }
            PeerRequest::SnapshotHasPart { transfer, number } => {
                encode_result(self.inbox.has_part(from, transfer, number).await)
            }
            PeerRequest::SnapshotEnd { transfer } => encode_result(self.inbox.end(from, transfer).await),
            PeerRequest::RepairBegin { min_index } => {
                encode_result(self.clone().offer_state(from, min_index).await)
            }
            PeerRequest::RepairPart { transfer } => {
                encode_result(self.repairs.part(from, transfer, None).await)
            }
            PeerRequest::RepairCompressedPart { transfer, number } => {
                encode_result(self.repairs.part(from, transfer, Some(number)).await)
            }
            PeerRequest::HandOver { to } => {
                // a separate task, because it asks another node, and answering that can involve asking again
                let eligibility = self.eligibility.clone();
                let handed = C::spawn(async move { eligibility.transfer_leader(to).await }).await;
                encode_as_value(handed.unwrap_or(Err(LeaderTransferError::Stopping)))
            }
            PeerRequest::Application { bytes } => {
                encode_as_value(self.handler.run(&self.node, from, bytes).await)
            }
            PeerRequest::Moved { raft } => encode_as_value(self.clone().learn_address(from, raft).await),
            PeerRequest::Address => encode_value(&self.members.own_address.get()),
            PeerRequest::Join(join) => encode_value(&self.clone().admit(from, join).await),
            PeerRequest::Expel { id } => encode_as_value(self.members.remove_as_leader(id).await),
        }
    }

    /// Public rows never enter the log of a node that has all rows.
    fn can_apply(&self, append: &AppendEntriesRequest<C>) -> bool {
        self.node.progress.accepts_public_entries()
            || !append.entries.iter().any(|entry| matches!(entry.payload, Payload::Public(_)))
    }

    async fn accept_transfer(&self, rpc: TransferLeaderRequest<C>) -> Vec<u8> {
        // a node that must not stand for election can't accept leadership either
        if *rpc.to_node_id() == self.node.id && !self.eligibility.may_lead() {
            return encode_error("this node may not lead now: check its clock and its disk");
        }
        encode_result(handover::accept_announcement(&self.node, rpc).await)
    }

    fn sample_log(&self, committed: u64, applied: u64) -> Vec<u8> {
        encode_as_value(self.node.conflicts.committed().and_then(|own| own.sample(committed, applied)))
    }

    fn begin_withdrawal(self: Arc<Self>, index: u64) -> Vec<u8> {
        drop(C::spawn(async move { self.digests.handle_withdrawal(index).await }));
        encode_value(&())
    }

    fn record_commit(&self, request: &PeerRequest<C>) {
        if let PeerRequest::Append(append) | PeerRequest::PipelinedAppend { append, .. } = request
            && let Some(committed) = append.leader_commit
        {
            self.node.record_commit(committed.index);
        }
    }

    async fn append_plain(&self, append: AppendEntriesRequest<C>) -> Vec<u8> {
        let is_heartbeat = append.entries.is_empty();
        if !self.node.pacing.admits_append(&append.vote, is_heartbeat) {
            return encode_error(STEPPED_ASIDE);
        }
        encode_result(self.append(append).await.as_ref().map(AppendResponse::new::<C>))
    }

    /// Each request has its own task, so an append can overtake the one before it. It then waits until consensus has
    /// taken that one. It doesn't wait for the disk, so both share a sync.
    async fn append_in_order(&self, append: AppendEntriesRequest<C>, has_predecessor: bool) -> Vec<u8> {
        if has_predecessor {
            let previous = append.prev_log_id.map(|id| id.index);
            let arrived = C::timeout(PREDECESSOR_TIMEOUT, self.wait_for_log_index(previous)).await;
            if arrived.is_err() {
                return encode_error("the append before this one has not arrived");
            }
        }

        let is_heartbeat = false;
        if !self.node.pacing.admits_append(&append.vote, is_heartbeat) {
            return encode_error(STEPPED_ASIDE);
        }
        encode_result(self.append(append).await.as_ref().map(HintedResponse::new::<C>))
    }

    async fn append(&self, append: AppendEntriesRequest<C>) -> Result<AppendResult<C>, RaftError<C>> {
        let leader = append.vote;
        let result = self.node.raft.append_entries(append).await?;
        if !matches!(result, Err(AppendError::HigherVote(_))) {
            self.node.pacing.leader_heard(&leader);
        }
        Ok(result)
    }

    /// Waits until consensus has taken the entries up to `index`, or has stopped.
    async fn wait_for_log_index(&self, index: Option<u64>) {
        let mut metrics = self.node.raft.metrics();
        while metrics.borrow_watched().last_log_index < index {
            let changed = metrics.changed().await;
            if changed.is_err() {
                return;
            }
        }
    }

    async fn pre_vote(&self, request: VoteRequest) -> Vec<u8> {
        let candidate = request.vote.leader_id.node_id;
        if !self.node.pacing.admits_candidate(candidate) {
            return encode_error("an election is still running");
        }
        let rpc = openraft::raft::VoteRequest::new(request.vote, request.last_log_id);
        let response = self.node.raft.pre_vote(rpc).await;
        if response.as_ref().is_ok_and(|response| response.vote_granted) {
            self.node.pacing.pre_vote_granted(candidate);
        }
        encode_result(response)
    }

    /// openraft overrides its lease only for a transfer from the leader that it follows. The request doesn't name that
    /// leader, so this node's own vote takes its place. A late transfer can therefore override a newer leader's lease,
    /// which is safe because no read relies on one.
    async fn vote(&self, request: VoteRequest) -> Result<VoteResponse<C>, RaftError<C>> {
        let raft = &self.node.raft;
        let mut rpc = openraft::raft::VoteRequest::<C>::new(request.vote, request.last_log_id);
        if request.leadership_transfer {
            // the vote in the metrics can lag
            let own = raft.with_raft_state(|state| *state.vote_ref()).await.map_err(RaftError::Fatal)?;
            rpc.leadership_transfer_from = Some(own);
        }
        raft.vote(rpc).await
    }

    /// Boxed, because it sends requests itself, and would enlarge the future of every other request.
    fn offer_state(
        self: Arc<Self>,
        to: u64,
        min_index: u64,
    ) -> BoxFuture<'static, Result<RepairOffer, SourceError>> {
        Box::pin(async move {
            let svtrid = self.svtrids.get().ok_or(SourceError::Starting)?.next();
            self.repairs.admit(to, min_index).await?;

            // A copy of a wrong state could outvote the right one. Without a leader nothing can be compared, and the
            // repair may be the only way to get one.
            let cluster = Cluster { inner: self.clone() };
            let compared = cluster.compare_digests_without_edges(svtrid).await;
            if self.digests.is_quarantined()
                || compared.is_ok_and(|all| all.differing().contains(&self.node.id))
            {
                return Err(SourceError::Differs);
            }
            self.repairs.begin(to, min_index).await
        })
    }

    /// Boxed like [`Inner::offer_state`].
    fn admit(self: Arc<Self>, from: u64, request: JoinRequest) -> BoxFuture<'static, JoinResponse> {
        Box::pin(async move { self.members.admit(from, request, &self.eligibility).await })
    }

    /// Boxed like [`Inner::offer_state`].
    fn learn_address(
        self: Arc<Self>,
        from: u64,
        raft: String,
    ) -> BoxFuture<'static, Result<(), MembershipError>> {
        Box::pin(async move { self.members.handle_address_change(from, raft).await })
    }

    fn withdraw_if_lost(&self, leader: Vote, index: u64) -> io::Result<()> {
        if let Some(reason) = self.node.find_lost_entries(leader, index)? {
            self.eligibility.begin_shutdown();
            self.digests.quarantine(reason);
        }
        Ok(())
    }
}

fn encode_value<T: Serialize>(value: &T) -> Vec<u8> {
    peer::messages::encode(&Ok::<&T, RemoteError>(value))
}

/// A value or an error. To consensus, a node that answers with an error is unreachable.
fn encode_result<T: Serialize, E: Display>(outcome: Result<T, E>) -> Vec<u8> {
    peer::messages::encode(&outcome.map_err(RemoteError::new))
}

/// The result of a request that was accepted. Its error reaches the caller as it is, not as a refusal.
fn encode_as_value<T: Serialize, E: Display>(result: Result<T, E>) -> Vec<u8> {
    encode_value(&result.map_err(RemoteError::new))
}

fn encode_error(reason: impl Display) -> Vec<u8> {
    peer::messages::encode(&Err::<(), _>(RemoteError::new(reason)))
}
