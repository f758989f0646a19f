//! Undo: each field that it covers, what it lists and leaves, and what still holds.

use super::*;
use crate::{
    auth::{
        four_eyes_approval::{approve, with_staff},
        users,
    },
    cases::{new_case, open_case},
    engine::determinism::assert_consistent,
    refusals::{
        domain_lifecycle::{renew, transfer, valid_proof},
        registrant_verification::{attest, proof},
    },
    registrar::freeze::{freeze, unfreeze},
    retention::named,
    zone::delegations::cds,
};
use registry::{
    bulk::BulkAction,
    cases::{Category, Measure},
    contact::{ContactData, ContactRole, ContactTransfer},
    domain::{SecDnsUpdate, TransferOp},
    engine::tables::JOURNAL,
    host::{HostAddRem, HostDelete, HostUpdate},
    poll::queue,
    tld::{CdsPolicy, Policy},
    types::authinfo::AuthProof,
    verification::{Claim, LinkResponse, RegistrantResponse},
};

pub(super) const EVIL_GLUE: &str = "208.77.190.66";

/// Undoes all that alpha has done since the objects were made.
pub(super) fn undo(fixture: &Fixture) -> BulkStart {
    order(fixture, undo_of(ChangeSelection { since: Some(START.plus_ms(DAY)), ..ChangeSelection::default() }))
}

pub(super) fn set_ds(name: &str, tag: u16) -> Command {
    let add = SecDns { ds: vec![ds(tag)], ..SecDns::default() };
    edit_domain(name, |it| it.secdns = Some(SecDnsUpdate { rem_all: true, add, ..SecDnsUpdate::default() }))
}

pub(super) fn change_host(name: &str, new_name: Option<&str>, rem: &[&str], add: &[&str]) -> Command {
    // What is no address is a status.
    let part = |words: &[&str]| HostAddRem {
        addresses: words.iter().filter_map(|word| word.parse().ok()).collect(),
        statuses: words.iter().filter(|word| word.starts_with("client")).map(ToString::to_string).collect(),
    };
    let new_name = new_name.map(str::to_owned);
    Command::HostUpdate(Box::new(HostUpdate { name: name.into(), new_name, rem: part(rem), add: part(add) }))
}

pub(super) fn delete_host(name: &str) -> Command {
    Command::HostDelete(HostDelete { name: name.into() })
}

pub(super) fn accept_cds(fixture: &Fixture) {
    for tld in ["example", "test"] {
        let old = fixture.stored_tld(tld).policy;
        fixture.operate(set_policy(fixture, tld, Policy { cds: CdsPolicy::Bootstrap, ..old }));
    }
}

pub(super) fn extend(fixture: &Fixture, text: &str) -> Command {
    let found = registry::domain::by_name(&fixture.view(), &name(text)).unwrap();
    renew(text, &found.map_or(START, |domain| domain.expiry).date(), 1)
}

