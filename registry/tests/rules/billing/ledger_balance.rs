//! The ledger must balance after every command of a random history with price changes, promotions, tokens, fee
//! waivers, refunds, corrections, returned and reversed payments, corrected invoices, closed months and passing time.
//! Another node that applies the same log in batches, with restarts in between, must have the same ledger.

use crate::{
    billing::{
        corrected_invoices::{correct, shortest_history},
        payments::{assign, statement, with_two_invoices},
        reversals::reverse,
        scenarios::{policy, seller},
    },
    engine::defects::tamper,
    fixture::*,
    refusals::domain_lifecycle,
};
use registry::{
    Actor, Command, DomainName, Outcome, RegistrarId, StampedRequest,
    billing::{
        self, AccountOwner, AccountSet, Currency, Decimal, Discount, ExchangeRates, FeeLimit,
        LedgerEntryKind, ManualEntry, ManualEntryBatch, Money, PurchaseTerms, Reconciliation, Seller,
        TokenCreate, TokenHash, TokenTerms, VatAt, entries, month_report, next_to_close, prepare_month_end,
    },
    domain,
    domain::{DomainCreate, DomainSetClass, RestoreOp, TransferOp},
    engine::{
        apply::{CommittedEntry, apply_batch},
        event::EventKey,
        journal,
        tables::{ACCOUNT, ADVANCE, BANK_TRANSACTION, INVOICE, PAYMENT, PAYMENT_ORDER},
    },
    tld::SetPremiumClass,
    types::{authinfo::AuthProof, time::Month},
};
use std::collections::BTreeMap;
use storage::{Read, SimDisk, Store, View};
use test_support::Rng;
use toml::Table;

