//! Replaces this process by a new one of the same program, for drills and repairs.

use crate::fault_injection::FAULT_DURATION_MAX;
use std::{env, io, os::unix::process::CommandExt, process::Command, thread, time::Duration};

/// Tells the next process how long to wait, in ms. Set by [`restart`].
const DOWNTIME_VAR: &str = "NAMINGO_DOWN_MS";

/// Ends this process abruptly, like a kill, and starts the same program in its place. A supervisor does not notice.
/// Returns only if that fails.
pub fn restart(down: Duration) -> io::Error {
    command(down).exec()
}

/// This program with its arguments. It first waits for `down`.
pub fn command(down: Duration) -> Command {
    let mut arguments = env::args_os();
    let called_as = arguments.next().unwrap_or_default();
    // After an upgrade, the file of this process is gone.
    let program = env::current_exe().ok().filter(|path| path.exists()).unwrap_or_else(|| called_as.into());
    let mut command = Command::new(program);
    command.args(arguments).env(DOWNTIME_VAR, down.as_millis().to_string());
    command
}

/// Waits for the time that the previous process has set.
pub fn wait_for_downtime() {
    thread::sleep(downtime());
}

pub fn downtime() -> Duration {
    let ms = env::var(DOWNTIME_VAR).ok().and_then(|ms| ms.parse().ok()).unwrap_or(0);
    Duration::from_millis(ms).min(FAULT_DURATION_MAX)
}
