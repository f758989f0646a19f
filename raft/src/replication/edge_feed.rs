//! Turns the appends for an edge into public rows. openraft sees an ordinary learner, and never compares payloads.
//!
//! An entry's rows exist only once it is applied, so each append waits for that. No commit waits for an edge. The edge
//! then gets the commit index together with the entries.
//!
//! Entries that the ring lacks are left out. If the ring begins at 104, an append of 101 to 105 becomes:
//!
//! ```text
//! after 103: 104, 105    the edge has 103, as after a failover    it accepts
//!                        the edge lacks 103                       it reports a conflict, and gets a snapshot
//! ```

use crate::{
    apply::{progress::ApplyProgress, public_snapshot, state_machine},
    log::{self, store::APPEND_BYTES_MAX},
    network::{Network, PeerCallError},
    peer::{
        access::DataAccess,
        messages::{AppendResponse, HintedResponse},
        snapshot_parts::RETRY_PAUSE,
        validation::SentAppend,
    },
    shared_node_state::Node,
    type_config::{LogId, Payload, PublicCommand, RaftEntry, RaftRole, TypeConfig, Vote},
};
use futures_util::{
    StreamExt,
    future::ready,
    stream::{self, BoxStream},
};
use openraft::{raft::AppendEntriesRequest, type_config::TypeConfigExt};
use parking_lot::Mutex;
use registry::{Command, public::PublicChanges};
use std::{io, sync::Arc, time::Duration};
use storage::{Log, SnapshotError, Store};

/// How many appends may wait for their apply. With one, each would also wait for the commit of the one before it.
const WAITING_MAX: usize = 16;
/// After this time without a commit, openraft gets the appends back.
const APPLY_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a leader that stops waits for its edges, and how often it looks.
const STOP_TIMEOUT: Duration = Duration::from_secs(1);
const STOP_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// What a leader sends to one edge.
pub(super) struct EdgeFeed {
    id: u64,
    store: Arc<Store>,
    log: Arc<Log>,
    progress: Arc<ApplyProgress>,
    /// The last entry in the snapshot that the edge has installed.
    installed: Mutex<Option<u64>>,
    /// Where the last append ended.
    last_sent: Mutex<Option<LogId>>,
}

impl EdgeFeed {
    pub(super) fn new(id: u64, store: Arc<Store>, log: Arc<Log>, progress: Arc<ApplyProgress>) -> EdgeFeed {
        EdgeFeed { id, store, log, progress, installed: Mutex::new(None), last_sent: Mutex::new(None) }
    }

    pub(super) fn access(&self) -> DataAccess {
        DataAccess::of(self.id, Some(RaftRole::Edge), &self.store.view())
    }

