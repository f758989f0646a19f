//! Runs the nodes of a `dev` cluster as child processes.

use crate::{
    dev_mode::DevSettings,
    fatal_error::{FatalError, NodeResult},
};
use cluster::ClusterFile;

use std::{
    env,
    io::Write,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

/// How often to check the child processes.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long they may take to stop before they are killed.
const STOP_TIMEOUT: Duration = Duration::from_secs(15);

/// The path of this program, for the commands that start a node.
pub fn current_program() -> Result<PathBuf, FatalError> {
    env::current_exe().map_err(|e| FatalError::with_context("this program can't be found", e))
}

/// Starts every node and reports those that end. Stops all of them when interrupted.
///
/// A node that dies is not restarted. The user can do that with the printed command.
///
/// # Errors
/// A node can't be started.
pub fn supervise(file: &ClusterFile, program: &Path, settings: DevSettings, log_filter: &str) -> NodeResult {
    let interrupted = on_interrupt()?;
    let mut children: Vec<(u64, Child)> = Vec::new();
    for id in file.nodes.keys() {
        children.push((*id, start(file, program, *id, settings, log_filter)?));
    }
    while !interrupted.load(Ordering::Acquire) {
        let before = children.len();
        children.retain_mut(|(id, child)| is_running(*id, child, file, program));
        if children.is_empty() && before > 0 {
            say!(
                "all nodes of this command have ended; it goes on for those started by hand (Ctrl-C ends it)"
            );
        }
        thread::sleep(POLL_INTERVAL);
    }
    stop(children);
    Ok(())
}

fn start(
    file: &ClusterFile,
    program: &Path,
    node: u64,
    settings: DevSettings,
    log_filter: &str,
) -> Result<Child, FatalError> {
    Command::new(program)
        .arg("run")
        .arg("--config")
        .arg(&file.path)
        .arg("--id")
        .arg(node.to_string())
        .envs(settings.child_environment())
        .env("RUST_LOG", log_filter)
        .stdin(Stdio::null())
        .spawn()
        .map_err(|e| FatalError::with_context(program.display(), e))
}

fn is_running(id: u64, child: &mut Child, file: &ClusterFile, program: &Path) -> bool {
    match child.try_wait() {
        Ok(None) => true,
        Ok(Some(status)) => {
            say!(
                "node {id} ended ({status}); start it again with: {} run --config {} --id {id}",
                program.display(),
                file.path.display()
            );
            if id == 1 {
                say!("the login links work again after the next start of dev");
            }
            false
        }
        Err(error) => {
            say!("node {id} can't be watched: {error}");
            false
        }
    }
}

fn stop(mut children: Vec<(u64, Child)>) {
    for (id, child) in &children {
        let pid = i32::try_from(child.id()).ok().and_then(rustix::process::Pid::from_raw);
        let signalled = pid.map(|pid| rustix::process::kill_process(pid, rustix::process::Signal::TERM));
        if let Some(Err(error)) = signalled {
            say!("node {id} can't be asked to stop: {error}");
        }
    }
    let until = Instant::now() + STOP_TIMEOUT;
    for (id, child) in &mut children {
        while Instant::now() < until && matches!(child.try_wait(), Ok(None)) {
            thread::sleep(POLL_INTERVAL);
        }
        if matches!(child.try_wait(), Ok(None)) {
            say!("node {id} did not stop in time and is killed");
            drop(child.kill());
            drop(child.wait());
        }
    }
}

fn on_interrupt() -> Result<Arc<AtomicBool>, FatalError> {
    use tokio::signal::unix::{SignalKind, signal};
    let interrupted = Arc::new(AtomicBool::new(false));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|e| FatalError::with_context("signals can't be listened for", e))?;
    let listening = {
        let _inside = runtime.enter();
        signal(SignalKind::terminate()).and_then(|term| Ok((term, signal(SignalKind::interrupt())?)))
    };
    let (mut term, mut int) =
        listening.map_err(|e| FatalError::with_context("signals can't be listened for", e))?;
    let flag = interrupted.clone();
    thread::spawn(move || {
        runtime.block_on(async {
            tokio::select! {
                biased;
                _ = term.recv() => {}
                _ = int.recv() => {}
            }
        });
        flag.store(true, Ordering::Release);
    });
    Ok(interrupted)
}
