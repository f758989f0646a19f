//! Purges old log, but keeps enough for a node that was away to catch up.
//!
//! A purge never goes past the flushed state or the snapshot's metadata. On the leader it also keeps the log behind
//! every snapshot transfer of the last hour whose receiver has not caught up. Every node purges its own log.
//! A voter also keeps what follows the newest backup, so that it can rebuild its state without a peer.
//! The node's job decides which entries are too old to keep, however short the log is.

use crate::{
    log::store::{entry_at, purged},
    network::Network,
    shared_node_state::Node,
    type_config::{Payload, TypeConfig},
};
use openraft::{async_runtime::WatchReceiver, type_config::TypeConfigExt};
use registry::Timestamp;
use std::{collections::BTreeMap, io, ops::Range, sync::atomic::Ordering};
use storage::Log;

/// How many entries are read to estimate their size.
const SAMPLE: u64 = 256;
/// An entry that is written alone takes at least this many bytes in the log's files.
const FRAME_MIN: u64 = 512;
/// A purge must free at least this many entries, unless fewer are kept.
const PURGE_MIN: u64 = 1_000;
/// The most that an edge keeps. Nobody catches up from its log, which only shows a leader that was rolled back.
const EDGE_KEEP_BYTES: u64 = 8 << 20;
/// The size of a segment of an edge's log. A purge frees only whole segments, and two are kept for reuse.
pub const EDGE_SEGMENT_BYTES: u64 = 2 << 20;

/// How much more of the log a node keeps for a rebuild.
#[derive(Clone, Copy, Debug)]
pub struct BackupRetention {
    /// The last entry that the newest backup includes; 0 if there is no backup.
    pub index: u64,
    /// The log doesn't grow beyond this size for it.
    pub max_bytes: u64,
}

/// The entries in the log and their estimated size, based on the newest ones.
struct LogSize {
    first: u64,
    count: u64,
    bytes_each: u64,
}

impl<C: TypeConfig, N: Network> Node<C, N> {
    /// Purges the log except for the newest `keep_bytes`, as far as possible now. Returns whether `backup` keeps more.
    pub(crate) async fn purge_log(
        &self,
        keep_bytes: u64,
        backup: Option<BackupRetention>,
    ) -> io::Result<bool> {
        let keep_bytes = if self.progress.is_public() { keep_bytes.min(EDGE_KEEP_BYTES) } else { keep_bytes };
        let Some(stored) = LogSize::estimate(&self.log)? else { return Ok(false) };
        let Some(wanted) = stored.surplus_end(keep_bytes) else { return Ok(false) };
        let allowed = backup.map_or(wanted, |backup| stored.purgeable_end(backup).min(wanted));
        // Entry 0 would go too, and without it no rebuild can begin.
        if backup.is_none() || allowed > 0 {
            self.purge_up_to(allowed, &stored).await?;
        }
        Ok(allowed < wanted)
    }

    /// Purges the entries up to `last`, as far as possible now.
    pub(crate) async fn purge_log_through(&self, last: u64) -> io::Result<()> {
        // A registry without writes flushes only for a snapshot.
        if self.store.flushed_index() < last {
            return self.raft.trigger().snapshot().await.map_err(|e| io::Error::other(format!("{e}")));
        }
        let Some(stored) = LogSize::estimate(&self.log)? else { return Ok(()) };
        self.purge_up_to(last, &stored).await
    }

    /// The last applied command that is older than `time`, unless it was purged.
    pub(crate) fn last_command_before(&self, time: Timestamp) -> io::Result<Option<u64>> {
        let mut unknown = purged(&self.log)?.map_or(0, |id| id.index + 1)..self.store.applied() + 1;
        let mut found = None;
        // The search begins with the first entry. Mostly that is young enough, and no other segment has to be read.
        let mut probe = unknown.start;
        while !unknown.is_empty() {
            match first_command(&self.log, probe..unknown.end)? {
                Some((index, at)) if at < time => {
                    found = Some(index);
                    unknown.start = index + 1;
                }
                _ => unknown.end = probe,
            }
            probe = unknown.start.midpoint(unknown.end);
        }
        Ok(found)
    }

