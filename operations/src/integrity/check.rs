//! Checks links, indexes, counters and deadlines against the rows, and repairs what needs no guess.

use crate::{
    ApiError, Context, Mutation, Query, Workflow, api_error::ApiErrorKind, operation::Prepared,
    values::DateTime,
};
use data_encoding::HEXLOWER;
use registry::{
    Command,
    integrity::{DataRepair, Finding, Progress, RepairState, Report},
};
use ring::digest::{SHA256, digest};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use storage::{View, codec};

/// Starts a check of this node's state. If one is running, another follows it. Poll `data/status` until it has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CheckData {}

impl Workflow for CheckData {
    async fn execute(self, context: &Context) -> Result<DataStatus, ApiError> {
        // The view comes first, so that the check sees all that was acknowledged before.
        let view = context.view().await?;
        let started = context.services().control.start_data_check();
        started.map_err(|error| ApiError::new(ApiErrorKind::Unavailable, "no_check", error.to_string()))?;
        status(context, &view)
    }
}

/// Shows the running or the last check of this node, and whether a repair is under way.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowDataStatus {}

impl Query for ShowDataStatus {
    async fn run(self, context: &Context) -> Result<DataStatus, ApiError> {
        status(context, &context.view().await?)
    }
}

/// Repairs what this node's last check has found. Rows that are sound by now are left alone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RepairData {
    /// The `plan` of `data/status`.
    pub plan: String,
    /// For the journal, and for the sponsors of domains that change.
    pub reason: String,
}

impl Mutation for RepairData {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let last = context.services().control.data_check().last;
        let Some(run) = last.filter(|run| plan_id(&run.report.repair).as_ref() == Some(&self.plan)) else {
            let message =
                "this node's last check has no such plan; `namingo-admin data repair` shows the present one";
            return Err(ApiError::bad_request("plan", message));
        };
        Ok(Prepared::with_reason(Command::DataRepair(Box::new(run.report.repair.clone())), self.reason))
    }
}

/// What a node knows about its own checks.
#[derive(Clone, Debug, Default)]
pub struct DataCheckState {
    /// Set from the request for a check until its end.
    pub progress: Option<Progress>,
    /// Whether the last check ended without a result.
    pub has_failed: bool,
    pub last: Option<Arc<DataCheckRun>>,
}

/// A complete check.
#[derive(Debug)]
pub struct DataCheckRun {
    pub summary: DataCheckSummary,
    pub report: Report,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DataCheckSummary {
    /// The node whose state was checked.
    pub node: u64,
    /// The last log entry that it had applied when the check began.
    pub index: u64,
    pub ended: DateTime,
    pub took_ms: u64,
    /// How many rows were read. Most are read twice: for their checks, and for the digest.
    pub rows: u64,
    /// How many findings the repair corrects.
    pub repairable: u64,
    /// How many findings need a person.
    pub reported: u64,
}

impl DataCheckSummary {
    pub fn findings(&self) -> u64 {
        self.repairable + self.reported
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DataStatus {
    /// Set while a check runs. The findings and the plan are left out meanwhile.
    pub running: Option<DataCheckProgress>,
    /// Whether the last check ended without a result. `jobs/status` has the error.
    pub failed: bool,
    /// The check whose findings a long repair is correcting now.
    pub repairing: Option<String>,
    /// The last complete check since this node started.
    pub last: Option<DataCheckSummary>,
    /// The first 100 of each check.
    pub findings: Vec<DataFinding>,
    /// Identifies the repair of all repairable findings, if there are any.
    pub plan: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DataCheckProgress {
    pub table: String,
    /// How many rows of all tables were read so far.
    pub rows: u64,
}

/// A row that contradicts others. It has no personal data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DataFinding {
    /// A table and what was tested, such as `domain.hosts`.
    pub check: String,
    /// The object's name, or else the row's key.
    pub row: String,
    pub problem: String,
    pub repairable: bool,
    /// What the repair does, or else what staff can do.
    pub remedy: String,
}

impl From<&Finding> for DataFinding {
    fn from(finding: &Finding) -> DataFinding {
        let Finding { check, row, problem, is_repairable, remedy } = finding.clone();
        DataFinding { check, row, problem, repairable: is_repairable, remedy: remedy.to_owned() }
    }
}

fn status(context: &Context, view: &View) -> Result<DataStatus, ApiError> {
    let state = context.services().control.data_check();
    let report = state.last.as_deref().filter(|_| state.progress.is_none()).map(|run| &run.report);
    Ok(DataStatus {
        running: state.progress.map(|it| DataCheckProgress { table: it.table.to_owned(), rows: it.rows }),
        failed: state.has_failed,
        repairing: RepairState::running_check(view)?,
        last: state.last.as_deref().map(|run| run.summary),
        findings: report.iter().flat_map(|report| &report.findings).map(DataFinding::from).collect(),
        plan: report.and_then(|report| plan_id(&report.repair)),
    })
}

/// It stays the same for as long as checks find the same.
fn plan_id(repair: &DataRepair) -> Option<String> {
    let content = codec::encode(&(&repair.spans, repair.digest.map(|correction| correction.offset)));
    (!repair.is_empty()).then(|| HEXLOWER.encode(&digest(&SHA256, &content).as_ref()[..6]))
}
