//! The disclosure commands, and their steps and facts in the scenarios.

use crate::{
    fixture::*,
    scenario_parser::{Step, sorted},
};
use registry::{
    Actor, Command, DisclosureId, Outcome, Reply, Staff, Timestamp,
    auth::{Role, UserAdd},
    crypto::seal::NONCE_BYTES,
    disclosure,
    disclosure::{
        CollectionCode, DisclosedData, DisclosureApplication, DisclosureApprove, DisclosureCollect,
        DisclosureConfirm, DisclosureObjection, DisclosurePropose, DisclosureRequest, DisclosureState,
        DisclosureSubmit, DocumentKind, Requester, RequesterOpen,
    },
    engine::tables::DISCLOSURE,
    mail::{MailNotice, MailNoticeKind},
    tld::RequesterKind,
    verification::{Claim, Claims},
};
use std::collections::BTreeMap;
use storage::{Read, View};

/// The code that a requester was shown.
fn code(who: &str, name: &str) -> String {
    format!("{who} {name}")
}

fn application(who: &str) -> DisclosureApplication {
    let email = format!("{who}@example.net");
    DisclosureApplication { name: who.into(), email, reason: "a reason".into(), language: "en".into() }
}

/// A request of somebody without an account.
pub fn submit(who: &str, name: &str, ground: &str, fields: Claims) -> Command {
    let keys = keys();
    let code = CollectionCode::hash(&code(who, name));
    let sealed = disclosure::seal(
        keys.for_repository("main"),
        &code,
        DocumentKind::Application,
        [6; NONCE_BYTES],
        &application(who),
    );
    let hash = disclosure::address_hash(keys.for_repository("main"), &application(who).email).unwrap();
    Command::DisclosureSubmit(Box::new(DisclosureSubmit {
        requester: Requester::Individual(hash),
        name: name.into(),
        legal_basis: ground.into(),
        fields,
        is_urgent: false,
        wants_secrecy: false,
        code,
        application: sealed.unwrap(),
        copy: None,
    }))
}

/// The same for an account. If the policy gives data at once, the copy comes with it.
pub fn submit_as(
    view: &View,
    (account, kind): (&str, RequesterKind),
    domain: &str,
    ground: &str,
    fields: Claims,
) -> Command {
    let Command::DisclosureSubmit(mut new) = submit(account, domain, ground, fields) else { unreachable!() };
    new.requester = Requester::Account(account.into());
    let needed = disclosure::automatic_disclosure(view, &name(domain), kind, ground, fields).unwrap();
    new.copy = needed.map(|(registrant, fields)| {
        disclosure::seal_copy(keys().for_repository("main"), &new.code, [8; NONCE_BYTES], &registrant, fields)
            .unwrap()
    });
    Command::DisclosureSubmit(new)
}

pub fn propose(
    number: DisclosureId,
    code: &CollectionCode,
    fields: Claims,
    copy: Option<DisclosedData>,
) -> Command {
    let reason = disclosure::seal(
        keys().for_repository("main"),
        code,
        DocumentKind::Reason,
        [7; NONCE_BYTES],
        "so it is",
    )
    .unwrap();
    Command::DisclosurePropose(Box::new(DisclosurePropose { number, fields, reason, copy }))
}

pub fn account(name: &str, kind: RequesterKind) -> Command {
    let owner =
        disclosure::seal_account(keys().for_repository("main"), name, [9; NONCE_BYTES], &application(name))
            .unwrap();
    let (name, organisation) = (name.to_owned(), format!("Office of {name}"));
    Command::RequesterOpen(Box::new(RequesterOpen { name, kind, organisation, token: [1; 32], owner }))
}

pub fn staff_user(who: &str) -> Actor {
    Actor::Operator { who: Staff::User(who.into()), reason: "".into() }
}

fn find(fixture: &Fixture, domain: &str) -> Option<(DisclosureId, DisclosureRequest)> {
    let view = fixture.view();
    view.range_rev(&DISCLOSURE, ..).map(Result::unwrap).find(|(_, request)| request.name == name(domain))
}

