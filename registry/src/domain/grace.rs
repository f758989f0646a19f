//! Grace periods: how long a delete refunds years and the money paid for them.

use super::{Domain, Stage, find, life::days, write};
use crate::{
    event::{EventKey, Payment, Service},
    money::{Bought, Charged, Money, Returned},
    name::DomainName,
    refusal::Stop,
    rule::Act,
    time::Timestamp,
    tld::Tld,
};
use serde::{Deserialize, Serialize};
use storage::Fault;

/// Years that can still be refunded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grace {
    pub what: Service,
    /// When the grace period ends.
    pub until: Timestamp,
    pub years: u8,
    /// The expiry without these years, and with them.
    pub before: Timestamp,
    pub after: Timestamp,
    pub charge: EventKey,
    /// What a delete refunds now; `None`: nothing was paid.
    pub back: Option<Money>,
}

impl Grace {
    /// The expiry without these years. If no later years were added, this is the exact earlier date, even 29 February.
    pub(super) fn undo(&self, expiry: Timestamp) -> Timestamp {
        if expiry == self.after { self.before } else { expiry.minus_years(self.years) }
    }

    /// The status name in RFC 3915.
    pub fn word(&self) -> &'static str {
        match self.what {
            Service::Create => "addPeriod",
            Service::AutoRenew => "autoRenewPeriod",
            Service::Transfer => "transferPeriod",
            // a restore has no grace period
            Service::Renew | Service::Restore => "renewPeriod",
        }
    }
}

/// Part of a charge was refunded by hand, so a delete refunds only the rest. Negative `units` take that back.
pub(crate) fn correct(act: &mut Act<'_>, object: &str, charge: EventKey, units: i64) -> Result<(), Stop> {
    let Ok(name) = DomainName::parse(object) else { return Ok(()) };
    let Some(old) = find(act, &name)? else { return Ok(()) };
    let mut new = old.clone();
    for back in new.graces.iter_mut().filter(|grace| grace.charge == charge).filter_map(|g| g.back.as_mut()) {
        back.units -= units;
    }
    if new.graces != old.graces {
        write(act, &name, Some(&old), Some(&mut new))?;
    }
    Ok(())
}

impl Domain {
    /// The grace periods that are open at `at`, oldest first.
    pub fn open_graces(&self, at: Timestamp) -> impl DoubleEndedIterator<Item = &Grace> {
        self.graces.iter().filter(move |grace| grace.until > at)
    }

    /// Extends the expiry to `to`, charges the sponsor for the years, and opens their grace period.
    pub(super) fn lengthen(
        &mut self,
        act: &mut Act<'_>,
        zone: &Tld,
        (what, years): (Service, u8),
        to: Timestamp,
        grace_days: u16,
    ) -> Result<(), Fault> {
        let has_waited = self.pending_transfer().is_some_and(|transfer| transfer.requested < transfer.action);
        let agreed = (what == Service::Transfer && has_waited).then(|| self.held.take());
        let Charged { charge, back } = act.charge(&Bought {
            zone,
            class: self.class.as_deref(),
            registrar: self.sponsor,
            what,
            years,
            grace_days,
            period: Some((self.expiry, to)),
            agreed,
        })?;
        let before = std::mem::replace(&mut self.expiry, to);
        if let Stage::OnHold { until } = self.stage {
            // a prohibition kept it on hold for years, and it is still expired: extend the hold by the same time
            let later = until.plus_ms(to.0 - before.0);
            self.stage = if to > act.at { Stage::Active } else { Stage::OnHold { until: later } };
        }
        if grace_days > 0 {
            let until = act.at.plus_ms(days(grace_days));
            self.graces.push(Grace { what, until, years, before, after: to, charge, back });
        }
        Ok(())
    }

    /// Closes all grace periods. Open ones that `refunds` selects give back their money and years, newest first.
    pub(super) fn close_graces(
        &mut self,
        act: &mut Act<'_>,
        zone: &Tld,
        refunds: impl Fn(Service) -> bool,
    ) -> Result<(), Fault> {
        let (graces, at) = (std::mem::take(&mut self.graces), act.at);
        for grace in graces.iter().rev().filter(|grace| grace.until > at && refunds(grace.what)) {
            let payment = Payment { registrar: self.sponsor, what: grace.what, years: grace.years };
            let Grace { charge, back, until, .. } = *grace;
            act.refund(&Returned { zone, class: self.class.as_deref(), payment, charge, back, until })?;
            self.expiry = grace.undo(self.expiry);
        }
        Ok(())
    }
}
