//! Removes the commands from an edge's log once its state is public. An edge of an earlier feature level has them.
//!
//! The first public snapshot covers them all, and the next entry goes to a new segment. So the purge that follows the
//! snapshot frees every older file. Each start repeats these steps, in case a crash has interrupted them.

use crate::long_work;
use std::{io, sync::Arc};
use storage::{Log, LogMetaKey, StorageError, codec};
use tokio::sync::oneshot;

/// Call it before the first entry after a public snapshot is appended. Only the first call for a log does anything.
pub(crate) fn end_private_segment(log: &Log) -> Result<(), StorageError> {
    if log.get_meta(LogMetaKey::Public).is_none() {
        // Otherwise the new segment would reuse an old file, and keep its size.
        long_work::run(true, || log.delete_unused_files())?;
        log.end_segment();
        log.put_meta_deferred(LogMetaKey::Public, codec::encode_shared_record(&()), Box::new(drop));
    }
    Ok(())
}

/// Call it after [`end_private_segment`] and the purge. It waits for the disk, which may be full.
pub(crate) async fn delete_private_segments(log: Arc<Log>) {
    if let Err(error) = delete(&log).await {
        tracing::error!(%error, "old files of the log could not be deleted; the next start tries again");
    }
}

async fn delete(log: &Log) -> Result<(), StorageError> {
    // After this write, the purge is durable and has freed the segments.
    let (sender, written) = oneshot::channel();
    let on_written = Box::new(move |result| drop(sender.send(result)));
    log.put_meta(LogMetaKey::Public, codec::encode_shared_record(&()), on_written);
    written.await.unwrap_or_else(|closed| Err(io::Error::other(closed))).map_err(StorageError::Io)?;

    long_work::run(true, || log.delete_unused_files())
}
