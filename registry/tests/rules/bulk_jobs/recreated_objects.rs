//! A wider undo after a narrower one that has brought back a host or a contact, or their former values.

use super::{second_undo::undo_twice, undo::*, *};
use crate::zone::delegations::cds;
use registry::contact::ContactDelete;

const STOLEN: &str = "ns.thief.invalid";
const LISTED: [&str; 1] = ["ns.thief.invalid creation created"];

/// Selects what alpha does from now on.
fn from_now(fixture: &Fixture) -> BulkWork {
    fixture.advance(SECOND);
    undo_of(ChangeSelection { since: Some(fixture.now()), ..ChangeSelection::default() })
}

/// Alpha runs these commands, and staff undo only them.
fn do_and_undo(fixture: &Fixture, commands: impl IntoIterator<Item = Command>) {
    let narrow = from_now(fixture);
    for command in commands {
        fixture.done(&ALPHA, command);
    }
    run(fixture, &staff(), order(fixture, narrow));
}

/// Deletes the server of all [`DOMAINS`], and undoes that.
fn recreate(fixture: &Fixture, host: &str) {
    let swaps = DOMAINS.map(|name| swap(name, host, EVIL));
    do_and_undo(fixture, swaps.into_iter().chain([delete_host(host)]));
    assert_eq!(DOMAINS.map(|name| delegation(fixture, name)), [host; 4].map(on));
}

fn publish_cds(fixture: &Fixture, name: &str) {
    accept_cds(fixture);
    fixture.done(&Actor::System, cds(name, fixture.stored_domain(name).row, &[666], 1));
}

#[test]
fn a_host_with_the_thiefs_name_is_listed_until_it_is_deleted() {
    let fixture = registry();
    let before = state(&fixture);
    fixture.done(&ALPHA, rename_host(NS0, STOLEN));
    recreate(&fixture, STOLEN);
    publish_cds(&fixture, "a.test");

    assert_eq!(undo_twice(&fixture), LISTED);
    assert_eq!(undo_twice(&fixture), LISTED);
    fixture.done(&staff(), delete_host(STOLEN));
    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), before);
}

#[test]
fn a_domain_that_has_chosen_the_listed_host_keeps_it() {
    let fixture = registry();
    fixture.done(&ALPHA, rename_host(NS0, STOLEN));
    recreate(&fixture, STOLEN);
    fixture.done(&BETA, create_delegated("late.example", &[STOLEN]));
    let chosen = delegation(&fixture, "late.example");
    fixture.done(&ALPHA, change_host(STOLEN, None, &[], &["clientDeleteProhibited"]));

    assert_eq!(undo_twice(&fixture), LISTED);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [NS0; 4].map(on));
    assert_eq!(delegation(&fixture, "late.example"), chosen);
}

#[test]
fn a_host_and_a_contact_that_the_thief_created_are_listed() {
    let fixture = registry();
    fixture.done(&ALPHA, create_contact(crate::fixture::contact("thief-1")));
    fixture.done(&ALPHA, create_host(STOLEN, &[]));
    for name in DOMAINS {
        fixture.done(&ALPHA, swap(name, NS0, STOLEN));
    }
    recreate(&fixture, STOLEN);
    do_and_undo(&fixture, [Command::ContactDelete(ContactDelete { handle: "thief-1".into() })]);
    publish_cds(&fixture, "a.test");

    let mut left = undo_twice(&fixture);
    left.sort();
    assert_eq!(left, [LISTED[0], "thief-1 creation created"]);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [NS0; 4].map(on));
}

#[test]
fn the_replacement_of_a_displaced_host_is_listed() {
    let fixture = registry();
    fixture.done(&ALPHA, rename_host(NS0, STOLEN));
    let rename = rename_host(STOLEN, "ns.away.invalid");
    do_and_undo(&fixture, [rename, create_host(STOLEN, &[]), delete_host(STOLEN)]);

    assert_eq!(undo_twice(&fixture), LISTED);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [NS0; 4].map(on));
}

#[test]
fn ds_records_that_came_through_the_thiefs_glue_are_removed() {
    for has_second_undo in [false, true] {
        let fixture = registry();
        let before = state(&fixture);
        fixture.done(&BETA, swap("beta.example", GLUE_HOST, NS1));
        fixture.done(&ALPHA, change_host(GLUE_HOST, None, &[GLUE], &[EVIL_GLUE]));
        let wider = from_now(&fixture);
        fixture.done(&ALPHA, change_host(GLUE_HOST, None, &[EVIL_GLUE], &["208.77.190.67"]));
        do_and_undo(&fixture, [delete_host(GLUE_HOST)]);
        if has_second_undo {
            run(&fixture, &staff(), order(&fixture, wider));
        }
        fixture.done(&BETA, swap("beta.example", NS1, GLUE_HOST));
        publish_cds(&fixture, "beta.example");

        assert_eq!(undo_twice(&fixture), NOTHING);
        assert_eq!(state(&fixture), before);
    }
}

