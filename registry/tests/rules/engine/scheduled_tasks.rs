//! Tests deadlines: expired names are renewed with effect from their expiry, whoever triggers the renewal.

use crate::{fixture::*, refusals::domain_lifecycle};
use registry::{
    Actor, Command, Outcome, Refusal, RegistrarId, Reply, Timestamp,
    contact::ContactDelete,
    domain,
    domain::{DomainAddRem, DomainCreate},
    engine::{
        journal::JournalRow,
        scheduler,
        scheduler::{ScheduledTask, TaskKind, TaskTarget},
        tables::{DOMAIN_HOST, DUE, JOURNAL},
    },
    poll::{message::PollMessage, queue},
    tld::{AtExpiry, Policy, PolicySet},
    view,
};
use storage::{Read, verify_digest};

fn at(text: &str) -> Timestamp {
    Timestamp::parse(text).unwrap()
}

fn due_row(at: Timestamp, text: &str) -> (i64, u8, TaskTarget) {
    ScheduledTask { at, kind: TaskKind::Lifecycle }.key(&TaskTarget::Domain(name(text)))
}

fn stored_expiry(fixture: &Fixture, text: &str) -> Timestamp {
    fixture.stored_domain(text).expiry
}

/// What registrars see.
fn shown_expiry(fixture: &Fixture, text: &str) -> Timestamp {
    domain::info::find(&fixture.view(), &ALPHA, text).unwrap().1.expiry
}

fn public_expiry(fixture: &Fixture, text: &str) -> Timestamp {
    view::domain(&fixture.view(), &view::ViewCache::default(), &name(text)).unwrap().unwrap().expiry
}

/// The journal rows of the newest log entry, in order.
fn last_rows(fixture: &Fixture) -> Vec<JournalRow> {
    let view = fixture.view();
    let index = view.header().index;
    view.range(&JOURNAL, (index, 0)..=(index, u16::MAX)).map(|row| row.unwrap().1).collect()
}

#[test]
fn renews_exactly_at_expiry() {
    let fixture = Fixture::new().with_domain("a.example");
    let expiry = START.plus_years(1);
    fixture.set(expiry.plus_ms(-1));
    assert!(!scheduler::is_due(&fixture.view(), fixture.now()).unwrap());
    assert_eq!(fixture.tick(500), (0, false));
    fixture.set(expiry);
    assert!(scheduler::is_due(&fixture.view(), fixture.now()).unwrap());
    assert_eq!(fixture.tick(500), (1, false));
    assert_eq!(stored_expiry(&fixture, "a.example"), START.plus_years(2));
    assert_eq!(fixture.tick(500), (0, false));
    let due: Vec<_> = fixture.view().keys(&DUE, ..).map(Result::unwrap).collect();
    assert_eq!(due, [due_row(START.plus_years(2), "a.example")]);
}

#[test]
fn late_renewal_counts_from_the_expiry() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(DomainCreate { period: years(2), ..domain("a.example") }));
    fixture.done(&ALPHA, create(domain("b.example")));
    let noticed = START.plus_years(4).plus_ms(17 * DAY);
    fixture.set(noticed);
    fixture.heartbeat();
    // a tick does overdue renewals in order of time, for all names together
    assert_eq!(fixture.tick(2), (2, true));
    let done: Vec<_> = last_rows(&fixture).iter().map(|row| (row.object.to_string(), row.due)).collect();
    let year = |text: &str, n| (text.to_owned(), Some(START.plus_years(n)));
    assert_eq!(done, [year("b.example", 1), year("a.example", 2)]);
    assert_eq!(fixture.tick(500), (5, false));
    for text in ["a.example", "b.example"] {
        assert_eq!(stored_expiry(&fixture, text), START.plus_years(5));
    }
    let view = fixture.view();
    let rows: Vec<JournalRow> = view.range(&JOURNAL, ..).map(|row| row.unwrap().1).collect();
    let of_b = rows.iter().filter(|row| row.due.is_some() && &*row.object == "b.example");
    let seen: Vec<_> = of_b.map(|row| (row.due.unwrap(), row.at)).collect();
    let years = [1, 2, 3, 4].map(|n| (START.plus_years(n), noticed));
    assert_eq!(seen, years);
    verify_digest(&view).unwrap();
}

