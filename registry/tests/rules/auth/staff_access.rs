//! Tests the settings of four-eyes approval, and what registrars and staff learn of the credentials that staff make.

use crate::{
    auth::{
        api_tokens::{issue, revoke, token},
        four_eyes_approval::{approve, assert_waits, selling, with_staff},
        users::{add, new_password, remove_user, set_approval, staff, update},
    },
    fixture::*,
    random_commands::bank,
};
use registry::{
    Actor, Command, RegistrarId,
    audit::{
        history::Author,
        registrar_credentials::{self, Credential},
    },
    auth::{
        Role, UserUpdate, api_token,
        approval::{ApprovalSettings, settings},
    },
    billing::{Currency, Money, Seller},
    engine::feature_level::NEWEST,
    poll::{message::PollMessage, queue},
    registrar::{self, AcceptedCertificate, AccessChange, CredentialKind},
};

const ALPHA_ID: RegistrarId = RegistrarId(3);

/// With the administrators ada and bob, and alpha's engineer eve.
fn guarded() -> Fixture {
    let fixture = with_staff(Fixture::new());
    fixture.operate(add("eve", Role::Engineer));
    fixture.done(&staff("ada"), set_approval(Some(true), None));
    fixture
}

fn access(access: AccessChange) -> Command {
    edit_registrar("alpha", |it| it.access = access)
}

fn certificate(byte: u8) -> Command {
    let add_certificate = Some(AcceptedCertificate { fingerprint: [byte; 32], until: None });
    access(AccessChange { add_certificate, ..AccessChange::default() })
}

fn set_role(name: &str, role: Role) -> Command {
    update(name, UserUpdate { role: Some(role), ..UserUpdate::default() })
}

/// Each lets its author act as alpha, and has this kind of message.
fn grants() -> Vec<(Command, CredentialKind)> {
    let epp_password = set_epp_password("alpha", "other");
    let network =
        AccessChange { allow_from: vec!["192.0.2.0/24".parse().unwrap()], ..AccessChange::default() };
    vec![
        (issue(token("shop", &[])), CredentialKind::Token),
        (epp_password, CredentialKind::Password),
        (certificate(1), CredentialKind::Certificate),
        (
            access(AccessChange { no_certificate: true, ..AccessChange::default() }),
            CredentialKind::Certificate,
        ),
        (access(network), CredentialKind::Network),
        (
            access(AccessChange { allow_from_anywhere: true, ..AccessChange::default() }),
            CredentialKind::Network,
        ),
        (add("mallory", Role::Reader), CredentialKind::User),
        (new_password("eve"), CredentialKind::User),
        (set_role("eve", Role::Owner), CredentialKind::User),
    ]
}

fn notices(fixture: &Fixture) -> Vec<CredentialKind> {
    let all = queue::oldest(&fixture.view(), ALPHA_ID, 100).unwrap();
    let kinds = all.into_iter().filter_map(|(_, message)| match message.content {
        PollMessage::CredentialChanged { kind, .. } => Some(kind),
        _ => None,
    });
    kinds.collect()
}

fn token_actor(fixture: &Fixture, secret: &str) -> Actor {
    api_token::authenticate(&fixture.view(), secret, [192, 0, 2, 1].into(), fixture.now()).unwrap().actor()
}

#[test]
fn a_new_registry_guards_access_and_an_upgraded_one_does_from_level_10() {
    let new = Fixture::empty();
    new.operate(raise_level(NEWEST));
    new.operate(create_repository("main", "NAMINGO"));
    assert_eq!(
        settings(&new.view()).unwrap(),
        ApprovalSettings { registrar_access: true, payments: false, delegations: false }
    );

    let upgraded = with_staff(Fixture::at_level(4));
    upgraded.operate(raise_level(9));
    assert_eq!(settings(&upgraded.view()).unwrap(), ApprovalSettings::default());
    upgraded.done(&staff("ada"), issue(token("shop", &[])));
    assert_eq!(notices(&upgraded), [CredentialKind::Token], "the registrar is told without the setting, too");

    upgraded.operate(raise_level(10));
    assert_waits(&upgraded, issue(token("other", &[])));
}

