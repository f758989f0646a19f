//! The steps of the drills `slow-disk` and `stuck-link`, in which machines half work.
//!
//! A node is asked for the longest fault, and told to end it once the cluster has coped. So a drill can't pass only
//! because its fault ran out.

use super::{
    DrillError, DrillRunner,
    fault_requests::{DrillRequest, Symptoms},
    milestones::{
        DISKS_RECOVERED, FAULT, HANDOVER, LINK_REPORTED, NOTHING_LOST, RECOVERED, SLOW_REPORTED,
        STEPPED_ASIDE, STILL_READY,
    },
    probes::Probes,
    retry_handover,
};
use crate::fault_injection::{FAULT_DURATION_MAX, SMALL_MESSAGE_BYTES_MAX};
use futures_util::future::join_all;
use registry::{Backend, Freshness, SvTrid, engine::journal};
use std::time::{Duration, Instant};
use tokio::time::sleep;

const FAULT_MS: u64 = FAULT_DURATION_MAX.as_millis() as u64;
/// How long a step may take. The guarantee gives writes this long to resume.
const STEP_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a fault stays once the cluster has coped: writes must go on under it, and staff can see its symptoms.
const LINGER: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Makes a write too large for a stuck link, and leaves it small enough to get no transfer time.
const PADDING_BYTES: usize = 2 * SMALL_MESSAGE_BYTES_MAX;

impl DrillRunner {
    /// Checks that every voter allows these drills, and that none has their symptoms already.
    pub(super) async fn ensure_voters_well(&self) -> Result<(), DrillError> {
        for node in self.cluster.voters() {
            let symptoms = self.symptoms_of(node).await;
            let symptoms = symptoms.map_err(|cause| DrillError::Unfit { node, cause: Box::new(cause) })?;
            if !symptoms.is_ready {
                return Err(DrillError::NotReady(node));
            }
            if symptoms.has_slow_disk {
                return Err(DrillError::SlowDisk(node));
            }
            if symptoms.has_stuck_link {
                return Err(DrillError::StuckLink(node));
            }
        }
        Ok(())
    }

    /// Slows the disks of all voters, this one included: with a fast majority, an election would wait for no slow sync.
    pub(super) async fn slow_down_disks(&self, probe: &Probes) -> Result<(), DrillError> {
        let voters = Vec::from_iter(self.cluster.voters());
        let coped = self.change_leader_on_slow_disks(&voters, probe).await;
        self.end_fault(&voters, DrillRequest::SlowDisk { ms: 0 }).await;
        let acknowledged = coped?;

        self.wait_for_symptoms(DISKS_RECOVERED, &voters, probe, |it| it.is_ready && !it.has_slow_disk)
            .await?;
        self.ensure_nothing_lost(&acknowledged, probe).await
    }

    /// Returns writes that were acknowledged by the old leader and by the new one.
    async fn change_leader_on_slow_disks(
        &self,
        voters: &[u64],
        probe: &Probes,
    ) -> Result<[SvTrid; 2], DrillError> {
        for voter in voters {
            self.inject(*voter, DrillRequest::SlowDisk { ms: FAULT_MS }).await?;
        }
        self.record_fault(voters, FAULT, probe);
        let is_slow_but_ready = |it: &Symptoms| it.has_slow_disk && it.is_ready;
        self.wait_for_symptoms(SLOW_REPORTED, voters, probe, is_slow_but_ready).await?;
        let before = self.store_report(0).await?;

        let old_leader = self.cluster.leader().ok_or(DrillError::NoLeader)?;
        self.record_milestone(HANDOVER, probe);
        retry_handover(|| self.move_leadership_from(old_leader)).await?;
        self.wait_for_successor(old_leader, probe).await?;

        sleep(LINGER).await;
        let after = self.store_report(0).await?;
        self.wait_for_symptoms(STILL_READY, voters, probe, is_slow_but_ready).await?;
        Ok([before, after])
    }

    /// Lets the leader's large messages vanish, and waits until the cluster has replaced it without help.
    pub(super) async fn block_large_messages(&self, probe: &Probes) -> Result<(), DrillError> {
        let victim = retry_handover(|| self.ensure_remote_leader()).await?;
        let coped = self.outlast_stuck_link(victim, probe).await;
        self.end_fault(&[victim], DrillRequest::StickLink { ms: 0 }).await;
        let acknowledged = coped?;

        self.wait_for_symptoms(RECOVERED, &[victim], probe, |it| it.is_ready && !it.has_stuck_link).await?;
        self.ensure_nothing_lost(&acknowledged, probe).await
    }

    /// Returns a write that the victim has acknowledged, and the large one that got stuck there.
    async fn outlast_stuck_link(&self, victim: u64, probe: &Probes) -> Result<[SvTrid; 2], DrillError> {
        let before = self.store_report(0).await?;
        let step_asides = self.symptoms_of(victim).await?.step_asides;
        self.inject(victim, DrillRequest::StickLink { ms: FAULT_MS }).await?;
        self.record_fault(&[victim], FAULT, probe);

        // The writes of the probe are small. They stop only behind a large one in the leader's log.
        let large_write = async {
            let svtrid = self.store_report(PADDING_BYTES).await?;
            // Other nodes would draw the padding into the chart.
            self.store_report(0).await?;
            Ok::<SvTrid, DrillError>(svtrid)
        };
        let victims = [victim];
        let replaced = async {
            self.wait_for_symptoms(STEPPED_ASIDE, &victims, probe, |it| it.step_asides > step_asides).await?;
            self.wait_for_successor(victim, probe).await
        };
        let reported = self.wait_for_symptoms(LINK_REPORTED, &victims, probe, |it| it.has_stuck_link);

        // A failure of one must not hide what the others see.
        let (large, replaced, reported) = tokio::join!(large_write, replaced, reported);
        replaced?;
        reported?;
        sleep(LINGER).await;
        Ok([before, large?])
    }

    /// Checks that the writes are in the state, and that all voters have the same state.
    async fn ensure_nothing_lost(&self, acknowledged: &[SvTrid], probe: &Probes) -> Result<(), DrillError> {
        if let Some(node) = self.voter_with_other_digest().await? {
            return Err(DrillError::StateDiffers(node));
        }

        let view = self.cluster.view(Freshness::Linearizable).await.map_err(DrillError::Compare)?;
        for svtrid in acknowledged {
            if !journal::includes(&view, svtrid)? {
                return Err(DrillError::WriteLost(*svtrid));
            }
        }
        self.record_milestone(NOTHING_LOST, probe);
        Ok(())
    }

    async fn end_fault(&self, nodes: &[u64], request: DrillRequest) {
        // Ignore errors: the fault also ends by itself.
        join_all(nodes.iter().map(|node| self.inject(*node, request))).await;
    }

    /// Waits until all `nodes` have the expected symptoms at the same time.
    async fn wait_for_symptoms(
        &self,
        what: &str,
        nodes: &[u64],
        probe: &Probes,
        is_expected: impl Fn(&Symptoms) -> bool,
    ) -> Result<(), DrillError> {
        let until = Instant::now() + STEP_TIMEOUT;
        loop {
            let replies = join_all(nodes.iter().map(|node| self.symptoms_of(*node))).await;
            if replies.iter().all(|reply| reply.as_ref().is_ok_and(&is_expected)) {
                self.record_milestone(what, probe);
                return Ok(());
            }
            if Instant::now() > until {
                return Err(DrillError::MilestoneMissed { milestone: what.into(), timeout: STEP_TIMEOUT });
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}
