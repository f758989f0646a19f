//! Messages from the public to a registrant whose address is hidden. The registry mails them on.
//!
//! A message is sealed, and kept only until its mail is sent. The sender never learns whether the mail has to wait or
//! is dropped: that would show which domains share a mailbox.

use super::{MailNotice, MailNoticeKind, MailRecipient, outbox, outbox::OutboxItem, recipient_quota};
use crate::{
    DomainName, EmailAddress, Timestamp, contact,
    crypto::{
        document::{self, Document},
        seal::{NONCE_BYTES, RepositoryKeys, SealError},
    },
    domain,
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::REGISTRANT_MESSAGE,
    },
    tld,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// The longest name of a sender, and the longest text, in characters.
pub const SENDER_MAX: usize = 100;
pub const TEXT_MAX: usize = 2000;
/// A message whose mail was never sent is deleted after this many days.
const RETENTION_DAYS: u16 = 14;

/// What somebody writes to a registrant. It is personal data.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    pub sender: String,
    /// Where the registrant can reply. Nobody has confirmed it.
    pub email: String,
    pub text: String,
}

impl Message {
    /// The first field that can't be accepted: `sender`, `email` or `text`.
    pub fn invalid_field(&self) -> Option<&'static str> {
        let fits = |text: &str, max| !text.trim().is_empty() && text.chars().count() <= max;
        let checks = [
            (fits(&self.sender, SENDER_MAX) && !self.sender.contains(char::is_control), "sender"),
            (EmailAddress::parse(&self.email).is_some(), "email"),
            (fits(&self.text, TEXT_MAX), "text"),
        ];
        checks.into_iter().find(|(is_valid, _)| !is_valid).map(|(_, field)| field)
    }

    /// Seals the message for the registrant of `name`. `id` and `nonce` must be random.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn seal(
        &self,
        keys: RepositoryKeys<'_>,
        name: &DomainName,
        id: u64,
        nonce: [u8; NONCE_BYTES],
    ) -> Result<RegistrantMessage, SealError> {
        Ok(RegistrantMessage { name: name.clone(), message: Document::seal(keys, id, nonce, self)? })
    }
}

/// Passes a message on to the registrant of a domain. The node that served the form issues it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrantMessage {
    pub name: DomainName,
    /// A [`Message`].
    pub message: Document,
}

/// A message that waits for its mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredMessage {
    received: Timestamp,
    pub(crate) document: u64,
}

impl Record for StoredMessage {}

impl Rule for RegistrantMessage {
    fn object(&self) -> String {
        self.name.to_string()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [Some(self.message.sealed.epoch), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if *ctx.by != Actor::System {
            return Err(Refusal::NotOperator.into());
        }

        let object = format!("contact form of {}", self.name);
        let missing = || Refusal::NotFound { about: CommandField::Object, object: object.clone() };
        let id = domain::find(ctx, &self.name)?.and_then(|domain| domain.registrant).ok_or_else(missing)?;
        if !tld::for_domain(ctx, &self.name)?.policy.contact_form {
            return Err(missing().into());
        }

        let registrant = contact::load_linked(ctx, id)?;
        let (mailbox, address) = registrant.hashes.mail_hashes();
        let hashes = (mailbox.for_messages(), address);
        if !recipient_quota::has_room_for_message(ctx, hashes.0)? {
            return Ok(Reply::Ok);
        }

        let number = ctx.row.0;
        let document = self.message.store(ctx)?;
        let stored = StoredMessage { received: ctx.at, document };
        ctx.insert(&REGISTRANT_MESSAGE, &number, &stored)?;

        let notice = MailNotice {
            to: MailRecipient::registrant(&registrant),
            contact: id,
            kind: MailNoticeKind::Message { number },
            name: Some(self.name.clone()),
            names: 1,
            registrar: None,
            until: None,
        };
        super::send_or_queue(ctx, hashes, notice)?;
        Ok(Reply::Ok)
    }
}

/// The oldest messages that are past their retention, `max` at most.
pub(crate) fn expired(db: &impl Read, at: Timestamp, max: usize) -> Result<Vec<u64>, StorageError> {
    let oldest: Vec<_> = db.range(&REGISTRANT_MESSAGE, ..).take(max).collect::<Result<_, _>>()?;
    let expired = oldest.into_iter().filter(|(_, stored)| stored.received.plus_days(RETENTION_DAYS) <= at);
    Ok(expired.map(|(number, _)| number).collect())
}

pub(crate) fn erase(ctx: &mut RuleContext<'_>, number: u64) -> Result<(), StorageError> {
    let Some(stored) = ctx.get(&REGISTRANT_MESSAGE, &number)? else { return Ok(()) };
    document::erase(ctx, stored.document)?;
    ctx.remove(&REGISTRANT_MESSAGE, &number, &stored)
}

/// Deletes the messages of a mail that is not tried again.
pub(super) fn forget(ctx: &mut RuleContext<'_>, mail: outbox::MailKey) -> Result<(), StorageError> {
    let Some((OutboxItem::Mail(mail), _)) = outbox::in_journal(&*ctx, mail)? else { return Ok(()) };
    for notice in &mail.notices {
        if let MailNoticeKind::Message { number } = notice.kind {
            erase(ctx, number)?;
        }
    }
    Ok(())
}

/// Opens a message. `None`: it was deleted, or this node lacks its key.
pub fn open(db: &impl Read, keys: RepositoryKeys<'_>, number: u64) -> Result<Option<Message>, StorageError> {
    let Some(stored) = db.get(&REGISTRANT_MESSAGE, &number)? else { return Ok(None) };
    Ok(document::by_id(db, stored.document)?.and_then(|document| document.open(keys).ok()))
}
