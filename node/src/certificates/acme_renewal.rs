//! The jobs that get and renew this node's certificates from the ACME server.

use super::{Certificates, ChallengeExchange, ServerCertificate, acme_file, acme_names};
use crate::{consensus::RaftNode, fatal_error::FatalError};
use acme::{AcmeError, CertificateFile, Client, RenewalSchedule, Settings, unix_time};
use config::{CertificateSource, ClusterFile, TlsService, paths};
use job::{Job, JobRegistry, JobSpec};
use net::{Partitions, Shutdown};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::task::JoinSet;

/// The pauses keep failed validations within what public servers allow in an hour.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_secs(3600),
    deadline: Duration::from_secs(900),
    retry: Duration::from_secs(120),
    retry_max: Duration::from_secs(3600),
    grace: Duration::from_secs(3600),
};

/// This node's client, if it orders any certificate.
pub fn client(file: &ClusterFile, node: u64) -> Result<Option<Client>, FatalError> {
    let is_needed = TlsService::ALL.into_iter().any(|service| !acme_names(file, node, service).is_empty());
    let Some(config) = file.acme.clone().filter(|_| is_needed) else { return Ok(None) };
    let settings = Settings {
        directory: config.directory,
        email: config.email,
        ca_file: config.ca_file.map(|path| file.resolve(&path)),
        external_account: config.external_account.map(|(id, path)| (id, file.resolve(&path))),
        account_file: file.node_dir(node).join(paths::ACME).join("account.json"),
    };
    Client::new(settings).map(Some).map_err(FatalError::new)
}

/// What the renewal jobs of a node share.
pub struct RenewalContext<'a> {
    pub file: &'a ClusterFile,
    pub node: u64,
    pub partitions: &'a Partitions<RaftNode>,
    pub jobs: &'a JobRegistry,
    pub exchange: &'a ChallengeExchange,
}

impl Certificates {
    /// Starts a job for each certificate that comes from the ACME server.
    pub fn start_renewals(
        &self,
        tasks: &mut JoinSet<()>,
        context: &RenewalContext<'_>,
        shutdown: &Shutdown,
    ) -> Result<(), FatalError> {
        let RenewalContext { file, node, partitions, jobs, exchange } = *context;
        let Some((client, config)) = client(file, node)?.map(Arc::new).zip(file.acme.as_ref()) else {
            return Ok(());
        };

        for (service, certificate) in &self.0 {
            let CertificateSource::Acme(names) = &certificate.source else { continue };
            let path = acme_file(file, node, *service);
            let name = format!("acme-{service}");
            let mut renewal = Renewal {
                certificate: certificate.clone(),
                file: CertificateFile { path, directory: config.directory.clone(), names: names.clone() },
                client: client.clone(),
                exchange: exchange.clone(),
                node,
                partitions: partitions.clone(),
                schedule: None,
                ask_at: Instant::now(),
                speedup: jobs.speedup(&name),
            };

            let job = jobs.register(&name, SPEC);
            let mut shutdown = shutdown.clone();
            tasks.spawn(async move {
                tokio::select! {
                    () = shutdown.requested() => {}
                    () = renewal.run(job) => {}
                }
            });
        }
        Ok(())
    }
}

struct Renewal {
    certificate: ServerCertificate,
    file: CertificateFile,
    client: Arc<Client>,
    exchange: ChallengeExchange,
    node: u64,
    /// The nodes of the first one answer challenges too.
    partitions: Partitions<RaftNode>,
    /// `None`: there is no certificate.
    schedule: Option<RenewalSchedule>,
    /// When to ask for renewal information again.
    ask_at: Instant,
    speedup: u32,
}

impl Renewal {
    async fn run(&mut self, mut job: Job) {
        job.next_in(Duration::ZERO);
        loop {
            job.wait().await;
            // A new certificate that is due at once means a wrong clock or window. Don't order again and again.
            if let Some(left_s) = job.run(Box::pin(self.renew_if_due())).await.filter(|left_s| *left_s > 0) {
                let until_request = self.ask_at.saturating_duration_since(Instant::now());
                job.next_in(SPEC.every.min(until_request).min(Duration::from_secs(left_s.unsigned_abs())));
            }
        }
    }

    /// Returns the seconds until the next renewal.
    async fn renew_if_due(&mut self) -> Result<i64, AcmeError> {
        let left_s = self.update_schedule().await;
        if left_s > 0 {
            return Ok(left_s);
        }

        self.client
            .renew(&self.file, |challenge| {
                self.exchange.publish(self.node, self.partitions.get(0), challenge)
            })
            .await?;
        let fingerprint = self.certificate.install(&self.file.path, &self.file.path)?;
        let service = self.certificate.owner.as_str();
        let names = self.file.names.join(" ");
        tracing::info!(service, names, %fingerprint, "new connections get a new certificate from the ACME server");
        Ok(self.update_schedule().await)
    }

    /// Asks for renewal information if it is time, and returns the seconds until the renewal.
    async fn update_schedule(&mut self) -> i64 {
        let service = self.certificate.owner.as_str();
        let issued = self.file.issued();
        if issued.as_ref() != self.schedule.as_ref().map(|schedule| &schedule.certificate) {
            self.schedule = issued.map(RenewalSchedule::new);
            self.ask_at = Instant::now();
        }

        if let Some(schedule) = &mut self.schedule
            && self.ask_at <= Instant::now()
        {
            let before = schedule.renew_at_s;
            if let Err(error) = schedule.refresh(&self.client, random::u64()).await {
                tracing::warn!(service, %error, "no renewal information; the time of renewal stays");
            } else if schedule.renew_at_s != before {
                let at = registry::Timestamp(schedule.renew_at_s.max(0) * 1000);
                let explanation = schedule.explanation_url.as_deref();
                tracing::info!(service, %at, explanation, "the ACME server suggests a time of renewal");
            }
            self.ask_at = Instant::now() + schedule.ask_again_in / self.speedup;
        }

        let due_s = self.schedule.as_ref().map_or(0, |schedule| schedule.renew_at_s);
        self.certificate.metrics.set_renewal_due(service, due_s);
        due_s - unix_time()
    }
}
