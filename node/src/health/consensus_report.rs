//! Puts what consensus measures into the form that nodes exchange, and that `operations` assesses.

use crate::consensus::RaftNode;
use operations::cluster::{ConsensusReport, DiskState, LogConflictReport, WriteStallCause, WriteStallReport};
use raft::{DiskCondition, StallCause, WriteStall};
use std::time::Duration;

/// Reads only memory, so it also works while the disk hangs.
pub fn consensus_report(cluster: &RaftNode) -> ConsensusReport {
    let health = cluster.health();
    let disk = match health.disk.condition {
        _ if cluster.disk_is_full() => DiskState::Full,
        DiskCondition::Healthy => DiskState::Healthy,
        DiskCondition::Slow => DiskState::Slow,
        DiskCondition::Stalled => DiskState::Stalled,
    };

    ConsensusReport {
        disk: disk.into(),
        sync_ms: millis(health.disk.sync),
        disk_wait_ms: millis(health.disk.waiting),
        overdue_ms: health.overdue.iter().map(|(id, overdue)| (*id, millis(*overdue))).collect(),
        write_stall: health.stall.as_ref().map(write_stall),
        stepping_aside: health.is_stepping_aside,
        stuck_links: health.stuck_links,
        silent_links: health.silent_links,
        log_conflict: cluster.log_conflict().map(|conflict| LogConflictReport {
            leader: conflict.leader,
            term: conflict.term,
            committed: conflict.committed,
            out_of_service: conflict.is_out_of_service,
        }),
    }
}

fn write_stall(stall: &WriteStall) -> WriteStallReport {
    let cause = match stall.cause {
        StallCause::NoMajority => WriteStallCause::NoMajority,
        StallCause::Replication => WriteStallCause::Replication,
        StallCause::Apply => WriteStallCause::Apply,
        StallCause::Full => WriteStallCause::Full,
    };
    WriteStallReport { cause: cause.into(), duration_ms: millis(stall.duration) }
}

fn millis(duration: Duration) -> u64 {
    duration.as_millis() as u64
}
