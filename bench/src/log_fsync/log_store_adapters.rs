//! A common interface for the log stores to compare.

use redb::{Database, TableDefinition};
use std::{
    error::Error,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};
use storage::{DirDisk, Log};

/// The product's write-ahead log, and redb with one-phase and two-phase commits.
pub const KINDS: [&str; 3] = ["write-ahead log", "redb", "redb, quick repair"];

/// A log that is durable when `put` returns.
pub trait LogStore: Send {
    fn put(&mut self, entries: &[Arc<[u8]>]) -> Result<(), Box<dyn Error>>;

    /// Leaves the files as a killed process would, and opens them again. Returns how long that took.
    fn killed_and_reopened(self: Box<Self>) -> Result<Duration, Box<dyn Error>>;
}

/// Opens one of [`KINDS`] in a new directory.
pub fn open(kind: &str, path: &Path) -> Result<Box<dyn LogStore>, Box<dyn Error>> {
    Ok(match kind {
        "write-ahead log" => Box::new(Product::open(path)?),
        "redb" => Box::new(Redb::open(path, false)?),
        "redb, quick repair" => Box::new(Redb::open(path, true)?),
        other => return Err(format!("no log store is called \"{other}\"").into()),
    })
}

/// Copies the files without closing them first, as a kill would leave them. Syncs the copies; otherwise the first fsync
/// after reopening would have to.
fn leave_copies(from: &Path) -> std::io::Result<PathBuf> {
    let to = from.with_extension("killed");
    std::fs::create_dir(&to)?;
    for file in std::fs::read_dir(from)? {
        let file = file?;
        std::fs::copy(file.path(), to.join(file.file_name()))?;
        std::fs::File::open(to.join(file.file_name()))?.sync_all()?;
    }
    Ok(to)
}

/// The product's log. It writes on the caller's thread, so that no switch between threads is measured.
struct Product {
    disk: Arc<DirDisk>,
    log: Log,
    next: u64,
}

impl Product {
    fn open(path: &Path) -> Result<Product, Box<dyn Error>> {
        let disk = Arc::new(DirDisk::open(path)?);
        Ok(Product { log: Log::open(disk.clone())?, disk, next: 0 })
    }
}

impl LogStore for Product {
    fn put(&mut self, entries: &[Arc<[u8]>]) -> Result<(), Box<dyn Error>> {
        let first = self.next;
        self.next += entries.len() as u64;
        let (sender, result) = std::sync::mpsc::channel();
        let done = Box::new(move |r| sender.send(r).unwrap_or_default());
        self.log.append((first..).zip(entries.iter().cloned()).collect(), done);
        while self.log.write_step() {}
        Ok(result.recv()??)
    }

    fn killed_and_reopened(self: Box<Self>) -> Result<Duration, Box<dyn Error>> {
        let left = leave_copies(self.disk.path())?;
        drop(self);
        let start = Instant::now();
        Log::open(Arc::new(DirDisk::open(&left)?))?.bounds()?;
        Ok(start.elapsed())
    }
}

/// The product's former log: a redb table of entries.
struct Redb {
    directory: PathBuf,
    database: Database,
    quick_repair: bool,
    next: u64,
}

const FILE: &str = "log.redb";
const ENTRIES: TableDefinition<'static, u64, &'static [u8]> = TableDefinition::new("entries");

impl Redb {
    fn open(path: &Path, quick_repair: bool) -> Result<Redb, Box<dyn Error>> {
        std::fs::create_dir(path)?;
        let database = Database::create(path.join(FILE))?;
        Ok(Redb { directory: path.to_owned(), database, quick_repair, next: 0 })
    }
}

impl LogStore for Redb {
    fn put(&mut self, entries: &[Arc<[u8]>]) -> Result<(), Box<dyn Error>> {
        let mut commit = self.database.begin_write()?;
        commit.set_quick_repair(self.quick_repair);
        {
            let mut table = commit.open_table(ENTRIES)?;
            for entry in entries {
                table.insert(self.next, &**entry)?;
                self.next += 1;
            }
        }
        Ok(commit.commit()?)
    }

    fn killed_and_reopened(self: Box<Self>) -> Result<Duration, Box<dyn Error>> {
        let left = leave_copies(&self.directory)?;
        drop(self);
        let start = Instant::now();
        Database::open(left.join(FILE))?;
        Ok(start.elapsed())
    }
}
