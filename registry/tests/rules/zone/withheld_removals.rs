//! The zone's guard withholds only the removals of their sources, and a name's state says so.

use crate::{
    auth::{
        four_eyes_approval::with_staff,
        users::{grant, request_as_ada, staff},
    },
    fixture::*,
    refusals::domain_lifecycle::{delete, restore, statuses},
    zone::publication::{decide, dns, publish, published, start},
};
use registry::{
    Actor, Command, Refusal, RegistrarId,
    domain::{DomainCreate, DomainUpdate, NameCondition, RestoreOp, name_state},
    engine::{event::Event, tables::JOURNAL},
    integrity,
    poll::message::PollMessage,
    tld::{AtExpiry, DataModel, HostModel, Percent, Policy, TldCreate},
    zone::{self, DnsState, PublishedZone, RemovalSource, ZoneDecision, ZoneFollower},
};
use std::ops::Range;
use storage::Read;

const OF_ALPHA: RemovalSource = RemovalSource::Registrar(RegistrarId(3));

fn example(fixture: &Fixture) -> PublishedZone {
    zone::by_name(&fixture.view(), &name("example")).unwrap().unwrap()
}

fn withheld(fixture: &Fixture) -> Vec<(RemovalSource, u64)> {
    example(fixture).withheld().collect()
}

fn dns_state(fixture: &Fixture, domain: &str) -> DnsState {
    name_state(&fixture.view(), &name(domain)).unwrap().dns.state
}

fn register(fixture: &Fixture, by: &Actor, text: &str) {
    fixture.done(by, create_delegated(text, &["ns.x.invalid"]));
}

fn hold_by_staff(fixture: &Fixture, domain: &str) {
    fixture.done(&operator().with_reason("phishing"), statuses(domain, &["serverHold"], &[]));
}

fn hold_by_alpha(fixture: &Fixture, numbers: Range<usize>) {
    for n in numbers {
        fixture.done(&ALPHA, statuses(&format!("n{n}.example"), &["clientHold"], &[]));
    }
}

/// Alpha deletes all its 31 names. `new.example` is in its add grace period, so it is purged.
fn after_mass_deletion() -> (Fixture, ZoneFollower) {
    let (fixture, mut follower) = start(30);
    register(&fixture, &BETA, "phish.example");
    fixture.advance(10 * DAY);
    register(&fixture, &ALPHA, "new.example");
    publish(&fixture, &mut follower);

    for n in 0..30 {
        fixture.done(&ALPHA, delete(&format!("n{n}.example")));
    }
    fixture.done(&ALPHA, delete("new.example"));
    publish(&fixture, &mut follower);
    (fixture, follower)
}

#[test]
fn one_registrars_mass_deletion_stops_nobody_else() {
    let (fixture, mut follower) = after_mass_deletion();
    assert_eq!((withheld(&fixture), example(&fixture).delegations), (vec![(OF_ALPHA, 31)], 32));
    assert!(example(&fixture).is_held());
    assert_eq!(["n0.example", "new.example"].map(|it| dns_state(&fixture, it)), [DnsState::Withheld; 2]);

    register(&fixture, &BETA, "honest.example");
    hold_by_staff(&fixture, "phish.example");
    assert_eq!(dns_state(&fixture, "honest.example"), DnsState::Entering);
    assert_eq!(dns_state(&fixture, "phish.example"), DnsState::Leaving);
    publish(&fixture, &mut follower);
    let content = published(&fixture.view(), &name("example"));
    assert!(content.contains_key(&name("honest.example")) && !content.contains_key(&name("phish.example")));
    assert_eq!(dns_state(&fixture, "phish.example"), DnsState::Absent);
    assert!(integrity::check_view(&fixture.view()).unwrap().findings.is_empty());

    // Neither a new hour nor another check lets them out.
    fixture.advance(DAY);
    fixture.operate(decide("example", ZoneDecision::Discard));
    publish(&fixture, &mut follower);
    assert_eq!(withheld(&fixture), [(OF_ALPHA, 31)]);

    fixture.operate(decide("example", ZoneDecision::Approve));
    assert!(!example(&fixture).is_held());
    publish(&fixture, &mut ZoneFollower::default());
    assert_eq!((withheld(&fixture), example(&fixture).delegations), (Vec::new(), 1));
}

