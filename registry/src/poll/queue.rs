//! The message queue of a registrar (RFC 5730 section 2.9.2.3). Messages are read and acknowledged in order.

use crate::{
    CommandKind, RegistrarId,
    engine::{
        actor::Actor,
        defect,
        event::{Event, EventKey},
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{JOURNAL, POLL, POLL_QUEUE},
    },
    poll::message::PollMessage,
    registrar,
    types::{svtrid::SvTrid, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Read, Record, StorageError, Tx};

/// A message waiting for a registrar.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueuedMessage {
    /// When the event happened.
    pub at: Timestamp,
    pub content: PollMessage,
    /// Who did it; an operator may have given a reason.
    pub by: Actor,
    /// The server's identifier of the command that caused it.
    pub svtrid: SvTrid,
    /// Whether the registrar asked a sandbox for it, and nothing happened.
    pub is_sample: bool,
}

/// The text of the message.
impl fmt::Display for QueuedMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_sample {
            f.write_str("Sample: ")?;
        }
        self.content.fmt(f)?;
        self.reason().map_or(Ok(()), |reason| write!(f, "; reason: {reason}"))
    }
}

impl QueuedMessage {
    /// The operator's reason, if there is one.
    pub fn reason(&self) -> Option<&str> {
        match &self.by {
            Actor::Operator { reason, .. } => Some(&**reason).filter(|reason| !reason.is_empty()),
            Actor::Registrar(_) | Actor::Token { .. } | Actor::User { .. } | Actor::System => None,
        }
    }

    /// The domain dispute that the reason refers to, if it begins with one: `URS 4711: …`. Returns the procedure, as
    /// RFC 8590 calls it, and the case number.
    pub fn dispute_case(&self) -> Option<(&'static str, &str)> {
        let (procedure, rest) = self.reason()?.split_once(' ')?;
        let procedure = match procedure {
            "UDRP" => "udrp",
            "URS" => "urs",
            _ => return None,
        };
        let number = rest.split([' ', ':', ',', ';']).next()?;
        number.contains(|c: char| c.is_ascii_digit()).then_some((procedure, number))
    }

    /// Who caused it, as other registrars may see it. The registry's users are not named.
    pub fn who(&self, db: &impl Read) -> Result<String, StorageError> {
        self.by.registrar().map_or_else(|| Ok("registry".into()), |id| registrar::handle_of(db, id))
    }
}

/// Reads a message. One that is lost gets a placeholder, so that the registrar can acknowledge it and reach the next.
fn message(db: &impl Read, key: EventKey) -> Result<QueuedMessage, StorageError> {
    let found =
        defect::contain(db, defect::READ, &format_args!("poll message of event {key}"), load(db, key))?;
    Ok(found.unwrap_or_else(|| QueuedMessage {
        at: Timestamp(db.header().state_time),
        content: PollMessage::Notice {
            text: "This message was lost because of an error in the registry.".into(),
        },
        by: Actor::System,
        svtrid: SvTrid { node: 0, boot: 0, seq: 0 },
        is_sample: false,
    }))
}

/// A message is an event of the journal.
fn load(db: &impl Read, key: EventKey) -> Result<QueuedMessage, StorageError> {
    let broken_link =
        || StorageError::inconsistent(JOURNAL.meta(), &key.row, "a message points to an event that is none");
    let mut row = db.get(&JOURNAL, &key.row)?.ok_or_else(broken_link)?;
    let n = usize::from(key.n);
    if n >= row.events.len() {
        return Err(broken_link());
    }
    match row.events.swap_remove(n) {
        Event::Notice { message: content, .. } | Event::Broadcast { message: content, .. } => {
            let is_sample = row.command_kind() == Some(CommandKind::SandboxPoll);
            let by = if is_sample { Actor::System } else { row.by };
            Ok(QueuedMessage { at: row.due.unwrap_or(row.at), content, by, svtrid: row.svtrid, is_sample })
        }
        _ => Err(broken_link()),
    }
}

