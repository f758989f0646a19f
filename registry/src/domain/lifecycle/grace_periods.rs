//! Grace periods: how long a delete refunds years and the money paid for them.

use super::days;
use crate::{
    billing::{BillableItem, Charged, Money, RefundItem},
    domain::{Domain, DomainStage, find, write},
    engine::{
        event::{BillableService, EventKey, Payment},
        refusal::RuleError,
        rule::RuleContext,
    },
    tld::Tld,
    types::{domain_name::DomainName, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use storage::StorageError;

/// Years that can still be refunded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GracePeriod {
    pub service: BillableService,
    /// When the grace period ends.
    pub until: Timestamp,
    pub years: u8,
    /// The expiry without these years, and with them.
    pub before: Timestamp,
    pub after: Timestamp,
    pub charge: EventKey,
    /// What a delete refunds now; `None`: nothing was paid.
    pub refundable: Option<Money>,
}

impl GracePeriod {
    /// The expiry without these years. If no later years were added, this is the exact earlier date, even 29 February.
    pub(crate) fn undo(&self, expiry: Timestamp) -> Timestamp {
        if expiry == self.after { self.before } else { expiry.minus_years(self.years) }
    }

    /// The status name in RFC 3915.
    pub fn status_name(&self) -> &'static str {
        self.service.grace_status()
    }
}

impl BillableService {
    /// The status of RFC 3915 in the grace period after it.
    pub(crate) fn grace_status(self) -> &'static str {
        match self {
            BillableService::Create => "addPeriod",
            BillableService::AutoRenew => "autoRenewPeriod",
            BillableService::Transfer => "transferPeriod",
            // a restore has no grace period
            BillableService::Renew | BillableService::Restore => "renewPeriod",
        }
    }
}

/// Part of a charge was refunded manually, so a delete refunds only the rest. Negative `units` reverse that.
pub(crate) fn reduce_refundable(
    ctx: &mut RuleContext<'_>,
    object: &str,
    charge: EventKey,
    units: i64,
) -> Result<(), RuleError> {
    let Ok(name) = DomainName::parse(object) else { return Ok(()) };
    let Some(old) = find(ctx, &name)? else { return Ok(()) };
    let mut new = old.clone();
    for refundable in
        new.graces.iter_mut().filter(|grace| grace.charge == charge).filter_map(|g| g.refundable.as_mut())
    {
        refundable.units -= units;
    }
    if new.graces != old.graces {
        write(ctx, &name, Some(&old), Some(&mut new))?;
    }
    Ok(())
}

impl Domain {
    /// The grace periods that are open at `at`, oldest first.
    pub fn open_graces(&self, at: Timestamp) -> impl DoubleEndedIterator<Item = &GracePeriod> {
        self.graces.iter().filter(move |grace| grace.until > at)
    }

    /// Moves the ends of grace periods out of the TLD's last outage.
    pub(crate) fn defer_graces(&mut self, tld: &Tld) {
        for grace in &mut self.graces {
            grace.until = tld.grace_end(grace.until);
        }
    }

    /// Extends the expiry to `to`, charges the sponsor for the years, and opens their grace period.
    pub(crate) fn add_years_and_charge(
        &mut self,
        ctx: &mut RuleContext<'_>,
        tld: &Tld,
        service: BillableService,
        years: u8,
        to: Timestamp,
        grace_days: u16,
    ) -> Result<(), StorageError> {
        let has_waited = self.pending_transfer().is_some_and(|transfer| transfer.requested < transfer.action);
        let agreed = match self.pending_create() {
            Some(pending) => Some(pending.quote.clone()),
            None => (service == BillableService::Transfer && has_waited).then(|| self.transfer_quote.take()),
        };
        let Charged { charge, refundable } = ctx.charge(&BillableItem {
            tld,
            class: self.class.as_deref(),
            registrar: self.sponsor,
            service,
            years,
            grace_days,
            period: Some((self.expiry, to)),
            agreed,
        })?;

        let before = std::mem::replace(&mut self.expiry, to);
        if let DomainStage::OnHold { until } = self.stage {
            // a prohibition kept it on hold for years, and it is still expired: extend the hold by the same time
            let later = until.plus_ms(to.0 - before.0);
            self.stage = if to > ctx.at { DomainStage::Active } else { DomainStage::OnHold { until: later } };
        } else if matches!(self.stage, DomainStage::Expired { .. }) && to > ctx.at {
            self.stage = DomainStage::Active;
        }

        if grace_days > 0 {
            let until = ctx.at.plus_ms(days(grace_days));
            self.graces.push(GracePeriod { service, until, years, before, after: to, charge, refundable });
        }
        Ok(())
    }

    /// Closes all grace periods. Open ones that `refunds` selects give back their money and years, newest first.
    pub(crate) fn close_graces(
        &mut self,
        ctx: &mut RuleContext<'_>,
        tld: &Tld,
        refunds: impl Fn(BillableService) -> bool,
    ) -> Result<(), StorageError> {
        self.defer_graces(tld);
        let graces = std::mem::take(&mut self.graces);
        let at = ctx.at;
        for grace in graces.iter().rev().filter(|grace| grace.until > at && refunds(grace.service)) {
            let payment = Payment { registrar: self.sponsor, service: grace.service, years: grace.years };
            let GracePeriod { charge, refundable, until, .. } = *grace;
            ctx.refund(&RefundItem {
                tld,
                class: self.class.as_deref(),
                payment,
                charge,
                refundable,
                until,
            })?;
            self.expiry = match self.expiry == grace.after {
                true => grace.before,
                false => ctx.by_calendar(self.expiry, |expiry| expiry.minus_years(grace.years)),
            };
        }
        Ok(())
    }
}
