//! Why a directory can't be used, in a sentence for the operator.

use crate::{STATE_FILE, VERSION};
use registry::level;
use std::{fmt, io, path::Path};
use storage::Fault;

#[derive(Debug)]
pub enum Error {
    Fault(Fault),
    /// What is wrong, and what to do.
    Refused(String),
}

impl Error {
    /// A state file that doesn't open at all may as well have a format that came later.
    pub(crate) fn of_state_file(fault: Fault) -> Error {
        let why = match fault {
            Fault::Corrupt { why, .. } => why.to_string(),
            // redb reports a foreign file in this way.
            Fault::Io(error) if error.kind() == io::ErrorKind::InvalidData => error.to_string(),
            other => return other.into(),
        };
        let why = why.strip_prefix(STATE_FILE).map_or(&*why, |rest| rest.trim_start_matches([':', ' ']));
        Error::Refused(format!(
            "{STATE_FILE} has no format of feature level {} or below ({why}): run the version that wrote it. If that \
             was this version, the file is damaged: replace this node, or restore a backup",
            level::readable()
        ))
    }

    /// Adds the directory, and the version that it needs. `written_by` is the version that last opened it.
    pub(crate) fn explain(self, dir: &Path, written_by: Option<&str>) -> Error {
        let newer = written_by.filter(|other| numbers(other) > numbers(VERSION));
        let reads = level::readable();
        let why = match (self, newer) {
            (Error::Fault(fault @ Fault::Io(_)), _) => return fault.into(),
            (Error::Fault(Fault::Newer { level }), newer) => format!(
                "this data has feature level {level}, but Namingo {VERSION} reads only up to level {reads}: run {}",
                newer.map_or_else(
                    || format!("a version that reads level {level}"),
                    |it| format!("Namingo {it} or newer")
                )
            ),
            (_, Some(newer)) => {
                format!(
                    "Namingo {newer} wrote this data, and Namingo {VERSION} can't read it: run Namingo {newer} or newer"
                )
            }
            (Error::Fault(Fault::Format { file, found, .. }), None) => format!(
                "{file} has the format \"{found}\", which is not one of feature level {reads} or below, so Namingo \
                 {VERSION} can't read it: run the version that wrote it"
            ),
            (other, None) => other.to_string(),
        };
        Error::Refused(format!("{}: {why}. Nothing was changed", dir.display()))
    }
}

fn numbers(version: &str) -> Vec<u64> {
    version.split(['.', '-']).map_while(|number| number.parse().ok()).collect()
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Fault(fault) => fault.fmt(f),
            Error::Refused(why) => f.write_str(why),
        }
    }
}

impl std::error::Error for Error {}

impl From<Fault> for Error {
    fn from(fault: Fault) -> Error {
        Error::Fault(fault)
    }
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Error {
        Error::Fault(Fault::Io(error))
    }
}
