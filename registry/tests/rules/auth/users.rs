//! Tests users, their sessions, and four-eyes approval.

use crate::{fixture::*, refusals::domain_lifecycle, zone::publication};
use registry::{
    Actor, Command, Outcome, Refusal, RegistrarId, Reply,
    audit::record_list_export::ListExport,
    auth,
    auth::{
        Permission, Role, RoleChange, SESSIONS_MAX, STEP_UP_MS, SessionBegin, SessionEnd, SessionStepUp,
        SessionToken, SessionTouch, USERS_MAX, UserAdd, UserRemove, UserSecrets, UserUpdate, approval,
        approval::{ApprovalGrant, ApprovalReject, ApprovalRequest, ApprovalSettingsSet},
    },
    billing::PurchaseTerms,
    cluster::drill_results::{Drill, DrillRecord},
    domain,
    domain::DomainAddRem,
    engine::tables::*,
    registrar::{AcceptedCertificate, AccessChange},
    tld,
    tld::{DraftDrop, DraftKey, DraftSave, Policy, PolicySet},
};
use storage::{Read, View, codec};

const MINUTE: i64 = 60 * SECOND;
const HOUR: i64 = 60 * MINUTE;

/// A user of the registry.
pub fn staff(name: &str) -> Actor {
    Actor::Operator { who: registry::Staff::User(name.into()), reason: "ticket 7".into() }
}

/// A user of alpha.
pub fn registrar_user(name: &str) -> Actor {
    Actor::User { registrar: RegistrarId(3), name: name.into() }
}

pub fn new_user(name: &str, role: Role) -> UserAdd {
    UserAdd {
        name: name.into(),
        role,
        registrar: (!role.is_staff()).then(|| "alpha".into()),
        until: None,
        certificate: None,
        language: "en".into(),
        password: Some(password(name)),
        totp_secret: None,
        is_program: false,
    }
}

pub fn add(name: &str, role: Role) -> Command {
    Command::UserAdd(Box::new(new_user(name, role)))
}

pub fn update(name: &str, change: UserUpdate) -> Command {
    Command::UserUpdate(Box::new(UserUpdate { name: name.into(), ..change }))
}

pub fn new_password(name: &str) -> Command {
    let password = Some(password(name));
    Command::UserSecrets(Box::new(UserSecrets { name: name.into(), password, totp_secret: None }))
}

pub fn remove_user(name: &str) -> Command {
    Command::UserRemove(UserRemove { name: name.into() })
}

pub fn suspend_user(name: &str) -> Command {
    Command::UserSuspend(auth::UserSuspend { name: name.into() })
}

pub fn resume_user(name: &str) -> Command {
    Command::UserResume(auth::UserResume { name: name.into() })
}

pub fn begin(name: &str, token: u8, code: u64) -> Command {
    Command::SessionBegin(SessionBegin { user: name.into(), token: [token; 32], code })
}

pub fn request(command: Command) -> Command {
    Command::ApprovalRequest(ApprovalRequest::new(command))
}

pub fn grant(number: u64) -> Command {
    Command::ApprovalGrant(ApprovalGrant::new(number))
}

pub fn reject(number: u64) -> Command {
    Command::ApprovalReject(ApprovalReject::new(number))
}

pub fn set_approval(registrar_access: Option<bool>, payments: Option<bool>) -> Command {
    Command::ApprovalSettingsSet(ApprovalSettingsSet { registrar_access, payments, delegations: None })
}

pub fn guard_delegations(is_on: bool) -> Command {
    Command::ApprovalSettingsSet(ApprovalSettingsSet { delegations: Some(is_on), ..Default::default() })
}

/// Gives a role these permissions, by their positions in the list of all.
pub fn change_role(name: &str, positions: &[usize]) -> Command {
    let permissions = positions.iter().map(|location| Permission::ALL[*location].to_string()).collect();
    let change = RoleChange { name: name.into(), is_staff: true, permissions: Some(permissions) };
    Command::RoleChange(Box::new(change))
}

