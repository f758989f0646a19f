//! Tests what must never happen with money: names for free, replies in the wrong currency, charges that nobody agreed
//! to.

use crate::{
    auth::users::{locked, staff, unlock},
    fixture::*,
    refusals::domain_lifecycle::{delete, transfer, valid_proof},
};
use registry::{
    Command, DomainName, Refusal, RegistrarId,
    billing::{
        Decimal, Discount, FeeLimit, Money, PurchaseTerms, Reconciliation, TokenCreate, TokenHash,
        TokenTerms, account,
    },
    domain::{DomainCreate, TransferOp, check::availability_with},
    tld,
    tld::{PolicySet, ReservationType},
    types::authinfo::AuthProof,
    view::ViewCache,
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

/// Sets prices for the TLD `example`.
pub fn sell(fixture: &Fixture, policy: &str) -> Command {
    set_policy(
        fixture,
        "example",
        crate::billing::scenarios::policy(&policy.parse::<Table>().unwrap(), START),
    )
}

/// Opens an account with 100.00 in it.
pub fn open(fixture: &Fixture, registrar: &str, code: &str) {
    let money = Money::parse(&format!("100.00 {code}")).unwrap();
    fixture.operate(set_account(registrar, money.currency, None));
    let reference = format!("begin {registrar} {code}");
    fixture.operate(record_payment(registrar, money, &reference));
}

pub fn token(terms: TokenTerms) -> Command {
    Command::TokenCreate(Box::new(TokenCreate {
        hash: TokenHash::new("open"),
        tld: "example".into(),
        terms,
        registrars: Vec::new(),
        uses: 1,
    }))
}

#[test]
fn check_validates_its_allocation_token() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "EUR");
    fixture.operate(reserve_label("bank", ReservationType::Token));
    fixture.operate(set_premium_class("ruby", "gold"));
    let terms = TokenTerms {
        labels: vec!["bank".into(), "ruby".into()],
        discount: Some(Discount::Percent(10)),
        ..TokenTerms::default()
    };
    fixture.operate(token(terms));
    let view = fixture.view();
    let check = |name: &str, token: &str, asks_fees: bool| {
        let token = Some(TokenHash::new(token));
        let taken = availability_with(&view, &ViewCache::default(), &ALPHA, name, token, asks_fees).unwrap();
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
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    fixture.done(&BETA, request_transfer("a.example"));
    fixture.operate(sell(&fixture, PRICES));
    // beta has no account; this must not affect alpha
    fixture.done(&ALPHA, transfer("a.example", TransferOp::Approve, AuthProof::Missing, None));
    let view = fixture.view();
    let euro = Money::parse("1.00 EUR").unwrap().currency;
    assert_eq!(account(&view, RegistrarId(4), euro).unwrap(), None);
    assert_eq!(Reconciliation::default().advance(&view).unwrap(), Vec::<String>::new());
}

#[test]
fn reply_reports_a_refund_in_the_currency_paid() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "USD");
    fixture.done(&ALPHA, create(domain("a.example")));
    // from now on, alpha pays in euro
    open(&fixture, "alpha", "EUR");
    let (_, fee_details) = fixture.done(&ALPHA, delete("a.example")).split_fees();
    let fee_details = fee_details.unwrap();
    assert_eq!((fee_details.currency.as_str(), fee_details.account), ("USD", Some((10_000, 0))));
    assert_eq!(fee_details.lines.iter().map(|line| line.units).collect::<Vec<_>>(), [-1300]);
}

#[test]
fn no_amount_and_no_discount_is_out_of_bounds() {
    let fixture = Fixture::new();
    open(&fixture, "alpha", "EUR");
    let currency = Money::parse("1.00 EUR").unwrap().currency;
    let field = |command| match fixture.refused(&operator(), command) {
        Refusal::MoneyInvalid { field, .. } => field,
        other => panic!("{other:?}"),
    };
    for units in [i64::MIN, -Money::MAX - 1, Money::MAX + 1, i64::MAX] {
        let money = Money { units, currency };
        assert_eq!(field(record_payment("alpha", money, "bank-1")), "amount");
    }
    for discount in [Discount::Percent(101), Discount::Price(vec![(currency, -1)])] {
        let terms = TokenTerms { discount: Some(discount), ..TokenTerms::default() };
        assert_eq!(field(token(terms)), "discount");
    }
}

