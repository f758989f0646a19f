//! Lets others wait for apply: readers for an index, and sessions for the outcome of their command.
//!
//! It uses ordered maps and wakes in order of arrival, so that a simulation can be repeated exactly.

use super::{
    checkpoint_times::{CheckpointStep, CheckpointTimes},
    midnight_view::MidnightView,
    public_ring::PublicRing,
};
use futures_util::future::{Fuse, FutureExt};
use parking_lot::{Mutex, MutexGuard};
use registry::{Outcome, Reply, SvTrid};
use std::{
    collections::BTreeMap,
    fmt, io,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
};
use storage::View;
use tokio::sync::oneshot;

#[derive(Debug, Default)]
pub struct ApplyProgress {
    /// The same value as in `waiting`. Reading it needs no lock.
    applied: AtomicU64,
    waiting: Mutex<Waiting>,
    /// Locked while the state is changed or frozen.
    state_lock: Mutex<StateAccess>,
    /// Consensus is stopping on this node: it gets no more requests, and apply waits for nothing.
    stopping: AtomicBool,
    /// The cluster uses a feature level that this node can't read. Says so.
    unsupported_level: OnceLock<String>,
    pub(crate) midnight: MidnightView,
    pub(crate) checkpoint_times: CheckpointTimes,
    checkpoint_views: CheckpointViews,
    pub(crate) ring: PublicRing,
    /// The state has only public rows. It never turns back.
    is_public: AtomicBool,
    /// Those rows were found to be wrong.
    is_wrong: AtomicBool,
}

/// Who waits for the state after a checkpoint.
#[derive(Default)]
struct CheckpointViews(Mutex<BTreeMap<SvTrid, oneshot::Sender<View>>>);

impl fmt::Debug for CheckpointViews {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CheckpointViews")
    }
}

/// Whether the state may still be changed or frozen.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum StateAccess {
    #[default]
    Open,
    /// Consensus has stopped on this node.
    Closed,
}

fn ensure_open(guard: MutexGuard<'_, StateAccess>) -> io::Result<MutexGuard<'_, StateAccess>> {
    match *guard {
        StateAccess::Open => Ok(guard),
        StateAccess::Closed => Err(io::Error::other("consensus has stopped on this node")),
    }
}

/// Orders readers by the index that they wait for, then by arrival.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ReaderKey {
    index: u64,
    arrival: u64,
}

#[derive(Debug, Default)]
struct Waiting {
    applied: u64,
    /// How many readers have had to wait so far.
    arrivals: u64,
    readers: BTreeMap<ReaderKey, oneshot::Sender<()>>,
    outcomes: BTreeMap<SvTrid, oneshot::Sender<Outcome>>,
    /// Digests recorded at the newest checkpoints, by index.
    checkpoints: BTreeMap<u64, u128>,
}

const CHECKPOINTS_MAX: usize = 64;

impl ApplyProgress {
    /// Starts at the state's current index.
    pub fn new(applied: u64) -> ApplyProgress {
        let waiting = Mutex::new(Waiting { applied, ..Waiting::default() });
        ApplyProgress { applied: AtomicU64::new(applied), waiting, ..ApplyProgress::default() }
    }

    pub(crate) fn with_ring(self, bytes_max: usize) -> ApplyProgress {
        ApplyProgress { ring: PublicRing::new(bytes_max), ..self }
    }

    pub(crate) fn is_public(&self) -> bool {
        self.is_public.load(Ordering::Acquire)
    }

    /// Called when a public state is opened or installed.
    pub(crate) fn set_public(&self) {
        self.is_wrong.store(false, Ordering::Release);
        self.is_public.store(true, Ordering::Release);
    }

    /// Makes an edge refuse entries until a snapshot has replaced its public rows. It serves meanwhile.
    pub(crate) fn request_snapshot(&self) {
        tracing::error!("this edge's rows are wrong; it gets new ones from the leader");
        self.is_wrong.store(true, Ordering::Release);
    }

