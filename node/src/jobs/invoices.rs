//! Closes months by themselves: on the seller's invoice day, and later if the cluster was down on that day. The leader adds
//! up on a view and sends one command for each account. The rule checks the sums, so a change of the leader in between
//! issues no invoice twice.

use super::Jobs;
use crate::consensus::speaks;
use registry::{Actor, Backend, Freshness, Outcome, Stop, Verb, money};
use std::time::Duration;
use storage::View;

/// How often the leader looks whether a month can be closed.
const LOOK: Duration = Duration::from_secs(60);

impl Jobs {
    /// Runs until the task is dropped.
    pub(super) async fn close_months(self) {
        loop {
            tokio::time::sleep(LOOK).await;
            // a restored copy issues nothing until a person allows it
            if !speaks(&self.cluster) {
                continue;
            }
            let Ok(view) = self.cluster.view(Freshness::Linearizable).await else { continue };
            match tokio::task::spawn_blocking(move || due(&view)).await {
                Ok(Ok((closings, waiting))) => {
                    if self.metrics.invoices_wait(waiting) < waiting {
                        tracing::warn!(waiting, "invoices wait for a person; `money check MONTH` says why");
                    }
                    self.close(closings).await;
                }
                Ok(Err(why)) => tracing::error!(?why, "months can't be closed by themselves"),
                Err(panic) => tracing::error!(%panic, "months can't be closed by themselves"),
            }
        }
    }

    async fn close(&self, closings: Vec<money::MonthClose>) {
        for closing in closings {
            let month = closing.month;
            match self.submit(Verb::MonthClose(Box::new(closing)), Actor::System).await {
                Ok(Outcome::Done(_)) => {}
                // it is tried again with new sums
                other => {
                    tracing::warn!(%month, ?other, "an account could not be closed yet");
                    return;
                }
            }
        }
    }
}

/// The accounts of the oldest month that can be closed now, and how many others wait for a person.
fn due(view: &View) -> Result<(Vec<money::MonthClose>, usize), Stop> {
    let month = money::next_to_close(view)?;
    let closings = month.map(|month| money::closings(view, month, &money::Rates::new())).transpose()?;
    Ok((closings.unwrap_or_default(), money::overdue_invoices(view)?.len()))
}
