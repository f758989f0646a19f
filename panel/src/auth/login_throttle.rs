//! Throttles logins. Only a few passwords are hashed at a time, and each failure delays the next attempt. Concurrent
//! attempts wait one after the other.

use net::ThrottleTable;
use parking_lot::Mutex;
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore},
    time::{Instant, sleep_until, timeout},
};

/// How many passwords are hashed at a time. A flood of logins must leave processor time for EPP.
const WORKERS: usize = 2;
/// How long a login waits for a permit.
const ACQUIRE_TIMEOUT: Duration = Duration::from_secs(PAUSE_MAX_S + 5);
/// How many failures of a name or an address have no effect, and how long they count.
const FREE_FAILURES: u32 = 5;
const WINDOW: Duration = Duration::from_secs(60);
/// The longest pause, in seconds.
const PAUSE_MAX_S: u64 = 10;
/// How many names and addresses are remembered.
const CAPACITY: usize = 10_000;

/// The recent failures of a name or an address.
#[derive(Debug)]
struct Failures {
    count: u32,
    last: Instant,
    /// No attempt begins before this.
    next: Instant,
}

impl Failures {
    fn pause(&self) -> Duration {
        let extra = self.count.checked_sub(FREE_FAILURES).filter(|_| self.last.elapsed() < WINDOW);
        Duration::from_secs(extra.map_or(0, |extra| 2_u64.saturating_pow(extra).min(PAUSE_MAX_S)))
    }
}

#[derive(Debug)]
pub struct LoginThrottle {
    failures: Mutex<ThrottleTable<String, Failures, CAPACITY>>,
    workers: Arc<Semaphore>,
}

impl Default for LoginThrottle {
    fn default() -> LoginThrottle {
        LoginThrottle { failures: Mutex::default(), workers: Arc::new(Semaphore::new(WORKERS)) }
    }
}

impl LoginThrottle {
    /// Waits for a permit, and for the pause that earlier failures caused. `None`: too many others wait. Record a failure
    /// before the permit is dropped, so that it counts for the next attempt.
    pub async fn acquire(&self, key: &str) -> Option<OwnedSemaphorePermit> {
        let wait = async {
            loop {
                let permit = self.workers.clone().acquire_owned().await.ok()?;
                let Err(next) = self.try_begin(key) else { return Some(permit) };
                drop(permit);
                sleep_until(next).await;
            }
        };
        timeout(ACQUIRE_TIMEOUT, wait).await.ok()?
    }

    /// Begins an attempt, and with it the next pause. The error says when the current pause ends.
    fn try_begin(&self, key: &str) -> Result<(), Instant> {
        let mut all = self.failures.lock();
        let now = Instant::now();
        let Some(failures) = all.get_mut(&key.to_owned()) else { return Ok(()) };
        if failures.next > now {
            return Err(failures.next);
        }
        failures.next = now + failures.pause();
        Ok(())
    }

    /// Counts a failure. The key names who tried.
    pub fn record_failure(&self, key: &str) {
        let mut all = self.failures.lock();
        let now = Instant::now();
        let failures = all.record(key.to_owned(), Failures { count: 0, last: now, next: now });
        failures.count = if now - failures.last < WINDOW { failures.count + 1 } else { 1 };
        failures.last = now;
        failures.next = now + failures.pause();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::advance;

    impl LoginThrottle {
        fn pause(&self, key: &str) -> Duration {
            self.failures.lock().get(&key.to_owned()).map(Failures::pause).unwrap_or_default()
        }
    }

    #[tokio::test(start_paused = true)]
    async fn pause_grows_with_failures_and_expires() {
        let throttle = LoginThrottle::default();
        let mut pauses = Vec::new();
        for _ in 0..11 {
            pauses.push(throttle.pause("eve").as_secs());
            throttle.record_failure("eve");
        }
        assert_eq!(pauses, [0, 0, 0, 0, 0, 1, 2, 4, 8, 10, 10]);
        assert_eq!(throttle.pause("bob").as_secs(), 0);
        advance(WINDOW).await;
        assert_eq!(throttle.pause("eve").as_secs(), 0);
    }

    #[tokio::test(start_paused = true)]
    async fn failures_delay_only_their_own_source() {
        let throttle = LoginThrottle::default();
        (0..20).for_each(|_| throttle.record_failure("eve's address"));
        assert!(throttle.try_begin("eve's address").is_err() && throttle.try_begin("ada's address").is_ok());
    }
}
