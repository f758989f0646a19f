//! The metrics that say the same as `/servingz` and `cluster status`.

use super::Fleet;
use crate::metrics::{encode_gauge, encode_seconds};
use prometheus_client::{collector::Collector, encoding::DescriptorEncoder};
use std::{fmt, sync::Arc};

pub struct FleetCollector(pub Arc<Fleet>);

impl fmt::Debug for FleetCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("FleetCollector")
    }
}

impl Collector for FleetCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let Fleet { cluster, readiness, .. } = &*self.0;
        let awaited = self.0.awaited(&cluster.status()).unwrap_or_default();
        for (name, help, value) in [
            (
                "namingo_serving",
                "Whether /servingz succeeds (1) or not (0)",
                readiness.check_serving(None).is_ok().into(),
            ),
            (
                "namingo_drained",
                "Whether this node is drained (1) or not (0)",
                readiness.drain.is_on().into(),
            ),
            ("namingo_nodes_awaited", "Nodes that have a number, but have not joined", awaited.len() as u64),
        ] {
            encode_gauge(&mut encoder, name, help, value)?;
        }

        let Some(replication) = readiness.replication() else { return Ok(()) };
        let help = "How far this node is behind the last commit that it has heard of";
        encode_seconds(&mut encoder, "namingo_replication_lag", help, replication.lag.as_secs_f64())?;
        let help = "Time since this node heard of the newest commit that it has applied";
        encode_seconds(&mut encoder, "namingo_data_age", help, replication.age.as_secs_f64())
    }
}
