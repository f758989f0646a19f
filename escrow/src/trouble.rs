//! What is wrong with a file, and where.

use std::{fmt, io, path::Path, sync::Arc};

/// A line of a file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub file: Arc<str>,
    pub line: u64,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            0 => f.write_str(&self.file),
            line => write!(f, "{}:{line}", self.file),
        }
    }
}

/// A fault that ends the reading or writing of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trouble {
    pub place: Option<Place>,
    pub what: String,
}

impl Trouble {
    pub fn at(place: &Place, what: impl Into<String>) -> Trouble {
        Trouble { place: Some(place.clone()), what: what.into() }
    }

    pub(crate) fn of_file(path: &Path, what: impl Into<String>) -> Trouble {
        Trouble { place: Some(Place { file: name(path), line: 0 }), what: what.into() }
    }

    /// An error of the table reader in a file.
    pub(crate) fn of_table(file: &Arc<str>, error: table::Error) -> Trouble {
        let place = Place { file: file.clone(), line: error.line.unwrap_or(0) };
        Trouble { place: Some(place), what: error.message }
    }

    pub(crate) fn io(path: &Path) -> impl Fn(io::Error) -> Trouble + '_ {
        move |cause| Trouble::of_file(path, cause.to_string())
    }
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.place {
            Some(place) => write!(f, "{place}: {}", self.what),
            None => f.write_str(&self.what),
        }
    }
}

impl std::error::Error for Trouble {}

pub(crate) fn name(path: &Path) -> Arc<str> {
    path.display().to_string().into()
}
