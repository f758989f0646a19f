//! The history of the node that uses the archive.

use super::HistoryPoint;
use crate::{BackupCatalog, BackupError};
use raft::{HistoryHash, LoggedEntry};
use registry::{MINUTE_MS, Timestamp};
use std::{io, sync::Arc};
use storage::StateHeader;
use tokio::task::spawn_blocking;

/// How many hashes are computed at least, once the log has to be read.
const REWIND_MIN: u64 = 4096;

/// A node's own log.
pub trait LocalLog: Send + Sync {
    fn node(&self) -> u64;

    /// Names the node and its machine, for an operator who chooses among histories.
    fn writer(&self) -> String;

    /// If so, no other node can have committed entries that this one lacks.
    fn is_only_voter(&self) -> bool;

    /// The registry's time, by this node's clock.
    fn now(&self) -> Timestamp;

    /// The header of the applied state.
    fn header(&self) -> StateHeader;

    /// The first entry that was not purged.
    fn first(&self) -> u64;

    /// The last entry, applied or not.
    ///
    /// # Errors
    /// The log can't be read.
    fn last(&self) -> io::Result<u64>;

    /// The committed entries from `from` on that fit into one file of the archive. It may block.
    ///
    /// # Errors
    /// The log can't be read.
    fn read(&self, from: u64) -> io::Result<Vec<LoggedEntry>>;
}

/// How archived entries compare with a node's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Agreement {
    /// No command could be compared. Entries of consensus look the same in every history.
    Unknown,
    Equal,
    Different,
}

impl Agreement {
    /// Compares the entries that both have.
    pub(crate) fn of(archived: &[LoggedEntry], own: &[LoggedEntry]) -> Agreement {
        let compare = |logged: &LoggedEntry| match own.binary_search_by_key(&logged.0, |(index, _)| *index) {
            Ok(position) if own[position] != *logged => Agreement::Different,
            Ok(_) if logged.1.is_some() => Agreement::Equal,
            _ => Agreement::Unknown,
        };
        archived.iter().map(compare).max().unwrap_or(Agreement::Unknown)
    }
}

/// A node's history up to the entry that it had applied when this value was made.
pub(crate) struct LocalHistory {
    pub(crate) log: Arc<dyn LocalLog>,
    pub(crate) end: HistoryPoint,
    pub(crate) time: Timestamp,
    /// The earliest point that was computed so far, and the hashes from `end` back to it.
    earliest: HistoryPoint,
    hashes: Vec<HistoryHash>,
}

impl LocalHistory {
    pub(crate) fn new(log: &Arc<dyn LocalLog>) -> Result<LocalHistory, BackupError> {
        let header = log.header();
        let end = HistoryPoint::of(&header)?;
        let time = Timestamp(header.state_time);
        Ok(LocalHistory { log: log.clone(), end, time, earliest: end, hashes: vec![end.hash] })
    }

    /// Begins later if the log was purged.
    pub(crate) async fn read(&self, from: u64) -> Result<Vec<LoggedEntry>, BackupError> {
        let log = self.log.clone();
        spawn_blocking(move || log.read(from.max(log.first()))).await?.map_err(BackupError::state)
    }

    /// Whether an entry after the applied ones can be of this history. After a crash, even an only voter has archived
    /// entries that it has not applied again yet.
    pub(crate) fn may_lag_behind(&self, index: u64) -> Result<bool, BackupError> {
        Ok(!self.log.is_only_voter() || index <= self.log.last().map_err(BackupError::state)?)
    }

    /// Whether this node is up to date, and its cluster can't have reached the time `at` yet.
    pub(crate) fn is_in_future(&self, at: Timestamp) -> bool {
        let now = self.log.now();
        let is_current = (now.0 - self.time.0).abs() <= MINUTE_MS;
        is_current && at > now.plus_ms(MINUTE_MS)
    }

    /// `None` if the log doesn't reach that point.
    pub(crate) async fn has(&mut self, point: HistoryPoint) -> Result<Option<bool>, BackupError> {
        if point.index + 1 >= self.log.first() {
            self.rewind(point.index).await?;
        }
        Ok(self.known_hash(point.index).map(|hash| hash == point.hash))
    }

    /// The first entry from `from` on with which an archive can begin, and the hash before it. Once the history has an
    /// identity, that is no legacy point: it would claim to continue any legacy log.
    pub(crate) async fn first_from(&mut self, from: u64) -> Result<(u64, HistoryHash), BackupError> {
        let from = from.max(self.log.first());
        if self.end.is_legacy() {
            let first = self.read(from).await?.first().map_or(from, |(index, _)| *index);
            return Ok((first, HistoryHash::NONE));
        }

        let wanted = from.saturating_sub(1);
        self.rewind(wanted).await?;
        let lowest = self.earliest.index + u64::from(self.earliest.is_legacy());
        let index = wanted.clamp(lowest, self.end.index);
        Ok((index + 1, self.hashes[(self.end.index - index) as usize]))
    }

    fn known_hash(&self, index: u64) -> Option<HistoryHash> {
        let distance = usize::try_from(self.end.index.checked_sub(index)?).ok()?;
        self.hashes.get(distance).copied().or(self.earliest.is_legacy().then_some(HistoryHash::NONE))
    }

    /// Computes the hashes back to `index`, as far as the log reaches.
    async fn rewind(&mut self, index: u64) -> Result<(), BackupError> {
        let last = self.earliest.index;
        if index >= last || self.earliest.is_legacy() {
            return Ok(());
        }
        let from = index.min(last.saturating_sub(REWIND_MIN)) + 1;
        let log = self.log.clone();
        let read = spawn_blocking(move || summands(&*log, from, last)).await?;

        for summand in read.map_err(BackupError::state)?.into_iter().rev() {
            self.earliest =
                HistoryPoint { index: self.earliest.index - 1, hash: self.earliest.hash.before(summand) };
            self.hashes.push(self.earliest.hash);
            if self.earliest.is_legacy() {
                break;
            }
        }
        Ok(())
    }
}

/// Those of the entries from `from` to `last` that the log still has.
fn summands(log: &dyn LocalLog, from: u64, last: u64) -> io::Result<Vec<u64>> {
    let mut found = Vec::new();
    let mut next = from;
    while next.max(log.first()) <= last {
        let entries = log.read(next.max(log.first()))?;
        let (Some((first, _)), Some((end, _))) = (entries.first(), entries.last()) else {
            return Err(io::Error::other(format!("entry {next} is no longer in this node's log")));
        };
        // A purge has overtaken the reading.
        if *first != next {
            found.clear();
        }
        let wanted = entries.iter().take_while(|(index, _)| *index <= last);
        found.extend(wanted.map(|(index, command)| HistoryHash::summand(*index, command.as_ref())));
        next = end + 1;
    }
    Ok(if next > last { found } else { Vec::new() })
}

impl BackupCatalog {
    /// Leaves out the last backups, until the newest is one of a state that this node has had. It sends no request.
    /// `known` is such a backup from an earlier call, which saves reading the log again.
    ///
    /// # Errors
    /// The log can't be read.
    pub async fn end_with_own(
        &mut self,
        log: &Arc<dyn LocalLog>,
        known: Option<HistoryPoint>,
    ) -> Result<(), BackupError> {
        let mut own = LocalHistory::new(log)?;
        while let Some(newest) = self.backups.last() {
            let point = newest.point();
            let is_past = point.index <= own.end.index && newest.at() <= own.time;
            if is_past && (known == Some(point) || own.has(point).await? != Some(false)) {
                break;
            }
            self.backups.pop();
        }
        Ok(())
    }
}
