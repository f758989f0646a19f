//! Tests the deletion of unused objects, former versions of contacts, and erasure.

use crate::fixture::*;
use registry::{
    Actor, Command, Refusal, Timestamp,
    contact::{self, ContactData, ContactDelete, ContactUpdate},
    domain::{DomainAddRem, DomainCreate, DomainUpdate},
    engine::{event::Event, tables::*},
    host,
    privacy::{self, SweepCursor, registrant_history::holdings},
    repository::{RepositorySettings, RetentionSettings, SettingsSet},
};
use storage::Read;

pub fn settings(unused_days: u16, former_contact_days: u16) -> Command {
    let retention = RetentionSettings {
        unused_contact_days: unused_days,
        unused_host_days: unused_days,
        former_contact_days,
    };
    let settings = RepositorySettings { retention, ..RepositorySettings::default() };
    Command::SettingsSet(Box::new(SettingsSet { settings }))
}

/// Waits, and then does what the leader does once a day.
fn sweep_after(fixture: &Fixture, days: i64) {
    fixture.advance(days * DAY);
    fixture.heartbeat();
    let mut cursor = Some(SweepCursor::default());
    while let Some(at) = cursor {
        let (sweep, next) = privacy::next_sweep(&fixture.view(), at).unwrap();
        if !sweep.is_empty() {
            fixture.done(&Actor::System, Command::RetentionSweep(Box::new(sweep)));
        }
        cursor = next;
    }
}

fn has_contact(fixture: &Fixture, handle: &str) -> bool {
    contact::by_handle(&fixture.view(), handle).unwrap().is_some()
}

fn has_host(fixture: &Fixture, host: &str) -> bool {
    host::by_name(&fixture.view(), &name(host)).unwrap().is_some()
}

pub fn named(person: &str) -> ContactData {
    let mut data = contact_data();
    data.postal[0].name = person.into();
    data
}

#[test]
fn nothing_is_deleted_or_kept_with_periods_of_zero() {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(settings(0, 0));
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &named("Bo")));
    sweep_after(&fixture, 0);
    sweep_after(&fixture, 5000);
    assert!(has_contact(&fixture, "reg-1"));
    assert_eq!(
        fixture.view().range(&FORMER_CONTACT, ..).count() + fixture.view().range(&UNUSED, ..).count(),
        0
    );
    assert_eq!(fixture.refused(&operator(), settings(11_000, 0)).reason(), "repository_invalid");
}

#[test]
fn only_what_nothing_uses_is_deleted_and_its_sponsor_is_notified() {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(settings(30, 0));
    for host in ["used", "idle", "zone", "brief"] {
        fixture.done(&ALPHA, create_host(&format!("{host}.example.net"), &[]));
    }
    // more than one command holds
    let idle: Vec<_> = (0..privacy::SWEEP_MAX + 1).map(|n| format!("idle-{n}")).collect();
    for handle in idle.iter().map(String::as_str).chain(["locked"]) {
        fixture.done(&ALPHA, create_contact(contact(handle)));
    }
    let lock = edit_contact("locked", |it| it.add = vec!["clientDeleteProhibited".into()]);
    fixture.done(&ALPHA, lock);
    fixture.done(
        &ALPHA,
        create(DomainCreate { name_servers: name_servers(&["used.example.net"]), ..thick("a.test") }),
    );
    let mut policy = fixture.stored_tld("example").policy;
    policy.dns.servers = vec!["zone.example.net".to_owned().try_into().unwrap()];
    fixture.operate(set_policy(&fixture, "example", policy));

    sweep_after(&fixture, 0);
    sweep_after(&fixture, 29);
    assert!(has_contact(&fixture, "idle-0") && has_host(&fixture, "idle.example.net"));
    // a use between two scans starts the period again
    let brief = || DomainAddRem { hosts: name_servers(&["brief.example.net"]), ..Default::default() };
    let update = DomainUpdate { name: "a.test".into(), ..Default::default() };
    for update in [DomainUpdate { add: brief(), ..update.clone() }, DomainUpdate { rem: brief(), ..update }] {
        fixture.done(&ALPHA, Command::DomainUpdate(Box::new(update)));
    }
    sweep_after(&fixture, 1);
    assert!(
        idle.iter().all(|handle| !has_contact(&fixture, handle)) && !has_host(&fixture, "idle.example.net")
    );
    assert!(["reg-1", "adm-1", "locked"].iter().all(|handle| has_contact(&fixture, handle)));
    assert!(["used", "zone", "brief"].iter().all(|host| has_host(&fixture, &format!("{host}.example.net"))));
    let view = fixture.view();
    let events = view.range(&JOURNAL, ..).flat_map(|row| row.unwrap().1.events);
    let messages: Vec<_> = events
        .filter_map(|event| match event {
            Event::Notice { to, message } if Actor::Registrar(to) == ALPHA => Some(message.to_string()),
            _ => None,
        })
        .collect();
    assert_eq!(messages.len(), idle.len() + 1);
    assert!(messages.contains(&"the host idle.example.net was unused for 30 days and is deleted".into()));
    sweep_after(&fixture, 30);
    assert!(!has_host(&fixture, "brief.example.net") && has_host(&fixture, "zone.example.net"));
    assert_eq!(fixture.view().range(&UNUSED, ..).count(), 0);
}

