//! The metric that names the objects in which this node has met a defect.

use super::zones::encode_family;
use prometheus_client::{collector::Collector, encoding::DescriptorEncoder};
use registry::engine::defect;
use std::{fmt, sync::Arc};
use storage::Store;

/// How many objects are named. Each becomes an alert.
const SERIES_MAX: usize = 20;

/// Reads the values when Prometheus asks for them.
pub struct DefectCollector(pub Arc<Store>);

impl fmt::Debug for DefectCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DefectCollector")
    }
}

impl Collector for DefectCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let defects = defect::recent(&self.0.view()).into_iter().take(SERIES_MAX);
        let samples = defects.map(|it| (vec![("action", it.action.to_owned()), ("object", it.object)], 1.0));
        let help = "1 for each object in which this node has lately met a defect, up to 20";
        encode_family(&mut encoder, "namingo_defect", help, None, samples.collect())
    }
}
