//! The status port of the whole edge process. Each partition's node also has its own, with the metrics of its cluster.

use crate::{
    health::{NotServing, Readiness, ServingQuery},
    metrics::audience::Audience,
    partition_member::{PartitionState, PartitionStatus, PartitionTable, TLD_PROBLEMS},
    servers::{
        self,
        status::{PLAIN, StatusResponse, serving_page, verdict, with_type},
    },
};
use hyper::{StatusCode, Uri};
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
    access: &config::AccessConfig,
    mut registry: Registry,
    metrics: Metrics,
    table: Arc<PartitionTable>,
    readiness: Vec<Arc<Readiness>>,
) -> Result<impl Future<Output = ()> + use<>, BindError> {
    registry.register_collector(Box::new(PartitionCollector(table.clone())));
    let pages = Box::new(move |uri: &Uri, audience: Audience| {
        let mut all = table.status();
        // An error can name files and the addresses of voters.
        if audience == Audience::Stranger {
            all.iter_mut().for_each(|status| status.error = None);
        }
        page(uri, &all, &readiness)
    });
    servers::status::open(address, access, registry, metrics, pages).await
}

fn page(uri: &Uri, all: &[PartitionStatus], readiness: &[Arc<Readiness>]) -> StatusResponse {
    let path = uri.path();
    if path == "/partitions" {
        let json = serde_json::to_string_pretty(all).unwrap_or_default() + "\n";
        return with_type(StatusCode::OK, "application/json", json.into());
    }

    let select = |check: &str| -> Vec<(&PartitionStatus, &Arc<Readiness>)> {
        let is_asked = |name: &str| path == check || path == format!("{check}/{name}");
        all.iter().zip(readiness).filter(|(status, _)| is_asked(&status.name)).collect()
    };
    let for_readiness = select("/readyz");
    let for_serving = select("/servingz");
    if for_readiness.is_empty() && for_serving.is_empty() {
        let text =
            "here are /metrics, /healthz, /readyz[/PARTITION], /servingz[/PARTITION] and /partitions\n";
        return with_type(StatusCode::NOT_FOUND, PLAIN, text.into());
    }

    if readiness.iter().any(|it| it.drain.is_on()) {
        return verdict(false, format!("{}\n", NotServing::Drained));
    }
    if !for_serving.is_empty() {
        return serving_page(uri, |query| serving(query, &for_serving));
    }

    // One is enough. Otherwise the outage of one cluster would take every edge out of the load balancer.
    let mut is_ready = false;
    let mut text = String::new();
    let mut warnings = String::new();
    for (status, readiness) in for_readiness {
        let problem = readiness.failing_problem();
        is_ready |= status.state == PartitionState::Ready && problem.is_none();
        let reason = problem.map_or_else(|| status.state.to_string(), |problem| problem.to_string());
        text += &format!("{}: {reason}\n", status.name);
        for problem in readiness.warnings() {
            warnings += &format!("warning: {}: {problem}\n", status.name);
        }
    }
    text += &warnings;
    verdict(is_ready, text)
}

/// An edge that lacks a partition is degraded, but keeps its route while it has any.
fn serving(query: ServingQuery, partitions: &[(&PartitionStatus, &Arc<Readiness>)]) -> StatusResponse {
    let mut passed = 0;
    let mut text = String::new();
    for (status, readiness) in partitions {
        let own = readiness.check_serving(query.max_age);
        let (passes, reason) = query.evaluate(match status.state {
            PartitionState::Ready => own,
            PartitionState::CatchingUp => Err(NotServing::NoData),
            PartitionState::Stale => own.and(Err(NotServing::StalePartition)),
            PartitionState::Failed => Err(NotServing::FailedPartition),
        });
        passed += usize::from(passes);
        text += &format!("{}: {reason}\n", status.name);
    }
    verdict(passed >= if query.allows_degraded { 1 } else { partitions.len() }, text)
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