#[test]
fn early_access_is_never_free() {
    let fixture = Fixture::new();
    let early = "early_access = { from = 2026-01-01T00:00:00Z, hours = 24, EUR = [\"500.00\"] }";
    fixture.operate(sell(&fixture, &format!("{PRICES}{early}")));
    open(&fixture, "alpha", "USD");
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let not_sold = Refusal::NotForSale { class: "standard".into(), years: 1, currency };
    assert_eq!(fixture.refused(&ALPHA, create(domain("a.example"))), not_sold);
    let taken =
        availability_with(&fixture.view(), &ViewCache::default(), &ALPHA, "a.example", None, false).unwrap();
    assert_eq!(taken, Some(not_sold));
    fixture.advance(2 * DAY);
    fixture.done(&ALPHA, create(domain("a.example")));
}

#[test]
fn a_class_keeps_a_price_while_a_name_is_in_it() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    fixture.operate(set_premium_class("ruby", "gold"));
    let without: String =
        PRICES.lines().filter(|line| !line.contains("gold")).map(|line| format!("{line}\n")).collect();
    let drop_gold = || {
        let view = fixture.view();
        let zone = DomainName::parse("example").unwrap();
        let old = tld::by_name(&view, &zone).unwrap().unwrap();
        let policy = crate::billing::scenarios::policy(&without.parse::<Table>().unwrap(), START);
        let obstacle = tld::first_obstacle(&view, &zone, &old.policy, &policy).unwrap();
        let complete = Some(view.header().index);
        let set = PolicySet { tld: "example".into(), revision: old.row, policy, checked_at: complete };
        (obstacle, Command::PolicySet(Box::new(set)))
    };
    let (none, before) = drop_gold();
    assert_eq!(none, None);
    open(&fixture, "alpha", "EUR");
    let waiver = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
    fixture.operate(create(ruby).with_terms(waiver));
    let reason = "must keep the class gold: ruby.example is in it".into();
    let kept = Refusal::TldInvalid { field: "price".into(), reason };
    // registered after the names were checked
    assert_eq!(fixture.refused(&operator(), before), kept);
    assert_eq!(drop_gold().0, Some(kept));
}

#[test]
fn auto_renewal_always_has_a_price() {
    let fixture = Fixture::new();
    let row = |when: &str, renew: &str| {
        format!(
            "{{ currency = \"EUR\", {when} create = \"12.00\", renew = {renew}, transfer = \"9.50\", restore = \"60.00\" }}"
        )
    };
    let sell =
        |rows: [String; 2]| sell(&fixture, &format!("currencies = [\"EUR\"]\nprice = [{}]", rows.join(", ")));
    let usual = "\"9.50\"";
    let until = "until = 2026-06-01T00:00:00Z,";
    let next = "from = 2026-06-01T00:00:00Z,";
    let later = "from = 2026-06-02T00:00:00Z,";
    for rows in [
        [row(until, usual), row(later, usual)],
        [row(next, usual), row(later, usual)],
        [row("", usual), row("registrar = \"alpha\",", "{ 2 = \"18.00\" }")],
    ] {
        let refusal = fixture.refused(&operator(), sell(rows));
        assert!(matches!(&refusal, Refusal::TldInvalid { field, .. } if field == "price"), "{refusal:?}");
    }
    fixture.operate(sell([row(until, usual), row(next, usual)]));
}

#[test]
fn failed_transfer_uses_no_promotion() {
    let fixture = Fixture::new();
    let promotion = "promotion = [{ name = \"move\", from = 2026-01-01T00:00:00Z, until = 2027-01-01T00:00:00Z, \
                     on = [\"transfer\"], price = { EUR = \"4.00\" }, limit = 1 }]";
    fixture.operate(sell(&fixture, &format!("{PRICES}{promotion}")));
    ["alpha", "beta"].iter().for_each(|registrar| open(&fixture, registrar, "EUR"));
    for name in ["a.example", "b.example"] {
        fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain(name) }));
    }
    let euro = Money::parse("1.00 EUR").unwrap().currency;
    let held = || account(&fixture.view(), RegistrarId(4), euro).unwrap().unwrap().held;
    for (op, by) in [(TransferOp::Reject, &ALPHA), (TransferOp::Cancel, &BETA), (TransferOp::Approve, &ALPHA)]
    {
        fixture.done(&BETA, request_transfer("a.example"));
        assert_eq!(held(), 400, "before {op:?}");
        fixture.done(by, transfer("a.example", op, AuthProof::Missing, None));
    }
    fixture.done(&BETA, request_transfer("b.example"));
    assert_eq!(held(), 950);
}

#[test]
fn fee_terms_do_not_bypass_a_lock() {
    let fixture = locked();
    let fee = Some(FeeLimit { amount: Decimal::default(), currency: None });
    let unlocked = unlock("a.example").with_terms(PurchaseTerms { fee, ..PurchaseTerms::default() });
    assert_eq!(fixture.refused(&staff("ada"), unlocked), Refusal::ApprovalRequired);
}

