//! A node's files: `DIR/node-N/REPOSITORY/` has the log and the state. It is locked while the node runs.

use crate::{
    fatal_error::{DamageCause, FatalError},
    metrics::NodeMetrics,
};
use config::{MemoryBudget, NodeBundle};
use raft::Flusher;
use registry::engine::tables;
use std::{
    fs::{self, File},
    io,
    path::Path,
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

/// The open log with its writer, and the open state with its flusher.
pub struct NodeData {
    pub log: Arc<Log>,
    pub store: Arc<Store>,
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
        errors: mpsc::UnboundedSender<String>,
    ) -> Result<NodeData, FatalError> {
        let dir = bundle.dir.join(&bundle.manifest.repository.name);
        let began = Instant::now();
        run_migration(bundle.node, check(bundle)?)?;

        let disk = Arc::new(DirDisk::open(&dir)?);
        ensure_file(&dir, OWNER_FILE, &owner_line(bundle))?;
        if let Err(error) = ensure_file(&dir, OWNER_COPY, &owner_line(bundle)) {
            tracing::warn!(%error, "the owner file could not be copied");
        }
        // It only improves an error message, so a full disk must not end the node here.
        if let Err(error) = ensure_file(&dir, upgrade::VERSION_FILE, &format!("{}\n", upgrade::VERSION)) {
            tracing::warn!(%error, "the version could not be recorded");
        }

        // Log and state are on the same disk, so they share this.
        let space = DiskSpace::default();
        let synced = metrics.clone();
        let log_options = LogOptions {
            on_commit: Some(Arc::new(move |took| synced.observe_fsync(took))),
            space: space.clone(),
            records_end: true,
            tail_bytes: memory.log as usize,
            backlog_bytes: memory.log as usize,
            ..LogOptions::default()
        };
        let log = Arc::new(Log::open_with(disk.clone(), log_options)?);
        let spawn_error = |e: std::io::Error| FatalError::with_context("a thread could not be started", e);
        let writer = log.spawn_writer().map_err(spawn_error)?;

        let error_sender = errors.clone();
        let on_fault: ErrorCallback = Arc::new(move |fault| drop(error_sender.send(fault.to_string())));
        let fingerprints = FingerprintOptions {
            tables: tables::FINGERPRINTED,
            optional_tables: tables::FINGERPRINTED_IF_ROOM,
            bytes_max: memory.fingerprints as usize,
        };
        let sleep: SleepFn = Arc::new(std::thread::sleep);
        let options = StoreOptions {
            on_error: Some(on_fault),
            space,
            fingerprints,
            sleep: Some(sleep),
            ..store_options(memory)
        };
        let store =
            Arc::new(Store::open(disk, tables::ALL, options).map_err(|error| match error.is_damage() {
                true => FatalError::damaged(DamageCause::Disk, error),
                false => error.into(),
            })?);

        let flush_metrics = metrics.clone();
        let flusher = Flusher::spawn(
            store.clone(),
            log.clone(),
            Arc::new(move |reason| drop(errors.send(reason))),
            Arc::new(move |rows, took| flush_metrics.observe_flush(rows, took)),
        )
        .map_err(spawn_error)?;

        tracing::info!(took_ms = began.elapsed().as_millis(), "start: opened the log and the state file");
        Ok(NodeData { log, store, writer, flusher })
    }

    /// Whether this node ever belonged to a cluster. Until the first flush, only its log shows it.
    pub fn is_initialized(&self) -> Result<bool, StorageError> {
        let (purged, last) = self.log.bounds().map_err(StorageError::Io)?;
        Ok(purged.is_some() || last.is_some())
    }

    /// Returns the damage to the state file if there is any, because `error` may be only one of its effects.
    pub fn root_cause(&self, error: FatalError, cause: DamageCause) -> FatalError {
        self.store.damage().map_or(error, |damage| FatalError::damaged(cause, damage))
    }

    /// Writes everything to disk and closes the files.
    pub fn close(self) -> Result<(), FatalError> {
        self.flusher.finish()?;
        self.writer.stop().map_err(|e| FatalError::with_context("the log", e))
    }
}

/// Checks that the files belong to the bundle's node, and that this version can read them. Writes nothing.
///
/// # Errors
/// As [`NodeData::open`].
pub fn check(bundle: &NodeBundle) -> Result<CheckedDataDir, FatalError> {
    let dir = bundle.dir.join(&bundle.manifest.repository.name);
    ensure_owner(&dir, &owner_line(bundle))?;
    Ok(upgrade::check(&dir, bundle.node)?)
}

/// Migrates the files of a node if they need that, and unlocks them.
///
/// # Errors
/// The disk failed or is full, or the files are damaged.
pub fn run_migration(node: u64, files: CheckedDataDir) -> Result<(), FatalError> {
    if files.needs_migration() {
        tracing::info!(node, "the data is from before feature levels, and is migrated now");
    }
    Ok(files.migrate(&mut |step| tracing::info!(node, "migration: {step}"))?)
}

fn owner_line(bundle: &NodeBundle) -> String {
    format!("cluster {}, node {}\n", bundle.cluster_id(), bundle.node)
}

/// Makes sure that a small file has this text.
fn ensure_file(dir: &Path, name: &str, text: &str) -> Result<(), FatalError> {
    let path = dir.join(name);
    if fs::read_to_string(&path).is_ok_and(|found| found == text) {
        return Ok(());
    }
    write_durably(dir, &path, text).map_err(|e| FatalError::with_context(path.display(), e))
}

/// Checks that the files belong to this cluster and node. With another node's log, this node would vote wrongly.
fn ensure_owner(dir: &Path, owner: &str) -> Result<(), FatalError> {
    let path = dir.join(OWNER_FILE);
    match fs::read_to_string(&path) {
        Ok(found) if found == owner => Ok(()),
        _ if fs::read_to_string(dir.join(OWNER_COPY)).is_ok_and(|copy| copy == owner) => Ok(()),
        Ok(found) => Err(FatalError::with_context(
            dir.display(),
            format!(
                "holds the data of {}, this is {}; use the directory that belongs to it",
                found.trim_end(),
                owner.trim_end()
            ),
        )),
        Err(e) if e.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(e) => Err(FatalError::with_context(path.display(), e)),
    }
}

/// Writes a file in `dir` atomically, even if the machine stops.
pub fn write_durably(dir: &Path, path: &Path, text: &str) -> io::Result<()> {
    let temporary = path.with_extension("new");
    fs::write(&temporary, text)?;
    File::open(&temporary)?.sync_all()?;
    fs::rename(&temporary, path)?;
    File::open(dir)?.sync_all()
}

#[cfg(test)]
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
