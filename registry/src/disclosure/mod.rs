//! The disclosure desk: people with a good reason ask for registration data that is not public, and get an answer within
//! 72 hours. Article 28 of the NIS2 directive asks for this.
//!
//! The policy of a zone says who can get what on which ground, and how many people decide ([`crate::tld::Ground`]).
//! A missed deadline neither discloses nor refuses: a person must still decide. Everything that requesters, staff and
//! holders write is sealed ([`papers`]). Rules see only fields, dates and the ground.

mod account;
mod answer;
mod ask;
mod collect;
mod decide;
mod figures;
mod holder;
mod life;
mod look;
mod papers;

pub use account::{Account, RequesterClose, RequesterOpen, RequesterToken, account, accounts};
pub use answer::{Holder, Verdict, disclosed_at_once, holder, judge};
pub use ask::{DisclosureAsk, DisclosureConfirm};
pub use collect::DisclosureCollect;
pub use decide::{DisclosureApprove, DisclosurePropose};
pub use figures::{FEW, Figures, figures};
pub use holder::{DisclosureObject, disclosed, heard};
pub(crate) use life::turn;
pub use look::DisclosureLook;
pub use papers::{
    Code, Copy, Papers, Part, Petition, Requested, WHY_MAX, address_hash, by_link, copy, extract, link, open,
    open_account, reseal, reseal_account, seal, seal_account,
};

use crate::{
    due::{self, Next, Object},
    mail::{self, Letter, LetterKind, To},
    name::DomainName,
    refusal::{About, Refusal, Stop},
    rule::Act,
    tables::{CONTACT, REQUEST, REQUEST_HOLDER, REQUEST_OF, REQUEST_OPEN},
    time::Timestamp,
    tld::{Ground, Who},
    verification::Claims,
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read, Record};

const HOUR_MS: i64 = 3_600_000;
/// How long an answer may take.
const ANSWER_MS: i64 = 72 * HOUR_MS;
/// The same if a life is at stake or an attack is running.
const URGENT_MS: i64 = 24 * HOUR_MS;
/// How many thirds of that time staff are warned of.
const WARNINGS: u8 = 3;
/// How long a request waits until its e-mail address is confirmed.
const CONFIRM_MS: i64 = 24 * HOUR_MS;
/// How long the copy lies ready.
const COPY_MS: i64 = 7 * 24 * HOUR_MS;
/// How many years the sealed papers stay.
const PAPERS_YEARS: u8 = 3;
/// How many wrong codes close a copy.
pub const TRIES: u8 = 5;
/// How many requests of an account can be under way. [`crate::repository::Rules`] limits those of other people.
pub const REQUESTS_OF_ACCOUNT: u16 = 500;

/// Who sent a request. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Requester {
    /// Somebody without an account: the HMAC of the e-mail address.
    Person([u8; 32]),
    /// An account, by its name.
    Account(Box<str>),
}

impl Requester {
    /// The key in [`REQUEST_OF`].
    fn key(&self) -> String {
        match self {
            Requester::Person(hash) => crate::dnssec::hex(hash),
            Requester::Account(name) => format!("account {name}"),
        }
    }
}

/// How a request stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum State {
    /// Its e-mail address is not confirmed yet.
    Unconfirmed,
    Open,
    /// One person has decided; a second one must agree.
    Proposed,
    Granted,
    Refused,
    /// Everybody can see the data.
    Public,
    /// The name is free, or only its registrar has the data.
    NotHeld,
}

impl State {
    pub const ALL: [State; 7] = [
        State::Unconfirmed,
        State::Open,
        State::Proposed,
        State::Granted,
        State::Refused,
        State::Public,
        State::NotHeld,
    ];

    pub fn word(self) -> &'static str {
        match self {
            State::Unconfirmed => "unconfirmed",
            State::Open => "open",
            State::Proposed => "proposed",
            State::Granted => "granted",
            State::Refused => "refused",
            State::Public => "public",
            State::NotHeld => "not_held",
        }
    }
}

