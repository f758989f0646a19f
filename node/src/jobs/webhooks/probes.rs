//! Decides when to find out whether a receiver is back, between the retries of its deliveries.
//!
//! A probe is an early attempt at a waiting delivery. If it fails, it doesn't count and is not stored. If it succeeds, the
//! other waiting deliveries follow at once. Only the leader's memory has this state, so a new leader probes soon.

use registry::{HOUR_MS, Timestamp, engine::event::EventKey};

const PAUSE_MIN_MS: i64 = 15_000;
const PAUSE_MAX_MS: i64 = HOUR_MS;

/// The probes of one endpoint, while deliveries wait.
pub(super) struct Probes {
    /// The newest event that waits, and since when it does.
    newest: (EventKey, Timestamp),
    next: Timestamp,
    /// The next probe takes the event after this one, because the receiver may refuse only some events.
    last_failed: Option<EventKey>,
    /// Tests divide the pauses by it.
    speedup: u32,
}

/// The probe that ended a batch.
#[derive(Clone, Copy)]
pub(super) struct FailedProbe {
    pub event: EventKey,
    /// Whether an earlier probe of the batch succeeded.
    pub follows_success: bool,
}

impl Probes {
    pub fn new(newest: EventKey, now: Timestamp, speedup: u32) -> Probes {
        let mut probes = Probes { newest: (newest, now), next: now, last_failed: None, speedup };
        probes.next = probes.after_pause(now);
        probes
    }

    /// The events to try now, in this order, until one fails. `waiting` is sorted.
    pub fn due(&mut self, mut waiting: Vec<EventKey>, now: Timestamp) -> Vec<EventKey> {
        if let Some(newest) = waiting.last().filter(|newest| **newest > self.newest.0) {
            self.newest = (*newest, now);
            self.next = self.next.min(self.after_pause(now));
        }
        if now < self.next {
            return Vec::new();
        }

        let tried = waiting.partition_point(|event| Some(*event) <= self.last_failed);
        waiting.rotate_left(tried);
        waiting
    }

    pub fn note_failure(&mut self, probe: FailedProbe, now: Timestamp) {
        self.last_failed = Some(probe.event);
        if !probe.follows_success {
            self.next = self.after_pause(now);
        }
    }

    /// The pause is a quarter of the time for which the newest event has waited.
    fn after_pause(&self, now: Timestamp) -> Timestamp {
        let pause_ms = ((now.0 - self.newest.1.0) / 4).clamp(PAUSE_MIN_MS, PAUSE_MAX_MS);
        now.plus_ms(pause_ms / i64::from(self.speedup))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Plays `seconds` with 100 waiting events. Returns the number of requests, and the second of the last success.
    fn play(seconds: i64, takes: impl Fn(u64, i64) -> bool) -> (usize, Option<i64>) {
        let mut waiting: Vec<_> = (0..100).map(|index| EventKey { row: (index, 0), n: 0 }).collect();
        let mut probes = Probes::new(waiting[99], Timestamp(0), 1);
        let mut requests = 0;
        let mut last_success = None;
        for second in 0..seconds {
            let now = Timestamp(second * 1000);
            for (index, event) in probes.due(waiting.clone(), now).into_iter().enumerate() {
                requests += 1;
                if !takes(event.row.0, second) {
                    probes.note_failure(FailedProbe { event, follows_success: index > 0 }, now);
                    break;
                }
                waiting.retain(|other| *other != event);
                last_success = Some(second);
            }
        }
        (requests, last_success)
    }

    #[test]
    fn all_events_follow_soon_after_an_outage_of_a_minute() {
        assert_eq!(play(600, |_, second| second > 60), (104, Some(75)));
    }

    #[test]
    fn an_event_that_always_fails_holds_back_no_other() {
        let (requests, last_success) = play(600, |event, second| second > 60 && event % 10 != 4);
        assert!(last_success.is_some_and(|second| second < 120), "{last_success:?}");
        assert!(requests < 130, "{requests}");
    }

    #[test]
    fn a_dead_receiver_gets_few_requests() {
        let (requests, _) = play(24 * 3600, |_, _| false);
        assert!((24..60).contains(&requests), "{requests}");
    }
}
