//! Checks after a drill that no acknowledged write is missing.
//!
//! The observer looks up each write in the part of its own log that it has applied. Every other node must then have
//! applied as much, and have the observer's history hash, which vouches for all earlier entries.

use super::{DrillError, DrillRunner, fault_requests::HistoryPosition};
use crate::consensus::RaftNode;
use parking_lot::Mutex;
use raft::{HistoryHash, LoggedEntry, RaftRole};
use registry::{Command, SvTrid};
use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};
use storage::Read;
use tokio::{task::spawn_blocking, time::sleep};

/// How much of the log is read at a time.
const READ_BYTES: usize = 1 << 20;
/// How long a node may go without applying an entry that it lacks.
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(15);
/// How long it may take in all. Its position is only its own word.
const CATCH_UP_TIMEOUT: Duration = Duration::from_mins(5);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Matches acknowledgements with the entries of the observer's log. It forgets each pair, so it stays small.
pub(super) struct WriteLedger {
    cluster: RaftNode,
    unmatched: Mutex<Unmatched>,
}

#[derive(Default)]
struct Unmatched {
    acknowledged: BTreeSet<SvTrid>,
    /// A write can be applied before its acknowledgement arrives.
    applied: BTreeSet<SvTrid>,
    /// The log was read up to this entry.
    read_to: u64,
}

impl Unmatched {
    fn add_acknowledged(&mut self, svtrid: SvTrid) {
        if !self.applied.remove(&svtrid) {
            self.acknowledged.insert(svtrid);
        }
    }

    fn add_applied(&mut self, svtrid: SvTrid) {
        if !self.acknowledged.remove(&svtrid) {
            self.applied.insert(svtrid);
        }
    }
}

impl WriteLedger {
    pub(super) fn new(cluster: &RaftNode) -> WriteLedger {
        let unmatched = Unmatched { read_to: cluster.store().applied(), ..Unmatched::default() };
        WriteLedger { cluster: cluster.clone(), unmatched: Mutex::new(unmatched) }
    }

    pub(super) fn acknowledge(&self, svtrid: SvTrid) {
        self.unmatched.lock().add_acknowledged(svtrid);
    }

    /// Reads the entries that were applied since the last call. Returns the index of the last one.
    pub(super) async fn read_log(&self) -> Result<u64, DrillError> {
        let applied = self.cluster.store().applied();
        loop {
            let read_to = self.unmatched.lock().read_to;
            if read_to >= applied {
                return Ok(read_to);
            }

            let entries = entries_after(&self.cluster, read_to).await?;
            let mut unmatched = self.unmatched.lock();
            for (index, stamped) in entries {
                unmatched.read_to = index;
                if let Some(request) = stamped.map(|stamped| stamped.request)
                    && matches!(request.command, Command::Heartbeat)
                    && request.svtrid.node == self.cluster.id()
                {
                    unmatched.add_applied(request.svtrid);
                }
            }
        }
    }

    /// How many acknowledged writes are not in the entries that were read.
    pub(super) fn missing(&self) -> u64 {
        self.unmatched.lock().acknowledged.len() as u64
    }
}

/// Some applied entries, beginning with the one after `index`.
async fn entries_after(cluster: &RaftNode, index: u64) -> Result<Vec<LoggedEntry>, DrillError> {
    let cluster = cluster.clone();
    let entries = spawn_blocking(move || cluster.read_entries(index + 1, READ_BYTES)).await?;
    let entries = entries.map_err(storage::StorageError::Io)?;
    if entries.first().is_none_or(|(first, _)| *first != index + 1) {
        return Err(DrillError::LogPurged(index + 1));
    }
    Ok(entries)
}

impl DrillRunner {
    /// Checks that a node has applied the same entries as this one, up to `index` at least.
    pub(super) async fn ensure_has_writes(&self, node: u64, index: u64) -> Result<(), DrillError> {
        let theirs = self.wait_for_entry(node, index).await?;
        // An edge has no history hash. It takes an entry only if the one before has the leader's log ID.
        if self.cluster.status().members.get(&node).is_some_and(|member| member.role == RaftRole::Edge) {
            return Ok(());
        }

        if !self.cluster.wait_until_applied(theirs.index, PROGRESS_TIMEOUT).await {
            return Err(DrillError::NotCompared { node, index: theirs.index });
        }
        if self.own_hash_at(theirs.index).await? != theirs.hash {
            return Err(DrillError::HistoryDiffers { node, index: theirs.index });
        }
        Ok(())
    }

    /// Waits until a node has applied an entry, as long as it makes progress.
    pub(super) async fn wait_for_entry(&self, node: u64, index: u64) -> Result<HistoryPosition, DrillError> {
        let mut applied = None;
        let latest = Instant::now() + CATCH_UP_TIMEOUT;
        let mut until = Instant::now() + PROGRESS_TIMEOUT;
        while Instant::now() < until.min(latest) {
            match self.position_of(node).await {
                Ok(position) if position.index >= index => return Ok(position),
                Ok(position) if Some(position.index) > applied => {
                    applied = Some(position.index);
                    until = Instant::now() + PROGRESS_TIMEOUT;
                }
                Ok(_) | Err(_) => {}
            }
            sleep(POLL_INTERVAL).await;
        }

        match applied {
            Some(applied) => Err(DrillError::WritesMissing { node, applied, index }),
            None => Err(DrillError::WritesUnknown(node)),
        }
    }

    /// This node must have applied that entry.
    async fn own_hash_at(&self, index: u64) -> Result<HistoryHash, DrillError> {
        // The hash is a sum, so the later entries can be taken out in any order.
        let HistoryPosition { index: last, mut hash } = self.own_position()?;
        let mut removed_to = index;
        while removed_to < last {
            let entries = entries_after(&self.cluster, removed_to).await?;
            for (at, command) in entries.into_iter().take_while(|(at, _)| *at <= last) {
                hash = hash.before(HistoryHash::summand(at, command.as_ref()));
                removed_to = at;
            }
        }
        Ok(hash)
    }

    pub(super) fn own_position(&self) -> Result<HistoryPosition, DrillError> {
        let view = self.cluster.store().view();
        Ok(HistoryPosition { index: view.header().index, hash: HistoryHash::of(view.header())? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_acknowledged_write_that_was_never_applied_is_missing() {
        let write = |seq| SvTrid { node: 1, boot: 7, seq };
        let mut unmatched = Unmatched::default();

        unmatched.add_acknowledged(write(1));
        unmatched.add_applied(write(1));
        // Applied first, and once more because it was sent again.
        unmatched.add_applied(write(2));
        unmatched.add_acknowledged(write(2));
        unmatched.add_applied(write(2));
        // Never acknowledged.
        unmatched.add_applied(write(3));
        unmatched.add_acknowledged(write(4));

        assert_eq!(Vec::from_iter(unmatched.acknowledged), [write(4)]);
    }
}
