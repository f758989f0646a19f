//! Decides whose fault it is when a node's digest misses its rows.
//!
//! A defect of the rules leaves the same offset on every node, and a fault of one machine doesn't. So the node compares
//! its offset with those of the voters. Writes can change an offset, and no two nodes measure at the same entry. So the
//! node measures before and after the voters, and blames itself only if its own offset has stayed the same.

use crate::{
    network::Network,
    peer::{messages::PeerRequest, snapshot_parts::DiskWorkMode},
    shared_node_state::Node,
    type_config::{RaftRole, TypeConfig},
};
use futures_util::future::join_all;
use openraft::type_config::{TypeConfigExt, alias::InstantOf};
use serde::{Deserialize, Serialize};
use std::{io, sync::Arc, thread, time::Duration};
use storage::{Read, StorageError};
use tokio::sync::{Mutex, Notify, oneshot};

/// How long a node may take to reach the entry that it is asked about.
const APPLY_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a voter may take to hash its rows.
const MEASURE_TIMEOUT: Duration = Duration::from_secs(300);
/// Hashing keeps a thread busy, so an edge gets a result of up to this age.
const EDGE_INTERVAL: Duration = Duration::from_secs(3600);

/// What it means that this node's digest misses its rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OffsetVerdict {
    /// A majority of the voters has this offset too: it comes from a defect.
    Shared(u128),
    /// The offset is this node's own.
    Differs,
    /// This is the only voter. Only a rebuild from its log can tell.
    Alone,
    /// Too few voters have answered, or the offset keeps changing.
    Undecided,
    /// This is an edge, whose rows no voter has. A snapshot replaces them.
    Replaced,
}