#[test]
fn one_approval_undoes_every_covered_field_during_a_freeze() {
    let fixture = with_staff(registry());
    fixture.done(&BETA, create_host("ns.other.invalid", &[]));
    let before = state(&fixture);
    let contact_lock = vec!["clientUpdateProhibited".to_owned()];
    for command in DOMAINS.map(|name| swap(name, NS0, EVIL)).into_iter().chain([
        swap("a.test", EVIL, "ns.other.invalid"),
        set_ds("a.test", 666),
        delete_host(NS0),
        change_host(GLUE_HOST, Some("ns.away.invalid"), &[GLUE], &["clientUpdateProhibited"]),
        edit_domain("b.test", |it| it.registrant = Some("tec-1".into())),
        edit_domain("b.test", |it| it.add.contacts = vec![(ContactRole::Billing, "tec-1".into())]),
        edit_domain("b.test", |it| it.authinfo = Some(strong())),
        statuses("a.test", &["clientHold", "clientUpdateProhibited"], &[]),
        update_contact(&fixture, "reg-1", &named("Mallory Example")),
        edit_contact("adm-1", |it| it.add = contact_lock),
        delete("b.example"),
    ]) {
        fixture.done(&ALPHA, command);
    }
    fixture.done(&BETA, request_transfer("b.test"));
    fixture.done(&users::staff("ada"), freeze("alpha"));
    let messages = queue::len(&fixture.view(), ALPHA_ID).unwrap();

    approve(&fixture, start(undo(&fixture)));
    let results = finish(&fixture, 1);
    assert_eq!(left(&results), NOTHING);
    assert_eq!(state(&fixture), before);
    assert_eq!(balance(&fixture), 1600, "the fee applies unless it is waived");

    let view = fixture.view();
    let rows: Vec<_> =
        view.range(&JOURNAL, ..).map(|row| row.unwrap().1).filter(|row| row.bulk == Some(1)).collect();
    let names = |row: &registry::engine::journal::JournalRow| {
        (row.by.user_name(), row.approver.as_ref().and_then(Actor::user_name)) == (Some("ada"), Some("bob"))
    };
    assert!(rows.len() == results.len() && rows.iter().all(names), "{rows:?}");
    assert!(queue::len(&view, ALPHA_ID).unwrap() >= messages + results.len() as u64);
    assert_consistent(&view);
}

#[test]
fn an_honest_group_stays_and_is_what_a_later_theft_goes_back_to() {
    let fixture = registry();
    for command in [
        swap("a.example", NS0, NS1),
        swap("b.example", NS0, NS1),
        swap("b.example", NS1, EVIL),
        swap("a.test", NS0, EVIL),
        swap("b.test", NS0, EVIL),
        swap("b.test", EVIL, NS1),
        swap("a.example", NS1, NS1),
    ] {
        fixture.done(&ALPHA, command);
    }
    let mut order = undo(&fixture);
    let groups = review(&fixture, &staff(), &order).groups;
    assert_eq!(Vec::from_iter(groups.iter().map(|it| (&*it.value[0], it.objects))), [(NS1, 3), (EVIL, 3)]);

    let BulkWork::Undo { excluded, .. } = &mut order.work else { unreachable!() };
    excluded.extend([groups[0].key, 7]);
    assert_eq!(
        bulk::unknown_exclusion(&fixture.view(), &order, &staff()).unwrap(),
        Some("0000000000000007".into())
    );
    assert_eq!(run(&fixture, &staff(), order).1, ["b.test delegation changed_since"]);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [NS1, NS1, NS0, NS1].map(on));
}

#[test]
fn what_cannot_be_undone_is_listed() {
    let fixture = registry();
    fixture.done(&ALPHA, extend(&fixture, "a.example"));
    fixture.done(&ALPHA, swap("a.example", NS0, EVIL));
    fixture.done(&ALPHA, extend(&fixture, "a.test"));
    fixture.done(&ALPHA, delete("a.test"));
    fixture.done(&ALPHA, edit_domain("b.test", |it| it.authinfo = Some(strong())));
    fixture.done(&BETA, request_transfer("b.test"));
    fixture.done(&ALPHA, transfer("b.test", TransferOp::Approve, AuthProof::Missing, None));
    fixture.done(&ALPHA, create(thick("new.test")));

    // Another registration of the name is another object.
    fixture.done(&staff(), create(DomainCreate { sponsor: Some("alpha".into()), ..thick("again.test") }));
    fixture.done(&ALPHA, delete("again.test"));
    fixture.done(&staff(), create(DomainCreate { sponsor: Some("alpha".into()), ..thick("again.test") }));

    let expected = [
        "again.test deletion gone",
        "b.test transfer transferred",
        "new.test creation created",
        "a.example expiry renewed",
        "a.test expiry renewed",
    ];
    assert_eq!(run(&fixture, &staff(), undo(&fixture)).1, expected);
    assert_eq!(delegation(&fixture, "a.example"), on(NS0), "a renewal is no conflict");
}

