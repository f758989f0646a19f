//! Mails on their way to a mail server. The leader reads them in the journal, in order. The cursor up to which it has
//! sent them is replicated, so a new leader continues there.
//!
//! A mail that the server refuses is deferred and retried with growing pauses. If the server takes nothing at all, the
//! cursor stays where it is. [`urgent`] mails don't wait for the cursor.

use crate::{
    DAY_MS, Feature, MINUTE_MS,
    contact::{self, ContactData},
    crypto::{
        document,
        seal::{Keys, SealError},
    },
    disclosure::{self, DisclosureApplication, DocumentKind},
    engine::{
        command::Command,
        event::{Event, StaffAlert},
        journal::{JournalKey, JournalRow},
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::{CONTACT, JOURNAL, OUTBOX, OUTBOX_CURSOR},
    },
    mail::{Mail, MailNotice, MailRecipient, registrar_address, urgent},
    registrar::{self, RegistrarProfile},
    repository,
    types::time::{Timestamp, day_of},
    verification::{MailBounced, is_mailbox_unpublished},
};
use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use storage::{Key, Read, Record, StorageError, View};

/// Pauses between the tries for one mail, in minutes. The last one is repeated.
const BACKOFF_MINUTES: [i64; 6] = [5, 15, 60, 180, 360, 720];
/// How long a refused mail is tried, and how long a notice waits for a mail server.
pub const GIVE_UP_MS: i64 = 90 * DAY_MS;
/// How long a refused mail was tried before [`Feature::MailOutlastsOutages`].
const FORMER_GIVE_UP_MS: i64 = 5 * DAY_MS;
/// How long the verification provider may be silent before staff are alerted.
const SILENCE_MS: i64 = 24 * 60 * MINUTE_MS;
/// How many refused mails one call of [`due`] or [`server_closed_since`] examines, and one [`MailQueueAction::Drop`] drops.
const PAGE_ROWS: usize = 10_000;
/// How many journal rows one scan examines.
pub const ROWS_MAX: usize = 20_000;
/// The longest text about an error, in characters.
const ERROR_MAX: usize = 200;
/// Bytes of the digest in a `Message-ID`.
const DIGEST: usize = 16;

/// Where a mail is in the journal: row, step and event.
pub type MailKey = (u64, u16, u16);

/// How far the journal's mails have been sent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutboxCursor {
    /// The first event that was not looked at yet.
    pub next: MailKey,
    /// Since when the server takes no mail, and its last error.
    pub server_error: Option<(Timestamp, Box<str>)>,
    /// Mails that failed before this time are tried again at once.
    pub retried: Timestamp,
    /// A day since 1970, and what was sent on it.
    pub day: i64,
    pub counts: DeliveryCounts,
    /// Since when the verification provider does not respond, and whether staff know it.
    pub provider_silence: Option<(Timestamp, bool)>,
    /// Finds the [`urgent`] mails among the rows of [`OUTBOX`], oldest first. One without a row is done.
    #[serde(with = "storage::Since::<10>")]
    pub urgent: Vec<MailKey>,
}

impl Record for OutboxCursor {}

impl OutboxCursor {
    /// The counts of the day of `at`.
    pub fn counts_of(&self, at: Timestamp) -> DeliveryCounts {
        if self.day == day_of(at) { self.counts } else { DeliveryCounts::default() }
    }

    /// Whether this is the server's recorded error, which may be cut short.
    pub fn has_server_error(&self, error: &str) -> bool {
        self.server_error.as_ref().is_some_and(|(_, recorded)| error.starts_with(&**recorded))
    }
}

/// What became of the mails of a day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryCounts {
    pub sent: u64,
    /// Tried until the end, in vain.
    pub given_up: u64,
    /// The server said at once that there is no such mailbox.
    pub no_mailbox: u64,
    /// Not sent, because they were outdated or had no recipient.
    #[serde(with = "storage::Since::<10>")]
    pub dropped: u64,
}

/// A mail that has to be tried again, or with no tries, an [`urgent`] one that is new.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeferredMail {
    /// When it was first tried.
    pub since: Timestamp,
    pub tried: Timestamp,
    pub tries: u16,
    pub next: Timestamp,
    pub error: Box<str>,
}

impl Record for DeferredMail {}

/// What became of a mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryResult {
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
    pub result: DeliveryResult,
    /// How often it had been refused before; `None` for a mail that comes from the journal.
    pub tries: Option<u16>,
    /// Whether the verification provider responded; `None` if it was not asked.
    pub provider_responded: Option<bool>,
}

