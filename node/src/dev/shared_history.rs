//! Gives the voters of a new registry their year of history. Node 1 plays it alone, and each voter then starts from a copy
//! of that state. Replicating it would take each voter as long again, and elections on busy cores would interrupt it.
//!
//! Edges get no copy. They join as in production, and the leader sends them the public rows.

use super::{DevOptions, child_processes};
use crate::{
    data_dir,
    demo::INCOMPLETE_MARKER,
    dev_mode::DevSettings,
    fatal_error::{FatalError, NodeResult},
};
use config::{ClusterFile, ConfiguredRole, NodeBundle, paths};
use raft::{NodeInfo, RaftRole};
use registry::engine::tables;
use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
};
use storage::{DirDisk, Log, STATE_FILE, Store, StoreOptions};

/// This directory exists until every voter has its copy. No node has served anybody before that.
const SCRATCH_DIR: &str = "new-history";

fn scratch_dir(data_dir: &Path) -> PathBuf {
    data_dir.join(SCRATCH_DIR)
}

/// Whether an earlier start was interrupted in [`create`], and so must begin again.
pub fn is_unfinished(data_dir: &Path) -> bool {
    scratch_dir(data_dir).exists()
}

/// # Errors
/// Node 1 has failed or was stopped, or the files can't be written.
pub fn create(
    file: &ClusterFile,
    options: &DevOptions,
    settings: DevSettings,
    log_filter: &str,
) -> NodeResult {
    let scratch = scratch_dir(&options.data_dir);
    let marker = options.data_dir.join(INCOMPLETE_MARKER);
    let bundles = file.nodes.keys().map(|id| NodeBundle::load(&file.node_dir(*id), *id));
    let bundles = bundles.collect::<Result<Vec<NodeBundle>, _>>()?;
    let in_data_dir = |error: io::Error| FatalError::with_context(options.data_dir.display(), error);

    durable::create_dir_all(&scratch).and_then(|()| durable::write(&marker, "")).map_err(in_data_dir)?;
    for bundle in &bundles {
        remove_if_present(&data_dir::repository_dir(bundle)).map_err(in_data_dir)?;
        remove_if_present(&bundle.dir.join(paths::COMMAND_LOG)).map_err(in_data_dir)?;
    }

    child_processes::run_to_end(file, DevSettings { is_alone: true, ..settings }, log_filter)?;
    if marker.exists() {
        return Err(FatalError::new("the history was interrupted; the next start begins it again"));
    }

    // The log of node 1 belongs to a cluster of one, so that node starts from a copy too.
    let played = data_dir::repository_dir(&bundles[0]);
    let state = scratch.join(STATE_FILE);
    copy(&played.join(STATE_FILE), &state).and_then(|()| fs::remove_dir_all(&played)).map_err(in_data_dir)?;

    let members = voters(file);
    for bundle in bundles.iter().filter(|bundle| members.contains_key(&bundle.node)) {
        let dir = data_dir::repository_dir(bundle);
        durable::create_dir_all(&dir)
            .and_then(|()| copy(&state, &dir.join(STATE_FILE)))
            .map_err(in_data_dir)?;

        let disk = Arc::new(DirDisk::open(&dir)?);
        let log = Log::open(disk.clone())?;
        let store = Store::open(disk, tables::ALL, StoreOptions::default())?;
        raft::bootstrap_from_copy(&store, &log, bundle.node, members.clone())?;
    }
    fs::remove_dir_all(&scratch).and_then(|()| durable::sync_name(&scratch)).map_err(in_data_dir)
}

fn voters(file: &ClusterFile) -> BTreeMap<u64, NodeInfo> {
    let mut voters = BTreeMap::new();
    for (id, node) in file.nodes.iter().filter(|(_, node)| node.role == ConfiguredRole::Voter) {
        let raft = node.addresses.raft.to_string();
        voters.insert(*id, NodeInfo { role: RaftRole::Voter, incarnation: random::u128(), raft });
    }
    voters
}

fn copy(from: &Path, to: &Path) -> io::Result<()> {
    durable::write_private(to, fs::read(from)?)
}

fn remove_if_present(dir: &Path) -> io::Result<()> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}
