//! The status port of the whole edge process. Each partition's node also has its own, with the metrics of its cluster.

use crate::{
    health_and_metrics_http::{self, PLAIN, StatusResponse, with_type},
    partition_member::{PartitionState, PartitionStatus, PartitionTable, TLD_PROBLEMS},
};
use hyper::StatusCode;
use net::{BindError, Metrics};
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
    registry::Registry,
};
use std::{fmt, net::SocketAddr, sync::Arc};

/// Binds the port. The returned future serves until it is dropped.
///
/// # Errors
/// The port can't be bound.
pub async fn open(
    address: SocketAddr,
    mut registry: Registry,
    metrics: Metrics,
    table: Arc<PartitionTable>,
) -> Result<impl Future<Output = ()> + use<>, BindError> {
    registry.register_collector(Box::new(PartitionCollector(table.clone())));
    let pages = Box::new(move |path: &str| page(path, &table.status()));
    health_and_metrics_http::open(address, registry, metrics, pages).await
}

fn page(path: &str, all: &[PartitionStatus]) -> StatusResponse {
    if path == "/partitions" {
        let json = serde_json::to_string_pretty(all).unwrap_or_default() + "\n";
        return with_type(StatusCode::OK, "application/json", json.into());
    }
    let is_asked =
        |status: &&PartitionStatus| path == "/readyz" || path.strip_prefix("/readyz/") == Some(&status.name);
    let asked: Vec<_> = all.iter().filter(is_asked).collect();
    if asked.is_empty() {
        let text = "here are /metrics, /healthz, /readyz, /readyz/PARTITION and /partitions\n";
        return with_type(StatusCode::NOT_FOUND, PLAIN, text.into());
    }
    // One is enough. Otherwise the outage of one cluster would take every edge out of the load balancer.
    let is_ready = asked.iter().any(|status| status.state == PartitionState::Ready);
    let text: String =
        asked.iter().map(|status| format!("{}: {}\n", status.name, status.state.as_str())).collect();
    with_type(if is_ready { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE }, PLAIN, text.into())
}

struct PartitionCollector(Arc<PartitionTable>);

impl fmt::Debug for PartitionCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PartitionCollector")
    }
}

impl Collector for PartitionCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let all = self.0.status();
        let help = "1 for the state that a partition of this edge is in, 0 for the others";
        let mut family =
            encoder.encode_descriptor("namingo_partition_state", help, None, MetricType::Gauge)?;
        for status in &all {
            for state in PartitionState::ALL {
                let labels = [("partition", status.name.as_str()), ("state", state.as_str())];
                ConstGauge::new(i64::from(status.state == state)).encode(family.encode_family(&labels)?)?;
            }
        }
        let help = "TLDs in which a partition's cluster differs from the edge's list";
        let mut family =
            encoder.encode_descriptor("namingo_partition_tld_problems", help, None, MetricType::Gauge)?;
        for status in &all {
            for problem in TLD_PROBLEMS {
                let count: i64 = status.problems.values().map(|found| i64::from(*found == problem)).sum();
                let labels = [("partition", status.name.as_str()), ("problem", problem)];
                ConstGauge::new(count).encode(family.encode_family(&labels)?)?;
            }
        }
        Ok(())
    }
}
