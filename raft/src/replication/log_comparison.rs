//! A leader sends a peer no entry or snapshot before it has checked that it continues what the peer has committed.
//!
//! The peer can't do this alone. A heartbeat or snapshot of a longer log doesn't show where it has forked, and the
//! peer's own request would reach the original of a copied voter. A conflict only ends replication to that peer, so no
//! response can stop the leader.

use crate::{
    log_conflict::{
        committed_log::{LogRelation, LogSample},
        guard::ConflictGuard,
    },
    network::{Network, PeerCallError, RemoteError, TrafficClass},
    peer::{self, messages::PeerRequest},
    type_config::{Leader, NodeInfo, TypeConfig, Vote},
};
use parking_lot::Mutex;
use std::{collections::BTreeMap, io, sync::Arc, time::Duration};

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

/// Decodes the response to [`PeerRequest::LogSample`].
pub(crate) fn decode_sample(response: &[u8]) -> Result<LogSample, PeerCallError> {
    let sample: Result<LogSample, RemoteError> = peer::messages::call_result(response)?;
    sample.map_err(|refusal| PeerCallError::Refused(peer::messages::sanitize(refusal).0))
}

pub(crate) struct LogComparisons<C: TypeConfig, N> {
    net: N,
    guard: Arc<ConflictGuard<C>>,
    /// The last result for each peer, and the term that it holds for.
    results: Mutex<BTreeMap<u64, (Leader, LogRelation)>>,
}

impl<C: TypeConfig, N: Network> LogComparisons<C, N> {
    pub(crate) fn new(net: N, guard: Arc<ConflictGuard<C>>) -> LogComparisons<C, N> {
        LogComparisons { net, guard, results: Mutex::default() }
    }

    pub(crate) fn result(&self, vote: Vote, id: u64) -> Option<LogRelation> {
        self.results
            .lock()
            .get(&id)
            .filter(|(leader, _)| *leader == vote.leader_id)
            .map(|(_, relation)| *relation)
    }

    /// Makes the next message to this peer wait for a new comparison.
    pub(crate) fn invalidate(&self, id: u64) {
        self.results.lock().retain(|peer, (_, relation)| *peer != id || *relation != LogRelation::Includes);
    }

    pub(crate) async fn compare(
        &self,
        vote: Vote,
        id: u64,
        node: &NodeInfo,
        lane: TrafficClass,
    ) -> Result<LogRelation, PeerCallError> {
        let unreadable = |error: io::Error| PeerCallError::Unreachable(error.to_string());
        let own = self.guard.committed().map_err(unreadable)?;
        let request = PeerRequest::<C>::LogSample { committed: own.index(), applied: own.applied() };
        let response =
            self.net.call(id, node, lane, peer::messages::encode(&request), RESPONSE_TIMEOUT).await?;
        let relation = own.compare(&decode_sample(&response)?).map_err(unreadable)?;

        let before = self.results.lock().insert(id, (vote.leader_id, relation));
        if relation == LogRelation::Conflict && before.is_none_or(|(_, before)| before != relation) {
            tracing::error!(
                peer = id,
                "this peer reports other committed entries than this node has: a voter was rolled back or copied; \
                 run `namingo-admin doctor`"
            );
        }
        Ok(relation)
    }

    /// Fails unless the leader with `vote` has all that the peer has committed. Notifies the peer of a conflict.
    pub(crate) async fn ensure_includes(
        &self,
        vote: Vote,
        id: u64,
        node: &NodeInfo,
        lane: TrafficClass,
    ) -> Result<(), PeerCallError> {
        let relation = self.compare(vote, id, node, lane).await?;
        if relation == LogRelation::Includes {
            return Ok(());
        }
        if relation == LogRelation::Conflict {
            let notice = peer::messages::encode(&PeerRequest::<C>::LogConflict { leader: vote });
            self.net.call(id, node, lane, notice, RESPONSE_TIMEOUT).await?;
        }
        Err(PeerCallError::Unreachable("it has committed entries that this leader lacks".into()))
    }

    /// A node that has refused a leader campaigns only among the voters of its own history. The others could elect it,
    /// but would then refuse its entries.
    pub(crate) async fn may_ask_for_vote(&self, vote: Vote, id: u64, node: &NodeInfo) -> bool {
        if self.guard.conflict().is_none() {
            return true;
        }
        let compared = self.compare(vote, id, node, TrafficClass::Raft).await;
        compared.is_ok_and(|relation| relation != LogRelation::Conflict)
    }
}
