//! Tests which repeated steps of cases, locks and deletions are recognized before the log.

use super::*;
use registry::{
    cases::{CaseOutcome, DomainCasesClose, DomainCasesMerge, MeasureKind},
    domain::DomainDelete,
    engine::unchanged::RepeatCheck,
};

const DOMAIN: &str = "a.example";

fn is_unchanged(fixture: &Fixture, command: &Command) -> bool {
    let keys = keys();
    let view = fixture.view();
    let by = operator().with_reason("a repeat");
    let check = RepeatCheck { view: &view, keys: keys.for_repository("main"), by: &by, at: fixture.now() };
    check.unchanged(command).unwrap().is_some()
}

#[track_caller]
fn assert_changes_once(fixture: &Fixture, command: &Command) {
    assert!(!is_unchanged(fixture, command), "before {command:?}");
    fixture.done(&operator().with_reason("the first time"), command.clone());
    assert!(is_unchanged(fixture, command), "after {command:?}");
}

#[test]
fn a_step_that_a_case_has_taken_changes_nothing() {
    let fixture = Fixture::new().with_domain(DOMAIN).with_domain("b.example");
    for _ in 1..=3 {
        fixture.operate(open_case(new_case(Category::Phishing, &[DOMAIN], None)));
    }
    let lift = |kind| act(1, CaseAction::Lift { kind, names: Vec::new() });
    let close_second = |outcome| {
        Command::DomainCasesClose(DomainCasesClose {
            numbers: [2].into(),
            outcome,
            notify: Default::default(),
        })
    };

    assert_changes_once(
        &fixture,
        &Command::DomainCasesMerge(DomainCasesMerge { numbers: [3].into(), into: 1 }),
    );
    assert_changes_once(&fixture, &act(1, CaseAction::Deadline { due: fixture.now().plus_ms(2 * DAY) }));
    assert_changes_once(&fixture, &measure(1, Measure::Hold));
    assert!(!is_unchanged(&fixture, &measure(2, Measure::Hold)), "each case has its own hold");
    assert_changes_once(&fixture, &act(1, CaseAction::AddDomains { names: vec!["b.example".into()] }));
    assert_changes_once(&fixture, &measure(1, Measure::Hold));
    assert_changes_once(&fixture, &lift(MeasureKind::Hold));
    assert!(!is_unchanged(&fixture, &lift(MeasureKind::Lock)), "it was never taken");

    assert_changes_once(&fixture, &measure(1, Measure::Lock));
    assert_changes_once(&fixture, &measure(1, redirect("ns.sinkhole.net")));
    assert_changes_once(&fixture, &measure(1, redirect("ns.court.net")));
    assert_changes_once(&fixture, &close(1));
    assert!(!is_unchanged(&fixture, &measure(1, Measure::Lock)));
    assert_changes_once(&fixture, &close_second(CaseOutcome::Unfounded));
    assert!(!is_unchanged(&fixture, &close_second(CaseOutcome::Resolved)));
}

#[test]
fn a_lock_is_compared_without_its_contacts_and_an_absent_one_is_not() {
    let fixture = Fixture::new().with_domain(DOMAIN);
    let relock = lock_act(DOMAIN, LockAction::Relock);
    let remove = request_lock(DOMAIN, NewLockChange::Remove);
    assert!(!is_unchanged(&fixture, &relock) && !is_unchanged(&fixture, &remove));

    let lock = request_lock(DOMAIN, NewLockChange::Lock(people(1)));
    fixture.operate(lock.clone());
    assert!(!is_unchanged(&fixture, &lock) && !is_unchanged(&fixture, &relock));
    fixture.done(&Actor::System, respond(&fixture, DOMAIN, 0, true));

    let unlock = |minutes| request_lock(DOMAIN, NewLockChange::Unlock { minutes });
    assert_changes_once(&fixture, &unlock(30));
    assert!(!is_unchanged(&fixture, &unlock(60)) && !is_unchanged(&fixture, &remove));
    fixture.done(&Actor::System, respond(&fixture, DOMAIN, 0, true));
    assert_changes_once(&fixture, &relock);

    fixture.operate(crate::auth::users::add("eve", registry::auth::Role::Owner));
    let owner = Actor::User { registrar: ALPHA.registrar().unwrap(), name: "eve".into() };
    fixture.done(&owner, remove.clone());
    assert!(!is_unchanged(&fixture, &remove), "it is the registrar's request");
    fixture.operate(lock_act(DOMAIN, LockAction::Cancel));
    assert_changes_once(&fixture, &remove);
}

#[test]
fn only_a_deletion_by_staff_is_a_repeat() {
    let fixture = Fixture::new().with_domain(DOMAIN).with_domain("b.example");
    let delete = |name: &str| Command::DomainDelete(DomainDelete { name: name.into(), cltrid: None });
    // Within the add grace period, a delete would purge it at once.
    pass(&fixture, 70 * DAY);
    assert_changes_once(&fixture, &delete(DOMAIN));
    assert!(!is_unchanged(&fixture, &delete("typo.example")));

    fixture.done(&ALPHA, delete("b.example"));
    assert!(!is_unchanged(&fixture, &delete("b.example")), "its registrar can restore it");
}
