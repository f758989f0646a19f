//! Tax that is due when money comes in ([`super::VatAt::Payment`]). Each payment gets an advance invoice at once, and the
//! monthly invoice deducts what was taxed already. A payment that the bank takes back gets a credit note.

use super::{
    Currency, Invoice, Kind, Money, Number, Party, STANDARD, Tax, VatAt,
    account::Accounts,
    closing::{issue, new_invoice, tax},
    invoice::{Item, Items, tax_on},
    vat_id,
};
use crate::{
    level,
    refusal::Stop,
    registrar,
    rule::Act,
    tables::{ADVANCE, SELLER},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Fault, Read, Record};

/// How many advance invoices one payment that was taken back can correct.
const TAKEN_BACK_MAX: usize = 100;

/// What no monthly invoice has deducted yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Advance {
    /// Without tax.
    pub left: i64,
    /// In hundredths of a percent.
    pub rate: u16,
}

impl Record for Advance {}

/// Registrar, currency, year and number of the advance invoice.
pub type AdvanceKey = (u64, Currency, u32, u64);

fn number(key: AdvanceKey) -> Number {
    Number { is_credit: false, year: key.2, nth: key.3 }
}

/// The largest sum that fits into `gross` together with its tax. One unit may be left over, which is taxed with the month.
fn without_tax(gross: i64, rate: u16) -> i64 {
    let least = gross * 10_000 / (10_000 + i64::from(rate));
    if least + 1 + tax_on(least + 1, rate) <= gross { least + 1 } else { least }
}

/// The advance invoices of an account that are not used up, oldest first.
fn open(db: &impl Read, registrar: u64, currency: Currency) -> Result<Vec<(AdvanceKey, Advance)>, Fault> {
    db.range(&ADVANCE, (registrar, currency, 0, 0)..=(registrar, currency, u32::MAX, u64::MAX)).collect()
}

/// Invoices the tax of a payment that was just booked, or corrects earlier ones if it was taken back.
pub(super) fn follow_payment(
    act: &mut Act<'_>,
    accounts: &mut Accounts,
    registrar: u64,
    paid: Money,
) -> Result<(), Stop> {
    let Some(seller) = act.get(&SELLER, &0)?.filter(|seller| seller.vat_at == VatAt::Payment) else {
        return Ok(());
    };
    let Some(buyer) = registrar::by_id(act, registrar)? else { return Ok(()) };
    if tax(&seller, &buyer) != Some(Tax::Standard) || seller.currency.is_some_and(|own| own != paid.currency)
    {
        return Ok(());
    }
    let rate = seller.rate(act.at).unwrap_or_default();
    let Some(mut invoice) = new_invoice(act.at, seller, (registrar, buyer), paid.currency) else {
        return Ok(());
    };
    let item = |price, rate| Item { rate, ..payment_item(price) };
    if paid.units < 0 {
        let mut gross = -paid.units;
        for (key, advance) in open(act, registrar, paid.currency)?.into_iter().rev().take(TAKEN_BACK_MAX) {
            let net = without_tax(gross, advance.rate).min(advance.left);
            if net <= 0 {
                break;
            }
            gross -= net + tax_on(net, advance.rate);
            use_up(act, key, advance, net)?;
            (invoice.of, invoice.number.is_credit) = (Some(number(key)), true);
            invoice.items = Items::from([(item(net, advance.rate), 1)]);
            issue(act, accounts, &mut invoice)?;
        }
        return Ok(());
    }
    let net = without_tax(to_tax(act, accounts, &invoice, paid.units)?, rate);
    if net > 0 && rate > 0 {
        invoice.items = Items::from([(item(net, rate), 1)]);
        let Number { year, nth, .. } = issue(act, accounts, &mut invoice)?;
        act.insert(&ADVANCE, &(registrar, paid.currency, year, nth), &Advance { left: net, rate })?;
    }
    Ok(())
}

/// The part of a payment that its advance invoice covers. What pays an earlier invoice was taxed there.
fn to_tax(act: &Act<'_>, accounts: &mut Accounts, invoice: &Invoice, paid: i64) -> Result<i64, Fault> {
    let account = accounts.of(act, Party::Registrar(invoice.registrar), invoice.currency)?;
    let is_well_formed = |number: &str| vat_id::is_well_formed(number, &invoice.buyer.address.country);
    let most = if level::of(act)? < 2 {
        account.balance
    } else if invoice.seller.has_vat_id() && invoice.buyer.vat_id.as_deref().is_none_or(is_well_formed) {
        account.invoiced_balance()
    } else {
        // a payment can't wait for a VAT number, so the tax is left to the monthly invoice, which can
        0
    };
    Ok(paid.min(most).max(0))
}

fn payment_item(price: i64) -> Item {
    let (zone, class) = (String::new(), STANDARD.into());
    Item { zone, kind: Kind::Payment, class, years: 0, price, rate: 0 }
}

fn use_up(act: &mut Act<'_>, key: AdvanceKey, old: Advance, net: i64) -> Result<(), Fault> {
    if old.left == net {
        return act.remove(&ADVANCE, &key, &old);
    }
    act.replace(&ADVANCE, &key, &old, &Advance { left: old.left - net, ..old })
}

/// What a monthly invoice over `net` deducts, by advance invoice.
pub(super) fn deductible(
    db: &impl Read,
    registrar: u64,
    currency: Currency,
    mut net: i64,
) -> Result<BTreeMap<Number, i64>, Fault> {
    let mut all = BTreeMap::new();
    for (key, advance) in open(db, registrar, currency)? {
        let part = advance.left.min(net);
        if part <= 0 {
            break;
        }
        net -= part;
        all.insert(number(key), part);
    }
    Ok(all)
}

/// Uses up advances, and returns their lines on the monthly invoice.
///
/// # Errors
/// [`Stop::Superseded`]: an advance has changed since; a storage fault.
pub(super) fn deduct(
    act: &mut Act<'_>,
    registrar: u64,
    currency: Currency,
    parts: &BTreeMap<Number, i64>,
) -> Result<Items, Stop> {
    let mut items = Items::new();
    for (number, net) in parts {
        let key = (registrar, currency, number.year, number.nth);
        let found = act.get(&ADVANCE, &key)?.filter(|advance| (1..=advance.left).contains(net));
        let advance = found.ok_or(Stop::Superseded)?;
        use_up(act, key, advance, *net)?;
        let item = Item { class: number.to_string(), rate: advance.rate, ..payment_item(-net) };
        items.insert(item, 1);
    }
    Ok(items)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_payment_splits_into_a_sum_and_its_tax() {
        for rate in [700, 810, 1900, 2100, 2550] {
            for gross in (0..5000).chain([12_100, 999_999_999]) {
                let net = without_tax(gross, rate);
                let left = gross - net - tax_on(net, rate);
                assert!((0..=1).contains(&left), "{gross} at {rate}: {net}, and {left} is left");
            }
        }
        assert_eq!(without_tax(12_100, 2100), 10_000);
    }
}
