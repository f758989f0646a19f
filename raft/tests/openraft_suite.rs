//! Runs openraft's own tests with our log and state machine.

use openraft::{
    StorageError,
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
