//! The bound of a loop that waits for another thread, task or process.

use std::{
    fmt::Display,
    time::{Duration, Instant},
};

/// How long anything may take on a busy machine.
pub const TIMEOUT: Duration = Duration::from_secs(150);

/// A point in real time, after which a wait has failed.
#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    until: Instant,
    timeout: Duration,
}

impl Deadline {
    /// Allows [`TIMEOUT`] from now.
    pub fn start() -> Deadline {
        Deadline::after(TIMEOUT)
    }

    /// For work that grows with the size of the test.
    pub fn after(timeout: Duration) -> Deadline {
        Deadline { until: Instant::now() + timeout, timeout }
    }

    /// Call this in each round of the loop.
    ///
    /// # Panics
    /// The time is over. The message names what was `awaited`.
    #[track_caller]
    pub fn check(&self, awaited: impl Display) {
        assert!(Instant::now() < self.until, "waited {:?} in vain for this: {awaited}", self.timeout);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(expected = "in vain for this: the alert fires")]
    fn a_passed_deadline_says_what_was_awaited() {
        Deadline::start().check("nothing");
        Deadline::after(Duration::ZERO).check("the alert fires");
    }
}
