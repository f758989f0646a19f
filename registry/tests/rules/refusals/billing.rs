//! Tests the refusals about billing.

use super::{Case, assert_cases};
use crate::fixture::*;
use registry::{
    Command, CommandField, DomainName, Refusal, RegistrarId,
    billing::{
        Currency, Decimal, ExchangeRates, FeeLimit, ManualEntry, Money, PurchaseTerms, TokenCreate,
        TokenHash, TokenRemove, TokenTerms, prepare_month_end,
        pricing::fee_check::{FeeClient, FeeCommand, FeeQuery, check_fees},
    },
    domain::{DomainCreate, DomainRenew},
    tld::Policy,
    types::time::Month,
};
use toml::Table;

const POLICY: &str = r#"
currencies = ["EUR"]
registrars = ["alpha", "beta"]
price = [
  { currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" },
  { currency = "EUR", class = "gold", create = "500.00", renew = "500.00", transfer = "500.00", restore = "standard" },
]
phases = [{ phase = "sunrise", from = 2026-06-01T00:00:00Z, until = 2026-07-01T00:00:00Z }]
"#;

fn policy(text: &str) -> Policy {
    crate::billing::scenarios::policy(&text.parse::<Table>().unwrap(), START)
}

pub fn euro(text: &str) -> Money {
    Money::parse(&format!("{text} EUR")).unwrap()
}

/// The TLD `example` with prices, and 20.00 for alpha.
fn priced() -> Fixture {
    let fixture = Fixture::new();
    fixture.operate(set_policy(&fixture, "example", policy(POLICY)));
    let currency = euro("1.00").currency;
    fixture.operate(set_account("alpha", currency, None));
    fixture.operate(record_payment("alpha", euro("20.00"), "bank-1"));
    fixture
}

fn offered(amount: &str, currency: Option<&str>) -> PurchaseTerms {
    let amount = Decimal::parse(amount).unwrap();
    PurchaseTerms {
        fee: Some(FeeLimit { amount, currency: currency.map(Into::into) }),
        ..PurchaseTerms::default()
    }
}

fn token(uses: u32) -> Command {
    Command::TokenCreate(Box::new(TokenCreate {
        hash: TokenHash::new("open"),
        tld: "example".into(),
        terms: TokenTerms { labels: vec!["bank".into()], ..TokenTerms::default() },
        registrars: Vec::new(),
        uses,
    }))
}

#[test]
fn purchases_and_payments_are_refused() {
    assert_cases(cases());
}

pub fn cases() -> Vec<Case> {
    let fixture = priced();
    let new = |name: &str| create(domain(name));
    let currency = euro("1.00").currency;
    let cost = euro("12.00");
    let with = |terms| fixture.refused(&ALPHA, new("a.example").with_terms(terms));
    let long = create(DomainCreate { period: years(3), ..domain("a.example") });
    let invalid = |refusal| match refusal {
        Refusal::MoneyInvalid { field, .. } => Refusal::MoneyInvalid { field, reason: String::new() },
        other => other,
    };
    let of = |field: &str| Refusal::MoneyInvalid { field: field.into(), reason: String::new() };
    let missing = |object: &str| Refusal::NotFound { about: CommandField::Object, object: object.into() };
    let mut cases = vec![
        (fixture.refused(&BETA, new("b.example")), Refusal::NoAccount { currencies: "EUR".into() }),
        (fixture.refused(&GAMMA, new("b.example")), Refusal::NotAdmitted { registrar: "gamma".into() }),
        (with(offered("11.99", None)), Refusal::FeeTooLow { given: "11.99".into(), total: cost }),
        (with(offered("12", Some("USD"))), Refusal::FeeCurrency { given: "USD".into(), currency }),
        (with(offered("12.001", None)), Refusal::FeeFraction { given: "12.001".into(), currency }),
        (
            with(PurchaseTerms { token: Some(TokenHash::new("wrong")), ..PurchaseTerms::default() }),
            Refusal::TokenWrong,
        ),
        (with(PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() }), Refusal::NotOperator),
        (
            fixture.refused(&ALPHA, long),
            Refusal::InsufficientFunds {
                name: "a.example".into(),
                available: euro("20.00"),
                total: euro("31.00"),
            },
        ),
        (fixture.refused(&ALPHA, record_payment("alpha", cost, "x")), Refusal::NotOperator),
        (
            fixture.refused(&operator(), record_payment("beta", cost, "x")),
            missing("an account of beta in EUR"),
        ),
        (
            fixture.refused(&operator(), record_payment("alpha", cost, "bank-1")),
            Refusal::Exists { object: "the payment bank-1".into() },
        ),
        (invalid(fixture.refused(&operator(), record_payment("alpha", cost, " "))), of("reference")),
        (invalid(fixture.refused(&operator(), token(0))), of("uses")),
        (
            fixture.refused(&operator(), Command::TokenRemove(TokenRemove { hash: TokenHash::new("none") })),
            missing("the token"),
        ),
    ];
    fixture.operate(set_premium_class("ruby", "gold"));
    let dear = Refusal::FeeRequired { name: "ruby.example".into(), total: euro("500.00") };
    cases.push((fixture.refused(&ALPHA, new("ruby.example")), dear));
    cases.extend(manual_entries(&fixture));
    cases.extend(rises(&fixture, currency));
    cases.extend(launch(&fixture));
    cases
}

