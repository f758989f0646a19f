//! The steps of each drill. They cause a fault only through `begin_fault`, and decide no verdict.

mod disconnections;
mod sick_machines;
mod stored_data;

use super::{
    error::DrillError,
    fault_start::Target,
    host::{FAULT_DURATION, Fault},
    milestones::{FAULT, NOTICED, RECOVERED, ready_milestone, stop_milestone},
    patience::STEP_TIMEOUT,
    problem::{Delay, Problem},
    run::DrillRun,
};
use operations::cluster::DrillKind;
use std::time::Duration;
use tokio::time::sleep_until;

/// How long a node may take to be ready after its fault, which can include a start on a busy machine.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);

impl DrillRun {
    /// Reaches every milestone, or returns why not.
    pub async fn run_scenario(&self) -> Result<(), Problem> {
        match self.plan.kind {
            DrillKind::KillLeader => self.disrupt_leader(Fault::Die).await,
            DrillKind::Partition => self.disrupt_leader(Fault::Cut).await,
            DrillKind::FullDisk => self.disrupt_leader(Fault::FillDisk).await,
            DrillKind::ClockJump => self.disrupt_leader(Fault::ShiftClock).await,
            DrillKind::RollingRestart => self.restart_others().await,
            DrillKind::DamagedDisk => self.damage_follower().await,
            DrillKind::Restore => self.restore().await,
            DrillKind::SlowDisk => self.slow_down_disks().await,
            DrillKind::StuckLink => Box::pin(self.block_large_messages()).await,
            DrillKind::LoseMajority => self.disconnect_majority().await,
            DrillKind::CutOffEdge => self.disconnect_edge(self.plan.edge.ok_or(DrillError::NoEdge)?).await,
        }
    }

    /// Causes a fault in the leader and waits for another one.
    async fn disrupt_leader(&self, fault: Fault) -> Result<(), Problem> {
        let victim = self.begin_fault(fault, Target::Leader, FAULT).await?.first();
        let term = self.host().term();

        let stays = Problem::Delay { node: victim.node, what: Delay::Election };
        let is_noticed = || self.host().leader() != Some(victim.node) || self.host().term() != term;
        self.wait_until(NOTICED, STEP_TIMEOUT, stays, is_noticed).await?;
        self.wait_for_successor(victim.node).await?;

        sleep_until(victim.confirmed + FAULT_DURATION).await;
        self.wait_for_recovery(victim, fault.ends_process(), RECOVERY_TIMEOUT).await?;
        self.record_milestone(RECOVERED);
        Ok(())
    }

    async fn restart_others(&self) -> Result<(), Problem> {
        for node in self.plan.others.clone() {
            let begun = self.begin_fault(Fault::Restart, Target::Node(node), &stop_milestone(node)).await?;
            self.wait_for_recovery(begun.first(), true, RECOVERY_TIMEOUT).await?;
            self.record_milestone(&ready_milestone(node));
        }
        Ok(())
    }
}
