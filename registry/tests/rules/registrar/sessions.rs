//! A write is checked against its EPP session when it is applied.

use crate::{fixture::*, refusals::Case};
use registry::{
    Outcome, Refusal, Request,
    auth::RequestCredential,
    registrar::{self, ClientInfo, EppLogin},
};

fn log_in(fixture: &Fixture) -> EppLogin {
    let (_, alpha) = registrar::by_handle(&fixture.view(), "alpha").unwrap().unwrap();
    let client = ClientInfo { address: [127, 0, 0, 1].into(), certificate: None };
    EppLogin { client, session_resets: alpha.session_resets }
}

fn create_in(fixture: &Fixture, login: EppLogin, name: &str) -> Request {
    let credential = Some(RequestCredential::EppSession(login));
    Request { credential, ..fixture.request(&ALPHA, create(domain(name))) }
}

fn suspend_briefly(fixture: &Fixture) {
    fixture.operate(suspend("alpha", ""));
    fixture.operate(resume("alpha"));
}

pub fn refusals() -> Vec<Case> {
    let fixture = Fixture::new();
    let request = create_in(&fixture, log_in(&fixture), "a.example");
    suspend_briefly(&fixture);
    let Outcome::Refused(refusal) = fixture.send(&request) else { panic!("the session still writes") };

    let mut outside = log_in(&fixture);
    outside.client.address = [192, 0, 2, 7].into();
    let Outcome::Refused(of_outside) = fixture.send(&create_in(&fixture, outside, "a.example")) else {
        panic!("a password alone writes")
    };
    vec![
        (refusal, Refusal::AccessEnded),
        (of_outside, Refusal::AccessNotSetUp { address: "192.0.2.7".into() }),
    ]
}

#[test]
fn an_ended_session_gets_its_earlier_outcomes_but_writes_nothing_new() {
    let fixture = Fixture::new();
    for name in ["first.example", "second.example"] {
        let login = log_in(&fixture);
        let request = create_in(&fixture, login, name);
        let outcome = fixture.send(&request);
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");

        suspend_briefly(&fixture);
        assert_eq!(fixture.send(&request), outcome);
        let late = fixture.send(&create_in(&fixture, login, "late.example"));
        assert_eq!(late, Outcome::Refused(Refusal::AccessEnded));
    }
}

#[test]
fn level_7_counts_no_end_of_sessions() {
    let fixture = Fixture::at_level(7);
    suspend_briefly(&fixture);
    assert_eq!(log_in(&fixture).session_resets, None);
}
