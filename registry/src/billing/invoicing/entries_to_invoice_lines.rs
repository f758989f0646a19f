//! Which entry goes on which invoice or credit note.

use super::{
    advance_invoice::deductible, invoice::by_number, missing_invoice_data::tax_or_missing,
    monthly_invoice_run::net,
};
use crate::{
    RegistrarId, TldId,
    billing::{
        AccountOwner, Currency, ExchangeRates, InvoiceItem, InvoiceItems, InvoiceNumber, MissingInvoiceData,
        MonthClose, PostedEntry, STANDARD, Seller, TaxTreatment, account, charge_of, entries, load_entry,
    },
    engine::{
        defect,
        event::EventKey,
        tables::{ACCOUNT, BILLED, INVOICE},
    },
    indexes, tld,
    types::time::Month,
};
use std::collections::{BTreeMap, BTreeSet, btree_map};
use storage::{Read, StorageError};

/// Registrar, currency, month.
pub(super) type AccountMonthKey = (RegistrarId, Currency, Month);

/// The totals of a month, or what its invoice lacks. A defect blocks only its own account.
pub(super) fn sum_month(
    db: &impl Read,
    seller: &Seller,
    key: AccountMonthKey,
    rates: &ExchangeRates,
) -> Result<Result<MonthClose, MissingInvoiceData>, StorageError> {
    Ok(contain(db, key, add_up(db, seller, key, rates))?.unwrap_or(Err(MissingInvoiceData::Defect)))
}

fn contain<T>(
    db: &impl Read,
    key: AccountMonthKey,
    result: Result<T, StorageError>,
) -> Result<Option<T>, StorageError> {
    let (registrar, currency, month) = key;
    defect::contain(db, "invoice", &format_args!("{month} {currency} of registrar {registrar}"), result)
}

fn add_up(
    db: &impl Read,
    seller: &Seller,
    key: AccountMonthKey,
    rates: &ExchangeRates,
) -> Result<Result<MonthClose, MissingInvoiceData>, StorageError> {
    let (registrar, currency, month) = key;
    let treatment = match tax_or_missing(db, seller, key, rates)? {
        Ok(treatment) => treatment,
        Err(missing) => return Ok(Err(missing)),
    };
    let is_taxed = treatment == TaxTreatment::Standard;

    let mut items = InvoiceItems::new();
    let mut credits = BTreeMap::<InvoiceNumber, InvoiceItems>::new();
    let mut tlds = BTreeMap::new();
    let mut without_rate = None;
    for_each_price(db, key, |posted, price| {
        let item = item(db, &mut tlds, posted, price)?;
        if price < 0
            && let Some(number) = posted.entry.credited_invoice()
            && let Some(old) = by_number(db, number)?
        {
            for (rate, price) in old.divide_by_rate(-price) {
                let share = InvoiceItem { price, rate, ..item.clone() };
                *credits.entry(number).or_default().entry(share).or_default() += 1;
            }
            return Ok(());
        }

        let (items, item) = if price < 0
            && let Some(number) = older_invoice(db, posted, month)?
        {
            // the rate that was charged, whatever has changed since
            let old = by_number(db, number)?.filter(|old| old.tax == TaxTreatment::Standard);
            let rate = old.and_then(|old| old.seller.rate(posted.at())).unwrap_or_default();
            (credits.entry(number).or_default(), InvoiceItem { price: -price, rate, ..item })
        } else if !is_taxed {
            (&mut items, item)
        } else if let Some(rate) = seller.rate(posted.at()) {
            (&mut items, InvoiceItem { rate, ..item })
        } else {
            without_rate = Some(posted.at());
            return Ok(());
        };

        *items.entry(item).or_default() += 1;
        Ok(())
    })?;
    if let Some(at) = without_rate {
        return Ok(Err(MissingInvoiceData::TaxRate(at)));
    }

    // The rule would take a wrong sum for an outdated one, and the month would never close.
    let charged = net(&items) - credits.values().map(net).sum::<i64>();
    let open = account(db, registrar, currency)?.unwrap_or_default().open;
    if open.iter().any(|(known, sum, _)| *known == month && *sum != -charged) {
        let account = AccountOwner::Registrar(registrar).key(currency);
        return Err(StorageError::inconsistent(
            ACCOUNT.meta(),
            &account,
            "a month's entries don't add up to its sum",
        ));
    }

    let advances = deductible(db, registrar, currency, month, treatment, net(&items))?;
    let rate = rates.get(&currency).copied();
    Ok(Ok(MonthClose { registrar, currency, month, items, credits, advances, rate }))
}

/// Whether an invoice of this month would have no line: all that was bought was free, or refunded.
pub(super) fn is_empty_month(db: &impl Read, key: AccountMonthKey) -> Result<bool, StorageError> {
    let (registrar, currency, month) = key;
    let open = account(db, registrar, currency)?.unwrap_or_default().open;
    if open.iter().any(|(known, sum, _)| *known == month && *sum != 0) {
        return Ok(false);
    }
    let mut is_empty = true;
    let visited = for_each_price(db, key, |_, _| {
        is_empty = false;
        Ok(())
    });
    Ok(contain(db, key, visited)?.is_some() && is_empty)
}

