//! Accounts and ledger entries: showing them to operators, and posting entries.

use super::{Context, Handle, NodeControl, invoice::parse_month, scan};
use crate::wire::{
    AccountMonthView, AccountView, ApiError, ApiErrorKind, CheckPayments, DateTime, EntryPosted, EntryView,
    ListAccounts, MonthReconciled, PostEntries, PostEntry, PostPayment, Receipt, ReconcileLedger,
    ReconcileMonth, SetAccount, SetBillingProfile, SetSeller, ShowSeller, ShowStatement, StatementPage,
};
use registry::{
    Actor, Backend, Command, CommandField, Outcome, Refusal, Timestamp,
    audit::history::field_text,
    billing,
    billing::{Currency, Decimal, InvoiceFinder, Money, Reconciliation, VatAt, entries},
    engine::{
        apply,
        event::EventKey,
        tables::{ACCOUNT, PAYMENT, SELLER},
    },
    registrar,
    registrar::PostalAddress,
    tld::Amounts,
};
use storage::{Read, StorageError, View};

/// How many entries a page has.
const PAGE: usize = 500;

pub(super) fn parse_amount(text: &str) -> Result<Money, ApiError> {
    let form = || {
        format!("{text:?} is not an amount; write it with all decimals and its currency, as \"12.00 EUR\"")
    };
    Money::parse(text).ok_or_else(|| ApiError::bad_request("amount", form()))
}

fn parse_currency(text: &str) -> Result<Currency, ApiError> {
    Currency::parse(text).ok_or_else(|| ApiError::bad_request("currency", format!("{text:?} is no currency")))
}

