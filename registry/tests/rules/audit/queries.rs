//! Tests the selection of changes, and objects as of an instant.

use crate::{
    audit::mass_changes::swap_servers,
    auth::users::{add, grant, locked, registrar_user, request, staff, unlock},
    fixture::*,
    refusals::domain_lifecycle::{delete, renew, restore, statuses},
    retention::{named, settings},
};
use proptest::{collection::vec, prelude::*};
use registry::{
    Actor, Command, ObjectKind, RegistrarId,
    audit::{
        history::{self, ChangeValues, PAGE_MAX},
        selection::{ChangeSelection, ChangeType, new_bulk_number},
    },
    auth::{Role, Tenant},
    contact::{self, ContactDelete},
    domain::RestoreOp,
    engine::{
        record_with_history::{FieldValues, PreviousValues, RecordWithHistory},
        tables::JOURNAL,
    },
    host::{self, HostDelete},
};
use storage::{Read, View};

const DOMAINS: [&str; 3] = ["a.example", "b.example", "c.example"];
const HOSTS: [&str; 3] = ["ns.one.invalid", "ns.two.invalid", "ns.three.invalid"];
const CONTACTS: [&str; 3] = ["ada-1", "ada-2", "ada-3"];

fn create_on(name: &str, host: &str) -> Command {
    create_delegated(name, &[host])
}

/// The present or last names of the selected objects. Pages are as short as they can be.
fn selected(fixture: &Fixture, selection: &ChangeSelection) -> Vec<String> {
    let mut names = Vec::new();
    let mut from = None;
    loop {
        let page = selection.walk(&fixture.view(), from, 1).unwrap();
        names.extend(page.changes.into_iter().map(|change| change.object.name));
        from = page.next;
        if from.is_none() {
            return names;
        }
    }
}

#[test]
fn changes_are_selected_across_the_ways_in() {
    let fixture = Fixture::new();
    fixture.operate(add("eve", Role::Engineer));
    fixture.done(&ALPHA, create_host(HOSTS[0], &[]));
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&BETA, create(domain("b.example")));
    fixture.advance(DAY);
    let noon = Some(fixture.now());
    fixture.done(&registrar_user("eve"), swap_servers("a.example", &[], &HOSTS[..1]));
    fixture.done(&ALPHA, rename_host(HOSTS[0], HOSTS[1]));
    let last_index = Some(fixture.view().header().index);
    fixture.done(&ALPHA, renew("a.example", "2027-01-01", 1));
    fixture.done(&BETA, delete("b.example"));

    let all = ChangeSelection::default;
    let alpha = || ChangeSelection { registrar: ALPHA.registrar(), ..all() };
    let of_kinds = |kinds: &[ChangeType]| ChangeSelection { kinds: kinds.to_vec(), ..all() };
    let cases: [(ChangeSelection, &[&str]); 6] = [
        (alpha(), &[HOSTS[1], "a.example", "a.example", HOSTS[1], "a.example"]),
        (ChangeSelection { until: noon, ..alpha() }, &[HOSTS[1], "a.example"]),
        (ChangeSelection { since: noon, last_index, ..all() }, &["a.example", HOSTS[1]]),
        (ChangeSelection { user: Some("eve".into()), ..all() }, &["a.example"]),
        (of_kinds(&[ChangeType::Renew, ChangeType::Delete]), &["a.example", "b.example"]),
        (of_kinds(&[ChangeType::HostName]), &[HOSTS[1]]),
    ];
    for (selection, expected) in cases {
        assert_eq!(selected(&fixture, &selection), expected, "{selection:?}");
    }

    let view = fixture.view();
    let found = of_kinds(&[ChangeType::NameServers]).walk(&view, None, 10).unwrap().changes.remove(0);
    let mut change = found.load(&view).unwrap().unwrap();
    let ChangeValues::Domain(values) = &change.values else { panic!("{change:?}") };
    let servers = [&values.before, &values.after].map(|it| it.as_ref().unwrap().host_ids().len());
    assert_eq!(servers, [0, 1]);

    let by_token = ChangeSelection { token: Some("shop".into()), ..alpha() };
    assert!(!by_token.matches(&change));
    change.row.by = Actor::Token { registrar: RegistrarId(3), id: 1, name: "shop".into() };
    assert!(by_token.matches(&change));
}

#[test]
fn a_bulk_action_keeps_its_number_through_an_approval() {
    let fixture = locked();
    let bulk = Some(new_bulk_number(&fixture.view(), svtrid(1)));
    fixture.done(&ALPHA, create(domain("b.example")).in_bulk(bulk));
    fixture.done(&ALPHA, create(domain("c.example")));
    fixture.done(&staff("ada"), request(unlock("a.example")).in_bulk(bulk));
    fixture.done(&staff("bob"), grant(1));
    assert_eq!(
        selected(&fixture, &ChangeSelection { bulk, ..Default::default() }),
        ["b.example", "a.example"]
    );
}

#[test]
fn histories_name_hosts_as_they_were_then() {
    // Only one of them has the index of renames.
    for fixture in [Fixture::new(), Fixture::at_level(4)] {
        assert_hosts_are_named_as_they_were(&fixture);
    }
}

