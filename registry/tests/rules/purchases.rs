//! Tests what must never happen with money: names for free, replies in the wrong currency, charges that nobody agreed
//! to.

use crate::{
    kit::*,
    people::{locked, staff, unlock},
    refusals::life::{ask, delete, right},
};
use registry::{
    DomainName, Refusal, Verb,
    authinfo::AuthProof,
    domain::{DomainCreate, TransferOp, check::availability_with},
    level::LevelRaise,
    money::{
        AccountSet, Books, Decimal, Discount, Money, Offer, Pay, Terms, TokenCreate, TokenHash, TokenTerms,
        account,
    },
    tld::{self, MarkKind, NameClass, PolicySet},
    view::Kept,
};
use storage::Read;
use toml::Table;

pub const PRICES: &str = r#"
currencies = ["EUR", "USD"]
price = [
  { currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
  { currency = "USD", create = "13.00", renew = "10.50", transfer = "10.50", restore = "65.00" },
  { currency = "EUR", class = "gold", create = "500.00", renew = "500.00", transfer = "500.00", restore = "standard" },
]
"#;

/// Sets prices for the zone `example`.
pub fn sell(kit: &Kit, policy: &str) -> Verb {
    set_policy(kit, "example", crate::money::policy(&policy.parse::<Table>().unwrap(), START))
}

/// Opens an account with 100.00 in it.
pub fn open(kit: &Kit, registrar: &str, code: &str) {
    let money = Money::parse(&format!("100.00 {code}")).unwrap();
    let (registrar, currency) = (registrar.to_owned(), money.currency);
    let account = AccountSet { registrar: registrar.clone(), currency, limit: None, warn: None };
    kit.done(&operator(), Verb::AccountSet(account));
    let reference = format!("begin {registrar} {code}");
    kit.done(&operator(), Verb::Pay(Pay { registrar, money, reference }));
}

pub fn token(terms: TokenTerms) -> Verb {
    Verb::TokenCreate(Box::new(TokenCreate {
        hash: TokenHash::of("open"),
        zone: "example".into(),
        terms,
        registrars: Vec::new(),
        uses: 1,
    }))
}

#[test]
fn a_check_judges_the_token_beside_it() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    open(&kit, "alpha", "EUR");
    kit.done(&operator(), mark("bank", MarkKind::Token));
    let class = Some("gold".into());
    kit.done(&operator(), Verb::NameClass(NameClass { tld: "example".into(), label: "ruby".into(), class }));
    let terms = TokenTerms {
        labels: vec!["bank".into(), "ruby".into()],
        discount: Some(Discount::Percent(10)),
        ..TokenTerms::default()
    };
    kit.done(&operator(), token(terms));
    let view = kit.view();
    let check = |name: &str, token: &str, asks_fees: bool| {
        let token = Some(TokenHash::of(token));
        let taken = availability_with(&view, &Kept::default(), &ALPHA, name, token, asks_fees).unwrap();
        taken.map(|refusal| refusal.reason())
    };
    assert_eq!(check("bank.example", "open", false), None);
    assert_eq!(check("bank.example", "nonsense", false), Some("token_wrong"));
    assert_eq!(check("a.example", "open", true), Some("token_wrong"));
    assert_eq!(check("ruby.example", "open", true), None);
    // a token alone doesn't count as asking for fees
    assert_eq!(check("ruby.example", "open", false), Some("fee_required"));
}

#[test]
fn a_transfer_that_began_without_a_price_ends_without_one() {
    let kit = Kit::new();
    kit.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    kit.done(&BETA, ask("a.example", TransferOp::Request, right(), None));
    kit.done(&operator(), sell(&kit, PRICES));
    // beta has no account; this must not affect alpha
    kit.done(&ALPHA, ask("a.example", TransferOp::Approve, AuthProof::Missing, None));
    let (view, euro) = (kit.view(), Money::parse("1.00 EUR").unwrap().currency);
    assert_eq!(account(&view, 4, euro).unwrap(), None);
    assert_eq!(Books::default().follow(&view).unwrap(), Vec::<String>::new());
}

