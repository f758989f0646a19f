//! Makes names durable. A new or changed name is on disk only once its directory is synced.

use std::{
    fs::{self, DirBuilder, File},
    io::{self, ErrorKind},
    os::unix::fs::DirBuilderExt,
    path::Path,
};

/// Creates a directory and its parents, if they are missing.
pub fn create_dir_all(path: impl AsRef<Path>) -> io::Result<()> {
    create_with_mode(path.as_ref(), 0o777)
}

/// Like [`create_dir_all`], but only the owner can enter the new directories.
pub fn create_private_dir_all(path: impl AsRef<Path>) -> io::Result<()> {
    create_with_mode(path.as_ref(), 0o700)
}

fn create_with_mode(path: &Path, mode: u32) -> io::Result<()> {
    let missing: Vec<&Path> =
        path.ancestors().take_while(|dir| !dir.as_os_str().is_empty() && !dir.exists()).collect();
    DirBuilder::new().recursive(true).mode(mode).create(path)?;

    for dir in &missing {
        sync_dir(dir)?;
    }
    missing.last().copied().map_or(Ok(()), sync_name)
}

/// Moves a file or directory whose content is synced already.
pub fn rename(from: impl AsRef<Path>, to: impl AsRef<Path>) -> io::Result<()> {
    let from = from.as_ref();
    let to = to.as_ref();
    fs::rename(from, to)?;

    sync_name(to)?;
    if parent(from) != parent(to) {
        sync_name(from)?;
    }
    Ok(())
}

/// Syncs a file or directory with its mode, owner and name, after something else has changed it.
pub fn sync(path: &Path) -> io::Result<()> {
    sync_file(&File::open(path)?)?;
    sync_name(path)
}

/// Syncs the files in `dir` whose names begin with `prefix`, after a library has written them.
pub fn sync_files(dir: &Path, prefix: &str) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_name().to_string_lossy().starts_with(prefix) && entry.file_type()?.is_file() {
            sync_file(&File::open(entry.path())?)?;
        }
    }
    sync_dir(dir)
}

/// Makes it durable that `path` was created or removed.
pub fn sync_name(path: &Path) -> io::Result<()> {
    sync_dir(parent(path))
}

fn sync_dir(dir: &Path) -> io::Result<()> {
    match File::open(dir) {
        Ok(dir) => sync_file(&dir),
        // An upload folder may be written but not read, and then can't be synced.
        Err(error) if error.kind() == ErrorKind::PermissionDenied => Ok(()),
        Err(error) => Err(error),
    }
}

pub(crate) fn sync_file(file: &File) -> io::Result<()> {
    match file.sync_all() {
        // Pipes, terminals and the directories of some network file systems have no sync.
        Err(error) if matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unsupported) => Ok(()),
        result => result,
    }
}

pub(crate) fn parent(path: &Path) -> &Path {
    path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."))
}