pub fn save_draft(of: Option<(u64, u32)>, zone: &str) -> Command {
    let key = DraftKey { key: "max_years".into(), was: "10".into(), value: "5".into() };
    let zone = zone.into();
    let title = "Shorter".into();
    Command::DraftSave(Box::new(DraftSave { based_on: of, tld: zone, title, keys: vec![key] }))
}

/// Removes the registry lock from a name.
pub fn unlock(name: &str) -> Command {
    domain_lifecycle::statuses(name, &[], &["serverDeleteProhibited"])
}

/// Two administrators, and a.example with a registry lock.
pub fn locked() -> Fixture {
    let fixture = Fixture::new();
    for name in ["ada", "bob"] {
        fixture.operate(add(name, Role::Administrator));
    }
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.operate(domain_lifecycle::statuses("a.example", &["serverDeleteProhibited"], &[]));
    fixture
}

/// Requests approval of a command as ada, and returns its number.
pub fn request_as_ada(fixture: &Fixture, command: Command) -> u64 {
    match fixture.done(&staff("ada"), request(command)) {
        Reply::ApprovalRequested { number, until } => {
            assert_eq!(until, fixture.now().plus_ms(approval::LIFETIME_MS));
            number
        }
        other => panic!("{other:?}"),
    }
}

fn is_locked(fixture: &Fixture) -> bool {
    let name = registry::DomainName::parse("a.example").unwrap();
    let domain = domain::by_name(&fixture.view(), &name).unwrap().unwrap();
    domain.statuses.iter().next().is_some()
}

#[test]
fn role_decides_permissions() {
    let fixture = locked();
    fixture.operate(add("eve", Role::ReadOnly));
    fixture.operate(add("max", Role::Abuse));
    let refused = |by: &str, command| fixture.refused(&staff(by), command).to_string();
    assert_eq!(
        refused("eve", suspend("alpha", "")),
        "eve may not do this: the role read-only does not have the permission registrar.manage"
    );
    assert!(refused("max", domain_lifecycle::delete("a.example")).ends_with("domain.write"));
    assert!(
        refused(
            "max",
            domain_lifecycle::statuses("a.example", &["serverHold", "serverRenewProhibited"], &[])
        )
        .ends_with("domain.write")
    );
    fixture.done(&staff("max"), domain_lifecycle::statuses("a.example", &["serverHold"], &[]));
    assert_eq!((fixture.last_row().by, fixture.last_row().approver), (staff("max"), None));
    assert_eq!(fixture.refused(&staff("bob"), suspend("alpha", "")), Refusal::ApprovalRequired);
    fixture.done(&staff("bob"), grant(request_as_ada(&fixture, suspend("alpha", ""))));
}

#[test]
fn users_of_a_registrar_act_for_it_and_for_nobody_else() {
    let fixture = Fixture::new();
    fixture.operate(add("olga", Role::Owner));
    fixture.done(&registrar_user("olga"), add("enno", Role::Engineer));
    fixture.done(&registrar_user("olga"), add("rita", Role::Reader));
    fixture.done(&registrar_user("enno"), create(domain("a.example")));
    let name = registry::DomainName::parse("a.example").unwrap();
    assert_eq!(domain::by_name(&fixture.view(), &name).unwrap().unwrap().sponsor, RegistrarId(3));
    let access = AccessChange { allow_from: vec!["192.0.2.0/24".parse().unwrap()], ..Default::default() };
    let change =
        |handle: &str, access: &AccessChange| edit_registrar(handle, |it| it.access = access.clone());
    fixture.done(&registrar_user("enno"), change("alpha", &access));
    let not_operator = [change("beta", &access), suspend("alpha", ""), add("sam", Role::Auditor)];
    let reasons = not_operator.map(|command| fixture.refused(&registrar_user("olga"), command).reason());
    assert_eq!(reasons, ["not_operator", "not_permitted", "not_operator"]);
    let of_beta = UserAdd { registrar: Some("beta".into()), ..new_user("bea", Role::Owner) };
    let missing = fixture.refused(&registrar_user("olga"), Command::UserAdd(Box::new(of_beta.clone())));
    assert_eq!(missing.reason(), "not_found");
    fixture.operate(Command::UserAdd(Box::new(of_beta)));
    assert_eq!(fixture.refused(&registrar_user("olga"), remove_user("bea")).reason(), "person_unknown");
    assert_eq!(
        fixture.refused(&registrar_user("bea"), create(domain("b.example"))).reason(),
        "person_unknown"
    );
    assert_eq!(
        fixture.refused(&registrar_user("rita"), create(domain("b.example"))).reason(),
        "not_permitted"
    );
    let names = |of| {
        auth::users_of_tenant(&fixture.view(), of).unwrap().into_iter().map(|p| p.name).collect::<Vec<_>>()
    };
    assert_eq!(
        (names(Some(RegistrarId(3))), names(None)),
        (vec!["enno".into(), "olga".into(), "rita".into()], Vec::new())
    );
    // the users of a suspended registrar can't do anything either
    fixture.operate(suspend("alpha", ""));
    assert_eq!(fixture.refused(&registrar_user("enno"), create(domain("b.example"))), Refusal::Suspended);
}

