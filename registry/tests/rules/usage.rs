//! Tests the counts for charts and overviews.

use crate::{fixture::*, refusals::lifecycle};
use registry::{
    Command, Outcome, RegistrarId,
    audit::{usage, usage::UsageCount},
    domain::DomainMove,
    engine::tables::DOMAIN_SPONSOR,
};
use storage::Read;

/// Counts as the leader does, until nothing is left.
fn count(fixture: &Fixture) {
    while let Some(count) = usage::count(&fixture.view()).unwrap() {
        let done = fixture.run(&operator(), Command::UsageCount(Box::new(count)));
        assert!(matches!(done, Outcome::Done(_)), "{done:?}");
    }
}

#[test]
fn totals_match_the_domains() {
    let fixture = Fixture::new();
    assert_eq!(usage::domain_count(&fixture.view(), None).unwrap(), None);
    fixture.done(&ALPHA, create(domain("a.example")));
    // the first count begins in the middle of a history
    count(&fixture);
    fixture.done(&ALPHA, create(domain("b.example")));
    fixture.done(&BETA, create(domain("c.example")));
    fixture
        .done(&operator(), Command::DomainMove(DomainMove { name: "a.example".into(), to: "beta".into() }));
    // within its add grace period, a deleted name is free at once
    fixture.done(&ALPHA, lifecycle::delete("b.example"));
    count(&fixture);
    let view = fixture.view();
    let names = |of| usage::domain_count(&view, of).unwrap();
    assert_eq!((names(None), names(Some(3)), names(Some(4))), (Some(2), Some(0), Some(2)));
    assert_eq!(view.keys(&DOMAIN_SPONSOR, ..).count(), 2);
    let today = usage::day_of(fixture.now());
    let [day] = usage::days(&view, None, today, 1).unwrap()[..] else { panic!("one day") };
    assert_eq!((day.registered, day.moved_in, day.gone), (3, 1, 2));
}

#[test]
fn commands_count_for_the_registrar_and_for_all() {
    let fixture = Fixture::new();
    let today = usage::day_of(fixture.now());
    let usage = |commands| usage::Usage { commands, ..usage::Usage::default() };
    let days = [((3, today), usage(5)), ((4, today), usage(7))].into();
    fixture.done(&operator(), Command::UsageCount(Box::new(UsageCount::of_days(None, days))));
    let of = |registrar| usage::days(&fixture.view(), registrar, today, 1).unwrap()[0].commands;
    assert_eq!((of(Some(RegistrarId(3))), of(Some(RegistrarId(4))), of(None)), (5, 7, 12));
}
