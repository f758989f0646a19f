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
    let known = membership.membership().get_node(&id).map(|member| member.incarnation);
    let own = log.get_meta(LogMetaKey::Incarnation).map(|bytes| codec::decode_record(&bytes)).transpose()?;
    let lost = match own {
        None => !store.view().header().is_new(),
        Some(own) => known.is_some_and(|known: u128| known != own),
    };
    if lost { Err(StartError::LogLost { id, known_by: None }) } else { Ok(()) }
}

/// Checks that the log continues where the state ends. Nobody would send missing entries again, because the cluster
/// believes that this node has them.
pub(crate) fn ensure_no_gap(id: u64, log: &Log, store: &Store) -> Result<(), StartError> {
    let state = store.view().header().index;
    match log::store::purged(log).map_err(StorageError::Io)? {
        Some(purged) if purged.index > state => {
            Err(StartError::StateLost { id, state, purged: purged.index })
        }
        _ => Ok(()),
    }
}

/// Checks that this release can read the state and the end of the log.
pub(crate) fn ensure_readable(log: &Log, store: &Store, release: &NodeRelease) -> Result<(), StartError> {
    let (_, last) = log.bounds().map_err(StorageError::Io)?;
    // a record begins with its level
    let logged = last.and_then(|(_, entry)| entry.first().copied()).unwrap_or_default();
    let level = feature_level::current(&store.view())?.max(logged);
    release.unsupported_reason(level).map_or(Ok(()), |reason| Err(StartError::Newer(reason)))
}

/// Returns the log's incarnation, or stores a new one. A node that loses its log also loses its incarnation.
pub(crate) async fn load_incarnation(log: &Arc<Log>, fresh: u128) -> Result<u128, StartError> {
    if let Some(bytes) = log.get_meta(LogMetaKey::Incarnation) {
        return Ok(codec::decode_record(&bytes)?);
    }
    let (sender, response) = oneshot::channel();
    let bytes = codec::encode_record(&fresh).into();
    log.put_meta(LogMetaKey::Incarnation, bytes, Box::new(move |result| drop(sender.send(result))));
    match response.await {
        Ok(Ok(())) => Ok(fresh),
        Ok(Err(e)) => Err(StorageError::Io(e).into()),
        Err(_) => Err(StartError::Raft("the log writer is not running".into())),
    }
}
