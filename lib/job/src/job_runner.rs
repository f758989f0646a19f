//! Runs one job: the pause before a run, and the deadline around it.

use crate::status::JobRecord;
use futures_util::FutureExt;
use std::{
    any::Any,
    fmt::{self, Display},
    panic::AssertUnwindSafe,
    pin::pin,
    sync::Arc,
    time::Duration,
};
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

/// How often a job that waits or runs checks whether it is still active.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Most nodes never lead, so a leader's frequent job must not keep waking them.
const INACTIVE_PAUSE_MIN: Duration = Duration::from_millis(100);

/// The timing of a job.
#[derive(Clone, Copy, Debug)]
pub struct JobSpec {
    /// The pause before the first run, and after each success.
    pub every: Duration,
    /// How long a run may take, from its start or its last [`JobProgress::report`].
    pub deadline: Duration,
    /// The pause after a failure. It doubles with each further one, up to `retry_max`.
    pub retry: Duration,
    pub retry_max: Duration,
    /// The job is overdue after `every` plus this time without a success.
    pub grace: Duration,
}

impl JobSpec {
    pub const DEFAULT: JobSpec = JobSpec {
        every: Duration::from_secs(1),
        deadline: Duration::from_secs(60),
        retry: Duration::from_secs(1),
        retry_max: Duration::from_secs(60),
        grace: Duration::from_secs(300),
    };
}

/// A condition for all jobs of a registry.
#[derive(Clone, Default)]
pub(crate) struct Gate(pub(crate) Option<Arc<dyn Fn() -> bool + Send + Sync>>);

impl Gate {
    fn is_open(&self) -> bool {
        self.0.as_ref().is_none_or(|is_open| is_open())
    }
}

impl fmt::Debug for Gate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Gate")
    }
}

/// A registered job. Its task calls [`Job::wait`] and [`Job::run`] in a loop.
pub struct Job {
    record: Arc<JobRecord>,
    spec: JobSpec,
    condition: Box<dyn Fn() -> bool + Send + Sync>,
    gate: Gate,
    pause: Duration,
    was_interrupted: bool,
}

/// What a job must know before a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunStart {
    /// The last run panicked or was cancelled at its deadline, or the job has been inactive since. So what it remembers
    /// between runs may be wrong.
    pub was_interrupted: bool,
}

/// Lets a long run extend its deadline.
#[derive(Clone, Debug)]
pub struct JobProgress(Arc<JobRecord>);

impl JobProgress {
    /// Says that the run has completed a step. Its deadline starts again.
    pub fn report(&self) {
        self.0.state.lock().progress_at = Some(Instant::now());
    }
}

impl Job {
    pub(crate) fn new(record: Arc<JobRecord>, spec: JobSpec, gate: Gate) -> Job {
        Job { record, spec, condition: Box::new(|| true), gate, pause: spec.every, was_interrupted: false }
    }

    /// Makes the job active only while `condition` holds, usually on the leader. Otherwise it neither starts a run nor
    /// is overdue.
    #[must_use]
    pub fn only_while(mut self, condition: impl Fn() -> bool + Send + Sync + 'static) -> Job {
        self.condition = Box::new(condition);
        self.refresh();
        self
    }

    /// Lets the job run while the [gate](crate::JobRegistry::with_gate) of all jobs is closed.
    #[must_use]
    pub fn ungated(self) -> Job {
        Job { gate: Gate::default(), ..self }
    }

    pub fn progress(&self) -> JobProgress {
        JobProgress(self.record.clone())
    }

    /// Replaces the next pause, for example with zero because more work is waiting.
    pub fn next_in(&mut self, pause: Duration) {
        self.pause = pause;
    }

    /// Waits until the next run is due and the job is active.
    pub async fn wait(&mut self) -> RunStart {
        let mut until = Instant::now() + self.pause;
        loop {
            if Instant::now() < until {
                sleep_until(until.min(Instant::now() + POLL_INTERVAL)).await;
            } else {
                tokio::task::yield_now().await;
            }
            let is_active = self.refresh();
            let now = Instant::now();
            if is_active && now >= until {
                self.pause = self.spec.every;
                return RunStart { was_interrupted: std::mem::take(&mut self.was_interrupted) };
            }
            // The back-off ends with the activity.
            if !is_active && (now >= until || until > now + self.spec.every) {
                until = now + self.spec.every.max(INACTIVE_PAUSE_MIN);
            }
        }
    }

    /// Does one run and records its result. `None`: it failed, and the next [`Job::wait`] backs off.
    ///
    /// At the deadline `work` is dropped, wherever it waits. Threads and tasks that it started go on.
    pub async fn run<T, E: Display>(&mut self, work: impl Future<Output = Result<T, E>>) -> Option<T> {
        // Some jobs begin with a run, and not with a wait.
        while !self.gate.is_open() {
            self.refresh();
            sleep(POLL_INTERVAL).await;
        }

        let started = Instant::now();
        let mut work = pin!(AssertUnwindSafe(work).catch_unwind());
        let (error, was_interrupted) = loop {
            let alive_at = self.record.state.lock().progress_at.map_or(started, |at| at.max(started));
            let deadline = alive_at + self.spec.deadline;
            let now = Instant::now();
            if now >= deadline {
                break (format!("timed out: no progress for {:?}", self.spec.deadline), true);
            }

            match timeout_at(deadline.min(now + POLL_INTERVAL), &mut work).await {
                Ok(Ok(Ok(value))) => {
                    self.record.succeeded();
                    return Some(value);
                }
                Ok(Ok(Err(error))) => break (error.to_string(), false),
                Ok(Err(panic)) => break (format!("panicked: {}", panic_message(&*panic)), true),
                Err(_) => {}
            }
            self.refresh();
        };

        self.was_interrupted |= was_interrupted;
        // Losing the leadership in the middle of a run is not the job's failure.
        if !was_interrupted && !self.refresh() {
            tracing::debug!(job = %self.record.name, error, "the job ended on this node");
            return None;
        }

        let factor = 1 << self.record.state.lock().consecutive_failures.min(20);
        self.pause = self.spec.retry.saturating_mul(factor).min(self.spec.retry_max);
        self.record.failed(&error);
        None
    }

    /// Records whether the job is active, and returns it.
    fn refresh(&mut self) -> bool {
        let is_active = (self.condition)() && self.gate.is_open();
        let mut state = self.record.state.lock();
        if is_active {
            state.healthy_at.get_or_insert_with(Instant::now);
        } else {
            (state.healthy_at, state.consecutive_failures) = (None, 0);
            self.was_interrupted = true;
        }
        is_active
    }
}

fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("no message")
}
