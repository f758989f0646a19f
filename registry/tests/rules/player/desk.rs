//! The commands of the disclosure desk, and its steps and facts in the stories.

use crate::{
    kit::*,
    story::{Step, sorted},
};
use registry::{
    Actor, DomainName, Outcome, Reply, Staff, Timestamp, Verb,
    disclosure::{
        self, Code, Copy, DisclosureApprove, DisclosureAsk, DisclosureCollect, DisclosureConfirm,
        DisclosureObject, DisclosurePropose, Part, Petition, Request, Requester, RequesterOpen, State,
    },
    mail::{Letter, LetterKind},
    person::{PersonAdd, Role},
    seal::NONCE,
    tables::REQUEST,
    tld::Who,
    verification::{Claim, Claims},
};
use std::collections::BTreeMap;
use storage::{Read, View};

pub fn name(text: &str) -> DomainName {
    DomainName::parse(text).unwrap()
}

/// The code that a requester was shown.
fn code(who: &str, name: &str) -> String {
    format!("{who} {name}")
}

fn petition(who: &str) -> Petition {
    let email = format!("{who}@example.net");
    Petition { name: who.into(), email, why: "a reason".into(), language: "en".into() }
}

/// A request of somebody without an account.
pub fn ask(who: &str, name: &str, ground: &str, fields: Claims) -> Verb {
    let keys = keys();
    let code = Code::of(&code(who, name));
    let sealed = disclosure::seal((&keys, "main"), (&code, Part::Petition), [6; NONCE], &petition(who));
    let hash = disclosure::address_hash((&keys, "main"), &petition(who).email).unwrap();
    Verb::DisclosureAsk(Box::new(DisclosureAsk {
        requester: Requester::Person(hash),
        name: name.into(),
        ground: ground.into(),
        fields,
        is_urgent: false,
        wants_silence: false,
        code,
        petition: sealed.unwrap(),
        copy: None,
    }))
}

/// The same for an account. If the policy gives data at once, the copy comes with it.
pub fn ask_as(view: &View, (account, kind): (&str, Who), domain: &str, ground: &str, fields: Claims) -> Verb {
    let Verb::DisclosureAsk(mut new) = ask(account, domain, ground, fields) else { unreachable!() };
    new.requester = Requester::Account(account.into());
    let needed = disclosure::disclosed_at_once(view, &name(domain), (kind, ground, fields)).unwrap();
    new.copy = needed.map(|(holder, fields)| {
        disclosure::copy((&keys(), "main"), &new.code, [8; NONCE], &holder, fields).unwrap()
    });
    Verb::DisclosureAsk(new)
}

pub fn propose(number: u64, code: &Code, fields: Claims, copy: Option<Copy>) -> Verb {
    let reason = disclosure::seal((&keys(), "main"), (code, Part::Reason), [7; NONCE], "so it is").unwrap();
    Verb::DisclosurePropose(Box::new(DisclosurePropose { number, fields, reason, copy }))
}

pub fn account(name: &str, kind: Who) -> Verb {
    let owner = disclosure::seal_account((&keys(), "main"), name, [9; NONCE], &petition(name)).unwrap();
    let (name, organisation) = (name.to_owned(), format!("Office of {name}"));
    Verb::RequesterOpen(Box::new(RequesterOpen { name, kind, organisation, token: [1; 32], owner }))
}

pub fn desk(who: &str) -> Actor {
    Actor::Operator { who: Staff::Person(who.into()), reason: "".into() }
}

fn find(kit: &Kit, domain: &str) -> Option<(u64, Request)> {
    let view = kit.view();
    view.range_rev(&REQUEST, ..).map(Result::unwrap).find(|(_, request)| request.name == name(domain))
}

/// The newest request for a name.
pub fn newest(kit: &Kit, domain: &str) -> (u64, Request) {
    find(kit, domain).unwrap_or_else(|| panic!("no request for {domain}"))
}

/// A decision of a person, with what the accepting node adds.
pub fn decision(kit: &Kit, domain: &str, fields: Claims, is_approval: bool) -> Verb {
    let (number, request) = newest(kit, domain);
    decision_on(&kit.view(), (number, &request), fields, is_approval)
}

pub fn decision_on(
    view: &View,
    (number, request): (u64, &Request),
    fields: Claims,
    is_approval: bool,
) -> Verb {
    let fields = match &request.proposal {
        Some(proposal) if is_approval => proposal.fields,
        _ => fields,
    };
    let holder = disclosure::holder(view, &request.name).unwrap().filter(|_| !fields.is_empty());
    let copy = holder.map(|holder| {
        disclosure::copy((&keys(), "main"), &request.code, [8; NONCE], &holder, fields).unwrap()
    });
    if is_approval {
        let proposed = request.proposal.as_ref().map_or(Timestamp(0), |proposal| proposal.at);
        return Verb::DisclosureApprove(Box::new(DisclosureApprove { number, proposed, copy }));
    }
    propose(number, &request.code, fields, copy)
}

/// The requesters that have an account.
pub type Accounts = BTreeMap<String, Who>;

/// Opens the accounts of the stories, and lets two people work at the desk.
pub fn open(kit: &Kit, accounts: &Accounts) {
    for (name, kind) in accounts {
        kit.done(&operator().because("called back"), account(name, *kind));
    }
    for name in ["maria", "jonas"] {
        let person = PersonAdd {
            name: name.into(),
            role: Role::Desk,
            registrar: None,
            until: None,
            certificate: None,
            language: "en".into(),
            password: Some(password(name)),
            code_secret: None,
        };
        kit.done(&operator(), Verb::PersonAdd(Box::new(person)));
    }
}

