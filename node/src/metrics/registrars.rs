//! Metrics of the load that each registrar causes at this node. Only staff create registrars, so the labels are bounded.

use super::zones::encode_family;
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, counter::ConstCounter},
};
use registry::{
    QueryCounters,
    registrar::{self, LoadCounts, WriteBudget},
};
use std::{fmt, sync::Arc};
use storage::Store;

/// Reads the values when Prometheus asks for them.
pub struct RegistrarCollector {
    pub store: Arc<Store>,
    pub counters: QueryCounters,
}

impl fmt::Debug for RegistrarCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RegistrarCollector")
    }
}

impl Collector for RegistrarCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let view = self.store.view();
        let mut loads = Vec::new();
        let mut budgets = Vec::new();
        for (id, counts) in self.counters.load() {
            // A registrar that is deleted or can't be read must not take the node's other metrics with it.
            let Ok(Some(found)) = registrar::by_id(&view, id) else { continue };
            let Ok(budget) = WriteBudget::of_registrar(&view, id) else { continue };
            let labels = vec![("registrar", found.handle)];
            budgets.push((labels.clone(), f64::from(budget.per_second)));
            loads.push((labels, counts));
        }

        let mut encode_counter = |name: &str, help: &str, value: fn(&LoadCounts) -> u64| -> fmt::Result {
            let mut family = encoder.encode_descriptor(name, help, None, MetricType::Counter)?;
            for (labels, counts) in &loads {
                ConstCounter::new(value(counts)).encode(family.encode_family(labels)?)?;
            }
            Ok(())
        };
        let help = "A registrar's EPP commands and API requests";
        encode_counter("namingo_registrar_commands", help, |counts| counts.commands)?;
        let help = "A registrar's EPP commands and API requests that were answered with an error";
        encode_counter("namingo_registrar_refusals", help, |counts| counts.refusals)?;
        let help = "A registrar's writes that entered the log through this node";
        encode_counter("namingo_registrar_writes", help, |counts| counts.writes)?;
        let help = "A registrar's writes that its budget delayed or refused";
        encode_counter("namingo_registrar_writes_throttled", help, |counts| counts.throttled)?;

        let help = "The writes per second that a registrar may make in the whole cluster; 0: no limit";
        encode_family(&mut encoder, "namingo_registrar_write_budget", help, None, budgets)
    }
}
