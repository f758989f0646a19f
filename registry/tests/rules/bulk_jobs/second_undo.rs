//! An undo converges: after earlier undos, after changes that cancel out, and for what came through a host or a contact.

use super::{undo::*, *};
use crate::{
    cases::{close, new_case, open_case, redirect},
    engine::determinism::assert_consistent,
    refusals::domain_lifecycle::{transfer, valid_proof},
    retention::named,
    zone::delegations::cds,
};
use registry::{
    billing::Reconciliation,
    cases::Category,
    contact::{ContactDelete, ContactTransfer},
    domain::{DomainMove, TransferOp},
    engine::tables::DELEGATION_CHANGES,
    types::authinfo::AuthProof,
};

/// Undoes everything twice. The second time must change nothing. Returns what the first has left.
#[track_caller]
pub(super) fn undo_twice(fixture: &Fixture) -> Vec<String> {
    let (_, left) = run(fixture, &staff(), undo(fixture));
    let again = review(fixture, &staff(), &undo(fixture)).items;
    assert!(again.iter().all(|item| item.result.left.is_some()), "{again:?}");
    assert_consistent(&fixture.view());
    left
}

#[test]
fn an_undo_of_the_last_change_blocks_none_of_both() {
    let fixture = registry();
    let before = state(&fixture);
    fixture.done(&ALPHA, set_ds("a.test", 666));
    fixture.advance(SECOND);
    let second = undo_of(ChangeSelection { since: Some(fixture.now()), ..ChangeSelection::default() });
    fixture.done(&ALPHA, swap("a.test", NS0, EVIL));

    run(&fixture, &staff(), order(&fixture, second));
    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), before);
}

#[test]
fn changes_that_cancel_out_block_nothing_unless_they_choose_again() {
    let fixture = registry();
    for name in ["a.test", "b.test"] {
        fixture.done(&ALPHA, swap(name, NS0, EVIL));
    }
    fixture.done(&staff(), open_case(new_case(Category::Phishing, &["a.test"], Some(redirect(NS1)))));
    fixture.done(&staff(), close(1));
    fixture.done(&staff(), swap("b.test", EVIL, NS0));
    fixture.done(&staff(), swap("b.test", NS0, EVIL));

    assert_eq!(undo_twice(&fixture), ["b.test delegation changed_since"]);
    assert_eq!(["a.test", "b.test"].map(|name| delegation(&fixture, name)), [NS0, EVIL].map(on));
}

#[test]
fn domains_get_their_former_servers_whoever_took_the_hosts_name() {
    let fixture = registry();
    fixture.done(&ALPHA, rename_host(NS0, "ns.thief.invalid"));
    fixture.done(&BETA, create_host(NS0, &[]));
    fixture.done(&BETA, create_delegated("late.example", &[NS0]));

    assert_eq!(undo_twice(&fixture), ["ns.thief.invalid host name_taken"]);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [NS0; 4].map(on));
}

#[test]
fn ds_records_that_came_through_a_renamed_host_are_removed() {
    let fixture = registry();
    accept_cds(&fixture);
    let before = state(&fixture);
    fixture.done(&ALPHA, rename_host(NS0, "ns.thief.invalid"));
    fixture.done(&Actor::System, cds("a.test", fixture.stored_domain("a.test").row, &[666], 1));

    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), before);
}

#[test]
fn a_transfer_with_the_registrants_authinfo_is_listed() {
    let fixture = registry();
    fixture.done(&ALPHA, edit_contact("reg-1", |it| it.authinfo = Some(strong())));
    fixture.done(&BETA, request_transfer("a.test"));
    fixture.done(&BETA, request_transfer("b.test"));
    fixture.done(&ALPHA, transfer("b.test", TransferOp::Approve, AuthProof::Missing, None));
    fixture.advance(6 * DAY);
    fixture.tick(100);
    assert_eq!(undo_twice(&fixture), ["a.test transfer transferred", "b.test transfer transferred"]);
}

