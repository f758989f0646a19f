//! Decides how much a flush writes between two syncs. A sync of the log waits behind those writes, and their time
//! depends on the disk: 4 MiB of scattered pages take a local SSD some milliseconds, and a rented volume 300.

use std::time::Duration;

const BYTES_MIN: u64 = 64 << 10;

/// Follows the measured times of the syncs.
pub(super) struct SyncSize {
    bytes: u64,
    /// What even the smallest sync takes. On a disk whose every sync is slow, smaller ones would only be more.
    overhead: Duration,
}

impl SyncSize {
    pub(super) fn new() -> SyncSize {
        SyncSize { bytes: BYTES_MIN, overhead: Duration::ZERO }
    }

    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Adjusts the size to a sync of `written` bytes, so that the next one takes about `goal`. It falls at once, and
    /// rises in steps, because a volume that was idle is quick for a moment.
    pub(super) fn record(&mut self, written: u64, took: Duration, goal: Duration) {
        if self.bytes == BYTES_MIN || took < self.overhead {
            self.overhead = took;
        }

        let allowed = goal.max(2 * self.overhead);
        let fitting = written as f64 * allowed.as_secs_f64() / took.as_secs_f64().max(1e-6);
        self.bytes = (fitting as u64).min(written + written / 4).max(BYTES_MIN);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOAL: Duration = Duration::from_millis(10);
    const BYTES_MAX: u64 = 4 << 20;

    /// The pages of one sync after 30 of them, on a disk with these times.
    fn settled_pages(size: &mut SyncSize, sync_us: u64, page_us: u64) -> u64 {
        for _ in 0..30 {
            let written = size.bytes().min(BYTES_MAX);
            size.record(written, Duration::from_micros(sync_us + written / 4096 * page_us), GOAL);
        }
        size.bytes().min(BYTES_MAX) / 4096
    }

    #[test]
    fn the_size_follows_a_disk_that_changes() {
        let mut size = SyncSize::new();
        assert_eq!(settled_pages(&mut size, 200, 5), 1024, "a local SSD");
        assert_eq!(settled_pages(&mut size, 1000, 333), 27, "3,000 operations a second");
        assert_eq!(settled_pages(&mut size, 200_000, 5), 1024, "every sync is slow");
        assert_eq!(settled_pages(&mut size, 200, 5), 1024, "a local SSD again");
        assert_eq!(settled_pages(&mut size, 1000, 333), 29, "the slow syncs are forgotten");
    }

    #[test]
    fn a_disk_that_misses_the_goal_gets_twice_the_smallest_size() {
        assert_eq!(settled_pages(&mut SyncSize::new(), 1000, 3333), 32);
    }
}
