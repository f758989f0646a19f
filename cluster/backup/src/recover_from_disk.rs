//! Bootstraps a new cluster from the disk of one node, for when most nodes of the old cluster are lost for good.
//!
//! The disk may have entries after the last one that it knows to be committed. They may have been acknowledged, so they
//! are kept, and each of these commands is listed. Commands that only the other nodes had are lost. Those that the
//! backups have are examined as in a restore to an earlier moment.

use crate::{
    AvailableKeys, BackupError, HistoryPoint, RestoredCluster, TakenBack,
    bootstrap_new_cluster::{Predecessor, RestoreTarget},
    former_members,
    recovery_archive::OldBackups,
    restore::replay,
    trial_restore::store_options,
};
use config::{ConfiguredRole, FormerMember, KnownMembers, NodeBundle, paths};
use durable::DEFAULT_MODE;
use raft::RecoveredLog;
use registry::{RegistrarId, StampedRequest, Timestamp, engine::tables};
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
    thread,
};
use storage::{Log, Read, Store, View};
use tokio::task::spawn_blocking;
use upgrade::{CheckedDataDir, OverlayDisk};

/// What to recover, and how.
#[derive(Clone, Debug)]
pub struct RecoveryOptions {
    /// The directory of the old node.
    pub dir: PathBuf,
    /// The file that describes the new cluster.
    pub config: PathBuf,
    /// Does all the work in a temporary directory, and then deletes it.
    pub is_dry_run: bool,
    /// Doesn't repeat the protections and erasures that only the backups have, and so needs no backups.
    pub skips_repetition: bool,
    /// Goes on although the backups have writes that the disk lacks.
    pub gives_up_writes: bool,
}

/// What a recovery from a disk would lose, as far as the disk shows.
#[derive(Clone, Debug, Default)]
pub struct RecoveryLoss {
    /// The cluster that the data belongs to.
    pub cluster_id: String,
    /// The last entry on the disk, and its time. Anything that other nodes acknowledged later is lost.
    pub index: u64,
    pub time: Timestamp,
    /// Commands that were perhaps never answered, or answered differently. They are kept.
    pub uncertain: Vec<UncertainCommand>,
}

/// A command whose outcome the disk doesn't show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UncertainCommand {
    pub index: u64,
    pub at: Timestamp,
    pub svtrid: String,
    /// Its name in the journal.
    pub command: &'static str,
    pub object: String,
    /// The registrar that sent it.
    pub registrar: Option<String>,
}

impl UncertainCommand {
    fn from_entry(index: u64, entry: &StampedRequest, view: &View) -> Option<UncertainCommand> {
        let command = &entry.request;
        let handle = |id: RegistrarId| match view.get(&tables::REGISTRAR, &id) {
            Ok(Some(registrar)) => registrar.handle,
            _ => format!("registrar {id}"),
        };
        // Nobody waits for a count, and the journal would not show what became of it.
        let is_of_interest = command.command.is_journalled() && !command.command.is_count();
        is_of_interest.then(|| UncertainCommand {
            index,
            at: entry.at,
            svtrid: command.svtrid.to_string(),
            command: command.command.name(),
            object: command.command.object(),
            registrar: command.by.registrar().map(handle),
        })
    }
}

/// The files of a stopped node. They are only read.
struct StoppedNode {
    bundle: NodeBundle,
    store: Store,
    log: Log,
    /// Keeps the node from starting.
    _lock: CheckedDataDir,
}

