//! Whether this process is drained. That is a file in its node's directory, so it needs no leader, and survives a
//! restart. The partitions of an edge share their ports and their route, and so one drain.

use config::paths::DRAIN_MARKER;
use std::{
    fs, io,
    path::PathBuf,
    sync::atomic::{AtomicBool, Ordering},
};

#[derive(Debug, Default)]
pub struct Drain {
    node_dirs: Vec<PathBuf>,
    is_on: AtomicBool,
}

impl Drain {
    pub fn load(node_dirs: Vec<PathBuf>) -> Drain {
        let is_on = node_dirs.iter().any(|dir| dir.join(DRAIN_MARKER).exists());
        Drain { node_dirs, is_on: is_on.into() }
    }

    pub fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Acquire)
    }

    /// Blocks for the disk.
    pub fn set(&self, is_on: bool) -> io::Result<()> {
        // A partition that has lost its directory must not prevent this.
        for dir in self.node_dirs.iter().filter(|dir| dir.exists()) {
            let marker = dir.join(DRAIN_MARKER);
            if is_on {
                // An empty file fits on a full disk.
                durable::write(marker, "")?;
            } else if marker.try_exists()? {
                fs::remove_file(&marker)?;
                durable::sync_name(&marker)?;
            }
        }
        self.is_on.store(is_on, Ordering::Release);
        Ok(())
    }
}
