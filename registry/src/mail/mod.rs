//! Mails to registrants, requesters and registrars. A rule decides that one is sent, and leaves an [`Event::Mail`] in the journal. The
//! leader follows the journal, opens the sealed address, writes the text, and sends it.
//!
//! One address gets a limited number of mails in a day, whoever named it. Further notices wait and come as one mail.

pub(crate) mod change_notices;
pub(crate) mod deadlines;
pub mod outbox;
mod recipient_quota;
pub mod registrant_link;
pub mod registrant_message;
pub mod registrar_address;
pub mod urgent;

pub use recipient_quota::RecipientQuota;
pub(crate) use recipient_quota::{has_room_for_message, next_task, run_task, send_or_queue, spend_quota};

use crate::{
    ContactId, DisclosureId, RegistrarId,
    billing::InvoiceNumber,
    contact::{Contact, ValueHash},
    crypto::seal::Sealed,
    domain::changes::DomainChanges,
    engine::{event::Event, rule::RuleContext},
    registrar,
    types::{domain_name::DomainName, time::Timestamp},
    verification::Claim,
};
use serde::{Deserialize, Serialize};
use storage::StorageError;

/// One mail that has to be sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mail {
    /// The hash of the address that all its notices were written to. Requesters have none.
    pub address: ValueHash,
    /// What it says; never empty. There are several if they waited for the recipient's quota.
    pub notices: Vec<MailNotice>,
}

/// To which address a notice goes. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MailRecipient {
    /// The current email address of a registrant, by its number in [`crate::verification::EmailSerials`].
    Registrant { serial: u32 },
    /// The address that waits for its confirmation.
    PendingAddress { serial: u32 },
    /// An address that was current until now, or still is until the new one is confirmed. `data` is the contact's sealed
    /// data with this address, for [`crate::contact::open`].
    Former { handle: String, data: Sealed },
    /// Whoever asked for the disclosure of data, by the number of the request.
    Requester { request: DisclosureId },
    /// A registrar, at its [`registrar_address`].
    Registrar { id: RegistrarId },
    /// A user of the control panel.
    User { name: String },
    /// Replaces `Former` from feature level 3 on, so that the data can be erased.
    FormerVersion { key: crate::privacy::former_data::VersionKey },
    /// A reporter or a lock contact, by the id of their [`crate::crypto::document`].
    Person { document: u64 },
    /// The abuse address in a registrar's profile, or else its general one.
    AbuseContact { registrar: RegistrarId },
}

impl MailRecipient {
    /// The current address of a contact.
    pub(crate) fn registrant(contact: &Contact) -> MailRecipient {
        MailRecipient::Registrant { serial: contact.verification.serials.address }
    }

    /// The contact's data with this address, and the present hash of the address. `None`: the contact has another one
    /// now, or it was found false.
    pub(crate) fn find<'c>(&self, contact: &'c Contact) -> Option<(&'c Sealed, ValueHash)> {
        if *self == MailRecipient::registrant(contact) && !contact.refuted_claims().has(Claim::Email) {
            return Some((&contact.sealed, contact.hashes.get(Claim::Email)));
        }
        let waiting = contact
            .pending_email
            .as_ref()
            .filter(|new| *self == MailRecipient::PendingAddress { serial: new.serial })?;
        Some((&waiting.data.sealed, waiting.data.hashes.get(Claim::Email)))
    }
}

/// A part of a mail: one thing that somebody has to know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailNotice {
    pub to: MailRecipient,
    /// The contact that it is about, by its number; 0 for notices to requesters and registrars.
    pub contact: ContactId,
    pub kind: MailNoticeKind,
    /// One of the domains concerned, and how many there are. Large numbers are not counted to the end.
    pub name: Option<DomainName>,
    pub names: u32,
    /// The registrar of that domain.
    pub registrar: Option<RegistrarId>,
    /// Until when the reader has to do something, or can.
    pub until: Option<Timestamp>,
}