/// A request for data. Its number is its key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    pub requester: Requester,
    pub who: Who,
    pub name: DomainName,
    /// A word of the policy, or any other that the requester gave.
    pub ground: Box<str>,
    pub fields: Claims,
    /// A life is at stake, or an attack is running.
    pub is_urgent: bool,
    /// The holder should not learn of it yet.
    pub wants_silence: bool,
    pub asked: Timestamp,
    /// When its clock began.
    pub received: Option<Timestamp>,
    /// The row of the policy that was in force then.
    pub terms: Option<Ground>,
    /// How often staff were warned.
    pub warnings: u8,
    pub hearing: Option<Hearing>,
    pub proposal: Option<Proposal>,
    pub answer: Option<Answer>,
    /// The hash of the code that opens the copy.
    pub code: Code,
    /// How many wrong codes it still takes.
    pub tries: u8,
    pub collected: Option<Timestamp>,
    pub papers: Papers,
}

impl Record for Request {}

/// The holder is asked before anybody decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hearing {
    /// The number of its contact.
    pub holder: u64,
    pub until: Timestamp,
    pub answered: Option<Timestamp>,
}

/// What one person has decided.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    pub by: Box<str>,
    pub at: Timestamp,
    /// Empty: the request is to be refused.
    pub fields: Claims,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    pub state: State,
    pub at: Timestamp,
    /// What was given.
    pub fields: Claims,
    /// Who decided; nobody if it was answered by rule.
    pub people: Vec<Box<str>>,
    /// The number of the contact whose data was given.
    pub holder: Option<u64>,
    /// When the holder learns of it.
    pub tell: Option<Timestamp>,
    pub is_told: bool,
}

impl Request {
    pub fn state(&self) -> State {
        match (&self.answer, &self.proposal, self.received) {
            (Some(answer), ..) => answer.state,
            (None, Some(_), _) => State::Proposed,
            (None, None, Some(_)) => State::Open,
            (None, None, None) => State::Unconfirmed,
        }
    }

    /// How long the answer may take.
    fn span(&self) -> i64 {
        if self.is_urgent { URGENT_MS } else { ANSWER_MS }
    }

    /// When the answer is due, once the request was received.
    pub fn due(&self) -> Option<Timestamp> {
        Some(self.received?.plus_ms(self.span()))
    }

    /// Whether it was answered after its time.
    pub fn is_late(&self) -> bool {
        self.answer.as_ref().zip(self.due()).is_some_and(|(answer, due)| answer.at > due)
    }

    /// When the holder's time to answer ends, unless it has answered.
    pub fn hears_until(&self, at: Timestamp) -> Option<Timestamp> {
        let hearing = self.hearing.filter(|hearing| hearing.answered.is_none() && at < hearing.until);
        hearing.map(|hearing| hearing.until)
    }

    /// Until when the copy can be read.
    pub fn copy_until(&self) -> Option<Timestamp> {
        self.papers.copy.as_ref().and(self.answer.as_ref()).map(|answer| answer.at.plus_ms(COPY_MS))
    }

    /// The number of the contact whose data was given, or who is asked first.
    pub fn holder(&self) -> Option<u64> {
        let of_answer = self.answer.as_ref().and_then(|answer| answer.holder);
        of_answer.or(self.hearing.map(|hearing| hearing.holder))
    }

    /// The fields that can be given.
    pub fn allowed(&self) -> Claims {
        self.terms.as_ref().map_or(Claims::NONE, |terms| self.fields.common(terms.claims()))
    }
}

/// Sends a letter about a request, to its requester or to the holder. A hearing begins when its mail goes out.
fn send(act: &mut Act<'_>, number: u64, request: &mut Request, kind: LetterKind) -> Result<(), Stop> {
    let until = match kind {
        LetterKind::Confirm { .. } => Some(request.asked.plus_ms(CONFIRM_MS)),
        LetterKind::Objection { .. } => request.hearing.map(|hearing| hearing.until),
        _ => None,
    };
    let name = Some(request.name.clone());
    let letter = |to, contact| Letter { to, contact, kind, name, names: 1, registrar: None, until };
    if !matches!(kind, LetterKind::Objection { .. } | LetterKind::Disclosed { .. }) {
        mail::reply(act, letter(To::Requester { request: number }, 0));
        return Ok(());
    }
    // a contact may be gone when a long silence ends
    let Some(contact) = request.holder() else { return Ok(()) };
    let Some(holder) = act.get(&CONTACT, &contact)? else { return Ok(()) };
    let until = mail::post(act, holder.values.mail(), letter(To::holder(&holder), contact))?;
    if let (Some(hearing), Some(until)) = (&mut request.hearing, until) {
        hearing.until = until;
    }
    Ok(())
}

