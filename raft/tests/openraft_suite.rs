//! Runs openraft's own tests with our log and state machine.

use futures_util::FutureExt;
use openraft::{
    RaftLogReader, StorageError,
    impls::Vote,
    storage::RaftLogStorage,
    testing::log::{StoreBuilder, Suite},
};
use raft::{ApplyProgress, LiveConfig, LogStore, StateMachine};
use registry::engine::tables;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::Duration,
};
use storage::{Log, LogWriter, SimDisk, Store};

struct Builder;

/// What log and state need to run: the log's writer and a flush. The flush ignores the log, because these tests apply
/// entries that they never appended.
struct Background {
    _writer: LogWriter,
    stop: Arc<AtomicBool>,
}

impl Drop for Background {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Release);
    }
}

impl StoreBuilder<LiveConfig, LogStore<LiveConfig>, StateMachine<LiveConfig>, Background> for Builder {
    async fn build(
        &self,
    ) -> Result<(Background, LogStore<LiveConfig>, StateMachine<LiveConfig>), StorageError<LiveConfig>> {
        let log = Arc::new(Log::open(Arc::new(SimDisk::new())).expect("an empty disk has room for a log"));
        let writer = log.spawn_writer().expect("a thread");
        let store = Arc::new(Store::memory(tables::ALL));
        let stop = Arc::new(AtomicBool::new(false));
        let flushed = store.clone();
        let halt = stop.clone();
        thread::spawn(move || {
            while !halt.load(Ordering::Acquire) {
                flushed.flush(Some(u64::MAX)).expect("memory takes every row");
                thread::sleep(Duration::from_millis(1));
            }
        });
        let machine = StateMachine::new(store, Arc::new(ApplyProgress::default()), Arc::new(|_| {}));
        let machine = machine.expect("an empty header reads");
        Ok((Background { _writer: writer, stop }, LogStore::new(log), machine))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_storage_suite_of_openraft_passes() {
    Suite::<LiveConfig, LogStore<LiveConfig>, StateMachine<LiveConfig>, Builder, Background>::test_all(
        Builder,
    )
    .await
    .unwrap();
}

/// The suite never loses power, so it can't tell which writes wait for their sync.
#[tokio::test]
async fn a_vote_waits_for_its_sync_unless_only_its_victory_is_new() {
    let disk = SimDisk::new();
    let open = || Arc::new(Log::open(Arc::new(disk.clone())).unwrap());
    let log = open();
    let mut store = LogStore::<LiveConfig>::new(log.clone());

    for vote in [Vote::new(4, 2), Vote::new_committed(4, 3), Vote::new(5, 2)] {
        assert!(store.save_vote(&vote).now_or_never().is_none(), "{vote}");
        assert!(log.write_step());
    }
    store.save_vote(&Vote::new_committed(5, 2)).now_or_never().unwrap().unwrap();

    disk.crash();
    let stored = LogStore::<LiveConfig>::new(open()).read_vote().await.unwrap();
    assert_eq!(stored, Some(Vote::new(5, 2)));
}
