//! Refuses a leader that contradicts the committed log, and decides whether this node can still serve.
//!
//! A refused message never reaches openraft, so this node keeps its vote, and can follow a leader with a lower term.

use super::{
    committed_log::{CommittedLog, EntryFingerprint},
    evidence::Evidence,
};
use crate::{
    log, long_work,
    type_config::{Leader, LogId, TypeConfig},
};
use openraft::{
    raft::AppendEntriesRequest,
    type_config::{TypeConfigExt, alias::InstantOf},
};
use parking_lot::{Mutex, MutexGuard};
use std::{
    io,
    sync::{Arc, Weak},
    time::Duration,
};
use storage::{Disk, Log, Store};

/// A leader commits something every second, and an election takes less than this.
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a node that follows another leader keeps reporting the last refusal.
const REPORT_PERIOD: Duration = Duration::from_secs(600);
const EXPIRY_CHECK_INTERVAL: Duration = Duration::from_secs(30);

/// This node has refused a leader, because their committed logs differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogConflict {
    pub leader: u64,
    pub term: u64,
    /// The last entry that is committed here.
    pub committed: u64,
    /// No other leader continues this node's log.
    pub is_out_of_service: bool,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum ConflictError {
    #[error("the leader's log contradicts what is committed here")]
    Contradicts,
    #[error(transparent)]
    Io(#[from] io::Error),
}

struct ConflictState<C: TypeConfig> {
    evidence: Evidence,
    refused_at: InstantOf<C>,
    /// When the commit index last rose, or else when the conflict was found. `None` if it has not risen since the start.
    progress_at: Option<InstantOf<C>>,
    has_progress_since_first_refusal: bool,
    has_progress_since_last_refusal: bool,
}

impl<C: TypeConfig> ConflictState<C> {
    fn new(evidence: Evidence, progress_at: Option<InstantOf<C>>) -> ConflictState<C> {
        ConflictState {
            evidence,
            refused_at: C::now(),
            progress_at,
            has_progress_since_first_refusal: false,
            has_progress_since_last_refusal: false,
        }
    }

    fn record_commit(&mut self, committed: LogId) {
        if committed > self.evidence.committed {
            self.evidence.committed = committed;
            self.progress_at = Some(C::now());
            self.has_progress_since_first_refusal = true;
            self.has_progress_since_last_refusal = true;
        }
    }

    fn is_out_of_service(&self) -> bool {
        !self.has_progress_since_last_refusal
            && self.progress_at.is_none_or(|at| C::now() - at >= PROGRESS_TIMEOUT)
    }

    fn is_expired(&self) -> bool {
        self.has_progress_since_last_refusal && C::now() - self.refused_at >= REPORT_PERIOD
    }
}

pub(crate) struct ConflictGuard<C: TypeConfig> {
    log: Arc<Log>,
    store: Arc<Store>,
    disk: Arc<dyn Disk>,
    committed_at_start: Option<LogId>,
    state: Mutex<Option<ConflictState<C>>>,
    /// What the file has. It has its own lock, so that no report waits for the disk.
    saved: Mutex<Option<Evidence>>,
}

impl<C: TypeConfig> ConflictGuard<C> {
    pub(crate) fn start(
        log: Arc<Log>,
        store: Arc<Store>,
        disk: Arc<dyn Disk>,
    ) -> io::Result<Arc<ConflictGuard<C>>> {
        let saved = Evidence::load(&*disk).inspect(log_refusal);
        let committed_at_start = CommittedLog::read(&log, Some(&store), saved.map(|it| it.committed))?.last;
        let state = Mutex::new(saved.map(|evidence| ConflictState::new(evidence, None)));

        let saved = Mutex::new(saved);
        let guard = Arc::new(ConflictGuard { log, store, disk, committed_at_start, state, saved });
        drop(C::spawn(expire_conflicts(Arc::downgrade(&guard))));
        Ok(guard)
    }

    pub(crate) fn committed(&self) -> io::Result<CommittedLog<'_>> {
        CommittedLog::read(&self.log, Some(&self.store), self.committed_at_start)
    }

    /// Locks the state, and brings it up to date with the commit index. Reads only memory.
    fn state(&self) -> MutexGuard<'_, Option<ConflictState<C>>> {
        let mut state = self.state.lock();
        if let Some(state) = state.as_mut()
            && let Some(committed) = self.committed().ok().and_then(|own| own.last)
        {
            state.record_commit(committed);
        }
        state
    }

    pub(crate) fn conflict(&self) -> Option<LogConflict> {
        self.state().as_ref().map(|state| LogConflict {
            leader: state.evidence.leader.node_id,
            term: state.evidence.leader.term,
            committed: state.evidence.committed.index,
            is_out_of_service: state.is_out_of_service(),
        })
    }

    /// Whether the other nodes may be in another history, where indexes and digests mean something else. Unlike leaving
    /// service, this begins with the first refusal.
    pub(crate) fn may_be_diverged(&self) -> bool {
        self.state().as_ref().is_some_and(|it| !it.has_progress_since_first_refusal || it.is_out_of_service())
    }

    pub(crate) fn check_append(&self, append: &AppendEntriesRequest<C>) -> Result<(), ConflictError> {
        let own = self.committed()?;
        let leader = append.vote.leader_id;
        if let Some(committed) = append.leader_commit
            && own.excludes(committed)?
        {
            return self.refuse(leader);
        }

        // Two histories never meet again, so the last entry that both have stands for those before it.
        let overlap = append.entries.iter().take_while(|entry| entry.log_id.index <= own.index()).last();
        if let Some(entry) = overlap
            && own.has_same_command(&EntryFingerprint::of(entry))? == Some(false)
        {
            return self.refuse(leader);
        }

        for id in append.prev_log_id.into_iter().chain(overlap.map(|entry| entry.log_id)) {
            if !own.excludes(id)? {
                continue;
            }
            if append.leader_commit.is_some_and(|committed| id.index <= committed.index) {
                return self.refuse(leader);
            }
            // The leader may never commit this entry, so it is refused without a report. A stale leader is left to
            // openraft, which tells it the newer term.
            if log::store::vote(&self.log)?.is_none_or(|vote| vote.leader_id <= leader) {
                return Err(ConflictError::Contradicts);
            }
        }
        Ok(())
    }

    /// `last` is the last entry in the snapshot.
    pub(crate) fn check_snapshot(&self, leader: Leader, last: Option<LogId>) -> Result<(), ConflictError> {
        let Some(last) = last else { return Ok(()) };
        // A later snapshot no longer shows the conflict. But a copy can share its term
        // with the leader that wrote this log.
        let was_refused = self.state().as_ref().is_some_and(|state| {
            state.evidence.leader == leader && state.evidence.committed.leader_id != leader
        });
        if was_refused || self.committed()?.excludes(last)? {
            return self.refuse(leader);
        }
        Ok(())
    }

    fn refuse(&self, leader: Leader) -> Result<(), ConflictError> {
        self.record(leader)?;
        Err(ConflictError::Contradicts)
    }

    /// Records that the log of `leader` contradicts this one.
    pub(crate) fn record(&self, leader: Leader) -> io::Result<()> {
        let Some(committed) = self.committed()?.last else { return Ok(()) };
        let evidence = Evidence { leader, committed };

        let is_out_of_service = {
            let mut state = self.state();
            let state = state.get_or_insert_with(|| {
                log_refusal(&evidence);
                ConflictState::new(evidence, (Some(committed) > self.committed_at_start).then(C::now))
            });
            state.evidence.leader = leader;
            state.refused_at = C::now();
            state.has_progress_since_last_refusal = false;
            state.is_out_of_service()
        };

        // The leader tries several times a second, so a write that is skipped or fails is soon repeated.
        let Some(mut saved) = self.saved.try_lock() else { return Ok(()) };
        if saved.is_none_or(|saved| is_out_of_service && saved.committed != committed) {
            long_work::run(true, || evidence.save(&*self.disk))?;
            *saved = Some(evidence);
        }
        Ok(())
    }

    fn expire(&self) {
        let Some(mut saved) = self.saved.try_lock() else { return };
        if self.state().take_if(|state| state.is_expired()).is_none() {
            return;
        }
        tracing::info!("no leader contradicts this node's log any more");
        if saved.take().is_some()
            && let Err(error) = long_work::run(true, || Evidence::remove(&*self.disk))
        {
            tracing::warn!(%error, "the record of the log conflict could not be removed");
        }
    }
}

