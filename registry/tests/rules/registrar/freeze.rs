//! Tests the freeze of a registrar, and its end.

use crate::{
    auth::{
        api_tokens::{ALPHA_ID, new_actor},
        sign_in::{email, invite},
        users::{add, begin, grant, registrar_user, request, staff},
    },
    cases::{people, request_lock, respond},
    fixture::*,
    refusals::{
        Case,
        domain_lifecycle::{delete, transfer, valid_proof},
    },
    zone::delegations::cds,
};
use registry::{
    Actor, Command, Outcome, Refusal, Reply,
    auth::{
        self, Role, api_token,
        sign_in::{self, SignIn},
    },
    contact::{self, ContactCreate, ContactTransfer, ContactUpdate},
    domain::{self, DomainCreate, DomainStage, TransferOp, TransferStatus},
    engine::event::Event,
    mail::MailNoticeKind,
    registrar::{self, RegistrarFreeze, RegistrarUnfreeze},
    registry_lock::NewLockChange,
    tld::{AtExpiry, CdsPolicy, Policy},
    view,
};
use storage::View;

pub fn freeze(handle: &str) -> Command {
    Command::RegistrarFreeze(RegistrarFreeze { handle: handle.into(), note: String::new() })
}

pub fn unfreeze(handle: &str, replaces: bool) -> Command {
    let password = replaces.then(|| password("another"));
    Command::RegistrarUnfreeze(Box::new(RegistrarUnfreeze { handle: handle.into(), password }))
}

/// For the random histories.
pub fn random(object: usize, view: &View) -> Command {
    let is_frozen = registrar::by_handle(view, "gamma").unwrap().is_some_and(|(_, gamma)| gamma.is_frozen());
    if is_frozen { unfreeze("gamma", object.is_multiple_of(2)) } else { freeze("gamma") }
}

/// The requests for `a.example` and for the contact `sh-1`.
fn requests() -> [Command; 2] {
    let op = TransferOp::Request;
    let contact = ContactTransfer { handle: "sh-1".into(), op, proof: valid_proof() };
    [transfer("a.example", op, valid_proof(), None), Command::ContactTransfer(contact)]
}

fn with_authinfo() -> Fixture {
    let fixture = Fixture::new();
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    fixture.done(&ALPHA, create_contact(ContactCreate { authinfo: strong(), ..contact("sh-1") }));
    fixture
}

fn renew_contact_authinfo() -> Command {
    let update =
        ContactUpdate { handle: "sh-1".into(), authinfo: Some(strong()), ..ContactUpdate::default() };
    Command::ContactUpdate(Box::new(update))
}

pub fn refusals() -> Vec<Case> {
    let fixture = with_authinfo();
    let mut cases = vec![
        (
            fixture.refused(&operator(), unfreeze("alpha", false)),
            Refusal::NotFrozen { registrar: "alpha".into() },
        ),
        (fixture.refused(&ALPHA, freeze("alpha")), Refusal::NotOperator),
    ];

    fixture.operate(freeze("alpha"));
    // Another note doesn't make it a plain suspension.
    fixture.operate(suspend("alpha", "called them"));
    let frozen = || Refusal::Frozen { registrar: "alpha".into() };
    cases.extend(requests().map(|command| (fixture.refused(&BETA, command), frozen())));
    cases.extend([
        (fixture.refused(&operator(), resume("alpha")), frozen()),
        (fixture.refused(&ALPHA, create(domain("b.example"))), Refusal::Suspended),
        (fixture.refused(&BETA, unfreeze("alpha", false)), Refusal::NotOperator),
    ]);
    cases
}

#[test]
fn a_freeze_refuses_writes_and_requests_for_transfers() {
    for (found, expected) in refusals() {
        assert_eq!(found, expected);
    }
}

#[test]
fn a_registrar_writes_again_after_its_freeze() {
    let fixture = Fixture::new();
    fixture.operate(freeze("alpha"));
    fixture.operate(unfreeze("alpha", true));
    fixture.done(&ALPHA, create(domain("a.example")));
}

