//! Builds the [`Node`] that all other parts share.

use crate::{
    apply::{progress::ApplyProgress, public_log, state_machine::StateMachine},
    config::RaftConfig,
    data_age::CommitTimes,
    election_pacing::ElectionPacing,
    health::Measurements,
    log::store::LogStore,
    log_conflict::guard::ConflictGuard,
    network::Network,
    peer::{snapshot_tracker::SnapshotSender, tracker::LeaderState},
    replication::{client::PeerClientFactory, log_comparison::LogComparisons},
    shared_node_state::{Node, StartTime},
    startup_checks::StartError,
    type_config::TypeConfig,
};
use openraft::{Raft, type_config::TypeConfigExt};
use parking_lot::Mutex;
use std::sync::{Arc, OnceLock};
use storage::{Log, StorageError, Store};

/// Connects openraft with the log, the state and the network. Consensus does not run yet.
pub(crate) async fn build_node<C: TypeConfig, N: Network>(
    config: &RaftConfig,
    incarnation: u128,
    store: Arc<Store>,
    log: Arc<Log>,
    net: N,
) -> Result<Arc<Node<C, N>>, StartError> {
    let progress = Arc::new(ApplyProgress::new(store.applied()).with_ring(config.ring_bytes));
    let state_machine = StateMachine::new(store.clone(), progress.clone(), config.on_apply.clone())?
        .for_node(config.release.clone(), log.clone());

    let snapshot_sender = Arc::new(SnapshotSender::default());
    let leader_state = Arc::new(LeaderState::new(config.id));
    let measured = Arc::new(Measurements::default());
    let pacing = Arc::new(ElectionPacing::new(config.id, config.profile, measured.clone()));
    let conflicts = ConflictGuard::<C>::start(log.clone(), store.clone(), config.disk.clone())
        .map_err(StorageError::Io)?;
    let peers = PeerClientFactory {
        comparisons: Arc::new(LogComparisons::new(net.clone(), conflicts.clone())),
        net: net.clone(),
        snapshot_sender: snapshot_sender.clone(),
        leader_state: leader_state.clone(),
        pacing: pacing.clone(),
        work: config.disk_work,
        store: store.clone(),
        log: log.clone(),
        progress: progress.clone(),
    };
    let log_store = LogStore::observed(log.clone(), measured.clone(), pacing.clone());

    // The state file ends at its last flush. While openraft is built, it applies the committed entries after that.
    let began = C::now();
    let flushed = store.applied();
    let raft = Raft::build(config.id, config.to_openraft()?, peers, log_store, state_machine)
        .await
        .map_err(|error| StartError::Raft(error.to_string()))?;
    let entries = store.applied() - flushed;
    tracing::info!(entries, took_ms = (C::now() - began).as_millis(), "start: replayed the log");

    // By now openraft has purged what a snapshot covers, and it appends nothing yet.
    if progress.is_public() {
        public_log::end_private_segment(&log)?;
        drop(C::spawn(public_log::delete_private_segments(log.clone())));
    }

    // openraft needs the leader's state for its peers, so that state can get openraft's metrics only now.
    leader_state.set_metrics(raft.metrics());

    let wall_at_start = (config.wall_clock)();
    Ok(Arc::new(Node {
        id: config.id,
        incarnation,
        release: config.release.clone(),
        commit_times: Mutex::new(CommitTimes::new(store.applied())),
        raft,
        store,
        log,
        conflicts,
        progress,
        leader_state,
        snapshot_sender,
        measured,
        pacing,
        net,
        clock: config.wall_clock.clone(),
        time: config.registry_clock.clone(),
        started: StartTime::now(wall_at_start),
        services: OnceLock::new(),
    }))
}
