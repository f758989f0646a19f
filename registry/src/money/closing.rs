//! The monthly run. What a registrar bought in a month becomes one invoice. Refunds for older invoices become one
//! credit note each. The caller adds up the month on a view. The rule compares the sum with the account, and only then
//! assigns invoice numbers.

use super::{
    Currency, Invoice, Kind, Money, Party, Seller,
    account::Accounts,
    advance::{deduct, deductible},
    entries,
    entry::{Booked, charge_of},
    invoice::{BilledTo, Item, Items, Number, Tax, tax_of},
    tab::{entry, post},
};
use crate::{
    due,
    outcome::Reply,
    refusal::{Refusal, Stop},
    registrar::{self, Registrar},
    rule::{Act, Rule},
    tables::{ACCOUNT, BILLED, INVOICE, SELLER},
    time::{Month, Timestamp},
    tld,
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};
use storage::{Fault, Read, View};

/// Closes a month of one account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MonthClose {
    pub registrar: u64,
    pub currency: Currency,
    pub month: Month,
    /// Charges that were not refunded.
    pub items: Items,
    /// Refunds, by the older invoice that they belong to.
    pub credits: BTreeMap<Number, Items>,
    /// What the invoice deducts, by advance invoice.
    pub advances: BTreeMap<Number, i64>,
    /// The price of the account's currency in the seller's one.
    pub rate: Option<u64>,
}

/// What one unit of a currency costs in the seller's currency, in millionths.
pub type Rates = BTreeMap<Currency, u64>;

/// An account whose invoice waits for a person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockedInvoice {
    pub registrar: u64,
    pub currency: Currency,
    pub lacks: Lacks,
}

/// What an invoice lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lacks {
    Address,
    /// The buyer is in the European Union, where the tax depends on it.
    VatId,
    Rate(Currency),
}

impl fmt::Display for Lacks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Lacks::Address => f.write_str("the registrar's address is missing"),
            Lacks::VatId => f.write_str("the registrar's VAT number is missing"),
            Lacks::Rate(currency) => write!(f, "the exchange rate of {currency} is missing"),
        }
    }
}

/// The accounts to close for a month, in the order of the registrars. Left out are those that [`blocked_invoices`] names.
///
/// # Errors
/// The month is not over, or an earlier one is not closed yet; a storage fault.
pub fn closings(view: &View, month: Month, rates: &Rates) -> Result<Vec<MonthClose>, Stop> {
    let seller = seller(view)?;
    let mut all = Vec::new();
    for item in open(view) {
        let (registrar, currency, first) = item?;
        if lacks(view, &seller, registrar, currency, rates)?.is_some() {
            continue;
        }
        if first < month {
            return Err(Refusal::MonthOpen { month: first.to_string() }.into());
        }
        if first == month {
            let sums = add_up(view, &seller, registrar, currency, month)?;
            all.push(MonthClose { rate: rates.get(&currency).copied(), ..sums });
        }
    }
    if month.next().begins() > Timestamp(view.header().state_time) {
        return Err(Refusal::MonthOpen { month: month.to_string() }.into());
    }
    Ok(all)
}

/// Accounts whose invoice waits for a person.
///
/// # Errors
/// The seller is not configured; a storage fault.
pub fn blocked_invoices(view: &View, month: Month, rates: &Rates) -> Result<Vec<BlockedInvoice>, Stop> {
    let (seller, mut found) = (seller(view)?, Vec::new());
    for item in open(view) {
        let (registrar, currency, first) = item?;
        if first <= month
            && let Some(lacks) = lacks(view, &seller, registrar, currency, rates)?
        {
            found.push(BlockedInvoice { registrar, currency, lacks });
        }
    }
    Ok(found)
}

/// The oldest month that can be closed by itself now; `None`: there is none, or the seller wants to close months by hand.
///
/// # Errors
/// A storage fault.
pub fn next_to_close(view: &View) -> Result<Option<Month>, Fault> {
    let now = Timestamp(view.header().state_time);
    let Some(seller) = view.get(&SELLER, &0)?.filter(|seller| seller.invoice_day > 0) else {
        return Ok(None);
    };
    let mut oldest = None;
    for item in open(view) {
        let (registrar, currency, first) = item?;
        let closes = first.next().begins().plus_ms(i64::from(seller.invoice_day - 1) * DAY_MS);
        if closes <= now
            && oldest.is_none_or(|oldest| first < oldest)
            && lacks(view, &seller, registrar, currency, &Rates::new())?.is_none()
        {
            oldest = Some(first);
        }
    }
    Ok(oldest)
}

const DAY_MS: i64 = 86_400_000;

