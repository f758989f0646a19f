//! Reads the state file of a stopped node: rows and bytes of each table.

use registry::engine::tables;
use serde::Serialize;
use std::{error::Error, fs, os::unix::fs::MetadataExt, path::Path, sync::Arc};
use storage::{DirDisk, Store, StoreOptions, TableSize};

/// The journal grows with commands, not with names.
const JOURNAL: &str = "journal";
const DOMAIN: &str = "domain";

/// Disk usage in bytes.
#[derive(Debug, Serialize)]
pub struct DiskUsage {
    /// The number of domains in the state file.
    pub domains: u64,
    /// Per domain: all tables except the journal, including free space in their pages.
    pub bytes_per_domain: f64,
    /// Per domain: its share of the journal.
    pub journal_bytes_per_domain: f64,
    /// The space that the files take in the file system. Includes free pages of the state file.
    pub state_file: u64,
    pub log_file: u64,
    pub tables: Vec<TableSize>,
}

impl DiskUsage {
    /// Reads the files in `dir`. The node must have stopped.
    ///
    /// # Errors
    /// A file is missing or locked.
    pub fn measure(dir: &Path) -> Result<DiskUsage, Box<dyn Error>> {
        let state = dir.join("state.redb");
        let state_file = blocks(&state)?;
        let log_file = log_blocks(dir)?;
        let store = Store::open(Arc::new(DirDisk::open(dir)?), tables::ALL, StoreOptions::default())?;
        let mut tables = store.table_sizes()?;
        tables.sort_by_key(|table| std::cmp::Reverse(table.bytes));
        Ok(DiskUsage::new(tables, state_file, log_file))
    }

    fn new(tables: Vec<TableSize>, state_file: u64, log_file: u64) -> DiskUsage {
        let domains = tables.iter().find(|table| table.name == DOMAIN).map_or(0, |table| table.rows);
        let sum = |journal: bool| -> u64 {
            tables.iter().filter(|table| (table.name == JOURNAL) == journal).map(|table| table.bytes).sum()
        };
        let each = |bytes: u64| bytes as f64 / domains.max(1) as f64;
        DiskUsage {
            domains,
            bytes_per_domain: each(sum(false)),
            journal_bytes_per_domain: each(sum(true)),
            state_file,
            log_file,
            tables,
        }
    }
}

/// The disk space that a file takes.
fn blocks(path: &Path) -> Result<u64, Box<dyn Error>> {
    let metadata = fs::metadata(path).map_err(|e| format!("{}: {e}", path.display()))?;
    Ok(metadata.blocks() * 512)
}

/// The disk space that the log takes.
fn log_blocks(dir: &Path) -> Result<u64, Box<dyn Error>> {
    let mut sum = 0;
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_name().to_string_lossy().starts_with("log-") {
            sum += blocks(&entry.path())?;
        }
    }
    Ok(sum)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_journal_is_counted_separately() {
        let table = |name, rows, bytes| TableSize { name, rows, bytes };
        let tables = vec![table("domain", 10, 1000), table("due", 10, 500), table("journal", 30, 3000)];
        let disk = DiskUsage::new(tables, 8000, 0);
        assert_eq!((disk.domains, disk.bytes_per_domain, disk.journal_bytes_per_domain), (10, 150.0, 300.0));
        assert_eq!(DiskUsage::new(Vec::new(), 0, 0).bytes_per_domain, 0.0);
    }

    #[test]
    fn a_state_file_is_read() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(DirDisk::open(dir.path()).unwrap());
        let store = Store::open(disk, tables::ALL, StoreOptions::default()).unwrap();
        let mut batch = store.begin();
        batch.insert(&tables::FORMER_NAME, &1, &"a name".to_owned()).unwrap();
        batch.commit(1, Arc::default());
        store.freeze();
        store.flush(Some(1)).unwrap();
        drop(store);
        fs::write(dir.path().join("log-000"), b"a log").unwrap();
        let disk = DiskUsage::measure(dir.path()).unwrap();
        assert_eq!((disk.tables[0].name, disk.tables[0].rows), ("former_name", 1));
        assert!(disk.tables[0].bytes >= 16 && disk.state_file >= disk.tables[0].bytes);
    }
}
