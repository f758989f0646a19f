//! Releases 0.7.0 and 0.8.0 wrapped each grant of a joint approval, and recorded it as the approver's own command.

use crate::{
    auth::users::{add, grant, reject, request, staff},
    fixture::*,
    refusals::domain_lifecycle::delete,
};
use registry::{
    Command, CommandKind, DAY_MS, ObjectKind,
    audit::{history, selection::ChangeSelection},
    auth::{Role, Tenant},
    engine::{conditional::Conditional, feature_level},
};

/// A registry at this level in which bob has approved a deletion with a wrapped grant.
fn approved_jointly(level: u8) -> Fixture {
    let fixture = Fixture::at_level(level);
    for name in ["ada", "bob"] {
        fixture.operate(add(name, Role::Administrator));
    }
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&staff("ada"), request(delete("a.example")).in_bulk(Some(7)));

    let wrapped = Conditional {
        command: Box::new(grant(1)),
        key: None,
        revision: None,
        creates_hosts: false,
        bulk: Some(8),
        record_version: None,
    };
    fixture.done(&staff("bob"), Command::Conditional(Box::new(wrapped)));
    fixture
}

/// The deletion's command and author as its history shows them, and how many changes an undo of ada's selects.
fn as_read(fixture: &Fixture) -> (String, String, usize) {
    let view = fixture.view();
    let entry = history::history(&view, Tenant::Registry, ObjectKind::Domain, "a.example", None, 1)
        .unwrap()
        .entries
        .remove(0);
    let by_ada = ChangeSelection { user: Some("ada".into()), ..ChangeSelection::default() };
    (entry.command, entry.by.to_string(), by_ada.walk(&view, None, 10).unwrap().changes.len())
}

#[test]
fn a_wrapped_grant_is_recorded_as_its_command_from_level_9() {
    let row = approved_jointly(feature_level::NEWEST).last_row();
    assert_eq!(
        (row.command_kind(), row.by, row.bulk),
        (Some(CommandKind::DomainDelete), staff("ada"), Some(7))
    );

    let row = approved_jointly(8).last_row();
    assert_eq!(
        (row.command_kind(), row.by, row.bulk),
        (Some(CommandKind::ApprovalGrant), staff("bob"), Some(8))
    );
}

#[test]
fn a_stored_row_is_read_with_its_author_while_the_request_is_kept() {
    let fixture = approved_jointly(8);
    let as_stored = ("approval_grant".to_owned(), "operator (bob)".to_owned(), 0);
    assert_eq!(as_read(&fixture), as_stored);

    fixture.operate(raise_level(feature_level::NEWEST));
    assert_eq!(as_read(&fixture), ("domain_delete".into(), "operator (ada)".into(), 1));

    // The next request removes those that are old enough.
    fixture.advance(100 * DAY_MS);
    fixture.done(&ALPHA, create(domain("b.example")));
    fixture.done(&staff("ada"), request(delete("b.example")));
    assert_eq!(as_read(&fixture), as_stored);
}

/// Below level 9, only this keeps the author in the journal.
#[test]
fn a_decision_gets_no_wrapper() {
    for decision in [grant(1), reject(1)] {
        assert_eq!(decision.clone().in_bulk(Some(8)), decision);
    }
}
