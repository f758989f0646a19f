//! The monthly run. What a registrar bought in a month becomes one invoice. Refunds for older invoices become one
//! credit note each. The caller adds up the month on a view. The rule compares the sum with the account, and only then
//! assigns invoice numbers.

use super::{
    advance_invoice::deduct,
    entries_to_invoice_lines::{AccountMonthKey, is_empty_month, sum_month},
    invoice::{BilledTo, InvoiceItem, InvoiceItems, InvoiceNumber, TaxTreatment, by_number, tax_of},
};
use crate::{
    Feature, RegistrarId, TldId,
    billing::{
        AccountOwner, Currency, Invoice, LedgerEntryKind, MissingInvoiceData, Money, Seller,
        ledger::{
            account::AccountChanges,
            charges_of_command::{entry, post, post_charges},
        },
    },
    engine::{
        actor::Actor,
        apply::{begin_dry_run, execute_command},
        command::Command,
        feature_level,
        outcome::{Outcome, Reply},
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        scheduler,
        tables::{ACCOUNT, BILLED, INVOICE, SELLER},
    },
    registrar::{self, Registrar},
    repository::skipped_numbers::NumberSeries,
    types::time::{DAY_MS, Month, Timestamp},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, StorageError, View};

/// Closes a month of one account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MonthClose {
    pub registrar: RegistrarId,
    pub currency: Currency,
    pub month: Month,
    /// Charges that were not refunded.
    pub items: InvoiceItems,
    /// Refunds, by the older invoice that they belong to.
    pub credits: BTreeMap<InvoiceNumber, InvoiceItems>,
    /// What the invoice deducts, by advance invoice.
    pub advances: BTreeMap<InvoiceNumber, i64>,
    /// The price of the account's currency in the seller's one.
    pub rate: Option<u64>,
}

/// What one unit of a currency costs in the seller's currency, in millionths.
pub type ExchangeRates = BTreeMap<Currency, u64>;

/// An account whose invoice is blocked by missing data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockedInvoice {
    pub registrar: RegistrarId,
    pub currency: Currency,
    pub missing: MissingInvoiceData,
}

/// The accounts to close for a month, in the order of the registrars. Left out are those that [`blocked_invoices`] names.
///
/// # Errors
/// The month is not over, or an earlier one is not closed yet.
pub fn prepare_month_end(
    view: &View,
    month: Month,
    rates: &ExchangeRates,
) -> Result<Vec<MonthClose>, RuleError> {
    let mut all = Vec::new();
    for OpenAccount { empty, first } in open_accounts(view, month)? {
        all.extend(empty.into_iter().map(MonthClose::empty));
        let Some(key @ (.., first)) = first else { continue };
        match sum_month(view, &load_seller(view)?, key, rates)? {
            Ok(_) if first < month => return Err(Refusal::MonthOpen { month: first.to_string() }.into()),
            Ok(sums) => all.push(sums),
            Err(_) => {}
        }
    }
    if month.next().start() > Timestamp(view.header().state_time) {
        return Err(Refusal::MonthOpen { month: month.to_string() }.into());
    }
    Ok(all)
}

/// The invoices and credit notes that these commands would issue at `at`. Nothing is changed.
///
/// # Errors
/// A command would be refused.
pub fn draft_invoices(
    view: &View,
    closings: Vec<MonthClose>,
    at: Timestamp,
) -> Result<Vec<Invoice>, RuleError> {
    let (mut tx, mut writer) = begin_dry_run(view, at)?;
    let mut all = Vec::new();
    for closing in closings {
        let command = Command::MonthClose(Box::new(closing));
        let numbers = match execute_command(&mut tx, &mut writer, &Actor::System, &command, post_charges)?.0 {
            Outcome::Done(Reply::Invoiced { numbers }) => numbers,
            Outcome::Refused(no) => return Err(no.into()),
            _ => return Err(RuleError::Superseded),
        };
        tx.keep();
        for number in numbers {
            all.extend(by_number(&tx, number)?);
        }
    }
    Ok(all)
}

