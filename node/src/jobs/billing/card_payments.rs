//! Posts the top-ups, refunds and disputes that Stripe has and the ledger lacks.

use crate::{
    consensus::may_act_externally,
    fatal_error::FatalError,
    jobs::{JobError, Jobs},
};
use config::ClusterFile;
use job::{JobProgress, JobSpec};
use registry::{Actor, Command, Outcome, Refusal, repository};
use std::{
    sync::Arc,
    time::{Duration, UNIX_EPOCH},
};
use storage::StorageError;
use stripe::{Merchant, ObjectKind, Stripe, StripeError, Transaction};

const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(15),
    deadline: Duration::from_mins(30),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(15),
    grace: Duration::from_hours(1),
};
/// Most runs look back this far.
const RECENT: Duration = Duration::from_hours(7 * 24);
/// A dispute can take months, and a restore can take back any entry. So a new leader looks back this far, and then
/// every sixth hour.
const YEAR: Duration = Duration::from_hours(366 * 24);
const RUNS_BETWEEN_YEARS: u64 = 24;

#[derive(Debug, thiserror::Error)]
enum CardPaymentError {
    #[error(transparent)]
    Stripe(#[from] StripeError),
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error(transparent)]
    Job(#[from] JobError),
}

/// The account of `cluster.toml`. An edge never needs its key.
///
/// # Errors
/// The key can't be read, or is of the wrong mode.
pub fn stripe_account(file: &ClusterFile, node: u64) -> Result<Option<Arc<Stripe>>, FatalError> {
    let Some(config) = file.stripe.as_ref().filter(|_| file.nodes[&node].role.holds_keys()) else {
        return Ok(None);
    };
    let place = format!("{}: stripe", file.path.display());

    let key = mail::smtp::read_password(&file.resolve(&config.key_file));
    let key = key.map_err(|error| FatalError::with_context(&place, error))?;
    if key.contains("_test_") != file.repository.sandbox {
        return Err(FatalError::with_context(&place, StripeError::Mode));
    }
    let account = Stripe::new(&config.url, key, config.limits.clone());
    Ok(Some(Arc::new(account.map_err(|error| FatalError::with_context(&place, error))?)))
}

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn fetch_card_payments(self, account: Option<Arc<Stripe>>) {
        let Some(account) = account else { return };
        let every = self.job_registry.scale("stripe", SPEC.every);
        let mut job = self.outgoing_job("stripe", JobSpec { every, ..SPEC });
        let progress = job.progress();
        // The first run after a start, or after a restore, doesn't wait for a whole period.
        while !may_act_externally(&self.cluster) {
            tokio::time::sleep(crate::jobs::POLL_INTERVAL).await;
        }

        let mut runs = 0;
        job.next_in(Duration::ZERO);
        loop {
            if job.wait().await.was_interrupted {
                runs = 0;
            }
            let period = if runs % RUNS_BETWEEN_YEARS == 0 { YEAR } else { RECENT };
            let result = job.run(self.post_missing(&account, period, &progress)).await;
            runs += u64::from(result.is_some());
        }
    }

    async fn post_missing(
        &self,
        account: &Stripe,
        period: Duration,
        progress: &JobProgress,
    ) -> Result<(), CardPaymentError> {
        let view = || self.cluster.store().view();
        let repository = repository::load(&view()).map_err(JobError::from)?;
        let merchant = Merchant::new(&view(), &repository)?;
        // Stripe doesn't follow the clock of a test registry.
        let since = UNIX_EPOCH.elapsed().unwrap_or_default().saturating_sub(period);

        // Payments come first, so that they are posted even if the key may not read the others.
        for kind in [ObjectKind::Payments, ObjectKind::Refunds, ObjectKind::Disputes] {
            for transaction in account.transactions(&merchant, kind, since.as_secs()).await? {
                if transaction.is_missing(&view())? {
                    let posted = self.post_card_transaction(&transaction, &repository.name).await;
                    posted.map_err(|error| error.context(&transaction.booking.reference))?;
                }
                progress.report();
            }
        }
        Ok(())
    }

    /// What the ledger refuses waits for staff, like a bank transaction that names no registrar.
    async fn post_card_transaction(
        &self,
        transaction: &Transaction,
        repository: &str,
    ) -> Result<(), JobError> {
        let keys = self.key_ring.keys().for_repository(repository);
        let payment = transaction.to_card_payment(keys, random::bytes())?;

        match self.submit(Command::CardPayment(Box::new(payment)), Actor::System).await? {
            Outcome::Done(_) | Outcome::Refused(Refusal::Exists { .. }) => Ok(()),
            other => Err(other.into()),
        }
    }
}
