//! The events that a drill's report lists.

use super::plan::DrillPlan;
use operations::cluster::{DrillKind, Milestone};

pub const FAULT: &str = "the fault begins";
pub const NOTICED: &str = "the others notice it";
pub const ELECTED: &str = "another node leads";
pub const WRITTEN: &str = "the first write after that";
pub const RECOVERED: &str = "the node is well again";
pub const VERIFIED: &str = "every voter has a sound state file";
pub const REPAIRED: &str = "its new state file is sound, and has the digest of the others";
pub const BACKUP_READ: &str = "the newest backup is read";
pub const RESTORED: &str = "it is restored with the log behind it, and has its digest";
pub const SLOW_REPORTED: &str = "every voter reports a slow disk, and is ready";
pub const HANDOVER: &str = "the leader is asked to hand over";
pub const STILL_READY: &str = "every voter is still slow, and ready";
pub const DISKS_RECOVERED: &str = "the disks are well again";
pub const LINK_REPORTED: &str = "the leader reports a stuck link";
pub const STEPPED_ASIDE: &str = "the leader steps aside";
pub const NOTHING_LOST: &str = "every voter has the acknowledged writes";
pub const WRITES_WAIT: &str = "writes wait for a majority";
pub const EDGE_ANSWERS: &str = "the edge answers from its own copy, while writes go on";
pub const RECONNECTED: &str = "the nodes can reach each other again";
pub const CAUGHT_UP: &str = "the edge has caught up";

const OF_LOSE_MAJORITY: [&str; 4] = [FAULT, WRITES_WAIT, RECONNECTED, WRITTEN];
const OF_SLOW_DISK: [&str; 8] =
    [FAULT, SLOW_REPORTED, HANDOVER, ELECTED, WRITTEN, STILL_READY, DISKS_RECOVERED, NOTHING_LOST];
const OF_STUCK_LINK: [&str; 7] =
    [FAULT, STEPPED_ASIDE, ELECTED, WRITTEN, LINK_REPORTED, RECOVERED, NOTHING_LOST];

pub fn stop_milestone(id: u64) -> String {
    format!("node {id} stops")
}

pub fn ready_milestone(id: u64) -> String {
    format!("node {id} is ready again")
}

/// The events that should happen, in order.
pub fn expected(plan: &DrillPlan) -> Vec<Milestone> {
    let names: &[&str] = match plan.kind {
        DrillKind::RollingRestart => return of_rolling_restart(plan),
        DrillKind::LoseMajority => &OF_LOSE_MAJORITY,
        DrillKind::CutOffEdge if plan.edge.is_some_and(|edge| edge.is_asked) => {
            &[FAULT, EDGE_ANSWERS, RECONNECTED, CAUGHT_UP]
        }
        DrillKind::CutOffEdge => &[FAULT, RECONNECTED, CAUGHT_UP],
        DrillKind::DamagedDisk => &[VERIFIED, FAULT, RECOVERED, REPAIRED],
        DrillKind::SlowDisk => &OF_SLOW_DISK,
        DrillKind::StuckLink => &OF_STUCK_LINK,
        DrillKind::Restore => &[BACKUP_READ, RESTORED],
        DrillKind::KillLeader | DrillKind::Partition | DrillKind::FullDisk | DrillKind::ClockJump => {
            &[FAULT, NOTICED, ELECTED, WRITTEN, RECOVERED]
        }
    };
    names.iter().map(|what| Milestone { what: (*what).to_owned(), at_ms: None }).collect()
}

fn of_rolling_restart(plan: &DrillPlan) -> Vec<Milestone> {
    let note =
        |id: &u64| Milestone { what: format!("edge {id} is not ready, and is left out"), at_ms: Some(0) };
    let steps = plan.others.iter().flat_map(|id| [stop_milestone(*id), ready_milestone(*id)]);
    plan.unready_edges.iter().map(note).chain(steps.map(|what| Milestone { what, at_ms: None })).collect()
}