/// The newest request for a name.
pub fn newest(fixture: &Fixture, domain: &str) -> (DisclosureId, DisclosureRequest) {
    find(fixture, domain).unwrap_or_else(|| panic!("no request for {domain}"))
}

/// A decision of a user, with what the accepting node adds.
pub fn decision(fixture: &Fixture, domain: &str, fields: Claims, is_approval: bool) -> Command {
    let (number, request) = newest(fixture, domain);
    decision_on(&fixture.view(), (number, &request), fields, is_approval)
}

pub fn decision_on(
    view: &View,
    (number, request): (DisclosureId, &DisclosureRequest),
    fields: Claims,
    is_approval: bool,
) -> Command {
    let fields = match &request.proposal {
        Some(proposal) if is_approval => proposal.fields,
        _ => fields,
    };
    let registrant = disclosure::find_registrant(view, &request.name).unwrap().filter(|_| !fields.is_empty());
    let copy = registrant.map(|registrant| {
        disclosure::seal_copy(
            keys().for_repository("main"),
            &request.code,
            [8; NONCE_BYTES],
            &registrant,
            fields,
        )
        .unwrap()
    });
    if is_approval {
        let proposed = request.proposal.as_ref().map_or(Timestamp(0), |proposal| proposal.at);
        return Command::DisclosureApprove(Box::new(DisclosureApprove { number, proposed, copy }));
    }
    propose(number, &request.code, fields, copy)
}

/// The requesters that have an account.
pub type Accounts = BTreeMap<String, RequesterKind>;

/// Opens the accounts of the scenarios, and adds two users who handle disclosures.
pub fn open(fixture: &Fixture, accounts: &Accounts) {
    for (name, kind) in accounts {
        fixture.done(&operator().with_reason("called back"), account(name, *kind));
    }
    for name in ["maria", "jonas"] {
        let user = UserAdd {
            name: name.into(),
            role: Role::DisclosureDesk,
            registrar: None,
            until: None,
            certificate: None,
            language: "en".into(),
            password: Some(password(name)),
            totp_secret: None,
            is_program: false,
        };
        fixture.operate(Command::UserAdd(Box::new(user)));
    }
}

pub fn claims(words: Option<Vec<String>>) -> Claims {
    words.unwrap_or_default().iter().map(|word| word.parse::<Claim>().unwrap()).collect()
}

/// Executes a step of a scenario. `None`: it is not about disclosure.
pub fn execute(fixture: &Fixture, accounts: &Accounts, step: &Step) -> Option<u16> {
    let by = step.text("by")?;
    let domain = step.text("name")?;
    let who = || staff_user(step.text("who").unwrap());
    let (author, command) = match step.text("do")? {
        "ask" => {
            let ground = step.text("ground").unwrap();
            let fields = claims(step.list("fields"));
            let account = accounts.get(by).map(|kind| (by, *kind));
            let Command::DisclosureSubmit(mut new) = (match account {
                Some(account) => submit_as(&fixture.view(), account, domain, ground, fields),
                None => submit(by, domain, ground, fields),
            }) else {
                unreachable!()
            };
            (new.is_urgent, new.wants_secrecy) = (step.is("urgent"), step.is("quiet"));
            (Actor::System, Command::DisclosureSubmit(new))
        }
        // the link of a request that is gone leads to none
        "confirm" if domain.contains('.') => {
            let number = find(fixture, domain).map_or(DisclosureId::NONE, |(number, _)| number);
            (Actor::System, Command::DisclosureConfirm(DisclosureConfirm { number }))
        }
        "propose" if step.is("refuse") => (who(), decision(fixture, domain, Claims::NONE, false)),
        "propose" => (who(), decision(fixture, domain, claims(step.list("grant")), false)),
        "approve" => (who(), decision(fixture, domain, Claims::NONE, true)),
        "object" => {
            let (number, request) = newest(fixture, domain);
            let registrant = request.objection_period.unwrap().registrant;
            (
                Actor::System,
                Command::DisclosureObjection(Box::new(DisclosureObjection {
                    number,
                    registrant,
                    text: None,
                })),
            )
        }
        "collect" => {
            let text = step.text("secret").map_or_else(|| code(by, domain), str::to_owned);
            let collect =
                DisclosureCollect { number: newest(fixture, domain).0, code: CollectionCode::hash(&text) };
            (Actor::System, Command::DisclosureCollect(collect))
        }
        _ => return None,
    };
    Some(match fixture.run(&author, command) {
        Outcome::Done(Reply::Disclosure { state, .. }) => match state {
            DisclosureState::Unconfirmed | DisclosureState::Open | DisclosureState::Proposed => 1001,
            _ => 1000,
        },
        Outcome::Done(Reply::CodeChecked { is_right: false, .. }) => 2202,
        Outcome::Done(_) => 1000,
        Outcome::Refused(no) => no.code(),
        other => panic!("{other:?}"),
    })
}

