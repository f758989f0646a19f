//! Reads configuration files, certificates and keys, with a size limit.

use std::{
    fs::File,
    io::{self, Read},
    path::Path,
};

/// The maximum size of such a file, in bytes.
const SMALL_FILE_MAX: u64 = 1 << 20;

pub(crate) fn read_bytes(path: &Path) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    // a buffer that grows would leave copies of a key behind
    let length = file.metadata()?.len().min(SMALL_FILE_MAX);
    let mut bytes = Vec::with_capacity(usize::try_from(length).unwrap_or_default() + 1);
    if file.take(SMALL_FILE_MAX + 1).read_to_end(&mut bytes)? as u64 > SMALL_FILE_MAX {
        return Err(io::Error::other("longer than 1 MiB"));
    }
    Ok(bytes)
}

/// # Errors
/// The file can't be read, is too long, or is not UTF-8.
pub fn read_text(path: &Path) -> io::Result<String> {
    String::from_utf8(read_bytes(path)?).map_err(|_| io::Error::new(io::ErrorKind::InvalidData, "not UTF-8"))
}
