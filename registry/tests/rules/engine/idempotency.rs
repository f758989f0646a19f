//! Tests that commands are executed exactly once: one that is sent again gets the same outcome.

use crate::fixture::*;
use registry::{
    Actor, Command, DomainName, Outcome, Refusal, Reply, Request, SvTrid, Timestamp,
    engine::{
        journal,
        journal::{JournalRow, JournalSearch},
        tables::{DOMAIN, JOURNAL, OUTCOME, OUTCOME_UNTIL},
    },
};
use std::sync::Arc;
use storage::{Read, SimDisk, verify_digest};

fn remembered(fixture: &Fixture) -> usize {
    let view = fixture.view();
    let outcomes = view.range(&OUTCOME, ..).map(Result::unwrap).count();
    assert_eq!(view.keys(&OUTCOME_UNTIL, ..).map(Result::unwrap).count(), outcomes);
    outcomes
}

fn journalled(fixture: &Fixture) -> usize {
    fixture.view().range(&JOURNAL, ..).map(Result::unwrap).count()
}

fn created(name: &str) -> Outcome {
    let expiry = START.plus_years(1);
    Outcome::Done(Reply::DomainCreated { name: name.into(), created: START, expiry, weak_authinfo: None })
}

/// The registry after a restart: its memory is empty, and is rebuilt from the journal.
fn restart(fixture: Fixture, disk: &SimDisk) -> Fixture {
    let now = fixture.now();
    let store = fixture.backend.store();
    if store.freeze() {
        store.flush(Some(u64::MAX)).unwrap();
    }
    drop(fixture);
    let fixture = Fixture::with_store(open(disk), now);
    assert_eq!(remembered(&fixture), 0);
    rebuild(&fixture);
    fixture
}

fn rebuild(fixture: &Fixture) -> usize {
    let header = fixture.view().header().clone();
    let count = journal::rebuild(fixture.backend.store()).unwrap();
    assert_eq!(fixture.view().header().digest, header.digest);
    count
}

fn bootstrapped_on(disk: &SimDisk) -> Fixture {
    let fixture = Fixture::with_store(open(disk), START);
    for (by, command) in bootstrap_commands() {
        fixture.done(&by, command);
    }
    fixture
}

#[test]
fn a_resend_gets_the_stored_outcome_and_changes_nothing() {
    let fixture = Fixture::new();
    let first = fixture.request(&ALPHA, create(domain("a.example")));
    let second = fixture.request(&BETA, create(domain("a.example")));
    let refused = Outcome::Refused(Refusal::Exists { object: "a.example".into() });
    assert_eq!(fixture.send(&first), created("a.example"));
    assert_eq!(fixture.send(&second), refused);
    let digest = fixture.view().header().digest;
    let rows = journalled(&fixture);
    for later in [0, SECOND, 58 * SECOND, 30 * SECOND, 90 * SECOND] {
        fixture.advance(later);
        assert_eq!(fixture.send(&first), created("a.example"));
        assert_eq!(fixture.send(&second), refused);
    }
    assert_eq!((fixture.view().header().digest, journalled(&fixture)), (digest, rows));
}

#[test]
fn a_resent_refusal_stays_one_where_it_would_succeed_now() {
    let fixture = Fixture::new();
    let early = fixture.request(&ALPHA, create_host("ns1.a.example", &[]));
    let missing = Outcome::Refused(Refusal::SuperordinateMissing { domain: "a.example".into() });
    assert_eq!(fixture.send(&early), missing);
    fixture.done(&ALPHA, create(domain("a.example")));
    assert_eq!(fixture.send(&early), missing);
    fixture.done(&ALPHA, create_host("ns1.a.example", &[]));
}

#[test]
fn late_and_future_requests_expire() {
    let fixture = Fixture::new();
    let late = fixture.request(&ALPHA, create(domain("late.example")));
    let in_time = fixture.request(&ALPHA, create(domain("in-time.example")));
    fixture.advance(60 * SECOND);
    assert!(matches!(fixture.send(&in_time), Outcome::Done(_)));
    fixture.advance(1);
    assert_eq!(fixture.send(&late), Outcome::Expired);
    // this is not remembered either: the command stays too late for ever
    assert_eq!(fixture.send(&late), Outcome::Expired);
    let ahead = |ms| Request {
        issued: fixture.now().plus_ms(ms),
        ..fixture.request(&ALPHA, create(domain("b.example")))
    };
    assert_eq!(fixture.send(&ahead(60 * SECOND + 1)), Outcome::Expired);
    assert!(matches!(fixture.send(&ahead(60 * SECOND)), Outcome::Done(_)));
    // ticks are never too late
    let tick =
        Request { issued: Timestamp(0), ..fixture.request(&Actor::System, Command::Tick { limit: 1 }) };
    assert!(matches!(fixture.send(&tick), Outcome::Done(_)));
}