/// A notice to a requester in the scenarios' notation. `None`: it goes to a registrant.
pub fn words(view: &View, mail_notice: &MailNotice) -> Option<String> {
    let of = |number| disclosure::by_number(view, number).unwrap().unwrap();
    match mail_notice.kind {
        MailNoticeKind::Confirm { request } => Some(format!("{} confirm", requester_name(&of(request)))),
        MailNoticeKind::Decision { request } => {
            Some(format!("{} {}", requester_name(&of(request)), of(request).state().as_str()))
        }
        _ => None,
    }
}

/// Compares what a step says about the newest request for a name, and about the log of a registrant.
pub fn compare(fixture: &Fixture, step: &Step, location: &str) {
    if let Some(expected) = step.sorted("log") {
        assert_eq!(log(fixture, step.text("holder").unwrap()), expected, "log, {location}");
    }
    if !["request", "due", "granted"].iter().any(|fact| step.has(fact)) {
        return;
    }
    let (_, request) = newest(fixture, step.text("see").or_else(|| step.text("name")).unwrap());
    if let Some(expected) = step.text("request") {
        assert_eq!(request.state().as_str(), expected, "request, {location}");
    }
    if let Some(expected) = step.text("due") {
        assert_eq!(request.due(), Timestamp::parse(expected), "due, {location}");
    }
    if let Some(expected) = step.list("granted") {
        let answer = request.decision.unwrap();
        assert_eq!(answer.fields, claims(Some(expected)), "granted, {location}");
        let copy = request.documents.copy.unwrap();
        let copy: disclosure::DisclosedFields =
            disclosure::open(keys().for_repository("main"), &request.code, DocumentKind::Data, &copy)
                .unwrap();
        assert_eq!(copy.into_iter().map(|(field, _)| field).collect::<Claims>(), answer.fields, "{location}");
    }
}

/// What a registrant reads about disclosures.
fn log(fixture: &Fixture, registrant: &str) -> Vec<String> {
    let (id, _) = registry::contact::by_handle(&fixture.view(), registrant).unwrap().unwrap();
    let line = |(_, request): (DisclosureId, DisclosureRequest)| {
        let fields: Vec<_> = request.decision.as_ref().unwrap().fields.iter().map(Claim::as_str).collect();
        format!("{} {} {}", requester_name(&request), request.legal_basis, fields.join("+"))
    };
    sorted(
        disclosure::list_disclosed(&fixture.view(), id, fixture.now())
            .unwrap()
            .into_iter()
            .map(line)
            .collect(),
    )
}

/// The requester's own name.
fn requester_name(request: &DisclosureRequest) -> String {
    let petition = request.documents.application.as_ref().unwrap();
    let petition: DisclosureApplication =
        disclosure::open(keys().for_repository("main"), &request.code, DocumentKind::Application, petition)
            .unwrap();
    petition.name
}
