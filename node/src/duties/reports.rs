//! Sends the queued reports to ICANN, and records its responses.

use super::{DeliveryError, SPEC};
use crate::jobs::Jobs;
use ::delivery::icann_api::{IcannApi, Report, ReportKind};
use job::JobProgress;
use registry::{
    duties::{self, DeliveryId, DeliveryKind, DeliveryStep, Destination, Endpoint},
    tld,
};
use std::collections::BTreeSet;

impl Jobs {
    /// Runs until the task is dropped.
    pub(super) async fn send_reports(self) {
        let mut job = self.outgoing_job("icann-api", SPEC);
        let progress = job.progress();
        let mut client = None;
        loop {
            job.wait().await;
            job.run(Box::pin(self.send_queued(&mut client, &progress))).await;
        }
    }

    /// After a failure, the TLD's other reports wait too, because ICANN limits failed logins.
    async fn send_queued(
        &self,
        client: &mut Option<IcannApi>,
        progress: &JobProgress,
    ) -> Result<(), DeliveryError> {
        let mut failed = BTreeSet::new();
        let mut result = Ok(());
        let queued = duties::queued_reports(&self.cluster.store().view())?;
        for id in queued {
            if !failed.contains(&id.tld)
                && let Err(cause) = self.send_report(client, &id).await
            {
                result = result.and(Err(self.record_failure(&id, cause).await));
                failed.insert(id.tld);
            }
            progress.report();
        }
        result
    }

    async fn send_report(&self, client: &mut Option<IcannApi>, id: &DeliveryId) -> Result<(), DeliveryError> {
        let Some((Destination { endpoint: Endpoint::Api(api), .. }, credentials)) =
            self.destination(&id.tld, id.kind.channel())?
        else {
            return Ok(());
        };
        let found = {
            let view = self.cluster.store().view();
            id.load(&view)?.zip(tld::by_name(&view, &id.tld)?)
        };
        let Some((record, tld)) = found else { return Ok(()) };

        let (kind, name) = match id.kind {
            DeliveryKind::TransactionsReport => (ReportKind::Transactions, id.kind.period_name(id.period)),
            DeliveryKind::ActivityReport => (ReportKind::Activity, id.kind.period_name(id.period)),
            _ => (ReportKind::Deposit, id.deposit_id(tld.id)),
        };

        let client = match client {
            Some(client) => client,
            None => {
                // an error means that the process has a provider already
                drop(net::tls::provider().install_default());
                client.insert(IcannApi::new()?)
            }
        };

        let url = api.url.as_str();
        let user = api.user.as_str();
        let password = credentials.password.expose();
        let report =
            Report { url, user, password, kind, tld: id.tld.as_str(), id: &name, body: &record.body };
        let result = client.send(&report).await?;

        let code = Some(result.code);
        let message = DeliveryStep::kept_text(&result.message);
        let step = match result.is_accepted() {
            true => DeliveryStep::Deliver { code, message },
            false => {
                tracing::warn!(%id, code = result.code, reason = message, "ICANN rejected a report");
                DeliveryStep::Reject { code, message }
            }
        };
        Ok(self.record(id, record.attempt, step).await?)
    }
}
