//! Tests people, their sessions, and commands that need a second person.

use crate::{kit::*, refusals::life, zones};
use registry::{
    Actor, Outcome, Refusal, Reply, Verb,
    approval::{self, ApprovalGrant, ApprovalRefuse, ApprovalRequest},
    domain::{self, DomainMove, DomainUpdate, Part},
    drill::{self, Drill, DrillKeep},
    export::ListExport,
    journal::JournalRow,
    money::Terms,
    person::{
        self, PEOPLE_MAX, PROVED_MS, Permission, PersonAdd, PersonRemove, PersonSecrets, PersonUpdate, Role,
        RoleChange, SESSIONS_MAX, SessionBegin, SessionEnd, SessionProve, SessionTouch, Token,
    },
    registrar::{AccessChange, Certificate, RegistrarUpdate},
    tables::*,
    tld::{self, DraftDrop, DraftKey, DraftSave, Policy, PolicySet},
};
use std::collections::BTreeSet;
use storage::{Read, View, codec};

const MINUTE: i64 = 60 * SECOND;
const HOUR: i64 = 60 * MINUTE;

/// A person of the registry.
pub fn staff(name: &str) -> Actor {
    Actor::Operator { who: registry::Staff::Person(name.into()), reason: "ticket 7".into() }
}

/// A person of alpha.
pub fn user(name: &str) -> Actor {
    Actor::User { registrar: 3, name: name.into() }
}

pub fn newcomer(name: &str, role: Role) -> PersonAdd {
    PersonAdd {
        name: name.into(),
        role,
        registrar: (!role.is_staff()).then(|| "alpha".into()),
        until: None,
        certificate: None,
        language: "en".into(),
        password: Some(password(name)),
        code_secret: None,
    }
}

pub fn add(name: &str, role: Role) -> Verb {
    Verb::PersonAdd(Box::new(newcomer(name, role)))
}

pub fn update(name: &str, change: PersonUpdate) -> Verb {
    Verb::PersonUpdate(Box::new(PersonUpdate { name: name.into(), ..change }))
}

pub fn new_password(name: &str) -> Verb {
    let password = Some(password(name));
    Verb::PersonSecrets(Box::new(PersonSecrets { name: name.into(), password, code_secret: None }))
}

pub fn remove_person(name: &str) -> Verb {
    Verb::PersonRemove(PersonRemove { name: name.into() })
}

pub fn begin(name: &str, token: u8, code: u64) -> Verb {
    Verb::SessionBegin(SessionBegin { person: name.into(), token: [token; 32], code })
}

pub fn request(verb: Verb) -> Verb {
    Verb::ApprovalRequest(ApprovalRequest { verb: Box::new(verb) })
}

pub fn grant(number: u64) -> Verb {
    Verb::ApprovalGrant(ApprovalGrant { number })
}

/// Gives a role these permissions, by their places in the list of all.
pub fn change_role(name: &str, places: &[usize]) -> Verb {
    let permissions = places.iter().map(|place| Permission::ALL[*place].to_string()).collect();
    let change = RoleChange { name: name.into(), is_staff: true, permissions: Some(permissions) };
    Verb::RoleChange(Box::new(change))
}

pub fn save_draft(of: Option<(u64, u32)>, zone: &str) -> Verb {
    let key = DraftKey { key: "max_years".into(), was: "10".into(), value: "5".into() };
    let (zone, title) = (zone.into(), "Shorter".into());
    Verb::DraftSave(Box::new(DraftSave { of, zone, title, keys: vec![key] }))
}

/// Removes the registry lock from a name.
pub fn unlock(name: &str) -> Verb {
    life::statuses(name, &[], &["serverDeleteProhibited"])
}

/// Two administrators, and a.example with a registry lock.
pub fn locked() -> Kit {
    let kit = Kit::new();
    for name in ["ada", "bob"] {
        kit.done(&operator(), add(name, Role::Administrator));
    }
    kit.done(&ALPHA, create(domain("a.example")));
    kit.done(&operator(), life::statuses("a.example", &["serverDeleteProhibited"], &[]));
    kit
}

