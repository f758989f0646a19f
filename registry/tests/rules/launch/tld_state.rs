//! The state of a TLD agrees with what happens to a create.

use super::*;
use registry::{
    Outcome,
    tld::{AdmittedRegistrars, SetupStep, TldReason, TldStatus},
};

#[test]
fn a_plain_create_succeeds_exactly_while_the_tld_is_open() {
    let fixture = launched(&[row("landrush", "landrush", 5, 10), row("limited", "token", 12, 14)], "");
    let state = || fixture.stored_tld("example").state(&fixture.view(), fixture.now()).unwrap();
    let creates = |label: &str| matches!(fixture.run(&ALPHA, create(domain(&name(label)))), Outcome::Done(_));
    for (today, reason, next) in [
        (1, TldReason::QuietPeriod, Some((day(5), TldReason::Landrush))),
        (5, TldReason::Landrush, Some((day(10), TldReason::QuietPeriod))),
        (10, TldReason::QuietPeriod, Some((day(12), TldReason::Token))),
        (12, TldReason::Token, Some((day(14), TldReason::GeneralAvailability))),
        (14, TldReason::GeneralAvailability, None),
    ] {
        go_to(&fixture, today);
        assert_eq!((state().reason, state().next), (reason, next), "day {today}");
        assert_eq!(creates(&format!("day{today}")), reason.status() == TldStatus::Open, "day {today}");
    }

    let open = fixture.stored_tld("example").policy;
    let closed = Policy { registrars: AdmittedRegistrars::These(Vec::new()), ..open };
    fixture.operate(set_policy(&fixture, "example", closed));
    assert_eq!(state().reason, TldReason::NoRegistrars);
    assert_eq!(state().steps_left, [SetupStep::NameServers, SetupStep::ReservedNames, SetupStep::Open]);
    assert!(!creates("closed"));
}
