//! Tests invitations, password resets, e-mail addresses, recovery codes and passkeys.

use crate::{auth::users::*, fixture::*};
use registry::{
    Actor, Command, Refusal, Timestamp,
    auth::{self, Role, STEP_UP_MS, UserSecrets, sign_in::*},
    billing::{self, AccountSet, Currency},
    cluster::accepted_findings::{self, FindingAccept, SeenFinding},
    crypto::seal::Sealed,
    privacy::{data_subject::SubjectAccess, registrant_history::RegistrantLookup},
};
use storage::{Read, View};

/// A command of each kind, by its name in the journal.
pub fn sample(name: &str) -> Command {
    let all = [
        invite_new("ada", Role::Owner),
        accredit("delta", "delta"),
        onboard("delta", "delta-owner", 0),
        accept_finding(true),
        set_inbox_mail(false),
        send_inbox_mail("ada"),
        set_email("ada", "ada@example.com"),
        use_link("ada", 1, LinkAction::ConfirmEmail),
        forgot("ada"),
        authenticate(1, SecondFactor::RecoveryCode(codes()[0])),
        edit(1, CredentialEdit::AddPasskey(passkey(1))),
        Command::RetentionSweep(Box::default()),
        Command::RegistrantLookup(RegistrantLookup { name: "a.test".into() }),
        Command::SubjectAccess(SubjectAccess { handles: Vec::new() }),
        Command::SubjectErase(Box::default()),
    ];
    all.into_iter().find(|command| command.name() == name).unwrap()
}

/// How many kinds of commands [`random`] can create.
pub const COMMAND_KINDS: usize = 10;
/// Commands that random histories must include.
pub const REQUIRED_COMMANDS: [&str; 7] = [
    "user_invite",
    "registrar_accredit",
    "user_email_set",
    "user_link_use",
    "password_reset_request",
    "session_authenticate",
    "credentials_update",
];

/// A command that has a good chance of success, and its author. Ada exists in every history.
pub fn random(number: usize, object: usize, view: &View) -> (Actor, Command) {
    let open_link = ["ada", "ivy", "olga"].into_iter().find_map(|name| {
        Some((name, load(view, name).unwrap().links.pop()?))
            .filter(|(_, link)| link.until().0 > view.header().state_time)
    });
    let session = auth::sessions(view, "ada").unwrap().first().map(|(token, _)| token[0]);
    let ada = load(view, "ada").unwrap();
    let token = 100 + u8::try_from(object).unwrap();
    match (number, open_link, session) {
        (9, ..) if object == 7 => (Actor::System, wrong_code("ada")),
        (9, ..) if object < 3 => (staff("ada"), set_inbox_mail(object > 0)),
        (9, ..) => (Actor::System, send_inbox_mail(if ada.email.is_some() { "ada" } else { "ivy" })),
        (8, ..) if object < 3 => (operator(), onboard("omega", "omega-owner", 100)),
        (8, ..) => (operator(), accept_finding(object < 6)),
        (0, ..) if object < 2 => (operator(), accredit("delta", "delta")),
        (0, ..) if object < 6 => (operator(), invite_new("ivy", Role::Owner)),
        (0, ..) => (operator(), invite("ivy", None, None)),
        (1..=3, Some((name, link)), _) => {
            let action = match link.kind {
                UserLinkKind::Invitation => accept(object < 4),
                UserLinkKind::PasswordReset => LinkAction::ResetPassword(password("new")),
                UserLinkKind::EmailConfirmation => LinkAction::ConfirmEmail,
            };
            (Actor::System, use_link(name, link.serial, action))
        }
        (1..=3, ..) if ada.email.is_some() && object < 6 => (Actor::System, forgot("ada")),
        (1..=3, ..) => (staff("ada"), set_email("ada", "ada@example.com")),
        (4 | 5, ..) if !ada.recovery_codes.is_empty() => {
            (staff("ada"), authenticate(token, SecondFactor::RecoveryCode(codes()[object])))
        }
        (.., Some(session)) => {
            let change = match object {
                0 => CredentialEdit::Password(password("own")),
                1 | 2 => CredentialEdit::AddPasskey(passkey(1)),
                3 => CredentialEdit::RemovePasskey(vec![1]),
                _ => CredentialEdit::RecoveryCodes(codes()),
            };
            (staff("ada"), edit(session, change))
        }
        _ => (staff("ada"), begin("ada", token, view.header().index)),
    }
}

