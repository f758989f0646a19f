//! Replaces a damaged state file with a peer's state, or else rebuilds it from the node's own log and a backup.
//!
//! A node that has proved damage stops as usual, writes a marker and starts again. While the marker exists, a start
//! first gets a state, and the node neither serves nor votes. The marker goes last, so a crash repeats the repair.

use crate::{
    backups, consensus,
    data_dir::{DAMAGED_FILE, store_options},
    fatal_error::{DamageCause, FatalError, NodeResult},
    quarantine, servers,
};
use backup::{Rebuild, RebuildError, RebuiltState};
use config::{ClusterFile, ConfiguredRole, KnownMembers, NodeBundle};
use raft::{RepairError, StartError, StateDownload, transport::PeerCertificateStatus};
use registry::engine::tables;
use std::{
    fs, io,
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant, SystemTime},
};
use storage::{DirDisk, Disk, Log, LogMetaKey, LogOptions, STATE_FILE, Store};
use tokio::time::sleep;

/// Says what is damaged, until it is repaired.
const MARKER: &str = "repair-needed";
/// The marker of the last repair, modified when that ended.
const LAST_REPAIR: &str = "last-repair";
/// The text of the marker in a drill.
const DRILL: &str = "a drill has damaged the state file";
/// The text of the marker if a single voter's digest misses its rows.
const DIGEST: &str = "the digest of the state file misses its rows";
/// The directory in which the new state file is built.
const STAGING: &str = "repairing";

/// A disk that damages the state twice within this time is failing.
const REPAIR_INTERVAL_MIN: Duration = Duration::from_secs(24 * 3600);
/// The pause after all peers were asked in vain. It doubles each time.
const RETRY_MIN: Duration = Duration::from_millis(250);
const RETRY_MAX: Duration = Duration::from_secs(30);
/// A peer's state is quicker to get, so a rebuild begins only after the peers were asked in vain for this long.
const REBUILD_DELAY: Duration = Duration::from_secs(3);
/// The pause after a rebuild has failed. Meanwhile the peers are asked.
const REBUILD_RETRY: Duration = Duration::from_secs(600);

/// Where the new state came from.
#[derive(Clone, Copy, Debug)]
enum Source {
    Peer(u64),
    OwnLog(RebuiltState),
}

pub struct SelfRepair<'a> {
    file: &'a ClusterFile,
    bundle: &'a NodeBundle,
    /// The directory with the log and the state.
    dir: PathBuf,
}