#[test]
fn the_29th_of_february_becomes_the_28th_and_stays_it() {
    let fixture = Fixture::new();
    fixture.set(at("2028-02-29T10:00:00Z"));
    fixture.done(&ALPHA, create(DomainCreate { period: years(4), ..domain("four.example") }));
    fixture.done(&ALPHA, create(domain("one.example")));
    assert_eq!(stored_expiry(&fixture, "four.example"), at("2032-02-29T10:00:00Z"));
    assert_eq!(stored_expiry(&fixture, "one.example"), at("2029-02-28T10:00:00Z"));
    fixture.set(at("2032-03-01T00:00:00Z"));
    while fixture.tick(500).1 {}
    assert_eq!(stored_expiry(&fixture, "four.example"), at("2033-02-28T10:00:00Z"));
    assert_eq!(stored_expiry(&fixture, "one.example"), at("2033-02-28T10:00:00Z"));
}

#[test]
fn a_tick_takes_its_limit_and_no_tick_takes_more_than_500() {
    let fixture = Fixture::new();
    for n in 0..1203 {
        fixture.done(&ALPHA, create(domain(&format!("n{n}.example"))));
    }
    fixture.set(START.plus_years(1));
    assert_eq!(fixture.tick(0), (1, true));
    assert_eq!(fixture.tick(2), (2, true));
    assert_eq!(fixture.tick(u16::MAX), (500, true));
    assert_eq!(last_rows(&fixture).len(), 500);
    assert_eq!(fixture.tick(500), (500, true));
    assert_eq!(fixture.tick(500), (200, false));
    assert_eq!(fixture.tick(500), (0, false));
}

#[test]
fn command_first_runs_overdue_tasks_of_its_objects() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&ALPHA, create(domain("untouched.example")));
    fixture.set(START.plus_years(3).plus_ms(DAY));
    fixture.refused(&BETA, create(domain("A.example")));
    let rows = last_rows(&fixture);
    let reported: Vec<_> = rows.iter().map(|row| (&*row.command, &*row.object, row.due)).collect();
    let renewed = |year| ("auto_renew", "a.example", Some(START.plus_years(year)));
    assert_eq!(reported, [renewed(1), renewed(2), renewed(3), ("domain_create", "A.example", None)]);
    assert_eq!((&rows[0].by, &rows[3].by), (&Actor::System, &BETA));
    assert!(
        rows[1]
            .fields(&fixture.view())
            .unwrap()
            .contains(&("expiry".to_owned(), START.plus_years(2).to_string()))
    );
    assert_eq!(stored_expiry(&fixture, "a.example"), START.plus_years(4));
    assert_eq!(stored_expiry(&fixture, "untouched.example"), START.plus_years(1));
    // creating a host runs the overdue tasks of its superordinate domain, however deep the host is
    fixture.done(&ALPHA, create_host("ns1.deep.untouched.example", &[]));
    assert_eq!(last_rows(&fixture).len(), 4);
    assert_eq!(stored_expiry(&fixture, "untouched.example"), START.plus_years(4));
    assert_eq!(fixture.tick(500), (0, false));
}

/// Nobody sent ticks when these names expired. The first request must still see each name renewed.
#[test]
fn after_ten_days_of_downtime_the_first_command_sees_each_name_renewed_before_any_tick() {
    let fixture = Fixture::new();
    let stop = START.plus_years(1);
    // five names expire during the downtime, one just before its end, one right after it
    let due_on: Vec<_> = [1, 3, 5, 7, 9].map(|day| stop.plus_ms(day * DAY)).into();
    for (n, due) in due_on.iter().enumerate() {
        fixture.set(Timestamp(due.0 - (stop.0 - START.0)));
        fixture.done(&ALPHA, create(domain(&format!("n{n}.example"))));
    }
    fixture.advance(DAY);
    fixture.done(&ALPHA, create(domain("ends.example")));
    fixture.advance(1);
    fixture.done(&ALPHA, create(domain("later.example")));
    let back = stop.plus_ms(10 * DAY);
    let expiries = ["ends.example", "later.example"].map(|text| stored_expiry(&fixture, text));
    assert_eq!(expiries, [back, back.plus_ms(1)]);
    fixture.set(stop);
    fixture.heartbeat();
    assert!(!scheduler::is_due(&fixture.view(), fixture.now()).unwrap());

    fixture.set(back);
    let renewed = |n: usize| due_on[n].plus_years(1);
    // creating the same name; this command advances state time
    let exists = |text: &str| Refusal::Exists { object: text.into() };
    fixture.refused(&BETA, create(domain("n0.example")));
    assert_eq!(stored_expiry(&fixture, "n0.example"), renewed(0));
    // info
    assert_eq!(stored_expiry(&fixture, "n1.example"), due_on[1]);
    assert_eq!(shown_expiry(&fixture, "n1.example"), renewed(1));
    // check: the name must never appear free
    let view = fixture.view();
    assert_eq!(
        domain::check::availability(&view, &view::ViewCache::default(), &BETA, "n2.example").unwrap(),
        Some(exists("n2.example"))
    );
    drop(view);
    // creating a host below the name
    fixture.done(&ALPHA, create_host("ns1.n3.example", &[]));
    assert_eq!(stored_expiry(&fixture, "n3.example"), renewed(3));
    // a refused attempt to create a host below the name
    fixture.refused(&BETA, create_host("ns1.n4.example", &[]));
    assert_eq!(stored_expiry(&fixture, "n4.example"), renewed(4));
    assert_eq!(shown_expiry(&fixture, "ends.example"), back.plus_years(1));
    assert_eq!(shown_expiry(&fixture, "later.example"), back.plus_ms(1));

    // the tick does the rest
    assert_eq!(fixture.tick(500), (3, false));
    for (n, _) in due_on.iter().enumerate() {
        assert_eq!(stored_expiry(&fixture, &format!("n{n}.example")), renewed(n));
    }
    verify_digest(&fixture.view()).unwrap();
}

