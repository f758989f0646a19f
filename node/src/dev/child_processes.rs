//! Runs the nodes of a `dev` cluster as child processes.

use super::prepare_data_dir::config_of;
use crate::{
    dev_mode::DevSettings,
    fatal_error::{FatalError, NodeResult},
};
use config::{ClusterFile, ConfiguredRole, PartitionsFile};

use std::{
    env,
    ffi::{OsStr, OsString},
    io::{self, PipeReader, Write},
    path::{Path, PathBuf},
    process::{Child, Command},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

/// How often to check the child processes.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long they may take to stop before they are killed, as under systemd. A leader first archives its log.
const STOP_TIMEOUT: Duration = Duration::from_secs(60);

/// The path of this program, for the commands that start a node.
pub fn current_program() -> Result<PathBuf, FatalError> {
    env::current_exe().map_err(|e| FatalError::with_context("this program can't be found", e))
}

/// A process to start.
pub struct Node {
    /// As in `node 1`.
    name: String,
    /// What follows `run`.
    arguments: Vec<OsString>,
    settings: DevSettings,
    /// Whether the login links lead to it.
    has_login_links: bool,
}

/// The processes of all clusters. If there are `edges`, they replace those of each cluster.
pub fn nodes(clusters: &[ClusterFile], edges: &[PartitionsFile], settings: DevSettings) -> Vec<Node> {
    let mut nodes = Vec::new();
    for (index, file) in clusters.iter().enumerate() {
        for (id, _) in
            file.nodes.iter().filter(|(_, node)| edges.is_empty() || node.role != ConfiguredRole::Edge)
        {
            nodes.push(Node {
                name: if index == 0 {
                    format!("node {id}")
                } else {
                    format!("node {id} of partition {}", index + 1)
                },
                arguments: arguments(file, *id),
                settings,
                has_login_links: index == 0 && *id == 1,
            });
        }
    }

    nodes.extend(edges.iter().map(|edge| Node {
        name: format!("node {}", edge.partitions[0].node),
        arguments: vec!["--partitions".into(), edge.path.clone().into()],
        settings,
        has_login_links: false,
    }));
    nodes
}

fn arguments(file: &ClusterFile, id: u64) -> Vec<OsString> {
    vec!["--config".into(), config_of(file, id).into(), "--id".into(), id.to_string().into()]
}

/// Runs node 1, and waits until it has ended by itself.
///
/// # Errors
/// It can't be started, or has failed.
pub fn run_to_end(file: &ClusterFile, settings: DevSettings, log_filter: &str) -> NodeResult {
    let program = current_program()?;
    let node =
        Node { name: "node 1".into(), arguments: arguments(file, 1), settings, has_login_links: false };
    let (pipe, _writer) = io::pipe().map_err(|e| FatalError::with_context("a pipe can't be opened", e))?;

    let status = start(&node, &program, log_filter, &pipe).and_then(|mut child| child.wait());
    match status.map_err(|e| FatalError::with_context(program.display(), e))? {
        status if status.success() => Ok(()),
        status => Err(FatalError::new(format!("{} ended ({status}); the next start tries again", node.name))),
    }
}

/// Starts every node and reports those that end. Stops all of them when interrupted.
///
/// A node that dies is not restarted. The user can do that with the printed command.
///
/// # Errors
/// A node can't be started.
pub fn supervise(nodes: Vec<Node>, program: &Path, log_filter: &str) -> NodeResult {
    let interrupted = on_interrupt()?;
    // The nodes end when `_writer` is closed, which also happens if this process is killed.
    let (pipe, _writer) = io::pipe().map_err(|e| FatalError::with_context("a pipe can't be opened", e))?;
    let mut children: Vec<(Node, Child)> = Vec::new();
    for node in nodes {
        let child = start(&node, program, log_filter, &pipe)
            .map_err(|e| FatalError::with_context(program.display(), e))?;
        children.push((node, child));
    }
    while !interrupted.load(Ordering::Acquire) {
        let before = children.len();
        children.retain_mut(|(node, child)| is_running(node, child, program));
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

fn start(node: &Node, program: &Path, log_filter: &str, pipe: &PipeReader) -> io::Result<Child> {
    let mut command = Command::new(program);
    command.arg("run").args(&node.arguments).env("RUST_LOG", log_filter);
    node.settings.pass_to(&mut command, pipe)?;
    command.spawn()
}

fn is_running(node: &Node, child: &mut Child, program: &Path) -> bool {
    let name = &node.name;
    match child.try_wait() {
        Ok(None) => true,
        Ok(Some(status)) => {
            let arguments = node.arguments.join(OsStr::new(" "));
            say!(
                "{name} ended ({status}); start it again with: {} run {}",
                program.display(),
                arguments.display()
            );
            if node.has_login_links {
                say!("the login links work again after the next start of dev");
            }
            false
        }
        Err(error) => {
            say!("{name} can't be watched: {error}");
            false
        }
    }
}

fn stop(mut children: Vec<(Node, Child)>) {
    for (Node { name, .. }, child) in &children {
        let pid = i32::try_from(child.id()).ok().and_then(rustix::process::Pid::from_raw);
        let signalled = pid.map(|pid| rustix::process::kill_process(pid, rustix::process::Signal::TERM));
        if let Some(Err(error)) = signalled {
            say!("{name} can't be asked to stop: {error}");
        }
    }
    let until = Instant::now() + STOP_TIMEOUT;
    for (Node { name, .. }, child) in &mut children {
        while Instant::now() < until && matches!(child.try_wait(), Ok(None)) {
            thread::sleep(POLL_INTERVAL);
        }
        if matches!(child.try_wait(), Ok(None)) {
            say!("{name} did not stop in time and is killed");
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
