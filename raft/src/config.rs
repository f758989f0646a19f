//! Configuration of a node's consensus.

use crate::{
    apply::state_machine::ApplyCallback, backpressure::WriteLimits, clock_trust::ClockTolerance,
    node_version::NodeRelease, peer::snapshot_parts::DiskWorkMode, startup_checks::StartError,
    timing_profile::TimingProfile,
};
use openraft::{Config, SnapshotPolicy};
use registry::engine::backend::Clock;
use std::sync::Arc;
use storage::Disk;

#[derive(Clone)]
pub struct RaftConfig {
    pub id: u64,
    pub release: NodeRelease,
    pub cluster: String,
    pub profile: TimingProfile,
    /// A random number. Ignored if the log already has one.
    pub incarnation: u128,
    /// This machine's clock.
    pub wall_clock: Clock,
    /// The registry's time, for commands. Either the same clock, or one that stands still.
    pub registry_clock: Clock,
    pub on_apply: ApplyCallback,
    /// The directory of the log. A conflict with a leader's log is recorded there.
    pub disk: Arc<dyn Disk>,
    pub disk_work: DiskWorkMode,
    pub tolerance: ClockTolerance,
    pub write_limits: WriteLimits,
    /// Whether the cluster is meant to have backups. One without them loses nothing by writing on restore hold.
    pub has_backups: bool,
    /// The memory for the newest changes of public rows. An edge that lacks older ones gets a snapshot.
    pub ring_bytes: usize,
}

impl RaftConfig {
    pub(crate) fn to_openraft(&self) -> Result<Arc<Config>, StartError> {
        let TimingProfile { heartbeat_ms, election_min_ms, election_max_ms } = self.profile;
        let config = Config {
            cluster_name: self.cluster.clone(),
            heartbeat_interval: heartbeat_ms,
            election_timeout_min: election_min_ms,
            election_timeout_max: election_max_ms,
            max_payload_entries: 1024,
            max_append_entries: Some(4096),
            snapshot_policy: SnapshotPolicy::Never,
            max_in_snapshot_log_to_keep: u64::MAX,
            enable_pre_vote: Some(true),
            enable_leader_restore: Some(false),
            // `fast_failover` elects a leader before the old one's lease ends, so a lease read could be stale.
            enable_local_lease_read: Some(false),
            enable_relaxed_read: Some(false),
            ..Config::default()
        };
        config.validate().map(Arc::new).map_err(|e| StartError::Config(e.to_string()))
    }
}
