//! Which entry goes on which invoice or credit note.

use super::{
    Booked, Currency, Item, Items, Lacks, MonthClose, Number, Rates, STANDARD, Seller, Tax,
    advance::deductible, charge_of, closing::net, entries, invoice::by_number, lacks::tax_or_lack, read,
};
use crate::{
    event::EventKey,
    tables::{BILLED, INVOICE},
    time::Month,
    tld,
};
use std::collections::{BTreeMap, BTreeSet, btree_map};
use storage::{Fault, Read};

/// Registrar, currency, month.
pub(super) type AccountMonthKey = (u64, Currency, Month);

/// The totals of a month, or what its invoice lacks.
pub(super) fn add_up(
    db: &impl Read,
    seller: &Seller,
    key: AccountMonthKey,
    rates: &Rates,
) -> Result<Result<MonthClose, Lacks>, Fault> {
    let (registrar, currency, month) = key;
    let is_taxed = match tax_or_lack(db, seller, key, rates)? {
        Ok(tax) => tax == Tax::Standard,
        Err(lacks) => return Ok(Err(lacks)),
    };
    let (mut items, mut credits) = (Items::new(), BTreeMap::<Number, Items>::new());
    let (mut zones, mut without_rate) = (BTreeMap::new(), None);
    for_each_price(db, key, |booked, price| {
        let item = item(db, &mut zones, booked, price)?;
        let (items, item) = if price < 0
            && let Some(number) = older_invoice(db, booked, month)?
        {
            // the rate that was charged, whatever has changed since
            let old = by_number(db, number)?.filter(|old| old.tax == Tax::Standard);
            let rate = old.and_then(|old| old.seller.rate(booked.at())).unwrap_or_default();
            (credits.entry(number).or_default(), Item { price: -price, rate, ..item })
        } else if !is_taxed {
            (&mut items, item)
        } else if let Some(rate) = seller.rate(booked.at()) {
            (&mut items, Item { rate, ..item })
        } else {
            without_rate = Some(booked.at());
            return Ok(());
        };
        *items.entry(item).or_default() += 1;
        Ok(())
    })?;
    if let Some(at) = without_rate {
        return Ok(Err(Lacks::TaxRate(at)));
    }
    let advances = if is_taxed { deductible(db, registrar, currency, net(&items))? } else { BTreeMap::new() };
    let rate = rates.get(&currency).copied();
    Ok(Ok(MonthClose { registrar, currency, month, items, credits, advances, rate }))
}

/// Visits the charges and manual entries of a month, each with what it costs in the end. What was refunded or taken back
/// within the month cancels out. A refund or correction of an older entry visits that entry, since rates go by its date.
fn for_each_price(
    db: &impl Read,
    (registrar, currency, month): AccountMonthKey,
    mut visit: impl FnMut(&Booked, i64) -> Result<(), Fault>,
) -> Result<(), Fault> {
    let (mut refunded, mut taken_back) = (BTreeMap::<EventKey, i64>::new(), BTreeSet::new());
    // the newest entries come first, so a refund is known before its charge
    for booked in entries(db, registrar, currency, None) {
        let booked = booked?;
        if booked.row.at < month.begins() {
            break;
        }
        let (entry, units) = (&booked.entry, booked.entry.money.units);
        if !entry.kind.is_invoiced() || entry.month != month || units == 0 || taken_back.remove(&booked.key) {
            continue;
        }
        match (entry.takes_back(), entry.charge_at(booked.key)) {
            (Some(mistake), _) if read(db, mistake)?.entry.month == month => _ = taken_back.insert(mistake),
            (Some(mistake), _) => visit(&origin(db, mistake)?, -units)?,
            (None, None) => visit(&booked, -units)?,
            (None, Some(charge)) if units > 0 => *refunded.entry(charge).or_default() += units,
            (None, Some(charge)) => match -units - refunded.remove(&charge).unwrap_or_default() {
                0 => {}
                price => visit(&booked, price)?,
            },
        }
    }
    for (charge, units) in refunded {
        if let Some(booked) = charge_of(db, charge)? {
            visit(&booked, -units)?;
        }
    }
    Ok(())
}

