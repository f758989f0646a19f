//! The files of a folder, and what to say about those that are not read.

use crate::{
    error::{FileLocation, SourceError, display_name},
    source_report::Diagnostics,
    write_any_format::LEFT_OUT_FILE,
    zone_file::is_zone_file,
};
use decoding::Encoding;
use spreadsheet::{FileKind, TableSource};
use std::path::{Path, PathBuf};

/// Files with these extensions may hold objects.
const DATA_EXTENSIONS: [&str; 12] =
    ["csv", "tsv", "tab", "xlsx", "xls", "ods", "xml", "gz", "zip", "tar", "gpg", "ryde"];

/// Sorted by name.
pub(crate) fn entries(folder: &Path) -> Result<Vec<PathBuf>, SourceError> {
    let entries = folder.read_dir().and_then(|all| all.map(|entry| Ok(entry?.path())).collect());
    let mut entries: Vec<PathBuf> = entries.map_err(SourceError::io(folder))?;
    entries.sort();
    Ok(entries)
}

pub(crate) fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Hidden files and the lock files of spreadsheets have no extension here: they hold no data.
pub(crate) fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    let is_listed = |file_extension: &std::ffi::OsStr| {
        extensions.iter().any(|listed| file_extension.eq_ignore_ascii_case(listed))
    };
    !file_name(path).starts_with(['.', '~']) && path.extension().is_some_and(is_listed) && path.is_file()
}

/// What a file is, by its first bytes. `None` means plain text.
pub(crate) fn kind(path: &Path, encoding: Option<Encoding>) -> Result<Option<FileKind>, SourceError> {
    let kind = TableSource::path(path).and_then(|mut source| source.kind(encoding));
    kind.map_err(|error| SourceError::in_file(path, error))
}

/// The error for a file that is neither a deposit nor a workbook.
pub(crate) fn unreadable(path: &Path, kind: FileKind) -> SourceError {
    let message = format!("this is {kind}, not a deposit or a folder of tables: {}", kind.remedy());
    SourceError::in_file(path, message)
}

/// The error for a folder without domains. An archive in it is the likely cause.
pub(crate) fn without_domains(folder: &Path, entries: &[PathBuf]) -> SourceError {
    let packed = entries.iter().filter(|path| has_extension(path, &DATA_EXTENSIONS)).find_map(|path| {
        let kind = kind(path, None).ok()?.filter(|kind| *kind != FileKind::Workbook)?;
        Some(unreadable(path, kind))
    });
    packed.unwrap_or_else(|| {
        let message = "neither an escrow deposit (XML) nor domains.csv is here, nor a workbook with a sheet \"domains\"";
        SourceError::in_file(folder, message)
    })
}

/// Reports the entries of a folder that no reader opened.
pub(crate) fn report_unread(entries: &[PathBuf], read: &[&Path], log: &Diagnostics) {
    // An option may spell the path of a zone file in another way.
    let real_paths: Vec<PathBuf> = read.iter().filter_map(|path| path.canonicalize().ok()).collect();
    let is_read =
        |path: &Path| read.contains(&path) || path.canonicalize().is_ok_and(|it| real_paths.contains(&it));
    for path in entries.iter().filter(|path| !is_read(path) && !path.ends_with(LEFT_OUT_FILE)) {
        let location = FileLocation { file: display_name(path), line: 0 };
        let file = crate::source_report::sanitize(&file_name(path));
        if has_extension(path, &DATA_EXTENSIONS) {
            log.lost(
                &location,
                format!("the file {file}, which the import doesn't know: rename or remove it"),
            );
        } else if path.is_file() && is_zone_file(path) {
            log.ignored(
                &location,
                format!("{file}, which is a zone file: to read it, name it with --delegations"),
            );
        } else {
            log.ignored(&location, format!("{file}, which is not a table or a deposit"));
        }
    }
}
