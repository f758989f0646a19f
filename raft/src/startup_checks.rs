//! Checks before consensus starts: log and state must belong to this node and to each other.

use crate::{apply::state_machine, log, node_version::NodeRelease};
use registry::engine::feature_level;
use std::sync::Arc;
use storage::{Log, LogMetaKey, Read, StorageError, Store, codec};
use tokio::sync::oneshot;

/// Why a node can't start or join.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error("{0}")]
    Config(String),
    /// openraft refused to start with this log and state.
    #[error("consensus can't start: {0}")]
    Raft(String),
    /// This node has no log, but the cluster knows it with one. What it had acknowledged is lost.
    #[error("node {id} has lost its log and what it acknowledged: {}; replace it: \
         `namingo-admin cluster replace-node {id}`", describe_other_log(*known_by))]
    LogLost {
        id: u64,
        /// The node that knows it; `None` if the node's own state does.
        known_by: Option<u64>,
    },
    /// There is a gap between state and log. The state was lost, or restored from an old copy.
    #[error(
        "node {id} has lost its state or has an old copy: the state ends at entry {state}, but the log begins after \
         entry {purged}; replace it: `namingo-admin cluster replace-node {id}`; if it is the only voter, restore the \
         state that belongs to this log instead"
    )]
    StateLost {
        id: u64,
        /// The last entry in the state.
        state: u64,
        /// The last entry that was purged from the log.
        purged: u64,
    },
    /// The cluster uses a feature level that this release can't read. Says so.
    #[error("{0}")]
    Newer(String),
    #[error(
        "node {id} was removed from the cluster permanently; start its replacement, or create one with \
         `namingo-admin cluster replace-node {id}`"
    )]
    Removed { id: u64 },
    #[error("node {id} may not join the cluster: {reason}")]
    NotAdmitted { id: u64, reason: String },
}

fn describe_other_log(known_by: Option<u64>) -> String {
    match known_by {
        Some(peer) => format!("node {peer} knows it with another log"),
        None => "its state belongs to another log".to_owned(),
    }
}

/// Checks that the log belongs to the state. A new log beside an older state lacks the node's vote and what it
/// acknowledged. (At a first start both are new.)
pub(crate) fn ensure_own_log(id: u64, log: &Log, store: &Store) -> Result<(), StartError> {
    let membership = state_machine::replication_meta(store.view().header())?.membership;
    let expected = membership.membership().get_node(&id).map(|member| member.incarnation);

    let is_lost = match (stored_incarnation(log)?, expected) {
        // A log gets its incarnation at the first start, so this one is new.
        (None, _) => !store.view().header().is_new(),
        (Some(own), Some(expected)) => own != expected,
        // The state doesn't list this node, and so says nothing about its log.
        (Some(_), None) => false,
    };
    if is_lost {
        return Err(StartError::LogLost { id, known_by: None });
    }
    Ok(())
}

/// Checks that the log continues where the state ends. Nobody would send missing entries again, because the cluster
/// believes that this node has them.
pub(crate) fn ensure_no_gap(id: u64, log: &Log, store: &Store) -> Result<(), StartError> {
    let state = store.view().header().index;
    let Some(purged) = log::store::purged(log).map_err(StorageError::Io)? else {
        // The log is complete, so it continues any state.
        return Ok(());
    };

    if purged.index > state {
        return Err(StartError::StateLost { id, state, purged: purged.index });
    }
    Ok(())
}

/// Checks that this release can read the state and the end of the log.
pub(crate) fn ensure_readable(log: &Log, store: &Store, release: &NodeRelease) -> Result<(), StartError> {
    let (_, last) = log.bounds().map_err(StorageError::Io)?;
    let log_level = match last {
        // A record begins with its level.
        Some((_index, record)) => record.first().copied().unwrap_or(0),
        None => 0,
    };
    let state_level = feature_level::current(&store.view())?;

    // The log can be ahead of the state, and already have a higher level.
    match release.unsupported_reason(state_level.max(log_level)) {
        Some(reason) => Err(StartError::Newer(reason)),
        None => Ok(()),
    }
}

/// Returns the log's incarnation, or stores `fresh` as that. A node that loses its log also loses its incarnation.
pub(crate) async fn load_or_store_incarnation(log: &Arc<Log>, fresh: u128) -> Result<u128, StartError> {
    if let Some(stored) = stored_incarnation(log)? {
        return Ok(stored);
    }

    // It must be on disk before a peer hears of it. Otherwise a crash would look like the loss of the log.
    let bytes = codec::encode_record(&fresh).into();
    let (sender, written) = oneshot::channel();
    let on_written = Box::new(move |result| drop(sender.send(result)));
    log.put_meta(LogMetaKey::Incarnation, bytes, on_written);

    match written.await {
        Ok(Ok(())) => Ok(fresh),
        Ok(Err(error)) => Err(StorageError::Io(error).into()),
        Err(_) => Err(StartError::Raft("the log writer is not running".into())),
    }
}

fn stored_incarnation(log: &Log) -> Result<Option<u128>, StartError> {
    match log.get_meta(LogMetaKey::Incarnation) {
        Some(bytes) => Ok(Some(codec::decode_record(&bytes)?)),
        None => Ok(None),
    }
}
