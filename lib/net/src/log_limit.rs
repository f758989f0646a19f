//! Limits the lines of the log that anybody on the internet can cause.

use std::time::{Duration, Instant};

use parking_lot::Mutex;

const LINES_MAX: usize = 20;
const PERIOD: Duration = Duration::from_secs(60);

/// The subjects of the lines of the last period. Each gets one line, so that a busy client hides no other.
pub(crate) struct LogLimit<S>(Mutex<Vec<(S, Instant)>>);

impl<S: PartialEq> LogLimit<S> {
    pub(crate) const fn new() -> LogLimit<S> {
        LogLimit(Mutex::new(Vec::new()))
    }

    /// Whether a line about `subject` may be written. If so, it is counted.
    pub(crate) fn admit(&self, subject: S, now: Instant) -> bool {
        let mut lines = self.0.lock();
        lines.retain(|(_, at)| now.saturating_duration_since(*at) < PERIOD);
        if lines.len() == LINES_MAX || lines.iter().any(|(logged, _)| *logged == subject) {
            return false;
        }
        lines.push((subject, now));
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_period_has_one_line_for_each_of_the_first_subjects() {
        let limit = LogLimit::new();
        let start = Instant::now();
        for now in [start, start + PERIOD] {
            assert_eq!((0..1000).filter(|_| limit.admit(0, now)).count(), 1);
            assert_eq!((1..1000).filter(|subject| limit.admit(*subject, now)).count(), LINES_MAX - 1);
        }
    }
}
