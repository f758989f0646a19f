//! Tells a node whether it belongs to a `dev` registry. `dev` passes this on to the nodes that it starts.
//!
//! Their standard input is a pipe from `dev`, to which nothing is written. Unlike a variable, it can't be copied into
//! another environment by mistake, and it closes however `dev` ends. It stays open when a node replaces its process.

use crate::fatal_error::FatalError;
use config::{ClusterFile, NodeBundle};
use registry::Timestamp;
use rustix::process::{Signal, getpid, kill_process};
use std::{
    env,
    fs::File,
    io::{self, PipeReader},
    os::{
        fd::AsFd,
        unix::{
            fs::{FileTypeExt, MetadataExt},
            process::parent_id,
        },
    },
    process::{self, Command},
    str::FromStr,
    thread,
};

/// Whether the node belongs to a `dev` registry. Such a node fills an empty repository with demonstration data and ends
/// with the process that started it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DevMode {
    Off,
    InProcess(DevSettings),
    Child(DevSettings),
}

/// What `dev` tells its nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DevSettings {
    /// The time at which the clock of a new registry is frozen.
    pub clock: Option<Timestamp>,
    /// Whether the directory is new, and gets a year of history.
    pub history: bool,
    /// Whether the node plays that history as a cluster of one, and then ends without opening its ports.
    pub is_alone: bool,
    /// Whether that history ends with the theft of a registrar's password.
    pub incident: bool,
    /// The secret of the control panel's login links. Each start of `dev` has a new one.
    pub login_key: Option<u128>,
}

/// The name of every cluster that `dev` makes.
pub const CLUSTER_NAME: &str = "dev";
/// `dev` names its partitions part1, part2 and so on. All but the first give their repository that name too.
pub const PARTITION_PREFIX: &str = "part";
/// The TLD of the history that verifies its registrants. They don't exist, so it needs no mail server.
pub const VERIFYING_TLD: &str = "town";

/// Set by `dev` for its child processes: the [`pipe_identity`], and its [`DevSettings`] as numbers.
const PARENT_VAR: &str = "NAMINGO_DEV_PARENT";
const CLOCK_VAR: &str = "NAMINGO_DEV_CLOCK";
const HISTORY_VAR: &str = "NAMINGO_DEV_HISTORY";
const ALONE_VAR: &str = "NAMINGO_DEV_ALONE";
const INCIDENT_VAR: &str = "NAMINGO_DEV_INCIDENT";
const LOGIN_KEY_VAR: &str = "NAMINGO_DEV_LOGIN_KEY";

impl DevSettings {
    /// Makes `command` start a node of this `dev`. That node ends when the other end of `pipe` closes.
    pub fn pass_to(self, command: &mut Command, pipe: &PipeReader) -> io::Result<()> {
        command.stdin(pipe.try_clone()?).envs([
            (PARENT_VAR, pipe_identity(process::id(), pipe)?),
            (CLOCK_VAR, self.clock.map_or_else(String::new, |at| at.0.to_string())),
            (HISTORY_VAR, self.history.to_string()),
            (ALONE_VAR, self.is_alone.to_string()),
            (INCIDENT_VAR, self.incident.to_string()),
            (LOGIN_KEY_VAR, self.login_key.map_or_else(String::new, |key| key.to_string())),
        ]);
        Ok(())
    }
}

/// The process ID of `dev` and the inode of its pipe. Fails if the file is no pipe.
fn pipe_identity(parent: u32, pipe: impl AsFd) -> io::Result<String> {
    let metadata = File::from(pipe.as_fd().try_clone_to_owned()?).metadata()?;
    if !metadata.file_type().is_fifo() {
        return Err(io::ErrorKind::InvalidInput.into());
    }
    Ok(format!("{parent}:{}", metadata.ino()))
}

/// Waits for the end of the pipe. A kill needs no other thread's help, and the node's files are made to survive one.
fn exit_with_parent() {
    drop(io::copy(&mut io::stdin(), &mut io::sink()));
    let _ = kill_process(getpid(), Signal::KILL);
}

/// Stops this node as an operator would, which flushes its state.
pub fn request_stop() {
    let _ = kill_process(getpid(), Signal::TERM);
}

/// Makes a node a cluster of its own, which nothing outside can see: it has no status port, and makes no backups.
pub fn isolate(file: &mut ClusterFile, bundle: &mut NodeBundle) {
    let own = bundle.node;
    bundle.manifest.node.retain(|id, _| *id == own);
    file.nodes.retain(|id, _| *id == own);
    file.nodes.values_mut().for_each(|node| node.addresses.metrics = None);
    file.backup = None;
}

fn variable<T: FromStr>(name: &str) -> Option<T> {
    env::var(name).ok()?.parse().ok()
}

impl DevMode {
    /// Reads the variables that the parent process has set. If that is `dev`, this process ends with it from now on.
    ///
    /// # Errors
    /// The variables came without their pipe. So stray ones give no production node demonstration users, login links or
    /// a clock in the past.
    pub fn attach_to_parent() -> Result<DevMode, FatalError> {
        let Some(named) = variable::<String>(PARENT_VAR).filter(|named| !named.is_empty()) else {
            return Ok(DevMode::Off);
        };
        if !pipe_identity(parent_id(), io::stdin()).is_ok_and(|own| own == named) {
            return Err(FatalError::with_context(PARENT_VAR, "only the dev command sets this; unset it"));
        }

        // A stopped process reads no pipe. Linux can end that one too.
        #[cfg(target_os = "linux")]
        let _ = rustix::process::set_parent_process_death_signal(Some(Signal::KILL));
        let watcher = thread::Builder::new().name("dev-parent".into()).spawn(exit_with_parent);
        watcher.map_err(|e| FatalError::with_context("this process can't be tied to its parent", e))?;
        Ok(DevMode::Child(DevSettings {
            clock: variable(CLOCK_VAR).map(Timestamp),
            history: variable(HISTORY_VAR).unwrap_or(false),
            is_alone: variable(ALONE_VAR).unwrap_or(false),
            incident: variable(INCIDENT_VAR).unwrap_or(false),
            login_key: variable(LOGIN_KEY_VAR),
        }))
    }

    fn settings(self) -> DevSettings {
        match self {
            DevMode::Off => DevSettings::default(),
            DevMode::InProcess(settings) | DevMode::Child(settings) => settings,
        }
    }

    pub fn clock(self) -> Option<Timestamp> {
        self.settings().clock
    }

    pub fn has_history(self) -> bool {
        self.settings().history
    }

    pub fn is_alone(self) -> bool {
        self.settings().is_alone
    }

    pub fn has_incident(self) -> bool {
        self.settings().incident
    }

    /// The key of the login links, as they spell it.
    pub fn login_key(self) -> Option<String> {
        self.settings().login_key.map(|key| format!("{key:032x}"))
    }
}