/// Plans a command as ada, and returns the plan's number.
pub fn planned(kit: &Kit, verb: Verb) -> u64 {
    match kit.done(&staff("ada"), request(verb)) {
        Reply::ApprovalRequested { number, until } => {
            assert_eq!(until, kit.now().plus_ms(approval::WAITS_MS));
            number
        }
        other => panic!("{other:?}"),
    }
}

fn last(kit: &Kit) -> JournalRow {
    kit.view().range_rev(&JOURNAL, ..).next().unwrap().unwrap().1
}

fn is_locked(kit: &Kit) -> bool {
    let name = registry::DomainName::parse("a.example").unwrap();
    let domain = domain::by_name(&kit.view(), &name).unwrap().unwrap();
    domain.statuses.iter().next().is_some()
}

#[test]
fn a_role_decides_what_a_person_may() {
    let kit = locked();
    kit.done(&operator(), add("eve", Role::ReadOnly));
    kit.done(&operator(), add("max", Role::Abuse));
    let refused = |by: &str, verb| kit.refused(&staff(by), verb).to_string();
    assert_eq!(
        refused("eve", suspend("alpha", "")),
        "eve may not do this: the role read-only does not have the permission registrar.manage"
    );
    assert!(refused("max", life::delete("a.example")).ends_with("domain.write"));
    assert!(
        refused("max", life::statuses("a.example", &["serverHold", "serverRenewProhibited"], &[]))
            .ends_with("domain.write")
    );
    kit.done(&staff("max"), life::statuses("a.example", &["serverHold"], &[]));
    assert_eq!((last(&kit).by, last(&kit).approver), (staff("max"), None));
    assert_eq!(kit.refused(&staff("bob"), suspend("alpha", "")), Refusal::SecondPersonNeeded);
    kit.done(&staff("bob"), grant(planned(&kit, suspend("alpha", ""))));
}

#[test]
fn people_of_a_registrar_act_for_it_and_for_nobody_else() {
    let kit = Kit::new();
    kit.done(&operator(), add("olga", Role::Owner));
    kit.done(&user("olga"), add("enno", Role::Engineer));
    kit.done(&user("olga"), add("rita", Role::Reader));
    kit.done(&user("enno"), create(domain("a.example")));
    let name = registry::DomainName::parse("a.example").unwrap();
    assert_eq!(domain::by_name(&kit.view(), &name).unwrap().unwrap().sponsor, 3);
    let access = AccessChange { allow_from: vec!["192.0.2.0/24".parse().unwrap()], ..Default::default() };
    let change = |handle: &str, access: &AccessChange| {
        update_registrar(RegistrarUpdate {
            handle: handle.into(),
            access: access.clone(),
            ..Default::default()
        })
    };
    kit.done(&user("enno"), change("alpha", &access));
    let not_operator = [change("beta", &access), suspend("alpha", ""), add("sam", Role::Auditor)];
    let reasons = not_operator.map(|verb| kit.refused(&user("olga"), verb).reason());
    assert_eq!(reasons, ["not_operator", "not_permitted", "not_operator"]);
    let of_beta = PersonAdd { registrar: Some("beta".into()), ..newcomer("bea", Role::Owner) };
    let missing = kit.refused(&user("olga"), Verb::PersonAdd(Box::new(of_beta.clone())));
    assert_eq!(missing.reason(), "not_found");
    kit.done(&operator(), Verb::PersonAdd(Box::new(of_beta)));
    assert_eq!(kit.refused(&user("olga"), remove_person("bea")).reason(), "person_unknown");
    assert_eq!(kit.refused(&user("bea"), create(domain("b.example"))).reason(), "person_unknown");
    assert_eq!(kit.refused(&user("rita"), create(domain("b.example"))).reason(), "not_permitted");
    let names =
        |of| person::of_tenant(&kit.view(), of).unwrap().into_iter().map(|p| p.name).collect::<Vec<_>>();
    assert_eq!(
        (names(Some(3)), names(None)),
        (vec!["enno".into(), "olga".into(), "rita".into()], Vec::new())
    );
    // the people of a suspended registrar can't do anything either
    kit.done(&operator(), suspend("alpha", ""));
    assert_eq!(kit.refused(&user("enno"), create(domain("b.example"))), Refusal::Suspended);
}