/// Acknowledges a message, which removes it from the queue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PollAck {
    pub message: u64,
}

/// The size and start of a registrar's queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PollQueue {
    pub len: u64,
    /// All waiting messages have this number or a higher one. The search for the first one starts here, so it need not
    /// skip acknowledged messages.
    pub head: u64,
}

impl Record for PollQueue {}

/// The oldest message of a registrar, and how many wait.
pub fn first(
    db: &impl Read,
    registrar: RegistrarId,
) -> Result<Option<(u64, QueuedMessage, u64)>, StorageError> {
    let Some(queue) = db.get(&POLL_QUEUE, &registrar)? else { return Ok(None) };
    let found = db.range(&POLL, (registrar, queue.head)..=(registrar, u64::MAX)).next().transpose()?;
    found.map(|((_, id), key)| Ok((id, message(db, key)?, queue.len))).transpose()
}

/// The oldest messages of a registrar, with their numbers.
pub fn oldest(
    db: &impl Read,
    registrar: RegistrarId,
    max: usize,
) -> Result<Vec<(u64, QueuedMessage)>, StorageError> {
    after(db, registrar, None, true).take(max).collect()
}

/// The messages of a registrar that follow the number `last` in either order.
pub fn after(
    db: &impl Read,
    registrar: RegistrarId,
    last: Option<u64>,
    oldest_first: bool,
) -> impl Iterator<Item = Result<(u64, QueuedMessage), StorageError>> {
    let later = (registrar, last.map_or(0, |id| id.saturating_add(1)))..=(registrar, u64::MAX);
    let earlier = (registrar, 0)..=(registrar, last.map_or(u64::MAX, |id| id.saturating_sub(1)));
    let forward = oldest_first.then(|| db.range(&POLL, later));
    let backward = (!oldest_first).then(|| db.range_rev(&POLL, earlier));
    let rows = forward.into_iter().flatten().chain(backward.into_iter().flatten());
    rows.map(move |row| row.and_then(|((_, id), key)| Ok((id, message(db, key)?))))
}

/// How many messages wait for a registrar.
pub fn len(db: &impl Read, registrar: RegistrarId) -> Result<u64, StorageError> {
    Ok(db.get(&POLL_QUEUE, &registrar)?.map_or(0, |queue| queue.len))
}

/// Puts a message into a registrar's queue.
pub fn enqueue(tx: &mut Tx, registrar: RegistrarId, message: &EventKey) -> Result<(), StorageError> {
    let id = tx.next_id();
    tx.insert(&POLL, &(registrar, id), message)?;
    match tx.get(&POLL_QUEUE, &registrar)? {
        Some(old) => tx.replace(&POLL_QUEUE, &registrar, &old, &PollQueue { len: old.len + 1, ..old }),
        None => tx.insert(&POLL_QUEUE, &registrar, &PollQueue { len: 1, head: id }),
    }
}

impl Rule for PollAck {
    fn object(&self) -> String {
        self.message.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let missing = || Refusal::MessageNotFound { id: self.message.to_string() };
        let registrar = ctx.by.registrar().ok_or_else(missing)?;
        let message = ctx.get(&POLL, &(registrar, self.message))?.ok_or_else(missing)?;
        ctx.remove(&POLL, &(registrar, self.message), &message)?;
        let old = ctx.get(&POLL_QUEUE, &registrar)?.unwrap_or_default();
        let next = ctx
            .range(&POLL, (registrar, old.head)..=(registrar, u64::MAX))
            .next()
            .transpose()?
            .map(|((_, id), _)| id);
        let queue = PollQueue { len: old.len.saturating_sub(1), head: next.unwrap_or(self.message) };
        ctx.replace(&POLL_QUEUE, &registrar, &old, &queue)?;
        Ok(Reply::Acknowledged { left: queue.len, next })
    }
}