#[test]
fn replaced_credentials_leave_a_thief_no_webhook() {
    for (level, replaces, remaining) in [(9, true, 1), (10, false, 1), (10, true, 0)] {
        let fixture = Fixture::at_level(level);
        fixture.done(&ALPHA, crate::webhooks::add(1));
        fixture.operate(freeze("alpha"));
        fixture.operate(unfreeze("alpha", replaces));

        let endpoints = registry::webhook::of_registrar(&fixture.view(), ALPHA_ID).unwrap();
        assert_eq!(endpoints.len(), remaining, "level {level}, {replaces}");
    }
}

#[test]
fn each_replacement_ends_the_authinfo_from_before_it() {
    let fixture = with_authinfo();
    for _ in 0..2 {
        fixture.advance(DAY);
        fixture.operate(freeze("alpha"));
        fixture.operate(unfreeze("alpha", true));
        for command in requests() {
            assert_eq!(fixture.refused(&BETA, command), Refusal::AuthInfoWrong);
        }
        fixture.done(&ALPHA, edit_domain("a.example", |it| it.authinfo = Some(strong())));
        fixture.done(&ALPHA, renew_contact_authinfo());
    }

    for command in requests() {
        fixture.done(&BETA, command);
    }
}

#[test]
fn replaced_credentials_leave_users_no_way_in_but_a_new_invitation() {
    let invite_olga = || invite("olga", None, email("olga", "olga@alpha.example"));
    for (level, replaces, is_ended) in [(9, true, false), (10, false, false), (10, true, true)] {
        let fixture = Fixture::at_level(level);
        fixture.operate(add("olga", Role::Owner));
        fixture.operate(add("eve", Role::Owner));
        fixture.operate(invite_olga());
        fixture.operate(freeze("alpha"));
        fixture.operate(unfreeze("alpha", replaces));

        let view = fixture.view();
        assert_eq!(auth::user_by_name(&view, "eve").unwrap().unwrap().password.is_none(), is_ended);
        assert_eq!(sign_in::load(&view, "olga").unwrap() == SignIn::default(), is_ended);
        fixture.operate(invite_olga());
        assert!(sign_in::is_invited(&fixture.view(), "olga").unwrap());
    }
}

#[test]
fn replaced_credentials_outdate_the_requests_for_the_registrars_users() {
    for (level, replaces, is_outdated) in [(9, true, false), (10, false, false), (10, true, true)] {
        let fixture = Fixture::at_level(level);
        fixture.operate(add("ada", Role::Administrator));
        fixture.operate(add("bob", Role::Administrator));
        let ask = |command: Command| match fixture.done(&staff("ada"), request(command)) {
            Reply::ApprovalRequested { number, .. } => number,
            other => panic!("nothing waits: {other:?}"),
        };
        let for_owner = ask(add("eve", Role::Owner));
        let for_staff = ask(add("cleo", Role::Administrator));
        fixture.operate(freeze("alpha"));
        fixture.operate(unfreeze("alpha", replaces));

        if is_outdated {
            let refusal = fixture.refused(&staff("bob"), grant(for_owner));
            assert!(matches!(refusal, Refusal::ApprovalInvalid { .. }), "{refusal}");
            fixture.done(&staff("bob"), grant(ask(add("eve", Role::Owner))));
        } else {
            fixture.done(&staff("bob"), grant(for_owner));
        }
        fixture.done(&staff("bob"), grant(for_staff));
    }
}

