//! `/servingz`: whether this node answers the public well. Unlike `/readyz`, it needs no leader.

use super::{NotServing, Readiness, ServingQuery, Validity};
use operations::cluster::{MemberState, NodeProblem};
use std::{sync::atomic::Ordering, time::Duration};

impl Readiness {
    /// Only the first call counts.
    pub fn watch_certificate(&self, validity: Validity) {
        self.certificate.get_or_init(|| validity);
    }

    pub fn check_serving(&self, max_age: Option<Duration>) -> Result<(), NotServing> {
        if self.drain.is_on() {
            return Err(NotServing::Drained);
        }
        let replication = self.replication().ok_or(NotServing::NoData)?;
        if !self.has_open_queries.load(Ordering::Acquire) {
            return Err(NotServing::PortsClosed);
        }

        // The rest can hit all edges at once. It comes last, so that `degraded=allow` hides none of the above.
        if self.problems().into_iter().any(NodeProblem::fails_serving) {
            return Err(NotServing::LogConflict);
        }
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
        match self.check_serving(None) {
            // It must not count as a node that can take over registrars.
            Ok(()) if !self.has_open_ports.load(Ordering::Acquire) => MemberState::Starting,
            Ok(()) => MemberState::Serving,
            Err(reason) => reason.state(),
        }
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
