//! The lock of a dispute keeps the registrant and the name servers.

use super::*;
use registry::{contact::ContactData, domain::DomainCreate, engine::feature_level::NEWEST};

/// `a.test` has a name server of alpha and one of beta, and case 1 has taken this measure.
fn restricted(fixture: Fixture, category: Category, measure: Measure) -> Fixture {
    let fixture = fixture.with_contacts();
    fixture.done(&ALPHA, create_host("ns.own.invalid", &[]));
    fixture.done(&BETA, create(domain("farm.example")));
    fixture.done(&BETA, create_host("ns.farm.example", &["208.77.190.196"]));
    let name_servers = name_servers(&["ns.own.invalid", "ns.farm.example"]);
    fixture.done(&ALPHA, create(DomainCreate { name_servers, ..thick("a.test") }));
    fixture.operate(open_case(new_case(category, &["a.test"], Some(measure))));
    fixture
}

fn changes(fixture: &Fixture) -> [Command; 2] {
    let data = ContactData { voice: None, ..contact_data() };
    [rename_host("ns.own.invalid", "ns.thief.invalid"), update_contact(fixture, "reg-1", &data)]
}

#[track_caller]
fn assert_covered(fixture: &Fixture) {
    for change in changes(fixture) {
        let refusal = fixture.refused(&ALPHA, change);
        assert_eq!((refusal.reason(), refusal.code()), ("status_prohibits", 2304));
        assert!(refusal.to_string().contains("staff can still change it"), "{refusal}");
    }
}

fn change_all(fixture: &Fixture, by: &Actor) {
    changes(fixture).into_iter().for_each(|change| drop(fixture.done(by, change)));
}

pub fn refusal() -> Case {
    let fixture = restricted(Fixture::new(), Category::Urs, Measure::Lock);
    let expected =
        Refusal::ObjectCovered { name: "ns.own.invalid".into(), status: "serverUpdateProhibited".into() };
    (fixture.refused(&ALPHA, rename_host("ns.own.invalid", "ns.thief.invalid")), expected)
}

#[test]
fn a_dispute_covers_the_registrant_and_the_sponsors_hosts_until_it_ends() {
    for (category, measure) in [
        (Category::Urs, Measure::Lock),
        (Category::CourtOrder, Measure::Lock),
        (Category::Udrp, redirect("ns.urs.invalid")),
    ] {
        let fixture = restricted(Fixture::new(), category, measure);
        assert_covered(&fixture);
        fixture.done(&BETA, rename_host("ns.farm.example", "ns2.farm.example"));

        fixture.done(&operator().with_reason("decided"), close(1));
        change_all(&fixture, &ALPHA);
    }
}

/// With over 100 restricted domains, the object's links decide.
#[test]
fn a_dispute_covers_a_host_behind_many_that_do_not() {
    const HOST: &str = "ns.own.example";
    for measure in [Measure::Lock, redirect("ns.urs.invalid")] {
        let fixture = Fixture::new();
        assert!(registry::indexes::has_objects(&fixture.view()).unwrap());
        fixture.done(&ALPHA, create(domain("own.example")));
        fixture.done(&ALPHA, create_host(HOST, &["208.77.190.196"]));
        let hosted = |name: &str| create_delegated(name, &[HOST]);

        let others: Vec<String> = (0..101).map(|number| format!("beta-{number}.example")).collect();
        let others: Vec<&str> = others.iter().map(String::as_str).collect();
        others.iter().for_each(|name| drop(fixture.done(&BETA, hosted(name))));
        fixture.operate(open_case(new_case(Category::CourtOrder, &others, Some(Measure::Lock))));
        fixture.done(&ALPHA, hosted("zebra.example"));
        fixture.operate(open_case(new_case(Category::Udrp, &["zebra.example"], Some(measure))));

        let rename = || rename_host(HOST, "ns2.own.example");
        assert!(matches!(fixture.refused(&ALPHA, rename()), Refusal::ObjectCovered { .. }));
        fixture.done(&operator().with_reason("decided"), close(2));
        fixture.done(&ALPHA, rename());
    }
}

#[test]
fn staff_can_change_what_a_dispute_covers() {
    let fixture = restricted(Fixture::new(), Category::Urs, Measure::Lock);
    change_all(&fixture, &operator().with_reason("the hoster moves"));
}

#[test]
fn neither_a_hold_nor_a_lock_for_abuse_covers_anything() {
    change_all(&restricted(Fixture::new(), Category::Urs, Measure::Hold), &ALPHA);
    change_all(&restricted(Fixture::new(), Category::Phishing, Measure::Lock), &ALPHA);
}

#[test]
fn an_earlier_dispute_gets_its_cover_with_the_upgrade() {
    change_all(&restricted(Fixture::at_level(4), Category::Urs, Measure::Lock), &ALPHA);

    let fixture = restricted(Fixture::at_level(4), Category::Urs, Measure::Lock);
    fixture.operate(raise_level(NEWEST));
    assert_covered(&fixture);
}
