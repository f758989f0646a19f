//! Calls the operator's monitoring service for as long as the registry could send a mail about a failure. That service
//! raises the alarm when the calls stop.

use crate::{
    jobs::{JobError, Jobs},
    trusted_authorities,
};
use http_client::{Addresses, Client, ClientOptions, HttpError, Method};
use job::JobSpec;
use mail::smtp::reread_password;
use registry::{Backend, Freshness, mail::outbox};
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

#[derive(Debug, thiserror::Error)]
enum HeartbeatError {
    #[error("{}: it must be readable, and have the heartbeat's URL in its first line", .0.display())]
    UrlFile(PathBuf),
    #[error("no heartbeat is sent while the mail server takes no mail; see `namingo-admin mail status`")]
    MailStuck,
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
    if has_mail_server && outbox::load_cursor(&view).map_err(JobError::from)?.server_error.is_some() {
        return Err(HeartbeatError::MailStuck);
    }
    drop(view);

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
