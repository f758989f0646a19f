//! The interface between the protocol servers and the state, and an implementation without consensus.

use crate::{
    Actor, Command, Outcome, RegistrarId, Request, StampedRequest, SvTrid, Timestamp,
    auth::RequestCredential,
    engine::{apply, apply::CommittedEntry, tables, trace_spans::TraceSpan},
    registrar::LoadCounts,
    reports::{Counter, RunningTotal, RunningTotals},
};
use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    fmt,
    future::{Future, ready},
    pin::Pin,
    sync::Arc,
};
use storage::{Read, StorageError, Store, View};

/// How fresh a view must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Freshness {
    /// What this node has applied so far.
    Local,
    /// Includes everything that any node acknowledged before the call.
    Linearizable,
    /// Includes this command, whose outcome the caller has just got.
    After(SvTrid),
}

/// Why there is no response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unavailable {
    /// No leader was found in time; nothing was done.
    NoLeader,
    /// The command was sent, but its outcome is unknown: ask `outcome` later.
    Unknown { svtrid: SvTrid },
    /// Too many commands are waiting; nothing was done.
    Busy,
    /// The registrar has used up its write budget; nothing was done.
    OverBudget { retry_after_s: u32 },
    /// This node's clock is `by_ms` ahead of the leader's; nothing was done.
    ClockDiffers { by_ms: i64 },
    /// The leader's clock jumped too far and waits for the operator, or it is behind state time; nothing was done.
    ClockHeld,
    /// The cluster is on restore hold, so no backup would have the change; nothing was done.
    RestoreHold,
    /// This node's disk is full; nothing was done.
    DiskFull,
    /// This node's storage failed; the node stops.
    Storage(String),
}

impl fmt::Display for Unavailable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unavailable::NoLeader => f.write_str("the cluster has no leader at the moment; try again"),
            Unavailable::Unknown { svtrid } => {
                write!(f, "the outcome of {svtrid} is unknown; ask again in a minute")
            }
            Unavailable::Busy => f.write_str("the cluster is busy; try again"),
            Unavailable::OverBudget { retry_after_s } => {
                write!(f, "write budget exceeded; nothing was done, try again in {retry_after_s} s")
            }
            Unavailable::RestoreHold => f.write_str(
                "the registry was restored, and accepts this change only once its staff have released it",
            ),
            Unavailable::DiskFull => f.write_str("this node's disk is full; use another node"),
            Unavailable::ClockDiffers { by_ms } => {
                write!(
                    f,
                    "this node's clock is {} s ahead of the leader's: set it, or use another node",
                    by_ms / 1000
                )
            }
            Unavailable::ClockHeld => {
                f.write_str("the leader's clock moved too far, or is behind the registry's time; `namingo-admin cluster status` says more")
            }
            Unavailable::Storage(reason) => write!(f, "this node's storage failed: {reason}"),
        }
    }
}

impl std::error::Error for Unavailable {}

impl From<StorageError> for Unavailable {
    fn from(f: StorageError) -> Unavailable {
        Unavailable::Storage(f.to_string())
    }
}

/// Completes when a client has closed its connection.
pub type HangUp<'a> = Pin<Box<dyn Future<Output = ()> + Send + 'a>>;

/// The client that a write came from. The default is for the registry's own commands.
#[derive(Default)]
pub struct WriteClient<'a> {
    pub credential: Option<RequestCredential>,
    /// Polled only while the write waits for its budget. HTTP servers need none: they drop the request's future.
    pub hang_up: Option<HangUp<'a>>,
}

