//! Tests what registrars can rely on from feature level 2 on: prices have no gaps, and nobody gets around the notice.

use crate::{
    billing::{
        charges::{PRICES, open, sell},
        price_safeguards::{texts, with},
        scenarios::policy,
    },
    domain::operator_actions::operator_with_reason,
    fixture::*,
};
use registry::{
    Command, Refusal,
    billing::{Currency, PurchaseTerms},
    domain::DomainCreate,
    tld::TldCreate,
};

const HOLD: &str = "at_expiry = \"hold\"\nauto_renew_grace_days = 0\n";
const NO_NOTICE: &str = "notice_days = { create = 0, renew = 0 }\n";
const MARCH: &str = "2026-03-01T00:00:00Z";
const JUNE: &str = "2026-06-01T00:00:00Z";

/// Level 1 accepts the command that `prepare` returns. Level 2 refuses it with these words.
fn assert_newly_refused(words: &str, prepare: impl Fn(&Fixture) -> Command) {
    let first = Fixture::at_level(1);
    let second = Fixture::new();
    first.done(&operator_with_reason("board"), prepare(&first));
    let refusal = second.refused(&operator_with_reason("board"), prepare(&second));
    assert!(refusal.to_string().contains(words), "{refusal}");
}

fn assert_change_refused(old: &str, new: &str, words: &str) {
    assert_newly_refused(words, |fixture| {
        fixture.operate(sell(fixture, old));
        open(fixture, "alpha", "EUR");
        sell(fixture, new)
    });
}

/// Neither an existing TLD nor a new one can get this policy.
fn assert_policy_refused(text: &str, words: &str) {
    assert_change_refused("", text, words);
    let policy = policy(&text.parse().unwrap(), START);
    let zone = TldCreate { name: "new".into(), roid_suffix: "NEW".into(), policy };
    assert_newly_refused(words, |_| create_tld(zone.clone()));
}

