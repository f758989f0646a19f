//! Founds a new cluster from the disk of one node, for when most nodes of the old cluster are lost for good.
//!
//! The disk may have entries after the last one that it knows to be committed. They may have been acknowledged, so they
//! are kept, and each of these commands is listed. Commands that only the other nodes had are lost, and can't be
//! listed.

use crate::{BackupError, Founded, anew::Ground, restore::replay};
use cluster::{Bundle, SealingKeys, layout, load_keys};
use migrate::{Overlay, Readable};
use raft::Remains;
use registry::{Entry, Timestamp, tables};
use std::{fs, io, path::Path, sync::Arc, thread};
use storage::{Log, Options, Read, Store, View};

/// What a recovery from a disk would lose, as far as the disk shows.
#[derive(Clone, Debug, Default)]
pub struct Loss {
    /// The cluster that the data belongs to.
    pub cluster_id: String,
    /// The last entry on the disk, and its time. Anything that other nodes acknowledged later is lost.
    pub index: u64,
    pub time: Timestamp,
    /// Commands that were perhaps never answered, or answered differently. They are kept.
    pub uncertain: Vec<Uncertain>,
}

/// A command whose outcome the disk doesn't show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Uncertain {
    pub index: u64,
    pub at: Timestamp,
    pub svtrid: String,
    /// Its name in the journal.
    pub verb: &'static str,
    pub object: String,
    /// The registrar that sent it.
    pub registrar: Option<String>,
}

impl Uncertain {
    fn of(index: u64, entry: &Entry, view: &View) -> Option<Uncertain> {
        let command = &entry.command;
        let handle = |id: u64| match view.get(&tables::REGISTRAR, &id) {
            Ok(Some(registrar)) => registrar.handle,
            _ => format!("registrar {id}"),
        };
        command.verb.is_journalled().then(|| Uncertain {
            index,
            at: entry.at,
            svtrid: command.svtrid.to_string(),
            verb: command.verb.name(),
            object: command.verb.object(),
            registrar: command.by.registrar().map(handle),
        })
    }
}

/// The files of a stopped node. They are only read.
struct Old {
    bundle: Bundle,
    store: Store,
    log: Log,
    /// Keeps the node from starting.
    _lock: Readable,
}

impl Old {
    fn open(dir: &Path) -> Result<Old, BackupError> {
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
        let bundle = Bundle::load(dir, id)?;
        if let Ok(why) = cluster::small_file::text(&dir.join(layout::WITHDRAWN)) {
            return Err(BackupError::Refused(format!("{} is no basis: {}", dir.display(), why.trim())));
        }
        let data = dir.join(&bundle.founding.repository.name);
        if !data.is_dir() {
            return Err(BackupError::Refused(format!("{} is missing: this node never ran", data.display())));
        }
        let lock = migrate::check(&data, id).map_err(BackupError::state)?;
        if lock.needs_migration() {
            return Err(BackupError::Refused(format!(
                "{} is from before feature levels: start this node once, which migrates it, then stop it and try again",
                data.display()
            )));
        }
        // Opening repairs the files and adds this version's tables. The overlay keeps that in memory.
        let disk = Arc::new(Overlay::of(&data).map_err(BackupError::state)?);
        let log = Log::open(disk.clone())?;
        let store = Store::open(disk, tables::ALL, Options::default())?;
        Ok(Old { bundle, store, log, _lock: lock })
    }

    fn loss(&self) -> Result<Loss, BackupError> {
        let remains = Remains::of(&self.log, &self.store)?;
        let view = self.store.view();
        let mut loss = Loss {
            cluster_id: self.bundle.cluster_id().to_owned(),
            index: remains.last,
            time: Timestamp(view.header().state_time),
            uncertain: Vec::new(),
        };
        let mut next = self.store.applied() + 1;
        loop {
            let entries = remains.read(next).map_err(BackupError::state)?;
            let Some((last, _)) = entries.last() else { return Ok(loss) };
            next = last + 1;
            for (index, entry) in entries.iter().filter_map(|(index, entry)| Some((*index, entry.as_ref()?)))
            {
                loss.time = loss.time.max(entry.at);
                if index > remains.committed {
                    loss.uncertain.extend(Uncertain::of(index, entry, &view));
                }
            }
        }
    }
}

/// Founds the cluster that the file `config` describes, with the data in a node's directory. The data there is not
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
) -> Result<(Loss, Founded), BackupError> {
    let old = Old::open(dir)?;
    let loss = old.loss()?;
    let keys: SealingKeys = match keys {
        Some(file) => load_keys(file)?,
        None if old.bundle.keys.is_empty() => {
            let why = "is an edge and has no keys; pass the file that `keys export` wrote with --keys";
            return Err(BackupError::Refused(format!("{} {why}", dir.display())));
        }
        None => old.bundle.keys.clone(),
    };
    let mark = dir.join(layout::WITHDRAWN);
    let unwritable =
        |e| BackupError::state(format!("{}: {e}; the old node must be marked as replaced", mark.display()));
    let probe = mark.with_extension("new");
    fs::write(&probe, "").and_then(|()| fs::remove_file(&probe)).map_err(unwritable)?;
    let ground = Ground::prepare(config, is_dry_run)?;
    copy(&old.store, &ground.store)?;
    raft::rebuild_outcomes(&ground.store)?;
    let remains = Remains::of(&old.log, &old.store)?;
    loop {
        let entries = remains.read(ground.store.applied() + 1).map_err(BackupError::state)?;
        if entries.is_empty() {
            break;
        }
        replay(&ground.store, entries, None)?;
    }
    let highest = raft::highest_member(old.store.view().header())?;
    let highest = highest.max(old.bundle.founding.node.keys().copied().max().unwrap_or(0));
    let founded = ground.found(&keys, highest, &format!("recovered from {}", dir.display()))?;
    if !is_dry_run {
        let why = format!("its data went on in cluster {}\n", founded.made.cluster_id);
        fs::write(&mark, why).map_err(unwritable)?;
    }
    Ok((loss, founded))
}

/// Streams a state from one store to another.
fn copy(from: &Store, to: &Store) -> Result<(), BackupError> {
    let snapshot = from.snapshot();
    let header = snapshot.header().clone();
    let (mut reader, mut writer) = io::pipe().map_err(BackupError::state)?;
    thread::scope(|scope| {
        let writing = scope.spawn(move || snapshot.write(&mut writer));
        let built = to.import(&mut reader, &header);
        drop(reader);
        let written = writing.join().unwrap_or_else(|_| {
            Err(storage::TransferError::Refused("reading the old state ended early".into()))
        });
        // if the import fails, writing fails, too, because nobody reads
        built?;
        Ok(written?)
    })
}
