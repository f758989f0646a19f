//! A node's files: `DIR/node-N/REPOSITORY/` has the log and the state. It is locked while the node runs.

use crate::{
    fatal_error::{DamageCause, FatalError},
    fault_injection::FaultInjector,
    metrics::NodeMetrics,
};
use config::{ConfiguredRole, MemoryBudget, NodeBundle};
use raft::{FlushCallback, FlushErrorCallback, Flusher};
use registry::engine::tables;
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Instant,
};
use storage::{
    DirDisk, DiskSpace, ErrorCallback, FingerprintOptions, Log, LogOptions, LogWriter, SleepFn, StorageError,
    Store, StoreOptions,
};
use tokio::sync::mpsc;
use upgrade::CheckedDataDir;

/// Says which node the files belong to.
const OWNER_FILE: &str = "owner";
/// Tells a damaged owner file from that of another node.
const OWNER_COPY: &str = "owner-copy";
/// The last damaged state file, for inspection. An edge removes it, because it may be from before it had a public state.
pub const DAMAGED_FILE: &str = "state.damaged";

/// The open log with its writer, and the open state with its flusher.
pub struct NodeData {
    pub log: Arc<Log>,
    pub store: Arc<Store>,
    pub disk: Arc<DirDisk>,
    writer: LogWriter,
    flusher: Flusher,
}

/// The options of a store within a node's memory.
pub fn store_options(memory: &MemoryBudget) -> StoreOptions {
    StoreOptions {
        cache_bytes: memory.page_cache as usize,
        freeze_bytes: memory.memtable as usize,
        row_cache_bytes: memory.row_cache as usize,
        volatile_bytes_max: memory.outcomes as usize,
        ..StoreOptions::default()
    }
}

impl NodeData {
    /// Opens or creates the files of the bundle's node. If a flush fails, `errors` receives the reason.
    ///
    /// # Errors
    /// The files are locked by another process, belong to another cluster or node, have another format, are damaged, or
    /// can't be written.
    pub fn open(
        bundle: &NodeBundle,
        memory: &MemoryBudget,
        metrics: &NodeMetrics,
        faults: &FaultInjector,
        errors: mpsc::UnboundedSender<String>,
    ) -> Result<NodeData, FatalError> {
        let dir = repository_dir(bundle);
        let began = Instant::now();

        // The check writes nothing, so files that are refused stay as they are. `checked` holds the directory's lock
        // until the migration is done.
        let checked = check(bundle)?;
        run_migration(bundle.node, checked)?;

        // The disk takes the lock again, and keeps it while the files are open.
        let disk = Arc::new(DirDisk::open(&dir)?);
        record_owner(&dir, bundle)?;
        record_version(&dir);

        // Log and state are on the same disk, so they share this.
        let space = DiskSpace::default();
        let mut options = log_options(memory, space.clone(), metrics, faults);
        if bundle.spec.role == ConfiguredRole::Edge {
            options.segment_bytes = raft::EDGE_SEGMENT_BYTES;
        }
        let log = Arc::new(Log::open_with(disk.clone(), options)?);
        let writer = log.spawn_writer().map_err(thread_error)?;

        let store = Arc::new(open_store(disk.clone(), memory, space, errors.clone())?);
        let flusher = spawn_flusher(&store, &log, metrics, errors).map_err(thread_error)?;

        tracing::info!(took_ms = began.elapsed().as_millis(), "start: opened the log and the state file");
        Ok(NodeData { log, store, disk, writer, flusher })
    }

    /// Whether this node ever belonged to a cluster. Until the first flush, only its log shows it.
    pub fn is_initialized(&self) -> Result<bool, StorageError> {
        let (purged, last) = self.log.bounds().map_err(StorageError::Io)?;
        Ok(purged.is_some() || last.is_some())
    }

    /// Returns the damage to the state file if there is any, because `error` may be only one of its effects.
    pub fn root_cause(&self, error: FatalError, cause: DamageCause) -> FatalError {
        match self.store.damage() {
            Some(damage) => FatalError::damaged(cause, damage),
            None => error,
        }
    }

    /// Writes everything to disk and closes the files.
    pub fn close(self) -> Result<(), FatalError> {
        // The last flush waits until the log is durable, so the log's writer must outlive it.
        self.flusher.finish()?;
        self.writer.stop().map_err(|error| FatalError::with_context("the log", error))
    }
}

fn log_options(
    memory: &MemoryBudget,
    space: DiskSpace,
    metrics: &NodeMetrics,
    faults: &FaultInjector,
) -> LogOptions {
    let metrics = metrics.clone();
    let faults = faults.clone();
    LogOptions {
        // This runs before the log acknowledges the write, so a drill's delay counts as part of the sync.
        on_commit: Some(Arc::new(move |took| metrics.observe_fsync(took + faults.delay_sync()))),
        space,
        records_end: true,
        tail_bytes: memory.log as usize,
        backlog_bytes: memory.log as usize,
        ..LogOptions::default()
    }
}

