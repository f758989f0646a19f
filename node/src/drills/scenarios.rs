//! The steps of each drill.

use super::{DrillError, DrillRunner, fault_requests::DrillRequest, write_probe::WriteProbe};
use backup::{BackupCatalog, BackupManifest};
use operations::{DrillKind, Milestone};
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// How long to write before the fault.
const WARM_UP: Duration = Duration::from_secs(1);
/// How long a fault lasts.
const FAULT_MS: u64 = 5_000;
/// How far a clock jumps.
const JUMP_MS: u64 = registry::HOUR_MS.unsigned_abs();
/// How long any step may take, such as a start on a busy machine.
const STEP_TIMEOUT: Duration = Duration::from_secs(120);
/// The free disk space that a test restore needs, as a multiple of the backup's size. The restored state is larger than
/// the backup, and the node that runs there needs space, too.
const FREE_SPACE_FACTOR: u64 = 4;
const POLL_INTERVAL: Duration = Duration::from_millis(5);

const FAULT: &str = "the fault begins";
const NOTICED: &str = "the others notice it";
const ELECTED: &str = "another node leads";
const WRITTEN: &str = "the first write after that";
const RECOVERED: &str = "the node is well again";
const BACKUP_READ: &str = "the newest backup is read";
const RESTORED: &str = "it is restored with the log behind it, and has its digest";

fn stop_milestone(id: u64) -> String {
    format!("node {id} stops")
}

fn ready_milestone(id: u64) -> String {
    format!("node {id} is ready again")
}

impl DrillRunner {
    /// The events that should happen, in order.
    pub(super) fn expected_milestones(&self, kind: DrillKind) -> Vec<Milestone> {
        let names = match kind {
            DrillKind::Restore => vec![BACKUP_READ.to_owned(), RESTORED.to_owned()],
            DrillKind::RollingRestart => self
                .other_nodes()
                .into_iter()
                .flat_map(|id| [stop_milestone(id), ready_milestone(id)])
                .collect(),
            _ => [FAULT, NOTICED, ELECTED, WRITTEN, RECOVERED].map(str::to_owned).to_vec(),
        };
        names.into_iter().map(|what| Milestone { what, at_ms: None }).collect()
    }

    /// The other nodes, with the leader last.
    fn other_nodes(&self) -> Vec<u64> {
        let status = self.cluster.status();
        let mut others: Vec<u64> = status.members.keys().copied().filter(|id| *id != status.id).collect();
        others.sort_by_key(|id| (status.leader == Some(*id), *id));
        others
    }

    pub(super) async fn run_scenario(&self, kind: DrillKind, probe: &WriteProbe) -> Result<(), DrillError> {
        sleep(WARM_UP).await;
        let ms = FAULT_MS;
        match kind {
            DrillKind::KillLeader => self.disrupt_leader(DrillRequest::Die { down_ms: ms }, probe).await,
            DrillKind::Partition => self.disrupt_leader(DrillRequest::Cut { ms }, probe).await,
            DrillKind::FullDisk => self.disrupt_leader(DrillRequest::FillDisk { ms }, probe).await,
            DrillKind::ClockJump => {
                self.disrupt_leader(DrillRequest::ShiftClock { by_ms: JUMP_MS, ms }, probe).await
            }
            DrillKind::RollingRestart => self.restart_others(probe).await,
            DrillKind::Restore => self.restore(probe).await,
        }
    }

    /// Causes a fault in the leader and waits for another one.
    async fn disrupt_leader(&self, fault: DrillRequest, probe: &WriteProbe) -> Result<(), DrillError> {
        let victim = self.ensure_remote_leader().await?;
        let before = self.send_request(victim, DrillRequest::Tell).await?;
        let term = self.cluster.status().term;
        self.send_request(victim, fault).await?;
        self.record_milestone(FAULT, probe);
        let ends = Instant::now() + Duration::from_millis(FAULT_MS);
        let leader = || self.cluster.status().leader;
        self.wait_until(NOTICED, probe, || leader() != Some(victim) || self.cluster.status().term != term)
            .await?;
        self.wait_until(ELECTED, probe, || leader().is_some_and(|id| id != victim)).await?;
        let elected = probe.now_ms();
        self.wait_until(WRITTEN, probe, || probe.last_write() >= Some(elected)).await?;
        sleep(ends.saturating_duration_since(Instant::now())).await;
        let restarts = matches!(fault, DrillRequest::Die { .. });
        self.wait_until_ready(victim, restarts.then_some(before.boot)).await?;
        self.record_milestone(RECOVERED, probe);
        Ok(())
    }

