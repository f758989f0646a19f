//! A registrar's account: the balance, and every entry of a month. All figures on the page add up.

use super::{domains::unicode, invoices, registrars};
use crate::{
    ask::Ask,
    export::{self, Cells},
    part::{Act, Bit, Block, Cell, Column, Field, Figure, Form, Line, Note, Page, Part, Row, Sheet},
    part::{Tab, Table, Tone},
    plan::{self, Proposal},
    problem::Problem,
    reply::{Answer, Reply},
    text::{count, grouped},
};
use registry::{
    DomainName, Verb,
    event::EventKey,
    money::{self, Account, AccountSet, Booked, Currency, Entry, InvoiceFinder, Kind, Money, Number, Pay},
    person::Permission,
    registrar::{self, Registrar},
    tables::SELLER,
    time::Month,
    tld,
    view::objects,
};
use std::collections::BTreeMap;
use storage::Read;

/// The most entries on one page.
const ENTRIES_MAX: usize = 20_000;

/// The owner of the account, and the path of the page.
struct Owner {
    id: u64,
    registrar: Registrar,
    path: String,
}

fn own(ask: &Ask) -> Result<Owner, Problem> {
    let id = ask.registrar().ok_or(Problem::Forbidden)?;
    let registrar = registrar::by_id(&ask.view, id)?.ok_or(Problem::Missing)?;
    Ok(Owner { id, registrar, path: "/account".into() })
}

fn named(ask: &Ask) -> Result<Owner, Problem> {
    let found = registrar::by_handle(&ask.view, ask.path.get("handle"))?;
    let (id, registrar) = found.ok_or(Problem::Missing)?;
    let path = format!("{}/account", registrars::path(&registrar.handle));
    Ok(Owner { id, registrar, path })
}

pub async fn show(ask: Ask) -> Answer {
    statement(&ask, &own(&ask)?)
}

pub async fn of_registrar(ask: Ask) -> Answer {
    statement(&ask, &named(&ask)?)
}

/// The entries of one month, newest first, and where the earlier ones begin.
struct Statement {
    month: Month,
    entries: Vec<Booked>,
    older: Option<EventKey>,
    is_whole: bool,
}

/// The newest entry that the link asks for. `None`: the newest of all.
fn start(ask: &Ask) -> Result<Option<EventKey>, Problem> {
    ask.query.filled("from").map(|text| place(&text).ok_or(Problem::Missing)).transpose()
}

fn read(ask: &Ask, id: u64, currency: Currency) -> Result<Option<Statement>, Problem> {
    let from = start(ask)?;
    let mut entries = Vec::new();
    let mut month = None;
    for booked in money::entries(&ask.view, id, currency, from) {
        let booked = booked?;
        if booked.entry.registrar != id {
            return Err(Problem::Missing);
        }
        let own = Month::of(booked.at());
        if *month.get_or_insert(own) != own || entries.len() == ENTRIES_MAX {
            let is_whole = entries.len() < ENTRIES_MAX;
            return Ok(month.map(|month| Statement { month, entries, older: Some(booked.key), is_whole }));
        }
        entries.push(booked);
    }
    Ok(month.map(|month| Statement { month, entries, older: None, is_whole: true }))
}

/// Reads the place of an entry in a link: `ROW-STEP-EVENT`.
fn place(text: &str) -> Option<EventKey> {
    let mut parts = text.split('-');
    let key = EventKey {
        row: (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?),
        n: parts.next()?.parse().ok()?,
    };
    parts.next().is_none().then_some(key)
}

fn link(path: &str, currency: Currency, key: EventKey) -> String {
    format!("{path}?in={currency}&from={}-{}-{}", key.row.0, key.row.1, key.n)
}

/// An amount in readable form: `−1,022.50`.
pub(super) fn amount(currency: Currency, units: i64) -> String {
    grouped(&currency.show(units))
}

/// The same, with a plus sign for money that came in.
pub(super) fn signed(currency: Currency, units: i64) -> String {
    let plus = if units > 0 { "+" } else { "" };
    format!("{plus}{}", amount(currency, units))
}

