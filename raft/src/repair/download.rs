//! Fetches a peer's state for a node whose own is damaged. This happens before consensus starts, because openraft
//! ignores a snapshot that is not newer than what the node has committed. It needs no leader.
//!
//! Any state will do that leaves no gap before the log. For a log with the entries 101 to 200:
//!
//! ```text
//! state at  90   refused: nobody would send 91 to 100 again
//! state at 150   the log stays as it is, and is applied from 151 on
//! state at 230   the state has all of the log that was committed, and the log continues at 231
//! ```

use super::source::RepairOffer;
use crate::{
    apply::state_machine::replication_meta,
    log,
    log_conflict::{
        committed_log::{CommittedLog, LogRelation},
        evidence::Evidence,
    },
    network::{Network, PeerCallError, TrafficClass},
    peer::{
        self,
        messages::PeerRequest,
        snapshot_parts::{
            Encoding, PART_TIMEOUT, PartReader, RESUME_TIMEOUT, ReceivedPart, WINDOW, wait_to_retry,
        },
    },
    replication::log_comparison::decode_sample,
    type_config::{LiveConfig, LogId, NodeInfo, Vote},
};
use openraft::type_config::TypeConfigExt;
use serde::de::DeserializeOwned;
use serde_bytes::ByteBuf;
use std::{collections::VecDeque, io, iter, sync::Arc, time::Duration};
use storage::{Disk, Log, LogMetaKey, SnapshotError, StorageError, Store, WriteCallback, codec};
use tokio::{
    runtime::Handle,
    task::{JoinHandle, spawn_blocking},
};

/// How long a peer may take to compare its digest and to flush.
const OFFER_TIMEOUT: Duration = Duration::from_secs(60);
/// Progress is logged each time this many bytes have arrived.
const PROGRESS_BYTES: usize = 64 << 20;

/// Why a state from a peer or a backup could not be used. Another attempt may succeed.
#[derive(Debug, thiserror::Error)]
pub enum RepairError {
    #[error(transparent)]
    Call(#[from] PeerCallError),
    #[error("its state does not fit the entries that are committed here")]
    ContradictsLog,
    #[error(
        "its log does not continue the one here: the voters went back in time, so keep this node's files"
    )]
    LogConflict,
    #[error("the state reaches entry {reached}, but this node's log begins after entry {purged}")]
    Gap { reached: u64, purged: u64 },
    #[error(
        "the cluster's members may have changed after the backup, and the archived log doesn't record them"
    )]
    UnknownMembers,
    #[error("that state is for a node with another role: an edge has only public rows")]
    OtherRole,
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error(transparent)]
    Io(#[from] io::Error),
}

struct Peer<N> {
    net: N,
    id: u64,
    node: NodeInfo,
}

impl<N: Network> Peer<N> {
    async fn call<T: DeserializeOwned>(
        &self,
        request: PeerRequest<LiveConfig>,
        limit: Duration,
    ) -> Result<T, RepairError> {
        let request = peer::messages::encode(&request);
        let response = self.net.call(self.id, &self.node, TrafficClass::Snapshot, request, limit).await?;
        peer::messages::decode_response(&response)?
            .map_err(|refusal| PeerCallError::Refused(refusal.0).into())
    }

    /// The state of another history would replace the log, which may be the last copy of acknowledged writes.
    async fn ensure_same_history(&self, log: &Log, disk: &dyn Disk) -> Result<(), RepairError> {
        let evidence = Evidence::load(disk);
        let own = CommittedLog::read(log, None, evidence.map(|it| it.committed))?;
        let request = PeerRequest::<LiveConfig>::LogSample { committed: own.index(), applied: own.applied() };
        let request = peer::messages::encode(&request);
        let response =
            self.net.call(self.id, &self.node, TrafficClass::Forward, request, OFFER_TIMEOUT).await?;
        let sample = decode_sample(&response)?;

        if own.compare(&sample)? == LogRelation::Conflict {
            return Err(RepairError::LogConflict);
        }
        // Without its journal, this node can't check a peer that has purged the entry.
        if evidence.is_some() && !sample.has_requested_entry() {
            return Err(RepairError::LogConflict);
        }
        Ok(())
    }

    /// Asks for a part until it has arrived.
    async fn part(self: Arc<Self>, transfer: u64, number: u64) -> Result<ByteBuf, RepairError> {
        let mut until = None;
        loop {
            match self.call(PeerRequest::RepairCompressedPart { transfer, number }, PART_TIMEOUT).await {
                Err(RepairError::Call(error)) => {
                    // From the first failure, because the part may have waited behind the others for minutes.
                    let until = *until.get_or_insert_with(|| LiveConfig::now() + RESUME_TIMEOUT);
                    wait_to_retry::<LiveConfig>(error, until).await?;
                }
                answered => return answered,
            }
        }
    }
}

/// A state that a peer has offered.
pub struct StateDownload<N> {
    peer: Peer<N>,
    offer: RepairOffer,
    /// The last entry in that state.
    last: LogId,
}

