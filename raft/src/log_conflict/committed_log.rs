//! Compares what two nodes have committed. This node has entries 1 to 150 of term 2, and a voter was rolled back to 50:
//!
//! ```text
//! it has committed  60 in term 3   the terms show it: they never fall along a log
//! it has committed 300 in term 3   its entry 150 has another log ID
//! it has repeated term 2           its entry 150 has another time and svTRID
//! it has purged entry 150          its journal, which is never purged, has another last row up to 150
//! ```
//! An edge has the same log IDs, times and svTRIDs, but a short log, and only the journal's last row. A voter that has not
//! reached that row yet compares its time.

use crate::{
    apply::state_machine::replication_meta,
    log,
    type_config::{LogId, Payload, RaftEntry},
};
use registry::{
    SvTrid, Timestamp,
    engine::journal::JournalKey,
    public::{self, JournalEnd},
};
use serde::{Deserialize, Serialize};
use std::{cmp::Ordering, io};
use storage::{Log, Read, Store};

/// Identifies an entry. Its log ID alone doesn't, because a voter that was rolled back can repeat a term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EntryFingerprint {
    id: LogId,
    /// `None` for an entry of consensus, and for one that was purged.
    command: Option<(Timestamp, SvTrid)>,
}

impl EntryFingerprint {
    pub(crate) fn of(entry: &RaftEntry) -> EntryFingerprint {
        let command = match &entry.payload {
            Payload::Normal(stamped) => Some((stamped.at, stamped.request.svtrid)),
            Payload::Public(command) => Some((command.at, command.svtrid)),
            Payload::Blank | Payload::Membership(_) => None,
        };
        EntryFingerprint { id: entry.log_id, command }
    }
}

/// The key and time of the journal's last row up to an index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct JournalFingerprint {
    up_to: u64,
    last_row: Option<(JournalKey, Timestamp)>,
}

/// What a node has committed, at the places that the requester can check.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct LogSample {
    last: Option<EntryFingerprint>,
    /// At the requester's commit index, if that entry is committed here and not purged.
    requested: Option<EntryFingerprint>,
    /// Up to the last entry that both have applied, or else up to an edge's last one.
    journal: Option<JournalFingerprint>,
}

impl LogSample {
    pub(crate) fn has_requested_entry(&self) -> bool {
        self.requested.is_some()
    }
}

/// How this node's log relates to what a peer has committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LogRelation {
    Includes,
    /// The peer has committed more. A leader that finds this is stale, or will find a conflict after its next commit.
    Behind,
    Conflict,
}

/// What this node had committed at one moment.
pub(crate) struct CommittedLog<'a> {
    log: &'a Log,
    /// `None` during a repair.
    store: Option<&'a Store>,
    /// The log's own commit index. Above it the log can have stale entries, even if a snapshot has advanced the state.
    logged_index: Option<u64>,
    pub(crate) last: Option<LogId>,
}

