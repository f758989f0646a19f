//! Disclosure requests: their commands in random histories, and what the scenarios don't cover.

pub use crate::scenario_runner::disclosure::{account, submit};
use crate::{
    auth::users::{add, new_user},
    fixture::*,
    scenario_runner::disclosure::{decision, decision_on, newest, propose, staff_user, submit_as},
};
use registry::{
    Actor, Command, ContactId, DisclosureId, Outcome, Refusal, Timestamp,
    auth::{Role, UserAdd},
    contact::ContactData,
    crypto::seal::NONCE_BYTES,
    disclosure,
    disclosure::{
        CollectionCode, DisclosureCollect, DisclosureConfirm, DisclosureEnter, DisclosureObjection,
        DisclosureRequest, DisclosureReveal, DisclosureState,
    },
    engine::{event::Event, tables::DISCLOSURE},
    mail::MailRecipient,
    repository::{RepositorySettings, SettingsSet},
    tld::{DataModel, LegalBasis, NotifyWhen, Policy, RequesterKind, TldCreate},
    verification::{Claim, Claims},
};
use storage::{Read, View};

const NAME: Claims = Claims::only(Claim::Name);

pub fn refuse(number: DisclosureId) -> Command {
    propose(number, &CollectionCode::hash(""), Claims::NONE, None)
}

/// An authority's letter, which asks for the name.
pub fn letter(domain: &str, ground: &str, arrived: Timestamp) -> Command {
    let Command::DisclosureSubmit(request) = submit("police", domain, ground, NAME) else { unreachable!() };
    Command::DisclosureEnter(Box::new(DisclosureEnter {
        requester_kind: RequesterKind::Authority,
        name: request.name,
        legal_basis: request.legal_basis,
        fields: request.fields,
        is_urgent: false,
        wants_secrecy: false,
        arrived,
        code: request.code,
        application: request.application,
    }))
}

/// How many kinds of commands [`random`] can create.
pub const COMMAND_KINDS: usize = 8;
/// Commands and tasks that random histories must reach. They seldom reach an objection period or half a year; the
/// scenarios do.
pub const REQUIRED_COMMANDS: [&str; 9] = [
    "disclosure_ask",
    "disclosure_confirm",
    "disclosure_propose",
    "disclosure_approve",
    "disclosure_collect",
    "disclosure_look",
    "disclosure_lapse",
    "disclosure_warning",
    "disclosure_close",
];

/// A TLD with registrants discloses their data: to police by one user, and to everybody by two after an objection period.
pub fn served(mut zone: TldCreate) -> TldCreate {
    if zone.policy.data == DataModel::Maximum {
        let row = |who, ground: &str, users, tell| LegalBasis {
            who,
            ground: ground.into(),
            fields: Claim::ALL.into(),
            people: users,
            tell,
        };
        zone.policy.disclosure = vec![
            row(RequesterKind::Authority, "crime", 1, NotifyWhen::Later),
            row(RequesterKind::Authority, "dispute", 0, NotifyWhen::After),
            row(RequesterKind::Anyone, "rights", 2, NotifyWhen::Before),
            row(RequesterKind::Anyone, "security", 2, NotifyWhen::After),
        ];
    }
    zone
}

/// The account that exists from the start.
pub fn first() -> impl Iterator<Item = (Actor, Command)> {
    [(operator().with_reason("called back"), account("police", RequesterKind::Authority))].into_iter()
}

/// Leads the newest request of a user one step further.
fn advance(object: usize, view: &View) -> (Actor, Command) {
    let mut all = view.range_rev(&DISCLOSURE, ..).map(Result::unwrap);
    let newest = all
        .find(|(_, request)| request.requester_kind == RequesterKind::Anyone && request.decision.is_none());
    let Some((number, request)) = newest else {
        return (Actor::System, submit("rita", ["a.test", "b.test"][object % 2], "security", NAME));
    };
    match request.state() {
        DisclosureState::Unconfirmed => {
            (Actor::System, Command::DisclosureConfirm(DisclosureConfirm { number }))
        }
        DisclosureState::Proposed => {
            (crate::auth::users::staff("bob"), decision_on(view, (number, &request), NAME, true))
        }
        _ => (crate::auth::users::staff("ada"), decision_on(view, (number, &request), NAME, false)),
    }
}

