//! Tests the deletion of empty TLDs and unused registrars.

use crate::{
    auth::users::{add, grant, request_as_ada, staff},
    billing::charges,
    fixture::*,
    refusals::domain_lifecycle::delete,
    zone::publication,
};
use registry::{
    Command, ObjectKind, Refusal,
    audit::history::{ChangeKind, history},
    auth::{Role, Tenant},
    engine::{
        feature_level,
        tables::{LABEL_ENTRY, ZONE_DIFFERENCE, ZONE_NODE},
    },
    registrar::{self as registrars, RegistrarDelete},
    tld::{AdmittedRegistrars, DataModel, Policy, ReservationType, TldDelete},
    zone,
};
use storage::Read;

pub fn delete_tld(name: &str) -> Command {
    Command::TldDelete(TldDelete { name: name.into() })
}

pub fn delete_registrar(handle: &str) -> Command {
    Command::RegistrarDelete(RegistrarDelete { handle: handle.into() })
}

#[track_caller]
fn assert_in_use(fixture: &Fixture, command: Command, reason: &str) {
    let refusal = fixture.refused(&operator(), command).to_string();
    assert!(refusal.contains(&format!("can't be deleted: {reason}")), "{refusal}");
}

fn last_change(fixture: &Fixture, kind: ObjectKind, name: &str) -> ChangeKind {
    history(&fixture.view(), Tenant::Registry, kind, name, None, 10).unwrap().entries[0].change_kind
}

#[test]
fn empty_tld_is_deleted_with_its_lists_and_can_be_created_again() {
    let fixture = Fixture::new();
    fixture.operate(reserve_label("a", ReservationType::Blocked));
    assert_eq!(fixture.refused(&ALPHA, delete_tld("example")), Refusal::NotOperator);
    fixture.operate(delete_tld("EXAMPLE"));
    assert_eq!(fixture.view().range(&LABEL_ENTRY, ..).count(), 0);
    assert_eq!(last_change(&fixture, ObjectKind::Tld, "example"), ChangeKind::Deleted);
    assert_eq!(fixture.refused(&ALPHA, create(domain("b.example"))).reason(), "not_served");
    assert_eq!(fixture.refused(&operator(), delete_tld("example")).reason(), "not_found");

    fixture.operate(create_tld(new_tld("example", DataModel::Minimum, &[], "NEW")));
    fixture.done(&ALPHA, create(domain("a.example")));
}

#[test]
fn tld_in_use_is_not_deleted() {
    let fixture = Fixture::new().with_domain("a.example");
    assert_in_use(&fixture, delete_tld("example"), "the domain a.example is below it");
    // within the add grace period it is gone at once
    fixture.done(&ALPHA, delete("a.example"));
    fixture.operate(create_tld(new_tld("co.example", DataModel::Minimum, &[], "CO")));
    assert_in_use(&fixture, delete_tld("example"), "the TLD co.example is below it");
    fixture.operate(delete_tld("co.example"));
    fixture.operate(delete_tld("example"));

    let (published, _) = publication::start(1);
    assert_in_use(&published, delete_tld("example"), "the domain n0.example is below it");
    published.done(&ALPHA, delete("n0.example"));
    assert_in_use(
        &published,
        delete_tld("example"),
        "its published zone has delegations of deleted domains; wait",
    );
}

#[test]
fn empty_zone_is_removed_with_its_tld_and_the_catalog_serial_rises() {
    let (fixture, mut zone_follower) = publication::start(1);
    fixture.done(&ALPHA, delete("n0.example"));
    publication::publish(&fixture, &mut zone_follower);
    let (before, _) = zone::catalog(&fixture.view()).unwrap();
    fixture.operate(delete_tld("example"));
    publication::publish(&fixture, &mut zone_follower);
    let view = fixture.view();
    assert_eq!((view.range(&ZONE_NODE, ..).count(), view.range(&ZONE_DIFFERENCE, ..).count()), (0, 0));
    let (removed, members) = zone::catalog(&view).unwrap();
    assert!(removed > before && members.is_empty());

    let again = publication::served(new_tld("example", DataModel::Minimum, &[], "NEW"));
    fixture.operate(create_tld(again));
    publication::publish(&fixture, &mut zone_follower);
    let (added, members) = zone::catalog(&fixture.view()).unwrap();
    assert!(added > removed && members.len() == 1);
}

#[test]
fn ledger_entries_keep_a_tld_and_a_registrar() {
    let fixture = Fixture::new();
    fixture.operate(charges::sell(&fixture, charges::PRICES));
    charges::open(&fixture, "alpha", "EUR");
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&ALPHA, delete("a.example"));
    for command in [delete_tld("example"), delete_registrar("alpha")] {
        assert_in_use(&fixture, command, "the ledger has entries for it");
    }
}

#[test]
fn unused_registrar_is_deleted_and_its_clid_is_free() {
    let fixture = Fixture::new();
    let (id, _) = registrars::by_handle(&fixture.view(), "gamma").unwrap().unwrap();
    assert_eq!(fixture.refused(&GAMMA, delete_registrar("gamma")), Refusal::NotOperator);
    fixture.operate(delete_registrar("GAMMA"));
    assert!(registrars::search(&fixture.view(), "gamma").unwrap().is_empty());
    assert_eq!(last_change(&fixture, ObjectKind::Registrar, "gamma"), ChangeKind::Deleted);
    // the journal still names it
    assert_eq!(registrars::handle_of(&fixture.view(), id).unwrap(), "gamma");

    fixture.operate(create_registrar(registrar("gamma")));
    assert_eq!(fixture.refused(&GAMMA, create(domain("a.example"))), Refusal::Suspended);
}

#[test]
fn registrar_in_use_is_not_deleted() {
    let fixture = Fixture::new().with_contacts();
    assert_in_use(&fixture, delete_registrar("alpha"), "the contact adm-1 names it");
    fixture.operate(add("olga", Role::Owner));
    assert_in_use(&fixture, delete_registrar("alpha"), "it has the user olga");

    fixture.done(&BETA, create_host("ns1.dns.icann", &[]));
    assert_in_use(&fixture, delete_registrar("beta"), "the host ns1.dns.icann names it");
    fixture.done(&BETA, create(domain("a.example")));
    assert_in_use(&fixture, delete_registrar("beta"), "the domain a.example names it");

    let name = registry::DomainName::parse("test").unwrap();
    let old = registry::tld::by_name(&fixture.view(), &name).unwrap().unwrap().policy;
    let admitted = AdmittedRegistrars::These(vec!["gamma".into()]);
    fixture.operate(set_policy(&fixture, "test", Policy { registrars: admitted, ..old }));
    assert_in_use(&fixture, delete_registrar("gamma"), "the policy of test names it");
}

#[test]
fn deletion_needs_approval_and_the_upgrade() {
    let fixture = Fixture::new();
    let old = Fixture::at_level(2);
    for name in ["ada", "bob"] {
        fixture.operate(add(name, Role::Administrator));
    }
    for command in [delete_tld("example"), delete_registrar("gamma")] {
        let refusal = feature_level::refusal_for(&old.view(), &old.request(&operator(), command.clone()));
        assert_eq!(refusal.unwrap(), Some(Refusal::LevelNeeded { needed: 3, level: 2 }));
        assert_eq!(fixture.refused(&staff("ada"), command.clone()), Refusal::ApprovalRequired);
        let number = request_as_ada(&fixture, command);
        fixture.done(&staff("bob"), grant(number));
    }
    assert_eq!(last_change(&fixture, ObjectKind::Tld, "example"), ChangeKind::Deleted);
}
