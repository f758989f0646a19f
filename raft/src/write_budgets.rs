//! Enforces the registrars' write budgets, with one token bucket for each in the leader's memory.
//!
//! The leader never holds a write back. It takes the tokens at once, also into debt, and tells the accepting node how
//! long to wait. So a registrar's writes keep their order across nodes, and hold no permit while they wait.
//!
//! At 20 writes a second, three writes that find the bucket empty leave it at -3, and wait 50, 100 and 150 ms.

use crate::peer::messages::encode;
use parking_lot::Mutex;
use registry::{
    Actor, RegistrarId, Request,
    engine::tables::{REGISTRAR, REPOSITORY},
    registrar::{WriteBudget, charged_registrar},
};
use std::{collections::BTreeMap, time::Duration};
use storage::{RevisionCache, View};

pub(crate) const WAIT_MAX: Duration = Duration::from_secs(WriteBudget::WAIT_MAX_S as u64);
/// A command counts as one write for each this many bytes, rounded up.
const BYTES_PER_WRITE: usize = 2048;
const CACHED_REGISTRARS: usize = 1024;

/// When a write may be proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Admission {
    Now,
    /// It is charged already.
    After(Duration),
    Refused {
        retry_after: Duration,
    },
}

/// All its times count from the node's start.
pub(crate) struct WriteBudgets {
    settings: RevisionCache<WriteBudget>,
    buckets: Mutex<BTreeMap<RegistrarId, Bucket>>,
}

impl WriteBudgets {
    pub(crate) fn new() -> WriteBudgets {
        let settings = RevisionCache::new(&[REGISTRAR.meta(), REPOSITORY.meta()], CACHED_REGISTRARS);
        WriteBudgets { settings, buckets: Mutex::default() }
    }

    /// On the leader: charges a request. Without a budget, this is one look-up in a cache.
    pub(crate) fn admit(&self, view: &View, request: &Request, now: impl FnOnce() -> Duration) -> Admission {
        let Some(registrar) = charged_registrar(&request.command, &request.by) else { return Admission::Now };
        let Some(budget) = self.budget(view, registrar) else { return Admission::Now };

        let writes = encode(request).len().div_ceil(BYTES_PER_WRITE) as f64;
        let wait_max = wait_max(view, &request.by);
        self.with_bucket(registrar, budget, now(), |bucket| match request.by {
            Actor::Token { .. } => bucket.take_or_refuse(writes),
            _ => bucket.take_or_wait(writes, wait_max),
        })
    }

    /// On the leader: charges writes that are done already. Returns the time until the next one may follow.
    pub(crate) fn charge(&self, view: &View, registrar: RegistrarId, writes: u64, now: Duration) -> Duration {
        let Some(budget) = self.budget(view, registrar) else { return Duration::ZERO };
        self.with_bucket(registrar, budget, now, |bucket| {
            bucket.tokens -= writes as f64;
            bucket.wait()
        })
    }

    /// Copies the debt that the leader's answer implies. If this node leads next, it then grants no second burst.
    pub(crate) fn record_wait(&self, view: &View, registrar: RegistrarId, wait: Duration, now: Duration) {
        let Some(budget) = self.budget(view, registrar) else { return };
        self.with_bucket(registrar, budget, now, |bucket| {
            bucket.tokens = -wait.as_secs_f64() * bucket.per_second;
        });
    }

    /// `None` if there is no limit. A row that can't be read sets none: the command's rule reports it.
    fn budget(&self, view: &View, registrar: RegistrarId) -> Option<WriteBudget> {
        let budget =
            *self.settings.get(view, registrar.0, || WriteBudget::of_registrar(view, registrar)).ok()?;
        budget.is_limited().then_some(budget)
    }

    fn with_bucket<T>(
        &self,
        registrar: RegistrarId,
        budget: WriteBudget,
        now: Duration,
        work: impl FnOnce(&mut Bucket) -> T,
    ) -> T {
        let mut buckets = self.buckets.lock();
        let bucket = buckets.entry(registrar).or_insert_with(|| Bucket::full(budget, now));
        bucket.refill(budget, now);
        work(bucket)
    }
}

/// EPP clients give up after a few seconds, but a bulk change in the panel needs the long wait.
fn wait_max(view: &View, by: &Actor) -> Duration {
    if !matches!(by, Actor::Registrar(_)) {
        return WAIT_MAX;
    }
    WriteBudget::epp_wait_max_s(view).map_or(WAIT_MAX, |seconds| Duration::from_secs(seconds.into()))
}

