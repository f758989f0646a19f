//! Metrics of deposits and reports. They are read from the state, so every node has them.

use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
};
use registry::{
    Timestamp,
    crypto::seal::Keys,
    duties::{self, Duty, DutyStatus},
};
use std::{fmt, sync::Arc};
use storage::{Read, Store, View};

pub struct DutyCollector {
    pub store: Arc<Store>,
    pub keys: Arc<Keys>,
}

impl fmt::Debug for DutyCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DutyCollector")
    }
}

/// Name, help, and the value for the duties of one TLD and kind, the newest first.
type Gauge = (&'static str, &'static str, fn(&[Duty]) -> usize);

const AT_RISK: &str = "namingo_duties_at_risk";
const GAUGES: [Gauge; 2] = [
    (
        AT_RISK,
        "Deposits, reports and trademark lists that fail, were rejected, or are close to or past their deadline",
        |duties| duties.iter().filter(|duty| duty.is_at_risk).count(),
    ),
    (
        "namingo_deposit_warnings",
        "Warnings about the newest delivered deposit: a watermark after midnight, or findings of ICANN's tests",
        |duties| {
            let newest = duties.iter().find(|duty| duty.status == DutyStatus::Delivered);
            let warnings = |duty: &Duty| duty.delivery.as_ref().map_or(0, |record| record.warnings.len());
            newest.map_or(0, |duty| warnings(duty) + usize::from(duty.has_late_watermark))
        },
    ),
];

impl Collector for DutyCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> Result<(), fmt::Error> {
        let view = self.store.view();
        let now = Timestamp(view.header().state_time);
        let Ok(duties) = duties::duties(&view, now, 1) else {
            return Ok(());
        };
        for (name, help, value) in GAUGES {
            let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
            for same in
                duties.chunk_by(|one, other| (&one.id.tld, one.id.kind) == (&other.id.tld, other.id.kind))
            {
                let labels = [("tld", same[0].id.tld.as_str()), ("kind", same[0].id.kind.as_str())];
                let gauge = ConstGauge::new(i64::try_from(value(same)).unwrap_or(i64::MAX));
                gauge.encode(family.encode_family(&labels)?)?;
            }
            if name == AT_RISK {
                for duty in registry::clearinghouse::duties(&view, now).unwrap_or_default() {
                    let labels = [("tld", duty.tld.as_str()), ("kind", duty.kind.as_str())];
                    ConstGauge::new(i64::from(duty.is_at_risk)).encode(family.encode_family(&labels)?)?;
                }
            }
        }
        self.encode_key_expiry(&view, &mut encoder)
    }
}

impl DutyCollector {
    fn encode_key_expiry(&self, view: &View, encoder: &mut DescriptorEncoder<'_>) -> fmt::Result {
        let Ok(repository) = registry::repository::load(view) else { return Ok(()) };
        let help = "When an OpenPGP key of deposits expires, as Unix time";
        let mut family =
            encoder.encode_descriptor("namingo_deposit_key_expiry_seconds", help, None, MetricType::Gauge)?;
        for (tld, channel, _) in duties::destinations(view).unwrap_or_default() {
            let expiry = operations::duties::KeyExpiry::load(
                view,
                self.keys.for_repository(&repository.name),
                &tld,
                channel,
            );
            for (key, at) in [("recipient", expiry.recipient), ("signing", expiry.signer)] {
                let Some(at) = at else { continue };
                let labels = [("tld", tld.as_str()), ("destination", channel.as_str()), ("key", key)];
                ConstGauge::new(at.0 / 1000).encode(family.encode_family(&labels)?)?;
            }
        }
        Ok(())
    }
}
