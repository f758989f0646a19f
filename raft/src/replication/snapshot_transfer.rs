//! Sends a snapshot to a node that needs log entries that were already purged, or to an edge that needs rows which
//! have left the ring.
//!
//! The sender reads the flushed state. The receiver builds a new state file from the stream and meanwhile serves the
//! old one. Only the final switch, and the purge of the log, is up to openraft. Parts are sent on a separate lane, so
//! a transfer never delays a heartbeat. It outlasts a broken connection. If it fails, openraft starts a new one, and the
//! receiver deletes what it has.

use crate::{
    apply::{
        public_log,
        state_machine::{Snapshot, SnapshotHandle, replication_meta},
    },
    network::{Network, PeerCallError, RemoteError, TrafficClass},
    peer::{
        self,
        messages::{PeerRequest, SnapshotOffer},
        snapshot_parts::{
            DiskWorkMode, Encoding, OutgoingParts, PART_TIMEOUT, PARTS_AHEAD, PartReader, RESUME_TIMEOUT,
            RETRY_PAUSE, ReceivedPart, WINDOW, wait_to_retry,
        },
        snapshot_tracker::{SnapshotPosition, SnapshotSender},
        tracker::LeaderState,
        validation::InvalidMessage,
    },
    shared_node_state::Node,
    type_config::{LogId, Meta, NodeInfo, RaftRole, TypeConfig, Vote},
};
use futures_util::{StreamExt, stream::FuturesOrdered};
use openraft::{
    async_runtime::WatchReceiver,
    errors::{NetworkError, StreamingError, Unreachable},
    raft::SnapshotResponse,
    type_config::TypeConfigExt,
};
use serde::de::DeserializeOwned;
use std::{
    collections::BTreeMap,
    io, iter,
    sync::{Arc, Weak},
    thread,
    time::Duration,
};
use storage::{SnapshotError, StagedSnapshot, StateHeader, Store};
use tokio::sync::{mpsc, oneshot};

/// How long a peer may take to accept a transfer. Other transfers must wait meanwhile.
const BEGIN_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the last step may take: syncing the file and switching to it.
const END_TIMEOUT: Duration = Duration::from_secs(300);
/// How often to ask whether the last step is done, because the response can be lost. Until it arrives, the peer gets no
/// new entries.
const END_POLL_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) struct OutgoingSnapshot<'a, C: TypeConfig, N> {
    pub(crate) net: &'a N,
    pub(crate) id: u64,
    pub(crate) node: &'a NodeInfo,
    pub(crate) snapshot_sender: &'a SnapshotSender<C>,
    pub(crate) leader_state: &'a LeaderState<C>,
    pub(crate) work: DiskWorkMode,
}

