//! Puts a load on a server: many connections, each with one operation at a time. They are spread over a few threads.
//! Each thread has its own runtime, so that no operation has to wake another core.
//!
//! `clients` defines the operations, and `report` prints the results.

mod latency_recorder;
mod pacing;

pub use latency_recorder::{Recorder, ResponseKind, Responses, Window};

use crate::process_stats::Processes;
use pacing::Pacer;
use std::{
    cell::{Cell, RefCell},
    error::Error,
    io,
    rc::Rc,
    sync::Arc,
    thread,
    time::{Duration, Instant},
};
use tokio::{
    runtime,
    sync::{mpsc, oneshot, watch},
    task::LocalSet,
    time::{sleep, sleep_until, timeout_at},
};

/// How much load, and for how long.
#[derive(Clone, Debug, clap::Args)]
pub struct LoadPlan {
    /// Connections, each with one operation at a time
    #[arg(long, default_value_t = 32, value_parser = clap::value_parser!(u32).range(1..=20_000))]
    pub connections: u32,
    /// Seconds to measure
    #[arg(long, default_value_t = 10.0)]
    pub seconds: f64,
    /// Seconds of load before measuring
    #[arg(long, default_value_t = 1.0)]
    pub warm_up: f64,
    /// Operations per second, even if no connection is free (open loop) [default: as fast as connections become free]
    #[arg(long)]
    pub rate: Option<f64>,
    /// Threads of the load generator [default: one for each core]
    #[arg(long)]
    pub threads: Option<usize>,
}

/// A server under load.
pub trait Target: Send + Sync + 'static {
    type Connection: Connection;

    /// Opens connection `number` and prepares it for operations.
    fn connect(&self, number: usize) -> impl Future<Output = io::Result<Self::Connection>>;
}

/// One connection.
pub trait Connection: 'static {
    /// Does the next operation and records the responses.
    fn run_operation(&mut self, responses: &mut Responses) -> impl Future<Output = io::Result<()>>;
}

/// The result of a load.
pub struct Measurement {
    pub record: Recorder,
    /// Operations of an open loop that were due but never started.
    pub missed: u64,
    /// Processor time during the measurement: of the measured processes, and of this one.
    pub served: Option<Duration>,
    pub generated: Duration,
}

/// Pause between the last connection and the first operation.
const START_DELAY: Duration = Duration::from_millis(20);
/// How long to wait at the end for unfinished operations.
const GRACE: Duration = Duration::from_secs(2);
/// Pause before a broken connection is opened again.
const RECONNECT: Duration = Duration::from_millis(50);

/// Opens all connections, puts the load on them, and closes them. Measures the processor time of `servers`.
///
/// # Errors
/// A connection can't be opened at the beginning. Later failures are counted.
pub async fn run<T: Target>(
    target: Arc<T>,
    plan: &LoadPlan,
    servers: &Processes,
) -> Result<Measurement, Box<dyn Error>> {
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let connections = plan.connections as usize;
    let threads = plan.threads.unwrap_or(cores).clamp(1, connections);
    let (begin, started) = watch::channel(None);
    let (sender, mut opened) = mpsc::channel(threads);
    let mut records = Vec::new();
    for first in 0..threads {
        let numbers = (first..connections).step_by(threads).collect();
        let target = target.clone();
        let started = started.clone();
        let sender = sender.clone();
        let (send, record) = oneshot::channel();
        thread::Builder::new().name(format!("load-{first}")).spawn(move || {
            if let Some(record) = one_thread(&target, numbers, started, &sender) {
                // the receiver is gone if the run was cancelled
                let _ = send.send(record);
            }
        })?;
        records.push(record);
    }
    drop(sender);
    for _ in 0..threads {
        opened.recv().await.ok_or("a thread of the generator ended")??;
    }
    let start = Instant::now() + START_DELAY;
    let measure = start + Duration::from_secs_f64(plan.warm_up);
    let window = Window { start, measure, end: measure + Duration::from_secs_f64(plan.seconds) };
    let pace = plan.rate.map_or_else(Pacer::closed, |rate| Pacer::open(rate, window));
    begin.send(Some((window, pace.clone())))?;

    sleep_until(window.measure.into()).await;
    let served = servers.time();
    let generated = Processes::this().time();
    sleep_until(window.end.into()).await;
    let since = |before: Option<Duration>, now: Option<Duration>| Some(now?.saturating_sub(before?));
    let served = since(served, servers.time());
    let generated = since(generated, Processes::this().time()).unwrap_or_default();
    let mut all = Recorder::new(window);
    for record in records {
        all.merge(&record.await.map_err(|_| "a thread of the generator ended before its time")?);
    }
    Ok(Measurement { record: all, missed: pace.missed(window), served, generated })
}