impl<'a> SelfRepair<'a> {
    pub fn new(file: &'a ClusterFile, bundle: &'a NodeBundle) -> SelfRepair<'a> {
        SelfRepair { file, bundle, dir: bundle.dir.join(&bundle.manifest.repository.name) }
    }

    pub fn last_repair(&self) -> Option<SystemTime> {
        fs::metadata(self.dir.join(LAST_REPAIR)).and_then(|file| file.modified()).ok()
    }

    /// The nodes to ask, with their addresses.
    fn peers(&self) -> Vec<(u64, String)> {
        self.members().repair_sources(self.file, self.bundle.node)
    }

    fn members(&self) -> KnownMembers {
        KnownMembers::load(&self.dir, self.bundle.cluster_id())
    }

    /// Makes the next start repair `damage`.
    ///
    /// # Errors
    /// This is the second damage within a day on a node that can be replaced, or the marker can't be written.
    pub fn schedule(&self, damage: &FatalError) -> NodeResult {
        // If the clock was set back, the last repair is in the future.
        let age = self.last_repair().map(|at| at.elapsed().unwrap_or_else(|ahead| ahead.duration()));
        let is_repeated = age.is_some_and(|age| age < REPAIR_INTERVAL_MIN);
        if damage.damage() == Some(DamageCause::Disk) && is_repeated && !self.peers().is_empty() {
            let reason =
                format!("{damage}. This is the second damage within a day, so check the disk and the memory");
            let error = quarantine::record(&self.bundle.dir, &reason);
            let id = self.bundle.node;
            return Err(FatalError::new(format!(
                "{error}; replace it: `namingo-admin cluster replace-node {id}`"
            )));
        }

        let reason = match damage.damage() {
            Some(DamageCause::Drill) => DRILL.to_owned(),
            Some(DamageCause::Digest) => DIGEST.to_owned(),
            Some(DamageCause::Disk) | None => damage.to_string(),
        };
        let marker = self.dir.join(MARKER);
        // A full disk may still take an empty file.
        let written = durable::write(&marker, &reason).or_else(|_| durable::write(&marker, ""));
        written
            .map_err(|e| FatalError::with_context(format!("{damage}; can't write {}", marker.display()), e))
    }

    /// Repairs the state if the marker exists. A node with peers waits until it can.
    ///
    /// # Errors
    /// The node has no peers and can't rebuild its state, its log is damaged or lost too, or the disk failed.
    pub async fn run_if_scheduled(&self) -> NodeResult {
        let marker = self.dir.join(MARKER);
        if !marker.exists() {
            return Ok(());
        }
        let reason = fs::read_to_string(&marker).ok().filter(|text| !text.is_empty());
        let reason = reason.unwrap_or_else(|| "the state file is damaged".to_owned());

        let disk = Arc::new(DirDisk::open(&self.dir)?);
        let options = LogOptions { records_end: true, ..LogOptions::default() };
        let log = Arc::new(Log::open_with(disk.clone(), options)?);
        if log.get_meta(LogMetaKey::Incarnation).is_none() {
            return Err(StartError::LogLost { id: self.bundle.node, known_by: None }.into());
        }

        let began = Instant::now();
        let text = "the state file is damaged: this node is getting a new one\n";
        let mut status = servers::status::serve_unavailable(self.file, self.bundle.node, text).await?;
        let source = if self.peers().is_empty() {
            tracing::error!(reason, "this node rebuilds its state from its log");
            Source::OwnLog(self.rebuild(&disk, &log).await.map_err(|error| self.explain(&reason, &error))?)
        } else if reason == DIGEST
            && let Ok(state) = self.rebuild(&disk, &log).await
        {
            Source::OwnLog(state)
        } else {
            tracing::error!(reason, "this node repairs its state from a peer");
            self.fetch_or_rebuild(&disk, &log).await
        };

        // If the rules lead to an offset again, the file was sound.
        let is_defect =
            reason == DIGEST && matches!(source, Source::OwnLog(state) if state.digest_offset != 0);
        self.replace_state_file(&disk, reason != DRILL && !is_defect)
            .map_err(|e| FatalError::with_context(self.dir.display(), e))?;
        status.shutdown().await;

        let from = match source {
            Source::Peer(id) => format!("node {id}"),
            Source::OwnLog(RebuiltState { backup: None, .. }) => "its whole log".to_owned(),
            Source::OwnLog(RebuiltState { backup: Some(index), .. }) => {
                format!("the backup of entry {index}")
            }
        };
        tracing::warn!(%from, took_ms = began.elapsed().as_millis(), "the state is repaired");
        Ok(())
    }

    /// Says why a node without peers stops, and what the operator can do.
    fn explain(&self, reason: &str, error: &RebuildError) -> FatalError {
        let remedy = if reason == DIGEST {
            format!(
                "To go on with the rows as they are instead: `namingo-admin cluster recover --from {} --config NEW_FILE`",
                self.bundle.dir.display()
            )
        } else {
            let marker = self.dir.join(MARKER);
            format!(
                "If you have put back the sound state file of this log instead, delete {}",
                marker.display()
            )
        };
        FatalError::new(format!(
            "{reason}. This node knows no other voter or standby to repair it from, and a rebuild has failed: {error}. Remove \
             the cause and start again, or restore: \
             `namingo-admin backup restore --from LOCATION --keys FILE --config NEW_FILE`. {remedy}"
        ))
    }

    /// An edge only waits: it can't serve without a voter anyway, and can't read backups.
    async fn fetch_or_rebuild(&self, disk: &DirDisk, log: &Arc<Log>) -> Source {
        let may_rebuild = self.file.nodes[&self.bundle.node].role != ConfiguredRole::Edge;
        let mut next_rebuild = Instant::now() + REBUILD_DELAY;
        let mut pause = RETRY_MIN;
        loop {
            for (peer, address) in self.peers() {
                match self.fetch(peer, address, disk, log).await {
                    Ok(()) => return Source::Peer(peer),
                    Err(error) => tracing::warn!(peer, %error, "the repair got no state from this peer"),
                }
            }
            if may_rebuild && Instant::now() >= next_rebuild {
                match self.rebuild(disk, log).await {
                    Ok(state) => return Source::OwnLog(state),
                    Err(error) => {
                        tracing::error!(%error, "the state can't be rebuilt; this node waits for a peer");
                    }
                }
                next_rebuild = Instant::now() + REBUILD_RETRY;
            }
            // The peers may be started after this node, so its start must not wait for them.
            crate::process::systemd::report_started("waiting for a peer, to repair the state file");
            sleep(pause).await;
            pause = (2 * pause).min(RETRY_MAX);
        }
    }

    /// The damaged file stays until there is a new one, because it may be all that is left.
    async fn rebuild(&self, disk: &DirDisk, log: &Arc<Log>) -> Result<RebuiltState, RebuildError> {
        if disk.has_room_for_copy(DAMAGED_FILE).is_ok_and(|has_room| !has_room) {
            drop(disk.remove(DAMAGED_FILE));
        }
        let staging = self.dir.join(STAGING);
        let budget = self.file.memory_budget(self.bundle.node);
        let rebuild = Rebuild {
            log: log.clone(),
            location: self.file.backup_location(),
            is_location_known: backups::has_seen_location(self.file, self.bundle),
            cluster_id: self.bundle.cluster_id(),
            nodes: self.file.nodes.keys().copied().chain(self.members().node.into_keys()).collect(),
            staging: &staging,
            cache_bytes: budget.page_cache as usize,
            memtable_bytes: budget.memtable as usize,
        };
        Box::pin(rebuild.run()).await.inspect_err(|_| drop(fs::remove_dir_all(&staging)))
    }

    async fn fetch(&self, peer: u64, address: String, disk: &DirDisk, log: &Log) -> Result<(), RepairError> {
        // TLS checks who the peer is. Which certificates were withdrawn is in the damaged file.
        let net = consensus::peer_network(self.bundle, Arc::new(|_, _| PeerCertificateStatus::Good));
        let download = StateDownload::begin(net, peer, address, log, disk).await?;

        // Nothing is deleted before a peer has offered its state.
        let staging = self.dir.join(STAGING);
        ignore_missing(fs::remove_dir_all(&staging))?;
        for name in [DAMAGED_FILE, STATE_FILE] {
            if disk.exists(name)? && !disk.has_room_for_copy(name)? {
                disk.remove(name)?;
            }
        }

        let options = store_options(&self.file.memory_budget(self.bundle.node));
        options.space.give_up();
        download.finish(Store::open(Arc::new(DirDisk::open(&staging)?), tables::ALL, options)?, log).await
    }

    /// `is_fault`: the damage was real, so the old file is kept and the repair is recorded.
    fn replace_state_file(&self, disk: &DirDisk, is_fault: bool) -> io::Result<()> {
        let staging = self.dir.join(STAGING);
        if is_fault {
            ignore_missing(disk.rename(STATE_FILE, DAMAGED_FILE))?;
        }
        durable::rename(staging.join(STATE_FILE), self.dir.join(STATE_FILE))?;
        fs::remove_dir_all(staging)?;

        // A snapshot from the leader needs room for a second state file.
        if !disk.has_room_for_copy(STATE_FILE)? {
            ignore_missing(disk.remove(DAMAGED_FILE))?;
        }

        if is_fault {
            fs::File::open(self.dir.join(MARKER))?.set_modified(SystemTime::now())?;
            disk.rename(MARKER, LAST_REPAIR)?;
        } else {
            disk.remove(MARKER)?;
        }
        disk.sync_dir()
    }
}

fn ignore_missing(result: io::Result<()>) -> io::Result<()> {
    result.or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}
