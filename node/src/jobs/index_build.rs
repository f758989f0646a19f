//! The leader builds the indexes that a raise of the feature level has brought.

use super::{JobError, Jobs};
use job::{JobProgress, JobSpec};
use registry::{
    Actor, Command, Outcome,
    indexes::{self, IndexBuild},
};
use std::time::{Duration, Instant};

/// The longest pause between two batches.
const PAUSE_MAX: Duration = Duration::from_millis(100);

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn build_indexes(self) {
        let mut job = self.leader_job("index-build", JobSpec::DEFAULT);
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(self.send_index_batches(&progress)).await;
        }
    }

    async fn send_index_batches(&self, progress: &JobProgress) -> Result<(), JobError> {
        while self.cluster.is_leader() && !indexes::has_journal(&self.cluster.store().view())? {
            let began = Instant::now();
            match self
                .submit(Command::IndexBuild(IndexBuild { rows: IndexBuild::ROWS_MAX }), Actor::System)
                .await?
            {
                Outcome::Done(_) => progress.report(),
                other => return Err(other.into()),
            }
            // This leaves about half of the time to the registrars' commands.
            tokio::time::sleep(began.elapsed().min(PAUSE_MAX)).await;
        }
        Ok(())
    }
}
