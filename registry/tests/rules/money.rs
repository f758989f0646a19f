//! Plays the stories about money in `tests/scenarios/money` through the rules. Entries and messages are always compared,
//! even if a step doesn't list them. After every step, the books are recalculated from the journal.

use crate::{
    kit::*,
    people::{add, grant, request},
    story::{self, Step, sorted},
    written,
};
use registry::{
    Actor, DomainName, Outcome, Refusal, Reply, Staff, Stop, Timestamp, Verb,
    approval::newest,
    domain::{
        self, DomainCreate, DomainDelete, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate, Part,
        RestoreOp, TransferOp, TransferStatus, check::availability_with,
    },
    event::{Event, EventKey},
    journal::JournalKey,
    money::{
        AccountSet, Bill, Book, Books, Currency, Decimal, Discount, Entry, Invoice, Kind, Money, Offer, Pay,
        Rates, Seller, SellerSet, Terms, TokenCreate, TokenHash, TokenTerms, VatAt, account,
        ask::{Ask, Asker, Command, NamePrices, ask},
        blocked_invoices, closings, invoice,
    },
    news::News,
    person::Role,
    registrar::{BillingSet, PostalAddress, RegistrarUpdate},
    tables::JOURNAL,
    time::Month,
    tld::{self, Amounts, MarkKind, MarkName, NameClass, Policy, TldCreate},
    view::Kept,
};
use std::panic::{AssertUnwindSafe, catch_unwind};
use storage::{Read, verify_digest};
use toml::{Table, Value};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/scenarios/money/scenarios.toml");
const REGISTRARS: [&str; 3] = ["alpha", "beta", "gamma"];

fn actor(by: &str) -> Actor {
    match REGISTRARS.iter().position(|handle| *handle == by) {
        Some(n) => Actor::Registrar(3 + n as u64),
        None => operator(),
    }
}

fn handle(registrar: u64) -> &'static str {
    REGISTRARS[registrar as usize - 3]
}

/// A policy from the keys of a file. Instants may be offsets from the start.
pub fn policy(keys: &Table, start: Timestamp) -> Policy {
    let usual = Policy { authinfo_days: 0, ..Policy::default() };
    let offset = |text: &str| text.starts_with('+').then(|| story::after(start, text));
    written::policy(usual, keys, &offset)
}

fn money(text: &str) -> Money {
    Money::parse(text).unwrap_or_else(|| panic!("{text} is no amount"))
}

struct Play<'s> {
    kit: Kit,
    id: &'s str,
    zone: String,
    start: Timestamp,
    unseen: JournalKey,
    books: Books,
    /// The price row that a step adds.
    row: Option<Value>,
}

fn name(text: &str) -> DomainName {
    DomainName::parse(text).unwrap()
}

/// The profile with the story's changes. Prices and promotions are added to those of the profile.
fn keys(story: &Value, profiles: &Value) -> Table {
    let mut keys = profiles[story["profile"].as_str().unwrap()].as_table().unwrap().clone();
    for (key, value) in story.get("with").and_then(Value::as_table).into_iter().flatten() {
        match (keys.get_mut(key).and_then(Value::as_array_mut), value.as_array()) {
            (Some(rows), Some(more)) if key == "price" || key == "promotion" => rows.extend(more.clone()),
            _ => drop(keys.insert(key.clone(), value.clone())),
        }
    }
    keys
}

fn texts(table: &Table, key: &str) -> Vec<String> {
    let list = table.get(key).and_then(Value::as_array);
    list.into_iter().flatten().map(|item| item.as_str().unwrap().to_owned()).collect()
}

