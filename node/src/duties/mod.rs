//! The leader's jobs that send escrow deposits and reports to ICANN, and exchange files with the Trademark
//! Clearinghouse. `registry::duties` and `registry::clearinghouse` say what is due, and keep the record.
//!
//! These jobs may not work out a deadline themselves.

mod deposits;
mod lordn;
mod metrics;
mod pack_deposit;
mod reports;
mod tmch_lists;

pub use metrics::DutyCollector;

use crate::jobs::{JobError, Jobs};
use config::ClusterFile;
use job::JobSpec;
use operations::{ApiError, duties::DestinationCredentials, migration::DepositServices};
use registry::{
    Actor, Command, DomainName, Outcome, Timestamp,
    duties::{
        self, Channel, DeliveryId, DeliveryKind, DeliveryRecord, DeliveryState, DeliveryStep, Destination,
    },
};
use std::{
    path::PathBuf,
    time::{Duration, Instant},
};
use storage::{Read, StorageError, View};
use tokio::task::JoinSet;

/// Writing a deposit reports its progress, and an upload has its own deadline.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_secs(1),
    deadline: Duration::from_mins(10),
    retry: Duration::from_secs(5),
    retry_max: Duration::from_mins(5),
    grace: Duration::from_hours(3),
};
/// How long a node keeps the state of midnight for deposits that are not delivered.
const MIDNIGHT_KEPT: Duration = Duration::from_hours(6);

