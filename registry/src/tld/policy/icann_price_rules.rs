//! What the contract with ICANN demands of prices (registry agreement, section 2.10).
//!
//! Unlike those in `validation`, these checks begin with feature level 2, and most depend on the time or on the old policy.

use super::validation::refuse_first;
use crate::{
    billing::Promotion,
    engine::{event::BillableService, refusal::Refusal},
    tld::{NoticeDays, Policy, PolicyError, PriceChange, early_rise},
    types::time::Timestamp,
};

const NOTICE_DAYS_MIN: NoticeDays = NoticeDays { create: 30, renew: 180 };
const RENEWAL_DISCOUNT_DAYS_MAX: u16 = 180;

fn breach(key: &'static str, must: &str) -> PolicyError {
    PolicyError::new(key, None, format!("{must} under the contract with ICANN"))
}

impl Policy {
    /// Checks the notice periods and the promotions. A promotion that is over, or was accepted before, may stay.
    ///
    /// # Errors
    /// [`Refusal::TldInvalid`], only with `icann`.
    pub(crate) fn ensure_contract_compliance(
        &self,
        old: Option<&Policy>,
        now: Timestamp,
    ) -> Result<(), Refusal> {
        refuse_first(self.contract_errors(old, now))
    }

    pub(super) fn contract_errors(&self, old: Option<&Policy>, now: Timestamp) -> Vec<PolicyError> {
        let mut errors = Vec::new();
        if !self.icann {
            return errors;
        }
        if self.notice_days != self.notice_days_under_contract() {
            let NoticeDays { create, renew } = NOTICE_DAYS_MIN;
            errors.push(breach(
                "notice_days",
                &format!("be at least {create} for create and {renew} for renew"),
            ));
        }
        let was_accepted = |one: &Promotion| old.is_some_and(|old| old.icann && old.promotion.contains(one));
        for (n, one) in
            self.promotion.iter().enumerate().filter(|(_, one)| now < one.until && !was_accepted(one))
        {
            errors.extend(validate_promotion(one).err().map(|error| PolicyError { nth: Some(n), ..error }));
        }
        errors
    }

    /// Checks that the prices of `old` last for the contract's notice. Ending one counts like raising it, because it could
    /// come back higher. A whole class or currency can go at once: other checks make sure that no name needs it.
    ///
    /// # Errors
    /// [`Refusal::PriceNotice`] or [`Refusal::TldInvalid`], only if `old` has `icann`.
    pub(super) fn ensure_prices_kept(
        &self,
        old: &Policy,
        now: Timestamp,
        changes: &[PriceChange],
    ) -> Result<(), Refusal> {
        if !old.icann || !old.is_priced() {
            return Ok(());
        }
        if !self.is_priced() {
            return Err(breach("currencies", "keep at least one currency").into());
        }

        // a policy from feature level 1 can have less notice
        let old = Policy { notice_days: old.notice_days_under_contract(), ..old.clone() };
        for change in changes {
            let (Some(was), None) = (change.was, change.is) else { continue };
            let first = now.plus_days(old.notice_days.for_command(change.column));
            if change.from < first && self.has_class(&change.class, was.currency) {
                let what = change.describe();
                let currency = was.currency;
                return Err(
                    breach("price", &format!("keep one in {currency} for {what} until {first}")).into()
                );
            }
        }

        early_rise(&old, now, changes).map_or(Ok(()), Err)
    }

    fn notice_days_under_contract(&self) -> NoticeDays {
        let NoticeDays { create, renew } = self.notice_days;
        NoticeDays { create: create.max(NOTICE_DAYS_MIN.create), renew: renew.max(NOTICE_DAYS_MIN.renew) }
    }
}

fn validate_promotion(promotion: &Promotion) -> Result<(), PolicyError> {
    let Promotion { name, from, until, on, whom: scope, .. } = promotion;
    let is_on_renewals = on.contains(&BillableService::Renew) || on.contains(&BillableService::AutoRenew);
    let max = RENEWAL_DISCOUNT_DAYS_MAX;
    if is_on_renewals && (!scope.is_empty() || from.plus_days(max) < *until) {
        let must =
            format!("offer {name}, a discount of renewals, to all registrars and for {max} days at most");
        return Err(breach("promotion", &must));
    }
    Ok(())
}
