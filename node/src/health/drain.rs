//! Whether this node is drained. That is a file in its directory, so it needs no leader, and survives a restart.

use config::paths::DRAIN_MARKER;
use std::{
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    sync::atomic::{AtomicBool, Ordering},
};

#[derive(Debug, Default)]
pub struct Drain {
    node_dir: PathBuf,
    is_on: AtomicBool,
}

impl Drain {
    pub fn load(node_dir: &Path) -> Drain {
        Drain { node_dir: node_dir.to_owned(), is_on: node_dir.join(DRAIN_MARKER).exists().into() }
    }

    pub fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Acquire)
    }

    /// Blocks for the disk.
    pub fn set(&self, is_on: bool) -> io::Result<()> {
        let marker = self.node_dir.join(DRAIN_MARKER);
        if is_on {
            // An empty file fits on a full disk.
            File::create(marker)?;
        } else if marker.try_exists()? {
            fs::remove_file(marker)?;
        }
        self.is_on.store(is_on, Ordering::Release);
        File::open(&self.node_dir)?.sync_all()
    }
}
