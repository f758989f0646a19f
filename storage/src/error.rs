//! Failures inside storage. After a `StorageError` the node must stop before it publishes or acknowledges anything
//! else, unless it is a [defect](StorageError::is_defect). A refused request is never a `StorageError`.

use crate::{Key, TableMeta, table_definition::encode_key};
use std::{io, path::PathBuf};

/// A failure of the disk, of stored data, or of the code itself.
#[derive(Debug, thiserror::Error)]
pub enum StorageError {
    /// The operating system reported an error. The text says what was attempted.
    #[error("disk: {0}")]
    Io(#[source] io::Error),
    /// Stored bytes are invalid. `table` is empty if no table is involved.
    #[error("corrupt data{}: {reason}", describe_row(table, key))]
    Corrupt { table: &'static str, key: Vec<u8>, reason: String },
    /// Rows that were read and verified contradict each other. Every node has the same rows, so this is a defect of the
    /// rules that wrote them. Table and key are those of the row that is missing or wrong.
    #[error("inconsistent data{}: {reason}", describe_row(table, key))]
    Inconsistent { table: &'static str, key: Vec<u8>, reason: String },
    /// Sound pages hold rows that don't add up to the digest. Only other nodes, or a rebuild, can tell whether this node
    /// is at fault.
    #[error("rows hash to {rows:032x}, the header says {header:032x}")]
    DigestMismatch { rows: u128, header: u128 },
    /// The state file is not what this node wrote. Unlike `Corrupt`, a peer's copy of the state cures it.
    #[error("{} is damaged: {reason}", crate::STATE_FILE)]
    Damaged { reason: String },
    /// Code inside storage panicked, with this message.
    #[error("storage panicked: {0}")]
    Panicked(String),
    /// Another process uses the data directory.
    #[error(
        "directory {directory} is locked by another process: stop that process or choose another directory"
    )]
    Locked { directory: PathBuf },
    /// The file was written by a version with another format.
    #[error(
        "{file} has the format \"{found}\", this version reads \"{expected}\": use the version that wrote it, or \
         start with an empty directory"
    )]
    Format { file: String, found: String, expected: String },
    /// A newer release wrote the data, at a feature level that this one does not know.
    #[error(
        "this data has feature level {level}, but this version of Namingo reads only up to level {}: run the newer \
         version again",
        crate::codec::readable()
    )]
    Newer { level: u8 },
    /// The caller broke a rule of this crate, for example used an unlisted table.
    #[error("storage misused: {0}")]
    Misuse(String),
}

impl StorageError {
    /// Invalid bytes outside any table.
    pub fn corrupt(reason: impl Into<String>) -> StorageError {
        StorageError::Corrupt { table: "", key: Vec::new(), reason: reason.into() }
    }

    /// The row of `table` with this key is missing, or is not what another row says. `reason` has no personal data.
    pub fn inconsistent(table: TableMeta, key: &impl Key, reason: impl Into<String>) -> StorageError {
        StorageError::Inconsistent { table: table.name, key: encode_key(key), reason: reason.into() }
    }

    /// Whether every node meets this error alike. It then fails only the work that met it.
    pub fn is_defect(&self) -> bool {
        matches!(self, StorageError::Inconsistent { .. })
    }

    pub(crate) fn damaged(reason: impl Into<String>) -> StorageError {
        StorageError::Damaged { reason: reason.into() }
    }

    /// Whether the state file is proved to be damaged.
    pub fn is_damage(&self) -> bool {
        matches!(self, StorageError::Damaged { .. })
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

impl From<redb::StorageError> for StorageError {
    fn from(e: redb::StorageError) -> StorageError {
        match e {
            redb::StorageError::Io(e) => StorageError::Io(e),
            redb::StorageError::Backend(e) => StorageError::Io(io::Error::other(e)),
            redb::StorageError::Unsupported => StorageError::Io(io::ErrorKind::Unsupported.into()),
            redb::StorageError::Corrupted(reason) => StorageError::damaged(reason),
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
from_redb!(TableError, TransactionError, CommitError, DatabaseError, CursorError);

impl From<redb::SetDurabilityError> for StorageError {
    fn from(e: redb::SetDurabilityError) -> StorageError {
        StorageError::corrupt(e.to_string())
    }
}

/// Names the table, and at most 64 bytes of the key in hexadecimal: enough to find the row.
fn describe_row(table: &str, key: &[u8]) -> String {
    if table.is_empty() {
        return String::new();
    }
    let hex = data_encoding::HEXLOWER.encode(&key[..key.len().min(64)]);
    format!(" in table {table}, key {hex}{}", if key.len() > 64 { "…" } else { "" })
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
    fn a_failure_of_the_backend_is_no_corrupt_data() {
        use redb::BackendError;
        let kind = |e: BackendError| match StorageError::from(redb::StorageError::from(e)) {
            StorageError::Io(e) => e.kind(),
            other => panic!("{other}"),
        };
        assert_eq!(kind(io::Error::from(io::ErrorKind::StorageFull).into()), io::ErrorKind::StorageFull);
        assert_eq!(kind(BackendError::Other("lost".into())), io::ErrorKind::Other);
        assert_eq!(kind(BackendError::Unsupported), io::ErrorKind::Unsupported);
    }

    #[test]
    fn io_error_keeps_kind_and_action() {
        let f = StorageError::io("rename state.new", &io::Error::from(io::ErrorKind::StorageFull));
        let StorageError::Io(e) = &f else { panic!("not an I/O fault") };
        assert_eq!(e.kind(), io::ErrorKind::StorageFull);
        assert!(f.to_string().contains("rename state.new"));
    }
}