impl<C: TypeConfig, N: Network> OutgoingSnapshot<'_, C, N> {
    /// Sends a snapshot and waits until it is installed. Dropping the future cancels the transfer. The log is kept from
    /// `resumes_after`, which openraft will take for the peer's last entry.
    pub(crate) async fn send(
        &self,
        vote: Vote,
        snapshot: Snapshot,
        resumes_after: Option<LogId>,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        let SnapshotHandle::Flushed(source) = snapshot.snapshot else {
            let reason = "a received snapshot is installed, not sent on";
            return Err(StreamingError::Unreachable(Unreachable::from_string(reason)));
        };

        let announced = SnapshotOffer::new(vote, snapshot.meta, source.header());
        let index = announced.index;
        let position = SnapshotPosition { index, resumes_after: resumes_after.map_or(0, |id| id.index) };
        if self.snapshot_sender.begin(self.id, position) {
            tracing::info!(to = self.id, index, "sending a snapshot");
        }

        // check this before anything is sent: a receiver deletes its previous data when a new transfer begins
        self.yield_to_voter()?;
        let reserved = if source.is_derived() { source.reserve_derived() } else { source.reserve_for_peer() };
        let permit = reserved.map_err(|e| {
            if self.node.role == RaftRole::Voter {
                self.snapshot_sender.record_waiting_voter(C::now());
            }
            StreamingError::Unreachable(Unreachable::new(&e))
        })?;

        let begin = PeerRequest::SnapshotBegin(Box::new(announced));
        let sent = match self.call::<u64>(&begin, BEGIN_TIMEOUT).await {
            Ok(transfer) => self.complete(vote, transfer, index, source, permit).await,
            // Each attempt costs a flush, so an edge that refuses gets the pause too.
            Err(error) if source.is_derived() => {
                drop((source, permit));
                Err(streaming_error::<C>(error))
            }
            Err(error) => return Err(streaming_error::<C>(error)),
        };
        if let Err(error) = &sent {
            tracing::info!(to = self.id, index, %error, "a snapshot was not delivered; it is sent again");
            // this releases the snapshot first, so the next attempt uses a newer one
            C::sleep(self.snapshot_sender.record_failure(self.id)).await;
        }
        sent
    }

    async fn complete(
        &self,
        vote: Vote,
        transfer: u64,
        index: u64,
        source: Arc<storage::Snapshot>,
        permit: storage::SnapshotPermit,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        let parts = OutgoingParts::start(source, permit, self.work, Encoding::Deflate);
        let count = self.send_parts(transfer, parts).await?;

        let response = self.end(transfer).await.map_err(streaming_error::<C>)?;
        peer::validation::validate_snapshot_response(self.node.role, &vote, &response).map_err(|reason| {
            if !peer::validation::is_late(reason, &response.vote, self.leader_state.campaign_term()) {
                tracing::warn!(peer = self.id, %reason, "rejected the answer to a snapshot");
            }
            StreamingError::Unreachable(Unreachable::from_string(reason))
        })?;

        self.snapshot_sender.record_success(self.id);
        tracing::info!(to = self.id, index, parts = count, "the peer has installed the snapshot");
        Ok(response)
    }

    /// Returns the number of parts. The window begins at the oldest part without an acknowledgement, which bounds what
    /// the receiver must put in order.
    async fn send_parts(&self, transfer: u64, mut parts: OutgoingParts<C>) -> Result<u64, StreamingError<C>> {
        let mut in_flight = FuturesOrdered::new();
        let mut is_read = false;

        while !is_read || !in_flight.is_empty() {
            let has_room = !is_read && in_flight.len() < WINDOW;
            tokio::select! {
                biased;
                part = parts.next(|| self.leader_state.announced()), if has_room => match part {
                    Ok(Some(bytes)) => in_flight.push_back(self.send_part(transfer, parts.count - 1, bytes)),
                    Ok(None) => is_read = true,
                    Err(error) => return Err(StreamingError::Unreachable(Unreachable::new(&error))),
                },
                Some(sent) = in_flight.next() => {
                    sent.map_err(streaming_error::<C>)?;
                    self.snapshot_sender.record_progress(self.id, C::now());
                }
                // the checks below also apply while the connection is broken
                () = C::sleep(RETRY_PAUSE) => {}
            }

            self.yield_to_voter()?;
            if parts.is_too_slow() {
                tracing::warn!(to = self.id, bytes = parts.bytes, "cancelled a transfer that is too slow");
                return Err(StreamingError::Unreachable(Unreachable::from_string(
                    "the transfer is too slow",
                )));
            }
        }
        Ok(parts.count)
    }

    /// Sends a part until it has arrived.
    async fn send_part(&self, transfer: u64, number: u64, bytes: Vec<u8>) -> Result<(), PeerCallError> {
        let request = PeerRequest::SnapshotCompressedPart { transfer, number, bytes };
        while let Err(mut error) = self.call::<()>(&request, PART_TIMEOUT).await {
            // From now, because the part may have waited behind the others for minutes.
            let until = C::now() + RESUME_TIMEOUT;
            loop {
                wait_to_retry::<C>(error, until).await?;
                // often only the acknowledgement was lost
                match self.has_part(transfer, number).await {
                    Ok(true) => return Ok(()),
                    Ok(false) => break,
                    Err(again) => error = again,
                }
            }
        }
        Ok(())
    }

    async fn has_part(&self, transfer: u64, number: u64) -> Result<bool, PeerCallError> {
        self.call(&PeerRequest::SnapshotHasPart { transfer, number }, BEGIN_TIMEOUT).await
    }

    /// Fails if a voter is waiting for a transfer and this peer isn't one.
    pub(super) fn yield_to_voter(&self) -> Result<(), StreamingError<C>> {
        if self.node.role == RaftRole::Voter || !self.snapshot_sender.voter_has_priority(C::now()) {
            return Ok(());
        }
        Err(StreamingError::Unreachable(Unreachable::from_string(
            "a voter waits for a snapshot and goes first",
        )))
    }

    async fn end(&self, transfer: u64) -> Result<SnapshotResponse<C>, PeerCallError> {
        let until = C::now() + END_TIMEOUT;
        loop {
            match self.call(&PeerRequest::<C>::SnapshotEnd { transfer }, END_POLL_INTERVAL).await {
                Ok(response) => return Ok(response),
                Err(error) => wait_to_retry::<C>(error, until).await?,
            }
        }
    }

    /// An answer that can't be read counts as a refusal, because asking again would not help.
    async fn call<T: DeserializeOwned>(
        &self,
        request: &PeerRequest<C>,
        limit: Duration,
    ) -> Result<T, PeerCallError> {
        let node = self.leader_state.locate(self.id, self.node);
        let request = peer::messages::encode(request);
        let bytes = self.net.call(self.id, &node, TrafficClass::Snapshot, request, limit).await?;
        let response = peer::messages::decode_response(&bytes).unwrap_or_else(|e| Err(RemoteError::new(e)));
        response.map_err(|refusal| PeerCallError::Refused(refusal.0))
    }
}