#[test]
fn an_honest_name_is_not_listed_although_the_thief_used_it_too() {
    let fixture = registry();
    let before = state(&fixture);
    fixture.done(&ALPHA, delete_host(NS1));
    fixture.done(&ALPHA, create_host(NS1, &[]));
    do_and_undo(&fixture, [delete_host(NS1)]);

    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), before);
}

#[test]
fn the_name_of_an_excluded_rename_is_not_listed() {
    let fixture = registry();
    let new = "ns2.dns.invalid";
    for command in [rename_host(NS1, new), delete_host(new), create_host(new, &[])] {
        fixture.done(&ALPHA, command);
    }
    do_and_undo(&fixture, [delete_host(new)]);

    let mut order = undo(&fixture);
    let groups = review(&fixture, &staff(), &order).groups;
    let BulkWork::Undo { excluded, .. } = &mut order.work else { unreachable!() };
    excluded.push(groups.iter().find(|group| group.value == [new]).unwrap().key);
    assert_eq!(run(&fixture, &staff(), order).1, NOTHING);
}

#[test]
fn ds_records_stay_if_the_host_had_its_honest_name_again() {
    let fixture = registry();
    fixture.done(&ALPHA, rename_host(NS0, STOLEN));
    fixture.done(&ALPHA, rename_host(STOLEN, NS0));
    recreate(&fixture, NS0);
    publish_cds(&fixture, "a.test");
    let published = state(&fixture);

    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), published);
}

#[test]
fn ds_records_stay_if_staff_had_chosen_the_host() {
    let fixture = registry();
    fixture.done(&ALPHA, swap("a.test", NS0, EVIL));
    fixture.done(&staff(), swap("a.test", EVIL, NS1));
    let add = edit_domain("a.test", |it| it.add.hosts = name_servers(&[EVIL]));
    let remove = edit_domain("a.test", |it| it.rem.hosts = name_servers(&[NS1]));
    do_and_undo(&fixture, [add, remove, delete_host(NS1)]);
    publish_cds(&fixture, "a.test");
    let published = state(&fixture);
    fixture.done(&ALPHA, swap("a.test", NS1, EVIL));

    assert_eq!(undo_twice(&fixture), ["a.test delegation changed_since"]);
    assert_eq!(state(&fixture), published);
}

#[test]
fn ds_records_stay_if_staff_had_chosen_the_name_too() {
    let fixture = registry();
    let new = "ns2.dns.invalid";
    do_and_undo(&fixture, [rename_host(NS1, new)]);
    fixture.done(&staff(), rename_host(NS0, new));
    do_and_undo(&fixture, [rename_host(new, STOLEN)]);
    publish_cds(&fixture, "a.test");
    let published = state(&fixture);

    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), published);
}

#[test]
fn ds_records_that_came_through_the_thiefs_replacement_of_a_host_are_removed() {
    for is_recreated in [false, true] {
        let fixture = registry();
        let before = state(&fixture);
        fixture.done(&BETA, swap("beta.example", GLUE_HOST, NS1));
        fixture.done(&ALPHA, delete_host(GLUE_HOST));
        fixture.done(&ALPHA, create_host(GLUE_HOST, &[EVIL_GLUE]));
        if is_recreated {
            do_and_undo(&fixture, [delete_host(GLUE_HOST)]);
        }
        fixture.done(&BETA, swap("beta.example", NS1, GLUE_HOST));
        publish_cds(&fixture, "beta.example");

        undo_twice(&fixture);
        assert_eq!(state(&fixture), before);
    }
}

#[test]
fn ds_records_are_removed_after_an_undo_that_repaired_only_the_host() {
    let fixture = registry();
    let before = state(&fixture);
    fixture.done(&ALPHA, rename_host(NS0, STOLEN));
    do_and_undo(&fixture, [rename_host(STOLEN, "ns.away.invalid")]);
    publish_cds(&fixture, "a.test");
    run(&fixture, &staff(), BulkStart { excluded_names: vec!["a.test".into()], ..undo(&fixture) });

    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), before);
}

#[test]
fn domains_leave_a_host_that_was_created_again_twice() {
    let fixture = registry();
    recreate(&fixture, NS0);
    fixture.done(&ALPHA, rename_host(NS0, STOLEN));
    recreate(&fixture, STOLEN);

    assert_eq!(undo_twice(&fixture), LISTED);
    assert_eq!(DOMAINS.map(|name| delegation(&fixture, name)), [NS0; 4].map(on));
}