#[test]
fn approved_command_is_executed_once() {
    let fixture = locked();
    assert_eq!(fixture.refused(&staff("ada"), unlock("a.example")), Refusal::ApprovalRequired);
    let number = request_as_ada(&fixture, unlock("a.example"));
    assert!(is_locked(&fixture), "a plan changes nothing");
    fixture.advance(DAY);
    assert_eq!(approval::pending(&fixture.view(), fixture.now()).unwrap().len(), 1);
    assert_eq!(fixture.refused(&staff("ada"), grant(number)), Refusal::ApprovalRequired);
    fixture.operate(add("eve", Role::ReadOnly));
    assert_eq!(fixture.refused(&staff("eve"), grant(number)).reason(), "not_permitted");
    let command = fixture.request(&staff("bob"), grant(number));
    assert!(
        matches!(fixture.send(&command), Outcome::Done(_))
            && matches!(fixture.send(&command), Outcome::Done(_))
    );
    assert!(!is_locked(&fixture));
    let row = fixture.last_row();
    assert_eq!(
        (&row.by, &row.approver, &*row.command),
        (&staff("ada"), &Some(staff("bob")), "domain_update")
    );
    assert_eq!(&*row.object, "a.example");
    assert!(fixture.refused(&staff("bob"), grant(number)).to_string().ends_with("was decided on already"));
    let decided = approval::by_number(&fixture.view(), number).unwrap();
    assert!(
        decided.planned.is_none() && decided.decision.is_some_and(|d| d.is_approved && d.by == staff("bob"))
    );
}

#[test]
fn every_way_around_a_lock_needs_approval() {
    let fixture = locked();
    let waiver = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    let to_beta = || move_domain("a.example", "beta");
    for command in [unlock("a.example").with_terms(waiver.clone()), to_beta()] {
        assert_eq!(fixture.refused(&staff("ada"), command), Refusal::ApprovalRequired);
    }
    // the role for money doesn't include changing domains, even free of charge
    fixture.operate(add("fay", Role::Finance));
    let refused = fixture.refused(&staff("fay"), unlock("a.example").with_terms(waiver)).to_string();
    assert!(refused.ends_with("domain.write"), "{refused}");
    let number = request_as_ada(&fixture, to_beta());
    fixture.done(&staff("bob"), grant(number));
    assert!(is_locked(&fixture));
}

#[test]
fn registrar_approvals_have_their_own_limit() {
    let fixture = locked();
    fixture.operate(add("olga", Role::Owner));
    let hold = || request(domain_lifecycle::statuses("a.example", &["clientHold"], &[]));
    for _ in 0..20 {
        fixture.done(&registrar_user("olga"), hold());
    }
    assert!(fixture.refused(&registrar_user("olga"), hold()).to_string().ends_with("20 wait already"));
    request_as_ada(&fixture, unlock("a.example"));
}

