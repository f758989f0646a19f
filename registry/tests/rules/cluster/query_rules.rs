//! Tests the stored blocks, rates and quotas of networks.

use crate::{
    auth::{
        four_eyes_approval::{approve, assert_waits, with_staff},
        users::staff,
    },
    engine::defects::tamper,
    fixture::*,
};
use registry::{
    Actor, Command, Outcome, Refusal, StampedRequest, Timestamp,
    engine::tables::QUERY_RULE,
    repository::{
        public_settings::{PublicSettings, PublicSettingsSet, QueryRate},
        query_rules::{self, QueryRule, QueryRuleAdd, QueryRuleRemove, QueryService, RULES_MAX},
    },
};
use storage::View;

const NETWORK: &str = "192.0.2.0/24";

pub fn block(network: &str, until: Option<Timestamp>) -> Command {
    let rule = QueryRule {
        network: network.parse().unwrap(),
        services: QueryService::ALL.into(),
        is_blocked: true,
        rate: None,
        quota: None,
        until,
    };
    Command::QueryRuleAdd(QueryRuleAdd { rule })
}

pub fn remove(network: &str) -> Command {
    Command::QueryRuleRemove(QueryRuleRemove { network: network.parse().unwrap() })
}

fn because(reason: &str) -> Actor {
    operator().with_reason(reason)
}

fn stored(view: &View) -> Vec<String> {
    let all = query_rules::all(view).unwrap();
    all.iter().map(|it| format!("{} {}", it.rule.network, it.reason)).collect()
}

/// A command that succeeds, with the state before it.
fn sample_of(command: Command) -> (View, StampedRequest) {
    let fixture = Fixture::new();
    fixture.done(&because("scraper"), block(NETWORK, None));
    let view = fixture.view();
    let request = fixture.request(&because("sample"), command);
    assert!(matches!(fixture.send(&request), Outcome::Done(_)));
    (view, StampedRequest { at: fixture.now(), request: request.into() })
}

pub fn adding_sample() -> (View, StampedRequest) {
    sample_of(block("2001:db8::/48", None))
}

pub fn removal_sample() -> (View, StampedRequest) {
    sample_of(remove(NETWORK))
}

#[test]
fn a_network_has_one_rule_which_only_staff_set_and_remove() {
    let fixture = Fixture::new();
    assert_eq!(fixture.refused(&ALPHA, block(NETWORK, None)), Refusal::NotOperator);
    assert_eq!(fixture.refused(&because(""), block(NETWORK, None)), Refusal::ReasonMissing);

    fixture.done(&because("first"), block(NETWORK, None));
    fixture.done(&because("second"), block(NETWORK, None));
    assert_eq!(stored(&fixture.view()), ["192.0.2.0/24 second"]);

    assert_eq!(fixture.refused(&ALPHA, remove(NETWORK)), Refusal::NotOperator);
    fixture.done(&operator(), remove(NETWORK));
    assert!(matches!(fixture.refused(&operator(), remove(NETWORK)), Refusal::NotFound { .. }));
}

#[test]
fn a_new_rule_removes_those_that_have_ended_but_a_repeat_does_not() {
    let fixture = Fixture::new();
    fixture.done(&because("lasting"), block(NETWORK, None));
    fixture.done(&because("brief"), block("10.0.0.0/8", Some(fixture.now().plus_ms(1000))));
    fixture.advance(1000);

    fixture.done(&because("lasting"), block(NETWORK, None));
    assert_eq!(stored(&fixture.view()).len(), 2);
    fixture.done(&because("new"), block("2001:db8::/48", None));
    assert_eq!(stored(&fixture.view()), ["192.0.2.0/24 lasting", "2001:db8::/48 new"]);
}

#[test]
fn an_edge_has_a_rule_without_its_reason() {
    let fixture = Fixture::new();
    fixture.done(&because("a complaint by Ada"), block(NETWORK, None));
    let edge = registry::public::copy_of(&fixture.view()).unwrap();
    assert_eq!(stored(&edge.view()), ["192.0.2.0/24 "]);
}

#[test]
fn only_a_rate_above_the_default_waits_for_approval_and_is_an_exemption() {
    let fixture = with_staff(Fixture::new());
    let limit = |services: &[QueryService], rate: Option<u32>| {
        let rule = QueryRule {
            network: NETWORK.parse().unwrap(),
            services: services.iter().copied().collect(),
            is_blocked: false,
            rate,
            quota: Some(1_000_000),
            until: None,
        };
        Command::QueryRuleAdd(QueryRuleAdd { rule })
    };

    let is_exemption = || {
        let edge = registry::public::copy_of(&fixture.view()).unwrap();
        query_rules::all(&edge.view()).unwrap()[0].is_exemption
    };

    fixture.done(&staff("ada"), block(NETWORK, None));
    fixture.done(&staff("ada"), limit(&QueryService::ALL, None));
    fixture.done(&staff("ada"), limit(&QueryService::ALL, Some(120)));
    fixture.done(&staff("ada"), limit(&[QueryService::Rdap], Some(600)));
    assert!(!is_exemption());

    let rdap = QueryRate { per_source: 10, per_network: 100 };
    let settings = PublicSettings { rdap, ..PublicSettings::default() };
    fixture.operate(Command::PublicSettingsSet(Box::new(PublicSettingsSet { settings })));
    assert!(!is_exemption(), "nobody has approved it");

    assert_waits(&fixture, limit(&QueryService::ALL, Some(121)));
    approve(&fixture, limit(&[QueryService::Das], Some(0)));
    assert_eq!(query_rules::all(&fixture.view()).unwrap()[0].rule.rate, Some(0));
    assert!(is_exemption());
    fixture.done(&staff("ada"), remove(NETWORK));
}

#[test]
fn a_full_table_refuses_only_a_new_network() {
    let fixture = Fixture::new();
    fixture.done(&because("first"), block(NETWORK, None));
    let mut row = query_rules::all(&fixture.view()).unwrap().remove(0);
    // Each command reads all rules, so commands would take too long.
    tamper(&fixture, |tx| {
        for number in 1..RULES_MAX {
            row.rule.network = format!("2001:db8:{number:x}::/48").parse().unwrap();
            tx.insert(&QUERY_RULE, &row.rule.network.to_string(), &row).unwrap();
        }
    });

    let refusal = fixture.refused(&because("new"), block("10.0.0.0/8", None));
    assert!(matches!(refusal, Refusal::RepositoryInvalid { .. }), "{refusal}");
    fixture.done(&because("replaced"), block(NETWORK, None));
    fixture.done(&operator(), remove(NETWORK));
    fixture.done(&because("new"), block("10.0.0.0/8", None));
}