#[test]
fn views_show_what_is_due_as_done_and_write_nothing() {
    let fixture = Fixture::new().with_domain("a.example");
    fixture.set(START.plus_years(2));
    // a view uses its state time, not a clock
    assert_eq!(shown_expiry(&fixture, "a.example"), START.plus_years(1));
    fixture.heartbeat();
    assert_eq!(shown_expiry(&fixture, "a.example"), START.plus_years(3));
    assert_eq!(stored_expiry(&fixture, "a.example"), START.plus_years(1));
    // an anonymous query runs no task
    assert_eq!(public_expiry(&fixture, "a.example"), START.plus_years(1));
    while fixture.tick(500).1 {}
    assert_eq!(public_expiry(&fixture, "a.example"), START.plus_years(3));
    assert_eq!(shown_expiry(&fixture, "a.example"), START.plus_years(3));
    assert_eq!(stored_expiry(&fixture, "a.example"), START.plus_years(3));
}

#[test]
fn sponsor_is_notified_of_each_renewal() {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&BETA, create(domain("b.example")));
    assert_eq!(queue::first(&fixture.view(), RegistrarId(3)).unwrap(), None);
    fixture.set(START.plus_years(2));
    while fixture.tick(500).1 {}
    let (first, message, waiting) = queue::first(&fixture.view(), RegistrarId(3)).unwrap().unwrap();
    let name = "a.example".into();
    let expiry = START.plus_years(2);
    let refund_until = Some(START.plus_years(1).plus_ms(45 * DAY));
    let poll_message = PollMessage::DomainAutoRenewed { name, expiry, refund_until };
    assert_eq!((message.at, message.content, waiting), (START.plus_years(1), poll_message, 2));
    assert_eq!(queue::len(&fixture.view(), RegistrarId(4)).unwrap(), 2);
    assert_eq!(queue::len(&fixture.view(), RegistrarId(5)).unwrap(), 0);
    // nobody can acknowledge another registrar's message
    fixture.refused(&BETA, ack(first));
    let reply = fixture.done(&ALPHA, ack(first));
    let (second, later, waiting) = queue::first(&fixture.view(), RegistrarId(3)).unwrap().unwrap();
    assert_eq!(reply, Reply::Acknowledged { left: 1, next: Some(second) });
    assert_eq!((later.at, waiting), (START.plus_years(2), 1));
    assert_eq!(fixture.refused(&ALPHA, ack(first)), Refusal::MessageNotFound { id: first.to_string() });
    assert_eq!(fixture.done(&ALPHA, ack(second)), Reply::Acknowledged { left: 0, next: None });
    assert_eq!(queue::first(&fixture.view(), RegistrarId(3)).unwrap(), None);
}

#[test]
fn messages_may_be_acknowledged_out_of_order_and_new_ones_come_behind() {
    let fixture = Fixture::new().with_domain("a.example");
    let renew = |n: u8| {
        fixture.set(START.plus_years(n));
        assert_eq!(fixture.tick(500), (1, false));
    };
    (1..=3).for_each(renew);
    let ids = || -> Vec<u64> {
        fixture.view().range(&registry::engine::tables::POLL, ..).map(|row| row.unwrap().0.1).collect()
    };
    let [one, two, three] = ids()[..] else { panic!("three messages wait") };
    let acked = |left, next| Reply::Acknowledged { left, next };
    assert_eq!(fixture.done(&ALPHA, ack(two)), acked(2, Some(one)));
    assert_eq!(fixture.done(&ALPHA, ack(three)), acked(1, Some(one)));
    assert_eq!(fixture.done(&ALPHA, ack(one)), acked(0, None));
    renew(4);
    let (four, _, waiting) = queue::first(&fixture.view(), RegistrarId(3)).unwrap().unwrap();
    assert_eq!((ids(), waiting), (vec![four], 1));
    renew(5);
    assert_eq!(queue::first(&fixture.view(), RegistrarId(3)).unwrap().unwrap().0, four);
    assert_eq!(queue::len(&fixture.view(), RegistrarId(3)).unwrap(), 2);
    verify_digest(&fixture.view()).unwrap();
}

