//! Tests price classes: which years a promotion discounts, and how a registered name gets into a cheaper class.

use crate::{
    auth::users::{add, grant, request, staff},
    billing::{
        charges::{PRICES, open, sell},
        price_safeguards::{texts, with},
    },
    domain::operator_actions::operator_with_reason,
    fixture::*,
};
use registry::{
    Command, Refusal, RegistrarId,
    auth::Role,
    billing::{PurchaseTerms, pricing::fee_check as fees},
    domain::{DomainCreate, DomainSetClass},
    engine::feature_level,
};

/// A TLD in which the premium list has `ruby` as gold.
fn selling(fixture: Fixture, prices: &str) -> Fixture {
    fixture.operate(sell(&fixture, prices));
    open(&fixture, "alpha", "EUR");
    fixture.operate(set_premium_class("ruby", "gold"));
    fixture
}

fn registered(prices: &str) -> Fixture {
    let fixture = selling(Fixture::new(), prices);
    let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
    fixture.operate(create(ruby).with_terms(PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() }));
    fixture
}

fn fee(fixture: &Fixture, command: fees::FeeCommand, period: u16) -> i64 {
    let asker = fees::FeeClient { registrar: RegistrarId(3), currency: None, token: None };
    let ask = fees::FeeQuery { command, period: years(period), phase: None };
    fees::check_fees(&fixture.view(), &asker, "ruby.example", &[ask]).unwrap().fees[0].lines[0].units
}

fn move_to(class: &str) -> Command {
    Command::DomainSetClass(DomainSetClass { name: "ruby.example".into(), class: class.into() })
}

#[test]
fn a_promotion_discounts_premium_years_only_if_it_names_their_class() {
    let prices = PRICES.replace("create = \"500.00\"", "create = \"standard\"");
    for (fixture, classes, total) in [
        (Fixture::at_level(1), r#"["standard"]"#, 5000),
        (Fixture::new(), r#"["standard"]"#, 500 + 9 * 50_000),
        (Fixture::new(), r#"["standard", "gold"]"#, 5000),
    ] {
        let five = r#"name = "five", from = "+0d", until = "+9d", price = { EUR = "5.00" }, years = 10"#;
        let fixture = selling(fixture, &format!("{prices}promotion = [{{ {five}, classes = {classes} }}]"));
        assert_eq!(fee(&fixture, fees::FeeCommand::Create, 10), total);
    }
}

#[test]
fn moving_a_domain_to_a_cheaper_class_needs_approval() {
    let fixture = registered(PRICES);
    for command in
        [add("ada", Role::Administrator), add("bob", Role::Administrator), add("fay", Role::Finance)]
    {
        fixture.operate(command);
    }
    assert_eq!(fixture.refused(&ALPHA, move_to("standard")), Refusal::NotOperator);
    assert_eq!(fixture.refused(&operator(), move_to("standard")), Refusal::ReasonMissing);
    assert!(matches!(fixture.refused(&staff("fay"), move_to("standard")), Refusal::NotPermitted { .. }));
    assert_eq!(fixture.refused(&staff("ada"), move_to("standard")), Refusal::ApprovalRequired);
    fixture.done(&staff("ada").with_reason("agreed"), request(move_to("standard")));
    assert_eq!(fee(&fixture, fees::FeeCommand::Renew, 1), 50_000);
    fixture.done(&staff("bob"), grant(1));
    assert_eq!(fee(&fixture, fees::FeeCommand::Renew, 1), 950);
    let message_text = "the registry moved ruby.example to the price class standard; reason: agreed";
    assert_eq!(texts(&fixture, &ALPHA).last().unwrap(), message_text);
}

#[test]
fn new_class_has_prices_and_is_never_more_expensive() {
    let fixture = registered(&with(
        r#"{ currency = "EUR", class = "bait", create = "1.00", renew = "1.00", transfer = "1.00", restore = "1.00" },
           { currency = "EUR", class = "bait", from = 2026-02-01T00:00:00Z, renew = "900.00" }"#,
    ));
    for (class, words) in [
        ("gold", "is in the class gold already"),
        ("tin", "tin has no price for renew in EUR"),
        ("bait", "renew would cost 900.00 EUR in place of 500.00 EUR on 2026-02-01"),
    ] {
        let refusal = fixture.refused(&operator_with_reason("agreed"), move_to(class));
        assert!(refusal.to_string().contains(words), "{refusal}");
    }
    fixture.done(&operator_with_reason("agreed"), move_to("standard"));
    assert_eq!(fee(&fixture, fees::FeeCommand::Renew, 1), 950);
}

#[test]
fn a_change_of_class_waits_for_the_upgrade() {
    let fixture = Fixture::at_level(1);
    let refusal = feature_level::refusal_for(
        &fixture.view(),
        &fixture.request(&operator_with_reason("agreed"), move_to("standard")),
    );
    assert_eq!(refusal.unwrap(), Some(Refusal::LevelNeeded { needed: 2, level: 1 }));
}
