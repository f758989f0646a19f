//! Looks up the probe's acknowledged writes in the observer's log.

use crate::drills::{error::DrillError, host::DrillHost};
use parking_lot::Mutex;
use raft::LoggedEntry;
use registry::{Command, SvTrid};
use std::{collections::BTreeSet, sync::Arc};

/// Matches acknowledgements with the entries of the observer's log. It forgets each pair, so it stays small.
pub struct WriteLedger {
    host: Arc<dyn DrillHost>,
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
    pub fn new(host: &Arc<dyn DrillHost>) -> WriteLedger {
        let unmatched = Unmatched { read_to: host.position().index, ..Unmatched::default() };
        WriteLedger { host: host.clone(), unmatched: Mutex::new(unmatched) }
    }

    pub fn acknowledge(&self, svtrid: SvTrid) {
        self.unmatched.lock().add_acknowledged(svtrid);
    }

    /// Reads the entries that were applied since the last call. Returns the index of the last one.
    pub async fn read_log(&self) -> Result<u64, DrillError> {
        let applied = self.host.position().index;
        loop {
            let read_to = self.unmatched.lock().read_to;
            if read_to >= applied {
                return Ok(read_to);
            }

            let entries = entries_after(&*self.host, read_to).await?;
            let mut unmatched = self.unmatched.lock();
            for (index, stamped) in entries {
                unmatched.read_to = index;
                if let Some(request) = stamped.map(|stamped| stamped.request)
                    && matches!(request.command, Command::Heartbeat)
                    && request.svtrid.node == self.host.id()
                {
                    unmatched.add_applied(request.svtrid);
                }
            }
        }
    }

    /// How many acknowledged writes are not in the entries that were read.
    pub fn missing(&self) -> u64 {
        self.unmatched.lock().acknowledged.len() as u64
    }
}

/// Some applied entries, beginning with the one after `index`.
pub async fn entries_after(host: &dyn DrillHost, index: u64) -> Result<Vec<LoggedEntry>, DrillError> {
    let node = host.id();
    let entries = host.read_entries(index + 1).await.map_err(|error| DrillError::refused(node, error))?;
    if entries.first().is_none_or(|(first, _)| *first != index + 1) {
        return Err(DrillError::LogPurged { node, index: index + 1 });
    }
    Ok(entries)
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
