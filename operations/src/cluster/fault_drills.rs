//! Drills: deliberate faults, and how the cluster coped.

use super::MemberStatus;
use crate::{
    ApiError, Context, Query, Workflow,
    api_error::{ApiErrorKind, ParseFieldError},
    values::{DateTime, Open},
};
use registry::{
    Freshness, Timestamp,
    cluster::{
        drill_results::{self, Drill, DrillDetails, DrillNode},
        node::NodeRole,
    },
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
/// `lose-majority` stops all writes for five seconds. Only one drill runs at a time. Poll `drill/status` for progress.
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

/// Shows the progress or the result of the cluster's last drill.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowDrill {
    /// Show the drill that began at this time, even if another one has followed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub began: Option<DateTime>,
}

impl Query for ShowDrill {
    async fn run(self, context: &Context) -> Result<DrillReport, ApiError> {
        let not_found = |message: &str| ApiError::new(ApiErrorKind::Refused, ApiError::NOT_FOUND, message);
        let last = context.services().control.last_drill();
        let last = last.ok_or_else(|| not_found("this cluster has had no drill yet"))?;

        match self.began {
            Some(DateTime(began)) if last.began != self.began => {
                let view = context.services().backend.view(Freshness::Local).await?;
                let stored = drill_results::find(&view, began)?;
                let stored = stored.ok_or_else(|| not_found("no drill began at that time"))?;
                Ok(DrillReport::from_record(began, &stored))
            }
            _ => Ok(last),
        }
    }
}

/// The refusal of maintenance during a drill.
pub(super) fn drill_running() -> ApiError {
    let message =
        "a drill is running; wait until `namingo-admin drill status` shows its result, or add --force";
    ApiError::new(ApiErrorKind::Refused, "drill_running", message)
}

/// The progress or result of a drill. Every field is always present.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DrillReport {
    pub kind: DrillKind,
    pub began: Option<DateTime>,
    /// The watching node.
    pub watched_by: u64,
    pub running: bool,
    /// Whether it has ended without a problem.
    pub passed: bool,
    /// Whether it could not be completed, or the machines were too slow to tell. A drill that has ended, and has neither
    /// this nor `passed`, has failed.
    #[serde(default)]
    pub not_run: bool,
    /// In the expected order.
    pub moments: Vec<Milestone>,
    /// The longest time without a write, in ms.
    pub write_gap_ms: u64,
    pub writes: u64,
    pub failed_writes: u64,
    /// How many writes there were in each tenth of a second since the start.
    pub pace: Vec<u32>,
    /// What went wrong, as sentences. The last one has decided the verdict.
    pub problems: Vec<String>,
    /// The nodes that got the fault, or may have.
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

    fn from_record(node: &DrillNode) -> DrillNodeReport {
        DrillNodeReport {
            id: node.id,
            was_stopped: node.was_stopped,
            has_all_writes: node.has_all_writes,
            answered: node.answered,
            unanswered: node.unanswered,
            not_asked: node.not_asked.clone(),
            outages: node.outages.iter().map(|&(from_ms, to_ms)| DrillOutage { from_ms, to_ms }).collect(),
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
    /// The sentence for a problem that has ended the drill where it is now. `problem` says what to do.
    pub fn stopped_by(&self, problem: &str) -> String {
        match self.moments.iter().find(|step| step.at_ms.is_none()) {
            Some(step) => format!("The step \"{}\" was not reached: {problem}.", step.what),
            None => self.noticed_at(u64::MAX, problem),
        }
    }

    /// The sentence for a problem that the drill has noticed at this time.
    pub fn noticed_at(&self, at_ms: u64, problem: &str) -> String {
        // A note about a node that is left out has the time 0.
        let mut steps = self.moments.iter().filter(|step| step.at_ms != Some(0));
        let reached = steps.clone().filter(|step| step.at_ms.is_some_and(|at| at <= at_ms));
        if let Some(step) = reached.max_by_key(|step| step.at_ms) {
            return format!("After the step \"{}\", {problem}.", step.what);
        }

        let first = steps.next().map_or("", |step| step.what.as_str());
        format!("Before the step \"{first}\", {problem}.")
    }

    /// Ends a drill whose observer is gone.
    pub fn abandon(&mut self) {
        let problem = format!(
            "node {}, which observed the drill, has stopped or doesn't answer, and each fault ends by itself; look at \
             its log, and run the drill again when all nodes are ready",
            self.watched_by
        );
        let sentence = self.stopped_by(&problem);
        self.problems.push(sentence);
        self.running = false;
        self.not_run = true;
    }

    /// Its nodes have neither a label nor a role, because the record has none.
    pub fn from_record(began: Timestamp, drill: &Drill) -> DrillReport {
        let steps = drill.milestones.iter().cloned();
        DrillReport {
            kind: DrillKind::parse(&drill.kind).unwrap_or_default(),
            began: Some(DateTime(began)),
            watched_by: drill.watched_by,
            running: drill.is_running,
            passed: drill.has_passed,
            not_run: drill.was_not_run,
            moments: steps.map(|(what, at_ms)| Milestone { what, at_ms }).collect(),
            write_gap_ms: drill.write_gap_ms,
            writes: drill.writes,
            failed_writes: drill.failed_writes,
            pace: drill.write_rate.clone(),
            problems: drill.problems.clone(),
            affected_nodes: drill.details.affected.clone(),
            successor: drill.details.successor,
            lost_writes: drill.details.lost_writes,
            nodes: drill.details.nodes.iter().map(DrillNodeReport::from_record).collect(),
        }
    }

    /// The report as the registry keeps it for all nodes.
    pub fn to_record(&self) -> Drill {
        Drill {
            kind: self.kind.to_string(),
            watched_by: self.watched_by,
            is_running: self.running,
            has_passed: self.passed,
            was_not_run: self.not_run,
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
