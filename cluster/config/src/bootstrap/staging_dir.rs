//! A temporary directory. Files are written and synced here before all of them are moved into place.

use crate::InitError;
use std::{
    fs::{self, File},
    io::ErrorKind,
    os::unix::fs::{MetadataExt, fchown, lchown},
    path::{Path, PathBuf},
};

/// File mode for files that every user may read.
pub(crate) const PUBLIC: u32 = 0o644;
/// File mode for secrets.
pub(crate) const PRIVATE: u32 = 0o600;

/// The staging directory. Dropping it deletes everything that was not committed.
pub(crate) struct StagingDir {
    dir: PathBuf,
    data_dir: PathBuf,
    /// The parents that did not exist before, innermost first.
    created: Vec<PathBuf>,
}

impl StagingDir {
    /// Creates `.init-TAG` inside the data directory, which is created if it is missing.
    pub fn open(data_dir: &Path, tag: &str) -> Result<StagingDir, InitError> {
        let created = data_dir.ancestors().take_while(|dir| !dir.exists()).map(Path::to_owned).collect();
        let dir = data_dir.join(format!(".init-{tag}"));
        // A run that was killed may have left it behind.
        let _ = fs::remove_dir_all(&dir);
        Ok(StagingDir { dir: create_private_dir(&dir)?, data_dir: data_dir.to_owned(), created })
    }

    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// Moves the directories `names` into the data directory, all of them or none.
    pub fn commit(self, names: &[String]) -> Result<Vec<PathBuf>, InitError> {
        // the user of the nodes needs theirs, and must not have the authority
        for name in names.iter().filter(|name| name.starts_with("node-")) {
            chown_like(&self.dir.join(name), &self.data_dir)?;
        }

        let mut committed: Vec<PathBuf> = Vec::new();
        for name in names {
            let path = self.data_dir.join(name);
            let is_free = path.try_exists().is_ok_and(|exists| !exists);
            let staged = self.dir.join(name);
            if let Err(e) = durable::rename(&staged, &path) {
                // If only the sync has failed, this one has moved too.
                if is_free && !staged.exists() {
                    committed.push(path.clone());
                }
                for taken_back in &committed {
                    // Report only the first error. If a directory can't be removed here, the next run reports it.
                    let _ = fs::remove_dir_all(taken_back);
                }
                return Err(InitError::io(&path, e));
            }
            committed.push(path);
        }
        Ok(committed)
    }
}

impl Drop for StagingDir {
    fn drop(&mut self) {
        // A failure is harmless: the directory is hidden and has a unique name.
        let _ = fs::remove_dir_all(&self.dir).and_then(|()| durable::sync_name(&self.dir));
        for parent in &self.created {
            // It stays if something was committed.
            let _ = fs::remove_dir(parent);
        }
    }
}

/// Creates a directory, and its parents, that only the owner can enter.
pub(crate) fn create_private_dir(path: &Path) -> Result<PathBuf, InitError> {
    durable::create_private_dir_all(path).map_err(|e| InitError::io(path, e))?;
    Ok(path.to_owned())
}

pub(crate) fn write_new(path: &Path, bytes: &[u8], mode: u32) -> Result<(), InitError> {
    durable::write_new(path, bytes, mode).map_err(|e| InitError::io(path, e))
}

/// Makes sure that a file has these bytes. The change is atomic and durable.
pub(crate) fn replace_file(path: &Path, bytes: &[u8], mode: u32) -> Result<(), InitError> {
    if crate::bounded_read::read_bytes(path).is_ok_and(|found| found == bytes) {
        return sync_unchanged(path);
    }

    let give_to_owner_of_dir = |file: &File| {
        let owner = fs::metadata(path.parent().unwrap_or(path))?;
        if owner.uid() != 0 && file.metadata()?.uid() == 0 {
            fchown(file, Some(owner.uid()), Some(owner.gid()))?;
        }
        Ok(())
    };
    durable::replace_with(path, bytes, mode, give_to_owner_of_dir).map_err(|e| InitError::io(path, e))
}

/// Gives what root has created to the user who owns `like`, with everything below it. Else a node that runs as that
/// user could not read it.
pub(crate) fn chown_like(path: &Path, like: &Path) -> Result<(), InitError> {
    let owner = fs::metadata(like).map_err(|e| InitError::io(like, e))?;
    if owner.uid() == 0 {
        return Ok(());
    }
    let failed = |e| InitError::io(path, e);
    let metadata = fs::symlink_metadata(path).map_err(failed)?;
    if metadata.uid() == 0 {
        lchown(path, Some(owner.uid()), Some(owner.gid())).map_err(failed)?;
        if metadata.is_file() || metadata.is_dir() {
            sync(path)?;
        }
    }
    if metadata.is_dir() {
        for entry in fs::read_dir(path).map_err(failed)? {
            chown_like(&entry.map_err(failed)?.path(), like)?;
        }
    }
    Ok(())
}

pub(crate) fn sync(path: &Path) -> Result<(), InitError> {
    durable::sync(path).map_err(|e| InitError::io(path, e))
}

/// For a file that has the wanted bytes already. A process that was killed may have written it without a sync.
pub(crate) fn sync_unchanged(path: &Path) -> Result<(), InitError> {
    match durable::sync(path) {
        // A bundle may be mounted read-only. After a write, the same error would mean that the disk has failed.
        Err(error) if error.kind() == ErrorKind::ReadOnlyFilesystem => Ok(()),
        result => result.map_err(|e| InitError::io(path, e)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_commit_takes_back_only_its_own_directories() {
        let data = tempfile::tempdir().unwrap();
        let earlier = create_private_dir(&data.path().join("node-1/keys")).unwrap();
        for staged in [["ca", "node-1"], ["ca", "admin"]] {
            let staging = StagingDir::open(data.path(), "test").unwrap();
            for name in staged {
                create_private_dir(&staging.dir().join(name)).unwrap();
            }

            staging.commit(&["ca".into(), "node-1".into()]).unwrap_err();
            assert!(earlier.exists());
            assert_eq!(fs::read_dir(data.path()).unwrap().count(), 1);
        }
    }
}
