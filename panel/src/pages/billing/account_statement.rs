//! A registrar's account statement: the balance, the sums of a month, and its ledger entries by day.

use super::{
    invoice, known_payment, payment_details,
    statement_entries::{self, EntrySubject},
    top_up,
};
use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, Form, Inline, Line, Page, Row, Severity, Stat, Tab, Table,
    },
    csv_export::{self, CsvRow},
    forms::{Amount, Checkbox, CurrencyCode, Date, Edited, Optional, OrShow, Reason, Text, form},
    i18n::{format_count, group_digits},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{self, domain::unicode},
    request_context::RequestContext,
    review::preview::{self, Dialog, with_reason},
};
use operations::billing::{BillingEffect, KnownPayment, PostPayment, SetAccount};
use registry::{
    DAY_MS, DomainName, RegistrarId, Timestamp, TldId,
    auth::Permission,
    billing::{
        self, Currency, InvoiceFinder, InvoiceNumber, LedgerAccount, LedgerEntry, LedgerEntryKind, Money,
        PostedEntry,
    },
    engine::event::EventKey,
    indexes::{self, MonthSums},
    registrar::{self, Registrar},
    tld,
    types::{idn, time::Month},
    view,
};
use std::collections::BTreeMap;

/// The most entries on one page.
const ENTRIES_MAX: usize = 5000;

form! {
    struct PaymentForm(ctx, code: &str) {
        amount: Amount => hint("amount-hint").required(),
        currency: Text => hidden(code),
        reference: Text => hint("reference-hint").required(),
        day: Optional<Date> = "payment-day" => hint("payment-day-hint"),
        reason: Reason => hint("reason-audit-hint"),
    }
}

form! {
    struct LimitForm(ctx, code: &str, has_alert: bool) {
        currency: CurrencyCode => initial(code).hint("currency-hint").required(),
        limit: Optional<Amount> = "credit-limit" => hint("amount-hint"),
        warn: Optional<Amount> = "warn-at" => hint("warned-at-hint"),
        warn_off: Checkbox = "warn-off" => only_if(has_alert),
        reason: Reason => hint("reason-audit-hint"),
    }
}

form! {
    /// Both forms go to one URL. This tells which one was sent, and for which account.
    struct SentForm {
        amount: Edited,
        currency: Edited,
    }
}

/// The owner of the account, and the path of the page.
struct AccountOwner {
    id: RegistrarId,
    registrar: Registrar,
    path: String,
}

fn own_account(ctx: &RequestContext) -> Result<AccountOwner, PageError> {
    let id = ctx.registrar().ok_or(PageError::Forbidden)?;
    let registrar = registrar::by_id(&ctx.view, id)?.ok_or(PageError::NotFound)?;
    Ok(AccountOwner { id, registrar, path: "/account".into() })
}

fn account_in_path(ctx: &RequestContext) -> Result<AccountOwner, PageError> {
    let found = registrar::by_handle(&ctx.view, ctx.path.get("handle"))?;
    let (id, registrar) = found.ok_or(PageError::NotFound)?;
    let path = format!("{}/account", pages::registrar::path(&registrar.handle));
    Ok(AccountOwner { id, registrar, path })
}

pub async fn show(mut ctx: RequestContext) -> PageResult {
    let owner = own_account(&ctx)?;
    let Some(session) = ctx.query.non_empty("checkout") else { return statement_page(&ctx, &owner) };
    let result = top_up::finish(&ctx, &owner.registrar.handle, &session).await?;
    ctx.view = ctx.latest_view().await;
    let PageResponse::Page(page) = statement_page(&ctx, &owner)? else { return Err(PageError::NotFound) };
    Ok(page.alert(result).into())
}

pub async fn start_top_up(ctx: RequestContext) -> PageResult {
    let owner = own_account(&ctx)?;
    let PageResponse::Page(page) = statement_page(&ctx, &owner)? else { return Err(PageError::NotFound) };
    top_up::start(&ctx, &owner.registrar.handle, *page).await
}

pub async fn show_for_registrar(ctx: RequestContext) -> PageResult {
    statement_page(&ctx, &account_in_path(&ctx)?)
}

/// The entries of one month, newest first, and where the earlier ones begin.
struct Statement {
    month: Month,
    entries: Vec<PostedEntry>,
    older: Option<EventKey>,
    /// Whether the oldest day has more entries, on the next page.
    is_day_cut: bool,
}

