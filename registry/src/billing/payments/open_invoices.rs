//! What is still open of an invoice. It follows from the account, so the two can't disagree.
//!
//! A payment that names an invoice pays that one. Everything else that raises the balance pays the oldest first. So what
//! an account owes for closed months belongs to its newest invoices that no payment has named.

use crate::{
    RegistrarId, Timestamp,
    billing::{
        AccountOwner, BankState, BankTransaction, Currency, Invoice, InvoiceNumber, LedgerAccount, Money,
        account, bank_transaction, invoice, invoices,
    },
    engine::{
        rule::RuleContext,
        tables::{ACCOUNT, BANK_REFERENCE, BILLED, INVOICE_PAID},
    },
    types::time::Month,
};
use std::collections::BTreeMap;
use storage::{Read, StorageError};
use words::words;

words! {
    pub enum InvoiceStatus {
        Paid = "paid",
        Open = "open",
        Overdue = "overdue",
    }
}

impl Invoice {
    /// The status if `open` is still to pay. The due date itself is not too late.
    pub fn status(&self, open: i64, now: Timestamp) -> InvoiceStatus {
        match open {
            ..=0 => InvoiceStatus::Paid,
            _ if now.date() > self.due().date() => InvoiceStatus::Overdue,
            _ => InvoiceStatus::Open,
        }
    }
}

/// A registrar's account, with what it owes.
#[derive(Clone, Debug)]
pub struct Receivable {
    pub registrar: RegistrarId,
    pub currency: Currency,
    pub account: LedgerAccount,
    /// The invoices that are not paid in full, newest first, each with its open amount.
    pub invoices: Vec<(Invoice, i64)>,
}

impl Receivable {
    pub fn open(&self) -> i64 {
        self.invoices.iter().map(|(_, open)| open).sum()
    }

    pub fn overdue(&self, now: Timestamp) -> i64 {
        let late =
            self.invoices.iter().filter(|(one, open)| one.status(*open, now) == InvoiceStatus::Overdue);
        late.map(|(_, open)| open).sum()
    }

    pub fn money(&self, units: i64) -> Money {
        Money { units, currency: self.currency }
    }
}

/// The accounts of all registrars.
pub fn receivables(db: &impl Read) -> Result<Vec<Receivable>, StorageError> {
    let end = AccountOwner::Tld(crate::TldId::NONE).key(Currency::default());
    db.range(&ACCOUNT, ..end)
        .map(|item| {
            let ((_, id, currency), account) = item?;
            let registrar = RegistrarId(id);
            let invoices = allocate(db, registrar, currency, -account.invoiced_balance())?;
            Ok(Receivable { registrar, currency, account, invoices })
        })
        .collect()
}

/// The invoices that are not paid in full, newest first, each with its open amount.
pub fn unpaid_invoices(db: &impl Read) -> Result<Vec<(Invoice, i64)>, StorageError> {
    let mut all: Vec<_> = receivables(db)?.into_iter().flat_map(|one| one.invoices).collect();
    all.sort_by_key(|(invoice, _)| std::cmp::Reverse(invoice.number));
    Ok(all)
}

/// The sums of all accounts in one currency.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BillingTotals {
    /// Charges less refunds and rebates in a month, without tax, whether they are invoiced or not.
    pub revenue: i64,
    pub open: i64,
    pub overdue: i64,
    /// The balances above zero.
    pub prepaid: i64,
}

pub fn totals(
    db: &impl Read,
    accounts: &[Receivable],
    month: Month,
) -> Result<BTreeMap<Currency, BillingTotals>, StorageError> {
    let mut all = BTreeMap::<Currency, BillingTotals>::new();
    let now = Timestamp(db.header().state_time);

    for one in accounts {
        let sums = all.entry(one.currency).or_default();
        sums.open += one.open();
        sums.overdue += one.overdue(now);
        sums.prepaid += one.account.balance.max(0);
    }

    for ((currency, of), units) in revenue_since(db, accounts, month, None)? {
        if of == month {
            all.entry(currency).or_default().revenue = units;
        }
    }
    Ok(all)
}

/// [`BillingTotals::revenue`] of each month from `first` on, from one registrar or from all.
pub fn revenue_since(
    db: &impl Read,
    accounts: &[Receivable],
    first: Month,
    registrar: Option<RegistrarId>,
) -> Result<BTreeMap<(Currency, Month), i64>, StorageError> {
    let mut all = BTreeMap::<(Currency, Month), i64>::new();
    let mut add = |of: RegistrarId, currency: Currency, month: Month, units: i64| {
        if month >= first && registrar.is_none_or(|own| own == of) {
            *all.entry((currency, month)).or_default() += units;
        }
    };
    for one in accounts {
        for (month, sum, _) in &one.account.open {
            add(one.registrar, one.currency, *month, -sum);
        }
    }
    for (is_credit, sign) in [(false, 1), (true, -1)] {
        for found in invoices(db, is_credit, None) {
            let found = found?;
            if found.issued < first.next().start() {
                break;
            }
            add(found.registrar, found.currency, found.month, sign * found.sold());
        }
    }
    Ok(all)
}

