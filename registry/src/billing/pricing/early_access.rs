//! The early access fee.

use crate::{
    billing::Currency,
    types::time::{HOUR_MS, Timestamp},
};
use serde::{Deserialize, Serialize};

/// An extra fee that falls in steps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlyAccess {
    pub from: Timestamp,
    /// The length of a step.
    pub hours: u16,
    pub steps: Vec<(Currency, Vec<i64>)>,
}

impl EarlyAccess {
    pub fn fee(&self, currency: Currency, at: Timestamp) -> Option<i64> {
        let (_, steps) = self.steps.iter().find(|(known, _)| *known == currency)?;
        let passed = (at.0 - self.from.0).div_euclid(self.step_ms());
        steps.get(usize::try_from(passed).ok()?).copied()
    }

    fn step_ms(&self) -> i64 {
        i64::from(self.hours.max(1)) * HOUR_MS
    }

    /// When the step ends that runs at `at`.
    pub fn step_end(&self, at: Timestamp) -> Timestamp {
        at.plus_ms(self.step_ms() - (at.0 - self.from.0).rem_euclid(self.step_ms()))
    }

    /// When the last step ends.
    pub fn until(&self) -> Timestamp {
        let steps = self.steps.iter().map(|(_, steps)| steps.len()).max().unwrap_or_default();
        let steps = i64::from(u16::try_from(steps).unwrap_or(u16::MAX));
        self.from.plus_ms(steps * self.step_ms())
    }

    /// Whether a fee applies now, but has no amount in this currency.
    pub fn lacks_currency(&self, currency: Currency, at: Timestamp) -> bool {
        self.fee(currency, at).is_none() && self.steps.iter().any(|(other, _)| self.fee(*other, at).is_some())
    }
}
