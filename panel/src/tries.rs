//! Limits log-ins. Only a few passwords are hashed at a time, and each failure makes the next try slower. Tries that are
//! sent together wait one after the other.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore},
    time::{Instant, sleep_until, timeout},
};

/// How many passwords are hashed at a time. A flood of log-ins must leave processor time for EPP.
const WORKERS: usize = 2;
/// How long a log-in waits for its turn.
const PATIENCE: Duration = Duration::from_secs(PAUSE_MAX_S + 5);
/// How many failures of a name or an address have no effect, and how long they count.
const FREE: u32 = 5;
const WINDOW: Duration = Duration::from_secs(60);
/// The longest pause, in seconds.
const PAUSE_MAX_S: u64 = 10;
/// The same for a key that strangers can use too. It is shorter, so that one source can't take all turns of a name.
const SHARED_PAUSE_MAX_S: u64 = 2;
/// How many names and addresses are remembered.
const REMEMBERED: usize = 10_000;

/// The recent failures of a name or an address.
#[derive(Debug)]
struct Failures {
    times: u32,
    last: Instant,
    /// No try begins before this.
    next: Instant,
    pause_max_s: u64,
}

impl Failures {
    fn pause(&self) -> Duration {
        let extra = self.times.checked_sub(FREE).filter(|_| self.last.elapsed() < WINDOW);
        Duration::from_secs(extra.map_or(0, |extra| 2_u64.saturating_pow(extra).min(self.pause_max_s)))
    }
}

#[derive(Debug)]
pub struct Tries {
    failures: Mutex<HashMap<String, Failures>>,
    workers: Arc<Semaphore>,
}

impl Default for Tries {
    fn default() -> Tries {
        Tries { failures: Mutex::default(), workers: Arc::new(Semaphore::new(WORKERS)) }
    }
}

impl Tries {
    fn lock(&self) -> MutexGuard<'_, HashMap<String, Failures>> {
        self.failures.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits for a turn, and for the pause that earlier failures caused. `None`: too many others wait. Report a failure
    /// before the turn is dropped, so that it counts for the next one.
    pub async fn turn(&self, whose: &[String]) -> Option<OwnedSemaphorePermit> {
        let wait = async {
            loop {
                let turn = self.workers.clone().acquire_owned().await.ok()?;
                let Err(next) = self.begin(whose) else { return Some(turn) };
                drop(turn);
                sleep_until(next).await;
            }
        };
        timeout(PATIENCE, wait).await.ok()?
    }

    /// Begins a try, and with it the next pause. The error says when the present pause ends.
    fn begin(&self, whose: &[String]) -> Result<(), Instant> {
        let (mut all, now) = (self.lock(), Instant::now());
        let next = whose.iter().filter_map(|key| Some(all.get(key)?.next)).max();
        if let Some(next) = next.filter(|next| *next > now) {
            return Err(next);
        }
        for key in whose {
            if let Some(failures) = all.get_mut(key) {
                failures.next = now + failures.pause();
            }
        }
        Ok(())
    }

    /// Counts a failure. The first key names who tried; the others are shared, like the user name that was tried.
    pub fn failed(&self, whose: &[String]) {
        let (mut all, now) = (self.lock(), Instant::now());
        for (position, key) in whose.iter().enumerate() {
            let pause_max_s = if position == 0 { PAUSE_MAX_S } else { SHARED_PAUSE_MAX_S };
            // a full table must not make further guesses free
            if all.len() >= REMEMBERED
                && let Some(oldest) = all.values().map(|failures| failures.last).min()
            {
                all.retain(|_, failures| failures.last > oldest && now - failures.last < WINDOW);
            }
            let failures =
                all.entry(key.clone()).or_insert(Failures { times: 0, last: now, next: now, pause_max_s });
            failures.times = if now - failures.last < WINDOW { failures.times + 1 } else { 1 };
            failures.last = now;
            failures.next = now + failures.pause();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::advance;

    impl Tries {
        fn pause(&self, key: &str) -> Duration {
            self.lock().get(key).map(Failures::pause).unwrap_or_default()
        }
    }

    #[tokio::test(start_paused = true)]
    async fn failures_cost_time_and_are_forgotten() {
        let (tries, eve) = (Tries::default(), ["eve".to_owned()]);
        let mut pauses = Vec::new();
        for _ in 0..11 {
            pauses.push(tries.pause("eve").as_secs());
            tries.failed(&eve);
        }
        assert_eq!(pauses, [0, 0, 0, 0, 0, 1, 2, 4, 8, 10, 10]);
        assert_eq!(tries.pause("bob").as_secs(), 0);
        advance(WINDOW).await;
        assert_eq!(tries.pause("eve").as_secs(), 0);
    }

    #[tokio::test(start_paused = true)]
    async fn a_stranger_who_keeps_guessing_locks_nobody_out() {
        let tries = Tries::default();
        let [eve, ada] =
            ["eve's address", "ada's address"].map(|source| [source.to_owned(), "ada".to_owned()]);
        (0..20).for_each(|_| tries.failed(&eve));
        advance(Duration::from_secs(SHARED_PAUSE_MAX_S)).await;
        assert!(tries.begin(&eve).is_err() && tries.begin(&ada).is_ok());
    }
}