/// Accounts whose invoice is blocked by missing data.
///
/// # Errors
/// The seller is not configured.
pub fn blocked_invoices(
    view: &View,
    month: Month,
    rates: &ExchangeRates,
) -> Result<Vec<BlockedInvoice>, RuleError> {
    let mut found = Vec::new();
    for key @ (registrar, currency, _) in
        open_accounts(view, month)?.into_iter().filter_map(|open| open.first)
    {
        if let Err(missing) = sum_month(view, &load_seller(view)?, key, rates)? {
            found.push(BlockedInvoice { registrar, currency, missing });
        }
    }
    Ok(found)
}

/// The oldest month that can be closed automatically now; `None`: there is none, or the seller closes months manually.
pub fn next_to_close(view: &View) -> Result<Option<Month>, StorageError> {
    let Some((seller, accounts)) = past_invoice_day(view)? else { return Ok(None) };
    let empty = accounts.iter().filter_map(|open| open.empty.first()).map(|(.., month)| *month).min();
    let mut keys: Vec<_> = accounts.into_iter().filter_map(|open| open.first).collect();
    keys.sort_by_key(|(.., month)| *month);
    for key in keys.into_iter().filter(|(.., month)| empty.is_none_or(|empty| *month < empty)) {
        if sum_month(view, &seller, key, &ExchangeRates::new())?.is_ok() {
            return Ok(Some(key.2));
        }
    }
    Ok(empty)
}

/// Accounts whose invoice day has come, but whose invoice is blocked by missing data.
pub fn overdue_invoices(view: &View) -> Result<Vec<BlockedInvoice>, StorageError> {
    let Some((seller, accounts)) = past_invoice_day(view)? else { return Ok(Vec::new()) };
    let mut found = Vec::new();
    for key @ (registrar, currency, _) in accounts.into_iter().filter_map(|open| open.first) {
        if let Err(missing) = sum_month(view, &seller, key, &ExchangeRates::new())? {
            found.push(BlockedInvoice { registrar, currency, missing });
        }
    }
    Ok(found)
}

/// The past months in which an account has its oldest entries that need an invoice, with the number of such accounts.
pub fn months_to_invoice(view: &View) -> Result<BTreeMap<Month, usize>, StorageError> {
    let last = Month::of(Timestamp(view.header().state_time)).previous();
    let mut months = BTreeMap::new();
    for (.., month) in open_accounts(view, last)?.into_iter().filter_map(|open| open.first) {
        *months.entry(month).or_default() += 1;
    }
    Ok(months)
}

/// The seller, and the open months whose invoice day has come. `None`: months don't close automatically.
fn past_invoice_day(view: &View) -> Result<Option<(Seller, Vec<OpenAccount>)>, StorageError> {
    let Some(seller) = view.get(&SELLER, &0)?.filter(|seller| seller.invoice_day > 0) else {
        return Ok(None);
    };
    let earlier = Timestamp(view.header().state_time).plus_ms(-i64::from(seller.invoice_day - 1) * DAY_MS);
    Ok(Some((seller, open_accounts(view, Month::of(earlier).previous())?)))
}

/// The oldest months of an account that are not closed.
#[derive(Default)]
struct OpenAccount {
    /// Those with nothing to invoice. They need no data of the seller or the buyer.
    empty: Vec<AccountMonthKey>,
    /// The next one after them.
    first: Option<AccountMonthKey>,
}

/// The accounts with months up to `last` that are not closed.
fn open_accounts(view: &View, last: Month) -> Result<Vec<OpenAccount>, StorageError> {
    let mut all = Vec::new();
    for item in view.range(&ACCOUNT, ..(AccountOwner::Tld(TldId::NONE).key(Currency::default()))) {
        let ((_, registrar, currency), account) = item?;
        let mut open = OpenAccount::default();
        for (month, ..) in account.open.into_iter().filter(|(month, ..)| *month <= last) {
            let key = (RegistrarId(registrar), currency, month);
            if !is_empty_month(view, key)? {
                open.first = Some(key);
                break;
            }
            open.empty.push(key);
        }
        all.push(open);
    }
    Ok(all)
}

fn load_seller(db: &impl Read) -> Result<Seller, RuleError> {
    let missing = || {
        crate::billing::ledger::payment::invalid(
            "seller",
            "say who sells first: `namingo-admin money seller`",
        )
    };
    db.get(&SELLER, &0)?.ok_or_else(missing)
}