fn open_store(
    disk: Arc<DirDisk>,
    memory: &MemoryBudget,
    space: DiskSpace,
    errors: mpsc::UnboundedSender<String>,
) -> Result<Store, FatalError> {
    let on_error: ErrorCallback = Arc::new(move |error| drop(errors.send(error.to_string())));
    let sleep: SleepFn = Arc::new(std::thread::sleep);
    let options = StoreOptions {
        on_error: Some(on_error),
        space,
        fingerprints: FingerprintOptions {
            tables: tables::FINGERPRINTED,
            optional_tables: tables::FINGERPRINTED_IF_ROOM,
            bytes_max: memory.fingerprints as usize,
        },
        sleep: Some(sleep),
        ..store_options(memory)
    };

    match Store::open(disk, tables::ALL, options) {
        Ok(store) => Ok(store),
        // An error that is marked as damage makes the node repair its state.
        Err(error) if error.is_damage() => Err(FatalError::damaged(DamageCause::Disk, error)),
        Err(error) => Err(error.into()),
    }
}

fn spawn_flusher(
    store: &Arc<Store>,
    log: &Arc<Log>,
    metrics: &NodeMetrics,
    errors: mpsc::UnboundedSender<String>,
) -> io::Result<Flusher> {
    let metrics = metrics.clone();
    let on_error: FlushErrorCallback = Arc::new(move |reason| drop(errors.send(reason)));
    let on_flush: FlushCallback = Arc::new(move |rows, took| metrics.observe_flush(rows, took));
    Flusher::spawn(store.clone(), log.clone(), on_error, on_flush)
}

fn thread_error(error: io::Error) -> FatalError {
    FatalError::with_context("a thread could not be started", error)
}

/// Checks that the files belong to the bundle's node, and that this version can read them. Writes nothing.
///
/// The result holds the directory's lock. A new directory has no lock file yet, and so is not locked.
///
/// # Errors
/// As [`NodeData::open`].
pub fn check(bundle: &NodeBundle) -> Result<CheckedDataDir, FatalError> {
    let dir = repository_dir(bundle);
    ensure_owner(&dir, &owner_line(bundle))?;
    Ok(upgrade::check(&dir, bundle.node)?)
}

/// Migrates the files of a node if they need that, under the lock that [`check`] took. Then releases that lock.
///
/// # Errors
/// The disk failed or is full, or the files are damaged.
pub fn run_migration(node: u64, files: CheckedDataDir) -> Result<(), FatalError> {
    if files.needs_migration() {
        tracing::info!(node, "the data is from before feature levels, and is migrated now");
    }
    files.migrate(&mut |step| tracing::info!(node, "migration: {step}"))?;
    Ok(())
}

pub fn repository_dir(bundle: &NodeBundle) -> PathBuf {
    bundle.dir.join(&bundle.manifest.repository.name)
}

fn owner_line(bundle: &NodeBundle) -> String {
    format!("cluster {}, node {}\n", bundle.cluster_id(), bundle.node)
}

/// Writes the owner file and its copy. The node can run without the copy.
fn record_owner(dir: &Path, bundle: &NodeBundle) -> Result<(), FatalError> {
    let owner = owner_line(bundle);
    ensure_file(dir, OWNER_FILE, &owner)?;
    if let Err(error) = ensure_file(dir, OWNER_COPY, &owner) {
        tracing::warn!(%error, "the owner file could not be copied");
    }
    Ok(())
}

/// The version only improves an error message, so a full disk must not end the node here.
fn record_version(dir: &Path) {
    let version = format!("{}\n", upgrade::VERSION);
    if let Err(error) = ensure_file(dir, upgrade::VERSION_FILE, &version) {
        tracing::warn!(%error, "the version could not be recorded");
    }
}

/// Makes sure that a small file has this text. If it already has, nothing is written, so this works on a full disk.
fn ensure_file(dir: &Path, name: &str, text: &str) -> Result<(), FatalError> {
    let path = dir.join(name);
    if has_text(&path, text) {
        return Ok(());
    }
    durable::replace(&path, text, durable::DEFAULT_MODE)
        .map_err(|error| FatalError::with_context(path.display(), error))
}

fn has_text(path: &Path, text: &str) -> bool {
    fs::read_to_string(path).is_ok_and(|found| found == text)
}

/// Checks that the files belong to this cluster and node. With another node's log, this node would vote wrongly.
fn ensure_owner(dir: &Path, owner: &str) -> Result<(), FatalError> {
    let path = dir.join(OWNER_FILE);
    let recorded = fs::read_to_string(&path);
    if recorded.as_ref().is_ok_and(|found| found == owner) {
        return Ok(());
    }

    // If the copy is right, the owner file is only damaged. It is written again when the files are opened.
    if has_text(&dir.join(OWNER_COPY), owner) {
        return Ok(());
    }

    match recorded {
        Ok(found) => {
            let reason = format!(
                "holds the data of {}, this is {}; use the directory that belongs to it",
                found.trim_end(),
                owner.trim_end()
            );
            Err(FatalError::with_context(dir.display(), reason))
        }
        // A new directory has no owner yet.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(FatalError::with_context(path.display(), error)),
    }
}

#[cfg(test)]
#[allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
mod tests {
    use super::*;

    #[test]
    fn refuses_data_of_another_cluster() {
        let dir = std::env::temp_dir().join(format!("namingo-owner-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        ensure_owner(&dir, "cluster a, node 1\n").unwrap();
        ensure_file(&dir, OWNER_FILE, "cluster a, node 1\n").unwrap();
        ensure_owner(&dir, "cluster a, node 1\n").unwrap();
        let refused = ensure_owner(&dir, "cluster b, node 1\n").unwrap_err().to_string();
        assert!(
            refused.contains("holds the data of cluster a, node 1, this is cluster b, node 1;"),
            "{refused}"
        );
        assert_eq!(refused.lines().count(), 1);
        fs::remove_dir_all(&dir).unwrap();
    }
}
