//! What an accountant checks at the end of a month: whether the accounts, the entries and the invoices agree, and what
//! deserves a look.

use super::{
    Account, AccountKey, Booked, Currency, Entry, Invoice, Kind, Money, Number, Party, Rates, Tax,
    blocked_invoices, entries,
};
use crate::{
    event::{Event, EventKey},
    journal::{JournalKey, JournalRow},
    refusal::Stop,
    registrar,
    tables::{ACCOUNT, INVOICE, JOURNAL},
    time::{Month, Timestamp},
    tld,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Fault, Read, View};

/// How many entries are followed back to find out since when a balance is below zero.
const BACK_MAX: usize = 10_000;

/// An account in a month.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccountMonth {
    /// `alpha`, `.example`, `bank`, `tax`, `corrections`.
    pub name: String,
    pub opening: Money,
    /// The sum of its entries.
    pub moved: Money,
    pub closing: Money,
}

/// Sales to a registrar elsewhere in the European Union, for the sales list (VAT directive, article 262).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnionSale {
    pub registrar: String,
    pub vat_id: String,
    pub net: Money,
}

#[derive(Clone, Debug, Default)]
pub struct MonthBooks {
    pub accounts: Vec<AccountMonth>,
    pub union_sales: Vec<UnionSale>,
    /// Contradictions. Normally there are none.
    pub wrong: Vec<String>,
    /// What a person should look at.
    pub look: Vec<String>,
}

/// What is added up from the journal.
#[derive(Default)]
struct Sums {
    /// Entries in the month, and after it.
    moved: BTreeMap<AccountKey, i64>,
    later: BTreeMap<AccountKey, i64>,
    /// The balances before the first and after the last entry of the month, as the entries have them.
    stated: BTreeMap<AccountKey, (i64, i64)>,
    tax: BTreeMap<Currency, i64>,
    /// By registrar and currency: the entries that belong on the month's invoice.
    sold: BTreeMap<(u64, Currency), i64>,
}

/// The index of the first journal row at or after an instant.
fn first_since(db: &impl Read, at: Timestamp) -> Result<u64, Fault> {
    let (mut low, mut high) = (0, db.header().index + 1);
    while low < high {
        let middle = low + (high - low) / 2;
        match db.range(&JOURNAL, (middle, 0)..).next().transpose()? {
            Some((key, row)) if row.at < at => low = key.0 + 1,
            _ => high = middle,
        }
    }
    Ok(low)
}

type Row = Result<(JournalKey, JournalRow), Fault>;

/// The journal's rows of a month, oldest first.
///
/// # Errors
/// A storage fault.
pub fn rows_of(db: &impl Read, month: Month) -> Result<impl Iterator<Item = Row>, Fault> {
    let end = first_since(db, month.next().begins())?;
    Ok(db.range(&JOURNAL, (first_since(db, month.begins())?, 0)..(end, 0)))
}

/// The entries that were booked from the beginning of a month on, oldest first.
///
/// # Errors
/// A storage fault.
pub fn booked_since(
    db: &impl Read,
    month: Month,
) -> Result<impl Iterator<Item = Result<Booked, Fault>>, Fault> {
    let rows = db.range(&JOURNAL, (first_since(db, month.begins())?, 0)..);
    Ok(rows.flat_map(|item| {
        let (row_key, row) = match item {
            Ok(found) => found,
            Err(fault) => return vec![Err(fault)],
        };
        let own = (0..).zip(&row.events).filter_map(|(n, event)| match event {
            Event::Entry(entry) => Some((EventKey { row: row_key, n }, (**entry).clone())),
            _ => None,
        });
        own.map(|(key, entry)| Ok(Booked { key, entry, row: row.clone() })).collect()
    }))
}