    /// Returns the leader. If it is this node, hands over first.
    async fn ensure_remote_leader(&self) -> Result<u64, DrillError> {
        let own = self.cluster.status();
        if own.leader == Some(own.id) {
            let successor = own.successor().ok_or(DrillError::NoSuccessor)?;
            self.cluster.transfer_leader(successor).await?;
        }
        self.cluster.leader().filter(|id| *id != own.id).ok_or(DrillError::NoLeader)
    }

    async fn restart_others(&self, probe: &WriteProbe) -> Result<(), DrillError> {
        for id in self.other_nodes() {
            let before = self.send_request(id, DrillRequest::Tell).await?;
            self.send_request(id, DrillRequest::Restart).await?;
            self.record_milestone(&stop_milestone(id), probe);
            self.wait_until_ready(id, Some(before.boot)).await?;
            self.record_milestone(&ready_milestone(id), probe);
        }
        Ok(())
    }

    async fn restore(&self, probe: &WriteProbe) -> Result<(), DrillError> {
        let catalog = self.backups.catalog().await?;
        self.record_milestone(BACKUP_READ, probe);
        self.ensure_free_space(&catalog)?;
        let restored = backup::test_restore(&catalog, &self.folder).await;
        self.clean_up().map_err(DrillError::CleanUp)?;
        restored?;
        self.record_milestone(RESTORED, probe);
        Ok(())
    }

    /// Checks that there is enough free disk space. A full disk would stop the node, and the drill itself would have
    /// caused it.
    fn ensure_free_space(&self, catalog: &BackupCatalog) -> Result<(), DrillError> {
        let needed =
            FREE_SPACE_FACTOR.saturating_mul(catalog.backups.last().map_or(0, BackupManifest::bytes));
        let disk = rustix::fs::statvfs(self.folder.parent().unwrap_or(&self.folder));
        let disk = disk.map_err(|cause| DrillError::Io { path: self.folder.clone(), cause: cause.into() })?;
        let free = disk.f_bavail.saturating_mul(disk.f_frsize);
        match free < needed {
            true => Err(DrillError::DiskSpace { free_mib: free >> 20, needed_mib: needed >> 20 }),
            false => Ok(()),
        }
    }

    async fn wait_until(
        &self,
        what: &str,
        probe: &WriteProbe,
        is_reached: impl Fn() -> bool,
    ) -> Result<(), DrillError> {
        let until = Instant::now() + STEP_TIMEOUT;
        while !is_reached() {
            if Instant::now() > until {
                return Err(DrillError::MilestoneMissed { milestone: what.into(), timeout: STEP_TIMEOUT });
            }
            sleep(POLL_INTERVAL).await;
        }
        self.record_milestone(what, probe);
        Ok(())
    }

    /// Waits until a node is ready again. With `boot`, it must also have restarted since then.
    async fn wait_until_ready(&self, id: u64, boot: Option<u64>) -> Result<(), DrillError> {
        let until = Instant::now() + STEP_TIMEOUT;
        loop {
            let reply = self.send_request(id, DrillRequest::Tell).await;
            if reply.is_ok_and(|condition| condition.ready && Some(condition.boot) != boot) {
                return Ok(());
            }
            if Instant::now() > until {
                return Err(DrillError::NotRecovered { node: id, timeout: STEP_TIMEOUT });
            }
            sleep(10 * POLL_INTERVAL).await;
        }
    }
}
