//! A small file system in memory for a node's files, which a test fills completely. It needs the permission to mount
//! one.

use crate::{admin_cli::admin, test_cluster::TestCluster};
use std::{
    fs::{self, File},
    io::{ErrorKind, Write},
    path::PathBuf,
    process::Command,
};

/// Enough for a new registry with a few thousand names.
const MOUNT_OPTIONS: &str = "size=48m";

/// Mounted over the directory with a node's log and state, and contains what was there.
pub struct SmallDisk(PathBuf);

impl SmallDisk {
    /// Moves the files of a stopped node to a small disk. `None` if this user may not mount one.
    ///
    /// # Panics
    /// The files can't be moved.
    pub fn mount(registry: &TestCluster, node: u64) -> Option<SmallDisk> {
        let dir = registry.node_dir(node).join("main");
        let aside = dir.with_extension("aside");
        fs::rename(&dir, &aside).expect("the node's files");
        fs::create_dir(&dir).expect("a directory");
        let mounted =
            Command::new("mount").args(["-t", "tmpfs", "-o", MOUNT_OPTIONS, "tmpfs"]).arg(&dir).output();
        if !mounted.is_ok_and(|m| m.status.success()) {
            println!("SKIPPED: a full disk: this user may not mount a file system");
            return None;
        }
        for file in fs::read_dir(&aside).expect("the node's files") {
            let file = file.expect("a file");
            fs::copy(file.path(), dir.join(file.file_name())).expect("a copy");
        }
        Some(SmallDisk(dir))
    }

    /// Uses up all free space.
    ///
    /// # Panics
    /// A write fails for another reason than that.
    pub fn fill(&self) {
        let mut filler = File::create(self.0.join("filler")).expect("a file");
        for size in [1 << 16, 1 << 12, 1] {
            let block = vec![0_u8; size];
            while match filler.write(&block) {
                Ok(_) => true,
                Err(e) => {
                    assert_eq!(e.kind(), ErrorKind::StorageFull);
                    false
                }
            } {}
        }
    }

    /// Frees that space again.
    ///
    /// # Panics
    /// It was not used up.
    pub fn free_space(&self) {
        fs::remove_file(self.0.join("filler")).expect("what filled the disk");
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        // Lazily, because the node may still have open files.
        drop(Command::new("umount").arg("--lazy").arg(&self.0).status());
    }
}

/// Opens case 1, and writes a file of this size to attach to it. Returns the file's path.
///
/// The log's file grows by 1 MiB at a time, and only then does it meet a full disk. One attachment gets there for much
/// less processor time than thousands of creates.
///
/// # Panics
/// The case or the file can't be created.
pub fn prepare_attachment(registry: &TestCluster, kib: usize) -> String {
    let file = registry.data_dir.with_extension("bin");
    fs::write(&file, vec![1_u8; kib << 10]).expect("a temporary file");
    admin(registry, "case open example.test --category other");
    file.display().to_string()
}
