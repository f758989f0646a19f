//! What an accountant checks at the end of a month: whether the accounts, the entries and the invoices agree, and what
//! needs attention.

use super::{advance_invoice, invoice::tax_on, late_payments::LatePayments, monthly_invoice_run::tax};
use crate::{
    RegistrarId, TldId,
    billing::{
        AccountKey, AccountOwner, Currency, ExchangeRates, Invoice, InvoiceNumber, LedgerAccount,
        LedgerEntry, LedgerEntryKind, Money, PostedEntry, TaxTreatment, account, blocked_invoices, entries,
        invoice, tax_rows,
    },
    engine::{
        event::{Event, EventKey},
        journal::{JournalKey, JournalRow},
        refusal::RuleError,
        tables::{ACCOUNT, ADVANCE, INVOICE, JOURNAL, LEDGER_SUM, SELLER},
    },
    indexes, registrar,
    repository::skipped_numbers::NumberSeries,
    tld,
    types::time::{Month, Timestamp},
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, StorageError, View};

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
pub struct IntraEuSale {
    pub registrar: String,
    pub vat_id: String,
    pub net: Money,
    /// `None`: an exchange rate is missing.
    pub net_in_tax_currency: Option<Money>,
}

#[derive(Clone, Debug, Default)]
pub struct MonthReport {
    pub accounts: Vec<AccountMonth>,
    pub intra_eu_sales: Vec<IntraEuSale>,
    pub late_payments: LatePayments,
    /// Contradictions. Normally there are none.
    pub mismatches: Vec<String>,
    /// What an accountant should check.
    pub warnings: Vec<String>,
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
    sold: BTreeMap<(RegistrarId, Currency), i64>,
}

/// The index of the first journal row at or after an instant.
pub(super) fn first_since(db: &impl Read, at: Timestamp) -> Result<u64, StorageError> {
    let mut low = 0;
    let mut high = db.header().index + 1;
    while low < high {
        let middle = low + (high - low) / 2;
        match db.range(&JOURNAL, (middle, 0)..).next().transpose()? {
            Some((key, row)) if row.at < at => low = key.0 + 1,
            _ => high = middle,
        }
    }
    Ok(low)
}

type Row = Result<(JournalKey, JournalRow), StorageError>;

/// The journal's rows of a month, oldest first.
pub fn rows_of(db: &impl Read, month: Month) -> Result<impl Iterator<Item = Row>, StorageError> {
    let end = first_since(db, month.next().start())?;
    Ok(db.range(&JOURNAL, (first_since(db, month.start())?, 0)..(end, 0)))
}

/// The entries that were posted from the beginning of a month on, oldest first.
pub fn posted_since(
    db: &impl Read,
    month: Month,
) -> Result<impl Iterator<Item = Result<PostedEntry, StorageError>>, StorageError> {
    let rows = db.range(&JOURNAL, (first_since(db, month.start())?, 0)..);
    Ok(rows.flat_map(|item| {
        let (row_key, row) = match item {
            Ok(found) => found,
            Err(error) => return vec![Err(error)],
        };
        let own = (0..).zip(&row.events).filter_map(|(n, event)| match event {
            Event::LedgerEntry(entry) => Some((EventKey { row: row_key, n }, (**entry).clone())),
            _ => None,
        });
        own.map(|(key, entry)| Ok(PostedEntry { key, entry, row: row.clone() })).collect()
    }))
}

impl Sums {
    fn add(&mut self, month: Month, posted: &PostedEntry) {
        let LedgerEntry { registrar, money: Money { units, currency }, balance, .. } = posted.entry;
        let own = AccountOwner::Registrar(registrar).key(currency);
        let is_later = posted.row.at >= month.next().start();
        let sums = if is_later { &mut self.later } else { &mut self.moved };
        *sums.entry(own).or_default() += units;
        *sums.entry(posted.entry.counterparty().key(currency)).or_default() -= units;
        if !is_later {
            self.stated.entry(own).or_insert((balance - units, balance)).1 = balance;
            if posted.entry.kind == LedgerEntryKind::Vat {
                *self.tax.entry(currency).or_default() -= units;
            }
        }
        if posted.entry.kind.is_invoiced() && posted.entry.month == month {
            *self.sold.entry((registrar, currency)).or_default() -= units;
        }
    }