#[test]
fn an_answer_tells_a_refund_in_the_currency_that_was_paid() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    open(&kit, "alpha", "USD");
    kit.done(&ALPHA, create(domain("a.example")));
    // from now on, alpha pays in euro
    open(&kit, "alpha", "EUR");
    let (_, bill) = kit.done(&ALPHA, delete("a.example")).apart();
    let bill = bill.unwrap();
    assert_eq!((bill.currency.as_str(), bill.account), ("USD", Some((10_000, 0))));
    assert_eq!(bill.lines.iter().map(|line| line.units).collect::<Vec<_>>(), [-1300]);
}

#[test]
fn no_amount_and_no_discount_is_out_of_bounds() {
    let kit = Kit::new();
    open(&kit, "alpha", "EUR");
    let currency = Money::parse("1.00 EUR").unwrap().currency;
    let field = |verb| match kit.refused(&operator(), verb) {
        Refusal::MoneyInvalid { field, .. } => field,
        other => panic!("{other:?}"),
    };
    for units in [i64::MIN, -Money::MAX - 1, Money::MAX + 1, i64::MAX] {
        let (registrar, money) = ("alpha".into(), Money { units, currency });
        assert_eq!(field(Verb::Pay(Pay { registrar, money, reference: "bank-1".into() })), "amount");
    }
    for discount in [Discount::Percent(101), Discount::Price(vec![(currency, -1)])] {
        let terms = TokenTerms { discount: Some(discount), ..TokenTerms::default() };
        assert_eq!(field(token(terms)), "discount");
    }
}

#[test]
fn nobody_is_early_for_nothing() {
    let kit = Kit::new();
    let early = "early_access = { from = 2026-01-01T00:00:00Z, hours = 24, EUR = [\"500.00\"] }";
    kit.done(&operator(), sell(&kit, &format!("{PRICES}{early}")));
    open(&kit, "alpha", "USD");
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let not_sold = Refusal::NotForSale { class: "standard".into(), years: 1, currency };
    assert_eq!(kit.refused(&ALPHA, create(domain("a.example"))), not_sold);
    let taken = availability_with(&kit.view(), &Kept::default(), &ALPHA, "a.example", None, false).unwrap();
    assert_eq!(taken, Some(not_sold));
    kit.pass(2 * DAY);
    kit.done(&ALPHA, create(domain("a.example")));
}

#[test]
fn a_class_keeps_a_price_while_a_name_is_in_it() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    let class = Some("gold".into());
    kit.done(&operator(), Verb::NameClass(NameClass { tld: "example".into(), label: "ruby".into(), class }));
    let without: String =
        PRICES.lines().filter(|line| !line.contains("gold")).map(|line| format!("{line}\n")).collect();
    let drop_gold = || {
        let (view, zone) = (kit.view(), DomainName::parse("example").unwrap());
        let old = tld::by_name(&view, &zone).unwrap().unwrap();
        let policy = crate::money::policy(&without.parse::<Table>().unwrap(), START);
        let obstacle = tld::first_obstacle(&view, &zone, &old.policy, &policy).unwrap();
        let complete = Some(view.header().index);
        let set = PolicySet { zone: "example".into(), revision: old.row, policy, complete };
        (obstacle, Verb::PolicySet(Box::new(set)))
    };
    let (none, before) = drop_gold();
    assert_eq!(none, None);
    open(&kit, "alpha", "EUR");
    let gift = Terms { is_gift: true, ..Terms::default() };
    let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
    kit.done(&operator(), create(ruby).with_terms(gift));
    let why = "must keep the class gold: ruby.example is in it".into();
    let kept = Refusal::TldInvalid { field: "price".into(), why };
    // registered after the names were checked
    assert_eq!(kit.refused(&operator(), before), kept);
    assert_eq!(drop_gold().0, Some(kept));
}

