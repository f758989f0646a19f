//! Work that blocks a thread, as a part of the fair share of whoever asked for it.
//!
//! Such work can't yield, so it must not hold one of the scheduler's turns. Instead, each key of the scheduler has a few
//! threads of its own, and its further work waits for them. So one registrar never keeps all cores busy, and nobody waits
//! behind another's long work. The time also counts against the key's next turns.
//!
//! The key is that of the surrounding [`SchedulerHandle::run`](crate::SchedulerHandle::run). Outside of one, as in a
//! request of staff or in a new task, nothing is limited or counted.

use std::{
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    task::{Context, Poll, Wake, Waker},
    time::Instant,
};
use tokio::{
    runtime::Handle,
    sync::{Notify, OwnedSemaphorePermit, Semaphore},
    task::{JoinError, spawn_blocking},
};

/// The most that one turn is charged for blocking work. Otherwise an export would stall its registrar's EPP sessions for
/// as long as it took.
const CHARGE_MAX_NS: u64 = 100_000_000;

tokio::task_local! {
    static CURRENT: Option<Scope>;
}

/// Whose code is running, and where.
#[derive(Clone)]
struct Scope {
    share: Arc<ThreadShare>,
    /// It runs on one of the share's threads, and not in a turn.
    may_block: bool,
}

fn current() -> Option<Scope> {
    CURRENT.try_with(Option::clone).ok().flatten()
}

/// The threads of one key.
#[derive(Debug)]
pub(crate) struct ThreadShare {
    threads: Arc<Semaphore>,
    /// What no turn was charged for yet.
    used_ns: AtomicU64,
}

impl ThreadShare {
    pub(crate) fn new(threads: usize) -> ThreadShare {
        ThreadShare { threads: Arc::new(Semaphore::new(threads)), used_ns: AtomicU64::new(0) }
    }

    /// Makes this the current share during a turn.
    pub(crate) fn enter<T>(self: Arc<Self>, poll: impl FnOnce() -> T) -> T {
        CURRENT.sync_scope(Some(Scope { share: self, may_block: false }), poll)
    }

    /// The time of the work that has ended since the last call.
    pub(crate) fn take_used_ns(&self) -> u64 {
        self.used_ns.swap(0, Ordering::Relaxed).min(CHARGE_MAX_NS)
    }

    async fn acquire(self: Arc<Self>) -> ThreadPermit {
        // The semaphore is never closed.
        let permit = Arc::clone(&self.threads).acquire_owned().await.ok();
        ThreadPermit { share: self, started: Instant::now(), _permit: permit }
    }
}

/// Work in progress. Dropping it frees the thread, and records the time.
struct ThreadPermit {
    share: Arc<ThreadShare>,
    started: Instant,
    _permit: Option<OwnedSemaphorePermit>,
}

impl Drop for ThreadPermit {
    fn drop(&mut self) {
        let nanos = u64::try_from(self.started.elapsed().as_nanos()).unwrap_or(CHARGE_MAX_NS);
        self.share.used_ns.fetch_add(nanos, Ordering::Relaxed);
    }
}

/// Runs work on a thread where it may block. Once it has begun, it goes on even if the caller stops waiting.
///
/// # Errors
/// The work panicked, or the runtime is shutting down.
pub async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, JoinError> {
    // Boxed, so that the runtime's task code is compiled once for each result type, not for each caller.
    run(Box::new(work)).await
}

async fn run<T: Send + 'static>(work: Box<dyn FnOnce() -> T + Send>) -> Result<T, JoinError> {
    let work: Box<dyn FnOnce() -> T + Send> = match current() {
        None => work,
        // Waiting for a second thread could be waiting for this one.
        Some(Scope { may_block: true, .. }) => return Ok(work()),
        Some(Scope { share, .. }) => {
            let permit = Arc::clone(&share).acquire().await;
            Box::new(move || {
                let _permit = permit;
                CURRENT.sync_scope(Some(Scope { share, may_block: true }), work)
            })
        }
    };
    spawn_blocking(work).await
}