#[test]
fn turning_a_setting_off_needs_approval() {
    let fixture = guarded();
    fixture.done(&staff("ada"), set_approval(None, Some(true)));
    approve(&fixture, set_approval(Some(false), None));
    approve(&fixture, set_approval(Some(true), Some(false)));
    assert_eq!(
        settings(&fixture.view()).unwrap(),
        ApprovalSettings { registrar_access: true, payments: false, delegations: false }
    );
}

#[test]
fn acting_as_a_registrar_needs_approval_and_the_registrar_is_told() {
    let fixture = guarded();
    let (commands, kinds): (Vec<_>, Vec<_>) = grants().into_iter().unzip();
    commands.iter().for_each(|command| approve(&fixture, command.clone()));
    assert_eq!(notices(&fixture), kinds);

    let by_root = guarded();
    commands.into_iter().for_each(|command| drop(by_root.operate(command)));
    assert!(notices(&by_root).is_empty());
}

#[test]
fn revoking_never_waits() {
    let fixture = guarded();
    let networks = ["192.0.2.0/24", "198.51.100.0/24"].map(|text| text.parse::<ipnet::IpNet>().unwrap());
    let allow = access(AccessChange { allow_from: networks.into(), ..AccessChange::default() });
    for command in
        [issue(token("shop", &[])), certificate(1), certificate(2), allow, add("olga", Role::Owner)]
    {
        fixture.operate(command);
    }

    for command in [
        revoke("shop"),
        access(AccessChange { withdraw_certificate: Some([1; 32]), ..AccessChange::default() }),
        access(AccessChange { disallow_from: vec![networks[0]], ..AccessChange::default() }),
        set_role("olga", Role::Reader),
        update("olga", UserUpdate { until: Some(Some(START.plus_days(1))), ..UserUpdate::default() }),
        remove_user("eve"),
    ] {
        fixture.done(&staff("ada"), command);
    }
    assert_waits(&fixture, update("olga", UserUpdate { until: Some(None), ..UserUpdate::default() }));
}

#[test]
fn histories_say_which_tokens_staff_made_before_and_after_the_upgrade() {
    let fixture = with_staff(Fixture::at_level(4));
    fixture.done(&staff("ada"), issue(token("old", &[])));
    fixture.operate(raise_level(9));
    fixture.done(&staff("ada"), issue(token("new", &[])));
    fixture.operate(issue(token("root", &[])));

    let actors = ["old", "new", "root"].map(|secret| token_actor(&fixture, secret));
    fixture.operate(revoke("new"));
    assert_eq!(
        actors.map(|by| Author::new(&fixture.view(), &by).unwrap().to_string()),
        [
            "alpha (API token old, made by staff)",
            "alpha (API token new, made by staff)",
            "alpha (API token root)"
        ]
    );
}

#[test]
fn each_credential_names_its_maker() {
    let fixture = guarded();
    approve(&fixture, certificate(1));
    fixture.operate(certificate(2));
    approve(&fixture, issue(token("shop", &[])));
    fixture.operate(add("olga", Role::Owner));
    approve(&fixture, new_password("olga"));
    fixture.done(&ALPHA, set_epp_password("alpha", "own"));

    let view = fixture.view();
    let all = registrar_credentials::credentials(
        &view,
        ALPHA_ID,
        &registrar::by_id(&view, ALPHA_ID).unwrap().unwrap(),
    );
    let line = |it: Credential| format!("{} {:.4}: {}", it.kind, it.name, it.origin.unwrap().by);
    assert_eq!(
        all.unwrap().into_iter().map(line).collect::<Vec<_>>(),
        [
            "password : alpha",
            "certificate 0101: operator (ada)",
            "certificate 0202: operator (test)",
            "token shop: operator (ada)",
            "user eve: operator (test)",
            "user olga: operator (ada)",
        ]
    );
}

