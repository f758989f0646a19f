//! Failures inside storage. After a `StorageError` the node must stop before it publishes or acknowledges anything else. A
//! refused request is never a `StorageError`.

use std::{fmt, io, path::PathBuf};

/// A failure of the disk, of stored data, or of the code itself.
#[derive(Debug)]
pub enum StorageError {
    /// The operating system reported an error. The text says what was attempted.
    Io(io::Error),
    /// Stored bytes are invalid. `table` is empty if no table is involved.
    Corrupt { table: &'static str, key: Vec<u8>, reason: String },
    /// Code inside storage panicked, with this message.
    Panicked(String),
    /// Another process uses the data directory.
    Locked { directory: PathBuf },
    /// The file was written by a version with another format.
    Format { file: String, found: String, expected: String },
    /// A newer release wrote the data, at a feature level that this one does not know.
    Newer { level: u8 },
    /// The caller broke a rule of this crate, for example used an unlisted table.
    Misuse(String),
}

impl StorageError {
    /// Invalid bytes outside any table.
    pub fn corrupt(reason: impl Into<String>) -> StorageError {
        StorageError::Corrupt { table: "", key: Vec::new(), reason: reason.into() }
    }

    /// An I/O error with a description of the attempted action. Keeps the error's kind.
    pub(crate) fn io(action: &str, e: &io::Error) -> StorageError {
        StorageError::Io(io::Error::new(e.kind(), format!("{action}: {e}")))
    }

    /// Adds table and key to a `Corrupt` error that has none yet.
    pub(crate) fn with_row(self, table: &'static str, key: &[u8]) -> StorageError {
        match self {
            StorageError::Corrupt { table: "", reason, .. } => {
                StorageError::Corrupt { table, key: key.to_vec(), reason }
            }
            other => other,
        }
    }

    /// Converts the payload of a caught panic.
    pub fn panicked(payload: &(dyn std::any::Any + Send)) -> StorageError {
        let text = payload
            .downcast_ref::<&str>()
            .map(ToString::to_string)
            .or_else(|| payload.downcast_ref::<String>().cloned());
        StorageError::Panicked(text.unwrap_or_else(|| "a panic without a message".to_owned()))
    }
}

impl fmt::Display for StorageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StorageError::Io(e) => write!(f, "disk: {e}"),
            StorageError::Corrupt { table: "", reason, .. } => write!(f, "corrupt data: {reason}"),
            StorageError::Corrupt { table, key, reason } => {
                write!(f, "corrupt data in table {table}, key {}: {reason}", Hex(key))
            }
            StorageError::Panicked(text) => write!(f, "storage panicked: {text}"),
            StorageError::Locked { directory } => write!(
                f,
                "directory {} is locked by another process: stop that process or choose another directory",
                directory.display()
            ),
            StorageError::Format { file, found, expected } => write!(
                f,
                "{file} has the format \"{found}\", this version reads \"{expected}\": use the version that \
                 wrote it, or start with an empty directory"
            ),
            StorageError::Newer { level } => write!(
                f,
                "this data has feature level {level}, but this version of Namingo reads only up to level {}: run the \
                 newer version again",
                crate::codec::readable()
            ),
            StorageError::Misuse(text) => write!(f, "storage misused: {text}"),
        }
    }
}

impl std::error::Error for StorageError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            StorageError::Io(e) => Some(e),
            _ => None,
        }
    }
}

impl From<redb::StorageError> for StorageError {
    fn from(e: redb::StorageError) -> StorageError {
        match e {
            redb::StorageError::Io(e) => StorageError::Io(e),
            redb::StorageError::PreviousIo => StorageError::Io(io::Error::other(
                "the file is closed after an earlier I/O error: restart the node",
            )),
            other => StorageError::corrupt(other.to_string()),
        }
    }
}

/// Converts redb's other error types, which wrap or resemble a `StorageError`.
macro_rules! from_redb {
    ($($t:ident),*) => { $(
        impl From<redb::$t> for StorageError {
            fn from(e: redb::$t) -> StorageError {
                match e {
                    redb::$t::Storage(e) => e.into(),
                    other => StorageError::corrupt(other.to_string()),
                }
            }
        }
    )* };
}
from_redb!(TableError, TransactionError, CommitError, DatabaseError);

impl From<redb::SetDurabilityError> for StorageError {
    fn from(e: redb::SetDurabilityError) -> StorageError {
        StorageError::corrupt(e.to_string())
    }
}

/// Prints at most 64 bytes of a key in hexadecimal: enough to find the row.
struct Hex<'a>(&'a [u8]);

impl fmt::Display for Hex<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for b in self.0.iter().take(64) {
            write!(f, "{b:02x}")?;
        }
        if self.0.len() > 64 { f.write_str("…") } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn table_and_key_are_added_once() {
        let f = StorageError::corrupt("short").with_row("domain", b"\x01\xff").with_row("host", b"");
        assert_eq!(f.to_string(), "corrupt data in table domain, key 01ff: short");
    }

    #[test]
    fn io_error_keeps_kind_and_action() {
        let f = StorageError::io("rename state.new", &io::Error::from(io::ErrorKind::StorageFull));
        let StorageError::Io(e) = &f else { panic!("not an I/O fault") };
        assert_eq!(e.kind(), io::ErrorKind::StorageFull);
        assert!(f.to_string().contains("rename state.new"));
    }
}
