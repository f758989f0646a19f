//! The events that a drill's report lists.

pub(super) const FAULT: &str = "the fault begins";
pub(super) const NOTICED: &str = "the others notice it";
pub(super) const ELECTED: &str = "another node leads";
pub(super) const WRITTEN: &str = "the first write after that";
pub(super) const RECOVERED: &str = "the node is well again";
pub(super) const VERIFIED: &str = "every voter has a sound state file";
pub(super) const REPAIRED: &str = "its new state file is sound, and has the digest of the others";
pub(super) const BACKUP_READ: &str = "the newest backup is read";
pub(super) const RESTORED: &str = "it is restored with the log behind it, and has its digest";
pub(super) const SLOW_REPORTED: &str = "every voter reports a slow disk, and is ready";
pub(super) const HANDOVER: &str = "the leader is asked to hand over";
pub(super) const STILL_READY: &str = "every voter is still slow, and ready";
pub(super) const DISKS_RECOVERED: &str = "the disks are well again";
pub(super) const LINK_REPORTED: &str = "the leader reports a stuck link";
pub(super) const STEPPED_ASIDE: &str = "the leader steps aside";
pub(super) const NOTHING_LOST: &str = "every voter has the acknowledged writes";
pub(super) const WRITES_WAIT: &str = "writes wait for a majority";
pub(super) const EDGE_ANSWERS: &str = "the edge answers from its own copy, while writes go on";
pub(super) const RECONNECTED: &str = "the nodes can reach each other again";
pub(super) const CAUGHT_UP: &str = "the edge has caught up";

pub(super) const OF_LOSE_MAJORITY: [&str; 4] = [FAULT, WRITES_WAIT, RECONNECTED, WRITTEN];
pub(super) const OF_SLOW_DISK: [&str; 8] =
    [FAULT, SLOW_REPORTED, HANDOVER, ELECTED, WRITTEN, STILL_READY, DISKS_RECOVERED, NOTHING_LOST];
pub(super) const OF_STUCK_LINK: [&str; 7] =
    [FAULT, STEPPED_ASIDE, ELECTED, WRITTEN, LINK_REPORTED, RECOVERED, NOTHING_LOST];

pub(super) fn stop_milestone(id: u64) -> String {
    format!("node {id} stops")
}

pub(super) fn ready_milestone(id: u64) -> String {
    format!("node {id} is ready again")
}
