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

use crate::{
    log_store,
    network_trait::{Network, PeerCallError, TrafficClass},
    openraft_type_config::{LiveConfig, LogId, NodeInfo, RaftEntry, Vote},
    peer_messages::{self, PeerRequest},
    repair_source::RepairOffer,
    snapshot_transfer::PART_TIMEOUT,
    state_machine::replication_meta,
};
use serde::de::DeserializeOwned;
use serde_bytes::ByteBuf;
use std::{io, sync::Arc, time::Duration};
use storage::{Log, LogMetaKey, SnapshotError, StorageError, Store, WriteCallback, codec};
use tokio::{runtime::Handle, task::spawn_blocking};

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
    #[error("the state reaches entry {reached}, but this node's log begins after entry {purged}")]
    Gap { reached: u64, purged: u64 },
    #[error(
        "the cluster's members may have changed after the backup, and the archived log doesn't record them"
    )]
    UnknownMembers,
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
        let request = peer_messages::encode(&request);
        let response = self.net.call(self.id, &self.node, TrafficClass::Snapshot, request, limit).await?;
        peer_messages::decode_response(&response)?.map_err(|refusal| PeerCallError::Refused(refusal.0).into())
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
    /// Asks node `id` for a state that `log` can continue. Changes nothing.
    ///
    /// # Errors
    /// The peer doesn't answer or has no such state, or the log can't be read.
    pub async fn begin(net: N, id: u64, address: String, log: &Log) -> Result<StateDownload<N>, RepairError> {
        let peer = Peer { net, id, node: NodeInfo { raft: address, ..NodeInfo::default() } };
        let min_index = log_store::purged(log)?.map_or(0, |id| id.index);
        let offer: RepairOffer = peer.call(PeerRequest::RepairBegin { min_index }, OFFER_TIMEOUT).await?;

        let (last, _) = replication_meta(&offer.header)?;
        let last = last.filter(|id| id.index == offer.header.index).ok_or(RepairError::ContradictsLog)?;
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
        let part = io::Cursor::default();
        let mut stream = PartStream {
            peer: self.peer,
            transfer,
            runtime: Handle::current(),
            part,
            bytes: 0,
            has_ended: false,
        };
        spawn_blocking(move || store.import(&mut stream, &header)).await.map_err(io::Error::other)??;
        continue_log(log, self.last)
    }
}

/// Checks that `log` reaches back to `last`, and has not committed another entry in its place.
pub(crate) fn ensure_fits(log: &Log, last: LogId) -> Result<(), RepairError> {
    let purged = log_store::purged(log)?.map_or(0, |id| id.index);
    let committed = log_store::committed(log)?.unwrap_or(0).max(purged);
    if last.index <= committed && id_at(log, last.index)? != Some(last) {
        return Err(RepairError::ContradictsLog);
    }
    Ok(())
}

fn id_at(log: &Log, index: u64) -> Result<Option<LogId>, RepairError> {
    match log.read(index..index.saturating_add(1))?.first() {
        Some(entry) => Ok(Some(codec::decode_record::<RaftEntry>(entry)?.log_id)),
        None => Ok(log_store::purged(log)?.filter(|id| id.index == index)),
    }
}

/// Does to the log what the installation of a snapshot does. A crash after any step loses no committed entry.
pub(crate) fn continue_log(log: &Log, last: LogId) -> Result<(), RepairError> {
    let own = id_at(log, last.index)?;
    if own == Some(last) {
        return Ok(());
    }

    // Peers reject a node whose log is of a later leader than its vote. That leader's first message would do the same.
    if log_store::vote(log)?.is_none_or(|vote| vote.leader_id < last.leader_id) {
        let vote = codec::encode_record(&Vote { leader_id: last.leader_id, committed: true });
        write_durably(log, |done| log.put_meta(LogMetaKey::Vote, vote.into(), true, done))?;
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

/// The peer's parts as one blocking stream.
struct PartStream<N> {
    peer: Peer<N>,
    transfer: u64,
    runtime: Handle,
    part: io::Cursor<Vec<u8>>,
    bytes: usize,
    has_ended: bool,
}

impl<N: Network> io::Read for PartStream<N> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        if self.part.position() == self.part.get_ref().len() as u64 && !self.has_ended {
            let call = self.peer.call(PeerRequest::RepairPart { transfer: self.transfer }, PART_TIMEOUT);
            let part: ByteBuf = self.runtime.block_on(call).map_err(io::Error::other)?;

            self.bytes += part.len();
            if self.bytes % PROGRESS_BYTES < part.len() {
                tracing::info!(from = self.peer.id, received_mib = self.bytes >> 20, "fetching the state");
            }
            self.has_ended = part.is_empty();
            self.part = io::Cursor::new(part.into_vec());
        }
        self.part.read(out)
    }
}
