//! Compares the log with a simple list, including crashes in the middle of writes.

use crate::log::{unchecked, write_all};
use proptest::prelude::*;
use std::{collections::BTreeMap, sync::Arc};
use storage::{Log, LogMetaKey, LogOptions, SimDisk};

#[derive(Debug, Clone)]
enum Step {
    Append(u8, u8),
    TruncateTo(u8),
    Purge(u8),
    Vote(u8),
    Committed(u8),
    Write,
    Restart {
        crash: bool,
    },
    /// The disk fails during a commit. Then the power fails and only some of the written data survives, or the process
    /// is killed.
    Torn {
        writes: u8,
        seed: u64,
    },
    Read(u64, u64),
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => (1..5u8, any::<u8>()).prop_map(|(n, b)| Step::Append(n, b)),
        2 => (0..6u8).prop_map(Step::TruncateTo),
        1 => (0..12u8).prop_map(Step::Purge),
        1 => any::<u8>().prop_map(Step::Vote),
        1 => any::<u8>().prop_map(Step::Committed),
        4 => Just(Step::Write),
        1 => any::<bool>().prop_map(|crash| Step::Restart { crash }),
        2 => (0..12u8, any::<u64>()).prop_map(|(writes, seed)| Step::Torn { writes, seed }),
        4 => (0..60u64, 0..60u64).prop_map(|(a, b)| Step::Read(a, b)),
    ]
}

#[derive(Debug, Clone, Default, PartialEq)]
struct Model {
    entries: BTreeMap<u64, Vec<u8>>,
    purged: Option<u64>,
    vote: Option<u8>,
    committed: Option<u8>,
}

impl Model {
    fn read(&self, a: u64, b: u64) -> Vec<Vec<u8>> {
        if a < b { self.entries.range(a..b).map(|(_, v)| v.clone()).collect() } else { Vec::new() }
    }

    fn next(&self) -> u64 {
        self.entries.keys().next_back().copied().or(self.purged).map_or(0, |i| i + 1)
    }
}

/// Whether everything that the log returns matches the model.
fn matches(log: &Log, m: &Model) -> bool {
    let (purged, last) = log.bounds().unwrap();
    let entries: Vec<Vec<u8>> = log.read(0..u64::MAX).unwrap().iter().map(|b| b.to_vec()).collect();
    purged.map(|b| u64::from_be_bytes((*b).try_into().unwrap())) == m.purged
        && last.map(|(i, _)| i) == m.entries.keys().next_back().copied()
        && entries == m.entries.values().cloned().collect::<Vec<_>>()
        && log.get_meta(LogMetaKey::Vote).map(|b| b[0]) == m.vote
        && log.get_meta(LogMetaKey::Committed).map(|b| b[0]) == m.committed
}

fn check(log: &Log, m: &Model) {
    let (purged, last) = log.bounds().unwrap();
    assert_eq!(purged.map(|b| u64::from_be_bytes((*b).try_into().unwrap())), m.purged);
    let expected = m.entries.last_key_value().map(|(i, b)| (*i, b.clone()));
    assert_eq!(last.map(|(i, b)| (i, b.to_vec())), expected);
    assert_eq!(log.get_meta(LogMetaKey::Vote).map(|b| b[0]), m.vote);
    assert_eq!(log.get_meta(LogMetaKey::Committed).map(|b| b[0]), m.committed);
}

/// Identical entries of up to 3 kB. Some take many sectors.
fn entries(first: u64, n: u8, b: u8) -> Vec<(u64, Arc<[u8]>)> {
    let bytes = vec![b; usize::from(b) * usize::from(b % 5) * 3];
    (first..first + u64::from(n)).map(|i| (i, bytes.as_slice().into())).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(256))]

    #[test]
    fn log_matches_list_model(
        steps in proptest::collection::vec(step(), 1..60),
        tail_bytes in 0..40usize,
        segment_bytes in prop_oneof![1..8_000u64, Just(1 << 20)],
    ) {
        let disk = SimDisk::new();
        let options = LogOptions { tail_bytes, segment_bytes, records_end: true, ..LogOptions::default() };
        let mut log = Log::open_with(Arc::new(disk.clone()), options.clone()).unwrap();
        let mut now = Model::default();
        let mut durable = Model::default();
        for s in steps {
            match s {
                Step::Append(n, b) => {
                    let new = entries(now.next(), n, b);
                    now.entries.extend(new.iter().map(|(i, b)| (*i, b.to_vec())));
                    log.append(new, unchecked());
                }
                Step::TruncateTo(back) => {
                    let last = now.next().checked_sub(u64::from(back) + 1);
                    log.truncate_after(last, unchecked());
                    now.entries.retain(|i, _| last.is_some_and(|l| *i <= l));
                }
                Step::Purge(ahead) => {
                    let upto = now.entries.keys().next().copied().unwrap_or(now.next()) + u64::from(ahead);
                    log.purge(upto, upto.to_be_bytes().to_vec().into(), unchecked());
                    now.purged = now.purged.max(Some(upto));
                    now.entries.retain(|i, _| *i > upto);
                }
                Step::Vote(v) => {
                    log.put_meta(LogMetaKey::Vote, vec![v].into(), unchecked());
                    now.vote = Some(v);
                }
                Step::Committed(v) => {
                    log.put_meta_deferred(LogMetaKey::Committed, vec![v].into(), unchecked());
                    now.committed = Some(v);
                }
                Step::Write => {
                    if log.write_step() {
                        write_all(&log);
                        prop_assert_eq!(log.queued(), (0, 0));
                        durable = now.clone();
                        let last = durable.entries.keys().next_back().copied();
                        prop_assert_eq!(log.synced(), last.max(durable.purged));
                    }
                }
                Step::Restart { crash } => {
                    if crash {
                        disk.crash();
                    } else {
                        log.flush().unwrap();
                        durable = now.clone();
                    }
                    drop(log);
                    log = Log::open_with(Arc::new(disk.clone()), options.clone()).unwrap();
                    now = durable.clone();
                }
                Step::Torn { writes, seed } => {
                    if seed % 2 == 0 {
                        disk.fail_writes_after(u64::from(writes));
                    } else {
                        disk.fail_syncs_after(u64::from(writes % 3));
                    }
                    let acknowledged = log.flush().is_ok();
                    match seed % 5 {
                        // the process is killed, but the system still has what it wrote
                        0 => disk.heal(),
                        _ => disk.crash_torn(seed),
                    }
                    drop(log);
                    log = Log::open_with(Arc::new(disk.clone()), options.clone()).unwrap();
                    if acknowledged || matches(&log, &now) {
                        durable = now.clone();
                    } else {
                        now = durable.clone();
                    }
                }
                Step::Read(a, b) => {
                    let found: Vec<Vec<u8>> = log.read(a..b).unwrap().iter().map(|b| b.to_vec()).collect();
                    prop_assert_eq!(found, now.read(a, b));
                }
            }
            check(&log, &now);
            if let Some(synced) = log.synced() {
                // a crash must not lose what counts as durable
                for (i, b) in now.entries.range(..=synced) {
                    prop_assert_eq!(durable.entries.get(i), Some(b));
                }
            }
        }
    }
}
