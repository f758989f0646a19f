//! Tests price classes: which years a promotion discounts, and how a registered name gets into a cheaper class.

use crate::{
    kit::*,
    operation::because,
    people::{add, grant, request, staff},
    prices::{class, texts, with},
    purchases::{PRICES, open, sell},
};
use registry::{
    Refusal, Verb,
    domain::{DomainClass, DomainCreate},
    level,
    money::{Terms, ask as fees},
    person::Role,
};

/// A zone in which the premium list has `ruby` as gold.
fn selling(kit: Kit, prices: &str) -> Kit {
    kit.done(&operator(), sell(&kit, prices));
    open(&kit, "alpha", "EUR");
    kit.done(&operator(), class("ruby", "gold"));
    kit
}

fn registered(prices: &str) -> Kit {
    let kit = selling(Kit::new(), prices);
    let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
    kit.done(&operator(), create(ruby).with_terms(Terms { is_gift: true, ..Terms::default() }));
    kit
}

fn fee(kit: &Kit, command: fees::Command, period: u16) -> i64 {
    let asker = fees::Asker { registrar: 3, currency: None, token: None };
    let ask = fees::Ask { command, period: years(period), phase: None };
    fees::ask(&kit.view(), &asker, "ruby.example", &[ask]).unwrap().answers[0].lines[0].units
}

fn move_to(class: &str) -> Verb {
    Verb::DomainClass(DomainClass { name: "ruby.example".into(), class: class.into() })
}

#[test]
fn a_promotion_discounts_premium_years_only_if_it_names_their_class() {
    let prices = PRICES.replace("create = \"500.00\"", "create = \"standard\"");
    for (kit, classes, total) in [
        (Kit::at_first_level(), r#"["standard"]"#, 5000),
        (Kit::new(), r#"["standard"]"#, 500 + 9 * 50_000),
        (Kit::new(), r#"["standard", "gold"]"#, 5000),
    ] {
        let five = r#"name = "five", from = "+0d", until = "+9d", price = { EUR = "5.00" }, years = 10"#;
        let kit = selling(kit, &format!("{prices}promotion = [{{ {five}, classes = {classes} }}]"));
        assert_eq!(fee(&kit, fees::Command::Create, 10), total);
    }
}

#[test]
fn two_people_move_a_name_to_a_cheaper_class() {
    let kit = registered(PRICES);
    for verb in [add("ada", Role::Administrator), add("bob", Role::Administrator), add("fay", Role::Finance)]
    {
        kit.done(&operator(), verb);
    }
    assert_eq!(kit.refused(&ALPHA, move_to("standard")), Refusal::NotOperator);
    assert_eq!(kit.refused(&operator(), move_to("standard")), Refusal::ReasonMissing);
    assert!(matches!(kit.refused(&staff("fay"), move_to("standard")), Refusal::NotPermitted { .. }));
    assert_eq!(kit.refused(&staff("ada"), move_to("standard")), Refusal::SecondPersonNeeded);
    kit.done(&staff("ada").because("agreed"), request(move_to("standard")));
    assert_eq!(fee(&kit, fees::Command::Renew, 1), 50_000);
    kit.done(&staff("bob"), grant(1));
    assert_eq!(fee(&kit, fees::Command::Renew, 1), 950);
    let said = "the registry moved ruby.example to the price class standard; reason: agreed";
    assert_eq!(texts(&kit, &ALPHA).last().unwrap(), said);
}

#[test]
fn the_new_class_has_prices_and_is_never_dearer() {
    let kit = registered(&with(
        r#"{ currency = "EUR", class = "bait", create = "1.00", renew = "1.00", transfer = "1.00", restore = "1.00" },
           { currency = "EUR", class = "bait", from = 2026-02-01T00:00:00Z, renew = "900.00" }"#,
    ));
    for (class, words) in [
        ("gold", "is in the class gold already"),
        ("tin", "tin has no price for renew in EUR"),
        ("bait", "renew would cost 900.00 EUR in place of 500.00 EUR on 2026-02-01"),
    ] {
        let refusal = kit.refused(&because("agreed"), move_to(class));
        assert!(refusal.to_string().contains(words), "{refusal}");
    }
}

#[test]
fn a_change_of_class_waits_for_level_2() {
    let kit = Kit::at_first_level();
    let refusal = level::refuses(&kit.view(), &kit.command(&because("agreed"), move_to("standard")));
    assert_eq!(refusal.unwrap(), Some(Refusal::LevelNeeded { needed: 2, level: 1 }));
}
