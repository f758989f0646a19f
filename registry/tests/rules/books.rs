//! The books must balance after every command of a random history with price changes, promotions, tokens, gifts,
//! refunds, corrections, payments that the bank takes back, closed months and passing time. Another node that applies
//! the same log in batches, with restarts in between, must have the same books.
//!
//! `NAMINGO_BOOKS=100000` runs a longer history.

use crate::{
    kit::*,
    money::{policy, seller},
    refusals::life,
};
use registry::{
    Actor, DomainName, Entry, Outcome, Verb,
    apply::{Step, apply_batch},
    authinfo::AuthProof,
    domain::{self, DomainClass, DomainCreate, DomainMove, RestoreOp, TransferOp},
    journal,
    money::{
        AccountSet, Book, BookAll, Books, Currency, Decimal, Discount, Kind, Money, Offer, Pay, Rates,
        Seller, SellerSet, Terms, TokenCreate, TokenHash, TokenTerms, VatAt, closings, entries, month_books,
        next_to_close,
    },
    registrar::RegistrarUpdate,
    tld::NameClass,
};
use std::{collections::BTreeMap, env};
use storage::{Read, SimDisk, Store};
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

/// A small random generator. It gives the same history in every run.
struct Chance(u64);

impl Chance {
    fn below(&mut self, most: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % most
    }
}

fn euro(units: i64) -> Money {
    Money { units, ..Money::parse("0.00 EUR").unwrap() }
}

fn prices(chance: &mut Chance) -> registry::tld::Policy {
    let mut text = PRICES.replace("\"9.50\"", &format!("\"{}.{}0\"", 5 + chance.below(9), chance.below(10)));
    // the same name with the same discount can come back, another one is refused
    let number = chance.below(5);
    text = text.replace("\"half\"", &format!("\"half{number}\"")).replace("33", &format!("3{}", number / 4));
    if chance.below(3) == 0 {
        text = text.replace("[\"EUR\", \"USD\"]", "[\"USD\", \"EUR\"]");
    }
    policy(&text.parse::<Table>().unwrap(), START)
}

/// The next random command.
fn next(kit: &Kit, chance: &mut Chance, nth: usize) -> (Actor, Verb) {
    let name = format!("n{}.example", chance.below(8));
    let parsed = DomainName::parse(&name).unwrap();
    let known = domain::settled(&kit.view(), &parsed).unwrap();
    let sponsor = known.as_ref().map_or(ALPHA, |domain| Actor::Registrar(domain.sponsor));
    let other = if sponsor == ALPHA { BETA } else { ALPHA };
    let handle = ["alpha", "beta"][usize::try_from(chance.below(2)).unwrap()].to_owned();
    let fee = Terms {
        fee: Some(Offer { amount: Decimal::parse("500").unwrap(), currency: None }),
        ..Terms::default()
    };
    match chance.below(38) {
        0..6 => {
            let period = years(1 + u16::try_from(chance.below(3)).unwrap());
            (other, create(DomainCreate { period, authinfo: strong(), ..domain(&name) }).with_terms(fee))
        }
        6..9 => {
            let from = known.map_or(START, |domain| domain.expiry).date();
            (sponsor, life::renew(&name, &from, 1 + u16::try_from(chance.below(2)).unwrap()))
        }
        9..12 => (sponsor, life::delete(&name)),
        12 | 13 => (sponsor, life::restore(&name, RestoreOp::Report)),
        14 | 15 => {
            let proof = known.and_then(|domain| domain.authinfo).map_or(AuthProof::Wrong, AuthProof::Matches);
            (other, life::ask(&name, TransferOp::Request, proof, None))
        }
        16 => (sponsor, life::ask(&name, TransferOp::Approve, AuthProof::Missing, None)),
        17 => (other, life::ask(&name, TransferOp::Cancel, AuthProof::Missing, None)),
        18 | 19 => {
            let pay = Pay { registrar: handle, money: euro(10_000), reference: format!("bank-{nth}") };
            (operator(), Verb::Pay(pay))
        }
        20 => {
            let grace = known.and_then(|domain| domain.graces.first().cloned());
            let of = grace.map(|grace| grace.charge);
            (operator().because("case 7"), Verb::Book(Book { registrar: handle, money: euro(100), of }))
        }
        21 => (operator(), set_policy(kit, "example", prices(chance))),
        22 => {
            let (tld, label) = ("example".to_owned(), format!("n{}", chance.below(8)));
            let class = (chance.below(2) == 0).then(|| "gold".to_owned());
            (operator(), Verb::NameClass(NameClass { tld, label, class }))
        }
        23..26 => (Actor::System, Verb::Tick { limit: 500 }),
        26 => {
            let pay = Pay { registrar: handle, money: euro(-5000), reference: format!("back-{nth}") };
            (operator(), Verb::Pay(pay))
        }
        27 if known.as_ref().is_some_and(|domain| domain.class.is_some()) && handle == "alpha" => {
            (operator().because("agreed"), Verb::DomainClass(DomainClass { name, class: "standard".into() }))
        }
        27 => (operator().because("sold"), Verb::DomainMove(DomainMove { name, to: handle })),
        28 => {
            let entry = |units| Book { registrar: handle.clone(), money: euro(units), of: None };
            (operator().because("rebates"), Verb::BookAll(BookAll { entries: vec![entry(150), entry(-50)] }))
        }
        29 => {
            let vat_at = if chance.below(2) == 0 { VatAt::Invoice } else { VatAt::Payment };
            (operator(), Verb::SellerSet(Box::new(SellerSet { seller: Seller { vat_at, ..seller() } })))
        }
        30 => (operator(), token(chance)),
        31 | 32 => {
            let terms = Terms { token: Some(TokenHash::of(&chance.below(4).to_string())), ..fee };
            if known.is_none() {
                return (
                    other,
                    create(DomainCreate { authinfo: strong(), ..domain(&name) }).with_terms(terms),
                );
            }
            let proof = known.and_then(|domain| domain.authinfo).map_or(AuthProof::Wrong, AuthProof::Matches);
            (other, life::ask(&name, TransferOp::Request, proof, None).with_terms(terms))
        }
        33..37 => (operator().because("case 8"), correction(kit, chance)),
        _ => {
            let terms = Terms { is_gift: true, ..Terms::default() };
            let free = DomainCreate { sponsor: Some(handle), authinfo: strong(), ..domain(&name) };
            (operator(), create(free).with_terms(terms))
        }
    }
}

