//! Rebuilds a node's state from its own log, for a node whose state is damaged and that has no sound peer. This happens
//! before consensus starts.
//!
//! Only what the log knows to be committed is applied, and consensus decides about the rest as after any restart. For a
//! log with the entries 101 to 200:
//!
//! ```text
//! backup at 150   the log is applied from 151 on
//! backup at  90   the archived log gives 91 to 100, and the log the rest
//! ```
//! A log that was never purged needs no backup.

use super::{
    download::{RepairError, continue_log, ensure_fits},
    recovery::flush_store,
};
use crate::{
    apply::state_machine::{ReplicationMeta, next_steps, replication_meta},
    log::{self, store::LoggedEntry},
    type_config::{Payload, RaftEntry},
};
use registry::{
    Timestamp,
    cluster::node::{self, NodeRole, NodeState},
    engine::{
        apply::{CommittedEntry, apply_batch},
        tables::NODE,
    },
};
use std::{collections::BTreeSet, io, sync::Arc};
use storage::{Log, LogMetaKey, Read, StorageError, Store, codec};

/// How many entries are applied in one transaction. Some have a megabyte.
const BATCH: usize = 64;
/// Progress is logged each time this many entries are applied.
const PROGRESS_ENTRIES: u64 = 100_000;

/// Where a log begins and ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogExtent {
    /// The last entry that is gone.
    pub purged: Option<u64>,
    pub last: u64,
    /// The time of the last entry, if it is a command that is still there.
    pub last_time: Option<Timestamp>,
}

impl LogExtent {
    /// # Errors
    /// The log can't be read.
    pub fn of(log: &Log) -> io::Result<LogExtent> {
        let purged = log::store::purged(log)?.map(|id| id.index);
        let last = log::store::last_log_id(log)?.map_or(0, |id| id.index);
        let entry = log::store::read_commands(log, last..last + 1, 0)?.pop().and_then(|(_, entry)| entry);
        Ok(LogExtent { purged, last, last_time: entry.map(|entry| entry.at) })
    }

    /// The entries of that log from `from` on, committed or not, as many as fit in `max_bytes`.
    ///
    /// # Errors
    /// The log can't be read.
    pub fn read(&self, log: &Log, from: u64, max_bytes: usize) -> io::Result<Vec<LoggedEntry>> {
        log::store::read_commands(log, from..self.last + 1, max_bytes)
    }
}

/// A state that is being brought up to a log. Nothing else may write to either meanwhile.
pub struct StateRebuild {
    store: Arc<Store>,
    log: Arc<Log>,
    head: ReplicationMeta,
    /// Whether the archived log had an entry of consensus. It doesn't say whether that changed the membership.
    may_lack_membership: bool,
}

impl StateRebuild {
    /// `store` is empty, or has a state of this cluster with its remembered outcomes.
    ///
    /// # Errors
    /// The replication data in its header can't be read, or the log is an edge's, which has no commands.
    pub fn new(store: Arc<Store>, log: Arc<Log>) -> Result<StateRebuild, RepairError> {
        if log.get_meta(LogMetaKey::Public).is_some() {
            return Err(RepairError::OtherRole);
        }
        let head = replication_meta(store.view().header())?;
        Ok(StateRebuild { store, log, head, may_lack_membership: false })
    }

    /// Applies the next entries of the archived log. They must end where the node's own log begins, or before.
    ///
    /// # Errors
    /// An error of the state.
    pub fn apply_archived(&mut self, entries: Vec<LoggedEntry>) -> Result<(), RepairError> {
        self.may_lack_membership |= entries.iter().any(|(_, entry)| entry.is_none());
        for (index, entry) in &entries {
            self.head.history = self.head.history.after(*index, entry.as_ref());
        }
        let meta = self.store.view().header().meta.clone();
        let step = |(index, entry): LoggedEntry| CommittedEntry { index, meta: meta.clone(), entry };
        let steps = Vec::from_iter(entries.into_iter().map(step));
        Ok(steps.chunks(BATCH).try_for_each(|batch| self.apply(batch))?)
    }

