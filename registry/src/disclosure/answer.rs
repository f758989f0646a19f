//! Automatic answers. A request needs no staff if the name is not registered, the data is public, the ground is unknown, or
//! the policy requires no review.

use super::{Answer, Copy, HOUR_MS, Hearing, Request, State, send};
use crate::{
    contact::{self, Contact, PublicContact},
    domain,
    mail::LetterKind,
    name::DomainName,
    refusal::{About, Refusal, Stop},
    repository,
    rule::Act,
    tld::{self, Ground, Place, Policy, Tell, Who},
    verification::{Claim, Claims, HolderKind},
};
use storage::{Fault, View};

/// A holder: the number of its contact, and the contact.
pub type Holder = (u64, Contact);

/// What the rules say of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    NotHeld,
    Public,
    Refused,
    /// People decide.
    Open(Ground),
    /// These fields are given at once.
    Granted(Ground, Claims),
}

/// Judges a request by the policy of its zone. `holder`: the present holder of the name.
pub fn judge(
    policy: &Policy,
    holder: Option<&Contact>,
    (who, ground, fields): (Who, &str, Claims),
) -> Verdict {
    let Some(holder) = holder.filter(|_| !policy.disclosure.is_empty()) else { return Verdict::NotHeld };
    let public = holder.public.in_zone(&policy.publish);
    let is_legal = holder.holder.kind == HolderKind::Legal;
    if fields.iter().all(|field| is_public(&public, is_legal, field)) {
        return Verdict::Public;
    }
    let Some(terms) = policy.ground(who, ground) else { return Verdict::Refused };
    let allowed = fields.common(terms.claims());
    match (allowed.is_empty(), terms.people) {
        (true, _) => Verdict::Refused,
        (false, 0) => Verdict::Granted(terms.clone(), allowed),
        (false, _) => Verdict::Open(terms.clone()),
    }
}

/// Whether everybody can see this of a contact.
fn is_public(public: &PublicContact, is_legal: bool, field: Claim) -> bool {
    let Some(postal) = public.preferred() else { return false };
    match field {
        Claim::Name => postal.name.is_some() || (is_legal && postal.org.is_some()),
        Claim::Address => postal.city.is_some(),
        Claim::Email => public.email.is_some(),
        Claim::Phone => public.voice.is_some(),
    }
}

/// The holder of a name now, for whoever prepares a command.
///
/// # Errors
/// A storage fault.
pub fn holder(view: &View, name: &DomainName) -> Result<Option<Holder>, Fault> {
    let registrant = domain::settled(view, name)?.and_then(|domain| domain.registrant);
    registrant.map(|id| Ok((id, contact::linked(view, id)?))).transpose()
}

/// What must be copied before an account's request, because the policy gives data without a decision.
///
/// # Errors
/// A storage fault.
pub fn disclosed_at_once(
    view: &View,
    name: &DomainName,
    asked: (Who, &str, Claims),
) -> Result<Option<(Holder, Claims)>, Fault> {
    let Place::Registrable { tld, .. } = tld::place(view, name)? else { return Ok(None) };
    let Some(holder) = holder(view, name)? else { return Ok(None) };
    match judge(&tld.policy, Some(&holder.1), asked) {
        Verdict::Granted(_, fields) => Ok(Some((holder, fields))),
        _ => Ok(None),
    }
}

fn holder_now(act: &Act<'_>, name: &DomainName) -> Result<Option<Holder>, Stop> {
    let registrant = domain::find(act, name)?.and_then(|domain| domain.registrant);
    registrant.map(|id| Ok((id, contact::linked(act, id)?))).transpose()
}

/// The name that a request is about, with the policy of its zone. It need not be registered.
pub(super) fn registrable(act: &Act<'_>, text: &str) -> Result<DomainName, Stop> {
    let name = About::Object.name(text)?;
    match tld::place(act, &name)? {
        Place::Registrable { name, .. } => Ok(name),
        Place::Foreign => Err(Refusal::NotServed { name: name.to_string() }.into()),
        Place::Zone { .. } | Place::Below { .. } => {
            Err(Refusal::NotRegistrable { name: name.to_string() }.into())
        }
    }
}

/// Starts the clock of a request, or answers it at once. `copy` is needed if data is given without a decision.
pub(super) fn receive(
    act: &mut Act<'_>,
    number: u64,
    request: &mut Request,
    copy: Option<&Copy>,
) -> Result<(), Stop> {
    request.received = Some(act.at);
    let tld = tld::of(act, &request.name)?;
    let found = holder_now(act, &request.name)?;
    let asked = (request.who, &*request.ground, request.fields);
    let state = match judge(&tld.policy, found.as_ref().map(|(_, contact)| contact), asked) {
        Verdict::NotHeld => State::NotHeld,
        Verdict::Public => State::Public,
        Verdict::Refused => State::Refused,
        Verdict::Granted(terms, fields) => {
            request.terms = Some(terms);
            return grant(act, number, request, fields, copy, Vec::new());
        }
        Verdict::Open(terms) => {
            if let Some((holder, _)) = found.filter(|_| terms.tell == Tell::Before) {
                // a third of the time: a day, or 8 hours if it is urgent
                let until = act.at.plus_ms(request.span() / 3);
                request.hearing = Some(Hearing { holder, until, answered: None });
                send(act, number, request, LetterKind::Objection { request: number })?;
            }
            request.terms = Some(terms);
            return Ok(());
        }
    };
    close(act, number, request, state, Vec::new())
}

/// Gives data. The accepting node has sealed the copy; it must be of the holder's present data, and of no other fields.
pub(super) fn grant(
    act: &mut Act<'_>,
    number: u64,
    request: &mut Request,
    fields: Claims,
    copy: Option<&Copy>,
    people: Vec<Box<str>>,
) -> Result<(), Stop> {
    let gone = || Refusal::NotFound { about: About::Object, object: request.name.to_string() };
    let (id, holder) = holder_now(act, &request.name)?.ok_or_else(gone)?;
    let fits = |copy: &&Copy| copy.holder == id && copy.row == holder.row && copy.fields == fields;
    let copy = copy.filter(fits).ok_or(Stop::Superseded)?;
    request.papers.copy = Some(copy.sealed.clone());
    close(act, number, request, State::Granted, people)?;
    let is_silent = request.wants_silence && request.terms.as_ref().is_some_and(|t| t.tell == Tell::Later);
    let silence = i64::from(repository::load(act)?.rules.quiet_days) * 24 * HOUR_MS;
    let tell = if is_silent { act.at.plus_ms(silence) } else { act.at };
    if let Some(answer) = &mut request.answer {
        (answer.fields, answer.holder, answer.tell, answer.is_told) =
            (fields, Some(id), Some(tell), !is_silent);
    }
    if is_silent { Ok(()) } else { send(act, number, request, LetterKind::Disclosed { request: number }) }
}

/// Answers a request without data, and writes to the requester.
pub(super) fn close(
    act: &mut Act<'_>,
    number: u64,
    request: &mut Request,
    state: State,
    people: Vec<Box<str>>,
) -> Result<(), Stop> {
    let (at, fields) = (act.at, Claims::NONE);
    request.proposal = None;
    request.answer = Some(Answer { state, at, fields, people, holder: None, tell: None, is_told: false });
    send(act, number, request, LetterKind::Answer { request: number })
}
