//! Checks that all nodes have the same state: each records its digest right after a checkpoint, then they are compared.
//!
//! A node whose digest differs from that of a majority of the voters withdraws: it must neither answer nor vote. If no
//! digest has a majority, nobody can tell which is right. Then all are reported, and no node withdraws.
//!
//! An edge has only public rows, so its digest is compared with that of a fresh derivation. If it differs, the edge takes a
//! snapshot and keeps serving: a defect in the derivation would otherwise close all edges at once.

use crate::{
    apply::public_snapshot::PUBLIC_ROWS,
    network::{Network, PeerCallError, RemoteError},
    peer::{self, messages::PeerRequest, snapshot_parts::DiskWorkMode},
    shared_node_state::Node,
    type_config::{RaftRole, TypeConfig},
};
use futures_util::future::{join, join_all};
use openraft::type_config::TypeConfigExt;
use parking_lot::Mutex;
use registry::Unavailable;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::Duration,
};
use storage::{Read, SnapshotError, StorageError, View};
use tokio::sync::{Notify, OwnedMutexGuard, oneshot};

/// How long a member may take to reach a checkpoint.
const CHECKPOINT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a full recomputation may take.
const RECOMPUTE_TIMEOUT: Duration = Duration::from_secs(600);

/// Why this node can't report its digest.
#[derive(Debug, thiserror::Error)]
pub(crate) enum DigestError {
    #[error("entry {0} is not applied here yet")]
    NotApplied(u64),
    #[error("this node is stopping")]
    Stopping,
    #[error("a recomputation is already running here: try again when it is done")]
    Busy,
    #[error("can't start a thread for the recomputation: {0}")]
    Spawn(io::Error),
    #[error("the recomputation ended early")]
    Aborted,
    #[error("the checkpoint came to the comparing node in a snapshot: try again")]
    NoState,
    #[error("the public rows can't be derived: {0}")]
    Derivation(SnapshotError),
}

/// A node's digest after a checkpoint.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DigestReply {
    /// `None` if the checkpoint was applied before this process started, or arrived with a snapshot.
    pub recorded: Option<u128>,
    /// Whether the rows match the digest in the header; `None` if this was not requested.
    pub recomputed: Option<Result<(), RemoteError>>,
}

/// The digests of all members after one checkpoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DigestComparison {
    /// The log index of the checkpoint.
    pub index: u64,
    /// The digest that more than half of the voters have.
    pub majority: Option<u128>,
    /// `Err` if the member did not answer.
    pub members: BTreeMap<u64, Result<DigestReply, PeerCallError>>,
    /// Set if members with only public rows were compared.
    pub public: Option<PublicDigest>,
}

/// The digest of the public rows after a checkpoint, and the members that must have it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicDigest {
    pub digest: u128,
    pub edges: BTreeSet<u64>,
}

impl DigestComparison {
    /// The digest that a member must have, if it has only public rows.
    pub fn public_digest_of(&self, id: u64) -> Option<u128> {
        self.public.as_ref().filter(|public| public.edges.contains(&id)).map(|public| public.digest)
    }

    /// Whether members have different digests, and none has a majority.
    pub fn is_undecided(&self) -> bool {
        let full = self.members.iter().filter(|(id, _)| self.public_digest_of(**id).is_none());
        let known = full.filter_map(|(_, reply)| reply.as_ref().ok()?.recorded);
        self.majority.is_none() && known.collect::<BTreeSet<_>>().len() > 1
    }

    /// The members whose digest differs from the majority's or doesn't match their own rows. If digests differ without
    /// a majority, all members that have one.
    pub fn differing(&self) -> Vec<u64> {
        let undecided = self.is_undecided();
        let differs = |id: u64, reply: &DigestReply| {
            let expected = self.public_digest_of(id).or(self.majority);
            let other = reply.recorded.is_some() && reply.recorded != expected;
            (other && (undecided || expected.is_some())) || matches!(reply.recomputed, Some(Err(_)))
        };
        let answered = self.members.iter().filter_map(|(id, reply)| Some((*id, reply.as_ref().ok()?)));
        answered.filter(|(id, reply)| differs(*id, reply)).map(|(id, _)| id).collect()
    }