#[derive(Debug, thiserror::Error)]
enum DeliveryError {
    #[error(transparent)]
    Job(#[from] JobError),
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error("{}", .0.message)]
    Operation(Box<ApiError>),
    #[error(transparent)]
    OpenPgp(#[from] openpgp::OpenPgpError),
    #[error(transparent)]
    Pack(#[from] ::delivery::ryde::RydeError),
    #[error(transparent)]
    Sftp(#[from] ::delivery::sftp::SftpError),
    #[error(transparent)]
    Api(#[from] ::delivery::icann_api::IcannApiError),
    #[error(transparent)]
    Tmdb(#[from] ::delivery::tmdb::TmdbError),
    #[error("the Clearinghouse's log can't be used: {0}")]
    LordnLog(#[from] tmch::lists::CsvError),
    #[error("the deposit can't be written: {0}")]
    Io(#[from] std::io::Error),
    #[error("the deposit failed its verification, and was not sent: {0}")]
    Invalid(String),
    #[error("the deposit that was encrypted is not the one that was verified")]
    Changed,
    #[error("the server loses the uploaded files, or has files of every revision")]
    Unsettled,
    #[error("{id}: {cause}")]
    Of { id: String, cause: Box<DeliveryError> },
}

impl From<ApiError> for DeliveryError {
    fn from(error: ApiError) -> DeliveryError {
        DeliveryError::Operation(Box::new(error))
    }
}

/// The public URL of RDAP: the first that `cluster.toml` names, or else the first address.
pub fn rdap_url(file: &ClusterFile) -> Option<String> {
    let all = || file.nodes.values().map(|node| &node.addresses);
    all()
        .find_map(|it| it.rdap_url.clone())
        .or_else(|| all().find_map(|it| it.rdap).map(|at| format!("http://{at}/")))
}

pub fn deposit_services(view: &View, rdap_url: Option<&str>) -> Result<DepositServices, StorageError> {
    let menu = epp::greeting::ServiceMenu::read(view)?;
    let epp_extensions = menu.extensions.iter().map(|extension| extension.uri().to_owned()).collect();
    Ok(DepositServices { epp_extensions, rdap_url: rdap_url.map(str::to_owned) })
}

/// The deposits of the current period that are not delivered.
fn open_deposits(view: &View) -> Result<Vec<DeliveryId>, StorageError> {
    let mut open = Vec::new();
    for (tld, channel, destination) in duties::destinations(view)? {
        let kind = match channel {
            Channel::Escrow => DeliveryKind::Deposit,
            Channel::Brda => DeliveryKind::Brda,
            Channel::IcannApi | Channel::Tmdb => continue,
        };
        let id = DeliveryId {
            tld,
            kind,
            period: kind.period_at(&destination, Timestamp(view.header().state_time)),
        };
        if id.load(view)?.is_none_or(|record| record.state != DeliveryState::Delivered) {
            open.push(id);
        }
    }
    Ok(open)
}

impl Jobs {
    /// `folder` is where deposits wait for their upload, encrypted.
    pub fn start_deliveries(&self, tasks: &mut JoinSet<()>, folder: PathBuf) {
        tasks.spawn(self.clone().send_deposits(folder));
        tasks.spawn(self.clone().send_reports());
        tasks.spawn(self.clone().refresh_tmch_lists());
        tasks.spawn(self.clone().send_lordn());
    }

    /// Releases the state of midnight when no deposit needs it any more. Every node does this.
    pub async fn release_midnight(self) {
        let mut job = self.job_registry.register("midnight-state", JobSpec::DEFAULT);
        let mut first_seen: Option<(Timestamp, Instant)> = None;
        loop {
            job.wait().await;
            let release = async {
                let Some((midnight, _)) = self.cluster.midnight().get() else { return Ok(()) };
                let seen = first_seen.filter(|(at, _)| *at == midnight).unwrap_or((midnight, Instant::now()));
                first_seen = Some(seen);
                let view = self.cluster.store().view();
                let makes_deposits = self.key_ring.keys().current().is_ok();
                // the view is kept just before the batch that passes midnight is published
                let is_needed = makes_deposits
                    && (view.header().state_time < midnight.0
                        || open_deposits(&view)?.iter().any(|id| id.period == midnight));
                if !is_needed || seen.1.elapsed() > MIDNIGHT_KEPT {
                    self.cluster.midnight().release_of(midnight);
                }
                Ok::<(), StorageError>(())
            };
            job.run(release).await;
        }
    }

    async fn record(&self, id: &DeliveryId, attempt: u32, step: DeliveryStep) -> Result<(), JobError> {
        let record = DeliveryRecord { id: id.clone(), attempt, step };
        self.submit_step(Command::DeliveryRecord(Box::new(record))).await
    }

    async fn submit_step(&self, command: Command) -> Result<(), JobError> {
        match self.submit(command, Actor::System).await? {
            Outcome::Done(_) => Ok(()),
            Outcome::Refused(refusal) => Err(JobError::Refused(Box::new(refusal))),
            other => Err(other.into()),
        }
    }

    /// Puts an error into the delivery's record, unless it is there already, and names the delivery in it.
    async fn record_failure(&self, id: &DeliveryId, cause: DeliveryError) -> DeliveryError {
        let error = DeliveryStep::kept_text(&cause.to_string());
        let record = id.load(&self.cluster.store().view()).ok().flatten().unwrap_or_default();
        let is_new = record.error.as_ref() != Some(&error) && !matches!(cause, DeliveryError::Job(_));
        if is_new && let Err(unrecorded) = self.record(id, record.attempt, DeliveryStep::Fail { error }).await
        {
            tracing::warn!(%id, error = %unrecorded, "a failure could not be recorded");
        }
        DeliveryError::Of { id: id.to_string(), cause: Box::new(cause) }
    }

    /// `None`: the destination was removed.
    fn destination(
        &self,
        tld: &DomainName,
        channel: Channel,
    ) -> Result<Option<(Destination, DestinationCredentials)>, DeliveryError> {
        let view = self.cluster.store().view();
        let Some(destination) = duties::destination(&view, tld, channel)? else { return Ok(None) };
        let repository = registry::repository::load(&view).map_err(JobError::from)?.name;
        let credentials = DestinationCredentials::load(
            &view,
            self.key_ring.keys().for_repository(&repository),
            tld,
            channel,
        )?;
        Ok(Some((destination, credentials)))
    }
}