impl StoppedNode {
    fn open(dir: &Path) -> Result<StoppedNode, BackupError> {
        let name = dir.file_name().and_then(|name| name.to_str()).and_then(|name| name.strip_prefix("node-"));
        let id = name.and_then(|id| id.parse().ok()).ok_or_else(|| {
            BackupError::Refused(format!(
                "{} is not the directory of a node, such as data/node-1",
                dir.display()
            ))
        })?;
        if !dir.try_exists().unwrap_or(true) {
            return Err(BackupError::Refused(format!("{} does not exist; check --from", dir.display())));
        }

        let bundle = NodeBundle::load(dir, id)?;
        if bundle.spec.role == ConfiguredRole::Edge {
            return Err(BackupError::Refused(format!(
                "{} is the directory of an edge, which has only public data; recover from a voter or a standby, or use \
                 `backup restore`",
                dir.display()
            )));
        }
        if let Ok(reason) = config::bounded_read::read_text(&dir.join(paths::QUARANTINE_MARKER)) {
            return Err(BackupError::Refused(format!(
                "{} can't be used for recovery: {}",
                dir.display(),
                reason.trim()
            )));
        }

        let data = dir.join(&bundle.manifest.repository.name);
        if !data.is_dir() {
            return Err(BackupError::Refused(format!("{} is missing: this node never ran", data.display())));
        }
        let lock = upgrade::check(&data, id).map_err(BackupError::state)?;
        if lock.needs_migration() {
            return Err(BackupError::Refused(format!(
                "{} is from before feature levels: start this node once, which migrates it, then stop it and try again",
                data.display()
            )));
        }

        // Opening repairs the files and adds this version's tables. The overlay keeps that in memory.
        let disk = Arc::new(OverlayDisk::open_dir(&data).map_err(BackupError::state)?);
        let log = Log::open(disk.clone())?;
        let store = Store::open(disk, tables::ALL, store_options())?;
        Ok(StoppedNode { bundle, store, log, _lock: lock })
    }

    /// The node's own list is newer than the state file, which ends at the last flush.
    fn members(&self) -> Result<Vec<FormerMember>, BackupError> {
        let dir = self.bundle.dir.join(&self.bundle.manifest.repository.name);
        let saved = KnownMembers::load(&dir, self.bundle.cluster_id()).node;
        if saved.is_empty() {
            return Ok(former_members::of_header(self.store.view().header())?);
        }
        Ok(saved
            .into_iter()
            .map(|(id, it)| FormerMember { id, role: it.role, raft: it.raft.parse().ok() })
            .collect())
    }

    fn loss(&self) -> Result<RecoveryLoss, BackupError> {
        let recovered = RecoveredLog::open(&self.log, &self.store)?;
        let view = self.store.view();
        let mut loss = RecoveryLoss {
            cluster_id: self.bundle.cluster_id().to_owned(),
            index: recovered.last,
            time: Timestamp(view.header().state_time),
            uncertain: Vec::new(),
        };
        let mut next = self.store.applied() + 1;
        loop {
            let entries = recovered.read(next).map_err(BackupError::state)?;
            let Some((last, _)) = entries.last() else { return Ok(loss) };
            next = last + 1;
            for (index, entry) in entries.iter().filter_map(|(index, entry)| Some((*index, entry.as_ref()?)))
            {
                loss.time = loss.time.max(entry.at);
                if index > recovered.committed {
                    loss.uncertain.extend(UncertainCommand::from_entry(index, entry, &view));
                }
            }
        }
    }
}

/// Bootstraps a new cluster with the data in a node's directory. The data there is not changed, but the old node can never
/// start again.
///
/// # Errors
/// The node is an edge or is running, or its files are damaged; the configuration has a mistake; a key is missing;
/// what must be repeated is not known; the backups have later writes. In these cases, no new files are left behind.
pub async fn recover(options: RecoveryOptions) -> Result<(RecoveryLoss, RestoredCluster), BackupError> {
    let RecoveryOptions { dir, config, is_dry_run, skips_repetition, gives_up_writes } = options;
    let disk = spawn_blocking(move || load(&dir, &config, is_dry_run)).await??;

    let mut warnings = Vec::new();
    let archived = disk.backups.examine(&disk.target, disk.end, skips_repetition, &mut warnings).await?;
    if !is_dry_run && !gives_up_writes && archived.loss.as_ref().is_some_and(TakenBack::has_writes) {
        return Err(BackupError::Refused(
            "the backups have writes that this disk lacks, so use `backup restore`. To give those writes up, add --force"
                .to_owned(),
        ));
    }

    let loss = disk.loss.clone();
    let mut recovered = spawn_blocking(move || bootstrap(disk, archived, is_dry_run)).await??;
    recovered.warnings.extend(warnings);
    Ok((loss, recovered))
}

