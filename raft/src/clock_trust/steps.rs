//! Follows the wall clock against the monotonic clock, and remembers which of its steps were accepted.
//!
//! Each `Duration` that names a moment is monotonic time since the node's start.

use super::{
    JUMP_MAX_MS,
    decision::{ALLOWANCE_WINDOW, Step},
};
use std::time::Duration;

/// A smaller change of the drift spoils no comparison with another clock.
const MOVEMENT_MIN_MS: i64 = 1_000;
/// Undoing a backward step moves the clock forward, which makes work due. So it is recognized only for this long.
const FORWARD_UNDO_WINDOW: Duration = Duration::from_secs(24 * 3600);

#[derive(Debug, Default)]
pub(super) struct StepHistory {
    /// How far the wall clock has moved against the monotonic clock since the start: now, after its last movement, and
    /// when it was last accepted.
    drift_ms: i64,
    moved_to_ms: i64,
    accepted_ms: i64,
    /// When the pending step began. Small movements add up to one.
    began_at: Option<Duration>,
    /// The sum of the accepted forward steps that have not been undone.
    forward_ms: i64,
    /// How much of them was undone since the clock fell behind state time.
    undone_ms: i64,
    /// When a trusted clock last had a backward step accepted, and its length.
    backward: Option<(Duration, i64)>,
    /// When steps were accepted without a witness, and their lengths. The allowance has room for 30.
    unwitnessed: Vec<(Duration, i64)>,
}

impl StepHistory {
    /// Returns whether the clock has moved noticeably.
    pub(super) fn record(&mut self, drift_ms: i64, now: Duration) -> bool {
        self.drift_ms = drift_ms;
        let moved_ms = (drift_ms - self.moved_to_ms).abs();
        if moved_ms < MOVEMENT_MIN_MS {
            return false;
        }

        self.moved_to_ms = drift_ms;
        if moved_ms > JUMP_MAX_MS || self.began_at.is_none() {
            self.began_at = Some(now);
        }
        true
    }

    /// How far the clock is from where it was last accepted.
    pub(super) fn pending_ms(&self) -> i64 {
        self.drift_ms - self.accepted_ms
    }

    pub(super) fn has_jumped(&self) -> bool {
        self.pending_ms().abs() > JUMP_MAX_MS
    }

    pub(super) fn pending(&self, now: Duration) -> Step {
        Step {
            by_ms: self.pending_ms(),
            age: now.saturating_sub(self.began_at.unwrap_or(now)),
            allowance_used_ms: self.recent_unwitnessed(now).map(|(_, by_ms)| by_ms).sum(),
        }
    }

    fn recent_unwitnessed(&self, now: Duration) -> impl Iterator<Item = (Duration, i64)> {
        self.unwitnessed.iter().copied().filter(move |(at, _)| now.saturating_sub(*at) < ALLOWANCE_WINDOW)
    }

    /// Counts the pending step against the allowance.
    pub(super) fn use_allowance(&mut self, now: Duration) {
        self.unwitnessed = self.recent_unwitnessed(now).chain([(now, self.pending_ms())]).collect();
    }

    /// Accepts the pending step. Unless the clock `was_trusted` before it, a way back is no correction.
    pub(super) fn accept(&mut self, was_trusted: bool, now: Duration) {
        let by_ms = self.pending_ms();
        if by_ms < -JUMP_MAX_MS {
            self.backward = was_trusted.then_some((now, -by_ms));
        }
        self.forward_ms = (self.forward_ms + by_ms).max(0);
        self.undone_ms = (self.undone_ms - by_ms.max(0)).max(0);
        self.accepted_ms = self.drift_ms;
        self.began_at = None;
    }

    /// Accepts the pending jump if it takes an undo back, and returns whether it did.
    ///
    /// After real pauses, a wrong backward step looks like an undo. Its correction is safe if the clock `was_behind` state
    /// time until now: it returns to a clock that was accepted, and no command has had another.
    pub(super) fn accept_redo(&mut self, was_behind: bool) -> bool {
        if !was_behind {
            self.undone_ms = 0;
        }
        if !self.has_jumped() || (self.pending_ms() - self.undone_ms).abs() > JUMP_MAX_MS {
            return false;
        }

        let redone_ms = std::mem::take(&mut self.undone_ms);
        self.forward_ms += redone_ms;
        self.accepted_ms += redone_ms;
        self.began_at = None;
        true
    }

    /// Accepts the pending jump if it only undoes accepted steps, and returns whether it did.
    ///
    /// A part of the forward steps can be undone: after a wrong step of 60 s and a pause of 15 s, the correction is
    /// 60 s, and leads to where the clock has never been.
    pub(super) fn accept_undo(&mut self, now: Duration) -> bool {
        let by_ms = self.pending_ms();
        let recent = self.backward.filter(|(at, _)| now.saturating_sub(*at) < FORWARD_UNDO_WINDOW);
        let undone_ms = if by_ms < 0 { by_ms.max(-self.forward_ms) } else { recent.map_or(0, |(_, ms)| ms) };
        if !self.has_jumped() || (by_ms - undone_ms).abs() > JUMP_MAX_MS {
            return false;
        }

        if by_ms < 0 {
            self.forward_ms += undone_ms;
            self.undone_ms -= undone_ms;
        } else {
            self.backward = None;
        }
        self.accepted_ms += undone_ms;
        self.began_at = None;
        true
    }
}
