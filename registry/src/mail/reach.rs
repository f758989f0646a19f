//! How many mails an address got in the last day, and the letters that wait for the next one.

use super::{Letter, LetterKind, Mail, To};
use crate::{
    contact::ValueHash,
    due::{self, Kind, Next, Object},
    event::{Alert, Event},
    refusal::Stop,
    rule::Act,
    tables::{CONTACT, REACH, REPOSITORY},
    time::Timestamp,
    verification,
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Fault, Read, Record};

const DAY_MS: i64 = 86_400_000;
/// How many letters one mail has at most. If that many wait, further requests for proofs are dropped: reminders repeat them.
const LETTERS_MAX: usize = 50;
/// How many letters wait at most, with those that nothing repeats.
const WAITING_MAX: usize = 200;
/// How many outdated rows one mail removes. They have random keys, so their number stays small.
const SWEPT_MAX: usize = 2;

/// What an address got in the last day. An address without a row got nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reach {
    /// When the last mails were sent, oldest first.
    sent: Vec<Timestamp>,
    /// Letters that wait, each with the hash of its address: variants of an address share one row.
    waiting: Vec<(ValueHash, Letter)>,
    /// Whether staff know that letters were dropped since the last mail.
    has_overflowed: bool,
    /// When the next mail may be sent; only used while letters wait.
    next: Timestamp,
}

impl Record for Reach {}

impl Reach {
    /// When the letters that wait are sent.
    pub fn next(&self) -> Option<Next> {
        (!self.waiting.is_empty()).then_some(Next { at: self.next, kind: Kind::Case })
    }

    /// Forgets old mails, and returns when the next one may be sent.
    fn free_from(&mut self, act: &Act<'_>) -> Result<Timestamp, Fault> {
        let most = act.get(&REPOSITORY, &0)?.map_or(1, |found| found.rules.mails_a_day.max(1));
        self.sent.retain(|sent| sent.plus_ms(DAY_MS) > act.at);
        let first = self.sent.len().checked_sub(most.into());
        Ok(first.map_or(act.at, |first| self.sent[first].plus_ms(DAY_MS)))
    }

    fn send(&mut self, act: &mut Act<'_>, mail: Mail) {
        self.sent.push(act.at);
        self.has_overflowed = false;
        act.tell(Event::Mail(Box::new(mail)));
    }

    /// Lets a letter wait. If there is no room, staff get an alert.
    fn keep(&mut self, act: &mut Act<'_>, entry: (ValueHash, Letter)) -> Result<(), Fault> {
        if self.waiting.contains(&entry) {
            return Ok(());
        }
        let room = if Urgency::of(&entry.1) == Urgency::Repeated { LETTERS_MAX } else { WAITING_MAX };
        if self.waiting.len() < room {
            self.waiting.push(entry);
        } else if !self.has_overflowed
            && let Some(contact) = act.get(&CONTACT, &entry.1.contact)?
        {
            self.has_overflowed = true;
            act.tell(Event::Alert(Box::new(Alert::LettersDropped { holder: contact.handle })));
        }
        Ok(())
    }

    fn is_outdated(&self, at: Timestamp) -> bool {
        self.waiting.is_empty() && self.sent.iter().all(|sent| sent.plus_ms(DAY_MS) <= at)
    }
}

/// When the letters that wait for an address are sent.
pub(crate) fn next(db: &impl Read, address: ValueHash) -> Result<Option<Next>, Fault> {
    Ok(db.get(&REACH, &address)?.and_then(|reach| reach.next()))
}

/// Which letters go first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Urgency {
    Hearing,
    Once,
    Repeated,
}

impl Urgency {
    fn of(letter: &Letter) -> Urgency {
        match letter.kind {
            LetterKind::Objection { .. } => Urgency::Hearing,
            LetterKind::Disclosed { .. } | LetterKind::OldAddress => Urgency::Once,
            _ => Urgency::Repeated,
        }
    }
}

