//! Composes a mail from its journal entry and the current state, and decrypts the address. Letters that are no longer
//! needed are skipped.

use crate::{
    Headers, Mail, Sender, Settings, compose,
    letter::{Arg, Language, Letter as Text, Part},
    service::Question,
};
use registry::{
    DomainName, Stop, Timestamp,
    event::Alert,
    mail::{Letter, LetterKind, To},
    outbox::{self, Item, Next, Reader},
    registrar,
    seal::Keys,
    verification::{self, Claims, Purpose},
};
use storage::{Fault, Read, View};

const HOUR_MS: i64 = 3_600_000;
/// Where they are in `2027-03-01T12:00:00.000Z`.
const HOUR_AND_MINUTE: std::ops::Range<usize> = 11..16;

/// A mail that only needs to be put together, or why there is none.
#[derive(Debug)]
pub(crate) enum Written {
    Draft(Box<Draft>),
    /// Nothing of it is true any more.
    Outdated,
    /// This node can't open the address.
    Unreadable(String),
}

/// Address and words of a mail.
pub(crate) struct Draft {
    to: String,
    message_id: String,
    at: Timestamp,
    text: Text,
    /// If the outside service verifies the holder, its link stands in the mail instead of ours.
    pub question: Option<Question>,
}

/// Prints no address.
impl std::fmt::Debug for Draft {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Draft({})", self.message_id)
    }
}

impl Draft {
    pub fn with_link(&mut self, link: String) {
        self.text.link = Some(link);
    }

    /// # Errors
    /// The address is malformed.
    pub fn compose(&self, sender: &Sender) -> Result<Mail, String> {
        let (subject, words) = self.text.write();
        let headers = Headers {
            to: &self.to,
            subject: &subject,
            message_id: &self.message_id,
            language: self.text.language.tag(),
            at: self.at,
        };
        compose(sender, headers, &words)
    }
}

pub(crate) fn write(view: &View, keys: &Keys, settings: &Settings, next: &Next) -> Result<Written, Stop> {
    let (to, text, question) = match &next.item {
        Item::Mail(mail) if is_stale(view, mail, next.at) => return Ok(Written::Outdated),
        Item::Mail(mail) => match letter(view, keys, settings, mail)? {
            Ok(Some(written)) => written,
            Ok(None) => return Ok(Written::Outdated),
            Err(why) => return Ok(Written::Unreadable(why)),
        },
        Item::Alert(alert) => match &settings.staff {
            Some(staff) => (staff.clone(), to_staff(alert, Timestamp(view.header().state_time)), None),
            None => return Ok(Written::Outdated),
        },
    };
    let message_id = format!("{}@{}", outbox::message_id(next.key, &next.item), settings.domain());
    Ok(Written::Draft(Box::new(Draft { to, message_id, at: next.at, text, question })))
}

/// Whether a mail to a registrar comes too late. A registry may run for years before it gets a mail server.
fn is_stale(view: &View, mail: &registry::mail::Mail, written: Timestamp) -> bool {
    let is_old = written.plus_ms(outbox::GIVE_UP_MS) < Timestamp(view.header().state_time);
    is_old && mail.letters.iter().all(|letter| matches!(letter.to, To::Registrar { .. }))
}

/// The address, the words, and what the outside service is asked.
type Words = (String, Text, Option<Question>);

