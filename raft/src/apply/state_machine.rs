//! openraft's state machine: applies batches of committed entries as transactions of the registry.
//!
//! Apply doesn't wait for the disk. Memtables are frozen between batches and flushed in the background (`flusher.rs`).
//! A snapshot is a handle on the flushed state; `snapshot_transfer.rs` transfers it.

use super::{progress::ApplyProgress, public_log};
use crate::{
    history_hash::HistoryHash,
    long_work,
    node_version::NodeRelease,
    type_config::{
        AppliedOutcome, Leader, LogId, MemberSet, Membership, Meta, Payload, RaftEntry, RaftRole, TypeConfig,
    },
};
use futures_util::{Stream, StreamExt};
use openraft::{
    OptionalSend, RaftSnapshotBuilder,
    storage::{ApplyResponder, EntryResponder, RaftStateMachine},
    type_config::TypeConfigExt,
};
use registry::{
    Command, Outcome, Reply, StampedRequest,
    engine::{
        apply::{CommittedEntry, apply_batch},
        defect, feature_level, journal, scheduler,
        trace_spans::TraceSpans,
    },
    public::{self, PublicEntry},
};
use serde::{Deserialize, Serialize};
use std::{io, marker::PhantomData, sync::Arc, time::Duration};
use storage::{Log, Read, SnapshotError, StateHeader, StorageError, Store, WritePressure, codec};

/// The most entries in one transaction, so that no transaction takes too long.
const BATCH_MAX: usize = 1024;
/// An edge ends a transaction after an entry with more bytes of rows.
const PUBLIC_BYTES_MAX: usize = 16 << 10;
/// After this much work on a backlog, the thread serves its connections again.
const TIME_SLICE: Duration = Duration::from_millis(25);

/// A node's state, as driven by openraft.
pub struct StateMachine<C> {
    store: Arc<Store>,
    progress: Arc<ApplyProgress>,
    on_apply: ApplyCallback,
    /// Log id and membership of the applied state. Stored with every batch.
    head: ReplicationMeta,
    release: NodeRelease,
    /// `None` in tests without a node.
    log: Option<Arc<Log>>,
    /// How much of the [`TIME_SLICE`] is used.
    worked: Duration,
    _config: PhantomData<fn() -> C>,
}

/// The data that replication stores in every header.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct ReplicationMeta {
    /// The last applied entry. `None` before the first.
    pub(crate) last_log_id: Option<LogId>,
    pub(crate) membership: Membership,
    #[serde(with = "storage::Since::<8>")]
    pub(crate) history: HistoryHash,
    /// Marks an edge's state, so that a node can refuse it before the first row arrives.
    #[serde(with = "storage::Since::<10>")]
    pub(crate) is_public: bool,
}

/// The fields of a [`ReplicationMeta`] after the first, which [`next_steps`] encodes separately.
#[derive(Serialize)]
struct MetaTail<'a> {
    membership: &'a Membership,
    #[serde(with = "storage::Since::<8>")]
    history: HistoryHash,
    #[serde(with = "storage::Since::<10>")]
    is_public: bool,
}

impl ReplicationMeta {
    fn encode_tail(&self) -> Vec<u8> {
        let ReplicationMeta { membership, history, is_public, .. } = self;
        codec::encode_record(&MetaTail { membership, history: *history, is_public: *is_public })
    }

    /// Whether the node with this log may take this state. Only an edge takes public rows, and afterwards nothing else.
    pub(crate) fn suits(&self, incarnation: u128, has_public_state: bool) -> bool {
        if !self.is_public {
            return !has_public_state;
        }
        let mut members = self.membership.membership().nodes();
        members.any(|(_, member)| member.incarnation == incarnation && member.role == RaftRole::Edge)
    }

    fn has_edge(&self) -> bool {
        self.membership.membership().nodes().any(|(_, member)| member.role == RaftRole::Edge)
    }
}

