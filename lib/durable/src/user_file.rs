//! Files that the user names. They keep their mode, owner and links.
//!
//! A file is replaced atomically if a new one can take its place unnoticed. Otherwise it is overwritten: a link, a pipe,
//! a bind mount, another user's file, one with an ACL, or one in a read-only directory.

use crate::{
    DEFAULT_MODE, FileWriter, PRIVATE_MODE,
    directory::{parent, sync_file},
    sync_name,
};
use rustix::fs::{Access, access, getxattr_query};
use std::{
    fs::{self, File, Metadata, Permissions},
    io::{self, ErrorKind, Write},
    os::unix::fs::{FileExt, MetadataExt, PermissionsExt, fchown},
    path::{Path, PathBuf},
};
use tempfile::NamedTempFile;

/// Takes the place of [`fs::write`].
pub fn write(path: impl AsRef<Path>, bytes: impl AsRef<[u8]>) -> io::Result<()> {
    write_with_mode(path.as_ref(), bytes.as_ref(), DEFAULT_MODE)
}

/// Like [`write()`], but only the owner can read the file, even if it existed.
pub fn write_private(path: &Path, bytes: impl AsRef<[u8]>) -> io::Result<()> {
    if path.is_file() {
        fs::set_permissions(path, Permissions::from_mode(PRIVATE_MODE))?;
    }
    write_with_mode(path, bytes.as_ref(), PRIVATE_MODE)
}

fn write_with_mode(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    // A rename would ignore that the user has protected the file.
    if path.is_file() {
        access(path, Access::WRITE_OK)?;
    }
    Draft::with_mode(path, bytes, mode)?.commit()
}

/// A new version of a file. Dropping it leaves the file as it was.
pub struct Draft {
    path: PathBuf,
    bytes: Vec<u8>,
    /// For a file that doesn't exist yet.
    mode: u32,
    /// `None` if the file must be overwritten.
    replacement: Option<NamedTempFile>,
}

impl Draft {
    /// For an existing file. A symbolic link is resolved, so that its target can be replaced atomically.
    pub fn new(path: &Path, bytes: impl AsRef<[u8]>) -> io::Result<Draft> {
        Draft::with_mode(&fs::canonicalize(path)?, bytes.as_ref(), DEFAULT_MODE)
    }

    fn with_mode(path: &Path, bytes: &[u8], mode: u32) -> io::Result<Draft> {
        let replacement = match fs::symlink_metadata(path) {
            Ok(old) if old.is_file() => replacement_for(path, &old)?,
            // `/dev/stdout` is a link too, and its target must stay the file that the shell has opened.
            Ok(_) => None,
            Err(error) if error.kind() == ErrorKind::NotFound => Some(create_beside(path, mode)?),
            Err(error) => return Err(error),
        };

        if let Some(mut file) = replacement.as_ref().map(NamedTempFile::as_file) {
            file.write_all(bytes)?;
            sync_file(file)?;
        }
        Ok(Draft { path: path.to_owned(), bytes: bytes.to_owned(), mode, replacement })
    }

    pub fn commit(self) -> io::Result<()> {
        if let Some(replacement) = self.replacement {
            match replacement.persist(&self.path) {
                Ok(_) => return sync_name(&self.path),
                // The file is a bind mount, as in a container.
                Err(failure) if failure.error.kind() == ErrorKind::ResourceBusy => {}
                Err(failure) => return Err(failure.error),
            }
        }

        if self.path.is_file() {
            return overwrite(&self.path, &self.bytes);
        }
        let mut writer = FileWriter::create(&self.path, self.mode)?;
        writer.write_all(&self.bytes)?;
        writer.finish()
    }
}

/// The file grows first, so that a full disk leaves the old content.
fn overwrite(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let file = File::options().write(true).open(path)?;
    let old_size = file.metadata()?.len();
    let (start, growth) = bytes.split_at(bytes.len().min(usize::try_from(old_size).unwrap_or(usize::MAX)));
    file.write_all_at(growth, old_size).inspect_err(|_| drop(file.set_len(old_size)))?;

    file.write_all_at(start, 0)?;
    file.set_len(bytes.len() as u64)?;
    sync_file(&file)
}

/// An empty file with the owner and mode of `old`. `None` if it is better to overwrite that one.
fn replacement_for(path: &Path, old: &Metadata) -> io::Result<Option<NamedTempFile>> {
    let can_overwrite = access(path, Access::WRITE_OK).is_ok();
    let new = match create_beside(path, PRIVATE_MODE) {
        Err(error) if can_overwrite && is_forbidden(&error) => return Ok(None),
        created => created?,
    };

    let keeps_owner = fchown(new.as_file(), Some(old.uid()), Some(old.gid())).is_ok();
    let keeps_mode = new.as_file().set_permissions(old.permissions()).is_ok();
    let is_alike = keeps_owner && keeps_mode && old.nlink() == 1 && !has_acl(path) && !has_acl(new.path());
    if can_overwrite && !is_alike {
        return Ok(None);
    }
    Ok(Some(new))
}

/// The name is random, because other users may share the directory.
fn create_beside(path: &Path, mode: u32) -> io::Result<NamedTempFile> {
    let create = |draft: &Path| -> io::Result<File> { Ok(FileWriter::create_new(draft, mode)?.file) };
    tempfile::Builder::new().prefix(".namingo-draft-").make_in(parent(path), create)
}

fn is_forbidden(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem)
}

fn has_acl(path: &Path) -> bool {
    getxattr_query(path, "system.posix_acl_access").is_ok()
}