    async fn purge_up_to(&self, last: u64, stored: &LogSize) -> io::Result<()> {
        // Entries that are not in the state file yet are needed after a restart.
        let purge_target = last.min(self.store.flushed_index());
        let (snapshot, matched) = self.snapshot_and_matched();
        let purge_target =
            match self.snapshot_sender.keep_from(matched.as_ref(), stored.first + stored.count - 1, C::now())
            {
                Some(index) => purge_target.min(index.saturating_sub(1)),
                None => purge_target,
            };

        let stopped = |e| io::Error::other(format!("{e}"));
        if snapshot.is_none_or(|at| at < purge_target) {
            // the next call will find the snapshot and purge
            return self.raft.trigger().snapshot().await.map_err(stopped);
        }
        if purge_target < stored.first {
            return Ok(());
        }

        tracing::debug!(upto = purge_target, "purging the log");
        self.leader_state.purge_target.fetch_max(purge_target, Ordering::Relaxed);
        self.raft.trigger().purge_log(purge_target).await.map_err(stopped)
    }

    /// The last index that the snapshot covers. On the leader also the index that each peer is known to have.
    fn snapshot_and_matched(&self) -> (Option<u64>, Option<BTreeMap<u64, u64>>) {
        let metrics = self.raft.metrics();
        let m = metrics.borrow_watched();
        let matched = m
            .replication
            .as_ref()
            .map(|all| all.iter().map(|(id, at)| (*id, at.as_ref().map_or(0, |id| id.index))).collect());
        (m.snapshot.as_ref().map(|id| id.index), matched)
    }
}

/// The index and the time of the first command in `range`. The entries of consensus have no time.
fn first_command(log: &Log, range: Range<u64>) -> io::Result<Option<(u64, Timestamp)>> {
    for index in range {
        match entry_at(log, index)?.map(|entry| entry.payload) {
            Some(Payload::Normal(command)) => return Ok(Some((index, command.at))),
            Some(Payload::Public(command)) => return Ok(Some((index, command.at))),
            Some(Payload::Blank | Payload::Membership(_)) | None => {}
        }
    }
    Ok(None)
}

impl LogSize {
    /// The last entry before the newest `keep_bytes`; `None` if too few come before them.
    fn surplus_end(&self, keep_bytes: u64) -> Option<u64> {
        let retained = keep_bytes / self.bytes_each.max(1);
        let surplus = self.count.saturating_sub(retained);
        (surplus >= PURGE_MIN.min(retained).max(1)).then(|| self.first + surplus - 1)
    }

    /// The last entry that a rebuild doesn't need, or that is beyond its limit.
    fn purgeable_end(&self, backup: BackupRetention) -> u64 {
        self.surplus_end(backup.max_bytes).unwrap_or(0).max(backup.index)
    }

    fn estimate(log: &Log) -> io::Result<Option<LogSize>> {
        let (_, last) = log.bounds()?;
        let Some((last, _)) = last else { return Ok(None) };
        let first = purged(log)?.map_or(0, |id| id.index + 1);
        let sample = log.read(last.saturating_sub(SAMPLE - 1).max(first)..last + 1)?;
        let bytes: usize = sample.iter().map(|entry| entry.len()).sum();
        // in a quiet registry each entry is written alone and takes a whole sector; ignoring that would fill the disk
        let bytes_each = ((bytes / sample.len().max(1)) as u64).max(FRAME_MIN);
        Ok(Some(LogSize { first, count: (last + 1).saturating_sub(first), bytes_each }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_after_a_backup_is_kept_up_to_a_limit() {
        let log = LogSize { first: 1, count: 10_000, bytes_each: 1000 };
        assert_eq!(log.surplus_end(2_000_000), Some(8_000));
        assert_eq!(log.purgeable_end(BackupRetention { index: 500, max_bytes: 20_000_000 }), 500);
        assert_eq!(log.purgeable_end(BackupRetention { index: 500, max_bytes: 8_000_000 }), 2_000);
    }
}
