//! A node's own part in the drill `damaged-disk`. The damage is real, and is found and repaired like any other.

use crate::drills::error::HostError;
use crate::{consensus::RaftNode, fault_injection::FaultInjector};
use config::NodeBundle;
use raft::RaftRole;
use std::{
    fs::OpenOptions,
    io,
    os::unix::fs::{FileExt, MetadataExt},
    path::{Path, PathBuf},
};
use storage::STATE_FILE;
use tokio::task::spawn_blocking;

/// A flush may replace the damaged page before it is read.
const ATTEMPTS_MAX: usize = 3;

#[derive(Clone)]
pub(super) struct StateDamage {
    cluster: RaftNode,
    path: PathBuf,
}

impl StateDamage {
    pub(super) fn new(bundle: &NodeBundle, cluster: &RaftNode) -> StateDamage {
        StateDamage {
            cluster: cluster.clone(),
            path: bundle.dir.join(&bundle.manifest.repository.name).join(STATE_FILE),
        }
    }

    pub(super) fn ensure_repairable(&self) -> Result<(), HostError> {
        let members = self.cluster.status().members;
        if members.iter().all(|(id, member)| *id == self.cluster.id() || member.role == RaftRole::Edge) {
            return Err(HostError::NoPeers);
        }
        let blocks = self.path.metadata().map_err(|cause| self.io_error(cause))?.blocks();
        ensure_free_space(&self.path, blocks * 512)
    }

    /// Verifies the whole state file. Damage makes the node repair itself.
    pub(super) async fn scrub(&self) -> Result<(), HostError> {
        let store = self.cluster.store().clone();
        spawn_blocking(move || store.scrub(&mut |_| true)).await??;
        Ok(())
    }

    pub(super) async fn inject(self, faults: FaultInjector) {
        faults.set_damaging_state(true);
        let result = self.damage_and_scrub().await;
        if self.cluster.store().damage().is_none() {
            faults.set_damaging_state(false);
            tracing::error!(?result, "the drill could not damage the state file");
        }
    }

    async fn damage_and_scrub(&self) -> Result<(), HostError> {
        for _ in 0..ATTEMPTS_MAX {
            // This flushes, so the file has rows and the next flush is far.
            let _snapshot = self.cluster.snapshot().await.map_err(|cause| self.io_error(cause))?;
            let store = self.cluster.store().clone();
            let pages = spawn_blocking(move || store.pages_in_use()).await??;
            if let Some(page) = pages.iter().rfind(|page| page.table.is_some()) {
                self.flip_byte(page.offset + page.used_bytes as u64 / 2)
                    .map_err(|cause| self.io_error(cause))?;
            }
            self.scrub().await?;
        }
        Ok(())
    }

    #[allow(clippy::disallowed_methods, reason = "it damages the state file on purpose")]
    fn flip_byte(&self, offset: u64) -> io::Result<()> {
        let file = OpenOptions::new().read(true).write(true).open(&self.path)?;
        let mut byte = [0_u8];
        file.read_exact_at(&mut byte, offset)?;
        file.write_all_at(&[!byte[0]], offset)
    }

    fn io_error(&self, cause: io::Error) -> HostError {
        HostError::Io { path: self.path.clone(), cause }
    }
}

/// Checks the disk that has `path`. A full disk would stop the node, and the drill itself would have caused it.
pub(super) fn ensure_free_space(path: &Path, needed_bytes: u64) -> Result<(), HostError> {
    let disk = rustix::fs::statvfs(path)
        .map_err(|cause| HostError::Io { path: path.to_owned(), cause: cause.into() })?;
    let free = disk.f_bavail.saturating_mul(disk.f_frsize);
    match free < needed_bytes {
        true => {
            Err(HostError::DiskSpace { free_mib: free >> 20, needed_mib: needed_bytes.div_ceil(1 << 20) })
        }
        false => Ok(()),
    }
}