fn assert_hosts_are_named_as_they_were(fixture: &Fixture) {
    fixture.done(&ALPHA, create_host(HOSTS[0], &[]));
    fixture.done(&ALPHA, create_on("a.example", HOSTS[0]));
    fixture.done(&ALPHA, swap_servers("a.example", &HOSTS[..1], &[]));
    fixture.done(&ALPHA, rename_host(HOSTS[0], HOSTS[1]));

    let view = fixture.view();
    let entries = history::history(&view, Tenant::Registry, ObjectKind::Domain, "a.example", None, PAGE_MAX)
        .unwrap()
        .entries;
    assert_eq!(entries[0].changes[0].to_string(), "name servers ns.one.invalid -> none");
    assert!(
        entries[1].changes.iter().any(|change| change.to_string().ends_with(&format!("-> {}", HOSTS[0])))
    );
    let row = view.get(&JOURNAL, &entries[0].row).unwrap().unwrap();
    assert_eq!(row.fields_at(&view, entries[0].row).unwrap()[0].1, HOSTS[0]);
    assert_eq!(history::last_host_name(&view, HOSTS[0]).unwrap(), HOSTS[1]);
    let before_rename =
        |name: &str| history::state_before(&view, ObjectKind::Host, name, entries[0].row).unwrap();
    assert!(before_rename(HOSTS[0]).is_some() && before_rename(HOSTS[1]).is_none());
}

#[test]
fn past_contact_data_is_only_what_is_kept() {
    let fixture = Fixture::new();
    fixture.operate(settings(0, 0));
    let next_day = |by: &Actor, command: Command| {
        fixture.advance(DAY);
        fixture.done(by, command);
    };
    fixture.done(&ALPHA, create_contact(contact_of("ada-1", &named("Al"))));
    next_day(&ALPHA, update_contact(&fixture, "ada-1", &named("Bo")));
    fixture.operate(settings(0, 10));
    next_day(&ALPHA, update_contact(&fixture, "ada-1", &named("Cy")));
    next_day(&ALPHA, Command::ContactDelete(ContactDelete { handle: "ada-1".into() }));
    next_day(&BETA, create_contact(contact_of("ada-1", &named("Di"))));

    let person = |day: u16| -> String {
        let view = fixture.view();
        let state =
            history::as_of(&view, Tenant::Registry, ObjectKind::Contact, "ADA-1", START.plus_days(day))
                .unwrap();
        match state.map(|state| state.personal_data(&view).unwrap()) {
            Some(Some(sealed)) => {
                contact::open(&keys(), "main", "ada-1", &sealed).unwrap().postal.remove(0).name
            }
            Some(None) => "?".into(),
            None => "-".into(),
        }
    };
    assert_eq!([0, 1, 2, 3, 4].map(person), ["?", "Bo", "Cy", "-", "Di"]);
    fixture.set(START.plus_days(12));
    fixture.heartbeat();
    assert_eq!([1, 2].map(person), ["?", "Cy"]);
}

/// The fields of every name's present record.
fn recorded(view: &View) -> Vec<(ObjectKind, &'static str, Option<FieldValues>)> {
    fn fields(view: &View, record: Option<impl RecordWithHistory>) -> Option<FieldValues> {
        record.map(|record| record.snapshot().fields(view).unwrap())
    }
    let mut all = Vec::new();
    for text in DOMAINS {
        all.push((
            ObjectKind::Domain,
            text,
            fields(view, registry::domain::by_name(view, &name(text)).unwrap()),
        ));
    }
    for text in HOSTS {
        let found = host::by_name(view, &name(text)).unwrap().map(|(_, host)| host);
        all.push((ObjectKind::Host, text, fields(view, found)));
    }
    for text in CONTACTS {
        let found = contact::by_handle(view, text).unwrap().map(|(_, contact)| contact);
        all.push((ObjectKind::Contact, text, fields(view, found)));
    }
    all
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// Few names, so that they pass from object to object. Many commands are refused.
    #[test]
    fn as_of_equals_the_state_that_was_recorded_then(steps in vec((0..15u8, 0..3usize, 0..3usize), 40..90)) {
        let fixture = Fixture::new();
        let mut states = vec![(fixture.now(), recorded(&fixture.view()))];
        for (action, one, other) in steps {
            fixture.advance(if action == 14 { 13 * DAY } else { 1 });
            let command = match action {
                0 | 1 => create_host(HOSTS[one], &[]),
                2 | 3 => rename_host(HOSTS[one], HOSTS[other]),
                4 => Command::HostDelete(HostDelete { name: HOSTS[one].into() }),
                5 | 6 => create_on(DOMAINS[one], HOSTS[other]),
                7 => swap_servers(DOMAINS[one], &[], &[HOSTS[other]]),
                8 => swap_servers(DOMAINS[one], &[HOSTS[other]], &[]),
                9 => delete(DOMAINS[one]),
                10 => restore(DOMAINS[one], RestoreOp::Report),
                11 => statuses(DOMAINS[one], &["clientHold"], &[]),
                12 => create_contact(contact(CONTACTS[one])),
                _ => Command::ContactDelete(ContactDelete { handle: CONTACTS[one].into() }),
            };
            drop(fixture.run(&ALPHA, command));
            fixture.tick(500);
            states.push((fixture.now(), recorded(&fixture.view())));
        }

        let view = fixture.view();
        for (instant, objects) in states {
            for (kind, text, expected) in objects {
                let found = history::as_of(&view, Tenant::Registry, kind, text, instant).unwrap().map(|state| state.fields);
                prop_assert_eq!(found, expected, "{} as of {}", text, instant);
            }
        }
    }
}
