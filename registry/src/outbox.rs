//! Mails on their way to a mail server. The leader reads them in the journal, in order. The place up to which it has sent
//! them is replicated, so a new leader continues there.
//!
//! A mail that the server refuses waits apart from the others and is tried again with growing pauses. If the server takes
//! nothing at all, the place stays where it is.

use crate::{
    contact::{self, ContactData},
    disclosure::{self, Part, Petition},
    dnssec::hex,
    event::{Alert, Event},
    journal::{JournalKey, JournalRow},
    mail::{Letter, Mail, To},
    outcome::Reply,
    refusal::Stop,
    registrar::{self, Profile},
    repository,
    rule::{Act, Rule},
    seal::Keys,
    tables::{CONTACT, JOURNAL, OUTBOX, OUTBOX_PLACE},
    time::Timestamp,
    usage::day_of,
    verb::Verb,
    verification::{MailBounced, is_ours},
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use storage::{Fault, Key, Read, Record, View};

const MINUTE_MS: i64 = 60_000;
/// Pauses between the tries for one mail, in minutes. The last one is repeated.
const PAUSES_MIN: [i64; 6] = [5, 15, 60, 180, 360, 720];
/// How long a mail is tried.
pub const GIVE_UP_MS: i64 = 5 * 24 * 60 * MINUTE_MS;
/// How long the outside service may be silent before staff are told.
const SILENCE_MS: i64 = 24 * 60 * MINUTE_MS;
/// How many refused mails one call of [`due`] examines, and one [`MailOrder::Drop`] drops.
const PAGE_ROWS: usize = 10_000;
/// How many journal rows one look examines.
const ROWS_MAX: usize = 20_000;
/// The longest text about an error, in characters.
const ERROR_MAX: usize = 200;
/// Octets of the digest in a `Message-ID`.
const DIGEST: usize = 16;

/// Where a mail is in the journal: row, step and event.
pub type MailKey = (u64, u16, u16);

/// How far the journal's mails have been sent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The first event that was not looked at yet.
    pub next: MailKey,
    /// Since when the server takes no mail, and its last error.
    pub trouble: Option<(Timestamp, Box<str>)>,
    /// Mails that failed before this time are tried again at once.
    pub retried: Timestamp,
    /// A day since 1970, and what was sent on it.
    pub day: i64,
    pub counts: Counts,
    /// Since when the outside service does not answer, and whether staff know it.
    pub silence: Option<(Timestamp, bool)>,
}

impl Record for Place {}

impl Place {
    /// The counts of the day of `at`.
    pub fn counts_of(&self, at: Timestamp) -> Counts {
        if self.day == day_of(at) { self.counts } else { Counts::default() }
    }
}

/// What became of the mails of a day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counts {
    pub sent: u64,
    /// Tried until the end, in vain.
    pub given_up: u64,
    /// The server said at once that there is no such mailbox.
    pub no_mailbox: u64,
}

/// A mail that has to be tried again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waiting {
    /// When it was first tried.
    pub since: Timestamp,
    pub tried: Timestamp,
    pub tries: u16,
    pub next: Timestamp,
    pub error: Box<str>,
}

impl Record for Waiting {}

/// What became of a mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fate {
    Sent,
    /// It must not be sent any more: what it says is no longer true.
    Outdated,
    /// There is no such mailbox.
    NoMailbox,
    Refused {
        error: Box<str>,
    },
}

/// Records what became of a mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailDone {
    pub mail: MailKey,
    pub fate: Fate,
    /// How often it had been refused before; `None` for a mail that comes from the journal.
    pub tries: Option<u16>,
    /// Whether the outside service answered; `None` if it was not asked.
    pub service: Option<bool>,
}

/// Records how far the journal was read, or that the server takes no mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailPlace {
    pub from: MailKey,
    pub to: MailKey,
    /// The server's error; `None` if there is none any more.
    pub trouble: Option<Box<str>>,
}

/// Makes the mails that wait due at once, or drops the new mails and a page of the refused ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MailOrder {
    Retry,
    Drop,
}

/// # Errors
/// A storage fault.
pub fn place(db: &impl Read) -> Result<Place, Fault> {
    Ok(db.get(&OUTBOX_PLACE, &0)?.unwrap_or_default())
}