impl MailNotice {
    /// A notice that is about no contact and no domain.
    pub(crate) fn new(to: MailRecipient, kind: MailNoticeKind) -> MailNotice {
        MailNotice { to, contact: ContactId::NONE, kind, name: None, names: 0, registrar: None, until: None }
    }
}

/// What a notice says. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MailNoticeKind {
    /// Please confirm; after `until` the domains leave the zone.
    VerificationRequest,
    /// The same again. `out`: the domains are out of the zone, and are deleted after `until`.
    Reminder { out: bool },
    /// The domains are out of the zone, and are deleted after `until`.
    Suspended,
    /// To a new address: please confirm it; after `until` the change is dropped.
    NewAddress,
    /// To the old address: it is to be replaced, which can be stopped before `until`. `None`: it was replaced.
    OldAddress,
    /// Somebody asks for the registrant's data; it can object before `until`.
    Objection { request: DisclosureId },
    /// Somebody was given the registrant's data.
    Disclosed { request: DisclosureId },
    /// To a requester: please confirm the request before `until`.
    Confirm { request: DisclosureId },
    /// To a requester: the request is answered.
    Decision { request: DisclosureId },
    /// To a registrar: domains of its customers are out of the zone, or leave it soon because data is false.
    Unverified,
    /// To a registrar: another one requests the transfer of one of its domains.
    Transfer,
    /// To a registrar: little or no money is left.
    Balance,
    /// To a registrar: its prices change.
    Prices,
    /// Somebody wrote to the registrant: see [`registrant_message`].
    Message { number: u64 },
    /// To a registrar: an invoice or credit note, as attachments.
    Invoice { number: InvoiceNumber },
    /// To a user, about their account.
    User(crate::auth::sign_in::UserMail),
    /// To a reporter: the report has arrived.
    Receipt { case: u64 },
    /// To a registrar: a measure was taken for its domains. It must answer a referral before `until`.
    CaseMeasure { case: u64, kind: crate::cases::MeasureKind },
    /// To a lock contact: please confirm the request before `until`.
    LockRequest { request: u64 },
    /// To a registrant or a technical contact, about a domain's DS records.
    Dnssec(crate::zone::DnssecNotice),
    /// To a reporter or a registrant: a measure was taken or lifted, or the case was closed.
    CaseUpdate { case: u64, step: crate::cases::CaseStep },
    /// To a registrar: an invoice is overdue. It is attached again.
    InvoiceReminder { number: InvoiceNumber },
    /// The link to the registrant's page, which works before `until`.
    RegistrantLink,
    /// A domain has expired or is deleted. It can be renewed or restored before `until`.
    LossWarning { is_deleted: bool },
    /// To a registrar: it is frozen, or no longer.
    Freeze { is_lifted: bool },
    /// To a registrar: it has redirected or removed unusually many delegations.
    MassChange { since: Timestamp },
    /// To a registrant, a lock contact or a registrar: their domain has changed. If that `is_bulk`, they get no mail about its
    /// other domains.
    DomainChanged { changes: DomainChanges, is_bulk: bool },
    /// To a registrar: one of its credentials was added, changed or removed.
    CredentialChanged { kind: registrar::CredentialKind, is_by_staff: bool },
}

impl MailNoticeKind {
    /// Whether it asks a registrant for evidence.
    pub fn asks_for_verification(self) -> bool {
        matches!(
            self,
            MailNoticeKind::VerificationRequest | MailNoticeKind::Reminder { .. } | MailNoticeKind::Suspended
        )
    }

    /// Whether the registrant must get it even if its address has changed meanwhile.
    pub(crate) fn follows_registrant(self) -> bool {
        matches!(
            self,
            MailNoticeKind::Objection { .. }
                | MailNoticeKind::Disclosed { .. }
                | MailNoticeKind::LossWarning { .. }
        )
    }