#[test]
fn a_token_is_orphaned_when_its_maker_loses_access() {
    for loss in [remove_user("ada"), set_role("ada", Role::Support)] {
        let fixture = guarded();
        approve(&fixture, issue(token("shop", &[])));
        let orphaned = || api_token::orphaned(&fixture.view(), fixture.now()).unwrap().len();
        assert_eq!(orphaned(), 0);
        fixture.operate(loss);
        assert_eq!(orphaned(), 1);
        fixture.advance(366 * DAY);
        assert_eq!(orphaned(), 0);
    }
}

fn pay(amount: &str) -> Command {
    let money = Money::parse(amount).unwrap();
    record_payment("alpha", money, amount)
}

fn set_limit(units: i64) -> Command {
    let currency = Currency::parse("EUR").unwrap();
    set_account("alpha", currency, Some(units))
}

/// The approval threshold is 50.00 EUR.
#[test]
fn payments_and_higher_limits_add_up_under_their_setting() {
    let fixture = selling(Fixture::new());
    fixture.done(&staff("ada"), pay("1000000.00 EUR"));
    fixture.done(&staff("ada"), set_limit(100_000));
    fixture.done(&staff("ada"), set_approval(None, Some(true)));

    fixture.done(&staff("ada"), pay("30.00 EUR"));
    fixture.done(&staff("ada"), set_limit(102_000));
    assert_waits(&fixture, set_limit(102_001));
    approve(&fixture, pay("-0.01 EUR"));
    fixture.done(&staff("ada"), set_limit(0));
}

#[test]
fn a_statement_and_its_assignment_need_approval_under_that_setting() {
    let fixture = selling(Fixture::new());
    let seller = Seller { approval_threshold: Default::default(), ..crate::billing::scenarios::seller() };
    fixture.operate(set_seller(seller));
    fixture.operate(set_approval(None, Some(true)));

    // Its transaction names no registrar, so it posts nothing.
    let statement = bank::random(1, 1, &fixture.view());
    approve(&fixture, statement.clone());
    fixture.done(&staff("ada"), statement);
    approve(&fixture, bank::random(0, 1, &fixture.view()));
}

#[test]
fn a_registrar_gets_a_mail_for_each_change_of_its_credentials() {
    use crate::auth::{api_tokens, sign_in, users};
    use registry::{engine::event::Event, mail::MailNoticeKind};

    let fixture = Fixture::new();
    fixture.operate(edit_registrar("alpha", |it| it.email = Some(Some("ops@alpha.example".into()))));
    let owner = users::registrar_user("olga");
    let certificate = registry::registrar::AcceptedCertificate { fingerprint: [7; 32], until: None };
    let language = registry::auth::UserUpdate { language: Some("de".into()), ..Default::default() };
    for (by, command, expected) in [
        (&operator(), users::add("olga", Role::Owner), &["user"][..]),
        (&ALPHA, set_epp_password("alpha", "new"), &["password"]),
        (&ALPHA, set_epp_password("alpha", "newer"), &["password"]),
        (
            &owner,
            edit_registrar("alpha", |it| it.access.add_certificate = Some(certificate)),
            &["certificate"],
        ),
        (&operator(), api_tokens::issue(api_tokens::token("shop", &[])), &["token"]),
        (&owner, api_tokens::revoke("shop"), &["token"]),
        (&owner, sign_in::invite_new("enno", Role::Engineer), &["user"]),
        (&owner, sign_in::set_email("olga", "olga@alpha.example"), &["user"]),
        (&owner, users::update("olga", language), &[]),
    ] {
        fixture.done(by, command.clone());
        let kinds = fixture.last_row().events.into_iter().filter_map(|event| {
            let Event::Mail(mail) = event else { return None };
            let MailNoticeKind::CredentialChanged { kind, .. } = mail.notices[0].kind else { return None };
            Some(kind.as_str())
        });
        assert_eq!(kinds.collect::<Vec<_>>(), expected, "{command:?}");
    }
}