fn set_place(act: &mut Act<'_>, new: &Place) -> Result<(), Fault> {
    match act.get(&OUTBOX_PLACE, &0)? {
        Some(old) => act.replace(&OUTBOX_PLACE, &0, &old, new),
        None => act.insert(&OUTBOX_PLACE, &0, new),
    }
}

fn number(key: MailKey) -> String {
    format!("mail {}.{}.{}", key.0, key.1, key.2)
}

impl Rule for MailDone {
    fn object(&self) -> String {
        number(self.mail)
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let old = act.get(&OUTBOX, &self.mail)?;
        if self.tries != old.as_ref().map(|old| old.tries) {
            return Err(Stop::Superseded);
        }
        let mut place = place(act)?;
        if self.tries.is_none() {
            // another leader has already sent it
            if self.mail < place.next {
                return Err(Stop::Superseded);
            }
            place.next = after(self.mail);
        }
        let waits = match &self.fate {
            Fate::Refused { error } => refused(old.as_ref(), error, act.at),
            _ => None,
        };
        match (&old, &waits) {
            (None, Some(new)) => act.insert(&OUTBOX, &self.mail, new)?,
            (Some(old), Some(new)) => act.replace(&OUTBOX, &self.mail, old, new)?,
            (Some(old), None) => act.remove(&OUTBOX, &self.mail, old)?,
            (None, None) => {}
        }
        (place.counts, place.day) = (place.counts_of(act.at), day_of(act.at));
        match self.fate {
            Fate::Sent => place.counts.sent += 1,
            Fate::NoMailbox => place.counts.no_mailbox += 1,
            Fate::Refused { .. } if waits.is_none() => place.counts.given_up += 1,
            Fate::Refused { .. } | Fate::Outdated => {}
        }
        match self.service {
            Some(true) => place.silence = None,
            Some(false) => place.silence = Some(silence(act, place.silence)),
            None => {}
        }
        set_place(act, &Place { trouble: None, ..place })?;
        Ok(Reply::Ok)
    }
}

/// Staff are told once when the outside service has not answered for a day.
fn silence(act: &mut Act<'_>, old: Option<(Timestamp, bool)>) -> (Timestamp, bool) {
    let (since, is_known) = old.unwrap_or((act.at, false));
    let is_long = since.plus_ms(SILENCE_MS) <= act.at;
    if is_long && !is_known {
        act.tell(Event::Alert(Box::new(Alert::ServiceSilent { since })));
    }
    (since, is_known || is_long)
}

/// When a refused mail is tried again. `None`: it was tried long enough.
fn refused(old: Option<&Waiting>, error: &str, at: Timestamp) -> Option<Waiting> {
    let (since, tries) = old.map_or((at, 0), |old| (old.since, old.tries));
    let pause = PAUSES_MIN[usize::from(tries).min(PAUSES_MIN.len() - 1)];
    let next = at.plus_ms(pause * MINUTE_MS);
    let error = error.chars().take(ERROR_MAX).collect::<String>().into();
    let waiting = Waiting { since, tried: at, tries: tries.saturating_add(1), next, error };
    (next <= since.plus_ms(GIVE_UP_MS)).then_some(waiting)
}

impl Rule for MailPlace {
    fn object(&self) -> String {
        "mail".into()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let old = place(act)?;
        if old.next != self.from || self.to < self.from {
            return Err(Stop::Superseded);
        }
        let since = old.trouble.as_ref().map_or(act.at, |(since, _)| *since);
        let trouble = self
            .trouble
            .as_ref()
            .map(|error| (since, error.chars().take(ERROR_MAX).collect::<String>().into_boxed_str()));
        set_place(act, &Place { next: self.to, trouble, ..old })?;
        Ok(Reply::Ok)
    }
}

impl Rule for MailOrder {
    fn object(&self) -> String {
        "mail".into()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let old = place(act)?;
        match self {
            MailOrder::Retry => set_place(act, &Place { retried: act.at, ..old })?,
            MailOrder::Drop => {
                let waiting: Vec<_> = act.range(&OUTBOX, ..).take(PAGE_ROWS).collect::<Result<_, _>>()?;
                for (key, row) in waiting {
                    act.remove(&OUTBOX, &key, &row)?;
                }
                let (index, step) = act.row;
                set_place(act, &Place { next: (index, step, 0), trouble: None, ..old })?;
            }
        }
        Ok(Reply::Ok)
    }
}