#[test]
fn the_last_year_of_the_calendar_is_not_renewed_for_ever() {
    let fixture = Fixture::new();
    fixture.set(at("9998-06-01T00:00:00Z"));
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.set(Timestamp(i64::MAX));
    fixture.heartbeat();
    while fixture.tick(500).1 {}
    assert_eq!(stored_expiry(&fixture, "a.example"), Timestamp::LAST);
    assert_eq!(shown_expiry(&fixture, "a.example"), Timestamp::LAST);
    let command = Command::Tick { limit: 1 };
    assert_eq!(fixture.done(&Actor::System, command), Reply::Ticked { done: 0, more: false });
}

#[test]
fn a_stray_due_row_does_not_stop_time() {
    let fixture = Fixture::new().with_domain("a.example");
    let mut tx = fixture.backend.store().begin();
    tx.add(&DUE, &due_row(START, "ghost.example")).unwrap();
    tx.add(&DUE, &due_row(START, "a.example")).unwrap();
    let header = tx.header().clone();
    tx.commit(header.index, header.meta);
    fixture.set(START.plus_years(1));
    assert_eq!(fixture.tick(500), (3, false));
    assert_eq!(stored_expiry(&fixture, "a.example"), START.plus_years(2));
    verify_digest(&fixture.view()).unwrap();
}

/// There was no tick since the purge became due. The accepting node must not refuse the name, because it is free.
#[test]
fn a_name_is_free_for_the_first_who_asks_after_its_purge() {
    use registry::execute;
    use std::task::{Context, Poll, Waker};
    let fixture = Fixture::new().with_domain("a.example");
    fixture.advance(6 * DAY);
    fixture.done(&ALPHA, domain_lifecycle::delete("a.example"));
    fixture.advance(30 * DAY);
    fixture.tick(500);
    let ask = || {
        let mut asked =
            Box::pin(execute(&fixture.backend, create(domain("a.example")), BETA, fixture.svtrid()));
        match asked.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(outcome) => outcome.unwrap(),
            Poll::Pending => panic!("nothing to wait for"),
        }
    };
    fixture.advance(5 * DAY - 1);
    assert!(matches!(ask(), Outcome::Refused(Refusal::Exists { .. })));
    fixture.advance(1);
    assert!(matches!(ask(), Outcome::Done(_)));
}

/// Deadlines from before a policy change follow the old policy, even if their tasks run later.
#[test]
fn new_policy_applies_only_to_later_deadlines() {
    let fixture = Fixture::new().with_domain("early.example");
    fixture.advance(DAY);
    fixture.done(&ALPHA, create(domain("late.example")));
    fixture.set(START.plus_years(1));
    let revision = fixture.stored_tld("example").row;
    let at_expiry = AtExpiry::Hold;
    let expired_hold_days = 30;
    let policy = Policy { at_expiry, expired_hold_days, auto_renew_grace_days: 0, ..Policy::default() };
    let set = |revision| {
        let zone = "example".into();
        let policy = policy.clone();
        Command::PolicySet(Box::new(PolicySet { tld: zone, revision, policy, checked_at: None }))
    };
    fixture.operate(set(revision));
    assert_eq!(stored_expiry(&fixture, "early.example"), START.plus_years(2));
    fixture.advance(DAY);
    fixture.tick(500);
    assert_eq!(stored_expiry(&fixture, "late.example"), START.plus_years(1).plus_ms(DAY));
    // based on an outdated policy
    assert_eq!(fixture.run(&operator(), set(revision)), Outcome::Superseded);
}

/// A TLD whose domains are deleted unless somebody renews them.
fn without_renewals(fixture: &Fixture) {
    let hold = Policy {
        at_expiry: AtExpiry::Hold,
        expired_hold_days: 30,
        auto_renew_grace_days: 0,
        ..Policy::default()
    };
    fixture.operate(set_policy(fixture, "example", hold));
}