/// The newest entry that the link asks for. `None`: the newest of all.
fn start_cursor(ctx: &RequestContext) -> Result<Option<EventKey>, PageError> {
    ctx.query.non_empty("from").map(|text| parse_cursor(&text).ok_or(PageError::NotFound)).transpose()
}

fn load_statement(
    ctx: &RequestContext,
    id: RegistrarId,
    currency: Currency,
) -> Result<Option<Statement>, PageError> {
    let from = start_cursor(ctx)?;
    let mut entries: Vec<PostedEntry> = Vec::new();
    let mut month = None;
    for posted in billing::entries(&ctx.view, id, currency, from) {
        let posted = posted?;
        if posted.entry.registrar != id {
            return Err(PageError::NotFound);
        }
        let own = Month::of(posted.at());
        if *month.get_or_insert(own) != own || entries.len() == ENTRIES_MAX {
            let is_day_cut = entries.last().is_some_and(|last| is_same_day(last, &posted));
            return Ok(month.map(|month| Statement { month, entries, older: Some(posted.key), is_day_cut }));
        }
        entries.push(posted);
    }
    Ok(month.map(|month| Statement { month, entries, older: None, is_day_cut: false }))
}

fn is_same_day(one: &PostedEntry, other: &PostedEntry) -> bool {
    one.at().0.div_euclid(DAY_MS) == other.at().0.div_euclid(DAY_MS)
}

/// Parses the cursor in a link: `ROW-STEP-EVENT`.
fn parse_cursor(text: &str) -> Option<EventKey> {
    let mut parts = text.split('-');
    let key = EventKey {
        row: (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?),
        n: parts.next()?.parse().ok()?,
    };
    parts.next().is_none().then_some(key)
}

pub(super) fn cursor_url(path: &str, currency: Currency, key: EventKey) -> String {
    format!("{path}?in={currency}&from={}-{}-{}", key.row.0, key.row.1, key.n)
}

/// An amount in readable form: `−1,022.50`.
pub fn format_amount(currency: Currency, units: i64) -> String {
    group_digits(&currency.format_amount(units))
}

/// The same, with a plus sign for money that came in.
pub(crate) fn format_signed(currency: Currency, units: i64) -> String {
    let plus = if units > 0 { "+" } else { "" };
    format!("{plus}{}", format_amount(currency, units))
}

