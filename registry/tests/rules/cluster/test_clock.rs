//! Tests a clock that stands still until the operator moves it.

use crate::fixture::*;
use registry::{
    Command, Refusal, Timestamp, cluster::test_clock::ClockAdvance, domain, repository::RepositoryCreate,
};
use storage::Read;

fn advance(to: Timestamp) -> Command {
    Command::ClockAdvance(ClockAdvance { to })
}

fn time(fixture: &Fixture) -> Timestamp {
    Timestamp(fixture.view().header().state_time)
}

#[test]
fn only_the_operator_advances_it() {
    let fixture = Fixture::with_still_clock();
    let later = START.plus_years(1).plus_ms(DAY);
    assert_eq!(fixture.refused(&ALPHA, advance(later)), Refusal::NotOperator);
    assert_eq!(time(&fixture), START);
    fixture.operate(advance(later));
    assert_eq!(time(&fixture), later);
    // nodes take their time from the state
    fixture.set(later);
    fixture.operate(advance(START));
    assert_eq!(time(&fixture), later, "there is no way back");
}

#[test]
fn real_clock_cannot_be_advanced_or_stopped() {
    let fixture = Fixture::new();
    assert_eq!(fixture.refused(&operator(), advance(START.plus_years(1))), Refusal::NoTestClock);
    assert_eq!(time(&fixture), START);
    let Command::RepositoryCreate(found) = create_repository("main", "NAMINGO") else {
        panic!("the founding")
    };
    let again = Command::RepositoryCreate(RepositoryCreate { still_clock: true, ..found });
    assert_eq!(fixture.refused(&operator(), again), Refusal::RepositoryExists);
}

#[test]
fn overdue_tasks_take_effect_at_their_due_time() {
    let fixture = Fixture::with_still_clock();
    fixture.done(&ALPHA, create(domain("shop.example")));
    fixture.operate(advance(START.plus_years(1).plus_ms(DAY)));
    while fixture.tick(500).1 {}
    let name = registry::DomainName::parse("shop.example").unwrap();
    let shop = domain::by_name(&fixture.view(), &name).unwrap().expect("it is renewed");
    assert_eq!(shop.expiry, START.plus_years(2));
}
