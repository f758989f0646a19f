//! Programs that this one starts: the registry, reference servers, etcd. Each one is ended by its process id, at the
//! latest when its handle is dropped.

use ::tests::test_cluster::is_ready;
use parking_lot::Mutex;
use rustix::process::{Pid, Signal, kill_process};
use std::{
    env,
    error::Error,
    fs::{self, File},
    net::SocketAddr,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};

/// How long a program may take to stop.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// A new edge of a large registry must first get its snapshot.
const READY_TIMEOUT: Duration = Duration::from_hours(1);
const READY_POLL_INTERVAL: Duration = Duration::from_millis(50);

static PROGRAMS: Mutex<Option<PathBuf>> = Mutex::new(None);

/// A running program.
pub struct ChildProcess {
    child: Child,
    log: PathBuf,
}

/// Takes the programs of this project from this directory from now on.
pub fn use_programs(dir: &Path) {
    *PROGRAMS.lock() = Some(dir.to_owned());
}

/// The path of another program of this project: see [`use_programs`], or else in the same directory as this one.
///
/// # Errors
/// It was not built. The message tells how to build it.
pub fn sibling_binary(name: &str) -> Result<PathBuf, Box<dyn Error>> {
    let path = match PROGRAMS.lock().as_ref() {
        Some(dir) => dir.join(name),
        None => env::current_exe()?.with_file_name(name),
    };
    if path.is_file() {
        return Ok(path);
    }
    Err(format!("{} is not built: cargo build --release --workspace --bins", path.display()).into())
}

impl ChildProcess {
    /// Starts a program. Its output replaces the content of `log`.
    ///
    /// # Errors
    /// It can't be started.
    pub fn start(command: &mut Command, log: &Path) -> Result<ChildProcess, Box<dyn Error>> {
        let output = File::create(log).map_err(|e| format!("{}: {e}", log.display()))?;
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output);
        let child = command.spawn().map_err(|e| format!("{}: {e}", command.get_program().display()))?;
        Ok(ChildProcess { child, log: log.to_owned() })
    }

    /// Runs the node `id` of the `cluster.toml` in `folder`, and waits until it is ready. `wrapper` is a command to start
    /// it through, or empty.
    ///
    /// # Errors
    /// It can't be started, ends, or doesn't become ready.
    pub fn start_node(
        wrapper: &str,
        folder: &Path,
        id: u16,
        metrics: SocketAddr,
        log: &Path,
    ) -> Result<ChildProcess, Box<dyn Error>> {
        let mut command = Command::new("env");
        command.args(wrapper.split_whitespace()).arg(sibling_binary("namingo-node")?);
        command.args(["run", "--id", &id.to_string(), "--config"]).arg(folder.join("cluster.toml"));

        let began = Instant::now();
        let mut node = ChildProcess::start(&mut command, log)?;
        while !is_ready(metrics) {
            node.ensure_running()?;
            if began.elapsed() > READY_TIMEOUT {
                return Err(format!("node {id} is not ready after an hour; see {}", log.display()).into());
            }
            sleep(READY_POLL_INTERVAL);
        }
        Ok(node)
    }

    pub fn id(&self) -> u32 {
        self.child.id()
    }

    /// Checks that the program is still running.
    ///
    /// # Errors
    /// It has ended. The message includes its last output.
    pub fn ensure_running(&mut self) -> Result<(), Box<dyn Error>> {
        let Some(status) = self.child.try_wait()? else { return Ok(()) };
        let text = fs::read_to_string(&self.log).unwrap_or_default();
        let lines: Vec<&str> = text.lines().rev().take(5).collect();
        let last: Vec<&str> = lines.into_iter().rev().collect();
        Err(format!("a program ended ({status}); {}:\n{}", self.log.display(), last.join("\n")).into())
    }

    /// Asks it to stop and waits for it.
    ///
    /// # Errors
    /// It didn't stop in time, or not cleanly.
    pub fn stop(mut self) -> Result<(), Box<dyn Error>> {
        signal(self.id(), Signal::TERM);
        let until = Instant::now() + STOP_TIMEOUT;
        while Instant::now() < until {
            match self.child.try_wait()? {
                Some(status) if status.success() => return Ok(()),
                Some(status) => return Err(format!("it ended with {status} when asked to stop").into()),
                None => sleep(POLL_INTERVAL),
            }
        }
        Err("it did not stop in time and was killed".into())
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        if matches!(self.child.try_wait(), Ok(Some(_))) {
            return;
        }
        signal(self.id(), Signal::TERM);
        let until = Instant::now() + STOP_TIMEOUT;
        while matches!(self.child.try_wait(), Ok(None)) && Instant::now() < until {
            sleep(POLL_INTERVAL);
        }
        // both fail if the process has already ended, which is fine
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Sends a signal. Does nothing if the process has ended.
pub fn signal(id: u32, signal: Signal) {
    if let Some(id) = i32::try_from(id).ok().and_then(Pid::from_raw) {
        let _ = kill_process(id, signal);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_support::Deadline;

    #[test]
    fn a_program_ends_with_its_handle() {
        let dir = tempfile::tempdir().unwrap();
        let mut program =
            ChildProcess::start(Command::new("sleep").arg("600"), &dir.path().join("log")).unwrap();
        program.ensure_running().unwrap();
        let id = program.id();
        drop(program);
        assert!(!Path::new(&format!("/proc/{id}")).exists());
    }

    #[test]
    fn an_error_includes_the_last_output_of_a_program() {
        let dir = tempfile::tempdir().unwrap();
        let mut command = Command::new("sh");
        command.args(["-c", "echo the reason >&2; exit 3"]);
        let mut program = ChildProcess::start(&mut command, &dir.path().join("log")).unwrap();
        let deadline = Deadline::start();
        let error = loop {
            deadline.check("the program ends");
            if let Err(error) = program.ensure_running() {
                break error.to_string();
            }
        };
        assert!(error.contains("the reason") && error.contains('3'), "{error}");
    }
}
