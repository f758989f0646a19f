//! Sends this node's state to a peer whose own is damaged. The peer asks for each part; see `download.rs`. Only
//! a known voter or standby gets more than the public rows.
//!
//! Only one snapshot is sent to a peer at a time. So a transfer must keep up a rate, and a node that
//! is not a voter yields to voters and can't begin one after the other.

use crate::{
    apply::{public_snapshot, state_machine::wait_until_flushed},
    network::Network,
    peer::{
        access::DataAccess,
        snapshot_parts::{DiskWorkMode, Encoding, OutgoingParts, RESUME_TIMEOUT, RETRY_PAUSE, WINDOW},
    },
    shared_node_state::Node,
    type_config::TypeConfig,
};
use openraft::type_config::{TypeConfigExt, alias::InstantOf};
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;
use std::{
    collections::{BTreeMap, VecDeque},
    io,
    sync::{Arc, Weak},
    time::Duration,
};
use storage::{Snapshot, SnapshotError, SnapshotPermit, StateHeader};
use tokio::sync::Mutex;

/// How long a standby or an edge must wait after its last transfer.
const LEARNER_PAUSE: Duration = Duration::from_secs(60);
/// The same if it got none, or had to make way. Each request costs the cluster a checkpoint.
const LEARNER_RETRY: Duration = Duration::from_secs(2);
/// How many answers a transfer may have beyond two for each part. A short request costs a whole part, which stays in
/// memory if the peer doesn't read it.
const SPARE_ANSWERS: u64 = 4 * WINDOW as u64;
/// How often the progress of a transfer is checked.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// The state that a peer will get.
#[derive(Serialize, Deserialize)]
pub(crate) struct RepairOffer {
    pub(crate) transfer: u64,
    pub(crate) header: StateHeader,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum SourceError {
    #[error("it is still starting")]
    Starting,
    #[error("it has not applied entry {0} yet")]
    Behind(u64),
    #[error("it is an edge")]
    Edge,
    #[error("it has not applied the entry that added this node yet")]
    UnknownPeer,
    #[error("its digest differs from that of another node")]
    Differs,
    #[error("it was asked less than a minute ago")]
    TooSoon,
    #[error("the transfer was too slow, or has made way for another")]
    Cancelled,
    #[error("part {0} is too far from the last one that was sent")]
    OutsideWindow(u64),
    #[error("its parts were asked for too often")]
    TooManyRepeats,
    #[error(transparent)]
    Snapshot(#[from] SnapshotError),
    #[error(transparent)]
    Io(#[from] io::Error),
}

pub(crate) struct RepairSource<C: TypeConfig, N: Network> {
    node: Arc<Node<C, N>>,
    work: DiskWorkMode,
    transfers: Mutex<Transfers<C>>,
}

struct Transfers<C: TypeConfig> {
    count: u64,
    open: Option<Transfer<C>>,
    /// When each member may ask again, unless it is a voter.
    paused_until: BTreeMap<u64, InstantOf<C>>,
}

impl<C: TypeConfig> Transfers<C> {
    fn pause(&mut self, member: u64, length: Duration) {
        self.paused_until.insert(member, C::now() + length);
    }
}

struct Transfer<C: TypeConfig> {
    number: u64,
    to: u64,
    /// It is read when the first request has told the encoding.
    offered: Option<(Arc<Snapshot>, SnapshotPermit)>,
    parts: Option<OutgoingParts<C>>,
    /// The latest parts, because their responses may get lost.
    sent: VecDeque<Vec<u8>>,
    sent_at: InstantOf<C>,
    /// The answers that had a part.
    answers: u64,
    is_read: bool,
}

impl<C: TypeConfig, N: Network> RepairSource<C, N> {
    pub(crate) fn new(node: Arc<Node<C, N>>, work: DiskWorkMode) -> RepairSource<C, N> {
        let transfers = Mutex::new(Transfers { count: 0, open: None, paused_until: BTreeMap::new() });
        RepairSource { node, work, transfers }
    }

    /// Decides whether `to` may begin a transfer, and ends one that must make way for it.
    pub(crate) async fn admit(&self, to: u64, min_index: u64) -> Result<(), SourceError> {
        if self.node.progress.is_public() {
            return Err(SourceError::Edge);
        }
        if self.node.store.applied() < min_index.max(1) {
            return Err(SourceError::Behind(min_index.max(1)));
        }

        let voters = self.node.voters();
        let is_voter = voters.contains(&to);
        let mut transfers = self.transfers.lock().await;
        if !is_voter && transfers.paused_until.get(&to).is_some_and(|until| C::now() < *until) {
            return Err(SourceError::TooSoon);
        }
        transfers.pause(to, LEARNER_RETRY);
        if let Some(ended) =
            transfers.open.take_if(|open| open.to == to || is_voter && !voters.contains(&open.to))
        {
            transfers.pause(ended.to, LEARNER_RETRY);
        }
        Ok(())
    }

    pub(crate) async fn begin(self: &Arc<Self>, to: u64, min_index: u64) -> Result<RepairOffer, SourceError> {
        let snapshot = Arc::new(self.snapshot_for(to, min_index).await?);
        let permit = self.reserve(&snapshot, to).await?;
        let header = snapshot.header().clone();
        tracing::info!(to, index = header.index, "sending the state to a node that repairs itself");

        let mut transfers = self.transfers.lock().await;
        transfers.pause(to, LEARNER_PAUSE);
        transfers.count += 1;
        let number = transfers.count;
        transfers.open = Some(Transfer {
            number,
            to,
            offered: Some((snapshot, permit)),
            parts: None,
            sent: VecDeque::new(),
            sent_at: C::now(),
            answers: 0,
            is_read: false,
        });
        drop(C::spawn(drop_when_slow(Arc::downgrade(self), number)));
        Ok(RepairOffer { transfer: number, header })
    }

    async fn snapshot_for(&self, to: u64, min_index: u64) -> Result<Snapshot, SourceError> {
        let Node { store, progress, .. } = &*self.node;
        // The last flush is preferred: the older the state, the likelier it is that the peer's log continues it.
        if store.flushed_index() < min_index.max(1) {
            wait_until_flushed::<C>(store, progress).await?;
        }

        // The snapshot comes first, because the access holds only for what is applied before it is decided.
        let full = store.snapshot();
        match self.node.access_of(to) {
            DataAccess::Full => Ok(full),
            DataAccess::PublicRows => {
                drop(full);
                Ok(public_snapshot::take::<C>(store, progress).await?)
            }
            DataAccess::Undecided => Err(SourceError::UnknownPeer),
        }
    }

    /// For a voter, a snapshot to a standby or an edge makes way. Its sender checks that after each [`RETRY_PAUSE`].
    async fn reserve(&self, snapshot: &Snapshot, to: u64) -> Result<SnapshotPermit, SnapshotError> {
        let reserved = snapshot.reserve_for_peer();
        if reserved.is_ok() || !self.node.voters().contains(&to) {
            return reserved;
        }
        self.node.snapshot_sender.record_waiting_voter(C::now());
        C::sleep(3 * RETRY_PAUSE).await;
        snapshot.reserve_for_peer()
    }

    /// The compressed part with this number, or else the next plain part.
    pub(crate) async fn part(
        &self,
        to: u64,
        transfer: u64,
        number: Option<u64>,
    ) -> Result<ByteBuf, SourceError> {
        let mut transfers = self.transfers.lock().await;
        let open = transfers.open.take_if(|open| open.number == transfer && open.to == to);
        let mut open = open.ok_or(SourceError::Cancelled)?;
        transfers.pause(to, LEARNER_PAUSE);
        if self.must_yield(to) {
            transfers.pause(to, LEARNER_RETRY);
            return Err(SourceError::Cancelled);
        }

        let part = self.read(&mut open, number).await;
        // A request from a connection that has broken may come late. That must not end the transfer.
        if matches!(part, Ok(_) | Err(SourceError::OutsideWindow(_))) {
            transfers.open = Some(open);
        }
        part.map(ByteBuf::from)
    }

    /// Whether a voter waits for a snapshot, and `to` isn't one.
    fn must_yield(&self, to: u64) -> bool {
        self.node.snapshot_sender.voter_has_priority(C::now()) && !self.node.voters().contains(&to)
    }

    async fn read(&self, open: &mut Transfer<C>, number: Option<u64>) -> Result<Vec<u8>, SourceError> {
        let encoding = if number.is_some() { Encoding::Deflate } else { Encoding::Plain };
        if let Some((snapshot, permit)) = open.offered.take() {
            open.parts = Some(OutgoingParts::start(snapshot, permit, self.work, encoding));
        }
        let parts = open.parts.as_mut().filter(|parts| parts.encoding == encoding);
        let parts = parts.ok_or(SourceError::Cancelled)?;
        let number = number.unwrap_or(parts.count);
        if number >= parts.count + encoding.window() as u64 && !open.is_read {
            return Err(SourceError::OutsideWindow(number));
        }

        while parts.count <= number {
            let Some(part) = parts.next(|| self.node.store.applied()).await? else {
                open.is_read = true;
                return Ok(Vec::new());
            };
            if open.sent.len() == encoding.window() {
                open.sent.pop_front();
            }
            open.sent.push_back(part);
            open.sent_at = C::now();
        }

        open.answers += 1;
        if open.answers > 2 * parts.count + SPARE_ANSWERS {
            return Err(SourceError::TooManyRepeats);
        }
        let age = usize::try_from(parts.count - 1 - number).unwrap_or(usize::MAX);
        open.sent.iter().rev().nth(age).cloned().ok_or(SourceError::OutsideWindow(number))
    }
}

/// Releases the snapshot and the latest parts if their receiver is slow, gone or done, or must make way.
async fn drop_when_slow<C: TypeConfig, N: Network>(source: Weak<RepairSource<C, N>>, number: u64) {
    loop {
        C::sleep(CHECK_INTERVAL).await;
        let Some(source) = source.upgrade() else { return };
        let mut transfers = source.transfers.lock().await;
        let Some(open) = transfers.open.as_ref().filter(|open| open.number == number) else { return };
        let is_slow = !open.is_read && open.parts.as_ref().is_some_and(OutgoingParts::is_too_slow);
        if is_slow || C::now() - open.sent_at >= RESUME_TIMEOUT {
            // The stream marks its own end, so a receiver may never ask beyond the last part.
            if !open.parts.as_ref().is_some_and(OutgoingParts::is_exhausted) {
                tracing::warn!(to = open.to, "cancelled the transfer for a repair, because it is too slow");
            }
            transfers.open = None;
        } else if !open.is_read && source.must_yield(open.to) {
            // a receiver whose connection is broken would not notice
            let to = open.to;
            transfers.open = None;
            transfers.pause(to, LEARNER_RETRY);
        }
    }
}
