//! The steps of the drills `damaged-disk` and `restore`, and the comparison of the voters' states.

use crate::drills::{
    error::{DrillError, HostError},
    fault_start::Target,
    host::Fault,
    milestones::{BACKUP_READ, FAULT, RECOVERED, REPAIRED, RESTORED, VERIFIED},
    patience::{STEP_TIMEOUT, repeat},
    problem::{Defect, Problem},
    requests::{DrillRequest, SCRUB_TIMEOUT},
    run::DrillRun,
};

impl DrillRun {
    pub(super) async fn restore(&self) -> Result<(), Problem> {
        let node = self.host().id();
        let on_listed = || self.record_milestone(BACKUP_READ);
        let restored = self.host().test_restore(&on_listed).await;
        restored.map_err(|error| match error {
            HostError::Restore(cause) => {
                Problem::from(Defect::NotRestored { node, reason: cause.to_string() })
            }
            other => Problem::from(DrillError::refused(node, other)),
        })?;
        self.record_milestone(RESTORED);
        Ok(())
    }

    pub(super) async fn damage_follower(&self) -> Result<(), Problem> {
        for node in self.plan.voters.clone() {
            self.scrub(node).await?;
        }
        self.ensure_equal_states().await?;
        self.record_milestone(VERIFIED);

        let victim = self.begin_fault(Fault::DamageState, Target::Follower, FAULT).await?.first();
        self.wait_for_recovery(victim, true, SCRUB_TIMEOUT).await?;
        self.record_milestone(RECOVERED);

        self.scrub(victim.node).await.map_err(|error| match error {
            DrillError::Refused { node, reason } => Problem::from(Defect::NotRepaired { node, reason }),
            other => Problem::from(other),
        })?;
        self.ensure_equal_states().await?;
        self.record_milestone(REPAIRED);
        Ok(())
    }

    async fn scrub(&self, node: u64) -> Result<(), DrillError> {
        repeat(STEP_TIMEOUT, || self.runner.send(node, DrillRequest::Scrub)).await.map(drop)
    }

    pub(super) async fn ensure_equal_states(&self) -> Result<(), Problem> {
        match self.voter_with_other_digest().await? {
            Some(node) => Err(Defect::StateDiffers(node).into()),
            None => Ok(()),
        }
    }

    /// A voter that is too slow to report its digest is asked again, and never counts as different.
    async fn voter_with_other_digest(&self) -> Result<Option<u64>, DrillError> {
        repeat(STEP_TIMEOUT, || self.compare_voters()).await
    }

    async fn compare_voters(&self) -> Result<Option<u64>, DrillError> {
        let differs = self.host().compare_digests().await.map_err(|cause| self.runner.no_majority(cause))?;
        if let Some(node) = self.plan.voters.iter().find(|node| differs.get(*node) == Some(&true)) {
            return Ok(Some(*node));
        }
        match self.plan.voters.iter().find(|node| !differs.contains_key(*node)) {
            Some(node) => Err(DrillError::DigestUnknown(*node)),
            None => Ok(None),
        }
    }
}