fn lose_to_beta(fixture: &Fixture) {
    fixture.done(&ALPHA, edit_domain("a.test", |it| it.authinfo = Some(strong())));
    fixture.done(&BETA, request_transfer("a.test"));
    fixture.done(&ALPHA, transfer("a.test", TransferOp::Approve, AuthProof::Missing, None));
}

fn move_to_alpha(fixture: &Fixture) {
    fixture.done(&staff(), Command::DomainMove(DomainMove { name: "a.test".into(), to: "alpha".into() }));
}

/// The undo of all that a registrar, or anybody, does from now on.
fn undo_from_now(fixture: &Fixture, registrar: Option<RegistrarId>) -> BulkWork {
    fixture.advance(SECOND);
    let selection = ChangeSelection { since: Some(fixture.now()), registrar, ..ChangeSelection::default() };
    BulkWork::Undo { selection, excluded: Vec::new() }
}

#[test]
fn a_thiefs_changes_are_undone_once_the_domain_is_moved_back() {
    for begins_after_loss in [false, true] {
        let fixture = registry();
        let mut work = undo_from_now(&fixture, BETA.registrar());
        lose_to_beta(&fixture);
        if begins_after_loss {
            work = undo_from_now(&fixture, BETA.registrar());
        }
        let honest = fixture.stored_domain("a.test").ds;
        fixture.done(&BETA, set_ds("a.test", 666));
        move_to_alpha(&fixture);

        let old = BulkStart { follows_moves_back: false, ..order(&fixture, work.clone()) };
        assert_eq!(run(&fixture, &staff(), old).1, ["a.test transfer transferred"]);
        assert_eq!(run(&fixture, &staff(), order(&fixture, work)).1, NOTHING);
        assert_eq!(fixture.stored_domain("a.test").ds, honest);
    }
}

#[test]
fn an_undo_after_the_move_back_takes_back_what_an_earlier_one_has_left() {
    let fixture = registry();
    let work = undo_from_now(&fixture, None);
    fixture.done(&ALPHA, swap("a.test", NS0, EVIL));
    lose_to_beta(&fixture);
    fixture.done(&BETA, swap("a.test", EVIL, NS1));
    run(&fixture, &staff(), order(&fixture, work.clone()));
    assert!(delegation(&fixture, "a.test").contains(EVIL));

    move_to_alpha(&fixture);
    run(&fixture, &staff(), order(&fixture, work));
    assert_eq!(delegation(&fixture, "a.test"), on(NS0));
}

#[test]
fn a_selected_move_to_a_former_sponsor_is_listed() {
    let fixture = registry();
    lose_to_beta(&fixture);
    let work = undo_from_now(&fixture, None);
    move_to_alpha(&fixture);

    let (_, left) = run(&fixture, &staff(), order(&fixture, work));
    assert!(left.contains(&"a.test transfer transferred".to_owned()), "{left:?}");
}

#[test]
fn a_deletion_and_its_undo_without_fees_cost_nothing_and_gain_nothing() {
    let fixture = registry();
    fixture.advance(300 * DAY);
    fixture.tick(100);
    let books = || (balance(&fixture), fixture.stored_domain("b.example").expiry);
    let before = books();

    // The grace period of the automatic renewal lasts, also after the first undo.
    for _ in 0..2 {
        fixture.advance(SECOND);
        let selection = ChangeSelection { since: Some(fixture.now()), ..ChangeSelection::default() };
        fixture.done(&ALPHA, delete("b.example"));
        assert_eq!(balance(&fixture), before.0 + 950);
        let free = BulkStart { waives_fees: true, ..order(&fixture, undo_of(selection)) };
        assert_eq!(run(&fixture, &staff(), free).1, NOTHING);
        assert_eq!(books(), before);
    }
    assert_eq!(Reconciliation::default().advance(&fixture.view()).unwrap(), NOTHING);
}

