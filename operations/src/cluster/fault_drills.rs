//! Drills: deliberate faults, and how the cluster coped.

use crate::{
    ApiError, ApiErrorKind, Context, DateTime, MemberStatus, Open, ParseFieldError, Query, Workflow,
};
use registry::cluster::{
    drill_results::{Drill, DrillDetails, DrillNode},
    node::NodeRole,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
        /// A majority of the voters is disconnected. All writes wait, and every node answers the public.
        LoseMajority = "lose-majority",
        /// An edge is disconnected. It answers from its own copy, and then catches up.
        CutOffEdge = "cut-off-edge",
    }
    impl FromStr: ParseFieldError = |_| {
        ParseFieldError::DrillKind { known: DrillKind::ALL.map(DrillKind::as_str).join(", ") }
    };
}

/// Starts a drill: a deliberate fault, to see how the cluster copes. The node that gets this request watches, and is
/// affected only by `slow-disk`. It writes without changing an object, and queries the public ports of all nodes.
/// `lose-majority` stops all writes for five seconds. Poll `drill/status` for progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StartDrill {
    /// The fault to cause.
    pub kind: DrillKind,
}

impl Workflow for StartDrill {
    async fn execute(self, context: &Context) -> Result<DrillReport, ApiError> {
        let started = context.services().control.start_drill(self.kind, context.actor().clone()).await;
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
    /// Whether every milestone was reached, no write failed, and there is no problem; false while the drill is running.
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
    /// The nodes that got the fault.
    #[serde(default)]
    pub affected_nodes: Vec<u64>,
    /// The node that took over as the leader.
    #[serde(default)]
    pub successor: Option<u64>,
    /// The acknowledged writes that the cluster's log lacks; `None` if they were not counted.
    #[serde(default)]
    pub lost_writes: Option<u64>,
    #[serde(default)]
    pub nodes: Vec<DrillNodeReport>,
}

/// What users would have noticed at one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DrillNodeReport {
    pub id: u64,
    pub label: Option<String>,
    pub role: Open<NodeRole>,
    /// Whether the drill has stopped its process. It is expected to be silent meanwhile.
    pub was_stopped: bool,
    /// Whether it has every acknowledged write; `None` if it was not ready at the start, or is silent at the end.
    pub has_all_writes: Option<bool>,
    /// Queries to its WHOIS, RDAP and DAS.
    pub answered: u64,
    pub unanswered: u64,
    /// Those of `whois`, `rdap` and `das` that did not answer the watching node before the fault, and fail nothing.
    pub not_asked: Vec<String>,
    pub outages: Vec<DrillOutage>,
}

/// A time in which queries went unanswered, in milliseconds since the start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DrillOutage {
    pub from_ms: u64,
    pub to_ms: u64,
}

impl DrillNodeReport {
    /// Before the first query.
    pub fn of(member: &MemberStatus) -> DrillNodeReport {
        DrillNodeReport {
            id: member.id,
            label: member.label.clone(),
            role: member.role.clone(),
            ..DrillNodeReport::default()
        }
    }

    fn to_record(&self) -> DrillNode {
        DrillNode {
            id: self.id,
            was_stopped: self.was_stopped,
            has_all_writes: self.has_all_writes,
            answered: self.answered,
            unanswered: self.unanswered,
            not_asked: self.not_asked.clone(),
            outages: self.outages.iter().map(|outage| (outage.from_ms, outage.to_ms)).collect(),
        }
    }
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
            details: DrillDetails {
                affected: self.affected_nodes.clone(),
                successor: self.successor,
                lost_writes: self.lost_writes,
                nodes: self.nodes.iter().map(DrillNodeReport::to_record).collect(),
            },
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