impl<'a> CommittedLog<'a> {
    /// `known` is an entry that is committed, although a crash may have lost the log's record of that.
    pub(crate) fn read(
        log: &'a Log,
        store: Option<&'a Store>,
        known: Option<LogId>,
    ) -> io::Result<CommittedLog<'a>> {
        let logged = log::store::committed_log_id(log)?;
        let logged_index = logged.map(|id| id.index);
        let applied = match store {
            // This is the usual case, and saves each append the decoding of the membership.
            Some(store) if Some(store.applied()) <= logged_index => None,
            Some(store) => replication_meta(store.view().header()).map_err(io::Error::other)?.last_log_id,
            None => log::store::purged(log)?,
        };
        Ok(CommittedLog { log, store, logged_index, last: logged.max(applied).max(known) })
    }

    pub(crate) fn index(&self) -> u64 {
        self.last.map_or(0, |id| id.index)
    }

    pub(crate) fn applied(&self) -> u64 {
        self.store.map_or(0, Store::applied)
    }

    /// The sample for a peer with these indexes.
    pub(crate) fn sample(&self, committed: u64, applied: u64) -> io::Result<LogSample> {
        let stored = self.entry(self.index())?;
        let last = self.last.map(|id| {
            stored.filter(|entry| entry.id == id).unwrap_or(EntryFingerprint { id, command: None })
        });
        let requested = if committed == self.index() { last } else { self.committed_entry(committed)? };
        Ok(LogSample { last, requested, journal: self.journal(applied.min(self.applied())) })
    }

    pub(crate) fn compare(&self, sample: &LogSample) -> io::Result<LogRelation> {
        let Some(last) = sample.last else { return Ok(LogRelation::Includes) };

        let mut has_common_command = false;
        for theirs in sample.requested.filter(|entry| *entry != last).into_iter().chain([last]) {
            let is_same = self.has_same_command(&theirs)?;
            if is_same == Some(false) || self.excludes(theirs.id)? {
                return Ok(LogRelation::Conflict);
            }
            has_common_command |= is_same == Some(true);
        }

        // The entries decide if they can, because a journal also differs in a state that is merely wrong.
        let differs = |theirs: JournalFingerprint| {
            self.journal(theirs.up_to).is_some_and(|own| own != theirs) || self.is_too_early(theirs)
        };
        if !has_common_command && sample.journal.is_some_and(differs) {
            return Ok(LogRelation::Conflict);
        }

        // A new leader has entries that it doesn't yet know to be committed.
        if Some(last.id) <= self.last || self.entry(last.id.index)?.is_some_and(|own| own.id == last.id) {
            Ok(LogRelation::Includes)
        } else {
            Ok(LogRelation::Behind)
        }
    }

    /// Whether a log with this entry must lack something that is committed here.
    pub(crate) fn excludes(&self, id: LogId) -> io::Result<bool> {
        let Some(last) = self.last else { return Ok(false) };
        if !can_share_log(id, last) {
            return Ok(true);
        }
        // Nearly every message ends here, without a read of the log.
        if id.leader_id >= last.leader_id {
            return Ok(false);
        }

        match self.committed_entry(id.index)? {
            Some(own) => Ok(own.id != id),
            None => Ok(log::store::purged(self.log)?.is_some_and(|purged| !can_share_log(id, purged))),
        }
    }

    /// `None` unless both logs have a command with this log ID.
    pub(crate) fn has_same_command(&self, theirs: &EntryFingerprint) -> io::Result<Option<bool>> {
        let own = self.entry(theirs.id.index)?.filter(|own| own.id == theirs.id).and_then(|own| own.command);
        Ok(own.zip(theirs.command).map(|(own, theirs)| own == theirs))
    }

    fn entry(&self, index: u64) -> io::Result<Option<EntryFingerprint>> {
        Ok(log::store::entry_at(self.log, index)?.as_ref().map(EntryFingerprint::of))
    }

    fn committed_entry(&self, index: u64) -> io::Result<Option<EntryFingerprint>> {
        if Some(index) <= self.logged_index { self.entry(index) } else { Ok(None) }
    }

    /// `None` if it is unknown. The store reports a row that it can't read, and that must not stop replication.
    fn journal(&self, up_to: u64) -> Option<JournalFingerprint> {
        let view = self.store?.view();
        if up_to == 0 || view.header().index < up_to {
            return None;
        }
        // An edge knows only its last row.
        [up_to, view.header().index].into_iter().find_map(|up_to| {
            match public::last_journal_entry(&view, up_to).ok()? {
                JournalEnd::Known(last_row) => Some(JournalFingerprint { up_to, last_row }),
                JournalEnd::Unknown => None,
            }
        })
    }

    /// Whether a row of a later entry is older than this state. Along one log, the time never runs backwards.
    fn is_too_early(&self, theirs: JournalFingerprint) -> bool {
        let (Some(store), Some(((index, _), at))) = (self.store, theirs.last_row) else { return false };
        let view = store.view();
        index > view.header().index && at.0 < view.header().state_time
    }
}

/// Along one log, an entry never has an earlier leader than the entry before it.
fn can_share_log(a: LogId, b: LogId) -> bool {
    match a.index.cmp(&b.index) {
        Ordering::Less => a.leader_id <= b.leader_id,
        Ordering::Equal => a.leader_id == b.leader_id,
        Ordering::Greater => a.leader_id >= b.leader_id,
    }
}
