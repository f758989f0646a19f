//! Tests refusals about the epochs of the sealing keys.

use super::{Case, assert_cases};
use crate::{fixture::*, key_rotation::*};
use registry::{CommandField, Refusal};

fn invalid(epoch: u32, reason: &str) -> Refusal {
    Refusal::KeyEpochInvalid { epoch, reason: reason.into() }
}

fn missing(epoch: u32) -> Refusal {
    Refusal::NotFound { about: CommandField::Object, object: format!("key epoch {epoch}") }
}

/// Epoch 1 was replaced by epoch 2.
fn rotated() -> Fixture {
    let fixture = Fixture::new();
    for (epoch, byte) in [(1, 1), (2, 2)] {
        fixture.operate(propose(epoch, byte));
        fixture.operate(activate(epoch, byte));
    }
    fixture
}

#[test]
fn epochs_are_refused() {
    assert_cases(epochs());
}

pub fn epochs() -> Vec<Case> {
    let fixture = Fixture::new();
    let mut cases = vec![
        (fixture.refused(&ALPHA, propose(1, 1)), Refusal::NotOperator),
        (fixture.refused(&operator(), propose(2, 2)), invalid(2, "the next epoch is 1")),
        (fixture.refused(&operator(), activate(1, 1)), missing(1)),
    ];
    fixture.operate(propose(1, 1));
    fixture.operate(propose(1, 9));
    cases.extend([
        (fixture.refused(&ALPHA, activate(1, 9)), Refusal::NotOperator),
        (
            fixture.refused(&operator(), activate(1, 1)),
            invalid(1, "was proposed anew meanwhile; rotate again"),
        ),
        (fixture.refused(&operator(), retire(1, START.plus_ms(DAY))), invalid(1, "was never in use")),
    ]);
    fixture.operate(activate(1, 9));
    cases.extend([
        (fixture.refused(&operator(), activate(1, 9)), invalid(1, "is no proposal any more")),
        (fixture.refused(&operator(), propose(1, 1)), invalid(1, "the next epoch is 2")),
        (fixture.refused(&ALPHA, reseal(1, Vec::new())), Refusal::NotOperator),
    ]);
    cases
}

#[test]
fn retirement_is_refused() {
    assert_cases(retirement());
}

pub fn retirement() -> Vec<Case> {
    let fixture = rotated();
    let end = START.plus_ms(DAY);
    let early = "has no announced time that is over";
    let names = ["a.example"; 501];
    let mut cases = vec![
        (fixture.refused(&ALPHA, retire(1, end)), Refusal::NotOperator),
        (fixture.refused(&operator(), retire(3, end)), missing(3)),
        (fixture.refused(&operator(), retire(2, end)), invalid(2, "is the current one; rotate first")),
        (fixture.refused(&operator(), retire(1, START)), invalid(1, "can be retired at a time to come only")),
        (fixture.refused(&operator(), unset_authinfo(1, &[], &[])), invalid(1, early)),
    ];
    fixture.operate(retire(1, end));
    fixture.operate(retire(1, end.plus_ms(-SECOND)));
    cases.extend([
        (fixture.refused(&operator(), unset_authinfo(1, &[], &[])), invalid(1, early)),
        (fixture.refused(&operator(), retired(1)), invalid(1, early)),
    ]);
    fixture.advance(DAY);
    fixture.heartbeat();
    let later = end.plus_ms(DAY);
    cases.extend([
        (fixture.refused(&operator(), retire(1, later)), invalid(1, "is out of use already")),
        (
            fixture.refused(&operator(), unset_authinfo(1, &names, &[])),
            invalid(1, "more than 500 objects in one command"),
        ),
        (fixture.refused(&ALPHA, retired(1)), Refusal::NotOperator),
    ]);
    fixture.operate(retired(1));
    cases.push((fixture.refused(&operator(), retire(1, later)), invalid(1, "is out of use already")));
    cases
}