fn statement_page(ctx: &RequestContext, owner: &AccountOwner) -> PageResult {
    let accounts = billing::accounts(&ctx.view, owner.id)?;
    let all_invoices = match ctx.is_staff() {
        true => format!("/invoices?registrar={}", owner.registrar.handle),
        false => "/invoices".to_owned(),
    };
    let requested = SentForm::parse(ctx)?.currency.unwrap_or_else(|| ctx.query.get("in").into());
    let usual = accounts.iter().min_by_key(|(_, account)| account.is_closed);
    let chosen = accounts.iter().find(|(currency, _)| currency.as_str() == requested).or(usual);

    let mut page = Page::new(if ctx.is_staff() { "registrars" } else { "account" }, ctx.t("menu-account"));
    if ctx.is_staff() {
        page = page.breadcrumb("/registrars", ctx.t("menu-registrars")).breadcrumb(
            pages::registrar::path(&owner.registrar.handle),
            owner.registrar.profile.name.clone(),
        );
    }
    page = page.button(Button::new(all_invoices, ctx.t("menu-invoices")).icon("file"));

    let Some((currency, account)) = chosen else {
        page = page.block(Alert::new(Severity::Info, ctx.t("account-none")));
        return Ok(with_billing_forms(ctx, owner, None, page).into());
    };
    let currency = *currency;
    if ctx.query.get("as") == "csv" {
        return export(ctx, owner, currency);
    }

    let found = load_statement(ctx, owner.id, currency)?;
    if let Ok(count) = ctx.query.get("count").parse() {
        let page = page.breadcrumb(format!("{}?in={currency}", owner.path), ctx.t("menu-account"));
        let entries = found.map(|found| found.entries).unwrap_or_default();
        return Ok(group_page(ctx, page, currency, &entries, count)?.into());
    }

    let limit = ctx.t_args("account-limit", &[("amount", format_amount(currency, account.limit).into())]);
    page = page
        .subtitle(ctx.t_args("account-of", &[("name", owner.registrar.profile.name.as_str().into())]))
        .subtitle(limit);
    if accounts.len() > 1 {
        let tab = |(one, _): &(Currency, LedgerAccount)| Tab {
            href: format!("{}?in={one}", owner.path),
            text: one.to_string(),
            is_current: *one == currency,
        };
        page.tabs = (ctx.t("currency"), accounts.iter().map(tab).collect());
    }
    if account.is_closed {
        page = page.block(Alert::new(Severity::Info, ctx.t("account-closed")));
    } else if accounts.len() > 1 && crate::routes::can_open(ctx, "/registrars/{handle}/close-account") {
        let close = format!("{}?currency={currency}", super::close_account::path(&owner.registrar.handle));
        page = page.more(Button::new(close, ctx.t("account-close")).icon("alert"));
    }

    page = page.block(Block::Stats(balance_stats(ctx, currency, account)));
    let mut pay_in: Vec<Block> = Vec::new();
    if account.expects_payments() {
        let reference = billing::PaymentReference::Account(owner.id);
        pay_in.push(payment_details::card(ctx, reference, currency, None)?.into());
    }
    let Some(found) = found else {
        page = page.block(Alert::new(Severity::Info, ctx.t("entries-none")));
        page.blocks.extend(pay_in);
        return Ok(with_billing_forms(ctx, owner, chosen, page).into());
    };

    // A month has no sums only if the cursor is of the registrar's account in another currency.
    let months = indexes::month_sums(&ctx.view, owner.id, currency)?;
    let month = months.iter().find(|sums| sums.month == found.month).ok_or(PageError::NotFound)?;
    let to = format!("{}&as=csv", cursor_url(&owner.path, currency, month.total.last));
    page = page.button(Button::export(to)).button(Button::print(ctx.t("print")));

    let title = month_name(ctx, found.month);
    page.blocks.insert(0, letterhead(ctx, owner, currency, &title)?);
    let mut list = Card::new("entries", ctx.t_args("entries-of", &[("month", title.clone().into())]))
        .section(daily_table(ctx, &owner.path, currency, &found)?);
    if let Some(older) = found.older {
        let rest = if found.is_day_cut { "&day=rest" } else { "" };
        list = list.footer(Inline::link(cursor_url(&owner.path, currency, older) + rest, ctx.t("older")));
    }
    let sums = Card::new("sums", title.clone()).section(summary_table(ctx, currency, month, title));
    let mut aside: Vec<Block> = vec![sums.into()];
    aside.extend(pay_in);
    page = page.block(Block::Columns("aside", vec![list.into()], aside));
    Ok(with_billing_forms(ctx, owner, chosen, page).into())
}

/// The letterhead of the printed statement.
fn letterhead(
    ctx: &RequestContext,
    owner: &AccountOwner,
    currency: Currency,
    month: &str,
) -> Result<Block, PageError> {
    let seller = view::seller(&ctx.view)?;
    let from = seller.map(|seller| invoice::letterhead(ctx, &seller));
    let args = [("month", month.into()), ("currency", currency.to_string().into())];
    let Registrar { profile, handle, .. } = &owner.registrar;
    let about = vec![
        ctx.t("statement"),
        ctx.t_args("statement-of", &args),
        format!("{}, {} {handle}", profile.name, ctx.t("client-id")),
    ];
    Ok(Block::Letterhead(from.unwrap_or_else(|| vec![ctx.t("registry")]), about))
}

pub fn month_name(ctx: &RequestContext, month: Month) -> String {
    let text = ctx.texts.date(month.start());
    text.split_once(' ').map_or_else(|| month.to_string(), |(_, rest)| rest.to_owned())
}

fn balance_stats(ctx: &RequestContext, currency: Currency, account: &LedgerAccount) -> Vec<Stat> {
    let unit = currency.to_string();
    let stat = |term: &str, units: i64, text: &str| {
        let stat = Stat::new(ctx.t(term), format_amount(currency, units), ctx.t(text));
        Stat { unit: unit.clone(), ..stat }
    };
    let mut all = vec![
        stat("balance", account.balance, "balance-text"),
        stat("funds", account.available(), "funds-text"),
    ];
    if account.held != 0 {
        all.push(stat("set-aside", account.held, "set-aside-text"));
    }
    if let Some(warn) = account.warn {
        all.push(stat("warned-at", warn, "warned-at-text"));
    }
    all
}

pub fn kind_label(ctx: &RequestContext, kind: LedgerEntryKind) -> String {
    ctx.t(&format!("entry-{}", kind.as_str().replace('_', "-")))
}

