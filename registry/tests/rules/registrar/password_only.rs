//! Where a registrar's password alone is enough.

use crate::fixture::*;
use registry::{
    Command,
    auth::{
        Role, UserAdd,
        sign_in::{OnboardedRegistrar, RegistrarOnboard, UserInvite},
    },
    engine::feature_level::NEWEST,
    registrar::{self, ANYWHERE, AcceptedCertificate, AccessChange, ClientInfo, EppLogin, RegistrarPassword},
};

const CERTIFICATE: AcceptedCertificate = AcceptedCertificate { fingerprint: [1; 32], until: None };
const LOOPBACK: [&str; 3] = ["127.0.0.9", "::1", "::ffff:127.0.0.1"];
const OUTSIDE: [&str; 3] = ["192.0.2.7", "198.51.100.7", "2001:db8::7"];

/// From which of the addresses a client without a certificate gets in.
fn admitted(fixture: &Fixture, handle: &str, addresses: [&str; 3]) -> [bool; 3] {
    let view = fixture.view();
    let (_, found) = registrar::by_handle(&view, handle).unwrap().unwrap();
    addresses.map(|address| {
        let client = ClientInfo { address: address.parse().unwrap(), certificate: None };
        let login = EppLogin { client, session_resets: found.session_resets };
        found.session_refusal(&view, &login, START).unwrap().is_none()
    })
}

fn change(fixture: &Fixture, edit: impl FnOnce(&mut AccessChange)) {
    fixture.operate(edit_registrar("alpha", |it| edit(&mut it.access)));
}

fn allow_network(access: &mut AccessChange) {
    access.allow_from = vec!["192.0.2.0/24".parse().unwrap()];
}

#[test]
fn a_new_registrar_logs_in_only_from_loopback_but_its_tokens_work_anywhere() {
    let fixture = Fixture::new();
    assert_eq!(admitted(&fixture, "alpha", LOOPBACK), [true; 3]);
    assert_eq!(admitted(&fixture, "alpha", OUTSIDE), [false; 3]);
    let (_, alpha) = registrar::by_handle(&fixture.view(), "alpha").unwrap().unwrap();
    assert_eq!(alpha.validate_address(OUTSIDE[0].parse().unwrap()), Ok(()));
}

#[test]
fn anywhere_lasts_until_it_is_revoked_or_a_network_replaces_it() {
    let fixture = Fixture::new();
    for _ in 0..2 {
        change(&fixture, |it| it.allow_from_anywhere = true);
        assert_eq!(admitted(&fixture, "alpha", OUTSIDE), [true; 3]);
    }
    change(&fixture, |it| it.disallow_from = ANYWHERE.to_vec());
    assert_eq!(admitted(&fixture, "alpha", OUTSIDE), [false; 3]);

    change(&fixture, |it| it.allow_from_anywhere = true);
    change(&fixture, allow_network);
    assert_eq!(admitted(&fixture, "alpha", OUTSIDE), [true, false, false]);
}

#[test]
fn removing_the_last_certificate_opens_nothing_unless_the_command_says_so() {
    for was_anywhere in [false, true] {
        for says_so in [false, true] {
            let fixture = Fixture::new();
            change(&fixture, |it| {
                it.add_certificate = Some(CERTIFICATE);
                it.allow_from_anywhere = was_anywhere;
            });
            change(&fixture, |it| {
                it.no_certificate = true;
                it.allow_from_anywhere = says_so;
            });
            assert_eq!(admitted(&fixture, "alpha", OUTSIDE), [says_so; 3], "{was_anywhere}");
        }
    }
}

#[test]
fn the_raise_locks_nobody_out_and_lets_nobody_in() {
    let fixture = Fixture::at_level(9);
    change(&fixture, allow_network);
    fixture.operate(edit_registrar("gamma", |it| it.access.add_certificate = Some(CERTIFICATE)));
    let all = || ["alpha", "beta", "gamma"].map(|handle| admitted(&fixture, handle, OUTSIDE));
    let expected = [[true, false, false], [true; 3], [false; 3]];
    assert_eq!(all(), expected);

    fixture.operate(raise_level(NEWEST));
    assert_eq!(all(), expected);
    let (_, beta) = registrar::by_handle(&fixture.view(), "beta").unwrap().unwrap();
    assert!(beta.is_open_to_password(&fixture.view()).unwrap());

    fixture.operate(create_registrar(registrar("delta")));
    assert_eq!(admitted(&fixture, "delta", OUTSIDE), [false; 3]);
}

#[test]
fn a_sandbox_admits_its_registrars_from_anywhere() {
    let fixture = Fixture::empty();
    for command in
        [raise_level(NEWEST), crate::sandbox::create_sandbox(), create_registrar(registrar("alpha"))]
    {
        fixture.operate(command);
    }
    assert_eq!(admitted(&fixture, "alpha", OUTSIDE), [true; 3]);
}

#[test]
fn onboarding_gives_an_imported_registrar_its_networks() {
    let fixture = Fixture::new();
    let set = RegistrarPassword { handle: "alpha".into(), password: password("other"), ends_sessions: false };
    let add =
        UserAdd { registrar: Some("alpha".into()), ..crate::auth::users::new_user("olga", Role::Owner) };
    let mut onboard = RegistrarOnboard {
        registrar: OnboardedRegistrar::Imported(set),
        accounts: Vec::new(),
        user: UserInvite { name: "olga".into(), add: Some(add), email: None, mailbox: None },
        access: AccessChange::default(),
    };
    allow_network(&mut onboard.access);
    fixture.operate(Command::RegistrarOnboard(Box::new(onboard)));
    assert_eq!(admitted(&fixture, "alpha", OUTSIDE), [true, false, false]);
}