fn statement(ask: &Ask, owner: &Owner) -> Answer {
    let accounts = objects::accounts(&ask.view, owner.id)?;
    let all_invoices = match ask.is_staff() {
        true => format!("/invoices?registrar={}", owner.registrar.handle),
        false => "/invoices".to_owned(),
    };
    let wanted = ask.query.get("in");
    let chosen = accounts.iter().find(|(currency, _)| currency.as_str() == wanted).or(accounts.first());
    let mut page = Page::new(if ask.is_staff() { "registrars" } else { "account" }, ask.say("menu-account"));
    if ask.is_staff() {
        page = page
            .below("/registrars", ask.say("menu-registrars"))
            .below(registrars::path(&owner.registrar.handle), owner.registrar.profile.name.clone());
    }
    page = page.act(Act::new(all_invoices, ask.say("menu-invoices")).icon("file"));
    let Some((currency, account)) = chosen else {
        page = page.block(Note::new(Tone::Info, ask.say("account-none")));
        return Ok(by_hand(ask, owner, None, page).into());
    };
    let currency = *currency;
    if ask.query.get("as") == "csv" {
        return export(ask, owner, currency);
    }
    let found = read(ask, owner.id, currency)?;
    let limit = ask.tell("account-limit", &[("amount", amount(currency, account.limit).into())]);
    page = page
        .lede(ask.tell("account-of", &[("name", owner.registrar.profile.name.as_str().into())]))
        .lede(limit);
    if accounts.len() > 1 {
        let tab = |(one, _): &(Currency, Account)| Tab {
            href: format!("{}?in={one}", owner.path),
            text: one.to_string(),
            is_here: *one == currency,
        };
        page.tabs = (ask.say("currency"), accounts.iter().map(tab).collect());
    }
    page = page.block(Block::Figures(figures(ask, currency, account)));
    let Some(found) = found else {
        page = page.block(Note::new(Tone::Info, ask.say("entries-none")));
        return Ok(by_hand(ask, owner, Some(currency), page).into());
    };
    if let Some(first) = found.entries.first() {
        let to = format!("{}&as=csv", link(&owner.path, currency, first.key));
        page = page.act(Act::new(to, ask.say("export")).icon("down")).act(Act::print(ask.say("print")));
    }
    let title = month_name(ask, found.month);
    page.blocks.insert(0, letterhead(ask, owner, currency, &title)?);
    let mut list = Sheet::new("entries", ask.tell("entries-of", &[("month", title.clone().into())]))
        .part(days(ask, currency, &found.entries)?);
    if let Some(older) = found.older {
        list = list.foot(Bit::link(link(&owner.path, currency, older), ask.say("older")));
    }
    let sums = Sheet::new("sums", title.clone()).part(sums(ask, currency, &found, title));
    page = page.block(Block::Columns("aside", vec![list.into()], vec![sums.into()]));
    Ok(by_hand(ask, owner, Some(currency), page).into())
}

/// The letterhead of the printed statement.
fn letterhead(ask: &Ask, owner: &Owner, currency: Currency, month: &str) -> Result<Block, Problem> {
    let seller = ask.view.get(&SELLER, &0)?;
    let from = seller.map(|seller| invoices::letterhead(ask, &seller));
    let args = [("month", month.into()), ("currency", currency.to_string().into())];
    let Registrar { profile, handle, .. } = &owner.registrar;
    let about = vec![
        ask.say("statement"),
        ask.tell("statement-of", &args),
        format!("{}, {} {handle}", profile.name, ask.say("client-id")),
    ];
    Ok(Block::Paper(from.unwrap_or_else(|| vec![ask.say("registry")]), about))
}

pub(super) fn month_name(ask: &Ask, month: Month) -> String {
    let text = ask.texts.day(month.begins());
    text.split_once(' ').map_or_else(|| month.to_string(), |(_, rest)| rest.to_owned())
}

fn figures(ask: &Ask, currency: Currency, account: &Account) -> Vec<Figure> {
    let unit = currency.to_string();
    let figure = |term: &str, units: i64, text: &str| {
        let figure = Figure::new(ask.say(term), amount(currency, units), ask.say(text));
        Figure { unit: unit.clone(), ..figure }
    };
    let mut all = vec![
        figure("balance", account.balance, "balance-text"),
        figure("funds", account.available(), "funds-text"),
    ];
    if account.held != 0 {
        all.push(figure("set-aside", account.held, "set-aside-text"));
    }
    if let Some(warn) = account.warn {
        all.push(figure("warned-at", warn, "warned-at-text"));
    }
    all
}

pub(super) fn kind_word(ask: &Ask, kind: Kind) -> String {
    ask.say(&format!("entry-{}", kind.word().replace('_', "-")))
}

pub(super) fn kind(ask: &Ask, entry: &Entry) -> String {
    let is_back = entry.money.units > 0 && !matches!(entry.kind, Kind::Payment | Kind::Manual | Kind::Vat);
    if is_back {
        return ask.say("entry-refund");
    }
    kind_word(ask, entry.kind)
}

/// The entries of one kind on one day.
struct Group {
    name: String,
    zone: u64,
    number: u64,
    units: i64,
    balance: i64,
}

