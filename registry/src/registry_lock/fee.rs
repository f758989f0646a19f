//! The yearly fee of a registry lock. It is charged when the lock begins and on each anniversary, and never refunded.

use crate::{
    DomainName, RegistrarId, Timestamp,
    billing::{LedgerEntry, LedgerEntryKind, Money, account_in, ledger::charges_of_command::entry},
    domain::Domain,
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
    },
    tld::{self, Policy},
};
use storage::{Read, StorageError};

/// What a registrar pays for a year; `None`: nothing.
pub fn yearly_fee(
    db: &impl Read,
    policy: &Policy,
    registrar: RegistrarId,
) -> Result<Option<Money>, StorageError> {
    let own = account_in(db, policy, registrar)?.map(|(currency, _)| currency);
    let Some(currency) = own.or(policy.currencies.first().copied()) else { return Ok(None) };
    Ok(policy
        .registry_lock_fee
        .get(currency)
        .filter(|units| *units > 0)
        .map(|units| Money { units, currency }))
}

/// Checks the funds at the request. A contact who confirms can't do anything about them, and no lock ends for lack of them.
pub(super) fn ensure_funds(
    ctx: &RuleContext<'_>,
    name: &DomainName,
    found: &Domain,
) -> Result<(), RuleError> {
    let tld = tld::for_domain(ctx, name)?;
    let Some(total) = yearly_fee(ctx, &tld.policy, found.sponsor)? else { return Ok(()) };
    let units = account_in(ctx, &tld.policy, found.sponsor)?.map_or(0, |(_, account)| account.available());
    if units < total.units {
        let available = Money { units, ..total };
        return Err(Refusal::InsufficientFunds { name: name.to_string(), available, total }.into());
    }
    Ok(())
}

/// Charges the year that begins now, and returns its end.
pub(super) fn charge(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    found: &Domain,
) -> Result<Timestamp, RuleError> {
    let tld = tld::for_domain(ctx, name)?;
    let until = ctx.at.plus_years(1);
    if let Some(fee) = yearly_fee(ctx, &tld.policy, found.sponsor)?.filter(|_| !found.stage.is_deleted()) {
        let basic = entry(found.sponsor, LedgerEntryKind::RegistryLock, Money { units: -fee.units, ..fee });
        let period = Some((ctx.at, until));
        ctx.charge_again(LedgerEntry { tld: tld.id, years: 1, period, list_price: fee.units, ..basic });
    }
    // the last possible instant never falls due
    Ok(if until > ctx.at { until } else { Timestamp::LAST })
}