    /// Whether changes of public rows may be applied to this state.
    pub(crate) fn accepts_public_entries(&self) -> bool {
        self.is_public() && !self.is_wrong.load(Ordering::Acquire)
    }

    pub(crate) fn begin_stop(&self) {
        self.stopping.store(true, Ordering::Relaxed);
    }

    pub(crate) fn is_stopping(&self) -> bool {
        self.stopping.load(Ordering::Relaxed)
    }

    pub(crate) fn set_unsupported_level(&self, reason: &str) {
        self.unsupported_level.get_or_init(|| reason.to_owned());
    }

    pub(crate) fn unsupported_level(&self) -> Option<String> {
        self.unsupported_level.get().cloned()
    }

    /// Reserves the right to change or freeze the state. Only one caller can have it.
    ///
    /// # Errors
    /// Consensus has stopped on this node.
    pub(crate) fn state_lock(&self) -> io::Result<MutexGuard<'_, StateAccess>> {
        ensure_open(self.state_lock.lock())
    }

    /// The same, but `None` during an apply. Waiting for a long one would hold up the heartbeats.
    pub(crate) fn try_state_lock(&self) -> io::Result<Option<MutexGuard<'_, StateAccess>>> {
        self.state_lock.try_lock().map(ensure_open).transpose()
    }

    /// Prevents all further changes to the state. Waits for a change in progress.
    pub(crate) fn close(&self) {
        *self.state_lock.lock() = StateAccess::Closed;
    }

    pub fn applied(&self) -> u64 {
        self.applied.load(Ordering::Acquire)
    }

    /// Records that everything up to `index` is applied, and wakes the readers that wait for no more than that.
    pub(crate) fn reached(&self, index: u64) {
        let mut waiting = self.waiting.lock();
        waiting.applied = waiting.applied.max(index);
        self.applied.store(waiting.applied, Ordering::Release);

        let first_later = ReaderKey { index: index + 1, arrival: 0 };
        let later_readers = waiting.readers.split_off(&first_later);
        let due_readers = std::mem::replace(&mut waiting.readers, later_readers);
        drop(waiting);

        for sender in due_readers.into_values() {
            // the receiver may have stopped waiting
            let _ = sender.send(());
        }
    }

    /// Hands the outcome of an applied command to its watcher, if it has one here. Keeps the digest of a checkpoint.
    pub(crate) fn resolve(&self, svtrid: &SvTrid, outcome: &Outcome) {
        let mut waiting = self.waiting.lock();
        let watcher = waiting.outcomes.remove(svtrid);
        if let Outcome::Done(Reply::Checkpoint { index, digest }) = outcome {
            self.checkpoint_times.record(*svtrid, CheckpointStep::Applied);
            waiting.checkpoints.insert(*index, *digest);
            if waiting.checkpoints.len() > CHECKPOINTS_MAX {
                waiting.checkpoints.pop_first();
            }
        }
        drop(waiting);

        if let Some(sender) = watcher {
            drop(sender.send(outcome.clone()));
        }
    }

    /// Asks for the state right after a checkpoint. Call it before that is submitted.
    pub(crate) fn watch_checkpoint(&self, svtrid: SvTrid) -> oneshot::Receiver<View> {
        let (sender, view) = oneshot::channel();
        let mut watchers = self.checkpoint_views.0.lock();
        watchers.retain(|_, sender| !sender.is_closed());
        watchers.insert(svtrid, sender);
        view
    }

    /// Hands the state after a checkpoint to its watcher, if it has one here.
    pub(crate) fn offer_checkpoint(&self, svtrid: &SvTrid, view: View) {
        if let Some(sender) = self.checkpoint_views.0.lock().remove(svtrid) {
            drop(sender.send(view));
        }
    }

    /// The digest that was recorded at a checkpoint.
    pub(crate) fn checkpoint_digest(&self, index: u64) -> Option<u128> {
        self.waiting.lock().checkpoints.get(&index).copied()
    }

    /// Resolves when everything up to `index` is applied here.
    ///
    /// A stop of the node does not end the wait: the caller must set a timeout, or drop the future. The error is that
    /// of the channel and does not occur, because a sender stays until it is used or its reader has left.
    pub(crate) async fn wait(&self, index: u64) -> Result<(), oneshot::error::RecvError> {
        if self.applied() >= index {
            return Ok(());
        }
        let (reached, _guard) = {
            let mut waiting = self.waiting.lock();
            if waiting.applied >= index {
                return Ok(());
            }
            let (sender, reached) = oneshot::channel();
            waiting.arrivals += 1;
            let key = ReaderKey { index, arrival: waiting.arrivals };
            waiting.readers.insert(key, sender);
            (reached, WaitGuard { progress: self, key })
        };
        reached.await
    }

    /// How many commands from this node are in progress.
    pub(crate) fn watched_count(&self) -> usize {
        self.waiting.lock().outcomes.len()
    }

    /// Waits for the outcome of a command from this node.
    pub(crate) fn watch(self: &Arc<Self>, svtrid: SvTrid) -> OutcomeWatch {
        let (sender, outcome) = oneshot::channel();
        self.waiting.lock().outcomes.insert(svtrid, sender);
        OutcomeWatch { progress: self.clone(), svtrid, outcome: outcome.fuse() }
    }
}