/// Opens the address of a holder, and writes what is still true. `None`: nobody must get this mail any more.
fn letter(
    view: &View,
    keys: &Keys,
    settings: &Settings,
    mail: &registry::mail::Mail,
) -> Result<Result<Option<Words>, String>, Stop> {
    let (reader, addressed) = match outbox::open(view, keys, mail)? {
        Ok(Some(delivery)) => delivery,
        Ok(None) => return Ok(Ok(None)),
        Err(why) => return Ok(Err(why)),
    };
    let language = match &reader {
        Reader::Holder(data) => {
            Language::of_country(data.postal.first().map_or("", |postal| &postal.country))
        }
        Reader::Requester(petition) => Language::of(&petition.language),
        Reader::Registrar(profile) => {
            Language::of_country(profile.address.as_ref().map_or("", |address| &address.country))
        }
    };
    let mut letters = Vec::new();
    for letter in addressed {
        if is_current(view, letter)? {
            letters.push(letter);
        }
    }
    if letters.is_empty() {
        return Ok(Ok(None));
    }
    let link = match link(view, keys, &letters, reader.address())? {
        Ok(link) => link.map(|link| format!("{}{link}", settings.pages)),
        Err(why) => return Ok(Err(why)),
    };
    let question = match (&settings.service, letters.as_slice(), &reader) {
        (Some(service), [letter], Reader::Holder(data)) if letter.kind.is_asking() => {
            service.question(view, (letter.contact, data), language.tag())?
        }
        _ => None,
    };
    let (parts, registrar) = (parts(view, &letters, language)?, one_registrar(view, &letters)?);
    Ok(Ok(Some((reader.address().to_owned(), Text { language, parts, link, registrar }, question))))
}

/// `now` is when the mail is sent, which may be long after the alert.
fn to_staff(alert: &Alert, now: Timestamp) -> Text {
    let language = Language::of("en");
    // Registrars choose contact IDs, and staff paste them into a shell.
    let quoted = |id: &str| -> Arg { ("quoted", shlex::try_quote(id).unwrap_or_default().as_ref().into()) };
    let about = |holder: &str, zone: &DomainName, names: u32| -> Vec<Arg> {
        vec![
            ("holder", holder.into()),
            quoted(holder),
            ("zone", zone.to_string().into()),
            ("names", u64::from(names).into()),
        ]
    };
    let (text, args) = match alert {
        Alert::Brake { holder, zone, names } => ("alert-brake", about(holder, zone, *names)),
        Alert::Locked { holder, zone, names } => ("alert-locked", about(holder, zone, *names)),
        Alert::Request { request, name, due } => {
            let hours = (due.0 - now.0 + HOUR_MS / 2).max(0).unsigned_abs() / HOUR_MS.unsigned_abs();
            let args = vec![
                ("name", name.to_string().into()),
                ("request", request.to_string().into()),
                ("date", day(*due, language).into()),
                ("time", due.to_string()[HOUR_AND_MINUTE].to_owned().into()),
                ("hours", hours.into()),
            ];
            (if now < *due { "request-due" } else { "request-late" }, args)
        }
        Alert::LettersDropped { holder } => {
            ("letters-dropped", vec![("holder", holder.as_str().into()), quoted(holder)])
        }
        Alert::ServiceSilent { since } => ("service-silent", vec![("date", day(*since, language).into())]),
    };
    Text { language, parts: vec![Part { text, args }], link: None, registrar: None }
}

/// Whether a letter still says the truth. Nobody is asked for what was answered meanwhile.
fn is_current(view: &View, letter: &Letter) -> Result<bool, Fault> {
    Ok(!letter.kind.is_asking() || !wanted(view, letter.contact)?.is_empty())
}

/// What a holder still has to prove, in all zones.
fn wanted(view: &View, contact: u64) -> Result<Claims, Fault> {
    let cases = verification::of_holder(view, contact)?;
    Ok(cases.iter().fold(Claims::NONE, |all, (_, case)| all.and(case.wanted)))
}

/// The name of the text for a letter.
fn text_of(letter: &Letter) -> &'static str {
    match letter.kind {
        LetterKind::Ask => "ask",
        LetterKind::Reminder { out: false } => "reminder",
        LetterKind::Reminder { out: true } => "last-reminder",
        LetterKind::Held => "held",
        LetterKind::NewAddress => "new-address",
        LetterKind::OldAddress if letter.until.is_some() => "old-address",
        LetterKind::OldAddress => "old-address-gone",
        LetterKind::Objection { .. } => "objection",
        LetterKind::Disclosed { .. } => "disclosed",
        LetterKind::Confirm { .. } => "confirm",
        LetterKind::Answer { .. } => "answer",
        LetterKind::Unverified | LetterKind::Transfer | LetterKind::Balance | LetterKind::Prices => {
            letter.kind.word()
        }
    }
}