pub fn email(user: &str, address: &str) -> Option<Sealed> {
    Some(seal_email(keys().for_repository("main"), user, [1; 12], address).unwrap())
}

pub fn invite(name: &str, add: Option<auth::UserAdd>, email: Option<Sealed>) -> Command {
    Command::UserInvite(Box::new(UserInvite { name: name.into(), add, email, mailbox: None }))
}

pub fn wrong_code(user: &str) -> Command {
    Command::WrongCodeRecord(WrongCodeRecord { user: user.into() })
}

pub fn invite_new(name: &str, role: Role) -> Command {
    invite(name, Some(new_user(name, role)), email(name, "first@example.com"))
}

fn accredit(handle: &str, employer: &str) -> Command {
    let add = auth::UserAdd { registrar: Some(employer.into()), ..new_user("olga", Role::Owner) };
    let user = UserInvite { name: "olga".into(), add: Some(add), email: None, mailbox: None };
    Command::RegistrarAccredit(Box::new(RegistrarAccredit { registrar: registrar(handle), user }))
}

fn onboard(handle: &str, user: &str, limit: i64) -> Command {
    let add = auth::UserAdd { registrar: Some(handle.into()), ..new_user(user, Role::Owner) };
    let currency = Currency::parse("EUR").unwrap();
    Command::RegistrarOnboard(Box::new(RegistrarOnboard {
        registrar: OnboardedRegistrar::New(Box::new(registrar(handle))),
        accounts: vec![AccountSet { registrar: handle.into(), currency, limit: Some(limit), warn: None }],
        user: UserInvite { name: user.into(), add: Some(add), email: None, mailbox: None },
        access: Default::default(),
    }))
}

fn set_inbox_mail(is_on: bool) -> Command {
    Command::InboxMailSet(InboxMailSet { name: "ada".into(), is_on })
}

fn send_inbox_mail(name: &str) -> Command {
    Command::InboxMailSend(Box::new(InboxMailSend {
        name: name.into(),
        lines: vec!["Read 1 message".into()],
    }))
}

fn accept_finding(is_accepted: bool) -> Command {
    let seen = is_accepted.then_some(SeenFinding { node: 1, fingerprint: [1; 32] });
    Command::FindingAccept(FindingAccept { id: "mail".into(), seen })
}

pub fn set_email(name: &str, address: &str) -> Command {
    Command::UserEmailSet(Box::new(UserEmailSet {
        name: name.into(),
        email: email(name, address),
        mailbox: None,
    }))
}

/// Different users and both kinds of links share the quota of a mailbox.
pub fn refusals() -> Vec<crate::refusals::Case> {
    let fixture = Fixture::new();
    let address = "outside@example.net";
    let mailbox =
        Some(registry::contact::ValueHash::of_address(&keys(), address).unwrap().0.for_user_links());
    let invite = |name: &str| {
        let add = Some(new_user(name, Role::Support));
        Command::UserInvite(Box::new(UserInvite {
            name: name.into(),
            add,
            email: email(name, address),
            mailbox,
        }))
    };
    fixture.operate(Command::UserAdd(Box::new(new_user("first", Role::Support))));
    let set = UserEmailSet { name: "first".into(), email: email("first", address), mailbox };
    fixture.operate(Command::UserEmailSet(Box::new(set)));
    fixture.operate(invite("second"));

    let until = fixture.now().plus_days(1);
    let refused = fixture.refused(&operator(), invite("third"));
    fixture.set(until);
    fixture.operate(invite("third"));
    vec![(refused, Refusal::MailboxLimit { until })]
}

pub fn use_link(name: &str, serial: u64, action: LinkAction) -> Command {
    Command::UserLinkUse(Box::new(UserLinkUse { name: name.into(), serial, action }))
}

fn forgot(name: &str) -> Command {
    Command::PasswordResetRequest(PasswordResetRequest { name: name.into() })
}

