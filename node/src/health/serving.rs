//! `/servingz`: whether this node answers the public well. Unlike `/readyz`, it needs no leader.

use super::{Readiness, ServingQuery, Validity};
use operations::{LAG_MAX, MemberState};
use std::{
    sync::{PoisonError, atomic::Ordering},
    time::Duration,
};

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

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotServing {
    #[error("drained: `cluster undrain` ends that")]
    Drained,
    #[error("starting: this node has no data yet")]
    NoData,
    #[error("starting or stopping: the public ports are closed")]
    PortsClosed,
    #[error("behind: catching up, {0} s behind the leader")]
    Behind(u64),
    #[error("stuck: {0} s behind the leader")]
    Stuck(u64),
    #[error("no valid certificate for RDAP")]
    NoCertificate,
    #[error("too old: the data is from {0} s ago")]
    TooOld(u64),
    #[error("stale: no leader confirms the data, so no name is reported as free")]
    StalePartition,
    #[error("failed: /partitions says why")]
    FailedPartition,
}

impl NotServing {
    fn state(self) -> MemberState {
        match self {
            NotServing::Drained => MemberState::Drained,
            NotServing::NoData | NotServing::PortsClosed => MemberState::Starting,
            NotServing::Behind(_) | NotServing::TooOld(_) | NotServing::StalePartition => MemberState::Behind,
            NotServing::Stuck(_) => MemberState::Stuck,
            NotServing::NoCertificate => MemberState::NoCertificate,
            NotServing::FailedPartition => MemberState::Silent,
        }
    }
}

impl Readiness {
    pub fn set_replication(&self, replication: Replication) {
        *self.replication.lock().unwrap_or_else(PoisonError::into_inner) = Some(replication);
    }

    pub fn replication(&self) -> Option<Replication> {
        *self.replication.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Only the first call counts.
    pub fn watch_certificate(&self, validity: Validity) {
        self.certificate.get_or_init(|| validity);
    }

    pub fn check_serving(&self, max_age: Option<Duration>) -> Result<(), NotServing> {
        if self.drain.is_on() {
            return Err(NotServing::Drained);
        }
        let replication = self.replication().ok_or(NotServing::NoData)?;
        if !self.has_open_ports.load(Ordering::Acquire) {
            return Err(NotServing::PortsClosed);
        }

        // The rest can hit all edges at once. It comes last, so that `degraded=allow` hides none of the above.
        replication.check_lag()?;
        if self.certificate.get().is_some_and(|validity| !validity.includes_now()) {
            return Err(NotServing::NoCertificate);
        }
        if max_age.is_some_and(|max| replication.age > max) {
            return Err(NotServing::TooOld(replication.age.as_secs()));
        }
        Ok(())
    }

    pub fn state(&self) -> MemberState {
        self.check_serving(None).map_or_else(NotServing::state, |()| MemberState::Serving)
    }
}

impl ServingQuery {
    /// Whether the check passes, and the reason.
    pub fn evaluate(self, result: Result<(), NotServing>) -> (bool, String) {
        match result {
            Ok(()) => (true, "serving".into()),
            Err(reason) => (self.allows_degraded && reason.state().is_available(), reason.to_string()),
        }
    }
}