pub(crate) fn entry_label(ctx: &RequestContext, entry: &LedgerEntry) -> String {
    group_label(ctx, entry.kind, entry.money.units > 0)
}

fn group_label(ctx: &RequestContext, kind: LedgerEntryKind, is_credit: bool) -> String {
    let is_refund = is_credit
        && !matches!(kind, LedgerEntryKind::Payment | LedgerEntryKind::Manual | LedgerEntryKind::Vat);
    if is_refund {
        return ctx.t("entry-refund");
    }
    kind_label(ctx, kind)
}

/// The entries of one kind on one day.
struct DayGroup {
    name: String,
    tld: TldId,
    newest: EventKey,
    number: u64,
    units: i64,
}

fn tld_names(ctx: &RequestContext) -> Result<BTreeMap<TldId, DomainName>, PageError> {
    Ok(tld::all(&ctx.view)?.into_iter().map(|(name, tld)| (tld.id, name)).collect())
}

/// The sums of each day, newest first.
fn daily_table(
    ctx: &RequestContext,
    path: &str,
    currency: Currency,
    found: &Statement,
) -> Result<Table, PageError> {
    let tlds = tld_names(ctx)?;
    let columns = vec![
        Column::key(ctx.t("entry")),
        Column::number(ctx.t("how-many")).secondary(),
        Column::number(ctx.t("amount")),
        Column::number(ctx.t("balance-after")),
    ];
    let mut table = Table::new(ctx.t("entries"), columns);

    // The entries of several groups interleave, so the ledger's own balances would not add up from row to row.
    let mut balance = found.entries.first().map_or(0, |newest| newest.entry.balance);
    let mut began_earlier = ctx.query.get("day") == "rest";
    let mut days = found.entries.chunk_by(is_same_day).peekable();
    while let Some(day) = days.next() {
        let mut groups: Vec<DayGroup> = Vec::new();
        for PostedEntry { key, entry, .. } in day {
            let name = entry_label(ctx, entry);
            let tld = statement_entries::tld_of(ctx, entry)?;
            let found = groups.iter_mut().find(|group| group.name == name && group.tld == tld);
            if let Some(group) = found {
                group.number += 1;
                group.units += entry.money.units;
            } else {
                groups.push(DayGroup { name, tld, newest: *key, number: 1, units: entry.money.units });
            }
        }

        // The sum of a part would pass for that of the day.
        let is_cut = std::mem::take(&mut began_earlier) || (found.is_day_cut && days.peek().is_none());
        let sum: i64 = groups.iter().map(|group| group.units).sum();
        let head = vec![
            Cell::from(day.first().map(|first| ctx.texts.date(first.at())).unwrap_or_default()),
            Cell::default(),
            Cell::from(if is_cut {
                Inline::Muted(ctx.t("entries-part-of-day"))
            } else {
                Inline::Strong(format_signed(currency, sum))
            }),
            Cell::default(),
        ];
        table.push(Row::from(head).class("day"));

        for group in groups {
            let tld = tlds.get(&group.tld).map(|name| Inline::Muted(format!(".{}", unicode(name))));
            let entries = format!("{}&count={}", cursor_url(path, currency, group.newest), group.number);
            table.push(vec![
                Cell::from(Line::from(Inline::link(entries, group.name)).and(tld)),
                format_count(group.number).into(),
                format_signed(currency, group.units).into(),
                format_amount(currency, balance).into(),
            ]);
            balance -= group.units;
        }
    }
    Ok(table)
}

/// One row of the statement: the first entry, and the next ones of its group.
fn group_page(
    ctx: &RequestContext,
    page: Page,
    currency: Currency,
    entries: &[PostedEntry],
    count: usize,
) -> Result<Page, PageError> {
    let first =
        entries.first().filter(|it| it.entry.money.currency == currency).ok_or(PageError::NotFound)?;
    let label = entry_label(ctx, &first.entry);
    let tld = statement_entries::tld_of(ctx, &first.entry)?;
    let mut group = Vec::new();
    for posted in entries.iter().take_while(|it| is_same_day(it, first)) {
        if entry_label(ctx, &posted.entry) == label && statement_entries::tld_of(ctx, &posted.entry)? == tld {
            group.push(posted);
        }
    }

    let title = format!("{label}, {}", ctx.texts.date(first.at()));
    let table = statement_entries::table(ctx, title.clone(), group.into_iter().take(count))?;
    Ok(Page { title, ..page }.block(Card::untitled().section(table)))
}