fn authenticate(token: u8, factor: SecondFactor) -> Command {
    let command = SessionAuthenticate { user: "ada".into(), token: [token; 32], replaces: None, factor };
    Command::SessionAuthenticate(Box::new(command))
}

fn edit(session: u8, edit: CredentialEdit) -> Command {
    Command::CredentialsUpdate(Box::new(CredentialsUpdate {
        user: "ada".into(),
        session: [session; 32],
        edit,
    }))
}

fn codes() -> Vec<RecoveryCode> {
    (0..RECOVERY_CODES).map(|n| RecoveryCode::hash("ada", &format!("CODE-{n}"))).collect()
}

pub fn passkey(id: u8) -> Passkey {
    Passkey {
        id: vec![id],
        label: "Laptop".into(),
        relying_party: "localhost".into(),
        public_key: vec![2],
        state: vec![3],
        created: START,
        last_challenge: None,
    }
}

pub fn accept(was_mailed: bool) -> LinkAction {
    let (password, totp_secret) = (password("own"), password("totp"));
    LinkAction::AcceptInvitation { password, totp_secret, recovery_codes: codes(), was_mailed }
}

pub fn link(fixture: &Fixture, name: &str, kind: UserLinkKind) -> UserLink {
    load(&fixture.view(), name).unwrap().link(kind).unwrap().clone()
}

fn confirmed(fixture: &Fixture, name: &str) -> Option<String> {
    let sealed = load(&fixture.view(), name).unwrap().email?;
    Some(open_email(keys().for_repository("main"), name, &sealed).unwrap())
}

fn user(fixture: &Fixture) -> auth::User {
    auth::user_by_name(&fixture.view(), "ada").unwrap().unwrap()
}

/// Ada has accepted a mailed invitation, and has the session 1.
fn with_ada(role: Role) -> Fixture {
    let fixture = Fixture::new();
    fixture.operate(invite_new("ada", role));
    let serial = link(&fixture, "ada", UserLinkKind::Invitation).serial;
    fixture.done(&Actor::System, use_link("ada", serial, accept(true)));
    fixture.done(&user(&fixture).actor(""), begin("ada", 1, 100));
    fixture
}

#[test]
fn a_link_works_once_for_one_purpose_until_it_expires() {
    let fixture = Fixture::new();
    fixture.operate(invite_new("ada", Role::Owner));
    assert_eq!(user(&fixture).password, None, "nobody chooses the password of an invited user");
    let first = link(&fixture, "ada", UserLinkKind::Invitation);
    let opens =
        |text: &str| open_link(&fixture.view(), &keys(), text, fixture.now()).unwrap().map(|it| it.channel);
    let text = |link: &UserLink, channel| link.path(&keys(), "ada", channel).unwrap().replace("user/", "");
    for channel in [LinkChannel::Mail, LinkChannel::Inviter] {
        assert_eq!(opens(&text(&first, channel)), Some(channel));
    }
    let other_kind = UserLink { kind: UserLinkKind::PasswordReset, ..first.clone() };
    for bad in [text(&other_kind, LinkChannel::Mail), "ada".into(), "ada.u1-1-00".into(), String::new()] {
        assert_eq!(opens(&bad), None, "{bad}");
    }
    let reset = use_link("ada", first.serial, LinkAction::ResetPassword(password("x")));
    assert_eq!(fixture.refused(&Actor::System, reset), Refusal::LinkInvalid);
    assert_eq!(
        fixture.refused(&operator(), use_link("ada", first.serial, accept(true))),
        Refusal::NotOperator
    );

    fixture.advance(7 * DAY);
    assert_eq!(opens(&text(&first, LinkChannel::Mail)), None);
    assert_eq!(
        fixture.refused(&Actor::System, use_link("ada", first.serial, accept(true))),
        Refusal::LinkInvalid
    );

    fixture.operate(invite("ada", None, None));
    let second = link(&fixture, "ada", UserLinkKind::Invitation);
    fixture.done(&Actor::System, use_link("ada", second.serial, accept(true)));
    assert_eq!(confirmed(&fixture, "ada").unwrap(), "first@example.com");
    assert_eq!(opens(&text(&second, LinkChannel::Mail)), None);
    assert_eq!(
        fixture.refused(&Actor::System, use_link("ada", second.serial, accept(true))),
        Refusal::LinkInvalid
    );
}

