//! Drafts a mail from its journal entry and the current state, and decrypts the address. Mails that are no longer
//! needed are skipped.

use crate::{
    ComposeError, EncodedMail, MailHeaders, MailSender, MailSettings, invoice_mail,
    mime_message::{Attachment, compose_with},
    template::{MailContent as Text, MailLanguage, TemplateArg, TemplateSection},
    verification_provider::ProviderRequest,
};
use registry::{
    ContactId, DomainName, HOUR_MS, RuleError, Timestamp,
    audit::mass_changes::changes_path,
    billing::{self, BalanceAlert},
    crypto::seal::{Keys, SealError},
    engine::{event::StaffAlert, scheduler::mail_deadlines},
    mail::{
        MailNotice, MailNoticeKind, MailRecipient, outbox,
        outbox::{Addressee, DueMail, OutboxItem},
        registrant_link::RegistrantLink,
        registrar_address,
    },
    registrar, verification,
    verification::{Claims, LinkPurpose},
};
use storage::{Read, StorageError, View};

/// Where they are in `2027-03-01T12:00:00.000Z`.
pub(crate) const HOUR_AND_MINUTE: std::ops::Range<usize> = 11..16;

const OUTDATED: &str = "it is no longer true, or its recipient has no address";

/// A mail that only needs to be put together, or why there is none.
#[derive(Debug)]
pub(crate) enum DraftOutcome {
    Ready(Box<MailDraft>),
    /// It is not sent, for this reason.
    Dropped(&'static str),
    /// This node can't open the address.
    Unreadable(String),
}

/// The address and content of a mail.
pub(crate) struct MailDraft {
    to: Vec<String>,
    message_id: String,
    at: Timestamp,
    text: Text,
    attachments: Vec<Attachment>,
    /// Its subject says so, because a sandbox's invoices and warnings reach the same people as real ones.
    is_from_sandbox: bool,
    /// If the verification provider verifies the registrant, its link is used instead of ours.
    pub provider_request: Option<ProviderRequest>,
}

/// Prints no address.
impl std::fmt::Debug for MailDraft {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Draft({})", self.message_id)
    }
}

impl MailDraft {
    pub fn with_link(&mut self, link: String) {
        self.text.link = Some(link);
    }

    pub fn compose(&self, sender: &MailSender) -> Result<EncodedMail, ComposeError> {
        let (subject, words) = self.text.render();
        let subject = if self.is_from_sandbox { format!("Sandbox: {subject}") } else { subject };
        let headers = MailHeaders {
            to: &self.to,
            subject: &subject,
            message_id: &self.message_id,
            language: self.text.language.tag(),
            at: self.at,
        };
        compose_with(sender, headers, &words, &self.attachments)
    }
}

pub(crate) fn prepare(
    view: &View,
    keys: &Keys,
    settings: &MailSettings,
    next: &DueMail,
) -> Result<DraftOutcome, RuleError> {
    let (to, mut text, provider_request) = match &next.item {
        OutboxItem::Mail(mail) if is_stale(view, mail, next.at)? => {
            return Ok(DraftOutcome::Dropped("it has waited too long for a mail server"));
        }
        OutboxItem::Mail(mail) => match registrant_mail(view, keys, settings, mail, next.at)? {
            Ok(Some((to, text, request))) => (vec![to], text, request),
            Ok(None) => return Ok(DraftOutcome::Dropped(OUTDATED)),
            Err(reason) => return Ok(DraftOutcome::Unreadable(reason.to_string())),
        },
        OutboxItem::Alert(alert) => match crate::staff_addresses::find(view, keys, settings)? {
            Ok(staff) => {
                (staff, staff_mail(alert, Timestamp(view.header().state_time), &settings.pages), None)
            }
            Err(reason) => return Ok(DraftOutcome::Unreadable(reason.to_string())),
        },
    };

    let mut attachments = Vec::new();
    if let OutboxItem::Mail(mail) = &next.item
        && let Some(invoice) = invoice_mail::invoice_of(view, mail)?
    {
        let Some(section) = invoice_mail::section(view, mail, &invoice, text.language)? else {
            return Ok(DraftOutcome::Dropped(OUTDATED));
        };
        text.sections = vec![section];
        attachments = match invoice_mail::attachments(&invoice) {
            Ok(attachments) => attachments,
            Err(error) => return Ok(DraftOutcome::Unreadable(error.to_string())),
        };
    }

    // The ID is derived from the outbox entry, so that a bounce can be traced back to it.
    let message_id = format!("{}@{}", outbox::message_id(next.key, &next.item), settings.domain());
    Ok(DraftOutcome::Ready(Box::new(MailDraft {
        to,
        message_id,
        at: next.at,
        text,
        attachments,
        is_from_sandbox: registry::repository::is_sandbox(view)?,
        provider_request,
    })))
}

