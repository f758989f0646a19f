//! The records that wait for the disk. No command may wait for it, so a full queue drops records: those of whoever filled
//! it.

use crate::{CommandRecord, DAY_MS, gap::Losses};
use std::{collections::BTreeMap, mem};

/// How many records can wait, whoever sent them.
pub(crate) const SHARED_CAPACITY: usize = 8192;
/// How many records of each source can wait although the queue is full. Strangers never get more.
const OWN_CAPACITY: usize = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Source {
    Registrar(u64),
    /// Whoever sent a login that was refused.
    Stranger,
}

/// How many commands a registrar sent on one day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DailyCount {
    pub registrar: u64,
    /// Days since 1970.
    pub day: i64,
    pub commands: u64,
    pub refused: u64,
}

#[derive(Default)]
pub(crate) struct Queue {
    records: Vec<(Source, CommandRecord)>,
    waiting: BTreeMap<Source, usize>,
    dropped: Losses,
    /// By registrar and day.
    pub counts: BTreeMap<(u64, i64), DailyCount>,
}

impl Queue {
    /// Returns whether the queue was empty.
    pub fn push(&mut self, source: Source, record: CommandRecord) -> bool {
        let was_empty = self.records.is_empty();
        let is_registrar = source != Source::Stranger;
        if is_registrar {
            self.count(&record);
        }

        let waiting = self.waiting.entry(source).or_default();
        if *waiting < OWN_CAPACITY || is_registrar && self.records.len() < SHARED_CAPACITY {
            *waiting += 1;
            self.records.push((source, record));
        } else {
            self.dropped.add_dropped(source, &record);
        }
        was_empty
    }

    /// The waiting records, and what was dropped since the last call.
    pub fn take(&mut self) -> (Vec<(Source, CommandRecord)>, Losses) {
        self.waiting.clear();
        (mem::take(&mut self.records), mem::take(&mut self.dropped))
    }

    fn count(&mut self, record: &CommandRecord) {
        let registrar = record.registrar;
        let day = record.at.div_euclid(DAY_MS);
        let none = DailyCount { registrar, day, commands: 0, refused: 0 };
        let count = self.counts.entry((registrar, day)).or_insert(none);
        count.commands += 1;
        count.refused += u64::from(record.is_refused());
    }
}