/// Manual entries, and months that are not over.
fn manual_entries(fixture: &Fixture) -> Vec<Case> {
    fixture.done(&ALPHA, create(domain("paid.example")));
    let name = DomainName::parse("paid.example").unwrap();
    let of = registry::domain::by_name(&fixture.view(), &name).unwrap().unwrap().graces[0].charge;
    let book = |money| {
        Command::ManualEntry(ManualEntry {
            registrar: "alpha".into(),
            money,
            corrects: Some(of),
            invoice: None,
        })
    };
    fixture.operate(set_seller(crate::billing::scenarios::seller()));
    let because = operator().with_reason("case 311");
    fixture.done(&because, book(euro("2.00")));
    let month = "2026-01".to_owned();
    vec![
        (fixture.refused(&operator(), book(euro("1.00"))), Refusal::ReasonMissing),
        (fixture.refused(&because, book(euro("10.01"))), Refusal::RefundTooLarge { left: euro("10.00") }),
        (
            refusal_of(prepare_month_end(
                &fixture.view(),
                Month::parse(&month).unwrap(),
                &ExchangeRates::new(),
            )),
            Refusal::MonthOpen { month },
        ),
    ]
}

/// A price rise with too little notice, and a period without a price.
fn rises(fixture: &Fixture, currency: Currency) -> Vec<Case> {
    let set = |create: &str, from: &str| {
        let text = POLICY
            .replace("price = [", &format!("price = [{{ currency = \"EUR\", from = {from}, {create} }},"));
        set_policy(fixture, "example", policy(&text))
    };
    let soon = set("create = \"13.00\"", "2026-01-05T00:00:00Z");
    let notice = Refusal::PriceNotice {
        what: "create, class standard".into(),
        was: euro("12.00"),
        is: euro("13.00"),
        at: START.plus_ms(4 * DAY),
        first: START.plus_ms(30 * DAY),
    };
    let cases = vec![(fixture.refused(&operator(), soon), notice)];
    fixture.operate(set("create = { 1 = \"11.00\" }", "2026-01-01T00:00:00Z"));
    let two = create(DomainCreate { period: years(2), ..domain("a.example") });
    let not_sold = Refusal::NotForSale { class: "standard".into(), years: 2, currency };
    cases.into_iter().chain([(fixture.refused(&ALPHA, two), not_sold)]).collect()
}

fn launch(fixture: &Fixture) -> Vec<Case> {
    let at = registry::Timestamp::parse("2026-06-15").unwrap();
    fixture.set(at);
    fixture.heartbeat();
    let opens = registry::Timestamp::parse("2026-07-01").unwrap();
    let closed = fixture.refused(&ALPHA, create(domain("a.example")));
    let asker = FeeClient { registrar: RegistrarId(3), currency: None, token: None };
    let asked = FeeQuery { command: FeeCommand::Create, period: None, phase: Some("landrush".into()) };
    vec![
        (closed, Refusal::PhaseClosed { phase: "sunrise".into(), opens }),
        (
            refusal_of(check_fees(&fixture.view(), &asker, "a.example", &[asked])),
            Refusal::PhaseUnknown { phase: "landrush".into() },
        ),
    ]
}

#[test]
fn operator_can_waive_a_fee_and_the_price_is_recorded() {
    let fixture = priced();
    let waiver = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    let free =
        create(DomainCreate { sponsor: Some("alpha".into()), ..domain("a.example") }).with_terms(waiver);
    fixture.operate(free);
    let entry = registry::billing::entries(&fixture.view(), RegistrarId(3), euro("1.00").currency, None)
        .next()
        .unwrap()
        .unwrap()
        .entry;
    assert_eq!((entry.money.units, entry.list_price), (0, 1200));
    let name = DomainName::parse("a.example").unwrap();
    let from = registry::domain::by_name(&fixture.view(), &name).unwrap().unwrap().expiry.date();
    fixture.done(&ALPHA, Command::DomainRenew(DomainRenew { name: "a.example".into(), from, period: None }));
}

#[test]
fn a_token_is_removed_once() {
    let fixture = Fixture::new();
    let remove = Command::TokenRemove(TokenRemove { hash: TokenHash::new("open") });
    fixture.operate(token(1));
    fixture.operate(remove.clone());
    assert_eq!(fixture.refused(&operator(), remove).reason(), "not_found");
}