#[test]
fn a_restore_or_a_new_registration_ends_a_withheld_removal() {
    let (fixture, mut follower) = after_mass_deletion();
    fixture.done(&ALPHA, create(domain("new.example")));
    for n in 0..25 {
        fixture.done(&ALPHA, restore(&format!("n{n}.example"), RestoreOp::Request));
    }
    publish(&fixture, &mut follower);
    assert_eq!(withheld(&fixture), [(OF_ALPHA, 5)]);
    assert_eq!(dns_state(&fixture, "new.example"), DnsState::Absent);
    assert_eq!(dns_state(&fixture, "n0.example"), DnsState::Published);

    // The rest is within the allowance.
    fixture.operate(decide("example", ZoneDecision::Discard));
    publish(&fixture, &mut follower);
    assert_eq!((example(&fixture).is_held(), example(&fixture).delegations), (false, 26));
}

#[test]
fn staff_have_their_own_allowance() {
    let (fixture, mut follower) = start(60);
    hold_by_alpha(&fixture, 0..10);
    publish(&fixture, &mut follower);
    hold_by_alpha(&fixture, 10..15);
    publish(&fixture, &mut follower);
    assert_eq!((withheld(&fixture), example(&fixture).delegations), (vec![(OF_ALPHA, 5)], 50));

    // The first of these has a withheld removal, and the hold doesn't change its delegation.
    (14..24).for_each(|n| hold_by_staff(&fixture, &format!("n{n}.example")));
    publish(&fixture, &mut follower);
    assert_eq!((withheld(&fixture), example(&fixture).delegations), (vec![(OF_ALPHA, 4)], 40));
    assert_eq!(zone::removals_left(&fixture.view(), &name("example"), fixture.now()).unwrap(), Some(0));

    hold_by_staff(&fixture, "n24.example");
    publish(&fixture, &mut follower);
    assert_eq!(withheld(&fixture), [(RemovalSource::Staff, 1), (OF_ALPHA, 4)]);

    let policy = Policy { dns: dns("example"), dns_shrink_max: Percent(100), ..Policy::default() };
    fixture.operate(set_policy(&fixture, "example", policy));
    publish(&fixture, &mut follower);
    assert_eq!((withheld(&fixture), example(&fixture).delegations), (Vec::new(), 35));
    // A script that corrects the cause and then discards still works.
    fixture.operate(decide("example", ZoneDecision::Discard));
}

#[test]
fn staffs_removal_of_name_servers_does_not_wait_for_the_sponsors_removals() {
    let (fixture, mut follower) = start(12);
    hold_by_alpha(&fixture, 0..11);
    publish(&fixture, &mut follower);

    let mut update = DomainUpdate { name: "n11.example".into(), ..DomainUpdate::default() };
    update.rem.hosts = name_servers(&["ns.x.invalid"]);
    let staff = operator().with_reason("phishing");
    fixture.done(&staff, Command::DomainUpdate(Box::new(update)));
    // Any other change by staff leaves a removal with its source.
    fixture.done(&staff, statuses("n0.example", &["serverTransferProhibited"], &[]));
    publish(&fixture, &mut follower);
    assert_eq!(
        (dns_state(&fixture, "n11.example"), withheld(&fixture)),
        (DnsState::Absent, vec![(OF_ALPHA, 11)])
    );

    let page = zone::withheld_after(&fixture.view(), &example(&fixture), Some(&name("n1.example")), 2);
    assert_eq!(page.unwrap(), [(name("n10.example"), OF_ALPHA), (name("n2.example"), OF_ALPHA)]);
}

