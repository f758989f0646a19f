//! Drills: deliberate faults, and how the cluster coped.

use crate::{ApiError, ApiErrorKind, Context, DateTime, ParseFieldError, Query, Workflow};
use registry::cluster::drill_results::Drill;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::str::FromStr;

words::words! {
    /// The fault that a drill causes.
    #[derive(Default, Serialize, Deserialize, JsonSchema)]
    #[serde(rename_all = "kebab-case")]
    pub enum DrillKind {
        /// The leader's process is killed, and restarted a moment later.
        #[default]
        KillLeader = "kill-leader",
        /// The leader and the other nodes lose contact.
        Partition = "partition",
        /// Every node except the watching one is restarted, one after the other.
        RollingRestart = "rolling-restart",
        /// The leader's disk is full.
        FullDisk = "full-disk",
        /// The leader's clock jumps by an hour.
        ClockJump = "clock-jump",
        /// The newest backup is restored on the side, and compared with its digest.
        Restore = "restore",
        /// A byte changes in a follower's state file, and the follower repairs itself.
        DamagedDisk = "damaged-disk",
        /// Every voter's disk takes 200 ms longer for a sync, and the leader hands over.
        SlowDisk = "slow-disk",
        /// The leader's large messages vanish while its small ones arrive, and it steps aside.
        StuckLink = "stuck-link",
    }
}

impl FromStr for DrillKind {
    type Err = ParseFieldError;

    fn from_str(text: &str) -> Result<DrillKind, ParseFieldError> {
        let names = || DrillKind::ALL.map(DrillKind::as_str).join(", ");
        DrillKind::parse(text).ok_or_else(|| ParseFieldError::DrillKind { known: names() })
    }
}

/// Starts a drill: a deliberate fault, to see how the cluster copes. The node that gets this request watches, and is
/// affected only by `slow-disk`. Poll `drill/status` for progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StartDrill {
    /// The fault to cause.
    pub kind: DrillKind,
}

impl Workflow for StartDrill {
    async fn execute(self, context: &Context) -> Result<DrillReport, ApiError> {
        let started = context.services().control.start_drill(self.kind).await;
        started.map_err(|error| ApiError::new(ApiErrorKind::Refused, "no_drill", error.to_string()))
    }
}

/// Shows the progress or the result of the last drill that this node watched.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowDrill {}

impl Query for ShowDrill {
    async fn run(self, context: &Context) -> Result<DrillReport, ApiError> {
        let none = || {
            ApiError::new(
                ApiErrorKind::Refused,
                ApiError::NOT_FOUND,
                "this node has watched no drill since its start",
            )
        };
        context.services().control.last_drill().ok_or_else(none)
    }
}

/// The progress or result of a drill. Every field is always present.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DrillReport {
    pub kind: DrillKind,
    pub began: Option<DateTime>,
    /// The watching node.
    pub watched_by: u64,
    pub running: bool,
    /// Whether every milestone was reached and no write failed; false while the drill is running.
    pub passed: bool,
    /// In the expected order.
    pub moments: Vec<Milestone>,
    /// The longest time without a write, in ms.
    pub write_gap_ms: u64,
    pub writes: u64,
    pub failed_writes: u64,
    /// How many writes there were in each tenth of a second since the start.
    pub pace: Vec<u32>,
    /// What went wrong, as sentences.
    pub problems: Vec<String>,
}

impl DrillReport {
    /// The report as the registry keeps it for all nodes.
    pub fn to_record(&self) -> Drill {
        Drill {
            kind: self.kind.to_string(),
            watched_by: self.watched_by,
            is_running: self.running,
            has_passed: self.passed,
            milestones: self
                .moments
                .iter()
                .map(|milestone| (milestone.what.clone(), milestone.at_ms))
                .collect(),
            write_gap_ms: self.write_gap_ms,
            writes: self.writes,
            failed_writes: self.failed_writes,
            write_rate: self.pace.clone(),
            problems: self.problems.clone(),
            details: Default::default(),
        }
    }
}

/// An expected event.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Milestone {
    pub what: String,
    /// Milliseconds since the start; `None`: it has not happened.
    pub at_ms: Option<u64>,
}
