//! Accounts and entries: showing them to operators, and booking entries.

use super::{Context, Control, Handle, invoice::month, scan};
use crate::wire::{
    AccountList, AccountMonth, AccountSet, AccountView, BillingSet, Book, BookAll, Booked, BooksCheck,
    EntryView, Failure, Instant, Kind, MonthCheck, MonthReport, Pay, PaymentsCheck, SellerSet, SellerShow,
    Statement, StatementPage, Written,
};
use registry::{
    About, Actor, Backend, Outcome, Refusal, Timestamp, Verb, apply,
    event::EventKey,
    history::show,
    money::{self, Books, Currency, Decimal, InvoiceFinder, Money, VatAt, entries},
    registrar::{self, PostalAddress},
    tables::{ACCOUNT, PAYMENT, SELLER},
    tld::Amounts,
};
use storage::{Fault, Read, View};

/// How many entries a page has.
const PAGE: usize = 500;

pub(super) fn amount(text: &str) -> Result<Money, Failure> {
    let form = || {
        format!("{text:?} is not an amount; write it with all decimals and its currency, as \"12.00 EUR\"")
    };
    Money::parse(text).ok_or_else(|| Failure::bad_request("amount", form()))
}

fn currency(text: &str) -> Result<Currency, Failure> {
    Currency::parse(text).ok_or_else(|| Failure::bad_request("currency", format!("{text:?} is no currency")))
}

pub(super) fn number(view: &View, handle: &str) -> Result<u64, Failure> {
    let missing = || Refusal::NotFound { about: About::Object, object: handle.into() };
    Ok(registrar::by_handle(view, handle)?.ok_or_else(missing)?.0)
}