pub fn claims(words: Option<Vec<String>>) -> Claims {
    words.unwrap_or_default().iter().map(|word| word.parse::<Claim>().unwrap()).collect()
}

/// Carries out a step of a story. `None`: it is not about requests for data.
pub fn carry_out(kit: &Kit, accounts: &Accounts, step: &Step) -> Option<u16> {
    let (by, domain) = (step.text("by")?, step.text("name")?);
    let who = || desk(step.text("who").unwrap());
    let (author, verb) = match step.text("do")? {
        "ask" => {
            let (ground, fields) = (step.text("ground").unwrap(), claims(step.list("fields")));
            let account = accounts.get(by).map(|kind| (by, *kind));
            let Verb::DisclosureAsk(mut new) = (match account {
                Some(account) => ask_as(&kit.view(), account, domain, ground, fields),
                None => ask(by, domain, ground, fields),
            }) else {
                unreachable!()
            };
            (new.is_urgent, new.wants_silence) = (step.is("urgent"), step.is("quiet"));
            (Actor::System, Verb::DisclosureAsk(new))
        }
        // the link of a request that is gone leads to none
        "confirm" if domain.contains('.') => {
            let number = find(kit, domain).map_or(0, |(number, _)| number);
            (Actor::System, Verb::DisclosureConfirm(DisclosureConfirm { number }))
        }
        "propose" if step.is("refuse") => (who(), decision(kit, domain, Claims::NONE, false)),
        "propose" => (who(), decision(kit, domain, claims(step.list("grant")), false)),
        "approve" => (who(), decision(kit, domain, Claims::NONE, true)),
        "object" => {
            let (number, request) = newest(kit, domain);
            let holder = request.hearing.unwrap().holder;
            (Actor::System, Verb::DisclosureObject(Box::new(DisclosureObject { number, holder, text: None })))
        }
        "collect" => {
            let text = step.text("secret").map_or_else(|| code(by, domain), str::to_owned);
            let collect = DisclosureCollect { number: newest(kit, domain).0, code: Code::of(&text) };
            (Actor::System, Verb::DisclosureCollect(collect))
        }
        _ => return None,
    };
    Some(match kit.run(&author, verb) {
        Outcome::Done(Reply::Request { state, .. }) => match state {
            State::Unconfirmed | State::Open | State::Proposed => 1001,
            _ => 1000,
        },
        Outcome::Done(Reply::CodeChecked { is_right: false, .. }) => 2202,
        Outcome::Done(_) => 1000,
        Outcome::Refused(no) => no.code(),
        other => panic!("{other:?}"),
    })
}

/// A letter to a requester in the stories' notation. `None`: it goes to a holder.
pub fn words(view: &View, letter: &Letter) -> Option<String> {
    let of = |number| disclosure::by_number(view, number).unwrap().unwrap();
    match letter.kind {
        LetterKind::Confirm { request } => Some(format!("{} confirm", who(&of(request)))),
        LetterKind::Answer { request } => {
            Some(format!("{} {}", who(&of(request)), of(request).state().word()))
        }
        _ => None,
    }
}

/// Compares what a step says about the newest request for a name, and about the log of a holder.
pub fn compare(kit: &Kit, step: &Step, place: &str) {
    if let Some(expected) = step.sorted("log") {
        assert_eq!(log(kit, step.text("holder").unwrap()), expected, "log, {place}");
    }
    if !["request", "due", "granted"].iter().any(|fact| step.has(fact)) {
        return;
    }
    let (_, request) = newest(kit, step.text("see").or_else(|| step.text("name")).unwrap());
    if let Some(expected) = step.text("request") {
        assert_eq!(request.state().word(), expected, "request, {place}");
    }
    if let Some(expected) = step.text("due") {
        assert_eq!(request.due(), Timestamp::parse(expected), "due, {place}");
    }
    if let Some(expected) = step.list("granted") {
        let answer = request.answer.unwrap();
        assert_eq!(answer.fields, claims(Some(expected)), "granted, {place}");
        let copy = request.papers.copy.unwrap();
        let copy: disclosure::Requested =
            disclosure::open((&keys(), "main"), (&request.code, Part::Copy), &copy).unwrap();
        assert_eq!(copy.into_iter().map(|(field, _)| field).collect::<Claims>(), answer.fields, "{place}");
    }
}

/// What a holder reads about disclosures.
fn log(kit: &Kit, holder: &str) -> Vec<String> {
    let (id, _) = registry::contact::by_handle(&kit.view(), holder).unwrap().unwrap();
    let line = |(_, request): (u64, Request)| {
        let fields: Vec<_> = request.answer.as_ref().unwrap().fields.iter().map(Claim::word).collect();
        format!("{} {} {}", who(&request), request.ground, fields.join("+"))
    };
    sorted(disclosure::disclosed(&kit.view(), id, kit.now()).unwrap().into_iter().map(line).collect())
}

/// The requester's own name.
fn who(request: &Request) -> String {
    let petition = request.papers.petition.as_ref().unwrap();
    let petition: Petition =
        disclosure::open((&keys(), "main"), (&request.code, Part::Petition), petition).unwrap();
    petition.name
}