#[test]
fn deeply_nested_approval_request_is_rejected() {
    let command = request(request(Command::Checkpoint));
    let bytes = codec::encode(&command);
    assert_eq!(codec::decode::<Command>(&bytes).unwrap(), command);
    let deep = vec![bytes[0]; 1 << 20];
    for _ in 0..2 {
        assert!(codec::decode::<Command>(&deep).is_err());
    }
    assert_eq!(codec::decode::<Command>(&bytes).unwrap(), command);
}

#[test]
fn approval_is_stale_when_its_objects_change() {
    let fixture = locked();
    let numbers =
        [unlock("a.example"), unlock("a.example"), remove_user("bob")].map(|v| request_as_ada(&fixture, v));
    fixture.done(&ALPHA, domain_lifecycle::renew("a.example", &fixture.now().plus_years(1).date(), 1));
    let refused = |by: &Actor, number| fixture.refused(by, grant(number)).to_string();
    assert!(
        refused(&staff("bob"), numbers[0]).ends_with("was planned on what has changed since: plan it again")
    );
    fixture.done(&staff("ada"), Command::ApprovalReject(ApprovalReject::new(numbers[1])));
    assert!(refused(&staff("bob"), numbers[1]).ends_with("decided on already"));
    fixture.operate(remove_user("ada"));
    assert_eq!(refused(&operator(), numbers[2]), "the user ada does not exist, or their access has ended");
    fixture.advance(approval::LIFETIME_MS);
    fixture.heartbeat();
    assert!(refused(&staff("bob"), numbers[0]).ends_with("is over: plan it again"));
    assert!(approval::pending(&fixture.view(), fixture.now()).unwrap().is_empty() && is_locked(&fixture));
}

#[test]
fn adding_staff_needs_approval() {
    let fixture = locked();
    let new_role = UserUpdate { role: Some(Role::Auditor), ..UserUpdate::default() };
    for command in
        [add("puppet", Role::Administrator), new_password("bob"), remove_user("bob"), update("bob", new_role)]
    {
        assert_eq!(fixture.refused(&staff("ada"), command), Refusal::ApprovalRequired);
    }
    // there is nobody else who could approve it
    fixture.operate(remove_user("bob"));
    fixture.done(&staff("ada"), unlock("a.example"));
    fixture.done(&staff("ada"), new_password("ada"));
}

#[test]
fn session_ends_when_its_user_loses_access() {
    let fixture = locked();
    let session = |token: u8| auth::session(&fixture.view(), &[token; 32], fixture.now()).unwrap();
    let end_of = |command: Command, by: &Actor, code: u64| {
        fixture.done(&staff("bob"), begin("bob", 7, code));
        assert_eq!(session(7).unwrap().0.name, "bob");
        fixture.done(by, command);
        assert!(session(7).is_none());
    };
    end_of(new_password("bob"), &staff("bob"), 1);
    end_of(Command::SessionEnd(SessionEnd { user: "bob".into(), token: None }), &staff("ada"), 2);
    let until = Some(Some(fixture.now().plus_ms(MINUTE)));
    fixture.done(&staff("bob"), begin("bob", 9, 3));
    fixture.operate(update("bob", UserUpdate { until, ..UserUpdate::default() }));
    assert!(session(9).is_some());
    fixture.advance(MINUTE);
    assert!(session(9).is_none());
    fixture.heartbeat();
    assert_eq!(fixture.refused(&staff("bob"), begin("bob", 8, 4)).reason(), "person_unknown");
    fixture.operate(update("bob", UserUpdate { until: Some(None), ..UserUpdate::default() }));
    end_of(remove_user("bob"), &operator(), 5);
    assert_eq!(fixture.refused(&operator(), add("bob", Role::Auditor)).reason(), "person_invalid");
}

