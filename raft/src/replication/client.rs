//! Implements openraft's network interface with [`Network`].

use super::{
    batching::batch_requests,
    edge_feed::EdgeFeed,
    log_comparison::LogComparisons,
    pipeline::{AppendSender, pipeline},
    snapshot_transfer::OutgoingSnapshot,
};
use crate::{
    apply::{
        progress::ApplyProgress,
        state_machine::{Snapshot, SnapshotHandle},
    },
    deadlines,
    election_pacing::ElectionPacing,
    log_conflict::committed_log::LogRelation,
    long_work,
    network::{Network, PeerCallError, TrafficClass},
    peer::{
        self,
        access::DataAccess,
        messages::{AppendResponse, HintedResponse, PeerRequest},
        snapshot_parts::DiskWorkMode,
        snapshot_tracker::SnapshotSender,
        tracker::LeaderState,
        validation::{InvalidMessage, SentAppend},
    },
    type_config::{LogId, NodeInfo, Payload, RaftEntry, RaftRole, TypeConfig, Vote},
};
use futures_util::{
    Stream, StreamExt,
    future::{BoxFuture, Either, select},
    stream::BoxStream,
};
use openraft::{
    OptionalSend,
    errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable},
    network::{Backoff, RPCOption, RaftNetworkFactory, stream_append_sequential, v2::RaftNetworkV2},
    raft::{
        AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, TransferLeaderError,
        TransferLeaderRequest, VoteRequest, VoteResponse,
    },
    type_config::{TypeConfigExt, alias::InstantOf},
};
use parking_lot::Mutex;
use serde::de::DeserializeOwned;
use std::{
    future::Future,
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use storage::{Log, Store, codec};

/// How long a peer may take for an append or a vote, besides its way there and its syncs. Only heartbeats to voters end
/// sooner.
const APPEND_TIMEOUT: Duration = Duration::from_secs(2);
/// Pause before a peer that did not answer is tried again.
const BACKOFF: Duration = Duration::from_millis(200);
/// How long a peer may hold up the purge of the log. One that is slower than the writes would fill the disk.
const PURGE_DELAY_MAX: Duration = Duration::from_secs(60);

/// Creates clients for peers.
#[derive(Clone)]
pub(crate) struct PeerClientFactory<C: TypeConfig, N> {
    pub(crate) net: N,
    pub(crate) comparisons: Arc<LogComparisons<C, N>>,
    pub(crate) snapshot_sender: Arc<SnapshotSender<C>>,
    pub(crate) leader_state: Arc<LeaderState<C>>,
    pub(crate) pacing: Arc<ElectionPacing<C>>,
    pub(crate) work: DiskWorkMode,
    pub(crate) store: Arc<Store>,
    pub(crate) log: Arc<Log>,
    pub(crate) progress: Arc<ApplyProgress>,
}

impl<C: TypeConfig, N: Network> RaftNetworkFactory<C> for PeerClientFactory<C, N> {
    type Network = PeerClient<C, N>;

    async fn new_client(&mut self, target: u64, node: &NodeInfo) -> PeerClient<C, N> {
        let feed = || EdgeFeed::new(target, self.store.clone(), self.log.clone(), self.progress.clone());
        PeerClient {
            edge: (node.role == RaftRole::Edge).then(feed),
            net: self.net.clone(),
            comparisons: self.comparisons.clone(),
            id: target,
            node: node.clone(),
            snapshot_sender: self.snapshot_sender.clone(),
            leader_state: self.leader_state.clone(),
            pacing: self.pacing.clone(),
            work: self.work,
            sends_heartbeats: false,
            appends: Mutex::new(AppendState { acknowledged: None, holds_purge_since: None }),
            is_logged: AtomicBool::new(false),
        }
    }

    async fn new_heartbeat_client(&mut self, target: u64, node: &NodeInfo) -> PeerClient<C, N> {
        PeerClient { sends_heartbeats: true, ..self.new_client(target, node).await }
    }
}

pub(crate) struct PeerClient<C: TypeConfig, N> {
    net: N,
    comparisons: Arc<LogComparisons<C, N>>,
    id: u64,
    node: NodeInfo,
    /// Set if the peer is an edge. Every entry and snapshot must then pass it.
    edge: Option<EdgeFeed>,
    snapshot_sender: Arc<SnapshotSender<C>>,
    leader_state: Arc<LeaderState<C>>,
    pacing: Arc<ElectionPacing<C>>,
    work: DiskWorkMode,
    sends_heartbeats: bool,
    appends: Mutex<AppendState<C>>,
    /// A warning about implausible answers was logged.
    is_logged: AtomicBool,
}

struct AppendState<C: TypeConfig> {
    /// The highest index that the peer has acknowledged to this client.
    acknowledged: Option<u64>,
    holds_purge_since: Option<InstantOf<C>>,
}

/// An append whose response is not validated yet.
pub(crate) struct AnsweredAppend {
    sent: SentAppend,
    has_predecessor: bool,
    response: Result<HintedResponse, PeerCallError>,
}

fn rpc_error<C: TypeConfig>(error: PeerCallError) -> RPCError<C> {
    match error {
        lost @ PeerCallError::Lost(_) => RPCError::Network(NetworkError::new(&lost)),
        other => RPCError::Unreachable(Unreachable::new(&other)),
    }
}

fn not_sent<C: TypeConfig>(error: &(impl std::error::Error + 'static)) -> StreamingError<C> {
    StreamingError::Unreachable(Unreachable::new(error))
}

/// Starting at this level saves a second pass if a heartbeat comes before a registrar's command.
fn min_level(entries: &[RaftEntry]) -> u8 {
    let levels = entries.iter().map(|entry| match &entry.payload {
        Payload::Normal(stamped) => stamped.request.min_level(),
        _ => codec::FIRST,
    });
    levels.max().unwrap_or(codec::FIRST)
}

impl<C: TypeConfig, N: Network> AppendSender<C> for PeerClient<C, N> {
    type Response = AnsweredAppend;

    fn send(
        &self,
        append: AppendEntriesRequest<C>,
        has_predecessor: bool,
    ) -> (usize, impl Future<Output = AnsweredAppend> + Send) {
        let sent = self.announce(&append);
        let local_response = self.edge.as_ref().and_then(|edge| edge.local_response(&sent, has_predecessor));

        // Voters are ranked by how fast they answer appends with entries. Writes wait for the fastest.
        let counts_for_ranking = self.node.role == RaftRole::Voter && !append.entries.is_empty();
        let measurement = counts_for_ranking.then(|| self.leader_state.begin_append(self.id));

        let may_be_large = append.entries.iter().any(long_work::may_be_large);
        let level = min_level(&append.entries);
        let request = PeerRequest::PipelinedAppend { append, has_predecessor };
        let bytes = long_work::run(may_be_large, || codec::encode_record_from(level, &request));
        let size_bytes = bytes.len();

        let call = async move {
            if let Some(response) = local_response {
                return AnsweredAppend { sent, has_predecessor, response };
            }
            let response = match self.ensure_continues_log(sent.vote, TrafficClass::Entries).await {
                Ok(()) => self.send_append(TrafficClass::Entries, bytes).await,
                Err(error) => Err(error),
            };
            // A leader that was rolled back with its memory has compared the logs before they forked.
            if matches!(response, Err(PeerCallError::Refused(_))) {
                self.comparisons.invalidate(self.id);
            }
            if response.is_ok()
                && let Some(measurement) = measurement
            {
                measurement.answered();
            }
            AnsweredAppend { sent, has_predecessor, response }
        };
        (size_bytes, call)
    }
}

impl<C: TypeConfig, N: Network> PeerClient<C, N> {
    async fn call<T: DeserializeOwned>(
        &self,
        request: &PeerRequest<C>,
        limit: Duration,
    ) -> Result<T, RPCError<C>> {
        self.call_on(TrafficClass::Raft, peer::messages::encode(request), limit).await.map_err(rpc_error)
    }

    async fn call_on<T: DeserializeOwned>(
        &self,
        lane: TrafficClass,
        request: Vec<u8>,
        limit: Duration,
    ) -> Result<T, PeerCallError> {
        let node = self.leader_state.locate(self.id, &self.node);
        let bytes = self.net.call(self.id, &node, lane, request, limit).await?;
        peer::messages::call_result(&bytes)
    }

    /// The deadline of a request that the peer must store.
    fn sync_timeout(&self) -> Duration {
        APPEND_TIMEOUT + self.pacing.disk_allowance(self.id)
    }

    /// Fails while this leader steps aside, because whatever a voter gets from it puts off an election.
    fn ensure_not_aside(&self) -> Result<(), PeerCallError> {
        if self.node.role == RaftRole::Voter && self.leader_state.is_aside() {
            return Err(PeerCallError::Unreachable("this leader steps aside".into()));
        }
        Ok(())
    }

    /// Fails unless this leader has all that the peer has committed. Usually that takes one request in each term.
    async fn ensure_continues_log(&self, vote: Vote, lane: TrafficClass) -> Result<(), PeerCallError> {
        if self.comparisons.result(vote, self.id) == Some(LogRelation::Includes) {
            return Ok(());
        }
        let node = self.leader_state.locate(self.id, &self.node);
        // The box keeps this future out of that of every append.
        Box::pin(self.comparisons.ensure_includes(vote, self.id, &node, lane)).await
    }

    /// Compares the logs while the peer stores its vote, so that a failover takes no further round trip.
    fn spawn_comparison(&self, vote: Vote) {
        let comparisons = self.comparisons.clone();
        let id = self.id;
        let node = self.leader_state.locate(id, &self.node).into_owned();
        // If it fails, the first append repeats it.
        drop(C::spawn(async move { drop(comparisons.compare(vote, id, &node, TrafficClass::Raft).await) }));
    }

    /// Call it before an append is sent: reads must cover each commit that a peer may know.
    fn announce(&self, append: &AppendEntriesRequest<C>) -> SentAppend {
        if let Some(committed) = &append.leader_commit {
            self.leader_state.announce(committed.index);
        }
        SentAppend::new(append)
    }

    async fn send_append<T: DeserializeOwned>(
        &self,
        lane: TrafficClass,
        request: Vec<u8>,
    ) -> Result<T, PeerCallError> {
        self.ensure_not_aside()?;
        self.call_on(lane, request, self.sync_timeout()).await
    }

    async fn heartbeat(&self, append: AppendEntriesRequest<C>) -> Result<AppendResult<C>, RPCError<C>> {
        // A learner that adopts a copy's higher term can't follow the original any more. A voter would cause an
        // election instead, and its heartbeats must not wait: they prevent campaigns, and depose a stale leader.
        let has_conflict = self.comparisons.result(append.vote, self.id) == Some(LogRelation::Conflict);
        if self.node.role != RaftRole::Voter || has_conflict {
            self.ensure_continues_log(append.vote, TrafficClass::Raft).await.map_err(rpc_error)?;
        }

        let sent = self.announce(&append);
        let request = peer::messages::encode(&PeerRequest::Append(append));
        let response = self.send_append(TrafficClass::Raft, request).await;
        let response = response.map(HintedResponse::plain);
        self.validate(AnsweredAppend { sent, has_predecessor: false, response }).await
    }

    /// The index up to which the peer has acknowledged this leader's log.
    fn acknowledged_index(&self) -> Option<u64> {
        self.leader_state.matched(self.id).max(self.appends.lock().acknowledged)
    }

    /// Like [`PeerClient::validate`], but an edge that needs a snapshot gets it first. openraft sends one only for a purged
    /// log, and has no trigger for it.
    async fn complete(&self, mut append: AnsweredAppend) -> Result<AppendResult<C>, RPCError<C>> {
        if let (Some(edge), Ok(response)) = (&self.edge, &append.response)
            && !append.has_predecessor
            && edge.needs_snapshot(&append.sent, response, self.acknowledged_index())
        {
            let vote = append.sent.vote;
            let sending = self.send_public_snapshot(edge, vote, append.sent.last);
            match select(sending, pin!(edge.deposed::<C>(vote))).await {
                Either::Left((Ok(_), _)) => {}
                Either::Left((Err(error), _)) => return Err(RPCError::Unreachable(Unreachable::new(&error))),
                Either::Right(_) => return Err(rpc_error(PeerCallError::Lost("no longer leads".into()))),
            }
            // The append's entries were applied, so the snapshot covers them.
            append.response = Ok(HintedResponse::plain(AppendResponse::Success));
        }
        self.validate(append).await
    }

    /// Sends `snapshot`, or what the peer may get of it.
    async fn send_snapshot(
        &self,
        vote: Vote,
        snapshot: Snapshot,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        let last = snapshot.meta.last_log_id;
        if let Some(edge) = &self.edge {
            match edge.access() {
                DataAccess::Full => {}
                DataAccess::PublicRows => {
                    drop(snapshot);
                    return self.send_public_snapshot(edge, vote, last).await;
                }
                DataAccess::Undecided => {
                    let reason = "the entry that adds this edge is not applied yet";
                    return Err(StreamingError::Unreachable(Unreachable::from_string(reason)));
                }
            }
        }
        self.prepare_snapshot(vote).await?.send(vote, snapshot, last).await
    }

    /// Boxed, because it would enlarge the future of every append.
    fn send_public_snapshot<'s>(
        &'s self,
        edge: &'s EdgeFeed,
        vote: Vote,
        resumes_after: Option<LogId>,
    ) -> BoxFuture<'s, Result<SnapshotResponse<C>, StreamingError<C>>> {
        Box::pin(async move {
            // An edge that is down or waits for its turn is tried several times a second. That must not cost a flush.
            edge.ensure_turn().map_err(|error| not_sent::<C>(&error))?;
            let outgoing = self.prepare_snapshot(vote).await?;
            outgoing.yield_to_voter()?;

            let snapshot = edge.take_snapshot::<C>().await.map_err(|error| not_sent::<C>(&error))?;
            let last = snapshot.meta.last_log_id;
            let response = outgoing.send(vote, snapshot, resumes_after).await?;
            edge.record_installed(last);
            Ok(response)
        })
    }

    /// Fails unless the peer answers, and may get a snapshot from this leader.
    async fn prepare_snapshot(&self, vote: Vote) -> Result<OutgoingSnapshot<'_, C, N>, StreamingError<C>> {
        self.ensure_not_aside().map_err(|error| not_sent::<C>(&error))?;
        // A snapshot replaces everything, so no earlier comparison counts.
        self.comparisons.invalidate(self.id);
        self.ensure_continues_log(vote, TrafficClass::Raft).await.map_err(|error| not_sent::<C>(&error))?;

        let PeerClient { net, id, node, snapshot_sender, leader_state, work, .. } = self;
        Ok(OutgoingSnapshot { net, id: *id, node, snapshot_sender, leader_state, work: *work })
    }

    /// What a response means to openraft. Call it in the order of sending.
    async fn validate(&self, append: AnsweredAppend) -> Result<AppendResult<C>, RPCError<C>> {
        let AnsweredAppend { sent, has_predecessor, response } = append;
        let HintedResponse { response, hint } = response.map_err(rpc_error)?;

        // The peer holds an append back until its log reaches the previous index. An old leader's entries can fill the
        // log that far, and then the append overtakes its predecessor. Such a conflict doesn't show that the peer lacks
        // entries, so it counts as a failed call, which openraft repeats.
        if has_predecessor && matches!(response, AppendResponse::Conflict | AppendResponse::NeedsSnapshot) {
            return Err(rpc_error(PeerCallError::Lost("an append has overtaken another".into())));
        }

        let validated = sent.validate::<C>(self.node.role, &response, || self.acknowledged_index());
        if matches!(validated, Err(InvalidMessage::ConflictInAcknowledged)) {
            self.remind_of_acknowledged(sent.vote).await;
        }

        let reported_vote = if let AppendResponse::HigherVote(vote) = &response { Some(vote) } else { None };
        let mut result = validated.map_err(|reason| self.reject_response(reason, reported_vote))?;
        match &mut result {
            Ok(last) => {
                self.record_acknowledged(last.map(|id| id.index), sent.has_entries()).map_err(rpc_error)?;
            }
            Err(AppendError::Conflict { hint: hint_for_openraft, .. }) => {
                *hint_for_openraft = hint.and_then(|log_ids| sent.validate_hint(log_ids));
            }
            Err(AppendError::HigherVote(_)) => {}
        }
        Ok(result)
    }

    /// Tells a peer that seems to have lost entries how far it has acknowledged the log of `leader`. The peer checks
    /// its own log, and withdraws if they are lost.
    async fn remind_of_acknowledged(&self, leader: Vote) {
        let Some(index) = self.leader_state.matched_under(leader, self.id) else { return };
        // If this call fails, the next heartbeat repeats it.
        drop(self.call::<()>(&PeerRequest::Acknowledged { leader, index }, APPEND_TIMEOUT).await);
    }

    /// Fails if the peer has held up the purge for too long. openraft then purges, and sends it a snapshot.
    fn record_acknowledged(&self, index: Option<u64>, has_entries: bool) -> Result<(), PeerCallError> {
        let mut appends = self.appends.lock();
        appends.acknowledged = appends.acknowledged.max(index);

        let purge_target = self.leader_state.purge_target.load(Ordering::Relaxed);
        if index.unwrap_or(0) >= purge_target {
            appends.holds_purge_since = None;
            return Ok(());
        }
        if !has_entries {
            return Ok(());
        }

        let now = C::now();
        let held_since = *appends.holds_purge_since.get_or_insert(now);
        if now - held_since > PURGE_DELAY_MAX {
            appends.holds_purge_since = None;
            tracing::warn!(
                peer = self.id,
                "this peer is more than log_keep_mib behind and gets a snapshot; check its link"
            );
            return Err(PeerCallError::Lost("it is too far behind".into()));
        }
        Ok(())
    }

    /// Treats a peer with an implausible answer as unreachable. Logs it once, unless the vote that it `reported` shows
    /// that the response is only late.
    fn reject_response(&self, reason: InvalidMessage, reported: Option<&Vote>) -> RPCError<C> {
        let is_late = reported
            .is_some_and(|vote| peer::validation::is_late(reason, vote, self.leader_state.campaign_term()));
        let error = RPCError::Unreachable(Unreachable::from_string(reason));
        if is_late {
            return error;
        }

        let was_logged = self.is_logged.swap(true, Ordering::Relaxed);
        if !was_logged {
            if reason == InvalidMessage::NotAVoter {
                // A leader that returns after it was cut off hears this from every sound edge.
                tracing::info!(peer = self.id, "this peer reports a newer term, which a voter must confirm");
            } else {
                tracing::warn!(peer = self.id, %reason, "rejected an answer from this peer");
            }
        }
        error
    }
}