    /// The members that must withdraw: all that differ, or none if there is no majority.
    pub fn to_quarantine(&self) -> Vec<u64> {
        if self.is_undecided() { Vec::new() } else { self.differing() }
    }
}

/// Whether this node must stop serving, and why.
#[derive(Debug, Default)]
struct Quarantine {
    reason: Mutex<Option<String>>,
    ordered: Notify,
    /// An order to withdraw is already being checked, so a second one can be ignored.
    is_checking: AtomicBool,
}

impl Quarantine {
    fn set(&self, reason: String) {
        tracing::error!(reason, "this node is withdrawn");
        *self.reason.lock() = Some(reason);
        self.ordered.notify_waiters();
    }

    fn get(&self) -> Option<String> {
        self.reason.lock().clone()
    }
}

/// Compares this node's digest with the others, and withdraws the node if its state differs.
pub(crate) struct DigestChecker<C: TypeConfig, N: Network> {
    node: Arc<Node<C, N>>,
    work: DiskWorkMode,
    quarantine: Quarantine,
    /// Only one task at a time may hash all rows.
    recomputing: Arc<tokio::sync::Mutex<()>>,
}

impl<C: TypeConfig, N: Network> DigestChecker<C, N> {
    pub(crate) fn new(node: Arc<Node<C, N>>, work: DiskWorkMode) -> DigestChecker<C, N> {
        DigestChecker { node, work, quarantine: Quarantine::default(), recomputing: Arc::default() }
    }

    /// Compares all members' digests after the checkpoint at `index`. Those that differ from the majority must
    /// withdraw. `state` brings the state after the checkpoint; without it, edges with public rows are left out.
    pub(crate) async fn compare_all(
        &self,
        index: u64,
        recompute: bool,
        state: Option<oneshot::Receiver<View>>,
    ) -> Result<DigestComparison, Unavailable> {
        // after this wait, the membership known here is that of the checkpoint
        self.wait_for_apply(index).await.map_err(|_| Unavailable::NoLeader)?;
        let edges = self.node.public_edges();
        let comparison = match state {
            Some(mut state) if !edges.is_empty() => {
                self.compare_with_edges(index, recompute, edges, state.try_recv().ok()).await
            }
            _ => self.compare(index, recompute, &edges).await,
        };
        if comparison.is_undecided() {
            let nodes = comparison.differing();
            tracing::error!(index, ?nodes, "states differ and none has a majority: no node is withdrawn");
        }
        for id in comparison.to_quarantine() {
            tracing::error!(node = id, index, "the state of this node differs from the cluster's");
            if let Err(error) = self.request_withdrawal(id, index).await {
                tracing::error!(node = id, %error, "the node could not be told to withdraw");
            }
        }
        Ok(comparison)
    }

    async fn request_withdrawal(&self, id: u64, index: u64) -> Result<(), PeerCallError> {
        if id == self.node.id {
            self.handle_withdrawal(index).await;
            return Ok(());
        }
        self.node.call(id, &PeerRequest::Withdraw { index }, CHECKPOINT_TIMEOUT).await
    }

    /// Resolves when this node's state was found to differ from the cluster's. Returns the finding.
    pub(crate) async fn quarantined(&self) -> String {
        loop {
            let ordered = self.quarantine.ordered.notified();
            if let Some(reason) = self.quarantine.get() {
                return reason;
            }
            ordered.await;
        }
    }

    /// Withdraws this node for something that it has found itself.
    pub(crate) fn quarantine(&self, reason: String) {
        if !self.is_quarantined() {
            self.quarantine.set(reason);
        }
    }

    pub(crate) fn is_quarantined(&self) -> bool {
        self.quarantine.get().is_some()
    }

    /// Waits no longer than a peer would.
    async fn wait_for_apply(&self, index: u64) -> Result<(), DigestError> {
        let reached = C::timeout(CHECKPOINT_TIMEOUT, self.node.progress.wait(index)).await;
        reached.map_err(|_| DigestError::NotApplied(index))?.map_err(|_| DigestError::Stopping)
    }