impl<N: Network> StateDownload<N> {
    /// Asks node `id` for a state that `log` can continue. `disk` is the log's directory. Changes nothing.
    ///
    /// # Errors
    /// The peer doesn't answer or has no such state, or the log can't be read.
    pub async fn begin(
        net: N,
        id: u64,
        address: String,
        log: &Log,
        disk: &dyn Disk,
    ) -> Result<StateDownload<N>, RepairError> {
        let peer = Peer { net, id, node: NodeInfo { raft: address, ..NodeInfo::default() } };
        peer.ensure_same_history(log, disk).await?;

        let min_index = log::store::purged(log)?.map_or(0, |id| id.index);
        let offer: RepairOffer = peer.call(PeerRequest::RepairBegin { min_index }, OFFER_TIMEOUT).await?;

        let offered = replication_meta(&offer.header)?;
        let incarnation =
            log.get_meta(LogMetaKey::Incarnation).map(|bytes| codec::decode_record::<u128>(&bytes));
        let had_public_state = log.get_meta(LogMetaKey::Public).is_some();
        if !offered.suits(incarnation.transpose()?.unwrap_or_default(), had_public_state) {
            return Err(RepairError::OtherRole);
        }

        let last = offered
            .last_log_id
            .filter(|id| id.index == offer.header.index)
            .ok_or(RepairError::ContradictsLog)?;
        ensure_fits(log, last)?;
        Ok(StateDownload { peer, offer, last })
    }

    /// Fills the empty `store`, verifies its rows against their digest, and makes `log` continue it. Nothing else may
    /// write to the log meanwhile.
    ///
    /// # Errors
    /// The transfer broke off, the state is damaged, or the disk failed or is full.
    pub async fn finish(self, store: Store, log: &Log) -> Result<(), RepairError> {
        let RepairOffer { transfer, header } = self.offer;
        let mut parts = IncomingParts {
            peer: Arc::new(self.peer),
            transfer,
            runtime: Handle::current(),
            in_flight: VecDeque::new(),
            received: 0,
            bytes: 0,
        };
        let mut stream = PartReader::new(iter::from_fn(move || parts.receive().transpose()));
        spawn_blocking(move || store.import(&mut stream, &header)).await.map_err(io::Error::other)??;
        continue_log(log, self.last)
    }
}

/// Checks that `log` reaches back to `last`, and has not committed another entry in its place.
pub(crate) fn ensure_fits(log: &Log, last: LogId) -> Result<(), RepairError> {
    let purged = log::store::purged(log)?.map_or(0, |id| id.index);
    let committed = log::store::committed(log)?.unwrap_or(0).max(purged);
    if last.index <= committed && id_at(log, last.index)? != Some(last) {
        return Err(RepairError::ContradictsLog);
    }
    Ok(())
}

fn id_at(log: &Log, index: u64) -> Result<Option<LogId>, RepairError> {
    match log::store::entry_at(log, index)? {
        Some(entry) => Ok(Some(entry.log_id)),
        None => Ok(log::store::purged(log)?.filter(|id| id.index == index)),
    }
}

/// Does to the log what the installation of a snapshot does. A crash after any step loses no committed entry.
pub(crate) fn continue_log(log: &Log, last: LogId) -> Result<(), RepairError> {
    let own = id_at(log, last.index)?;
    if own == Some(last) {
        return Ok(());
    }

    // Peers reject a node whose log is of a later leader than its vote. That leader's first message would do the same.
    if log::store::vote(log)?.is_none_or(|vote| vote.leader_id < last.leader_id) {
        let vote = codec::encode_record(&Vote { leader_id: last.leader_id, committed: true });
        write_durably(log, |done| log.put_meta(LogMetaKey::Vote, vote.into(), done))?;
    }
    // Another entry was committed in this place, so those from here on never will be.
    if own.is_some() {
        write_durably(log, |done| log.truncate_after(last.index.checked_sub(1), done))?;
    }
    Ok(write_durably(log, |done| log.purge(last.index, Arc::from(codec::encode_record(&last)), done))?)
}

fn write_durably(log: &Log, queue: impl FnOnce(WriteCallback)) -> io::Result<()> {
    let (sender, written) = std::sync::mpsc::channel();
    queue(Box::new(move |result| drop(sender.send(result))));
    log.flush()?;
    written.try_recv().map_err(io::Error::other)?
}

/// The peer's parts in their order. Each request has a task, so that it goes on while the state is being written.
struct IncomingParts<N> {
    peer: Arc<Peer<N>>,
    transfer: u64,
    runtime: Handle,
    in_flight: VecDeque<JoinHandle<Result<ByteBuf, RepairError>>>,
    received: u64,
    bytes: usize,
}

impl<N: Network> IncomingParts<N> {
    /// Blocks until the next part is here. `None` after the last.
    fn receive(&mut self) -> io::Result<Option<ReceivedPart>> {
        // The first request goes alone: a peer that has cancelled the transfer would refuse them all.
        let window = if self.received == 0 { 1 } else { WINDOW };
        while self.in_flight.len() < window {
            let number = self.received + self.in_flight.len() as u64;
            let request = self.peer.clone().part(self.transfer, number);
            self.in_flight.push_back(self.runtime.spawn(request));
        }

        let Some(oldest) = self.in_flight.pop_front() else { return Ok(None) };
        let response = self.runtime.block_on(oldest).map_err(io::Error::other)?;
        let part = response.map_err(io::Error::other)?.into_vec();

        self.received += 1;
        self.bytes += part.len();
        if self.bytes % PROGRESS_BYTES < part.len() {
            tracing::info!(from = self.peer.id, received_mib = self.bytes >> 20, "fetching the state");
        }
        Ok((!part.is_empty()).then_some((Encoding::Deflate, part)))
    }
}

impl<N> Drop for IncomingParts<N> {
    fn drop(&mut self) {
        self.in_flight.iter().for_each(JoinHandle::abort);
    }
}
