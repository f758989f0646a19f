//! Disclosure requests: anybody with a legitimate interest can request registration data that is not public, and gets a
//! response within 72 hours. Article 28 of the NIS2 directive requires this.
//!
//! A TLD's policy says who can get what on which legal basis, and how many users decide ([`crate::tld::LegalBasis`]).
//! A missed deadline neither discloses nor refuses: staff must still decide. Everything that requesters, staff and
//! registrants write is sealed (`sealed_documents`). Rules see only fields, dates and the legal basis.

mod account_request;
mod automatic_decision;
mod collect_disclosed_data;
mod data_subject;
mod enter_letter;
mod mail_deadlines;
mod record_data_access;
mod registrant;
mod requester_account;
mod scheduled_tasks;
mod sealed_documents;
mod staff_decision;
mod submit_request;
mod yearly_statistics;

pub use account_request::{AccountRequest, authenticate};
pub use automatic_decision::{
    RegistrantContact, Triage, automatic_disclosure, breaks_secrecy, evaluate, find_registrant,
};
pub use collect_disclosed_data::DisclosureCollect;
pub use data_subject::DataSubject;
pub use enter_letter::DisclosureEnter;
pub(crate) use mail_deadlines::{deadline_if_sent, start_deadline};
pub use record_data_access::DisclosureReveal;
pub(crate) use registrant::extend_objection_periods;
pub use registrant::{DisclosureObjection, list_disclosed, list_objectable};
pub use requester_account::{
    RequesterAccount, RequesterClose, RequesterOpen, RequesterToken, find_account, list_accounts,
};
pub(crate) use scheduled_tasks::run_task;
pub use sealed_documents::{
    CollectionCode, DisclosedData, DisclosedFields, DisclosureApplication, DisclosureDocuments, DocumentKind,
    REASON_MAX, address_hash, by_link, extract, link, open, open_account, reseal, reseal_account, seal,
    seal_account, seal_copy,
};
pub use staff_decision::{DisclosureApprove, DisclosurePropose};
pub use submit_request::{DisclosureConfirm, DisclosureSubmit};
pub use yearly_statistics::{DisclosureStats, MIN_PUBLISHED_COUNT, yearly_stats};

use crate::{
    ContactId, DisclosureId, HOUR_MS,
    crypto::seal::Sealed,
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskTarget},
        tables::{CONTACT, DISCLOSURE, DISCLOSURE_BY_REGISTRANT, DISCLOSURE_BY_REQUESTER, DISCLOSURE_OPEN},
    },
    mail::{self, MailNotice, MailNoticeKind, MailRecipient},
    tld::{LegalBasis, RequesterKind},
    types::{domain_name::DomainName, time::Timestamp},
    verification::Claims,
};
use data_encoding::HEXUPPER;
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};
use words::words;

/// How long an answer may take.
const RESPONSE_MS: i64 = 72 * HOUR_MS;
/// The same if a life is at stake or an attack is running.
const URGENT_MS: i64 = 24 * HOUR_MS;
/// How many thirds of that time staff are warned of.
const WARNINGS: u8 = 3;
/// How long a request waits until its e-mail address is confirmed.
const CONFIRM_MS: i64 = 24 * HOUR_MS;
/// How long the disclosed data can be collected.
const COLLECT_MS: i64 = 7 * 24 * HOUR_MS;
/// How many years the sealed documents are retained.
const RETENTION_YEARS: u8 = 3;
/// After this many wrong codes, the disclosed data is deleted.
pub const MAX_CODE_ATTEMPTS: u8 = 5;
/// How many open requests an account can have, and how many letters can be open.
/// [`crate::repository::RepositorySettings`] limits those of other requesters.
pub const MAX_OPEN_PER_ACCOUNT: u16 = 500;

/// Who sent a request. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Requester {
    /// Somebody without an account: the HMAC of the e-mail address.
    Individual([u8; 32]),
    /// An account, by its name.
    Account(Box<str>),
    /// Somebody whose letter staff have entered.
    Letter,
}

