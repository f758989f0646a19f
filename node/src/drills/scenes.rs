//! The steps of each drill.

use super::{Drills, orders::Order, probe::Probe};
use admin::wire::{DrillKind, Moment};
use backup::{Catalogue, Manifest};
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// How long to write before the fault.
const BEFORE: Duration = Duration::from_secs(1);
/// How long a fault lasts.
const FAULT_MS: u64 = 5_000;
/// How far a clock jumps.
const JUMP_MS: u64 = 3_600_000;
/// How long any step may take, such as a start on a busy machine.
const PATIENCE: Duration = Duration::from_secs(120);
/// The free disk space that a test restore needs, as a multiple of the backup's size. The restored state is larger than
/// the backup, and the node that runs there needs space, too.
const ROOM: u64 = 4;
const LOOK: Duration = Duration::from_millis(5);

const FAULT: &str = "the fault begins";
const NOTICED: &str = "the others notice it";
const ELECTED: &str = "another node leads";
const WRITTEN: &str = "the first write after that";
const WELL: &str = "the node is well again";
const FOUND: &str = "the newest backup is read";
const RESTORED: &str = "it is restored with the log behind it, and has its digest";

fn stops(id: u64) -> String {
    format!("node {id} stops")
}

fn returns(id: u64) -> String {
    format!("node {id} is ready again")
}

impl Drills {
    /// The events that should happen, in order.
    pub(super) fn expected(&self, kind: DrillKind) -> Vec<Moment> {
        let names = match kind {
            DrillKind::Restore => vec![FOUND.to_owned(), RESTORED.to_owned()],
            DrillKind::RollingRestart => {
                self.others().into_iter().flat_map(|id| [stops(id), returns(id)]).collect()
            }
            _ => [FAULT, NOTICED, ELECTED, WRITTEN, WELL].map(str::to_owned).to_vec(),
        };
        names.into_iter().map(|what| Moment { what, at_ms: None }).collect()
    }

    /// The other nodes, with the leader last.
    fn others(&self) -> Vec<u64> {
        let status = self.cluster.status();
        let mut others: Vec<u64> = status.members.keys().copied().filter(|id| *id != status.id).collect();
        others.sort_by_key(|id| (status.leader == Some(*id), *id));
        others
    }

    pub(super) async fn play(&self, kind: DrillKind, probe: &Probe) -> Result<(), String> {
        sleep(BEFORE).await;
        let ms = FAULT_MS;
        match kind {
            DrillKind::KillLeader => self.strike_leader(Order::Die { down_ms: ms }, probe).await,
            DrillKind::Partition => self.strike_leader(Order::Cut { ms }, probe).await,
            DrillKind::FullDisk => self.strike_leader(Order::FillDisk { ms }, probe).await,
            DrillKind::ClockJump => self.strike_leader(Order::ShiftClock { by_ms: JUMP_MS, ms }, probe).await,
            DrillKind::RollingRestart => self.restart_others(probe).await,
            DrillKind::Restore => self.restore(probe).await,
        }
    }

    /// Causes a fault in the leader and waits for another one.
    async fn strike_leader(&self, order: Order, probe: &Probe) -> Result<(), String> {
        let victim = self.leader_elsewhere().await?;
        let before = self.order(victim, Order::Tell).await?;
        let term = self.cluster.status().term;
        self.order(victim, order).await?;
        self.mark(FAULT, probe);
        let ends = Instant::now() + Duration::from_millis(FAULT_MS);
        let leader = || self.cluster.status().leader;
        self.until(NOTICED, probe, || leader() != Some(victim) || self.cluster.status().term != term).await?;
        self.until(ELECTED, probe, || leader().is_some_and(|id| id != victim)).await?;
        let elected = probe.now_ms();
        self.until(WRITTEN, probe, || probe.last_write() >= Some(elected)).await?;
        sleep(ends.saturating_duration_since(Instant::now())).await;
        let restarts = matches!(order, Order::Die { .. });
        self.until_ready(victim, restarts.then_some(before.boot)).await?;
        self.mark(WELL, probe);
        Ok(())
    }

    /// Returns the leader. If it is this node, hands over first.
    async fn leader_elsewhere(&self) -> Result<u64, String> {
        let own = self.cluster.status();
        if own.leader == Some(own.id) {
            let heir = own.heir().ok_or("no other voter could lead now")?;
            self.cluster.transfer(heir).await?;
        }
        self.cluster.leader().filter(|id| *id != own.id).ok_or_else(|| "nobody leads".to_owned())
    }

    async fn restart_others(&self, probe: &Probe) -> Result<(), String> {
        for id in self.others() {
            let before = self.order(id, Order::Tell).await?;
            self.order(id, Order::Restart).await?;
            self.mark(&stops(id), probe);
            self.until_ready(id, Some(before.boot)).await?;
            self.mark(&returns(id), probe);
        }
        Ok(())
    }

    async fn restore(&self, probe: &Probe) -> Result<(), String> {
        let there = self.backups.catalogue().await?;
        self.mark(FOUND, probe);
        self.must_have_room(&there)?;
        let restored = backup::rehearse(&there, &self.folder).await.map_err(|e| e.to_string());
        self.clean_up().map_err(|e| e.to_string())?;
        restored?;
        self.mark(RESTORED, probe);
        Ok(())
    }

    /// Checks that there is enough free disk space. A full disk would stop the node, and the drill itself would have
    /// caused it.
    fn must_have_room(&self, there: &Catalogue) -> Result<(), String> {
        let wanted = ROOM.saturating_mul(there.backups.last().map_or(0, Manifest::octets));
        let disk = rustix::fs::statvfs(self.folder.parent().unwrap_or(&self.folder));
        let disk = disk.map_err(|e| format!("{}: {e}", self.folder.display()))?;
        let free = disk.f_bavail.saturating_mul(disk.f_frsize);
        match free < wanted {
            true => Err(format!(
                "the disk of this node has {} MiB free, and {} are needed",
                free >> 20,
                wanted >> 20
            )),
            false => Ok(()),
        }
    }

    async fn until(&self, what: &str, probe: &Probe, came: impl Fn() -> bool) -> Result<(), String> {
        let until = Instant::now() + PATIENCE;
        while !came() {
            if Instant::now() > until {
                return Err(format!("{what}: not within {} s", PATIENCE.as_secs()));
            }
            sleep(LOOK).await;
        }
        self.mark(what, probe);
        Ok(())
    }

    /// Waits until a node is ready again. With `boot`, it must also have restarted since then.
    async fn until_ready(&self, id: u64, boot: Option<u64>) -> Result<(), String> {
        let until = Instant::now() + PATIENCE;
        loop {
            let reply = self.order(id, Order::Tell).await;
            if reply.is_ok_and(|condition| condition.ready && Some(condition.boot) != boot) {
                return Ok(());
            }
            if Instant::now() > until {
                return Err(format!("node {id} is not well after {} s; look at its log", PATIENCE.as_secs()));
            }
            sleep(10 * LOOK).await;
        }
    }
}
