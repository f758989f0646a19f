//! Faults that a drill causes in this node. Each ends automatically, because the node that asked for it may be gone by
//! then.

use crate::fatal_error::{DamageCause, FatalError};
use config::ClusterFile;
use job::Speedup;
use raft::{
    NodeInfo,
    network::{Network, PeerCallError, PeerService, TrafficClass},
    transport::TlsNetwork,
};
use registry::Timestamp;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::time::sleep;

/// The longest fault.
pub const FAULT_DURATION_MAX: Duration = Duration::from_secs(60);
/// What a slow disk adds to each sync of the log. A throttled cloud disk takes about this long.
const SYNC_DELAY: Duration = Duration::from_millis(200);
/// The longest message that passes a stuck link. It about fills one packet.
pub const SMALL_MESSAGE_BYTES_MAX: usize = 1_400;
/// How often a response that is stuck tries again.
const RETRANSMIT_INTERVAL: Duration = Duration::from_millis(200);

/// The environment variable with which tests shorten the deadlines of jobs.
const JOB_SPEEDUP: &str = "NAMINGO_JOB_SPEEDUP";

/// Reads [`JOB_SPEEDUP`]. Short deadlines cause failures, so it needs the same permission as drills.
///
/// # Errors
/// It is malformed, or drills are not allowed.
pub fn job_speedup(file: &ClusterFile) -> Result<Speedup, FatalError> {
    let text = std::env::var(JOB_SPEEDUP).unwrap_or_default();
    if !text.is_empty() && !file.drills {
        return Err(FatalError::with_context(
            JOB_SPEEDUP,
            "this is for tests; unset it, or set drills = true in [cluster]",
        ));
    }
    text.parse::<Speedup>().map_err(|reason| FatalError::with_context(JOB_SPEEDUP, reason))
}

/// The current faults of a node. Clones share them.
#[derive(Clone, Debug)]
pub struct FaultInjector(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    start: Instant,
    /// In ms since the start. 0 means never.
    partition_until: AtomicU64,
    slow_disk_until: AtomicU64,
    stuck_link_until: AtomicU64,
    clock_until: AtomicU64,
    clock_ahead_ms: AtomicI64,
    is_damaging_state: AtomicBool,
}

impl Default for FaultInjector {
    fn default() -> FaultInjector {
        FaultInjector(Arc::new(Inner {
            start: Instant::now(),
            partition_until: AtomicU64::new(0),
            slow_disk_until: AtomicU64::new(0),
            stuck_link_until: AtomicU64::new(0),
            clock_until: AtomicU64::new(0),
            clock_ahead_ms: AtomicI64::new(0),
            is_damaging_state: AtomicBool::new(false),
        }))
    }
}

impl FaultInjector {
    fn now_ms(&self) -> u64 {
        self.0.start.elapsed().as_millis() as u64
    }

    fn deadline_after(&self, length: Duration) -> u64 {
        self.now_ms() + length.min(FAULT_DURATION_MAX).as_millis() as u64
    }

    /// Disconnects this node from all others.
    pub fn partition(&self, length: Duration) {
        self.0.partition_until.store(self.deadline_after(length), Ordering::Relaxed);
    }

    /// Delays each sync of this node's log.
    pub fn slow_down_disk(&self, length: Duration) {
        self.0.slow_disk_until.store(self.deadline_after(length), Ordering::Relaxed);
    }

    /// Lets the large messages that this node sends vanish, as a wrong MTU does.
    pub fn block_large_messages(&self, length: Duration) {
        self.0.stuck_link_until.store(self.deadline_after(length), Ordering::Relaxed);
    }

    /// Makes this node's clock run ahead.
    pub fn shift_clock(&self, by: Duration, length: Duration) {
        self.0.clock_ahead_ms.store(by.as_millis() as i64, Ordering::Relaxed);
        self.0.clock_until.store(self.deadline_after(length), Ordering::Release);
    }

    pub fn set_damaging_state(&self, value: bool) {
        self.0.is_damaging_state.store(value, Ordering::Release);
    }

    /// What has caused damage to the state file that is found now.
    pub fn damage_cause(&self) -> DamageCause {
        if self.0.is_damaging_state.load(Ordering::Acquire) { DamageCause::Drill } else { DamageCause::Disk }
    }

    /// Blocks the log's writer after a sync if the disk is to be slow. Returns for how long.
    pub fn delay_sync(&self) -> Duration {
        if self.remaining(&self.0.slow_disk_until).is_none() {
            return Duration::ZERO;
        }
        std::thread::sleep(SYNC_DELAY);
        SYNC_DELAY
    }

