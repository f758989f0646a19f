//! The metrics that say the same as `/readyz`, `/servingz` and `cluster status`.

use super::Fleet;
use crate::{
    consensus::RaftNode,
    health::consensus_report,
    metrics::{encode_gauge, encode_seconds, zones::encode_family},
};
use operations::cluster::{DiskState, NodeProblem, WriteStallCause};
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, counter::ConstCounter},
    registry::Unit,
};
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

        encode_consensus(&mut encoder, cluster)?;

        let Some(replication) = readiness.replication() else { return Ok(()) };
        let help = "How far this node is behind the last commit that it has heard of";
        encode_seconds(&mut encoder, "namingo_replication_lag", help, replication.lag.as_secs_f64())?;
        let help = "Time since this node heard of the newest commit that it has applied";
        encode_seconds(&mut encoder, "namingo_data_age", help, replication.age.as_secs_f64())
    }
}

fn encode_consensus(encoder: &mut DescriptorEncoder<'_>, cluster: &RaftNode) -> fmt::Result {
    let report = consensus_report(cluster);
    for (name, help, value) in [
        (
            "namingo_disk_stalled",
            "Whether the disk has stopped completing the log's writes (1) or not (0)",
            report.disk == DiskState::Stalled,
        ),
        (
            "namingo_disk_slow",
            "Whether most syncs of the log are slow (1) or not (0)",
            report.disk == DiskState::Slow,
        ),
        (
            "namingo_raft_stepping_aside",
            "Whether this leader waits for another voter to take over (1) or not (0)",
            report.stepping_aside,
        ),
        (
            "namingo_log_conflict",
            "Whether this node has refused a leader that contradicts its committed log (1) or not (0)",
            report.log_conflict.is_some(),
        ),
    ] {
        encode_gauge(encoder, name, help, value.into())?;
    }

    let node_label = |id: u64| vec![("node", id.to_string())];
    let others = cluster.voters().into_iter().filter(|id| *id != cluster.id());
    let links = others.map(|id| (node_label(id), f64::from(report.stuck_links.contains(&id))));
    let help =
        "Whether another voter answers this node's small messages but not its large ones (1), or not (0)";
    encode_family(encoder, "namingo_link_stuck", help, None, links.collect())?;

    let overdue = report.overdue_ms.iter().map(|(id, ms)| (node_label(*id), *ms as f64 / 1000.0));
    let help = "For how long another voter has lacked an entry on disk; only the leader reports it";
    encode_family(encoder, "namingo_voter_overdue", help, Some(&Unit::Seconds), overdue.collect())?;

    let stall = report.problems(cluster.id()).into_iter().find_map(|problem| match problem {
        NodeProblem::WritesStalled { cause, .. } => cause,
        _ => None,
    });
    let causes = WriteStallCause::ALL
        .map(|cause| (vec![("cause", cause.to_string())], f64::from(stall == Some(cause))));
    let help = "1 for the cause for which this leader's writes don't complete, 0 for the others";
    encode_family(encoder, "namingo_writes_stalled", help, None, causes.into())?;

    let help = "How often this node has stepped aside as the leader, because its writes didn't complete";
    let family = encoder.encode_descriptor("namingo_raft_step_asides", help, None, MetricType::Counter)?;
    ConstCounter::new(cluster.health().step_asides).encode(family)
}