    /// This node's digest after the checkpoint at `index`.
    pub(crate) async fn reply(&self, index: u64, recompute: bool) -> Result<DigestReply, DigestError> {
        self.wait_for_apply(index).await?;
        let recorded = self.node.progress.checkpoint_digest(index);
        let recomputed = match recompute {
            true => {
                let guard = self.recomputing.clone().try_lock_owned();
                let guard = guard.map_err(|_| DigestError::Busy)?;
                Some(self.verify_rows(guard).await?.map_err(RemoteError::new))
            }
            false => None,
        };
        Ok(DigestReply { recorded, recomputed })
    }

    async fn fetch_digest(&self, id: u64, index: u64, recompute: bool) -> Result<DigestReply, PeerCallError> {
        if id == self.node.id {
            return self.reply(index, recompute).await.map_err(|e| PeerCallError::Lost(e.to_string()));
        }
        let limit = if recompute { RECOMPUTE_TIMEOUT } else { CHECKPOINT_TIMEOUT };
        let reply: DigestReply = self.node.call(id, &PeerRequest::Digest { index, recompute }, limit).await?;
        let recomputed =
            reply.recomputed.filter(|_| recompute).map(|rows| rows.map_err(peer::messages::sanitize));
        Ok(DigestReply { recomputed, ..reply })
    }

    async fn fetch_digests(
        &self,
        ids: BTreeSet<u64>,
        index: u64,
        recompute: bool,
    ) -> BTreeMap<u64, Result<DigestReply, PeerCallError>> {
        let asked =
            ids.into_iter().map(|id| async move { (id, self.fetch_digest(id, index, recompute).await) });
        join_all(asked).await.into_iter().collect()
    }

    /// Compares the members that have all rows, which are those outside of `edges`.
    async fn compare(&self, index: u64, recompute: bool, edges: &BTreeSet<u64>) -> DigestComparison {
        let members = self.node.members();
        let full: BTreeSet<u64> = members.keys().copied().filter(|id| !edges.contains(id)).collect();
        let replies = self.fetch_digests(full, index, recompute).await;
        let voters =
            members.iter().filter(|(_, m)| m.role == RaftRole::Voter).map(|(id, _)| *id).collect::<Vec<_>>();
        DigestComparison { index, majority: majority(&voters, &replies), members: replies, public: None }
    }

    async fn compare_with_edges(
        &self,
        index: u64,
        recompute: bool,
        edges: BTreeSet<u64>,
        state: Option<View>,
    ) -> DigestComparison {
        // A checkpoint that was sent twice has two indexes.
        let state_index = state.as_ref().map_or(index, |view| view.header().index);
        let of_edges = self.fetch_digests(edges.clone(), state_index, recompute);
        let (mut comparison, replies) = join(self.compare(index, recompute, &edges), of_edges).await;

        match self.public_digest(state).await {
            Ok(digest) => {
                comparison.members.extend(replies);
                comparison.public = Some(PublicDigest { digest, edges });
            }
            Err(error) => {
                tracing::warn!(index, %error, "the edges' digests were not compared");
                let unknown = PeerCallError::Lost(error.to_string());
                comparison.members.extend(edges.into_iter().map(|id| (id, Err(unknown.clone()))));
            }
        }
        comparison
    }

    async fn public_digest(&self, state: Option<View>) -> Result<u128, DigestError> {
        let view = state.ok_or(DigestError::NoState)?;
        let guard = self.recomputing.clone().lock_owned().await;
        scan(self.work, guard, move || view.derived_digest(PUBLIC_ROWS))
            .await?
            .map_err(DigestError::Derivation)
    }

    /// Whether the rows match the digest in the header.
    async fn verify_rows(&self, guard: OwnedMutexGuard<()>) -> Result<Result<(), StorageError>, DigestError> {
        let view = self.node.store.view();
        scan(self.work, guard, move || storage::verify_digest(&view)).await
    }

    /// Called when a peer says that this node's state differs. The node checks this itself before it believes it. An
    /// edge can't, and loses nothing by a snapshot.
    pub(crate) async fn handle_withdrawal(&self, index: u64) {
        if self.node.progress.is_public() {
            self.node.progress.request_snapshot();
        } else if !self.quarantine.is_checking.swap(true, Ordering::AcqRel) {
            self.verify_own_state(index).await;
            self.quarantine.is_checking.store(false, Ordering::Release);
        }
    }

