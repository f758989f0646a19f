//! Tests the tokens of the registrars' HTTP API.

use crate::{
    auth::users::{add, begin, registrar_user, remove_user, resume_user, suspend_user, update},
    fixture::*,
    refusals::Case,
};
use registry::{
    Actor, Command, Refusal, RegistrarId, RuleError,
    audit::history::Author,
    auth::{Permission, Role, STEP_UP_MS, SessionTouch, UserUpdate, api_token::*},
    engine::tables::{API_REFUSED, API_TOKEN, API_TOKEN_HASH, JOURNAL},
    registrar::{AccessChange, RegistrarDelete},
};
use storage::Read;

pub const ALPHA_ID: RegistrarId = RegistrarId(3);

/// A token of alpha whose secret is its name.
pub fn token(name: &str, scopes: &[&str]) -> ApiTokenCreate {
    let scopes = scopes.iter().map(ToString::to_string).collect();
    ApiTokenCreate {
        registrar: "alpha".into(),
        name: name.into(),
        scopes,
        hash: hash(name),
        ..Default::default()
    }
}

pub fn issue(token: ApiTokenCreate) -> Command {
    Command::ApiTokenCreate(Box::new(token))
}

pub fn revoke(name: &str) -> Command {
    Command::ApiTokenRevoke(ApiTokenRevoke { registrar: "alpha".into(), name: name.into() })
}

pub fn set_refused(is_refused: bool) -> Command {
    Command::ApiAccessSet(ApiAccessSet { registrar: "alpha".into(), is_refused })
}

pub fn used(id: u64) -> Command {
    Command::ApiTokensUsed(ApiTokensUsed { tokens: vec![(ALPHA_ID, id)] })
}

fn caller(fixture: &Fixture, secret: &str) -> Result<ApiCaller, RuleError> {
    authenticate(&fixture.view(), secret, [192, 0, 2, 1].into(), fixture.now())
}

pub fn new_actor(fixture: &Fixture, name: &str, scopes: &[&str]) -> Actor {
    fixture.operate(issue(token(name, scopes)));
    caller(fixture, name).unwrap().actor()
}

/// Eve, an engineer of alpha, has just signed in.
fn with_eve() -> Fixture {
    let fixture = Fixture::new();
    fixture.operate(add("eve", Role::Engineer));
    fixture.done(&registrar_user("eve"), begin("eve", 1, 1));
    fixture
}

fn in_session(token: ApiTokenCreate) -> Command {
    issue(ApiTokenCreate { session: Some([1; 32]), ..token })
}

pub fn refusals() -> Vec<Case> {
    let fixture = with_eve();
    let reader = new_actor(&fixture, "reader", &["domain.read"]);
    let refused = |token| fixture.refused(&operator(), issue(token));
    let scopes = "domain.read, domain.write, contact.read, contact.write, rules.read, verification.read, registrar.access";
    let mut cases = vec![
        (refusal_of(caller(&fixture, "alpha-secret")), Refusal::ApiTokenInvalid),
        (
            fixture.refused(&reader, create(domain("a.example"))),
            Refusal::ScopeMissing { scope: "domain.write".into() },
        ),
        (
            fixture.refused(&registrar_user("eve"), in_session(token("books", &["account.read"]))),
            Refusal::ScopeNotGrantable { scope: "account.read".into(), scopes: scopes.into() },
        ),
        (refused(token(" ", &[])), Refusal::ApiTokenName { max: 64 }),
        (refused(token("a\u{202e}b", &[])), Refusal::ApiTokenName { max: 64 }),
        (refused(token(" reader", &[])), Refusal::Exists { object: "reader".into() }),
        (
            refused(ApiTokenCreate { expires: Some(START), ..token("old", &[]) }),
            Refusal::ApiTokenExpiry { max: 100 },
        ),
    ];

    for number in 1..TOKENS_MAX {
        fixture.operate(issue(token(&number.to_string(), &[])));
    }
    cases.push((refused(token("more", &[])), Refusal::TooManyApiTokens { max: 50 }));
    fixture.operate(set_refused(true));
    cases.push((refused(token("more", &[])), Refusal::ApiRefused));
    cases
}

#[test]
fn refusals_say_what_is_wrong() {
    for (found, expected) in refusals() {
        assert_eq!(found, expected);
    }
}

#[test]
fn the_journal_names_a_token_after_it_is_revoked() {
    let fixture = Fixture::new();
    let shop = new_actor(&fixture, "shop", &[]);
    fixture.done(&Actor::System, used(caller(&fixture, "shop").unwrap().token.id));
    assert_eq!(caller(&fixture, "shop").unwrap().token.last_used, Some(START));
    fixture.done(&shop, create(domain("a.example")));
    fixture.operate(revoke("shop"));

    let view = fixture.view();
    let (_, row) = view.range_rev(&JOURNAL, ..).nth(1).unwrap().unwrap();
    assert_eq!(Author::new(&view, &row.by).unwrap().to_string(), "alpha (API token shop)");

    // A new token of that name doesn't revive a command of the old one.
    new_actor(&fixture, "shop", &[]);
    assert_eq!(fixture.refused(&shop, create(domain("b.example"))), Refusal::ApiTokenInvalid);
}

