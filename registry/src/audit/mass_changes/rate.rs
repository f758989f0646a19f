//! Compares a registrar's changes of one kind in the last hour with its usual peak.

use crate::{DAY_MS, HOUR_MS, MINUTE_MS, Timestamp};
use serde::{Deserialize, Serialize};

/// Fewer changes in an hour never raise the alarm.
pub const FLOOR: u32 = 50;
/// How many times its usual hour a registrar must reach.
const FACTOR: u32 = 3;
/// For how many days a registrar's busiest hours are kept.
const USUAL_DAYS: i64 = 30;
/// So many of the busiest of those days don't count as usual: they may have been incidents.
const UNUSUAL_DAYS: usize = 2;
/// The hour slides in steps of this length.
const SLOT_MS: i64 = 5 * MINUTE_MS;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Rate {
    /// The slots of the last hour, oldest first: the time of the first change in each, and its count.
    slots: Vec<(Timestamp, u32)>,
    /// Days since 1970, oldest first, each with the count of its busiest hour.
    peaks: Vec<(i64, u32)>,
}

impl Rate {
    /// If the last hour is above the limit, returns the time of its first change and their number.
    pub(super) fn add(&mut self, at: Timestamp, count: u32) -> Option<(Timestamp, u32)> {
        self.slots.retain(|(first, _)| at < first.plus_ms(HOUR_MS + SLOT_MS));
        match self.slots.last_mut() {
            Some((first, sum)) if at < first.plus_ms(SLOT_MS) => *sum = sum.saturating_add(count),
            _ => self.slots.push((at, count)),
        }
        let in_hour = self.slots.iter().map(|(_, sum)| *sum).fold(0, u32::saturating_add);

        let today = at.0.div_euclid(DAY_MS);
        self.peaks.retain(|(day, _)| today - USUAL_DAYS <= *day);
        match self.peaks.last_mut() {
            Some((day, peak)) if *day == today => *peak = in_hour.max(*peak),
            _ => self.peaks.push((today, in_hour)),
        }

        let (since, _) = self.slots.first()?;
        (in_hour >= self.limit(today)).then_some((*since, in_hour))
    }

    /// Forgets the last hour, so that only new changes can raise the alarm.
    pub(super) fn restart(&mut self) {
        self.slots.clear();
    }

    fn limit(&self, today: i64) -> u32 {
        let mut earlier: Vec<u32> =
            self.peaks.iter().filter(|(day, _)| *day < today).map(|(_, peak)| *peak).collect();
        earlier.sort_unstable();
        let usual = earlier.into_iter().nth_back(UNUSUAL_DAYS).unwrap_or(0);
        usual.saturating_mul(FACTOR).max(FLOOR)
    }
}
