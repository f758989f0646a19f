//! openraft's state machine: applies batches of committed entries as transactions of the registry.
//!
//! Apply doesn't wait for the disk. Memtables are frozen between batches and flushed in the background (`flusher.rs`).
//! A snapshot is a handle on the flushed state; `snapshot_transfer.rs` transfers it.

use super::progress::ApplyProgress;
use crate::{
    node_version::NodeRelease,
    type_config::{
        AppliedOutcome, Leader, LogId, MemberSet, Membership, Meta, Payload, RaftEntry, TypeConfig,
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
    engine::{apply::CommittedEntry, defect, feature_level, journal, scheduler, trace_spans::TraceSpans},
};
use std::{io, marker::PhantomData, sync::Arc, time::Duration};
use storage::{Read, SnapshotError, StorageError, Store, WritePressure, codec};

/// The most entries in one transaction, so that no transaction takes too long.
const BATCH_MAX: usize = 1024;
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
    /// How much of the [`TIME_SLICE`] is used.
    worked: Duration,
    _config: PhantomData<fn() -> C>,
}

/// The data that replication stores in every header.
pub(crate) type ReplicationMeta = (Option<LogId>, Membership);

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
        Ok(StateMachine {
            store,
            progress,
            on_apply,
            head,
            release: NodeRelease::default(),
            worked: Duration::ZERO,
            _config: PhantomData,
        })
    }

    pub(crate) fn with_release(self, release: NodeRelease) -> StateMachine<C> {
        StateMachine { release, ..self }
    }

    /// Stops this node before it applies anything of a feature level that it can't read.
    fn ensure_readable(&self, level: u8) -> io::Result<()> {
        let Some(reason) = self.release.unsupported_reason(level) else { return Ok(()) };
        self.progress.set_unsupported_level(&reason);
        Err(io::Error::other(reason))
    }

    fn apply_chunk(&mut self, chunk: Vec<EntryResponder<C>>) -> io::Result<()> {
        let began = C::now();
        let progress = self.progress.clone();
        let _guard = progress.state_lock()?;

        let (entries, responders): (Vec<RaftEntry>, Vec<Option<ApplyResponder<C>>>) =
            chunk.into_iter().unzip();
        let mut traced = TraceSpans::new("apply");
        for entry in &entries {
            let Payload::Normal(StampedRequest { request, .. }) = &entry.payload else { continue };
            if let Command::LevelRaise(raise) = &request.command {
                // This check precedes the write, so that the node never stores a state that it can't read.
                self.ensure_readable(raise.to)?;
            }
            traced.add(request);
        }
        let steps = next_steps(&mut self.head, entries);

        let outcomes = progress.midnight.apply(&self.store, &steps).map_err(|error| {
            tracing::error!(%error, "the state can't be written; this node stops");
            io::Error::other(error)
        })?;

        // answer the proposer first: who gets the outcome elsewhere stops waiting for consensus
        for (responder, outcome) in responders.into_iter().zip(&outcomes) {
            if let Some(responder) = responder {
                responder.send(AppliedOutcome(outcome.clone()));
            }
        }
        for (step, outcome) in steps.iter().zip(&outcomes) {
            if let (Some(entry), Some(outcome)) = (&step.entry, outcome) {
                self.progress.resolve(&entry.request.svtrid, outcome);
            }
        }
        if let Some(last) = steps.last() {
            self.progress.reached(last.index);
        }

        self.store.count_tasks(outcomes.iter().flatten().map(task_count).sum());
        if self.store.should_freeze() {
            self.store.freeze();
        }

        let internal = self.count_internal_errors(&steps, &outcomes).map_err(io::Error::other)?;
        (self.on_apply)(ApplyStats { entries: steps.len(), internal, took: C::now() - began });
        Ok(())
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
        let defects = |(step, outcome): (&CommittedEntry, &Option<Outcome>)| match outcome {
            Some(Outcome::Internal) => Ok(1),
            Some(Outcome::Done(Reply::Ticked { done: 1.., .. })) => {
                scheduler::postponed_count(&self.store.view(), step.index)
            }
            _ => Ok(0),
        };
        steps.iter().zip(outcomes).map(defects).sum()
    }

    fn snapshot(&self) -> io::Result<Snapshot> {
        let snapshot = self.store.snapshot();
        let (last_log_id, last_membership) = replication_meta(snapshot.header()).map_err(io::Error::other)?;
        Ok(Snapshot {
            meta: Meta { last_log_id, last_membership },
            snapshot: SnapshotHandle::Flushed(Arc::new(snapshot)),
        })
    }
}

