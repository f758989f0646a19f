//! What a restore to an earlier moment takes back, and the commands that repeat it.

use crate::{
    auth::{
        sign_in::{accept, invite_new, link, set_email, use_link},
        users::{
            add, begin, grant, new_password, remove_user, request_as_ada, set_approval, staff, suspend_user,
            update,
        },
    },
    cases::{lock_act, people, request_lock, respond},
    fixture::*,
    key_rotation,
    refusals::domain_lifecycle::statuses,
    retention::{named, settings},
};
use registry::{
    Actor, Command, Outcome,
    auth::{
        self, Role, UserUpdate,
        api_token::{self, ApiTokenCreate, ApiTokenRevoke},
        sign_in::{self, LinkAction, UserLinkKind},
    },
    billing::Money,
    cluster::lost_changes::{self, LostChange, RandomSecret},
    contact::{self, ContactData, Disclose, DiscloseItem},
    crypto::password_hash,
    domain::REGISTRY_LOCK,
    engine::tables::FORMER_CONTACT,
    privacy::data_subject::SubjectErase,
    registrar::{self, AcceptedCertificate, AccessChange},
    registry_lock::{self, LockAction, NewLockChange},
    restriction::StaffMeasure,
    tld::ReservationType,
};
use storage::Read;

/// The same registry twice. Only the lost one gets further commands.
struct Restore {
    restored: Fixture,
    lost: Fixture,
    of_commands: Vec<LostChange>,
}

impl Restore {
    fn after(history: impl Fn(&Fixture)) -> Restore {
        let [restored, lost] = [(); 2].map(|()| Fixture::new().with_contacts());
        history(&restored);
        history(&lost);
        Restore { restored, lost, of_commands: Vec::new() }
    }

    fn lose(&mut self, by: &Actor, command: Command) -> Outcome {
        let found = lost_changes::of_command(&self.restored.view(), &self.lost.view(), &command).unwrap();
        assert!(found.is_empty() || lost_changes::is_examined(&command));
        let outcome = self.lost.run(by, command);
        let view = self.lost.view();
        if lost_changes::has_succeeded(&view, view.header().index).unwrap() {
            self.of_commands.extend(found);
        }
        outcome
    }

    fn lose_all(&mut self, commands: impl IntoIterator<Item = Command>) {
        for command in commands {
            let outcome = self.lose(&operator().with_reason("ticket 9"), command);
            assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
        }
    }

    /// Repeats what can be repeated. Returns a line for each change.
    fn repeat(&self) -> Vec<String> {
        let lost = lost_changes::compare(&self.restored.view(), &self.lost.view(), self.of_commands.clone());
        let line = |change: LostChange| {
            let by = change.author.map_or_else(|| operator().with_reason("restored"), Actor::Registrar);
            let random = RandomSecret { secret: [5; 20], salt: [6; 16], nonce: [7; 12] };
            let commands =
                change.repeat.map(|it| it.commands(keys().for_repository("main"), random).unwrap());
            let is_done = |command| matches!(self.restored.run(&by, command), Outcome::Done(_));
            let result = match commands.map(|all| all.into_iter().all(is_done)) {
                None => "listed",
                Some(true) => "repeated",
                Some(false) => "refused",
            };
            format!("{result} {}: {}", change.kind, change.object)
        };
        lost.unwrap().listed.into_iter().map(line).collect()
    }

    /// Like [`Restore::repeat`], without the decisions and settings, which the journal adds.
    fn repeat_protections(&self) -> Vec<String> {
        let mut lines = self.repeat();
        lines.retain(|line| !line.starts_with("listed decision") && !line.starts_with("listed setting"));
        lines
    }
}

fn token(name: &str, hash: u8) -> Command {
    let create = ApiTokenCreate { registrar: "alpha".into(), name: name.into(), ..Default::default() };
    Command::ApiTokenCreate(Box::new(ApiTokenCreate { hash: [hash; 32], ..create }))
}

fn revoke(name: &str) -> Command {
    Command::ApiTokenRevoke(ApiTokenRevoke { registrar: "alpha".into(), name: name.into() })
}

