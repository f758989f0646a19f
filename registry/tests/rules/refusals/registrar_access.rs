//! Tests refused changes to a registrar's networks and certificates, including those that would remove all restrictions
//! by accident.

use super::{Case, assert_cases};
use crate::fixture::*;
use registry::{
    Refusal,
    registrar::{self, AcceptedCertificate, AccessChange, RegistrarCreate},
};

/// A certificate that ends `seconds` after `START`; `None`: its end is unknown.
fn certificate(byte: u8, seconds: Option<i64>) -> AcceptedCertificate {
    AcceptedCertificate { fingerprint: [byte; 32], until: seconds.map(|s| START.plus_ms(s * SECOND)) }
}

fn change(access: AccessChange) -> registry::Command {
    edit_registrar("alpha", |it| it.access = access)
}

fn add(byte: u8, seconds: Option<i64>) -> AccessChange {
    AccessChange { add_certificate: Some(certificate(byte, seconds)), ..AccessChange::default() }
}

fn withdraw(byte: u8) -> AccessChange {
    AccessChange { withdraw_certificate: Some([byte; 32]), ..AccessChange::default() }
}

fn networks(allow: &[&str], disallow: &[&str]) -> AccessChange {
    let read = |texts: &[&str]| texts.iter().map(|text| text.parse().expect("a network")).collect();
    AccessChange { allow_from: read(allow), disallow_from: read(disallow), ..AccessChange::default() }
}

pub fn access() -> Vec<Case> {
    let fixture = Fixture::new();
    fixture.operate(change(add(1, None)));
    fixture.operate(change(networks(&["192.0.2.0/24"], &[])));
    let invalid =
        |field: &str, reason: &str| Refusal::RegistrarInvalid { field: field.into(), reason: reason.into() };
    let of = |access| match fixture.refused(&operator(), change(access)) {
        // compare only the beginning of long sentences, which end with advice
        Refusal::RegistrarInvalid { field, reason } => {
            let short = reason.split([',', ':']).next().unwrap_or_default();
            invalid(&field, short)
        }
        other => other,
    };
    let mut cases = vec![
        (of(withdraw(2)), invalid("certificate", "it is not among those that are accepted")),
        (of(withdraw(1)), invalid("certificate", "it is the only one")),
        (
            of(networks(&[], &["198.51.100.0/24"])),
            invalid("allow_from", "198.51.100.0/24 is not in the list"),
        ),
        (of(networks(&[], &["192.0.2.7/24"])), invalid("allow_from", "the list would be empty")),
        (fixture.refused(&ALPHA, change(add(2, None))), Refusal::NotOperator),
    ];
    let ended = fixture.refused(&operator(), change(add(2, Some(0))));
    cases.push((ended, invalid("certificate", &format!("it ended on {START}"))));
    fixture.operate(change(add(2, None)));
    cases.push((of(add(3, None)), invalid("certificate", "2 are accepted at a time; withdraw one")));
    let many: Vec<String> = (0..=registrar::NETWORKS_MAX).map(|n| format!("198.51.100.{n}/32")).collect();
    let many: Vec<&str> = many.iter().map(String::as_str).collect();
    cases.push((of(networks(&many, &[])), invalid("allow_from", "100 networks at most")));
    cases
}

#[test]
fn accidentally_removing_all_restrictions_is_refused() {
    assert_cases(access());
}

#[test]
fn a_certificate_is_replaced_without_a_gap() {
    let fixture = Fixture::new();
    let accepted = || {
        let (_, alpha) = registrar::by_handle(&fixture.view(), "alpha").expect("sound").expect("it exists");
        alpha.certificates.iter().map(|c| c.fingerprint[0]).collect::<Vec<_>>()
    };
    fixture.operate(change(add(1, Some(60))));
    fixture.operate(change(add(2, None)));
    assert_eq!(accepted(), [1, 2]);
    fixture.operate(change(withdraw(1)));
    assert_eq!(accepted(), [2]);
    let at_once = AccessChange { withdraw_certificate: Some([2; 32]), ..add(3, None) };
    fixture.operate(change(at_once));
    assert_eq!(accepted(), [3]);
    fixture.operate(change(AccessChange { no_certificate: true, ..AccessChange::default() }));
    assert!(accepted().is_empty());
}

#[test]
fn a_new_registrar_has_its_networks_in_one_form() {
    let fixture = Fixture::new();
    let allow_from = ["2001:db8::1/48", "192.0.2.9/24", "::ffff:192.0.2.0/120"];
    let allow_from = allow_from.iter().map(|text| text.parse().expect("a network")).collect();
    fixture.operate(create_registrar(RegistrarCreate { allow_from, ..registrar("delta") }));
    let (_, delta) = registrar::by_handle(&fixture.view(), "delta").expect("sound").expect("it exists");
    let shown: Vec<String> = delta.allow_from.iter().map(ToString::to_string).collect();
    assert_eq!(shown, ["192.0.2.0/24", "2001:db8::/48"]);
}
