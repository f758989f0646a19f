//! The steps of the drills `slow-disk` and `stuck-link`, in which machines half work.
//!
//! A node gets the longest fault, and is told to end it once the cluster has coped. So a drill can't pass only because
//! its fault ran out.

use crate::{
    drills::{
        error::DrillError,
        fault_start::Target,
        host::{Fault, NodeCondition},
        milestones::{
            DISKS_RECOVERED, FAULT, HANDOVER, LINK_REPORTED, NOTHING_LOST, RECOVERED, SLOW_REPORTED,
            STEPPED_ASIDE, STILL_READY,
        },
        patience::{STEP_TIMEOUT, repeat},
        problem::{Defect, Delay, Problem},
        run::DrillRun,
    },
    fault_injection::SMALL_MESSAGE_BYTES_MAX,
};
use futures_util::future::join3;
use registry::{SvTrid, engine::journal};
use std::time::Duration;
use storage::Read;
use tokio::time::sleep;

/// How long a fault stays once the cluster has coped: writes must go on under it, and staff can see its symptoms.
const LINGER: Duration = Duration::from_secs(3);
/// Makes a write too large for a stuck link, and leaves it small enough to get no transfer time.
const PADDING_BYTES: usize = 2 * SMALL_MESSAGE_BYTES_MAX;

/// An acknowledged write that the state must know.
struct JournaledWrite {
    svtrid: SvTrid,
    /// The state time until which its outcome is certainly kept.
    kept_until_ms: i64,
}

impl DrillRun {
    /// Slows the disks of all voters, this one included: with a fast majority, an election would wait for no slow sync.
    pub(super) async fn slow_down_disks(&self) -> Result<(), Problem> {
        let voters = Vec::from_iter(self.plan.voters.iter().copied());
        self.begin_fault(Fault::SlowDisk, Target::Voters, FAULT).await?;
        let is_slow_but_ready = |node: NodeCondition| node.has_slow_disk && node.is_ready;
        self.wait_for_condition(SLOW_REPORTED, voters.clone(), Delay::SlowDiskReport, is_slow_but_ready)
            .await?;
        let before = self.journaled_write(0).await?;

        let old_leader = repeat(STEP_TIMEOUT, || std::future::ready(self.runner.leader())).await?;
        self.record_milestone(HANDOVER);
        let handed_over = repeat(STEP_TIMEOUT, || self.move_leadership_from(old_leader)).await;
        handed_over.map_err(Problem::of_handover)?;
        self.wait_for_successor(old_leader).await?;

        sleep(LINGER).await;
        let after = self.journaled_write(0).await?;
        self.wait_for_condition(STILL_READY, voters.clone(), Delay::SlowDiskReport, is_slow_but_ready)
            .await?;

        self.end_faults().await;
        let is_well = |node: NodeCondition| node.is_ready && !node.has_slow_disk;
        self.wait_for_condition(DISKS_RECOVERED, voters, Delay::Recovery, is_well).await?;
        self.ensure_nothing_lost([before, after]).await
    }

    /// Lets the leader's large messages vanish, and waits until the cluster has replaced it without help.
    pub(super) async fn block_large_messages(&self) -> Result<(), Problem> {
        let before = self.journaled_write(0).await?;
        let victim = self.begin_fault(Fault::StickLink, Target::Leader, FAULT).await?.first();
        let leader = victim.node;
        let step_asides = victim.status.condition.step_asides;

        // The writes of the probe are small. They stop only behind a large one in the leader's log.
        let large = self.journaled_write(PADDING_BYTES);
        let replaced = async move {
            let has_stepped_aside = move |node: NodeCondition| node.step_asides > step_asides;
            self.wait_for_condition(STEPPED_ASIDE, vec![leader], Delay::StepAside, has_stepped_aside).await?;
            self.wait_for_successor(leader).await
        };
        let is_stuck = |node: NodeCondition| node.has_stuck_link;
        let reported = self.wait_for_condition(LINK_REPORTED, vec![leader], Delay::StuckLinkReport, is_stuck);

        // A failure of one must not hide what the others see.
        let (large, replaced, reported) = join3(large, replaced, reported).await;
        replaced?;
        reported?;
        let large = large?;
        sleep(LINGER).await;

        self.end_faults().await;
        let is_well = |node: NodeCondition| node.is_ready && !node.has_stuck_link;
        self.wait_for_condition(RECOVERED, vec![leader], Delay::Recovery, is_well).await?;
        self.ensure_nothing_lost([before, large]).await
    }

    async fn journaled_write(&self, padding_bytes: usize) -> Result<JournaledWrite, DrillError> {
        let kept_until_ms = self.host().view().header().state_time + journal::OUTCOME_RETENTION_MS;
        let svtrid = repeat(STEP_TIMEOUT, || self.store_progress(padding_bytes)).await?;
        Ok(JournaledWrite { svtrid, kept_until_ms })
    }

    /// Checks that the writes are in the state, and that all voters have the same state.
    async fn ensure_nothing_lost(&self, acknowledged: [JournaledWrite; 2]) -> Result<(), Problem> {
        self.ensure_equal_states().await?;

        let view = repeat(STEP_TIMEOUT, || self.runner.current_view()).await?;
        for JournaledWrite { svtrid, kept_until_ms } in acknowledged {
            let is_known = journal::includes(&view, &svtrid).map_err(|error| self.runner.own_error(error))?;
            // A very slow drill outlasts the outcome. The probe's writes are checked all the same.
            if !is_known && view.header().state_time < kept_until_ms {
                return Err(Defect::WriteLost { node: self.host().id(), svtrid }.into());
            }
        }
        self.record_milestone(NOTHING_LOST);
        Ok(())
    }
}