#[test]
fn only_a_freeze_cancels_pending_transfers_at_their_deadline() {
    for (stop, expected) in [
        (freeze("alpha"), TransferStatus::ServerCancelled),
        (suspend("alpha", ""), TransferStatus::ServerApproved),
    ] {
        let fixture = with_authinfo();
        for command in requests() {
            fixture.done(&BETA, command);
        }
        fixture.operate(stop);
        let (_, next) = domain::name_state(&fixture.view(), &name("a.example")).unwrap().next.unwrap();
        assert_eq!(next == domain::NextEvent::TransferApproved, expected.is_approval());
        fixture.advance(6 * DAY);
        fixture.tick(100);

        let view = fixture.view();
        let domain = domain::find_effective(&view, &name("a.example")).unwrap().unwrap();
        let (_, contact) = contact::find_effective(&view, "sh-1").unwrap().unwrap();
        for (sponsor, transfer) in [(domain.sponsor, domain.transfer), (contact.sponsor, contact.transfer)] {
            assert_eq!(transfer.unwrap().status, expected);
            assert_eq!(sponsor == ALPHA_ID, !expected.is_approval());
        }
    }
}

#[test]
fn replaced_credentials_cancel_earlier_transfers_at_their_deadline() {
    for (replaces, expected) in
        [(true, TransferStatus::ServerCancelled), (false, TransferStatus::ServerApproved)]
    {
        let fixture = with_authinfo();
        let [before, after] = requests();
        fixture.done(&BETA, before);
        fixture.operate(freeze("alpha"));
        fixture.advance(DAY);
        fixture.operate(unfreeze("alpha", replaces));
        fixture.done(&ALPHA, renew_contact_authinfo());
        fixture.done(&BETA, after);
        fixture.advance(6 * DAY);
        fixture.tick(100);

        let view = fixture.view();
        let domain = domain::find_effective(&view, &name("a.example")).unwrap().unwrap();
        assert_eq!(domain.transfer.unwrap().status, expected);
        let (_, contact) = contact::find_effective(&view, "sh-1").unwrap().unwrap();
        assert_eq!(contact.transfer.unwrap().status, TransferStatus::ServerApproved);
    }
}

fn mails(fixture: &Fixture) -> Vec<MailNoticeKind> {
    let events = fixture.events();
    let kinds = events.iter().filter_map(|event| match event {
        Event::Mail(mail) => Some(mail.notices[0].kind),
        _ => None,
    });
    kinds.filter(|kind| matches!(kind, MailNoticeKind::Freeze { .. })).collect()
}

#[test]
fn one_user_freezes_and_two_lift_it() {
    for (by, replaces) in [(staff("ada"), false), (registrar_user("olga"), true)] {
        let fixture = Fixture::new();
        fixture.operate(edit_registrar("alpha", |it| it.email = Some(Some("ops@alpha.example".into()))));
        let administrator = Role::Administrator;
        for (name, role) in
            [("ada", administrator), ("bob", administrator), ("olga", Role::Owner), ("eve", Role::Engineer)]
        {
            fixture.operate(add(name, role));
        }
        fixture.done(&registrar_user("eve"), begin("eve", 1, 1));
        let token = new_actor(&fixture, "shop", &[]);

        let refused = |by: &Actor, command| fixture.refused(by, command);
        assert!(matches!(refused(&token, freeze("alpha")), Refusal::ScopeMissing { .. }));
        assert!(matches!(refused(&registrar_user("eve"), freeze("alpha")), Refusal::NotPermitted { .. }));
        assert_eq!(refused(&registrar_user("olga"), freeze("beta")), Refusal::NotOperator);
        fixture.done(&by, freeze("alpha"));
        fixture.done(&staff("bob"), freeze("alpha"));

        let lift = unfreeze("alpha", replaces);
        assert_eq!(refused(&registrar_user("olga"), lift.clone()), Refusal::Suspended);
        assert_eq!(refused(&staff("ada"), lift.clone()), Refusal::ApprovalRequired);
        let Reply::ApprovalRequested { number, .. } = fixture.done(&staff("ada"), request(lift)) else {
            panic!("nothing waits")
        };
        fixture.done(&staff("bob"), grant(number));

        let view = fixture.view();
        let alpha = registrar::by_id(&view, ALPHA_ID).unwrap().unwrap();
        assert_eq!(alpha.suspended, None);
        assert_eq!(alpha.password != password("alpha"), replaces);
        assert_eq!(api_token::of_registrar(&view, ALPHA_ID).unwrap().is_empty(), replaces);
        assert!(auth::sessions(&view, "eve").unwrap().is_empty());
        assert_eq!(mails(&fixture), [false, true].map(|is_lifted| MailNoticeKind::Freeze { is_lifted }));
    }
}