pub(super) fn tax(seller: &Seller, buyer: &Registrar) -> Option<TaxTreatment> {
    let country = &buyer.profile.address.as_ref()?.country;
    tax_of(seller, country, buyer.billing.vat_id.as_deref())
}

pub(super) fn net(items: &InvoiceItems) -> i64 {
    items.iter().map(|(item, count)| item.price * i64::from(*count)).sum()
}

impl Rule for MonthClose {
    fn object(&self) -> String {
        format!("{} {} of registrar {}", self.month, self.currency, self.registrar)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if self.month.next().start() > ctx.at {
            return Err(Refusal::MonthOpen { month: self.month.to_string() }.into());
        }

        // Overdue tasks run first, because their charges may belong to this month.
        scheduler::ensure_none_overdue(ctx)?;

        // An empty month gets no invoice, so it can be closed without the seller's details.
        let is_empty =
            self.items.is_empty() && self.credits.is_empty() && Feature::SkipEmptyMonths.is_on(ctx)?;
        let seller = (!is_empty).then(|| load_seller(ctx)).transpose()?;
        let buyer = registrar::by_id(ctx, self.registrar)?.ok_or(RuleError::Superseded)?;

        // The caller added up the month on a view that may be outdated. The month must still be the account's
        // oldest open one, with the same sum. It is closed before any document is issued, because `issue` leaves
        // open months out of the amount payable.
        let mut accounts = AccountChanges::default();
        let account = accounts.get_mut(ctx, AccountOwner::Registrar(self.registrar), self.currency)?;
        let charged = net(&self.items) - self.credits.values().map(net).sum::<i64>();
        match account.open.first() {
            Some((month, sum, _)) if *month == self.month && *sum == -charged => account.open.remove(0),
            _ => return Err(RuleError::Superseded),
        };
        account.closed = Some(self.month);

        let Some(seller) = seller else {
            accounts.write(ctx)?;
            return Ok(Reply::Invoiced { numbers: Vec::new() });
        };

        let blank = new_invoice(ctx.at, seller, self.registrar, buyer, self.currency);
        let blank = Invoice { month: self.month, rate: self.rate, ..blank.ok_or(RuleError::Superseded)? };
        let mut documents = self.own_documents(ctx, &blank)?;
        documents.extend(self.credit_notes(ctx, &blank)?);
        if Feature::CreditNotesFirst.is_on(ctx)? {
            // The tax that credit notes give back lowers what the invoice demands.
            documents.sort_by_key(|document| !document.number.is_credit);
        }

        let mut numbers = Vec::new();
        for mut document in documents {
            let number = issue(ctx, &mut accounts, &mut document)?;

            // Documents that correct another one don't count as the month's own.
            if document.corrects.is_none() {
                ctx.insert(&BILLED, &(self.registrar, self.currency, self.month), &number)?;
            }
            numbers.push(number);
        }
        numbers.sort_unstable();

        accounts.write(ctx)?;
        Ok(Reply::Invoiced { numbers })
    }
}

impl MonthClose {
    fn empty(key: AccountMonthKey) -> MonthClose {
        let (registrar, currency, month) = key;
        let (items, credits, advances) = Default::default();
        MonthClose { registrar, currency, month, items, credits, advances, rate: None }
    }

    /// The month's invoice, without a number. Uses up the advances that it deducts. Rebates that exceed the purchases get
    /// a credit note, which names that invoice.
    fn own_documents(&self, ctx: &mut RuleContext<'_>, blank: &Invoice) -> Result<Vec<Invoice>, RuleError> {
        let level = feature_level::current(ctx)?;
        let has_credit = net(&self.items) < 0;
        let is_credited = |item: &InvoiceItem| {
            has_credit && (item.price < 0 || !Feature::SeparateRebateCreditNotes.is_on_at(level))
        };
        let (credited, mut items): (InvoiceItems, InvoiceItems) =
            self.items.clone().into_iter().partition(|(item, _)| is_credited(item));

        let mut all = Vec::new();
        let mut of = None;
        if !items.is_empty() {
            items.extend(deduct(ctx, self.registrar, self.currency, &self.advances)?);
            all.push(Invoice { items, ..blank.clone() });
            let nth = NumberSeries::of_invoice(blank.number).next(ctx)?;
            of = Some(InvoiceNumber { nth, ..blank.number });
        }
        if has_credit {
            let items = credited.into_iter().map(|(item, n)| (InvoiceItem { price: -item.price, ..item }, n));
            all.push(Invoice { corrects: of, items: items.collect(), ..blank.as_credit_note() });
        }

        // the standard rate is never 0 (EN 16931, BR-S-05)
        let untaxed = all
            .iter_mut()
            .filter(|new| Feature::InvoicesWithoutVat.is_on_at(level) && new.is_untaxed_domestic());
        untaxed.for_each(|document| document.tax = TaxTreatment::Outside);

        Ok(all)
    }

