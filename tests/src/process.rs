//! The processes that a test starts: nodes and outside servers.

use crate::wait_until;
use rustix::process::{Pid, Signal, kill_process};
use std::{
    fs::File,
    ops::{Deref, DerefMut},
    path::Path,
    process::{Child, Command, ExitStatus, Output},
};

/// A process that is killed when this is dropped. In a struct, put it before its directory and its ports.
pub struct Process(Child);

impl Process {
    #[track_caller]
    pub fn spawn(command: &mut Command) -> Process {
        Process(command.spawn().unwrap_or_else(|error| panic!("{command:?}: {error}")))
    }

    pub fn signal(&self, signal: Signal) {
        kill_process(Pid::from_child(&self.0), signal).expect("the process is ours");
    }

    pub fn has_ended(&mut self) -> bool {
        self.0.try_wait().expect("the process is ours").is_some()
    }

    /// Waits until it ends by itself.
    #[track_caller]
    pub fn wait_for_exit(&mut self) -> ExitStatus {
        wait_until!(self.has_ended(), "process {} does not end", self.0.id());
        self.0.wait().expect("the process is ours")
    }

    /// Stops it as an operator would.
    #[track_caller]
    pub fn stop(&mut self) -> ExitStatus {
        self.signal(Signal::TERM);
        self.wait_for_exit()
    }
}

impl From<Child> for Process {
    fn from(child: Child) -> Process {
        Process(child)
    }
}

impl Deref for Process {
    type Target = Child;

    fn deref(&self) -> &Child {
        &self.0
    }
}

impl DerefMut for Process {
    fn deref_mut(&mut self) -> &mut Child {
        &mut self.0
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        drop(self.0.kill());
        drop(self.0.wait());
    }
}

/// Opens a log that several processes can write to.
pub fn append_to(path: &Path) -> File {
    File::options().create(true).append(true).open(path).expect("a log file")
}

/// The standard output, followed by the standard error.
pub fn printed(output: &Output) -> String {
    (String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr)).into_owned()
}
