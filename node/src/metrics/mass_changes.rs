//! The metric of the open alarms for mass changes.

use super::zones::encode_family;
use prometheus_client::{collector::Collector, encoding::DescriptorEncoder};
use registry::{audit::mass_changes, view::state_time};
use std::{fmt, sync::Arc};
use storage::Store;

/// Reads the value when Prometheus asks for it.
pub struct MassChangeCollector(pub Arc<Store>);

impl fmt::Debug for MassChangeCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("MassChangeCollector")
    }
}

impl Collector for MassChangeCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let view = self.0.view();
        let open = mass_changes::open(&view, None, state_time(&view)).map_err(|_| fmt::Error)?;
        let help = "How many alarms for mass changes are open: namingo-admin alarm list";
        encode_family(
            &mut encoder,
            "namingo_mass_changes_open",
            help,
            None,
            vec![(Vec::new(), open.len() as f64)],
        )
    }
}