/// Removes a waiting reader when dropped.
struct WaitGuard<'a> {
    progress: &'a ApplyProgress,
    key: ReaderKey,
}

impl Drop for WaitGuard<'_> {
    fn drop(&mut self) {
        self.progress.waiting.lock().readers.remove(&self.key);
    }
}

/// Waits for a command's outcome until it is dropped.
pub(crate) struct OutcomeWatch {
    progress: Arc<ApplyProgress>,
    svtrid: SvTrid,
    /// Ends without an outcome if somebody else starts to wait for the same command.
    pub(crate) outcome: Fuse<oneshot::Receiver<Outcome>>,
}

impl Drop for OutcomeWatch {
    fn drop(&mut self) {
        self.progress.waiting.lock().outcomes.remove(&self.svtrid);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_support::Deadline;

    #[tokio::test]
    async fn wakes_those_whose_index_is_reached() {
        let progress = Arc::new(ApplyProgress::new(3));
        progress.wait(3).await.unwrap();
        let late = progress.clone();
        let waiter = tokio::spawn(async move { late.wait(5).await });
        let deadline = Deadline::start();
        while progress.waiting.lock().readers.is_empty() {
            deadline.check("the task waits for its index");
            tokio::task::yield_now().await;
        }
        progress.reached(4);
        assert_eq!(progress.waiting.lock().readers.len(), 1);
        let given_up = tokio::time::timeout(std::time::Duration::from_millis(1), progress.wait(9)).await;
        assert!(given_up.is_err());
        assert_eq!(progress.waiting.lock().readers.len(), 1, "who does not wait any more is forgotten");
        progress.reached(6);
        waiter.await.unwrap().unwrap();
        assert_eq!(progress.applied(), 6);
    }

    #[tokio::test]
    async fn reports_an_outcome_once_and_forgets_dropped_watchers() {
        let progress = Arc::new(ApplyProgress::new(0));
        let id = SvTrid { node: 1, boot: 2, seq: 3 };
        let mut watched = progress.watch(id);
        progress.resolve(&id, &Outcome::Done(Reply::Ok));
        assert_eq!((&mut watched.outcome).await.unwrap(), Outcome::Done(Reply::Ok));
        drop(progress.watch(id));
        assert!(progress.waiting.lock().outcomes.is_empty());
    }

    #[tokio::test]
    async fn a_replaced_watcher_stays_silent() {
        let progress = Arc::new(ApplyProgress::new(0));
        let id = SvTrid { node: 1, boot: 2, seq: 3 };
        let mut first = progress.watch(id);
        let mut second = progress.watch(id);
        assert!((&mut first.outcome).await.is_err());
        assert!((&mut first.outcome).now_or_never().is_none());
        progress.resolve(&id, &Outcome::Done(Reply::Ok));
        assert!((&mut second.outcome).await.is_ok());
    }
}
