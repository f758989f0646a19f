//! The fee that falls in steps from the release of a name.

use crate::{
    billing::charges::{PRICES, sell},
    domain::expiry::{drop_list, run_until},
    fixture::*,
    idn_variants::{ascii, set_tables},
    refusals::domain_lifecycle::{delete, statuses},
};
use registry::{
    Actor, Command, Refusal, Timestamp,
    billing::{
        self, Currency, Decimal, FeeLimit, PurchaseTerms, Reconciliation,
        pricing::fee_check::{FeeClient, FeeCommand, FeeQuery, check_fees},
    },
    domain::{DomainCreate, check::availability_with},
    engine::{feature_level, tables::RELEASED_LABEL},
    tld::{Policy, TldCreate},
    view::ViewCache,
};
use storage::Read;

pub const KEY: &str = "drop_fee = { hours = 24, EUR = ['500.00', '100.00'], USD = ['550.00', '110.00'] }";
const FREE_AT_ONCE: &str = "redemption_days = 0\nrestore_report_days = 0\npending_delete_days = 0";
const NAME: &str = "a.example";

fn euro() -> Currency {
    Currency::parse("EUR").unwrap()
}

fn policy(keys: &str) -> Policy {
    crate::billing::scenarios::policy(&format!("{PRICES}{keys}").parse().unwrap(), START)
}

/// A create costs 12.00 EUR.
fn registry(keys: &str) -> Fixture {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, &format!("{PRICES}{keys}")));
    for registrar in ["alpha", "beta"] {
        fixture.operate(set_account(registrar, euro(), Some(1_000_000)));
    }
    fixture
}

/// Commands that leave a name with a drop fee, in a TLD of its own.
pub fn release_commands() -> [(Actor, Command); 4] {
    let policy = policy(&format!("{KEY}\n{FREE_AT_ONCE}\nadd_grace_days = 0"));
    [
        (operator(), set_account("gamma", euro(), Some(1_000_000))),
        (operator(), create_tld(TldCreate { name: "drop".into(), roid_suffix: "DROP".into(), policy })),
        (GAMMA, create(domain("a.drop"))),
        (GAMMA, delete("a.drop")),
    ]
}

/// Returns when the name is free.
fn create_and_delete(fixture: &Fixture, text: &str) -> Timestamp {
    fixture.done(&ALPHA, create(domain(text)));
    fixture.advance(10 * DAY);
    fixture.done(&ALPHA, delete(text));
    fixture.now().plus_days(35)
}

fn quote(fixture: &Fixture, text: &str) -> Vec<i64> {
    let client = FeeClient { registrar: BETA.registrar().unwrap(), currency: None, token: None };
    let query = FeeQuery { command: FeeCommand::Create, period: None, phase: None };
    let fees = check_fees(&fixture.view(), &client, text, &[query]).unwrap();
    fees.fees[0].lines.iter().map(|line| line.units).collect()
}

fn buy(text: &str, max: &str) -> Command {
    let fee = Some(FeeLimit { amount: Decimal::parse(max).unwrap(), currency: None });
    create(domain(text)).with_terms(PurchaseTerms { fee, ..PurchaseTerms::default() })
}

fn paid_by_beta(fixture: &Fixture) -> i64 {
    -billing::account(&fixture.view(), BETA.registrar().unwrap(), euro()).unwrap().unwrap().balance
}

fn rows(fixture: &Fixture) -> usize {
    fixture.view().range(&RELEASED_LABEL, ..).count()
}

#[test]
fn it_falls_from_the_due_time_whether_or_not_the_purge_has_run() {
    for runs_tasks in [true, false] {
        let fixture = registry(KEY);
        let release = create_and_delete(&fixture, NAME);
        assert_eq!(quote(&fixture, NAME), [1200, 50_000]);

        for (ms, fee) in [(0, Some(50_000)), (DAY - 1, Some(50_000)), (DAY, Some(10_000)), (2 * DAY, None)] {
            fixture.set(release.plus_ms(ms));
            fixture.heartbeat();
            if runs_tasks {
                run_until(&fixture, fixture.now());
                assert_eq!(drop_list(&fixture) == [(NAME.to_owned(), release, false)], fee.is_some());
            }
            assert_eq!(quote(&fixture, NAME).get(1).copied(), fee, "{ms}");

            let check = |asks_fees| {
                availability_with(&fixture.view(), &ViewCache::default(), &BETA, NAME, None, asks_fees)
            };
            assert_eq!(check(false).unwrap().is_some(), fee.is_some());
            assert_eq!(check(true).unwrap(), None);
        }

        fixture.done(&BETA, create(domain(NAME)));
        run_until(&fixture, fixture.now());
        assert_eq!((paid_by_beta(&fixture), rows(&fixture)), (1200, 0));
    }
}