struct Bucket {
    /// Negative while writes wait.
    tokens: f64,
    per_second: f64,
    refilled: Duration,
    /// From when the token that is set aside for the API can be used.
    retry_at: Option<Duration>,
}

impl Bucket {
    fn full(budget: WriteBudget, now: Duration) -> Bucket {
        Bucket {
            tokens: budget.burst.into(),
            per_second: budget.per_second.into(),
            refilled: now,
            retry_at: None,
        }
    }

    /// The budget may have changed since the last call.
    fn refill(&mut self, budget: WriteBudget, now: Duration) {
        let passed = now.saturating_sub(self.refilled);
        self.refilled += passed;
        self.per_second = budget.per_second.into();
        self.tokens = (self.tokens + passed.as_secs_f64() * self.per_second).min(budget.burst.into());
    }

    /// The time until there is one token. That admits a command of any size, so that none is too large for the burst.
    fn wait(&self) -> Duration {
        Duration::from_secs_f64((1.0 - self.tokens).max(0.0) / self.per_second)
    }

    fn take_or_wait(&mut self, writes: f64, wait_max: Duration) -> Admission {
        let wait = self.wait();
        if wait > wait_max {
            return Admission::Refused { retry_after: wait };
        }
        self.tokens -= writes;
        if wait.is_zero() { Admission::Now } else { Admission::After(wait) }
    }

    /// A refusal sets one token aside for the retry. Otherwise the registrar's waiting EPP sessions would take them all,
    /// and `Retry-After` would never come true.
    fn take_or_refuse(&mut self, writes: f64) -> Admission {
        let now = self.refilled;
        let wait = self.wait();
        match self.retry_at {
            Some(at) if at <= now || wait.is_zero() => {
                self.retry_at = None;
                self.tokens -= writes - 1.0;
                Admission::Now
            }
            Some(at) => Admission::Refused { retry_after: at - now },
            None if wait.is_zero() => {
                self.tokens -= writes;
                Admission::Now
            }
            None => {
                self.retry_at = Some(now + wait);
                self.tokens -= 1.0;
                Admission::Refused { retry_after: wait }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Admission::{After, Now, Refused};

    const BUDGET: WriteBudget = WriteBudget { per_second: 4, burst: 2 };

    fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    #[test]
    fn writes_beyond_the_burst_wait_in_order() {
        let mut bucket = Bucket::full(BUDGET, ms(0));
        for hour in 0..2 {
            bucket.refill(BUDGET, ms(hour * 3_600_000));
            assert_eq!(
                [1.0; 4].map(|it| bucket.take_or_wait(it, WAIT_MAX)),
                [Now, Now, After(ms(250)), After(ms(500))]
            );
        }
    }

    #[test]
    fn a_command_larger_than_the_burst_delays_the_next() {
        let mut bucket = Bucket::full(BUDGET, ms(0));
        assert_eq!([9.0, 1.0].map(|it| bucket.take_or_wait(it, WAIT_MAX)), [Now, After(ms(2000))]);
    }

    #[test]
    fn a_wait_is_limited_and_a_refusal_is_free() {
        let mut bucket = Bucket::full(BUDGET, ms(0));
        let refused = Refused { retry_after: ms(120_250) };
        let answers = [481.0, 1.0, 1.0, 1.0].map(|it| bucket.take_or_wait(it, WAIT_MAX));
        assert_eq!(answers, [Now, After(WAIT_MAX), refused, refused]);

        bucket.refill(WriteBudget::new(481, None), ms(0));
        assert_eq!(bucket.take_or_wait(1.0, WAIT_MAX), After(ms(1000)));
    }

    #[test]
    fn a_retry_of_the_api_succeeds_although_epp_keeps_the_bucket_empty() {
        let mut bucket = Bucket::full(BUDGET, ms(0));
        let refused = Refused { retry_after: ms(250) };
        assert_eq!([1.0; 4].map(|it| bucket.take_or_refuse(it)), [Now, Now, refused, refused]);
        assert_eq!(bucket.take_or_wait(1.0, WAIT_MAX), After(ms(500)));

        bucket.refill(BUDGET, ms(250));
        assert_eq!([1.0; 2].map(|it| bucket.take_or_refuse(it)), [Now, Refused { retry_after: ms(500) }]);
    }
}