#[test]
fn a_second_person_carries_out_what_the_first_one_planned_once() {
    let kit = locked();
    assert_eq!(kit.refused(&staff("ada"), unlock("a.example")), Refusal::SecondPersonNeeded);
    let number = planned(&kit, unlock("a.example"));
    assert!(is_locked(&kit), "a plan changes nothing");
    kit.pass(DAY);
    assert_eq!(approval::waiting(&kit.view(), kit.now()).unwrap().len(), 1);
    assert_eq!(kit.refused(&staff("ada"), grant(number)), Refusal::SecondPersonNeeded);
    kit.done(&operator(), add("eve", Role::ReadOnly));
    assert_eq!(kit.refused(&staff("eve"), grant(number)).reason(), "not_permitted");
    let command = kit.command(&staff("bob"), grant(number));
    assert!(matches!(kit.send(&command), Outcome::Done(_)) && matches!(kit.send(&command), Outcome::Done(_)));
    assert!(!is_locked(&kit));
    let row = last(&kit);
    assert_eq!((&row.by, &row.approver, &*row.verb), (&staff("ada"), &Some(staff("bob")), "domain_update"));
    assert_eq!(&*row.object, "a.example");
    assert!(kit.refused(&staff("bob"), grant(number)).to_string().ends_with("was decided on already"));
    let decided = approval::by_number(&kit.view(), number).unwrap();
    assert!(
        decided.planned.is_none() && decided.decision.is_some_and(|d| d.is_approved && d.by == staff("bob"))
    );
}

#[test]
fn no_other_way_around_a_lock_needs_one_person_only() {
    let kit = locked();
    let gift = Terms { is_gift: true, ..Terms::default() };
    let to_beta = || Verb::DomainMove(DomainMove { name: "a.example".into(), to: "beta".into() });
    for verb in [unlock("a.example").with_terms(gift.clone()), to_beta()] {
        assert_eq!(kit.refused(&staff("ada"), verb), Refusal::SecondPersonNeeded);
    }
    // the role for money doesn't include changing domains, even free of charge
    kit.done(&operator(), add("fay", Role::Finance));
    let refused = kit.refused(&staff("fay"), unlock("a.example").with_terms(gift)).to_string();
    assert!(refused.ends_with("domain.write"), "{refused}");
    let number = planned(&kit, to_beta());
    kit.done(&staff("bob"), grant(number));
    assert!(is_locked(&kit));
}

#[test]
fn plans_of_a_registrar_take_no_place_from_those_of_the_registry() {
    let kit = locked();
    kit.done(&operator(), add("olga", Role::Owner));
    let hold = || request(life::statuses("a.example", &["clientHold"], &[]));
    for _ in 0..20 {
        kit.done(&user("olga"), hold());
    }
    assert!(kit.refused(&user("olga"), hold()).to_string().ends_with("20 wait already"));
    planned(&kit, unlock("a.example"));
}

#[test]
fn a_node_that_lies_uses_up_no_stack() {
    let verb = request(request(Verb::Mark));
    let octets = codec::encode(&verb);
    assert_eq!(codec::decode::<Verb>(&octets).unwrap(), verb);
    let deep = vec![octets[0]; 1 << 20];
    for _ in 0..2 {
        assert!(codec::decode::<Verb>(&deep).is_err());
    }
    assert_eq!(codec::decode::<Verb>(&octets).unwrap(), verb);
}