/// A command about requests that has a good chance of success, and its author.
pub fn random(number: usize, object: usize, view: &View) -> (Actor, Command) {
    if number < 5 && number != 1 && object < 5 {
        return advance(object, view);
    }
    let domain = ["a.test", "b.test", "a.test", "free.test"][object % 4];
    let all = || view.range_rev(&DISCLOSURE, ..).map(Result::unwrap);
    let by =
        |is: fn(&DisclosureRequest) -> bool| all().find(|(_, request)| is(request)).or_else(|| all().next());
    let (number_of, request) = match number {
        2 => by(|r| r.state() == DisclosureState::Unconfirmed),
        4 => by(|r| r.state() == DisclosureState::Proposed),
        5 => by(|r| r.objection_period.is_some() && r.decision.is_none()),
        6 => by(|r| r.documents.copy.is_some()),
        _ => by(|r| r.state() == DisclosureState::Open),
    }
    .map_or((DisclosureId::NONE, None), |(number, request)| (number, Some(request)));
    let fields = [NAME, Claims::ALL][object % 2];
    let staff = crate::auth::users::staff(["ada", "bob"][object % 2]);
    let command = match (number, request) {
        (0, _) => submit(["rita", "omar"][object % 2], domain, ["security", "rights"][object / 4], fields),
        (1, _) if object == 7 => {
            let arrived = registry::view::state_time(view).plus_ms(-DAY);
            return (operator(), letter("a.test", "crime", arrived));
        }
        (1, _) | (_, None) => {
            let ground = ["crime", "dispute"][object / 4];
            let Command::DisclosureSubmit(mut new) =
                submit_as(view, ("police", RequesterKind::Authority), domain, ground, fields)
            else {
                unreachable!()
            };
            new.wants_secrecy = object < 2;
            Command::DisclosureSubmit(new)
        }
        (2, _) => Command::DisclosureConfirm(DisclosureConfirm { number: number_of }),
        (3, Some(request)) => return (staff, decision_on(view, (number_of, &request), fields, false)),
        (4, Some(request)) => return (staff, decision_on(view, (number_of, &request), fields, true)),
        (5, Some(request)) => {
            let registrant = request.objection_period.map_or(ContactId::NONE, |hearing| hearing.registrant);
            Command::DisclosureObjection(Box::new(DisclosureObjection {
                number: number_of,
                registrant,
                text: None,
            }))
        }
        (6, Some(request)) => {
            let code = if object < 5 { request.code } else { CollectionCode::hash("wrong") };
            Command::DisclosureCollect(DisclosureCollect { number: number_of, code })
        }
        _ => return (staff, Command::DisclosureReveal(DisclosureReveal { number: number_of })),
    };
    (Actor::System, command)
}

/// Checks what must be true in every state.
pub fn assert_consistent(view: &View) {
    let requests: Vec<_> = view.range(&DISCLOSURE, ..).map(Result::unwrap).collect();
    // nothing is given that was not asked for, allowed, and decided by as many users as the policy wants
    for (number, request) in &requests {
        let Some(answer) = &request.decision else { continue };
        assert!(answer.fields.without(request.allowed_fields()).is_empty(), "request {number}");
        let users = request.terms.as_ref().map_or(0, |terms| usize::from(terms.people));
        assert!(answer.fields.is_empty() || answer.deciders.len() == users, "request {number}");
        assert!(answer.deciders.len() < 2 || answer.deciders[0] != answer.deciders[1], "request {number}");
    }
}

/// A registry with a registrant, an account, two users for disclosures, and a domain that needs both of them.
pub fn with_disclosure_staff() -> Fixture {
    add_disclosure_staff(Fixture::with_still_clock())
}

