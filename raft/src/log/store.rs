//! openraft's log, stored in `storage::Log`. One queue keeps all writes in order, and an append is acknowledged after
//! its fsync.

use super::recent_entries::RecentEntries;
use crate::{
    election_pacing::ElectionPacing,
    health::Measurements,
    long_work,
    timing_profile::TimingProfile,
    type_config::{LogId, Payload, RaftEntry, TypeConfig, Vote},
};
use openraft::{
    LogState, OptionalSend, RaftLogReader,
    storage::{IOFlushed, RaftLogStorage},
};
use parking_lot::Mutex;
use registry::engine::trace_spans::TraceSpans;
use std::{
    fmt::Debug,
    io,
    ops::{Bound, Range, RangeBounds},
    sync::Arc,
};
use storage::{Log, LogMetaKey, codec};
use tokio::sync::oneshot;

/// The most bytes of entries in one append. A larger entry travels alone.
pub(crate) const APPEND_BYTES_MAX: usize = 128 << 10;
/// Entries read at a time.
const READ_STEP: usize = 64;

/// A handle on a node's log.
pub struct LogStore<C: TypeConfig> {
    log: Arc<Log>,
    recent: Arc<Mutex<RecentEntries>>,
    measured: Arc<Measurements<C>>,
    pacing: Arc<ElectionPacing<C>>,
}

impl<C: TypeConfig> Clone for LogStore<C> {
    fn clone(&self) -> Self {
        LogStore {
            log: self.log.clone(),
            recent: self.recent.clone(),
            measured: self.measured.clone(),
            pacing: self.pacing.clone(),
        }
    }
}

impl<C: TypeConfig> LogStore<C> {
    /// A store without a node, for openraft's test suite.
    pub fn new(log: Arc<Log>) -> LogStore<C> {
        let measured = Arc::new(Measurements::default());
        let pacing = Arc::new(ElectionPacing::new(0, TimingProfile::REGION, measured.clone()));
        LogStore::observed(log, measured, pacing)
    }

    pub(crate) fn observed(
        log: Arc<Log>,
        measured: Arc<Measurements<C>>,
        pacing: Arc<ElectionPacing<C>>,
    ) -> LogStore<C> {
        LogStore { log, recent: Arc::default(), measured, pacing }
    }

    /// Times a write that needs a sync, from now until its callback.
    fn timed(&self, done: storage::WriteCallback) -> storage::WriteCallback {
        let measured = self.measured.clone();
        measured.disk.begin_write();
        Box::new(move |result| {
            measured.disk.end_write();
            done(result);
        })
    }

    /// Queues a write and waits for its callback.
    async fn write_and_wait(&self, queue: impl FnOnce(&Log, storage::WriteCallback)) -> io::Result<()> {
        let (sender, response) = oneshot::channel();
        queue(&self.log, Box::new(move |result| drop(sender.send(result))));
        match response.await {
            Ok(result) => result,
            Err(_) => Err(io::Error::other("the log writer has stopped")),
        }
    }
}

/// The last purged entry.
///
/// # Errors
/// The log can't be read.
pub(crate) fn purged(log: &Log) -> io::Result<Option<LogId>> {
    let (purged, _) = log.bounds()?;
    purged.map(|bytes| codec::decode_record(&bytes).map_err(io::Error::other)).transpose()
}

/// The last entry, even if it was purged.
///
/// # Errors
/// The log can't be read.
pub(crate) fn last_log_id(log: &Log) -> io::Result<Option<LogId>> {
    let (purged, last) = log.bounds()?;
    if let Some((_, record)) = last {
        let entry: RaftEntry = read_record(&record)?;
        return Ok(Some(entry.log_id));
    }
    purged.map(|bytes| read_record(&bytes)).transpose()
}

/// The entry at `index`, unless it was purged or doesn't exist yet.
pub(crate) fn entry_at(log: &Log, index: u64) -> io::Result<Option<RaftEntry>> {
    log.read(index..index.saturating_add(1))?.first().map(|record| read_record(record)).transpose()
}

/// An entry for readers outside of consensus: its index and its command. `None` for consensus' own entries, and
/// for all of an edge.
pub type LoggedEntry = (u64, Option<registry::StampedRequest>);