    /// How long this node remains disconnected.
    fn partition_remaining(&self) -> Option<Duration> {
        self.remaining(&self.0.partition_until)
    }

    /// How long a stuck link still keeps this message from leaving.
    fn stuck_remaining(&self, message: &[u8]) -> Option<Duration> {
        if message.len() <= SMALL_MESSAGE_BYTES_MAX {
            return None;
        }
        self.remaining(&self.0.stuck_link_until)
    }

    fn remaining(&self, until: &AtomicU64) -> Option<Duration> {
        let until = until.load(Ordering::Relaxed);
        // Read the clock only after a drill has begun, because this runs for every message and every sync.
        let left = if until == 0 { 0 } else { until.saturating_sub(self.now_ms()) };
        (left > 0).then(|| Duration::from_millis(left))
    }

    /// The current time according to this node.
    pub fn wall(&self) -> Timestamp {
        let until = self.0.clock_until.load(Ordering::Acquire);
        let is_ahead = until != 0 && self.now_ms() < until;
        crate::registry_clock::now().plus_ms(if is_ahead {
            self.0.clock_ahead_ms.load(Ordering::Relaxed)
        } else {
            0
        })
    }
}

/// Sends messages to other nodes, unless this node is disconnected or they are too large for its stuck link.
#[derive(Clone)]
pub struct FaultyNet {
    pub peers: TlsNetwork,
    pub faults: FaultInjector,
}

impl Network for FaultyNet {
    async fn call(
        &self,
        to: u64,
        node: &NodeInfo,
        lane: TrafficClass,
        request: Vec<u8>,
        limit: Duration,
    ) -> Result<Vec<u8>, PeerCallError> {
        if let Some(left) = self.faults.partition_remaining() {
            sleep(left.min(limit)).await;
            return Err(PeerCallError::Unreachable("cut off by a drill".into()));
        }
        if let Some(left) = self.faults.stuck_remaining(&request) {
            sleep(left.min(limit)).await;
            return Err(PeerCallError::Lost("a drill drops large messages".into()));
        }
        self.peers.call(to, node, lane, request, limit).await
    }

    fn round_trip(&self, to: u64) -> Option<Duration> {
        self.peers.round_trip(to)
    }

    fn preconnect(&self, to: u64, node: &NodeInfo, lane: TrafficClass) {
        self.peers.preconnect(to, node, lane);
    }
}

/// Serves other nodes. While this node is disconnected, their messages are delayed, as in a slow network. While its
/// link is stuck, so are its large responses.
#[derive(Clone)]
pub struct FaultyService<S> {
    pub service: S,
    pub faults: FaultInjector,
}

impl<S: PeerService> PeerService for FaultyService<S> {
    async fn handle(&self, from: u64, request: Vec<u8>) -> Vec<u8> {
        if let Some(left) = self.faults.partition_remaining() {
            sleep(left).await;
        }
        let response = self.service.handle(from, request).await;
        // The drill may end the fault early.
        while let Some(left) = self.faults.stuck_remaining(&response) {
            sleep(left.min(RETRANSMIT_INTERVAL)).await;
        }
        response
    }

    fn connection_opened(&self, from: u64) {
        self.service.connection_opened(from);
    }

    fn connection_closed(&self, from: u64) {
        self.service.connection_closed(from);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fault_duration_is_capped() {
        let faults = FaultInjector::default();
        assert!(faults.partition_remaining().is_none());
        faults.partition(Duration::from_secs(3600));
        assert!(faults.partition_remaining().is_some_and(|left| left <= FAULT_DURATION_MAX));
        faults.partition(Duration::ZERO);
        assert!(faults.partition_remaining().is_none());
        let hour = Duration::from_secs(3600);
        faults.shift_clock(hour, hour);
        assert!(faults.wall().0 - crate::registry_clock::now().0 > 3_000_000);
        faults.shift_clock(hour, Duration::ZERO);
        assert!(faults.wall().0 - crate::registry_clock::now().0 < 3_000_000);
    }

    #[test]
    fn stuck_link_holds_only_large_messages_until_it_ends() {
        let faults = FaultInjector::default();
        let large = [0; SMALL_MESSAGE_BYTES_MAX + 1];
        assert!(faults.stuck_remaining(&large).is_none());

        faults.block_large_messages(Duration::from_secs(3600));
        assert!(faults.stuck_remaining(&large).is_some_and(|left| left <= FAULT_DURATION_MAX));
        assert!(faults.stuck_remaining(&large[1..]).is_none());

        faults.block_large_messages(Duration::ZERO);
        assert!(faults.stuck_remaining(&large).is_none());
    }
}