    /// Adds what was posted after the month, from the stored sums.
    fn add_later(&mut self, view: &View, month: Month) -> Result<(), StorageError> {
        for row in view.range(&LEDGER_SUM, ..) {
            let (group, sum) = row?;
            if group.posted <= month {
                continue;
            }
            *self.later.entry(AccountOwner::Registrar(group.registrar).key(group.currency)).or_default() +=
                sum.units;
            *self.later.entry(group.kind.counterparty(group.tld).key(group.currency)).or_default() -=
                sum.units;
            if group.kind.is_invoiced() && group.invoiced == month {
                *self.sold.entry((group.registrar, group.currency)).or_default() -= sum.units;
            }
        }
        Ok(())
    }
}

pub fn month_report(view: &View, month: Month) -> Result<MonthReport, StorageError> {
    let mut sums = Sums::default();
    let mut report = MonthReport::default();
    let has_sums = indexes::has_journal(view)?;
    let end = month.next().start();
    for posted in posted_since(view, month)? {
        let posted = posted?;
        if has_sums && posted.row.at >= end {
            break;
        }
        sums.add(month, &posted);
        if posted.row.at < end {
            report.late_payments.add(view, month, &posted)?;
        }
    }
    report.late_payments.add_later(view, month)?;
    if has_sums {
        sums.add_later(view, month)?;
    }
    report.compare_accounts(view, month, &sums)?;

    // An invoice has the year in which it is issued, which is never before its month.
    let since = |series: u8| view.range(&INVOICE, (series, month.year(), 0)..(series + 1, 0, 0));
    let invoices: Vec<Invoice> = since(0)
        .chain(since(1))
        .map(|item| item.map(|(_, invoice)| invoice))
        .filter(|invoice| invoice.as_ref().map_or(true, |i| i.month == month || Month::of(i.issued) == month))
        .collect::<Result<_, _>>()?;
    report.compare_invoices(view, month, &sums, &invoices)?;
    report.compare_numbers(view, month)?;
    report.intra_eu_sales = intra_eu_sales(view, month)?;

    report.warnings.extend(stranded_advances(view, month)?);
    report.warnings.extend(missing_tax_currency(&invoices));
    match blocked_invoices(view, month, &ExchangeRates::new()) {
        Ok(blocked) => {
            for waiting in blocked {
                let handle = registrar::handle_of(view, waiting.registrar)?;
                report.warnings.push(format!(
                    "{handle}: the invoice in {} waits: {}",
                    waiting.currency, waiting.missing
                ));
            }
        }
        Err(RuleError::Storage(error)) => return Err(error),
        Err(_) => report
            .warnings
            .push("the seller's details are missing: enter them with `namingo-admin billing seller`".into()),
    }

    Ok(report)
}

fn intra_eu_sales(view: &View, month: Month) -> Result<Vec<IntraEuSale>, StorageError> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for row in tax_rows(view, month..=month)? {
        if row.treatment == TaxTreatment::ReverseCharge {
            let vat_id = row.buyer.vat_id.clone().unwrap_or_default();
            groups.entry((row.registrar, vat_id, row.net.currency, row.tax_currency)).or_default().push(row);
        }
    }

    let mut sales = Vec::new();
    for ((id, vat_id, currency, tax_currency), rows) in groups {
        let converted: Option<i64> = rows.iter().map(|row| Some(row.net_in_tax_currency?.units)).sum();
        sales.push(IntraEuSale {
            registrar: registrar::handle_of(view, id)?,
            vat_id,
            net: Money { units: rows.iter().map(|row| row.net.units).sum(), currency },
            net_in_tax_currency: converted.map(|units| Money { units, currency: tax_currency }),
        });
    }
    Ok(sales)
}

