//! The log's state in memory: its bounds, recent entries, and the writer's queue. One lock protects it, and nothing
//! here accesses a file.

use super::{LogMetaKey, WriteCallback, write_ahead_file::LogContents};
use std::{
    collections::{BTreeMap, VecDeque},
    io,
    ops::Range,
    sync::Arc,
};

/// The most bytes of entries in one commit, so that no sync takes too long.
const BATCH_BYTES: usize = 8 << 20;

/// Estimated memory per job besides its payload.
const JOB_OVERHEAD: usize = 64;

pub(super) enum WriteJob {
    Append {
        entries: Vec<(u64, Arc<[u8]>)>,
        done: WriteCallback,
    },
    Truncate {
        last: Option<u64>,
        done: WriteCallback,
    },
    Purge {
        upto: u64,
        id: Arc<[u8]>,
        done: WriteCallback,
    },
    /// Without `done` it is written with the next durable write.
    Meta {
        key: LogMetaKey,
        v: Arc<[u8]>,
        done: Option<WriteCallback>,
    },
    /// Ends the current segment, although it is not full.
    NewSegment,
}

impl WriteJob {
    pub(super) fn into_callback(self) -> Option<WriteCallback> {
        match self {
            WriteJob::Append { done, .. }
            | WriteJob::Truncate { done, .. }
            | WriteJob::Purge { done, .. } => Some(done),
            WriteJob::Meta { done, .. } => done,
            WriteJob::NewSegment => None,
        }
    }

    fn is_durable(&self) -> bool {
        !matches!(self, WriteJob::Meta { done: None, .. })
    }

    fn cost(&self) -> usize {
        JOB_OVERHEAD
            + match self {
                WriteJob::Append { entries, .. } => entries.iter().map(|(_, b)| b.len() + JOB_OVERHEAD).sum(),
                WriteJob::Purge { id, .. } => id.len(),
                WriteJob::Meta { v, .. } => v.len(),
                WriteJob::Truncate { .. } | WriteJob::NewSegment => 0,
            }
    }
}

/// Which queued jobs are a reason to write.
#[derive(Clone, Copy)]
pub(super) enum WriteTrigger {
    /// Only one whose callback waits for the sync. Deferred records are written along with it.
    AwaitedJob,
    /// A deferred record too.
    AnyJob,
}

pub(super) fn failed(reason: &str) -> io::Error {
    io::Error::other(format!("the log has failed: restart the node ({reason})"))
}

pub(super) struct LogState {
    /// First readable index. In an empty log it equals `tail_start`, and the tail is empty.
    first: u64,
    /// Entries before this index are read from the file. Later ones are in `tail`.
    tail_start: u64,
    tail: VecDeque<Arc<[u8]>>,
    tail_bytes: usize,
    purged: Option<(u64, Arc<[u8]>)>,
    meta: BTreeMap<LogMetaKey, Arc<[u8]>>,
    queue: VecDeque<WriteJob>,
    queued_bytes: usize,
    /// Queued jobs that have a callback waiting for the sync.
    durable_jobs: usize,
    synced: Option<u64>,
    pub(super) stopping: bool,
    failed: Option<String>,
}

impl LogState {
    pub(super) fn new(found: LogContents) -> LogState {
        let after_purge = found.purged.as_ref().map_or(0, |(upto, _)| upto + 1);
        let entries = found.entries.unwrap_or(after_purge..after_purge);
        LogState {
            first: entries.start,
            tail_start: entries.end,
            tail: VecDeque::new(),
            tail_bytes: 0,
            synced: entries.end.checked_sub(1),
            purged: found.purged,
            meta: found.meta,
            queue: VecDeque::new(),
            queued_bytes: 0,
            durable_jobs: 0,
            stopping: false,
            failed: None,
        }
    }

    pub(super) fn check(&self) -> io::Result<()> {
        self.failed.as_ref().map_or(Ok(()), |reason| Err(failed(reason)))
    }

    fn end(&self) -> u64 {
        self.tail_start + self.tail.len() as u64
    }

    pub(super) fn last(&self) -> Option<u64> {
        if self.end() > self.first { Some(self.end() - 1) } else { None }
    }

    pub(super) fn purged_id(&self) -> Option<Arc<[u8]>> {
        self.purged.as_ref().map(|(_, id)| id.clone())
    }

    pub(super) fn meta(&self, key: LogMetaKey) -> Option<Arc<[u8]>> {
        self.meta.get(&key).cloned()
    }

    pub(super) fn synced(&self) -> Option<u64> {
        self.synced
    }

    pub(super) fn queued(&self) -> (usize, usize) {
        (self.queue.len(), self.queued_bytes)
    }

    pub(super) fn has_work(&self) -> bool {
        self.failed.is_none() && self.durable_jobs > 0
    }

    /// The index of the first entry in memory, and the size of all that are.
    pub(super) fn tail_extent(&self) -> (u64, usize) {
        (self.tail_start, self.tail_bytes)
    }

    /// Splits a range into the part to read from the file and the entries in memory.
    pub(super) fn locate(&self, r: &Range<u64>) -> (Range<u64>, Vec<Arc<[u8]>>) {
        let from = r.start.max(self.first);
        let to = r.end.min(self.end());
        if from >= to {
            return (from..from, Vec::new());
        }
        let memory_from = from.max(self.tail_start);
        let skip = (memory_from - self.tail_start) as usize;
        let count = to.saturating_sub(memory_from) as usize;
        let recent = self.tail.iter().skip(skip).take(count).cloned().collect();
        (from..to.min(self.tail_start).max(from), recent)
    }

