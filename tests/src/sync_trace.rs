//! Runs a command under strace, and finds what a power cut just after it could lose.
//!
//! As in POSIX, a file's content, mode and owner need a sync of the file. A name that is added or removed needs one of
//! its directory.

use crate::process::printed;
use std::{
    collections::BTreeSet,
    ffi::OsStr,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

const CALLS: &str =
    "trace=/^(open|mkdir|rename|unlink|rmdir|p?write|ftruncate|fallocate|[fl]?ch(mod|own)|f(data)?sync)";

/// Reports the skip if it is not.
pub fn is_available() -> bool {
    let is_installed = Command::new("strace").arg("-V").output().is_ok();
    if !is_installed {
        test_support::not_installed("strace");
    }
    is_installed
}

/// The command must succeed, change something below `root`, and sync all of that.
#[track_caller]
pub fn assert_synced(command: &Command, root: &Path) {
    let unsynced = unsynced(command, root);
    assert!(unsynced.is_empty(), "{command:?} has not synced {unsynced:#?}");
}

/// The files and directories that the command leaves unsynced, relative to `root`. It must stay in its working directory.
pub fn unsynced(command: &Command, root: &Path) -> Vec<PathBuf> {
    let root = root.canonicalize().expect("the root exists");
    let cwd = command.get_current_dir().unwrap_or(&root).canonicalize().expect("the directory exists");
    let mut disk =
        Disk { files: test_support::files_below(&root).into_iter().collect(), dirty: BTreeSet::new() };

    let mut has_written = false;
    for line in trace(command, &cwd).lines() {
        disk.apply(line, &cwd);
        has_written |= disk.dirty.iter().any(|path| path.starts_with(&root));
    }
    assert!(has_written, "the trace of {command:?} shows no write");
    disk.dirty.iter().filter_map(|path| path.strip_prefix(&root).ok()).map(Path::to_owned).collect()
}

/// A line for each successful call, with the paths of descriptors and without the written bytes.
fn trace(command: &Command, cwd: &Path) -> String {
    let log = tempfile::NamedTempFile::new().expect("a temporary file");
    let mut strace = Command::new("strace");
    strace.args(["-f", "-qq", "-y", "-z", "-s0", "--seccomp-bpf", "-e", CALLS, "-o"]).arg(log.path());
    for (name, value) in command.get_envs() {
        strace.arg("-E").arg([name, value.unwrap_or_default()].join(OsStr::new("=")));
    }
    strace.arg(command.get_program()).args(command.get_args()).current_dir(cwd);

    let output = strace.output().expect("strace runs");
    assert!(output.status.success(), "{command:?}: {}", printed(&output));
    fs::read_to_string(log.path()).expect("the trace")
}

struct Disk {
    /// Opening one of these adds no name.
    files: BTreeSet<PathBuf>,
    dirty: BTreeSet<PathBuf>,
}

impl Disk {
    /// Takes a line such as `812 unlinkat(3</srv/data>, "lock", 0) = 0`.
    fn apply(&mut self, line: &str, cwd: &Path) {
        let Some((head, rest)) = line.split_once('(') else { return };
        let call = head.rsplit(' ').next().unwrap_or_default();
        let paths = paths(rest.rsplit_once(" = ").map_or(rest, |(arguments, _)| arguments), cwd);
        let Some(path) = paths.first() else { return };

        match call {
            "fsync" | "fdatasync" => {
                self.dirty.remove(path);
            }
            "open" | "openat" | "openat2" => {
                if rest.contains("O_CREAT") && self.files.insert(path.clone()) {
                    self.change_name(path);
                }
                if rest.contains("O_TRUNC") {
                    self.dirty.insert(path.clone());
                }
            }
            "mkdir" | "mkdirat" => self.change_name(path),
            "unlink" | "unlinkat" | "rmdir" => {
                self.files.remove(path);
                self.dirty.remove(path);
                self.change_name(path);
            }
            "rename" | "renameat" | "renameat2" => self.rename(path, &paths[1]),
            _ => {
                self.dirty.insert(path.clone());
            }
        }
    }

    fn rename(&mut self, from: &Path, to: &Path) {
        let moved = |path: &PathBuf| path.strip_prefix(from).map_or(path.clone(), |below| to.join(below));
        self.dirty.remove(to);
        self.dirty = self.dirty.iter().map(moved).collect();
        self.files = self.files.iter().map(moved).collect();
        self.change_name(from);
        self.change_name(to);
    }

    fn change_name(&mut self, path: &Path) {
        self.dirty.extend(path.parent().map(Path::to_owned));
    }
}

/// A quoted name is relative to the descriptor before it, or else to `cwd`.
fn paths(arguments: &str, cwd: &Path) -> Vec<PathBuf> {
    // A file that was replaced or removed doesn't matter any more.
    if arguments.contains("(deleted)") {
        return Vec::new();
    }

    let mut paths = Vec::new();
    let mut descriptor = None;
    for argument in arguments.split(", ") {
        if let Some(name) = argument.split('"').nth(1) {
            paths.push(descriptor.take().unwrap_or(cwd).join(name));
        } else if let Some(path) = argument.split(['<', '>']).nth(1) {
            descriptor = Some(Path::new(path));
        }
    }
    paths.extend(descriptor.map(Path::to_owned));
    paths
}