#[test]
fn nobody_pays_more_than_stated_and_a_delete_neither_refunds_nor_restarts_it() {
    let fixture = registry(KEY);
    let release = create_and_delete(&fixture, NAME);
    fixture.set(release.plus_ms(DAY - 1));
    assert!(matches!(fixture.refused(&BETA, create(domain(NAME))), Refusal::FeeRequired { .. }));
    assert!(matches!(fixture.refused(&BETA, buy(NAME, "511.99")), Refusal::FeeTooLow { .. }));
    fixture.done(&BETA, buy(NAME, "512.00"));
    assert!(drop_list(&fixture).is_empty());
    fixture.done(&BETA, delete(NAME));
    assert_eq!(paid_by_beta(&fixture), 50_000);

    fixture.advance(1);
    fixture.done(&BETA, buy(NAME, "512.00"));
    assert_eq!(paid_by_beta(&fixture), 50_000 + 11_200);
    assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), [""; 0]);
    crate::engine::determinism::assert_consistent(&fixture.view());
}

#[test]
fn only_a_delete_after_the_add_grace_period_starts_it() {
    let fixture = registry(&format!("{KEY}\n{FREE_AT_ONCE}"));
    fixture.done(&ALPHA, create(domain(NAME)));
    fixture.done(&ALPHA, delete(NAME));
    assert_eq!(rows(&fixture), 0);
    create_and_delete(&fixture, NAME);
    assert_eq!(quote(&fixture, NAME), [1200, 50_000]);

    let for_beta = create(DomainCreate { sponsor: Some("beta".into()), ..domain(NAME) });
    let waiver = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    fixture.done(&operator().with_reason("court order"), for_beta.with_terms(waiver));
    assert_eq!(paid_by_beta(&fixture), 0);
}

#[test]
fn a_delete_in_a_grace_period_that_an_outage_has_extended_does_not_start_it() {
    let fixture = registry(&format!("{KEY}\noutage_pause_hours = 12")).with_domain(NAME);
    run_until(&fixture, START.plus_days(8));
    fixture.done(&ALPHA, delete(NAME));
    assert_eq!(quote(&fixture, NAME), [1200]);
}

#[test]
fn the_late_release_of_a_held_new_name_does_not_start_it() {
    let fixture = registry(KEY).with_domain(NAME);
    fixture.done(&operator().with_reason("fraud"), statuses(NAME, &["serverHold"], &[]));
    fixture.done(&ALPHA, delete(NAME));
    assert_eq!(quote(&fixture, NAME), [1200]);
    run_until(&fixture, START.plus_days(30));
    fixture.done(&BETA, create(domain(NAME)));
}

#[test]
fn every_variant_costs_it() {
    for labels in [["café", "cafe"], ["cafe", "café"], ["café", "cafè"]] {
        let [released, variant] = labels.map(|label| ascii(&format!("{label}.example")));
        let fixture = registry(KEY);
        set_tables(&fixture, "example", &["fr"], |_| {});
        fixture.set(create_and_delete(&fixture, &released));
        fixture.heartbeat();
        assert_eq!(quote(&fixture, &variant), [1200, 50_000]);
        fixture.done(&BETA, buy(&variant, "512.00"));
        assert_eq!(paid_by_beta(&fixture), 51_200);

        fixture.done(&BETA, delete(&variant));
        run_until(&fixture, fixture.now());
        assert_eq!(drop_list(&fixture), [(released, fixture.now(), false)]);
    }
}

#[test]
fn running_steps_follow_the_policy() {
    let fixture = registry(KEY);
    let release = create_and_delete(&fixture, NAME);
    run_until(&fixture, release);
    fixture.operate(set_policy(&fixture, "example", policy(&KEY.replace("24", "48"))));
    run_until(&fixture, release.plus_days(3));
    assert_eq!(quote(&fixture, NAME), [1200, 10_000]);

    fixture.operate(set_policy(&fixture, "example", policy("")));
    assert_eq!(quote(&fixture, NAME), [1200]);
    run_until(&fixture, release.plus_days(4));
    assert_eq!(rows(&fixture), 0);
}

#[test]
fn without_the_key_a_release_leaves_nothing() {
    let fixture = registry("");
    run_until(&fixture, create_and_delete(&fixture, NAME));
    assert_eq!((quote(&fixture, NAME), rows(&fixture)), (vec![1200], 0));
    assert!(drop_list(&fixture).is_empty());
}

#[test]
fn its_steps_are_validated_and_need_the_feature_level() {
    for (keys, must) in [
        (KEY.replace("24", "0"), "at least 1 hour"),
        (KEY.replace("100.00", "600.00"), "never rise"),
        (KEY.replace("100.00", "0.00"), "above 0"),
        (KEY.replace(", '110.00'", ""), "USD lacks some"),
        (KEY.replace("USD", "CHF"), "CHF is not"),
        (format!("{KEY}\npending_create_days = 5"), "can't be reserved"),
    ] {
        let errors = policy(&keys).errors();
        assert!(errors.iter().any(|error| error.must.contains(must)), "{keys}: {errors:?}");
    }

    let (_, text) = policy(KEY).pairs().into_iter().find(|(key, _)| *key == "drop_fee").unwrap();
    assert_eq!(policy(&format!("drop_fee = {text}")), policy(KEY));

    let old = Fixture::at_level(6);
    let request = old.request(&operator(), set_policy(&old, "example", policy(KEY)));
    let refusal = feature_level::refusal_for(&old.view(), &request).unwrap();
    assert_eq!(refusal, Some(Refusal::LevelNeeded { needed: 7, level: 6 }));
}
