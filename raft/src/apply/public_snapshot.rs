//! The snapshot that an edge gets: the public rows, derived from the state file while they are sent.

use super::{
    progress::ApplyProgress,
    state_machine::{ReplicationMeta, replication_meta, wait_until_flushed},
};
use crate::{history_hash::HistoryHash, type_config::TypeConfig};
use registry::public;
use std::io;
use storage::{DeriveRows, Snapshot, Store, codec};

pub(crate) const PUBLIC_ROWS: DeriveRows = |view, emit| public::derive_all(view, emit);

/// Covers everything that is applied now. It flushes first, because the ring may begin after the last flush.
///
/// # Errors
/// Consensus has stopped on this node.
pub(crate) async fn take<C: TypeConfig>(store: &Store, progress: &ApplyProgress) -> io::Result<Snapshot> {
    wait_until_flushed::<C>(store, progress).await?;
    let snapshot = store.snapshot();

    // With the history's hash, a thief could test guesses at commands.
    let stored = replication_meta(snapshot.header()).map_err(io::Error::other)?;
    let meta = ReplicationMeta { history: HistoryHash::NONE, is_public: true, ..stored };
    Ok(snapshot.derive(codec::encode_shared_record(&meta), PUBLIC_ROWS))
}