    /// What the edge may get of `appends`. It ends at one that can't be sent yet, and openraft then begins again there.
    pub(super) fn filter<'s, C: TypeConfig>(
        &'s self,
        appends: BoxStream<'s, AppendEntriesRequest<C>>,
    ) -> BoxStream<'s, AppendEntriesRequest<C>> {
        appends
            .map(move |append| self.when_applied::<C>(append))
            .buffered(WAITING_MAX)
            .map(move |applied| self.rewrite::<C>(applied?))
            .take_while(|rewritten| ready(rewritten.is_some()))
            .flat_map(|rewritten| stream::iter(rewritten.unwrap_or_default()))
            .boxed()
    }

    async fn when_applied<C: TypeConfig>(
        &self,
        mut append: AppendEntriesRequest<C>,
    ) -> Option<AppendEntriesRequest<C>> {
        if let Some(last) = append.last_log_id() {
            C::timeout(APPLY_TIMEOUT, self.progress.wait(last.index)).await.ok()?.ok()?;
            append.leader_commit = append.leader_commit.max(Some(last));
        }
        Some(append)
    }

    fn rewrite<C: TypeConfig>(
        &self,
        append: AppendEntriesRequest<C>,
    ) -> Option<Vec<AppendEntriesRequest<C>>> {
        let vote = append.vote;
        let appends = match self.access() {
            DataAccess::Full => vec![append],
            DataAccess::PublicRows => self.public_appends::<C>(append),
            DataAccess::Undecided => return None,
        };
        // What was applied at these indexes may be a later leader's entries. Its vote is stored before they are.
        self.is_leading(vote).then_some(appends)
    }

    /// There can be several, because a short command may change many rows.
    fn public_appends<C: TypeConfig>(&self, append: AppendEntriesRequest<C>) -> Vec<AppendEntriesRequest<C>> {
        let AppendEntriesRequest { vote, prev_log_id, entries, leader_commit } = append;
        let after = |prev_log_id: Option<LogId>| AppendEntriesRequest::<C> {
            vote,
            prev_log_id,
            entries: Vec::new(),
            leader_commit,
        };

        let mut full = Vec::new();
        let mut open = after(prev_log_id);
        let mut bytes = 0;
        for entry in entries {
            let Some(changes) = self.changes_to_send(entry.log_id) else {
                full.clear();
                open = after(Some(entry.log_id));
                bytes = 0;
                continue;
            };
            if bytes > 0 && bytes + changes.byte_len() > APPEND_BYTES_MAX {
                let next = after(open.last_log_id());
                full.push(std::mem::replace(&mut open, next));
                bytes = 0;
            }
            bytes += changes.byte_len();
            open.entries.push(public_entry(entry, changes));
        }
        full.push(open);
        full
    }

    fn changes_to_send(&self, id: LogId) -> Option<Arc<PublicChanges>> {
        if self.is_installed(id) { None } else { self.progress.ring.get(id.index) }
    }

    fn is_installed(&self, id: LogId) -> bool {
        Some(id.index) <= *self.installed.lock()
    }

    /// The response to an append that need not be sent. Call it for each one, in their order.
    pub(super) fn local_response(
        &self,
        sent: &SentAppend,
        has_predecessor: bool,
    ) -> Option<Result<HintedResponse, PeerCallError>> {
        let follows = std::mem::replace(&mut *self.last_sent.lock(), sent.last) == sent.prev;

        // openraft doesn't know of the snapshot, and goes through the entries in it. Each would cost a round trip.
        if sent.last.is_some_and(|last| self.is_installed(last)) {
            return Some(Ok(HintedResponse::plain(AppendResponse::Success)));
        }
        // The edge would wait for the entries that were left out. openraft repeats this append alone.
        if has_predecessor && !follows {
            return Some(Err(PeerCallError::Lost("the ring lacks an entry".into())));
        }
        None
    }

    /// Whether only a snapshot can help an edge with this response. It has `acknowledged` the log up to that index.
    pub(super) fn needs_snapshot(
        &self,
        sent: &SentAppend,
        HintedResponse { response, hint }: &HintedResponse,
        acknowledged: Option<u64>,
    ) -> bool {
        let is_stuck = match (response, sent.prev) {
            (AppendResponse::NeedsSnapshot, _) => true,
            // An edge that has lost what it acknowledged is withdrawn, like any node.
            (AppendResponse::Conflict, Some(prev)) if acknowledged < Some(prev.index) => {
                // A hint ends with the edge's last entry.
                let after_log = |ids: &[LogId]| ids.last().map_or(0, |id| id.index.saturating_add(1));
                let first_missing = hint.as_deref().map_or(prev.index, after_log).min(prev.index);
                !self.progress.ring.has(first_missing)
            }
            _ => false,
        };
        is_stuck && self.access() == DataAccess::PublicRows
    }

    /// Fails while other edges get as many snapshots as are sent at a time.
    pub(super) fn ensure_turn(&self) -> Result<(), SnapshotError> {
        self.store.snapshot().reserve_derived().map(drop)
    }

    /// The public rows after everything that is applied now.
    pub(super) async fn take_snapshot<C: TypeConfig>(&self) -> io::Result<state_machine::Snapshot> {
        state_machine::describe(public_snapshot::take::<C>(&self.store, &self.progress).await?)
    }

    pub(super) fn record_installed(&self, last: Option<LogId>) {
        *self.installed.lock() = last.map(|id| id.index);
    }

    /// Returns once this node no longer leads with `vote`. openraft cancels only the snapshots that it has begun.
    pub(super) async fn deposed<C: TypeConfig>(&self, vote: Vote) {
        while self.is_leading(vote) {
            C::sleep(RETRY_PAUSE).await;
        }
    }

    fn is_leading(&self, vote: Vote) -> bool {
        let stored = log::store::vote(&self.log).ok().flatten();
        stored.is_some_and(|stored| stored.leader_id == vote.leader_id) && !self.progress.is_stopping()
    }
}

fn public_entry(RaftEntry { log_id, payload }: RaftEntry, changes: Arc<PublicChanges>) -> RaftEntry {
    let payload = match payload {
        Payload::Normal(stamped) => Payload::Public(PublicCommand {
            at: stamped.at,
            svtrid: stamped.request.svtrid,
            is_checkpoint: matches!(stamped.request.command, Command::Checkpoint),
            changes,
        }),
        unchanged @ (Payload::Blank | Payload::Membership(_) | Payload::Public(_)) => unchanged,
    };
    RaftEntry { log_id, payload }
}

impl<C: TypeConfig, N: Network> Node<C, N> {
    /// Gives the edges a moment to get the last entries. A stop empties the ring, so they would need a snapshot for them.
    pub(crate) async fn wait_for_edges(&self) {
        let until = C::now() + STOP_TIMEOUT;
        let edges = self.public_edges();
        let is_behind = |id: &u64| self.matched(*id) < self.progress.applied();
        while self.is_leader() && edges.iter().any(is_behind) && C::now() < until {
            C::sleep(STOP_POLL_INTERVAL).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::replication::batching::tests::request;
    use registry::engine::tables;
    use storage::SimDisk;

    /// The index before each append, and the number of its entries.
    fn appends(feed: &EdgeFeed, prev: u64, last: u64) -> Vec<(u64, usize)> {
        let appends = feed.public_appends(request(prev, last, last));
        appends.iter().map(|append| (append.prev_log_id.unwrap().index, append.entries.len())).collect()
    }

    #[test]
    fn an_append_is_split_by_its_rows_and_skips_what_the_ring_lacks_or_the_edge_has() {
        let progress = ApplyProgress::new(9).with_ring(usize::MAX);
        for (index, bytes) in [(4, 0), (5, 100), (6, 2 * APPEND_BYTES_MAX), (7, 100), (8, 0), (9, 100)] {
            progress.ring.push_bytes(index, bytes);
        }
        let log = Arc::new(Log::open(Arc::new(SimDisk::new())).unwrap());
        let feed = EdgeFeed::new(2, Arc::new(Store::memory(tables::ALL)), log, Arc::new(progress));

        assert_eq!(appends(&feed, 0, 2), [(2, 0)]);
        assert_eq!(appends(&feed, 0, 9), [(3, 2), (5, 1), (6, 3)]);
        feed.record_installed(request(7, 7, 7).prev_log_id);
        assert_eq!(appends(&feed, 0, 9), [(7, 2)]);
    }
}
