//! Closes months automatically: on the seller's invoice day, and later if the cluster was down on that day. The leader
//! computes the totals on a view and sends one command for each account. The rule checks them, so a change of the leader
//! in between issues no invoice twice.

use crate::jobs::{JobError, Jobs};
use job::{JobProgress, JobSpec};
use registry::{Actor, Backend, Command, Freshness, Outcome, RuleError, billing};
use std::time::Duration;
use storage::View;

/// Adding up a month is one step, which takes long in a large registry.
const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(1),
    deadline: Duration::from_mins(30),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(10),
    grace: Duration::from_hours(1),
};

impl Jobs {
    /// Runs until the task is dropped.
    pub(crate) async fn close_months(self) {
        let mut job = self.outgoing_job("invoices", SPEC);
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(self.close_due(&progress)).await;
        }
    }

    async fn close_due(&self, progress: &JobProgress) -> Result<(), JobError> {
        let view = self.cluster.view(Freshness::Linearizable).await?;
        let metrics = self.metrics.clone();
        let found = tokio::task::spawn_blocking(move || {
            let unpaid = billing::unpaid_invoices(&view)?;
            let now = registry::view::state_time(&view);
            let overdue =
                unpaid.iter().filter(|(one, open)| one.status(*open, now) == billing::InvoiceStatus::Overdue);
            metrics.set_receivables(overdue.count(), billing::unassigned_count(&view)?);
            due_closings(&view)
        });
        let found = found.await?;
        let (closings, waiting) = found?;

        if self.metrics.set_invoices_waiting(waiting) < waiting {
            tracing::warn!(waiting, "invoices need attention; `billing reconcile` with their month says why");
        }

        let mut result = Ok(());
        for closing in closings {
            let month = closing.month;
            let failed = |other| {
                Err(JobError::of_command(other)
                    .context(format!("an account could not be closed for {month}")))
            };
            match self.submit(Command::MonthClose(Box::new(closing)), Actor::System).await {
                Ok(Outcome::Done(_)) => progress.report(),
                // A defect of one account must not hold up the invoices of the others.
                other @ Ok(Outcome::Internal) => result = failed(other),
                // it is tried again with new sums
                other => return failed(other),
            }
        }
        result
    }
}

/// The accounts of the oldest month that can be closed now, and how many others wait for staff.
fn due_closings(view: &View) -> Result<(Vec<billing::MonthClose>, usize), RuleError> {
    let month = billing::next_to_close(view)?;
    let closings = month
        .map(|month| billing::prepare_month_end(view, month, &billing::ExchangeRates::new()))
        .transpose()?;
    Ok((closings.unwrap_or_default(), billing::overdue_invoices(view)?.len()))
}