#[test]
fn there_is_always_a_price_for_what_time_renews() {
    let kit = Kit::new();
    let row = |when: &str, renew: &str| {
        format!(
            "{{ currency = \"EUR\", {when} create = \"12.00\", renew = {renew}, transfer = \"9.50\", restore = \"60.00\" }}"
        )
    };
    let sell =
        |rows: [String; 2]| sell(&kit, &format!("currencies = [\"EUR\"]\nprice = [{}]", rows.join(", ")));
    let (usual, until) = ("\"9.50\"", "until = 2026-06-01T00:00:00Z,");
    let (next, later) = ("from = 2026-06-01T00:00:00Z,", "from = 2026-06-02T00:00:00Z,");
    for rows in [
        [row(until, usual), row(later, usual)],
        [row(next, usual), row(later, usual)],
        [row("", usual), row("registrar = \"alpha\",", "{ 2 = \"18.00\" }")],
    ] {
        let refusal = kit.refused(&operator(), sell(rows));
        assert!(matches!(&refusal, Refusal::TldInvalid { field, .. } if field == "price"), "{refusal:?}");
    }
    kit.done(&operator(), sell([row(until, usual), row(next, usual)]));
}

#[test]
fn a_transfer_that_comes_to_nothing_uses_no_promotion_up() {
    let kit = Kit::new();
    let promotion = "promotion = [{ name = \"move\", from = 2026-01-01T00:00:00Z, until = 2027-01-01T00:00:00Z, \
                     on = [\"transfer\"], price = { EUR = \"4.00\" }, limit = 1 }]";
    kit.done(&operator(), sell(&kit, &format!("{PRICES}{promotion}")));
    ["alpha", "beta"].iter().for_each(|registrar| open(&kit, registrar, "EUR"));
    for name in ["a.example", "b.example"] {
        kit.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain(name) }));
    }
    let euro = Money::parse("1.00 EUR").unwrap().currency;
    let held = || account(&kit.view(), 4, euro).unwrap().unwrap().held;
    for (op, by) in [(TransferOp::Reject, &ALPHA), (TransferOp::Cancel, &BETA), (TransferOp::Approve, &ALPHA)]
    {
        kit.done(&BETA, ask("a.example", TransferOp::Request, right(), None));
        assert_eq!(held(), 400, "before {op:?}");
        kit.done(by, ask("a.example", op, AuthProof::Missing, None));
    }
    kit.done(&BETA, ask("b.example", TransferOp::Request, right(), None));
    assert_eq!(held(), 950);
}

#[test]
fn a_lock_stays_whatever_somebody_says_of_money() {
    let kit = locked();
    let fee = Some(Offer { amount: Decimal::default(), currency: None });
    let unlocked = unlock("a.example").with_terms(Terms { fee, ..Terms::default() });
    assert_eq!(kit.refused(&staff("ada"), unlocked), Refusal::SecondPersonNeeded);
}

#[test]
fn a_transfer_without_a_year_spends_no_token() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, &format!("{PRICES}transfer_years = 0")));
    ["alpha", "beta"].iter().for_each(|registrar| open(&kit, registrar, "EUR"));
    kit.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let discount = Some(Discount::Percent(10));
    kit.done(&operator(), token(TokenTerms { discount, is_for_transfer: true, ..TokenTerms::default() }));
    let request = |period| {
        let terms = Terms { token: Some(TokenHash::of("open")), ..Terms::default() };
        ask("a.example", TransferOp::Request, right(), period).with_terms(terms)
    };
    assert_eq!(kit.refused(&BETA, request(None)), Refusal::TokenWrong);
    kit.done(&BETA, request(years(1)));
}