/// A price list in which one price counts only under a condition, and again from June on.
fn with_gap(column: &str, condition: &str) -> String {
    let rows = ["create", "renew", "transfer", "restore"].map(|word| {
        let from = if word == column { format!("from = {JUNE},") } else { String::new() };
        format!(r#"{{ currency = "EUR", {from} {word} = "9.00" }}"#)
    });
    let before = format!(r#"{{ currency = "EUR", {condition}, {column} = "9.00" }}"#);
    format!("currencies = [\"EUR\"]\nprice = [{before}, {}]\n", rows.join(", "))
}

fn icann(text: &str) -> String {
    format!("icann = true\n{text}")
}

fn promotion(keys: &str) -> String {
    icann(&format!("{PRICES}promotion = [{{ name = \"spring\", from = \"+0d\", percent = 10, {keys} }}]"))
}

#[test]
fn no_price_that_a_name_needs_has_a_gap() {
    for (keys, column) in [("", "restore"), ("", "transfer"), (HOLD, "renew")] {
        let words = format!("for {column} in EUR, class standard, at 2026-03-01");
        assert_policy_refused(&(with_gap(column, &format!("until = {MARCH}")) + keys), &words);
    }
    let phases = format!(r#"phases = [{{ phase = "landrush", from = "+0d", until = {MARCH} }}]"#);
    assert_policy_refused(&(with_gap("renew", "phase = \"landrush\"") + &phases), "at 2026-03-01");
}

#[test]
fn only_a_new_class_can_begin_later() {
    let later = PRICES.replace("\"gold\",", &format!("\"gold\", from = {JUNE},"));
    assert_change_refused(PRICES, &later, "for renew in EUR, class gold, at 2026-01-01");
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, &later));
}

#[test]
fn a_name_that_does_not_renew_itself_keeps_a_currency_with_its_prices() {
    let prepare = |fixture: &Fixture| {
        fixture.operate(sell(fixture, &(PRICES.replace(r#""EUR", "USD""#, r#""USD", "EUR""#) + HOLD)));
        open(fixture, "alpha", "EUR");
        fixture.operate(set_premium_class("ruby", "gold"));
        let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
        fixture
            .operate(create(ruby).with_terms(PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() }));
    };
    let currency = Currency::parse("USD").unwrap();
    let account = set_account("alpha", currency, None);
    for command in [account, move_domain("ruby.example", "beta")] {
        assert_newly_refused("gold", |fixture| {
            prepare(fixture);
            command.clone()
        });
    }
}

#[test]
fn the_contract_sets_the_least_notice() {
    let short = icann(NO_NOTICE) + PRICES;
    assert_policy_refused(&short, "at least 30 for create and 180 for renew");
    let fixture = Fixture::at_level(1);
    fixture.operate(sell(&fixture, &short));
    fixture.operate(raise_level(2));
    let doubled = sell(&fixture, &icann(&PRICES.replace("9.50", "19.00")));
    assert!(matches!(fixture.refused(&operator_with_reason("board"), doubled), Refusal::PriceNotice { .. }));
    fixture.operate(sell(&fixture, &icann(PRICES)));
}

#[test]
fn under_contract_a_price_ends_only_with_notice() {
    let until = |end: &str| icann(&with_gap("create", &format!("until = {end}")));
    assert_change_refused(&until(JUNE), &until("\"+29d\""), "keep one in EUR for create until 2026-01-31");
    assert_change_refused(&until(JUNE), &icann(""), "keep at least one currency");
    let fixture = Fixture::new();
    for end in [JUNE, MARCH] {
        fixture.operate(sell(&fixture, &until(end)));
    }
    // a class without names can go at once
    let fixture = Fixture::new();
    let tin = r#"{ currency = "EUR", class = "tin", create = "1.00", renew = "1.00", transfer = "1.00", restore = "1.00" }"#;
    fixture.operate(sell(&fixture, &icann(&with(tin))));
    let Command::PolicySet(mut set) = sell(&fixture, &icann(PRICES)) else { panic!("sell sets a policy") };
    set.checked_at = Some(0);
    fixture.operate(Command::PolicySet(set));
}

#[test]
fn under_contract_a_discount_of_renewals_is_short_and_for_all() {
    let long = promotion(r#"on = ["auto_renew"], until = "+181d""#);
    for wrong in [&long, &promotion(r#"on = ["renew"], until = "+9d", registrars = ["alpha"]"#)] {
        assert_policy_refused(wrong, "offer spring, a discount of renewals, to all");
    }
    let fixture = Fixture::at_level(1);
    fixture.operate(sell(&fixture, &long));
    fixture.operate(raise_level(2));
    for right in [long, promotion(r#"on = ["renew"], until = "+180d""#), promotion(r#"until = "+999d""#)] {
        fixture.operate(sell(&fixture, &right));
    }
}

#[test]
fn lower_fee_threshold_needs_a_reason_and_is_notified() {
    let over = |sum: u16| format!("{PRICES}fee_over = {{ EUR = \"{sum}.00\" }}");
    assert_change_refused(&icann(&over(90)), &icann(&over(50)), "must not fall to 50.00 EUR");
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "EUR");
    open(&fixture, "beta", "USD");
    let refusal = fixture.refused(&operator(), sell(&fixture, &over(50)));
    assert!(refusal.to_string().contains("must come with a reason"), "{refusal}");
    fixture.done(&operator_with_reason("board"), sell(&fixture, &over(50)));
    fixture.operate(sell(&fixture, &over(90)));
    let message_text =
        "from now on, a command in example that costs more than 50.00 EUR must state its fee; reason: board";
    assert_eq!(texts(&fixture, &ALPHA), [message_text]);
    assert_eq!(texts(&fixture, &BETA), [""; 0]);
}

#[test]
fn a_row_of_the_class_standard_can_not_refer_to_that_class() {
    let own = with(r#"{ currency = "EUR", registrar = "alpha", create = "10.00", renew = "standard" }"#);
    assert_policy_refused(&own, "leave out renew to get the general price");
}

#[test]
fn under_contract_a_price_cut_hides_no_withdrawn_period() {
    let one_year = icann(&PRICES.replace(r#"renew = "9.50""#, r#"renew = { 1 = "9.49" }"#));
    assert_change_refused(&icann(PRICES), &one_year, "keep one in EUR for create, 3 years until");
}