#[test]
fn a_plan_falls_with_what_it_was_built_on() {
    let kit = locked();
    let numbers = [unlock("a.example"), unlock("a.example"), remove_person("bob")].map(|v| planned(&kit, v));
    kit.done(&ALPHA, life::renew("a.example", &kit.now().plus_years(1).date(), 1));
    let refused = |by: &Actor, number| kit.refused(by, grant(number)).to_string();
    assert!(
        refused(&staff("bob"), numbers[0]).ends_with("was planned on what has changed since: plan it again")
    );
    kit.done(&staff("ada"), Verb::ApprovalRefuse(ApprovalRefuse { number: numbers[1] }));
    assert!(refused(&staff("bob"), numbers[1]).ends_with("decided on already"));
    kit.done(&operator(), remove_person("ada"));
    assert_eq!(refused(&operator(), numbers[2]), "there is no person ada, or its time here is over");
    kit.pass(approval::WAITS_MS);
    kit.beat();
    assert!(refused(&staff("bob"), numbers[0]).ends_with("is over: plan it again"));
    assert!(approval::waiting(&kit.view(), kit.now()).unwrap().is_empty() && is_locked(&kit));
}

#[test]
fn nobody_makes_the_second_person_alone() {
    let kit = locked();
    let new_role = PersonUpdate { role: Some(Role::Auditor), ..PersonUpdate::default() };
    for verb in [
        add("puppet", Role::Administrator),
        new_password("bob"),
        remove_person("bob"),
        update("bob", new_role),
    ] {
        assert_eq!(kit.refused(&staff("ada"), verb), Refusal::SecondPersonNeeded);
    }
    // there is nobody else who could approve it
    kit.done(&operator(), remove_person("bob"));
    kit.done(&staff("ada"), unlock("a.example"));
    kit.done(&staff("ada"), new_password("ada"));
}

#[test]
fn a_session_ends_everywhere_when_its_person_may_no_more() {
    let kit = locked();
    let session = |token: u8| person::session(&kit.view(), &[token; 32], kit.now()).unwrap();
    let end_of = |verb: Verb, by: &Actor, code: u64| {
        kit.done(&staff("bob"), begin("bob", 7, code));
        assert_eq!(session(7).unwrap().0.name, "bob");
        kit.done(by, verb);
        assert!(session(7).is_none());
    };
    end_of(new_password("bob"), &staff("bob"), 1);
    end_of(Verb::SessionEnd(SessionEnd { person: "bob".into(), token: None }), &staff("ada"), 2);
    let until = Some(Some(kit.now().plus_ms(MINUTE)));
    kit.done(&staff("bob"), begin("bob", 9, 3));
    kit.done(&operator(), update("bob", PersonUpdate { until, ..PersonUpdate::default() }));
    assert!(session(9).is_some());
    kit.pass(MINUTE);
    assert!(session(9).is_none());
    kit.beat();
    assert_eq!(kit.refused(&staff("bob"), begin("bob", 8, 4)).reason(), "person_unknown");
    kit.done(&operator(), update("bob", PersonUpdate { until: Some(None), ..PersonUpdate::default() }));
    end_of(remove_person("bob"), &operator(), 5);
    assert_eq!(kit.refused(&operator(), add("bob", Role::Auditor)).reason(), "person_invalid");
}

#[test]
fn a_session_lives_while_it_is_used_and_a_code_counts_once() {
    let kit = locked();
    let ada = staff("ada");
    let open = |token: u8| person::session(&kit.view(), &[token; 32], kit.now()).unwrap();
    kit.done(&ada, begin("ada", 1, 100));
    assert_eq!(kit.refused(&ada, begin("ada", 2, 100)), Refusal::CodeUsed);
    assert_eq!(kit.refused(&ada, begin("ada", 2, 99)), Refusal::CodeUsed);
    assert_eq!(kit.refused(&ada, begin("bob", 2, 101)).reason(), "person_unknown");
    let touch = |token: u8| Verb::SessionTouch(SessionTouch { person: "ada".into(), token: [token; 32] });
    for _ in 0..3 {
        kit.pass(29 * MINUTE);
        let (ada, session) = open(1).unwrap();
        assert!(session.wants_touch(&ada, kit.now()) && !session.is_proved(kit.now()));
        kit.done(&ada.actor(""), touch(1));
    }
    let prove = SessionProve { person: "ada".into(), token: [1; 32], new_token: [3; 32], code: 200 };
    kit.done(&ada, Verb::SessionProve(prove));
    assert!(open(1).is_none() && open(3).unwrap().1.is_proved(kit.now().plus_ms(PROVED_MS - 1)));
    kit.pass(30 * MINUTE);
    assert!(open(3).is_none());
    kit.beat();
    assert_eq!(kit.refused(&ada, touch(3)), Refusal::SessionOver);
    // one session above the limit ends the oldest, and expired ones are deleted
    for n in 0..=u8::try_from(SESSIONS_MAX).unwrap() {
        kit.pass(1);
        kit.done(&ada, begin("ada", 100 + n, 300 + u64::from(n)));
    }
    assert!(open(100).is_none() && open(101).is_some());
    assert_eq!(person::sessions(&kit.view(), "ada").unwrap().len(), SESSIONS_MAX);
    kit.pass(13 * HOUR);
    for n in 0..10 {
        kit.done(&staff("bob"), begin("bob", 200 + n, 1 + u64::from(n)));
    }
    assert!(person::sessions(&kit.view(), "ada").unwrap().is_empty());
}

