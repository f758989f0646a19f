//! The state of the background jobs of all nodes.

use crate::{ApiError, Context, Query, values::DateTime};
use registry::{
    Freshness,
    billing::InvoiceNumber,
    repository::{restore_hold, skipped_numbers::NumberSeries},
    types::time::Month,
    view::state_time,
    zone::{self, PublishedZone},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{StorageError, View};

/// Shows the background jobs of all nodes, and whether outgoing effects are on hold after a restore.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowJobs {}

impl Query for ShowJobs {
    async fn run(self, context: &Context) -> Result<JobsStatus, ApiError> {
        let control = &context.services().control;
        let (jobs, unreachable_nodes) = control.jobs(&[]).await;
        if control.is_edge() {
            return Ok(JobsStatus { jobs, is_from_edge: true, ..JobsStatus::default() });
        }

        // The jobs' errors matter most when the cluster doesn't work.
        let view = match context.view().await {
            Ok(view) => view,
            Err(error) => context.services().backend.view(Freshness::Local).await.map_err(|_| error)?,
        };
        let zones = published_zones(&view)?.into_iter().map(|(name, _)| name).collect();
        let held_since = restore_hold::since(&view)?.map(DateTime);
        let next = |is_credit: bool| held_since.is_some().then(|| next_number(&view, is_credit)).transpose();
        let next_invoice = next(false)?;
        let next_credit_note = next(true)?;
        Ok(JobsStatus {
            held_since,
            next_invoice,
            next_credit_note,
            zones,
            jobs,
            unreachable_nodes,
            is_from_edge: false,
        })
    }
}

/// Whether outgoing effects are held back, and how the background jobs do.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct JobsStatus {
    /// Since when they are held back; absent if they are not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held_since: Option<DateTime>,
    /// The number that the next invoice gets; only during the hold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_invoice: Option<String>,
    /// The same for credit notes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_credit_note: Option<String>,
    /// The published zones, whose changes wait in the meantime.
    pub zones: Vec<String>,
    /// The active jobs of all nodes that answered, by node and name.
    #[serde(default)]
    pub jobs: Vec<JobView>,
    /// Nodes that did not answer, or whose version doesn't report its jobs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unreachable_nodes: Vec<u64>,
    /// Whether an edge has answered. It knows only its own jobs, and neither the hold nor the zones.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_from_edge: bool,
}

/// A background job on one node, since that node started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct JobView {
    pub node: u64,
    pub name: String,
    /// Whether it has had no success for `overdue_after_s`.
    pub overdue: bool,
    pub overdue_after_s: u64,
    /// Failed runs since the last success.
    pub consecutive_failures: u32,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_success: Option<DateTime>,
    /// The last error and its time stay after the job has recovered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_error_at: Option<DateTime>,
}

impl JobView {
    /// `ok`, `failing` or `overdue`.
    pub fn state(&self) -> &'static str {
        match (self.overdue, self.consecutive_failures) {
            (true, _) => "overdue",
            (false, 1..) => "failing",
            (false, 0) => "ok",
        }
    }
}

fn next_number(view: &View, is_credit: bool) -> Result<String, StorageError> {
    let none = InvoiceNumber { is_credit, year: Month::of(state_time(view)).year(), nth: 0 };
    Ok(InvoiceNumber { nth: NumberSeries::of_invoice(none).next(view)?, ..none }.to_string())
}

/// The published zones.
pub(super) fn published_zones(view: &View) -> Result<Vec<(String, PublishedZone)>, StorageError> {
    let published = |zone: &PublishedZone| zone.serial.is_some();
    let all = zone::all(view)?.into_iter();
    Ok(all.filter_map(|(name, zone)| Some((name.to_string(), zone.filter(published)?))).collect())
}
