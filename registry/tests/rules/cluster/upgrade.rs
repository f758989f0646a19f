//! A raise replaces the unsafe former defaults that staff don't keep.

use crate::fixture::{Fixture, create_tld, new_tld, raise_level, set_policy};
use registry::{
    auth::approval,
    cluster::{
        accepted_findings,
        upgrade::{self, UpgradeNote, unsafe_defaults},
    },
    repository::RetentionSettings,
    tld::{DataModel, Policy},
};

/// Began at level 1, so `registrar_access` is off. The TLDs `test` and `shop` have registrants, and `example` has none.
fn old_registry() -> Fixture {
    let fixture = Fixture::at_level(9);
    fixture.operate(create_tld(new_tld("shop", DataModel::Maximum, &[], "SHOP")));
    fixture
}

fn pending(fixture: &Fixture) -> Vec<String> {
    unsafe_defaults::pending(&fixture.view(), 10).unwrap().iter().map(|setting| setting.name()).collect()
}

fn has_registrar_access(fixture: &Fixture) -> bool {
    approval::settings(&fixture.view()).unwrap().registrar_access
}

#[test]
fn a_raise_changes_what_it_has_announced_and_nothing_else() {
    let fixture = old_registry();
    let announced = [
        "registrar_access",
        "former_contact_days",
        "authinfo_reset:shop",
        "authinfo_reset:test",
        "outage_pause_hours:example",
        "outage_pause_hours:shop",
        "outage_pause_hours:test",
    ];
    assert_eq!(pending(&fixture), announced);
    let before = ["shop", "test", "example"].map(|name| fixture.stored_tld(name));

    fixture.operate(raise_level(10));
    let settings = approval::settings(&fixture.view()).unwrap();
    assert_eq!(settings, approval::ApprovalSettings { registrar_access: true, ..Default::default() });
    for (name, old) in ["shop", "test", "example"].into_iter().zip(before) {
        let expected = Policy { authinfo_reset: name != "example", outage_pause_hours: 12, ..old.policy };
        assert_eq!(fixture.stored_tld(name).policy, expected);
    }
    assert_eq!(pending(&fixture), Vec::<String>::new());

    let previous = fixture.last_row().fields(&fixture.view()).unwrap();
    assert_eq!(
        previous.iter().filter(|(field, _)| field.contains("authinfo_reset")).count(),
        3,
        "{previous:?}"
    );
}

#[test]
fn kept_values_stay_and_the_notes_end_with_the_raise() {
    let fixture = old_registry();
    let notes = [
        UpgradeNote::Keep("registrar_access"),
        UpgradeNote::Keep("authinfo_reset:shop"),
        UpgradeNote::Hold,
        UpgradeNote::Ready,
    ];
    for note in notes {
        fixture.operate(note.write(1));
    }
    assert_eq!(upgrade::due(&fixture.view()).unwrap(), Some(fixture.now().plus_days(7)));
    assert!(accepted_findings::all(&fixture.view()).unwrap().is_empty(), "`doctor` would remove them");

    fixture.operate(raise_level(10));
    assert!(!has_registrar_access(&fixture));
    assert!(!fixture.stored_tld("shop").policy.authinfo_reset);
    assert!(fixture.stored_tld("test").policy.authinfo_reset);
    for note in notes {
        assert_eq!(note.find(&fixture.view()).unwrap(), None);
    }
}

/// The last release must be able to apply all that comes before the raise.
#[test]
fn the_notes_need_no_new_level() {
    for command in [UpgradeNote::Hold.write(1), UpgradeNote::Keep("registrar_access").remove()] {
        assert!(storage::codec::level_of(&command) <= 9);
    }
}

#[test]
fn a_raise_to_level_9_is_replayed_as_it_was() {
    let fixture = Fixture::at_level(8);
    fixture.operate(raise_level(9));
    assert!(!has_registrar_access(&fixture));
    assert!(!fixture.stored_tld("test").policy.authinfo_reset);
}

#[test]
fn a_raise_keeps_the_periods_that_staff_have_chosen() {
    let fixture = old_registry();
    let policy = Policy { outage_pause_hours: 48, ..fixture.stored_tld("shop").policy };
    fixture.operate(set_policy(&fixture, "shop", policy));
    fixture.operate(crate::retention::settings(0, 30));

    fixture.operate(raise_level(10));
    assert_eq!(fixture.stored_tld("shop").policy.outage_pause_hours, 48);
    assert_eq!(RetentionSettings::load(&fixture.view()).unwrap().former_contact_days, 30);
}

#[test]
fn a_value_that_staff_set_after_the_raise_is_no_former_default() {
    let fixture = old_registry();
    fixture.operate(raise_level(10));
    let policy = Policy { authinfo_reset: false, ..fixture.stored_tld("shop").policy };
    fixture.operate(set_policy(&fixture, "shop", policy));
    assert!(unsafe_defaults::pending(&fixture.view(), 11).unwrap().is_empty());
}