#[test]
fn certificates_and_unix_users_stand_for_one_person() {
    let kit = locked();
    let certificate = |octet| Certificate { fingerprint: [octet; 32], until: None };
    let accept =
        |octet| PersonUpdate { add_certificate: Some(certificate(octet)), ..PersonUpdate::default() };
    let whose = |octet: u8| {
        person::by_certificate(&kit.view(), &[octet; 32], kit.now()).unwrap().map(|person| person.name)
    };
    kit.done(&operator(), update("ada", accept(1)));
    kit.done(&operator(), update("ada", accept(2)));
    for (name, octet) in [("ada", 3), ("bob", 1)] {
        assert_eq!(kit.refused(&operator(), update(name, accept(octet))).reason(), "person_invalid");
    }
    assert_eq!((whose(1), whose(3)), (Some("ada".into()), None));
    // revoking a certificate may be urgent, so one person is enough
    let withdraw = PersonUpdate { withdraw_certificate: Some([1; 32]), ..PersonUpdate::default() };
    kit.done(&staff("bob"), update("ada", withdraw));
    assert_eq!((whose(1), whose(2)), (None, Some("ada".into())));
    assert_eq!(kit.refused(&operator(), update("ada", accept(1))).reason(), "person_invalid", "for ever");
    let unix = PersonUpdate { add_unix_user: Some("adal".into()), ..PersonUpdate::default() };
    kit.done(&operator(), update("ada", unix));
    let found = person::by_unix_user(&kit.view(), "adal", kit.now()).unwrap().unwrap();
    assert_eq!(found.name, "ada");
    kit.done(&operator(), remove_person("ada"));
    assert!(person::by_unix_user(&kit.view(), "adal", kit.now()).unwrap().is_none() && whose(2).is_none());
}

#[test]
fn there_is_room_for_so_many_people() {
    let kit = Kit::new();
    for n in 0..PEOPLE_MAX {
        kit.done(&operator(), add(&format!("p-{n}"), Role::Reader));
    }
    assert_eq!(kit.refused(&operator(), add("more", Role::Reader)).reason(), "person_invalid");
    kit.done(&operator(), remove_person("p-7"));
    kit.done(&operator(), add("more", Role::Reader));
}

