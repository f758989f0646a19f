//! The archived log: files of consecutive entries. Each file is written once. Files of two writers may overlap. Within
//! one history their entries are then equal, because only committed entries are archived.

mod check;
mod file_format;
mod known_hashes;
mod name;
mod reader;
mod resume;
mod writer;

pub use check::ArchiveCheck;
pub use file_format::read_any_file;
pub(crate) use file_format::read_if_sound;
pub(crate) use known_hashes::{KnownHashes, read_hashes_ahead};
pub(crate) use name::{LogFile, LogFileName};
pub(crate) use reader::ArchiveReader;
pub use resume::ArchiveFindings;
pub(crate) use resume::compare_legacy;
pub use writer::LogArchiver;

use crate::{BackupCatalog, BackupError, BackupLocation, history::History};
use name::{GUARD_NODE, LEGACY_LOG, LOG};
use raft::HistoryHash;
use registry::Timestamp;

/// How many files of one leader can begin inside a single file of another.
const OVERLAP: usize = 8;

/// [`list_from`] for the files with an identity, of all histories.
pub(crate) async fn names_from(
    location: &BackupLocation,
    index: u64,
) -> Result<Vec<LogFileName>, BackupError> {
    list_from(location, LOG, index).await
}

pub(crate) async fn legacy_names_from(
    location: &BackupLocation,
    index: u64,
) -> Result<Vec<LogFileName>, BackupError> {
    let mut names = list_from(location, LEGACY_LOG, index).await?;
    names.retain(|name| name.node != GUARD_NODE);
    Ok(names)
}

/// The files of one history, or of all, that can have the entry `index` or later ones. They are sorted.
pub(crate) async fn files_from(
    location: &BackupLocation,
    history: Option<&History>,
    index: u64,
) -> Result<Vec<LogFile>, BackupError> {
    let (mut files, legacy_until) = match history {
        Some(history) if history.end.is_legacy() => (Vec::new(), Some(u64::MAX)),
        Some(history) => (history.files.clone(), history.legacy_until),
        None => {
            (names_from(location, index).await?.into_iter().map(LogFile::whole).collect(), Some(u64::MAX))
        }
    };
    files.retain(|file| file.until >= index);

    if let Some(until) = legacy_until.filter(|until| *until >= index) {
        let names = legacy_names_from(location, index).await?;
        files
            .extend(names.into_iter().filter(|name| name.first <= until).map(|name| LogFile { name, until }));
        files.sort();
    }
    Ok(files)
}

/// The files of a folder from a few before the entry `index` to the end, sorted by their first entry. A busy month has
/// half a million files, so the listing begins near `index`, and goes further back only if it must.
async fn list_from(
    location: &BackupLocation,
    folder: &str,
    index: u64,
) -> Result<Vec<LogFileName>, BackupError> {
    let mut distance = 8192_u64;
    loop {
        let after = index.checked_sub(distance).map(|start| format!("{start:012}"));
        let files = location.files(folder, after.as_deref()).await?;
        let mut names: Vec<LogFileName> = files.iter().filter_map(|name| LogFileName::parse(name)).collect();
        names.sort_unstable();
        if after.is_none() || names.partition_point(|name| name.first <= index) > OVERLAP {
            return Ok(names);
        }
        distance = distance.saturating_mul(32);
    }
}

/// The legacy files that only have entries before `wanted`.
pub(crate) async fn legacy_files_before(
    location: &BackupLocation,
    wanted: u64,
) -> Result<Vec<String>, BackupError> {
    let names = legacy_names_from(location, 0).await?;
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

/// The history's hash at an entry of a file, or right before its first. `None` if the file is damaged or legacy.
pub(crate) async fn hash_at(
    location: &BackupLocation,
    name: LogFileName,
    index: u64,
) -> Result<Option<HistoryHash>, BackupError> {
    let Some(span) = name.span else { return Ok(None) };
    if let Some(point) = [span.start, span.end].iter().find(|point| point.index == index) {
        return Ok(Some(point.hash));
    }
    if let Some(hash) = location.known_hashes.get(name, index) {
        return Ok(Some(hash));
    }

    let Some(mut content) = read_if_sound(location, name).await? else { return Ok(None) };
    content.entries.retain(|(own, _)| *own <= index);
    let hash = span.start.after(&content.entries).hash;
    location.known_hashes.insert(name, index, hash);
    Ok(Some(hash))
}

/// The index and the time of the last command that can be read. It may miss one before the entry `near`.
pub(crate) async fn last_command(
    catalog: &BackupCatalog,
    near: u64,
) -> Result<Option<(u64, Timestamp)>, BackupError> {
    Ok(readable_end(catalog, near).await?.last_command)
}

/// How far the archived log can be read.
#[derive(Default)]
pub(crate) struct ReadableEnd {
    pub(crate) last_command: Option<(u64, Timestamp)>,
    /// A damaged file with later entries.
    pub(crate) damaged: Option<LogFileName>,
}

/// Like [`last_command`]. Damage up to the entry `near` doesn't count.
pub(crate) async fn readable_end(catalog: &BackupCatalog, near: u64) -> Result<ReadableEnd, BackupError> {
    let mut end = ReadableEnd::default();
    let mut files = files_from(&catalog.location, catalog.history.as_deref(), near).await?;
    files.sort_by_key(|file| file.name.span.map_or(file.name.first, |_| file.until));
    for file in files.iter().rev().take(OVERLAP) {
        let Some(mut content) = read_if_sound(&catalog.location, file.name).await? else {
            end.damaged = end.damaged.or((file.until > near).then_some(file.name));
            continue;
        };
        content.entries.retain(|(index, _)| *index <= file.until);
        end.last_command =
            content.entries.iter().rev().find_map(|(index, entry)| Some((*index, entry.as_ref()?.at)));
        if end.last_command.is_some() {
            break;
        }
    }
    Ok(end)
}