/// Visits the charges and manual entries of a month, each with what it costs in the end. What was refunded or reversed
/// within the month cancels out. A refund or correction of an older entry visits that entry, since rates go by its date.
fn for_each_price(
    db: &impl Read,
    key: AccountMonthKey,
    mut visit: impl FnMut(&PostedEntry, i64) -> Result<(), StorageError>,
) -> Result<(), StorageError> {
    let (registrar, currency, month) = key;

    // If the account has later entries, the sums say where to begin instead.
    let sums = indexes::stored_sums(db, registrar, currency)?.unwrap_or_default();
    let last = sums.iter().filter(|(group, _)| group.invoiced == month).map(|(_, sum)| sum.last).max();
    let last = last.filter(|last| sums.iter().any(|(_, sum)| sum.last > *last));

    let mut refunded = BTreeMap::<EventKey, i64>::new();
    let mut reversed = BTreeSet::new();
    // the newest entries come first, so a refund is known before its charge
    for posted in entries(db, registrar, currency, last) {
        let posted = posted?;
        if posted.row.at < month.start() {
            break;
        }

        let entry = &posted.entry;
        let units = posted.entry.money.units;
        if !entry.kind.is_invoiced() || entry.month != month || units == 0 || reversed.remove(&posted.key) {
            continue;
        }

        match (entry.reverses(), entry.charge_at(posted.key)) {
            (Some(original), _) if load_entry(db, original)?.entry.month == month => {
                _ = reversed.insert(original);
            }
            (Some(original), _) => visit(&origin(db, original)?, -units)?,
            (None, None) => visit(&posted, -units)?,
            (None, Some(charge)) if units > 0 => *refunded.entry(charge).or_default() += units,
            (None, Some(charge)) => match -units - refunded.remove(&charge).unwrap_or_default() {
                0 => {}
                price => visit(&posted, price)?,
            },
        }
    }

    // The refunds that are left have no charge in this month.
    for (charge, units) in refunded {
        if let Some(posted) = charge_of(db, charge)? {
            visit(&posted, -units)?;
        }
    }

    Ok(())
}

/// The charge that a reversed entry refunded, or else that entry itself.
fn origin(db: &impl Read, original: EventKey) -> Result<PostedEntry, StorageError> {
    let original = load_entry(db, original)?;
    Ok(original.entry.charge.map_or(Ok(None), |charge| charge_of(db, charge))?.unwrap_or(original))
}

/// An entry as an item without tax. `tlds` caches the names that were looked up.
fn item(
    db: &impl Read,
    tlds: &mut BTreeMap<TldId, String>,
    posted: &PostedEntry,
    price: i64,
) -> Result<InvoiceItem, StorageError> {
    let entry = &posted.entry;
    if let btree_map::Entry::Vacant(vacant) = tlds.entry(entry.tld) {
        vacant.insert(tld::by_id(db, entry.tld)?.map(|(name, _)| name.to_string()).unwrap_or_default());
    }
    let tld = tlds[&entry.tld].clone();
    let class = entry.class.as_deref().unwrap_or(STANDARD).into();
    Ok(InvoiceItem { tld, kind: entry.kind, class, years: entry.years, price, rate: 0 })
}

/// The invoice of an entry's month.
fn billed(
    db: &impl Read,
    PostedEntry { entry, .. }: &PostedEntry,
) -> Result<Option<InvoiceNumber>, StorageError> {
    db.get(&BILLED, &(entry.registrar, entry.money.currency, entry.month))
}

/// The invoice that gets a credit note if this charge is refunded in `month`.
fn older_invoice(
    db: &impl Read,
    charge: &PostedEntry,
    month: Month,
) -> Result<Option<InvoiceNumber>, StorageError> {
    Ok(if charge.entry.month < month { billed(db, charge)?.filter(|number| !number.is_credit) } else { None })
}

/// Finds the invoice or credit note of entries.
#[derive(Debug, Default)]
pub struct InvoiceFinder {
    /// Earlier searches, by the corrected invoice and the month of the refund. Credit notes have no index.
    credit_notes: BTreeMap<(InvoiceNumber, Month), Option<InvoiceNumber>>,
}

impl InvoiceFinder {
    /// `None`: the entry is on none, or not yet.
    pub fn find(
        &mut self,
        db: &impl Read,
        posted: &PostedEntry,
    ) -> Result<Option<InvoiceNumber>, StorageError> {
        let entry = &posted.entry;
        if !entry.kind.is_invoiced() {
            return Ok(None);
        }

        let own = billed(db, posted)?;
        if entry.money.units <= 0 {
            return Ok(own);
        }

        if let Some(of) = entry.credited_invoice() {
            return self.credit_note(db, of, entry.month);
        }

        let corrected = match (entry.reverses(), entry.charge) {
            (Some(original), _) => Some(load_entry(db, original)?),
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

    fn credit_note(
        &mut self,
        db: &impl Read,
        of: InvoiceNumber,
        month: Month,
    ) -> Result<Option<InvoiceNumber>, StorageError> {
        Ok(match self.credit_notes.entry((of, month)) {
            btree_map::Entry::Occupied(known) => *known.get(),
            btree_map::Entry::Vacant(vacant) => *vacant.insert(credit_note(db, of, month)?),
        })
    }
}

fn credit_note(
    db: &impl Read,
    of: InvoiceNumber,
    month: Month,
) -> Result<Option<InvoiceNumber>, StorageError> {
    let first = InvoiceNumber { is_credit: true, year: month.next().year(), nth: 0 };
    for item in db.range(&INVOICE, first.key()..) {
        let (_, note) = item?;
        if (note.corrects, note.month) == (Some(of), month) {
            return Ok(Some(note.number));
        }
    }
    Ok(None)
}
