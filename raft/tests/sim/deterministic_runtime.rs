//! The runtime of a simulated node: tokio on one thread with paused time, seeded randomness and a fair watch channel.
//! Tasks belong to a group, so that a crash ends all tasks of a node at once.

use super::{
    deterministic_watch_channel::FifoWatch,
    monotonic_clock::{ProcessClock, SimInstant, SimSleep, SimTimeout},
};
use futures_util::future::BoxFuture;
use openraft::{
    OptionalSend, RaftTypeConfig, async_runtime::AsyncRuntime, declare_raft_types,
    rt::deterministic_rng::DeterministicRng,
};
use openraft_rt_tokio::TokioRuntime;
use parking_lot::Mutex;
use raft::{LiveConfig, NodeInfo};
use std::{
    cell::RefCell,
    collections::VecDeque,
    fmt,
    future::{Future, poll_fn},
    io,
    sync::Arc,
    task::{Poll, ready},
    time::Duration,
};
use tokio::task::{AbortHandle, JoinHandle};

declare_raft_types!(
    /// The production types with the simulated runtime.
    pub Sim: D = <LiveConfig as RaftTypeConfig>::D, R = <LiveConfig as RaftTypeConfig>::R, NodeId = u64, Node = NodeInfo,
        Payload = raft::Payload, AsyncRuntime = SimRuntime
);

pub type Seeded = DeterministicRng<TokioRuntime>;

tokio::task_local! {
    static GROUP: Group;
}

thread_local! {
    /// What [`pause_task`] has collected during the current poll.
    static PAUSES: RefCell<Vec<BoxFuture<'static, ()>>> = const { RefCell::new(Vec::new()) };
}

/// Lets synchronous code take virtual time: once the current task of a group yields, it rests until `pause` has ended.
pub fn pause_task(pause: impl Future<Output = ()> + Send + 'static) {
    PAUSES.with_borrow_mut(|pauses| pauses.push(Box::pin(pause)));
}

/// Finished tasks are removed from the list when it has this many.
const SWEEP_AT: usize = 512;

/// The tasks of one node between two crashes.
#[derive(Clone)]
pub struct Group {
    pub clock: ProcessClock,
    tasks: Arc<Mutex<Vec<AbortHandle>>>,
    after_poll: Arc<dyn Fn() + Send + Sync>,
}

impl Group {
    /// `after_poll` runs whenever a task of the group has run. It notices changes that announce themselves to no task.
    pub fn new(clock: ProcessClock, after_poll: impl Fn() + Send + Sync + 'static) -> Group {
        Group { clock, tasks: Arc::default(), after_poll: Arc::new(after_poll) }
    }

    /// Runs a task in this group. Tasks that it spawns through the runtime join the group.
    pub fn spawn<F>(&self, future: F) -> JoinHandle<F::Output>
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        let task = Seeded::spawn(GROUP.scope(self.clone(), self.supervise(Box::pin(future))));
        let mut tasks = self.tasks.lock();
        if tasks.len() >= SWEEP_AT {
            tasks.retain(|t| !t.is_finished());
        }
        tasks.push(task.abort_handle());
        task
    }

    /// Adds the clock, `after_poll` and [`pause_task`] to a task.
    fn supervise<T>(&self, mut task: BoxFuture<'static, T>) -> impl Future<Output = T> + Send + use<T> {
        let after_poll = self.after_poll.clone();
        let mut pauses: VecDeque<BoxFuture<'static, ()>> = VecDeque::new();
        let clock = self.clock.clone();
        poll_fn(move |context| {
            ready!(clock.poll_running(context));
            while let Some(pause) = pauses.front_mut() {
                ready!(clock.enter(|| pause.as_mut().poll(context)));
                pauses.pop_front();
            }

            let polled: Poll<T> = clock.enter(|| task.as_mut().poll(context));
            after_poll();
            pauses.extend(PAUSES.take());
            if !pauses.is_empty() {
                // A pause begins when it is first polled.
                context.waker().wake_by_ref();
            }
            polled
        })
    }

    /// Ends all tasks before they run again.
    pub fn abort(&self) {
        for task in std::mem::take(&mut *self.tasks.lock()) {
            task.abort();
        }
    }
}

pub struct SimRuntime(Seeded);

impl fmt::Debug for SimRuntime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SimRuntime")
    }
}

impl AsyncRuntime for SimRuntime {
    type JoinError = <Seeded as AsyncRuntime>::JoinError;
    type JoinHandle<T: OptionalSend + 'static> = JoinHandle<T>;
    type Sleep = SimSleep;
    type Instant = SimInstant;
    type TimeoutError = io::ErrorKind;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = SimTimeout<T>;
    type ThreadLocalRng = <Seeded as AsyncRuntime>::ThreadLocalRng;
    type Mpsc = <Seeded as AsyncRuntime>::Mpsc;
    type Watch = FifoWatch;
    type Oneshot = <Seeded as AsyncRuntime>::Oneshot;
    type Mutex<T: OptionalSend + 'static> = <Seeded as AsyncRuntime>::Mutex<T>;

    fn spawn<T>(future: T) -> JoinHandle<T::Output>
    where
        T: Future + OptionalSend + 'static,
        T::Output: OptionalSend + 'static,
    {
        match GROUP.try_with(Group::clone) {
            Ok(group) => group.spawn(future),
            Err(_) => Seeded::spawn(future),
        }
    }

    fn sleep(duration: Duration) -> Self::Sleep {
        SimSleep::until(SimInstant::after(duration))
    }

    fn sleep_until(deadline: Self::Instant) -> Self::Sleep {
        SimSleep::until(deadline)
    }

    fn timeout<R, F: Future<Output = R> + OptionalSend>(limit: Duration, future: F) -> Self::Timeout<R, F> {
        SimTimeout::at(SimInstant::after(limit), future)
    }

    fn timeout_at<R, F: Future<Output = R> + OptionalSend>(
        deadline: Self::Instant,
        future: F,
    ) -> Self::Timeout<R, F> {
        SimTimeout::at(deadline, future)
    }

    fn is_panic(error: &Self::JoinError) -> bool {
        Seeded::is_panic(error)
    }

    fn thread_rng() -> Self::ThreadLocalRng {
        Seeded::thread_rng()
    }

    fn new(threads: usize) -> Self {
        SimRuntime(Seeded::new(threads))
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, future: F) -> T {
        self.0.block_on(future)
    }

    /// Runs `f` directly, because the timing of a real thread would be random.
    async fn spawn_blocking<F, T>(f: F) -> Result<T, io::Error>
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        Ok(f())
    }
}