#[test]
fn only_domains_that_nothing_renews_in_time_are_listed() {
    let fixture = Fixture::new().with_contacts();
    let policy = Policy { at_expiry: AtExpiry::Hold, auto_renew_grace_days: 0, ..Policy::default() };
    fixture.operate(set_policy(&fixture, "example", policy));
    fixture.done(&ALPHA, create(domain("soon.example")));
    fixture.done(&ALPHA, create(DomainCreate { period: years(2), ..domain("later.example") }));
    fixture.done(&ALPHA, create(thick("renewed.test")));
    fixture.done(&BETA, create(domain("foreign.example")));

    for (days, expected) in [(330, vec![]), (10, vec![name("soon.example")])] {
        fixture.advance(days * DAY);
        fixture.heartbeat();
        let listed = view::freeze_expiries(&fixture.view(), "alpha").unwrap();
        assert_eq!(Vec::from_iter(listed.into_iter().map(|item| item.name)), expected);
    }
}

#[test]
fn a_session_ends_with_the_freeze_at_any_level() {
    for level in [5, 6] {
        let fixture = Fixture::at_level(level);
        fixture.operate(add("eve", Role::Engineer));
        fixture.done(&registrar_user("eve"), begin("eve", 1, 1));
        let is_open = || auth::session(&fixture.view(), &[1; 32], fixture.now()).unwrap().is_some();
        assert!(is_open());
        fixture.operate(freeze("alpha"));
        assert!(!is_open(), "level {level}");
    }
}

#[test]
fn a_freeze_stops_confirmations_and_ds_automation_but_no_renewal() {
    let fixture = Fixture::new().with_contacts();
    fixture.operate(set_policy(
        &fixture,
        "example",
        Policy { cds: CdsPolicy::Bootstrap, ..Policy::default() },
    ));
    fixture.operate(add("olga", Role::Owner));
    fixture.done(&ALPHA, create_host("ns.x.invalid", &[]));
    fixture.done(&ALPHA, create_delegated("a.example", &["ns.x.invalid"]));
    fixture.done(&ALPHA, create(thick("a.test")));
    fixture.done(&registrar_user("olga"), request_lock("a.test", NewLockChange::Lock(people(1))));
    let before = fixture.stored_domain("a.example");
    fixture.operate(freeze("alpha"));

    let confirmation = respond(&fixture, "a.test", 0, true);
    assert_eq!(fixture.refused(&Actor::System, confirmation), Refusal::Frozen { registrar: "alpha".into() });
    let records = fixture.run(&Actor::System, cds("a.example", before.row, &[666], 1));
    assert!(!matches!(records, Outcome::Done(_)), "{records:?}");

    fixture.advance(366 * DAY);
    fixture.tick(100);
    assert_eq!(fixture.stored_domain("a.example").expiry, before.expiry.plus_years(1));
}

#[test]
fn no_session_returns_when_a_freeze_from_before_the_upgrade_is_lifted() {
    let fixture = Fixture::at_level(5);
    fixture.operate(add("eve", Role::Engineer));
    fixture.done(&registrar_user("eve"), begin("eve", 1, 1));
    fixture.operate(freeze("alpha"));
    assert_eq!(auth::sessions(&fixture.view(), "eve").unwrap().len(), 1);

    fixture.operate(raise_level(6));
    fixture.operate(unfreeze("alpha", false));
    assert!(auth::sessions(&fixture.view(), "eve").unwrap().is_empty());
}