impl Play<'_> {
    fn operate(&self, verb: Verb) {
        self.kit.done(&operator(), verb);
    }

    fn prepare(&self, story: &Value, mut keys: Table) {
        let lists = ["premium", "reserved"].map(|list| keys.remove(list));
        for (group, members) in story.get("groups").and_then(Value::as_table).into_iter().flatten() {
            for member in members.as_array().unwrap() {
                let handle = member.as_str().unwrap().into();
                let group = Some(Some(group.clone()));
                self.operate(Verb::BillingSet(BillingSet { handle, group, vat_id: None }));
            }
        }
        let policy = policy(&keys, self.start);
        let currency = policy.currencies[0];
        let (tld, roid_suffix) = (self.zone.clone(), "ZONE".into());
        self.operate(create_tld(TldCreate { name: tld.clone(), roid_suffix, policy }));
        for (label, word) in lists.iter().flatten().flat_map(|list| list.as_table().unwrap()) {
            let kind = match word.as_str().unwrap() {
                "operator" => MarkKind::Reserved,
                "blocked" => MarkKind::Blocked,
                "token" => MarkKind::Token,
                class => {
                    self.class(label, class);
                    continue;
                }
            };
            let (label, note) = (label.clone(), String::new());
            self.operate(Verb::MarkName(MarkName { tld: tld.clone(), label, kind, note }));
        }
        self.accounts(story, currency);
        self.operate(Verb::SellerSet(Box::new(SellerSet { seller: seller() })));
        for who in ["anna", "ben"] {
            self.operate(add(who, Role::Finance));
        }
        for handle in REGISTRARS {
            let buyer = story.get("buyers").and_then(|buyers| buyers.get(handle));
            let country = buyer.and_then(|buyer| buyer["country"].as_str()).unwrap_or("NL");
            let address = Some(Some(PostalAddress { country: country.into(), ..seller().address }));
            let handle = handle.to_owned();
            self.operate(update_registrar(RegistrarUpdate {
                handle: handle.clone(),
                address,
                ..Default::default()
            }));
            if buyer.is_some_and(|buyer| buyer.get("vat_id").is_some()) {
                let vat_id = Some(Some(format!("{country}123456789")));
                self.operate(Verb::BillingSet(BillingSet { handle, vat_id, group: None }));
            }
        }
        for token in story.get("tokens").and_then(Value::as_array).into_iter().flatten() {
            self.token(token.as_table().unwrap());
        }
    }

    fn class(&self, label: &str, class: &str) {
        let class = Some(class.to_owned());
        self.operate(Verb::NameClass(NameClass { tld: self.zone.clone(), label: label.into(), class }));
    }

    fn accounts(&self, story: &Value, first: Currency) {
        let accounts = story.get("accounts").and_then(Value::as_array).cloned().unwrap_or_default();
        for handle in REGISTRARS {
            let own: Vec<_> =
                accounts.iter().filter(|account| account["of"].as_str() == Some(handle)).collect();
            if own.is_empty() {
                self.open(handle, first, "0", None, Money { units: 100_000, currency: first });
            }
            for account in own {
                let text = |key: &str| account.get(key).and_then(Value::as_str);
                let Some(currency) = text("currency").and_then(Currency::parse) else { continue };
                let units = currency.read(text("balance").unwrap()).unwrap();
                let money = Money { units, currency };
                self.open(handle, currency, text("limit").unwrap_or("0"), text("warn"), money);
            }
        }
    }

    fn open(&self, handle: &str, currency: Currency, limit: &str, warn: Option<&str>, money: Money) {
        let registrar = handle.to_owned();
        let units = |text: &str| Decimal::parse(text).and_then(|number| number.units_of(currency)).unwrap();
        let (limit, warn) = (Some(units(limit)), Some(warn.map(units)));
        self.operate(Verb::AccountSet(AccountSet { registrar: registrar.clone(), currency, limit, warn }));
        if money.units != 0 {
            self.operate(Verb::Pay(Pay {
                registrar,
                money,
                reference: format!("begin {handle} {currency}"),
            }));
        }
    }

    fn token(&self, token: &Table) {
        let number = |key: &str| token.get(key).and_then(Value::as_integer);
        let price = token.get("price").and_then(Value::as_table).map(|prices| {
            let units = |(code, text): (&String, &Value)| {
                let currency = Currency::parse(code).unwrap();
                (currency, currency.read(text.as_str().unwrap()).unwrap())
            };
            Discount::Price(prices.iter().map(units).collect())
        });
        let percent = number("percent").map(|percent| Discount::Percent(percent.try_into().unwrap()));
        let terms = TokenTerms {
            labels: texts(token, "labels"),
            discount: price.or(percent),
            ..TokenTerms::default()
        };
        self.operate(Verb::TokenCreate(Box::new(TokenCreate {
            hash: TokenHash::of(token["code"].as_str().unwrap()),
            zone: self.zone.clone(),
            terms,
            registrars: texts(token, "registrars"),
            uses: number("uses").unwrap_or(1).try_into().unwrap(),
        })));
    }

    fn step(&mut self, step: &Step) {
        let place = format!("{}: {step}", self.id);
        self.kit.set(step.at);
        let tick = |kit: &Kit| while kit.tick(500).1 {};
        if step.is("down") {
            self.kit.beat();
        } else {
            tick(&self.kit);
        }
        let mut bill = None;
        match step.text("do") {
            Some("check") => self.check(step, &place),
            Some("invoice") => self.invoice(step, &place),
            Some(_) => {
                let (code, found) = self.carry_out(step);
                assert_eq!(Some(code), step.number("code"), "code, {place}");
                bill = found;
            }
            None => {}
        }
        if step.is("down") {
            tick(&self.kit);
        }
        if let Some(expected) = step.list("answer") {
            assert_eq!(bill.map(|bill| told(&bill)), Some(expected), "answer, {place}");
        }
        self.compare(step, &place);
    }

    /// Closes a month like the operator does.
    fn invoice(&self, step: &Step, place: &str) {
        let month = Month::parse(step.text("month").unwrap()).unwrap();
        let all = match closings(&self.kit.view(), month, &Rates::new()) {
            Ok(all) => all,
            Err(Stop::Refused(no)) => {
                return assert_eq!(Some(no.code()), step.number("code"), "code, {place}");
            }
            Err(stop) => panic!("{stop:?}"),
        };
        assert_eq!(step.number("code"), Some(1000), "code, {place}");
        let mut issued = Vec::new();
        for closing in all {
            match self.kit.done(&operator(), Verb::MonthClose(Box::new(closing))) {
                Reply::Invoiced { numbers } => issued.extend(numbers),
                other => panic!("{other:?}"),
            }
        }
        let view = self.kit.view();
        let shown = issued.into_iter().map(|number| issued_as(&invoice(&view, number).unwrap().unwrap()));
        let waits = blocked_invoices(&view, month, &Rates::new()).unwrap();
        let waits = waits.into_iter().map(|held| format!("{} held", handle(held.registrar)));
        assert_eq!(
            sorted(shown.chain(waits).collect()),
            step.sorted("invoices").unwrap(),
            "invoices, {place}"
        );
    }

    fn carry_out(&self, step: &Step) -> (u16, Option<Bill>) {
        let by = match step.text("who") {
            Some(who) => {
                let reason = step.text("reason").unwrap_or_default().into();
                Actor::Operator { who: Staff::Person(who.into()), reason }
            }
            None => actor(step.text("by").unwrap()),
        };
        match self.kit.run(&by, self.verb(step).with_terms(terms(step))) {
            Outcome::Done(reply) => {
                let (reply, bill) = reply.apart();
                let is_pending = match reply {
                    Reply::DomainDeleted { pending } => pending,
                    Reply::DomainTransferred(info) => info.status == TransferStatus::Pending,
                    _ => false,
                };
                (if is_pending { 1001 } else { 1000 }, bill)
            }
            Outcome::Refused(Refusal::SecondPersonNeeded) if step.text("do") == Some("book") => {
                self.kit.done(&by, request(self.verb(step)));
                (1001, None)
            }
            Outcome::Refused(no) => (no.code(), None),
            other => panic!("{other:?}"),
        }
    }

    fn verb(&self, step: &Step) -> Verb {
        let text = |key: &str| step.text(key).unwrap_or_default().to_owned();
        let (name, period) = (text("name"), years(step.number("years").unwrap_or(1)));
        let found = || domain::settled(&self.kit.view(), &DomainName::parse(&text("name")).unwrap()).unwrap();
        match step.text("do").unwrap() {
            "create" => create(DomainCreate { period, authinfo: strong(), ..crate::kit::domain(&name) }),
            "renew" => Verb::DomainRenew(DomainRenew { name, from: found().unwrap().expiry.date(), period }),
            "delete" => Verb::DomainDelete(DomainDelete { name, cltrid: None }),
            "restore" => {
                let is_report = step.is("report");
                let op = if is_report { RestoreOp::Report } else { RestoreOp::Request };
                Verb::DomainRestore(DomainRestore { name, op, report: is_report.then(report), change: None })
            }
            "transfer" => Verb::DomainTransfer(DomainTransfer {
                name,
                op: match step.text("op").unwrap() {
                    "request" => TransferOp::Request,
                    "approve" => TransferOp::Approve,
                    "reject" => TransferOp::Reject,
                    _ => TransferOp::Cancel,
                },
                period: period.filter(|_| step.number("years").is_some()),
                proof: crate::refusals::life::right(),
            }),
            "lock" => {
                let add = Part { statuses: vec!["serverTransferProhibited".into()], ..Part::default() };
                Verb::DomainUpdate(Box::new(DomainUpdate { name, add, ..DomainUpdate::default() }))
            }
            "pay" => Verb::Pay(Pay {
                registrar: text("to"),
                money: money(&text("amount")),
                reference: text("ref"),
            }),
            "book" => {
                let of = step.text("of").map(|word| {
                    let graces = found().unwrap().graces;
                    graces.iter().find(|grace| Kind::from(grace.what).word() == word).unwrap().charge
                });
                Verb::Book(Book { registrar: text("to"), money: money(&text("amount")), of })
            }
            "approve" => grant(newest(&self.kit.view(), None, 1).unwrap()[0].0),
            "limit" => {
                let Money { units, currency } = money(&text("amount"));
                let (registrar, limit) = (text("to"), Some(units));
                Verb::AccountSet(AccountSet { registrar, currency, limit, warn: None })
            }
            "premium" => {
                let (label, class) = (text("label"), Some(text("class")));
                Verb::NameClass(NameClass { tld: self.zone.clone(), label, class })
            }
            "price" => {
                let old = tld::by_name(&self.kit.view(), &crate::money::name(&self.zone)).unwrap().unwrap();
                let row =
                    Table::from_iter([("price".to_owned(), Value::Array(vec![self.row.clone().unwrap()]))]);
                let mut policy = old.policy;
                policy.price.extend(crate::money::policy(&row, self.start).price);
                set_policy(&self.kit, &self.zone, policy)
            }
            other => panic!("{other}"),
        }
    }

    fn check(&self, step: &Step, place: &str) {
        let (view, by) = (self.kit.view(), actor(step.text("by").unwrap()));
        let (text, token) = (step.text("name").unwrap(), step.text("token").map(TokenHash::of));
        let asks =
            step.list("ask").map(|asks| asks.iter().map(|ask| read_ask(ask, step.text("phase"))).collect());
        let asks: Option<Vec<Ask>> = asks;
        let free = availability_with(&view, &Kept::default(), &by, text, token, asks.is_some());
        if step.has("avail") {
            assert_eq!(free.unwrap().is_none(), step.is("avail"), "avail, {place}");
        }
        let Some(asks) = asks else { return };
        let asker = Asker { registrar: by.registrar().unwrap(), currency: step.text("currency"), token };
        let told = match ask(&view, &asker, text, &asks) {
            Ok(told) => told,
            Err(Stop::Refused(no)) => {
                return assert_eq!(Some(no.code()), step.number("code"), "code, {place}");
            }
            Err(stop) => panic!("{stop:?}"),
        };
        assert_eq!(step.number("code"), Some(1000), "code, {place}");
        if let Some(class) = step.text("class") {
            assert_eq!(told.class.as_deref(), Some(class), "class, {place}");
        }
        if let Some(expected) = step.list("fees") {
            assert_eq!(fees(&told, &step.list("ask").unwrap()), expected, "fees, {place}");
        }
    }

    fn compare(&mut self, step: &Step, place: &str) {
        let (mut ledger, mut polls) = (Vec::new(), Vec::new());
        let view = self.kit.view();
        for item in view.range(&JOURNAL, self.unseen..) {
            let (key, row) = item.unwrap();
            self.unseen = (key.0, key.1 + 1);
            for event in row.events {
                match event {
                    Event::Entry(entry) => ledger.push(booked(&entry)),
                    Event::Notice { to, news: News::BalanceLow { is_empty, .. } } => {
                        polls.push(format!("{} {}", handle(to), if is_empty { "empty" } else { "low" }));
                    }
                    _ => {}
                }
            }
        }
        assert_eq!(sorted(ledger), step.sorted("ledger").unwrap_or_default(), "ledger, {place}");
        assert_eq!(sorted(polls), step.sorted("polls").unwrap_or_default(), "polls, {place}");
        for fact in ["balance", "available", "held"] {
            for expected in step.list(fact).unwrap_or_default() {
                let (of, amount) = expected.split_once(' ').unwrap();
                let Money { units, currency } = money(amount);
                let found = account(&view, actor(of).registrar().unwrap(), currency).unwrap().unwrap();
                let is = match fact {
                    "balance" => found.balance,
                    "available" => found.available(),
                    _ => found.held,
                };
                assert_eq!(currency.show(is), currency.show(units), "{fact} of {of}, {place}");
            }
        }
        if let Some(expiry) = step.text("expiry") {
            let text = step.text("see").or_else(|| step.text("name")).unwrap();
            let found = domain::settled(&view, &name(text)).unwrap().unwrap();
            assert_eq!(Some(found.expiry), Timestamp::parse(expiry), "expiry, {place}");
        }
        assert_eq!(self.books.follow(&view).unwrap(), Vec::<String>::new(), "{place}");
        verify_digest(&view).unwrap();
    }
}