#[test]
fn a_session_lives_while_it_is_used_and_a_code_counts_once() {
    let fixture = locked();
    let ada = staff("ada");
    let open = |token: u8| auth::session(&fixture.view(), &[token; 32], fixture.now()).unwrap();
    fixture.done(&ada, begin("ada", 1, 100));
    assert_eq!(fixture.refused(&ada, begin("ada", 2, 100)), Refusal::CodeUsed);
    assert_eq!(fixture.refused(&ada, begin("ada", 2, 99)), Refusal::CodeUsed);
    assert_eq!(fixture.refused(&ada, begin("bob", 2, 101)).reason(), "person_unknown");
    let touch = |token: u8| Command::SessionTouch(SessionTouch { user: "ada".into(), token: [token; 32] });
    for _ in 0..3 {
        fixture.advance(29 * MINUTE);
        let (ada, session) = open(1).unwrap();
        assert!(session.wants_touch(&ada, fixture.now()) && !session.is_stepped_up(fixture.now()));
        fixture.done(&ada.actor(""), touch(1));
    }
    let prove = SessionStepUp { user: "ada".into(), token: [1; 32], new_token: [3; 32], code: 200 };
    fixture.done(&ada, Command::SessionStepUp(prove));
    assert!(open(1).is_none() && open(3).unwrap().1.is_stepped_up(fixture.now().plus_ms(STEP_UP_MS - 1)));
    fixture.advance(30 * MINUTE);
    assert!(open(3).is_none());
    fixture.heartbeat();
    assert_eq!(fixture.refused(&ada, touch(3)), Refusal::SessionExpired);
    // one session above the limit ends the oldest, and expired ones are deleted
    for n in 0..=u8::try_from(SESSIONS_MAX).unwrap() {
        fixture.advance(1);
        fixture.done(&ada, begin("ada", 100 + n, 300 + u64::from(n)));
    }
    assert!(open(100).is_none() && open(101).is_some());
    assert_eq!(auth::sessions(&fixture.view(), "ada").unwrap().len(), SESSIONS_MAX);
    fixture.advance(13 * HOUR);
    for n in 0..10 {
        fixture.done(&staff("bob"), begin("bob", 200 + n, 1 + u64::from(n)));
    }
    assert!(auth::sessions(&fixture.view(), "ada").unwrap().is_empty());
}

#[test]
fn certificates_and_unix_users_stand_for_one_user() {
    let fixture = locked();
    let certificate = |byte| AcceptedCertificate { fingerprint: [byte; 32], until: None };
    let accept = |byte| UserUpdate { add_certificate: Some(certificate(byte)), ..UserUpdate::default() };
    let whose = |byte: u8| {
        auth::user_by_certificate(&fixture.view(), &[byte; 32], fixture.now()).unwrap().map(|user| user.name)
    };
    fixture.operate(update("ada", accept(1)));
    fixture.operate(update("ada", accept(2)));
    for (name, byte) in [("ada", 3), ("bob", 1)] {
        assert_eq!(fixture.refused(&operator(), update(name, accept(byte))).reason(), "person_invalid");
    }
    assert_eq!((whose(1), whose(3)), (Some("ada".into()), None));
    // revoking a certificate may be urgent, so one user is enough
    let withdraw = UserUpdate { withdraw_certificate: Some([1; 32]), ..UserUpdate::default() };
    fixture.done(&staff("bob"), update("ada", withdraw));
    assert_eq!((whose(1), whose(2)), (None, Some("ada".into())));
    assert_eq!(fixture.refused(&operator(), update("ada", accept(1))).reason(), "person_invalid", "for ever");
    let unix = UserUpdate { add_unix_user: Some("adal".into()), ..UserUpdate::default() };
    fixture.operate(update("ada", unix));
    let found = auth::user_by_unix_user(&fixture.view(), "adal", fixture.now()).unwrap().unwrap();
    assert_eq!(found.name, "ada");
    fixture.operate(remove_user("ada"));
    assert!(
        auth::user_by_unix_user(&fixture.view(), "adal", fixture.now()).unwrap().is_none()
            && whose(2).is_none()
    );
}

#[test]
fn number_of_users_is_limited() {
    let fixture = Fixture::new();
    for n in 0..USERS_MAX {
        fixture.operate(add(&format!("p-{n}"), Role::Reader));
    }
    assert_eq!(fixture.refused(&operator(), add("more", Role::Reader)).reason(), "person_invalid");
    fixture.operate(remove_user("p-7"));
    fixture.operate(add("more", Role::Reader));
}

