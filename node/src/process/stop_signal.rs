//! Waits for a reason to stop: a signal or a failure.

use crate::{
    consensus::RaftNode,
    fatal_error::{DamageCause, FatalError, NodeResult, Persistence},
    quarantine,
};
use net::Shutdown;
use std::{
    future::pending,
    io,
    path::Path,
    process,
    sync::atomic::{AtomicBool, Ordering},
};
use tokio::{
    runtime::{Builder, Runtime},
    signal::unix::{Signal, SignalKind, signal},
    sync::mpsc,
    task::JoinSet,
};

/// The signals that ask a node to stop.
const STOP_SIGNALS: [SignalKind; 2] = [SignalKind::terminate(), SignalKind::interrupt()];

/// Whether one of them has arrived.
static IS_SIGNALLED: AtomicBool = AtomicBool::new(false);
/// Whether the node waits for the signals, and stops gracefully.
static IS_WAITING: AtomicBool = AtomicBool::new(false);

/// Whether SIGTERM or SIGINT has arrived, even while the node was stopping for another reason.
pub fn is_signalled() -> bool {
    IS_SIGNALLED.load(Ordering::Acquire)
}

/// Waits for SIGTERM or SIGINT (`Ok`) or for a failure (`Err`). A failure is an error of consensus or storage, a panic
/// in a task, a state that differs from the cluster's, or the removal of this node. `dir` is the node's directory.
/// A node that is one partition of an edge waits for `stop` instead of the signals.
///
/// # Errors
/// The failure, or that signals can't be handled.
pub async fn wait_for_stop(
    cluster: &RaftNode,
    errors: &mut mpsc::UnboundedReceiver<String>,
    dir: &Path,
    tasks: &mut JoinSet<()>,
    stop: Option<Shutdown>,
) -> NodeResult {
    // If several have happened, the first in this list is reported. Storage comes before consensus, which fails
    // as its effect.
    tokio::select! {
        biased;
        result = wait_for_request(stop) => result,
        Some(reason) = errors.recv() => {
            Err(FatalError::with_context("storage failed; this node stops", reason))
        }
        reason = cluster.quarantined() => Err(record_quarantine(dir, cluster.id(), &reason)),
        () = cluster.rebuild_requested() => {
            Err(FatalError::damaged(DamageCause::Digest, "the digest misses the rows"))
        }
        reason = cluster.removed() => Err(FatalError::new(reason).with_persistence(Persistence::Lasting)),
        reason = cluster.failed() => {
            Err(FatalError::with_context("consensus failed; this node stops", reason))
        }
        failure = wait_for_panic(tasks) => Err(failure),
    }
}

async fn wait_for_request(stop: Option<Shutdown>) -> NodeResult {
    match stop {
        Some(mut stop) => {
            stop.requested().await;
            Ok(())
        }
        None => wait_for_signal().await,
    }
}

/// Marks the node's directory, so that the node doesn't start again. Returns the error to stop with.
fn record_quarantine(dir: &Path, node: u64, reason: &str) -> FatalError {
    let error = quarantine::record(dir, reason);
    let message = format!("{error}; replace it: `namingo-admin cluster replace-node {node}`");
    FatalError::new(message).with_persistence(Persistence::Lasting)
}

/// Waits for SIGTERM or SIGINT.
///
/// # Errors
/// Signals can't be handled.
pub async fn wait_for_signal() -> NodeResult {
    let mut terminate = listen(SignalKind::terminate())?;
    let mut interrupt = listen(SignalKind::interrupt())?;
    // These two are dropped when the node stops for another reason. A signal must still prevent its restart.
    record_signals()?;
    // This comes last, so that there is no moment in which nobody acts on a signal.
    IS_WAITING.store(true, Ordering::Release);

    tokio::select! {
        biased;
        _ = terminate.recv() => Ok(()),
        _ = interrupt.recv() => Ok(()),
    }
}

/// Makes [`is_signalled`] work for code without a runtime, as long as the result is kept.
///
/// # Errors
/// Signals can't be handled.
pub fn record_signals_in_background() -> Result<Runtime, FatalError> {
    let runtime = signal_runtime()?;
    runtime.block_on(async { record_signals() })?;
    Ok(runtime)
}

/// A signal ends a node at once while it opens its files, replays its log or repairs itself, which is as safe as a crash.
/// But the kernel drops a signal that a container's process 1 doesn't handle. This handles it, as long as the result is
/// kept.
///
/// # Errors
/// Signals can't be handled.
pub fn exit_on_signal_during_start() -> Result<Option<Runtime>, FatalError> {
    if process::id() != 1 {
        return Ok(None);
    }

    let runtime = signal_runtime()?;
    for kind in STOP_SIGNALS {
        // Only code inside a runtime can listen for a signal.
        let signals = runtime.block_on(async { listen(kind) })?;
        runtime.spawn(exit_unless_waiting(signals));
    }
    Ok(Some(runtime))
}

async fn exit_unless_waiting(mut signals: Signal) {
    let received = signals.recv().await;
    if received.is_some() && !IS_WAITING.load(Ordering::Acquire) {
        process::exit(0);
    }
}

fn signal_runtime() -> Result<Runtime, FatalError> {
    // It needs a thread of its own, because its tasks must run while the caller blocks.
    Builder::new_multi_thread().worker_threads(1).enable_all().build().map_err(signal_error)
}

fn record_signals() -> NodeResult {
    for kind in STOP_SIGNALS {
        let signals = listen(kind)?;
        tokio::spawn(record_signal(signals));
    }
    Ok(())
}

async fn record_signal(mut signals: Signal) {
    let received = signals.recv().await;
    if received.is_some() {
        IS_SIGNALLED.store(true, Ordering::Release);
    }
}

fn listen(kind: SignalKind) -> Result<Signal, FatalError> {
    signal(kind).map_err(signal_error)
}

fn signal_error(error: io::Error) -> FatalError {
    FatalError::with_context("signals can't be listened for", error)
}

/// Completes when a task has panicked, because the node must not continue without it.
async fn wait_for_panic(tasks: &mut JoinSet<()>) -> FatalError {
    while let Some(ended) = tasks.join_next().await {
        if let Err(error) = ended
            && error.is_panic()
        {
            return FatalError::with_context("a part of this node panicked; it stops", error);
        }
    }

    // A task may end when its work is done, so having none left is no failure.
    pending().await
}