#[test]
fn a_currency_stays_while_a_registrar_has_no_other_one() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    open(&kit, "alpha", "USD");
    let without = PRICES.replace("[\"EUR\", \"USD\"]", "[\"EUR\"]");
    let why = "must keep USD: alpha has no account in another one".into();
    let kept = Refusal::TldInvalid { field: "currencies".into(), why };
    assert_eq!(kit.refused(&operator(), sell(&kit, &without)), kept);
    open(&kit, "alpha", "EUR");
    kit.done(&operator(), sell(&kit, &without));
}

#[test]
fn nobody_gets_a_name_whose_renewals_it_could_not_pay() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, &format!("{PRICES}transfer_years = 0")));
    open(&kit, "alpha", "EUR");
    open(&kit, "beta", "USD");
    let class = Some("gold".into());
    kit.done(&operator(), Verb::NameClass(NameClass { tld: "example".into(), label: "ruby".into(), class }));
    let gift = Terms { is_gift: true, ..Terms::default() };
    let ruby = DomainCreate { sponsor: Some("alpha".into()), authinfo: strong(), ..domain("ruby.example") };
    kit.done(&operator(), create(ruby).with_terms(gift));
    let request = || ask("ruby.example", TransferOp::Request, right(), None);
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let not_sold = Refusal::NotForSale { class: "gold".into(), years: 1, currency };
    assert_eq!(kit.refused(&BETA, request()), not_sold);
    open(&kit, "beta", "EUR");
    kit.done(&BETA, request());
}

#[test]
fn a_check_predicts_a_create_that_is_not_sold() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, &format!("registrars = [\"alpha\", \"beta\"]{PRICES}")));
    open(&kit, "alpha", "USD");
    open(&kit, "gamma", "EUR");
    let class = Some("gold".into());
    kit.done(&operator(), Verb::NameClass(NameClass { tld: "example".into(), label: "ruby".into(), class }));
    let cases = [
        (ALPHA, "ruby.example", "not_for_sale"),
        (BETA, "a.example", "no_account"),
        (GAMMA, "a.example", "not_admitted"),
    ];
    for (by, name, reason) in cases {
        assert_eq!(kit.refused(&by, create(domain(name))).reason(), reason);
        for asks_fees in [false, true] {
            let taken = availability_with(&kit.view(), &Kept::default(), &by, name, None, asks_fees).unwrap();
            assert_eq!(taken.map(|refusal| refusal.reason()), Some(reason));
        }
    }
}

#[test]
fn a_premium_name_that_costs_nothing_needs_no_fee_from_level_3_on() {
    let kit = Kit::at_second_level();
    let free = r#"{ currency = "EUR", class = "gift", create = "0.00", renew = "standard", transfer = "standard", restore = "standard" },"#;
    kit.done(&operator(), sell(&kit, &PRICES.replace("price = [", &format!("price = [{free}"))));
    open(&kit, "alpha", "EUR");
    for (label, class) in [("ruby", "gold"), ("opal", "gift")] {
        let (tld, label, class) = ("example".into(), label.into(), Some(class.into()));
        kit.done(&operator(), Verb::NameClass(NameClass { tld, label, class }));
    }
    let (labels, discount) = (vec!["ruby".into()], Some(Discount::Percent(100)));
    kit.done(&operator(), token(TokenTerms { labels, discount, ..TokenTerms::default() }));
    let cases = [("ruby.example", Some(TokenHash::of("open"))), ("opal.example", None)];
    let check =
        |name, token| availability_with(&kit.view(), &Kept::default(), &ALPHA, name, token, false).unwrap();
    let buy = |name, token| create(domain(name)).with_terms(Terms { token, ..Terms::default() });
    for (name, token) in cases {
        assert_eq!(check(name, token).map(|refusal| refusal.reason()), Some("fee_required"));
        assert_eq!(kit.refused(&ALPHA, buy(name, token)).reason(), "fee_required");
    }
    kit.done(&operator(), Verb::LevelRaise(LevelRaise { to: 3 }));
    for (name, token) in cases {
        assert_eq!(check(name, token), None);
        kit.done(&ALPHA, buy(name, token));
    }
}