/// The entries of `range` in order, as many as fit in `max_bytes`, but at least one. Ends early if the log does.
///
/// # Errors
/// The log can't be read.
pub fn read_commands(log: &Log, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<LoggedEntry>> {
    let mut bytes = 0;
    let mut found = Vec::new();
    for from in range.clone().step_by(READ_STEP) {
        let to = range.end.min(from + READ_STEP as u64);
        let records = log.read(from..to)?;
        if records.is_empty() {
            break;
        }

        for record in records {
            bytes += record.len();
            if bytes > max_bytes && !found.is_empty() {
                return Ok(found);
            }

            let RaftEntry { log_id, payload } = read_record(&record)?;
            let command = match payload {
                Payload::Normal(command) => Some(command),
                Payload::Blank | Payload::Membership(_) | Payload::Public(_) => None,
            };
            found.push((log_id.index, command));
        }
    }
    Ok(found)
}

/// The last entry that the log knows to be committed. Later ones may be too.
///
/// # Errors
/// The record can't be read.
pub(crate) fn committed(log: &Log) -> io::Result<Option<u64>> {
    Ok(committed_log_id(log)?.map(|id| id.index))
}

pub(crate) fn committed_log_id(log: &Log) -> io::Result<Option<LogId>> {
    match log.get_meta(LogMetaKey::Committed) {
        // The record itself holds an `Option`.
        Some(record) => read_record(&record),
        None => Ok(None),
    }
}

pub(crate) fn vote(log: &Log) -> io::Result<Option<Vote>> {
    log.get_meta(LogMetaKey::Vote).map(|bytes| read_record(&bytes)).transpose()
}

fn read_record<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> io::Result<T> {
    let decoded = long_work::run(long_work::is_large(bytes), || codec::decode_record(bytes));
    decoded.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

fn half_open(range: &impl RangeBounds<u64>) -> Range<u64> {
    let start = match range.start_bound() {
        Bound::Included(index) => *index,
        Bound::Excluded(index) => index + 1,
        Bound::Unbounded => 0,
    };
    let end = match range.end_bound() {
        Bound::Included(index) => index.saturating_add(1),
        Bound::Excluded(index) => *index,
        Bound::Unbounded => u64::MAX,
    };
    start..end
}

impl<C: TypeConfig> RaftLogReader<C> for LogStore<C> {
    /// For the state machine, which reads each entry once.
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<RaftEntry>> {
        let range = half_open(&range);
        let records = self.log.read(range.clone())?;

        let mut entries = Vec::with_capacity(records.len());
        for (record, index) in records.iter().zip(range) {
            let recent = self.recent.lock().take(index, record);
            match recent {
                Some(entry) => entries.push(entry),
                None => entries.push(read_record(record)?),
            }
        }
        Ok(entries)
    }

    /// For replication: as many entries as fit in one message, but at least one.
    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<RaftEntry>> {
        // The log also returns the record that crosses the limit.
        let mut records = self.log.read_limited(start..end, APPEND_BYTES_MAX)?;
        let bytes: usize = records.iter().map(|record| record.len()).sum();
        if bytes > APPEND_BYTES_MAX && records.len() > 1 {
            records.pop();
        }

        let mut entries = Vec::with_capacity(records.len());
        for (record, index) in records.iter().zip(start..) {
            // The entry stays among the recent ones, for the other peers and for apply.
            let recent = self.recent.lock().get(index, record);
            match recent {
                Some(entry) => entries.push(entry),
                None => entries.push(read_record(record)?),
            }
        }
        Ok(entries)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        vote(&self.log)
    }
}

impl<C: TypeConfig> RaftLogStorage<C> for LogStore<C> {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<C>> {
        Ok(LogState { last_purged_log_id: purged(&self.log)?, last_log_id: last_log_id(&self.log)? })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let bytes = codec::encode_shared_record(vote);

        // Only the choice of a candidate must be durable before it is used. That it has won can go with the next sync:
        // after a crash, its next heartbeat says so again, and a former leader never resumes.
        let is_chosen = self::vote(&self.log)?.is_some_and(|stored| stored.leader_id == vote.leader_id);
        if vote.committed && is_chosen {
            self.write_and_wait(|log, done| log.put_meta_deferred(LogMetaKey::Vote, bytes, done)).await?;
        } else {
            self.pacing.begin_storing_vote();
            self.write_and_wait(|log, done| log.put_meta(LogMetaKey::Vote, bytes, self.timed(done))).await?;
        }
        self.pacing.vote_stored(vote, self.measured.disk.expected_sync());
        Ok(())
    }

    /// Returns without waiting for the disk, because openraft awaits this before every apply: `put_meta_deferred` calls
    /// back as soon as the record is queued. It is written with the next sync, in order behind the earlier appends.
    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        self.pacing.entry_committed();
        let bytes = codec::encode_shared_record(&committed);
        self.write_and_wait(|log, done| log.put_meta_deferred(LogMetaKey::Committed, bytes, done)).await
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        committed_log_id(&self.log)
    }

    /// Returns once the entries are queued and readable. `flushed` tells openraft when they are durable.
    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<C>) -> io::Result<()>
    where
        I: IntoIterator<Item = RaftEntry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut spans = TraceSpans::new("log");
        let entries = entries.into_iter();
        let (count, _) = entries.size_hint();
        let mut records = Vec::with_capacity(count);
        for entry in entries {
            if let Payload::Normal(stamped) = &entry.payload {
                spans.add(&stamped.request);
            }
            let record = codec::encode_shared_record(&entry);
            records.push((entry.log_id.index, record.clone()));
            self.recent.lock().insert(record, entry);
        }

        if let Some((last_index, _)) = records.last() {
            self.measured.backlog.append(*last_index, records.iter().map(|(_, record)| record.len()).sum());
        }

        let done = move |result| {
            flushed.io_completed(result);
            // The spans end only here, so that they include the sync.
            spans.end();
        };
        self.log.append(records, self.timed(Box::new(done)));
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let last_index = last.map(|id| id.index);
        // This error ends consensus, so `log_conflict` refuses such a leader earlier.
        if last_index < committed(&self.log)? {
            return Err(io::Error::other(
                "a leader tried to cut committed entries: the voters went back in time; keep this node's files",
            ));
        }

        self.measured.backlog.truncate_after(last_index);
        self.write_and_wait(|log, done| log.truncate_after(last_index, self.timed(done))).await
    }

    /// Returns without waiting for the disk, because heartbeats wait for this. If a crash loses the purge, the log is
    /// only longer. If the purge fails, the next write reports it.
    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        self.log.purge(upto.index, codec::encode_shared_record(&upto), Box::new(drop));
        Ok(())
    }
}
