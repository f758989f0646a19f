//! Tells a node whether it belongs to a `dev` registry. `dev` passes this on to the nodes that it starts.

use crate::error::{FatalError, NodeResult};
use registry::Timestamp;
use std::{env, process};

/// Whether the node belongs to a `dev` registry. Such a node fills an empty repository with demonstration data and ends
/// with the process that started it. With `clock`, the clock of a new registry is frozen at that time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DevMode {
    Off,
    InProcess { clock: Option<Timestamp> },
    ChildOf { parent: i32, clock: Option<Timestamp> },
}

/// Set by `dev` for its child processes: the process ID of `dev`.
const PARENT_VAR: &str = "NAMINGO_DEV_PARENT";
/// Also set by `dev` if the clock of a new registry is frozen: its time in milliseconds since 1970.
const CLOCK_VAR: &str = "NAMINGO_DEV_CLOCK";

/// The environment variables for a child process of `dev`.
pub fn child_environment(clock: Option<Timestamp>) -> impl Iterator<Item = (&'static str, String)> {
    let parent = (PARENT_VAR, process::id().to_string());
    [parent].into_iter().chain(clock.map(|at| (CLOCK_VAR, at.0.to_string())))
}

impl DevMode {
    /// Reads the variables that the parent process has set.
    pub fn from_environment() -> DevMode {
        let number = |name: &str| env::var(name).ok().and_then(|text| text.parse::<i64>().ok());
        let parent = number(PARENT_VAR).and_then(|pid| i32::try_from(pid).ok());
        parent.map_or(DevMode::Off, |parent| DevMode::ChildOf {
            parent,
            clock: number(CLOCK_VAR).map(Timestamp),
        })
    }

    /// The time at which a new registry's clock is frozen. Only `dev` can set it, so production nodes never have one.
    pub fn clock(self) -> Option<Timestamp> {
        match self {
            DevMode::Off => None,
            DevMode::InProcess { clock } | DevMode::ChildOf { clock, .. } => clock,
        }
    }

    /// Asks the kernel to end this process together with its parent.
    ///
    /// # Errors
    /// The kernel refuses, or the parent has already ended.
    pub fn exit_with_parent(self) -> NodeResult {
        let DevMode::ChildOf { parent, .. } = self else { return Ok(()) };
        rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::KILL))
            .map_err(|e| FatalError::with_context("this process can't be tied to its parent", e))?;
        match rustix::process::getppid() {
            Some(pid) if pid.as_raw_pid() == parent => Ok(()),
            _ => Err(FatalError::new("the dev command that started this node is gone")),
        }
    }
}
