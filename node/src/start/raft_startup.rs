//! Starts consensus with the node's files and configuration.

use super::context::StartContext;
use crate::{
    consensus::{RaftNode, certificate_check, peer_network},
    data_dir::NodeData,
    dev_mode::DevMode,
    fatal_error::{DamageCause, FatalError},
    fault_injection::{FaultInjector, FaultyNet},
    metrics::NodeMetrics,
    registry_clock,
};
use config::{ClusterFile, ConfiguredRole, ElectionProfile};
use raft::{ClockTolerance, Cluster, DiskWorkMode, NodeRelease, RaftConfig, TimingProfile, WriteLimits};
use registry::engine::backend::Clock;
use std::{collections::BTreeMap, sync::Arc};

/// Starts consensus on its own threads.
///
/// # Errors
/// The log and the state do not match, or belong to another node.
pub async fn start(
    context: &StartContext<'_>,
    data: &NodeData,
    faults: &FaultInjector,
    metrics: &NodeMetrics,
) -> Result<RaftNode, FatalError> {
    // A new `dev` registry plays a year of history. Its first command must already have the time at which that begins.
    if context.dev_mode.has_history() && !data.is_initialized()? {
        registry_clock::start_in_past();
    }

    let config = raft_config(context, data, faults, metrics);
    let file = context.file.clone();
    let own = context.bundle.node;
    let peers = peer_network(context.bundle, certificate_check(&data.store))
        .with_simulated_distance(Arc::new(move |peer| file.simulated_round_trip(own, peer)));
    let network = FaultyNet { peers, faults: faults.clone() };

    // The tasks of consensus run on the runtime that starts it.
    let starting = Cluster::start(config, data.store.clone(), data.log.clone(), network);
    let cluster: RaftNode = match context.raft_threads.spawn(starting).await {
        Ok(Ok(cluster)) => cluster,
        Ok(Err(error)) => return Err(data.root_cause(error.into(), DamageCause::Disk)),
        Err(join_error) => return Err(FatalError::with_context("consensus", join_error)),
    };

    cluster.set_configured_voters(configured_voters(context.file));
    Ok(cluster)
}

fn raft_config(
    context: &StartContext<'_>,
    data: &NodeData,
    faults: &FaultInjector,
    metrics: &NodeMetrics,
) -> RaftConfig {
    let StartContext { file, bundle, dev_mode, .. } = *context;

    // The machine's clock is read through the injector, so that a drill can shift it.
    let faults = faults.clone();
    let wall_clock: Clock = Arc::new(move || faults.wall());
    let registry_time =
        registry_clock::registry_clock(data.store.clone(), wall_clock.clone(), dev_mode.clock());

    let profile = match file.profile {
        ElectionProfile::Region => TimingProfile::REGION,
        ElectionProfile::Continent => TimingProfile::CONTINENT,
    };
    // A developer's machine sleeps, which looks like a jump of its clock.
    let tolerance = if dev_mode == DevMode::Off { ClockTolerance::Strict } else { ClockTolerance::Any };

    let metrics = metrics.clone();
    RaftConfig {
        id: bundle.node,
        release: NodeRelease::default(),
        cluster: file.name.clone(),
        profile,
        incarnation: random::u128(),
        wall_clock,
        registry_clock: registry_time,
        on_apply: Arc::new(move |batch| metrics.observe_apply(batch)),
        disk: data.disk.clone(),
        disk_work: DiskWorkMode::Threads,
        tolerance,
        write_limits: WriteLimits {
            writes: file.limits.writes as usize,
            proposals: file.limits.proposals as usize,
        },
        has_backups: file.backup.is_some(),
        ring_bytes: file.memory_budget(bundle.node).ring as usize,
    }
}

/// The voters in the cluster's file, with their addresses.
fn configured_voters(file: &ClusterFile) -> BTreeMap<u64, String> {
    file.nodes
        .iter()
        .filter(|(_, node)| node.role == ConfiguredRole::Voter)
        .map(|(id, node)| (*id, node.addresses.raft.to_string()))
        .collect()
}
