//! Commands of cases and registry locks for the random histories.

use super::*;
use crate::auth::users::staff;
use registry::{
    Timestamp,
    cases::{CaseState, MeasureKind},
    engine::tables::{DOMAIN_CASE, REGISTRY_LOCK},
};
use storage::{Read, View};

/// How many kinds of commands [`random`] can create.
pub const COMMAND_KINDS: usize = 10;
/// Commands and scheduled tasks that random histories must include.
pub const REQUIRED_COMMANDS: [&str; 6] = [
    "domain_case_open",
    "domain_case_act",
    "feed_report",
    "registry_lock",
    "case_deadline",
    "case_unanswered",
];

/// A command that has a good chance of success, and its author.
pub fn random(number: usize, object: usize, view: &View) -> (Actor, Command) {
    let domain = ["a.example", "b.example", "a.test"][object % 3];
    let mut cases = view.range_rev(&DOMAIN_CASE, ..).map(Result::unwrap);
    let open = cases.find(|(_, case)| case.state != CaseState::Closed).map(|(number, _)| number);
    let chosen = match object {
        0 | 1 => Measure::Hold,
        2 => Measure::Lock,
        3 | 4 => Measure::Refer { hours: 24 },
        5 => redirect("ns.sinkhole.invalid"),
        6 => Measure::Transfer { registrar: Some("beta".into()), registrant: None },
        _ => Measure::Delete,
    };
    let command = match (number, open) {
        (0, _) => return (Actor::System, feed("list", &[domain])),
        (1..=3, _) => return random_lock(object, view),
        (4, Some(case)) => measure(case, chosen),
        (5, Some(case)) => match object {
            0 => act(case, CaseAction::Note),
            1 => act(case, CaseAction::AddDomains { names: vec!["b.example".into()] }),
            2 => act(case, CaseAction::Deadline { due: Timestamp(view.header().state_time + 2 * DAY) }),
            3 | 4 => act(case, CaseAction::Lift { kind: MeasureKind::Hold, names: Vec::new() }),
            _ => return (ALPHA, act(case, CaseAction::Answer)),
        },
        (6, Some(case)) if object < 2 => closing::close_all(&[case], closing::BOTH),
        (6, Some(case)) => close(case),
        (8, Some(case)) if object < 4 && case > 1 => closing::merge(&[case], case - 1),
        (8, _) if object == 7 => crate::billing::payments::remind(registry::billing::InvoiceNumber {
            is_credit: false,
            year: 2026,
            nth: 1,
        }),
        (8 | 9, None) => open_case(new_case(Category::Spam, &[domain], None)),
        (8 | 9, Some(case)) => match view.get(&DOMAIN_CASE, &case).unwrap().unwrap().attachments.pop() {
            None => attachments::begin(case, 9),
            Some(last) if last.is_complete() || object % 2 == 1 => attachments::erase(case, last.id),
            Some(last) => attachments::append(case, last.id, 0, 9),
        },
        _ => {
            let category = [Category::Phishing, Category::Urs][object % 2];
            open_case(new_case(category, &[domain], Some(chosen)))
        }
    };
    (operator().with_reason("an order"), command)
}

/// The next step of the registry lock of one domain.
fn random_lock(object: usize, view: &View) -> (Actor, Command) {
    const NAME: &str = "a.test";
    let request = |change| (staff("ada"), request_lock(NAME, change));
    let Some(lock) = view.get(&REGISTRY_LOCK, &name(NAME)).unwrap() else {
        return request(NewLockChange::Lock(people(1)));
    };
    match (lock.request.map(|request| request.number), object) {
        (Some(_), 0) => (staff("ada"), lock_act(NAME, LockAction::Cancel)),
        (Some(request), 1) => (staff("bob"), lock_act(NAME, LockAction::Override { request })),
        (Some(request), _) => {
            let response = LockAction::Respond { request, contact: lock.contacts[0], confirms: object > 2 };
            (Actor::System, lock_act(NAME, response))
        }
        (None, _) if lock.unlocked_until.is_some() => (staff("ada"), lock_act(NAME, LockAction::Relock)),
        (None, 0 | 1) => request(NewLockChange::Remove),
        (None, 2) => request(NewLockChange::Contacts(people(2))),
        (None, _) => request(NewLockChange::Unlock { minutes: 60 }),
    }
}
