//! Deadlines that a slow machine stretches, and the repetition of requests.

use super::error::DrillError;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// How long a node may take to respond to one request.
pub const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a step may take. The guarantee gives writes this long to resume.
pub const STEP_TIMEOUT: Duration = Duration::from_secs(30);
pub const RETRY_INTERVAL: Duration = Duration::from_millis(250);

/// A deadline on which one attempt counts for at most [`RESPONSE_TIMEOUT`]. So it always allows several attempts, and
/// doesn't run out while this process stands still.
pub struct Patience {
    limit: Duration,
    spent: Duration,
    since: Instant,
}

impl Patience {
    pub fn new(limit: Duration) -> Patience {
        Patience { limit, spent: Duration::ZERO, since: Instant::now() }
    }

    /// Begins again, because there was progress.
    pub fn renew(&mut self) {
        *self = Patience::new(self.limit);
    }

    /// Pauses before the next attempt. Returns false if there is to be none.
    pub async fn pause(&mut self, interval: Duration) -> bool {
        let now = Instant::now();
        self.spent += (now - self.since).min(RESPONSE_TIMEOUT);
        self.since = now;
        if self.spent >= self.limit {
            return false;
        }
        sleep(interval).await;
        true
    }
}

/// Repeats an attempt while its error is transient.
pub async fn repeat<T, F: Future<Output = Result<T, DrillError>>>(
    limit: Duration,
    attempt: impl Fn() -> F,
) -> Result<T, DrillError> {
    let mut patience = Patience::new(limit);
    loop {
        let error = match attempt().await {
            Ok(value) => return Ok(value),
            Err(error) => error,
        };
        if !error.is_transient() || !patience.pause(RETRY_INTERVAL).await {
            return Err(error);
        }
    }
}