#[test]
fn forgotten_after_three_minutes_and_then_expired() {
    let fixture = Fixture::new();
    let command = fixture.request(&ALPHA, create(domain("a.example")));
    fixture.send(&command);
    fixture.advance(journal::OUTCOME_RETENTION_MS);
    assert_eq!(fixture.send(&command), created("a.example"));
    fixture.advance(1);
    assert_eq!(fixture.send(&command), Outcome::Expired);
    // the journal still has it
    let row = searched(&fixture, &command.svtrid).unwrap();
    assert_eq!((row.outcome, &*row.object), (created("a.example"), "a.example"));
    assert_eq!(searched(&fixture, &svtrid(999)), None);
}

/// Only the state time may decide what is remembered, and not whether a node has purged yet.
#[test]
fn an_svtrid_with_a_new_date_replaces_its_expired_outcome() {
    let fixture = Fixture::new();
    let first = fixture.request(&ALPHA, create_host("ns1.a.example", &[]));
    assert!(matches!(fixture.send(&first), Outcome::Refused(_)));

    fixture.advance(journal::OUTCOME_RETENTION_MS + 1);
    let second = Request { svtrid: first.svtrid, ..fixture.request(&ALPHA, create(domain("a.example"))) };
    let outcome = fixture.send(&second);
    assert!(matches!(outcome, Outcome::Done(_)));

    fixture.heartbeat();
    assert_eq!(remembered(&fixture), 1);
    assert_eq!(fixture.send(&second), outcome);
}

#[test]
fn the_memory_of_outcomes_is_bounded() {
    let fixture = Fixture::new();
    let mut max = 0;
    for n in 0..400 {
        fixture.run(&ALPHA, create(domain(&format!("n{n}.example"))));
        max = max.max(remembered(&fixture));
        fixture.advance(SECOND);
    }
    // three minutes with one command per second, including both ends, plus the bootstrap commands in the first second
    assert!(max <= 181 + bootstrap_commands().len(), "{max}");
    for _ in 0..400 {
        fixture.run(&ALPHA, create(domain("n0.example")));
    }
    fixture.advance(181 * SECOND);
    // outcomes are deleted even if there are no new commands
    fixture.heartbeat();
    assert_eq!(remembered(&fixture), 0);
}

#[test]
fn restart_rebuilds_remembered_outcomes() {
    let disk = SimDisk::new();
    let fixture = bootstrapped_on(&disk);
    fixture.advance(4 * DAY);
    let old = fixture.request(&ALPHA, create(domain("old.example")));
    fixture.send(&old);
    fixture.advance(100 * SECOND);
    let done = fixture.request(&ALPHA, create(domain("a.example")));
    let refused = fixture.request(&ALPHA, create(domain("a_.example")));
    let sent: Vec<_> = [&done, &refused].map(|command| fixture.send(command)).into();
    fixture.advance(100 * SECOND);
    fixture.heartbeat();
    let fixture = restart(fixture, &disk);
    assert_eq!(remembered(&fixture), 2);
    assert_eq!([&done, &refused].map(|command| fixture.send(command)).as_slice(), sent);
    assert_eq!(fixture.send(&old), Outcome::Expired);
    assert_eq!(rebuild(&fixture), 2, "a second time adds nothing");
    assert_eq!(remembered(&fixture), 2);
    verify_digest(&fixture.view()).unwrap();
}

#[test]
fn a_start_finds_commands_between_long_ticks() {
    let disk = SimDisk::new();
    let fixture = bootstrapped_on(&disk);
    for n in 0..100 {
        fixture.done(&ALPHA, create(domain(&format!("old{n}.example"))));
    }
    fixture.advance(370 * DAY);
    for name in ["a.example", "b.example"] {
        fixture.done(&ALPHA, create(domain(name)));
        let before = journalled(&fixture);
        while journalled(&fixture) < before + 40 {
            assert!(fixture.tick(50).0 > 0);
        }
    }
    assert_eq!(remembered(&restart(fixture, &disk)), 2);
}

