//! The disclosure desk: its commands in random histories, and what no story says.

pub use crate::player::desk::{account, ask};
use crate::{
    kit::*,
    people::add,
    player::desk::{ask_as, decision, decision_on, desk, name, newest, propose},
};
use registry::{
    Actor, Outcome, Refusal, Verb,
    contact::ContactData,
    disclosure::{
        self, Code, DisclosureCollect, DisclosureConfirm, DisclosureLook, DisclosureObject, Request, State,
    },
    due::Object,
    person::Role,
    seal::NONCE,
    tables::{REQUEST, REQUEST_HOLDER, REQUEST_OF, REQUEST_OPEN},
    tld::{self, DataModel, Ground, Policy, Tell, TldCreate, Who},
    verification::{Claim, Claims},
};
use storage::{Read, View};

const NAME: Claims = Claims::only(Claim::Name);

pub fn refuse(number: u64) -> Verb {
    propose(number, &Code::of(""), Claims::NONE, None)
}

/// How many kinds of commands [`random`] can create.
pub const VERBS: usize = 8;
/// Commands and steps of time that random histories must reach. They seldom hear a holder or wait half a year; the stories do.
pub const WORDS: [&str; 9] = [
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

/// A zone with holders discloses their data: to police alone, and to everybody by two people who hear the holder first.
pub fn served(mut zone: TldCreate) -> TldCreate {
    if zone.policy.data == DataModel::Maximum {
        let row = |who, ground: &str, people, tell| Ground {
            who,
            ground: ground.into(),
            fields: Claim::ALL.into(),
            people,
            tell,
        };
        zone.policy.disclosure = vec![
            row(Who::Authority, "crime", 1, Tell::Later),
            row(Who::Authority, "dispute", 0, Tell::After),
            row(Who::Anyone, "rights", 2, Tell::Before),
            row(Who::Anyone, "security", 2, Tell::After),
        ];
    }
    zone
}

/// The account that exists from the start.
pub fn first() -> impl Iterator<Item = (Actor, Verb)> {
    [(operator().because("called back"), account("police", Who::Authority))].into_iter()
}

/// Leads the newest request of a person one step further.
fn further(object: usize, view: &View) -> (Actor, Verb) {
    let mut all = view.range_rev(&REQUEST, ..).map(Result::unwrap);
    let newest = all.find(|(_, request)| request.who == Who::Anyone && request.answer.is_none());
    let Some((number, request)) = newest else {
        return (Actor::System, ask("rita", ["a.test", "b.test"][object % 2], "security", NAME));
    };
    match request.state() {
        State::Unconfirmed => (Actor::System, Verb::DisclosureConfirm(DisclosureConfirm { number })),
        State::Proposed => (crate::people::staff("bob"), decision_on(view, (number, &request), NAME, true)),
        _ => (crate::people::staff("ada"), decision_on(view, (number, &request), NAME, false)),
    }
}

/// A command about requests that has a good chance of success, and its author.
pub fn random(number: usize, object: usize, view: &View) -> (Actor, Verb) {
    if number < 5 && number != 1 && object < 5 {
        return further(object, view);
    }
    let domain = ["a.test", "b.test", "a.test", "free.test"][object % 4];
    let all = || view.range_rev(&REQUEST, ..).map(Result::unwrap);
    let by = |is: fn(&Request) -> bool| all().find(|(_, request)| is(request)).or_else(|| all().next());
    let (number_of, request) = match number {
        2 => by(|r| r.state() == State::Unconfirmed),
        4 => by(|r| r.state() == State::Proposed),
        5 => by(|r| r.hearing.is_some() && r.answer.is_none()),
        6 => by(|r| r.papers.copy.is_some()),
        _ => by(|r| r.state() == State::Open),
    }
    .map_or((0, None), |(number, request)| (number, Some(request)));
    let fields = [NAME, Claims::ALL][object % 2];
    let staff = crate::people::staff(["ada", "bob"][object % 2]);
    let verb = match (number, request) {
        (0, _) => ask(["rita", "omar"][object % 2], domain, ["security", "rights"][object / 4], fields),
        (1, _) | (_, None) => {
            let ground = ["crime", "dispute"][object / 4];
            let Verb::DisclosureAsk(mut new) =
                ask_as(view, ("police", Who::Authority), domain, ground, fields)
            else {
                unreachable!()
            };
            new.wants_silence = object < 2;
            Verb::DisclosureAsk(new)
        }
        (2, _) => Verb::DisclosureConfirm(DisclosureConfirm { number: number_of }),
        (3, Some(request)) => return (staff, decision_on(view, (number_of, &request), fields, false)),
        (4, Some(request)) => return (staff, decision_on(view, (number_of, &request), fields, true)),
        (5, Some(request)) => {
            let holder = request.hearing.map_or(0, |hearing| hearing.holder);
            Verb::DisclosureObject(Box::new(DisclosureObject { number: number_of, holder, text: None }))
        }
        (6, Some(request)) => {
            let code = if object < 5 { request.code } else { Code::of("wrong") };
            Verb::DisclosureCollect(DisclosureCollect { number: number_of, code })
        }
        _ => return (staff, Verb::DisclosureLook(DisclosureLook { number: number_of })),
    };
    (Actor::System, verb)
}

/// The rows that requests must have in the table of deadlines.
pub fn steps(view: &View) -> Vec<(i64, u8, Object)> {
    view.range(&REQUEST, ..)
        .map(Result::unwrap)
        .filter_map(|(number, request)| request.next().map(|next| next.key(&Object::Request(number))))
        .collect()
}

/// Checks what must be true in every state.
pub fn assert_consistent(view: &View) {
    let requests: Vec<_> = view.range(&REQUEST, ..).map(Result::unwrap).collect();
    let open = requests.iter().filter(|(_, request)| request.answer.is_none());
    assert_eq!(view.keys(&REQUEST_OF, ..).count(), open.clone().count());
    let received = open.filter(|(_, request)| request.received.is_some()).count();
    assert_eq!(view.keys(&REQUEST_OPEN, ..).count(), received);
    let held = requests.iter().filter(|(_, request)| request.holder().is_some()).count();
    assert_eq!(view.keys(&REQUEST_HOLDER, ..).count(), held);
    // nothing is given that was not asked for, allowed, and decided by as many people as the policy wants
    for (number, request) in &requests {
        let Some(answer) = &request.answer else { continue };
        assert!(answer.fields.without(request.allowed()).is_empty(), "request {number}");
        let people = request.terms.as_ref().map_or(0, |terms| usize::from(terms.people));
        assert!(answer.fields.is_empty() || answer.people.len() == people, "request {number}");
        assert!(answer.people.len() < 2 || answer.people[0] != answer.people[1], "request {number}");
    }
}

/// A registry with a holder, an account, two people of the desk, and a name that two people decide about.
fn open_desk() -> Kit {
    let kit = Kit::new().with_contacts();
    let row = |who, ground: &str, fields: Claims, people| Ground {
        who,
        ground: ground.into(),
        fields: fields.iter().collect(),
        people,
        tell: Tell::After,
    };
    let old = tld::by_name(&kit.view(), &name("test")).unwrap().unwrap().policy;
    let disclosure = vec![
        row(Who::Authority, "crime", Claims::ALL, 1),
        row(Who::Anyone, "rights", NAME.and(Claims::only(Claim::Address)), 2),
    ];
    kit.done(&operator(), set_policy(&kit, "test", Policy { disclosure, ..old }));
    kit.done(&ALPHA, create(thick("shop.test")));
    kit.done(&operator().because("called back"), account("police", Who::Authority));
    ["maria", "jonas"].iter().for_each(|who| drop(kit.done(&operator(), add(who, Role::Desk))));
    kit
}

#[test]
fn the_second_person_is_another_one_with_a_name() {
    let kit = open_desk();
    kit.done(&Actor::System, ask("rita", "shop.test", "rights", Claims::ALL));
    let (number, _) = newest(&kit, "shop.test");
    kit.done(&Actor::System, Verb::DisclosureConfirm(DisclosureConfirm { number }));
    let grant = |fields: Claims| decision(&kit, "shop.test", fields, false);
    assert_eq!(kit.refused(&operator(), grant(NAME)), Refusal::SecondPerson);
    assert_eq!(
        kit.refused(&desk("maria"), grant(Claims::only(Claim::Phone))),
        Refusal::FieldNotAllowed { field: "phone".into() }
    );
    kit.done(&desk("maria"), grant(NAME));
    let approve = || decision(&kit, "shop.test", Claims::NONE, true);
    for by in [desk("maria"), operator(), desk("maria").because("another reason")] {
        assert_eq!(kit.refused(&by, approve()), Refusal::SecondPerson);
    }
    // a newer proposal is another one, also for whoever has read the first
    let stale = approve();
    kit.pass(SECOND);
    kit.done(&desk("maria"), grant(Claims::only(Claim::Address)));
    assert_eq!(kit.run(&desk("jonas"), stale), Outcome::Superseded);
    kit.done(&desk("jonas"), approve());
    assert_eq!(newest(&kit, "shop.test").1.answer.unwrap().fields, Claims::only(Claim::Address));
    assert_eq!(kit.refused(&desk("jonas"), refuse(number)), Refusal::RequestAnswered { number });
}

#[test]
fn a_copy_of_other_data_is_not_taken() {
    let kit = open_desk();
    kit.done(&Actor::System, ask_as(&kit.view(), ("police", Who::Authority), "shop.test", "crime", NAME));
    let (number, request) = newest(&kit, "shop.test");
    let holder = disclosure::holder(&kit.view(), &request.name).unwrap().unwrap();
    let copy = |fields: Claims| {
        Some(disclosure::copy((&keys(), "main"), &request.code, [8; NONCE], &holder, fields).unwrap())
    };
    let wrong = [None, copy(Claims::ALL)];
    for copy in wrong {
        let verb = propose(number, &request.code, NAME, copy);
        assert_eq!(kit.run(&desk("maria"), verb), Outcome::Superseded);
    }
    // the holder's data changes between the copy and the decision
    let old = propose(number, &request.code, NAME, copy(NAME));
    kit.done(
        &ALPHA,
        update_contact(&kit, "reg-1", &ContactData { email: "new@example.com".into(), ..person() }),
    );
    assert_eq!(kit.run(&desk("maria"), old), Outcome::Superseded);
    kit.done(&desk("maria"), decision(&kit, "shop.test", NAME, false));
}

#[test]
fn only_nodes_act_for_requesters_and_holders() {
    let kit = open_desk();
    for by in [ALPHA, operator(), desk("maria")] {
        assert_eq!(kit.refused(&by, ask("rita", "shop.test", "rights", NAME)), Refusal::NotOperator);
    }
    kit.done(&Actor::System, ask("rita", "shop.test", "rights", NAME));
    let number = newest(&kit, "shop.test").0;
    let look = || Verb::DisclosureLook(DisclosureLook { number });
    // staff see nothing of a request before it is confirmed
    assert_eq!(kit.refused(&desk("maria").because("curious"), look()).code(), 2303);
    assert_eq!(kit.refused(&ALPHA, look()), Refusal::NotOperator);
    let confirm = || Verb::DisclosureConfirm(DisclosureConfirm { number });
    assert_eq!(kit.refused(&desk("maria"), confirm()), Refusal::NotOperator);
    kit.done(&Actor::System, confirm());
    kit.done(&Actor::System, confirm());
    assert_eq!(kit.refused(&desk("maria"), look()), Refusal::ReasonMissing);
    kit.done(&desk("maria").because("to decide"), look());
}

/// Refusals of the desk: what happened, and what should.
pub fn refusals() -> Vec<(Refusal, Refusal)> {
    let kit = open_desk();
    kit.done(&Actor::System, ask("rita", "shop.test", "rights", Claims::ALL));
    let (number, _) = newest(&kit, "shop.test");
    kit.done(&Actor::System, Verb::DisclosureConfirm(DisclosureConfirm { number }));
    let unknown = account("eve", Who::Anyone);
    let why = "authority, csirt or dispute; everybody else needs no account".into();
    let mut cases = vec![
        (
            kit.refused(&desk("maria"), decision(&kit, "shop.test", Claims::ALL, false)),
            Refusal::FieldNotAllowed { field: "email".into() },
        ),
        (kit.refused(&operator(), decision(&kit, "shop.test", NAME, false)), Refusal::SecondPerson),
        (
            kit.refused(&operator().because("a"), unknown),
            Refusal::RequesterInvalid { field: "kind".into(), why },
        ),
    ];
    for _ in 1..5 {
        kit.done(&Actor::System, ask("rita", "shop.test", "rights", NAME));
    }
    let sixth = kit.refused(&Actor::System, ask("rita", "shop.test", "rights", NAME));
    cases.push((sixth, Refusal::TooManyRequests { most: 5 }));
    let hears = served(zone("hears", DataModel::Maximum, &[], "HEARS"));
    kit.done(&operator(), create_tld(hears));
    let registrant = Some("reg-1".into());
    kit.done(&ALPHA, create(registry::domain::DomainCreate { registrant, ..domain("shop.hears") }));
    kit.done(&Actor::System, ask("omar", "shop.hears", "rights", NAME));
    let (number, _) = newest(&kit, "shop.hears");
    kit.done(&Actor::System, Verb::DisclosureConfirm(DisclosureConfirm { number }));
    let early = kit.refused(&desk("maria"), decision(&kit, "shop.hears", NAME, false));
    cases.push((early, Refusal::HolderAsked { until: kit.now().plus_ms(DAY) }));
    kit.pass(DAY);
    kit.done(&desk("maria"), refuse(number));
    kit.done(&desk("jonas"), decision(&kit, "shop.hears", Claims::NONE, true));
    cases.push((kit.refused(&desk("maria"), refuse(number)), Refusal::RequestAnswered { number }));
    cases
}

#[test]
fn nobody_opens_an_account_alone() {
    let kit = open_desk();
    let open = || account("court", Who::Authority);
    assert_eq!(kit.refused(&operator(), open()), Refusal::ReasonMissing);
    assert_eq!(kit.refused(&desk("maria").because("called back"), open()), Refusal::SecondPersonNeeded);
    assert_eq!(kit.refused(&operator().because("a"), account("police", Who::Csirt)).reason(), "exists");
    let anyone = account("eve", Who::Anyone);
    assert_eq!(kit.refused(&operator().because("a"), anyone).reason(), "requester_invalid");
}

#[test]
fn what_was_kept_goes_in_time() {
    let kit = open_desk();
    kit.done(&Actor::System, ask_as(&kit.view(), ("police", Who::Authority), "shop.test", "crime", NAME));
    kit.done(&desk("maria"), decision(&kit, "shop.test", NAME, false));
    let papers = || newest(&kit, "shop.test").1.papers;
    assert!(papers().copy.is_some() && papers().reason.is_some());
    kit.pass(7 * DAY);
    while kit.tick(500).1 {}
    assert!(papers().copy.is_none() && papers().petition.is_some());
    kit.pass(3 * 366 * DAY);
    while kit.tick(500).1 {}
    assert_eq!(papers(), disclosure::Papers::default());
    assert_eq!(newest(&kit, "shop.test").1.state(), State::Granted);
}