/// The seller in the stories' invoices.
pub fn seller() -> Seller {
    Seller {
        name: "Example Registry".into(),
        address: PostalAddress {
            street: vec!["1 Quay".into()],
            city: "Amsterdam".into(),
            state: None,
            postal_code: Some("1011 AB".into()),
            country: "NL".into(),
        },
        vat_id: Some("NL001234567B01".into()),
        company_id: None,
        rates: vec![(Timestamp(0), 2100)],
        alone: Amounts(vec![(money("50.00 EUR").currency, 5000)]),
        invoice_day: 2,
        vat_at: VatAt::Invoice,
        payment_days: 14,
        currency: None,
    }
}

/// `2027-000001 alpha 21.50 S 4.52 26.02 EUR`.
fn issued_as(invoice: &Invoice) -> String {
    let sign = if invoice.number.is_credit { -1 } else { 1 };
    let (net, tax) = (sign * invoice.net(), sign * invoice.tax_amount());
    let [net, tax, total] = [net, tax, net + tax].map(|units| invoice.currency.show(units));
    let (of, who) = (invoice.of.map(|of| format!(" of {of}")).unwrap_or_default(), handle(invoice.registrar));
    format!("{} {who} {net} {} {tax} {total} {}{of}", invoice.number, invoice.tax.code(), invoice.currency)
}