/// Records how far the journal was read, or that the server takes no mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailAdvance {
    pub from: MailKey,
    pub to: MailKey,
    /// The server's error; `None` if there is none any more.
    pub server_error: Option<Box<str>>,
}

/// Makes the mails that wait due at once, or drops the new mails and a page of the refused ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MailQueueAction {
    Retry,
    Drop,
}

pub fn load_cursor(db: &impl Read) -> Result<OutboxCursor, StorageError> {
    Ok(db.get(&OUTBOX_CURSOR, &0)?.unwrap_or_default())
}

/// Since when the server takes no mail, whoever gets it. The error of a session that broke over one mail doesn't count:
/// its recipient may be the cause, and must not be able to raise an alarm.
pub fn server_closed_since(view: &View) -> Result<Option<Timestamp>, StorageError> {
    let cursor = load_cursor(view)?;
    let Some((since, _)) = &cursor.server_error else { return Ok(None) };
    for row in view.range_rev(&OUTBOX, ..).take(PAGE_ROWS) {
        let (_, mail) = row?;
        if cursor.has_server_error(&mail.error) {
            return Ok(None);
        }
    }
    Ok(Some(*since))
}

pub(super) fn store_cursor(ctx: &mut RuleContext<'_>, new: &OutboxCursor) -> Result<(), StorageError> {
    match ctx.get(&OUTBOX_CURSOR, &0)? {
        Some(old) => ctx.replace(&OUTBOX_CURSOR, &0, &old, new),
        None => ctx.insert(&OUTBOX_CURSOR, &0, new),
    }
}

/// What the journal and the log call a mail.
pub fn journal_name(key: MailKey) -> String {
    format!("mail {}.{}.{}", key.0, key.1, key.2)
}

impl Rule for MailDone {
    fn object(&self) -> String {
        journal_name(self.mail)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = ctx.get(&OUTBOX, &self.mail)?;

        // The number of tries acts as a version, so that no attempt is recorded twice.
        if self.tries != old.as_ref().map(|old| old.tries) {
            return Err(RuleError::Superseded);
        }

        let mut cursor = load_cursor(ctx)?;
        if self.tries.is_none() {
            // another leader has already sent it
            if self.mail < cursor.next {
                return Err(RuleError::Superseded);
            }
            cursor.next = after(self.mail);
        }

        let outlasts_outages = Feature::MailOutlastsOutages.is_on(ctx)?;
        let give_up_ms = if outlasts_outages { GIVE_UP_MS } else { FORMER_GIVE_UP_MS };
        let waits = match &self.result {
            DeliveryResult::Refused { error } => defer(old.as_ref(), error, ctx.at, give_up_ms),
            _ => None,
        };
        match (&old, &waits) {
            (None, Some(new)) => ctx.insert(&OUTBOX, &self.mail, new)?,
            (Some(old), Some(new)) => ctx.replace(&OUTBOX, &self.mail, old, new)?,
            (Some(old), None) => ctx.remove(&OUTBOX, &self.mail, old)?,
            (None, None) => {}
        }
        if waits.is_none() {
            super::registrant_message::forget(ctx, self.mail)?;
        }
        if matches!(self.result, DeliveryResult::Sent | DeliveryResult::NoMailbox) {
            crate::engine::scheduler::mail_deadlines::start(ctx, self.mail)?;
        }

        (cursor.counts, cursor.day) = (cursor.counts_of(ctx.at), day_of(ctx.at));
        match self.result {
            DeliveryResult::Sent => cursor.counts.sent += 1,
            DeliveryResult::NoMailbox => cursor.counts.no_mailbox += 1,
            DeliveryResult::Refused { .. } if waits.is_none() => cursor.counts.given_up += 1,
            DeliveryResult::Outdated if outlasts_outages => cursor.counts.dropped += 1,
            DeliveryResult::Refused { .. } | DeliveryResult::Outdated => {}
        }

        match self.provider_responded {
            Some(true) => cursor.provider_silence = None,
            Some(false) => cursor.provider_silence = Some(note_silence(ctx, cursor.provider_silence)),
            None => {}
        }

        // A mail that waits with the server's own error doesn't end the outage, which so keeps its start.
        let is_same_outage = waits.is_some_and(|mail| cursor.has_server_error(&mail.error));
        if !(outlasts_outages && is_same_outage) {
            cursor.server_error = None;
        }
        store_cursor(ctx, &cursor)?;
        Ok(Reply::Ok)
    }
}