#[test]
fn a_link_that_was_passed_on_confirms_no_address() {
    let fixture = Fixture::new();
    fixture.operate(invite_new("ada", Role::Owner));
    let serial = link(&fixture, "ada", UserLinkKind::Invitation).serial;
    fixture.done(&Actor::System, use_link("ada", serial, accept(false)));
    assert_eq!(confirmed(&fixture, "ada"), None);
    assert_eq!(fixture.refused(&Actor::System, forgot("ada")), Refusal::NothingToDo);
    let serial = link(&fixture, "ada", UserLinkKind::EmailConfirmation).serial;
    fixture.done(&Actor::System, use_link("ada", serial, LinkAction::ConfirmEmail));
    fixture.done(&Actor::System, forgot("ada"));
}

#[test]
fn a_reset_keeps_every_second_factor_and_ends_sessions() {
    let fixture = with_ada(Role::Owner);
    fixture.done(&registrar_user("ada"), edit(1, CredentialEdit::AddPasskey(passkey(1))));
    let before = user(&fixture);
    let factors = load(&fixture.view(), "ada").unwrap();
    fixture.done(&Actor::System, forgot("ada"));
    assert_eq!(fixture.refused(&Actor::System, forgot("ada")), Refusal::NothingToDo, "one mail at a time");
    let serial = link(&fixture, "ada", UserLinkKind::PasswordReset).serial;
    assert_eq!(fixture.refused(&Actor::System, use_link("ada", serial, accept(true))), Refusal::LinkInvalid);
    fixture.done(&Actor::System, use_link("ada", serial, LinkAction::ResetPassword(password("new one"))));
    assert_eq!(user(&fixture).password, Some(password("new one")));
    assert_eq!(user(&fixture).totp_secret, before.totp_secret);
    assert_eq!(load(&fixture.view(), "ada").unwrap(), factors);
    assert!(auth::sessions(&fixture.view(), "ada").unwrap().is_empty());

    fixture.done(&Actor::System, forgot("ada"));
    let late = link(&fixture, "ada", UserLinkKind::PasswordReset).serial;
    fixture.advance(3600 * SECOND);
    let reset = use_link("ada", late, LinkAction::ResetPassword(password("x")));
    assert_eq!(fixture.refused(&Actor::System, reset), Refusal::LinkInvalid);
}

#[test]
fn the_address_of_a_colleague_needs_approval_and_confirmation() {
    let fixture = with_ada(Role::Support);
    for (name, role) in [("max", Role::Administrator), ("kim", Role::Administrator), ("olga", Role::Owner)] {
        fixture.operate(add(name, role));
    }
    let change = || set_email("ada", "max@example.com");
    assert_eq!(fixture.refused(&staff("max"), change()), Refusal::ApprovalRequired);
    assert_eq!(fixture.refused(&staff("max"), invite("ada", None, None)), Refusal::ApprovalRequired);
    fixture.done(&staff("max"), request(change()));
    fixture.done(&staff("kim"), grant(1));
    assert_eq!(confirmed(&fixture, "ada").unwrap(), "first@example.com");
    let serial = link(&fixture, "ada", UserLinkKind::EmailConfirmation).serial;
    fixture.done(&Actor::System, use_link("ada", serial, LinkAction::ConfirmEmail));
    assert_eq!(confirmed(&fixture, "ada").unwrap(), "max@example.com");
    fixture.done(&staff("ada"), set_email("ada", "own@example.com"));

    // a registrar has no approvals, so its owner can't do it at all, not even with an invitation
    let fixture = with_ada(Role::Reader);
    fixture.operate(add("olga", Role::Owner));
    for command in [change(), invite("ada", None, email("ada", "olga@example.com"))] {
        assert_eq!(fixture.refused(&registrar_user("olga"), command).reason(), "person_invalid");
    }
}

