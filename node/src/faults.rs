//! Faults that a drill causes in this node. Each ends automatically, because the node that asked for it may be gone by
//! then.

use crate::failure::Failure;
use cluster::ClusterFile;
use job::Speedup;
use raft::{
    NodeInfo,
    net::{CallError, Lane, Net, Service},
    transport::PeerNet,
};
use registry::Timestamp;
use std::{
    sync::{
        Arc,
        atomic::{AtomicI64, AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::time::sleep;

/// The longest fault.
pub const LONGEST: Duration = Duration::from_secs(60);

/// The environment variable with which tests shorten the deadlines of jobs.
const JOB_SPEEDUP: &str = "NAMINGO_JOB_SPEEDUP";

/// Reads [`JOB_SPEEDUP`]. Short deadlines cause failures, so it needs the same permission as drills.
///
/// # Errors
/// It is malformed, or drills are not allowed.
pub fn job_speedup(file: &ClusterFile) -> Result<Speedup, Failure> {
    let text = std::env::var(JOB_SPEEDUP).unwrap_or_default();
    if !text.is_empty() && !file.drills {
        return Err(Failure::at(
            JOB_SPEEDUP,
            "this is for tests; unset it, or set drills = true in [cluster]",
        ));
    }
    text.parse().map_err(|why: String| Failure::at(JOB_SPEEDUP, why))
}

/// The current faults of a node. Clones share them.
#[derive(Clone, Debug)]
pub struct Faults(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    start: Instant,
    /// In ms since the start. 0 means never.
    cut_until: AtomicU64,
    clock_until: AtomicU64,
    clock_ahead_ms: AtomicI64,
}

impl Default for Faults {
    fn default() -> Faults {
        Faults(Arc::new(Inner {
            start: Instant::now(),
            cut_until: AtomicU64::new(0),
            clock_until: AtomicU64::new(0),
            clock_ahead_ms: AtomicI64::new(0),
        }))
    }
}

impl Faults {
    fn now_ms(&self) -> u64 {
        self.0.start.elapsed().as_millis() as u64
    }

    fn after(&self, length: Duration) -> u64 {
        self.now_ms() + length.min(LONGEST).as_millis() as u64
    }

    /// Disconnects this node from all others.
    pub fn cut(&self, length: Duration) {
        self.0.cut_until.store(self.after(length), Ordering::Relaxed);
    }

    /// Makes this node's clock run ahead.
    pub fn shift_clock(&self, by: Duration, length: Duration) {
        self.0.clock_ahead_ms.store(by.as_millis() as i64, Ordering::Relaxed);
        self.0.clock_until.store(self.after(length), Ordering::Release);
    }

    /// How long this node remains disconnected.
    fn cut_left(&self) -> Option<Duration> {
        let until = self.0.cut_until.load(Ordering::Relaxed);
        // Read the clock only during a fault, because this runs for every message.
        let left = if until == 0 { 0 } else { until.saturating_sub(self.now_ms()) };
        (left > 0).then(|| Duration::from_millis(left))
    }

    /// The current time according to this node.
    pub fn wall(&self) -> Timestamp {
        let until = self.0.clock_until.load(Ordering::Acquire);
        let is_ahead = until != 0 && self.now_ms() < until;
        crate::clock::now().plus_ms(if is_ahead { self.0.clock_ahead_ms.load(Ordering::Relaxed) } else { 0 })
    }
}

/// Sends messages to other nodes, unless this node is disconnected.
#[derive(Clone)]
pub struct Wire {
    pub peers: PeerNet,
    pub faults: Faults,
}

impl Net for Wire {
    async fn call(
        &self,
        to: u64,
        node: &NodeInfo,
        lane: Lane,
        request: Vec<u8>,
        limit: Duration,
    ) -> Result<Vec<u8>, CallError> {
        match self.faults.cut_left() {
            None => self.peers.call(to, node, lane, request, limit).await,
            Some(left) => {
                sleep(left.min(limit)).await;
                Err(CallError::Unreachable("cut off by a drill".into()))
            }
        }
    }
}

/// Answers other nodes. While this node is disconnected, their messages are delayed, as in a slow network.
#[derive(Clone)]
pub struct Answers<S> {
    pub service: S,
    pub faults: Faults,
}

impl<S: Service> Service for Answers<S> {
    async fn answer(&self, from: u64, request: Vec<u8>) -> Vec<u8> {
        if let Some(left) = self.faults.cut_left() {
            sleep(left).await;
        }
        self.service.answer(from, request).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_has_an_end_whatever_was_asked_for() {
        let faults = Faults::default();
        assert!(faults.cut_left().is_none());
        faults.cut(Duration::from_secs(3600));
        assert!(faults.cut_left().is_some_and(|left| left <= LONGEST));
        faults.cut(Duration::ZERO);
        assert!(faults.cut_left().is_none());
        let hour = Duration::from_secs(3600);
        faults.shift_clock(hour, hour);
        assert!(faults.wall().0 - crate::clock::now().0 > 3_000_000);
        faults.shift_clock(hour, Duration::ZERO);
        assert!(faults.wall().0 - crate::clock::now().0 < 3_000_000);
    }
}
