//! Closes months by themselves: on the seller's invoice day, and later if the cluster was down on that day. The leader adds
//! up on a view and sends one command for each account. The rule checks the sums, so a change of the leader in between
//! issues no invoice twice.

use super::Jobs;
use job::{Progress, Spec};
use registry::{Actor, Backend, Freshness, Outcome, Stop, Verb, money};
use std::time::Duration;
use storage::View;

/// Adding up a month is one step, which takes long in a large registry.
const SPEC: Spec = Spec {
    every: Duration::from_mins(1),
    deadline: Duration::from_mins(30),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(10),
    grace: Duration::from_hours(1),
};

impl Jobs {
    /// Runs until the task is dropped.
    pub(super) async fn close_months(self) {
        let mut job = self.outgoing_job("invoices", SPEC);
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(self.close_due(&progress)).await;
        }
    }

    async fn close_due(&self, progress: &Progress) -> Result<(), String> {
        let view = self.cluster.view(Freshness::Linearizable).await.map_err(|why| why.to_string())?;
        let found = tokio::task::spawn_blocking(move || due(&view)).await.map_err(|e| e.to_string())?;
        let (closings, waiting) = found.map_err(|why| format!("{why:?}"))?;
        if self.metrics.invoices_wait(waiting) < waiting {
            tracing::warn!(waiting, "invoices wait for a person; `money check` with their month says why");
        }
        for closing in closings {
            let month = closing.month;
            match self.submit(Verb::MonthClose(Box::new(closing)), Actor::System).await {
                Ok(Outcome::Done(_)) => progress.report(),
                // it is tried again with new sums
                other => return Err(format!("an account could not be closed for {month}: {other:?}")),
            }
        }
        Ok(())
    }
}

/// The accounts of the oldest month that can be closed now, and how many others wait for a person.
fn due(view: &View) -> Result<(Vec<money::MonthClose>, usize), Stop> {
    let month = money::next_to_close(view)?;
    let closings = month.map(|month| money::closings(view, month, &money::Rates::new())).transpose()?;
    Ok((closings.unwrap_or_default(), money::overdue_invoices(view)?.len()))
}
