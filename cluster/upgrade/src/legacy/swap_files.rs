//! Puts the migrated files in the place of the old ones, by renames that can be continued after a crash.
//!
//! The old state file moves first and the new one last. While the old one is in its place, nothing has changed, and a
//! migration starts from the beginning. While neither is, the new files are complete, and the switch continues.

use crate::{Error, LOCK_FILE, STATE_FILE};
use std::{
    fs, io,
    path::{Path, PathBuf},
};

/// The subdirectory that keeps the old files after a migration.
pub const OLD_FILES: &str = "pre-levels";
/// Its name until it has all of them.
const OLD_FILES_PARTIAL: &str = "pre-levels.partial";
/// The subdirectory in which the new files are written.
const STAGING: &str = "migrating";
const LOG_PREFIX: &str = "log-";
/// It is left from an earlier migration if the operator has gone back, and doesn't fit the new log.
const LOG_END_FILE: &str = "durable-end";

fn has_state(dir: &Path) -> bool {
    dir.join(STATE_FILE).exists()
}

pub fn is_interrupted(dir: &Path) -> bool {
    let has_moved = has_state(&dir.join(OLD_FILES_PARTIAL)) || has_state(&dir.join(OLD_FILES));
    has_moved && !has_state(dir) && has_state(&dir.join(STAGING))
}

/// Checks that the switch will overwrite nothing.
pub fn ensure_possible(dir: &Path) -> Result<(), Error> {
    if !has_state(dir) {
        return Err(Error::Refused(format!(
            "the log is from commit 19076b0, but {STATE_FILE} is missing: put it back, or replace this node"
        )));
    }
    let is_used = |name: &&str| fs::read_dir(dir.join(name)).is_ok_and(|mut files| files.next().is_some());
    match [OLD_FILES, OLD_FILES_PARTIAL].into_iter().find(is_used) {
        Some(name) => Err(Error::Refused(format!(
            "this data needs a migration, but {name}/ has the files of an earlier one: move that directory elsewhere"
        ))),
        None => Ok(()),
    }
}

/// Removes what an interrupted migration left. Returns the directory for the new files.
pub fn clear_staging(dir: &Path) -> io::Result<PathBuf> {
    let draft = dir.join(STAGING);
    if draft.exists() {
        fs::remove_dir_all(&draft)?;
    }
    Ok(draft)
}

pub fn switch(dir: &Path, progress: &mut dyn FnMut(&str)) -> Result<(), Error> {
    let draft = dir.join(STAGING);
    let partial = dir.join(OLD_FILES_PARTIAL);
    let old = dir.join(OLD_FILES);

    if !has_state(&old) {
        durable::create_private_dir_all(&partial)?;
        durable::sync(&draft)?;
        progress("created the directory for the old files");
        let state = has_state(dir).then(|| STATE_FILE.to_owned());
        for name in state.into_iter().chain(log_files(dir)?) {
            move_file(&name, dir, &partial)?;
            progress(&format!("moved the old {name} aside"));
        }

        durable::rename(&partial, &old)?;
        progress(&format!("the old files are in {OLD_FILES}/"));
    }

    if draft.join(LOCK_FILE).exists() {
        fs::remove_file(draft.join(LOCK_FILE))?;
    }
    for name in log_files(&draft)?.into_iter().chain([STATE_FILE.to_owned()]) {
        move_file(&name, &draft, dir)?;
        progress(&format!("put the new {name} in place"));
    }
    Ok(fs::remove_dir(&draft)?)
}

fn log_files(dir: &Path) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(dir)? {
        names.extend(
            entry?
                .file_name()
                .into_string()
                .ok()
                .filter(|name| name.starts_with(LOG_PREFIX) || name == LOG_END_FILE),
        );
    }
    Ok(names)
}

fn move_file(name: &str, from: &Path, to: &Path) -> io::Result<()> {
    durable::rename(from.join(name), to.join(name))
}