/// The offset of a node's digest after an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct MeasuredOffset {
    index: u64,
    offset: u128,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum MeasureError {
    #[error("entry {0} is not applied here yet")]
    NotApplied(u64),
    #[error("the rows can't be hashed: {0}")]
    Thread(#[from] io::Error),
    #[error(transparent)]
    Storage(#[from] StorageError),
}

pub(crate) struct OffsetCheck<C: TypeConfig, N: Network> {
    node: Arc<Node<C, N>>,
    work: DiskWorkMode,
    /// Locked during a measurement, so that all who ask meanwhile share it.
    last: Mutex<Option<(MeasuredOffset, InstantOf<C>)>>,
    /// Tells the process to rebuild this node's state.
    pub(crate) rebuild: Notify,
}

impl<C: TypeConfig, N: Network> OffsetCheck<C, N> {
    pub(crate) fn new(node: Arc<Node<C, N>>, work: DiskWorkMode) -> OffsetCheck<C, N> {
        OffsetCheck { node, work, last: Mutex::new(None), rebuild: Notify::new() }
    }

    /// `found` is the offset of a state that this node has had.
    pub(crate) async fn verdict(&self, found: u128) -> OffsetVerdict {
        if self.node.progress.is_public() {
            self.node.progress.request_snapshot();
            return OffsetVerdict::Replaced;
        }
        let voters = self.node.voters();
        if voters == [self.node.id] {
            return OffsetVerdict::Alone;
        }

        let index = self.node.store.applied();
        let request = PeerRequest::DigestOffset { index };
        let others = voters.iter().filter(|id| **id != self.node.id);
        let asked = others.map(|id| self.node.call::<MeasuredOffset>(*id, &request, MEASURE_TIMEOUT));
        let answers: Vec<MeasuredOffset> = join_all(asked).await.into_iter().flatten().collect();
        let Some(latest) = answers.iter().map(|answer| answer.index).max() else {
            return OffsetVerdict::Undecided;
        };

        let Ok(own) = self.measure(latest.max(index), Duration::ZERO).await else {
            return OffsetVerdict::Undecided;
        };
        let before = MeasuredOffset { index, offset: found };
        decide(before, own.offset, &answers, voters.len(), voters.contains(&self.node.id))
    }

    /// The response to a peer: the offset after the entry `index`, or a later one.
    pub(crate) async fn reply(&self, to: u64, index: u64) -> Result<MeasuredOffset, MeasureError> {
        let is_edge = self.node.listed(to).is_none_or(|member| member.role == RaftRole::Edge);
        self.measure(index, if is_edge { EDGE_INTERVAL } else { Duration::ZERO }).await
    }

    /// A result younger than `age_max` is used again, even if it is from before `index`.
    async fn measure(&self, index: u64, age_max: Duration) -> Result<MeasuredOffset, MeasureError> {
        if !matches!(C::timeout(APPLY_TIMEOUT, self.node.progress.wait(index)).await, Ok(Ok(()))) {
            return Err(MeasureError::NotApplied(index));
        }
        let mut last = self.last.lock().await;
        if let Some((measured, at)) = *last
            && (measured.index >= index || C::now() - at < age_max)
        {
            return Ok(measured);
        }

        let view = self.node.store.view();
        let index = view.header().index;
        let offset = if self.work == DiskWorkMode::Inline {
            storage::digest_offset(&view)?
        } else {
            let (sender, hashed) = oneshot::channel();
            let hash = move || drop(sender.send(storage::digest_offset(&view)));
            thread::Builder::new().name("recompute".into()).spawn(hash)?;
            hashed.await.map_err(io::Error::other)??
        };

        let measured = MeasuredOffset { index, offset };
        *last = Some((measured, C::now()));
        Ok(measured)
    }
}

/// `before` and `after` are this node's own results, and `answers` those of the other voters.
fn decide(
    before: MeasuredOffset,
    after: u128,
    answers: &[MeasuredOffset],
    voters: usize,
    is_voter: bool,
) -> OffsetVerdict {
    let same = answers.iter().filter(|answer| answer.offset == after).count() + usize::from(is_voter);
    if after != 0 && same > voters / 2 {
        return OffsetVerdict::Shared(after);
    }

    // A result from before the offset arose says nothing against it.
    let against = answers.iter().filter(|answer| answer.index >= before.index && answer.offset != after);
    let has_sound_peer = against.clone().any(|answer| answer.offset == 0);
    let is_minority = voters - against.count() <= voters / 2;
    match after == before.offset && (has_sound_peer || is_minority) {
        true => OffsetVerdict::Differs,
        false => OffsetVerdict::Undecided,
    }
}

#[cfg(test)]
mod tests {
    use super::{
        MeasuredOffset,
        OffsetVerdict::{Differs, Shared, Undecided},
        decide,
    };

    #[test]
    fn only_an_offset_that_a_majority_has_is_a_defect() {
        let at = |index, offset| MeasuredOffset { index, offset };
        let of_voter = |after, answers: &[MeasuredOffset]| decide(at(10, 7), after, answers, 3, true);
        assert_eq!(of_voter(7, &[at(11, 7)]), Shared(7));
        assert_eq!(of_voter(7, &[at(11, 0)]), Differs);
        assert_eq!(of_voter(7, &[at(11, 8), at(12, 9)]), Differs);
        assert_eq!(of_voter(7, &[at(11, 8)]), Undecided);

        // The offset has changed meanwhile, or was corrected.
        assert_eq!(of_voter(8, &[at(11, 8)]), Shared(8));
        assert_eq!(of_voter(9, &[at(11, 8), at(11, 8)]), Undecided);
        assert_eq!(of_voter(0, &[at(11, 0), at(11, 0)]), Undecided);

        let of_edge = |answers: &[MeasuredOffset]| decide(at(10, 7), 7, answers, 3, false);
        assert_eq!(of_edge(&[at(11, 7)]), Undecided);
        assert_eq!(of_edge(&[at(5, 7), at(11, 7)]), Shared(7));
        assert_eq!(of_edge(&[at(5, 0), at(5, 0)]), Undecided);
    }
}