/// Whether a mail to a registrar, a reporter or a lock contact, or one about DNSSEC, a change or a case, comes too late.
/// A registry may run for years before it gets a mail server. An unpaid invoice is never too late.
fn is_stale(view: &View, mail: &registry::mail::Mail, written: Timestamp) -> Result<bool, StorageError> {
    if Timestamp(view.header().state_time) <= written.plus_ms(outbox::GIVE_UP_MS) {
        return Ok(false);
    }
    if let Some(invoice) = invoice_mail::invoice_of(view, mail)? {
        return Ok(billing::open_amount(view, &invoice)? == 0);
    }
    Ok(mail.notices.iter().all(|notice| {
        matches!(
            notice.kind,
            MailNoticeKind::Dnssec(_)
                | MailNoticeKind::CaseUpdate { .. }
                | MailNoticeKind::DomainChanged { .. }
        ) || matches!(
            notice.to,
            MailRecipient::Registrar { .. }
                | MailRecipient::AbuseContact { .. }
                | MailRecipient::Person { .. }
        )
    }))
}

/// The address, the content, and the request for the verification provider.
type DraftParts = (String, Text, Option<ProviderRequest>);

/// Opens the address of a registrant, and writes what is still true. `None`: nobody must get this mail any more.
fn registrant_mail(
    view: &View,
    keys: &Keys,
    settings: &MailSettings,
    mail: &registry::mail::Mail,
    written: Timestamp,
) -> Result<Result<Option<DraftParts>, SealError>, RuleError> {
    if let [MailNotice { to: MailRecipient::User { name }, kind: MailNoticeKind::User(about), .. }] =
        &*mail.notices
    {
        let draft = crate::user_mail::draft(view, keys, &settings.pages, name, *about)?;
        return Ok(draft.map(|draft| draft.map(|(to, text)| (to, text, None))));
    }

    let (reader, addressed) = match outbox::open(view, keys, mail)? {
        Ok(Some(delivery)) => delivery,
        Ok(None) => return Ok(Ok(None)),
        Err(reason) => return Ok(Err(reason)),
    };

    let language = match &reader {
        Addressee::Registrant(data) => {
            MailLanguage::from_country(data.postal.first().map_or("", |postal| &postal.country))
        }
        Addressee::Requester(petition) => MailLanguage::from_tag(&petition.language),
        Addressee::Person(person) => MailLanguage::from_tag(&person.language),
        Addressee::Registrar { profile, .. } => {
            MailLanguage::from_country(profile.address.as_ref().map_or("", |address| &address.country))
        }
    };

    // A notice may have become obsolete while the mail was queued.
    let mut current: Vec<MailNotice> = Vec::new();
    for notice in addressed {
        if is_current(view, notice)? {
            current.extend(mail_deadlines::dated(view, notice, written)?);
        }
    }
    let mut notices = Vec::from_iter(&current);
    if notices.is_empty() {
        return Ok(Ok(None));
    }

    let to = match &reader {
        Addressee::Registrant(_) if registry::repository::is_sandbox(view)? => {
            match sponsor_address(view, keys, &mut notices)? {
                Ok(address) => address,
                Err(reason) => return Ok(Err(reason)),
            }
        }
        _ => Some(reader.address().to_owned()),
    };
    let Some(to) = to else { return Ok(Ok(None)) };

    let link = match link(view, keys, &notices, reader.address())? {
        Ok(link) => link.map(|link| format!("{}{link}", settings.pages)),
        Err(reason) => return Ok(Err(reason)),
    };

    let provider_request = match (&settings.provider, notices.as_slice(), &reader) {
        (Some(service), [notice], Addressee::Registrant(data)) if notice.kind.asks_for_verification() => {
            service.build_request(view, notice.contact, data, language.tag())?
        }
        _ => None,
    };

    let mut parts = sections(view, &notices, language)?;
    let registrar = common_registrar(view, &notices)?;
    parts.extend(crate::registrant_message::sections(view, keys, &notices)?);
    parts.extend(crate::case_notices::sections(view, &notices, language)?);
    parts.extend(crate::change_notices::sections(&notices, language));
    parts.extend(crate::dnssec_notices::sections(view, &notices)?);
    parts.extend(crate::freeze_notices::sections(view, &notices, language)?);
    parts.extend(crate::loss_warnings::sections(view, &notices, language)?);
    if parts.is_empty() {
        return Ok(Ok(None));
    }

    Ok(Ok(Some((to, Text { language, sections: parts, link, registrar }, provider_request))))
}