#[test]
fn administrator_changes_role_permissions() {
    let fixture = locked();
    fixture.operate(add("eve", Role::Reader));
    fixture.operate(add("max", Role::Support));
    let may = |what| {
        auth::user_by_name(&fixture.view(), "max")
            .unwrap()
            .unwrap()
            .has_permission(&fixture.view(), what)
            .unwrap()
    };
    assert!(may(Permission::DomainWrite) && !may(Permission::AuditRead));
    // nobody changes roles alone, or gives registrars what is the registry's
    assert_eq!(fixture.refused(&staff("ada"), change_role("support", &[0])), Refusal::ApprovalRequired);
    let change = |name: &str, words: &[&str], is_staff| {
        let permissions = Some(words.iter().map(ToString::to_string).collect());
        Command::RoleChange(Box::new(RoleChange { name: name.into(), is_staff, permissions }))
    };
    for (name, words) in [
        ("administrator", vec!["domain.read"]),
        ("reader", vec!["cluster.operate"]),
        ("support", vec!["domain.reed"]),
        ("N", vec!["domain.read"]),
    ] {
        assert_eq!(
            fixture.refused(&operator(), change(name, &words, true)).reason(),
            "role_invalid",
            "{name}"
        );
    }
    fixture.operate(change("support", &["audit.read", "domain.read", "audit.read"], true));
    assert!(!may(Permission::DomainWrite) && may(Permission::AuditRead));
    let usual = RoleChange { name: "support".into(), is_staff: true, permissions: None };
    fixture.operate(Command::RoleChange(Box::new(usual.clone())));
    assert!(may(Permission::DomainWrite) && !may(Permission::AuditRead));
    assert_eq!(fixture.refused(&operator(), Command::RoleChange(Box::new(usual))), Refusal::NothingToDo);
    // a role of the registry's own
    fixture.operate(change("night-shift", &["cluster.read"], true));
    let role = auth::role_by_name(&fixture.view(), "night-shift").unwrap().unwrap();
    assert!(role.is_staff());
    fixture.operate(update("max", UserUpdate { role: Some(role), ..UserUpdate::default() }));
    assert!(may(Permission::ClusterRead) && !may(Permission::DomainRead));
    assert!(fixture.refused(&staff("max"), suspend("alpha", "")).to_string().contains("night-shift"));
}

#[test]
fn unknown_role_is_refused() {
    let fixture = locked();
    let ghost = Role::Custom { number: 1007, is_staff: true };
    assert_eq!(fixture.refused(&operator(), add("eve", ghost)).reason(), "person_invalid");
}

#[test]
fn nobody_overwrites_a_draft_that_a_colleague_changed() {
    let fixture = locked();
    let number = match fixture.done(&staff("ada"), save_draft(None, "example")) {
        Reply::DraftSaved { number } => number,
        other => panic!("{other:?}"),
    };
    fixture.done(&staff("bob"), save_draft(Some((number, 1)), "example"));
    let late = fixture.run(&staff("ada"), save_draft(Some((number, 1)), "example"));
    assert_eq!(late, Outcome::Superseded);
    let draft = tld::draft(&fixture.view(), number).unwrap();
    assert_eq!((&*draft.author, &*draft.editor, draft.version), ("ada", "bob", 2));
    assert_eq!(fixture.refused(&staff("ada"), save_draft(None, "nowhere")).reason(), "not_found");
    fixture.done(&staff("bob"), Command::DraftDrop(DraftDrop { number }));
    assert!(tld::drafts(&fixture.view()).unwrap().is_empty());
}

/// How many kinds of commands [`random`] can create.
pub const COMMAND_KINDS: usize = 19;
/// Commands that random histories must include.
pub const REQUIRED_COMMANDS: [&str; 14] = [
    "person_add",
    "person_update",
    "person_secrets",
    "person_remove",
    "session_begin",
    "session_touch",
    "session_prove",
    "session_end",
    "approval_request",
    "role_change",
    "draft_save",
    "draft_drop",
    "drill_keep",
    "list_export",
];