fn add_disclosure_staff(fixture: Fixture) -> Fixture {
    let fixture = fixture.with_contacts();
    let row = |who, ground: &str, fields: Claims, users| LegalBasis {
        who,
        ground: ground.into(),
        fields: fields.iter().collect(),
        people: users,
        tell: NotifyWhen::After,
    };
    let old = fixture.stored_tld("test").policy;
    let disclosure = vec![
        row(RequesterKind::Authority, "crime", Claims::ALL, 1),
        row(RequesterKind::Authority, "dispute", Claims::ALL, 0),
        row(RequesterKind::Anyone, "rights", NAME.union(Claims::only(Claim::Address)), 2),
    ];
    fixture.operate(set_policy(&fixture, "test", Policy { disclosure, ..old }));
    fixture.done(&ALPHA, create(thick("shop.test")));
    fixture.done(&operator().with_reason("called back"), account("police", RequesterKind::Authority));
    ["maria", "jonas"].iter().for_each(|who| drop(fixture.operate(add(who, Role::DisclosureDesk))));
    fixture
}

#[test]
fn proposal_that_nobody_could_approve_is_refused() {
    let fixture = with_disclosure_staff();
    fixture.done(&Actor::System, submit("rita", "shop.test", "rights", Claims::ALL));
    let (number, _) = newest(&fixture, "shop.test");
    fixture.done(&Actor::System, Command::DisclosureConfirm(DisclosureConfirm { number }));
    fixture.operate(crate::auth::users::remove_user("jonas"));
    let propose = || decision(&fixture, "shop.test", NAME, false);
    assert_eq!(fixture.refused(&staff_user("maria"), propose()), Refusal::TwoUsersRequired);
    fixture.operate(add("ada", Role::Administrator));
    fixture.done(&staff_user("maria"), propose());
}

#[test]
fn approver_must_be_another_named_user() {
    let fixture = with_disclosure_staff();
    fixture.done(&Actor::System, submit("rita", "shop.test", "rights", Claims::ALL));
    let (number, _) = newest(&fixture, "shop.test");
    fixture.done(&Actor::System, Command::DisclosureConfirm(DisclosureConfirm { number }));
    let grant = |fields: Claims| decision(&fixture, "shop.test", fields, false);
    assert_eq!(fixture.refused(&operator(), grant(NAME)), Refusal::TwoUsersRequired);
    assert_eq!(
        fixture.refused(&staff_user("maria"), grant(Claims::only(Claim::Phone))),
        Refusal::FieldNotAllowed { field: "phone".into() }
    );
    fixture.done(&staff_user("maria"), grant(NAME));
    let approve = || decision(&fixture, "shop.test", Claims::NONE, true);
    for by in [staff_user("maria"), operator(), staff_user("maria").with_reason("another reason")] {
        assert_eq!(fixture.refused(&by, approve()), Refusal::TwoUsersRequired);
    }
    let robot = UserAdd { is_program: true, ..new_user("robot", Role::DisclosureDesk) };
    fixture.operate(Command::UserAdd(Box::new(robot)));
    assert_eq!(
        fixture.refused(&staff_user("robot"), approve()),
        Refusal::ProgramCannotApprove { name: "robot".into() }
    );
    // a newer proposal is another one, also for whoever has read the first
    let stale = approve();
    fixture.advance(SECOND);
    fixture.done(&staff_user("maria"), grant(Claims::only(Claim::Address)));
    assert_eq!(fixture.run(&staff_user("jonas"), stale), Outcome::Superseded);
    fixture.done(&staff_user("jonas"), approve());
    assert_eq!(newest(&fixture, "shop.test").1.decision.unwrap().fields, Claims::only(Claim::Address));
    assert_eq!(fixture.refused(&staff_user("jonas"), refuse(number)), Refusal::RequestDecided { number });
}

#[test]
fn outdated_disclosed_data_is_rejected() {
    let fixture = with_disclosure_staff();
    fixture.done(
        &Actor::System,
        submit_as(&fixture.view(), ("police", RequesterKind::Authority), "shop.test", "crime", NAME),
    );
    let (number, request) = newest(&fixture, "shop.test");
    let registrant = disclosure::find_registrant(&fixture.view(), &request.name).unwrap().unwrap();
    let copy = |fields: Claims| {
        Some(
            disclosure::seal_copy(
                keys().for_repository("main"),
                &request.code,
                [8; NONCE_BYTES],
                &registrant,
                fields,
            )
            .unwrap(),
        )
    };
    let wrong = [None, copy(Claims::ALL)];
    for copy in wrong {
        let command = propose(number, &request.code, NAME, copy);
        assert_eq!(fixture.run(&staff_user("maria"), command), Outcome::Superseded);
    }
    // the registrant's data changes between the copy and the decision
    let old = propose(number, &request.code, NAME, copy(NAME));
    fixture.done(
        &ALPHA,
        update_contact(&fixture, "reg-1", &ContactData { email: "new@example.com".into(), ..contact_data() }),
    );
    assert_eq!(fixture.run(&staff_user("maria"), old), Outcome::Superseded);
    fixture.done(&staff_user("maria"), decision(&fixture, "shop.test", NAME, false));
}