#[test]
fn ds_records_are_removed_although_the_thief_had_first_created_a_host_of_that_name() {
    let fixture = registry();
    let before = state(&fixture);
    for command in [create_host(STOLEN, &[]), delete_host(STOLEN), rename_host(NS0, STOLEN)] {
        fixture.done(&ALPHA, command);
    }
    do_and_undo(&fixture, [rename_host(STOLEN, "ns.away.invalid")]);
    publish_cds(&fixture, "a.test");

    assert_eq!(undo_twice(&fixture), NOTHING);
    assert_eq!(state(&fixture), before);
}

/// Undoes a job of staff. A selection of alpha's changes would have none of it.
fn reverse(fixture: &Fixture, job: u64) {
    let selection = ChangeSelection { bulk: Some(job), ..ChangeSelection::default() };
    run(fixture, &staff(), order(fixture, BulkWork::Undo { selection, excluded: Vec::new() }));
}

#[test]
fn what_an_undo_of_an_undo_has_brought_back_stays_unless_it_is_selected() {
    let fixture = registry();
    fixture.done(&ALPHA, change_host(GLUE_HOST, None, &[GLUE], &["208.77.190.9"]));
    fixture.done(&ALPHA, swap("a.test", NS0, NS1));
    let (mistake, _) = run(&fixture, &staff(), undo(&fixture));
    reverse(&fixture, mistake);
    publish_cds(&fixture, "beta.example");
    let honest = state(&fixture);
    let renames = from_now(&fixture);
    fixture.done(&ALPHA, rename_host(NS0, STOLEN));
    fixture.done(&ALPHA, rename_host(NS1, "ns.away.invalid"));

    assert_eq!(run(&fixture, &staff(), order(&fixture, renames)).1, NOTHING);
    assert_eq!(state(&fixture), honest);
}

#[test]
fn an_undo_that_was_undone_can_be_repeated() {
    let thefts: [fn(&Fixture) -> Command; 7] = [
        |_| swap("a.test", NS0, EVIL),
        |_| set_ds("a.test", 666),
        |_| statuses("a.test", &["clientHold"], &[]),
        |_| edit_domain("a.test", |it| it.registrant = Some("tec-1".into())),
        |fixture| update_contact(fixture, "reg-1", &crate::retention::named("Thief")),
        |_| change_host(GLUE_HOST, None, &[GLUE], &["208.77.190.9"]),
        |_| rename_host(NS0, STOLEN),
    ];
    for (n, theft) in thefts.into_iter().enumerate() {
        let fixture = registry();
        let honest = state(&fixture);
        fixture.done(&ALPHA, theft(&fixture));
        let stolen = state(&fixture);

        for round in 1..=2 {
            let (number, _) = run(&fixture, &staff(), undo(&fixture));
            assert_eq!(state(&fixture), honest, "theft {n}, round {round}");
            reverse(&fixture, number);
            assert_eq!(state(&fixture), stolen, "theft {n}, round {round}");
        }
        assert_eq!(undo_twice(&fixture), NOTHING, "theft {n}");
        assert_eq!(state(&fixture), honest, "theft {n}");
    }
}

#[test]
fn an_order_from_before_the_upgrade_repeats_no_undo() {
    let fixture = registry();
    fixture.done(&ALPHA, swap("a.test", NS0, EVIL));
    let (number, _) = run(&fixture, &staff(), undo(&fixture));
    reverse(&fixture, number);

    run(&fixture, &staff(), BulkStart { repeats_undone: false, ..undo(&fixture) });
    assert_eq!(delegation(&fixture, "a.test"), on(EVIL));
}

#[test]
fn a_transferred_domain_does_not_return_to_the_thiefs_server() {
    let fixture = registry();
    do_and_undo(&fixture, [swap("a.test", NS0, EVIL)]);
    fixture.done(&ALPHA, rename_host(EVIL, STOLEN));
    fixture.done(&ALPHA, edit_domain("a.test", |it| it.authinfo = Some(strong())));
    fixture.done(&BETA, request_transfer("a.test"));
    fixture.advance(6 * DAY);
    fixture.tick(100);

    assert_eq!(undo_twice(&fixture), ["a.test transfer transferred"]);
    assert_eq!(delegation(&fixture, "a.test"), on(NS0));
}

#[test]
fn a_listed_name_can_be_left_out() {
    let fixture = registry();
    fixture.done(&ALPHA, rename_host(NS1, STOLEN));
    let away = "ns.away.invalid";
    do_and_undo(&fixture, [rename_host(STOLEN, away), delete_host(away)]);
    assert_eq!(undo_twice(&fixture), LISTED);

    let order = BulkStart { excluded_names: vec![STOLEN.into()], ..undo(&fixture) };
    assert_eq!(bulk::unknown_exclusion(&fixture.view(), &order, &staff()).unwrap(), None);
    assert_eq!(run(&fixture, &staff(), order).1, NOTHING);
}
