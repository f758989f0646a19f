//! Bootstraps a new cluster from the disk of one node, for when most nodes of the old cluster are lost for good.
//!
//! The disk may have entries after the last one that it knows to be committed. They may have been acknowledged, so they
//! are kept, and each of these commands is listed. Commands that only the other nodes had are lost, and can't be
//! listed.

use crate::{
    BackupError, RestoredCluster,
    bootstrap_new_cluster::{Predecessor, RestoreTarget},
    former_members,
    restore::replay,
    trial_restore::store_options,
};
use config::{FormerMember, KeyFile, KnownMembers, NodeBundle, SealingKeys, paths};
use durable::DEFAULT_MODE;
use raft::RecoveredLog;
use registry::{RegistrarId, StampedRequest, Timestamp, engine::tables};
use std::{fs, io, path::Path, sync::Arc, thread};
use storage::{Log, Read, Store, View};
use upgrade::{CheckedDataDir, OverlayDisk};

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

/// Bootstraps the cluster that the file `config` describes, with the data in a node's directory. The data there is not
/// changed, but the old node can never start again. `keys` is needed if the node was an edge.
///
/// A dry run does all the work in a temporary directory, and then deletes it.
///
/// # Errors
/// The node is running, or its files are damaged; the configuration has a mistake; a key is missing. In these cases, no
/// new files are left behind.
pub fn recover(
    dir: &Path,
    keys: Option<&Path>,
    config: &Path,
    is_dry_run: bool,
) -> Result<(RecoveryLoss, RestoredCluster), BackupError> {
    let old = StoppedNode::open(dir)?;
    let loss = old.loss()?;
    let keys: SealingKeys = match keys {
        Some(file) => KeyFile::load(file)?.keys,
        None if old.bundle.keys.is_empty() => {
            let reason = "is an edge and has no keys; pass the file that `keys export` wrote with --keys";
            return Err(BackupError::Refused(format!("{} {reason}", dir.display())));
        }
        None => old.bundle.keys.clone(),
    };

    // The marker is written last, so check that it can be before a new cluster exists.
    let marker = dir.join(paths::QUARANTINE_MARKER);
    let unwritable =
        |e| BackupError::state(format!("{}: {e}; the old node must be marked as replaced", marker.display()));
    let probe = marker.with_extension("new");
    durable::replace(&probe, "", DEFAULT_MODE).and_then(|()| fs::remove_file(&probe)).map_err(unwritable)?;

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
    loop {
        let entries = recovered.read(target.store.applied() + 1).map_err(BackupError::state)?;
        if entries.is_empty() {
            break;
        }
        replay(&target.store, entries, None)?;
    }

    let members = old.members()?;
    let ids = members.iter().map(|member| member.id).chain(old.bundle.manifest.node.keys().copied());
    let highest = ids.max().unwrap_or(0);
    let reason = format!("recovered from {}", dir.display());
    let predecessor =
        Predecessor { highest, members, has_current_addresses: true, reason, ..Predecessor::default() };
    let bootstrapped = target.bootstrap(&keys.into(), predecessor)?;

    if !is_dry_run {
        let reason = format!("its data was recovered into cluster {}\n", bootstrapped.cluster.cluster_id);
        // A full disk may still take an empty file.
        durable::replace(&marker, reason, DEFAULT_MODE)
            .or_else(|_| durable::replace(&marker, "", DEFAULT_MODE))
            .map_err(unwritable)?;
    }

    Ok((loss, bootstrapped))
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