/// A request by its number.
///
/// # Errors
/// A storage fault.
pub fn by_number(db: &impl Read, number: u64) -> Result<Option<Request>, Fault> {
    db.get(&REQUEST, &number)
}

fn missing(number: u64) -> Refusal {
    Refusal::NotFound { about: About::Object, object: object(number) }
}

/// A request's name in the journal.
fn object(number: u64) -> String {
    format!("request {number}")
}

/// A request for a rule.
///
/// # Errors
/// There is none; [`Stop::Due`] if an overdue step must be done first; a storage fault.
fn find(act: &Act<'_>, number: u64) -> Result<Request, Stop> {
    let request = by_number(act, number)?.ok_or_else(|| missing(number))?;
    match request.next() {
        Some(next) if next.at <= act.at => Err(Stop::Due(Object::Request(number))),
        _ => Ok(request),
    }
}

/// The next step of a request.
///
/// # Errors
/// A storage fault.
pub(crate) fn next(db: &impl Read, number: u64) -> Result<Option<Next>, Fault> {
    Ok(by_number(db, number)?.and_then(|request| request.next()))
}

/// The requests that wait for an answer, the most urgent first, at most `limit`.
///
/// # Errors
/// A storage fault.
pub fn waiting(db: &impl Read, limit: usize) -> Result<Vec<(u64, Request)>, Fault> {
    let numbers: Vec<_> = db.keys(&REQUEST_OPEN, ..).take(limit).collect::<Result<_, _>>()?;
    let found = numbers.into_iter().map(|(_, number)| Ok(by_number(db, number)?.map(|r| (number, r))));
    found.filter_map(Result::transpose).collect()
}

/// How many requests wait for an answer; they are counted up to `most`.
///
/// # Errors
/// A storage fault.
pub fn count_waiting(db: &impl Read, most: usize) -> Result<usize, Fault> {
    db.keys(&REQUEST_OPEN, ..).take(most).try_fold(0, |count, key| key.map(|_| count + 1))
}

/// The newest requests below `before` that were answered, newest first, at most `limit`.
///
/// # Errors
/// A storage fault.
pub fn answered(db: &impl Read, before: Option<u64>, limit: usize) -> Result<Vec<(u64, Request)>, Fault> {
    let all = db.range_rev(&REQUEST, ..before.unwrap_or(u64::MAX));
    all.filter(|item| item.as_ref().map_or(true, |(_, request)| request.answer.is_some()))
        .take(limit)
        .collect()
}

/// The only function that writes a request's row and its indexes: replaces `old` by `new`.
fn write(act: &mut Act<'_>, number: u64, old: Option<&Request>, new: Option<&Request>) -> Result<(), Fault> {
    match (old, new) {
        (None, Some(new)) => act.insert(&REQUEST, &number, new)?,
        (Some(old), Some(new)) => act.replace(&REQUEST, &number, old, new)?,
        (Some(old), None) => act.remove(&REQUEST, &number, old)?,
        (None, None) => {}
    }
    let under_way = |request: &Request| request.answer.is_none().then(|| (request.requester.key(), number));
    act.reindex(&REQUEST_OF, old.and_then(under_way), new.and_then(under_way))?;
    let open =
        |request: &Request| request.due().filter(|_| request.answer.is_none()).map(|due| (due.0, number));
    act.reindex(&REQUEST_OPEN, old.and_then(open), new.and_then(open))?;
    let of_holder = |request: &Request| request.holder().map(|holder| (holder, number));
    act.reindex(&REQUEST_HOLDER, old.and_then(of_holder), new.and_then(of_holder))?;
    due::follow(act, &Object::Request(number), old.and_then(Request::next), new.and_then(Request::next))
}