/// Rows of overdue tasks have effective times long ago. They must not end the search for recent commands.
#[test]
fn a_start_finds_commands_behind_overdue_work() {
    let disk = SimDisk::new();
    let fixture = bootstrapped_on(&disk);
    for n in 0..20 {
        fixture.done(&ALPHA, create(domain(&format!("n{n}.example"))));
    }
    fixture.set(START.plus_years(1).plus_ms(30 * DAY));
    let before = fixture.request(&ALPHA, create(domain("b.example")));
    let outcome = fixture.send(&before);
    assert_eq!(fixture.tick(500), (20, false));
    let fixture = restart(fixture, &disk);
    assert_eq!(remembered(&fixture), 1);
    assert_eq!(fixture.send(&before), outcome);
    let name = DomainName::parse("b.example").unwrap();
    assert!(fixture.view().has(&DOMAIN, &name).unwrap());
}

#[test]
fn task_rows_are_not_mistaken_for_their_command() {
    let disk = SimDisk::new();
    let fixture = bootstrapped_on(&disk);
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.set(START.plus_years(2));
    let command = fixture.request(&BETA, create(domain("a.example")));
    let refused = Outcome::Refused(Refusal::Exists { object: "a.example".into() });
    assert_eq!(fixture.send(&command), refused);
    assert_eq!(searched(&fixture, &command.svtrid).unwrap().outcome, refused);
    let fixture = restart(fixture, &disk);
    assert_eq!(fixture.send(&command), refused);
    // a tick itself has no row, whatever it did
    fixture.set(START.plus_years(3));
    let tick = fixture.request(&Actor::System, Command::Tick { limit: 500 });
    assert_eq!(fixture.send(&tick), Outcome::Done(Reply::Ticked { done: 1, more: false }));
    assert_eq!(searched(&fixture, &tick.svtrid), None);
}

#[test]
fn an_imported_journal_is_searched_by_time_not_by_length() {
    let fixture = Fixture::new();
    for n in 0..50 {
        fixture.run(&ALPHA, create(domain(&format!("n{n}.example"))));
    }
    fixture.advance(DAY);
    fixture.heartbeat();
    let mut tx = fixture.backend.store().begin();
    for (until, id) in tx.keys(&OUTCOME_UNTIL, ..).collect::<Result<Vec<_>, _>>().unwrap() {
        let key = tx.get(&OUTCOME, &id).unwrap().unwrap();
        tx.remove(&OUTCOME, &id, &key).unwrap();
        tx.remove_key(&OUTCOME_UNTIL, &(until, id)).unwrap();
    }
    let header = tx.header().clone();
    tx.commit(header.index, Arc::clone(&header.meta));
    assert_eq!(rebuild(&fixture), 0);
    fixture.run(&ALPHA, create(domain("last.example")));
    assert_eq!(rebuild(&fixture), 1);
}

/// The row of a command, however old it is.
fn searched(fixture: &Fixture, svtrid: &SvTrid) -> Option<JournalRow> {
    match journal::search(&fixture.view(), svtrid, Timestamp(0), || true).unwrap() {
        JournalSearch::Found(_, row) => Some(*row),
        JournalSearch::Absent => None,
        JournalSearch::Cancelled => panic!("somebody waits"),
    }
}

#[test]
fn search_stops_at_rows_that_are_too_old() {
    let fixture = Fixture::new();
    let command = fixture.request(&ALPHA, create(domain("a.example")));
    // a clock may be ahead by this much, so the row can be older than the time in the command
    let ahead = Request { issued: fixture.now().plus_ms(60 * SECOND), ..command.clone() };
    fixture.send(&ahead);
    fixture.advance(DAY);
    fixture.run(&ALPHA, create(domain("b.example")));
    let search = |since| journal::search(&fixture.view(), &command.svtrid, since, || true).unwrap();
    assert!(matches!(search(ahead.issued), JournalSearch::Found(..)));
    assert_eq!(search(ahead.issued.plus_ms(1)), JournalSearch::Absent);
    assert_eq!(search(fixture.now()), JournalSearch::Absent);
}

#[test]
fn search_can_be_cancelled() {
    let fixture = Fixture::new();
    for n in 0..30 {
        fixture.run(&ALPHA, create(domain(&format!("n{n}.example"))));
    }
    let search = |wanted| journal::search(&fixture.view(), &svtrid(999), Timestamp(0), || wanted).unwrap();
    assert_eq!((search(true), search(false)), (JournalSearch::Absent, JournalSearch::Cancelled));
}