/// Staff are alerted once when the verification provider has not responded for a day.
fn note_silence(ctx: &mut RuleContext<'_>, old: Option<(Timestamp, bool)>) -> (Timestamp, bool) {
    let (since, is_known) = old.unwrap_or((ctx.at, false));
    let is_long = since.plus_ms(SILENCE_MS) <= ctx.at;
    if is_long && !is_known {
        ctx.emit(Event::StaffAlert(Box::new(StaffAlert::ProviderSilent { since })));
    }
    (since, is_known || is_long)
}

/// When a refused mail is tried again. `None`: it was tried long enough.
fn defer(old: Option<&DeferredMail>, error: &str, at: Timestamp, give_up_ms: i64) -> Option<DeferredMail> {
    let (since, tries) = old.map_or((at, 0), |old| (old.since, old.tries));
    let pause = BACKOFF_MINUTES[usize::from(tries).min(BACKOFF_MINUTES.len() - 1)];
    let next = at.plus_ms(pause * MINUTE_MS);
    let error = error.chars().take(ERROR_MAX).collect::<String>().into();
    let waiting = DeferredMail { since, tried: at, tries: tries.saturating_add(1), next, error };
    (next <= since.plus_ms(give_up_ms)).then_some(waiting)
}

impl Rule for MailAdvance {
    fn object(&self) -> String {
        "mail".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = load_cursor(ctx)?;
        if old.next != self.from || self.to < self.from {
            return Err(RuleError::Superseded);
        }
        let since = old.server_error.as_ref().map_or(ctx.at, |(since, _)| *since);
        let server_error = self
            .server_error
            .as_ref()
            .map(|error| (since, error.chars().take(ERROR_MAX).collect::<String>().into_boxed_str()));
        store_cursor(ctx, &OutboxCursor { next: self.to, server_error, ..old })?;
        Ok(Reply::Ok)
    }
}

impl Rule for MailQueueAction {
    fn object(&self) -> String {
        "mail".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = load_cursor(ctx)?;
        match self {
            MailQueueAction::Retry => store_cursor(ctx, &OutboxCursor { retried: ctx.at, ..old })?,
            MailQueueAction::Drop => {
                let waiting: Vec<_> = ctx.range(&OUTBOX, ..).take(PAGE_ROWS).collect::<Result<_, _>>()?;
                for (key, row) in waiting {
                    ctx.remove(&OUTBOX, &key, &row)?;
                }
                let (index, step) = ctx.row;
                store_cursor(ctx, &OutboxCursor { next: (index, step, 0), server_error: None, ..old })?;
            }
        }
        Ok(Reply::Ok)
    }
}

/// Something in the journal that somebody has to read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OutboxItem {
    Mail(Box<Mail>),
    /// To the registry's staff.
    Alert(Box<StaffAlert>),
}

impl OutboxItem {
    /// What it is about, for the log. A mail with several notices is named by its first.
    pub fn kind(&self) -> &'static str {
        match self {
            OutboxItem::Mail(mail) => mail.notices.first().map_or("", |notice| notice.kind.as_str()),
            OutboxItem::Alert(_) => "staff-alert",
        }
    }

    pub fn is_urgent(&self) -> bool {
        matches!(self, OutboxItem::Alert(alert) if urgent::is_urgent(alert))
    }

    /// The mail of an event, if it waits for the cursor.
    fn for_cursor(event: &Event) -> Option<OutboxItem> {
        OutboxItem::from_event(event).filter(|item| !item.is_urgent())
    }

    fn from_event(event: &Event) -> Option<OutboxItem> {
        match event {
            Event::Mail(mail) => Some(OutboxItem::Mail(mail.clone())),
            Event::StaffAlert(alert) => Some(OutboxItem::Alert(alert.clone())),
            _ => None,
        }
    }
}

/// A mail that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DueMail {
    pub key: MailKey,
    pub item: OutboxItem,
    /// When the rule sent it.
    pub at: Timestamp,
    pub tries: Option<u16>,
}