#[test]
fn only_nodes_act_for_requesters_and_registrants() {
    let fixture = with_disclosure_staff();
    for by in [ALPHA, operator(), staff_user("maria")] {
        assert_eq!(fixture.refused(&by, submit("rita", "shop.test", "rights", NAME)), Refusal::NotOperator);
    }
    fixture.done(&Actor::System, submit("rita", "shop.test", "rights", NAME));
    let number = newest(&fixture, "shop.test").0;
    let look = || Command::DisclosureReveal(DisclosureReveal { number });
    // staff see nothing of a request before it is confirmed
    assert_eq!(fixture.refused(&staff_user("maria").with_reason("curious"), look()).code(), 2303);
    assert_eq!(fixture.refused(&ALPHA, look()), Refusal::NotOperator);
    let confirm = || Command::DisclosureConfirm(DisclosureConfirm { number });
    assert_eq!(fixture.refused(&staff_user("maria"), confirm()), Refusal::NotOperator);
    fixture.done(&Actor::System, confirm());
    fixture.done(&Actor::System, confirm());
    assert_eq!(fixture.refused(&staff_user("maria"), look()), Refusal::ReasonMissing);
    fixture.done(&staff_user("maria").with_reason("to decide"), look());
}

/// Refusals of disclosure commands: actual and expected.
pub fn refusals() -> Vec<(Refusal, Refusal)> {
    let fixture = with_disclosure_staff();
    fixture.done(&Actor::System, submit("rita", "shop.test", "rights", Claims::ALL));
    let (number, _) = newest(&fixture, "shop.test");
    fixture.done(&Actor::System, Command::DisclosureConfirm(DisclosureConfirm { number }));
    let unknown = account("eve", RequesterKind::Anyone);
    let reason = "authority, csirt or dispute; everybody else needs no account".into();
    let mut cases = vec![
        (
            fixture.refused(&staff_user("maria"), decision(&fixture, "shop.test", Claims::ALL, false)),
            Refusal::FieldNotAllowed { field: "email".into() },
        ),
        (
            fixture.refused(&operator(), decision(&fixture, "shop.test", NAME, false)),
            Refusal::TwoUsersRequired,
        ),
        (
            fixture.refused(&operator().with_reason("a"), unknown),
            Refusal::RequesterInvalid { field: "kind".into(), reason },
        ),
    ];
    for _ in 1..5 {
        fixture.done(&Actor::System, submit("rita", "shop.test", "rights", NAME));
    }
    let sixth = fixture.refused(&Actor::System, submit("rita", "shop.test", "rights", NAME));
    let mistyped = letter("shop.test", "crime", fixture.now().plus_ms(DAY));
    cases.push((fixture.refused(&staff_user("maria"), mistyped), Refusal::ArrivalOutOfRange { max: 180 }));
    cases.push((
        fixture.refused(&staff_user("maria"), secret_letter(&fixture, "crime")),
        Refusal::SecrecyUnavailable,
    ));
    cases.push((sixth, Refusal::TooManyRequests { max: 5 }));
    let hears = served(new_tld("hears", DataModel::Maximum, &[], "HEARS"));
    fixture.operate(create_tld(hears));
    let registrant = Some("reg-1".into());
    fixture.done(&ALPHA, create(registry::domain::DomainCreate { registrant, ..domain("shop.hears") }));
    fixture.done(&Actor::System, submit("omar", "shop.hears", "rights", NAME));
    let (number, _) = newest(&fixture, "shop.hears");
    fixture.done(&Actor::System, Command::DisclosureConfirm(DisclosureConfirm { number }));
    let early = fixture.refused(&staff_user("maria"), decision(&fixture, "shop.hears", NAME, false));
    cases.push((early, Refusal::ObjectionPeriodOpen { until: fixture.now().plus_ms(DAY) }));
    fixture.advance(DAY);
    fixture.done(&staff_user("maria"), refuse(number));
    fixture.done(&staff_user("jonas"), decision(&fixture, "shop.hears", Claims::NONE, true));
    cases.push((fixture.refused(&staff_user("maria"), refuse(number)), Refusal::RequestDecided { number }));
    cases
}

