//! Writes continuously during a drill. The writes change nothing. They go through the node that observes the drill.

use crate::consensus::RaftNode;
use operations::DrillReport;
use registry::{Actor, Backend, Command, SvTridGenerator};
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use tokio::{task::JoinSet, time::sleep};

/// Writes in progress at a time.
const WRITERS: usize = 8;
const PAUSE: Duration = Duration::from_millis(10);

/// Writes until it is dropped.
pub(super) struct WriteProbe {
    pub(super) began: Instant,
    stats: Arc<Mutex<WriteStats>>,
    _writers: JoinSet<()>,
}

#[derive(Default)]
struct WriteStats {
    /// The time of the last successful write, and the longest time between two, in ms.
    last_ms: u64,
    gap_ms: u64,
    writes: u64,
    failed: u64,
    writes_per_tick: Vec<u32>,
}

fn lock(stats: &Mutex<WriteStats>) -> MutexGuard<'_, WriteStats> {
    stats.lock().unwrap_or_else(PoisonError::into_inner)
}

impl WriteProbe {
    pub(super) fn start(cluster: &RaftNode, svtrids: &Arc<SvTridGenerator>) -> WriteProbe {
        let began = Instant::now();
        let stats = Arc::<Mutex<WriteStats>>::default();
        let mut writers = JoinSet::new();
        for _ in 0..WRITERS {
            let cluster = cluster.clone();
            let svtrids = svtrids.clone();
            let stats = stats.clone();
            writers.spawn(async move {
                loop {
                    let written = cluster.submit(Command::Heartbeat, Actor::System, svtrids.next()).await;
                    lock(&stats).record(began.elapsed().as_millis() as u64, written.is_ok());
                    sleep(PAUSE).await;
                }
            });
        }
        WriteProbe { began, stats, _writers: writers }
    }

    pub(super) fn now_ms(&self) -> u64 {
        self.began.elapsed().as_millis() as u64
    }

    /// The time of the last successful write.
    pub(super) fn last_write(&self) -> Option<u64> {
        let stats = lock(&self.stats);
        (stats.writes > 0).then_some(stats.last_ms)
    }

    pub(super) fn fill_report(&self, report: &mut DrillReport) {
        let stats = lock(&self.stats);
        report.write_gap_ms = stats.gap_ms.max(self.now_ms().saturating_sub(stats.last_ms));
        (report.writes, report.failed_writes) = (stats.writes, stats.failed);
        report.pace.clone_from(&stats.writes_per_tick);
    }
}

impl WriteStats {
    fn record(&mut self, at_ms: u64, done: bool) {
        if !done {
            self.failed += 1;
            return;
        }
        let tenth = (at_ms / 100) as usize;
        if self.writes_per_tick.len() <= tenth {
            self.writes_per_tick.resize(tenth + 1, 0);
        }
        self.writes_per_tick[tenth] += 1;
        self.gap_ms = self.gap_ms.max(at_ms.saturating_sub(self.last_ms));
        self.last_ms = self.last_ms.max(at_ms);
        self.writes += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gap_is_longest_time_between_successful_writes() {
        let mut stats = WriteStats::default();
        for (at, done) in [(10, true), (30, true), (500, false), (930, true), (950, true)] {
            stats.record(at, done);
        }
        assert_eq!((stats.gap_ms, stats.writes, stats.failed), (900, 4, 1));
        assert_eq!(
            (stats.writes_per_tick.len(), stats.writes_per_tick[0], stats.writes_per_tick[9]),
            (10, 2, 2)
        );
    }
}
