//! Staff restore a domain after its redemption period.

use crate::{
    auth::users::{self, add, grant},
    cases::{act, new_case, open_case, order},
    domain::expiry::run_until,
    fixture::*,
    refusals::{
        Case,
        domain_lifecycle::{delete, restore},
    },
};
use registry::{
    Actor, Command, Outcome, Refusal, Reply,
    auth::Role,
    cases::{CaseAction, Category, Measure, deleting_case},
    domain::{DomainRestore, DomainStage, RestoreOp},
    engine::feature_level,
    integrity,
};

fn staff() -> Actor {
    operator().with_reason("our mistake")
}

fn restore_now() -> Command {
    restore("a.example", RestoreOp::Report)
}

fn pending_delete(level: u8) -> Fixture {
    let fixture = Fixture::at_level(level).with_domain("a.example");
    run_until(&fixture, START.plus_days(10));
    fixture.done(&ALPHA, delete("a.example"));
    run_until(&fixture, START.plus_days(45).plus_ms(-1));
    fixture
}

#[test]
fn only_staff_restore_until_the_purge() {
    let not_restorable = Refusal::NotRestorable { name: "a.example".into() };
    assert_eq!(pending_delete(5).refused(&staff(), restore_now()), not_restorable);

    let fixture = pending_delete(feature_level::NEWEST);
    assert_eq!(fixture.refused(&ALPHA, restore_now()), not_restorable);
    assert_eq!(fixture.refused(&operator(), restore_now()), Refusal::ReasonMissing);
    fixture.done(&staff(), restore_now());
    run_until(&fixture, START.plus_days(100));
    assert_eq!(fixture.stored_domain("a.example").stage, DomainStage::Active);

    let fixture = pending_delete(feature_level::NEWEST);
    fixture.advance(1);
    assert!(matches!(fixture.refused(&staff(), restore_now()), Refusal::NotFound { .. }));
}

/// Does nothing to a domain that can't be deleted. The measure needs two users.
pub fn delete_by_case(fixture: &Fixture, domain: &str) {
    for user in ["ada", "bob"] {
        fixture.run(&operator(), add(user, Role::Abuse));
    }
    let ada = users::staff("ada");
    fixture.run(&ada, open_case(new_case(Category::CourtOrder, &[domain], None)));
    let Some(case) = registry::cases::of_domain(&fixture.view(), &name(domain)).map(Result::unwrap).max()
    else {
        return;
    };
    let measure = act(case, CaseAction::Measure(order(Measure::Delete)));
    if let Outcome::Done(Reply::ApprovalRequested { number, .. }) = fixture.run(&ada, users::request(measure))
    {
        fixture.run(&users::staff("bob"), grant(number));
    }
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new().with_domain("a.example");
    delete_by_case(&fixture, "a.example");
    let overrule = |case| {
        let Command::DomainRestore(restore) = restore_now() else { unreachable!() };
        Command::DomainRestore(DomainRestore { overrules_case: case, ..restore })
    };
    let expected = Refusal::DeletedByCase { name: "a.example".into(), case: 1 };
    let cases = [None, Some(2)].map(|case| (fixture.refused(&staff(), overrule(case)), expected.clone()));

    fixture.done(&staff(), overrule(Some(1)));
    let restored = fixture.stored_domain("a.example");
    assert_eq!(restored.stage, DomainStage::Active);
    assert_eq!(deleting_case(&fixture.view(), &name("a.example"), restored.id).unwrap(), None);
    assert_eq!(integrity::check_view(&fixture.view()).unwrap().findings, []);
    cases.into()
}