/// A sandbox writes to a contact's sponsor, because test data often has the addresses of strangers. Contacts of several
/// registrars can share an address: only the first one's notices stay.
fn sponsor_address(
    view: &View,
    keys: &Keys,
    notices: &mut Vec<&MailNotice>,
) -> Result<Result<Option<String>, SealError>, RuleError> {
    let mut first = None;
    for notice in std::mem::take(notices) {
        if let Some(contact) = view.get(&registry::engine::tables::CONTACT, &notice.contact)?
            && *first.get_or_insert(contact.sponsor) == contact.sponsor
        {
            notices.push(notice);
        }
    }
    first.map_or(Ok(Ok(None)), |id| registrar_address::open(view, keys, id))
}

/// `now` is when the mail is sent, which may be long after the alert.
fn staff_mail(alert: &StaffAlert, now: Timestamp, pages: &str) -> Text {
    let language = MailLanguage::from_tag("en");
    // Registrars choose contact IDs, and staff paste them into a shell.
    let quoted =
        |id: &str| -> TemplateArg { ("quoted", shlex::try_quote(id).unwrap_or_default().as_ref().into()) };
    let about = |registrant: &str, zone: &DomainName, names: u32| -> Vec<TemplateArg> {
        vec![
            ("holder", registrant.into()),
            quoted(registrant),
            ("zone", zone.to_string().into()),
            ("names", u64::from(names).into()),
        ]
    };

    let mut link = None;
    let (text, args) = match alert {
        StaffAlert::FailuresBegun { failures } => {
            return crate::failure_notices::begun(failures, language, pages);
        }
        StaffAlert::FailuresEnded { failures } => return crate::failure_notices::ended(failures, language),
        StaffAlert::MassChange { registrar, since, delegations } => {
            link = Some(format!("{pages}{}", changes_path(registrar, *since)));
            let count = u64::from(*delegations);
            ("mass-change-alert", vec![("registrar", registrar.as_str().into()), ("names", count.into())])
        }
        StaffAlert::SuspensionLimit { registrant, tld: zone, names } => {
            ("alert-brake", about(registrant, zone, *names))
        }
        StaffAlert::Locked { registrant, tld: zone, names } => {
            ("alert-locked", about(registrant, zone, *names))
        }
        StaffAlert::DisclosureDeadline { request, name, due } => {
            let hours = (due.0 - now.0 + HOUR_MS / 2).max(0).unsigned_abs() / HOUR_MS.unsigned_abs();
            let args = vec![
                ("name", crate::template::domain_text(name).into()),
                ("request", request.to_string().into()),
                ("date", day(*due, language).into()),
                ("time", due.to_string()[HOUR_AND_MINUTE].to_owned().into()),
                ("hours", hours.into()),
            ];
            (if now < *due { "request-due" } else { "request-late" }, args)
        }
        StaffAlert::CaseDeadline { case, .. } | StaffAlert::CaseUnanswered { case } => {
            crate::case_notices::alert(*case, alert, now, language)
        }
        StaffAlert::NoticesDropped { registrant } => {
            ("letters-dropped", vec![("holder", registrant.as_str().into()), quoted(registrant)])
        }
        StaffAlert::ProviderSilent { since } => {
            ("service-silent", vec![("date", day(*since, language).into())])
        }
    };

    Text { language, sections: vec![TemplateSection { template: text, args }], link, registrar: None }
}

/// Whether a notice is still true. [`mail_deadlines::dated`] checks those that announce a deadline.
fn is_current(view: &View, notice: &MailNotice) -> Result<bool, StorageError> {
    if notice.kind == MailNoticeKind::RegistrantLink {
        return Ok(notice.until > Some(Timestamp(view.header().state_time)));
    }
    if let (MailNoticeKind::Balance, MailRecipient::Registrar { id }) = (notice.kind, &notice.to) {
        let accounts = billing::accounts(view, *id)?;
        return Ok(accounts.iter().any(|(_, account)| account.warning() != BalanceAlert::None));
    }
    Ok(true)
}

/// What a registrant still has to prove, in all TLDs.
fn unverified_claims(view: &View, contact: ContactId) -> Result<Claims, StorageError> {
    let cases = verification::cases_of(view, contact)?;
    Ok(cases.iter().fold(Claims::NONE, |all, (_, case)| all.union(case.wanted)))
}

