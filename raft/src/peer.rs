//! Implements openraft's network interface with [`Net`].

use crate::{
    gathering::gathered,
    judge::{self, Appended, Lie},
    leading::Leading,
    machine::{Snap, Snapshot},
    net::{CallError, Lane, Net},
    sending::Sending,
    snapshot::{Receiver, Work},
    types::{Cx, NodeInfo, Vote},
    wire::{self, Request},
};
use futures_util::{Stream, future::BoxFuture, stream::BoxStream};
use openraft::{
    OptionalSend,
    errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable},
    network::{Backoff, RPCOption, RaftNetworkFactory, stream_append_sequential, v2::RaftNetworkV2},
    raft::{
        AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, StreamAppendResult,
        TransferLeaderError, TransferLeaderRequest, VoteRequest, VoteResponse,
    },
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
/// interval. openraft limits heartbeats itself.
const APPEND_LIMIT: Duration = Duration::from_secs(2);
/// Pause before a peer that did not answer is tried again.
const BACKOFF: Duration = Duration::from_millis(200);

/// Creates clients for peers.
#[derive(Clone)]
pub(crate) struct Peers<C: Cx, N> {
    pub(crate) net: N,
    pub(crate) sending: Arc<Sending<C>>,
    pub(crate) leading: Arc<Leading<C>>,
    pub(crate) work: Work,
}

impl<C: Cx, N: Net> RaftNetworkFactory<C> for Peers<C, N> {
    type Network = Peer<C, N>;

    async fn new_client(&mut self, target: u64, node: &NodeInfo) -> Peer<C, N> {
        Peer {
            net: self.net.clone(),
            id: target,
            node: node.clone(),
            sending: self.sending.clone(),
            leading: self.leading.clone(),
            work: self.work,
            acknowledged: None,
            is_logged: AtomicBool::new(false),
        }
    }
}

pub(crate) struct Peer<C: Cx, N> {
    net: N,
    id: u64,
    node: NodeInfo,
    sending: Arc<Sending<C>>,
    leading: Arc<Leading<C>>,
    work: Work,
    /// The highest index that the peer has acknowledged to this client.
    acknowledged: Option<u64>,
    /// A warning about implausible answers was logged.
    is_logged: AtomicBool,
}

impl<C: Cx, N: Net> Peer<C, N> {
    async fn ask<T: DeserializeOwned>(
        &self,
        request: &Request<C>,
        limit: Duration,
    ) -> Result<T, RPCError<C>> {
        let node = self.leading.located(self.id, &self.node);
        let called = self.net.call(self.id, &node, Lane::Raft, wire::encode(request), limit).await;
        let bytes = called.map_err(|e| match e {
            CallError::Unreachable(_) | CallError::Refused(_) => RPCError::Unreachable(Unreachable::new(&e)),
            CallError::Lost(_) => RPCError::Network(NetworkError::new(&e)),
        })?;
        let answer = wire::decode_answer(&bytes).map_err(|e| RPCError::Network(NetworkError::new(&e)))?;
        answer.map_err(|why| RPCError::Unreachable(Unreachable::from_string(why)))
    }

    /// Treats a peer with an implausible answer as unreachable. Logs it once, unless the vote that it `reported` shows
    /// that the answer is only late.
    fn disbelieve(&self, lie: Lie, reported: Option<&Vote>) -> RPCError<C> {
        let is_late = reported.is_some_and(|vote| judge::is_late(lie, vote, self.leading.campaign_term()));
        if !is_late && !self.is_logged.swap(true, Ordering::Relaxed) {
            tracing::warn!(peer = self.id, lie, "rejected an answer from this peer");
        }
        RPCError::Unreachable(Unreachable::from_string(lie))
    }
}

impl<C: Cx, N: Net> RaftNetworkV2<C> for Peer<C, N> {
    type SnapshotData = Snap;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<C>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<C>, RPCError<C>> {
        if let Some(committed) = &rpc.leader_commit {
            self.leading.announce(committed.index);
        }
        let timed = (!rpc.entries.is_empty()).then(|| self.leading.begin_append(self.id));
        let limit = option.soft_ttl().max(APPEND_LIMIT);
        let (asked, last) = (Appended::of(&rpc), rpc.entries.last().map(|entry| entry.log_id.index));
        let answer = self.ask(&Request::Append(rpc), limit).await?;
        let has = || self.leading.matched(self.id).max(self.acknowledged);
        let reported = if let AppendEntriesResponse::HigherVote(vote) = &answer { Some(vote) } else { None };
        asked.fits(self.node.role, &answer, has).map_err(|lie| self.disbelieve(lie, reported))?;
        if let Some(timed) = timed {
            timed.answered();
        }
        if answer.is_success() {
            self.acknowledged = self.acknowledged.max(last);
        }
        Ok(answer)
    }

    fn stream_append<'s, S>(
        &'s mut self,
        requests: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Result<StreamAppendResult<C>, RPCError<C>>>, RPCError<C>>>
    where
        S: Stream<Item = AppendEntriesRequest<C>> + OptionalSend + Unpin + 'static,
    {
        let gathered = Box::pin(gathered(self.leading.clone(), self.id, requests));
        stream_append_sequential(self, gathered, option)
    }

    async fn vote(&mut self, rpc: VoteRequest<C>, option: RPCOption) -> Result<VoteResponse<C>, RPCError<C>> {
        self.leading.campaign(rpc.vote.leader_id.term);
        let answer = self.ask(&Request::Vote(rpc.clone()), option.soft_ttl()).await?;
        judge::voted(self.node.role, &rpc, &answer, false)
            .map_err(|lie| self.disbelieve(lie, Some(&answer.vote)))?;
        Ok(answer)
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<C>,
        option: RPCOption,
    ) -> Result<VoteResponse<C>, RPCError<C>> {
        let answer = self.ask(&Request::PreVote(rpc.clone()), option.soft_ttl()).await?;
        judge::voted(self.node.role, &rpc, &answer, true)
            .map_err(|lie| self.disbelieve(lie, Some(&answer.vote)))?;
        Ok(answer)
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        let Peer { net, id, node, sending, leading, work, .. } = self;
        Receiver { net, id: *id, node, sending, leading, work: *work }.send(vote, snapshot, cancel).await
    }

    /// openraft only logs the answer.
    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<C>,
        option: RPCOption,
    ) -> Result<Result<(), TransferLeaderError<C>>, RPCError<C>> {
        self.ask(&Request::TransferLeader(rpc), option.soft_ttl()).await
    }

    fn backoff(&self) -> Option<Backoff> {
        Some(Backoff::new(std::iter::repeat(BACKOFF)))
    }
}
