//! The leader copies the contacts of transferred domains for their new registrars.

use super::{JobError, Jobs};
use futures_util::future::join_all;
use job::{JobProgress, JobSpec};
use registry::{Actor, Command, DomainName, Outcome, domain::transfer};
use std::time::Duration;

/// EPP sessions wait for the copies, so the pauses are short.
const SPEC: JobSpec =
    JobSpec { every: Duration::from_millis(25), retry_max: Duration::from_secs(1), ..JobSpec::DEFAULT };
/// How many commands are under way at a time.
const BATCH: usize = 16;

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn copy_contacts(self) {
        let mut job = self.leader_job("contact-copies", SPEC);
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(self.copy_queued(&progress)).await;
        }
    }

    /// Goes through the queue once. A domain that fails doesn't hold up the others.
    async fn copy_queued(&self, progress: &JobProgress) -> Result<(), JobError> {
        let mut after = None;
        let mut result = Ok(());
        while self.cluster.is_leader() {
            let names = transfer::contact_copies::queued(&self.cluster.store().view(), after, BATCH)?;
            after = names.last().cloned();
            if after.is_none() {
                break;
            }
            let results =
                join_all(names.iter().map(|name| async move {
                    self.copy_for(name).await.map_err(|error| error.context(name))
                }));
            result = results.await.into_iter().fold(result, Result::and);
            progress.report();
        }
        result
    }

    async fn copy_for(&self, name: &DomainName) -> Result<(), JobError> {
        let fresh = |_: &str| (new_handle(), random::bytes());
        let prepared = transfer::contact_copies::prepare(
            &self.cluster.store().view(),
            self.key_ring.keys(),
            name.clone(),
            fresh,
        );
        let command = prepared??;
        match self.submit(Command::ContactsCopy(command), Actor::System).await {
            // a superseded command is prepared again in the next pass
            Ok(Outcome::Done(_) | Outcome::Superseded) => Ok(()),
            Ok(other) => Err(other.into()),
            Err(reason) => Err(reason.into()),
        }
    }
}

/// A random handle, so that no registrar can take it first.
fn new_handle() -> String {
    format!("C{:015X}", random::u64() >> 4)
}