/// The mail that has to be sent next from the journal, after `from`. If there is none, the position up to which there
/// is nothing.
pub fn next_in_journal(view: &View, from: MailKey) -> Result<Result<DueMail, MailKey>, StorageError> {
    let (row, step, event) = from;
    let mut to = from;
    for item in view.range(&JOURNAL, (row, step)..).take(ROWS_MAX) {
        let (key, row) = item?;
        let first = if key == (from.0, from.1) { event } else { 0 };
        let mut events = row.events.iter().zip(0u16..).skip(first.into());
        if let Some((item, n)) = events.find_map(|(event, n)| Some((OutboxItem::for_cursor(event)?, n))) {
            return Ok(Ok(DueMail { key: (key.0, key.1, n), item, at: written_at(&row), tries: None }));
        }
        to = (key.0, key.1.saturating_add(1), 0);
    }
    Ok(Err(to))
}

/// The refused mails that are due for another try in the page at `from`, oldest first, and where the next page begins.
pub fn due(
    view: &View,
    now: Timestamp,
    from: MailKey,
) -> Result<(Vec<DueMail>, Option<MailKey>), StorageError> {
    let retried = load_cursor(view)?.retried;
    let mut due = Vec::new();
    for (seen, item) in view.range(&OUTBOX, from..).enumerate() {
        let (key, waiting) = item?;
        if seen == PAGE_ROWS {
            return Ok((due, Some(key)));
        }
        due.extend(load_if_due(view, key, &waiting, now, retried)?);
    }
    Ok((due, None))
}

/// `retried` is that of the [`OutboxCursor`].
pub(super) fn load_if_due(
    view: &View,
    key: MailKey,
    waiting: &DeferredMail,
    now: Timestamp,
    retried: Timestamp,
) -> Result<Option<DueMail>, StorageError> {
    if waiting.next > now && waiting.tried >= retried {
        return Ok(None);
    }
    Ok(in_journal(view, key)?.map(|(item, at)| DueMail { key, item, at, tries: Some(waiting.tries) }))
}

/// A mail by its position in the journal, and when it was written.
pub fn in_journal(view: &impl Read, key: MailKey) -> Result<Option<(OutboxItem, Timestamp)>, StorageError> {
    let row: JournalKey = (key.0, key.1);
    let Some(row) = view.get(&JOURNAL, &row)? else { return Ok(None) };
    let item = row.events.get(usize::from(key.2)).and_then(OutboxItem::from_event);
    Ok(item.map(|item| (item, written_at(&row))))
}

fn written_at(row: &JournalRow) -> Timestamp {
    row.due.unwrap_or(row.at)
}

fn after(key: MailKey) -> MailKey {
    let (row, step, event) = key;
    (row, step, event.saturating_add(1))
}

/// The state of the queue, for display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MailQueue {
    /// Mails in the journal that nobody has tried yet, at most 1000, and when the oldest of them was written.
    pub new: usize,
    pub oldest: Option<Timestamp>,
    /// Since when the server takes no mail, and its last error.
    pub server_error: Option<(Timestamp, Box<str>)>,
    /// Since when the verification provider does not respond.
    pub provider_silence: Option<Timestamp>,
    /// Mails that were refused and are tried again.
    pub waiting: Vec<(MailKey, DeferredMail)>,
    pub today: DeliveryCounts,
}

/// The most mails that [`queue`] counts or lists.
pub const LISTED_MAX: usize = 1000;

/// Reads the queue, with the whole journal since the last mail that was sent. That can take long.
pub fn queue(view: &View, now: Timestamp) -> Result<MailQueue, StorageError> {
    let mut backlog = MailBacklog::default();
    while !backlog.catch_up(view)? {}
    backlog.queue(view, now)
}

/// The mails that nobody has tried yet, for a reader that asks again and again. It reads the journal only once.
#[derive(Debug, Default)]
pub struct MailBacklog {
    /// The first event that was not read yet.
    next: MailKey,
    mails: Vec<(MailKey, Timestamp)>,
}

impl MailBacklog {
    /// Forgets the mails that were tried, and reads a limited number of new rows. Returns whether it is up to date.
    pub fn catch_up(&mut self, view: &View) -> Result<bool, StorageError> {
        let untried = load_cursor(view)?.next;
        self.mails.retain(|(key, _)| *key >= untried);
        self.next = self.next.max(untried);
        if self.mails.len() == LISTED_MAX {
            return Ok(true);
        }

        // The limit is in rows, because one entry of the log can have thousands.
        let mut rows = view.range(&JOURNAL, (self.next.0, self.next.1)..);
        for item in rows.by_ref().take(ROWS_MAX) {
            let ((index, step), row) = item?;
            for (event, number) in row.events.iter().zip(0u16..) {
                let key = (index, step, number);
                if key < self.next || OutboxItem::for_cursor(event).is_none() {
                    continue;
                }
                self.mails.push((key, written_at(&row)));
                self.next = after(key);
                if self.mails.len() == LISTED_MAX {
                    return Ok(true);
                }
            }
            self.next = self.next.max((index, step.saturating_add(1), 0));
        }
        Ok(rows.next().is_none())
    }