fn task_count(outcome: &Outcome) -> usize {
    if let Outcome::Done(Reply::Ticked { done, .. }) = outcome { *done as usize } else { 0 }
}

/// A registrar's command writes a few rows. One entry of the scheduler, an import or a bulk job writes thousands, and a
/// thousand of those in one transaction would not fit a small machine.
fn may_write_much(entry: &RaftEntry) -> bool {
    matches!(&entry.payload, Payload::Normal(entry) if entry.request.by.registrar().is_none())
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
    // It rarely changes, and is larger than most commands.
    let mut membership = codec::encode_record(&head.1);
    let mut steps = Vec::with_capacity(entries.len());
    for entry in entries {
        let id = entry.log_id;
        head.0 = Some(id);
        let command = match entry.payload {
            Payload::Blank => None,
            Payload::Normal(entry) => Some(entry),
            Payload::Membership(members) => {
                head.1 = Membership::new(Some(id), members);
                membership = codec::encode_record(&head.1);
                None
            }
        };
        let meta = codec::encode_shared_pair(&head.0, &membership);
        steps.push(CommittedEntry { index: id.index, meta, entry: command });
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

pub(crate) fn replication_meta(header: &storage::StateHeader) -> Result<ReplicationMeta, StorageError> {
    if header.meta.is_empty() { Ok(ReplicationMeta::default()) } else { codec::decode_record(&header.meta) }
}

impl<C: TypeConfig> RaftStateMachine<C> for StateMachine<C> {
    type SnapshotData = SnapshotHandle;
    type SnapshotBuilder = SnapshotBuilder<C>;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, Membership)> {
        Ok(self.head.clone())
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<C>>> + Unpin + OptionalSend,
    {
        let mut chunk = Vec::new();
        while let Some(item) = entries.next().await {
            let item = item?;
            let ends_chunk = may_write_much(&item.0);
            chunk.push(item);
            if ends_chunk || chunk.len() == BATCH_MAX {
                let began = C::now();
                self.apply_chunk(std::mem::take(&mut chunk))?;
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
        Some(SnapshotBuilder(StateMachine {
            store: self.store.clone(),
            progress: self.progress.clone(),
            on_apply: self.on_apply.clone(),
            head: self.head.clone(),
            release: self.release.clone(),
            worked: Duration::ZERO,
            _config: PhantomData,
        }))
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder<C> {
        self.try_create_snapshot_builder(true).await.expect("a forced builder is always made")
    }

    /// Replaces the state durably before it returns. Existing readers keep the old state.
    async fn install_snapshot(&mut self, _meta: &Meta, snapshot: SnapshotHandle) -> io::Result<()> {
        let progress = self.progress.clone();
        let _guard = progress.state_lock()?;
        install(&self.store, snapshot).map_err(io::Error::other)?;
        self.ensure_readable(feature_level::current(&self.store.view()).map_err(io::Error::other)?)?;
        rebuild_outcomes(&self.store).map_err(io::Error::other)?;
        let header = self.store.view().header().clone();
        self.head = replication_meta(&header).map_err(io::Error::other)?;
        self.progress.reached(header.index);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        let snapshot = self.snapshot()?;
        Ok(snapshot.meta.last_log_id.is_some().then_some(snapshot))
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
    // a state without entries has index 0, and so does the first entry: only `meta` distinguishes them
    let covers = |flushed: &storage::StateHeader| flushed.index > target.index || flushed.meta == target.meta;
    while !covers(&store.flushed_header()) {
        {
            let _guard = progress.state_lock()?;
            store.freeze();
        }
        C::sleep(Duration::from_millis(2)).await;
    }
    Ok(())
}

/// Builds snapshots that cover everything applied at the time of the request, because openraft then purges the log up
/// to there.
pub struct SnapshotBuilder<C>(StateMachine<C>);

impl<C: TypeConfig> RaftSnapshotBuilder<C> for SnapshotBuilder<C> {
    type SnapshotData = SnapshotHandle;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        wait_until_flushed::<C>(&self.0.store, &self.0.progress).await?;
        self.0.snapshot()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::type_config::LiveConfig;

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