/// The users who exist from the start.
pub fn first() -> impl Iterator<Item = (Actor, Command)> {
    ["ada", "bob"].into_iter().map(|name| (operator(), add(name, Role::Administrator)))
}

/// A command about users that has a good chance of success, and its author.
pub fn random(number: usize, object: usize, view: &View) -> (Actor, Command) {
    let own = ["ada", "bob"][object % 2];
    let name = ["carl", "dora", "eric", "fred", "ada", "carl", "dora", "x_"][object];
    let token: SessionToken = [u8::try_from(object).unwrap(); 32];
    let code = view.get(&USER_LAST_TOTP, &own.to_owned()).unwrap().map_or(1, |last| last + object as u64 % 3);
    let open = auth::sessions(view, own).unwrap().first().map_or(token, |(token, _)| *token);
    let at = registry::Timestamp(view.header().state_time);
    let waiting = approval::pending(view, at).unwrap().first().map_or(0, |(number, _)| *number);
    let command = match number {
        0 => return (operator(), add(name, Role::ALL[object])),
        1 => {
            let unix = Some(format!("user-{}", object % 4));
            let role = (object > 4).then_some(Role::Auditor);
            return (
                operator(),
                update(name, UserUpdate { add_unix_user: unix, role, ..Default::default() }),
            );
        }
        2 => return (operator(), remove_user(name)),
        3 if object > 4 => {
            let bob = auth::user_by_name(view, "bob").unwrap();
            let is_suspended = bob.is_some_and(|bob| bob.suspended.is_some());
            return (staff("ada"), if is_suspended { resume_user("bob") } else { suspend_user("bob") });
        }
        3 => new_password(own),
        4 | 5 => Command::SessionBegin(SessionBegin { user: own.into(), token, code }),
        6 => Command::SessionTouch(SessionTouch { user: own.into(), token: open }),
        7 => {
            Command::SessionStepUp(SessionStepUp { user: own.into(), token: open, new_token: [99; 32], code })
        }
        8 => Command::SessionEnd(SessionEnd { user: own.into(), token: (object < 5).then_some(open) }),
        9 => request(domain_lifecycle::statuses("a.example", &["serverRenewProhibited"], &[])),
        10 => {
            let add = DomainAddRem { statuses: vec!["serverHold".into()], ..DomainAddRem::default() };
            request(edit_domain("b.example", |it| it.add = add))
        }
        11 => grant(waiting),
        13 => return (operator(), change_role(["support", "night", "reader"][object % 3], &[object])),
        14 => {
            let known = tld::drafts(view).unwrap().first().map(|(number, draft)| (*number, draft.version));
            save_draft(known.filter(|_| object > 3), "example")
        }
        15 => Command::DraftDrop(DraftDrop { number: object as u64 }),
        16 if object > 3 => {
            return (operator().with_reason("flood"), crate::tld::pause::random(object, view));
        }
        16 => {
            let drill = Drill { kind: "kill-leader".into(), writes: object as u64, ..Drill::default() };
            Command::DrillRecord(Box::new(DrillRecord {
                began: registry::Timestamp(object as i64 / 2),
                drill,
            }))
        }
        17 if object > 2 => return (operator(), crate::registrar::freeze::random(object, view)),
        17 => Command::ListExport(ListExport { list: "domains".into(), filter: "zone:test".into() }),
        18 => set_approval(Some(object < 5), (object > 2).then_some(true)),
        _ => match object {
            0 => Command::ApprovalReject(ApprovalReject::new(waiting)),
            _ => {
                let zone = tld::by_name(view, &registry::DomainName::parse("example").unwrap()).unwrap();
                let revision = zone.map_or((0, 0), |zone| zone.row);
                let policy = Policy { dns: publication::dns("example"), ..Policy::default() };
                let zone = "example".into();
                request(Command::PolicySet(Box::new(PolicySet {
                    tld: zone,
                    revision,
                    policy,
                    checked_at: None,
                })))
            }
        },
    };
    (staff(own), command)
}