    /// Applies the node's own log, and makes the state durable. `nodes` are the numbers in the node's configuration.
    ///
    /// Returns by how much the digest misses the rows. The rules have just computed both from a verified state, so an
    /// offset comes from a defect, and is accepted.
    ///
    /// # Errors
    /// The log doesn't continue the state, the members are unknown, or the disk failed or is full.
    pub fn finish(mut self, nodes: &[u64]) -> Result<u128, RepairError> {
        if let Some(purged) = log::store::purged(&self.log)?
            && self.head.last_log_id.is_none_or(|own| own.index < purged.index)
        {
            if self.head.last_log_id.is_none() || self.store.applied() != purged.index {
                return Err(RepairError::Gap { reached: self.store.applied(), purged: purged.index });
            }
            self.head.last_log_id = Some(purged);
        }
        self.head.last_log_id.map_or(Ok(()), |last| ensure_fits(&self.log, last))?;

        self.apply_log()?;
        if self.may_lack_membership && !self.has_expected_members(nodes)? {
            return Err(RepairError::UnknownMembers);
        }

        if let Some(last) = self.head.last_log_id {
            self.store.begin().commit(last.index, codec::encode_shared_record(&self.head));
            flush_store(&self.store)?;
            continue_log(&self.log, last)?;
        }
        let offset = storage::digest_offset(&self.store.view())?;
        if offset != 0 {
            self.store.accept_digest_offset(offset)?;
        }
        Ok(offset)
    }

    fn apply_log(&mut self) -> Result<(), RepairError> {
        let end = log::store::committed(&self.log)?.map_or(0, |index| index + 1);
        loop {
            let from = self.head.last_log_id.map_or(0, |id| id.index + 1);
            let mut entries = Vec::new();
            for bytes in self.log.read(from..end.clamp(from, from + BATCH as u64))? {
                let entry: RaftEntry = codec::decode_record(&bytes)?;
                if entry.log_id.index != from + entries.len() as u64 {
                    return Err(RepairError::ContradictsLog);
                }
                self.may_lack_membership &= !matches!(entry.payload, Payload::Membership(_));
                entries.push(entry);
            }
            let steps = next_steps(&mut self.head, entries);
            if steps.is_empty() {
                return Ok(());
            }
            self.apply(&steps)?;
        }
    }

    fn apply(&self, steps: &[CommittedEntry]) -> Result<(), StorageError> {
        apply_batch(&self.store, steps)?;
        if steps.iter().any(|step| step.index % PROGRESS_ENTRIES == PROGRESS_ENTRIES - 1) {
            tracing::info!(applied = self.store.applied(), "rebuilding the state");
        }
        if self.store.should_freeze() { flush_store(&self.store) } else { Ok(()) }
    }

    /// Whether the backup's membership still holds. With an outdated one, this node could elect a second leader. A node
    /// is allocated before it joins and marked before it is expelled, so the state shows each change of the voters.
    fn has_expected_members(&self, configured: &[u64]) -> Result<bool, StorageError> {
        let view = self.store.view();
        let membership = self.head.membership.membership();
        let members: BTreeSet<u64> = membership.nodes().map(|(id, _)| *id).collect();
        let voters: BTreeSet<u64> = membership.voter_ids().collect();

        // Lower numbers belong to the cluster from which this one was restored.
        let lowest = members.first().copied().unwrap_or(0);
        for row in view.range(&NODE, lowest..) {
            let (id, known) = row?;
            let is_live = known.state == NodeState::Allocated;
            let votes = is_live && known.role == NodeRole::Voter;
            if members.contains(&id) != is_live || voters.contains(&id) != votes {
                return Ok(false);
            }
        }
        for id in configured {
            if !members.contains(id) && !node::is_removed(&view, *id)? {
                return Ok(false);
            }
        }
        Ok(membership.get_joint_config().len() == 1)
    }
}