/// Something in the journal that somebody has to read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    Mail(Box<Mail>),
    /// To the registry's staff.
    Alert(Box<Alert>),
}

impl Item {
    fn of(event: &Event) -> Option<Item> {
        match event {
            Event::Mail(mail) => Some(Item::Mail(mail.clone())),
            Event::Alert(alert) => Some(Item::Alert(alert.clone())),
            _ => None,
        }
    }
}

/// A mail that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Next {
    pub key: MailKey,
    pub item: Item,
    /// When the rule sent it.
    pub at: Timestamp,
    pub tries: Option<u16>,
}

/// The mail that has to be sent next from the journal, after `from`. If there is none, the place up to which there is
/// nothing.
///
/// # Errors
/// A storage fault.
pub fn next_in_journal(view: &View, from: MailKey) -> Result<Result<Next, MailKey>, Fault> {
    let (row, step, event) = from;
    let mut to = from;
    for item in view.range(&JOURNAL, (row, step)..).take(ROWS_MAX) {
        let (key, row) = item?;
        let first = if key == (from.0, from.1) { event } else { 0 };
        let mut events = row.events.iter().zip(0u16..).skip(first.into());
        if let Some((item, n)) = events.find_map(|(event, n)| Some((Item::of(event)?, n))) {
            return Ok(Ok(Next { key: (key.0, key.1, n), item, at: at_of(&row), tries: None }));
        }
        to = (key.0, key.1.saturating_add(1), 0);
    }
    Ok(Err(to))
}

/// The refused mails that are due for another try in the page at `from`, oldest first, and where the next page begins.
///
/// # Errors
/// A storage fault.
pub fn due(view: &View, now: Timestamp, from: MailKey) -> Result<(Vec<Next>, Option<MailKey>), Fault> {
    let (retried, mut due) = (place(view)?.retried, Vec::new());
    for (seen, item) in view.range(&OUTBOX, from..).enumerate() {
        let (key, waiting) = item?;
        if seen == PAGE_ROWS {
            return Ok((due, Some(key)));
        }
        if waiting.next > now && waiting.tried >= retried {
            continue;
        }
        if let Some((item, at)) = in_journal(view, key)? {
            due.push(Next { key, item, at, tries: Some(waiting.tries) });
        }
    }
    Ok((due, None))
}

/// A mail by its place in the journal, and when it was written.
///
/// # Errors
/// A storage fault.
pub fn in_journal(view: &impl Read, key: MailKey) -> Result<Option<(Item, Timestamp)>, Fault> {
    let row: JournalKey = (key.0, key.1);
    let Some(row) = view.get(&JOURNAL, &row)? else { return Ok(None) };
    let item = row.events.get(usize::from(key.2)).and_then(Item::of);
    Ok(item.map(|item| (item, at_of(&row))))
}

fn at_of(row: &JournalRow) -> Timestamp {
    row.due.unwrap_or(row.at)
}

fn after((row, step, event): MailKey) -> MailKey {
    (row, step, event.saturating_add(1))
}

/// What waits, for people.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Queue {
    /// Mails in the journal that nobody has tried yet, at most 1000, and when the oldest of them was written.
    pub new: usize,
    pub oldest: Option<Timestamp>,
    /// Since when the server takes no mail, and its last error.
    pub trouble: Option<(Timestamp, Box<str>)>,
    /// Since when the outside service does not answer.
    pub silence: Option<Timestamp>,
    /// Mails that were refused and are tried again.
    pub waiting: Vec<(MailKey, Waiting)>,
    pub today: Counts,
}

/// The most mails that [`queue`] counts or lists.
pub const LISTED_MAX: usize = 1000;

/// Reads the queue, with the whole journal since the last mail that was sent. That can take long.
///
/// # Errors
/// A storage fault.
pub fn queue(view: &View, now: Timestamp) -> Result<Queue, Fault> {
    let mut backlog = Backlog::default();
    while !backlog.follow(view)? {}
    backlog.queue(view, now)
}

