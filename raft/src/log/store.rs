//! openraft's log, stored in `storage::Log`. One queue keeps all writes in order, and an append is acknowledged after
//! its fsync.

use super::recent_entries::RecentEntries;
use crate::type_config::{LogId, Payload, RaftEntry, TypeConfig, Vote};
use openraft::{
    LogState, OptionalSend, RaftLogReader,
    storage::{IOFlushed, RaftLogStorage},
};
use registry::engine::trace_spans::TraceSpans;
use std::{
    fmt::Debug,
    io,
    marker::PhantomData,
    ops::{Bound, Range, RangeBounds},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};
use storage::{Log, LogMetaKey, codec};
use tokio::sync::oneshot;

/// The most bytes of entries in one append. A larger entry travels alone.
const APPEND_BYTES_MAX: usize = 128 << 10;
/// Entries read at a time.
const READ_STEP: usize = 64;

/// A handle on a node's log.
pub struct LogStore<C> {
    log: Arc<Log>,
    recent: Arc<Mutex<RecentEntries>>,
    _config: PhantomData<fn() -> C>,
}

impl<C> Clone for LogStore<C> {
    fn clone(&self) -> Self {
        LogStore { log: self.log.clone(), recent: self.recent.clone(), _config: PhantomData }
    }
}

impl<C> LogStore<C> {
    pub fn new(log: Arc<Log>) -> LogStore<C> {
        LogStore { log, recent: Arc::default(), _config: PhantomData }
    }

    fn recent(&self) -> MutexGuard<'_, RecentEntries> {
        self.recent.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Queues a write and waits for its callback.
    async fn write_and_wait(&self, queue: impl FnOnce(&Log, storage::WriteCallback)) -> io::Result<()> {
        let (sender, response) = oneshot::channel();
        queue(&self.log, Box::new(move |result| drop(sender.send(result))));
        response.await.unwrap_or_else(|_| Err(io::Error::other("the log writer has stopped")))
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
    match log.bounds()? {
        (_, Some((_, last))) => Ok(Some(read_record::<RaftEntry>(&last)?.log_id)),
        (purged, None) => purged.map(|bytes| read_record(&bytes)).transpose(),
    }
}

/// An entry for readers outside of consensus: its index and its command. `None` for consensus' own entries.
pub type LoggedEntry = (u64, Option<registry::StampedRequest>);

/// The entries of `range` in order, as many as fit in `max_bytes`, but at least one. Ends early if the log does.
///
/// # Errors
/// The log can't be read.
pub fn read_commands(log: &Log, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<LoggedEntry>> {
    let mut taken = 0;
    let mut found = Vec::new();
    for from in range.clone().step_by(READ_STEP) {
        let step = log.read(from..range.end.min(from + READ_STEP as u64))?;
        if step.is_empty() {
            break;
        }
        for bytes in step {
            taken += bytes.len();
            if taken > max_bytes && !found.is_empty() {
                return Ok(found);
            }
            let RaftEntry { log_id, payload } = read_record(&bytes)?;
            let command = if let Payload::Normal(entry) = payload { Some(entry) } else { None };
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
    let record = log.get_meta(LogMetaKey::Committed);
    let committed: Option<LogId> = record.map_or(Ok(None), |bytes| read_record(&bytes))?;
    Ok(committed.map(|id| id.index))
}

pub(crate) fn vote(log: &Log) -> io::Result<Option<Vote>> {
    log.get_meta(LogMetaKey::Vote).map(|bytes| read_record(&bytes)).transpose()
}

fn read_record<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> io::Result<T> {
    codec::decode_record(bytes).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

impl<C: TypeConfig> RaftLogReader<C> for LogStore<C> {
    /// For the state machine, which reads each entry once.
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<RaftEntry>> {
        let start = match range.start_bound() {
            Bound::Included(i) => *i,
            Bound::Excluded(i) => i + 1,
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(i) => i.saturating_add(1),
            Bound::Excluded(i) => *i,
            Bound::Unbounded => u64::MAX,
        };
        let records = self.log.read(start..end)?;
        let entry =
            |(record, index)| self.recent().take(index, record).map_or_else(|| read_record(record), Ok);
        records.iter().zip(start..).map(entry).collect()
    }

    /// For replication: as many entries as fit in one message, but at least one.
    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<RaftEntry>> {
        let mut entries = self.log.read_limited(start..end, APPEND_BYTES_MAX)?;
        if entries.len() > 1 && entries.iter().map(|entry| entry.len()).sum::<usize>() > APPEND_BYTES_MAX {
            entries.pop();
        }
        let entry =
            |(record, index)| self.recent().get(index, record).map_or_else(|| read_record(record), Ok);
        entries.iter().zip(start..).map(entry).collect()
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
        self.write_and_wait(|log, done| log.put_meta(LogMetaKey::Vote, bytes, true, done)).await
    }

    /// Returns without waiting for the disk, because openraft awaits this before every apply. The record stays in order
    /// behind the appends.
    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        let bytes = codec::encode_shared_record(&committed);
        self.write_and_wait(|log, done| log.put_meta(LogMetaKey::Committed, bytes, false, done)).await
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        let committed = self.log.get_meta(LogMetaKey::Committed);
        committed.map_or(Ok(None), |bytes| read_record(&bytes))
    }

    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<C>) -> io::Result<()>
    where
        I: IntoIterator<Item = RaftEntry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut traced = TraceSpans::new("log");
        let entry = |entry: RaftEntry| {
            if let Payload::Normal(entry) = &entry.payload {
                traced.add(&entry.request);
            }
            let index = entry.log_id.index;
            let record = codec::encode_shared_record(&entry);
            self.recent().insert(record.clone(), entry);
            (index, record)
        };
        let entries = entries.into_iter().map(entry).collect();
        let done = move |result| {
            let _durable = traced;
            flushed.io_completed(result);
        };
        self.log.append(entries, Box::new(done));
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        self.write_and_wait(|log, done| log.truncate_after(last.map(|id| id.index), done)).await
    }

    /// Returns without waiting for the disk, because heartbeats wait for this. If a crash loses the purge, the log is
    /// only longer. If the purge fails, the next write reports it.
    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        self.log.purge(upto.index, codec::encode_shared_record(&upto), Box::new(drop));
        Ok(())
    }
}
