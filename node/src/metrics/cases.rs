//! Metrics of abuse cases, court orders and disputes.

use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
};
use registry::{
    HOUR_MS, Timestamp,
    cases::{self, CaseQueue},
};
use std::{fmt, sync::Arc};
use storage::{Read, Store};

/// How many cases are counted for a metric.
const COUNTED_MAX: usize = 10_000;

/// Counts the open cases whenever somebody asks for the metrics.
pub struct CaseCollector(pub Arc<Store>);

impl fmt::Debug for CaseCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CaseCollector")
    }
}

impl Collector for CaseCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> Result<(), fmt::Error> {
        let view = self.0.view();
        let now = Timestamp(view.header().state_time);

        let gauges = [
            (
                "namingo_cases_waiting",
                "Cases in which staff have to act; 10000 means that many or more",
                CaseQueue::Staff,
                Timestamp::LAST,
            ),
            ("namingo_cases_overdue", "Those of them whose deadline has passed", CaseQueue::Staff, now),
            (
                "namingo_cases_referred",
                "Cases that wait for registrars",
                CaseQueue::Registrars,
                Timestamp::LAST,
            ),
            (
                "namingo_urs_orders_urgent",
                "URS orders that staff have not carried out, and that are due in 12 hours or less",
                CaseQueue::UrsOrders,
                now.plus_ms(12 * HOUR_MS),
            ),
        ];

        for (name, help, queue, until) in gauges {
            let due = cases::queued(&view, queue).map_while(Result::ok).take_while(|(due, _)| *due <= until);
            let gauge = ConstGauge::new(i64::try_from(due.take(COUNTED_MAX).count()).unwrap_or(i64::MAX));
            gauge.encode(encoder.encode_descriptor(name, help, None, MetricType::Gauge)?)?;
        }
        Ok(())
    }
}
