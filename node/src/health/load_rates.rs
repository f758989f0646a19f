//! What each registrar has sent to this node in the last minute, from samples of its counters.

use operations::node_control::RegistrarLoad;
use registry::{QueryCounters, RegistrarId, registrar::LoadCounts};
use std::{
    collections::{BTreeMap, VecDeque},
    time::{Duration, Instant},
};

const WINDOW: Duration = Duration::from_secs(60);

pub struct LoadRates {
    counters: QueryCounters,
    samples: VecDeque<(Instant, BTreeMap<RegistrarId, LoadCounts>)>,
    throttled: BTreeMap<RegistrarId, ThrottledPeriod>,
}

/// The first and the last sample that found new throttled writes.
struct ThrottledPeriod {
    first: Instant,
    last: Instant,
}

impl LoadRates {
    pub fn new(counters: QueryCounters) -> LoadRates {
        LoadRates { counters, samples: VecDeque::new(), throttled: BTreeMap::new() }
    }

    pub fn sample(&mut self, now: Instant) {
        let totals = self.counters.load();
        self.throttled.retain(|_, period| now - period.last <= WINDOW);
        for (id, total) in &totals {
            let previous = self.samples.back().and_then(|(_, totals)| totals.get(id));
            if total.throttled > previous.map_or(0, |counts| counts.throttled) {
                self.throttled.entry(*id).or_insert(ThrottledPeriod { first: now, last: now }).last = now;
            }
        }

        self.samples.retain(|(at, _)| now - *at <= WINDOW);
        self.samples.push_back((now, totals));
    }

    /// Leaves out the registrars that were idle.
    pub fn current(&self) -> Vec<(RegistrarId, RegistrarLoad)> {
        let mut active = Vec::new();
        for (id, total) in self.counters.load() {
            let oldest = self.samples.front().and_then(|(_, totals)| totals.get(&id));
            let last_minute = total.minus(oldest.copied().unwrap_or_default());
            let throttled_for_s = self.throttled.get(&id).map_or(0, |it| (it.last - it.first).as_secs());
            if last_minute != LoadCounts::default() {
                active.push((id, RegistrarLoad { last_minute, throttled_for_s }));
            }
        }
        active
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_the_last_minute_and_a_break_ends_a_throttled_period() {
        let counters = QueryCounters::default();
        let mut rates = LoadRates::new(counters.clone());
        let mut now = Instant::now();
        let mut run = |seconds: u64, writes: u64, throttled: u64| {
            for _ in 0..seconds {
                now += Duration::from_secs(1);
                counters.add_load(RegistrarId(7), LoadCounts { writes, throttled, ..LoadCounts::default() });
                rates.sample(now);
            }
            rates.current().pop().map(|(_, load)| (load.last_minute.writes, load.throttled_for_s))
        };

        assert_eq!(run(301, 20, 20), Some((1200, 300)));
        assert_eq!(run(61, 1, 0), Some((60, 0)));
        assert_eq!(run(11, 1, 1), Some((60, 10)));
        assert_eq!(run(61, 0, 0), None);
    }
}
