//! Runs a node as a service of systemd (`Type=notify`). Without `NOTIFY_SOCKET`, nothing here has an effect.
//!
//! Every fatal error exits with 1, and the unit takes that status as final. So the node starts again by itself where that
//! can help: after a failure while it ran, and while an address or its data is not there yet.

use super::{logging, restart, stop_signal};
use crate::fatal_error::{FatalError, NodeResult, Persistence};
use config::{ClusterFile, command_hint, environment, service_sandbox};
use std::{
    fs, io,
    os::unix::{
        net::{SocketAddr, UnixDatagram},
        process::CommandExt,
    },
    path::PathBuf,
    sync::atomic::{AtomicBool, Ordering},
    thread,
    time::{Duration, Instant},
};

/// Tells the next process how many in a row have failed after a start.
const FAILURES_VAR: &str = "NAMINGO_FAILURES";
/// After this many, the cause counts as lasting.
const FAILURES_MAX: u32 = 5;
/// A process that has run this long begins a new count.
const STABLE_AFTER: Duration = Duration::from_secs(60);
/// The pause before a new start. It doubles with each failure in a row.
const RETRY: Duration = Duration::from_secs(2);
/// How long a start waits for the cluster, which may still refuse this node.
const CLUSTER_WAIT: Duration = Duration::from_secs(3);
/// How often a start that takes long, such as a repair or a migration, asks for another minute.
const EXTEND_EVERY: Duration = Duration::from_secs(5);
const EXTEND: &str = "EXTEND_TIMEOUT_USEC=60000000";
const SEND_TIMEOUT: Duration = Duration::from_secs(1);

static HAS_STARTED: AtomicBool = AtomicBool::new(false);

/// Ends `systemctl start`. `status` is for `systemctl status`.
pub fn report_started(status: &str) {
    HAS_STARTED.store(true, Ordering::Release);
    notify(&format!("READY=1\nSTATUS={status}"));
}

/// Reports the start of a node that can't serve yet. It must not depend on a quorum, because the other machines may be
/// started after this one.
pub async fn report_started_without_cluster() {
    tokio::time::sleep(CLUSTER_WAIT).await;
    if !HAS_STARTED.load(Ordering::Acquire) {
        report_started("waiting for the cluster");
    }
}

/// Runs a node, and replaces this process if a new start can cure its failure. `clusters` reads the node's files.
///
/// # Errors
/// The failure, if it is final.
pub fn supervise(
    run: impl FnOnce() -> NodeResult,
    clusters: impl FnOnce() -> Vec<ClusterFile>,
) -> NodeResult {
    if environment::path(service_sandbox::NOTIFY_SOCKET).is_none() {
        return run();
    }
    let began = Instant::now();
    let extender = thread::Builder::new().name("systemd".into()).spawn(extend_start);
    extender.map_err(|error| FatalError::with_context("a thread could not be started", error))?;

    // Checked before the start, because the mount may come between its failure and a later check.
    let is_unmounted = clusters().iter().any(lacks_mount);
    let Err(error) = run() else { return Ok(()) };

    let hint = service_sandbox::hint(&error.to_string());
    let message = command_hint::complete(&format!("{error}{hint}"));
    notify(&format!("STATUS={}", message.replace('\n', " ")));

    let has_started = HAS_STARTED.load(Ordering::Acquire);
    let is_late = is_unmounted && !has_started && hint.is_empty();
    let persistence = if is_late { Persistence::Late } else { error.persistence() };
    let earlier = environment::text(FAILURES_VAR).and_then(|count| count.parse().ok());
    let earlier = earlier.filter(|_| began.elapsed() < STABLE_AFTER).unwrap_or(0);
    let Some(failures) =
        next_start(persistence, has_started, earlier).filter(|_| !stop_signal::is_signalled())
    else {
        // Also for a usage error, whose own status would make the unit try again.
        return Err(FatalError::new(format!("{error}{hint}")));
    };

    let pause = RETRY * 2_u32.pow(failures.saturating_sub(1));
    logging::flush();
    eprintln!("namingo-node: {message}; trying again in {} s", pause.as_secs());
    let cause = restart::command(pause).env(FAILURES_VAR, failures.to_string()).exec();
    Err(FatalError::with_context("this node can't start again", cause))
}

/// The count of failures for the next process; `None`: there is none.
fn next_start(persistence: Persistence, has_started: bool, earlier: u32) -> Option<u32> {
    match persistence {
        Persistence::Late => Some(0),
        Persistence::Unknown if (has_started || earlier > 0) && earlier < FAILURES_MAX => Some(earlier + 1),
        Persistence::Unknown | Persistence::Lasting => None,
    }
}

/// Whether the data directory, or the node's directory in it, looks as before its disk is mounted.
fn lacks_mount(file: &ClusterFile) -> bool {
    let is_empty = |dir: &PathBuf| match fs::read_dir(dir) {
        Ok(mut entries) => entries.next().is_none(),
        Err(error) => error.kind() == io::ErrorKind::NotFound,
    };
    let node_dirs: Vec<_> =
        file.nodes.keys().map(|id| file.node_dir(*id)).filter(|dir| dir.exists()).collect();
    if node_dirs.is_empty() { is_empty(&file.data_dir()) } else { node_dirs.iter().all(is_empty) }
}

/// A start that is retried fails sooner than the first request. So `systemctl start` does time out if an address never
/// comes, and systemd then goes on trying.
fn extend_start() {
    loop {
        thread::sleep(EXTEND_EVERY);
        if HAS_STARTED.load(Ordering::Acquire) {
            return;
        }
        notify(EXTEND);
    }
}

/// Sends a message of `sd_notify(3)`.
fn notify(message: &str) {
    let Some(name) = environment::text(service_sandbox::NOTIFY_SOCKET) else { return };
    let send = || -> io::Result<usize> {
        let socket = UnixDatagram::unbound()?;
        socket.set_write_timeout(Some(SEND_TIMEOUT))?;
        socket.send_to_addr(message.as_bytes(), &socket_address(&name)?)
    };
    if let Err(error) = send() {
        tracing::warn!(%error, "systemd could not be notified");
    }
}

fn socket_address(name: &str) -> io::Result<SocketAddr> {
    #[cfg(target_os = "linux")]
    if let Some(name) = name.strip_prefix('@') {
        return <SocketAddr as std::os::linux::net::SocketAddrExt>::from_abstract_name(name);
    }
    SocketAddr::from_pathname(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_late_cause_is_retried_without_a_limit() {
        assert_eq!(next_start(Persistence::Late, false, FAILURES_MAX), Some(0));
        assert_eq!(next_start(Persistence::Lasting, true, 0), None);
        assert_eq!(next_start(Persistence::Unknown, false, 0), None);

        let first = next_start(Persistence::Unknown, true, 0);
        let counts =
            std::iter::successors(first, |earlier| next_start(Persistence::Unknown, false, *earlier));
        assert_eq!(Vec::from_iter(counts.take(10)), [1, 2, 3, 4, 5]);
    }
}