#[test]
fn a_lock_request_from_before_a_freeze_is_never_confirmed() {
    for (frozen_at, lifted_at) in [(5, 5), (5, 6), (6, 6)] {
        let fixture = Fixture::at_level(frozen_at);
        fixture.operate(add("olga", Role::Owner));
        let ask = |name: &str| {
            fixture.done(&ALPHA, create(domain(name)));
            fixture.done(&registrar_user("olga"), request_lock(name, NewLockChange::Lock(people(1))));
        };
        ask("a.example");
        fixture.operate(freeze("alpha"));
        if lifted_at > frozen_at {
            fixture.operate(raise_level(lifted_at));
        }
        fixture.operate(unfreeze("alpha", false));

        let confirmation = respond(&fixture, "a.example", 0, true);
        if lifted_at == 5 {
            fixture.done(&Actor::System, confirmation);
        } else {
            assert_eq!(fixture.refused(&Actor::System, confirmation), Refusal::LinkInvalid);
        }
        ask("b.example");
        fixture.done(&Actor::System, respond(&fixture, "b.example", 0, true));
    }
}

#[test]
fn an_expired_domain_is_listed_until_its_purge_unless_its_registrar_deletes_it() {
    // Level 4 has no index by expiry.
    for fixture in [Fixture::at_level(4), Fixture::new()] {
        let policy = Policy {
            at_expiry: AtExpiry::Hold,
            auto_renew_grace_days: 0,
            expired_hold_days: 10,
            ..Policy::default()
        };
        fixture.operate(set_policy(&fixture, "example", policy));
        fixture.done(&ALPHA, create(domain("lapsed.example")));
        fixture.done(&ALPHA, create(domain("unwanted.example")));
        fixture.done(&ALPHA, create(DomainCreate { period: years(2), ..domain("later.example") }));
        fixture.done(&BETA, create(domain("foreign.example")));
        fixture.advance(360 * DAY);
        fixture.done(&ALPHA, delete("unwanted.example"));

        for (days, is_deleted) in [(1, None), (5, Some(false)), (10, Some(true)), (60, None)] {
            fixture.advance(days * DAY);
            fixture.heartbeat();
            // An overdue task counts as done.
            for _ in ["overdue", "done"] {
                let found = view::expired_domains(&fixture.view(), ALPHA_ID, 10).unwrap();
                let listed = Vec::from_iter(found.iter().map(|it| (it.name.as_str(), it.is_deleted)));
                assert_eq!(
                    listed,
                    Vec::from_iter(is_deleted.map(|is_deleted| ("lapsed.example", is_deleted)))
                );
                fixture.tick(100);
            }
        }
    }
}

#[test]
fn no_redemption_period_ends_while_its_registrar_is_locked_out() {
    let without_redemption = Policy {
        at_expiry: AtExpiry::Hold,
        auto_renew_grace_days: 0,
        expired_hold_days: 1,
        redemption_days: 0,
        restore_report_days: 0,
        ..Policy::default()
    };
    for (level, is_kept) in [(9, false), (10, true)] {
        let fixture = Fixture::at_level(level);
        let stage_after = |days: i64, text: &str| {
            fixture.advance(days * DAY);
            fixture.tick(100);
            domain::by_name(&fixture.view(), &name(text)).unwrap().map(|found| found.stage)
        };
        let is_redeemable = |stage| matches!(stage, Some(DomainStage::Redemption { .. }));
        for text in ["stolen.example", "seized.example", "lapsed.example"] {
            fixture.done(&ALPHA, create(domain(text)));
        }
        fixture.advance(10 * DAY);
        fixture.done(&ALPHA, delete("stolen.example"));
        fixture.done(&operator().with_reason("court order"), delete("seized.example"));
        fixture.operate(freeze("alpha"));

        assert_eq!(is_redeemable(stage_after(100, "stolen.example")), is_kept);
        assert_eq!(stage_after(0, "seized.example"), None);
        fixture.operate(set_policy(&fixture, "example", without_redemption.clone()));
        assert_eq!(is_redeemable(stage_after(400, "lapsed.example")), is_kept);

        fixture.operate(unfreeze("alpha", false));
        assert_eq!(stage_after(40, "stolen.example"), None);
    }
}
