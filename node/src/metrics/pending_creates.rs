//! Metrics of the creates that wait for approval.

use super::zones::encode_family;
use prometheus_client::{collector::Collector, encoding::DescriptorEncoder};
use registry::{Timestamp, domain};
use std::{fmt, sync::Arc};
use storage::{Read, Store};

/// How far one scrape counts.
const COUNT_MAX: usize = 10_000;

/// Reads the values when Prometheus asks for them.
pub struct PendingCreateCollector(pub Arc<Store>);

impl fmt::Debug for PendingCreateCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PendingCreateCollector")
    }
}

impl Collector for PendingCreateCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let view = self.0.view();
        let tomorrow = Timestamp(view.header().state_time).plus_days(1);
        let mut soon = 0_u32;
        let mut later = 0_u32;
        for item in domain::pending_creates(&view).take(COUNT_MAX) {
            let (deadline, _) = item.map_err(|_| fmt::Error)?;
            *(if deadline <= tomorrow { &mut soon } else { &mut later }) += 1;
        }
        let counts = [("within_a_day", soon), ("later", later)];
        let counts =
            counts.map(|(deadline, count)| (vec![("deadline", deadline.to_owned())], f64::from(count)));
        let help = "How many domains wait for the approval of staff, up to 10,000";
        encode_family(&mut encoder, "namingo_pending_creates", help, None, counts.into())
    }
}