#[test]
fn opening_a_requester_account_needs_approval() {
    let fixture = with_disclosure_staff();
    let open = || account("court", RequesterKind::Authority);
    assert_eq!(fixture.refused(&operator(), open()), Refusal::ReasonMissing);
    assert_eq!(
        fixture.refused(&staff_user("maria").with_reason("called back"), open()),
        Refusal::ApprovalRequired
    );
    assert_eq!(
        fixture.refused(&operator().with_reason("a"), account("police", RequesterKind::Csirt)).reason(),
        "exists"
    );
    let anyone = account("eve", RequesterKind::Anyone);
    assert_eq!(fixture.refused(&operator().with_reason("a"), anyone).reason(), "requester_invalid");
}

#[test]
fn documents_are_deleted_after_retention() {
    let fixture = with_disclosure_staff();
    fixture.done(
        &Actor::System,
        submit_as(&fixture.view(), ("police", RequesterKind::Authority), "shop.test", "crime", NAME),
    );
    fixture.done(&staff_user("maria"), decision(&fixture, "shop.test", NAME, false));
    let papers = || newest(&fixture, "shop.test").1.documents;
    assert!(papers().copy.is_some() && papers().reason.is_some());
    fixture.advance(7 * DAY);
    while fixture.tick(500).1 {}
    assert!(papers().copy.is_none() && papers().application.is_some());
    fixture.advance(3 * 366 * DAY);
    while fixture.tick(500).1 {}
    assert_eq!(papers(), disclosure::DisclosureDocuments::default());
    assert_eq!(newest(&fixture, "shop.test").1.state(), DisclosureState::Granted);
}

#[test]
fn closing_an_account_ends_its_token_for_good() {
    let fixture = with_disclosure_staff();
    let by = operator().with_reason("a letter");
    let token = || {
        fixture.view().get(&registry::engine::tables::REQUESTER, &"police".to_owned()).unwrap().unwrap().token
    };
    let replace =
        || Command::RequesterToken(disclosure::RequesterToken { name: "police".into(), token: [9; 32] });
    fixture.done(&by, replace());
    assert_eq!(token(), [9; 32]);
    fixture.done(&by, Command::RequesterClose(disclosure::RequesterClose { name: "police".into() }));
    assert!(matches!(fixture.run(&by, replace()), Outcome::Refused(_)));
    assert_eq!(token(), [0; 32]);
}

#[test]
fn a_letter_is_due_from_its_arrival_and_gets_only_the_warnings_that_are_left() {
    let fixture = with_disclosure_staff();
    let hour = DAY / 24;
    for (age_hours, next_warning_hours) in
        [(0, Some(24)), (30, Some(18)), (48, Some(24)), (72, None), (2000, None)]
    {
        let arrived = fixture.now().plus_ms(-age_hours * hour);
        fixture.done(&staff_user("maria"), letter("shop.test", "crime", arrived));
        let (_, request) = newest(&fixture, "shop.test");
        assert_eq!(request.due(), Some(arrived.plus_ms(3 * DAY)));
        let expected = next_warning_hours.map(|hours| fixture.now().plus_ms(hours * hour));
        assert_eq!(request.next_task().map(|task| task.at), expected, "{age_hours}");
        let has_alert = fixture.events().iter().any(|event| matches!(event, Event::StaffAlert(_)));
        assert_eq!(has_alert, age_hours > 0, "{age_hours}");
    }

    // East of UTC, today begins in the future.
    fixture.done(&staff_user("maria"), letter("shop.test", "crime", fixture.now().plus_ms(13 * hour)));
    assert_eq!(newest(&fixture, "shop.test").1.received, Some(fixture.now()));
    assert_eq!(fixture.refused(&ALPHA, letter("shop.test", "crime", fixture.now())), Refusal::NotOperator);
}

