//! The jobs' metrics. Their label is `name`, because Prometheus sets `job` itself.

use crate::{JobRegistry, JobStatus};
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, counter::ConstCounter, gauge::ConstGauge},
};
use std::fmt;

/// Name, help text and value.
type Gauge = (&'static str, &'static str, fn(&JobStatus) -> i64);

const GAUGES: [Gauge; 4] = [
    ("namingo_job_active", "Whether a background job is this node's to do (1) or not (0)", |job| {
        job.active.into()
    }),
    ("namingo_job_overdue", "Whether a job has gone too long without a success (1) or not (0)", |job| {
        job.overdue.into()
    }),
    ("namingo_job_last_success_seconds", "When a job last succeeded, as Unix time; 0 for never", |job| {
        job.last_success_ms.map_or(0, |ms| ms / 1000)
    }),
    ("namingo_job_last_error_seconds", "When a job last failed, as Unix time; 0 for never", |job| {
        job.last_error.as_ref().map_or(0, |error| error.at_ms / 1000)
    }),
];

impl Collector for JobRegistry {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let jobs = self.status();
        for (name, help, value) in GAUGES {
            let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
            for job in &jobs {
                ConstGauge::new(value(job)).encode(family.encode_family(&[("name", label(&job.name))])?)?;
            }
        }

        let help = "Runs of a job that failed, panicked or timed out";
        let mut family =
            encoder.encode_descriptor("namingo_job_failures", help, None, MetricType::Counter)?;
        for job in &jobs {
            ConstCounter::new(job.total_failures)
                .encode(family.encode_family(&[("name", label(&job.name))])?)?;
        }

        // Only overdue jobs, because each text makes a new time series.
        let help = "Always 1; the label has the last error of an overdue job";
        let mut family =
            encoder.encode_descriptor("namingo_job_error_info", help, None, MetricType::Gauge)?;
        for job in jobs.iter().filter(|job| job.overdue) {
            let Some(error) = &job.last_error else { continue };
            let labels = [("name", label(&job.name)), ("error", label(&error.text))];
            ConstGauge::new(1_i64).encode(family.encode_family(&labels)?)?;
        }

        Ok(())
    }
}

/// Removes the characters that a label's value would have to escape.
fn label(text: &str) -> String {
    text.replace('"', "'").replace(['\\', '\n'], " ")
}
