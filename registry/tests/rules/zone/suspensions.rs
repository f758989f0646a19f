//! A domain returns to the zone when its suspension ends without a verification.

use crate::{
    fixture::*,
    refusals::{
        domain_lifecycle::{delete, restore},
        registrant_verification::{decide, verifying},
    },
    zone::publication::{dns, publish, published},
};
use registry::{
    domain::{DomainCreate, RestoreOp},
    tld::{PendingState, Policy},
    verification::CaseDecision,
    zone::ZoneFollower,
};

fn policy(fixture: &Fixture) -> Policy {
    fixture.stored_tld("test").policy
}

/// `a.test` and `b.test` are past their add grace period, suspended, and will be deleted in two days.
fn suspended() -> Fixture {
    let fixture = verifying(PendingState::In);
    let policy = Policy { dns: dns("test"), verify_hold_days: 2, ..policy(&fixture) };
    fixture.operate(set_policy(&fixture, "test", policy));
    fixture.done(&ALPHA, create_host("ns.x.invalid", &[]));
    for domain in ["a.test", "b.test"] {
        let name_servers = name_servers(&["ns.x.invalid"]);
        fixture.done(&ALPHA, create(DomainCreate { name_servers, ..thick(domain) }));
    }

    fixture.advance(6 * DAY);
    fixture.done(&operator().with_reason("a report"), decide("reg-1", CaseDecision::Hold));
    fixture
}

fn is_published(fixture: &Fixture, follower: &mut ZoneFollower) -> bool {
    publish(fixture, follower);
    published(&fixture.view(), &name("test")).contains_key(&name("a.test"))
}

#[test]
fn domains_return_without_a_tick_when_their_tld_stops_verifying() {
    let fixture = suspended();
    let mut follower = ZoneFollower::default();
    assert!(!is_published(&fixture, &mut follower));

    let policy = Policy { verify: Vec::new(), ..policy(&fixture) };
    fixture.operate(set_policy(&fixture, "test", policy));
    assert!(is_published(&fixture, &mut follower));
}

#[test]
fn a_domain_that_is_pending_restore_returns_when_the_case_lapses() {
    let fixture = suspended();
    let mut follower = ZoneFollower::default();
    fixture.done(&ALPHA, delete("a.test"));
    fixture.done(&ALPHA, restore("a.test", RestoreOp::Request));
    assert!(!is_published(&fixture, &mut follower));

    fixture.advance(2 * DAY);
    while fixture.tick(500).1 {}
    assert!(is_published(&fixture, &mut follower));
}