    async fn verify_own_state(&self, index: u64) {
        let own = self.node.progress.checkpoint_digest(index);
        let found = self.compare(index, false, &self.node.public_edges()).await;

        let reason = match (own, found.majority) {
            (Some(own), Some(majority)) if own != majority => {
                format!(
                    "after entry {index} its digest is {own:032x}, that of a majority of the voters {majority:032x}"
                )
            }
            _ => {
                let guard = self.recomputing.clone().lock_owned().await;
                match self.verify_rows(guard).await {
                    // The store has noted a mismatch, and the scrub finds out whether all nodes have it.
                    Ok(Ok(()) | Err(StorageError::DigestMismatch { .. })) => return,
                    Ok(Err(error)) => error.to_string(),
                    Err(reason) => {
                        return tracing::error!(
                            %reason,
                            "told to withdraw, but the check of this node's state failed"
                        );
                    }
                }
            }
        };

        self.quarantine.set(reason);
    }
}

fn majority(voters: &[u64], replies: &BTreeMap<u64, Result<DigestReply, PeerCallError>>) -> Option<u128> {
    let mut counts: BTreeMap<u128, usize> = BTreeMap::new();
    for digest in voters.iter().filter_map(|id| replies.get(id)?.as_ref().ok()?.recorded) {
        *counts.entry(digest).or_default() += 1;
    }
    counts.into_iter().find(|(_, count)| *count > voters.len() / 2).map(|(digest, _)| digest)
}

/// Runs `hash`, which reads all rows. Only one scan runs at a time.
///
/// # Errors
/// The scan failed, which says nothing about the rows.
async fn scan<T: Send + 'static>(
    work: DiskWorkMode,
    guard: OwnedMutexGuard<()>,
    hash: impl FnOnce() -> T + Send + 'static,
) -> Result<T, DigestError> {
    if work == DiskWorkMode::Inline {
        return Ok(hash());
    }
    let (sender, digest) = oneshot::channel();
    let run = move || {
        let found = hash();
        drop((sender.send(found), guard));
    };
    let started = thread::Builder::new().name("recompute".into()).spawn(run);
    started.map_err(DigestError::Spawn)?;
    digest.await.map_err(|_| DigestError::Aborted)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compared(voters: &[u64], digests: &[(u64, Option<u128>)]) -> DigestComparison {
        let reply = |recorded| Ok(DigestReply { recorded, recomputed: None });
        let members: BTreeMap<_, _> = digests.iter().map(|(id, digest)| (*id, reply(*digest))).collect();
        DigestComparison { index: 7, majority: majority(voters, &members), members, public: None }
    }

    #[test]
    fn only_nodes_that_contradict_a_majority_are_withdrawn() {
        let odd = compared(&[1, 2, 3], &[(1, Some(5)), (2, Some(5)), (3, Some(6)), (4, Some(6))]);
        assert_eq!(
            (odd.is_undecided(), odd.differing(), odd.to_quarantine()),
            (false, vec![3, 4], vec![3, 4])
        );
        let torn = compared(&[1, 2, 3], &[(1, Some(5)), (2, Some(6)), (3, None), (4, Some(6))]);
        assert_eq!(
            (torn.is_undecided(), torn.differing(), torn.to_quarantine()),
            (true, vec![1, 2, 4], vec![])
        );
        // a single digest without a majority contradicts nobody
        let alone = compared(&[1, 2, 3], &[(1, Some(5)), (2, None), (3, None)]);
        assert_eq!((alone.is_undecided(), alone.differing()), (false, vec![]));
    }

    #[test]
    fn an_edge_is_held_to_the_public_digest_and_contradicts_no_voter() {
        let public = Some(PublicDigest { digest: 8, edges: BTreeSet::from([4, 5]) });
        for second in [Some(5), None] {
            let digests = [(1, Some(5)), (2, second), (3, None), (4, Some(8)), (5, Some(5))];
            let found = DigestComparison { public: public.clone(), ..compared(&[1, 2, 3], &digests) };
            assert_eq!((found.is_undecided(), found.to_quarantine()), (false, vec![5]));
        }
    }
}
