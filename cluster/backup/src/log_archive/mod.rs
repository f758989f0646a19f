//! The archived log: files of consecutive entries. Each file is written once. Its name includes the node, so two
//! leaders never write the same one. Files of two leaders may overlap; then their entries are equal, because only
//! committed entries are archived.

mod check;
mod file_format;
mod reader;
mod writer;

pub use check::ArchiveCheck;
pub(crate) use reader::ArchiveReader;
pub use writer::LogArchiver;

use crate::{BackupError, BackupLocation};
use registry::Timestamp;

/// The name of the log's folder in a cluster's folder.
const LOG: &str = "log";
/// How many files of one leader can begin inside a single file of another.
const OVERLAP: usize = 8;

/// The name of a file: its first entry, and the node that wrote it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LogFileName {
    pub(crate) first: u64,
    pub(crate) node: u64,
}

impl LogFileName {
    pub(crate) fn file(self) -> String {
        format!("{LOG}/{:012}-{}", self.first, self.node)
    }

    fn parse(text: &str) -> Option<LogFileName> {
        let (first, node) = text.split_once('-')?;
        Some(LogFileName { first: first.parse().ok()?, node: node.parse().ok()? })
    }
}

/// The files from a few before the entry `index` to the end, sorted by their first entry. A busy month has half a
/// million files, so the listing begins near `index`, and goes further back only if it must.
pub(crate) async fn names_from(
    location: &BackupLocation,
    index: u64,
) -> Result<Vec<LogFileName>, BackupError> {
    let mut distance = 8192_u64;
    loop {
        let after = index.checked_sub(distance).map(|start| format!("{start:012}"));
        let files = location.files(LOG, after.as_deref()).await?;
        let mut names: Vec<LogFileName> = files.iter().filter_map(|name| LogFileName::parse(name)).collect();
        names.sort_unstable();
        if after.is_none() || names.partition_point(|name| name.first <= index) > OVERLAP {
            return Ok(names);
        }
        distance = distance.saturating_mul(32);
    }
}

/// The files that only have entries before `wanted`.
pub(crate) async fn files_before(location: &BackupLocation, wanted: u64) -> Result<Vec<String>, BackupError> {
    let names = names_from(location, 0).await?;
    let begun = &names[..names.partition_point(|name| name.first <= wanted)];
    let mut needed = begun.last().map_or(0, |name| name.first);
    for name in begun.iter().rev().take(OVERLAP) {
        match file_format::read(location, *name).await {
            Ok(entries) if name.first + entries.len() as u64 > wanted => needed = name.first,
            Ok(_) | Err(BackupError::Damaged { .. }) => {}
            Err(other) => return Err(other),
        }
    }
    Ok(begun.iter().filter(|name| name.first < needed).map(|name| name.file()).collect())
}

/// The index and the time of the last command that can be read. `near` is an entry near the end.
pub(crate) async fn last_command(
    location: &BackupLocation,
    near: u64,
) -> Result<Option<(u64, Timestamp)>, BackupError> {
    for name in names_from(location, near).await?.iter().rev().take(OVERLAP) {
        let entries = match file_format::read(location, *name).await {
            Err(BackupError::Damaged { .. }) => continue,
            read => read?,
        };
        if let Some(last) = entries.iter().rev().find_map(|(index, entry)| Some((*index, entry.as_ref()?.at)))
        {
            return Ok(Some(last));
        }
    }
    Ok(None)
}
