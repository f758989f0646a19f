//! The leader runs undos and other bulk jobs. Their records have the cursors, so the next leader continues them.

use super::{JobError, Jobs};
use job::{JobProgress, JobSpec};
use registry::{
    Actor, Command, Outcome,
    bulk::{self, BulkRunner, BulkStep, PlanError},
    registrar::WriteBudget,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

/// Somebody waits for an undo, so the pauses are short. Planning reads a whole portfolio before the first progress.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_millis(250),
    retry_max: Duration::from_secs(5),
    deadline: Duration::from_secs(600),
    ..JobSpec::DEFAULT
};

/// How often to look again while all jobs wait for their registrars' write budgets.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A job between two steps.
struct RunningJob {
    runner: BulkRunner,
    /// When its author's write budget allows the next step.
    next_step_at: Instant,
}

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn run_bulk_jobs(self) {
        let mut job = self.leader_job("bulk-jobs", SPEC);
        let progress = job.progress();
        // They outlast a run that one job's failure ends, so that the others keep their pauses.
        let mut runners = BTreeMap::new();
        loop {
            job.wait().await;
            job.run(self.send_bulk_steps(&mut runners, &progress)).await;
        }
    }

    /// The jobs take turns, so that neither a large one nor a failing one holds up an urgent one.
    async fn send_bulk_steps(
        &self,
        runners: &mut BTreeMap<u64, RunningJob>,
        progress: &JobProgress,
    ) -> Result<(), JobError> {
        let mut ended = BTreeSet::new();
        let mut result = Ok(());
        while self.cluster.is_leader() {
            let mut numbers = bulk::running(&self.cluster.store().view())?;
            numbers.retain(|number| !ended.contains(number));
            runners.retain(|number, _| numbers.contains(number));
            if numbers.is_empty() {
                break;
            }

            numbers.retain(|number| runners.get(number).is_none_or(|job| job.next_step_at <= Instant::now()));
            if numbers.is_empty() {
                // A job that has failed is tried again in the next run, which must not wait for a slow one to finish.
                if result.is_err() {
                    break;
                }
                tokio::time::sleep(POLL_INTERVAL).await;
            }

            for number in numbers {
                match self.send_bulk_step(number, runners.remove(&number).map(|job| job.runner)).await {
                    Ok(Some(job)) => {
                        runners.insert(number, job);
                        progress.report();
                    }
                    other => {
                        ended.insert(number);
                        let outcome = other.map(drop).map_err(|error| error.context(format!("job {number}")));
                        result = result.and(outcome);
                    }
                }
            }
        }

        if !self.cluster.is_leader() {
            runners.clear();
        }
        result
    }

    /// Returns `None` if the job is finished.
    async fn send_bulk_step(
        &self,
        number: u64,
        runner: Option<BulkRunner>,
    ) -> Result<Option<RunningJob>, JobError> {
        let view = self.cluster.store().view();
        let registrar = bulk::by_number(&view, number)?.and_then(|job| job.author.registrar());
        let budget =
            registrar.map(|id| WriteBudget::of_registrar(&view, id)).transpose()?.unwrap_or_default();

        let key_ring = self.key_ring.clone();
        let plan = move || -> Result<_, PlanError> {
            let mut runner = runner.map_or_else(|| BulkRunner::new(&view, number), Ok)?;
            let step = runner.next_step(&view, key_ring.keys(), random::bytes)?;
            Ok((runner, step))
        };
        let (runner, Some(mut step)) = tokio::task::spawn_blocking(plan).await?? else { return Ok(None) };
        fit_to_budget(&mut step, budget);
        let writes = step.items.len() as u64;

        match self.submit(Command::BulkStep(Box::new(step)), Actor::System).await? {
            // The next step starts at the stored cursor.
            Outcome::Done(_) | Outcome::Superseded | Outcome::Expired => {}
            other => return Err(other.into()),
        }
        let pause = registrar.map(|id| self.cluster.charge_writes(id, writes)).unwrap_or_default();
        Ok(Some(RunningJob { runner, next_step_at: Instant::now() + pause }))
    }
}

/// Cuts a step to one second of the budget, because the registrar's other writes wait until it is paid for.
fn fit_to_budget(step: &mut BulkStep, budget: WriteBudget) {
    let items_max = budget.per_second as usize;
    if budget.is_limited() && step.items.len() > items_max {
        step.remaining += (step.items.len() - items_max) as u64;
        step.items.truncate(items_max);
    }
}
