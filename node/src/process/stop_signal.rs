//! Waits for a reason to stop: a signal or a failure.

use crate::{
    consensus::RaftNode,
    fatal_error::{DamageCause, FatalError, NodeResult, Persistence},
    quarantine,
};
use net::Shutdown;
use std::{
    future::pending,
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
    let requested = async {
        let Some(mut stop) = stop else { return wait_for_signal().await };
        stop.requested().await;
        Ok(())
    };
    tokio::select! {
        biased;
        result = requested => result,
        Some(reason) = errors.recv() => Err(FatalError::with_context("storage failed; this node stops", reason)),
        reason = cluster.quarantined() => {
            let error = quarantine::record(dir, &reason);
            Err(FatalError::new(format!("{error}; replace it: `namingo-admin cluster replace-node {}`", cluster.id()))
                .with_persistence(Persistence::Lasting))
        }
        () = cluster.rebuild_requested() => Err(FatalError::damaged(DamageCause::Digest, "the digest misses the rows")),
        reason = cluster.removed() => Err(FatalError::new(reason).with_persistence(Persistence::Lasting)),
        reason = cluster.failed() => Err(FatalError::with_context("consensus failed; this node stops", reason)),
        failure = wait_for_panic(tasks) => Err(failure),
    }
}

/// Waits for SIGTERM or SIGINT.
///
/// # Errors
/// Signals can't be handled.
pub async fn wait_for_signal() -> NodeResult {
    let mut term = listen(SignalKind::terminate())?;
    let mut int = listen(SignalKind::interrupt())?;
    record_signals()?;
    IS_WAITING.store(true, Ordering::Release);

    tokio::select! {
        biased;
        _ = term.recv() => Ok(()),
        _ = int.recv() => Ok(()),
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
    for kind in [SignalKind::terminate(), SignalKind::interrupt()] {
        let mut signals = runtime.block_on(async { listen(kind) })?;
        runtime.spawn(async move {
            if signals.recv().await.is_some() && !IS_WAITING.load(Ordering::Acquire) {
                process::exit(0);
            }
        });
    }
    Ok(Some(runtime))
}

fn signal_runtime() -> Result<Runtime, FatalError> {
    let built = Builder::new_multi_thread().worker_threads(1).enable_all().build();
    built.map_err(|e| FatalError::with_context("signals can't be listened for", e))
}

fn record_signals() -> NodeResult {
    for kind in [SignalKind::terminate(), SignalKind::interrupt()] {
        let mut signals = listen(kind)?;
        tokio::spawn(async move { IS_SIGNALLED.fetch_or(signals.recv().await.is_some(), Ordering::Release) });
    }
    Ok(())
}

fn listen(kind: SignalKind) -> Result<Signal, FatalError> {
    signal(kind).map_err(|e| FatalError::with_context("signals can't be listened for", e))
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
    pending().await
}
