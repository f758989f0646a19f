//! How old this node's data is, and how far it is behind its leader. A leader with a majority commits something every
//! second, and heartbeats carry its commit index. So this needs only the monotonic clock.
//!
//! Example: a node has heard of entry 7 at second 100, and of entry 40 at second 130. It has applied entry 7. At second
//! 190, its data is 90 s old, it is 30 s behind, and its leader has been silent for 60 s.

use std::{collections::VecDeque, time::Duration};

/// The resolution for a node that is behind.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(250);
/// A node that is farther behind than these reach seems even older until it gets to them.
const SAMPLES_MAX: usize = 4096;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DataAge {
    pub age: Duration,
    /// It neither grows nor shrinks when the leader falls silent.
    pub lag: Duration,
    /// The time since the last new commit index, or since the start.
    pub silence: Duration,
}

/// When a commit index was first heard. All times count from the node's start.
#[derive(Clone, Copy, Debug)]
struct Commit {
    index: u64,
    heard: Duration,
}

#[derive(Debug)]
pub(crate) struct CommitTimes {
    newest: Commit,
    unapplied: VecDeque<Commit>,
    /// When the newest one that is applied was heard.
    applied: Option<Duration>,
}

impl CommitTimes {
    pub(crate) fn new(applied: u64) -> CommitTimes {
        let newest = Commit { index: applied, heard: Duration::ZERO };
        CommitTimes { newest, unapplied: VecDeque::new(), applied: None }
    }

    /// A repeated index proves nothing: a leader without a majority goes on sending it.
    pub(crate) fn record(&mut self, index: u64, now: Duration) {
        if index <= self.newest.index {
            return;
        }
        self.newest = Commit { index, heard: now };

        if self.unapplied.back().is_none_or(|last| now >= last.heard + SAMPLE_INTERVAL) {
            self.unapplied.push_back(self.newest);
        }
        if self.unapplied.len() > SAMPLES_MAX {
            self.unapplied.pop_front();
        }
    }

    /// `state_age` is by the registry's clock. It counts until the node has applied what it heard after its start.
    pub(crate) fn measure(&mut self, applied: u64, now: Duration, state_age: Duration) -> DataAge {
        while let Some(commit) = self.unapplied.pop_front_if(|commit| commit.index <= applied) {
            self.applied = Some(commit.heard);
        }

        let age = self.applied.map_or(state_age.max(now), |heard| now.saturating_sub(heard));
        let silence = now.saturating_sub(self.newest.heard);
        let lag = if applied >= self.newest.index { Duration::ZERO } else { age.saturating_sub(silence) };
        DataAge { age, lag, silence }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measure(times: &mut CommitTimes, applied: u64, now_s: u64) -> [u64; 3] {
        let found = times.measure(applied, Duration::from_secs(now_s), Duration::from_secs(500 + now_s));
        [found.age, found.lag, found.silence].map(|it| it.as_secs())
    }

    #[test]
    fn a_node_stays_behind_when_its_leader_falls_silent() {
        let mut times = CommitTimes::new(0);
        for (index, second) in [(7, 100), (20, 120), (40, 130), (40, 180)] {
            times.record(index, Duration::from_secs(second));
        }
        assert_eq!(measure(&mut times, 7, 190), [90, 30, 60]);
        assert_eq!(measure(&mut times, 39, 190), [70, 10, 60]);
        assert_eq!(measure(&mut times, 40, 190), [60, 0, 60]);
    }

    #[test]
    fn a_restart_makes_the_data_no_younger() {
        let mut times = CommitTimes::new(7);
        times.record(7, Duration::from_secs(1));
        assert_eq!(measure(&mut times, 7, 5), [505, 0, 5]);
        times.record(99, Duration::from_secs(6));
        assert_eq!(measure(&mut times, 8, 6), [506, 506, 0]);
        assert_eq!(measure(&mut times, 99, 7), [1, 0, 1]);
    }
}
