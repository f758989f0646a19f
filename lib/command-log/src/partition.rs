//! The directories of the log. They have separate size limits, so that a flood pushes out only its own records.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

const LOGINS_DIR: &str = "logins";
const OVERFLOW_DIR: &str = "overflow";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Partition {
    /// The commands of all registrars, up to the daily share of each.
    Commands,
    RefusedLogins,
    /// A registrar's commands beyond its daily share.
    Overflow(u64),
}

impl Partition {
    pub fn all(root: &Path) -> io::Result<Vec<Partition>> {
        let mut all = vec![Partition::Commands, Partition::RefusedLogins];
        let dirs = entries(&root.join(OVERFLOW_DIR))?;
        all.extend(dirs.iter().filter_map(|dir| number_of(dir)).map(Partition::Overflow));
        Ok(all)
    }

    pub fn dir(self, root: &Path) -> PathBuf {
        match self {
            Partition::Commands => root.to_owned(),
            Partition::RefusedLogins => root.join(LOGINS_DIR),
            Partition::Overflow(registrar) => root.join(OVERFLOW_DIR).join(registrar.to_string()),
        }
    }

    /// The files with records, oldest first: their names are increasing numbers.
    pub fn files(self, root: &Path) -> io::Result<Vec<PathBuf>> {
        let mut files = entries(&self.dir(root))?;
        files.retain(|path| path.extension().is_some_and(|extension| extension == "jsonl"));
        files.sort_unstable();
        Ok(files)
    }

    /// The path for a new file. Its name is the time `at`, or later if the clock stood still or went back.
    pub fn next_file(self, root: &Path, at: i64) -> io::Result<PathBuf> {
        let last = self.files(root)?.iter().filter_map(|path| number_of(path)).max().unwrap_or(0);
        let number = u64::try_from(at).unwrap_or(0).max(last.saturating_add(1));
        Ok(self.dir(root).join(format!("{number:020}.jsonl")))
    }
}

fn number_of(path: &Path) -> Option<u64> {
    path.file_stem()?.to_str()?.parse().ok()
}

fn entries(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let Some(entries) = if_exists(fs::read_dir(dir))? else { return Ok(Vec::new()) };
    entries.map(|entry| Ok(entry?.path())).collect()
}

/// A directory is created with its first record, and an old file can be deleted at any time.
pub(crate) fn if_exists<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(reason) if reason.kind() == io::ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}
