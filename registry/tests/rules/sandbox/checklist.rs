//! What the checklist counts. `tests/clients` completes it over EPP.

use super::{age, offer, request, sandbox};
use crate::{
    fixture::*,
    refusals::domain_lifecycle::{delete, renew, restore},
};
use registry::{
    Actor, Command, Refusal, RegistrarId,
    auth::{
        Role, UserAdd,
        api_token::{self, ApiTokenCreate},
    },
    domain::{DomainCreate, RestoreOp},
    sandbox::checklist,
};

const ALPHA_ID: RegistrarId = RegistrarId(3);

fn passed(fixture: &Fixture, of: &Actor) -> Vec<&'static str> {
    let items = checklist(&fixture.view(), of.registrar().unwrap()).unwrap();
    items.into_iter().filter(|item| item.passed.is_some()).map(|item| item.name).collect()
}

fn panel_user(fixture: &Fixture) -> Actor {
    let add = UserAdd { password: None, ..crate::auth::users::new_user("owner", Role::Owner) };
    fixture.operate(Command::UserAdd(Box::new(add)));
    Actor::User { registrar: ALPHA_ID, name: "owner".into() }
}

fn token(fixture: &Fixture) -> Actor {
    let secret = api_token::secret_text(&[7; 32]);
    let create = ApiTokenCreate {
        registrar: "alpha".into(),
        name: "test".into(),
        hash: api_token::hash(&secret),
        ..Default::default()
    };
    fixture.operate(Command::ApiTokenCreate(Box::new(create)));
    api_token::authenticate(&fixture.view(), &secret, [127, 0, 0, 1].into(), START).unwrap().actor()
}

#[test]
fn epp_and_tokens_count_and_the_panel_does_not() {
    let fixture = sandbox("");
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.done(&panel_user(&fixture), renew("a.example", "2027-01-01", 1));
    fixture.refused(&ALPHA, renew("a.example", "2027-01-01", 1));
    assert_eq!(passed(&fixture, &ALPHA), ["domain_create"]);

    let first = fixture.request(&token(&fixture), renew("a.example", "2028-01-01", 1));
    fixture.send(&first);
    fixture.done(&ALPHA, renew("a.example", "2029-01-01", 1));
    let items = checklist(&fixture.view(), ALPHA_ID).unwrap();
    let item = items.into_iter().find(|item| item.name == "domain_renew").unwrap();
    assert_eq!(item.passed.unwrap().svtrid, first.svtrid);
    assert!(passed(&fixture, &BETA).is_empty());
}

#[test]
fn what_the_sandbox_does_and_half_a_restore_do_not_count() {
    let fixture = sandbox("");
    fixture.done(&ALPHA, offer("offered.test", 0));
    assert!(passed(&fixture, &ALPHA).is_empty());

    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("out.example") }));
    fixture.done(&ALPHA, request("out.example"));
    fixture.done(&ALPHA, age("out.example", 5));
    fixture.done(&ALPHA, create(domain("aged400-x.example")));
    fixture.done(&ALPHA, delete("aged400-x.example"));
    fixture.done(&ALPHA, restore("aged400-x.example", RestoreOp::Request));
    assert_eq!(passed(&fixture, &ALPHA), ["domain_create", "domain_delete"]);

    fixture.done(&ALPHA, restore("aged400-x.example", RestoreOp::Report));
    assert_eq!(passed(&fixture, &ALPHA), ["domain_create", "domain_delete", "domain_restore"]);
}

#[test]
fn it_lists_only_what_the_tlds_allow() {
    let fixture = sandbox(
        "redemption_days = 0\nrestore_report_days = 0\ntransfer_pending_days = 0\nhosts = \"attributes\"",
    );
    let closed =
        super::policy_of("data = \"maximum\"\ncontacts = [\"admin\", \"tech\"]\nregistrars = [\"beta\"]");
    fixture.operate(set_policy(&fixture, "test", closed));

    let names: Vec<_> = checklist(&fixture.view(), ALPHA_ID).unwrap().iter().map(|item| item.name).collect();
    assert_eq!(
        names.join(" "),
        "domain_create domain_update dnssec_add domain_renew domain_delete transfer_in poll_ack"
    );
    assert_eq!(refusal_of(checklist(&Fixture::new().view(), ALPHA_ID)), Refusal::NotSandbox);
}