/// What a protocol server needs from the state.
pub trait Backend: Clone + Send + Sync + 'static {
    /// The registry's time as this node knows it: the wall clock, or a test clock that stands still.
    fn now(&self) -> Timestamp;

    /// Whether [`Backend::now`] is known to be wrong, or waits for the operator. It then can't tell what has expired.
    fn is_clock_wrong(&self) -> bool {
        false
    }

    /// What this process has answered, for the monthly reports. `None`: nothing is counted.
    fn counters(&self) -> Option<&QueryCounters> {
        None
    }

    /// Counts an answered query or command about these domain names.
    fn count(&self, view: &View, counter: Counter, by: RegistrarId, names: &[&str]) {
        if let Some(counters) = self.counters() {
            counters.count(view, self.now(), counter, by, names.iter().copied());
        }
    }

    /// Counts a registrar's command that was answered with this result code.
    fn count_answer(&self, by: RegistrarId, code: u16) {
        if let Some(counters) = self.counters() {
            counters.add_load(by, LoadCounts::of_command(code));
        }
    }

    /// A view at least as fresh as requested. Waits up to five seconds for a leader if it needs one.
    fn view(&self, freshness: Freshness) -> impl Future<Output = Result<View, Unavailable>> + Send;

    /// Carries out a command exactly once, wherever the leader is, unless its client's credential has ended. `svtrid`
    /// must be new.
    fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> impl Future<Output = Result<Outcome, Unavailable>> + Send;

    /// [`Backend::submit_for`] without a client.
    fn submit(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
    ) -> impl Future<Output = Result<Outcome, Unavailable>> + Send {
        self.submit_for(command, by, svtrid, WriteClient::default())
    }
}

/// Submits a command, unless a dry run already shows that it would be refused. This keeps commands without effect out
/// of the log.
///
/// # Errors
/// There is no leader, or the outcome could not be found out.
pub async fn execute<B: Backend>(
    backend: &B,
    command: Command,
    by: Actor,
    svtrid: SvTrid,
) -> Result<Outcome, Unavailable> {
    execute_for(backend, command, by, svtrid, WriteClient::default()).await
}

/// [`execute`] for a client: see [`Backend::submit_for`].
pub async fn execute_for<B: Backend>(
    backend: &B,
    command: Command,
    by: Actor,
    svtrid: SvTrid,
    client: WriteClient<'_>,
) -> Result<Outcome, Unavailable> {
    let refusal = {
        let _span = TraceSpan::of("check", &by, svtrid);
        precheck(backend, &command, &by).await?
    };
    match refusal {
        Some(refused) => Ok(refused),
        None => backend.submit_for(command, by, svtrid, client).await,
    }
}

/// Refuses a command only if it would be refused both now on this node's own view and at state time on a linearizable
/// view. The leader's time lies between the two. So nobody is refused a name that was already free when they asked for
/// it.
async fn precheck<B: Backend>(
    backend: &B,
    command: &Command,
    by: &Actor,
) -> Result<Option<Outcome>, Unavailable> {
    let local = backend.view(Freshness::Local).await?;
    match apply::early_refusal(&local, by, command, backend.now()) {
        Ok(None) => return Ok(None),
        Err(error) if !error.is_defect() => return Err(error.into()),
        // A refusal or a defect may come from a stale view, so the check is repeated on a fresh one.
        Ok(Some(_)) | Err(_) => {}
    }
    drop(local);

    let fresh = backend.view(Freshness::Linearizable).await?;
    let at = Timestamp(fresh.header().state_time);
    match apply::early_refusal(&fresh, by, command, at) {
        Ok(None) => Ok(None),
        Ok(Some(refusal)) => Ok(Some(Outcome::Refused(refusal))),
        Err(error) if error.is_defect() => Ok(Some(Outcome::Internal)),
        Err(error) => Err(error.into()),
    }
}

/// The wall clock, as a value that tests can replace.
pub type Clock = Arc<dyn Fn() -> Timestamp + Send + Sync>;

/// What this process has answered, for the monthly reports and the usage page. No rule reads it. Clones share it.
#[derive(Clone, Debug, Default)]
pub struct QueryCounters {
    totals: Arc<Mutex<RunningTotals>>,
    load: Arc<Mutex<BTreeMap<RegistrarId, LoadCounts>>>,
}

