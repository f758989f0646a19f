//! The leader runs undos and other bulk jobs. Their records have the cursors, so the next leader continues them.

use super::{JobError, Jobs};
use crate::random::random;
use job::{JobProgress, JobSpec};
use registry::{
    Actor, Command, Outcome,
    bulk::{self, BulkRunner, PlanError},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// Somebody waits for an undo, so the pauses are short. Planning reads a whole portfolio before the first progress.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_millis(250),
    retry_max: Duration::from_secs(5),
    deadline: Duration::from_secs(600),
    ..JobSpec::DEFAULT
};

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn run_bulk_jobs(self) {
        let mut job = self.leader_job("bulk-jobs", SPEC);
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(self.send_bulk_steps(&progress)).await;
        }
    }

    /// The jobs take turns, so that neither a large one nor a failing one holds up an urgent one.
    async fn send_bulk_steps(&self, progress: &JobProgress) -> Result<(), JobError> {
        let mut runners = BTreeMap::new();
        let mut ended = BTreeSet::new();
        let mut result = Ok(());
        while self.cluster.is_leader() {
            let mut numbers = bulk::running(&self.cluster.store().view())?;
            numbers.retain(|number| !ended.contains(number));
            runners.retain(|number, _| numbers.contains(number));
            if numbers.is_empty() {
                break;
            }

            for number in numbers {
                match self.send_bulk_step(number, runners.remove(&number)).await {
                    Ok(Some(runner)) => {
                        runners.insert(number, runner);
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
        result
    }

    /// Returns the runner for the next step. `None`: the job is finished.
    async fn send_bulk_step(
        &self,
        number: u64,
        runner: Option<BulkRunner>,
    ) -> Result<Option<BulkRunner>, JobError> {
        let view = self.cluster.store().view();
        let key_ring = self.key_ring.clone();
        let plan = move || -> Result<_, PlanError> {
            let mut runner = runner.map_or_else(|| BulkRunner::new(&view, number), Ok)?;
            let step = runner.next_step(&view, key_ring.keys(), random)?;
            Ok((runner, step))
        };
        let (runner, Some(step)) = tokio::task::spawn_blocking(plan).await?? else { return Ok(None) };

        match self.submit(Command::BulkStep(Box::new(step)), Actor::System).await? {
            // The next step starts at the stored cursor.
            Outcome::Done(_) | Outcome::Superseded | Outcome::Expired => Ok(Some(runner)),
            other => Err(other.into()),
        }
    }
}
