//! Stops a node gracefully: first its servers, then its jobs, then consensus, and last its files.

use crate::{
    backups::BackupService,
    consensus::RaftNode,
    data_dir::NodeData,
    fatal_error::{FatalError, NodeResult},
    jobs::Jobs,
    process::{logging, restart, stop_signal},
    servers::public::Servers,
};
use command_log::CommandLog;
use net::ShutdownTrigger;
use std::time::Duration;
use tokio::{
    task::{JoinSet, spawn_blocking},
    time::timeout,
};

/// How long another voter may take to become leader.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(1);

/// Why a node stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopCause {
    /// A signal, a drill, or the edge whose partition it is.
    Request,
    Failure,
}

/// All that the stop has to end.
pub struct RunningNode<'a> {
    pub jobs: &'a Jobs,
    pub backups: &'a BackupService,
    /// Asks the servers to finish.
    pub trigger: &'a ShutdownTrigger,
    /// `None` if the node never got ready.
    pub servers: Option<Servers>,
    pub tasks: JoinSet<()>,
    pub command_log: Option<CommandLog>,
    pub data: NodeData,
}

impl RunningNode<'_> {
    /// # Errors
    /// The files could not be written and closed.
    pub async fn stop(self, cause: StopCause) -> NodeResult {
        let RunningNode { jobs, backups, trigger, servers, mut tasks, command_log, data } = self;
        let cluster = &jobs.cluster;

        // A node that has failed may have a damaged log, which must not reach the archive.
        let may_archive = cause == StopCause::Request;
        let was_archiver = may_archive && backups.is_archiver();

        // The servers stop first, because commands in progress still need consensus.
        stop_serving(jobs, trigger, servers).await;

        // When all voters stop at once, leadership can leave this node or reach it meanwhile. So it asks twice.
        let must_archive = was_archiver || (may_archive && backups.is_archiver());

        // The handover needs the peers' port, which one of the tasks serves.
        step_down(cluster).await;
        tasks.shutdown().await;
        stop_consensus(cluster).await;

        // By now nothing more is applied, and the other voters don't wait for this node.
        if must_archive {
            backups.archive_before_exit().await;
        }

        close_files(data, command_log).await
    }
}

/// Takes no more clients, and waits until the commands in progress are answered.
async fn stop_serving(jobs: &Jobs, trigger: &ShutdownTrigger, servers: Option<Servers>) {
    tracing::info!(node = jobs.cluster.id(), "stopping");
    jobs.readiness.set_serving(false);
    // The wait below can take seconds, in which this node should not become the leader.
    jobs.cluster.begin_shutdown();

    trigger.request();
    if let Some(servers) = servers {
        servers.join().await;
    }
}

/// Hands over leadership before a leader stops. Writes are then interrupted for less time than a failover takes.
async fn step_down(cluster: &RaftNode) {
    if !cluster.is_leader() {
        return;
    }

    let reason = match timeout(HANDOVER_TIMEOUT, cluster.hand_over()).await {
        Ok(Ok(_) | Err(raft::LeaderTransferError::NoSuccessor)) => return,
        Ok(Err(error)) => error.to_string(),
        Err(_elapsed) => "no voter took over within a second".to_owned(),
    };
    tracing::info!(reason, "leadership is not handed over; the remaining voters will elect a leader");
}

async fn stop_consensus(cluster: &RaftNode) {
    // Consensus may be waiting for a write to a full disk, and would not notice that it must stop.
    if cluster.disk_is_full() {
        cluster.store().space().give_up();
    }
    cluster.stop().await;
}

async fn close_files(data: NodeData, command_log: Option<CommandLog>) -> NodeResult {
    // The last flush blocks its thread.
    let closing = spawn_blocking(move || {
        if let Some(command_log) = command_log {
            command_log.flush();
        }
        data.close()
    });
    match closing.await {
        Ok(closed) => closed,
        Err(error) => Err(FatalError::with_context("closing the files", error)),
    }
}

/// What the process does after its node has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AfterStop {
    Exit,
    Restart,
}

impl AfterStop {
    /// Returns `Ok` if the process is to exit. A restart replaces the process, and so doesn't return.
    ///
    /// # Errors
    /// The new process can't be started.
    pub fn finish(self) -> NodeResult {
        match self {
            AfterStop::Exit => Ok(()),
            // A signal came during the stop, and its sender expects the process to end.
            AfterStop::Restart if stop_signal::is_signalled() => Ok(()),
            AfterStop::Restart => {
                logging::flush();
                let error = restart::restart(Duration::ZERO);
                Err(FatalError::with_context("this node can't start again", error))
            }
        }
    }
}