#[test]
fn staff_need_approval_to_invite_a_user_again_who_has_a_second_factor() {
    let fixture = with_ada(Role::Owner);
    // This would guard every invitation.
    fixture.operate(set_approval(Some(false), None));
    for name in ["max", "kim"] {
        fixture.operate(add(name, Role::Administrator));
    }
    assert_eq!(fixture.refused(&staff("max"), invite("ada", None, None)), Refusal::ApprovalRequired);
    fixture.done(&staff("max"), request(invite("ada", None, None)));
    fixture.done(&staff("kim"), grant(1));
    // now only a link is replaced
    fixture.done(&staff("max"), invite("ada", None, None));
}

#[test]
fn links_to_unconfirmed_addresses_are_limited() {
    let fixture = with_ada(Role::Owner);
    let change = || set_email("ada", "stranger@example.com");
    (1..10).for_each(|_| drop(fixture.done(&registrar_user("ada"), change())));
    assert_eq!(fixture.refused(&registrar_user("ada"), change()).reason(), "person_invalid");
    fixture.advance(DAY);
    fixture.done(&registrar_user("ada"), change());
}

#[test]
fn recovery_codes_and_passkey_challenges_work_once() {
    let fixture = with_ada(Role::Owner);
    let ada = registrar_user("ada");
    let code = |text| SecondFactor::RecoveryCode(RecoveryCode::hash("ada", text));
    fixture.done(&ada, authenticate(2, code(" code 3")));
    for text in ["CODE-3", "CODE-10"] {
        assert_eq!(fixture.refused(&ada, authenticate(3, code(text))), Refusal::AuthenticationFailed);
    }
    fixture.done(&ada, edit(1, CredentialEdit::AddPasskey(passkey(1))));
    let signed = |id, at| SecondFactor::Passkey { id: vec![id], challenge: Timestamp(at), state: vec![4] };
    fixture.done(&ada, authenticate(3, signed(1, 50)));
    for factor in [signed(1, 50), signed(1, 49), signed(2, 51)] {
        assert_eq!(fixture.refused(&ada, authenticate(4, factor)), Refusal::AuthenticationFailed);
    }
    fixture.advance(STEP_UP_MS);
    let remove = edit(1, CredentialEdit::RemovePasskey(vec![1]));
    assert_eq!(fixture.refused(&ada, remove), Refusal::SessionExpired, "it needs a recent second factor");

    let secrets = UserSecrets { name: "ada".into(), password: None, totp_secret: Some(password("new")) };
    fixture.operate(Command::UserSecrets(Box::new(secrets)));
    for factor in [signed(1, 60), code("CODE-4")] {
        assert_eq!(fixture.refused(&ada, authenticate(4, factor)), Refusal::AuthenticationFailed);
    }
    fixture.operate(remove_user("ada"));
    assert_eq!(load(&fixture.view(), "ada").unwrap(), SignIn::default());
}

#[test]
fn an_invited_administrator_is_no_approver_yet() {
    let fixture = with_ada(Role::Administrator);
    fixture.done(&staff("ada"), invite_new("max", Role::Administrator));
    assert_eq!(fixture.refused(&staff("ada"), accredit("delta", "alpha")).reason(), "person_invalid");
    fixture.done(&staff("ada"), accredit("delta", "delta"));
    let serial = link(&fixture, "max", UserLinkKind::Invitation).serial;
    fixture.done(&Actor::System, use_link("max", serial, accept(true)));
    assert_eq!(fixture.refused(&staff("ada"), invite_new("kim", Role::Support)), Refusal::ApprovalRequired);
}

#[test]
fn onboarding_does_all_or_nothing() {
    let fixture = Fixture::new();
    let found = || registry::registrar::by_handle(&fixture.view(), "delta").unwrap();
    fixture.refused(&operator(), onboard("delta", "delta-owner", -1));
    fixture.refused(&operator(), onboard("delta", "not a name", 100));
    assert!(found().is_none());

    fixture.operate(onboard("delta", "delta-owner", 100));
    let account = billing::account(&fixture.view(), found().unwrap().0, Currency::parse("EUR").unwrap());
    assert_eq!(account.unwrap().unwrap().available(), 100);
    assert!(is_invited(&fixture.view(), "delta-owner").unwrap());
}

