//! The time for jobs that delete, send or charge: that of the last applied command.
//!
//! The leader checks its clock after it has read the time for a command, so no unconfirmed jump reaches the state.
//! Asking for `clock_state()` would not do, because it shows a jump only after the next probe.

use crate::consensus::RaftNode;
use registry::{Actor, Backend, Command, Freshness, Outcome, SvTrid, Timestamp, Unavailable, WriteClient};
use std::{
    sync::Arc,
    time::{Duration, SystemTime, UNIX_EPOCH},
};
use storage::View;

/// Heartbeats advance it about once a second. It stands still while the leader's clock is in doubt.
pub fn now(cluster: &RaftNode) -> Timestamp {
    registry::view::state_time(&cluster.store().view())
}

/// [`now`] for a thread that may outlive the node, and must not keep its state file open.
pub fn system_clock(cluster: &RaftNode) -> impl Fn() -> SystemTime + Clone + Send + use<> {
    let store = Arc::downgrade(cluster.store());
    move || {
        let ms = store.upgrade().map_or(0, |store| registry::view::state_time(&store.view()).0);
        UNIX_EPOCH + Duration::from_millis(ms.try_into().unwrap_or(0))
    }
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

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        self.0.submit_for(command, by, svtrid, client).await
    }
}