/// Runs each poll of a future as [`blocking`] work, so all of it is counted, however long it computes. The future holds no
/// thread while it waits.
///
/// # Errors
/// As [`blocking`].
pub async fn poll_blocking<T: Send + 'static>(
    mut work: Pin<Box<dyn Future<Output = T> + Send>>,
) -> Result<T, JoinError> {
    let wakeup = Arc::new(Wakeup(Notify::new()));
    loop {
        let waker = Waker::from(Arc::clone(&wakeup));
        let poll = move || {
            let polled = work.as_mut().poll(&mut Context::from_waker(&waker));
            (work, polled)
        };
        match blocking(poll).await? {
            (_, Poll::Ready(output)) => return Ok(output),
            (unfinished, Poll::Pending) => work = unfinished,
        }
        wakeup.0.notified().await;
    }
}

/// It also remembers a wake-up that comes before anybody waits.
struct Wakeup(Notify);

impl Wake for Wakeup {
    fn wake(self: Arc<Self>) {
        self.0.notify_one();
    }
}

/// Runs a future outside the current share. This is only for work that serves everybody and limits itself, such as
/// building an index.
pub async fn uncounted<F: Future>(work: F) -> F::Output {
    CURRENT.scope(None, work).await
}

/// Starts [`blocking`] work that outlives its request and waits for its client in between, such as a download.
pub fn blocking_stream(work: impl FnOnce(StreamThread) + Send + 'static) {
    let share = current().map(|scope| scope.share);
    spawn_blocking(move || work(StreamThread::acquire(share)));
}

/// The thread of a [`blocking_stream`].
pub struct StreamThread(Option<ThreadPermit>);

impl StreamThread {
    fn acquire(share: Option<Arc<ThreadShare>>) -> StreamThread {
        StreamThread(share.map(|share| Handle::current().block_on(share.acquire())))
    }

    /// Waits for the client. That isn't counted, and the key's other work goes on meanwhile.
    pub fn idle<T>(&mut self, wait: impl FnOnce() -> T) -> T {
        let share = self.0.take().map(|permit| Arc::clone(&permit.share));
        let result = wait();
        *self = StreamThread::acquire(share);
        result
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::FairScheduler;
    use std::{sync::mpsc, time::Duration};
    use tokio::sync::oneshot;

    #[tokio::test]
    async fn the_time_of_blocking_work_is_charged_once() {
        let member = FairScheduler::new(1).register('a');
        let used = member.run(async {
            let share = current().unwrap().share;
            let permit = Arc::clone(&share).acquire().await;
            std::thread::sleep(Duration::from_millis(2));
            drop(permit);
            [share.take_used_ns(), share.take_used_ns()]
        });
        let [first, second] = used.await;
        assert!(first >= 2_000_000 && second == 0, "{first} {second}");
    }

    #[tokio::test]
    async fn a_waiting_future_holds_no_thread_and_nested_work_needs_no_second() {
        let member = FairScheduler::new(1).register('a');
        let (send, receive) = oneshot::channel();
        let waits = poll_blocking(Box::pin(async move {
            let number: u8 = receive.await.unwrap();
            blocking(move || number + 1).await.unwrap()
        }));
        let sends = blocking(move || send.send(6).unwrap());
        let (received, sent) = tokio::join!(member.run(waits), member.run(sends));
        assert!(sent.is_ok());
        assert_eq!(received.unwrap(), 7);
    }

    #[tokio::test]
    async fn a_stream_frees_its_thread_only_while_it_is_idle() {
        let member = FairScheduler::new(1).register('a');
        let threads = member.run(async { Arc::clone(&current().unwrap().share.threads) }).await;
        let (report, reports) = mpsc::channel();
        let work = move |mut thread: StreamThread| {
            let before = threads.available_permits();
            let idle = thread.idle(|| threads.available_permits());
            report.send([before, idle, threads.available_permits()]).unwrap();
        };
        member.run(async { blocking_stream(work) }).await;
        assert_eq!(reports.recv().unwrap(), [0, 1, 0]);
    }
}
