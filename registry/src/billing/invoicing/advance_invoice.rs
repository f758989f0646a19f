//! Tax that is due when money comes in ([`crate::billing::VatAt::Payment`]). Each payment gets an advance invoice at once, and the
//! monthly invoice deducts what was taxed already. A payment that the bank reverses gets a credit note.

use super::{
    invoice::{InvoiceItem, InvoiceItems, by_number, tax_on},
    monthly_invoice_run::{issue, new_invoice, tax},
    parties_of_payment::{buyer_on, seller_on},
    vat_number_syntax,
};
use crate::{
    Feature, RegistrarId, Timestamp,
    billing::{
        AccountOwner, Currency, Invoice, InvoiceNumber, LedgerEntryKind, Money, PostedEntry, STANDARD,
        TaxTreatment, VatAt,
        ledger::{
            account::AccountChanges,
            payment::{earlier_day, invalid},
        },
    },
    engine::{
        event::Event,
        refusal::RuleError,
        rule::RuleContext,
        tables::{ADVANCE, SELLER},
    },
    registrar,
    types::time::Month,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, Record, StorageError};

/// How many other advance invoices one reversed or returned payment can credit. A bank statement issues as many.
const CREDITED_MAX: usize = 2_000;
/// Without `Feature::AllAdvancesCredited`, the advance invoices beyond this number keep their tax.
const LEGACY_CREDITED_MAX: usize = 100;

/// What no monthly invoice has deducted yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdvancePayment {
    /// Without tax.
    pub left: i64,
    /// In hundredths of a percent. It is 0 only with reverse charge.
    pub rate: u16,
    /// The month of its tax date. `None`: it may have paid for an earlier month, whose invoice must then deduct it.
    #[serde(with = "storage::Since::<10>")]
    pub month: Option<Month>,
}

impl AdvancePayment {
    pub(super) fn treatment(self) -> TaxTreatment {
        if self.rate == 0 { TaxTreatment::ReverseCharge } else { TaxTreatment::Standard }
    }

    /// Whether the invoice of `month` can deduct it, if that is taxed in this way.
    fn can_pay_for(self, month: Month, treatment: TaxTreatment) -> bool {
        self.treatment() == treatment && self.month.is_none_or(|own| own <= month)
    }
}

impl Record for AdvancePayment {}

/// Registrar, currency, year and number of the advance invoice.
pub type AdvanceKey = (RegistrarId, Currency, u32, u64);

pub(super) fn number(key: AdvanceKey) -> InvoiceNumber {
    InvoiceNumber { is_credit: false, year: key.2, nth: key.3 }
}

/// The largest sum that fits into `gross` together with its tax. One unit may be left over, which is taxed with the month.
fn without_tax(gross: i64, rate: u16) -> i64 {
    let min = gross * 10_000 / (10_000 + i64::from(rate));
    if min + 1 + tax_on(min + 1, rate) <= gross { min + 1 } else { min }
}

/// The advance invoices of an account that are not used up, oldest first.
fn list_open(
    db: &impl Read,
    registrar: RegistrarId,
    currency: Currency,
) -> Result<Vec<(AdvanceKey, AdvancePayment)>, StorageError> {
    db.range(&ADVANCE, (registrar, currency, 0, 0)..=(registrar, currency, u32::MAX, u64::MAX)).collect()
}

/// An account as it will be when some of its months are closed.
struct AfterClosing {
    /// Without the entries of the other months.
    balance: i64,
    /// What those months leave of the advances.
    advances: Vec<AdvancePayment>,
}