#[test]
fn data_that_is_no_longer_kept_never_returns() {
    let fixture = registry();
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &named("Mallory Example")));
    fixture.advance(31 * DAY);
    fixture.heartbeat();
    let before = state(&fixture);
    assert_eq!(run(&fixture, &staff(), undo(&fixture)).1, ["reg-1 contact_data no_former_data"]);
    assert_eq!(state(&fixture), before);
}

#[test]
fn an_address_that_waits_for_its_confirmation_is_listed() {
    let fixture = registry();
    let stolen = ContactData { email: "mallory@example.com".into(), ..contact_data() };
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &stolen));
    fixture.done(&staff(), attest("reg-1", vec![proof(Claim::Email, "link", &fixture)]));
    assert_eq!(run(&fixture, &staff(), undo(&fixture)).1, ["reg-1 contact_data unconfirmed"]);
}

#[test]
fn transfers_that_a_contacts_authinfo_opened_are_cancelled() {
    let fixture = registry();
    let request = |name| fixture.done(&BETA, request_transfer(name));
    fixture.done(&staff(), edit_domain("a.example", |it| it.authinfo = Some(strong())));
    request("a.example");
    let before = state(&fixture);

    let handle = || "adm-1".to_owned();
    fixture.done(&ALPHA, edit_contact("adm-1", |it| it.authinfo = Some(strong())));
    request("a.test");
    let of_contact = ContactTransfer { handle: handle(), op: TransferOp::Request, proof: valid_proof() };
    fixture.done(&BETA, Command::ContactTransfer(of_contact));
    let reviewed = undo(&fixture);
    request("b.test");

    // Nobody has reviewed the last request. The first one is honest, and stays.
    assert_eq!(run(&fixture, &staff(), reviewed).1, ["b.test transfer changed_since"]);
    assert_eq!(run(&fixture, &staff(), undo(&fixture)).1, NOTHING);
    assert_eq!(state(&fixture), before);
    let (_, contact) = contact::by_handle(&fixture.view(), "adm-1").unwrap().unwrap();
    assert_eq!((contact.pending_transfer(), contact.authinfo), (None, None));
}

#[test]
fn only_staff_rename_a_shared_host_back() {
    let fixture = registry();
    let before = state(&fixture);
    let number = 20_000;
    fixture.done(&ALPHA, change_host(GLUE_HOST, Some("ns.away.invalid"), &[GLUE], &[]).in_bulk(Some(number)));
    assert_eq!(
        run(&fixture, &ALPHA, undo_job(&fixture, number)).1,
        ["ns.away.invalid host linked_by_others"]
    );
    assert_eq!(run(&fixture, &staff(), undo_job(&fixture, number)).1, NOTHING);
    assert_eq!(state(&fixture), before);
}

#[test]
fn ds_records_are_grouped_by_their_new_value() {
    let fixture = registry();
    for (name, tag) in [("a.example", 2), ("a.test", 666), ("b.test", 666)] {
        fixture.done(&ALPHA, set_ds(name, tag));
    }
    let groups = review(&fixture, &staff(), &undo(&fixture)).groups;
    assert_eq!(
        Vec::from_iter(groups.iter().map(|it| (&*it.value[0], it.objects))),
        [("DS 666", 2), ("DS 2", 1)]
    );
}

#[test]
fn server_statuses_and_cases_hold() {
    let fixture = registry();
    fixture.done(&ALPHA, statuses("b.example", &["clientHold"], &[]));
    fixture.done(&ALPHA, swap("b.example", NS0, EVIL));
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &named("Mallory Example")));
    fixture.done(&staff(), statuses("b.example", &["serverUpdateProhibited"], &[]));
    fixture.done(&staff(), open_case(new_case(Category::Udrp, &["a.test"], Some(Measure::Lock))));
    let before = state(&fixture);

    let fields = ["b.example statuses_set", "reg-1 contact_data", "b.example delegation"];
    assert_eq!(run(&fixture, &staff(), undo(&fixture)).1, fields.map(|it| format!("{it} status_prohibits")));
    assert_eq!(state(&fixture), before);
}