#[test]
fn the_inbox_is_mailed_once_a_day_unless_it_is_turned_off() {
    let fixture = with_ada(Role::Support);
    fixture.done(&staff("ada"), set_inbox_mail(false));
    assert_eq!(fixture.refused(&Actor::System, send_inbox_mail("ada")), Refusal::NothingToDo);
    fixture.done(&staff("ada"), set_inbox_mail(true));
    fixture.done(&Actor::System, send_inbox_mail("ada"));
    assert_eq!(fixture.refused(&Actor::System, send_inbox_mail("ada")), Refusal::NothingToDo);
}

#[test]
fn a_finding_stays_accepted_until_it_is_reopened() {
    let fixture = Fixture::new();
    let accepted = || Vec::from_iter(accepted_findings::all(&fixture.view()).unwrap().into_keys());
    assert_eq!(fixture.refused(&ALPHA, accept_finding(true)), Refusal::NotOperator);
    fixture.done(&operator().with_reason("planned"), accept_finding(true));
    assert_eq!(accepted(), ["mail"]);

    fixture.operate(accept_finding(false));
    assert!(accepted().is_empty());
    assert!(matches!(fixture.refused(&operator(), accept_finding(false)), Refusal::NotFound { .. }));
}

#[test]
fn wrong_codes_in_a_row_stop_codes_until_the_password_changes() {
    let fixture = Fixture::new();
    fixture.operate(add("ada", Role::Support));
    fixture.done(&staff("ada"), begin("ada", 1, 1));
    fixture.done(&staff("ada"), edit(1, CredentialEdit::RecoveryCodes(codes())));
    let guess = |count| (0..count).for_each(|_| drop(fixture.done(&Actor::System, wrong_code("ada"))));
    assert_eq!(fixture.refused(&operator(), wrong_code("ada")), Refusal::NotOperator);

    // Any sign-in starts the count again.
    guess(WRONG_CODES_MAX - 1);
    fixture.done(&staff("ada"), begin("ada", 2, 2));
    guess(WRONG_CODES_MAX - 1);
    fixture.done(&staff("ada"), authenticate(3, SecondFactor::RecoveryCode(codes()[0])));

    for (round, change) in
        [(1, edit(11, CredentialEdit::Password(password("own")))), (2, new_password("ada"))]
    {
        guess(WRONG_CODES_MAX);
        assert_eq!(fixture.refused(&Actor::System, wrong_code("ada")), Refusal::NothingToDo);
        fixture.done(
            &staff("ada"),
            authenticate(10 + round, SecondFactor::RecoveryCode(codes()[usize::from(round)])),
        );

        let sign_in = || begin("ada", 20 + round, 20 + u64::from(round));
        assert_eq!(fixture.refused(&staff("ada"), sign_in()), Refusal::AuthenticationFailed);
        fixture.done(&staff("ada"), change);
        fixture.done(&staff("ada"), sign_in());
    }
}

#[test]
fn an_author_gets_one_mail_for_each_reason_of_rejection() {
    use crate::auth::users;
    use registry::{engine::event::Event, mail::MailNoticeKind, view::paged_lists::journal_rows};

    let fixture = with_ada(Role::Administrator);
    fixture.operate(users::add("bob", Role::Administrator));
    for name in ["a.example", "b.example", "c.example", "d.example"] {
        fixture.done(&ALPHA, create(domain(name)));
        users::request_as_ada(&fixture, crate::refusals::domain_lifecycle::delete(name));
    }
    let bob = users::staff("bob");
    fixture.done(&users::staff("ada"), users::reject(1));
    fixture.done(&bob, users::reject(2));
    fixture.done(&bob, users::reject(3));
    fixture.done(&bob.with_reason("still in use"), users::reject(4));

    let view = fixture.view();
    let mut mailed = Vec::new();
    for event in journal_rows(&view, None, true).flat_map(|row| row.unwrap().1.events) {
        if let Event::Mail(mail) = event
            && let MailNoticeKind::User(auth::sign_in::UserMail::RequestRejected { number }) =
                mail.notices[0].kind
        {
            mailed.push(number);
        }
    }
    assert_eq!(mailed, [2, 4]);
}