/// The charge that a mistaken entry refunded, or else that entry itself.
fn origin(db: &impl Read, mistake: EventKey) -> Result<Booked, Fault> {
    let mistake = read(db, mistake)?;
    Ok(mistake.entry.charge.map_or(Ok(None), |charge| charge_of(db, charge))?.unwrap_or(mistake))
}

/// An entry as an item without tax. `zones` keeps the names that were looked up.
fn item(
    db: &impl Read,
    zones: &mut BTreeMap<u64, String>,
    booked: &Booked,
    price: i64,
) -> Result<Item, Fault> {
    let entry = &booked.entry;
    if let btree_map::Entry::Vacant(place) = zones.entry(entry.zone) {
        place.insert(tld::by_number(db, entry.zone)?.map(|(name, _)| name.to_string()).unwrap_or_default());
    }
    let (zone, class) = (zones[&entry.zone].clone(), entry.class.as_deref().unwrap_or(STANDARD).into());
    Ok(Item { zone, kind: entry.kind, class, years: entry.years, price, rate: 0 })
}

/// The invoice of an entry's month.
fn billed(db: &impl Read, Booked { entry, .. }: &Booked) -> Result<Option<Number>, Fault> {
    db.get(&BILLED, &(entry.registrar, entry.money.currency, entry.month))
}

/// The invoice that gets a credit note if this charge is refunded in `month`.
fn older_invoice(db: &impl Read, charge: &Booked, month: Month) -> Result<Option<Number>, Fault> {
    Ok(if charge.entry.month < month { billed(db, charge)?.filter(|number| !number.is_credit) } else { None })
}

/// Finds the invoice or credit note of entries.
#[derive(Debug, Default)]
pub struct InvoiceFinder {
    /// Earlier searches, by the corrected invoice and the month of the refund. Credit notes have no index.
    credit_notes: BTreeMap<(Number, Month), Option<Number>>,
}

impl InvoiceFinder {
    /// `None`: the entry is on none, or not yet.
    ///
    /// # Errors
    /// A storage fault.
    pub fn find(&mut self, db: &impl Read, booked: &Booked) -> Result<Option<Number>, Fault> {
        let entry = &booked.entry;
        if !entry.kind.is_invoiced() {
            return Ok(None);
        }
        let own = billed(db, booked)?;
        if entry.money.units <= 0 {
            return Ok(own);
        }
        let corrected = match (entry.takes_back(), entry.charge) {
            (Some(mistake), _) => Some(read(db, mistake)?),
            (None, Some(charge)) => charge_of(db, charge)?,
            (None, None) => None,
        };
        match (corrected.as_ref().map(|old| older_invoice(db, old, entry.month)).transpose()?, own) {
            (Some(Some(of)), _) => self.credit_note(db, of, entry.month),
            // rebates have a credit note if they exceed the month's purchases
            (None, Some(of)) => Ok(self.credit_note(db, of, entry.month)?.or(own)),
            _ => Ok(own),
        }
    }

    fn credit_note(&mut self, db: &impl Read, of: Number, month: Month) -> Result<Option<Number>, Fault> {
        Ok(match self.credit_notes.entry((of, month)) {
            btree_map::Entry::Occupied(known) => *known.get(),
            btree_map::Entry::Vacant(place) => *place.insert(credit_note(db, of, month)?),
        })
    }
}

fn credit_note(db: &impl Read, of: Number, month: Month) -> Result<Option<Number>, Fault> {
    let first = Number { is_credit: true, year: month.next().year(), nth: 0 };
    for item in db.range(&INVOICE, first.key()..) {
        let (_, note) = item?;
        if (note.of, note.month) == (Some(of), month) {
            return Ok(Some(note.number));
        }
    }
    Ok(None)
}
