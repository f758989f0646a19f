//! What a client has used of a rate, by the generic cell rate algorithm.

use super::address_table::Evictable;
use std::time::Duration;

const MINUTE: Duration = Duration::from_secs(60);

/// It doesn't hold the rate, so that the rate can change.
#[derive(Clone, Copy, Default)]
pub(super) struct Allowance {
    /// When the client may send the queries of a whole minute again.
    full_at: Duration,
}

impl Allowance {
    /// `per_minute` is at least 1. An error says how long to wait.
    pub(super) fn take(&mut self, per_minute: u32, queries: u32, now: Duration) -> Result<(), Duration> {
        if queries > per_minute {
            return Err(MINUTE);
        }

        let full_at = self.full_at.max(now) + MINUTE * queries / per_minute;
        let wait = full_at.saturating_sub(now + MINUTE);
        if !wait.is_zero() {
            return Err(wait);
        }
        self.full_at = full_at;
        Ok(())
    }
}

impl Evictable for Allowance {
    type Rank = Duration;

    fn rank(&self) -> Duration {
        self.full_at
    }

    fn successor(&self) -> Allowance {
        Allowance::default()
    }
}