pub(super) fn registrar_id(view: &View, handle: &str) -> Result<u64, ApiError> {
    let missing = || Refusal::NotFound { about: CommandField::Object, object: handle.into() };
    Ok(registrar::by_handle(view, handle)?.ok_or_else(missing)?.0)
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListAccounts {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<AccountView>, ApiError> {
        scan(context.view().await?, move |view| {
            let own = self.registrar.as_deref().map(|handle| registrar_id(view, handle)).transpose()?;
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

impl<B: Backend, C: NodeControl> Handle<B, C> for SetAccount {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let currency = parse_currency(&self.currency)?;
        let units = |text: String| parse_amount(&format!("{text} {currency}")).map(|money| money.units);
        let edit = |text: String| (!text.is_empty()).then(|| units(text)).transpose();
        let (limit, warn) = (self.limit.map(units).transpose()?, self.warn.map(edit).transpose()?);
        let set = billing::AccountSet { registrar: self.registrar, currency, limit, warn };
        context.write_for_receipt(Command::AccountSet(set)).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SetBillingProfile {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let edit = |text: Option<String>| text.map(|text| Some(text).filter(|text| !text.is_empty()));
        let (vat_id, group) = (edit(self.vat_id), edit(self.group));
        let set = registrar::RegistrarSetBilling { handle: self.registrar, vat_id, group };
        context.write_for_receipt(Command::RegistrarSetBilling(set)).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for PostPayment {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let pay = payment_command(&context.view().await?, self)?;
        let written = context.write_for_receipt(Command::RecordPayment(pay.clone())).await;
        if written.as_ref().is_err_and(|error| error.reason == "exists") {
            ensure_same_payment(&context.view().await?, &pay)?;
        }
        written
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for CheckPayments {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<Option<String>>, ApiError> {
        let (max, by) = (CheckPayments::PAYMENTS_MAX, context.actor.clone());
        if self.payments.len() > max {
            return Err(ApiError::bad_request(
                "too_many_payments",
                format!("at most {max} payments at a time"),
            ));
        }
        scan(context.view().await?, move |view| {
            let refusal = |pay| match check_payment(view, &by, pay) {
                Err(error) if error.kind == ApiErrorKind::Internal => Err(error),
                checked => Ok(checked.err().map(|error| error.to_string())),
            };
            self.payments.into_iter().map(refusal).collect()
        })
        .await
    }
}

fn payment_command(view: &View, pay: PostPayment) -> Result<billing::RecordPayment, ApiError> {
    let money = parse_amount(&pay.amount)?;
    let reference = crate::payment_reference::resolve(view, money.currency, &pay.reference)?;
    Ok(billing::RecordPayment { registrar: pay.registrar, money, reference })
}

fn check_payment(view: &View, by: &Actor, pay: PostPayment) -> Result<(), ApiError> {
    let (pay, now) = (payment_command(view, pay)?, Timestamp(view.header().state_time));
    match apply::dry_run(view, by, &Command::RecordPayment(pay.clone()), now)?.0 {
        Outcome::Refused(Refusal::Exists { .. }) => ensure_same_payment(view, &pay),
        Outcome::Refused(refusal) => Err(refusal.into()),
        _ => Ok(()),
    }
}

/// Checks that the payment that has this reference is the same one. Callers take `exists` to mean that nothing is missing.
fn ensure_same_payment(view: &View, pay: &billing::RecordPayment) -> Result<(), ApiError> {
    let reference = pay.reference.trim();
    let Some(key) = view.get(&PAYMENT, &(pay.money.currency, reference.to_owned()))? else { return Ok(()) };
    let known = billing::load_entry(view, key)?.entry;
    if (known.registrar, known.money) == (registrar_id(view, &pay.registrar)?, pay.money) {
        return Ok(());
    }
    let (money, handle) = (known.money, registrar::handle_of(view, known.registrar)?);
    let reason =
        format!("{reference} is booked as {money} from {handle}; another payment needs another reference");
    Err(ApiError::bad_request("reference_taken", reason))
}

impl<B: Backend, C: NodeControl> Handle<B, C> for PostEntry {
    async fn handle(self, context: &Context<B, C>) -> Result<EntryPosted, ApiError> {
        let of = self.of.as_deref().map(parse_entry_key).transpose()?;
        let book = billing::ManualEntry {
            registrar: self.registrar,
            money: parse_amount(&self.amount)?,
            corrects: of,
        };
        let (svtrid, _, approval) =
            context.with_reason(&self.reason)?.write_or_wait(Command::ManualEntry(book)).await?;
        Ok(EntryPosted { svtrid: svtrid.to_string(), waits: approval })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for PostEntries {
    async fn handle(self, context: &Context<B, C>) -> Result<EntryPosted, ApiError> {
        let read = |entry: crate::wire::NewEntry| {
            let of = entry.of.as_deref().map(parse_entry_key).transpose()?;
            Ok::<_, ApiError>(billing::ManualEntry {
                registrar: entry.registrar,
                money: parse_amount(&entry.amount)?,
                corrects: of,
            })
        };
        let numbered =
            (1..).zip(self.entries).map(|(n, entry)| read(entry).map_err(|refusal| in_entry(n, refusal)));
        let entries: Vec<_> = numbered.collect::<Result<_, _>>()?;
        let context = context.with_reason(&self.reason)?;
        match context
            .write_or_wait(Command::ManualEntryBatch(billing::ManualEntryBatch { entries: entries.clone() }))
            .await
        {
            Ok((svtrid, _, approval)) => Ok(EntryPosted { svtrid: svtrid.to_string(), waits: approval }),
            Err(refusal) if refusal.kind == ApiErrorKind::Refused => {
                let by = context.actor.clone();
                scan(context.view().await?, move |view| {
                    Err(locate_refused_entry(view, &by, entries, refusal)?)
                })
                .await
            }
            Err(other) => Err(other),
        }
    }
}

fn in_entry(number: usize, error: ApiError) -> ApiError {
    ApiError { message: format!("entry {number}: {}", error.message), ..error }
}

/// Names the first entry that would be refused with the same words by itself, if there is one.
fn locate_refused_entry(
    view: &View,
    by: &Actor,
    entries: Vec<billing::ManualEntry>,
    error: ApiError,
) -> Result<ApiError, StorageError> {
    let now = Timestamp(view.header().state_time);
    for (number, book) in (1..=billing::MANUAL_ENTRIES_MAX).zip(entries) {
        if let (Outcome::Refused(refusal), _) = apply::dry_run(view, by, &Command::ManualEntry(book), now)?
            && refusal.to_string() == error.message
        {
            return Ok(in_entry(number, error));
        }
    }
    Ok(error)
}

fn parse_entry_key(text: &str) -> Result<EventKey, ApiError> {
    EventKey::parse(text)
        .ok_or_else(|| ApiError::bad_request("entry", format!("{text:?} is not a statement entry")))
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowStatement {
    async fn handle(self, context: &Context<B, C>) -> Result<StatementPage, ApiError> {
        scan(context.view().await?, move |view| {
            let (registrar, currency) =
                (registrar_id(view, &self.registrar)?, parse_currency(&self.currency)?);
            let from = self.from.as_deref().map(parse_entry_key).transpose()?;
            let mut page = StatementPage { entries: Vec::new(), next: None };
            let mut invoices = InvoiceFinder::default();
            for booked in entries(view, registrar, currency, from).take(PAGE) {
                let booked = booked?;
                if booked.entry.registrar != registrar || booked.entry.money.currency != currency {
                    return Err(ApiError::bad_request("entry", "the page begins in another account"));
                }
                page.next = booked.entry.previous.map(|key| key.to_string());
                page.entries.push(entry_view(view, &mut invoices, booked)?);
            }
            Ok(page)
        })
        .await
    }
}

fn entry_view(
    view: &View,
    invoices: &mut InvoiceFinder,
    booked: billing::PostedEntry,
) -> Result<EntryView, ApiError> {
    let (_, reason) = field_text::actor(view, &booked.row.by)?;
    let at = DateTime(booked.at());
    let invoice = invoices.find(view, &booked)?;
    let billing::PostedEntry { key, entry, row } = booked;
    let currency = entry.money.currency;
    Ok(EntryView {
        entry: key.to_string(),
        at,
        kind: entry.kind.as_str().into(),
        object: row.object.into(),
        years: entry.years,
        from: entry.period.map(|(from, _)| DateTime(from)),
        until: entry.period.map(|(_, until)| DateTime(until)),
        amount: currency.format_amount(entry.money.units),
        balance: currency.format_amount(entry.balance),
        list_price: currency.format_amount(entry.list_price),
        price_rule: entry.priced_by.to_string(),
        charge: entry.charge_at(key).map(|key| key.to_string()),
        reference: entry.reference.into(),
        invoice: invoice.map(|number| number.to_string()),
        reason,
        svtrid: row.svtrid.to_string(),
    })
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ReconcileMonth {
    async fn handle(self, context: &Context<B, C>) -> Result<MonthReconciled, ApiError> {
        let month = parse_month(&self.month)?;
        scan(context.view().await?, move |view| {
            let books = billing::month_report(view, month)?;
            let account = |account: billing::AccountMonth| AccountMonthView {
                name: account.name,
                opening: account.opening.to_string(),
                moved: account.moved.to_string(),
                closing: account.closing.to_string(),
            };
            let sale = |sale: billing::IntraEuSale| [sale.registrar, sale.vat_id, sale.net.to_string()];
            Ok(MonthReconciled {
                accounts: books.accounts.into_iter().map(account).collect(),
                union_sales: books.intra_eu_sales.into_iter().map(sale).collect(),
                wrong: books.mismatches,
                look: books.warnings,
            })
        })
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowSeller {
    async fn handle(self, context: &Context<B, C>) -> Result<Option<SetSeller>, ApiError> {
        let rate = |(from, rate): (_, u16)| (DateTime(from), format!("{}.{:02}", rate / 100, rate % 100));
        let alone = |(currency, units)| Money { units, currency }.to_string();
        Ok(context.view().await?.get(&SELLER, &0)?.map(|seller| SetSeller {
            name: seller.name,
            street: seller.address.street,
            postal_code: seller.address.postal_code,
            city: seller.address.city,
            country: seller.address.country,
            vat_id: seller.vat_id,
            company_id: seller.company_id,
            rates: seller.rates.into_iter().map(rate).collect(),
            alone: seller.approval_threshold.0.into_iter().map(alone).collect(),
            invoice_day: seller.invoice_day,
            vat_at_payment: seller.vat_at == VatAt::Payment,
            payment_days: seller.payment_days,
            currency: seller.currency.map(|currency| currency.to_string()),
        }))
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SetSeller {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let rate = |(from, percent): (DateTime, String)| {
            let hundredths = Decimal::parse(&percent).and_then(|n| n.units_of(Currency::parse("EUR")?));
            let rate = hundredths.and_then(|n| u16::try_from(n).ok());
            let form = || {
                ApiError::bad_request("rates", format!("{percent:?} is not a rate; write it as 21 or 8.1"))
            };
            Ok::<_, ApiError>((from.0, rate.ok_or_else(form)?))
        };
        let alone =
            self.alone.iter().map(|text| parse_amount(text).map(|money| (money.currency, money.units)));
        let seller = billing::Seller {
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
            approval_threshold: Amounts(alone.collect::<Result<_, _>>()?),
            invoice_day: self.invoice_day,
            vat_at: if self.vat_at_payment { VatAt::Payment } else { VatAt::Invoice },
            payment_days: self.payment_days,
            currency: self.currency.as_deref().map(parse_currency).transpose()?,
        };
        context.write_for_receipt(Command::SellerSet(Box::new(billing::SellerSet { seller }))).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ReconcileLedger {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<String>, ApiError> {
        scan(context.view().await?, |view| Ok(Reconciliation::default().advance(view)?)).await
    }
}
