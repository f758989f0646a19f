//! The replicated record of a drill. While it is running, it is the lock that keeps other drills and maintenance away.

use super::{
    DrillRunner,
    error::DrillError,
    patience::{STEP_TIMEOUT, repeat},
};
use operations::{cluster::DrillReport, values::DateTime};
use registry::{
    Actor, Command, Outcome, Refusal, SvTrid, Timestamp, Unavailable,
    cluster::drill_results::{self, DrillRecord},
};
use std::fmt;
use storage::View;

impl DrillRunner {
    /// For an error of this node's own storage.
    pub(super) fn own_error(&self, reason: impl fmt::Display) -> DrillError {
        DrillError::refused(self.host.id(), reason)
    }

    pub(super) fn no_majority(&self, cause: Unavailable) -> DrillError {
        DrillError::NoMajority { node: self.host.id(), cause }
    }

    pub(super) async fn current_view(&self) -> Result<View, DrillError> {
        self.host.current_view().await.map_err(|cause| self.no_majority(cause))
    }

    pub(super) fn ensure_no_drill(&self, view: &View) -> Result<(), DrillError> {
        match drill_results::running(view).map_err(|error| self.own_error(error))?.first() {
            Some(other) => Err(DrillError::InProgress(other.drill.watched_by)),
            None => Ok(()),
        }
    }

    /// Stores the first record of a drill, in the name of the user who starts it. Returns its key.
    pub(super) async fn take_lock(
        &self,
        report: &mut DrillReport,
        by: &Actor,
    ) -> Result<Timestamp, DrillError> {
        let began = repeat(STEP_TIMEOUT, || self.next_key()).await?;
        report.began = Some(DateTime(began));

        let record = DrillRecord { began, drill: report.to_record() };
        repeat(STEP_TIMEOUT, || self.store(record.clone(), by.clone())).await?;
        Ok(began)
    }

    /// The present, unless the last drill's observer had a later time, or a test clock stands still.
    async fn next_key(&self) -> Result<Timestamp, DrillError> {
        let view = self.current_view().await?;
        self.ensure_no_drill(&view)?;
        let newest = drill_results::newest(&view, 1).map_err(|error| self.own_error(error))?;
        let earliest = newest.first().map(|(began, _)| began.plus_ms(1)).unwrap_or_default();
        let time = self.host.now().max(earliest);

        // Each member has its own milliseconds, so that two observers never write the same record.
        let members = self.host.roles();
        let slot = members.range(..self.host.id()).count() as i64;
        Ok(time.plus_ms((slot - time.0).rem_euclid(members.len().max(1) as i64)))
    }

    /// Checks that this node's drill is the only one that runs. The leader may have ended it, and below the level of
    /// their rule two records can begin together.
    pub(super) fn ensure_holds_lock(&self, view: &View, began: Timestamp) -> Result<(), DrillError> {
        let running = drill_results::running(view).map_err(|error| self.own_error(error))?;
        if !running.iter().any(|record| record.began == began) {
            return Err(DrillError::Ended(self.host.id()));
        }
        match running.iter().find(|record| record.began != began) {
            Some(other) => Err(DrillError::InProgress(other.drill.watched_by)),
            None => Ok(()),
        }
    }

    /// Unlike the writes of the probe, this one has a row in the journal, which can be looked up by the returned svTRID.
    pub(super) async fn store(&self, record: DrillRecord, by: Actor) -> Result<SvTrid, DrillError> {
        let record = record.storable(&self.host.view()).map_err(|error| self.own_error(error))?;
        let svtrid = self.host.next_svtrid();
        let outcome = self.host.submit(Command::DrillRecord(Box::new(record)), by, svtrid).await;
        match outcome.map_err(|cause| self.no_majority(cause))? {
            Outcome::Done(_) => Ok(svtrid),
            Outcome::Refused(Refusal::DrillRunning { node }) => Err(DrillError::InProgress(node)),
            Outcome::Refused(refusal) => Err(self.own_error(refusal)),
            Outcome::Internal => Err(self.own_error("the drill's record met an internal error")),
            Outcome::Superseded | Outcome::Expired => Err(DrillError::TooSlow(self.host.id())),
        }
    }
}