/// A summary of the month, from the opening to the closing balance.
fn summary_table(ctx: &RequestContext, currency: Currency, month: &MonthSums, caption: String) -> Table {
    let columns =
        vec![Column::key(ctx.t("entry")), Column::number(ctx.t("how-many")), Column::number(ctx.t("amount"))];
    let mut kinds: BTreeMap<String, (u64, i64)> = BTreeMap::new();
    for ((kind, is_credit), sum) in &month.by_kind {
        let known = kinds.entry(group_label(ctx, *kind, *is_credit)).or_default();
        known.0 += sum.entries;
        known.1 += sum.units;
    }
    let first = month.opening;
    let last = month.opening + month.total.units;
    let line = |name: String, number: String, units: String| {
        vec![Cell::from(name), Inline::Muted(number).into(), units.into()]
    };
    let mut table = Table::new(caption, columns).headless();
    table.push(line(ctx.t("balance-before"), String::new(), format_amount(currency, first)));
    for (name, (number, units)) in kinds {
        table.push(line(name, format_count(number), format_signed(currency, units)));
    }
    table.total(line(ctx.t("balance-after"), String::new(), format_amount(currency, last)))
}

/// All entries of the month as CSV, also those that don't fit on a page.
fn export(ctx: &RequestContext, owner: &AccountOwner, currency: Currency) -> PageResult {
    const HEAD: [&str; 20] = [
        "time",
        "entry",
        "object",
        "zone",
        "years",
        "from",
        "until",
        "amount",
        "balance",
        "currency",
        "reference",
        "svtrid",
        "number",
        "price rule",
        "list price",
        "charge",
        "invoice",
        "domain",
        "reason",
        "booked",
    ];

    let id = owner.id;
    let from = start_cursor(ctx)?;
    let tlds = tld_names(ctx)?;
    let newest = billing::entries(&ctx.view, id, currency, from).next().transpose()?;

    // The cursor comes from the request, so it could point at another registrar's entry.
    if newest.as_ref().is_some_and(|posted| posted.entry.registrar != id) {
        return Err(PageError::NotFound);
    }

    let month = Month::of(newest.map_or(ctx.state_time(), |posted| posted.at()));
    let name = format!("account-{}-{currency}-{month}", owner.registrar.handle);
    csv_export::stream_unaudited(ctx.clone(), &name, &HEAD, move |ctx, rows| {
        let mut invoices = InvoiceFinder::default();
        for posted in billing::entries(&ctx.view, id, currency, from) {
            let posted = posted?;
            let invoice = invoices.find(&ctx.view, &posted)?;
            if Month::of(posted.at()) != month || !rows.add(csv_row(ctx, &tlds, &posted, invoice)?) {
                break;
            }
        }
        Ok(())
    })
}

fn csv_row(
    ctx: &RequestContext,
    tlds: &BTreeMap<TldId, DomainName>,
    posted: &PostedEntry,
    invoice: Option<InvoiceNumber>,
) -> Result<CsvRow, PageError> {
    let entry = &posted.entry;
    let EntrySubject { domain, reason } = EntrySubject::of(ctx, posted)?;
    let currency = entry.money.currency;
    let (from, until) = entry.period.map(|(from, until)| (from.date(), until.date())).unwrap_or_default();

    let cells = [
        posted.at().to_string(),
        entry_label(ctx, entry),
        if domain.is_empty() { idn::unicode_name(&posted.row.object).into_owned() } else { domain.clone() },
        tlds.get(&statement_entries::tld_of(ctx, entry)?).map(unicode).unwrap_or_default(),
        entry.years.to_string(),
        from,
        until,
        currency.format_amount(entry.money.units),
        currency.format_amount(entry.balance),
        currency.to_string(),
        entry.reference.to_string(),
        posted.row.svtrid.to_string(),
        posted.key.to_string(),
        entry.priced_by.to_string(),
        currency.format_amount(entry.list_price),
        entry.charge_at(posted.key).map(|key| key.to_string()).unwrap_or_default(),
        invoice.map(|number| number.to_string()).unwrap_or_default(),
        domain,
        reason,
        if entry.kind == LedgerEntryKind::Payment { posted.booked().date() } else { String::new() },
    ];
    Ok(cells.map(Into::into).to_vec())
}

