//! Delivers webhooks. One loop follows the journal for all endpoints, and starts a task for each that has work. It
//! never waits for such a task, so a dead receiver delays nobody else.

mod find_batches;
mod probes;
mod seal_urls;
mod send_batch;

use super::{JobError, Jobs};
use crate::{registry_clock, trusted_authorities};
use config::{ClusterFile, WebhooksConfig};
use find_batches::Progress;
use job::JobSpec;
use probes::FailedProbe;
use std::{sync::Arc, time::Duration};
use tokio::task::JoinSet;

const NAME: &str = "webhooks";
const SPEC: JobSpec =
    JobSpec { every: Duration::from_millis(200), retry_max: Duration::from_secs(10), ..JobSpec::DEFAULT };

#[derive(Debug, thiserror::Error)]
enum WebhookError {
    #[error(transparent)]
    Job(#[from] JobError),
    #[error(transparent)]
    Task(#[from] tokio::task::JoinError),
    #[error(transparent)]
    Trust(#[from] std::io::Error),
}

/// What the tasks share.
struct Sender {
    jobs: Jobs,
    config: WebhooksConfig,
    tls: rustls::ClientConfig,
}

/// What a leader remembers between runs. Dropping it ends the tasks.
#[derive(Default)]
struct Dispatcher {
    progress: Progress,
    /// Each returns the number of its endpoint.
    tasks: JoinSet<(u64, Result<Option<FailedProbe>, JobError>)>,
    /// Built for the first delivery, because that reads the system's authorities from disk.
    sender: Option<Arc<Sender>>,
}

impl Jobs {
    pub(super) fn start_webhooks(&self, tasks: &mut JoinSet<()>, file: &ClusterFile) {
        let ca_file = file.webhooks.ca_file.as_ref().map(|path| file.resolve(path));
        tasks.spawn(self.clone().deliver_webhooks(WebhooksConfig { ca_file, ..file.webhooks.clone() }));
    }

    /// Runs until the task is dropped.
    async fn deliver_webhooks(self, config: WebhooksConfig) {
        let mut job = self.outgoing_job(NAME, SPEC);
        let mut dispatcher = Dispatcher::default();
        loop {
            if job.wait().await.was_interrupted {
                dispatcher = Dispatcher::default();
            }
            // Only the registry's own faults fail a run. The next one starts from the stored cursors.
            if job.run(dispatcher.run(&self, &config)).await.is_none() {
                dispatcher = Dispatcher::default();
            }
        }
    }
}

impl Dispatcher {
    async fn run(&mut self, jobs: &Jobs, config: &WebhooksConfig) -> Result<(), WebhookError> {
        while let Some(finished) = self.tasks.try_join_next() {
            let (id, result) = finished?;
            self.progress.busy.remove(&id);
            if let Some((failed, probes)) = result?.zip(self.progress.probes.get_mut(&id)) {
                probes.note_failure(failed, registry_clock::now());
            }
        }

        // The view is taken after that, so it has the reports of the finished tasks.
        let view = jobs.cluster.store().view();
        let mut progress = std::mem::take(&mut self.progress);
        let speedup = jobs.job_registry.speedup(&format!("{NAME}-probe"));
        let search = move || {
            progress.find_batches(&view, registry_clock::now(), speedup).map(|found| (progress, found))
        };
        let (progress, batches) = tokio::task::spawn_blocking(search).await??;
        self.progress = progress;

        for batch in batches {
            let sender = self.sender(jobs, config).await?;
            let id = batch.endpoint.id;
            self.progress.busy.insert(id);
            self.tasks.spawn(async move { (id, Box::pin(sender.send_batch(&batch)).await) });
        }
        Ok(Box::pin(jobs.seal_next_webhook_url()).await?)
    }

    async fn sender(&mut self, jobs: &Jobs, config: &WebhooksConfig) -> Result<Arc<Sender>, WebhookError> {
        if let Some(sender) = &self.sender {
            return Ok(sender.clone());
        }
        let tls = trusted_authorities::client_config(config.ca_file.as_deref()).await?;
        Ok(self.sender.insert(Arc::new(Sender { jobs: jobs.clone(), config: config.clone(), tls })).clone())
    }
}
