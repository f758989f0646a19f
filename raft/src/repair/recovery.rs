//! Starts a new cluster from the data of one that is lost. One node begins with the old state, but with new terms,
//! members and votes. Log indexes continue, because the journal uses them. Works only on the files of a stopped node.

use crate::{
    apply::state_machine::{self, ReplicationMeta},
    history_hash::HistoryHash,
    log::{
        self,
        store::{LoggedEntry, read_commands},
    },
    type_config::{Leader, LogId, Membership, NodeInfo, RaftRole, Vote},
};
use registry::engine::feature_level;
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    sync::Arc,
};
use storage::{FlushOutcome, Log, LogMetaKey, Read, StateHeader, StorageError, Store, codec};

/// The term in which the state was taken over. The first election begins the next one.
const TERM: u64 = 1;

/// Turns the state in `store` into that of a new cluster. Its only member is the voter `id` at address `raft`. Begins
/// its log, which must be new. `incarnation` is a random number.
///
/// # Errors
/// An error of the state or the log.
pub fn bootstrap_from_state(
    store: &Store,
    log: &Log,
    id: u64,
    raft: String,
    incarnation: u128,
) -> Result<(), StorageError> {
    let members = BTreeMap::from([(id, NodeInfo { role: RaftRole::Voter, incarnation, raft })]);
    bootstrap_from_copy(store, log, id, members)
}

/// The same for one of several `members`. Each must begin with a copy of the same state, and with the same `members`.
///
/// # Errors
/// An error of the state or the log, or `id` is no member.
pub fn bootstrap_from_copy(
    store: &Store,
    log: &Log,
    id: u64,
    members: BTreeMap<u64, NodeInfo>,
) -> Result<(), StorageError> {
    // All copies must name the same leader of their last entry.
    let first = members.keys().next().copied().unwrap_or(id);
    let incarnation_of = |id: u64| {
        let member = members.get(&id).ok_or_else(|| StorageError::Misuse(format!("node {id} is no member")));
        member.map(|member| member.incarnation)
    };
    let incarnation = incarnation_of(id)?;

    // The new cluster has a history of its own. Its log lacks the entry that would begin the hash.
    let has_identity = feature_level::current(&store.view())? >= feature_level::HISTORY_IDENTITY_SINCE;
    let history =
        if has_identity { HistoryHash::new(incarnation_of(first)? as u64 | 1) } else { HistoryHash::NONE };

    let index = store.view().header().index;
    let last = LogId::new(Leader { term: TERM, node_id: first }, index);
    let voters: BTreeSet<u64> =
        members.iter().filter(|(_, member)| member.role == RaftRole::Voter).map(|(id, _)| *id).collect();
    let membership = openraft::Membership::new(vec![voters], members)
        .map_err(|e| StorageError::Misuse(format!("no cluster of node {id}: {e}")))?;
    let head = ReplicationMeta {
        last_log_id: Some(last),
        membership: Membership::new(Some(last), membership),
        history,
        is_public: false,
    };
    store.begin().commit(index, codec::encode_record(&head).into());
    flush_store(store)?;

    let record = |value: Vec<u8>| -> Arc<[u8]> { value.into() };
    log.put_meta(LogMetaKey::Incarnation, record(codec::encode_record(&incarnation)), Box::new(drop));
    log.put_meta(LogMetaKey::Vote, record(codec::encode_record(&Vote::new(TERM, first))), Box::new(drop));
    log.purge(index, record(codec::encode_record(&last)), Box::new(drop));
    log.flush().map_err(StorageError::Io)
}

/// Writes everything in memory to the state file. Only for a store without a log.
///
/// # Errors
/// An error of the file.
pub fn flush_store(store: &Store) -> Result<(), StorageError> {
    while store.freeze() {
        while !matches!(store.flush(Some(u64::MAX))?, FlushOutcome::Nothing) {}
    }
    Ok(())
}

/// The members in a state's header.
///
/// # Errors
/// The replication data in the header can't be read.
pub fn stored_members(header: &StateHeader) -> Result<BTreeMap<u64, NodeInfo>, StorageError> {
    let membership = state_machine::replication_meta(header)?.membership;
    Ok(membership.membership().nodes().map(|(id, node)| (*id, node.clone())).collect())
}

/// The log of a stopped node.
pub struct RecoveredLog<'a> {
    log: &'a Log,
    /// The last entry that is certainly committed. Later ones may be too.
    pub committed: u64,
    /// The last entry.
    pub last: u64,
}

impl<'a> RecoveredLog<'a> {
    /// # Errors
    /// The log can't be read, or doesn't continue where the state ends.
    pub fn open(log: &'a Log, store: &Store) -> Result<RecoveredLog<'a>, StorageError> {
        let applied = store.view().header().index;
        let purged = log::store::purged(log).map_err(StorageError::Io)?.map_or(0, |id| id.index);
        if purged > applied {
            let reason =
                format!("the state ends at entry {applied}, but the log begins after entry {purged}");
            return Err(StorageError::corrupt(reason));
        }
        let (_, last) = log.bounds().map_err(StorageError::Io)?;
        let committed = log::store::committed(log).map_err(StorageError::Io)?.unwrap_or(0).max(applied);
        let last = last.map_or(0, |(index, _)| index).max(applied);
        Ok(RecoveredLog { log, committed: committed.min(last), last })
    }

    /// Some entries from `from` on. Empty at the end of the log.
    ///
    /// # Errors
    /// The log can't be read.
    pub fn read(&self, from: u64) -> io::Result<Vec<LoggedEntry>> {
        /// Bytes read at a time.
        const STEP: usize = 8 << 20;
        read_commands(self.log, from..self.last + 1, STEP)
    }
}
