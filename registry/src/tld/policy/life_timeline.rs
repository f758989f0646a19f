//! What a policy does with a name that nobody renews, and with one that its registrar deletes.

use super::{AtExpiry, Policy};
use crate::{
    Timestamp,
    billing::{Buyer, Money, PricedCommand, STANDARD},
};
use words::words;

words! {
    /// Day 0 of a timeline.
    pub enum LifeStart {
        Expiry = "expiry",
        /// A deletion after the add grace period.
        Deletion = "deletion",
        /// The expiry of a name that its registrar has cancelled.
        Cancellation = "cancellation",
    }
}

words! {
    pub enum LifeStage {
        /// The registrar is charged for another year.
        Renewed = "renewed",
        /// It is still in the zone.
        Expired = "expired",
        OnHold = "on_hold",
        Redemption = "redemption",
        PendingDelete = "pending_delete",
        Released = "released",
    }
}

/// A stage, which lasts until the next one begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LifeStep {
    pub day: u16,
    pub stage: LifeStage,
    /// What a registrar pays to keep a standard name on that day, in the TLD's first currency. `None`: it can't, or the
    /// TLD has no prices.
    pub cost: Option<Money>,
}

impl LifeStage {
    pub fn is_in_zone(self) -> bool {
        self <= LifeStage::Expired
    }
}

impl Policy {
    /// The stages from `start` on, with the list prices of `at`. A drop hour can delay the last by up to a day.
    pub fn life(&self, start: LifeStart, at: Timestamp) -> Vec<LifeStep> {
        if start == LifeStart::Cancellation && !self.delete_at_expiry {
            return Vec::new();
        }
        let buyer = Buyer::default();
        let price = |command, years| {
            self.pricing(*self.currencies.first()?, &buyer, at).total(STANDARD, command, years)
        };
        let renewal = price(PricedCommand::Renew, 1);
        let mut restore = price(PricedCommand::Restore, 1);

        let mut periods = Vec::new();
        if start == LifeStart::Expiry {
            if self.at_expiry == AtExpiry::Renew {
                return vec![LifeStep { day: 0, stage: LifeStage::Renewed, cost: renewal }];
            }
            periods.push((LifeStage::Expired, self.expired_zone_days, renewal));
            periods.push((LifeStage::OnHold, self.expired_hold_days, renewal));
        }
        if start != LifeStart::Deletion {
            // The restore of an expired name also buys each year that has begun.
            let expired_days: u32 = periods.iter().map(|(_, days, _)| u32::from(*days)).sum();
            let missing = price(PricedCommand::Renew, if expired_days < 365 { 1 } else { 2 });
            restore =
                restore.zip(missing).map(|(fee, years)| Money { units: fee.units + years.units, ..fee });
        }
        periods.push((LifeStage::Redemption, self.redemption_days, restore));
        periods.push((LifeStage::PendingDelete, self.pending_delete_days, None));

        let mut steps = Vec::new();
        let mut day = 0;
        for (stage, days, cost) in periods.into_iter().filter(|(_, days, _)| *days > 0) {
            steps.push(LifeStep { day, stage, cost });
            day += days;
        }
        steps.push(LifeStep { day, stage: LifeStage::Released, cost: None });
        steps
    }
}