fn replace_password(name: &str) -> Command {
    let secrets =
        auth::UserSecrets { name: name.into(), password: Some(password("other")), totp_secret: None };
    Command::UserSecrets(Box::new(secrets))
}

fn certificate(byte: u8) -> AcceptedCertificate {
    AcceptedCertificate { fingerprint: [byte; 32], until: None }
}

fn access(access: AccessChange) -> Command {
    edit_registrar("alpha", |it| it.access = access)
}

#[test]
fn lost_protections_are_repeated() {
    let mut restore = Restore::after(|fixture| {
        for command in [
            token("shop", 1),
            token("kept", 2),
            add("ada", Role::Administrator),
            add("bob", Role::Administrator),
            add("eve", Role::Auditor),
            access(AccessChange { add_certificate: Some(certificate(1)), ..Default::default() }),
        ] {
            fixture.operate(command);
        }
        fixture.done(&staff("ada"), begin("ada", 1, 1));
        for name in ["held.example", "released.example"] {
            fixture.done(&ALPHA, create(domain(name)));
        }
    });

    assert!(matches!(restore.lose(&BETA, revoke("kept")), Outcome::Refused(_)));
    restore.lose_all([
        revoke("shop"),
        token("later", 3),
        revoke("later"),
        remove_user("eve"),
        replace_password("ada"),
        update("bob", UserUpdate { role: Some(Role::Auditor), ..Default::default() }),
        access(AccessChange { add_certificate: Some(certificate(2)), ..Default::default() }),
        access(AccessChange { withdraw_certificate: Some([1; 32]), ..Default::default() }),
        access(AccessChange { allow_from: vec!["192.0.2.0/24".parse().unwrap()], ..Default::default() }),
        set_epp_password("gamma", "other"),
        suspend("beta", ""),
        suspend("gamma", ""),
        resume("gamma"),
        statuses("held.example", &["serverHold"], &[]),
        statuses("held.example", &["serverDeleteProhibited"], &[]),
        statuses("released.example", &["serverHold"], &[]),
        statuses("released.example", &[], &["serverHold"]),
    ]);

    assert_eq!(
        restore.repeat_protections(),
        [
            "repeated revocation: sessions of user ada",
            "repeated revocation: role administrator of user bob",
            "repeated revocation: user eve",
            "repeated revocation: certificate 0101010101010101… (none is left) of registrar alpha",
            "repeated revocation: login from anywhere of registrar alpha",
            "repeated revocation: API token shop of alpha",
            "repeated password: password of user ada",
            "repeated password: password of registrar gamma",
            "repeated hold: held.example: serverDeleteProhibited, serverHold",
            "repeated suspension: registrar beta",
        ]
    );
    let view = restore.restored.view();
    let (id, alpha) = registrar::by_handle(&view, "alpha").unwrap().unwrap();
    assert_eq!((alpha.certificates, alpha.allow_from.len()), (vec![certificate(0)], 1));
    let tokens = api_token::of_registrar(&view, id).unwrap();
    assert_eq!(Vec::from_iter(tokens.iter().map(|token| token.name.as_str())), ["kept"]);
    assert!(auth::sessions(&view, "ada").unwrap().is_empty());
}

#[test]
fn a_repetition_lets_in_no_certificate_or_address_that_the_restored_state_refuses() {
    let change = |byte: u8, network: &str| AccessChange {
        add_certificate: Some(certificate(byte)),
        allow_from: vec![network.parse().unwrap()],
        ..Default::default()
    };
    for (successor, expected) in [
        ("198.51.100.0/24", [false, false, false]),
        ("192.0.2.0/25", [true, false, false]),
        ("192.0.0.0/4", [true, true, false]),
    ] {
        let mut restore = Restore::after(|fixture| drop(fixture.operate(access(change(1, "192.0.2.0/24")))));
        let replace =
            AccessChange { no_certificate: true, allow_from_anywhere: true, ..change(2, successor) };
        restore.lose_all([access(replace)]);
        let lines = restore.repeat_protections();
        assert!(lines.iter().all(|line| line.starts_with("repeated")), "{lines:?}");

        let (_, alpha) = registrar::by_handle(&restore.restored.view(), "alpha").unwrap().unwrap();
        for presented in [None, Some([1; 32]), Some([2; 32])] {
            assert!(alpha.validate_certificate(presented, START).is_err(), "{presented:?}");
        }
        let admitted = ["192.0.2.1", "192.0.2.200", "198.51.100.1"]
            .map(|address| alpha.validate_address(address.parse().unwrap()).is_ok());
        assert_eq!(admitted, expected, "{successor}");
    }
}