/// The accounts with entries that are not invoiced, and their first month.
fn open(view: &View) -> impl Iterator<Item = Result<(u64, Currency, Month), Fault>> {
    let registrars = view.range(&ACCOUNT, ..(Party::Zone(0).key(Currency::default())));
    registrars.filter_map(|item| match item {
        Ok(((_, registrar, currency), account)) => {
            account.open.first().map(|(first, ..)| Ok((registrar, currency, *first)))
        }
        Err(fault) => Some(Err(fault)),
    })
}

fn seller(db: &impl Read) -> Result<Seller, Stop> {
    let missing = || super::pay::invalid("seller", "say who sells first: `namingo-admin money seller`");
    db.get(&SELLER, &0)?.ok_or_else(missing)
}

pub(super) fn tax(seller: &Seller, buyer: &Registrar) -> Option<Tax> {
    let country = &buyer.profile.address.as_ref()?.country;
    tax_of(seller, country, buyer.billing.vat_id.as_deref())
}

fn lacks(
    db: &impl Read,
    seller: &Seller,
    registrar: u64,
    currency: Currency,
    rates: &Rates,
) -> Result<Option<Lacks>, Fault> {
    let buyer = registrar::by_id(db, registrar)?;
    let Some(buyer) = buyer.filter(|buyer| buyer.profile.address.is_some()) else {
        return Ok(Some(Lacks::Address));
    };
    let tax = tax(seller, &buyer);
    let is_foreign = seller.currency.is_some_and(|own| own != currency);
    Ok(match tax {
        None => Some(Lacks::VatId),
        Some(Tax::Standard) if is_foreign && !rates.contains_key(&currency) => Some(Lacks::Rate(currency)),
        Some(_) => None,
    })
}

/// The totals of a month. A charge and its refund in the same month cancel out.
fn add_up(
    db: &impl Read,
    seller: &Seller,
    registrar: u64,
    currency: Currency,
    month: Month,
) -> Result<MonthClose, Fault> {
    let (items, credits, advances) = (Items::new(), BTreeMap::new(), BTreeMap::new());
    let mut sums = MonthClose { registrar, currency, month, items, credits, advances, rate: None };
    let mut back = BTreeMap::<(u64, u16, u16), i64>::new();
    let mut zones = BTreeMap::new();
    let buyer = registrar::by_id(db, registrar)?;
    let taxed = buyer.and_then(|buyer| tax(seller, &buyer)) == Some(Tax::Standard);
    let mut item = |booked: &Booked, price: i64| -> Result<Item, Fault> {
        let entry = &booked.entry;
        if let std::collections::btree_map::Entry::Vacant(place) = zones.entry(entry.zone) {
            let name = tld::by_number(db, entry.zone)?.map(|(name, _)| name.to_string());
            place.insert(name.unwrap_or_default());
        }
        Ok(Item {
            zone: zones[&entry.zone].clone(),
            kind: entry.kind,
            class: entry.class.as_deref().unwrap_or(super::STANDARD).into(),
            years: entry.years,
            price,
            rate: if taxed { seller.rate(booked.at()) } else { 0 },
        })
    };
    for booked in entries(db, registrar, currency, None) {
        let booked = booked?;
        if booked.row.at < month.begins() {
            break;
        }
        let entry = &booked.entry;
        if !entry.kind.is_invoiced() || entry.month != month {
            continue;
        }
        let charge = entry.charge.map(|charge| (charge.row.0, charge.row.1, charge.n));
        let units = entry.money.units;
        // the newest entries come first, so a refund is known before its charge
        match charge {
            Some(charge) if units > 0 => *back.entry(charge).or_default() += units,
            _ => {
                let price = -units - charge.and_then(|charge| back.remove(&charge)).unwrap_or_default();
                if price != 0 {
                    *sums.items.entry(item(&booked, price)?).or_default() += 1;
                }
            }
        }
    }
    for ((index, step, n), units) in back {
        let charge = crate::event::EventKey { row: (index, step), n };
        let Some(booked) = charge_of(db, charge)? else { continue };
        match db.get(&BILLED, &(registrar, currency, booked.entry.month))? {
            Some(number) => {
                // the rate that was charged, whatever has changed since
                let old = super::invoice::by_number(db, number)?.filter(|old| old.tax == Tax::Standard);
                let rate = old.map_or(0, |old| old.seller.rate(booked.at()));
                let items = sums.credits.entry(number).or_default();
                *items.entry(Item { rate, ..item(&booked, units)? }).or_default() += 1;
            }
            None => *sums.items.entry(item(&booked, -units)?).or_default() += 1,
        }
    }
    if taxed {
        sums.advances = deductible(db, registrar, currency, net(&sums.items))?;
    }
    Ok(sums)
}