impl HistoryHash {
    /// The value after the last entry that a state has applied.
    ///
    /// # Errors
    /// The replication data in the header can't be read.
    pub fn of(header: &StateHeader) -> Result<HistoryHash, StorageError> {
        Ok(replication_meta(header)?.history)
    }

    /// The replication data of a state with this hash and no members, for tests without consensus.
    #[doc(hidden)]
    pub fn to_meta(self) -> Arc<[u8]> {
        codec::encode_shared_record(&ReplicationMeta { history: self, ..ReplicationMeta::default() })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ApplyStats {
    pub entries: usize,
    /// Commands and scheduled tasks that failed because of a bug in the registry.
    pub internal: usize,
    pub took: Duration,
}

/// Called after each batch.
pub type ApplyCallback = Arc<dyn Fn(ApplyStats) + Send + Sync>;

/// The data of a snapshot. On the sender: a handle on the flushed state. On the receiver: a file beside the state file.
pub enum SnapshotHandle {
    Flushed(Arc<storage::Snapshot>),
    Staged(Box<storage::StagedSnapshot>),
}

/// openraft's snapshot: what it covers, and its data.
pub(crate) type Snapshot = openraft::Snapshot<Leader, MemberSet, SnapshotHandle>;

impl<C: TypeConfig> StateMachine<C> {
    /// # Errors
    /// The replication data in the header can't be read.
    pub fn new(
        store: Arc<Store>,
        progress: Arc<ApplyProgress>,
        on_apply: ApplyCallback,
    ) -> Result<StateMachine<C>, StorageError> {
        let head = replication_meta(store.view().header())?;
        if public::is_public_state(&store.view())? {
            progress.set_public();
        }
        Ok(StateMachine {
            store,
            progress,
            on_apply,
            head,
            release: NodeRelease::default(),
            log: None,
            worked: Duration::ZERO,
            _config: PhantomData,
        })
    }

    pub(crate) fn for_node(self, release: NodeRelease, log: Arc<Log>) -> StateMachine<C> {
        StateMachine { release, log: Some(log), ..self }
    }

    /// Stops this node before it applies anything of a feature level that it can't read.
    fn ensure_readable(&self, level: u8) -> io::Result<()> {
        let Some(reason) = self.release.unsupported_reason(level) else { return Ok(()) };
        self.progress.set_unsupported_level(&reason);
        Err(io::Error::other(reason))
    }

    /// Applies entries in one transaction, and wakes those who wait for them.
    fn apply_chunk(&mut self, chunk: Vec<EntryResponder<C>>) -> io::Result<()> {
        let began = C::now();
        // The guard borrows a clone, because `self` changes while it is held.
        let progress = self.progress.clone();
        let _guard = progress.state_lock()?;

        let (entries, responders): (Vec<RaftEntry>, Vec<Option<ApplyResponder<C>>>) =
            chunk.into_iter().unzip();
        let count = entries.len();
        let internal = if progress.is_public() {
            self.apply_public_rows(entries).map_err(stop_node)?;
            0
        } else {
            self.apply_commands(entries, responders)?
        };

        // A memtable can be frozen only between batches.
        if self.store.should_freeze() {
            self.store.freeze();
        }
        (self.on_apply)(ApplyStats { entries: count, internal, took: C::now() - began });
        Ok(())
    }

    /// Returns how many commands and scheduled tasks met a bug.
    fn apply_commands(
        &mut self,
        entries: Vec<RaftEntry>,
        responders: Vec<Option<ApplyResponder<C>>>,
    ) -> io::Result<usize> {
        let mut spans = TraceSpans::new("apply");
        for entry in &entries {
            if matches!(entry.payload, Payload::Public(_)) {
                return Err(stop_node(wrong_kind(entry.log_id)));
            }
            let Payload::Normal(StampedRequest { request, .. }) = &entry.payload else { continue };
            if let Command::LevelRaise(raise) = &request.command {
                // This check precedes the write, so that the node never stores a state that it can't read.
                self.ensure_readable(raise.to)?;
            }
            spans.add(request);
        }

        let steps = next_steps(&mut self.head, entries);

        let outcomes = self.run_rules(&steps).map_err(stop_node)?;

        // A checkpoint ends its batch, because no registrar sends one.
        if let Some(last) = steps.last().and_then(|step| step.entry.as_ref())
            && matches!(last.request.command, Command::Checkpoint)
        {
            self.progress.offer_checkpoint(&last.request.svtrid, self.store.view());
        }
        self.wake_waiters(responders, &steps, &outcomes);

        self.store.count_tasks(outcomes.iter().flatten().map(task_count).sum());
        self.count_internal_errors(&steps, &outcomes).map_err(io::Error::other)
    }

    /// If the entries cross a midnight, the state at midnight is kept for escrow.
    fn run_rules(&self, steps: &[CommittedEntry]) -> Result<Vec<Option<Outcome>>, StorageError> {
        let store = &*self.store;
        let ApplyProgress { midnight, ring, .. } = &*self.progress;
        if self.head.has_edge() && public::is_enabled(&store.view())? {
            return midnight.apply_batch_keeping_view(store, steps, |part| ring.apply_batch(store, part));
        }
        ring.clear();
        midnight.apply_batch_keeping_view(store, steps, |part| apply_batch(store, part))
    }

    /// An edge runs no rule.
    fn apply_public_rows(&mut self, entries: Vec<RaftEntry>) -> Result<(), StorageError> {
        let mut commands = Vec::with_capacity(entries.len());
        for entry in &entries {
            commands.push(match &entry.payload {
                Payload::Public(command) => Some(command.clone()),
                Payload::Blank | Payload::Membership(_) => None,
                Payload::Normal(_) => return Err(wrong_kind(entry.log_id)),
            });
        }
        let last = commands.last().and_then(Option::as_ref);
        let checkpoint = last.filter(|command| command.is_checkpoint).map(|command| command.svtrid);

        let mut steps = Vec::with_capacity(entries.len());
        for (step, command) in next_steps(&mut self.head, entries).into_iter().zip(commands) {
            let at = command.as_ref().map(|command| command.at);
            let changes = command.map(|command| Arc::unwrap_or_clone(command.changes)).unwrap_or_default();
            steps.push(PublicEntry { index: step.index, meta: step.meta, at, changes });
        }
        public::apply_batch(&self.store, &steps)?;

        let StateHeader { index, digest, .. } = *self.store.view().header();
        if let Some(svtrid) = checkpoint {
            self.progress.resolve(&svtrid, &Outcome::Done(Reply::Checkpoint { index, digest }));
        }
        self.progress.reached(index);
        Ok(())
    }

    /// Called when a public snapshot has replaced the state.
    fn become_public(&self) -> Result<(), StorageError> {
        // It would keep the old file readable.
        self.progress.midnight.release();
        if let Some(log) = &self.log {
            public_log::end_private_segment(log)?;
        }
        self.progress.set_public();
        Ok(())
    }

    /// Wakes proposers, then sessions, then readers. The three lists have one item for each entry.
    fn wake_waiters(
        &self,
        responders: Vec<Option<ApplyResponder<C>>>,
        steps: &[CommittedEntry],
        outcomes: &[Option<Outcome>],
    ) {
        // Proposers come first. A session on the leader waits both for its proposal and for its watch. If the watch
        // woke it first, it would drop the proposal, and openraft would warn that its response has no receiver.
        for (responder, outcome) in responders.into_iter().zip(outcomes) {
            if let Some(responder) = responder {
                responder.send(AppliedOutcome(outcome.clone()));
            }
        }

        for (step, outcome) in steps.iter().zip(outcomes) {
            if let (Some(entry), Some(outcome)) = (&step.entry, outcome) {
                self.progress.resolve(&entry.request.svtrid, outcome);
            }
        }

        if let Some(last) = steps.last() {
            self.progress.reached(last.index);
        }
    }

    /// A small machine has one thread for consensus. Without a pause, a node with a backlog would miss its heartbeats.
    async fn yield_after(&mut self, work: Duration) {
        self.worked += work;
        if self.worked >= TIME_SLICE {
            self.worked = Duration::ZERO;
            // A timer makes the runtime poll its sockets. A task that only wakes itself doesn't.
            C::sleep(Duration::from_micros(1)).await;
        }
    }

    /// How many commands and scheduled tasks met a bug in the registry.
    fn count_internal_errors(
        &self,
        steps: &[CommittedEntry],
        outcomes: &[Option<Outcome>],
    ) -> Result<usize, StorageError> {
        let mut count = 0;
        for (step, outcome) in steps.iter().zip(outcomes) {
            match outcome {
                Some(Outcome::Internal) => count += 1,
                // A tick succeeds even if some of its tasks fail. The journal has those.
                Some(Outcome::Done(Reply::Ticked { done: 1.., .. })) => {
                    count += scheduler::postponed_count(&self.store.view(), step.index)?;
                }
                _ => {}
            }
        }
        Ok(count)
    }
}

/// Adds what openraft must know about a snapshot.
pub(crate) fn describe(snapshot: storage::Snapshot) -> io::Result<Snapshot> {
    let stored = replication_meta(snapshot.header()).map_err(io::Error::other)?;
    Ok(Snapshot {
        meta: Meta { last_log_id: stored.last_log_id, last_membership: stored.membership },
        snapshot: SnapshotHandle::Flushed(Arc::new(snapshot)),
    })
}

fn stop_node(error: StorageError) -> io::Error {
    tracing::error!(%error, "the state can't be written; this node stops");
    io::Error::other(error)
}

fn wrong_kind(id: LogId) -> StorageError {
    StorageError::Misuse(format!("only one of entry {} and the state is an edge's", id.index))
}

/// How many scheduled tasks an entry has run.
fn task_count(outcome: &Outcome) -> usize {
    match outcome {
        Outcome::Done(Reply::Ticked { done, .. }) => *done as usize,
        _ => 0,
    }
}

/// A registrar's command writes a few rows. One entry of the scheduler, an import or a bulk job writes thousands, and a
/// thousand of those in one transaction would not fit a small machine.
fn may_write_much(entry: &RaftEntry) -> bool {
    match &entry.payload {
        Payload::Normal(stamped) => stamped.request.by.registrar().is_none(),
        // The digest after a checkpoint is that of the batch.
        Payload::Public(command) => command.is_checkpoint || command.changes.byte_len() > PUBLIC_BYTES_MAX,
        Payload::Blank | Payload::Membership(_) => false,
    }
}

/// Waits while the memtables are full. That slows down a node whose memory is smaller than the leader's. A node that is
/// stopping must not wait for its disk.
async fn wait_for_flush<C: TypeConfig>(store: &Store, progress: &ApplyProgress) {
    while store.pressure() == WritePressure::Full && !progress.is_stopping() {
        C::sleep(Duration::from_millis(1)).await;
    }
}

/// Turns the entries that follow `head` into what the registry applies, and moves `head` to the last one.
pub(crate) fn next_steps(head: &mut ReplicationMeta, entries: Vec<RaftEntry>) -> Vec<CommittedEntry> {
    // The membership is encoded only when it changes. That is rare, and it is larger than most commands.
    let mut tail = head.encode_tail();
    let mut steps = Vec::with_capacity(entries.len());

    for RaftEntry { log_id, payload } in entries {
        head.last_log_id = Some(log_id);
        let command = match payload {
            Payload::Blank | Payload::Public(_) => None,
            Payload::Normal(command) => Some(command),
            Payload::Membership(members) => {
                head.membership = Membership::new(Some(log_id), members);
                tail = head.encode_tail();
                None
            }
        };

        let had_hash = !head.history.is_none();
        head.history = head.history.after(log_id.index, command.as_ref());
        if had_hash && let Some(encoded_hash) = tail.last_chunk_mut() {
            *encoded_hash = head.history.0;
        } else if !head.history.is_none() {
            tail = head.encode_tail();
        }

        let meta = codec::encode_shared_pair(&head.last_log_id, &tail);
        steps.push(CommittedEntry { index: log_id.index, meta, entry: command });
    }

    debug_assert!(steps.last().is_none_or(|last| *last.meta == *codec::encode_record(&*head)));
    steps
}

/// Rebuilds the remembered outcomes from the journal. They exist only in memory, so this runs at every start. The same
/// goes for the list of defects.
///
/// # Errors
/// An error of the state.
pub fn rebuild_outcomes(store: &Store) -> Result<(), StorageError> {
    let count = journal::rebuild(store)?;
    tracing::debug!(count, "outcomes rebuilt from the journal");
    defect::recall(&store.view())
}

pub(crate) fn replication_meta(header: &StateHeader) -> Result<ReplicationMeta, StorageError> {
    // A new state has applied nothing yet.
    if header.meta.is_empty() {
        return Ok(ReplicationMeta::default());
    }
    codec::decode_record(&header.meta)
}

impl<C: TypeConfig> RaftStateMachine<C> for StateMachine<C> {
    type SnapshotData = SnapshotHandle;
    type SnapshotBuilder = SnapshotBuilder<C>;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, Membership)> {
        Ok((self.head.last_log_id, self.head.membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<C>>> + Unpin + OptionalSend,
    {
        let mut chunk = Vec::new();
        while let Some(item) = entries.next().await {
            let (entry, responder) = item?;
            let ends_chunk = may_write_much(&entry);
            let may_be_large = long_work::may_be_large(&entry);
            if may_be_large && !chunk.is_empty() {
                // A chunk is answered at its end, and registrars should not wait for an import's next batch.
                self.apply_chunk(std::mem::take(&mut chunk))?;
            }
            chunk.push((entry, responder));

            if ends_chunk || chunk.len() == BATCH_MAX {
                let began = C::now();
                long_work::run(may_be_large, || self.apply_chunk(std::mem::take(&mut chunk)))?;
                self.yield_after(C::now() - began).await;
                wait_for_flush::<C>(&self.store, &self.progress).await;
            }
        }

        if !chunk.is_empty() {
            self.apply_chunk(chunk)?;
            wait_for_flush::<C>(&self.store, &self.progress).await;
        }
        Ok(())
    }

    async fn try_create_snapshot_builder(&mut self, _force: bool) -> Option<SnapshotBuilder<C>> {
        let machine = StateMachine {
            store: self.store.clone(),
            progress: self.progress.clone(),
            on_apply: self.on_apply.clone(),
            head: self.head.clone(),
            release: self.release.clone(),
            log: None,
            worked: Duration::ZERO,
            _config: PhantomData,
        };
        Some(SnapshotBuilder { machine })
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder<C> {
        self.try_create_snapshot_builder(true).await.expect("a forced builder is always made")
    }

    /// Replaces the state durably before it returns. Existing readers keep the old state.
    async fn install_snapshot(&mut self, _meta: &Meta, snapshot: SnapshotHandle) -> io::Result<()> {
        let progress = self.progress.clone();
        let _guard = progress.state_lock()?;
        progress.ring.clear();
        install(&self.store, snapshot).map_err(io::Error::other)?;
        if public::is_public_state(&self.store.view()).map_err(io::Error::other)? {
            self.become_public().map_err(io::Error::other)?;
        }

        // The entry that raised the feature level may be inside the snapshot, where apply never sees it.
        let level = feature_level::current(&self.store.view()).map_err(io::Error::other)?;
        self.ensure_readable(level)?;
        rebuild_outcomes(&self.store).map_err(io::Error::other)?;

        let header = self.store.view().header().clone();
        self.head = replication_meta(&header).map_err(io::Error::other)?;
        self.progress.reached(header.index);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        let snapshot = describe(self.store.snapshot())?;
        if snapshot.meta.last_log_id.is_none() {
            // Nothing has been flushed yet.
            return Ok(None);
        }
        Ok(Some(snapshot))
    }
}

/// Replaces the state with a snapshot. One that was not received is read from its source.
fn install(store: &Store, snapshot: SnapshotHandle) -> Result<(), SnapshotError> {
    match snapshot {
        SnapshotHandle::Staged(staged) => store.install(*staged),
        SnapshotHandle::Flushed(source) => {
            let mut all = Vec::new();
            source.write(&mut all)?;
            store.import(&mut all.as_slice(), source.header())
        }
    }
}

/// Waits until the flush thread has written everything that is applied now to the state file.
///
/// # Errors
/// Consensus has stopped on this node.
pub(crate) async fn wait_until_flushed<C: TypeConfig>(
    store: &Store,
    progress: &ApplyProgress,
) -> io::Result<()> {
    let target = store.view().header().clone();
    // A state without entries has index 0, and so does the first entry: only `meta` distinguishes them.
    let covers = |flushed: &StateHeader| flushed.index > target.index || flushed.meta == target.meta;

    while !covers(&store.flushed_header()) {
        // The freeze is repeated, because it does nothing while an earlier memtable is still flushing.
        if let Some(_guard) = progress.try_state_lock()? {
            store.freeze();
        }
        C::sleep(Duration::from_millis(2)).await;
    }
    Ok(())
}

/// Builds snapshots that cover everything applied at the time of the request, because openraft then purges the log up
/// to there.
pub struct SnapshotBuilder<C> {
    machine: StateMachine<C>,
}

impl<C: TypeConfig> RaftSnapshotBuilder<C> for SnapshotBuilder<C> {
    type SnapshotData = SnapshotHandle;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        wait_until_flushed::<C>(&self.machine.store, &self.machine.progress).await?;
        describe(self.machine.store.snapshot())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::type_config::LiveConfig;
    use registry::{Actor, Request, SvTrid, Timestamp};

    #[tokio::test(flavor = "multi_thread", worker_threads = 1)]
    async fn other_tasks_run_while_one_entry_of_staff_is_applied() {
        let wait_for_task: ApplyCallback = Arc::new(|_| {
            let (sender, receiver) = std::sync::mpsc::channel();
            tokio::spawn(async move { sender.send(()) });
            receiver.recv_timeout(test_support::TIMEOUT).expect("another task runs");
        });
        let store = Arc::new(Store::memory(registry::engine::tables::ALL));
        let mut machine = StateMachine::<LiveConfig>::new(store, Arc::default(), wait_for_task).unwrap();

        let request = Request {
            svtrid: SvTrid { node: 1, boot: 1, seq: 1 },
            issued: Timestamp(0),
            by: Actor::operator("test"),
            command: Command::Checkpoint,
            credential: None,
        };
        let entry = RaftEntry {
            log_id: LogId::new(Leader { term: 1, node_id: 1 }, 1),
            payload: Payload::Normal(StampedRequest { at: Timestamp(0), request: request.into() }),
        };

        // The test itself doesn't run on the runtime's one thread.
        let entries = futures_util::stream::iter([Ok((entry, None))]);
        tokio::spawn(async move { machine.apply(entries).await }).await.unwrap().unwrap();
    }

    #[tokio::test]
    async fn other_tasks_run_while_a_backlog_is_applied() {
        let store = Arc::new(Store::memory(registry::engine::tables::ALL));
        let slow_batch: ApplyCallback = Arc::new(|_| std::thread::sleep(TIME_SLICE));
        let mut machine = StateMachine::<LiveConfig>::new(store.clone(), Arc::default(), slow_batch).unwrap();
        let last = 8 * BATCH_MAX as u64;
        let backlog = (1..=last).map(|index| {
            let log_id = LogId::new(Leader { term: 1, node_id: 1 }, index);
            Ok((RaftEntry { log_id, payload: Payload::Blank }, None))
        });

        let observer = tokio::spawn(async move { store.view().header().index });
        machine.apply(futures_util::stream::iter(backlog)).await.unwrap();
        assert!((1..last).contains(&observer.await.unwrap()));
    }
}