type Begin = watch::Receiver<Option<(Window, Pacer)>>;
type Opened = mpsc::Sender<Result<(), String>>;

/// The work of one thread. Returns `None` if the run is cancelled.
fn one_thread<T: Target>(
    target: &Arc<T>,
    numbers: Vec<usize>,
    begin: Begin,
    opened: &Opened,
) -> Option<Recorder> {
    match runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => {
            let work = LocalSet::new();
            runtime.block_on(work.run_until(connected(target, numbers, begin, opened)))
        }
        Err(cause) => {
            // nobody listens if the run was cancelled
            let _ = opened.blocking_send(Err(format!("a runtime can't be made: {cause}")));
            None
        }
    }
}

async fn connected<T: Target>(
    target: &Arc<T>,
    numbers: Vec<usize>,
    mut begin: Begin,
    opened: &Opened,
) -> Option<Recorder> {
    let opening: Vec<_> = numbers
        .into_iter()
        .map(|number| {
            let target = target.clone();
            tokio::task::spawn_local(async move { (number, target.connect(number).await) })
        })
        .collect();
    let mut lines = Vec::new();
    for task in opening {
        match task.await {
            Ok((number, Ok(connection))) => lines.push((number, connection)),
            Ok((number, Err(cause))) => {
                let _ = opened.send(Err(format!("connection {number}: {cause}"))).await;
                return None;
            }
            Err(panic) => {
                let _ = opened.send(Err(format!("a connection can't be opened: {panic}"))).await;
                return None;
            }
        }
    }

    opened.send(Ok(())).await.ok()?;
    let (window, pace) = begin.wait_for(Option::is_some).await.ok()?.clone()?;

    let record = Rc::new(RefCell::new(Recorder::new(window)));
    let workers: Vec<_> = lines
        .into_iter()
        .map(|(number, connection)| {
            let busy = Rc::new(Cell::new(None));
            let worker =
                Worker { target: target.clone(), number, connection: Some(connection), busy: busy.clone() };
            (tokio::task::spawn_local(worker.run(window, pace.clone(), record.clone())), busy)
        })
        .collect();

    let timeout = window.end + GRACE;
    for (worker, busy) in workers {
        let ended = timeout_at(timeout.into(), worker).await;
        if let (Err(_), Some(started)) = (ended, busy.get()) {
            record.borrow_mut().unanswered(started, timeout);
        }
    }

    Some(record.replace(Recorder::new(window)))
}

struct Worker<T: Target> {
    target: Arc<T>,
    number: usize,
    /// `None` after it broke.
    connection: Option<T::Connection>,
    /// When the current operation was due.
    busy: Rc<Cell<Option<Instant>>>,
}

impl<T: Target> Worker<T> {
    async fn run(mut self, window: Window, pace: Pacer, record: Rc<RefCell<Recorder>>) {
        let mut responses = Responses::default();
        sleep_until(window.start.into()).await;
        let mut free = Instant::now();
        while let Some(due) = pace.next(free, window.end).await {
            responses.clear();
            self.busy.set(Some(due));
            self.run_operation(&mut responses).await;
            self.busy.set(None);
            free = Instant::now();
            record.borrow_mut().record(due, free, &responses);
        }
    }

    async fn run_operation(&mut self, responses: &mut Responses) {
        if self.connection.is_none() {
            match self.target.connect(self.number).await {
                Ok(connection) => self.connection = Some(connection),
                Err(_) => {
                    responses.bad(ResponseKind::Text("no connection"), 1);
                    return sleep(RECONNECT).await;
                }
            }
        }
        if let Some(connection) = &mut self.connection
            && connection.run_operation(responses).await.is_err()
        {
            self.connection = None;
            responses.clear();
            responses.bad(ResponseKind::Text("broken connection"), 1);
        }
    }
}
