//! Files whose mode and owner the program decides. A link in their place is never followed, because root also writes
//! into directories of the node's user.

use crate::{FileWriter, directory::sync_file, rename};
use std::{
    ffi::OsString,
    fs::{self, File},
    io::{self, Write},
    path::Path,
};

/// Writes a file whose name must be free. A failure leaves no file.
pub fn write_new(path: &Path, bytes: impl AsRef<[u8]>, mode: u32) -> io::Result<()> {
    let mut writer = FileWriter::create_new(path, mode)?;
    let written = writer.write_all(bytes.as_ref()).and_then(|()| writer.finish());
    written.inspect_err(|_| drop(fs::remove_file(path)))
}

/// Creates or replaces a file atomically. Only one writer at a time may replace the same file.
pub fn replace(path: &Path, bytes: impl AsRef<[u8]>, mode: u32) -> io::Result<()> {
    replace_with(path, bytes, mode, |_| Ok(()))
}

/// Like [`replace`]. `prepare` gets the file before it has its name, to add to it or to set its owner and mode.
pub fn replace_with(
    path: &Path,
    bytes: impl AsRef<[u8]>,
    mode: u32,
    prepare: impl FnOnce(&File) -> io::Result<()>,
) -> io::Result<()> {
    // The name is fixed, so that a secret which a crash has left behind goes with the next write.
    let mut name = OsString::from(".");
    name.push(path.file_name().unwrap_or_default());
    name.push(".draft");
    let draft = path.with_file_name(name);
    let _ = fs::remove_file(&draft);

    let write = || {
        let mut writer = FileWriter::create_new(&draft, mode)?;
        writer.write_all(bytes.as_ref())?;
        prepare(&writer.file)?;
        sync_file(&writer.file)?;
        rename(&draft, path)
    };
    write().inspect_err(|_| drop(fs::remove_file(&draft)))
}