    pub fn as_str(self) -> &'static str {
        match self {
            MailNoticeKind::VerificationRequest => "ask",
            MailNoticeKind::Reminder { .. } => "reminder",
            MailNoticeKind::Suspended => "held",
            MailNoticeKind::NewAddress => "new-address",
            MailNoticeKind::OldAddress => "old-address",
            MailNoticeKind::Objection { .. } => "objection?",
            MailNoticeKind::Disclosed { .. } => "disclosed",
            MailNoticeKind::Confirm { .. } => "confirm",
            MailNoticeKind::Decision { .. } => "answer",
            MailNoticeKind::RegistrantLink => "registrant-link",
            MailNoticeKind::LossWarning { is_deleted: false } => "domain-expired",
            MailNoticeKind::LossWarning { is_deleted: true } => "domain-deleted",
            MailNoticeKind::Freeze { is_lifted: false } => "freeze",
            MailNoticeKind::Freeze { is_lifted: true } => "freeze-lifted",
            MailNoticeKind::Unverified => "unverified",
            MailNoticeKind::Transfer => "transfer",
            MailNoticeKind::Balance => "balance",
            MailNoticeKind::MassChange { .. } => "mass-change",
            MailNoticeKind::DomainChanged { .. } => "domain-changed",
            MailNoticeKind::CredentialChanged { .. } => "credential-changed",
            MailNoticeKind::User(_) => "user",
            MailNoticeKind::Prices => "prices",
            MailNoticeKind::Receipt { .. } => "receipt",
            MailNoticeKind::CaseMeasure { .. } => "case",
            MailNoticeKind::LockRequest { .. } => "lock",
            MailNoticeKind::Dnssec(notice) => notice.as_str(),
            MailNoticeKind::Invoice { .. } => "invoice",
            MailNoticeKind::InvoiceReminder { .. } => "invoice-reminder",
            MailNoticeKind::CaseUpdate { .. } => "case-update",
            MailNoticeKind::Message { .. } => "message",
        }
    }
}

/// Sends a notice past the daily quota, as to the requester of a disclosure. The caller limits how many there can be.
pub fn to_requester(ctx: &mut RuleContext<'_>, notice: MailNotice) {
    ctx.emit(Event::Mail(Box::new(Mail { address: ValueHash::default(), notices: vec![notice] })));
}

/// Points a registrar to a message that it must not miss, if it has an address. It may have no poll client.
pub(crate) fn to_registrar(
    ctx: &mut RuleContext<'_>,
    id: RegistrarId,
    kind: MailNoticeKind,
) -> Result<(), StorageError> {
    let Some(notice) = registrar_notice(ctx, id, kind)? else { return Ok(()) };
    let key = ValueHash::of_registrar(id);
    send_or_queue(ctx, (key, key), notice).map(drop)
}

/// Sends an invoice to a registrar, if it has an address. Each has a mail of its own, whatever the quota.
pub(crate) fn send_invoice(
    ctx: &mut RuleContext<'_>,
    id: RegistrarId,
    number: InvoiceNumber,
) -> Result<(), StorageError> {
    to_registrar_at_once(ctx, id, MailNoticeKind::Invoice { number })
}

/// Like [`to_registrar`], in a mail of its own that doesn't wait for the quota.
pub(crate) fn to_registrar_at_once(
    ctx: &mut RuleContext<'_>,
    id: RegistrarId,
    kind: MailNoticeKind,
) -> Result<(), StorageError> {
    if let Some(notice) = registrar_notice(ctx, id, kind)? {
        ctx.emit(Event::Mail(Box::new(Mail { address: ValueHash::of_registrar(id), notices: vec![notice] })));
    }
    Ok(())
}

/// `None`: it has no address.
pub(crate) fn registrar_notice(
    ctx: &RuleContext<'_>,
    id: RegistrarId,
    kind: MailNoticeKind,
) -> Result<Option<MailNotice>, StorageError> {
    let address = registrar_address::find(ctx, id, ctx.at)?;
    Ok(address.map(|_| MailNotice::new(MailRecipient::Registrar { id }, kind)))
}