/// The name of the template for a notice.
fn template_name(notice: &MailNotice) -> &'static str {
    match notice.kind {
        MailNoticeKind::VerificationRequest => "ask",
        MailNoticeKind::Reminder { out: false } => "reminder",
        MailNoticeKind::Reminder { out: true } => "last-reminder",
        MailNoticeKind::Suspended => "held",
        MailNoticeKind::NewAddress => "new-address",
        MailNoticeKind::OldAddress if notice.until.is_some() => "old-address",
        MailNoticeKind::OldAddress => "old-address-gone",
        MailNoticeKind::Objection { .. } => "objection",
        MailNoticeKind::Disclosed { .. } => "disclosed",
        MailNoticeKind::Confirm { .. } => "confirm",
        MailNoticeKind::Decision { .. } => "answer",
        MailNoticeKind::Message { .. } => "registrant-message",
        MailNoticeKind::User(_)
        | MailNoticeKind::Unverified
        | MailNoticeKind::Transfer
        | MailNoticeKind::Invoice { .. }
        | MailNoticeKind::InvoiceReminder { .. }
        | MailNoticeKind::Balance
        | MailNoticeKind::MassChange { .. }
        | MailNoticeKind::Freeze { .. }
        | MailNoticeKind::Receipt { .. }
        | MailNoticeKind::CaseUpdate { .. }
        | MailNoticeKind::CaseMeasure { .. }
        | MailNoticeKind::LockRequest { .. }
        | MailNoticeKind::Dnssec(_)
        | MailNoticeKind::DomainChanged { .. }
        | MailNoticeKind::CredentialChanged { .. }
        | MailNoticeKind::RegistrantLink
        | MailNoticeKind::LossWarning { .. }
        | MailNoticeKind::Prices => notice.kind.as_str(),
    }
}

/// Equal notices are merged, with the number of domains and the earliest date.
fn sections(
    view: &View,
    notices: &[&MailNotice],
    language: MailLanguage,
) -> Result<Vec<TemplateSection>, StorageError> {
    let mut parts: Vec<TemplateSection> = Vec::new();
    for first in notices {
        let text = template_name(first);
        // these have sections of their own
        if matches!(
            first.kind,
            MailNoticeKind::Message { .. }
                | MailNoticeKind::Receipt { .. }
                | MailNoticeKind::CaseUpdate { .. }
                | MailNoticeKind::CaseMeasure { .. }
                | MailNoticeKind::LockRequest { .. }
                | MailNoticeKind::Dnssec(_)
                | MailNoticeKind::DomainChanged { .. }
                | MailNoticeKind::CredentialChanged { .. }
                | MailNoticeKind::LossWarning { .. }
        ) || parts.iter().any(|part| part.template == text)
        {
            continue;
        }

        let same = || notices.iter().filter(|notice| template_name(notice) == text);
        let names: u64 = same().map(|notice| u64::from(notice.names.max(1))).sum();
        let until = same().filter_map(|notice| notice.until).min();
        let mut claims = Claims::NONE;
        for notice in same() {
            claims = claims.union(unverified_claims(view, notice.contact)?);
        }
        let claims = claims.iter().map(|claim| language.t(&format!("claim-{claim}"))).collect();

        let args: Vec<TemplateArg> = vec![
            ("name", first.name.as_ref().map(crate::template::domain_text).unwrap_or_default().into()),
            ("others", names.saturating_sub(1).into()),
            ("claims", language.list(claims).into()),
            ("date", until.map(|at| day(at, language)).unwrap_or_default().into()),
        ];
        parts.push(TemplateSection { template: text, args });
    }

    Ok(parts)
}

fn day(at: Timestamp, language: MailLanguage) -> String {
    language.day(&at.date())
}

/// The registrar, if all notices are about domains of one.
fn common_registrar(view: &View, notices: &[&MailNotice]) -> Result<Option<String>, StorageError> {
    // A warning names the present registrar itself.
    if notices.iter().any(|notice| matches!(notice.kind, MailNoticeKind::LossWarning { .. })) {
        return Ok(None);
    }

    let first = notices.first().and_then(|notice| notice.registrar);
    let Some(id) = first.filter(|id| notices.iter().all(|notice| notice.registrar == Some(*id))) else {
        return Ok(None);
    };
    Ok(registrar::by_id(view, id)?.map(|registrar| registrar.profile.name))
}