#[test]
fn a_transfer_without_a_year_spends_no_token() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, &format!("{PRICES}transfer_years = 0")));
    ["alpha", "beta"].iter().for_each(|registrar| open(&fixture, registrar, "EUR"));
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let discount = Some(Discount::Percent(10));
    fixture.operate(token(TokenTerms { discount, is_for_transfer: true, ..TokenTerms::default() }));
    let request = |period| {
        let terms = PurchaseTerms { token: Some(TokenHash::new("open")), ..PurchaseTerms::default() };
        transfer("a.example", TransferOp::Request, valid_proof(), period).with_terms(terms)
    };
    assert_eq!(fixture.refused(&BETA, request(None)), Refusal::TokenWrong);
    fixture.done(&BETA, request(years(1)));
}

#[test]
fn a_currency_stays_while_a_registrar_has_no_other_one() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "USD");
    let without = PRICES.replace("[\"EUR\", \"USD\"]", "[\"EUR\"]");
    let reason = "must keep USD: alpha has no account in another one".into();
    let kept = Refusal::TldInvalid { field: "currencies".into(), reason };
    assert_eq!(fixture.refused(&operator(), sell(&fixture, &without)), kept);
    open(&fixture, "alpha", "EUR");
    fixture.operate(sell(&fixture, &without));
}

#[test]
fn nobody_gets_a_name_whose_renewals_it_could_not_pay() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, &format!("{PRICES}transfer_years = 0")));
    open(&fixture, "alpha", "EUR");
    open(&fixture, "beta", "USD");
    fixture.operate(set_premium_class("ruby", "gold"));
    let waiver = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    let ruby = DomainCreate { sponsor: Some("alpha".into()), authinfo: strong(), ..domain("ruby.example") };
    fixture.operate(create(ruby).with_terms(waiver));
    let request = || request_transfer("ruby.example");
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let not_sold = Refusal::NotForSale { class: "gold".into(), years: 1, currency };
    assert_eq!(fixture.refused(&BETA, request()), not_sold);
    open(&fixture, "beta", "EUR");
    fixture.done(&BETA, request());
}

#[test]
fn a_check_predicts_a_create_that_is_not_sold() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, &format!("registrars = [\"alpha\", \"beta\"]{PRICES}")));
    open(&fixture, "alpha", "USD");
    open(&fixture, "gamma", "EUR");
    fixture.operate(set_premium_class("ruby", "gold"));
    let cases = [
        (ALPHA, "ruby.example", "not_for_sale"),
        (BETA, "a.example", "no_account"),
        (GAMMA, "a.example", "not_admitted"),
    ];
    for (by, name, reason) in cases {
        assert_eq!(fixture.refused(&by, create(domain(name))).reason(), reason);
        for asks_fees in [false, true] {
            let taken = availability_with(&fixture.view(), &ViewCache::default(), &by, name, None, asks_fees)
                .unwrap();
            assert_eq!(taken.map(|refusal| refusal.reason()), Some(reason));
        }
    }
}

#[test]
fn a_premium_name_that_costs_nothing_needs_no_fee_after_the_upgrade() {
    let fixture = Fixture::at_level(2);
    let free = r#"{ currency = "EUR", class = "gift", create = "0.00", renew = "standard", transfer = "standard", restore = "standard" },"#;
    fixture.operate(sell(&fixture, &PRICES.replace("price = [", &format!("price = [{free}"))));
    open(&fixture, "alpha", "EUR");
    for (label, class) in [("ruby", "gold"), ("opal", "gift")] {
        fixture.operate(set_premium_class(label, class));
    }
    let labels = vec!["ruby".into()];
    let discount = Some(Discount::Percent(100));
    fixture.operate(token(TokenTerms { labels, discount, ..TokenTerms::default() }));
    let cases = [("ruby.example", Some(TokenHash::new("open"))), ("opal.example", None)];
    let check = |name, token| {
        availability_with(&fixture.view(), &ViewCache::default(), &ALPHA, name, token, false).unwrap()
    };
    let buy =
        |name, token| create(domain(name)).with_terms(PurchaseTerms { token, ..PurchaseTerms::default() });
    for (name, token) in cases {
        assert_eq!(check(name, token).map(|refusal| refusal.reason()), Some("fee_required"));
        assert_eq!(fixture.refused(&ALPHA, buy(name, token)).reason(), "fee_required");
    }
    fixture.operate(raise_level(3));
    for (name, token) in cases {
        assert_eq!(check(name, token), None);
        fixture.done(&ALPHA, buy(name, token));
    }
}
