//! Two years with each example policy. The dates are from the registries' published rules, and the prices are examples.
//! Names are registered on 1 January 2026, so they expire on day 365, and after a renewal on day 730.

use super::*;
use crate::{domain::registration_rules::decide, refusals::domain_lifecycle::restore};
use registry::domain::RestoreOp;

fn example(name: &str) -> Fixture {
    let path = format!("{}/../operations/src/tld/policy/examples/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    // The stories skip months at a time, which would count as outages.
    registry_with(Policy { outage_pause_hours: 0, ..policy_of(&std::fs::read_to_string(path).unwrap()) })
}

/// SIDN: a registration goes on until it is cancelled. It is then in quarantine for 40 days, from which any registrar
/// can release it for its last registrant.
#[test]
fn nl() {
    let fixture = example("nl");
    for name in ["kept.test", "cancelled.test", "moved.test"] {
        register(&fixture, name);
    }
    fixture.done(&BETA, take_over("moved.test"));
    assert_eq!((found(&fixture, "moved.test").unwrap().expiry, paid(&fixture, &BETA)), (day(365), 0));

    run_until(&fixture, day(300));
    fixture.done(&ALPHA, statuses("cancelled.test", &CANCELLED, &[]));
    assert_changes(&fixture, "cancelled.test", day(365), ["active", "redemption"]);
    assert_eq!(paid(&fixture, &ALPHA), 3 * 1000 + 800);

    run_until(&fixture, day(404));
    fixture.done(&Actor::System, issue(&fixture, "cancelled.test"));
    fixture.done(&BETA, take_over("cancelled.test"));
    assert_eq!((stage(&fixture, "cancelled.test"), paid(&fixture, &BETA)), ("active", 800 + 4000 + 800));

    fixture.done(&ALPHA, statuses("kept.test", &CANCELLED, &[]));
    assert_changes(&fixture, "kept.test", day(730), ["active", "redemption"]);
    assert_changes(&fixture, "kept.test", day(770), ["redemption", "released"]);
    assert_eq!(found(&fixture, "cancelled.test").unwrap().expiry, day(1096));
    assert_sound(&fixture);
}

/// CZ.NIC: an expired name works for 30 days, is then out of the zone, and is deleted on day 61. A late renewal counts
/// from the expiry.
#[test]
fn cz() {
    let fixture = example("cz");
    register(&fixture, NAME);
    assert_changes(&fixture, NAME, day(365), ["active", "expired"]);
    assert_changes(&fixture, NAME, day(365 + 30), ["expired", "on_hold"]);
    assert_eq!(paid(&fixture, &ALPHA), 1000);

    run_until(&fixture, day(365 + 60));
    fixture.done(&ALPHA, renewal(&fixture, NAME));
    assert_changes(&fixture, NAME, day(730), ["active", "expired"]);
    assert_changes(&fixture, NAME, day(730 + 61), ["on_hold", "released"]);
    assert_eq!(paid(&fixture, &ALPHA), 1800);
    assert_sound(&fixture);
}

/// KeNIC: a name is suspended 14 days after its expiry, is pending delete from day 80, and is released on day 90.
#[test]
fn ke() {
    let fixture = example("ke");
    register(&fixture, NAME);
    assert_eq!(stage(&fixture, NAME), "pending_create");
    fixture.done(&staff(), decide(NAME, true));
    let sale = edit_domain(NAME, |it| it.registrant = Some("tec-1".into()));
    assert_eq!(fixture.refused(&ALPHA, sale).reason(), "registrant_approved");

    fixture.done(&BETA, take_over(NAME));
    assert_changes(&fixture, NAME, day(365), ["active", "expired"]);
    assert_eq!(paid(&fixture, &BETA), 500);
    fixture.done(&BETA, renewal(&fixture, NAME));

    assert_changes(&fixture, NAME, day(730 + 14), ["expired", "on_hold"]);
    assert_changes(&fixture, NAME, day(730 + 80), ["on_hold", "pending_delete"]);
    assert_changes(&fixture, NAME, day(730 + 90), ["pending_delete", "released"]);
    assert_sound(&fixture);
}

/// ICANN: 45 days of grace after an automatic renewal, 30 of redemption, and 5 until the release.
#[test]
fn gtld() {
    let fixture = example("gtld");
    register(&fixture, NAME);
    assert_eq!(fixture.refused(&BETA, take_over(NAME)).reason(), "status_prohibits");

    run_until(&fixture, day(365 + 44));
    fixture.done(&ALPHA, delete(NAME));
    assert_eq!(paid(&fixture, &ALPHA), 1000);
    fixture.done(&ALPHA, restore(NAME, RestoreOp::Report));
    assert_eq!(paid(&fixture, &ALPHA), 1000 + 4000 + 800);

    run_until(&fixture, day(730 + 45));
    fixture.done(&ALPHA, delete(NAME));
    assert_changes(&fixture, NAME, day(730 + 75), ["redemption", "pending_delete"]);
    assert_changes(&fixture, NAME, day(730 + 80), ["pending_delete", "released"]);
    assert_eq!(paid(&fixture, &ALPHA), 1000 + 4000 + 2 * 800);
    assert_sound(&fixture);
}