impl AfterClosing {
    /// Closes the months before `first_open`. So a payment's tax doesn't depend on whether their invoices are issued yet.
    fn of(
        ctx: &RuleContext<'_>,
        accounts: &mut AccountChanges,
        registrar: RegistrarId,
        currency: Currency,
        first_open: Month,
    ) -> Result<AfterClosing, StorageError> {
        let account = accounts.get_mut(ctx, AccountOwner::Registrar(registrar), currency)?;
        let mut balance = account.invoiced_balance();
        let mut advances = Vec::from_iter(list_open(ctx, registrar, currency)?.into_iter().map(|(_, it)| it));
        if !Feature::EndedMonthsKeepTheirTax.is_on(ctx)? {
            return Ok(AfterClosing { balance, advances });
        }

        let treatment = current_treatment(ctx, registrar)?.unwrap_or(TaxTreatment::Outside);
        let seller = if treatment == TaxTreatment::Standard { ctx.get(&SELLER, &0)? } else { None };
        for &(month, sum, _) in account.open.iter().filter(|(month, ..)| *month < first_open) {
            balance += sum;

            // The account has one sum for a month. If the rate changed in it, what is kept back too much is taxed
            // when it is spent.
            let rate = seller.as_ref().and_then(|seller| seller.highest_rate(month)).unwrap_or_default();
            balance -= tax_on(-sum, rate);
            let mut unpaid = (-sum).max(0);
            for advance in advances.iter_mut().filter(|advance| advance.can_pay_for(month, treatment)) {
                let part = advance.left.min(unpaid);
                advance.left -= part;
                unpaid -= part;
                balance += tax_on(part, advance.rate);
            }
        }
        Ok(AfterClosing { balance, advances })
    }

    /// Only the balance. Most payments find no month to close, and need not read the advances.
    fn balance_of(
        ctx: &RuleContext<'_>,
        accounts: &mut AccountChanges,
        registrar: RegistrarId,
        currency: Currency,
        first_open: Month,
    ) -> Result<i64, StorageError> {
        let account = accounts.get_mut(ctx, AccountOwner::Registrar(registrar), currency)?;
        if account.open.iter().all(|(month, ..)| *month >= first_open) {
            return Ok(account.invoiced_balance());
        }
        Ok(AfterClosing::of(ctx, accounts, registrar, currency, first_open)?.balance)
    }

    /// The part of the balance that is no advance. Negative if the balance doesn't cover the advances.
    fn untaxed(&self) -> i64 {
        self.balance - self.advances.iter().map(|advance| advance.left).sum::<i64>()
    }
}

/// Issues an advance invoice, and keeps its sum for the monthly invoices.
fn issue_advance(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    invoice: &mut Invoice,
    net: i64,
    rate: u16,
) -> Result<(), StorageError> {
    invoice.items = InvoiceItems::from([(InvoiceItem { rate, ..payment_item(net) }, 1)]);
    let InvoiceNumber { year, nth, .. } = issue(ctx, accounts, invoice)?;
    let month = Feature::EndedMonthsKeepTheirTax.is_on(ctx)?.then_some(invoice.month);
    let key = (invoice.registrar, invoice.currency, year, nth);
    ctx.insert(&ADVANCE, &key, &AdvancePayment { left: net, rate, month })
}

/// Invoices the tax of a payment that was just posted, or corrects earlier ones if it was reversed. `booked` is its
/// [`earlier_day`].
pub(crate) fn invoice_payment(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    registrar: RegistrarId,
    paid: Money,
    booked: Option<Timestamp>,
) -> Result<(), RuleError> {
    if paid.units < 0 && Feature::RepaymentsCreditAdvances.is_on(ctx)? {
        let open = list_open(ctx, registrar, paid.currency)?;
        return credit_uncovered(ctx, accounts, registrar, open, paid, booked);
    }

    let Some(seller) = seller_on(ctx, booked)?.filter(|seller| seller.vat_at == VatAt::Payment) else {
        return Ok(());
    };
    let Some(buyer) = buyer_on(ctx, registrar, booked)? else { return Ok(()) };
    // A payment on account needs an invoice, whoever owes its tax (VAT directive, article 220(1), point 5).
    let treatment = tax(&seller, &buyer);
    let is_reverse_charge =
        treatment == Some(TaxTreatment::ReverseCharge) && Feature::ReverseChargeAdvances.is_on(ctx)?;
    // The return and the EU sales list are in the tax currency, and a payment has no exchange rate.
    let is_convertible = seller.currency.is_none_or(|tax_currency| tax_currency == paid.currency);
    let is_taxed = treatment == Some(TaxTreatment::Standard) || is_reverse_charge;
    if !is_taxed || !is_convertible {
        return Ok(());
    }

    // The tax is due on receipt (VAT directive, article 65).
    let received = booked.unwrap_or(ctx.at);
    let rate = if is_reverse_charge { 0 } else { seller.rate(received).unwrap_or_default() };
    let Some(mut invoice) = new_invoice(ctx.at, seller, registrar, buyer, paid.currency) else {
        return Ok(());
    };
    invoice.month = Month::of(received);
    invoice.tax_point = booked;
    let item = |price, rate| InvoiceItem { rate, ..payment_item(price) };

    // Only without `Feature::RepaymentsCreditAdvances`.
    if paid.units < 0 {
        let current_buyer = invoice.buyer.clone();
        let open = list_open(ctx, registrar, paid.currency)?;
        for (key, advance, net) in plan_credits(ctx, open, -paid.units)? {
            use_up(ctx, key, advance, net)?;
            (invoice.corrects, invoice.number.is_credit) = (Some(number(key)), true);
            // A correction of one advance invoice must not reach the credit note of the next.
            invoice.buyer.clone_from(&current_buyer);
            invoice.buyer = invoice.recipient(ctx)?;
            invoice.items = InvoiceItems::from([(item(net, advance.rate), 1)]);
            issue(ctx, accounts, &mut invoice)?;
        }
        return Ok(());
    }

    let net = without_tax(taxable_part(ctx, accounts, &invoice, paid.units)?, rate);
    if net > 0 && (rate > 0 || is_reverse_charge) {
        issue_advance(ctx, accounts, &mut invoice, net, rate)?;
    }

    Ok(())
}