fn terms(step: &Step) -> Terms {
    let fee = step.text("fee").map(|fee| Offer {
        amount: Decimal::parse(fee).unwrap(),
        currency: step.text("currency").map(Into::into),
    });
    Terms { fee, token: step.text("token").map(TokenHash::of), is_gift: false }
}

/// `"create 2"`.
fn read_ask(text: &str, phase: Option<&str>) -> Ask {
    let (word, number) = text.split_once(' ').unwrap_or((text, ""));
    let command = match word {
        "create" => Command::Create,
        "renew" => Command::Renew,
        "transfer" => Command::Transfer,
        "restore" => Command::Restore,
        _ => Command::Delete,
    };
    Ask { command, period: number.parse().ok().and_then(years), phase: phase.map(str::to_owned) }
}

/// The price of each command, with all its fees added up.
fn fees(told: &NamePrices, asks: &[String]) -> Vec<String> {
    let Some(currency) = told.currency.filter(|_| told.reason.is_none()) else { return Vec::new() };
    let price = |(ask, answer): (&String, &registry::money::ask::Answer)| {
        let sum = answer.lines.iter().map(|line| line.units).sum();
        let is_told = answer.reason.is_none() && !answer.lines.is_empty();
        format!("{ask} {}", if is_told { currency.show(sum) } else { "none".into() })
    };
    asks.iter().zip(&told.answers).map(price).collect()
}