/// Each has a name server below another one, and all were registered in the same millisecond.
#[test]
fn names_purged_in_one_instant_do_not_wait_for_each_other() {
    let fixture = Fixture::new();
    without_renewals(&fixture);
    let names = ["a.example", "b.example", "c.example"];
    for (n, text) in names.iter().enumerate() {
        fixture.done(&ALPHA, create(domain(text)));
        fixture.done(&ALPHA, create_host(&format!("ns.{text}"), &["208.77.190.196"]));
        if n > 0 {
            let add = DomainAddRem { hosts: name_servers(&["ns.a.example"]), ..DomainAddRem::default() };
            fixture.done(&ALPHA, edit_domain(text, |it| it.add = add));
        }
    }
    let add =
        DomainAddRem { hosts: name_servers(&["ns.b.example", "ns.c.example"]), ..DomainAddRem::default() };
    fixture.done(&ALPHA, edit_domain("a.example", |it| it.add = add));
    fixture.set(START.plus_years(1).plus_ms(65 * DAY));
    // whichever name is requested first
    fixture.run(&BETA, domain_lifecycle::renew("c.example", "", 1));
    for _ in 0..5 {
        fixture.tick(500);
    }
    for text in names {
        assert_eq!(domain::by_name(&fixture.view(), &name(text)).unwrap(), None, "{text}");
    }
    assert!(!scheduler::is_due(&fixture.view(), fixture.now()).unwrap());
    verify_digest(&fixture.view()).unwrap();
}

/// Any number of names may use a host, so removing it takes many small steps.
#[test]
fn the_purge_of_a_host_that_many_names_use_takes_several_steps() {
    let fixture = Fixture::new();
    without_renewals(&fixture);
    fixture.done(&ALPHA, create(domain("host.example")));
    fixture.done(&ALPHA, create_host("ns.host.example", &["208.77.190.196"]));
    for n in 0..250 {
        let name_servers = name_servers(&["ns.host.example"]);
        let period = years(5);
        fixture
            .done(&BETA, create(DomainCreate { name_servers, period, ..domain(&format!("n{n}.example")) }));
    }
    fixture.set(START.plus_years(1).plus_ms(65 * DAY));
    while fixture.tick(500).1 {}
    let commands: Vec<_> = last_rows(&fixture).iter().map(|row| row.command.to_string()).collect();
    assert_eq!(commands, ["expire", "auto_delete", "pending_delete", "purge_hosts", "purge_hosts", "purge"]);
    assert_eq!(queue::len(&fixture.view(), RegistrarId(4)).unwrap(), 250);
    assert_eq!(fixture.view().keys(&DOMAIN_HOST, ..).count(), 0);
    verify_digest(&fixture.view()).unwrap();
}

/// A command runs only a limited number of overdue tasks first. They stay done, and the next attempt continues.
#[test]
fn command_with_too_many_overdue_tasks_is_sent_again() {
    let fixture = Fixture::new().with_contacts();
    let names: Vec<_> = (0..400).map(|n| format!("n{n}.test")).collect();
    names.iter().for_each(|name| drop(fixture.done(&ALPHA, create(thick(name)))));
    fixture.advance(6 * DAY);
    names.iter().for_each(|name| drop(fixture.done(&ALPHA, domain_lifecycle::delete(name))));
    fixture.advance(35 * DAY);
    let delete = || fixture.run(&ALPHA, Command::ContactDelete(ContactDelete { handle: "reg-1".into() }));
    assert_eq!(delete(), Outcome::Expired);
    assert_eq!(delete(), Outcome::Done(Reply::Ok));
    verify_digest(&fixture.view()).unwrap();
}

/// If the owner of a name server renames it, each other registrar whose domains use it gets one message.
#[test]
fn host_rename_notifies_registrars_that_use_it() {
    let fixture = Fixture::new().with_domain("host.example");
    fixture.done(&ALPHA, create_host("ns1.host.example", &["208.77.190.196"]));
    for (by, own) in [(&ALPHA, "a.example"), (&BETA, "b.example"), (&BETA, "c.example")] {
        fixture.done(by, create_delegated(own, &["ns1.host.example"]));
    }
    fixture.done(&ALPHA, rename_host("ns1.host.example", "ns2.host.example"));
    let waiting = [&ALPHA, &BETA].map(|by| queue::len(&fixture.view(), by.registrar().unwrap()).unwrap());
    assert_eq!(waiting, [0, 1]);
    let (_, message, _) = queue::first(&fixture.view(), RegistrarId(4)).unwrap().unwrap();
    let text = "the name server ns1.host.example, which your domains use, is called ns2.host.example now";
    assert_eq!(
        (message.to_string().as_str(), message.who(&fixture.view()).unwrap().as_str()),
        (text, "alpha")
    );
}