/// Issues the credit notes for a payment whose reversal was just posted.
///
/// Its own advance invoice is credited as far as no monthly invoice has deducted it. If the payment has paid for
/// something, other advances pay for that now. They are credited as far as the balance no longer covers them.
pub(crate) fn credit_reversed_payment(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    payment: &PostedEntry,
    booked: Option<Timestamp>,
) -> Result<(), RuleError> {
    let registrar = payment.entry.registrar;
    let Money { units: mut gross, currency } = payment.entry.money;
    let mut open = list_open(ctx, registrar, currency)?;
    let own = advance_invoice_of(payment);
    if let Some(position) = open.iter().position(|(key, _)| Some(number(*key)) == own) {
        let (key, advance) = open.remove(position);
        gross -= credit(ctx, accounts, key, advance, advance.left, booked)?;
    }

    credit_uncovered(ctx, accounts, registrar, open, Money { units: -gross, currency }, booked)
}

/// Credits the `open` advances for a negative payment, as far as the balance no longer covers them.
fn credit_uncovered(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    registrar: RegistrarId,
    open: Vec<(AdvanceKey, AdvancePayment)>,
    paid: Money,
    booked: Option<Timestamp>,
) -> Result<(), RuleError> {
    let after = AfterClosing::of(ctx, accounts, registrar, paid.currency, Month::of(ctx.at))?;
    // What an ended month has used up stays taxed, as it does once that month is closed.
    let unused: i64 = after.advances.iter().map(|it| it.left + tax_on(it.left, it.rate)).sum();
    let gross = (-after.untaxed()).min(-paid.units).min(unused);
    for (key, advance, net) in plan_credits(ctx, open, gross)? {
        credit(ctx, accounts, key, advance, net, booked)?;
    }
    Ok(())
}

/// Issues the advance invoices for `paid`, which was just posted and undoes the negative payment `undone`.
///
/// Each credit note of that payment becomes an advance invoice again, whatever has changed since.
pub(crate) fn invoice_undone_repayment(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    undone: &PostedEntry,
    paid: Money,
    booked: Option<Timestamp>,
) -> Result<(), RuleError> {
    let registrar = undone.entry.registrar;
    if !Feature::RepaymentsCreditAdvances.is_on(ctx)? {
        return invoice_payment(ctx, accounts, registrar, paid, booked);
    }

    let month = Month::of(booked.unwrap_or(ctx.at));
    let mut gross = paid.units;
    let notes = credit_notes_of(ctx, undone)?;
    let treatment = current_treatment(ctx, registrar)?;
    if treatment == Some(TaxTreatment::Standard) || notes.iter().any(|note| Some(note.tax) == treatment) {
        // What pays an invoice that was issued meanwhile was taxed there.
        gross = gross.min(AfterClosing::balance_of(ctx, accounts, registrar, paid.currency, month)?);
    }

    let debt = -undone.entry.balance - notes.iter().map(Invoice::tax_amount).sum::<i64>();
    // The last note is of the oldest advance.
    for note in notes.into_iter().rev() {
        gross -= reissue(ctx, accounts, note, gross, booked)?;
    }

    // If the registrar has meanwhile paid the debt that the negative payment left, that money is a new advance.
    let untaxed = AfterClosing::of(ctx, accounts, registrar, paid.currency, month)?.untaxed();
    let units = gross.min(debt).min(untaxed);
    if units > 0 {
        invoice_payment(ctx, accounts, registrar, Money { units, ..paid }, booked)?;
    }
    Ok(())
}