/// The mails that nobody has tried yet, for a reader that asks again and again. It reads the journal only once.
#[derive(Debug, Default)]
pub struct Backlog {
    /// The first event that was not read yet.
    next: MailKey,
    mails: Vec<(MailKey, Timestamp)>,
}

impl Backlog {
    /// Forgets the mails that were tried, and reads a limited number of new rows. Returns whether it is up to date.
    ///
    /// # Errors
    /// A storage fault.
    pub fn follow(&mut self, view: &View) -> Result<bool, Fault> {
        let untried = place(view)?.next;
        self.mails.retain(|(key, _)| *key >= untried);
        self.next = self.next.max(untried);
        let last_index = self.next.0 + ROWS_MAX as u64;
        while self.mails.len() < LISTED_MAX {
            if self.next.0 > last_index {
                return Ok(false);
            }
            self.next = match next_in_journal(view, self.next)? {
                Ok(mail) => {
                    self.mails.push((mail.key, mail.at));
                    after(mail.key)
                }
                Err(end) if end == self.next => break,
                Err(end) => end,
            };
        }
        Ok(true)
    }

    /// The queue, with the new mails that were found so far.
    ///
    /// # Errors
    /// A storage fault.
    pub fn queue(&self, view: &View, now: Timestamp) -> Result<Queue, Fault> {
        let place = place(view)?;
        Ok(Queue {
            new: self.mails.len(),
            oldest: self.mails.first().map(|(_, at)| *at),
            today: place.counts_of(now),
            trouble: place.trouble,
            silence: place.silence.map(|(since, _)| since),
            waiting: view.range(&OUTBOX, ..).take(LISTED_MAX).collect::<Result<_, _>>()?,
        })
    }
}

/// The part of a mail's `Message-ID` before the `@`. It is always the same for one mail, and nobody can guess it who does
/// not have the mail or the state: what is hashed contains the keyed hash of the address.
pub fn message_id(key: MailKey, item: &Item) -> String {
    let mut text = Vec::new();
    key.put(&mut text);
    if let Item::Mail(mail) = item {
        mail.address.put(&mut text);
    }
    let digest = digest(&SHA256, &text);
    format!("{}.{}.{}.{}", key.0, key.1, key.2, hex(&digest.as_ref()[..DIGEST]).to_ascii_lowercase())
}

/// Finds the mail that a `Message-ID` belongs to. `None`: it is not one of ours.
///
/// # Errors
/// A storage fault.
pub fn by_message_id(view: &impl Read, text: &str) -> Result<Option<Item>, Fault> {
    let own = text.trim_matches(['<', '>']).split('@').next().unwrap_or_default();
    let mut parts = own.splitn(4, '.');
    let mut part = || parts.next().unwrap_or_default();
    let (row, step, event) = (part().parse(), part().parse(), part().parse());
    let (Ok(row), Ok(step), Ok(event)) = (row, step, event) else { return Ok(None) };
    let key = (row, step, event);
    let found = in_journal(view, key)?.map(|(item, _)| item);
    Ok(found.filter(|item| message_id(key, item) == own))
}

/// Who reads a mail.
pub enum Reader {
    Holder(Box<ContactData>),
    /// Whoever asked for the disclosure of data.
    Requester(Petition),
    Registrar(Box<Profile>),
}

impl Reader {
    pub fn address(&self) -> &str {
        match self {
            Reader::Holder(data) => &data.email,
            Reader::Requester(petition) => &petition.email,
            Reader::Registrar(profile) => profile.email.as_deref().unwrap_or_default(),
        }
    }
}

/// The reader of a mail, and the letters that are still for that reader.
pub type Delivery<'m> = (Reader, Vec<&'m Letter>);

