//! Tests refusals about users, and about commands that need approval.

use super::{Case, assert_cases};
use crate::{auth::users::*, fixture::*};
use registry::{
    Command, Refusal,
    auth::{Role, RoleChange, SessionEnd, UserAdd, UserUpdate, approval::ApprovalReject},
    tld::DraftSave,
};

fn invalid(field: &str, reason: &str) -> Refusal {
    Refusal::UserInvalid { field: field.into(), reason: reason.into() }
}

#[test]
fn users_are_refused() {
    assert_cases(cases());
}

pub fn cases() -> Vec<Case> {
    let fixture = locked();
    let add = |user: UserAdd| fixture.refused(&operator(), Command::UserAdd(Box::new(user)));
    let eve = || new_user("eve", Role::Auditor);
    let unknown = |name: &str| Refusal::UserUnknown { name: name.into() };
    let form = "1 to 63 lower-case letters, digits and inner hyphens";
    let used = "somebody has it, or had it; the journal names people, so names are never used again";
    let of_alpha = Some("alpha".into());
    let mut cases = vec![
        (add(UserAdd { name: "Eve E.".into(), ..eve() }), invalid("name", form)),
        (add(UserAdd { name: "ada".into(), ..eve() }), invalid("name", used)),
        (
            add(UserAdd { registrar: of_alpha, ..eve() }),
            invalid("role", "auditor is for people of the registry"),
        ),
        (add(UserAdd { until: Some(START), ..eve() }), invalid("until", "it is over already")),
        (add(UserAdd { language: "English".into(), ..eve() }), invalid("language", "a code as en or pt-br")),
        (fixture.refused(&ALPHA, Command::UserAdd(Box::new(eve()))), Refusal::NotOperator),
        (fixture.refused(&operator(), remove_user("eve")), unknown("eve")),
        (fixture.refused(&operator(), update("ada", UserUpdate::default())), Refusal::NothingToDo),
        (fixture.refused(&staff("eve"), mark_a()), unknown("eve")),
        (fixture.refused(&staff("ada"), unlock("a.example")), Refusal::ApprovalRequired),
    ];
    let to_registrar = UserUpdate { role: Some(Role::Reader), ..UserUpdate::default() };
    let reason = "nobody changes from a registrar to the registry, or back";
    cases.push((fixture.refused(&operator(), update("ada", to_registrar)), invalid("role", reason)));

    fixture.operate(crate::auth::users::add("max", Role::Abuse));
    let [name, role, permission] = ["max", "abuse", "rules.draft"].map(str::to_owned);
    cases.push((fixture.refused(&staff("max"), mark_a()), Refusal::NotPermitted { name, role, permission }));

    fixture.done(&staff("ada"), begin("ada", 1, 5));
    cases.push((fixture.refused(&staff("ada"), begin("ada", 2, 5)), Refusal::CodeUsed));
    let end = Command::SessionEnd(SessionEnd { user: "ada".into(), token: Some([9; 32]) });
    cases.push((fixture.refused(&staff("ada"), end), Refusal::SessionExpired));

    let change = |name: &str| RoleChange { name: name.into(), is_staff: true, permissions: Some(Vec::new()) };
    let role = |name: &str| fixture.refused(&operator(), Command::RoleChange(Box::new(change(name))));
    let reason = "always has every permission".into();
    cases.push((role("administrator"), Refusal::RoleInvalid { role: "administrator".into(), reason }));
    let untitled = DraftSave { based_on: None, tld: "example".into(), title: " ".into(), keys: Vec::new() };
    let reason = "needs a title of 1 to 100 characters".into();
    let untitled = fixture.refused(&operator(), Command::DraftSave(Box::new(untitled)));
    cases.push((untitled, Refusal::DraftInvalid { reason }));

    let number = request_as_ada(&fixture, unlock("a.example"));
    cases.push((fixture.refused(&staff("ada"), grant(number)), Refusal::ApprovalRequired));
    fixture.done(&staff("ada"), Command::ApprovalReject(ApprovalReject::new(number)));
    let reason = "was decided on already".into();
    cases.push((fixture.refused(&staff("ada"), grant(number)), Refusal::ApprovalInvalid { number, reason }));
    cases
}

fn mark_a() -> Command {
    reserve_label("a", registry::tld::ReservationType::Reserved)
}