/// `alpha create 3 -31.00 EUR`.
fn booked(entry: &Entry) -> String {
    let Money { units, currency } = entry.money;
    let sign = if units > 0 { "+" } else { "" };
    let years = if entry.years > 0 { format!(" {}", entry.years) } else { String::new() };
    format!("{} {}{years} {sign}{} {currency}", handle(entry.registrar), entry.kind, currency.show(units))
}

/// The fee data of a reply, in the stories' notation.
fn told(bill: &Bill) -> Vec<String> {
    let line = |line: &registry::money::BillLine| {
        let word = if line.units < 0 { "credit" } else { "fee" };
        let grace = if line.grace_days > 0 { format!(" P{}D", line.grace_days) } else { String::new() };
        let delayed = if line.is_delayed { " delayed" } else { "" };
        format!("{word} {}{grace}{delayed}", bill.currency.show(line.units))
    };
    let account = bill.account.iter().flat_map(|(balance, limit)| {
        [format!("balance {}", bill.currency.show(*balance)), format!("limit {}", bill.currency.show(*limit))]
    });
    bill.lines.iter().map(line).chain(account).collect()
}

fn play(story: &Value, profiles: &Value) {
    let text = |key: &str| story[key].as_str().unwrap();
    let start = Timestamp::parse(text("start")).unwrap();
    let kit = Kit::new();
    kit.set(start);
    let zone = text("profile").to_owned();
    let mut play =
        Play { kit, id: text("id"), zone, start, unseen: (0, 0), books: Books::default(), row: None };
    play.prepare(story, keys(story, profiles));
    play.unseen = (play.kit.view().header().index + 1, 0);
    let mut at = start;
    for step in story["steps"].as_array().unwrap() {
        let keys = step.as_table().unwrap().clone();
        at = keys.get("at").and_then(Value::as_str).map_or(at, |offset| story::after(start, offset));
        play.row = keys.get("set").cloned();
        play.step(&Step::new(at, keys));
    }
}