/// Opens the data of whoever a mail goes to. Each letter is checked by itself, so that no contact can redirect or stop
/// the letters of another one. `Ok(None)`: nobody must get it any more.
///
/// # Errors
/// This node can't open the data; a storage fault.
pub fn open<'m>(
    view: &impl Read,
    keys: &Keys,
    mail: &'m Mail,
) -> Result<Result<Option<Delivery<'m>>, String>, Stop> {
    let delivery = open_letters(view, keys, mail.letters.iter(), false)?;
    let mut following = mail.letters.iter().filter(|letter| letter.kind.follows_holder()).peekable();
    match (&delivery, following.peek().map(|letter| letter.contact)) {
        // Nobody has this address any more, but a holder must still learn who asks for its data.
        (Ok(None), Some(holder)) => {
            open_letters(view, keys, following.filter(|letter| letter.contact == holder), true)
        }
        _ => Ok(delivery),
    }
}

fn open_letters<'m>(
    view: &impl Read,
    keys: &Keys,
    candidates: impl Iterator<Item = &'m Letter>,
    follows: bool,
) -> Result<Result<Option<Delivery<'m>>, String>, Stop> {
    let (mut first, mut error, mut letters) = (None, None, Vec::new());
    for letter in candidates {
        match reader(view, keys, letter, follows)? {
            Ok(Some(reader)) => first = first.or(Some(reader)),
            Ok(None) => continue,
            // another letter may open the same address
            Err(why) => error = Some(why),
        }
        letters.push(letter);
    }
    Ok(match first {
        Some(reader) => Ok(Some((reader, letters))),
        None => error.map_or(Ok(None), Err),
    })
}

/// Opens the address of a letter, or if it `follows` the holder, the present one.
fn reader(
    view: &impl Read,
    keys: &Keys,
    letter: &Letter,
    follows: bool,
) -> Result<Result<Option<Reader>, String>, Stop> {
    let repository = repository::load(view)?.name;
    let open = |handle: &str, sealed| match contact::open(keys, &repository, handle, sealed) {
        Ok(data) => Ok(Some(Reader::Holder(Box::new(data)))),
        Err(why) => Err(why.to_string()),
    };
    Ok(match &letter.to {
        To::Holder { .. } | To::Waiting { .. } => {
            let Some(contact) = view.get(&CONTACT, &letter.contact)? else { return Ok(Ok(None)) };
            let to = if follows { &To::holder(&contact) } else { &letter.to };
            to.find(&contact).map_or(Ok(None), |(sealed, _)| open(&contact.handle, sealed))
        }
        To::Registrar { id } => {
            let found = registrar::by_id(view, *id)?.filter(|found| found.profile.email.is_some());
            Ok(found.map(|found| Reader::Registrar(Box::new(found.profile))))
        }
        To::Former { handle, data } => open(handle, data),
        To::Requester { request } => {
            let request = disclosure::by_number(view, *request)?;
            let papers = request.as_ref().and_then(|it| it.papers.petition.as_ref().zip(Some(&it.code)));
            let opened = papers
                .map(|(sealed, code)| disclosure::open((keys, &repository), (code, Part::Petition), sealed));
            opened.transpose().map(|petition| petition.map(Reader::Requester)).map_err(|why| why.to_string())
        }
    })
}

/// The command that has to follow because a mail came back for good. `None` if that says nothing about the holder: the mail
/// went to an old address or to no holder, or the registry itself took the name above the mailbox out of the zone.
///
/// # Errors
/// A storage fault.
pub fn bounced(view: &View, keys: &Keys, item: &Item) -> Result<Option<Verb>, Stop> {
    let Item::Mail(mail) = item else { return Ok(None) };
    let Ok(Some((reader, letters))) = open(view, keys, mail)? else { return Ok(None) };
    if is_ours(view, reader.address())? {
        return Ok(None);
    }
    for letter in letters {
        if let Some(contact) = view.get(&CONTACT, &letter.contact)?
            && let Some((_, address)) = letter.to.find(&contact)
        {
            return Ok(Some(Verb::MailBounced(MailBounced { handle: contact.handle, address })));
        }
    }
    Ok(None)
}

/// Whether a status (RFC 3463) means that there is no such mailbox or domain. Others may mean that the server dislikes us, or
/// that the mailbox is full.
pub fn is_no_mailbox(status: &str) -> bool {
    // 5.1.10: the domain says that it takes no mail (RFC 7505). 5.4.4: Postfix's code for a domain that doesn't exist.
    ["5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1", "5.4.4"].contains(&status)
}