#[test]
fn a_repetition_leaves_a_registrar_closed_that_either_state_closes() {
    let first = AccessChange {
        add_certificate: Some(certificate(1)),
        allow_from: vec!["192.0.2.0/24".parse().unwrap()],
        ..Default::default()
    };
    let open = AccessChange { allow_from_anywhere: true, ..Default::default() };
    let close = AccessChange { disallow_from: registrar::ANYWHERE.to_vec(), ..Default::default() };
    for (before, lost) in [(AccessChange::default(), first), (open, close)] {
        let mut restore = Restore::after(|fixture| drop(fixture.operate(access(before.clone()))));
        restore.lose_all([access(lost)]);
        assert_eq!(restore.repeat_protections().len(), 1);

        let view = restore.restored.view();
        let (_, alpha) = registrar::by_handle(&view, "alpha").unwrap().unwrap();
        assert!(alpha.is_loopback_only(&view).unwrap(), "{before:?}");
    }
}

#[test]
fn a_lost_freeze_is_repeated() {
    let mut restore = Restore::after(|_| ());
    let freeze = registrar::RegistrarFreeze { handle: "alpha".into(), note: "stolen password".into() };
    restore.lose_all([Command::RegistrarFreeze(freeze)]);
    assert_eq!(restore.repeat_protections(), ["repeated suspension: freeze of registrar alpha"]);
    let (_, alpha) = registrar::by_handle(&restore.restored.view(), "alpha").unwrap().unwrap();
    assert!(alpha.is_frozen());
}

#[test]
fn an_earlier_end_of_a_certificate_is_repeated() {
    let accept =
        |certificate| access(AccessChange { add_certificate: Some(certificate), ..Default::default() });
    let mut restore = Restore::after(|fixture| drop(fixture.operate(accept(certificate(1)))));
    let until = restore.lost.now().plus_days(7);
    let ending = AcceptedCertificate { until: Some(until), ..certificate(1) };
    restore.lose_all([accept(ending)]);

    let line = format!("repeated revocation: certificate 0101010101010101… after {until} of registrar alpha");
    assert_eq!(restore.repeat_protections(), [line]);
    let (_, alpha) = registrar::by_handle(&restore.restored.view(), "alpha").unwrap().unwrap();
    assert_eq!(alpha.certificates, [ending]);
}

#[test]
fn an_approved_password_ends_the_old_one() {
    let mut restore = Restore::after(|fixture| {
        for name in ["ada", "bob"] {
            fixture.operate(add(name, Role::Administrator));
        }
    });
    let number = request_as_ada(&restore.lost, replace_password("bob"));
    assert!(matches!(restore.lose(&staff("bob"), grant(number)), Outcome::Done(_)));
    assert_eq!(restore.repeat_protections(), ["repeated password: password of user bob"]);
}

#[test]
fn neither_a_replaced_secret_nor_its_successor_works() {
    let set = |text: &str| {
        let password = password_hash::seal(&keys(), "main", "alpha", [1; 16], [2; 12], text).unwrap();
        let set = registrar::RegistrarPassword { handle: "alpha".into(), password, ends_sessions: false };
        Command::RegistrarPassword(Box::new(set))
    };
    let mut restore = Restore::after(|fixture| {
        fixture.operate(set("leaked-password"));
        fixture.done(&ALPHA, create(domain("a.example")));
        fixture.done(&ALPHA, edit_domain("a.example", |it| it.authinfo = Some(strong())));
        fixture.done(&ALPHA, edit_contact("reg-1", |it| it.authinfo = Some(strong())));
    });
    restore.lose(&ALPHA, set("password-of-a-thief"));
    restore.lose(&ALPHA, edit_domain("a.example", |it| it.authinfo = Some(unset())));
    restore.lose(&ALPHA, edit_contact("reg-1", |it| it.authinfo = Some(unset())));
    restore.repeat();

    let view = restore.restored.view();
    let (_, alpha) = registrar::by_handle(&view, "alpha").unwrap().unwrap();
    for text in ["leaked-password", "password-of-a-thief"] {
        assert!(!password_hash::verify(&keys(), "main", "alpha", &alpha.password, text).unwrap(), "{text}");
    }
    assert!(restore.restored.stored_domain("a.example").authinfo.is_none());
    assert!(contact::by_handle(&view, "reg-1").unwrap().unwrap().1.authinfo.is_none());
}