const PRICES: &str = r#"
currencies = ["EUR", "USD"]
agp_free = 1
early_access = { from = 2026-01-01T00:00:00Z, hours = 8760, EUR = ["3.00", "2.00"], USD = ["3.00", "2.00"] }
notice_days = { create = 0, renew = 0 }
price = [
  { currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
  { currency = "EUR", registrar = "beta", renew = "8.00" },
  { currency = "USD", create = "13.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
  { currency = "USD", class = "gold", create = "55.00", renew = "standard", transfer = "standard", restore = "standard" },
  { currency = "EUR", class = "gold", create = "50.00", renew = "standard", transfer = "standard", restore = "standard" },
]
promotion = [
  { name = "half", from = 2026-02-01T00:00:00Z, until = 2038-02-01T00:00:00Z, on = ["create", "renew", "transfer"], percent = 33, limit = 50 },
]
"#;

fn euro(units: i64) -> Money {
    Money { units, ..Money::parse("0.00 EUR").unwrap() }
}

fn prices(rng: &mut Rng) -> registry::tld::Policy {
    let mut text = PRICES.replace("\"9.50\"", &format!("\"{}.{}0\"", 5 + rng.below(9), rng.below(10)));
    // the same name with the same discount can come back, another one is refused
    let number = rng.below(5);
    text = text.replace("\"half\"", &format!("\"half{number}\"")).replace("33", &format!("3{}", number / 4));
    if rng.below(3) == 0 {
        text = text.replace("[\"EUR\", \"USD\"]", "[\"USD\", \"EUR\"]");
    }
    if number < 2 {
        text.push_str("transfer_years = 0\ntransfer_flat_fee = true\ntransfer_in_redemption = true\n");
    }
    policy(&text.parse::<Table>().unwrap(), START)
}

/// The next random command.
fn next(fixture: &Fixture, rng: &mut Rng, nth: usize) -> (Actor, Command) {
    let name = format!("n{}.example", rng.below(8));
    let parsed = DomainName::parse(&name).unwrap();
    let known = domain::find_effective(&fixture.view(), &parsed).unwrap();
    let sponsor = known.as_ref().map_or(ALPHA, |domain| Actor::Registrar(domain.sponsor));
    let other = if sponsor == ALPHA { BETA } else { ALPHA };
    let handle = ["alpha", "beta"][usize::try_from(rng.below(2)).unwrap()].to_owned();
    let fee = PurchaseTerms {
        fee: Some(FeeLimit { amount: Decimal::parse("500").unwrap(), currency: None }),
        ..PurchaseTerms::default()
    };
    match rng.below(44) {
        0..6 => {
            let period = years(1 + u16::try_from(rng.below(3)).unwrap());
            (other, create(DomainCreate { period, authinfo: strong(), ..domain(&name) }).with_terms(fee))
        }
        6..9 => {
            let from = known.map_or(START, |domain| domain.expiry).date();
            (sponsor, domain_lifecycle::renew(&name, &from, 1 + u16::try_from(rng.below(2)).unwrap()))
        }
        9..12 => (sponsor, domain_lifecycle::delete(&name)),
        12 | 13 => (sponsor, domain_lifecycle::restore(&name, RestoreOp::Report)),
        14 | 15 => {
            let proof = known.and_then(|domain| domain.authinfo).map_or(AuthProof::Wrong, AuthProof::Matches);
            (other, domain_lifecycle::transfer(&name, TransferOp::Request, proof, None))
        }
        16 => (sponsor, domain_lifecycle::transfer(&name, TransferOp::Approve, AuthProof::Missing, None)),
        17 => (other, domain_lifecycle::transfer(&name, TransferOp::Cancel, AuthProof::Missing, None)),
        18 | 19 => (operator(), record_payment(&handle, euro(10_000), &format!("bank-{nth}"))),
        20 => {
            let grace = known.and_then(|domain| domain.graces.first().cloned());
            let corrects = grace.map(|grace| grace.charge);
            let entry = ManualEntry { registrar: handle, money: euro(100), corrects, invoice: None };
            (operator().with_reason("case 7"), Command::ManualEntry(entry))
        }
        21 => (operator(), set_policy(fixture, "example", prices(rng))),
        22 => {
            let tld = "example".to_owned();
            let label = format!("n{}", rng.below(8));
            let class = (rng.below(2) == 0).then(|| "gold".to_owned());
            (operator(), Command::SetPremiumClass(SetPremiumClass { tld, label, class }))
        }
        23..26 => (Actor::System, Command::Tick { limit: 500 }),
        26 => (operator(), record_payment(&handle, euro(-5000), &format!("back-{nth}"))),
        27 if known.as_ref().is_some_and(|domain| domain.class.is_some()) && handle == "alpha" => (
            operator().with_reason("agreed"),
            Command::DomainSetClass(DomainSetClass { name, class: "standard".into() }),
        ),
        27 => (operator().with_reason("sold"), move_domain(&name, &handle)),
        28 => {
            let entry = |units| ManualEntry {
                registrar: handle.clone(),
                money: euro(units),
                corrects: None,
                invoice: None,
            };
            (
                operator().with_reason("rebates"),
                Command::ManualEntryBatch(ManualEntryBatch { entries: vec![entry(150), entry(-50)] }),
            )
        }
        29 => {
            let vat_at = if rng.below(2) == 0 { VatAt::Invoice } else { VatAt::Payment };
            (operator(), set_seller(Seller { vat_at, ..seller() }))
        }
        30 => (operator(), token(rng)),
        31 | 32 => {
            let terms = PurchaseTerms { token: Some(TokenHash::new(&rng.below(4).to_string())), ..fee };
            if known.is_none() {
                return (
                    other,
                    create(DomainCreate { authinfo: strong(), ..domain(&name) }).with_terms(terms),
                );
            }
            let proof = known.and_then(|domain| domain.authinfo).map_or(AuthProof::Wrong, AuthProof::Matches);
            (other, domain_lifecycle::transfer(&name, TransferOp::Request, proof, None).with_terms(terms))
        }
        33..37 => (operator().with_reason("case 8"), correction(fixture, rng)),
        37..43 => (operator().with_reason("case 9"), bookkeeping(fixture, rng, &handle, nth)),
        _ => {
            let terms = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
            let free = DomainCreate { sponsor: Some(handle), authinfo: strong(), ..domain(&name) };
            (operator(), create(free).with_terms(terms))
        }
    }
}

/// Imports or assigns a bank transaction, reverses a recent payment, or corrects a recent invoice.
fn bookkeeping(fixture: &Fixture, rng: &mut Rng, handle: &str, nth: usize) -> Command {
    let view = fixture.view();
    let invoice = billing::invoices(&view, false, None).nth(rng.index(6)).map(Result::unwrap);
    let payment = view.keys_rev(&PAYMENT_ORDER, ..).nth(rng.index(8)).map(Result::unwrap);
    let waiting = billing::bank_transactions(&view, true, u64::MAX, 1).unwrap().pop();
    match (rng.below(6), invoice, payment, waiting) {
        (0, Some(invoice), ..) => correct(&view, &invoice, |it| it.name = format!("Name {nth}")),
        (1..4, _, Some((index, step, n)), _) => reverse(handle, EventKey { row: (index, step), n }),
        (4, .., Some(transaction)) => assign(transaction, Some(handle), &[]),
        (_, invoice, ..) => {
            let text = invoice.map(|it| it.number.to_string()).unwrap_or_default();
            let amount = format!("{}.{:02}", 20 + rng.below(90), rng.below(100));
            statement(fixture, &[(&format!("B{nth}"), &amount, &text)])
        }
    }
}

/// Compares the bank's account with the payments, and the revenue and the VAT with what was sold, in euros.
fn assert_counted_once(view: &View) {
    let currency = euro(0).currency;
    let balance =
        |owner: AccountOwner| view.get(&ACCOUNT, &owner.key(currency)).unwrap().unwrap_or_default().balance;

    let mut received = 0;
    for (_, transaction) in view.range(&BANK_TRANSACTION, ..).map(Result::unwrap) {
        if !transaction.state.is_unassigned() {
            received += transaction.booking.money.units;
        }
    }
    for ((_, reference), key) in view.range(&PAYMENT, ..).map(Result::unwrap) {
        let is_by_hand = !reference.starts_with('B');
        if is_by_hand && !billing::is_reversed(view, key).unwrap() {
            received += billing::load_entry(view, key).unwrap().entry.money.units;
        }
    }
    assert_eq!(-balance(AccountOwner::Bank), received, "payments");

    let tld = registry::tld::by_name(view, &name("example")).unwrap().unwrap().id;
    let earned = balance(AccountOwner::Tld(tld)) + balance(AccountOwner::Corrections);
    let mut accounts = billing::receivables(view).unwrap();
    accounts.retain(|it| it.currency == currency);
    let mut revenue = billing::revenue_since(view, &accounts, Month::of(START), None).unwrap();
    revenue.retain(|(of, _), _| *of == currency);
    assert_eq!(revenue.values().sum::<i64>(), earned, "revenue");

    // VAT is due on the closed months and on the advances that are left. The documents must tax exactly that.
    let uninvoiced: i64 = accounts.iter().flat_map(|it| &it.account.open).map(|(_, sum, _)| -sum).sum();
    let advances: i64 = view.range(&ADVANCE, ..).map(|row| row.unwrap().1.left).sum();
    let mut net = 0;
    let mut tax = 0;
    for invoice in view.range(&INVOICE, ..).map(|row| row.unwrap().1).filter(|it| it.currency == currency) {
        let sign = if invoice.number.is_credit { -1 } else { 1 };
        net += sign * invoice.net();
        tax += sign * invoice.tax_amount();
    }
    assert_eq!((net, tax), (earned - uninvoiced + advances, balance(AccountOwner::Tax)), "VAT");
}

/// Takes back a recent manual entry of beta, or refunds a part of a recent charge of any kind.
fn correction(fixture: &Fixture, rng: &mut Rng) -> Command {
    let view = fixture.view();
    let age = usize::try_from(rng.below(8)).unwrap();
    let mut all = entries(&view, RegistrarId(4), euro(0).currency, None).map(Result::unwrap);
    let found = match age {
        // these fees are too rare to be met by chance
        7 => all.take(200).find(|posted_entry| {
            matches!(posted_entry.entry.kind, LedgerEntryKind::EarlyAccess | LedgerEntryKind::AddGrace)
        }),
        _ => all.nth(age),
    };
    let (units, of) = match found {
        Some(found) if found.entry.kind == LedgerEntryKind::Manual => {
            (-found.entry.money.units, Some(found.key))
        }
        other => (200, other.and_then(|found| found.entry.charge_at(found.key))),
    };
    Command::ManualEntry(ManualEntry {
        registrar: "beta".into(),
        money: euro(units),
        corrects: of,
        invoice: None,
    })
}

/// Checks that the history has refunded a fee without a service, and has taken back a refund.
fn assert_corrected(fixture: &Fixture) {
    let all: Vec<_> =
        entries(&fixture.view(), RegistrarId(4), euro(0).currency, None).map(Result::unwrap).collect();
    let has_refund = all.iter().any(|fee| all.iter().any(|refund| refund.entry.charge == Some(fee.key)));
    test_support::assert_reached(has_refund, "a refunded fee");
    let has_reversal =
        all.iter().any(|posted| posted.entry.reverses().is_some() && posted.entry.charge.is_some());
    test_support::assert_reached(has_reversal, "a reversal that refers to a charge");
}

/// One of four tokens; it can be there already.
fn token(rng: &mut Rng) -> Command {
    let number = rng.below(4);
    let terms = TokenTerms {
        discount: Some(Discount::Percent(25)),
        is_for_transfer: number.is_multiple_of(2),
        ..TokenTerms::default()
    };
    let hash = TokenHash::new(&number.to_string());
    let zone = "example".into();
    Command::TokenCreate(Box::new(TokenCreate { hash, tld: zone, terms, registrars: Vec::new(), uses: 40 }))
}

/// Sets up the TLD with prices, accounts, and a seller.
fn first() -> Vec<(Actor, Command)> {
    let open = |handle: &str, currency| {
        let registrar = handle.to_owned();
        Command::AccountSet(AccountSet { registrar, currency, limit: Some(5000), warn: Some(Some(2000)) })
    };
    let seller = set_seller(seller());
    let [euro, dollar] = ["EUR", "USD"].map(|code| Currency::parse(code).unwrap());
    let buyers = ["alpha", "beta"].map(|handle| {
        let address = Some(Some(crate::billing::scenarios::seller().address));
        edit_registrar(handle, |it| it.address = address)
    });
    let accounts = [open("alpha", euro), open("beta", euro), open("beta", dollar), seller];
    buyers.into_iter().chain(accounts).map(|command| (operator(), command)).collect()
}

/// One node, and the log that it applied.
struct History {
    fixture: Fixture,
    log: Vec<StampedRequest>,
    books: Reconciliation,
    done: BTreeMap<&'static str, usize>,
}

impl History {
    fn run(&mut self, by: &Actor, command: Command) {
        let name = command.name();
        let entry =
            StampedRequest { at: self.fixture.now(), request: self.fixture.request(by, command).into() };
        let outcome = self.fixture.send(&entry.request);
        if matches!(outcome, Outcome::Done(_)) {
            *self.done.entry(name).or_default() += 1;
        }
        self.log.push(entry);
        let wrong = self.books.advance(&self.fixture.view()).unwrap();
        assert!(wrong.is_empty(), "after {} commands, {name}: {wrong:?}", self.log.len());
    }

    /// Closes a month as the leader does, and reconciles it.
    fn close(&mut self) {
        self.run(&Actor::System, Command::Tick { limit: 500 });
        let Some(month) = next_to_close(&self.fixture.view()).unwrap() else { return };
        for closing in prepare_month_end(&self.fixture.view(), month, &ExchangeRates::new()).unwrap() {
            self.run(&Actor::System, Command::MonthClose(Box::new(closing)));
        }
        assert_ne!(next_to_close(&self.fixture.view()).unwrap(), Some(month), "the sums were refused");
        let reconciliation = month_report(&self.fixture.view(), month).unwrap();
        assert!(reconciliation.mismatches.is_empty(), "{month}: {:?}", reconciliation.mismatches);
    }
}

#[test]
fn ledger_balances_after_every_command() {
    let commands = 3000;
    let fixture = Fixture::empty();
    let mut history =
        History { fixture, log: Vec::new(), books: Reconciliation::default(), done: BTreeMap::new() };
    bootstrap_commands().into_iter().chain(first()).for_each(|(by, command)| history.run(&by, command));
    let mut rng = Rng::new(test_support::seed());
    let set = set_policy(&history.fixture, "example", prices(&mut rng));
    history.run(&operator(), set);
    for nth in 0..commands {
        let jump = match rng.below(40) {
            0 => 40 * DAY,
            1..8 => DAY,
            _ => SECOND,
        };
        history.fixture.advance(jump);
        let (by, command) = next(&history.fixture, &mut rng, nth);
        history.run(&by, command);
        if nth % 50 == 0 {
            history.close();
        }
        if nth % 500 == 0 {
            assert_counted_once(&history.fixture.view());
        }
    }
    println!("{:?}", history.done);
    let verbs = [
        "domain_create",
        "domain_renew",
        "domain_delete",
        "domain_transfer",
        "domain_restore",
        "payment",
        "book",
        "policy_set",
        "month_close",
        "book_all",
        "domain_move",
        "domain_class",
        "token_create",
        "payment_reverse",
        "invoice_correct",
        "bank_assign",
    ];
    for command in verbs {
        test_support::assert_reached(history.done.contains_key(command), command);
    }
    assert_corrected(&history.fixture);
    assert_counted_once(&history.fixture.view());
    assert_eq!(replica_digest(&history.log, &mut rng), history.fixture.view().header().digest);
}

/// Stores the newest invoice, a corrected one, with the amounts of its original.
fn count_twice(fixture: &Fixture) {
    let old = billing::invoices(&fixture.view(), false, None).next().unwrap().unwrap();
    let new = old.clone().into_document(&fixture.view()).unwrap();
    tamper(fixture, |tx| tx.replace(&INVOICE, &old.number.key(), &old, &new).unwrap());
}

#[test]
#[should_panic(expected = "revenue\n  left: 3600\n right: 2400")]
fn revenue_that_counts_twice_is_noticed() {
    let (fixture, [january, _]) = with_two_invoices();
    fixture.operate(correct(&fixture.view(), &january, |it| it.name = "A".into()));
    count_twice(&fixture);
    assert_counted_once(&fixture.view());
}

#[test]
#[should_panic(expected = "VAT\n  left: (20000, 4200)\n right: (10000, 2100)")]
fn vat_that_counts_twice_is_noticed() {
    let fixture = Fixture::new();
    for command in shortest_history() {
        fixture.operate(command);
    }
    count_twice(&fixture);
    assert_counted_once(&fixture.view());
}

/// The digest of a node that applies the same log in batches, and restarts now and then.
fn replica_digest(log: &[StampedRequest], rng: &mut Rng) -> u128 {
    let disk = SimDisk::new();
    let mut store: Store = open(&disk);
    let mut rest = log;
    while !rest.is_empty() {
        let index = store.view().header().index;
        let size = usize::try_from(1 + rng.below(64)).unwrap().min(rest.len());
        let (batch, after) = rest.split_at(size);
        let step = |(n, entry): (u64, &StampedRequest)| CommittedEntry {
            index: index + n,
            meta: [].into(),
            entry: Some(entry.clone()),
        };
        apply_batch(&store, &(1..).zip(batch).map(step).collect::<Vec<_>>()).unwrap();
        rest = after;
        if rng.below(20) == 0 {
            while store.freeze() || store.stats().flushing_rows > 0 || store.publish_flush() {
                store.flush(Some(u64::MAX)).unwrap();
            }
            drop(store);
            store = open(&disk);
            journal::rebuild(&store).unwrap();
        }
    }
    assert_eq!(Reconciliation::default().advance(&store.view()).unwrap(), Vec::<String>::new());
    store.view().header().digest
}