fn zones(ask: &Ask) -> Result<BTreeMap<u64, DomainName>, Problem> {
    Ok(tld::all(&ask.view)?.into_iter().map(|(name, tld)| (tld.id, name)).collect())
}

/// The sums of each day, newest first.
fn days(ask: &Ask, currency: Currency, entries: &[Booked]) -> Result<Table, Problem> {
    let zones = zones(ask)?;
    let columns = vec![
        Column::key(ask.say("entry")),
        Column::number(ask.say("how-many")).second(),
        Column::number(ask.say("amount")),
        Column::number(ask.say("balance-after")),
    ];
    let mut table = Table::new(ask.say("entries"), columns);
    for day in entries.chunk_by(|a, b| a.at().0.div_euclid(86_400_000) == b.at().0.div_euclid(86_400_000)) {
        let mut groups: Vec<Group> = Vec::new();
        for Booked { entry, .. } in day {
            let name = kind(ask, entry);
            let found = groups.iter_mut().find(|group| group.name == name && group.zone == entry.zone);
            if let Some(group) = found {
                group.number += 1;
                group.units += entry.money.units;
            } else {
                let (zone, units, balance) = (entry.zone, entry.money.units, entry.balance);
                groups.push(Group { name, zone, number: 1, units, balance });
            }
        }
        let sum: i64 = groups.iter().map(|group| group.units).sum();
        let head = vec![
            Cell::from(day.first().map(|first| ask.texts.day(first.at())).unwrap_or_default()),
            Cell::default(),
            Bit::Strong(signed(currency, sum)).into(),
            Cell::default(),
        ];
        table.push(Row::from(head).class("day"));
        for group in groups {
            let zone = zones.get(&group.zone).map(|name| Bit::Mute(format!(".{}", unicode(name))));
            table.push(vec![
                Cell::from(Line::from(group.name).and(zone)),
                count(group.number).into(),
                signed(currency, group.units).into(),
                amount(currency, group.balance).into(),
            ]);
        }
    }
    Ok(table)
}

/// A summary of the month, from the opening to the closing balance.
fn sums(ask: &Ask, currency: Currency, found: &Statement, caption: String) -> Table {
    let columns = ["entry", "how-many", "amount"].map(|id| ask.say(id));
    let [entry, number, sum] = columns;
    let columns = vec![Column::key(entry), Column::number(number), Column::number(sum)];
    let mut kinds: BTreeMap<String, (u64, i64)> = BTreeMap::new();
    for Booked { entry, .. } in &found.entries {
        let known = kinds.entry(kind(ask, entry)).or_default();
        known.0 += 1;
        known.1 += entry.money.units;
    }
    let first = found.entries.last().map_or(0, |booked| booked.entry.balance - booked.entry.money.units);
    let last = found.entries.first().map_or(0, |booked| booked.entry.balance);
    let line = |name: String, number: String, units: String| {
        vec![Cell::from(name), Bit::Mute(number).into(), units.into()]
    };
    let before = if found.is_whole { "balance-before" } else { "balance-earlier" };
    let mut table = Table::new(caption, columns).headless();
    table.push(line(ask.say(before), String::new(), amount(currency, first)));
    for (name, (number, units)) in kinds {
        table.push(line(name, count(number), signed(currency, units)));
    }
    table.total(line(ask.say("balance-after"), String::new(), amount(currency, last)))
}

/// All entries of the month as CSV, also those that don't fit on a page.
fn export(ask: &Ask, owner: &Owner, currency: Currency) -> Answer {
    const HEAD: [&str; 17] = [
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
    ];
    let (id, from, zones) = (owner.id, start(ask)?, zones(ask)?);
    let newest = money::entries(&ask.view, id, currency, from).next().transpose()?;
    if newest.as_ref().is_some_and(|booked| booked.entry.registrar != id) {
        return Err(Problem::Missing);
    }
    let month = Month::of(newest.map_or(ask.at(), |booked| booked.at()));
    let name = format!("account-{}-{currency}-{month}", owner.registrar.handle);
    export::unrecorded(ask.clone(), &name, &HEAD, move |ask, rows| {
        let mut invoices = InvoiceFinder::default();
        for booked in money::entries(&ask.view, id, currency, from) {
            let booked = booked?;
            let invoice = invoices.find(&ask.view, &booked)?;
            if Month::of(booked.at()) != month || !rows.add(cells(ask, &zones, &booked, invoice)) {
                break;
            }
        }
        Ok(())
    })
}