#[test]
fn a_used_invitation_and_a_replaced_address_end_and_the_only_user_can_be_invited_again() {
    let use_own = |fixture: &Fixture, kind: UserLinkKind, action: LinkAction| {
        use_link("ada", link(fixture, "ada", kind).serial, action)
    };
    let mut restore = Restore::after(|fixture| drop(fixture.operate(invite_new("ada", Role::Administrator))));
    let invitation = use_own(&restore.lost, UserLinkKind::Invitation, accept(true));
    restore.lose(&Actor::System, invitation.clone());
    restore.lose_all([set_email("ada", "new@example.net")]);
    let confirmation = use_own(&restore.lost, UserLinkKind::EmailConfirmation, LinkAction::ConfirmEmail);
    restore.lose(&Actor::System, confirmation);

    assert_eq!(
        restore.repeat_protections(),
        [
            "repeated revocation: email address of user ada",
            "repeated password: password of user ada",
            "repeated password: second factors of user ada",
        ]
    );
    let restored = &restore.restored;
    assert_eq!(restored.refused(&Actor::System, invitation), registry::Refusal::LinkInvalid);
    assert_eq!(sign_in::load(&restored.view(), "ada").unwrap().unconfirmed_email(), None);

    restored.operate(crate::auth::sign_in::invite("ada", None, None));
    restored.done(&Actor::System, use_own(restored, UserLinkKind::Invitation, accept(false)));
}

#[test]
fn locks_come_back_without_the_contacts_that_could_lift_them() {
    let owner = crate::auth::users::registrar_user("eve");
    let confirm = |fixture: &Fixture, name: &str, change: NewLockChange| {
        fixture.done(&owner, request_lock(name, change));
        fixture.done(&Actor::System, respond(fixture, name, 0, true));
    };
    let mut restore = Restore::after(|fixture| {
        fixture.operate(add("eve", Role::Owner));
        for name in ["client.example", "new.example", "open.example"] {
            fixture.done(&ALPHA, create(domain(name)));
        }
        fixture.done(&ALPHA, statuses("client.example", &["clientUpdateProhibited"], &[]));
        confirm(fixture, "open.example", NewLockChange::Lock(people(1)));
        confirm(fixture, "open.example", NewLockChange::Unlock { minutes: 60 });
    });
    restore.lose(&ALPHA, statuses("client.example", &["clientHold"], &["clientUpdateProhibited"]));
    restore.lose(&ALPHA, statuses("client.example", &["clientUpdateProhibited"], &[]));
    confirm(&restore.lost, "new.example", NewLockChange::Lock(people(1)));
    restore.lose_all([lock_act("open.example", LockAction::Relock), suspend("alpha", "")]);
    restore.repeat();

    let restored = &restore.restored;
    for name in ["client.example", "new.example", "open.example"] {
        assert_eq!(
            restored.stored_domain(name).statuses,
            restore.lost.stored_domain(name).statuses,
            "{name}"
        );
    }
    let lock = |domain: &str| registry_lock::by_name(&restored.view(), &name(domain)).unwrap();
    assert_eq!(lock("new.example"), None);
    assert_eq!(lock("open.example").unwrap().unlocked_until, None);
    let unlock = edit_domain("new.example", |it| {
        it.measure = StaffMeasure::Lock;
        it.rem.statuses = Vec::from(REGISTRY_LOCK.map(|status| status.as_str().to_owned()));
    });
    restored.done(&operator().with_reason("locked again"), unlock);
    assert!(restored.stored_domain("new.example").statuses.is_empty());
}