/// What is still to pay of an invoice.
pub fn open_amount(db: &impl Read, of: &Invoice) -> Result<i64, StorageError> {
    if of.payable == 0 {
        return Ok(0);
    }
    let open = unpaid_of(db, of.registrar, of.currency)?;
    Ok(open.iter().find(|(one, _)| one.number == of.original()).map_or(0, |(_, open)| *open))
}

/// The invoices of one account that are not paid in full, newest first, each with its open amount.
pub(crate) fn unpaid_of(
    db: &impl Read,
    registrar: RegistrarId,
    currency: Currency,
) -> Result<Vec<(Invoice, i64)>, StorageError> {
    let debt = -account(db, registrar, currency)?.unwrap_or_default().invoiced_balance();
    allocate(db, registrar, currency, debt)
}

/// Spreads a debt over the invoices of an account.
fn allocate(
    db: &impl Read,
    registrar: RegistrarId,
    currency: Currency,
    mut debt: i64,
) -> Result<Vec<(Invoice, i64)>, StorageError> {
    let months = (registrar, currency, Month::default())..=(registrar, currency, Month::of(Timestamp::LAST));
    let mut all = Vec::new();
    for item in db.range_rev(&BILLED, months) {
        if debt <= 0 {
            break;
        }
        let Some(found) = invoice(db, item?.1)? else { continue };
        let open = (found.payable - named_payments(db, found.number)?).clamp(0, debt);
        debt -= open;
        all.push((found, open));
    }

    // a payment was reversed without naming its invoice
    for (found, open) in &mut all {
        let more = (found.payable - *open).min(debt).max(0);
        (*open, debt) = (*open + more, debt - more);
    }

    all.retain(|(_, open)| *open > 0);
    Ok(all)
}

fn named_payments(db: &impl Read, number: InvoiceNumber) -> Result<i64, StorageError> {
    Ok(db.get(&INVOICE_PAID, &number.key())?.map_or(0, u64::cast_signed))
}

/// Records that a payment names these invoices. A negative one was returned.
pub(super) fn apply_payment(
    ctx: &mut RuleContext<'_>,
    invoices: &[Invoice],
    mut units: i64,
) -> Result<(), StorageError> {
    for found in invoices {
        let key = found.number.key();
        let old = named_payments(ctx, found.number)?;
        let new = (old + units).clamp(0, found.payable);
        units -= new - old;
        match ctx.get(&INVOICE_PAID, &key)? {
            Some(old) => ctx.replace(&INVOICE_PAID, &key, &old, &new.unsigned_abs())?,
            None => ctx.insert(&INVOICE_PAID, &key, &new.unsigned_abs())?,
        }
    }
    Ok(())
}

/// Takes a reversed transaction off the invoices that it named. An invoice that was paid twice stays paid.
pub(super) fn reopen(ctx: &mut RuleContext<'_>, reversed: &BankTransaction) -> Result<(), StorageError> {
    let mut named = Vec::new();
    for number in reversed.state.payer().iter().flat_map(|payer| &payer.invoices) {
        named.extend(invoice(ctx, *number)?);
    }
    let Some(oldest) = named.iter().min_by_key(|found| found.month) else { return Ok(()) };
    let mut units = reversed.booking.money.units;
    if units < 0 {
        return apply_payment(ctx, &named, -units);
    }

    let paid_by_others = named_since(ctx, oldest)?;
    for found in &named {
        let kept = paid_by_others.get(&found.number).copied().unwrap_or_default();
        let part = (named_payments(ctx, found.number)? - kept).clamp(0, units);
        apply_payment(ctx, std::slice::from_ref(found), -part)?;
        units -= part;
    }
    Ok(())
}

/// What a registrar's posted transactions since the month of its invoice `first` pay of the invoices that they name.
fn named_since(db: &impl Read, first: &Invoice) -> Result<BTreeMap<InvoiceNumber, i64>, StorageError> {
    let mut paid = BTreeMap::<InvoiceNumber, i64>::new();
    for row in db.range(&BANK_REFERENCE, (first.month.start().0, first.currency, String::new())..) {
        let Some(BankTransaction { booking, state: BankState::Posted(payer) }) =
            bank_transaction(db, row?.1)?
        else {
            continue;
        };
        if payer.registrar != first.registrar {
            continue;
        }

        let mut units = booking.money.units;
        for number in payer.invoices {
            let payable = invoice(db, number)?.map_or(0, |found| found.payable);
            let sum = paid.entry(number).or_default();
            let part = units.clamp(-*sum, payable - *sum);
            *sum += part;
            units -= part;
        }
    }
    Ok(paid)
}
