//! How far this node's data is behind the leader's.

use super::NotServing;
use operations::cluster::LAG_MAX;
use std::time::Duration;

#[derive(Clone, Copy, Debug)]
pub struct Replication {
    pub age: Duration,
    pub lag: Duration,
    /// It has lately neither applied an entry nor received a snapshot.
    pub is_stalled: bool,
}

impl Replication {
    pub(super) fn check_lag(self) -> Result<(), NotServing> {
        if self.lag <= LAG_MAX {
            return Ok(());
        }
        let seconds = self.lag.as_secs();
        Err(if self.is_stalled { NotServing::Stuck(seconds) } else { NotServing::Behind(seconds) })
    }
}
