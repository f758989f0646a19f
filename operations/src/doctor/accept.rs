//! Lets staff accept a finding until it changes, or reopen it.

use super::{
    DoctorReport, FindingStatus,
    run::{last_doctor_report, run_checks, run_doctor},
};
use crate::{ApiError, Context, Mutation, operation::Prepared};
use clap::Args;
use registry::{
    Command,
    cluster::accepted_findings::{FindingAccept, SeenFinding},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Accepts a finding until it changes. It stays listed, but no longer counts for the exit status and the alert.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AcceptFinding {
    /// The finding, such as escrow:example
    pub id: String,
    /// The reason, shown with the finding and kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for AcceptFinding {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        if self.reason.trim().is_empty() {
            return Err(ApiError::bad_request(
                "reason",
                "a reason is required: it is shown with the finding",
            ));
        }

        let find = |report: DoctorReport| {
            let finding =
                report.findings.iter().find(|it| it.id == self.id && it.status != FindingStatus::Ok)?;
            Some(SeenFinding { node: report.node, fingerprint: finding.fingerprint() })
        };
        // The last report is the one that the user has read.
        let mut seen = last_doctor_report(context.services(), &context.view().await?)?.and_then(find);
        if seen.is_none() && context.is_dry_run() {
            let _only_run = context.services().doctor_run.lock().await;
            seen = find(Box::pin(run_checks(context.services(), true)).await?.0);
        } else if seen.is_none() {
            seen = find(run_doctor(context.services(), true).await?);
        }
        if seen.is_none() {
            let message =
                format!("there is no finding {} to accept; `namingo-admin doctor` lists them", self.id);
            return Err(ApiError::bad_request("no_finding", message));
        }

        Ok(Prepared::with_reason(Command::FindingAccept(FindingAccept { id: self.id, seen }), self.reason))
    }
}

/// Ends the acceptance of a finding.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReopenFinding {
    /// The finding, such as escrow:example
    pub id: String,
}

impl Mutation for ReopenFinding {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::FindingAccept(FindingAccept { id: self.id, seen: None })))
    }
}