#[test]
fn a_withheld_name_keeps_its_glue() {
    let fixture = Fixture::new();
    let policy = Policy { hosts: HostModel::Attributes, dns: dns("shop"), ..Policy::default() };
    let shop = TldCreate { policy, ..new_tld("shop", DataModel::Minimum, &[], "SHOP") };
    fixture.operate(create_tld(shop));
    for n in 0..11 {
        let name_servers = host_attribute(&format!("ns1.n{n}.shop"), &["208.77.190.196"]);
        fixture.done(&ALPHA, create(DomainCreate { name_servers, ..domain(&format!("n{n}.shop")) }));
    }
    let mut follower = ZoneFollower::default();
    let mut content = || {
        publish(&fixture, &mut follower);
        published(&fixture.view(), &name("shop"))
    };
    let before = content();
    assert_eq!(before[&name("ns1.n0.shop")].addresses.len(), 1);

    // The addresses are purged with their domains.
    for n in 0..11 {
        fixture.done(&ALPHA, delete(&format!("n{n}.shop")));
    }
    assert_eq!(content(), before);

    fixture.operate(decide("shop", ZoneDecision::Approve));
    assert_eq!(Vec::from_iter(content().into_keys()), [name("a.nic.shop")]);
}

#[test]
fn a_hold_comes_before_a_deadline_and_a_frozen_zone_keeps_the_name() {
    let (fixture, mut follower) = start(1);
    let policy = Policy {
        dns: dns("example"),
        at_expiry: AtExpiry::Hold,
        auto_renew_grace_days: 0,
        expired_hold_days: 30,
        ..Policy::default()
    };
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture.advance(360 * DAY);
    fixture.operate(decide("example", ZoneDecision::Freeze));
    hold_by_staff(&fixture, "n0.example");
    publish(&fixture, &mut follower);

    let state = name_state(&fixture.view(), &name("n0.example")).unwrap();
    let expiry = Some(START.plus_years(1));
    assert_eq!(state.conditions, [(NameCondition::ServerHold, None), (NameCondition::Expiring, expiry)]);
    assert_eq!((state.dns.state, state.dns.is_paused), (DnsState::Leaving, true));
}

#[test]
fn a_registrar_is_told_and_staff_release_one_source() {
    let (fixture, mut follower) = start(60);
    let notices = || {
        let notice = |event| match event {
            Event::Notice { to, message: PollMessage::RemovalsWithheld { names, is_released, .. } } => {
                Some((to, names, is_released))
            }
            _ => None,
        };
        Vec::from_iter(
            fixture.view().range(&JOURNAL, ..).flat_map(|row| row.unwrap().1.events).filter_map(notice),
        )
    };
    hold_by_alpha(&fixture, 0..30);
    (30..60).for_each(|n| hold_by_staff(&fixture, &format!("n{n}.example")));
    publish(&fixture, &mut follower);
    assert_eq!(notices(), [(RegistrarId(3), 30, false)]);

    let release = || decide("example", ZoneDecision::Release(OF_ALPHA));
    fixture.operate(release());
    publish(&fixture, &mut follower);
    assert_eq!(withheld(&fixture), [(RemovalSource::Staff, 30)]);
    assert_eq!(notices()[1..], [(RegistrarId(3), 30, true)]);
    assert_eq!(fixture.refused(&operator(), release()).reason(), "zone_state");
}

#[test]
fn an_approval_ends_if_other_removals_are_withheld() {
    for decision in [ZoneDecision::Approve, ZoneDecision::Release(OF_ALPHA)] {
        let (fixture, mut follower) = start(60);
        let fixture = with_staff(fixture);
        hold_by_alpha(&fixture, 0..30);
        publish(&fixture, &mut follower);
        let number = request_as_ada(&fixture, decide("example", decision));

        // Their number stays the same.
        fixture.done(&ALPHA, statuses("n0.example", &[], &["clientHold"]));
        hold_by_alpha(&fixture, 30..31);
        publish(&fixture, &mut follower);
        assert_eq!(withheld(&fixture), [(OF_ALPHA, 30)]);
        let refusal = fixture.refused(&staff("bob"), grant(number));
        assert!(matches!(refusal, Refusal::ApprovalInvalid { .. }), "{refusal}");

        // The publication of other changes outdates nothing.
        let number = request_as_ada(&fixture, decide("example", decision));
        register(&fixture, &BETA, "honest.example");
        publish(&fixture, &mut follower);
        fixture.done(&staff("bob"), grant(number));
    }
}
