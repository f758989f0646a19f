//! What is wrong with a file, and where.

use std::{fmt, io, path::Path, sync::Arc};

/// A line of a file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FileLocation {
    pub file: Arc<str>,
    pub line: u64,
}

impl fmt::Display for FileLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            0 => f.write_str(&self.file),
            line => write!(f, "{}:{line}", self.file),
        }
    }
}

/// An error that ends the reading or writing of a file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{location}: {message}")]
pub struct SourceError {
    pub location: FileLocation,
    pub message: String,
}

impl SourceError {
    pub fn at(location: &FileLocation, message: impl fmt::Display) -> SourceError {
        SourceError { location: location.clone(), message: message.to_string() }
    }

    pub(crate) fn in_file(path: &Path, message: impl fmt::Display) -> SourceError {
        SourceError {
            location: FileLocation { file: display_name(path), line: 0 },
            message: message.to_string(),
        }
    }

    /// An error of the table reader in a file.
    pub(crate) fn from_table(file: &Arc<str>, error: spreadsheet::Error) -> SourceError {
        let location = FileLocation { file: file.clone(), line: error.line.unwrap_or(0) };
        SourceError { location, message: error.message }
    }

    pub(crate) fn io(path: &Path) -> impl Fn(io::Error) -> SourceError + '_ {
        move |cause| SourceError::in_file(path, cause)
    }
}

pub(crate) fn display_name(path: &Path) -> Arc<str> {
    path.display().to_string().into()
}