#[test]
fn an_administrator_decides_what_a_role_may() {
    let kit = locked();
    kit.done(&operator(), add("eve", Role::Reader));
    kit.done(&operator(), add("max", Role::Support));
    let may = |what| person::by_name(&kit.view(), "max").unwrap().unwrap().may(&kit.view(), what).unwrap();
    assert!(may(Permission::DomainWrite) && !may(Permission::AuditRead));
    // nobody changes roles alone, or gives registrars what is the registry's
    assert_eq!(kit.refused(&staff("ada"), change_role("support", &[0])), Refusal::SecondPersonNeeded);
    let change = |name: &str, words: &[&str], is_staff| {
        let permissions = Some(words.iter().map(ToString::to_string).collect());
        Verb::RoleChange(Box::new(RoleChange { name: name.into(), is_staff, permissions }))
    };
    for (name, words) in [
        ("administrator", vec!["domain.read"]),
        ("reader", vec!["cluster.operate"]),
        ("support", vec!["domain.reed"]),
        ("N", vec!["domain.read"]),
    ] {
        assert_eq!(kit.refused(&operator(), change(name, &words, true)).reason(), "role_invalid", "{name}");
    }
    kit.done(&operator(), change("support", &["audit.read", "domain.read", "audit.read"], true));
    assert!(!may(Permission::DomainWrite) && may(Permission::AuditRead));
    let usual = RoleChange { name: "support".into(), is_staff: true, permissions: None };
    kit.done(&operator(), Verb::RoleChange(Box::new(usual.clone())));
    assert!(may(Permission::DomainWrite) && !may(Permission::AuditRead));
    assert_eq!(kit.refused(&operator(), Verb::RoleChange(Box::new(usual))), Refusal::NothingToDo);
    // a role of the registry's own
    kit.done(&operator(), change("night-shift", &["cluster.read"], true));
    let role = person::role_by_name(&kit.view(), "night-shift").unwrap().unwrap();
    assert!(role.is_staff());
    kit.done(&operator(), update("max", PersonUpdate { role: Some(role), ..PersonUpdate::default() }));
    assert!(may(Permission::ClusterRead) && !may(Permission::DomainRead));
    assert!(kit.refused(&staff("max"), suspend("alpha", "")).to_string().contains("night-shift"));
}

#[test]
fn a_role_that_is_not_there_is_given_to_nobody() {
    let kit = locked();
    let ghost = Role::Own { number: 1007, is_staff: true };
    assert_eq!(kit.refused(&operator(), add("eve", ghost)).reason(), "person_invalid");
}

#[test]
fn nobody_overwrites_a_draft_that_a_colleague_changed() {
    let kit = locked();
    let number = match kit.done(&staff("ada"), save_draft(None, "example")) {
        Reply::DraftSaved { number } => number,
        other => panic!("{other:?}"),
    };
    kit.done(&staff("bob"), save_draft(Some((number, 1)), "example"));
    let late = kit.run(&staff("ada"), save_draft(Some((number, 1)), "example"));
    assert_eq!(late, Outcome::Superseded);
    let draft = tld::draft(&kit.view(), number).unwrap();
    assert_eq!((&*draft.author, &*draft.editor, draft.version), ("ada", "bob", 2));
    assert_eq!(kit.refused(&staff("ada"), save_draft(None, "nowhere")).reason(), "not_found");
    kit.done(&staff("bob"), Verb::DraftDrop(DraftDrop { number }));
    assert!(tld::drafts(&kit.view()).unwrap().is_empty());
}

#[test]
fn the_last_hundred_drills_are_kept() {
    let kit = locked();
    for began in 0..105 {
        let keep = |is_running| {
            let drill = Drill { is_running, ..Drill::default() };
            Verb::DrillKeep(Box::new(DrillKeep { began: registry::Timestamp(began), drill }))
        };
        kit.done(&operator(), keep(true));
        kit.done(&operator(), keep(false));
    }
    let all = drill::newest(&kit.view(), 1000).unwrap();
    assert_eq!((all.len(), all[0].0.0, all[99].0.0), (100, 104, 5));
    assert!(all.iter().all(|(_, drill)| !drill.is_running));
}

