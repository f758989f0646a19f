//! The time for jobs that delete, send or charge: that of the last applied command.
//!
//! The leader checks its clock after it has read the time for a command, so no unconfirmed jump reaches the state.
//! Asking for `clock_state()` would not do, because it shows a jump only after the next probe.

use crate::raft_startup::RaftNode;
use registry::{Actor, Backend, Command, Freshness, Outcome, SvTrid, Timestamp, Unavailable};
use storage::View;

/// Heartbeats advance it about once a second. It stands still while the leader's clock is in doubt.
pub fn now(cluster: &RaftNode) -> Timestamp {
    registry::view::state_time(&cluster.store().view())
}

/// The cluster with [`now`] as its clock, for the jobs of other crates.
#[derive(Clone)]
pub struct ConfirmedTimeBackend(pub RaftNode);

impl Backend for ConfirmedTimeBackend {
    fn now(&self) -> Timestamp {
        now(&self.0)
    }

    async fn view(&self, freshness: Freshness) -> Result<View, Unavailable> {
        self.0.view(freshness).await
    }

    async fn submit(&self, command: Command, by: Actor, svtrid: SvTrid) -> Result<Outcome, Unavailable> {
        self.0.submit(command, by, svtrid).await
    }
}
