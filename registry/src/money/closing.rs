//! The monthly run. What a registrar bought in a month becomes one invoice. Refunds for older invoices become one
//! credit note each. The caller adds up the month on a view. The rule compares the sum with the account, and only then
//! assigns invoice numbers.

use super::{
    Currency, Invoice, Kind, Lacks, Money, Party, Seller,
    account::Accounts,
    advance::deduct,
    invoice::{BilledTo, Item, Items, Number, Tax, by_number, tax_of},
    sums::{AccountMonthKey, add_up},
    tab::{entry, post, settle},
};
use crate::{
    actor::Actor,
    apply::{carry_out, dry_run},
    due, level,
    outcome::{Outcome, Reply},
    refusal::{Refusal, Stop},
    registrar::{self, Registrar},
    rule::{Act, Rule},
    tables::{ACCOUNT, BILLED, INVOICE, SELLER},
    time::{Month, Timestamp},
    verb::Verb,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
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

/// The accounts to close for a month, in the order of the registrars. Left out are those that [`blocked_invoices`] names.
///
/// # Errors
/// The month is not over, or an earlier one is not closed yet; a storage fault.
pub fn closings(view: &View, month: Month, rates: &Rates) -> Result<Vec<MonthClose>, Stop> {
    let seller = seller(view)?;
    let mut all = Vec::new();
    for item in open(view) {
        let (registrar, currency, first) = item?;
        if first > month {
            continue;
        }
        match add_up(view, &seller, (registrar, currency, first), rates)? {
            Ok(_) if first < month => return Err(Refusal::MonthOpen { month: first.to_string() }.into()),
            Ok(sums) => all.push(sums),
            Err(_) => {}
        }
    }
    if month.next().begins() > Timestamp(view.header().state_time) {
        return Err(Refusal::MonthOpen { month: month.to_string() }.into());
    }
    Ok(all)
}

/// The invoices and credit notes that these commands would issue at `at`. Nothing is changed.
///
/// # Errors
/// A command would not be carried out; a storage fault.
pub fn draft_invoices(view: &View, closings: Vec<MonthClose>, at: Timestamp) -> Result<Vec<Invoice>, Stop> {
    let (mut tx, mut pen) = dry_run(view, at);
    let mut all = Vec::new();
    for closing in closings {
        let verb = Verb::MonthClose(Box::new(closing));
        let numbers = match carry_out(&mut tx, &mut pen, &Actor::System, &verb, settle)?.0 {
            Outcome::Done(Reply::Invoiced { numbers }) => numbers,
            Outcome::Refused(no) => return Err(no.into()),
            _ => return Err(Stop::Superseded),
        };
        tx.keep();
        for number in numbers {
            all.extend(by_number(&tx, number)?);
        }
    }
    Ok(all)
}

/// Accounts whose invoice waits for a person.
///
/// # Errors
/// The seller is not configured; a storage fault.
pub fn blocked_invoices(view: &View, month: Month, rates: &Rates) -> Result<Vec<BlockedInvoice>, Stop> {
    let mut accounts: Vec<_> = open(view).collect::<Result<_, _>>()?;
    accounts.retain(|(.., first)| *first <= month);
    Ok(blocked(view, &seller(view)?, accounts, rates)?)
}

fn blocked(
    view: &View,
    seller: &Seller,
    accounts: Vec<AccountMonthKey>,
    rates: &Rates,
) -> Result<Vec<BlockedInvoice>, Fault> {
    let mut found = Vec::new();
    for key @ (registrar, currency, _) in accounts {
        if let Err(lacks) = add_up(view, seller, key, rates)? {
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
    let Some((seller, mut accounts)) = past_invoice_day(view)? else { return Ok(None) };
    accounts.sort_by_key(|(.., month)| *month);
    for key in accounts {
        if add_up(view, &seller, key, &Rates::new())?.is_ok() {
            return Ok(Some(key.2));
        }
    }
    Ok(None)
}

/// Accounts whose invoice day has come, but whose invoice waits for a person.
///
/// # Errors
/// A storage fault.
pub fn overdue_invoices(view: &View) -> Result<Vec<BlockedInvoice>, Fault> {
    let Some((seller, accounts)) = past_invoice_day(view)? else { return Ok(Vec::new()) };
    blocked(view, &seller, accounts, &Rates::new())
}

/// The seller, and the open months whose invoice day has come. `None`: months don't close by themselves.
fn past_invoice_day(view: &View) -> Result<Option<(Seller, Vec<AccountMonthKey>)>, Fault> {
    let now = Timestamp(view.header().state_time);
    let Some(seller) = view.get(&SELLER, &0)?.filter(|seller| seller.invoice_day > 0) else {
        return Ok(None);
    };
    let mut accounts: Vec<_> = open(view).collect::<Result<_, _>>()?;
    let days = u16::from(seller.invoice_day - 1);
    accounts.retain(|(.., month)| month.next().begins().plus_days(days) <= now);
    Ok(Some((seller, accounts)))
}

/// The accounts with entries that are not invoiced, and their first month.
fn open(view: &View) -> impl Iterator<Item = Result<AccountMonthKey, Fault>> {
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

pub(super) fn net(items: &Items) -> i64 {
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
        let blank = new_invoice(act.at, seller, (self.registrar, buyer), self.currency);
        let blank = Invoice { month: self.month, rate: self.rate, ..blank.ok_or(Stop::Superseded)? };
        let mut documents = self.own_documents(act, &blank)?;
        documents.extend(self.credit_notes(act, &blank)?);
        if level::of(act)? >= 2 {
            // credit notes first: the tax that they give back lowers what the invoice demands
            documents.sort_by_key(|document| !document.number.is_credit);
        }
        let mut numbers = Vec::new();
        for mut document in documents {
            let number = issue(act, &mut accounts, &mut document)?;
            if document.of.is_none() {
                act.insert(&BILLED, &(self.registrar, self.currency, self.month), &number)?;
            }
            numbers.push(number);
        }
        numbers.sort_unstable();
        accounts.write(act)?;
        Ok(Reply::Invoiced { numbers })
    }
}

impl MonthClose {
    /// The month's invoice, without a number. Uses up the advances that it deducts. Rebates that exceed the purchases get
    /// a credit note, which names that invoice.
    fn own_documents(&self, act: &mut Act<'_>, blank: &Invoice) -> Result<Vec<Invoice>, Stop> {
        let (level, has_credit) = (level::of(act)?, net(&self.items) < 0);
        let is_credited = |item: &Item| has_credit && (item.price < 0 || level < 2);
        let (credited, mut items): (Items, Items) =
            self.items.clone().into_iter().partition(|(item, _)| is_credited(item));
        let (mut all, mut of) = (Vec::new(), None);
        if !items.is_empty() {
            items.extend(deduct(act, self.registrar, self.currency, &self.advances)?);
            all.push(Invoice { items, ..blank.clone() });
            of = Some(next_number(act, blank.number)?);
        }
        if has_credit {
            let items = credited.into_iter().map(|(item, n)| (Item { price: -item.price, ..item }, n));
            all.push(Invoice { of, items: items.collect(), ..blank.as_credit_note() });
        }
        // the standard rate is never 0 (EN 16931, BR-S-05)
        let untaxed = all.iter_mut().filter(|new| level >= 2 && new.is_untaxed_at_home());
        untaxed.for_each(|document| document.tax = Tax::Outside);
        Ok(all)
    }

    /// The credit notes for older invoices, without numbers.
    fn credit_notes(&self, act: &Act<'_>, blank: &Invoice) -> Result<Vec<Invoice>, Stop> {
        let mut all = Vec::new();
        for (of, items) in &self.credits {
            // taxed like the old invoice: between the same parties, and at the same exchange rate
            let Invoice { tax, seller, buyer, rate, .. } = by_number(act, *of)?.ok_or(Stop::Superseded)?;
            all.push(Invoice {
                of: Some(*of),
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
        Invoice { number: Number { is_credit: true, ..self.number }, ..self.clone() }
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

/// The first free number in the series and the year of `series`.
fn next_number(db: &impl Read, series: Number) -> Result<Number, Fault> {
    let key = |nth| Number { nth, ..series }.key();
    let last = db.range_rev(&INVOICE, key(0)..=key(u64::MAX)).next().transpose()?;
    Ok(Number { nth: last.map_or(1, |((.., nth), _)| nth + 1), ..series })
}

/// Assigns the next number, books the tax and stores the invoice.
pub(super) fn issue(
    act: &mut Act<'_>,
    accounts: &mut Accounts,
    invoice: &mut Invoice,
) -> Result<Number, Fault> {
    invoice.number = next_number(act, invoice.number)?;
    let (is_credit, tax) = (invoice.number.is_credit, invoice.tax_amount());
    if tax != 0 {
        let units = if is_credit { tax } else { -tax };
        let money = Money { units, currency: invoice.currency };
        let reference = invoice.number.to_string().into();
        post(act, accounts, super::Entry { reference, ..entry(invoice.registrar, Kind::Vat, money) })?;
    }
    let account = accounts.of(act, Party::Registrar(invoice.registrar), invoice.currency)?;
    let balance = account.invoiced_balance();
    let is_settled = is_credit || invoice.is_advance();
    invoice.payable = if is_settled { 0 } else { (-balance).clamp(0, (invoice.net() + tax).max(0)) };
    act.insert(&INVOICE, &invoice.number.key(), invoice)?;
    Ok(invoice.number)
}
