//! What has happened to a node besides the drill's fault, and can explain why something took too long.

use super::{host::MachineLoad, requests::NodeStatus};

/// A process that waits this much longer for a core than it runs has less than a third of one.
const BUSY_FACTOR: u64 = 2;
/// A shorter wait in all explains no missed deadline.
const BUSY_WAIT_MIN_MS: u64 = 2_000;

/// Each message follows the name of a node, and says what to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Disturbance {
    #[error("stood still for {seconds} s; run the drill again when that machine is less busy")]
    Paused { seconds: u64 },
    #[error("mostly waited for a processor; run the drill again when that machine is less busy")]
    Busy,
    #[error("has a slow disk; run the drill again when that disk is less busy")]
    SlowDisk,
    #[error("was drained meanwhile; undrain it, and run the drill again")]
    Drained,
    #[error("has restarted, though not for the drill; look at its log, and run the drill again")]
    Restarted,
    #[error("no longer answers; look at its log, and run the drill again when it is ready")]
    Silent,
}

/// What the drill itself has done to a node.
#[derive(Clone, Copy)]
pub struct Treatment {
    /// It has had a fault. If it restarts, that fault may be the cause.
    pub is_affected: bool,
    pub has_slowed_disk: bool,
}

impl Disturbance {
    pub fn between(before: &NodeStatus, now: &NodeStatus, treatment: Treatment) -> Option<Disturbance> {
        let has_restarted = now.ticket.boot != before.ticket.boot;
        let earlier = if has_restarted { MachineLoad::default() } else { before.condition.load };
        let load = now.condition.load;
        let paused_ms = load.paused_ms.saturating_sub(earlier.paused_ms);
        let running_ms = load.running_ms.saturating_sub(earlier.running_ms);
        let waiting_ms = load.waiting_ms.saturating_sub(earlier.waiting_ms);

        if has_restarted && !treatment.is_affected {
            Some(Disturbance::Restarted)
        } else if now.condition.is_drained {
            Some(Disturbance::Drained)
        } else if paused_ms > 0 {
            Some(Disturbance::Paused { seconds: paused_ms / 1000 })
        } else if waiting_ms > running_ms.saturating_mul(BUSY_FACTOR).max(BUSY_WAIT_MIN_MS) {
            Some(Disturbance::Busy)
        } else if now.condition.has_slow_disk && !treatment.has_slowed_disk {
            Some(Disturbance::SlowDisk)
        } else {
            None
        }
    }
}