    /// Applies a job for readers and queues it for the writer. If it is refused, returns it with the reason.
    pub(super) fn push(&mut self, job: WriteJob, limit: usize) -> Result<(), (WriteJob, io::Error)> {
        if let Err(e) = self.check() {
            return Err((job, e));
        }

        // An empty queue accepts any job, or one that exceeds the limit could never be written.
        let cost = job.cost();
        if self.queued_bytes + cost > limit && !self.queue.is_empty() {
            let text = format!("{} bytes wait for the log's disk, the limit is {limit}", self.queued_bytes);
            return Err((job, io::Error::new(io::ErrorKind::StorageFull, text)));
        }

        match &job {
            WriteJob::Append { entries, .. } => {
                if let Err(e) = self.apply_append(entries) {
                    return Err((job, e));
                }
            }
            WriteJob::Truncate { last, .. } => self.apply_truncate(*last),
            WriteJob::Purge { upto, id, .. } => self.apply_purge(*upto, id),
            WriteJob::Meta { key, v, .. } => {
                self.meta.insert(*key, v.clone());
                self.drop_superseded(*key, &job);
            }
            WriteJob::NewSegment => {}
        }

        self.durable_jobs += usize::from(job.is_durable());
        self.queued_bytes += cost;
        self.queue.push_back(job);
        Ok(())
    }

    /// Removes the last queued record if the new one replaces it and nobody waits for it.
    fn drop_superseded(&mut self, key: LogMetaKey, job: &WriteJob) {
        let same = matches!(self.queue.back(), Some(WriteJob::Meta { key: k, done: None, .. }) if *k == key);
        if same && !job.is_durable() {
            self.queued_bytes -= self.queue.pop_back().map_or(0, |old| old.cost());
        }
    }

    fn apply_append(&mut self, entries: &[(u64, Arc<[u8]>)]) -> io::Result<()> {
        let Some(&(first, _)) = entries.first() else { return Ok(()) };
        let expected = match self.last() {
            Some(last) => last + 1,
            None => first.max(self.purged.as_ref().map_or(0, |(upto, _)| upto + 1)),
        };
        for (n, (index, _)) in entries.iter().enumerate() {
            if *index != expected + n as u64 {
                let text = format!("log index {index} was appended, but {} is next", expected + n as u64);
                return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
            }
        }
        if self.last().is_none() {
            (self.first, self.tail_start) = (first, first);
            self.limit_synced(first);
        }
        for (_, bytes) in entries {
            self.tail_bytes += bytes.len();
            self.tail.push_back(bytes.clone());
        }
        Ok(())
    }

    fn apply_truncate(&mut self, last: Option<u64>) {
        let end = last.map_or(0, |l| l.saturating_add(1)).max(self.first);
        while self.end() > end {
            match self.tail.pop_back() {
                Some(bytes) => self.tail_bytes -= bytes.len(),
                None => self.tail_start = end,
            }
        }
        self.limit_synced(end);
    }

    /// Entries from `end` on were removed or will be replaced, so they don't count as durable.
    fn limit_synced(&mut self, end: u64) {
        self.synced = self.synced.and_then(|s| end.checked_sub(1).map(|e| s.min(e)));
    }

    fn apply_purge(&mut self, upto: u64, id: &Arc<[u8]>) {
        if self.purged.as_ref().is_some_and(|(p, _)| *p >= upto) {
            return;
        }
        self.purged = Some((upto, id.clone()));
        self.first = self.first.max(upto + 1);
        while self.tail_start < self.first {
            match self.tail.pop_front() {
                Some(bytes) => {
                    self.tail_bytes -= bytes.len();
                    self.tail_start += 1;
                }
                None => self.tail_start = self.first,
            }
        }
    }

    /// The next jobs to write; `None` if there is nothing to write now.
    pub(super) fn take_batch(&mut self, trigger: WriteTrigger) -> Option<Vec<WriteJob>> {
        let is_due = match trigger {
            WriteTrigger::AwaitedJob => self.durable_jobs > 0,
            WriteTrigger::AnyJob => !self.queue.is_empty(),
        };
        if self.failed.is_some() || !is_due {
            return None;
        }

        let mut batch = Vec::new();
        let mut bytes = 0;
        while bytes < BATCH_BYTES {
            // A batch is one frame, and what was queued before the end of a segment belongs in that segment.
            if !batch.is_empty() && matches!(self.queue.front(), Some(WriteJob::NewSegment)) {
                break;
            }
            let Some(job) = self.queue.pop_front() else { break };
            bytes += job.cost();
            self.queued_bytes -= job.cost();
            self.durable_jobs -= usize::from(job.is_durable());
            batch.push(job);
        }
        Some(batch)
    }

    /// Called after a durable write. `last` is the last durable index.
    pub(super) fn committed(&mut self, last: Option<u64>, tail_limit: usize) {
        self.synced = last;
        let truncated = self.queue.iter().filter_map(|j| match j {
            WriteJob::Truncate { last, .. } => Some(last.map_or(0, |l| l.saturating_add(1))),
            _ => None,
        });
        if let Some(end) = truncated.min() {
            self.limit_synced(end);
        }
        let durable_end = self.synced.map_or(0, |s| s + 1);
        while self.tail_bytes > tail_limit && self.tail_start < durable_end {
            let Some(bytes) = self.tail.pop_front() else { break };
            self.tail_bytes -= bytes.len();
            self.tail_start += 1;
        }
    }

    /// Marks the log as failed and returns the queued jobs.
    pub(super) fn fail(&mut self, reason: &str) -> VecDeque<WriteJob> {
        self.failed = Some(reason.to_owned());
        (self.queued_bytes, self.durable_jobs) = (0, 0);
        std::mem::take(&mut self.queue)
    }
}
