//! Runs the billing scenarios in `tests/scenarios/money` through the rules. Entries and messages are always compared,
//! even if a step doesn't list them. After every step, the ledger is recalculated from the journal.

mod notation;

use crate::{
    fixture::*,
    policy_from_toml,
    scenario_parser::{self, Step, sorted},
};
use notation::{describe_entry, fee_data, fees, issued_as, parse_fee_query, terms};
use registry::{
    Actor, Command, DomainName, Outcome, Refusal, RegistrarId, Reply, RuleError, Staff, Timestamp,
    auth::{
        Role, UserAdd,
        approval::{ApprovalGrant, ApprovalRequest, newest},
    },
    billing::{
        AccountSet, Currency, Decimal, Discount, ExchangeRates, FeeData, LedgerEntryKind, ManualEntry, Money,
        Reconciliation, RecordPayment, Seller, SellerSet, TokenCreate, TokenHash, TokenTerms, VatAt, account,
        blocked_invoices, invoice, prepare_month_end,
        pricing::fee_check::{FeeClient, FeeQuery, check_fees},
    },
    domain::{
        self, DomainAddRem, DomainCreate, DomainDelete, DomainRenew, DomainRestore, DomainTransfer,
        DomainUpdate, RestoreOp, TransferOp, TransferStatus, check::availability_with,
    },
    engine::{event::Event, journal::JournalKey, tables::JOURNAL},
    poll::message::PollMessage,
    registrar::{PostalAddress, RegistrarSetBilling, RegistrarUpdate},
    tld::{self, Amounts, Policy, ReservationType, ReserveLabel, SetPremiumClass, TldCreate},
    types::{authinfo::AuthProof, time::Month},
    view::ViewCache,
};
use storage::{Read, verify_digest};
use toml::{Table, Value};

pub const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/scenarios/money/scenarios.toml");
const REGISTRARS: [&str; 3] = ["alpha", "beta", "gamma"];

fn actor(by: &str) -> Actor {
    match REGISTRARS.iter().position(|handle| *handle == by) {
        Some(n) => Actor::Registrar(RegistrarId(3 + n as u64)),
        None => operator(),
    }
}

fn handle(registrar: RegistrarId) -> &'static str {
    REGISTRARS[registrar.0 as usize - 3]
}

/// A policy from the keys of a file. Instants may be offsets from the start.
pub fn policy(keys: &Table, start: Timestamp) -> Policy {
    let usual = Policy { authinfo_days: 0, ..Policy::default() };
    let offset = |text: &str| text.starts_with('+').then(|| scenario_parser::after(start, text));
    policy_from_toml::policy(usual, keys, &offset)
}

pub fn money(text: &str) -> Money {
    Money::parse(text).unwrap_or_else(|| panic!("{text} is no amount"))
}

struct Runner<'s> {
    fixture: Fixture,
    id: &'s str,
    zone: String,
    start: Timestamp,
    unseen: JournalKey,
    books: Reconciliation,
    /// The price row that a step adds.
    row: Option<Value>,
}