fn streaming_error<C: TypeConfig>(error: PeerCallError) -> StreamingError<C> {
    match error {
        lost @ PeerCallError::Lost(_) => StreamingError::Network(NetworkError::new(&lost)),
        other => StreamingError::Unreachable(Unreachable::new(&other)),
    }
}

/// Why a snapshot was not received.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReceiveError {
    #[error("this transfer was cancelled or replaced by another")]
    Cancelled,
    #[error("received part {number}, expected part {expected}")]
    OutOfOrder { number: u64, expected: u64 },
    #[error("building the new state failed")]
    Aborted,
    #[error(transparent)]
    Spawn(#[from] io::Error),
    #[error(transparent)]
    Stage(#[from] SnapshotError),
    #[error(transparent)]
    Invalid(#[from] InvalidMessage),
    /// openraft's message.
    #[error("{0}")]
    Raft(String),
}

/// A snapshot that is being received. Only one at a time: a new one replaces it.
pub(crate) struct IncomingSnapshot {
    transfer: u64,
    from: u64,
    announced: SnapshotOffer,
    next: u64,
    /// Parts that have overtaken the next one.
    early: BTreeMap<u64, ReceivedPart>,
    sink: Sink,
}

enum Sink {
    /// A thread builds the new file as parts arrive.
    Thread {
        parts: mpsc::Sender<ReceivedPart>,
        built: oneshot::Receiver<Result<StagedSnapshot, SnapshotError>>,
    },
    Memory(Vec<ReceivedPart>),
}

/// Receives snapshots. Keeps the incoming one between its parts.
pub(crate) struct SnapshotReceiver<C: TypeConfig, N: Network> {
    node: Arc<Node<C, N>>,
    work: DiskWorkMode,
    open: tokio::sync::Mutex<(u64, Option<IncomingSnapshot>)>,
    /// Locked while a transfer is being completed.
    ended: tokio::sync::Mutex<Option<CompletedTransfer>>,
}

/// The result of the last completed transfer, in case the sender missed the response.
struct CompletedTransfer {
    transfer: u64,
    from: u64,
    result: Result<Vote, RemoteError>,
}

impl<C: TypeConfig, N: Network> SnapshotReceiver<C, N> {
    pub(crate) fn new(node: Arc<Node<C, N>>, work: DiskWorkMode) -> SnapshotReceiver<C, N> {
        SnapshotReceiver { node, work, open: Default::default(), ended: Default::default() }
    }

    pub(crate) fn is_receiving(&self) -> bool {
        let is_idle = self.open.try_lock().is_ok_and(|inbox| inbox.1.is_none());
        !is_idle || self.ended.try_lock().is_err()
    }

    pub(crate) async fn begin(
        self: &Arc<Self>,
        from: u64,
        announced: SnapshotOffer,
    ) -> Result<u64, ReceiveError> {
        let has_public_state = self.node.progress.is_public();
        let offered = replication_meta(&announced.header());
        if !offered.is_ok_and(|offered| offered.suits(self.node.incarnation, has_public_state)) {
            return Err(InvalidMessage::SnapshotForOtherRole.into());
        }

        let mut inbox = self.open.lock().await;
        if let Some(old) = inbox.1.take() {
            old.cancel().await;
        }
        inbox.0 += 1;
        let transfer = inbox.0;
        tracing::info!(from, index = announced.index, "receiving a snapshot");
        let sink = match self.work {
            DiskWorkMode::Threads => build_on_thread(self.node.store.clone(), announced.header())?,
            DiskWorkMode::Inline => Sink::Memory(Vec::new()),
        };
        inbox.1 = Some(IncomingSnapshot { transfer, from, announced, next: 0, early: BTreeMap::new(), sink });
        drop(C::spawn(drop_when_silent::<C, N>(Arc::downgrade(self), transfer)));
        Ok(transfer)
    }

    pub(crate) async fn part(
        &self,
        from: u64,
        transfer: u64,
        number: u64,
        part: ReceivedPart,
    ) -> Result<(), ReceiveError> {
        let mut inbox = self.open.lock().await;
        let incoming = inbox.1.as_mut().filter(|i| i.transfer == transfer && i.from == from);
        let incoming = incoming.ok_or(ReceiveError::Cancelled)?;
        let Some(ahead) = number.checked_sub(incoming.next) else { return Ok(()) };
        if ahead >= part.0.window() as u64 {
            return Err(ReceiveError::OutOfOrder { number, expected: incoming.next });
        }

        incoming.early.insert(number, part);
        if incoming.pass_on().await {
            return Ok(());
        }

        // the thread stopped because of an error: report it now
        match inbox.1.take() {
            Some(incoming) => incoming.staged(&self.node.store).await.map(drop),
            None => Err(ReceiveError::Cancelled),
        }
    }

    pub(crate) async fn has_part(&self, from: u64, transfer: u64, number: u64) -> Result<bool, ReceiveError> {
        let inbox = self.open.lock().await;
        let incoming = inbox.1.as_ref().filter(|i| i.transfer == transfer && i.from == from);
        incoming.map(|i| number < i.next || i.early.contains_key(&number)).ok_or(ReceiveError::Cancelled)
    }

    pub(crate) async fn end(&self, from: u64, transfer: u64) -> Result<SnapshotResponse<C>, RemoteError> {
        let mut ended = self.ended.lock().await;
        if let Some(known) = ended.as_ref().filter(|e| e.transfer == transfer && e.from == from) {
            return known.result.clone().map(SnapshotResponse::new);
        }
        let mut inbox = self.open.lock().await;
        let incoming = inbox.1.take_if(|i| i.transfer == transfer && i.from == from);
        let incoming = incoming.ok_or_else(|| RemoteError::new(ReceiveError::Cancelled))?;
        let SnapshotOffer { vote, meta, .. } = incoming.announced.clone();
        let staged = incoming.staged(&self.node.store).await;
        drop(inbox);
        let result = match staged {
            Ok(staged) => self.install_staged(vote, meta, staged).await,
            Err(error) => Err(error),
        };
        let result = result.map_err(RemoteError::new);
        *ended = Some(CompletedTransfer { transfer, from, result: result.clone() });
        result.map(SnapshotResponse::new)
    }

    async fn install_staged(
        &self,
        vote: Vote,
        meta: Meta,
        staged: StagedSnapshot,
    ) -> Result<Vote, ReceiveError> {
        let committed = self.node.raft.metrics().borrow_watched().local_committed;
        peer::validation::validate_against_committed(meta.last_log_id.as_ref(), committed.as_ref())?;
        let snapshot = Snapshot { meta, snapshot: SnapshotHandle::Staged(Box::new(staged)) };
        let installed = self.node.raft.install_full_snapshot(vote, snapshot).await;
        if self.node.progress.is_public() {
            public_log::delete_private_segments(self.node.log.clone()).await;
        }
        installed.map(|response| response.vote).map_err(|e| ReceiveError::Raft(e.to_string()))
    }
}

/// Drops a transfer when its sender has gone silent. A later leader may not need to send a snapshot, and the unfinished
/// file can be as large as the state.
async fn drop_when_silent<C: TypeConfig, N: Network>(inbox: Weak<SnapshotReceiver<C, N>>, transfer: u64) {
    let mut before = None;
    loop {
        C::sleep(RESUME_TIMEOUT).await;
        let Some(inbox) = inbox.upgrade() else { return };
        let mut open = inbox.open.lock().await;
        let Some(next) = open.1.as_ref().filter(|i| i.transfer == transfer).map(|i| i.next) else { return };
        if before.replace(next) == Some(next)
            && let Some(old) = open.1.take()
        {
            tracing::warn!(
                from = old.from,
                "the transfer of a snapshot has stopped; the received part is dropped"
            );
            return old.cancel().await;
        }
    }
}

fn build_on_thread(store: Arc<Store>, header: StateHeader) -> io::Result<Sink> {
    let (parts, mut queue) = mpsc::channel::<ReceivedPart>(PARTS_AHEAD);
    let (sender, built) = oneshot::channel();
    thread::Builder::new().name("receive".into()).spawn(move || {
        let mut stream = PartReader::new(iter::from_fn(|| queue.blocking_recv().map(Ok)));
        let staged = store.stage(&mut stream, &header);
        if let Err(reason) = &staged {
            tracing::warn!(index = header.index, %reason, "the received snapshot is dropped");
        }
        // nobody is waiting if the transfer was dropped
        drop(sender.send(staged));
    })?;
    Ok(Sink::Thread { parts, built })
}

impl IncomingSnapshot {
    /// Gives the sink the parts that are next in order. Returns whether it still takes parts.
    async fn pass_on(&mut self) -> bool {
        while let Some(part) = self.early.remove(&self.next) {
            self.next += 1;
            match &mut self.sink {
                Sink::Memory(all) => all.push(part),
                Sink::Thread { parts, .. } => {
                    let Ok(()) = parts.send(part).await else { return false };
                }
            }
        }
        true
    }

    async fn staged(self, store: &Store) -> Result<StagedSnapshot, ReceiveError> {
        match self.sink {
            Sink::Memory(all) => {
                Ok(store.stage(&mut PartReader::new(all.into_iter().map(Ok)), &self.announced.header())?)
            }
            Sink::Thread { parts, built } => {
                drop(parts);
                Ok(built.await.map_err(|_| ReceiveError::Aborted)??)
            }
        }
    }

    /// Waits until the thread has deleted the unfinished file.
    async fn cancel(self) {
        if let Sink::Thread { parts, built } = self.sink {
            drop(parts);
            drop(built.await);
        }
    }
}