#[test]
fn what_ends_access_stops_requests_and_commands_on_their_way() {
    for (command, expected) in [
        (Some(revoke("shop")), Refusal::ApiTokenInvalid),
        (Some(set_refused(true)), Refusal::ApiRefused),
        (Some(suspend("alpha", "")), Refusal::Suspended),
        (None, Refusal::ApiTokenInvalid),
    ] {
        let fixture = Fixture::new();
        let shop = new_actor(&fixture, "shop", &[]);
        fixture.advance(365 * DAY - 1);
        fixture.done(&shop, create(domain("a.example")));
        match command {
            Some(command) => drop(fixture.operate(command)),
            None => fixture.advance(1),
        }
        assert_eq!(refusal_of(caller(&fixture, "shop")), expected);
        assert_eq!(fixture.refused(&shop, create(domain("b.example"))), expected);
    }
}

#[test]
fn a_token_pauses_while_its_creator_is_suspended() {
    for end in [resume_user("eve"), remove_user("eve")] {
        let fixture = with_eve();
        fixture.done(&registrar_user("eve"), in_session(token("shop", &[])));
        let shop = caller(&fixture, "shop").unwrap().actor();

        fixture.operate(suspend_user("eve"));
        assert_eq!(refusal_of(caller(&fixture, "shop")), Refusal::ApiTokenInvalid);
        assert_eq!(fixture.refused(&shop, create(domain("a.example"))), Refusal::ApiTokenInvalid);

        fixture.operate(end);
        fixture.done(&shop, create(domain("a.example")));
    }
}

#[test]
fn the_address_list_applies() {
    let fixture = Fixture::new();
    new_actor(&fixture, "shop", &[]);
    let allow = |network: &str| {
        let access = AccessChange { allow_from: vec![network.parse().unwrap()], ..Default::default() };
        fixture.operate(edit_registrar("alpha", |it| it.access = access));
    };
    allow("198.51.100.0/24");
    assert_eq!(
        refusal_of(caller(&fixture, "shop")),
        Refusal::AddressNotAllowed { address: "192.0.2.1".into() }
    );
    allow("192.0.2.0/24");
    assert_eq!(caller(&fixture, "shop").unwrap().handle, "alpha");
}

#[test]
fn only_a_user_with_a_fresh_second_factor_creates_a_token_of_their_registrar() {
    let fixture = with_eve();
    let eve = registrar_user("eve");
    let shop = new_actor(&fixture, "shop", &[]);
    let foreign = ApiTokenCreate { registrar: "beta".into(), ..token("new", &[]) };
    assert_eq!(fixture.refused(&eve, in_session(foreign)), Refusal::NotOperator);
    assert_eq!(fixture.refused(&BETA, revoke("shop")), Refusal::NotOperator);
    for program in [&shop, &ALPHA] {
        assert_eq!(fixture.refused(program, in_session(token("new", &[]))), Refusal::NotOperator);
    }
    let touch = Command::SessionTouch(SessionTouch { user: "eve".into(), token: [1; 32] });
    assert_eq!(fixture.refused(&shop, touch), Refusal::NotOperator);

    assert_eq!(fixture.refused(&eve, issue(token("new", &[]))), Refusal::SessionExpired);
    fixture.done(&eve, in_session(token("new", &[])));
    fixture.advance(STEP_UP_MS);
    assert_eq!(fixture.refused(&eve, in_session(token("late", &[]))), Refusal::SessionExpired);
}

#[test]
fn a_token_never_has_more_than_its_creator() {
    let fixture = with_eve();
    let until = START.plus_days(7);
    fixture.operate(update("eve", UserUpdate { until: Some(Some(until)), ..Default::default() }));
    fixture.done(&registrar_user("eve"), begin("eve", 2, 2));
    fixture
        .done(&registrar_user("eve"), issue(ApiTokenCreate { session: Some([2; 32]), ..token("shop", &[]) }));
    assert_eq!(caller(&fixture, "shop").unwrap().token.expires, until);

    let has = |scope| caller(&fixture, "shop").unwrap().has_scope(scope);
    for (role, may_write) in [(Role::Owner, true), (Role::Reader, false)] {
        fixture.operate(update("eve", UserUpdate { role: Some(role), ..Default::default() }));
        assert_eq!((has(Permission::DomainWrite), has(Permission::AccountRead)), (may_write, false));
    }

    fixture.operate(remove_user("eve"));
    assert!(has(Permission::DomainRead));
    assert_eq!(created_by(&fixture.view(), "eve", START).unwrap()[0].name, "shop");
}

#[test]
fn a_deleted_registrar_leaves_no_tokens_or_webhooks() {
    let fixture = Fixture::new();
    fixture.done(&new_actor(&fixture, "shop", &[]), crate::webhooks::add(1));
    fixture.operate(set_refused(true));
    fixture.operate(Command::RegistrarDelete(RegistrarDelete { handle: "alpha".into() }));

    let view = fixture.view();
    assert_eq!(view.range(&API_TOKEN, ..).count() + view.range(&API_TOKEN_HASH, ..).count(), 0);
    assert_eq!(view.keys(&API_REFUSED, ..).count() + registry::webhook::all(&view).unwrap().len(), 0);
}