/// A disk whose whole log is applied to the state of the new cluster.
struct LoadedDisk {
    old: StoppedNode,
    loss: RecoveryLoss,
    backups: OldBackups,
    target: RestoreTarget,
    /// The last entry of that log.
    end: HistoryPoint,
}

fn load(dir: &Path, config: &Path, is_dry_run: bool) -> Result<LoadedDisk, BackupError> {
    let old = StoppedNode::open(dir)?;
    let loss = old.loss()?;

    // The marker is written last, so check that it can be before a new cluster exists.
    let marker = dir.join(paths::QUARANTINE_MARKER);
    let probe = marker.with_extension("new");
    durable::replace(&probe, "", DEFAULT_MODE)
        .and_then(|()| fs::remove_file(&probe))
        .map_err(|error| unwritable(&marker, &error))?;

    let target = RestoreTarget::prepare(config, is_dry_run)?;
    // Sound pages are all that is left, so a digest that misses their rows is corrected, with a warning.
    let offset = storage::digest_offset(&old.store.view())?;
    if offset != 0 {
        old.store.accept_digest_offset(offset)?;
    }
    copy(&old.store, &target.store)?;
    raft::rebuild_outcomes(&target.store)?;

    // The state file ends at the last flush, so later writes exist only in the log.
    let recovered = RecoveredLog::open(&old.log, &old.store)?;
    let mut end = HistoryPoint::of(old.store.view().header())?;
    loop {
        let entries = recovered.read(target.store.applied() + 1).map_err(BackupError::state)?;
        if entries.is_empty() {
            break;
        }
        end = end.after(&entries);
        replay(&target.store, entries, None)?;
    }

    let backups = OldBackups::of(&old.bundle, config)?;
    Ok(LoadedDisk { old, loss, backups, target, end })
}

/// `archived` is what the backups know.
fn bootstrap(
    disk: LoadedDisk,
    archived: Predecessor,
    is_dry_run: bool,
) -> Result<RestoredCluster, BackupError> {
    let LoadedDisk { old, target, .. } = disk;
    let dir = &old.bundle.dir;
    let members = old.members()?;
    let ids = members.iter().map(|member| member.id).chain(old.bundle.manifest.node.keys().copied());
    let highest = ids.fold(archived.highest, u64::max);
    let reason = format!("recovered from {}", dir.display());
    let predecessor = Predecessor { highest, members, has_current_addresses: true, reason, ..archived };
    let keys = AvailableKeys::from(old.bundle.keys.clone());
    let bootstrapped = target.bootstrap(&keys, predecessor)?;

    if !is_dry_run {
        let reason = format!("its data was recovered into cluster {}\n", bootstrapped.cluster.cluster_id);
        let marker = dir.join(paths::QUARANTINE_MARKER);
        // A full disk may still take an empty file.
        durable::replace(&marker, reason, DEFAULT_MODE)
            .or_else(|_| durable::replace(&marker, "", DEFAULT_MODE))
            .map_err(|error| unwritable(&marker, &error))?;
    }
    Ok(bootstrapped)
}

fn unwritable(marker: &Path, error: &io::Error) -> BackupError {
    BackupError::state(format!("{}: {error}; the old node must be marked as replaced", marker.display()))
}

/// Streams a state from one store to another.
pub(crate) fn copy(from: &Store, to: &Store) -> Result<(), BackupError> {
    let snapshot = from.snapshot();
    let header = snapshot.header().clone();
    let (mut reader, mut writer) = io::pipe().map_err(BackupError::state)?;
    thread::scope(|scope| {
        let writing = scope.spawn(move || snapshot.write(&mut writer));
        let built = to.import(&mut reader, &header);
        drop(reader);
        let written = writing.join().unwrap_or_else(|_| {
            Err(storage::SnapshotError::Refused("reading the old state ended early".into()))
        });
        // if the import fails, writing fails, too, because nobody reads
        built?;
        Ok(written?)
    })
}