/// The profile with the scenario's changes. Prices and promotions are added to those of the profile.
fn keys(scenario: &Value, profiles: &Value) -> Table {
    let mut keys = profiles[scenario["profile"].as_str().unwrap()].as_table().unwrap().clone();
    for (key, value) in scenario.get("with").and_then(Value::as_table).into_iter().flatten() {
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

impl Runner<'_> {
    fn operate(&self, command: Command) {
        self.fixture.operate(command);
    }

    fn prepare(&self, scenario: &Value, mut keys: Table) {
        let lists = ["premium", "reserved"].map(|list| keys.remove(list));
        for (group, members) in scenario.get("groups").and_then(Value::as_table).into_iter().flatten() {
            for member in members.as_array().unwrap() {
                let handle = member.as_str().unwrap().into();
                let group = Some(Some(group.clone()));
                self.operate(Command::RegistrarSetBilling(RegistrarSetBilling {
                    handle,
                    group,
                    vat_id: None,
                }));
            }
        }
        let policy = policy(&keys, self.start);
        let currency = policy.currencies[0];
        let tld = self.zone.clone();
        let roid_suffix = "ZONE".into();
        self.operate(create_tld(TldCreate { name: tld.clone(), roid_suffix, policy }));
        for (label, word) in lists.iter().flatten().flat_map(|list| list.as_table().unwrap()) {
            let kind = match word.as_str().unwrap() {
                "operator" => ReservationType::Reserved,
                "blocked" => ReservationType::Blocked,
                "token" => ReservationType::Token,
                class => {
                    self.class(label, class);
                    continue;
                }
            };
            let label = label.clone();
            let note = String::new();
            self.operate(Command::ReserveLabel(ReserveLabel { tld: tld.clone(), label, kind, note }));
        }
        self.accounts(scenario, currency);
        self.operate(Command::SellerSet(Box::new(SellerSet { seller: seller() })));
        for who in ["anna", "ben"] {
            self.operate(Command::UserAdd(Box::new(UserAdd {
                name: who.into(),
                role: Role::Finance,
                registrar: None,
                until: None,
                certificate: None,
                language: "en".into(),
                password: Some(password(who)),
                totp_secret: None,
                is_program: false,
            })));
        }
        for handle in REGISTRARS {
            let buyer = scenario.get("buyers").and_then(|buyers| buyers.get(handle));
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
                self.operate(Command::RegistrarSetBilling(RegistrarSetBilling {
                    handle,
                    vat_id,
                    group: None,
                }));
            }
        }
        for token in scenario.get("tokens").and_then(Value::as_array).into_iter().flatten() {
            self.token(token.as_table().unwrap());
        }
    }

    fn class(&self, label: &str, class: &str) {
        let class = Some(class.to_owned());
        self.operate(Command::SetPremiumClass(SetPremiumClass {
            tld: self.zone.clone(),
            label: label.into(),
            class,
        }));
    }

    fn accounts(&self, scenario: &Value, first: Currency) {
        let accounts = scenario.get("accounts").and_then(Value::as_array).cloned().unwrap_or_default();
        for handle in REGISTRARS {
            let own: Vec<_> =
                accounts.iter().filter(|account| account["of"].as_str() == Some(handle)).collect();
            if own.is_empty() {
                self.open(handle, first, "0", None, Money { units: 100_000, currency: first });
            }
            for account in own {
                let text = |key: &str| account.get(key).and_then(Value::as_str);
                let Some(currency) = text("currency").and_then(Currency::parse) else { continue };
                let units = currency.parse_amount(text("balance").unwrap()).unwrap();
                let money = Money { units, currency };
                self.open(handle, currency, text("limit").unwrap_or("0"), text("warn"), money);
            }
        }
    }

    fn open(&self, handle: &str, currency: Currency, limit: &str, warn: Option<&str>, money: Money) {
        let registrar = handle.to_owned();
        let units = |text: &str| Decimal::parse(text).and_then(|number| number.units_of(currency)).unwrap();
        let limit = Some(units(limit));
        let warn = Some(warn.map(units));
        self.operate(Command::AccountSet(AccountSet { registrar: registrar.clone(), currency, limit, warn }));
        if money.units != 0 {
            self.operate(Command::RecordPayment(RecordPayment {
                registrar,
                money,
                reference: format!("begin {handle} {currency}"),
                day: None,
            }));
        }
    }

    fn token(&self, token: &Table) {
        let number = |key: &str| token.get(key).and_then(Value::as_integer);
        let price = token.get("price").and_then(Value::as_table).map(|prices| {
            let units = |(code, text): (&String, &Value)| {
                let currency = Currency::parse(code).unwrap();
                (currency, currency.parse_amount(text.as_str().unwrap()).unwrap())
            };
            Discount::Price(prices.iter().map(units).collect())
        });
        let percent = number("percent").map(|percent| Discount::Percent(percent.try_into().unwrap()));
        let terms = TokenTerms {
            labels: texts(token, "labels"),
            discount: price.or(percent),
            ..TokenTerms::default()
        };
        self.operate(Command::TokenCreate(Box::new(TokenCreate {
            hash: TokenHash::new(token["code"].as_str().unwrap()),
            tld: self.zone.clone(),
            terms,
            registrars: texts(token, "registrars"),
            uses: number("uses").unwrap_or(1).try_into().unwrap(),
        })));
    }

    fn step(&mut self, step: &Step) {
        let location = format!("{}: {step}", self.id);
        self.fixture.set(step.at);
        let tick = |fixture: &Fixture| while fixture.tick(500).1 {};
        if step.is("down") {
            self.fixture.heartbeat();
        } else {
            tick(&self.fixture);
        }
        let mut fee_details = None;
        match step.text("do") {
            Some("check") => self.check(step, &location),
            Some("invoice") => self.invoice(step, &location),
            Some(_) => {
                let (code, found) = self.execute(step);
                assert_eq!(Some(code), step.number("code"), "code, {location}");
                fee_details = found;
            }
            None => {}
        }
        if step.is("down") {
            tick(&self.fixture);
        }
        if let Some(expected) = step.list("answer") {
            assert_eq!(
                fee_details.map(|fee_details| fee_data(&fee_details)),
                Some(expected),
                "answer, {location}"
            );
        }
        self.compare(step, &location);
    }

    /// Closes a month like the operator does.
    fn invoice(&self, step: &Step, location: &str) {
        let month = Month::parse(step.text("month").unwrap()).unwrap();
        let all = match prepare_month_end(&self.fixture.view(), month, &ExchangeRates::new()) {
            Ok(all) => all,
            Err(RuleError::Refused(no)) => {
                return assert_eq!(Some(no.code()), step.number("code"), "code, {location}");
            }
            Err(stop) => panic!("{stop:?}"),
        };
        assert_eq!(step.number("code"), Some(1000), "code, {location}");
        let mut issued = Vec::new();
        for closing in all {
            match self.fixture.operate(Command::MonthClose(Box::new(closing))) {
                Reply::Invoiced { numbers } => issued.extend(numbers),
                other => panic!("{other:?}"),
            }
        }
        let view = self.fixture.view();
        let shown = issued.into_iter().map(|number| issued_as(&invoice(&view, number).unwrap().unwrap()));
        let waits = blocked_invoices(&view, month, &ExchangeRates::new()).unwrap();
        let waits = waits.into_iter().map(|held| format!("{} held", handle(held.registrar)));
        assert_eq!(
            sorted(shown.chain(waits).collect()),
            step.sorted("invoices").unwrap(),
            "invoices, {location}"
        );
    }

    fn execute(&self, step: &Step) -> (u16, Option<FeeData>) {
        let by = match step.text("who") {
            Some(who) => {
                let reason = step.text("reason").unwrap_or_default().into();
                Actor::Operator { who: Staff::User(who.into()), reason }
            }
            None => actor(step.text("by").unwrap()),
        };
        match self.fixture.run(&by, self.command(step).with_terms(terms(step))) {
            Outcome::Done(reply) => {
                let (reply, fee_details) = reply.split_fees();
                let is_pending = match reply {
                    Reply::DomainDeleted { pending } => pending,
                    Reply::DomainTransferred(info) => info.status == TransferStatus::Pending,
                    _ => false,
                };
                (if is_pending { 1001 } else { 1000 }, fee_details)
            }
            Outcome::Refused(Refusal::ApprovalRequired) if step.text("do") == Some("book") => {
                self.fixture.done(&by, Command::ApprovalRequest(ApprovalRequest::new(self.command(step))));
                (1001, None)
            }
            Outcome::Refused(no) => (no.code(), None),
            other => panic!("{other:?}"),
        }
    }

    fn command(&self, step: &Step) -> Command {
        let text = |key: &str| step.text(key).unwrap_or_default().to_owned();
        let name = text("name");
        let period = years(step.number("years").unwrap_or(1));
        let found = || {
            domain::find_effective(&self.fixture.view(), &DomainName::parse(&text("name")).unwrap()).unwrap()
        };
        match step.text("do").unwrap() {
            "create" => create(DomainCreate { period, authinfo: strong(), ..crate::fixture::domain(&name) }),
            "renew" => {
                Command::DomainRenew(DomainRenew { name, from: found().unwrap().expiry.date(), period })
            }
            "delete" => Command::DomainDelete(DomainDelete { name, cltrid: None }),
            "restore" => {
                let is_report = step.is("report");
                let op = if is_report { RestoreOp::Report } else { RestoreOp::Request };
                Command::DomainRestore(DomainRestore {
                    name,
                    op,
                    report: is_report.then(report),
                    change: None,
                    overrules_case: None,
                })
            }
            "transfer" => Command::DomainTransfer(DomainTransfer {
                name,
                op: match step.text("op").unwrap() {
                    "request" => TransferOp::Request,
                    "approve" => TransferOp::Approve,
                    "reject" => TransferOp::Reject,
                    _ => TransferOp::Cancel,
                },
                period: period.filter(|_| step.number("years").is_some()),
                proof: AuthProof::Matches(strong().stored.unwrap()),
            }),
            "lock" => {
                let add = DomainAddRem {
                    statuses: vec!["serverTransferProhibited".into()],
                    ..DomainAddRem::default()
                };
                Command::DomainUpdate(Box::new(DomainUpdate { name, add, ..DomainUpdate::default() }))
            }
            "pay" => Command::RecordPayment(RecordPayment {
                registrar: text("to"),
                money: money(&text("amount")),
                reference: text("ref"),
                day: None,
            }),
            "book" => {
                let of = step.text("of").map(|word| {
                    let graces = found().unwrap().graces;
                    graces
                        .iter()
                        .find(|grace| LedgerEntryKind::from(grace.service).as_str() == word)
                        .unwrap()
                        .charge
                });
                Command::ManualEntry(ManualEntry {
                    registrar: text("to"),
                    money: money(&text("amount")),
                    corrects: of,
                    invoice: None,
                })
            }
            "approve" => Command::ApprovalGrant(ApprovalGrant::new(
                newest(&self.fixture.view(), None, 1).unwrap()[0].0,
            )),
            "limit" => {
                let Money { units, currency } = money(&text("amount"));
                let registrar = text("to");
                let limit = Some(units);
                Command::AccountSet(AccountSet { registrar, currency, limit, warn: None })
            }
            "premium" => {
                let label = text("label");
                let class = Some(text("class"));
                Command::SetPremiumClass(SetPremiumClass { tld: self.zone.clone(), label, class })
            }
            "price" => {
                let old = tld::by_name(&self.fixture.view(), &self::name(&self.zone)).unwrap().unwrap();
                let row =
                    Table::from_iter([("price".to_owned(), Value::Array(vec![self.row.clone().unwrap()]))]);
                let mut policy = old.policy;
                policy.price.extend(self::policy(&row, self.start).price);
                set_policy(&self.fixture, &self.zone, policy)
            }
            other => panic!("{other}"),
        }
    }

    fn check(&self, step: &Step, location: &str) {
        let view = self.fixture.view();
        let by = actor(step.text("by").unwrap());
        let text = step.text("name").unwrap();
        let token = step.text("token").map(TokenHash::new);
        let queries = step
            .list("ask")
            .map(|queries| queries.iter().map(|ask| parse_fee_query(ask, step.text("phase"))).collect());
        let queries: Option<Vec<FeeQuery>> = queries;
        let free = availability_with(&view, &ViewCache::default(), &by, text, token, queries.is_some());
        if step.has("avail") {
            assert_eq!(free.unwrap().is_none(), step.is("avail"), "avail, {location}");
        }
        let Some(queries) = queries else { return };
        let asker = FeeClient { registrar: by.registrar().unwrap(), currency: step.text("currency"), token };
        let reported = match check_fees(&view, &asker, text, &queries) {
            Ok(reported) => reported,
            Err(RuleError::Refused(no)) => {
                return assert_eq!(Some(no.code()), step.number("code"), "code, {location}");
            }
            Err(stop) => panic!("{stop:?}"),
        };
        assert_eq!(step.number("code"), Some(1000), "code, {location}");
        if let Some(class) = step.text("class") {
            assert_eq!(reported.class.as_deref(), Some(class), "class, {location}");
        }
        if let Some(expected) = step.list("fees") {
            assert_eq!(fees(&reported, &step.list("ask").unwrap()), expected, "fees, {location}");
        }
    }

    fn compare(&mut self, step: &Step, location: &str) {
        let mut ledger = Vec::new();
        let mut polls = Vec::new();
        let view = self.fixture.view();
        for item in view.range(&JOURNAL, self.unseen..) {
            let (key, row) = item.unwrap();
            self.unseen = (key.0, key.1 + 1);
            for event in row.events {
                match event {
                    Event::LedgerEntry(entry) => ledger.push(describe_entry(&entry)),
                    Event::Notice { to, message: PollMessage::BalanceLow { is_empty, .. } } => {
                        polls.push(format!("{} {}", handle(to), if is_empty { "empty" } else { "low" }));
                    }
                    _ => {}
                }
            }
        }
        assert_eq!(sorted(ledger), step.sorted("ledger").unwrap_or_default(), "ledger, {location}");
        assert_eq!(sorted(polls), step.sorted("polls").unwrap_or_default(), "polls, {location}");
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
                assert_eq!(
                    currency.format_amount(is),
                    currency.format_amount(units),
                    "{fact} of {of}, {location}"
                );
            }
        }
        if let Some(expiry) = step.text("expiry") {
            let text = step.text("see").or_else(|| step.text("name")).unwrap();
            let found = domain::find_effective(&view, &name(text)).unwrap().unwrap();
            assert_eq!(Some(found.expiry), Timestamp::parse(expiry), "expiry, {location}");
        }
        assert_eq!(self.books.advance(&view).unwrap(), Vec::<String>::new(), "{location}");
        verify_digest(&view).unwrap();
    }
}