impl Requester {
    /// The key in [`DISCLOSURE_BY_REQUESTER`].
    pub(crate) fn key(&self) -> String {
        match self {
            Requester::Individual(hash) => HEXUPPER.encode(hash),
            Requester::Account(name) => format!("account {name}"),
            Requester::Letter => "letter".into(),
        }
    }
}

words! {
    /// The state of a request.
    #[derive(Serialize, Deserialize)]
    pub enum DisclosureState {
        /// Its e-mail address is not confirmed yet.
        Unconfirmed = "unconfirmed",
        Open = "open",
        /// One user has decided; a second one must agree.
        Proposed = "proposed",
        Granted = "granted",
        Refused = "refused",
        /// Everybody can see the data.
        Public = "public",
        /// The name is free, or only its registrar has the data.
        NotHeld = "not_held",
    }
}

/// A request for data. Its number is its key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureRequest {
    pub requester: Requester,
    pub requester_kind: RequesterKind,
    pub name: DomainName,
    /// A legal basis of the policy, or any other that the requester named.
    pub legal_basis: Box<str>,
    pub fields: Claims,
    /// A life is at stake, or an attack is running.
    pub is_urgent: bool,
    /// The registrant should not learn of it yet.
    pub wants_secrecy: bool,
    pub submitted: Timestamp,
    /// When its clock began.
    pub received: Option<Timestamp>,
    /// The row of the policy that was in force then.
    pub terms: Option<LegalBasis>,
    /// How often staff were warned.
    pub warnings: u8,
    pub objection_period: Option<ObjectionPeriod>,
    pub proposal: Option<DisclosureProposal>,
    pub decision: Option<DisclosureDecision>,
    /// The hash of the code that opens the copy.
    pub code: CollectionCode,
    /// How many more wrong codes are accepted.
    pub attempts_left: u8,
    pub collected: Option<Timestamp>,
    pub documents: DisclosureDocuments,
    /// Whether the mail that starts the present period is unsent.
    #[serde(with = "storage::Since::<10>")]
    pub is_mail_unsent: bool,
    /// When that mail was sent, if the period has waited for it.
    #[serde(with = "storage::Since::<10>")]
    pub mailed: Option<Timestamp>,
    /// Whose data it is about, while it waits for staff.
    #[serde(with = "storage::Since::<10>")]
    pub subject: Option<DataSubject>,
}

impl Record for DisclosureRequest {}

/// The registrant can object before staff decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectionPeriod {
    /// The id of the registrant's contact.
    pub registrant: ContactId,
    pub until: Timestamp,
    pub answered: Option<Timestamp>,
}

/// A decision that waits for approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureProposal {
    pub by: Box<str>,
    pub at: Timestamp,
    /// Empty: the request is to be refused.
    pub fields: Claims,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureDecision {
    pub state: DisclosureState,
    pub at: Timestamp,
    /// The disclosed fields.
    pub fields: Claims,
    /// The users who decided; empty for an automatic decision.
    pub deciders: Vec<Box<str>>,
    /// The id of the contact whose data was disclosed.
    pub registrant: Option<ContactId>,
    /// When the registrant is notified.
    pub notify_at: Option<Timestamp>,
    pub is_notified: bool,
}

impl DisclosureRequest {
    pub fn state(&self) -> DisclosureState {
        match (&self.decision, &self.proposal, self.received) {
            (Some(answer), ..) => answer.state,
            (None, Some(_), _) => DisclosureState::Proposed,
            (None, None, Some(_)) => DisclosureState::Open,
            (None, None, None) => DisclosureState::Unconfirmed,
        }
    }

    /// Whether staff have entered it, and so must write its answer.
    pub fn is_letter(&self) -> bool {
        self.requester == Requester::Letter
    }

    /// The disclosed data, if staff need it to answer a letter.
    pub fn copy_for_staff(&self) -> Option<&Sealed> {
        if self.is_letter() { self.documents.copy.as_ref() } else { None }
    }