#[test]
fn a_user_decides_each_letter_and_only_the_registrant_gets_mail() {
    let fixture = with_disclosure_staff();
    let recipients = || {
        let notices = fixture.last_row().events.into_iter().flat_map(|event| match event {
            Event::Mail(mail) => mail.notices,
            _ => Vec::new(),
        });
        Vec::from_iter(notices.map(|notice| notice.to))
    };

    // An account would get this data at once.
    fixture.done(&staff_user("maria"), letter("shop.test", "dispute", fixture.now()));
    assert_eq!(newest(&fixture, "shop.test").1.state(), DisclosureState::Open);
    fixture.done(&staff_user("maria"), decision(&fixture, "shop.test", NAME, false));
    assert_eq!(newest(&fixture, "shop.test").1.state(), DisclosureState::Granted);
    let told = recipients();
    assert!(told.len() == 1 && !matches!(told[0], MailRecipient::Requester { .. }), "{told:?}");

    fixture.done(&staff_user("maria"), letter("shop.test", "curiosity", fixture.now()));
    assert_eq!(newest(&fixture, "shop.test").1.state(), DisclosureState::Refused);
    assert_eq!(recipients(), []);
}

/// The registrant of `shop.test` can object to a request on the ground `dispute`.
pub fn with_objections() -> Fixture {
    let fixture = add_disclosure_staff(Fixture::new());
    let mut policy = fixture.stored_tld("test").policy;
    policy.disclosure[1].tell = NotifyWhen::Before;
    fixture.operate(set_policy(&fixture, "test", policy));
    fixture
}

#[test]
fn a_registrant_can_object_to_a_letter_that_an_account_would_get_at_once() {
    let fixture = with_objections();
    fixture.done(&staff_user("maria"), letter("shop.test", "dispute", fixture.now()));
    assert!(newest(&fixture, "shop.test").1.objection_period.is_some());
}

fn secret_letter(fixture: &Fixture, ground: &str) -> Command {
    let Command::DisclosureEnter(mut enter) = letter("shop.test", ground, fixture.now()) else {
        unreachable!()
    };
    enter.wants_secrecy = true;
    Command::DisclosureEnter(enter)
}

#[test]
fn secrecy_that_would_not_be_kept_is_refused() {
    let fixture = with_disclosure_staff();
    let assert_outcome = |expected: Option<Refusal>| {
        // Staff decide the first ground. The second discloses at once, as over RDAP.
        for ground in ["crime", "dispute"] {
            let account = ("police", RequesterKind::Authority);
            let Command::DisclosureSubmit(mut request) =
                submit_as(&fixture.view(), account, "shop.test", ground, NAME)
            else {
                unreachable!()
            };
            request.wants_secrecy = true;
            for (by, command) in [
                (Actor::System, Command::DisclosureSubmit(request)),
                (staff_user("maria"), secret_letter(&fixture, ground)),
            ] {
                match &expected {
                    Some(refusal) => assert_eq!(fixture.refused(&by, command), *refusal),
                    None => drop(fixture.done(&by, command)),
                }
            }
        }
    };
    assert_outcome(Some(Refusal::SecrecyUnavailable));

    let mut policy = fixture.stored_tld("test").policy;
    policy.disclosure[0].tell = NotifyWhen::Later;
    policy.disclosure[1].tell = NotifyWhen::Later;
    fixture.operate(set_policy(&fixture, "test", policy));
    assert_outcome(None);

    let settings = RepositorySettings { quiet_days: 0, ..RepositorySettings::default() };
    fixture.operate(Command::SettingsSet(Box::new(SettingsSet { settings })));
    assert_outcome(Some(Refusal::SecrecyUnavailable));

    // A request that was accepted before can only be rejected now.
    let view = fixture.view();
    let mut requests = view.range(&DISCLOSURE, ..).map(Result::unwrap);
    let (number, open) = requests.find(|(_, request)| request.decision.is_none()).unwrap();
    let grant = decision_on(&view, (number, &open), NAME, false);
    assert_eq!(fixture.refused(&staff_user("maria"), grant), Refusal::SecrecyUnavailable);
    fixture.done(&staff_user("maria"), refuse(number));
}
