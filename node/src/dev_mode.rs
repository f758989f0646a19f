//! Tells a node whether it belongs to a `dev` registry. `dev` passes this on to the nodes that it starts.

use crate::fatal_error::{FatalError, NodeResult};
use registry::Timestamp;
use std::{env, fs, process, str::FromStr};

/// Whether the node belongs to a `dev` registry. Such a node fills an empty repository with demonstration data and ends
/// with the process that started it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DevMode {
    Off,
    InProcess(DevSettings),
    ChildOf { parent: i32, settings: DevSettings },
}

/// What `dev` tells its nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DevSettings {
    /// The time at which the clock of a new registry is frozen.
    pub clock: Option<Timestamp>,
    /// Whether the directory is new, and gets a year of history.
    pub history: bool,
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

/// Set by `dev` for its child processes: the process ID of `dev`, and its [`DevSettings`] as numbers.
const PARENT_VAR: &str = "NAMINGO_DEV_PARENT";
const CLOCK_VAR: &str = "NAMINGO_DEV_CLOCK";
const HISTORY_VAR: &str = "NAMINGO_DEV_HISTORY";
const INCIDENT_VAR: &str = "NAMINGO_DEV_INCIDENT";
const LOGIN_KEY_VAR: &str = "NAMINGO_DEV_LOGIN_KEY";

impl DevSettings {
    /// The environment variables for a child process of `dev`.
    pub fn child_environment(self) -> [(&'static str, String); 5] {
        [
            (PARENT_VAR, process::id().to_string()),
            (CLOCK_VAR, self.clock.map_or_else(String::new, |at| at.0.to_string())),
            (HISTORY_VAR, self.history.to_string()),
            (INCIDENT_VAR, self.incident.to_string()),
            (LOGIN_KEY_VAR, self.login_key.map_or_else(String::new, |key| key.to_string())),
        ]
    }
}

fn variable<T: FromStr>(name: &str) -> Option<T> {
    env::var(name).ok()?.parse().ok()
}

impl DevMode {
    /// Reads the variables that the parent process has set.
    pub fn from_environment() -> DevMode {
        let Some(parent) = variable(PARENT_VAR) else { return DevMode::Off };
        let settings = DevSettings {
            clock: variable(CLOCK_VAR).map(Timestamp),
            history: variable(HISTORY_VAR).unwrap_or(false),
            incident: variable(INCIDENT_VAR).unwrap_or(false),
            login_key: variable(LOGIN_KEY_VAR),
        };
        DevMode::ChildOf { parent, settings }
    }

    fn settings(self) -> DevSettings {
        match self {
            DevMode::Off => DevSettings::default(),
            DevMode::InProcess(settings) | DevMode::ChildOf { settings, .. } => settings,
        }
    }

    pub fn clock(self) -> Option<Timestamp> {
        self.settings().clock
    }

    pub fn has_history(self) -> bool {
        self.settings().history
    }

    pub fn has_incident(self) -> bool {
        self.settings().incident
    }

    /// The key of the login links, as they spell it.
    pub fn login_key(self) -> Option<String> {
        self.settings().login_key.map(|key| format!("{key:032x}"))
    }

    /// Asks the kernel to end this process together with its parent. Fails unless that is a running `dev`, so that
    /// stray variables give no production node demonstration users, login links or a clock in the past.
    pub fn exit_with_parent(self) -> NodeResult {
        let DevMode::ChildOf { parent, .. } = self else { return Ok(()) };
        let arguments = fs::read(format!("/proc/{parent}/cmdline")).unwrap_or_default();
        if arguments.split(|byte| *byte == 0).nth(1) != Some(b"dev") {
            return Err(FatalError::with_context(PARENT_VAR, "only the dev command sets this; unset it"));
        }
        rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::KILL))
            .map_err(|e| FatalError::with_context("this process can't be tied to its parent", e))?;
        match rustix::process::getppid() {
            Some(pid) if pid.as_raw_pid() == parent => Ok(()),
            _ => Err(FatalError::new("the dev command that started this node is gone")),
        }
    }
}