fn net(items: &Items) -> i64 {
    items.iter().map(|(item, count)| item.price * i64::from(*count)).sum()
}

impl Rule for MonthClose {
    fn object(&self) -> String {
        format!("{} {} of registrar {}", self.month, self.currency, self.registrar)
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        if self.month.next().begins() > act.at {
            return Err(Refusal::MonthOpen { month: self.month.to_string() }.into());
        }
        // charges that are still due in that month come first
        due::nothing(act)?;
        let seller = seller(act)?;
        let buyer = registrar::by_id(act, self.registrar)?.ok_or(Stop::Superseded)?;
        let mut accounts = Accounts::default();
        let account = accounts.of(act, Party::Registrar(self.registrar), self.currency)?;
        let charged = net(&self.items) - self.credits.values().map(net).sum::<i64>();
        match account.open.first() {
            Some((month, sum, _)) if *month == self.month && *sum == -charged => account.open.remove(0),
            _ => return Err(Stop::Superseded),
        };
        account.closed = Some(self.month);
        let mut invoice =
            new_invoice(act.at, seller, (self.registrar, buyer), self.currency).ok_or(Stop::Superseded)?;
        let mut numbers = Vec::new();
        (invoice.month, invoice.rate) = (self.month, self.rate);
        if !self.items.is_empty() {
            invoice.items.clone_from(&self.items);
            // refunds that belong to no older invoice
            if net(&self.items) < 0 {
                invoice.number.is_credit = true;
                invoice.items =
                    self.items.iter().map(|(i, n)| (Item { price: -i.price, ..i.clone() }, *n)).collect();
            } else {
                invoice.items.extend(deduct(act, self.registrar, self.currency, &self.advances)?);
            }
            let number = issue(act, &mut accounts, &mut invoice)?;
            act.insert(&BILLED, &(self.registrar, self.currency, self.month), &number)?;
            numbers.push(number);
        }
        for (of, items) in &self.credits {
            // taxed like the old invoice: between the same parties, and at the same exchange rate
            let old = super::invoice::by_number(act, *of)?.ok_or(Stop::Superseded)?;
            (invoice.of, invoice.items, invoice.tax) = (Some(*of), items.clone(), old.tax);
            (invoice.seller, invoice.buyer, invoice.rate) = (old.seller, old.buyer, old.rate);
            invoice.number.is_credit = true;
            numbers.push(issue(act, &mut accounts, &mut invoice)?);
        }
        accounts.write(act)?;
        Ok(Reply::Invoiced { numbers })
    }
}

/// An invoice to which the caller adds the items. `None`: a person must decide how the buyer is taxed.
pub(super) fn new_invoice(
    at: Timestamp,
    seller: Seller,
    (registrar, buyer): (u64, Registrar),
    currency: Currency,
) -> Option<Invoice> {
    let tax = tax(&seller, &buyer)?;
    let month = Month::of(at);
    Some(Invoice {
        number: Number { is_credit: false, year: month.year(), nth: 0 },
        of: None,
        issued: at,
        month,
        currency,
        registrar,
        seller,
        buyer: BilledTo {
            handle: buyer.handle,
            name: buyer.profile.name,
            address: buyer.profile.address?,
            vat_id: buyer.billing.vat_id,
        },
        tax,
        items: Items::new(),
        payable: 0,
        rate: None,
    })
}

/// Assigns the next number, books the tax and stores the invoice.
pub(super) fn issue(
    act: &mut Act<'_>,
    accounts: &mut Accounts,
    invoice: &mut Invoice,
) -> Result<Number, Fault> {
    let Number { is_credit, year, .. } = invoice.number;
    let series = |nth| Number { is_credit, year, nth }.key();
    let last = act.range_rev(&INVOICE, series(0)..=series(u64::MAX)).next().transpose()?;
    invoice.number.nth = last.map_or(1, |((.., nth), _)| nth + 1);
    let tax = invoice.tax_amount();
    if tax != 0 {
        let units = if is_credit { tax } else { -tax };
        let money = Money { units, currency: invoice.currency };
        let reference = invoice.number.to_string().into();
        post(act, accounts, super::Entry { reference, ..entry(invoice.registrar, Kind::Vat, money) })?;
    }
    let account = accounts.of(act, Party::Registrar(invoice.registrar), invoice.currency)?;
    // what was bought since then is for later invoices
    let balance = account.balance - account.open.iter().map(|(_, sum, _)| sum).sum::<i64>();
    let is_settled = is_credit || invoice.is_advance();
    invoice.payable = if is_settled { 0 } else { (-balance).clamp(0, (invoice.net() + tax).max(0)) };
    act.insert(&INVOICE, &invoice.number.key(), invoice)?;
    Ok(invoice.number)
}
