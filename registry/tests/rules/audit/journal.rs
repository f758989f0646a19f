//! Tests the journal as an audit log: who did what to which object, with which outcome, and the old values.

use crate::fixture::*;
use registry::{
    Actor, Command, Outcome, Refusal, Reply,
    audit::journal_search::{self, AuditFilter},
    contact::ContactSearch,
    engine::{journal::has_only_tasks, tables::JOURNAL},
    privacy::data_subject::SubjectAccess,
    registrar::RegistrarUpdate,
    tld::ReservationType,
};
use storage::Read;

/// The old values in the last row.
fn old(fixture: &Fixture) -> Vec<String> {
    let fields = fixture.last_row().fields(&fixture.view()).unwrap();
    fields.iter().map(|(field, old)| format!("{field}: {old}")).collect()
}

/// A restart must not skip a command's row that other rows follow: a repeat of the command would run again. Returns how
/// many of these commands also have rows before theirs.
pub fn assert_no_command_is_skipped(fixture: &Fixture) -> usize {
    let view = fixture.view();
    let mut enclosed = 0;
    for ((index, step), row) in view.range(&JOURNAL, ..).map(Result::unwrap) {
        if row.due.is_none() && view.has(&JOURNAL, &(index, step + 1)).unwrap() {
            assert!(!has_only_tasks(&view, index).unwrap(), "{row:?}");
            enclosed += usize::from(step > 0);
        }
    }
    enclosed
}

#[test]
fn a_tick_has_only_tasks() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.advance(366 * DAY);
    fixture.tick(500);
    let view = fixture.view();
    assert!(has_only_tasks(&view, view.header().index).unwrap());
}

#[test]
fn row_records_actor_command_and_object() {
    let fixture = Fixture::new();
    fixture.advance(DAY);
    let command = fixture.request(&BETA, create(domain("A.example")));
    fixture.advance(SECOND);
    let outcome = fixture.send(&command);
    let row = fixture.last_row();
    assert_eq!((&row.by, &*row.command, &*row.object), (&BETA, "domain_create", "A.example"));
    assert_eq!(
        (row.svtrid, row.issued, row.at, row.due),
        (command.svtrid, command.issued, fixture.now(), None)
    );
    assert_eq!(row.outcome, outcome);
    assert!(old(&fixture).is_empty());
}

#[test]
fn refused_commands_are_recorded() {
    let fixture = Fixture::new();
    let refusal = fixture.refused(&ALPHA, reserve_label("a", ReservationType::Blocked));
    let row = fixture.last_row();
    assert_eq!((&*row.command, &*row.object), ("mark_name", "a.example"));
    assert_eq!((refusal, row.outcome), (Refusal::NotOperator, Outcome::Refused(Refusal::NotOperator)));
}

#[test]
fn change_records_previous_values() {
    let fixture = Fixture::new();
    fixture.operate(reserve_label("a", ReservationType::Reserved));
    assert!(old(&fixture).is_empty());
    fixture.advance(DAY);
    fixture.operate(reserve_label("a", ReservationType::Reserved));
    assert_eq!(old(&fixture), ["mark: reserved", "since: 2026-01-01T00:00:00.000Z", "note: "]);
    fixture.advance(DAY);
    fixture.operate(release_label("a", ReservationType::Reserved));
    assert_eq!(old(&fixture)[..2], ["mark: reserved", "since: 2026-01-01T00:00:00.000Z"]);
}

#[test]
fn registrar_change_records_previous_values() {
    let fixture = Fixture::new();
    let update = RegistrarUpdate {
        handle: "alpha".into(),
        name: Some("Alpha and Sons".into()),
        url: Some(Some("https://alpha.example".into())),
        sessions_max: Some(100),
        ..RegistrarUpdate::default()
    };
    fixture.operate(update_registrar(update));
    assert_eq!(old(&fixture), ["name: alpha Names Ltd."]);
}

#[test]
fn secrets_are_not_recorded() {
    let fixture = Fixture::new().with_contacts();
    assert_eq!(fixture.done(&ALPHA, set_epp_password("alpha", "other")), Reply::Ok);
    assert_eq!(old(&fixture), ["password: secret"]);
    let view = fixture.view();
    let rows: Vec<_> = view.range(&JOURNAL, ..).map(Result::unwrap).collect();
    let text = format!("{rows:?}");
    for personal in ["Ada", "Testville", "Test Street", "31.2012", "ada@"] {
        assert!(!text.contains(personal), "{personal}");
    }
}

#[test]
fn time_alone_leaves_no_row() {
    let fixture = Fixture::new();
    let before = fixture.view().header().digest;
    fixture.advance(SECOND);
    fixture.heartbeat();
    fixture.tick(500);
    fixture.done(&Actor::System, Command::Checkpoint);
    assert_eq!(fixture.view().header().digest, before);
    assert_eq!(fixture.view().header().state_time, fixture.now().0);
}

#[test]
fn checkpoint_returns_the_digest_after_it() {
    let fixture = Fixture::new().with_domain("a.example");
    let header = fixture.view().header().clone();
    let marked = fixture.done(&Actor::System, Command::Checkpoint);
    assert_eq!(marked, Reply::Checkpoint { index: header.index + 1, digest: header.digest });
}

#[test]
fn key_and_node_changes_record_previous_values() {
    use crate::{cluster::node_ids::remove, key_rotation::*};
    use registry::cluster::node::NodeRole;
    let fixture = Fixture::new();
    fixture.operate(propose(1, 1));
    assert!(old(&fixture).is_empty());
    fixture.operate(propose(1, 2));
    assert_eq!(old(&fixture), ["key: 0101010101010101", "stage: proposed"]);
    fixture.operate(crate::cluster::node_ids::allocate(NodeRole::Edge, 3));
    fixture.operate(remove(4));
    assert_eq!(old(&fixture), ["role: edge"]);
}

#[test]
fn a_search_by_object_finds_rows_that_list_several() {
    let fixture = Fixture::new();
    let by = operator().with_reason("ticket 9");
    let handles = |count: usize| (1..=count).map(|n| format!("c-{n}")).collect::<Vec<_>>();
    fixture.done(&by, Command::ContactSearch(ContactSearch { found: handles(2) }));
    for count in [0, 2, 25] {
        fixture.done(&by, Command::SubjectAccess(SubjectAccess { handles: handles(count) }));
    }

    for (object, rows) in [("c-1", 3), ("C-2", 3), ("c-20", 1), ("c-", 0), ("more", 0), ("contact", 0)] {
        let filter = AuditFilter { object: Some(object.into()), ..AuditFilter::default() };
        let page = journal_search::page(&fixture.view(), &filter, None, 10).unwrap();
        assert_eq!(page.rows.len(), rows, "{object}");
    }
}