    /// The queue, with the new mails that were found so far.
    pub fn queue(&self, view: &View, now: Timestamp) -> Result<MailQueue, StorageError> {
        let cursor = load_cursor(view)?;
        let mut waiting: Vec<(MailKey, DeferredMail)> =
            view.range(&OUTBOX, ..).take(LISTED_MAX).collect::<Result<_, _>>()?;
        let mut written = Vec::from_iter(self.mails.iter().map(|(_, at)| *at));
        // An urgent mail has its row before its first try.
        written.extend(waiting.iter().filter(|(_, mail)| mail.tries == 0).map(|(_, mail)| mail.since));
        waiting.retain(|(_, mail)| mail.tries > 0);

        Ok(MailQueue {
            new: written.len().min(LISTED_MAX),
            oldest: written.into_iter().min(),
            today: cursor.counts_of(now),
            server_error: cursor.server_error,
            provider_silence: cursor.provider_silence.map(|(since, _)| since),
            waiting,
        })
    }
}

/// The part of a mail's `Message-ID` before the `@`. It is always the same for one mail, and nobody can guess it who does
/// not have the mail or the state: what is hashed contains the keyed hash of the address.
pub fn message_id(key: MailKey, item: &OutboxItem) -> String {
    let mut text = Vec::new();
    key.encode(&mut text);
    if let OutboxItem::Mail(mail) = item {
        mail.address.encode(&mut text);
    }
    let digest = digest(&SHA256, &text);
    format!("{}.{}.{}.{}", key.0, key.1, key.2, HEXLOWER.encode(&digest.as_ref()[..DIGEST]))
}

/// Finds the mail that a `Message-ID` belongs to. `None`: it is not one of ours.
pub fn by_message_id(view: &impl Read, text: &str) -> Result<Option<OutboxItem>, StorageError> {
    let own = text.trim_matches(['<', '>']).split('@').next().unwrap_or_default();
    let mut parts = own.splitn(4, '.');
    let mut part = || parts.next().unwrap_or_default();
    let row = part().parse();
    let step = part().parse();
    let event = part().parse();
    let (Ok(row), Ok(step), Ok(event)) = (row, step, event) else { return Ok(None) };
    let key = (row, step, event);
    let found = in_journal(view, key)?.map(|(item, _)| item);
    Ok(found.filter(|item| message_id(key, item) == own))
}

/// Who reads a mail.
pub enum Addressee {
    Registrant(Box<ContactData>),
    /// Whoever asked for the disclosure of data.
    Requester(DisclosureApplication),
    Registrar {
        email: String,
        profile: Box<RegistrarProfile>,
    },
    /// A reporter or a lock contact.
    Person(document::Person),
}

impl Addressee {
    pub fn address(&self) -> &str {
        match self {
            Addressee::Registrant(data) => &data.email,
            Addressee::Requester(application) => &application.email,
            Addressee::Person(person) => &person.email,
            Addressee::Registrar { email, .. } => email,
        }
    }
}

/// The addressee of a mail, and the notices that are still for them.
pub type MailDelivery<'m> = (Addressee, Vec<&'m MailNotice>);

/// Opens the data of whoever a mail goes to. Each notice is checked by itself, so that no contact can redirect or stop
/// the notices of another one. `Ok(None)`: nobody must get it any more.
///
/// # Errors
/// This node can't open the data.
pub fn open<'m>(
    view: &impl Read,
    keys: &Keys,
    mail: &'m Mail,
) -> Result<Result<Option<MailDelivery<'m>>, SealError>, RuleError> {
    let delivery = open_notices(view, keys, mail.notices.iter(), false)?;
    let mut following = mail.notices.iter().filter(|notice| notice.kind.follows_registrant()).peekable();
    match (&delivery, following.peek().map(|notice| notice.contact)) {
        // Nobody has this address any more, but a registrant must still learn who asks for its data, or of a loss.
        (Ok(None), Some(registrant)) => {
            open_notices(view, keys, following.filter(|notice| notice.contact == registrant), true)
        }
        _ => Ok(delivery),
    }
}