/// Sends a letter now, or as soon as its mailbox may get a mail again. The hashes are those of
/// [`crate::contact::Values::mail`]. Returns the letter's date, which is later if a hearing has to wait for its mail.
///
/// # Errors
/// A storage fault.
pub(crate) fn post(
    act: &mut Act<'_>,
    (mailbox, address): (ValueHash, ValueHash),
    mut letter: Letter,
) -> Result<Option<Timestamp>, Fault> {
    let old = act.get(&REACH, &mailbox)?;
    let mut new = old.clone().unwrap_or_default();
    if new.waiting.is_empty() {
        new.next = new.free_from(act)?;
    }
    if let (LetterKind::Objection { .. }, Some(until)) = (letter.kind, &mut letter.until) {
        // A hearing takes a third of the time for the answer. Its mail waits for another third at most, so an urgent
        // request can exceed the limit, once in eight hours.
        new.next = new.next.min(*until);
        *until = until.plus_ms((new.next.0 - act.at.0).max(0));
    }
    let until = letter.until;
    if new.waiting.is_empty() && new.next <= act.at {
        new.send(act, Mail { address, letters: vec![letter] });
    } else {
        new.keep(act, (address, letter))?;
    }
    write(act, mailbox, old.as_ref(), Some(&new))?;
    sweep(act, mailbox)?;
    Ok(until)
}

/// Sends the letters that waited for a mailbox. Returns the step's name in the journal.
pub(crate) fn turn(act: &mut Act<'_>, mailbox: ValueHash) -> Result<&'static str, Stop> {
    let old = act.get(&REACH, &mailbox)?.filter(|old| !old.waiting.is_empty()).ok_or(Stop::Superseded)?;
    let mut new = old.clone();
    let mut moved = Vec::new();
    for (address, letter) in std::mem::take(&mut new.waiting) {
        if is_current(act, &letter)? {
            new.waiting.push((address, letter));
        } else if letter.kind.follows_holder() {
            moved.push(letter);
        }
    }
    new.waiting.sort_by_key(|(_, letter)| Urgency::of(letter));
    // variants of an address may have different readers, so they never share a mail
    while let Some(&(address, _)) = new.waiting.first().filter(|_| new.next <= act.at) {
        let same = new.waiting.extract_if(.., |(other, _)| *other == address).take(LETTERS_MAX);
        let letters = same.map(|(_, letter)| letter).collect();
        new.send(act, Mail { address, letters });
        new.next = new.free_from(act)?;
    }
    write(act, mailbox, Some(&old), Some(&new).filter(|new| !new.is_outdated(act.at)))?;
    for letter in moved {
        if let Some(contact) = act.get(&CONTACT, &letter.contact)?.filter(|it| To::holder(it) != letter.to) {
            post(act, contact.values.mail(), Letter { to: To::holder(&contact), ..letter })?;
        }
    }
    Ok("mail_delayed")
}

/// Whether a letter that waited still has its reader, and says the truth. Nobody is asked for what was answered meanwhile.
fn is_current(act: &Act<'_>, letter: &Letter) -> Result<bool, Fault> {
    if matches!(letter.to, To::Holder { .. } | To::Waiting { .. })
        && act.get(&CONTACT, &letter.contact)?.is_none_or(|contact| letter.to.find(&contact).is_none())
    {
        return Ok(false);
    }
    // a case always wants something
    Ok(!letter.kind.is_asking() || !verification::of_holder(act, letter.contact)?.is_empty())
}

fn write(
    act: &mut Act<'_>,
    address: ValueHash,
    old: Option<&Reach>,
    new: Option<&Reach>,
) -> Result<(), Fault> {
    match (old, new) {
        (None, Some(new)) => act.insert(&REACH, &address, new)?,
        (Some(old), Some(new)) => act.replace(&REACH, &address, old, new)?,
        (Some(old), None) => act.remove(&REACH, &address, old)?,
        (None, None) => {}
    }
    let next = |reach: Option<&Reach>| reach.and_then(Reach::next);
    due::follow(act, &Object::Address(address), next(old), next(new))
}

/// Removes outdated rows behind this one.
fn sweep(act: &mut Act<'_>, address: ValueHash) -> Result<(), Fault> {
    let behind = act.range(&REACH, (Bound::Excluded(address), Bound::Unbounded)).take(SWEPT_MAX);
    for (key, reach) in behind.collect::<Result<Vec<_>, _>>()? {
        if reach.is_outdated(act.at) {
            write(act, key, Some(&reach), None)?;
        }
    }
    Ok(())
}