#[test]
fn every_story_of_money_is_true() {
    let text = std::fs::read_to_string(FILE).unwrap();
    let file: Table = text.parse().unwrap();
    let stories = file["scenario"].as_array().unwrap();
    let mut failed = Vec::new();
    for story in stories {
        if catch_unwind(AssertUnwindSafe(|| play(story, &file["profile"]))).is_err() {
            failed.push(story["id"].as_str().unwrap());
        }
    }
    println!("{} stories of money were played", stories.len());
    assert!(failed.is_empty() && !stories.is_empty(), "{} stories failed: {failed:?}", failed.len());
}

#[test]
fn accounts_lead_to_their_entries() {
    let kit = Kit::new();
    let euro = money("10.00 EUR");
    let open = AccountSet { registrar: "alpha".into(), currency: euro.currency, limit: None, warn: None };
    kit.done(&operator(), Verb::AccountSet(open));
    for n in 1..=3 {
        let pay = Pay { registrar: "alpha".into(), money: euro, reference: format!("bank-{n}") };
        kit.done(&operator(), Verb::Pay(pay));
    }
    let view = kit.view();
    let all: Vec<_> =
        registry::money::entries(&view, 3, euro.currency, None).map(|entry| entry.unwrap()).collect();
    let references: Vec<_> = all.iter().map(|booked| &*booked.entry.reference).collect();
    assert_eq!(references, ["bank-3", "bank-2", "bank-1"]);
    let from: Option<EventKey> = all[0].entry.before;
    assert_eq!(registry::money::entries(&view, 3, euro.currency, from).count(), 2);
}
