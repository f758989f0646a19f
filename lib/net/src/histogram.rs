//! A histogram of durations without a lock, because every core updates it with every command.

use std::{
    fmt::Error,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use prometheus_client::{
    encoding::{EncodeMetric, MetricEncoder, NoLabelSet},
    metrics::{MetricType, TypedMetric},
};

/// Upper bounds in microseconds, from 0.5 ms (a read on a quiet node) to 16 s (a write during an election).
const BOUNDS: [u64; 15] = [
    500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000, 1_000_000, 2_000_000,
    4_000_000, 8_000_000, 16_000_000,
];

/// Counts durations by upper bound. Clones share the counts.
#[derive(Clone, Debug, Default)]
pub(crate) struct DurationHistogram(Arc<Counts>);

#[derive(Debug, Default)]
struct Counts {
    /// One count for each of [`BOUNDS`], and one for longer durations.
    within: [AtomicU64; BOUNDS.len() + 1],
    micros: AtomicU64,
}

impl DurationHistogram {
    pub(crate) fn observe(&self, took: Duration) {
        let micros = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        let bucket = BOUNDS.iter().position(|bound| micros <= *bound).unwrap_or(BOUNDS.len());
        self.0.within[bucket].fetch_add(1, Ordering::Relaxed);
        if micros > 0 {
            self.0.micros.fetch_add(micros, Ordering::Relaxed);
        }
    }
}

#[expect(clippy::cast_precision_loss, reason = "the text format uses floating-point numbers")]
fn seconds(micros: u64) -> f64 {
    micros as f64 / 1e6
}

impl EncodeMetric for DurationHistogram {
    fn encode(&self, mut encoder: MetricEncoder<'_>) -> Result<(), Error> {
        let counts = self.0.within.each_ref().map(|count| count.load(Ordering::Relaxed));
        let bounds = BOUNDS.map(seconds).into_iter().chain([f64::INFINITY]);
        let buckets: Vec<(f64, u64)> = bounds.zip(counts).collect();
        let sum = seconds(self.0.micros.load(Ordering::Relaxed));
        encoder.encode_histogram::<NoLabelSet>(sum, counts.iter().sum(), &buckets, None)
    }

    fn metric_type(&self) -> MetricType {
        DurationHistogram::TYPE
    }
}

impl TypedMetric for DurationHistogram {
    const TYPE: MetricType = MetricType::Histogram;
}

#[cfg(test)]
mod tests {
    use super::*;
    use prometheus_client::{encoding::text, registry::Registry};

    #[test]
    fn a_duration_is_counted_in_every_bucket_that_it_fits() {
        let timing = DurationHistogram::default();
        let mut registry = Registry::default();
        registry.register("took", "Times", timing.clone());
        for micros in [1, 500, 501, 16_000_001, 3_000_000] {
            timing.observe(Duration::from_micros(micros));
        }
        let mut output = String::new();
        text::encode(&mut output, &registry).unwrap();
        for line in [
            r#"took_bucket{le="0.0005"} 2"#,
            r#"took_bucket{le="0.001"} 3"#,
            r#"took_bucket{le="2.0"} 3"#,
            r#"took_bucket{le="16.0"} 4"#,
            r#"took_bucket{le="+Inf"} 5"#,
            "took_count 5",
            "took_sum 19.001003",
        ] {
            assert!(output.lines().any(|have| have == line), "{line} is missing in\n{output}");
        }
    }
}
