//! Tests that staff hear of each failure of `doctor` once, and of its end once.

use crate::fixture::{Fixture, operator};
use registry::{
    Command, Outcome, Refusal,
    cluster::failures::{self, CheckFailure, FailureNotify},
    engine::event::{Event, StaffAlert},
};

pub fn sample() -> (storage::View, registry::StampedRequest) {
    let fixture = Fixture::new();
    let view = fixture.view();
    let failure = CheckFailure { id: "nodes:node-3".into(), message: "It is silent.".into() };
    let notify = FailureNotify { begun: vec![failure], ended: Vec::new() };
    let request = fixture.request(&operator(), Command::FailureNotify(Box::new(notify)));
    assert!(matches!(fixture.send(&request), Outcome::Done(_)));
    (view, registry::StampedRequest { at: fixture.now(), request: request.into() })
}

#[test]
fn a_second_leader_repeats_no_mail_about_a_failure() {
    let fixture = Fixture::new();
    let failure = |id: &str, message: &str| CheckFailure { id: id.into(), message: message.into() };
    let begin = |begun| Command::FailureNotify(Box::new(FailureNotify { begun, ended: Vec::new() }));
    let end = || {
        Command::FailureNotify(Box::new(FailureNotify {
            begun: Vec::new(),
            ended: vec!["nodes:node-3".into()],
        }))
    };
    let assert_alert =
        |alert| assert_eq!(fixture.last_row().events.to_vec(), [Event::StaffAlert(Box::new(alert))]);
    let assert_silent = |command| {
        assert!(matches!(fixture.run(&operator(), command), Outcome::Refused(Refusal::NothingToDo)));
    };

    let node = failure("nodes:node-3", "It is silent.");
    fixture.operate(begin(vec![node.clone()]));
    assert_alert(StaffAlert::FailuresBegun { failures: vec![node.clone()] });
    assert_silent(begin(vec![failure("nodes:node-3", "Its disk is full.")]));

    let backup = failure("backup:node-1", "It finds none.");
    fixture.operate(begin(vec![backup.clone(), node.clone()]));
    assert_alert(StaffAlert::FailuresBegun { failures: vec![backup] });

    fixture.operate(end());
    assert_alert(StaffAlert::FailuresEnded { failures: vec![node] });
    assert_silent(end());
    assert_eq!(Vec::from_iter(failures::notified(&fixture.view()).unwrap()), ["backup:node-1"]);
}
