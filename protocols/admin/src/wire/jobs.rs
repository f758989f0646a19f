//! Background jobs, and their outgoing effects, such as zone changes, which are held back after a restore.

use super::{DateTime, Operation, Receipt};
use serde::{Deserialize, Serialize};

/// Requests [`JobsStatus`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowJobs {}

/// Whether outgoing effects are held back, and how the background jobs do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobsStatus {
    /// Since when they are held back; absent if they are not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held_since: Option<DateTime>,
    /// The published zones, whose changes wait in the meantime.
    pub zones: Vec<String>,
    /// The active jobs of all nodes that answered, by node and name.
    #[serde(default)]
    pub jobs: Vec<JobView>,
    /// Nodes that did not answer, or whose version doesn't report its jobs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unreachable_nodes: Vec<u64>,
}

/// A background job on one node, since that node started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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

/// Releases everything that was held back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ResumeJobs {}

/// Discards the waiting changes: zones stay as last published until somebody unfreezes them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DiscardHeldEffects {}

/// What was discarded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldEffectsDiscarded {
    /// The zones that are frozen now.
    pub frozen: Vec<String>,
    pub svtrid: String,
}

impl Operation for DiscardHeldEffects {
    const NAME: &'static str = "jobs/discard";
    type Reply = HeldEffectsDiscarded;
}

impl Operation for ShowJobs {
    const NAME: &'static str = "jobs/status";
    type Reply = JobsStatus;
}

impl Operation for ResumeJobs {
    const NAME: &'static str = "jobs/resume";
    type Reply = Receipt;
}