impl<C: TypeConfig, N: Network> RaftNetworkV2<C> for PeerClient<C, N> {
    type SnapshotData = SnapshotHandle;

    /// Only heartbeats come this way.
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<C>,
        option: RPCOption,
    ) -> Result<AppendResult<C>, RPCError<C>> {
        if self.node.role != RaftRole::Voter {
            return self.heartbeat(rpc).await;
        }

        // openraft sends no further heartbeat until this one ends, and a voter that hears none starts an election. So
        // this one ends when the next is due, or the one after that if the link is long and full.
        let interval = option.hard_ttl();
        let limit = deadlines::for_distance(interval, self.net.round_trip(self.id)).min(2 * interval);
        C::timeout(limit, self.heartbeat(rpc))
            .await
            .unwrap_or_else(|_| Err(rpc_error(PeerCallError::Lost("the next heartbeat is due".into()))))
    }

    fn stream_append<'s, S>(
        &'s mut self,
        requests: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Result<AppendResult<C>, RPCError<C>>>, RPCError<C>>>
    where
        S: Stream<Item = AppendEntriesRequest<C>> + OptionalSend + Unpin + 'static,
    {
        if self.sends_heartbeats {
            return stream_append_sequential(self, requests, option);
        }

        let client = &*self;
        let batched =
            batch_requests(client.leader_state.clone(), client.id, client.node.role, requests).boxed();
        let allowed = match &client.edge {
            Some(edge) => edge.filter::<C>(batched),
            None => batched,
        };
        let results = pipeline(client, allowed).then(|append| client.complete(append)).boxed();
        Box::pin(std::future::ready(Ok(results)))
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<C>,
        _option: RPCOption,
    ) -> Result<VoteResponse<C>, RPCError<C>> {
        self.leader_state.campaign(rpc.vote.leader_id.term);
        self.spawn_comparison(rpc.vote);
        let rpc = peer::messages::VoteRequest::new(&rpc);
        let response: VoteResponse<C> = self.call(&PeerRequest::Vote(rpc), self.sync_timeout()).await?;
        let is_pre_vote = false;
        peer::validation::validate_vote_response(self.node.role, &rpc, &response, is_pre_vote)
            .map_err(|reason| self.reject_response(reason, Some(&response.vote)))?;
        Ok(response)
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<C>,
        option: RPCOption,
    ) -> Result<VoteResponse<C>, RPCError<C>> {
        // openraft tries again after its election timeout.
        if self.pacing.may_campaign().is_err() {
            return Err(RPCError::Unreachable(Unreachable::from_string("this node doesn't campaign yet")));
        }
        let node = self.leader_state.locate(self.id, &self.node);
        if !self.comparisons.may_ask_for_vote(rpc.vote, self.id, &node).await {
            return Err(RPCError::Unreachable(Unreachable::from_string("its log may contradict this one")));
        }

        let rpc = peer::messages::VoteRequest::new(&rpc);
        let response: VoteResponse<C> = self.call(&PeerRequest::PreVote(rpc), option.soft_ttl()).await?;
        let is_pre_vote = true;
        peer::validation::validate_vote_response(self.node.role, &rpc, &response, is_pre_vote)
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
        match select(pin!(self.send_snapshot(vote, snapshot)), pin!(cancel)).await {
            Either::Left((sent, _)) => sent,
            Either::Right((closed, _)) => Err(StreamingError::Closed(closed)),
        }
    }

    /// openraft only logs the response.
    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<C>,
        _option: RPCOption,
    ) -> Result<Result<(), TransferLeaderError<C>>, RPCError<C>> {
        self.call(&PeerRequest::TransferLeader(rpc), self.sync_timeout()).await
    }

    fn backoff(&self) -> Option<Backoff> {
        Some(Backoff::new(std::iter::repeat(BACKOFF)))
    }
}
