//! Records a load: latencies, kinds of responses, and completed operations per second.

use hdrhistogram::Histogram;
use std::{
    collections::BTreeMap,
    fmt,
    time::{Duration, Instant},
};

/// The longest recorded latency in nanoseconds. Longer ones count as this.
const LONGEST_NS: u64 = 300_000_000_000;

/// The kind of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ResponseKind {
    Code(u16),
    Text(&'static str),
}

impl fmt::Display for ResponseKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ResponseKind::Code(code) => write!(f, "{code}"),
            ResponseKind::Text(text) => f.write_str(text),
        }
    }
}

/// The responses to one operation. A pipelined batch has several.
#[derive(Debug, Default)]
pub struct Responses(Vec<(ResponseKind, bool, u64)>);

impl Responses {
    /// Adds `count` expected answers.
    pub fn good(&mut self, kind: ResponseKind, count: u64) {
        self.0.push((kind, true, count));
    }

    /// Adds `count` failures.
    pub fn bad(&mut self, kind: ResponseKind, count: u64) {
        self.0.push((kind, false, count));
    }

    /// Whether there is an expected answer.
    pub fn any_good(&self) -> bool {
        self.0.iter().any(|(_, good, _)| *good)
    }

    pub fn clear(&mut self) {
        self.0.clear();
    }
}

/// When a load starts, when the measurement starts, and when both end.
#[derive(Clone, Copy, Debug)]
pub struct Window {
    pub start: Instant,
    pub measure: Instant,
    pub end: Instant,
}

/// The results of one thread, or of several after [`Recorder::merge`].
pub struct Recorder {
    window: Window,
    /// In nanoseconds.
    latencies: Histogram<u64>,
    responses: BTreeMap<ResponseKind, u64>,
    good: u64,
    failures: u64,
    /// Good responses in each second of the measurement.
    per_second: Vec<u64>,
}

impl Recorder {
    pub fn new(window: Window) -> Recorder {
        let latencies = Histogram::new_with_bounds(1, LONGEST_NS, 3).expect("bounds that are in order");
        let seconds = (window.end - window.measure).as_secs() as usize;
        Recorder {
            window,
            latencies,
            responses: BTreeMap::new(),
            good: 0,
            failures: 0,
            per_second: vec![0; seconds],
        }
    }

    /// Records an operation, if it overlaps with the measurement. For an open loop, `begun` is when the operation was
    /// due, so that waiting for a connection counts. If it ends after the measurement, only its latency counts, not the
    /// rate. Failures have no latency, because a refusal can be fast.
    pub fn record(&mut self, started: Instant, ended: Instant, responses: &Responses) {
        if ended < self.window.measure || started >= self.window.end {
            return;
        }
        let good = responses.0.iter().filter(|(_, is_good, _)| *is_good).map(|(.., count)| count).sum();
        self.latencies.saturating_record_n(nanoseconds(started, ended), good);
        if ended >= self.window.end {
            return;
        }
        for (kind, is_good, count) in &responses.0 {
            *self.responses.entry(*kind).or_default() += count;
            self.failures += if *is_good { 0 } else { *count };
        }
        self.good += good;
        let second = (ended - self.window.measure).as_secs() as usize;
        if let Some(count) = self.per_second.get_mut(second) {
            *count += good;
        }
    }

    /// Records an operation without a response. `given_up` is when waiting for it ended.
    pub fn unanswered(&mut self, started: Instant, given_up: Instant) {
        if started < self.window.end {
            self.latencies.saturating_record(nanoseconds(started, given_up));
            *self.responses.entry(ResponseKind::Text("no answer")).or_default() += 1;
            self.failures += 1;
        }
    }

    /// Adds the results of another thread for the same window.
    pub fn merge(&mut self, other: &Recorder) {
        self.latencies.add(&other.latencies).expect("histograms of the same bounds");
        for (kind, count) in &other.responses {
            *self.responses.entry(*kind).or_default() += count;
        }
        self.good += other.good;
        self.failures += other.failures;
        for (mine, theirs) in self.per_second.iter_mut().zip(&other.per_second) {
            *mine += theirs;
        }
    }

