//! Drills: a node causes a fault in other nodes, and observes what users would notice.
//!
//! `plan` comes first, and then the drill takes the cluster's one running `record`. In a `run`, `probes` write and query
//! while the steps of `scenarios` go by. Each fault passes `fault_start`, and ends by itself. `write_check` and `verdict`
//! come last. The other nodes `watch` the observer, and end its drill if it is gone.
//!
//! All of that knows its node only as a `host`, so that it also runs in a simulated cluster. `live` is the real node.

mod disturbance;
mod error;
mod fault_start;
mod host;
mod live;
mod milestones;
mod patience;
mod plan;
mod probes;
mod problem;
mod public;
mod record;
mod requests;
mod run;
mod scenarios;
#[cfg(test)]
mod tests;
mod verdict;
mod waits;
mod watch;
mod write_check;

use error::DrillError;
use host::DrillHost;
use operations::cluster::{ClusterStatus, DrillKind, DrillReport};
use parking_lot::Mutex;
use registry::{Actor, Timestamp, cluster::drill_results};
pub use requests::DRILL_REQUEST;
use requests::SpentTickets;
use run::DrillRun;
use std::{collections::BTreeMap, sync::Arc};
use tokio::{sync::oneshot, time::Instant};
use watch::Sighting;

/// The first report of a drill, or why it doesn't start.
type StartResult = Result<DrillReport, DrillError>;

/// The drills that this node runs, and its part in those of other nodes.
pub struct DrillRunner {
    host: Arc<dyn DrillHost>,
    /// A random number that changes with each start.
    boot: u64,
    started: Instant,
    tickets: Mutex<SpentTickets>,
    /// Held by the drill that this node plans or observes.
    turn: tokio::sync::Mutex<()>,
    /// The last drill that this process has observed.
    own: Mutex<Option<DrillReport>>,
    /// The drills whose records are running, by the time at which they began.
    sightings: Mutex<BTreeMap<Timestamp, Sighting>>,
}

impl DrillRunner {
    fn new(host: Arc<dyn DrillHost>, boot: u64) -> DrillRunner {
        DrillRunner {
            host,
            boot,
            started: Instant::now(),
            tickets: Mutex::default(),
            turn: tokio::sync::Mutex::default(),
            own: Mutex::default(),
            sightings: Mutex::default(),
        }
    }

    /// The cluster's last drill, even if it is still in progress.
    pub fn last(&self) -> Option<DrillReport> {
        let own = self.own.lock().clone();
        // The store reports a failed read itself.
        let stored = drill_results::newest(&self.host.view(), 1).unwrap_or_default().pop();
        let stored = stored.map(|(began, drill)| self.as_seen(began, &drill));
        // Of two that are equal, this takes the last.
        stored.into_iter().chain(own).max_by_key(|report| report.began)
    }

    /// Whether maintenance must wait. Only the leader goes by the records, because another node's may be old.
    pub fn is_running(&self) -> bool {
        if self.own.lock().as_ref().is_some_and(|report| report.running) {
            return true;
        }
        self.leads() && self.has_running_record()
    }

    pub fn has_running_record(&self) -> bool {
        drill_results::running(&self.host.view()).is_ok_and(|drills| !drills.is_empty())
    }

    /// Checks that staff may move the leadership. During a drill, that would falsify its verdict.
    ///
    /// # Errors
    /// A drill is running.
    pub async fn ensure_leader_may_move(&self) -> Result<(), DrillError> {
        if !self.has_running_record() {
            return Ok(());
        }
        // This node may not have applied the drill's end yet.
        let view = self.current_view().await?;
        self.ensure_no_drill(&view).map_err(|error| match error {
            DrillError::InProgress(_) => DrillError::LeadershipInUse,
            other => other,
        })
    }

    pub fn is_allowed(&self) -> bool {
        self.host.allows_drills()
    }

    fn leads(&self) -> bool {
        self.host.leader() == Some(self.host.id())
    }

    /// Starts a drill and observes it from this node. `status` is the cluster's present one.
    ///
    /// # Errors
    /// Drills are not allowed, one is in progress, or the cluster already has a problem.
    pub async fn start(self: &Arc<Self>, kind: DrillKind, by: Actor, status: ClusterStatus) -> StartResult {
        // A caller who leaves must not strand the drill's record, so all happens in a task.
        let (sender, started) = oneshot::channel();
        tokio::spawn(self.clone().observe(kind, by, status, sender));
        started.await.unwrap_or_else(|_| Err(DrillError::NotReady(self.host.id())))
    }

    async fn observe(
        self: Arc<Self>,
        kind: DrillKind,
        by: Actor,
        status: ClusterStatus,
        started: oneshot::Sender<StartResult>,
    ) {
        // Ignore errors in sending: the drill doesn't depend on its caller.
        let Ok(_turn) = self.turn.try_lock() else {
            drop(started.send(Err(DrillError::InProgress(self.host.id()))));
            return;
        };
        let begun = Box::pin(DrillRun::begin(self.clone(), kind, by, status)).await;
        match begun {
            Ok(run) => {
                drop(started.send(Ok(run.report())));
                Box::pin(run.run()).await;
            }
            Err(error) => drop(started.send(Err(error))),
        }
    }
}
