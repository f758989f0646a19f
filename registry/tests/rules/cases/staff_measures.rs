//! Each of staff's measures holds its own statuses.

use super::*;
use registry::{
    contact::ContactUpdate,
    domain::{DomainDelete, DomainUpdate},
    engine::tables::STAFF_STATUSES,
    restriction::StaffMeasure::{self, Hold, Lock, Update},
};
use storage::Read;

const NAME: &str = "a.example";
const ORDER: &[&str] = &["serverDeleteProhibited"];

fn staff() -> Actor {
    operator().with_reason("a test")
}

fn words(measure: StaffMeasure) -> Vec<String> {
    measure.statuses().iter().map(|status| status.as_str().into()).collect()
}

/// Imposes a lock or a hold, or lifts it.
pub fn preset(name: &str, measure: StaffMeasure, imposes: bool) -> Command {
    let mut update = DomainUpdate { name: name.into(), measure, ..DomainUpdate::default() };
    let part = if imposes { &mut update.add } else { &mut update.rem };
    part.statuses = words(measure);
    Command::DomainUpdate(Box::new(update))
}

#[track_caller]
fn assert_held(fixture: &Fixture, command: Command, by: &str) {
    let refusal = fixture.refused(&staff(), command);
    assert!(matches!(&refusal, Refusal::StatusHeld { causes, .. } if causes == by), "{refusal}");
}

#[test]
fn an_unlock_leaves_a_court_order_and_the_other_way_round() {
    for first in 0..2 {
        let fixture = Fixture::new();
        fixture.done(&ALPHA, create(domain(NAME)));
        let mut commands = [statuses(NAME, ORDER, &[]), preset(NAME, Lock, true)];
        commands.rotate_left(first);
        for command in commands {
            fixture.done(&staff(), command);
        }
        fixture.done(&staff(), preset(NAME, Lock, false));
        assert_eq!(causes(&fixture, NAME), ["serverDeleteProhibited staff update"]);
        assert_held(&fixture, preset(NAME, Lock, false), "staff update");

        fixture.done(&staff(), preset(NAME, Lock, true));
        fixture.done(&staff(), statuses(NAME, &[], ORDER));
        assert_eq!(fixture.stored_domain(NAME).statuses.iter().count(), 3);
        assert_held(&fixture, statuses(NAME, &[], ORDER), "staff lock");
    }
}

#[test]
fn a_hold_has_its_own_status_until_the_purge() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(domain(NAME)));
    fixture.done(&staff(), preset(NAME, Hold, true));
    assert_held(&fixture, statuses(NAME, &[], &["serverHold"]), "staff hold");
    fixture.done(&ALPHA, Command::DomainDelete(DomainDelete { name: NAME.into(), cltrid: None }));
    assert_eq!(fixture.view().range(&STAFF_STATUSES, ..).count(), 1);
    super::pass(&fixture, 30 * DAY);
    assert_eq!(fixture.view().range(&STAFF_STATUSES, ..).count(), 0);
}

#[test]
fn any_measure_lifts_a_status_from_before_the_upgrade() {
    let fixture = Fixture::at_level(3);
    fixture.done(&ALPHA, create(domain(NAME)));
    fixture.done(&staff(), statuses(NAME, &[ORDER[0], "serverHold", "serverRenewProhibited"], &[]));
    assert_eq!(fixture.view().range(&STAFF_STATUSES, ..).count(), 0);
    fixture.operate(raise_level(4));
    fixture.done(&staff(), preset(NAME, Lock, false));
    fixture.done(&staff(), statuses(NAME, &[], &["serverRenewProhibited"]));
    assert_eq!(causes(&fixture, NAME), ["serverHold staff"]);
    fixture.done(&staff(), preset(NAME, Hold, false));
    assert!(fixture.stored_domain(NAME).statuses.is_empty());
}

#[test]
fn the_unlock_of_a_contact_leaves_a_court_order() {
    let fixture = Fixture::new().with_contacts();
    let update = |measure, add, rem| {
        Command::ContactUpdate(Box::new(ContactUpdate {
            handle: "reg-1".into(),
            measure,
            add,
            rem,
            ..Default::default()
        }))
    };
    let order = || vec![ORDER[0].to_owned()];
    fixture.done(&staff(), update(Update, order(), Vec::new()));
    fixture.done(&staff(), update(Lock, words(Lock), Vec::new()));
    fixture.done(&staff(), update(Lock, Vec::new(), words(Lock)));
    assert_held(&fixture, update(Lock, Vec::new(), words(Lock)), "staff update");
    fixture.done(&staff(), update(Update, Vec::new(), order()));
    assert_eq!(fixture.view().range(&STAFF_STATUSES, ..).count(), 0);
}
