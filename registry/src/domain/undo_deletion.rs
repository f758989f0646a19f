//! Reverses what a deletion did besides deleting: it refunded the open grace periods, and took their years back.

use super::{Domain, DomainPrevious, DomainStage, GracePeriod, is_exempt};
use crate::{
    DAY_MS, DomainName, Feature, Timestamp,
    billing::{BillableItem, Charged, Money, PricedBy, Quote},
    engine::{
        event::Event,
        journal::JournalKey,
        record_with_history::{RecordChange, RecordWithHistory},
        rule::RuleContext,
        tables::JOURNAL,
    },
    tld::{AtExpiry, Tld},
};
use storage::{Read, StorageError};

/// How many changes of a deleted domain are searched for its deletion.
const CHANGES_MAX: usize = 20;

impl Domain {
    /// Gives a deleted domain its years back, at the price that was refunded. Returns its stage, if it comes back as
    /// expired. `has_bought_years`: a repeated restore request may have paid for some of them.
    pub(super) fn reverse_deletion(
        &mut self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        tld: &Tld,
        has_bought_years: bool,
    ) -> Result<Option<DomainStage>, StorageError> {
        let Some((deleted, was)) = find_deletion(ctx, name, self.row)? else { return Ok(None) };
        for grace in was.graces.into_iter().flatten().filter(|grace| tld.grace_end(grace.until) > deleted) {
            let is_paid = has_bought_years && grace.after <= self.expiry;
            if !is_paid {
                self.charge_again(ctx, tld, &grace)?;
            }
        }

        let former = was.expiry.unwrap_or(self.expiry);
        self.expiry = if has_bought_years { former.max(self.expiry) } else { former };
        if has_bought_years && self.expiry > ctx.at {
            return Ok(None);
        }

        // A registrar gets no further days, or it could delete and undo for ever.
        if ctx.is_staff_undo && Feature::UndoKeepsExpiry.is_on(ctx)? && !is_exempt(ctx, name)? {
            return Ok(was.stage.and_then(|stage| self.continue_expiry(tld, &stage, ctx.at)));
        }
        let lasts = |stage: &DomainStage| matches!(stage, DomainStage::OnHold { until } | DomainStage::Expired { until } if *until > ctx.at);
        Ok(was.stage.filter(lasts))
    }

    /// The stage that `former` would have led to by now, with time to renew; `None`: it would be active.
    fn continue_expiry(&mut self, tld: &Tld, former: &DomainStage, now: Timestamp) -> Option<DomainStage> {
        let policy = &tld.policy;
        let would_be_active = self.expiry > now || policy.at_expiry == AtExpiry::Renew;
        let mut leaves_zone = self.expiry.plus_days(policy.expired_zone_days);
        if let DomainStage::Expired { until } = *former {
            leaves_zone = leaves_zone.max(until);
        }
        let leaves_zone = tld.defer(leaves_zone);

        self.stage = match *former {
            DomainStage::OnHold { until } => DomainStage::OnHold { until },
            DomainStage::Expired { until } if until > now => DomainStage::Expired { until },
            _ if would_be_active => return None,
            _ if leaves_zone > now => DomainStage::Expired { until: leaves_zone },
            _ => DomainStage::OnHold { until: self.hold_end(policy, leaves_zone) },
        };
        // A pause can cover a deadline that has passed.
        self.defer_deadlines(tld);
        self.keep_renewable_after(now);
        Some(self.stage.clone())
    }

    fn charge_again(
        &mut self,
        ctx: &mut RuleContext<'_>,
        tld: &Tld,
        grace: &GracePeriod,
    ) -> Result<(), StorageError> {
        let agreed = grace.refundable.map(|money| former_quote(ctx, grace, money)).transpose()?;
        // The deletion has refunded no early access fee.
        ctx.charges.skips_early_access = Feature::HeldNamesStayTaken.is_on(ctx)?;
        let open_ms = (grace.until.0 - ctx.at.0).max(0);
        let Charged { charge, refundable } = ctx.charge(&BillableItem {
            tld,
            class: self.class.as_deref(),
            registrar: self.sponsor,
            service: grace.service,
            years: grace.years,
            grace_days: u16::try_from((open_ms + DAY_MS - 1) / DAY_MS).unwrap_or(u16::MAX),
            period: Some((grace.before, grace.after)),
            agreed: Some(agreed),
        })?;
        if open_ms > 0 {
            self.graces.push(GracePeriod { charge, refundable, ..grace.clone() });
        }
        Ok(())
    }
}

/// When a domain was deleted, and the values that this replaced. `key` is the row of its last change.
fn find_deletion(
    db: &impl Read,
    name: &DomainName,
    mut key: JournalKey,
) -> Result<Option<(Timestamp, DomainPrevious)>, StorageError> {
    for _ in 0..CHANGES_MAX {
        let Some(row) = db.get(&JOURNAL, &key)? else { break };
        let change = row.events.iter().find_map(|event| Domain::change(event, name.as_str()));
        let Some(RecordChange::Updated { was, before }) = change else { break };
        if was.stage.as_ref().is_some_and(|stage| !stage.is_deleted()) {
            return Ok(Some((row.due.unwrap_or(row.at), (**was).clone())));
        }
        key = *before;
    }
    Ok(None)
}

/// The refunded amount, with the reason for the price that the first charge had.
fn former_quote(db: &impl Read, grace: &GracePeriod, money: Money) -> Result<Quote, StorageError> {
    let events = db.get(&JOURNAL, &grace.charge.row)?.map(|row| row.events).unwrap_or_default();
    let first = events.into_iter().find_map(|event| match event {
        Event::LedgerEntry(entry) if entry.charge == Some(grace.charge) => {
            Some((entry.list_price, entry.priced_by))
        }
        _ => None,
    });
    let (list_price, priced_by) = first.unwrap_or((money.units, PricedBy::Nothing));
    Ok(Quote { money, list_price, priced_by, is_standard: true, token: None })
}