impl<B: Backend, C: Control> Handle<B, C> for AccountList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<AccountView>, Failure> {
        scan(context.view().await?, move |view| {
            let own = self.registrar.as_deref().map(|handle| number(view, handle)).transpose()?;
            let mut all = Vec::new();
            for item in view.range(&ACCOUNT, ..) {
                let ((kind, id, currency), account) = item?;
                if kind != 0 || own.is_some_and(|own| own != id) {
                    continue;
                }
                let format_units = |units| Money { units, currency }.to_string();
                all.push(AccountView {
                    registrar: registrar::handle_of(view, id)?,
                    balance: format_units(account.balance),
                    held: format_units(account.held),
                    limit: format_units(account.limit),
                    available: format_units(account.available()),
                    warn: account.warn.map(format_units),
                    entries: account.entries,
                });
            }
            Ok(all)
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for AccountSet {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let currency = currency(&self.currency)?;
        let units = |text: String| amount(&format!("{text} {currency}")).map(|money| money.units);
        let edit = |text: String| (!text.is_empty()).then(|| units(text)).transpose();
        let (limit, warn) = (self.limit.map(units).transpose()?, self.warn.map(edit).transpose()?);
        let set = money::AccountSet { registrar: self.registrar, currency, limit, warn };
        context.written(Verb::AccountSet(set)).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for BillingSet {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let edit = |text: Option<String>| text.map(|text| Some(text).filter(|text| !text.is_empty()));
        let (vat_id, group) = (edit(self.vat_id), edit(self.group));
        let set = registrar::BillingSet { handle: self.registrar, vat_id, group };
        context.written(Verb::BillingSet(set)).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for Pay {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let pay = payment(&context.view().await?, self)?;
        let written = context.written(Verb::Pay(pay.clone())).await;
        if written.as_ref().is_err_and(|failure| failure.reason == "exists") {
            must_be_repeated(&context.view().await?, &pay)?;
        }
        written
    }
}

impl<B: Backend, C: Control> Handle<B, C> for PaymentsCheck {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<Option<String>>, Failure> {
        let (most, by) = (PaymentsCheck::PAYMENTS_MAX, context.by.clone());
        if self.payments.len() > most {
            return Err(Failure::bad_request(
                "too_many_payments",
                format!("at most {most} payments at a time"),
            ));
        }
        scan(context.view().await?, move |view| {
            let refusal = |pay| match check_payment(view, &by, pay) {
                Err(failure) if failure.kind == Kind::Internal => Err(failure),
                checked => Ok(checked.err().map(|failure| failure.to_string())),
            };
            self.payments.into_iter().map(refusal).collect()
        })
        .await
    }
}

fn payment(view: &View, pay: Pay) -> Result<money::Pay, Failure> {
    let money = amount(&pay.amount)?;
    let reference = crate::reference::for_booking(view, money.currency, &pay.reference)?;
    Ok(money::Pay { registrar: pay.registrar, money, reference })
}

fn check_payment(view: &View, by: &Actor, pay: Pay) -> Result<(), Failure> {
    let (pay, now) = (payment(view, pay)?, Timestamp(view.header().state_time));
    match apply::plan(view, by, &Verb::Pay(pay.clone()), now)?.0 {
        Outcome::Refused(Refusal::Exists { .. }) => must_be_repeated(view, &pay),
        Outcome::Refused(refusal) => Err(refusal.into()),
        _ => Ok(()),
    }
}

/// Checks that the payment that has this reference is the same one. Callers take `exists` to mean that nothing is missing.
fn must_be_repeated(view: &View, pay: &money::Pay) -> Result<(), Failure> {
    let reference = pay.reference.trim();
    let Some(key) = view.get(&PAYMENT, &(pay.money.currency, reference.to_owned()))? else { return Ok(()) };
    let known = money::read(view, key)?.entry;
    if (known.registrar, known.money) == (number(view, &pay.registrar)?, pay.money) {
        return Ok(());
    }
    let (money, handle) = (known.money, registrar::handle_of(view, known.registrar)?);
    let why =
        format!("{reference} is booked as {money} from {handle}; another payment needs another reference");
    Err(Failure::bad_request("reference_taken", why))
}

impl<B: Backend, C: Control> Handle<B, C> for Book {
    async fn handle(self, context: &Context<B, C>) -> Result<Booked, Failure> {
        let of = self.of.as_deref().map(place).transpose()?;
        let book = money::Book { registrar: self.registrar, money: amount(&self.amount)?, of };
        let (svtrid, _, waits) = context.because(&self.reason)?.write_or_wait(Verb::Book(book)).await?;
        Ok(Booked { svtrid: svtrid.to_string(), waits })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for BookAll {
    async fn handle(self, context: &Context<B, C>) -> Result<Booked, Failure> {
        let read = |entry: crate::wire::ManualEntry| {
            let of = entry.of.as_deref().map(place).transpose()?;
            Ok::<_, Failure>(money::Book { registrar: entry.registrar, money: amount(&entry.amount)?, of })
        };
        let numbered = (1..).zip(self.entries).map(|(n, entry)| read(entry).map_err(|no| in_entry(n, no)));
        let entries: Vec<_> = numbered.collect::<Result<_, _>>()?;
        let context = context.because(&self.reason)?;
        match context.write_or_wait(Verb::BookAll(money::BookAll { entries: entries.clone() })).await {
            Ok((svtrid, _, waits)) => Ok(Booked { svtrid: svtrid.to_string(), waits }),
            Err(no) if no.kind == Kind::Refused => {
                let by = context.by.clone();
                scan(context.view().await?, move |view| Err(locate(view, &by, entries, no)?)).await
            }
            Err(other) => Err(other),
        }
    }
}

fn in_entry(number: usize, failure: Failure) -> Failure {
    Failure { message: format!("entry {number}: {}", failure.message), ..failure }
}

/// Names the first entry that would be refused with the same words by itself, if there is one.
fn locate(view: &View, by: &Actor, entries: Vec<money::Book>, failure: Failure) -> Result<Failure, Fault> {
    let now = Timestamp(view.header().state_time);
    for (number, book) in (1..=money::BOOKED_MAX).zip(entries) {
        if let (Outcome::Refused(no), _) = apply::plan(view, by, &Verb::Book(book), now)?
            && no.to_string() == failure.message
        {
            return Ok(in_entry(number, failure));
        }
    }
    Ok(failure)
}

fn place(text: &str) -> Result<EventKey, Failure> {
    EventKey::parse(text)
        .ok_or_else(|| Failure::bad_request("entry", format!("{text:?} is not a statement entry")))
}

impl<B: Backend, C: Control> Handle<B, C> for Statement {
    async fn handle(self, context: &Context<B, C>) -> Result<StatementPage, Failure> {
        scan(context.view().await?, move |view| {
            let (registrar, currency) = (number(view, &self.registrar)?, currency(&self.currency)?);
            let from = self.from.as_deref().map(place).transpose()?;
            let mut page = StatementPage { entries: Vec::new(), next: None };
            let mut invoices = InvoiceFinder::default();
            for booked in entries(view, registrar, currency, from).take(PAGE) {
                let booked = booked?;
                if booked.entry.registrar != registrar || booked.entry.money.currency != currency {
                    return Err(Failure::bad_request("entry", "the page begins in another account"));
                }
                page.next = booked.entry.before.map(|key| key.to_string());
                page.entries.push(view_of(view, &mut invoices, booked)?);
            }
            Ok(page)
        })
        .await
    }
}

fn view_of(view: &View, invoices: &mut InvoiceFinder, booked: money::Booked) -> Result<EntryView, Failure> {
    let (_, reason) = show::actor(view, &booked.row.by)?;
    let at = Instant(booked.at());
    let invoice = invoices.find(view, &booked)?;
    let money::Booked { key, entry, row } = booked;
    let currency = entry.money.currency;
    Ok(EntryView {
        entry: key.to_string(),
        at,
        kind: entry.kind.word().into(),
        object: row.object.into(),
        years: entry.years,
        from: entry.period.map(|(from, _)| Instant(from)),
        until: entry.period.map(|(_, until)| Instant(until)),
        amount: currency.show(entry.money.units),
        balance: currency.show(entry.balance),
        list_price: currency.show(entry.list),
        price_rule: entry.by.to_string(),
        charge: entry.charge_at(key).map(|key| key.to_string()),
        reference: entry.reference.into(),
        invoice: invoice.map(|number| number.to_string()),
        reason,
        svtrid: row.svtrid.to_string(),
    })
}

impl<B: Backend, C: Control> Handle<B, C> for MonthCheck {
    async fn handle(self, context: &Context<B, C>) -> Result<MonthReport, Failure> {
        let month = month(&self.month)?;
        scan(context.view().await?, move |view| {
            let books = money::month_books(view, month)?;
            let account = |account: money::AccountMonth| AccountMonth {
                name: account.name,
                opening: account.opening.to_string(),
                moved: account.moved.to_string(),
                closing: account.closing.to_string(),
            };
            let sale = |sale: money::UnionSale| [sale.registrar, sale.vat_id, sale.net.to_string()];
            Ok(MonthReport {
                accounts: books.accounts.into_iter().map(account).collect(),
                union_sales: books.union_sales.into_iter().map(sale).collect(),
                wrong: books.wrong,
                look: books.look,
            })
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for SellerShow {
    async fn handle(self, context: &Context<B, C>) -> Result<Option<SellerSet>, Failure> {
        let rate = |(from, rate): (_, u16)| (Instant(from), format!("{}.{:02}", rate / 100, rate % 100));
        let alone = |(currency, units)| Money { units, currency }.to_string();
        Ok(context.view().await?.get(&SELLER, &0)?.map(|seller| SellerSet {
            name: seller.name,
            street: seller.address.street,
            postal_code: seller.address.postal_code,
            city: seller.address.city,
            country: seller.address.country,
            vat_id: seller.vat_id,
            company_id: seller.company_id,
            rates: seller.rates.into_iter().map(rate).collect(),
            alone: seller.alone.0.into_iter().map(alone).collect(),
            invoice_day: seller.invoice_day,
            vat_at_payment: seller.vat_at == VatAt::Payment,
            payment_days: seller.payment_days,
            currency: seller.currency.map(|currency| currency.to_string()),
        }))
    }
}

impl<B: Backend, C: Control> Handle<B, C> for SellerSet {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let rate = |(from, percent): (Instant, String)| {
            let hundredths = Decimal::parse(&percent).and_then(|n| n.units_of(Currency::parse("EUR")?));
            let rate = hundredths.and_then(|n| u16::try_from(n).ok());
            let form =
                || Failure::bad_request("rates", format!("{percent:?} is not a rate; write it as 21 or 8.1"));
            Ok::<_, Failure>((from.0, rate.ok_or_else(form)?))
        };
        let alone = self.alone.iter().map(|text| amount(text).map(|money| (money.currency, money.units)));
        let seller = money::Seller {
            name: self.name,
            address: PostalAddress {
                street: self.street,
                city: self.city,
                state: None,
                postal_code: self.postal_code,
                country: self.country,
            },
            vat_id: self.vat_id,
            company_id: self.company_id,
            rates: self.rates.into_iter().map(rate).collect::<Result<_, _>>()?,
            alone: Amounts(alone.collect::<Result<_, _>>()?),
            invoice_day: self.invoice_day,
            vat_at: if self.vat_at_payment { VatAt::Payment } else { VatAt::Invoice },
            payment_days: self.payment_days,
            currency: self.currency.as_deref().map(currency).transpose()?,
        };
        context.written(Verb::SellerSet(Box::new(money::SellerSet { seller }))).await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for BooksCheck {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<String>, Failure> {
        scan(context.view().await?, |view| Ok(Books::default().follow(view)?)).await
    }
}