/// How the registrar's monthly invoices are taxed today.
fn current_treatment(db: &impl Read, registrar: RegistrarId) -> Result<Option<TaxTreatment>, StorageError> {
    let Some(seller) = db.get(&SELLER, &0)? else { return Ok(None) };
    Ok(registrar::by_id(db, registrar)?.and_then(|buyer| tax(&seller, &buyer)))
}

/// The tax of a negative payment's credit notes is posted right after it, with their numbers as references.
fn credit_notes_of(db: &impl Read, payment: &PostedEntry) -> Result<Vec<Invoice>, StorageError> {
    let mut notes = Vec::new();
    for event in payment.row.events.iter().skip(usize::from(payment.key.n) + 1) {
        let Event::LedgerEntry(next) = event else { continue };
        if next.kind != LedgerEntryKind::Vat {
            break;
        }
        if let Some(number) = InvoiceNumber::parse(&next.reference) {
            notes.extend(by_number(db, number)?);
        }
    }
    Ok(notes)
}

/// Invoices again what a credit note took back, as far as it fits into `gross`. Returns that sum with its tax.
fn reissue(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    note: Invoice,
    gross: i64,
    booked: Option<Timestamp>,
) -> Result<i64, StorageError> {
    let Some(&(rate, credited, _)) = note.totals().first() else { return Ok(0) };
    let net = without_tax(gross.max(0), rate).min(credited);
    if net <= 0 {
        return Ok(0);
    }

    // Tax isn't due again before it came back.
    let tax_point = earlier_day(ctx, booked.unwrap_or(ctx.at).max(note.tax_date()))?;
    let mut invoice = Invoice {
        number: InvoiceNumber { is_credit: false, year: Month::of(ctx.at).year(), nth: 0 },
        corrects: None,
        issued: ctx.at,
        month: Month::of(tax_point.unwrap_or(ctx.at)),
        tax_point,
        buyer: note.recipient(ctx)?,
        ..note
    };
    issue_advance(ctx, accounts, &mut invoice, net, rate)?;
    Ok(net + invoice.tax_amount())
}

/// Divides `gross` among the `open` advances, the newest first, each at the rate at which it was taxed. Returns the net
/// sum to credit of each.
fn plan_credits(
    db: &impl Read,
    open: Vec<(AdvanceKey, AdvancePayment)>,
    mut gross: i64,
) -> Result<Vec<(AdvanceKey, AdvancePayment, i64)>, RuleError> {
    let mut credits = Vec::new();
    for (key, advance) in open.into_iter().rev() {
        let net = without_tax(gross.max(0), advance.rate).min(advance.left);
        if net <= 0 {
            break;
        }
        gross -= net + tax_on(net, advance.rate);
        credits.push((key, advance, net));
    }

    if !Feature::AllAdvancesCredited.is_on(db)? {
        credits.truncate(LEGACY_CREDITED_MAX);
    }
    if credits.len() > CREDITED_MAX {
        let reason = format!(
            "it would credit more than {CREDITED_MAX} advance invoices; record it as several smaller negative payments, \
             and then don't reverse, import or assign it again"
        );
        return Err(invalid("amount", &reason));
    }
    Ok(credits)
}

/// The tax of an advance invoice is posted right after its payment, with the invoice's number as its reference.
fn advance_invoice_of(payment: &PostedEntry) -> Option<InvoiceNumber> {
    match payment.row.events.get(usize::from(payment.key.n) + 1)? {
        Event::LedgerEntry(next) if next.kind == LedgerEntryKind::Vat => {
            InvoiceNumber::parse(&next.reference)
        }
        _ => None,
    }
}