    pub fn good(&self) -> u64 {
        self.good
    }

    pub fn failures(&self) -> u64 {
        self.failures
    }

    pub fn responses(&self) -> &BTreeMap<ResponseKind, u64> {
        &self.responses
    }

    pub fn per_second(&self) -> &[u64] {
        &self.per_second
    }

    pub fn measured(&self) -> Duration {
        self.window.end - self.window.measure
    }

    /// The latency in milliseconds that this share of the operations stays below.
    pub fn quantile_ms(&self, share: f64) -> f64 {
        self.latencies.value_at_quantile(share) as f64 / 1e6
    }

    /// The number of operations with a latency.
    pub fn operations(&self) -> u64 {
        self.latencies.len()
    }

    pub fn longest_ms(&self) -> f64 {
        self.latencies.max() as f64 / 1e6
    }
}

fn nanoseconds(from: Instant, to: Instant) -> u64 {
    u64::try_from((to - from).as_nanos()).unwrap_or(u64::MAX).clamp(1, LONGEST_NS)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    fn window() -> Window {
        let start = Instant::now();
        Window { start, measure: start + 1000 * MS, end: start + 4000 * MS }
    }

    fn one(kind: ResponseKind, good: bool) -> Responses {
        Responses(vec![(kind, good, 1)])
    }

    #[test]
    fn only_what_ends_inside_of_the_measurement_counts_for_the_rate() {
        let w = window();
        let mut record = Recorder::new(w);
        for (ended, counts) in [(999, false), (1000, true), (3999, true), (4000, false)] {
            let before = record.good();
            record.record(w.start, w.start + ended * MS, &one(ResponseKind::Code(1000), true));
            assert_eq!(record.good() > before, counts, "{ended}");
        }
        assert_eq!((record.good(), record.per_second()), (2, [1, 0, 1].as_slice()));
    }

    #[test]
    fn a_stall_at_the_end_is_seen() {
        let w = window();
        let mut record = Recorder::new(w);
        record.record(w.measure, w.measure + MS, &one(ResponseKind::Code(1000), true));
        record.record(w.end - MS, w.end + 500 * MS, &one(ResponseKind::Code(1000), true));
        assert!(record.longest_ms() > 500.0);
        record.record(w.end, w.end + 900 * MS, &one(ResponseKind::Code(1000), true));
        assert!(record.longest_ms() < 600.0, "begun when all was over");
        record.unanswered(w.measure, w.end + 1000 * MS);
        assert!(record.longest_ms() > 3900.0);
        assert_eq!((record.good(), record.failures()), (1, 1));
    }

    #[test]
    fn percentiles_are_those_of_the_samples() {
        let w = window();
        let mut record = Recorder::new(w);
        for ms in 1..=1000 {
            record.record(w.measure, w.measure + ms * MS, &one(ResponseKind::Code(1000), true));
        }
        for (share, ms) in [(0.5, 500.0), (0.99, 990.0), (0.999, 999.0)] {
            assert!((record.quantile_ms(share) / ms - 1.0).abs() < 0.002, "{share}");
        }
        assert!((record.longest_ms() / 1000.0 - 1.0).abs() < 0.002);
    }

    #[test]
    fn failures_are_counted_separately_and_threads_add_up() {
        let w = window();
        let mut a = Recorder::new(w);
        let mut b = Recorder::new(w);
        a.record(w.measure, w.measure + MS, &one(ResponseKind::Code(2302), false));
        let mut batch = Responses::default();
        batch.good(ResponseKind::Text("free"), 30);
        batch.bad(ResponseKind::Text("other"), 2);
        b.record(w.measure, w.measure + 2 * MS, &batch);
        a.merge(&b);
        assert_eq!((a.good(), a.failures(), a.operations()), (30, 3, 30));
        assert_eq!(a.responses()[&ResponseKind::Code(2302)], 1);
        assert_eq!(a.per_second(), [30, 0, 0]);
    }
}
