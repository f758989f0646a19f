//! Runs `data check`: on the leader once a week, and on any voter or standby when a user asks.
//!
//! The findings stay in the memory of the node that found them. The checks of `doctor` pass the newest summary on, so that
//! all nodes report the same, and a new leader knows when the next check is due.

use crate::{
    jobs::{JobError, Jobs},
    metrics::NodeMetrics,
};
use job::{JobProgress, JobSpec};
use operations::{
    doctor::{DATA_CHECK_RUNNING, NodeObservation, Probe},
    integrity::{DataCheckRun, DataCheckState, DataCheckSummary},
    values::DateTime,
};
use registry::{
    Backend, DAY_MS,
    integrity::{self, Progress, RepairState, STEP_ROWS},
};
use std::{
    collections::BTreeMap,
    sync::Arc,
    thread,
    time::{Duration, Instant},
};
use storage::StorageError;
use tokio::{
    sync::{Notify, watch},
    time::timeout,
};

const NAME: &str = "data-check";
/// A run only looks whether a check is due.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(1),
    deadline: Duration::from_mins(10),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_hours(1),
    grace: Duration::from_hours(24),
};
const ROWS_PER_S: u64 = 200_000;
/// How long a result counts. One with findings is renewed sooner, because staff may have corrected them.
const SOUND_FOR_MS: i64 = 7 * DAY_MS;
const FAULTY_FOR_MS: i64 = DAY_MS;
/// How long `doctor` waits for a check.
const DOCTOR_WAIT: Duration = Duration::from_secs(5);

/// The checks of one node.
pub struct DataChecker {
    state: watch::Sender<State>,
    requested: Notify,
    metrics: NodeMetrics,
}

#[derive(Default)]
struct State {
    own: DataCheckState,
    /// Whether a check is wanted that begins after now.
    is_requested: bool,
    /// Of any node.
    newest: Option<DataCheckSummary>,
}

impl DataChecker {
    pub fn new(metrics: &NodeMetrics) -> DataChecker {
        let state = watch::Sender::new(State::default());
        DataChecker { state, requested: Notify::new(), metrics: metrics.clone() }
    }

    pub fn request(&self) {
        self.state.send_modify(|state| {
            state.is_requested = true;
            state.own.progress.get_or_insert_default();
        });
        self.requested.notify_one();
    }

    pub fn state(&self) -> DataCheckState {
        self.state.borrow().own.clone()
    }

    pub fn newest(&self) -> Option<DataCheckSummary> {
        self.state.borrow().newest
    }

    fn learn(&self, summary: DataCheckSummary) {
        self.state.send_modify(|state| {
            if state.newest.is_none_or(|known| known.index <= summary.index) {
                state.newest = Some(summary);
                self.metrics.set_data_check(summary.ended.0, summary.findings());
            }
        });
    }

    /// Whether a check begins now. It serves all requests so far.
    fn begin(&self, is_due: bool) -> bool {
        let mut begins = is_due;
        self.state.send_modify(|state| {
            begins |= std::mem::take(&mut state.is_requested);
            state.own.progress = begins.then(Progress::default);
        });
        begins
    }

    fn keep(&self, run: DataCheckRun) {
        self.learn(run.summary);
        self.state.send_modify(|state| (state.own.last, state.own.has_failed) = (Some(Arc::new(run)), false));
    }

