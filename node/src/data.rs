//! A node's files: `DIR/node-N/REPOSITORY/` has the log and the state. It is locked while the node runs.

use crate::{failure::Failure, metrics::NodeMetrics};
use cluster::{Bundle, ClusterFile};
use migrate::Readable;
use raft::Drain;
use registry::tables;
use std::{
    fs::{self, File},
    io,
    path::Path,
    sync::Arc,
};
use storage::{
    DirDisk, Fault, Fingerprinted, Log, LogOptions, LogWriter, OnFault, Options, Rest, Space, Store,
};
use tokio::sync::mpsc;

/// Says which node the files belong to.
const OWNER_FILE: &str = "owner";

/// The open log with its writer, and the open state with its drain.
pub struct Data {
    pub log: Arc<Log>,
    pub store: Arc<Store>,
    writer: LogWriter,
    drain: Drain,
}

/// Memory for the state, in addition to rows that are not on disk yet.
#[derive(Clone, Copy, Debug)]
pub struct Memory {
    /// Fingerprints for DAS.
    pub das_bytes: usize,
    /// Page cache of the state file.
    pub cache_bytes: usize,
}

impl Memory {
    pub fn of(file: &ClusterFile) -> Memory {
        let bytes = |mib: u32| (mib as usize) << 20;
        Memory { das_bytes: bytes(file.das_memory_mib), cache_bytes: bytes(file.state_cache_mib) }
    }
}

impl Data {
    /// Opens or creates the files of the bundle's node. If the drain fails, `faults` receives the reason.
    ///
    /// # Errors
    /// The files are locked by another process, belong to another cluster or node, have another format, are damaged, or
    /// can't be written.
    pub fn open(
        bundle: &Bundle,
        memory: Memory,
        metrics: &NodeMetrics,
        faults: mpsc::UnboundedSender<String>,
    ) -> Result<Data, Failure> {
        let dir = bundle.dir.join(&bundle.founding.repository.name);
        run_migration(bundle.node, check(bundle)?)?;
        let disk = Arc::new(DirDisk::open(&dir)?);
        label(&dir, OWNER_FILE, &owner(bundle))?;
        // It only improves an error message, so a full disk must not end the node here.
        if let Err(error) = label(&dir, migrate::VERSION_FILE, &format!("{}\n", migrate::VERSION)) {
            tracing::warn!(%error, "the version could not be recorded");
        }
        // Log and state are on the same disk, so they share this.
        let space = Space::default();
        let synced = metrics.clone();
        let log_options = LogOptions {
            on_commit: Some(Arc::new(move |took| synced.log_committed(took))),
            space: space.clone(),
            ..LogOptions::default()
        };
        let log = Arc::new(Log::open_with(disk.clone(), log_options)?);
        let thread = |e: std::io::Error| Failure::at("a thread could not be started", e);
        let writer = log.spawn_writer().map_err(thread)?;
        let fault_sender = faults.clone();
        let on_fault: OnFault = Arc::new(move |fault| drop(fault_sender.send(fault.to_string())));
        let fingerprints = Fingerprinted { tables: tables::FINGERPRINTED, bytes_max: memory.das_bytes };
        let rest: Rest = Arc::new(std::thread::sleep);
        let options = Options {
            on_fault: Some(on_fault),
            space,
            fingerprints,
            rest: Some(rest),
            cache_bytes: memory.cache_bytes,
            ..Options::default()
        };
        let store = Arc::new(Store::open(disk, tables::ALL, options)?);
        let drained = metrics.clone();
        let drain = Drain::spawn(
            store.clone(),
            log.clone(),
            Arc::new(move |why| drop(faults.send(why))),
            Arc::new(move |rows, took| drained.drained(rows, took)),
        )
        .map_err(thread)?;
        Ok(Data { log, store, writer, drain })
    }

    /// Whether this node ever belonged to a cluster. Until the first drain, only its log shows it.
    ///
    /// # Errors
    /// The log can't be read.
    pub fn has_begun(&self) -> Result<bool, Fault> {
        let (purged, last) = self.log.bounds().map_err(Fault::Io)?;
        Ok(purged.is_some() || last.is_some())
    }

    /// Writes everything to disk and closes the files.
    ///
    /// # Errors
    /// The disk failed.
    pub fn close(self) -> Result<(), Failure> {
        self.drain.finish()?;
        self.writer.stop().map_err(|e| Failure::at("the log", e))
    }
}

/// Checks that the files belong to the bundle's node, and that this version can read them. Writes nothing.
///
/// # Errors
/// As [`Data::open`].
pub fn check(bundle: &Bundle) -> Result<Readable, Failure> {
    let dir = bundle.dir.join(&bundle.founding.repository.name);
    owned_by(&dir, &owner(bundle))?;
    Ok(migrate::check(&dir, bundle.node)?)
}

/// Migrates the files of a node if they need that, and unlocks them.
///
/// # Errors
/// The disk failed or is full, or the files are damaged.
pub fn run_migration(node: u64, files: Readable) -> Result<(), Failure> {
    if files.needs_migration() {
        tracing::info!(node, "the data is from before feature levels, and is migrated now");
    }
    Ok(files.migrate(&mut |step| tracing::info!(node, "migration: {step}"))?)
}

fn owner(bundle: &Bundle) -> String {
    format!("cluster {}, node {}\n", bundle.cluster_id(), bundle.node)
}

/// Makes sure that a small file has this text.
fn label(dir: &Path, name: &str, text: &str) -> Result<(), Failure> {
    let path = dir.join(name);
    if fs::read_to_string(&path).is_ok_and(|found| found == text) {
        return Ok(());
    }
    write_durably(dir, &path, text).map_err(|e| Failure::at(path.display(), e))
}

/// Checks that the files belong to this cluster and node. With another node's log, this node would vote wrongly.
fn owned_by(dir: &Path, owner: &str) -> Result<(), Failure> {
    let path = dir.join(OWNER_FILE);
    match fs::read_to_string(&path) {
        Ok(found) if found == owner => Ok(()),
        Ok(found) => Err(Failure::at(
            dir.display(),
            format!(
                "holds the data of {}, this is {}; use the directory that belongs to it",
                found.trim_end(),
                owner.trim_end()
            ),
        )),
        Err(e) if e.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(e) => Err(Failure::at(path.display(), e)),
    }
}

/// Writes a file in `dir` atomically, even if the machine stops.
pub fn write_durably(dir: &Path, path: &Path, text: &str) -> io::Result<()> {
    let draft = path.with_extension("new");
    fs::write(&draft, text)?;
    File::open(&draft)?.sync_all()?;
    fs::rename(&draft, path)?;
    File::open(dir)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_stay_with_whom_they_began() {
        let dir = std::env::temp_dir().join(format!("namingo-owner-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        owned_by(&dir, "cluster a, node 1\n").unwrap();
        label(&dir, OWNER_FILE, "cluster a, node 1\n").unwrap();
        owned_by(&dir, "cluster a, node 1\n").unwrap();
        let refused = owned_by(&dir, "cluster b, node 1\n").unwrap_err().to_string();
        assert!(
            refused.contains("holds the data of cluster a, node 1, this is cluster b, node 1;"),
            "{refused}"
        );
        assert_eq!(refused.lines().count(), 1);
        fs::remove_dir_all(&dir).unwrap();
    }
}