/// Takes back a recent manual entry of beta, or refunds a part of a recent charge of any kind.
fn correction(kit: &Kit, chance: &mut Chance) -> Verb {
    let (view, age) = (kit.view(), usize::try_from(chance.below(8)).unwrap());
    let mut all = entries(&view, 4, euro(0).currency, None).map(Result::unwrap);
    let found = match age {
        // these fees are too rare to be met by chance
        7 => all.take(200).find(|booked| matches!(booked.entry.kind, Kind::EarlyAccess | Kind::AddGrace)),
        _ => all.nth(age),
    };
    let (units, of) = match found {
        Some(found) if found.entry.kind == Kind::Manual => (-found.entry.money.units, Some(found.key)),
        other => (200, other.and_then(|found| found.entry.charge_at(found.key))),
    };
    Verb::Book(Book { registrar: "beta".into(), money: euro(units), of })
}

/// Checks that the history has refunded a fee without a service, and has taken back a refund.
fn assert_corrected(kit: &Kit) {
    let all: Vec<_> = entries(&kit.view(), 4, euro(0).currency, None).map(Result::unwrap).collect();
    assert!(all.iter().any(|fee| all.iter().any(|refund| refund.entry.charge == Some(fee.key))));
    assert!(all.iter().any(|booked| booked.entry.takes_back().is_some() && booked.entry.charge.is_some()));
}

/// One of four tokens; it can be there already.
fn token(chance: &mut Chance) -> Verb {
    let number = chance.below(4);
    let terms = TokenTerms {
        discount: Some(Discount::Percent(25)),
        is_for_transfer: number.is_multiple_of(2),
        ..TokenTerms::default()
    };
    let (hash, zone) = (TokenHash::of(&number.to_string()), "example".into());
    Verb::TokenCreate(Box::new(TokenCreate { hash, zone, terms, registrars: Vec::new(), uses: 40 }))
}