    fn end(&self, has_failed: bool) {
        self.state.send_modify(|state| {
            state.own.has_failed |= has_failed;
            state.own.progress = state.is_requested.then(Progress::default);
        });
    }
}

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn check_data(self) {
        let mut job = self.job_registry.register(NAME, SPEC);
        loop {
            tokio::select! {
                _ = job.wait() => {}
                () = self.data_checker.requested.notified() => {}
            }
            let progress = job.progress();
            let result = job.run(self.check_data_if_due(progress)).await;
            self.data_checker.end(result.is_none());
        }
    }

    /// The newest result that any node has, for `doctor`. If none counts, this node checks now. So it does for a user who
    /// asks after a finding.
    pub async fn observe_data(
        &self,
        nodes: &BTreeMap<u64, NodeObservation>,
        is_requested: bool,
    ) -> Probe<DataCheckSummary> {
        let checker = &self.data_checker;
        nodes.values().filter_map(|node| node.data_check).for_each(|summary| checker.learn(summary));

        let has_findings = checker.newest().is_some_and(|newest| newest.findings() > 0);
        let is_wanted = self.is_data_check_due().unwrap_or(true) || is_requested && has_findings;
        if is_wanted && !nodes.values().any(|node| node.is_checking_data) {
            checker.request();
        }
        let mut changes = checker.state.subscribe();
        // A large state takes longer, and a later run shows its result.
        drop(timeout(DOCTOR_WAIT, changes.wait_for(|state| state.own.progress.is_none())).await);

        match checker.newest() {
            Some(newest) if self.cluster.now() <= newest.ended.0.plus_ms(SOUND_FOR_MS + DAY_MS) => {
                Probe::Passed(newest)
            }
            _ if checker.state().has_failed => {
                Probe::Failed("`namingo-admin jobs status` has the error".to_owned())
            }
            _ => Probe::Unknown(DATA_CHECK_RUNNING.to_owned()),
        }
    }

    fn is_data_check_due(&self) -> Result<bool, StorageError> {
        let Some(newest) = self.data_checker.newest() else { return Ok(true) };
        let lasts_ms = if newest.findings() > 0 { FAULTY_FOR_MS } else { SOUND_FOR_MS };
        let view = self.cluster.store().view();
        let is_repaired_since =
            RepairState::load(&view)?.index > newest.index && RepairState::running_check(&view)?.is_none();
        Ok(is_repaired_since || self.cluster.now() >= newest.ended.0.plus_ms(lasts_ms))
    }

    async fn check_data_if_due(&self, progress: JobProgress) -> Result<(), JobError> {
        let is_due = self.cluster.is_leader() && self.is_data_check_due().unwrap_or(true);
        if !self.data_checker.begin(is_due) {
            return Ok(());
        }

        let started = Instant::now();
        let store = self.cluster.store().clone();
        let checker = self.data_checker.clone();
        // The thread has only a weak reference, which tells it to stop once this future is dropped.
        let running = Arc::new(());
        let is_wanted = Arc::downgrade(&running);
        let mut step_began = started;
        let mut pace = move |reached: Progress| {
            if is_wanted.strong_count() == 0 {
                return false;
            }
            progress.report();
            checker.state.send_modify(|state| state.own.progress = Some(reached));
            thread::sleep(pause_after(step_began.elapsed()));
            step_began = Instant::now();
            true
        };
        let checked =
            tokio::task::spawn_blocking(move || integrity::check_paced(&|| store.view(), &mut pace));
        let Some(report) = checked.await?? else { return Ok(()) };

        let summary = DataCheckSummary {
            node: self.cluster.id(),
            index: report.index,
            ended: DateTime(self.cluster.now()),
            took_ms: u64::try_from(started.elapsed().as_millis()).unwrap_or(u64::MAX),
            rows: report.rows,
            repairable: report.repairable,
            reported: report.reported,
        };
        match summary.findings() {
            0 => {
                tracing::info!(
                    rows = summary.rows,
                    took_ms = summary.took_ms,
                    "the data check found nothing"
                );
            }
            findings => {
                tracing::error!(findings, "rows contradict each other; run `namingo-admin data check`");
            }
        }
        self.data_checker.keep(DataCheckRun { summary, report });
        Ok(())
    }
}

/// The pause after a step, so that a check takes at most half of one core, and keeps to [`ROWS_PER_S`].
fn pause_after(step: Duration) -> Duration {
    let shortest = Duration::from_micros(STEP_ROWS as u64 * 1_000_000 / ROWS_PER_S);
    step.max(shortest.saturating_sub(step))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quick_steps_keep_to_the_rate_and_slow_ones_to_half_a_core() {
        let pause_ms = |step_ms| pause_after(Duration::from_millis(step_ms)).as_millis();
        assert_eq!([0, 1, 3, 400].map(pause_ms), [5, 4, 3, 400]);
    }
}