impl QueryCounters {
    /// Says that this process offers a service. It then has 0 in a month without queries, and not an empty column.
    pub fn offer(&self, counter: Counter) {
        self.totals.lock().offered.insert(counter);
    }

    /// Counts a query or command once in each TLD that it names.
    pub fn count<'n>(
        &self,
        db: &impl Read,
        at: Timestamp,
        counter: Counter,
        registrar: RegistrarId,
        names: impl IntoIterator<Item = &'n str>,
    ) {
        for tld in counter.tlds(db, names) {
            self.totals.lock().add(at, tld, counter, registrar);
        }
    }

    pub fn add_load(&self, registrar: RegistrarId, more: LoadCounts) {
        let mut all = self.load.lock();
        let counts = all.entry(registrar).or_default();
        *counts = counts.plus(more);
    }

    /// The load of each registrar since this process started.
    pub fn load(&self) -> BTreeMap<RegistrarId, LoadCounts> {
        self.load.lock().clone()
    }

    /// The totals of this month and the one before.
    pub fn totals(&self, now: Timestamp) -> Vec<RunningTotal> {
        self.totals.lock().recent(now)
    }
}

/// A single-process registry without consensus, for tests and measurements. Nothing is durable before a flush.
#[derive(Clone)]
pub struct Standalone {
    store: Arc<Store>,
    clock: Clock,
    apply_lock: Arc<Mutex<()>>,
    counters: QueryCounters,
}

impl fmt::Debug for Standalone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Solo(index {})", self.store.view().header().index)
    }
}

impl Standalone {
    pub fn new(store: Arc<Store>, clock: Clock) -> Standalone {
        Standalone { store, clock, apply_lock: Arc::default(), counters: QueryCounters::default() }
    }

    /// Keeps everything in memory, with every table of the registry.
    pub fn memory(clock: Clock) -> Standalone {
        Standalone::new(Arc::new(Store::memory(tables::ALL)), clock)
    }

    pub fn store(&self) -> &Arc<Store> {
        &self.store
    }

    pub fn now(&self) -> Timestamp {
        (self.clock)()
    }

    /// Applies one command at the clock's current time.
    pub fn run(&self, command: Command, by: Actor, svtrid: SvTrid) -> Result<Outcome, StorageError> {
        let now = self.now();
        self.run_entry(StampedRequest {
            at: now,
            request: Request { svtrid, issued: now, by, command, credential: None }.into(),
        })
    }

    /// Applies one entry unchanged.
    pub fn run_entry(&self, entry: StampedRequest) -> Result<Outcome, StorageError> {
        self.run_entry_with(entry, apply::apply_batch)
    }

    /// The same with another function in place of [`apply::apply_batch`].
    pub fn run_entry_with(
        &self,
        entry: StampedRequest,
        apply_batch: impl FnOnce(&Store, &[CommittedEntry]) -> Result<Vec<Option<Outcome>>, StorageError>,
    ) -> Result<Outcome, StorageError> {
        let _guard = self.apply_lock.lock();
        let index = self.store.view().header().index + 1;
        let steps = [CommittedEntry { index, meta: Arc::from([].as_slice()), entry: Some(entry) }];
        let mut outcomes = apply_batch(&self.store, &steps)?;
        if self.store.should_freeze() {
            self.store.freeze();
            self.store.flush(Some(index))?;
        }
        Ok(outcomes.pop().flatten().unwrap_or(Outcome::Internal))
    }
}

impl Backend for Standalone {
    fn counters(&self) -> Option<&QueryCounters> {
        Some(&self.counters)
    }

    fn now(&self) -> Timestamp {
        (self.clock)()
    }

    fn view(&self, _: Freshness) -> impl Future<Output = Result<View, Unavailable>> + Send {
        ready(Ok(self.store.view()))
    }

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        let credential = client.credential;
        let now = self.now();
        let request = Request { svtrid, issued: now, by, command, credential };
        Ok(self.run_entry(StampedRequest { at: now, request: request.into() })?)
    }
}