/// The names of the registrants on a day since the start; `?` if the data is gone.
fn registrants(fixture: &Fixture, day: i64) -> Vec<String> {
    let start = START.plus_ms(day * DAY);
    let all = holdings(&fixture.view(), &name("a.test"), &(start..Timestamp(start.0 + DAY))).unwrap();
    let person = |holding: privacy::registrant_history::Holding| match holding.data {
        Some(sealed) => {
            contact::open(&keys(), "main", &holding.handle.unwrap(), &sealed).unwrap().postal.remove(0).name
        }
        None => "?".into(),
    };
    all.into_iter().map(person).collect()
}

#[test]
fn says_who_held_a_name_on_a_day_and_never_guesses() {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(settings(0, 0));
    let at_noon = |day: i64| fixture.set(START.plus_ms(day * DAY + DAY / 2));
    at_noon(1);
    fixture.done(&ALPHA, create(thick("a.test")));
    at_noon(3);
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &named("Bo")));
    fixture.operate(settings(0, 100));
    at_noon(5);
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &named("Cy")));
    at_noon(7);
    fixture.done(&ALPHA, create_contact(contact_of("reg-2", &named("Di"))));
    fixture.done(&ALPHA, edit_domain("a.test", |it| it.registrant = Some("reg-2".into())));
    at_noon(9);
    fixture.done(&ALPHA, Command::ContactDelete(ContactDelete { handle: "reg-1".into() }));
    fixture.done(&BETA, create_contact(contact_of("reg-1", &named("Stranger"))));
    fixture.done(&BETA, update_contact(&fixture, "reg-1", &named("Another")));

    let days = || (0..9).map(|day| registrants(&fixture, day).join("+")).collect::<Vec<_>>();
    assert_eq!(days(), ["", "?", "?", "?+Bo", "Bo", "Bo+Cy", "Cy", "Cy+Di", "Di"]);
    sweep_after(&fixture, 97);
    assert_eq!(days(), ["", "?", "?", "?+?", "?", "?+Cy", "Cy", "Cy+Di", "Di"]);
    assert_eq!(fixture.view().range(&FORMER_CONTACT, ..).count(), 2);
    fixture.operate(settings(0, 0));
    sweep_after(&fixture, 0);
    assert_eq!(
        fixture.view().range(&FORMER_CONTACT, ..).count()
            + fixture.view().keys(&FORMER_CONTACT_END, ..).count(),
        0
    );
}

#[test]
fn a_lock_keeps_former_versions_beyond_their_period() {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(settings(0, 10));
    fixture.done(&ALPHA, update_contact(&fixture, "reg-1", &named("Bo")));
    let change = |add, rem| {
        let update = ContactUpdate { handle: "reg-1".into(), add, rem, ..Default::default() };
        fixture.done(&operator().with_reason("court order"), Command::ContactUpdate(Box::new(update)));
    };
    let versions =
        || fixture.view().keys(&FORMER_CONTACT_END, ..).map(|key| key.unwrap().1).collect::<Vec<_>>();
    change(vec!["serverDeleteProhibited".into()], vec![]);
    sweep_after(&fixture, 11);
    // the lock may come between the scan and its command
    let late = privacy::RetentionSweep { versions: versions(), ..Default::default() };
    fixture.done(&Actor::System, Command::RetentionSweep(Box::new(late)));
    assert_eq!(versions().len(), 1);
    change(vec![], vec!["serverDeleteProhibited".into()]);
    sweep_after(&fixture, 1);
    assert!(versions().is_empty());
}

#[test]
fn an_erasure_needs_a_reason_and_spares_what_is_in_use() {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(settings(0, 100));
    fixture.done(&ALPHA, create(thick("a.test")));
    fixture.done(&ALPHA, create_contact(contact("idle")));
    let erase = |handle: &str| {
        let (id, found) = contact::by_handle(&fixture.view(), handle).unwrap().unwrap();
        let handles = vec![handle.into()];
        let contacts = vec![(id, found.row)];
        Command::SubjectErase(Box::new(privacy::data_subject::SubjectErase {
            handles,
            contacts,
            versions: vec![],
        }))
    };
    let by = operator().with_reason("ticket 9");
    assert_eq!(fixture.refused(&operator(), erase("idle")), Refusal::ReasonMissing);
    assert_eq!(fixture.refused(&ALPHA, erase("idle")), Refusal::NotOperator);
    assert_eq!(fixture.run(&by, erase("reg-1")), registry::Outcome::Superseded);
    let outdated = erase("idle");
    fixture.done(&ALPHA, update_contact(&fixture, "idle", &named("Somebody else")));
    assert_eq!(fixture.run(&by, outdated), registry::Outcome::Superseded);
    fixture.done(&by, erase("idle"));
    let view = fixture.view();
    let kept = view
        .range(&FORMER_CONTACT, ..)
        .map(|row| row.unwrap().1.open(keys().for_repository("main")).unwrap());
    assert_eq!(kept.collect::<Vec<_>>(), [contact_data()], "only the version that was not named");
}