fn cells(ask: &Ask, zones: &BTreeMap<u64, DomainName>, booked: &Booked, invoice: Option<Number>) -> Cells {
    let entry = &booked.entry;
    let currency = entry.money.currency;
    let (from, until) = entry.period.map(|(from, until)| (from.date(), until.date())).unwrap_or_default();
    let cells = [
        booked.at().to_string(),
        kind(ask, entry),
        booked.row.object.to_string(),
        zones.get(&entry.zone).map(ToString::to_string).unwrap_or_default(),
        entry.years.to_string(),
        from,
        until,
        currency.show(entry.money.units),
        currency.show(entry.balance),
        currency.to_string(),
        entry.reference.to_string(),
        booked.row.svtrid.to_string(),
        booked.key.to_string(),
        entry.by.to_string(),
        currency.show(entry.list),
        entry.charge_at(booked.key).map(|key| key.to_string()).unwrap_or_default(),
        invoice.map(|number| number.to_string()).unwrap_or_default(),
    ];
    cells.map(Into::into).to_vec()
}

/// Forms for payments and for the credit limit, for people who may enter money.
fn by_hand(ask: &Ask, owner: &Owner, currency: Option<Currency>, page: Page) -> Page {
    if !ask.is_staff() || !ask.may(Permission::AccountCredit) {
        return page;
    }
    let code = currency.map(|currency| currency.to_string()).unwrap_or_default();
    let typed = |name: &'static str, id: &str, usual: &str| {
        let value = if ask.form.has(name) { ask.form.get(name) } else { usual };
        Field::new(name, ask.say(id), value)
    };
    let form = |fields, hint: &str| {
        Part::Form(Form {
            action: owner.path.clone(),
            fields,
            button: ask.say("see-the-plan"),
            hint: ask.say(hint),
            ..Form::default()
        })
    };
    let allow = vec![
        typed("currency", "currency", &code).hint(ask.say("currency-hint")).required(),
        typed("limit", "credit-limit", "").hint(ask.say("amount-hint")),
        typed("warn", "warn-at", "").hint(ask.say("warned-at-hint")),
        Field::new("reason", ask.say("reason"), ask.form.get("reason")).required(),
    ];
    let allow = Sheet::new("allow", ask.say("account-change")).part(form(allow, "account-change-hint"));
    let Some(_) = currency else { return page.block(allow) };
    let pay = vec![
        typed("amount", "amount", "").hint(ask.say("amount-hint")).required(),
        Field::hidden("currency", code),
        typed("reference", "reference", "").hint(ask.say("reference-hint")).required(),
        Field::new("reason", ask.say("reason"), ask.form.get("reason")).within("pay").required(),
    ];
    let pay = Sheet::new("pay", ask.say("payment-enter")).part(form(pay, "payment-hint"));
    page.block(Block::Columns("even", vec![pay.into()], vec![allow.into()]))
}

/// The command that the form asks for. `None`: an amount or the currency is not readable.
fn asked(ask: &Ask, handle: &str) -> Option<(Verb, &'static str)> {
    let currency = Currency::parse(&ask.form.get("currency").to_uppercase())?;
    let read = |name: &str| ask.form.amount(name, currency);
    let registrar = handle.to_owned();
    if ask.form.has("amount") {
        let money = Money { units: read("amount")?, currency };
        return Some((
            Verb::Pay(Pay { registrar, money, reference: ask.form.get("reference").into() }),
            "payment",
        ));
    }
    let optional = |name: &str| if ask.form.get(name).is_empty() { Some(None) } else { read(name).map(Some) };
    let set =
        AccountSet { registrar, currency, limit: optional("limit")?, warn: optional("warn")?.map(Some) };
    Some((Verb::AccountSet(set), "account"))
}

pub async fn change(ask: Ask) -> Answer {
    let owner = named(&ask)?;
    let Reply::Page(mut page) = statement(&ask, &owner)? else { return Err(Problem::Missing) };
    let Some((mut verb, word)) = asked(&ask, &owner.registrar.handle) else {
        return Ok(Reply::mistake(*page, ask.say("amount-unreadable")));
    };
    if let Verb::Pay(pay) = &mut verb {
        pay.reference = admin::reference::for_booking(&ask.view, pay.money.currency, &pay.reference)?;
    }
    let name = owner.registrar.profile.name.as_str();
    let proposal = Proposal {
        verb,
        reason: ask.form.get("reason").into(),
        title: ask.tell(&format!("{word}-title"), &[("name", name.into())]),
        button: ask.say("save"),
        stops: false,
        back: owner.path.clone(),
        done: owner.path.clone(),
    };
    plan::or_form(&ask, proposal, |refusal| {
        page.blocks.insert(0, plan::refused(&ask, refusal).into());
        *page
    })
    .await
}
