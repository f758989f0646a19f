//! Writes continuously during a drill, through the node that observes it. The writes are heartbeats: they take the way
//! of every write, and change no object. Registrations would reach bills, alarms, deposits and webhooks.

use super::ledger::WriteLedger;
use crate::drills::{
    host::DrillHost,
    problem::{Delay, Finding, Problem},
};
use operations::cluster::DrillReport;
use parking_lot::Mutex;
use registry::{Actor, Command, Outcome};
use std::{sync::Arc, time::Duration};
use tokio::{
    task::JoinSet,
    time::{Instant, sleep},
};

/// Writes in progress at a time.
const WRITERS: usize = 8;
const PAUSE: Duration = Duration::from_millis(10);

/// Writes until it is finished or dropped.
pub struct WriteProbe {
    began: Instant,
    stats: Arc<Mutex<WriteStats>>,
    pub ledger: Arc<WriteLedger>,
    writers: JoinSet<()>,
}

#[derive(Default)]
struct WriteStats {
    /// The time of the last successful write, and the longest time between two, in ms.
    last_ms: u64,
    gap_ms: u64,
    writes: u64,
    failed: u64,
    first_failure: Option<FailedWrite>,
    writes_per_tick: Vec<u32>,
    /// When the writers were stopped.
    ended_ms: Option<u64>,
}

struct FailedWrite {
    at_ms: u64,
    cause: String,
}

impl WriteProbe {
    /// Times count from `began`.
    pub fn start(host: &Arc<dyn DrillHost>, began: Instant) -> WriteProbe {
        let stats = Arc::<Mutex<WriteStats>>::default();
        let ledger = Arc::new(WriteLedger::new(host));
        let mut writers = JoinSet::new();
        for _ in 0..WRITERS {
            let host = host.clone();
            let stats = stats.clone();
            let ledger = ledger.clone();
            writers.spawn(async move {
                loop {
                    let svtrid = host.next_svtrid();
                    let outcome = host.submit(Command::Heartbeat, Actor::System, svtrid).await;
                    let at_ms = began.elapsed().as_millis() as u64;
                    match outcome {
                        Ok(Outcome::Done(_)) => {
                            ledger.acknowledge(svtrid);
                            stats.lock().record_success(at_ms);
                        }
                        Ok(other) => stats.lock().record_failure(at_ms, format!("{other:?}")),
                        Err(cause) => stats.lock().record_failure(at_ms, cause.to_string()),
                    }
                    sleep(PAUSE).await;
                }
            });
        }
        WriteProbe { began, stats, ledger, writers }
    }

    fn now_ms(&self) -> u64 {
        self.began.elapsed().as_millis() as u64
    }

    /// The time of the last successful write.
    pub fn last_write(&self) -> Option<u64> {
        let stats = self.stats.lock();
        (stats.writes > 0).then_some(stats.last_ms)
    }

    /// Stops the writers. A write that is still in progress was not acknowledged, and doesn't count.
    pub async fn finish(&mut self) {
        self.writers.shutdown().await;
        self.stats.lock().ended_ms = Some(self.now_ms());
    }

    /// The writes that have failed, if there are any. `node` is the observer.
    pub fn finding(&self, node: u64) -> Option<Finding> {
        let stats = self.stats.lock();
        let first = stats.first_failure.as_ref()?;
        let what = Delay::FailedWrites { count: stats.failed, cause: first.cause.clone() };
        Some(Finding { problem: Problem::Delay { node, what }, at_ms: Some(first.at_ms) })
    }

    pub fn fill_report(&self, report: &mut DrillReport) {
        let stats = self.stats.lock();
        let end_ms = stats.ended_ms.unwrap_or_else(|| self.now_ms());
        report.write_gap_ms = stats.gap_ms.max(end_ms.saturating_sub(stats.last_ms));
        report.writes = stats.writes;
        report.failed_writes = stats.failed;

        // A pause that lasts shows in the chart too.
        report.pace.clone_from(&stats.writes_per_tick);
        report.pace.resize(report.pace.len().max((end_ms / 100) as usize), 0);
    }
}

impl WriteStats {
    fn record_failure(&mut self, at_ms: u64, cause: String) {
        self.failed += 1;
        self.first_failure.get_or_insert(FailedWrite { at_ms, cause });
    }

    fn record_success(&mut self, at_ms: u64) {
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
        stats.record_success(10);
        stats.record_success(30);
        stats.record_failure(500, "no leader".into());
        stats.record_success(930);
        stats.record_success(950);
        assert_eq!((stats.gap_ms, stats.writes, stats.failed), (900, 4, 1));
        assert_eq!(
            (stats.writes_per_tick.len(), stats.writes_per_tick[0], stats.writes_per_tick[9]),
            (10, 2, 2)
        );
    }
}