impl Sums {
    fn add(&mut self, month: Month, booked: &Booked) {
        let Entry { registrar, money: Money { units, currency }, balance, .. } = booked.entry;
        let own = Party::Registrar(registrar).key(currency);
        let is_later = booked.row.at >= month.next().begins();
        let sums = if is_later { &mut self.later } else { &mut self.moved };
        *sums.entry(own).or_default() += units;
        *sums.entry(booked.entry.other().key(currency)).or_default() -= units;
        if !is_later {
            self.stated.entry(own).or_insert((balance - units, balance)).1 = balance;
            if booked.entry.kind == Kind::Vat {
                *self.tax.entry(currency).or_default() -= units;
            }
        }
        if booked.entry.kind.is_invoiced() && booked.entry.month == month {
            *self.sold.entry((registrar, currency)).or_default() -= units;
        }
    }
}

/// # Errors
/// A storage fault.
pub fn month_books(view: &View, month: Month) -> Result<MonthBooks, Fault> {
    let (mut sums, mut books) = (Sums::default(), MonthBooks::default());
    for booked in booked_since(view, month)? {
        sums.add(month, &booked?);
    }
    books.compare_accounts(view, month, &sums)?;
    let invoices: Vec<Invoice> = view
        .range(&INVOICE, ..)
        .map(|item| item.map(|(_, invoice)| invoice))
        .filter(|invoice| invoice.as_ref().map_or(true, |i| i.month == month || Month::of(i.issued) == month))
        .collect::<Result<_, _>>()?;
    books.compare_invoices(view, month, &sums, &invoices)?;
    books.compare_numbers(view, month)?;
    books.look.extend(missing_tax_currency(&invoices));
    match blocked_invoices(view, month, &Rates::new()) {
        Ok(blocked) => {
            for waiting in blocked {
                let handle = registrar::handle_of(view, waiting.registrar)?;
                books
                    .look
                    .push(format!("{handle}: the invoice in {} waits: {}", waiting.currency, waiting.lacks));
            }
        }
        Err(Stop::Fault(fault)) => return Err(fault),
        Err(_) => books.look.push("nobody said yet who sells: namingo-admin money seller".into()),
    }
    Ok(books)
}

/// Of several currencies with tax, at least one is not that of the tax office (VAT directive, article 230).
fn missing_tax_currency(invoices: &[Invoice]) -> Option<String> {
    let taxed = invoices.iter().filter(|one| one.seller.currency.is_none() && one.tax_amount() != 0);
    let currencies: BTreeSet<_> = taxed.map(|invoice| invoice.currency).collect();
    let remark = "invoices charge tax in several currencies; set that of your tax returns with `money seller --currency`";
    (currencies.len() > 1).then(|| remark.into())
}

fn name_of(view: &View, (kind, id, _): AccountKey) -> Result<String, Fault> {
    Ok(match kind {
        0 => registrar::handle_of(view, id)?,
        1 => tld::by_number(view, id)?.map_or_else(|| format!("zone {id}"), |(name, _)| format!(".{name}")),
        2 => "bank".into(),
        3 => "tax".into(),
        _ => "corrections".into(),
    })
}

impl MonthBooks {
    fn compare_accounts(&mut self, view: &View, month: Month, sums: &Sums) -> Result<(), Fault> {
        let mut totals = BTreeMap::<Currency, i64>::new();
        for item in view.range(&ACCOUNT, ..) {
            let (key, Account { balance, .. }) = item?;
            let of = |sums: &BTreeMap<AccountKey, i64>| sums.get(&key).copied().unwrap_or_default();
            let closing = balance - of(&sums.later);
            let opening = closing - of(&sums.moved);
            let money = |units| Money { units, currency: key.2 };
            *totals.entry(key.2).or_default() += closing;
            let name = name_of(view, key)?;
            if let Some(stated) = sums.stated.get(&key).filter(|stated| **stated != (opening, closing)) {
                let [from, to, first, last] = [opening, closing, stated.0, stated.1].map(money);
                self.wrong
                    .push(format!("{name}: goes from {from} to {to}, its entries say {first} to {last}"));
            }
            if key.0 == 0 && closing < 0 {
                let since = below_zero_since(view, key.1, key.2, month.next().begins())?;
                self.look.push(format!("{name}: {} since {}", money(closing), since.date()));
            }
            if opening != 0 || closing != 0 || of(&sums.moved) != 0 {
                let (opening, moved, closing) = (money(opening), money(of(&sums.moved)), money(closing));
                self.accounts.push(AccountMonth { name, opening, moved, closing });
            }
        }
        for (currency, units) in totals.into_iter().filter(|(_, units)| *units != 0) {
            self.wrong.push(format!("all accounts together are off by {}", Money { units, currency }));
        }
        Ok(())
    }