    /// The credit notes for older invoices, without numbers.
    fn credit_notes(&self, ctx: &RuleContext<'_>, blank: &Invoice) -> Result<Vec<Invoice>, RuleError> {
        let mut all = Vec::new();
        for (of, items) in &self.credits {
            // taxed like the old invoice: between the same parties, and at the same exchange rate
            let old = by_number(ctx, *of)?.ok_or(RuleError::Superseded)?;
            let buyer = old.recipient(ctx)?;
            let Invoice { tax, seller, rate, .. } = old;
            all.push(Invoice {
                corrects: Some(*of),
                items: items.clone(),
                tax,
                seller,
                buyer,
                rate,
                ..blank.as_credit_note()
            });
        }
        Ok(all)
    }
}

impl Invoice {
    fn as_credit_note(&self) -> Invoice {
        Invoice { number: InvoiceNumber { is_credit: true, ..self.number }, ..self.clone() }
    }
}

/// An invoice to which the caller adds the items. `None`: staff must decide how the buyer is taxed.
pub(super) fn new_invoice(
    at: Timestamp,
    seller: Seller,
    registrar: RegistrarId,
    buyer: Registrar,
    currency: Currency,
) -> Option<Invoice> {
    let tax = tax(&seller, &buyer)?;
    let month = Month::of(at);
    Some(Invoice {
        number: InvoiceNumber { is_credit: false, year: month.year(), nth: 0 },
        corrects: None,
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
        items: InvoiceItems::new(),
        payable: 0,
        rate: None,
        is_sandbox: false,
        original_issued: None,
        tax_point: None,
        states_rate: false,
    })
}

/// Assigns the next number, posts the tax and stores the invoice.
pub(super) fn issue(
    ctx: &mut RuleContext<'_>,
    accounts: &mut AccountChanges,
    invoice: &mut Invoice,
) -> Result<InvoiceNumber, StorageError> {
    invoice.number.nth = NumberSeries::of_invoice(invoice.number).next(ctx)?;
    invoice.is_sandbox = crate::repository::is_sandbox(ctx)?;
    invoice.states_rate = invoice.exchange_rate().is_some() && Feature::StatedExchangeRates.is_on(ctx)?;
    let is_credit = invoice.number.is_credit;

    let tax = invoice.tax_amount();
    // A reversal finds a payment's documents by these entries, so one with reverse charge gets an entry of 0.
    if tax != 0 || (invoice.is_advance() && invoice.tax == TaxTreatment::ReverseCharge) {
        let units = if is_credit { tax } else { -tax };
        let money = Money { units, currency: invoice.currency };
        let reference = invoice.number.to_string().into();
        post(
            ctx,
            accounts,
            crate::billing::LedgerEntry {
                reference,
                ..entry(invoice.registrar, LedgerEntryKind::Vat, money)
            },
        )?;
    }

    let account = accounts.get_mut(ctx, AccountOwner::Registrar(invoice.registrar), invoice.currency)?;
    let balance = account.invoiced_balance();
    let is_settled = is_credit || invoice.is_advance();
    invoice.payable = if is_settled { 0 } else { (-balance).clamp(0, (invoice.net() + tax).max(0)) };

    ctx.insert(&INVOICE, &invoice.number.key(), invoice)?;
    if Feature::InvoicesByEmail.is_on(ctx)? {
        crate::mail::send_invoice(ctx, invoice.registrar, invoice.number)?;
    }
    Ok(invoice.number)
}