    /// How long the answer may take.
    fn response_time_ms(&self) -> i64 {
        if self.is_urgent { URGENT_MS } else { RESPONSE_MS }
    }

    /// When the answer is due, once the request was received.
    pub fn due(&self) -> Option<Timestamp> {
        Some(self.received?.plus_ms(self.response_time_ms()))
    }

    /// Whether it was answered after the deadline.
    pub fn is_late(&self) -> bool {
        self.decision.as_ref().zip(self.due()).is_some_and(|(answer, due)| answer.at > due)
    }

    /// When the objection period ends, unless the registrant has responded.
    pub fn objection_deadline(&self, at: Timestamp) -> Option<Timestamp> {
        let period = self.objection_period.filter(|period| period.answered.is_none())?;
        let mut until = period.until;
        // The law demands an answer in time, so an unsent mail can't hold it up for longer.
        if self.is_mail_unsent && self.decision.is_none() {
            until = until.max(self.due()?);
        }
        (at < until).then_some(until)
    }

    /// The id of the contact whose data was disclosed, or who can object.
    pub fn registrant(&self) -> Option<ContactId> {
        let of_answer = self.decision.as_ref().and_then(|answer| answer.registrant);
        of_answer.or(self.objection_period.map(|period| period.registrant))
    }

    /// The mail whose link somebody still needs: to confirm the request, to object, or to collect the data.
    pub(crate) fn awaited_notice(&self, request: DisclosureId, at: Timestamp) -> Option<MailNoticeKind> {
        if self.decision.is_some() && self.is_letter() {
            None
        } else if self.decision.is_some() {
            self.collectable_until().map(|_| MailNoticeKind::Decision { request })
        } else if self.received.is_some() {
            self.objection_deadline(at).map(|_| MailNoticeKind::Objection { request })
        } else {
            Some(MailNoticeKind::Confirm { request })
        }
    }

    /// The fields that may be disclosed.
    pub fn allowed_fields(&self) -> Claims {
        self.terms.as_ref().map_or(Claims::NONE, |terms| self.fields.intersection(terms.claims()))
    }
}

/// Sends an email about a request to its requester or the registrant. An objection period allows for the quota.
fn send_email(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    request: &mut DisclosureRequest,
    kind: MailNoticeKind,
) -> Result<(), RuleError> {
    let until = match kind {
        MailNoticeKind::Confirm { .. } => {
            Some(request.mailed.unwrap_or(request.submitted).plus_ms(CONFIRM_MS))
        }
        MailNoticeKind::Objection { .. } => request.objection_period.map(|period| period.until),
        _ => None,
    };
    let name = Some(request.name.clone());
    let notice = |to, contact| MailNotice { to, contact, kind, name, names: 1, registrar: None, until };

    if !matches!(kind, MailNoticeKind::Objection { .. } | MailNoticeKind::Disclosed { .. }) {
        mail::to_requester(ctx, notice(MailRecipient::Requester { request: number }, ContactId::NONE));
        return Ok(());
    }

    // a contact may be gone when a long secrecy period ends
    let Some(contact) = request.registrant() else { return Ok(()) };
    let Some(registrant) = ctx.get(&CONTACT, &contact)? else { return Ok(()) };
    let until = mail::send_or_queue(
        ctx,
        registrant.hashes.mail_hashes(),
        notice(MailRecipient::registrant(&registrant), contact),
    )?;

    if let (Some(period), Some(until)) = (&mut request.objection_period, until) {
        period.until = until;
    }
    Ok(())
}

/// Sends the mail of [`DisclosureRequest::awaited_notice`] again.
pub(crate) fn resend_link(ctx: &mut RuleContext<'_>, number: DisclosureId) -> Result<(), RuleError> {
    let old = find(ctx, number)?;
    let Some(kind) = old.awaited_notice(number, ctx.at) else { return Ok(()) };
    let mut new = old.clone();
    send_email(ctx, number, &mut new, kind)?;
    Ok(write(ctx, number, Some(&old), Some(&new))?)
}