    /// Compares the invoices of the month with what was sold in it, and those issued in it with the tax that was booked.
    fn compare_invoices(
        &mut self,
        view: &View,
        month: Month,
        sums: &Sums,
        invoices: &[Invoice],
    ) -> Result<(), Fault> {
        let (mut tax, mut sold) = (sums.tax.clone(), sums.sold.clone());
        let mut union = BTreeMap::<(u64, String, Currency), i64>::new();
        for invoice in invoices {
            let sign = if invoice.number.is_credit { -1 } else { 1 };
            if Month::of(invoice.issued) == month {
                *tax.entry(invoice.currency).or_default() -= sign * invoice.tax_amount();
            }
            if invoice.month != month || invoice.is_advance() {
                continue;
            }
            let place = (invoice.registrar, invoice.currency);
            *sold.entry(place).or_default() -= sign * invoice.sold();
            if invoice.tax == Tax::Reverse {
                let vat_id = invoice.buyer.vat_id.clone().unwrap_or_default();
                *union.entry((invoice.registrar, vat_id, invoice.currency)).or_default() +=
                    sign * invoice.net();
            }
            if invoice.number.is_credit && invoice.of.is_none() {
                self.look.push(format!("the credit note {} names no invoice", invoice.number));
            }
        }
        for (currency, units) in tax.into_iter().filter(|(_, units)| *units != 0) {
            let off = Money { units, currency };
            self.wrong.push(format!("the tax that was booked and that on invoices differ by {off}"));
        }
        for ((id, currency), units) in sold.into_iter().filter(|(_, units)| *units != 0) {
            let (handle, off) = (registrar::handle_of(view, id)?, Money { units, currency });
            let account = super::account(view, id, currency)?.unwrap_or_default();
            if account.open.iter().any(|(open, ..)| *open == month) {
                self.look.push(format!("{handle}: {off} is not invoiced yet"));
            } else {
                self.wrong.push(format!("{handle}: what was sold and what was invoiced differ by {off}"));
            }
        }
        for ((id, vat_id, currency), units) in union {
            let (registrar, net) = (registrar::handle_of(view, id)?, Money { units, currency });
            self.union_sales.push(UnionSale { registrar, vat_id, net });
        }
        Ok(())
    }

    /// Checks that the invoices and credit notes of the year are numbered without a gap.
    fn compare_numbers(&mut self, view: &View, month: Month) -> Result<(), Fault> {
        for is_credit in [false, true] {
            let key = |nth| Number { is_credit, year: month.year(), nth }.key();
            let numbers = view.row_keys(&INVOICE, key(0)..=key(u64::MAX));
            for (expected, found) in (1..).zip(numbers) {
                let (_, year, nth) = found?;
                if nth != expected {
                    let missing = Number { is_credit, year, nth: expected };
                    self.wrong.push(format!("{missing} is missing"));
                    break;
                }
            }
        }
        Ok(())
    }
}

/// Since when an account that is below zero before an instant has been so.
fn below_zero_since(
    view: &View,
    registrar: u64,
    currency: Currency,
    before: Timestamp,
) -> Result<Timestamp, Fault> {
    let mut since = before;
    for booked in entries(view, registrar, currency, None).take(BACK_MAX) {
        let booked = booked?;
        if booked.row.at >= before {
            continue;
        }
        if booked.entry.balance >= 0 {
            break;
        }
        since = booked.row.at;
    }
    Ok(since)
}