/// The seller in the scenarios' invoices.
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
        approval_threshold: Amounts(vec![(money("50.00 EUR").currency, 5000)]),
        invoice_day: 2,
        vat_at: VatAt::Invoice,
        payment_days: 14,
        bank_accounts: Vec::new(),
        currency: None,
    }
}

pub fn run_scenario(fixture: Fixture, scenario: &Value, profiles: &Value, after_step: impl Fn(&Step)) {
    let text = |key: &str| scenario[key].as_str().unwrap();
    let start = Timestamp::parse(text("start")).unwrap();
    fixture.set(start);
    let zone = text("profile").to_owned();
    let mut scenario_run = Runner {
        fixture,
        id: text("id"),
        zone,
        start,
        unseen: (0, 0),
        books: Reconciliation::default(),
        row: None,
    };
    scenario_run.prepare(scenario, keys(scenario, profiles));
    scenario_run.unseen = (scenario_run.fixture.view().header().index + 1, 0);
    let mut at = start;
    for step in scenario["steps"].as_array().unwrap() {
        let keys = step.as_table().unwrap().clone();
        at =
            keys.get("at").and_then(Value::as_str).map_or(at, |offset| scenario_parser::after(start, offset));
        scenario_run.row = keys.get("set").cloned();
        let step = Step::new(at, keys);
        scenario_run.step(&step);
        after_step(&step);
    }
}