/// Credits `net` of an advance invoice, between the same parties and at the same rate. Returns that sum with its tax.
fn credit(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    key: AdvanceKey,
    advance: AdvancePayment,
    net: i64,
    booked: Option<Timestamp>,
) -> Result<i64, StorageError> {
    let missing = || StorageError::inconsistent(ADVANCE.meta(), &key, "an advance has no invoice");
    let original = by_number(ctx, number(key))?.ok_or_else(missing)?;
    use_up(ctx, key, advance, net)?;

    // Tax can't come back before it was due.
    let tax_point = earlier_day(ctx, booked.unwrap_or(ctx.at).max(original.tax_date()))?;
    let mut note = Invoice {
        number: InvoiceNumber { is_credit: true, year: Month::of(ctx.at).year(), nth: 0 },
        corrects: Some(original.number),
        issued: ctx.at,
        month: Month::of(tax_point.unwrap_or(ctx.at)),
        tax_point,
        buyer: original.recipient(ctx)?,
        items: InvoiceItems::from([(InvoiceItem { rate: advance.rate, ..payment_item(net) }, 1)]),
        ..original
    };
    issue(ctx, accounts, &mut note)?;
    Ok(net + note.tax_amount())
}

/// The part of a payment that its advance invoice covers. What pays an earlier month is taxed on its invoice.
fn taxable_part(
    ctx: &RuleContext<'_>,
    accounts: &mut AccountChanges,
    invoice: &Invoice,
    paid: i64,
) -> Result<i64, StorageError> {
    let is_well_formed =
        |number: &str| vat_number_syntax::is_well_formed(number, &invoice.buyer.address.country);
    let max = if !Feature::AdvanceInvoiceChecks.is_on(ctx)? {
        accounts.get_mut(ctx, AccountOwner::Registrar(invoice.registrar), invoice.currency)?.balance
    } else if invoice.seller.has_vat_id() && invoice.buyer.vat_id.as_deref().is_none_or(is_well_formed) {
        AfterClosing::balance_of(ctx, accounts, invoice.registrar, invoice.currency, invoice.month)?
    } else {
        // a payment can't wait for a VAT number, so the tax is left to the monthly invoice, which can
        0
    };
    Ok(paid.min(max).max(0))
}

fn payment_item(price: i64) -> InvoiceItem {
    let tld = String::new();
    let class = STANDARD.into();
    InvoiceItem { tld, kind: LedgerEntryKind::Payment, class, years: 0, price, rate: 0 }
}

fn use_up(
    ctx: &mut RuleContext<'_>,
    key: AdvanceKey,
    old: AdvancePayment,
    net: i64,
) -> Result<(), StorageError> {
    if old.left == net {
        return ctx.remove(&ADVANCE, &key, &old);
    }
    ctx.replace(&ADVANCE, &key, &old, &AdvancePayment { left: old.left - net, ..old })
}

/// What a monthly invoice over `net` deducts, by advance invoice.
pub(super) fn deductible(
    db: &impl Read,
    registrar: RegistrarId,
    currency: Currency,
    month: Month,
    treatment: TaxTreatment,
    mut net: i64,
) -> Result<BTreeMap<InvoiceNumber, i64>, StorageError> {
    let mut all = BTreeMap::new();
    for (key, advance) in list_open(db, registrar, currency)? {
        if !advance.can_pay_for(month, treatment) {
            continue;
        }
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
/// [`RuleError::Superseded`]: an advance has changed since.
pub(super) fn deduct(
    ctx: &mut RuleContext<'_>,
    registrar: RegistrarId,
    currency: Currency,
    parts: &BTreeMap<InvoiceNumber, i64>,
) -> Result<InvoiceItems, RuleError> {
    let mut items = InvoiceItems::new();
    for (number, net) in parts {
        let key = (registrar, currency, number.year, number.nth);
        let found = ctx.get(&ADVANCE, &key)?.filter(|advance| (1..=advance.left).contains(net));
        let advance = found.ok_or(RuleError::Superseded)?;
        use_up(ctx, key, advance, *net)?;
        let item = InvoiceItem { class: number.to_string(), rate: advance.rate, ..payment_item(-net) };
        items.insert(item, 1);
    }
    Ok(items)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn payment_splits_into_net_and_tax() {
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