/// Adds the forms for payments and for the credit limit, for staff who may use them, or the registrar's top-up.
fn with_billing_forms(
    ctx: &RequestContext,
    owner: &AccountOwner,
    chosen: Option<&(Currency, LedgerAccount)>,
    page: Page,
) -> Page {
    let currency = chosen.map(|(currency, _)| *currency);
    if !ctx.is_staff() {
        if chosen.is_some_and(|(_, account)| !account.expects_payments()) {
            return page;
        }
        return top_up::with_form(ctx, page, currency);
    }
    if !ctx.has_permission(Permission::AccountCredit) {
        return page;
    }

    let code = currency.map(|currency| currency.to_string()).unwrap_or_default();
    let form = |fields| Form::review(ctx, &owner.path, fields);
    let mut object = ObjectPage::new(ctx, page, format!("{}?in={code}", owner.path));

    let has_alert = chosen.is_some_and(|(_, account)| account.warn.is_some());
    let allow = LimitForm::fields(ctx, &code, has_alert);
    if currency.is_none() {
        object.primary_form("limit", ctx.t("account-change"), ctx.t("account-change-hint"), form(allow));
        return object.finish();
    }

    let credit = format!("{}?currency={code}", super::credit::path(&owner.registrar.handle));
    object.page.more.push(Button::new(credit, ctx.t("credit-registrar")).icon("plus"));
    let charges = super::charges::path(&owner.registrar.handle, &code);
    object.page.more.push(Button::new(charges, ctx.t("refund-select")).icon("undo"));
    let pay = PaymentForm::fields(ctx, &code);
    object.primary_form("payment", ctx.t("payment-enter"), ctx.t("payment-hint"), form(pay));
    object.form("limit", ctx.t("account-change"), ctx.t("account-change-hint"), form(allow));
    object.finish()
}

pub async fn change(ctx: RequestContext) -> PageResult {
    let owner = account_in_path(&ctx)?;
    let PageResponse::Page(page) = statement_page(&ctx, &owner)? else { return Err(PageError::NotFound) };
    let registrar = owner.registrar.handle.clone();
    let name = owner.registrar.profile.name.as_str();
    let dialog = |title| Dialog::for_action(ctx.t_args(title, &[("name", name.into())]), &owner.path);

    if SentForm::parse(&ctx)?.amount.is_some() {
        let PaymentForm { amount, reference, day, .. } = PaymentForm::parse(&ctx).or_show(&page)?;
        if let Some(known) = KnownPayment::by_reference(&ctx.view, amount.currency, &reference)? {
            return Ok(PageResponse::InvalidForm(Box::new(page.alert(known_payment::error(&ctx, &known)))));
        }
        let day = day.map(Timestamp::date);
        // The review names a likely duplicate before the user confirms.
        let payment = PostPayment { registrar, amount: amount.to_string(), reference, day, force: true };
        return preview::propose(&ctx, with_reason(&ctx, payment), dialog("payment-title"), Some(*page))
            .await;
    }

    let LimitForm { currency, limit, warn, warn_off, .. } = LimitForm::parse(&ctx).or_show(&page)?;
    if warn_off && warn.is_some() {
        return Err(page.error_at("warn", ctx.t("warn-off-conflict")));
    }
    let [limit, warn] = [limit, warn].map(|money| Some(currency.format_amount(money?.units)));
    // An empty amount removes the alert.
    let warn = if warn_off { Some(String::new()) } else { warn };
    let limits = SetAccount { registrar, currency: currency.to_string(), limit, warn };
    preview::propose(&ctx, with_reason(&ctx, limits), dialog("account-title"), Some(*page)).await
}

/// The id of an effect's label, and its value.
pub fn effect_row(ctx: &RequestContext, effect: &BillingEffect) -> (&'static str, String) {
    let text = match effect.value.as_str() {
        "" => ctx.t("none"),
        value if effect.label == "booking day" => {
            Timestamp::parse(value).map_or_else(|| value.to_owned(), |day| ctx.texts.date(day))
        }
        value if Money::parse(value).is_some() => group_digits(value),
        value => value.to_owned(),
    };
    let id = match effect.label {
        "bank reference" => "billing-bank-reference",
        "amount" => "amount",
        "booking day" => "payment-day",
        "difference" => "billing-difference",
        "email" => "email",
        "invoice" => "billing-invoice",
        "month" => "billing-month",
        "domains requested" => "reports-requested",
        "domains exempted" => "reports-granted",
        "registrar" => "registrar",
        "winner" => "auction-winner",
        _ => "reports-report",
    };
    (id, text)
}
