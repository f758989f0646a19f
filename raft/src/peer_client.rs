//! Implements openraft's network interface with [`Network`].

use crate::{
    leader_peer_tracking::LeaderState,
    network_trait::{Network, PeerCallError, TrafficClass},
    openraft_type_config::{NodeInfo, RaftRole, TypeConfig, Vote},
    outgoing_snapshot_tracker::SnapshotSender,
    peer_messages::{self, AppendResponse, PeerRequest},
    request_batching::batch_requests,
    snapshot_parts::DiskWorkMode,
    snapshot_transfer::OutgoingSnapshot,
    state_machine::{Snapshot, SnapshotHandle},
    validate_peer_messages::{self, InvalidMessage, SentAppend},
};
use futures_util::{Stream, future::BoxFuture, stream::BoxStream};
use openraft::{
    OptionalSend,
    errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable},
    network::{Backoff, RPCOption, RaftNetworkFactory, stream_append_sequential, v2::RaftNetworkV2},
    raft::{
        AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderError, TransferLeaderRequest,
        VoteRequest, VoteResponse,
    },
    type_config::TypeConfigExt,
};
use serde::de::DeserializeOwned;
use std::{
    future::Future,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

/// The shortest time limit for an append, because answers from a distant edge can take longer than the heartbeat
/// interval. Only heartbeats to voters end sooner.
const APPEND_TIMEOUT: Duration = Duration::from_secs(2);
/// Pause before a peer that did not answer is tried again.
const BACKOFF: Duration = Duration::from_millis(200);

/// Creates clients for peers.
#[derive(Clone)]
pub(crate) struct PeerClientFactory<C: TypeConfig, N> {
    pub(crate) net: N,
    pub(crate) snapshot_sender: Arc<SnapshotSender<C>>,
    pub(crate) leader_state: Arc<LeaderState<C>>,
    pub(crate) work: DiskWorkMode,
}

impl<C: TypeConfig, N: Network> RaftNetworkFactory<C> for PeerClientFactory<C, N> {
    type Network = PeerClient<C, N>;

    async fn new_client(&mut self, target: u64, node: &NodeInfo) -> PeerClient<C, N> {
        PeerClient {
            net: self.net.clone(),
            id: target,
            node: node.clone(),
            snapshot_sender: self.snapshot_sender.clone(),
            leader_state: self.leader_state.clone(),
            work: self.work,
            sends_heartbeats: false,
            acknowledged: None,
            is_logged: AtomicBool::new(false),
        }
    }

    async fn new_heartbeat_client(&mut self, target: u64, node: &NodeInfo) -> PeerClient<C, N> {
        PeerClient { sends_heartbeats: true, ..self.new_client(target, node).await }
    }
}

pub(crate) struct PeerClient<C: TypeConfig, N> {
    net: N,
    id: u64,
    node: NodeInfo,
    snapshot_sender: Arc<SnapshotSender<C>>,
    leader_state: Arc<LeaderState<C>>,
    work: DiskWorkMode,
    sends_heartbeats: bool,
    /// The highest index that the peer has acknowledged to this client.
    acknowledged: Option<u64>,
    /// A warning about implausible answers was logged.
    is_logged: AtomicBool,
}

impl<C: TypeConfig, N: Network> PeerClient<C, N> {
    async fn call<T: DeserializeOwned>(
        &self,
        request: &PeerRequest<C>,
        limit: Duration,
    ) -> Result<T, RPCError<C>> {
        let node = self.leader_state.locate(self.id, &self.node);
        let called =
            self.net.call(self.id, &node, TrafficClass::Raft, peer_messages::encode(request), limit).await;
        let bytes = called.map_err(|e| match e {
            PeerCallError::Unreachable(_)
            | PeerCallError::ConnectionRefused(_)
            | PeerCallError::Refused(_) => RPCError::Unreachable(Unreachable::new(&e)),
            PeerCallError::Lost(_) => RPCError::Network(NetworkError::new(&e)),
        })?;
        let response =
            peer_messages::decode_response(&bytes).map_err(|e| RPCError::Network(NetworkError::new(&e)))?;
        response.map_err(|reason| RPCError::Unreachable(Unreachable::from_string(reason)))
    }

    async fn append(
        &mut self,
        rpc: AppendEntriesRequest<C>,
        limit: Duration,
    ) -> Result<AppendResult<C>, RPCError<C>> {
        if let Some(committed) = &rpc.leader_commit {
            self.leader_state.announce(committed.index);
        }

        let timed = (!rpc.entries.is_empty()).then(|| self.leader_state.begin_append(self.id));
        let sent = SentAppend::new(&rpc);
        let leader = rpc.vote;
        let last = rpc.entries.last().map(|entry| entry.log_id.index);
        let response: AppendResponse = self.call(&PeerRequest::Append(rpc), limit).await?;

        let has = || self.leader_state.matched(self.id).max(self.acknowledged);
        let reported = if let AppendResponse::HigherVote(vote) = &response { Some(vote) } else { None };
        let validated = sent.validate::<C>(self.node.role, &response, has);
        if matches!(validated, Err(InvalidMessage::ConflictInAcknowledged))
            && let Some(index) = self.leader_state.matched_under(leader, self.id)
        {
            // If this is lost, the next heartbeat repeats it.
            drop(self.call::<()>(&PeerRequest::Acknowledged { leader, index }, limit).await);
        }
        let result = validated.map_err(|reason| self.reject_response(reason, reported))?;

        if let Some(timed) = timed {
            timed.answered();
        }
        if result.is_ok() {
            self.acknowledged = self.acknowledged.max(last);
        }
        Ok(result)
    }

    /// Treats a peer with an implausible answer as unreachable. Logs it once, unless the vote that it `reported` shows
    /// that the response is only late.
    fn reject_response(&self, reason: InvalidMessage, reported: Option<&Vote>) -> RPCError<C> {
        let is_late = reported.is_some_and(|vote| {
            validate_peer_messages::is_late(reason, vote, self.leader_state.campaign_term())
        });
        if !is_late && !self.is_logged.swap(true, Ordering::Relaxed) {
            tracing::warn!(peer = self.id, %reason, "rejected an answer from this peer");
        }
        RPCError::Unreachable(Unreachable::from_string(reason))
    }
}

impl<C: TypeConfig, N: Network> RaftNetworkV2<C> for PeerClient<C, N> {
    type SnapshotData = SnapshotHandle;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<C>,
        option: RPCOption,
    ) -> Result<AppendResult<C>, RPCError<C>> {
        let limit = option.soft_ttl().max(APPEND_TIMEOUT);
        if !self.sends_heartbeats || self.node.role != RaftRole::Voter {
            return self.append(rpc, limit).await;
        }

        // openraft sends no further heartbeat until this one ends, and a voter that hears none starts an election. So
        // this one ends when the next is due. A shorter `limit` would not do: it applies twice if the connection is
        // new, and would close one that is busy with a large append.
        C::timeout(option.hard_ttl(), self.append(rpc, limit)).await.unwrap_or_else(|_| {
            let late = PeerCallError::Lost("the next heartbeat is due".into());
            Err(RPCError::Network(NetworkError::new(&late)))
        })
    }

    fn stream_append<'s, S>(
        &'s mut self,
        requests: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Result<AppendResult<C>, RPCError<C>>>, RPCError<C>>>
    where
        S: Stream<Item = AppendEntriesRequest<C>> + OptionalSend + Unpin + 'static,
    {
        let batched = Box::pin(batch_requests(self.leader_state.clone(), self.id, requests));
        stream_append_sequential(self, batched, option)
    }

    async fn vote(&mut self, rpc: VoteRequest<C>, option: RPCOption) -> Result<VoteResponse<C>, RPCError<C>> {
        self.leader_state.campaign(rpc.vote.leader_id.term);
        let rpc = peer_messages::VoteRequest::new(&rpc);
        let response: VoteResponse<C> = self.call(&PeerRequest::Vote(rpc), option.soft_ttl()).await?;
        validate_peer_messages::validate_vote_response(self.node.role, &rpc, &response, false)
            .map_err(|reason| self.reject_response(reason, Some(&response.vote)))?;
        Ok(response)
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<C>,
        option: RPCOption,
    ) -> Result<VoteResponse<C>, RPCError<C>> {
        let rpc = peer_messages::VoteRequest::new(&rpc);
        let response: VoteResponse<C> = self.call(&PeerRequest::PreVote(rpc), option.soft_ttl()).await?;
        validate_peer_messages::validate_vote_response(self.node.role, &rpc, &response, true)
            .map_err(|reason| self.reject_response(reason, Some(&response.vote)))?;
        Ok(response)
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        let PeerClient { net, id, node, snapshot_sender, leader_state, work, .. } = self;
        OutgoingSnapshot { net, id: *id, node, snapshot_sender, leader_state, work: *work }
            .send(vote, snapshot, cancel)
            .await
    }

    /// openraft only logs the response.
    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<C>,
        option: RPCOption,
    ) -> Result<Result<(), TransferLeaderError<C>>, RPCError<C>> {
        self.call(&PeerRequest::TransferLeader(rpc), option.soft_ttl()).await
    }

    fn backoff(&self) -> Option<Backoff> {
        Some(Backoff::new(std::iter::repeat(BACKOFF)))
    }
}
