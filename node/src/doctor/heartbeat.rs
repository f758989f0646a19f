//! Calls the operator's monitoring service for as long as the registry could send a mail about a failure. That service
//! raises the alarm when the calls stop.

use crate::{
    jobs::{JobError, Jobs},
    trusted_authorities,
};
use http_client::{Addresses, Client, ClientOptions, HttpError, Method};
use job::{JobRegistry, JobSpec};
use mail::smtp::reread_password;
use registry::{
    Backend, Freshness,
    mail::{outbox, urgent},
};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};

const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(1),
    deadline: Duration::from_mins(2),
    retry: Duration::from_secs(10),
    ..JobSpec::DEFAULT
};
const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// A change of the leader can fail one run of the checks.
const FAILED_RUNS_MAX: u32 = 1;

#[derive(Debug, thiserror::Error)]
enum HeartbeatError {
    #[error("{}: it must be readable, and have the heartbeat's URL in its first line", .0.display())]
    UrlFile(PathBuf),
    #[error("no heartbeat is sent while the mail server takes no mail; see `namingo-admin mail status`")]
    MailStuck,
    #[error("no heartbeat is sent while a mail about a failure is refused; see `namingo-admin mail status`")]
    MailRefused,
    #[error("no heartbeat is sent while the job doctor fails; see `namingo-admin jobs status`")]
    ChecksStuck,
    #[error("the heartbeat's URL can't be called: {0}")]
    Http(String),
    #[error("the heartbeat's URL answered with the HTTP status {0}; redirects are not followed")]
    Status(u16),
    #[error(transparent)]
    Job(#[from] JobError),
}

impl From<HttpError> for HeartbeatError {
    fn from(error: HttpError) -> HeartbeatError {
        // The URL is a secret.
        HeartbeatError::Http(error.without_url().with_causes())
    }
}

/// Runs until the task is dropped. A restored copy stays silent, so that it can't stand in for the registry.
pub(super) async fn run(jobs: Jobs, url_file: PathBuf, has_mail_server: bool) {
    let every = jobs.job_registry.scale("heartbeat", SPEC.every);
    let mut job = jobs.outgoing_job("heartbeat", JobSpec { every, ..SPEC });
    loop {
        job.wait().await;
        job.run(Box::pin(send(&jobs, &url_file, has_mail_server))).await;
    }
}

async fn send(jobs: &Jobs, url_file: &Path, has_mail_server: bool) -> Result<(), HeartbeatError> {
    // A leader that is cut off may still think that it leads. This needs a majority.
    let view = jobs.cluster.view(Freshness::Linearizable).await.map_err(JobError::from)?;
    if has_mail_server && outbox::server_closed_since(&view).map_err(JobError::from)?.is_some() {
        return Err(HeartbeatError::MailStuck);
    }
    // This covers a server that breaks every session.
    if has_mail_server && urgent::is_any_refused(&view).map_err(JobError::from)? {
        return Err(HeartbeatError::MailRefused);
    }
    drop(view);
    if are_checks_stuck(&jobs.job_registry) {
        return Err(HeartbeatError::ChecksStuck);
    }

    let url = reread_password(url_file).await.map_err(|_| HeartbeatError::UrlFile(url_file.into()))?;
    let tls = trusted_authorities::client_config(None).await;
    let client = Client::new(ClientOptions {
        deadline: CALL_TIMEOUT,
        addresses: Addresses::Any,
        tls: Some(tls.map_err(|error| HeartbeatError::Http(error.to_string()))?),
        user_agent: Some("namingo"),
    })?;

    // The body is not read.
    let status = client.request(Method::GET, &url).send(0).await?.status();
    if status.is_success() { Ok(()) } else { Err(HeartbeatError::Status(status.as_u16())) }
}

/// Whether the checks can't run, or can't record their mail. A leader with a full disk still reads, but can't write.
fn are_checks_stuck(job_registry: &JobRegistry) -> bool {
    let checks = job_registry.status().into_iter().find(|status| status.name == super::JOB_NAME);
    checks.is_some_and(|status| status.overdue || status.consecutive_failures > FAILED_RUNS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn checks_that_keep_failing_stop_the_heartbeat_until_they_run_again() {
        let job_registry = JobRegistry::default();
        let mut checks = job_registry.register(crate::doctor::JOB_NAME, JobSpec::DEFAULT);
        let mut other = job_registry.register("backup", JobSpec::DEFAULT);
        let failure = || async { Err::<(), &str>("the disk is full") };

        other.run(failure()).await;
        other.run(failure()).await;
        checks.run(failure()).await;
        assert!(!are_checks_stuck(&job_registry));

        checks.run(failure()).await;
        assert!(are_checks_stuck(&job_registry));

        checks.run(async { Ok::<(), &str>(()) }).await;
        assert!(!are_checks_stuck(&job_registry));
    }
}