fn open_notices<'m>(
    view: &impl Read,
    keys: &Keys,
    candidates: impl Iterator<Item = &'m MailNotice>,
    follows: bool,
) -> Result<Result<Option<MailDelivery<'m>>, SealError>, RuleError> {
    let mut first = None;
    let mut error = None;
    let mut notices = Vec::new();
    for notice in candidates {
        match open_addressee(view, keys, notice, follows)? {
            Ok(Some(addressee)) => first = first.or(Some(addressee)),
            Ok(None) => continue,
            // another notice may open the same address
            Err(reason) => error = Some(reason),
        }
        notices.push(notice);
    }
    Ok(match first {
        Some(addressee) => Ok(Some((addressee, notices))),
        None => error.map_or(Ok(None), Err),
    })
}

/// Opens the address of a notice, or if it `follows` the registrant, the present one.
fn open_addressee(
    view: &impl Read,
    keys: &Keys,
    notice: &MailNotice,
    follows: bool,
) -> Result<Result<Option<Addressee>, SealError>, RuleError> {
    let repository = repository::load(view)?.name;
    let open = |handle: &str, sealed| {
        contact::open(keys, &repository, handle, sealed)
            .map(|data| Some(Addressee::Registrant(Box::new(data))))
    };

    Ok(match &notice.to {
        MailRecipient::Registrant { .. } | MailRecipient::PendingAddress { .. } => {
            let Some(contact) = view.get(&CONTACT, &notice.contact)? else { return Ok(Ok(None)) };
            let to = if follows { &MailRecipient::registrant(&contact) } else { &notice.to };
            to.find(&contact).map_or(Ok(None), |(sealed, _)| open(&contact.handle, sealed))
        }
        MailRecipient::Registrar { id } | MailRecipient::AbuseContact { registrar: id } => {
            let Some(profile) = registrar::by_id(view, *id)?.map(|found| found.profile) else {
                return Ok(Ok(None));
            };
            let email = match (&notice.to, &profile.abuse_email) {
                (MailRecipient::AbuseContact { .. }, Some(email)) => Ok(Some(email.clone())),
                _ => registrar_address::open(view, keys, *id)?,
            };
            email.map(|email| email.map(|email| Addressee::Registrar { email, profile: Box::new(profile) }))
        }
        MailRecipient::Person { document: id } => {
            let opened =
                document::by_id(view, *id)?.map(|found| found.open(keys.for_repository(&repository)));
            opened.transpose().map(|person| person.map(Addressee::Person))
        }
        MailRecipient::Former { handle, data } => open(handle, data),
        MailRecipient::FormerVersion { key } => {
            match view.get(&crate::engine::tables::FORMER_CONTACT, key)? {
                Some(version) => {
                    let opened = version.open(keys.for_repository(&repository));
                    opened.map(|data| Some(Addressee::Registrant(Box::new(data))))
                }
                None => Ok(None),
            }
        }
        // the address depends on the notice, so the composer opens it
        MailRecipient::User { .. } => Ok(None),
        MailRecipient::Requester { request } => {
            let request = disclosure::by_number(view, *request)?;
            let documents =
                request.as_ref().and_then(|it| it.documents.application.as_ref().zip(Some(&it.code)));
            let opened = documents.map(|(sealed, code)| {
                disclosure::open(keys.for_repository(&repository), code, DocumentKind::Application, sealed)
            });
            opened.transpose().map(|application| application.map(Addressee::Requester))
        }
    })
}

/// The command that has to follow a hard bounce. `None` if the bounce says nothing about the registrant: the mail went
/// to an old address or to no registrant, or the registry itself took the mailbox's domain out of the zone.
pub fn bounced(view: &View, keys: &Keys, item: &OutboxItem) -> Result<Option<Command>, RuleError> {
    let OutboxItem::Mail(mail) = item else { return Ok(None) };
    let Ok(Some((addressee, notices))) = open(view, keys, mail)? else { return Ok(None) };
    if is_mailbox_unpublished(view, addressee.address())? {
        return Ok(None);
    }
    for notice in notices {
        if let Some(contact) = view.get(&CONTACT, &notice.contact)?
            && let Some((_, address)) = notice.to.find(&contact)
        {
            return Ok(Some(Command::MailBounced(MailBounced { handle: contact.handle, address })));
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