/// Letters that say the same are said once, with the number of names and the earliest date.
fn parts(view: &View, letters: &[&Letter], language: Language) -> Result<Vec<Part>, Fault> {
    let mut parts: Vec<Part> = Vec::new();
    for first in letters {
        let text = text_of(first);
        if parts.iter().any(|part| part.text == text) {
            continue;
        }
        let same = || letters.iter().filter(|letter| text_of(letter) == text);
        let names: u64 = same().map(|letter| u64::from(letter.names.max(1))).sum();
        let until = same().filter_map(|letter| letter.until).min();
        let mut claims = Claims::NONE;
        for letter in same() {
            claims = claims.and(wanted(view, letter.contact)?);
        }
        let claims = claims.iter().map(|claim| language.word(&format!("claim-{claim}"))).collect();
        let args: Vec<Arg> = vec![
            ("name", first.name.as_ref().map(ToString::to_string).unwrap_or_default().into()),
            ("others", names.saturating_sub(1).into()),
            ("claims", language.list(claims).into()),
            ("date", until.map(|at| day(at, language)).unwrap_or_default().into()),
        ];
        parts.push(Part { text, args });
    }
    Ok(parts)
}

fn day(at: Timestamp, language: Language) -> String {
    language.day(&at.date())
}

/// The registrar, if all letters are about names of one.
fn one_registrar(view: &View, letters: &[&Letter]) -> Result<Option<String>, Fault> {
    let first = letters.first().and_then(|letter| letter.registrar);
    let Some(id) = first.filter(|id| letters.iter().all(|letter| letter.registrar == Some(*id))) else {
        return Ok(None);
    };
    Ok(registrar::by_id(view, id)?.map(|registrar| registrar.profile.name))
}

/// The path of the page for a mail. If letters need different pages, the first one wins: it links to the others.
fn link(
    view: &View,
    keys: &Keys,
    letters: &[&Letter],
    address: &str,
) -> Result<Result<Option<String>, String>, Fault> {
    let pages = letters.iter().filter_map(|letter| Some((purpose(letter)?, *letter)));
    let Some(((purpose, path, _), _)) = pages.clone().min_by_key(|((purpose, ..), _)| rank(*purpose)) else {
        return Ok(Ok(None));
    };
    let same = pages.filter(|((other, ..), _)| *other == purpose);
    let (mut numbers, letters): (Vec<_>, Vec<_>) =
        same.map(|((.., number), letter)| (number, letter)).unzip();
    numbers.sort_unstable();
    numbers.dedup();
    let link = match purpose {
        Purpose::Address => verification::address_link(view, keys, &letters, address)?,
        _ => verification::join(keys, purpose, &numbers, address),
    };
    Ok(link.map(|link| Some(format!("{path}{link}"))).map_err(|why| why.to_string()))
}

fn rank(purpose: Purpose) -> u8 {
    match purpose {
        Purpose::Stop => 0,
        Purpose::Address => 1,
        Purpose::Objection => 2,
        Purpose::Log => 3,
        Purpose::Request => 4,
    }
}

/// What the page behind a letter does, where it is, and the number of its object.
fn purpose(letter: &Letter) -> Option<(Purpose, &'static str, u64)> {
    Some(match letter.kind {
        LetterKind::Ask | LetterKind::Reminder { .. } | LetterKind::Held | LetterKind::NewAddress => {
            (Purpose::Address, "verify/", letter.contact)
        }
        LetterKind::OldAddress if letter.until.is_some() => (Purpose::Stop, "verify/", letter.contact),
        LetterKind::OldAddress
        | LetterKind::Unverified
        | LetterKind::Transfer
        | LetterKind::Balance
        | LetterKind::Prices => return None,
        LetterKind::Objection { request } => (Purpose::Objection, "holder/", request),
        LetterKind::Disclosed { .. } => (Purpose::Log, "holder/", letter.contact),
        LetterKind::Confirm { request } | LetterKind::Answer { request } => {
            (Purpose::Request, "disclosure/r/", request)
        }
    })
}