#[test]
fn a_deleted_registrant_is_put_back() {
    let fixture = registry();
    for name in ["a.test", "b.test"] {
        fixture.done(&ALPHA, edit_domain(name, |it| it.registrant = Some("tec-1".into())));
    }
    fixture.done(&ALPHA, Command::ContactDelete(ContactDelete { handle: "reg-1".into() }));

    assert_eq!(undo_twice(&fixture), NOTHING);
    let (id, _) = contact::by_handle(&fixture.view(), "reg-1").unwrap().unwrap();
    assert_eq!(["a.test", "b.test"].map(|name| fixture.stored_domain(name).registrant), [Some(id); 2]);
    assert_eq!(state(&fixture)[&("reg-1".into(), "contact_data")], contact_data().postal[0].name);
}

#[test]
fn what_is_deleted_again_returns_with_the_changes_of_staff_in_between() {
    let fixture = registry();
    let host = "ns9.a.example";
    let delete_both = || {
        for name in ["a.test", "b.test"] {
            fixture.done(&ALPHA, edit_domain(name, |it| it.registrant = Some("tec-1".into())));
        }
        fixture.done(&ALPHA, Command::ContactDelete(ContactDelete { handle: "reg-1".into() }));
        fixture.done(&ALPHA, delete_host(host));
    };
    let addresses = vec!["208.77.190.9".parse().unwrap()];
    let created = registry::host::HostCreate { name: host.into(), addresses, sponsor: Some("alpha".into()) };
    fixture.done(&staff(), Command::HostCreate(Box::new(created)));
    delete_both();
    assert_eq!(undo_twice(&fixture), NOTHING);

    fixture.done(&staff(), update_contact(&fixture, "reg-1", &named("Cy")));
    fixture.done(&staff(), change_host(host, None, &[], &["208.77.190.10"]));
    let honest = state(&fixture);
    delete_both();
    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), honest);
}

#[test]
fn ds_records_that_came_after_a_narrower_undo_of_renames_are_removed() {
    let fixture = registry();
    accept_cds(&fixture);
    let before = state(&fixture);
    let publish = |tag, inception| {
        let row = fixture.stored_domain("b.example").row;
        fixture.done(&Actor::System, cds("b.example", row, &[tag], inception));
    };
    // The job removes this status first, and so plans the domain again after it has renamed the host.
    fixture.done(&ALPHA, statuses("b.example", &["clientTransferProhibited"], &[]));
    fixture.done(&ALPHA, change_host(NS0, Some("one.evil.invalid"), &[], &[]));
    publish(101, 1);
    fixture.advance(SECOND);
    let second = undo_of(ChangeSelection { since: Some(fixture.now()), ..ChangeSelection::default() });
    fixture.done(&ALPHA, change_host("one.evil.invalid", Some("two.evil.invalid"), &[], &[]));
    run(&fixture, &staff(), order(&fixture, second));
    publish(102, 2);

    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), before);
}

#[test]
fn a_name_that_is_left_out_stays_deleted() {
    let fixture = registry();
    let names = ["a.test", "b.test"];
    for name in names {
        fixture.done(&ALPHA, delete(name));
    }
    let without = |name: &str| BulkStart { excluded_names: vec![name.into()], ..undo(&fixture) };
    let unknown = bulk::unknown_exclusion(&fixture.view(), &without("typo.test"), &staff()).unwrap();
    assert_eq!(unknown.as_deref(), Some("typo.test"));

    assert_eq!(run(&fixture, &staff(), without("B.test")).1, NOTHING);
    assert_eq!(names.map(|name| fixture.stored_domain(name).stage.is_deleted()), [false, true]);
}

#[test]
fn an_order_from_before_level_6_keeps_the_plan_that_was_reviewed() {
    let fixture = registry();
    fixture.done(&ALPHA, swap("a.test", NS0, EVIL));
    fixture.done(&staff(), swap("a.test", EVIL, NS1));
    fixture.done(&staff(), swap("a.test", NS1, EVIL));
    let old = BulkStart { is_converging: false, ..undo(&fixture) };
    assert_eq!(run(&fixture, &staff(), old).1, ["a.test delegation changed_since"]);
    assert_eq!(undo_twice(&fixture), NOTHING);
}