/// How many kinds of commands [`random`] can create.
pub const VERBS: usize = 18;
/// Commands that random histories must include.
pub const WORDS: [&str; 14] = [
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

/// The people who exist from the start.
pub fn first() -> impl Iterator<Item = (Actor, Verb)> {
    ["ada", "bob"].into_iter().map(|name| (operator(), add(name, Role::Administrator)))
}

/// A command about people that has a good chance of success, and its author.
pub fn random(number: usize, object: usize, view: &View) -> (Actor, Verb) {
    let own = ["ada", "bob"][object % 2];
    let name = ["carl", "dora", "eric", "fred", "ada", "carl", "dora", "x_"][object];
    let token: Token = [u8::try_from(object).unwrap(); 32];
    let code = view.get(&PERSON_CODE, &own.to_owned()).unwrap().map_or(1, |last| last + object as u64 % 3);
    let open = person::sessions(view, own).unwrap().first().map_or(token, |(token, _)| *token);
    let at = registry::Timestamp(view.header().state_time);
    let waiting = approval::waiting(view, at).unwrap().first().map_or(0, |(number, _)| *number);
    let verb = match number {
        0 => return (operator(), add(name, Role::ALL[object])),
        1 => {
            let unix = Some(format!("user-{}", object % 4));
            let role = (object > 4).then_some(Role::Auditor);
            return (
                operator(),
                update(name, PersonUpdate { add_unix_user: unix, role, ..Default::default() }),
            );
        }
        2 => return (operator(), remove_person(name)),
        3 => new_password(own),
        4 | 5 => Verb::SessionBegin(SessionBegin { person: own.into(), token, code }),
        6 => Verb::SessionTouch(SessionTouch { person: own.into(), token: open }),
        7 => Verb::SessionProve(SessionProve { person: own.into(), token: open, new_token: [99; 32], code }),
        8 => Verb::SessionEnd(SessionEnd { person: own.into(), token: (object < 5).then_some(open) }),
        9 => request(life::statuses("a.example", &["serverRenewProhibited"], &[])),
        10 => {
            let add = Part { statuses: vec!["serverHold".into()], ..Part::default() };
            request(life::update(DomainUpdate { name: "b.example".into(), add, ..Default::default() }))
        }
        11 => grant(waiting),
        13 => return (operator(), change_role(["support", "night", "reader"][object % 3], &[object])),
        14 => {
            let known = tld::drafts(view).unwrap().first().map(|(number, draft)| (*number, draft.version));
            save_draft(known.filter(|_| object > 3), "example")
        }
        15 => Verb::DraftDrop(DraftDrop { number: object as u64 }),
        16 => {
            let drill = Drill { kind: "kill-leader".into(), writes: object as u64, ..Drill::default() };
            Verb::DrillKeep(Box::new(DrillKeep { began: registry::Timestamp(object as i64 / 2), drill }))
        }
        17 => Verb::ListExport(ListExport { list: "domains".into(), filter: "zone:test".into() }),
        _ => match object {
            0 => Verb::ApprovalRefuse(ApprovalRefuse { number: waiting }),
            _ => {
                let zone = tld::by_name(view, &registry::DomainName::parse("example").unwrap()).unwrap();
                let revision = zone.map_or((0, 0), |zone| zone.row);
                let policy = Policy { dns: zones::dns("example"), ..Policy::default() };
                let zone = "example".into();
                request(Verb::PolicySet(Box::new(PolicySet { zone, revision, policy, complete: None })))
            }
        },
    };
    (staff(own), verb)
}

/// Checks what must be true in every state.
pub fn assert_consistent(view: &View) {
    let people: Vec<_> = view.range(&PERSON, ..).map(|row| row.unwrap().1).collect();
    let there = people.iter().filter(|person| person.removed.is_none());
    let of: BTreeSet<_> = there.map(|p| (p.registrar.unwrap_or(0), p.name.clone())).collect();
    assert_eq!(view.keys(&PERSON_OF, ..).map(Result::unwrap).collect::<BTreeSet<_>>(), of);
    let users: usize = people.iter().map(|p| p.unix_users.len()).sum();
    let proofs = view.range(&PERSON_PROOF, ..).filter(|row| row.as_ref().unwrap().0.starts_with("user "));
    assert_eq!(proofs.count(), users);
    let sessions: Vec<_> = view.range(&SESSION, ..).map(Result::unwrap).collect();
    let of: BTreeSet<_> = sessions.iter().map(|(token, s)| (s.person.clone(), *token)).collect();
    let ends: BTreeSet<_> = sessions.iter().map(|(token, s)| (s.until.0, *token)).collect();
    assert_eq!(view.keys(&SESSION_OF, ..).map(Result::unwrap).collect::<BTreeSet<_>>(), of);
    assert_eq!(view.keys(&SESSION_END, ..).map(Result::unwrap).collect::<BTreeSet<_>>(), ends);
}