/// Erases a contact with all its former versions.
fn erase(fixture: &Fixture, handle: &str) -> SubjectErase {
    let view = fixture.view();
    let (id, found) = contact::by_handle(&view, handle).unwrap().unwrap();
    let versions = view.row_keys(&FORMER_CONTACT, ..).map(Result::unwrap).filter(|key| key.0 == id).collect();
    SubjectErase { handles: vec![handle.into()], contacts: vec![(id, found.row)], versions }
}

#[test]
fn an_approved_erasure_is_repeated_unless_the_contact_is_in_use_again() {
    let change = |fixture: &Fixture, handle: &str| {
        fixture.done(&ALPHA, update_contact(fixture, handle, &named("Somebody else")));
    };
    let mut restore = Restore::after(|fixture| {
        fixture.operate(settings(0, 100));
        for name in ["ada", "bob"] {
            fixture.operate(add(name, Role::Administrator));
        }
        fixture.done(&ALPHA, create(thick("a.test")));
        fixture.done(&ALPHA, create_contact(contact("idle")));
    });

    // The contact's row and data are no longer those of the restored state.
    change(&restore.lost, "idle");
    let command = Command::SubjectErase(Box::new(erase(&restore.lost, "idle")));
    let number = request_as_ada(&restore.lost, command);
    assert!(matches!(restore.lose(&staff("bob"), grant(number)), Outcome::Done(_)));

    change(&restore.lost, "reg-1");
    let former = SubjectErase { contacts: Vec::new(), ..erase(&restore.lost, "reg-1") };
    restore.lose_all([Command::SubjectErase(Box::new(former))]);

    assert_eq!(
        restore.repeat_protections(),
        ["repeated erasure: contact idle", "refused erasure: contact reg-1"]
    );
    let view = restore.restored.view();
    assert!(contact::by_handle(&view, "idle").unwrap().is_none());
    assert_eq!(view.row_keys(&FORMER_CONTACT, ..).count(), 0);
}

#[test]
fn an_approval_setting_that_was_turned_on_is_repeated() {
    let mut restore = Restore::after(|fixture| drop(fixture.operate(set_approval(Some(false), Some(true)))));
    restore.lose_all([set_approval(Some(true), Some(false))]);
    let lines = restore.repeat();
    assert_eq!(lines.len(), 2, "{lines:?}");
    assert_eq!(lines[0], "repeated revocation: approval settings registrar_access=on");
    assert!(lines[1].starts_with("listed setting: approval_settings_set payments=off by "), "{lines:?}");
}

#[test]
fn a_lost_pause_is_listed_with_its_end() {
    let mut restore = Restore::after(|_| ());
    let until = registry::Timestamp(restore.lost.view().header().state_time).plus_days(7);
    restore.lose_all([crate::tld::pause::pause("example", until)]);
    let lines = restore.repeat();
    assert!(
        lines[0].starts_with(&format!("listed decision: tld_pause example until {until} by ")),
        "{lines:?}"
    );
}

#[test]
fn money_privacy_and_staffs_decisions_are_listed() {
    let money = Money::parse("777.00 EUR").unwrap();
    let disclose = Some(Disclose { show: true, items: vec![DiscloseItem::Email] });
    let mut restore = Restore::after(|fixture| {
        fixture.operate(set_account("alpha", money.currency, None));
        fixture.done(&ALPHA, create(domain("a.example")));
        let public = ContactData { disclose: disclose.clone(), ..contact_data() };
        fixture.done(&ALPHA, update_contact(fixture, "reg-1", &public));
    });

    // The registrar's own file has its changes, but nobody else would learn of the address.
    restore.lose(&ALPHA, create(domain("b.example")));
    restore.lose(&ALPHA, update_contact(&restore.lost, "reg-1", &contact_data()));
    restore.lose_all([
        record_payment("alpha", money, "bank 1"),
        edit_contact("adm-1", |it| it.add = vec!["serverUpdateProhibited".into()]),
        reserve_label("bank", ReservationType::Blocked),
        move_domain("a.example", "beta"),
    ]);

    let lines = restore.repeat();
    let expected = [
        "repeated hold: b.example: reserved for alpha",
        "listed money: payment of 777.00 EUR for alpha",
        "listed privacy: contact reg-1 publishes data that was withdrawn",
        "listed decision: contact_update adm-1 by",
        "listed decision: domain_move a.example by",
        "listed setting: mark_name bank.example by",
    ];
    assert_eq!(lines.len(), expected.len(), "{lines:?}");
    assert!(lines.iter().zip(expected).all(|(line, start)| line.starts_with(start)), "{lines:?}");
}