/// Names what is left today of the advances up to this month that no invoice can deduct.
fn stranded_advances(view: &View, month: Month) -> Result<Vec<String>, StorageError> {
    let Some(seller) = view.get(&SELLER, &0)? else { return Ok(Vec::new()) };
    let mut warnings = Vec::new();
    for item in view.range(&ADVANCE, ..) {
        let (key @ (id, currency, ..), advance) = item?;
        let Some(buyer) = registrar::by_id(view, id)? else { continue };
        let cause = if tax(&seller, &buyer).is_some_and(|treatment| treatment != advance.treatment()) {
            "the registrar is now taxed differently"
        } else if account(view, id, currency)?.is_some_and(|it| it.is_closed && it.open.is_empty()) {
            "the account is closed"
        } else {
            continue;
        };

        let number = advance_invoice::number(key);
        if invoice(view, number)?.is_some_and(|found| found.month <= month) {
            let net = Money { units: advance.left, currency };
            let paid_tax = Money { units: tax_on(advance.left, advance.rate), currency };
            let effect = if advance.treatment() == TaxTreatment::ReverseCharge {
                "it stays in the EU sales list".to_owned()
            } else {
                format!("its tax of {paid_tax} stays paid")
            };
            warnings.push(format!(
                "{}: no invoice can deduct the {net} that are left of the advance invoice {number}, because {cause}; \
                 {effect} until a negative payment credits it",
                buyer.handle
            ));
        }
    }
    Ok(warnings)
}

/// Of several currencies with tax, at least one is not that of the tax office (VAT directive, article 230).
fn missing_tax_currency(invoices: &[Invoice]) -> Option<String> {
    let taxed = invoices.iter().filter(|one| one.seller.currency.is_none() && one.tax_amount() != 0);
    let currencies: BTreeSet<_> = taxed.map(|invoice| invoice.currency).collect();
    let remark = "invoices charge tax in several currencies; set that of your tax returns with `billing seller --currency`";
    (currencies.len() > 1).then(|| remark.into())
}

fn name_of(view: &View, account: AccountKey) -> Result<String, StorageError> {
    let (kind, id, _) = account;
    Ok(match kind {
        0 => registrar::handle_of(view, RegistrarId(id))?,
        1 => {
            tld::by_id(view, TldId(id))?.map_or_else(|| format!("zone {id}"), |(name, _)| format!(".{name}"))
        }
        2 => "bank".into(),
        3 => "tax".into(),
        _ => "corrections".into(),
    })
}

impl MonthReport {
    fn compare_accounts(&mut self, view: &View, month: Month, sums: &Sums) -> Result<(), StorageError> {
        let mut totals = BTreeMap::<Currency, i64>::new();
        for item in view.range(&ACCOUNT, ..) {
            let (key, LedgerAccount { balance, .. }) = item?;
            let of = |sums: &BTreeMap<AccountKey, i64>| sums.get(&key).copied().unwrap_or_default();
            let closing = balance - of(&sums.later);
            let opening = closing - of(&sums.moved);
            let money = |units| Money { units, currency: key.2 };
            *totals.entry(key.2).or_default() += closing;

            let name = name_of(view, key)?;
            if let Some(stated) = sums.stated.get(&key).filter(|stated| **stated != (opening, closing)) {
                let [from, to, first, last] = [opening, closing, stated.0, stated.1].map(money);
                self.mismatches
                    .push(format!("{name}: goes from {from} to {to}, its entries say {first} to {last}"));
            }
            if key.0 == 0 && closing < 0 {
                let since = below_zero_since(view, RegistrarId(key.1), key.2, month)?;
                let balance = money(closing);
                let day = since.date();
                self.warnings
                    .push(format!("{name}: the balance is {balance}, and has been negative since {day}"));
            }

            if opening != 0 || closing != 0 || of(&sums.moved) != 0 {
                let opening = money(opening);
                let moved = money(of(&sums.moved));
                let closing = money(closing);
                self.accounts.push(AccountMonth { name, opening, moved, closing });
            }
        }

        for (currency, units) in totals.into_iter().filter(|(_, units)| *units != 0) {
            self.mismatches.push(format!("all accounts together are off by {}", Money { units, currency }));
        }
        Ok(())
    }