#[test]
fn a_rejected_transfer_and_a_cleared_authinfo_are_listed() {
    let fixture = registry();
    for name in ["a.test", "b.test"] {
        fixture.done(&staff(), edit_domain(name, |it| it.authinfo = Some(strong())));
    }
    fixture.done(&BETA, transfer("a.test", TransferOp::Request, valid_proof(), None));
    fixture.done(&ALPHA, transfer("a.test", TransferOp::Reject, AuthProof::Wrong, None));
    fixture.done(&ALPHA, edit_domain("b.test", |it| it.authinfo = Some(unset())));

    assert_eq!(undo_twice(&fixture), ["a.test transfer transfer_ended", "b.test authinfo authinfo_cleared"]);
}

#[test]
fn a_transfer_that_a_deletion_has_cancelled_is_listed() {
    let fixture = registry();
    fixture.done(&staff(), edit_domain("b.example", |it| it.authinfo = Some(strong())));
    fixture.done(&BETA, request_transfer("b.example"));
    fixture.done(&ALPHA, create_contact(crate::fixture::contact("spare-1")));
    fixture.done(&ALPHA, edit_contact("spare-1", |it| it.authinfo = Some(strong())));
    let request = ContactTransfer { handle: "spare-1".into(), op: TransferOp::Request, proof: valid_proof() };
    fixture.done(&BETA, Command::ContactTransfer(request));

    fixture.advance(SECOND);
    let since = Some(fixture.now());
    fixture.done(&staff(), delete("b.example"));
    fixture.done(&staff(), Command::ContactDelete(ContactDelete { handle: "spare-1".into() }));
    let last_index = Some(fixture.view().header().index);
    let selection = ChangeSelection { since, last_index, ..ChangeSelection::default() };

    let work = BulkWork::Undo { selection, excluded: Vec::new() };
    let (_, listed) = run(&fixture, &staff(), order(&fixture, work));
    assert!(!fixture.stored_domain("b.example").stage.is_deleted());
    for object in ["b.example", "spare-1"] {
        assert!(listed.contains(&format!("{object} transfer transfer_ended")), "{listed:?}");
    }
}

#[test]
fn an_undo_gains_nothing_from_a_job_that_was_running_at_its_review() {
    let fixture = registry();
    let from_now = || ChangeSelection { since: Some(fixture.now()), ..ChangeSelection::default() };
    for name in ["a.test", "b.test"] {
        fixture.done(&ALPHA, edit_domain(name, |it| it.registrant = Some("tec-1".into())));
    }
    let updates = undo_of(ChangeSelection { last_index: Some(fixture.view().header().index), ..from_now() });
    fixture.advance(SECOND);
    fixture.done(&ALPHA, Command::ContactDelete(ContactDelete { handle: "reg-1".into() }));
    fixture.done(&staff(), start(order(&fixture, undo_of(from_now()))));

    let reviewed = order(&fixture, updates.clone());
    let items = review(&fixture, &staff(), &reviewed).items;
    finish(&fixture, 1);
    assert_eq!(review(&fixture, &staff(), &reviewed).items, items);
    assert_ne!(review(&fixture, &staff(), &order(&fixture, updates)).items, items, "a new review has more");
}

#[test]
fn a_registrars_own_undo_does_not_count_for_the_alarm() {
    let fixture = registry();
    let counts = || fixture.view().get(&DELEGATION_CHANGES, &ALPHA_ID).unwrap();
    let work = BulkWork::NameServer { portfolio: portfolio(), remove: Some(name(NS0)), add: Some(name(NS1)) };
    let (number, _) = run(&fixture, &ALPHA, order(&fixture, work));
    let before = counts().expect("other bulk actions count");

    run(&fixture, &ALPHA, undo_job(&fixture, number));
    assert_eq!((delegation(&fixture, "a.test"), counts()), (on(NS0), Some(before)));
}