#[test]
fn ds_records_that_the_thiefs_servers_brought_go_with_them() {
    let fixture = registry();
    accept_cds(&fixture);
    fixture.done(&ALPHA, swap("a.test", NS0, EVIL));
    let row = fixture.stored_domain("a.test").row;
    fixture.done(&Actor::System, cds("a.test", row, &[666], 1));
    assert_eq!(delegation(&fixture, "a.test"), format!("[{EVIL:?}] [666]"));

    assert_eq!(run(&fixture, &staff(), undo(&fixture)).1, NOTHING);
    assert_eq!(delegation(&fixture, "a.test"), on(NS0));
}

#[test]
fn a_host_that_the_thief_has_replaced_gets_its_glue_back() {
    let fixture = registry();
    fixture.done(&BETA, swap("beta.example", GLUE_HOST, NS1));
    let before = state(&fixture);
    fixture.done(&ALPHA, delete_host(GLUE_HOST));
    fixture.done(&ALPHA, create_host(GLUE_HOST, &[EVIL_GLUE]));
    assert_eq!(run(&fixture, &staff(), undo(&fixture)).1, ["ns.a.example creation created"]);
    assert_eq!(state(&fixture), before);
}

#[test]
fn a_batch_counts_once_and_only_for_the_state_that_it_was_planned_on() {
    let fixture = registry();
    for name in DOMAINS {
        fixture.done(&ALPHA, swap(name, NS0, EVIL));
    }
    fixture.done(&staff(), start(undo(&fixture)));
    let step = next_step(&fixture.view()).unwrap();

    let Command::BulkStep(mut forged) = step.clone() else { unreachable!() };
    let BulkAction::Change(first) = &mut forged.items[0].action else { unreachable!() };
    *first.command = delete("b.test");
    let too_long = BulkStep { items: vec![forged.items[1].clone(); BulkStep::ITEMS_MAX + 1], ..*forged };
    for wrong in [*forged, too_long] {
        assert_eq!(fixture.refused(&Actor::System, Command::BulkStep(Box::new(wrong))), Refusal::NotOperator);
    }

    // The batch ends before the domain that has changed, and another leader continues.
    fixture.done(&ALPHA, swap("b.example", EVIL, NS1));
    fixture.done(&ALPHA, extend(&fixture, "b.test"));
    fixture.done(&Actor::System, step.clone());
    let job = bulk::by_number(&fixture.view(), 1).unwrap().unwrap();
    assert_eq!((job.changed, job.total, job.finished), (2, Some(4), None));
    assert_eq!(fixture.run(&Actor::System, step), Outcome::Superseded);

    assert_eq!(left(&finish(&fixture, 1)), ["b.example delegation changed_since"]);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [NS0, NS1, NS0, NS0].map(on));
}

#[test]
fn a_freeze_voids_the_thiefs_pending_address_but_not_that_of_the_undo() {
    let fixture = registry();
    let stolen = ContactData { email: "mallory@example.com".into(), ..contact_data() };
    let verify =
        |handle: &str| fixture.done(&staff(), attest(handle, vec![proof(Claim::Email, "link", &fixture)]));
    let confirm = |handle: &str| {
        let (_, found) = contact::by_handle(&fixture.view(), handle).unwrap().unwrap();
        let address = found.pending_email.unwrap().data.hashes.get(Claim::Email);
        Command::RegistrantResponse(RegistrantResponse {
            handle: handle.into(),
            address,
            answer: LinkResponse::Confirm,
        })
    };
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &stolen));
    verify("reg-1");
    verify("adm-1");
    fixture.done(&ALPHA, update_contact(&fixture, "adm-1", &stolen));

    fixture.operate(freeze("alpha"));
    run(&fixture, &staff(), BulkStart { excluded_names: vec!["adm-1".into()], ..undo(&fixture) });
    fixture.operate(unfreeze("alpha", false));
    assert_eq!(fixture.refused(&Actor::System, confirm("adm-1")), Refusal::LinkInvalid);
    fixture.done(&Actor::System, confirm("reg-1"));
}