/// Sets up the zone with prices, accounts, and a seller.
fn first() -> Vec<(Actor, Verb)> {
    let open = |handle: &str, currency| {
        let registrar = handle.to_owned();
        Verb::AccountSet(AccountSet { registrar, currency, limit: Some(5000), warn: Some(Some(2000)) })
    };
    let seller = Verb::SellerSet(Box::new(SellerSet { seller: seller() }));
    let [euro, dollar] = ["EUR", "USD"].map(|code| Currency::parse(code).unwrap());
    let buyers = ["alpha", "beta"].map(|handle| {
        let address = Some(Some(crate::money::seller().address));
        update_registrar(RegistrarUpdate { handle: handle.into(), address, ..Default::default() })
    });
    let accounts = [open("alpha", euro), open("beta", euro), open("beta", dollar), seller];
    buyers.into_iter().chain(accounts).map(|verb| (operator(), verb)).collect()
}

/// One node, and the log that it applied.
struct History {
    kit: Kit,
    log: Vec<Entry>,
    books: Books,
    done: BTreeMap<&'static str, usize>,
}

impl History {
    fn run(&mut self, by: &Actor, verb: Verb) {
        let name = verb.name();
        let entry = Entry { at: self.kit.now(), command: self.kit.command(by, verb) };
        let outcome = self.kit.send(&entry.command);
        if matches!(outcome, Outcome::Done(_)) {
            *self.done.entry(name).or_default() += 1;
        }
        self.log.push(entry);
        let wrong = self.books.follow(&self.kit.view()).unwrap();
        assert!(wrong.is_empty(), "after {} commands, {name}: {wrong:?}", self.log.len());
    }

    /// Closes a month as the leader does, and looks through it as an accountant does.
    fn close(&mut self) {
        self.run(&Actor::System, Verb::Tick { limit: 500 });
        let Some(month) = next_to_close(&self.kit.view()).unwrap() else { return };
        for closing in closings(&self.kit.view(), month, &Rates::new()).unwrap() {
            self.run(&Actor::System, Verb::MonthClose(Box::new(closing)));
        }
        assert_ne!(next_to_close(&self.kit.view()).unwrap(), Some(month), "the sums were refused");
        let books = month_books(&self.kit.view(), month).unwrap();
        assert!(books.wrong.is_empty(), "{month}: {:?}", books.wrong);
    }
}

#[test]
#[allow(clippy::disallowed_methods, reason = "how long the history is does not change the rules")]
fn the_books_balance_after_every_command() {
    let commands = env::var("NAMINGO_BOOKS").map_or(3000, |text| text.parse().expect("a number of commands"));
    let kit = Kit::empty();
    let mut history = History { kit, log: Vec::new(), books: Books::default(), done: BTreeMap::new() };
    founding().into_iter().chain(first()).for_each(|(by, verb)| history.run(&by, verb));
    let mut chance = Chance(7);
    let set = set_policy(&history.kit, "example", prices(&mut chance));
    history.run(&operator(), set);
    for nth in 0..commands {
        let jump = match chance.below(40) {
            0 => 40 * DAY,
            1..8 => DAY,
            _ => SECOND,
        };
        history.kit.pass(jump);
        let (by, verb) = next(&history.kit, &mut chance, nth);
        history.run(&by, verb);
        if nth % 50 == 0 {
            history.close();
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
    ];
    assert!(verbs.iter().all(|verb| history.done.contains_key(verb)), "{:?}", history.done);
    assert_corrected(&history.kit);
    assert_eq!(elsewhere(&history.log, &mut chance), history.kit.view().header().digest);
}

/// The digest of a node that applies the same log in batches, and restarts now and then.
fn elsewhere(log: &[Entry], chance: &mut Chance) -> u128 {
    let disk = SimDisk::new();
    let mut store: Store = open(&disk);
    let mut rest = log;
    while !rest.is_empty() {
        let index = store.view().header().index;
        let size = usize::try_from(1 + chance.below(64)).unwrap().min(rest.len());
        let (batch, after) = rest.split_at(size);
        let step = |(n, entry): (u64, &Entry)| Step {
            index: index + n,
            meta: [].into(),
            entry: Some(entry.clone()),
        };
        apply_batch(&store, &(1..).zip(batch).map(step).collect::<Vec<_>>()).unwrap();
        rest = after;
        if chance.below(20) == 0 {
            while store.freeze() || store.stats().draining_rows > 0 || store.adopt() {
                store.drain(Some(u64::MAX)).unwrap();
            }
            drop(store);
            store = open(&disk);
            let header = store.view().header().clone();
            let mut tx = store.begin();
            journal::rebuild(&mut tx).unwrap();
            tx.commit(header.index, header.meta);
        }
    }
    assert_eq!(Books::default().follow(&store.view()).unwrap(), Vec::<String>::new());
    store.view().header().digest
}
