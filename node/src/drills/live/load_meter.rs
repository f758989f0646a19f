//! Measures how this process is slowed by its machine.

use crate::drills::host::MachineLoad;
use parking_lot::Mutex;
use std::{fs, sync::Arc, time::Duration};
use tokio::time::{Instant, sleep};

const TICK_INTERVAL: Duration = Duration::from_millis(250);
/// A longer time between two ticks means that the process has stood still.
const PAUSE_MIN: Duration = Duration::from_secs(1);

pub(super) struct LoadMeter(Mutex<Ticks>);

struct Ticks {
    last: Instant,
    paused: Duration,
}

impl LoadMeter {
    pub(super) fn new() -> LoadMeter {
        LoadMeter(Mutex::new(Ticks { last: Instant::now(), paused: Duration::ZERO }))
    }

    /// Runs until the task is dropped.
    pub(super) async fn run(self: Arc<LoadMeter>) {
        loop {
            sleep(TICK_INTERVAL).await;
            self.tick();
        }
    }

    /// Returns the time of all pauses.
    fn tick(&self) -> Duration {
        let mut ticks = self.0.lock();
        let now = Instant::now();
        let gap = now - ticks.last;
        if gap >= PAUSE_MIN {
            ticks.paused += gap;
        }
        ticks.last = now;
        ticks.paused
    }

    pub(super) fn read(&self) -> MachineLoad {
        // After a pause, a request can come before the task's next tick.
        let mut load = MachineLoad { paused_ms: self.tick().as_millis() as u64, ..MachineLoad::default() };

        // Linux has both times for each thread, in ns. Elsewhere they stay 0, and excuse nothing.
        for thread in fs::read_dir("/proc/self/task").into_iter().flatten().flatten() {
            let text = fs::read_to_string(thread.path().join("schedstat")).unwrap_or_default();
            let mut times_ms = text.split(' ').map(|ns| ns.parse::<u64>().unwrap_or(0) / 1_000_000);
            load.running_ms += times_ms.next().unwrap_or(0);
            load.waiting_ms += times_ms.next().unwrap_or(0);
        }
        load
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_pause_counts_once_and_before_the_next_tick() {
        let meter = Arc::new(LoadMeter::new());
        let ticking = tokio::spawn(meter.clone().run());
        sleep(Duration::from_secs(5)).await;
        assert_eq!(meter.read().paused_ms, 0);

        ticking.abort();
        sleep(Duration::from_secs(3)).await;
        assert_eq!([meter.read().paused_ms, meter.read().paused_ms], [3_000, 3_000]);
    }
}