    /// Compares the invoices of the month with what was sold in it, and those issued in it with the tax that was posted.
    fn compare_invoices(
        &mut self,
        view: &View,
        month: Month,
        sums: &Sums,
        invoices: &[Invoice],
    ) -> Result<(), StorageError> {
        // The invoices are subtracted from the ledger's sums, so whatever remains is a difference.
        let mut tax = sums.tax.clone();
        let mut sold = sums.sold.clone();
        for invoice in invoices {
            let sign = if invoice.number.is_credit { -1 } else { 1 };

            // Tax is posted when an invoice is issued, which can be after the month that it covers.
            if Month::of(invoice.issued) == month {
                *tax.entry(invoice.currency).or_default() -= sign * invoice.tax_amount();
            }

            if invoice.month != month || invoice.is_advance() {
                continue;
            }
            let account_key = (invoice.registrar, invoice.currency);
            *sold.entry(account_key).or_default() -= sign * invoice.sold();

            if invoice.number.is_credit && invoice.corrects.is_none() {
                self.warnings.push(format!("the credit note {} names no invoice", invoice.number));
            }
        }

        for (currency, units) in tax.into_iter().filter(|(_, units)| *units != 0) {
            let difference = Money { units, currency };
            self.mismatches.push(format!("the posted tax and the invoiced tax differ by {difference}"));
        }

        for ((id, currency), units) in sold.into_iter().filter(|(_, units)| *units != 0) {
            let handle = registrar::handle_of(view, id)?;
            let difference = Money { units, currency };
            let account = account(view, id, currency)?.unwrap_or_default();
            if account.open.iter().any(|(open, ..)| *open == month) {
                self.warnings.push(format!("{handle}: {difference} is not invoiced yet"));
            } else {
                self.mismatches
                    .push(format!("{handle}: what was sold and what was invoiced differ by {difference}"));
            }
        }
        Ok(())
    }

    /// Checks that the invoices and credit notes of the year are numbered without a gap, except where staff have
    /// raised the next number.
    fn compare_numbers(&mut self, view: &View, month: Month) -> Result<(), StorageError> {
        for is_credit in [false, true] {
            let number = |nth| InvoiceNumber { is_credit, year: month.year(), nth };
            let series = NumberSeries::of_invoice(number(0));
            let mut previous = 0;
            for found in view.row_keys(&INVOICE, number(0).key()..=number(u64::MAX).key()) {
                let (.., nth) = found?;
                let expected = series.after(view, previous)?;
                if nth != expected {
                    self.mismatches.push(format!("{} is missing", number(expected)));
                    break;
                }
                previous = nth;
            }
        }
        Ok(())
    }
}

/// Since when an account that is below zero at the end of a month has been so.
fn below_zero_since(
    view: &View,
    registrar: RegistrarId,
    currency: Currency,
    month: Month,
) -> Result<Timestamp, StorageError> {
    let before = month.next().start();
    if let Some(sums) = indexes::stored_sums(view, registrar, currency)? {
        let until_then = sums.iter().filter(|(group, _)| group.posted <= month);
        return Ok(until_then.filter_map(|(_, sum)| sum.overdrawn).max().unwrap_or(before));
    }

    let mut since = before;
    for posted in entries(view, registrar, currency, None) {
        let posted = posted?;
        if posted.row.at >= before {
            continue;
        }
        if posted.entry.balance >= 0 {
            break;
        }
        since = posted.row.at;
    }
    Ok(since)
}