fn log_refusal(Evidence { leader, committed }: &Evidence) {
    tracing::error!(
        leader = leader.node_id,
        term = leader.term,
        committed = committed.index,
        "refused a leader that contradicts the committed log: the voters went back in time, or a copy of one is \
         running; keep this node's files, and run `namingo-admin doctor`"
    );
}

async fn expire_conflicts<C: TypeConfig>(guard: Weak<ConflictGuard<C>>) {
    loop {
        C::sleep(EXPIRY_CHECK_INTERVAL).await;
        let Some(guard) = guard.upgrade() else { return };
        guard.expire();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        log::store::LogStore,
        type_config::{LiveConfig, Payload, RaftEntry, Vote},
    };
    use openraft::storage::RaftLogStorage;
    use registry::engine::tables;
    use storage::{LogMetaKey, SimDisk, codec};
    use tokio::time::sleep;

    type Guard = Arc<ConflictGuard<LiveConfig>>;

    fn leader(term: u64) -> Leader {
        Leader { term, node_id: 1 }
    }

    fn id(term: u64, index: u64) -> LogId {
        LogId::new(leader(term), index)
    }

    fn commit(log: &Log, id: LogId) {
        log.put_meta(LogMetaKey::Committed, codec::encode_shared_record(&Some(id)), Box::new(drop));
    }

    /// Entries 0 to 4 are of term 2, and 5 to 9 of term 4. Entry 7 is committed.
    fn guard() -> Guard {
        let disk = Arc::new(SimDisk::new());
        let log = Arc::new(Log::open(disk.clone()).unwrap());
        let record = |index| {
            let entry =
                RaftEntry { log_id: id(if index < 5 { 2 } else { 4 }, index), payload: Payload::Blank };
            (index, codec::encode_shared_record(&entry))
        };
        log.append((0..10).map(record).collect(), Box::new(drop));
        log.put_meta(LogMetaKey::Vote, codec::encode_shared_record(&Vote::new(4, 1)), Box::new(drop));
        commit(&log, id(4, 7));
        ConflictGuard::start(log, Arc::new(Store::memory(tables::ALL)), disk).unwrap()
    }

    #[tokio::test]
    async fn only_a_conflict_between_committed_entries_is_reported() {
        for (case, term, prev, committed, is_refused, is_reported) in [
            ("a stale leader", 3, id(3, 6), id(2, 4), false, false),
            ("a lower commit index", 5, id(4, 9), id(2, 3), false, false),
            ("an uncommitted tail", 5, id(5, 8), id(5, 8), false, false),
            ("a rollback before its first commit", 5, id(5, 6), id(2, 4), true, false),
            ("a shorter log", 5, id(2, 4), id(5, 7), true, true),
            ("a longer log", 5, id(5, 6), id(5, 99), true, true),
            ("a shorter log of a lower term", 3, id(2, 4), id(3, 6), true, true),
            ("a longer log of a lower term", 3, id(2, 4), id(3, 99), true, true),
        ] {
            let guard = guard();
            let checked = guard.check_append(&AppendEntriesRequest {
                vote: Vote { leader_id: leader(term), committed: true },
                prev_log_id: Some(prev),
                entries: Vec::new(),
                leader_commit: Some(committed),
            });
            assert_eq!((checked.is_err(), guard.conflict().is_some()), (is_refused, is_reported), "{case}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_conflict_expires_only_after_a_leader_has_continued_the_log() {
        let guard = guard();
        guard.record(leader(5)).unwrap();
        sleep(2 * REPORT_PERIOD).await;
        assert!(guard.conflict().unwrap().is_out_of_service);

        guard.record(leader(5)).unwrap();
        commit(&guard.log, id(4, 8));
        sleep(REPORT_PERIOD / 2).await;
        assert!(!guard.conflict().unwrap().is_out_of_service);
        sleep(REPORT_PERIOD).await;
        assert_eq!((guard.conflict(), Evidence::load(&*guard.disk)), (None, None));
    }

    #[tokio::test]
    async fn the_log_itself_refuses_to_cut_a_committed_entry() {
        let log = guard().log.clone();
        let _writer = log.spawn_writer().unwrap();
        let mut store = LogStore::<LiveConfig>::new(log.clone());
        store.truncate_after(Some(id(4, 7))).await.unwrap();
        store.truncate_after(Some(id(4, 6))).await.unwrap_err();
        assert_eq!(log.read(0..10).unwrap().len(), 8);
    }
}