#[test]
fn a_replaced_or_deleted_contact_with_public_data_is_listed() {
    let disclose = Some(Disclose { show: true, items: vec![DiscloseItem::Email] });
    let mut restore = Restore::after(|fixture| {
        fixture.operate(add("bob", Role::Administrator));
        fixture.done(&ALPHA, create(thick("a.test")));
        fixture.done(
            &ALPHA,
            update_contact(fixture, "reg-1", &ContactData { disclose: disclose.clone(), ..contact_data() }),
        );
    });
    restore.lose(&ALPHA, edit_domain("a.test", |it| it.registrant = Some("adm-1".into())));
    restore.lose(&ALPHA, Command::ContactDelete(contact::ContactDelete { handle: "reg-1".into() }));
    restore.lose_all([update("bob", UserUpdate { is_program: Some(true), ..Default::default() })]);

    assert_eq!(
        restore.repeat()[..3],
        [
            "repeated revocation: the right to approve of user bob",
            "listed privacy: domain a.test publishes its former contact reg-1",
            "listed privacy: contact reg-1 publishes data that was withdrawn or replaced",
        ]
    );
}

#[test]
fn a_rejected_approval_is_listed_and_the_api_is_turned_off_again() {
    let mut restore = Restore::after(|fixture| {
        for name in ["ada", "bob"] {
            fixture.operate(add(name, Role::Administrator));
        }
        assert_eq!(request_as_ada(fixture, new_password("bob")), 1);
    });
    restore.lose(&staff("ada"), Command::ApprovalReject(auth::approval::ApprovalReject::new(1)));
    restore.lose_all([Command::ApiAccessSet(api_token::ApiAccessSet {
        registrar: "alpha".into(),
        is_refused: true,
    })]);

    let lines = restore.repeat();
    for start in ["repeated revocation: API access of alpha", "listed decision: approval_refuse"] {
        assert!(lines.iter().any(|line| line.starts_with(start)), "{lines:?}");
    }
}

#[test]
fn a_lost_suspension_of_a_user_is_repeated() {
    let mut restore = Restore::after(|fixture| {
        fixture.operate(add("eve", Role::Auditor));
    });
    restore.lose_all([suspend_user("eve")]);
    assert_eq!(restore.repeat(), ["repeated revocation: access of the suspended user eve"]);
    assert_eq!(auth::active_user(&restore.restored.view(), "eve", START).unwrap(), None);
}

#[test]
fn a_name_that_was_registered_since_is_not_for_sale_again() {
    let mut restore = Restore::after(|_| ());
    restore.lose(&ALPHA, create_delegated("shop.example", &[]));

    assert_eq!(restore.repeat(), ["repeated hold: shop.example: reserved for alpha"]);
    assert!(matches!(
        restore.restored.run(&BETA, create_delegated("shop.example", &[])),
        Outcome::Refused(_)
    ));
}

#[test]
fn a_key_that_was_retired_since_ends_at_the_same_time() {
    let mut restore = Restore::after(|fixture| {
        key_rotation::make_current(fixture, 1);
        key_rotation::make_current(fixture, 2);
    });
    restore.lose_all([key_rotation::retire(1, restore.lost.now().plus_days(1))]);

    assert_eq!(restore.repeat(), ["repeated revocation: encryption key 1"]);
    let epochs = |fixture: &Fixture| registry::crypto::keys::all(&fixture.view()).unwrap();
    assert_eq!(epochs(&restore.restored), epochs(&restore.lost));
}