/// A request by its number.
pub fn by_number(db: &impl Read, number: DisclosureId) -> Result<Option<DisclosureRequest>, StorageError> {
    db.get(&DISCLOSURE, &number)
}

fn not_found(number: DisclosureId) -> Refusal {
    Refusal::NotFound { about: CommandField::Object, object: object_name(number) }
}

/// A request's name in the journal.
fn object_name(number: DisclosureId) -> String {
    format!("request {number}")
}

/// A request for a rule.
///
/// # Errors
/// There is none; [`RuleError::Overdue`] if an overdue task must run first.
fn find(ctx: &RuleContext<'_>, number: DisclosureId) -> Result<DisclosureRequest, RuleError> {
    let request = by_number(ctx, number)?.ok_or_else(|| not_found(number))?;
    match request.next_task() {
        Some(next) if next.at <= ctx.at => Err(RuleError::Overdue(TaskTarget::Disclosure(number))),
        _ => Ok(request),
    }
}

/// The next task of a request.
pub(crate) fn next_task(db: &impl Read, number: DisclosureId) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(by_number(db, number)?.and_then(|request| request.next_task()))
}

/// The requests that wait for an answer, the most urgent first, at most `limit`.
pub fn list_open(
    db: &impl Read,
    limit: usize,
) -> Result<Vec<(DisclosureId, DisclosureRequest)>, StorageError> {
    let numbers: Vec<_> = db.keys(&DISCLOSURE_OPEN, ..).take(limit).collect::<Result<_, _>>()?;
    let found = numbers.into_iter().map(|(_, number)| Ok(by_number(db, number)?.map(|r| (number, r))));
    found.filter_map(Result::transpose).collect()
}

/// How many requests wait for an answer; they are counted up to `max`.
pub fn count_open(db: &impl Read, max: usize) -> Result<usize, StorageError> {
    db.keys(&DISCLOSURE_OPEN, ..).take(max).try_fold(0, |count, key| key.map(|_| count + 1))
}

/// The newest requests below `before` that were answered, newest first, at most `limit`.
pub fn list_decided(
    db: &impl Read,
    before: Option<DisclosureId>,
    limit: usize,
) -> Result<Vec<(DisclosureId, DisclosureRequest)>, StorageError> {
    let all = db.range_rev(&DISCLOSURE, ..before.unwrap_or(DisclosureId::MAX));
    all.filter(|item| item.as_ref().map_or(true, |(_, request)| request.decision.is_some()))
        .take(limit)
        .collect()
}

/// The only function that writes a request's row and its indexes: replaces `old` by `new`.
fn write(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    old: Option<&DisclosureRequest>,
    new: Option<&DisclosureRequest>,
) -> Result<(), StorageError> {
    match (old, new) {
        (None, Some(new)) => ctx.insert(&DISCLOSURE, &number, new)?,
        (Some(old), Some(new)) => ctx.replace(&DISCLOSURE, &number, old, new)?,
        (Some(old), None) => ctx.remove(&DISCLOSURE, &number, old)?,
        (None, None) => {}
    }
    crate::indexes::update(ctx, &number, old, new)?;

    let under_way =
        |request: &DisclosureRequest| request.decision.is_none().then(|| (request.requester.key(), number));
    ctx.reindex(&DISCLOSURE_BY_REQUESTER, old.and_then(under_way), new.and_then(under_way))?;
    let open = |request: &DisclosureRequest| {
        request.due().filter(|_| request.decision.is_none()).map(|due| (due.0, number))
    };
    ctx.reindex(&DISCLOSURE_OPEN, old.and_then(open), new.and_then(open))?;
    let of_registrant =
        |request: &DisclosureRequest| request.registrant().map(|registrant| (registrant, number));
    ctx.reindex(&DISCLOSURE_BY_REGISTRANT, old.and_then(of_registrant), new.and_then(of_registrant))?;

    scheduler::reschedule(
        ctx,
        &TaskTarget::Disclosure(number),
        old.and_then(DisclosureRequest::next_task),
        new.and_then(DisclosureRequest::next_task),
    )
}