/// The path of the page for a mail. If notices need different pages, the first one wins: it links to the others.
fn link(
    view: &View,
    keys: &Keys,
    notices: &[&MailNotice],
    address: &str,
) -> Result<Result<Option<String>, SealError>, StorageError> {
    if let [notice] = notices
        && notice.kind == MailNoticeKind::RegistrantLink
        && let MailRecipient::Registrant { serial } = notice.to
    {
        let link = RegistrantLink::sign(keys, notice.contact, serial, notice.until.unwrap_or_default());
        return Ok(link.map(|link| Some(format!("registrant/{link}"))));
    }

    if let [notice] = notices
        && let MailNoticeKind::MassChange { since } = notice.kind
        && let MailRecipient::Registrar { id } = notice.to
    {
        return Ok(Ok(Some(changes_path(&registrar::handle_of(view, id)?, since))));
    }

    let pages = notices.iter().filter_map(|notice| Some((purpose(notice)?, *notice)));
    let Some(((purpose, path, _), _)) = pages.clone().min_by_key(|((purpose, ..), _)| rank(*purpose)) else {
        return Ok(crate::case_notices::link(keys, notices));
    };
    let same = pages.filter(|((other, ..), _)| *other == purpose);
    let (mut numbers, notices): (Vec<_>, Vec<_>) =
        same.map(|((.., number), notice)| (number, notice)).unzip();
    numbers.sort_unstable();
    numbers.dedup();
    let link = match purpose {
        LinkPurpose::Address => verification::address_link(view, keys, &notices, address)?,
        _ => verification::joined_link(keys, purpose, &numbers, address),
    };
    Ok(link.map(|link| Some(format!("{path}{link}"))))
}

fn rank(purpose: LinkPurpose) -> u8 {
    match purpose {
        LinkPurpose::Stop => 0,
        LinkPurpose::Address => 1,
        LinkPurpose::Objection => 2,
        LinkPurpose::Log => 3,
        LinkPurpose::Request | LinkPurpose::Lock | LinkPurpose::User | LinkPurpose::Registrant => 4,
    }
}

/// What the page linked by a notice does, where it is, and the number of its object.
fn purpose(notice: &MailNotice) -> Option<(LinkPurpose, &'static str, u64)> {
    Some(match notice.kind {
        MailNoticeKind::VerificationRequest
        | MailNoticeKind::Reminder { .. }
        | MailNoticeKind::Suspended
        | MailNoticeKind::NewAddress => (LinkPurpose::Address, "verify/", notice.contact.0),
        MailNoticeKind::OldAddress if notice.until.is_some() => {
            (LinkPurpose::Stop, "verify/", notice.contact.0)
        }
        MailNoticeKind::OldAddress
        | MailNoticeKind::User(_)
        | MailNoticeKind::Message { .. }
        | MailNoticeKind::Unverified
        | MailNoticeKind::Transfer
        | MailNoticeKind::Invoice { .. }
        | MailNoticeKind::InvoiceReminder { .. }
        | MailNoticeKind::Balance
        | MailNoticeKind::MassChange { .. }
        | MailNoticeKind::Freeze { .. }
        | MailNoticeKind::Receipt { .. }
        | MailNoticeKind::CaseUpdate { .. }
        | MailNoticeKind::CaseMeasure { .. }
        | MailNoticeKind::LockRequest { .. }
        | MailNoticeKind::Dnssec(_)
        | MailNoticeKind::DomainChanged { .. }
        | MailNoticeKind::CredentialChanged { .. }
        | MailNoticeKind::RegistrantLink
        | MailNoticeKind::LossWarning { .. }
        | MailNoticeKind::Prices => return None,
        MailNoticeKind::Objection { request } => (LinkPurpose::Objection, "holder/", request.0),
        MailNoticeKind::Disclosed { .. } => (LinkPurpose::Log, "holder/", notice.contact.0),
        MailNoticeKind::Confirm { request } | MailNoticeKind::Decision { request } => {
            (LinkPurpose::Request, "disclosure/r/", request.0)
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_alarm_for_mass_changes_links_to_them() {
        let alert = StaffAlert::MassChange { registrar: "a&b".into(), since: Timestamp(0), delegations: 94 };
        let (subject, text) = staff_mail(&alert, Timestamp(0), "https://panel.example/").render();
        let link = "https://panel.example/journal?registrar=a%26b&since=1970-01-01T00:00:00.000Z";
        assert!(
            subject.contains("a&b") && text.contains("94") && text.lines().any(|line| line == link),
            "{text}"
        );
    }
}
