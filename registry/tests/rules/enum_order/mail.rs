//! The enums about what a mail or an alert says, and whom it is for.

use super::T;
use crate::fixture::password;
use registry::{
    ContactId, DisclosureId, DomainName, RegistrarId,
    auth::sign_in::UserMail,
    cases::Category,
    engine::event::StaffAlert,
    key_rotation::awaited_links::AwaitedLink,
    mail::{MailNoticeKind, MailRecipient},
};

pinned! { user_mails UserMail {
    Link = UserMail::Link(1),
    CredentialsChanged,
    EmailChangeRequested,
    RecoveryCodeUsed,
    Inbox = UserMail::Inbox { day: 1 },
    Approval = UserMail::Approval { number: 1 },
    CodesRefused,
    RequestRejected = UserMail::RequestRejected { number: 1 },
} }

pinned! { recipients MailRecipient {
    Registrant = MailRecipient::Registrant { serial: 1 },
    PendingAddress = MailRecipient::PendingAddress { serial: 1 },
    Former = MailRecipient::Former { handle: String::new(), data: password("a") },
    Requester = MailRecipient::Requester { request: DisclosureId(1) },
    Registrar = MailRecipient::Registrar { id: RegistrarId(1) },
    User = MailRecipient::User { name: String::new() },
    FormerVersion = MailRecipient::FormerVersion { key: (ContactId(1), 2, 3) },
    Person = MailRecipient::Person { document: 1 },
    AbuseContact = MailRecipient::AbuseContact { registrar: RegistrarId(1) },
} }

pinned! { staff_alerts StaffAlert {
    SuspensionLimit = StaffAlert::SuspensionLimit { registrant: String::new(), tld: DomainName::lowest(), names: 1 },
    Locked = StaffAlert::Locked { registrant: String::new(), tld: DomainName::lowest(), names: 1 },
    ProviderSilent = StaffAlert::ProviderSilent { since: T },
    DisclosureDeadline = StaffAlert::DisclosureDeadline { request: DisclosureId(1), name: DomainName::lowest(), due: T },
    NoticesDropped = StaffAlert::NoticesDropped { registrant: String::new() },
    CaseDeadline = StaffAlert::CaseDeadline { case: 1, category: Category::Urs, due: T },
    CaseUnanswered = StaffAlert::CaseUnanswered { case: 1 },
    MassChange = StaffAlert::MassChange { registrar: String::new(), since: T, delegations: 1 },
    FailuresBegun = StaffAlert::FailuresBegun { failures: Vec::new() },
    FailuresEnded = StaffAlert::FailuresEnded { failures: Vec::new() },
} }

pinned! { mail_notices MailNoticeKind {
    VerificationRequest,
    Reminder = MailNoticeKind::Reminder { out: false },
    Suspended,
    NewAddress,
    OldAddress,
    Objection = MailNoticeKind::Objection { request: DisclosureId(1) },
    Disclosed = MailNoticeKind::Disclosed { request: DisclosureId(1) },
    Confirm = MailNoticeKind::Confirm { request: DisclosureId(1) },
    Decision = MailNoticeKind::Decision { request: DisclosureId(1) },
    Unverified,
    Transfer,
    Balance,
    Prices,
    Message = MailNoticeKind::Message { number: 1 },
    Invoice = MailNoticeKind::Invoice { number: registry::billing::InvoiceNumber { is_credit: false, year: 2027, nth: 1 } },
    User = MailNoticeKind::User(registry::auth::sign_in::UserMail::CredentialsChanged),
    Receipt = MailNoticeKind::Receipt { case: 1 },
    CaseMeasure = MailNoticeKind::CaseMeasure { case: 1, kind: registry::cases::MeasureKind::Hold },
    LockRequest = MailNoticeKind::LockRequest { request: 1 },
    Dnssec = MailNoticeKind::Dnssec(registry::zone::DnssecNotice::Automated),
    CaseUpdate = MailNoticeKind::CaseUpdate { case: 1, step: registry::cases::CaseStep::Opened },
    InvoiceReminder = MailNoticeKind::InvoiceReminder { number: registry::billing::InvoiceNumber { is_credit: false, year: 2027, nth: 1 } },
    RegistrantLink,
    LossWarning = MailNoticeKind::LossWarning { is_deleted: true },
    Freeze = MailNoticeKind::Freeze { is_lifted: true },
    MassChange = MailNoticeKind::MassChange { since: T },
    DomainChanged = MailNoticeKind::DomainChanged { changes: Default::default(), is_bulk: true },
    CredentialChanged = MailNoticeKind::CredentialChanged { kind: registry::registrar::CredentialKind::Token, is_by_staff: true },
} }

pinned! { awaited_links AwaitedLink {
    Verification = AwaitedLink::Verification { contact: ContactId(1), tld: DomainName::lowest() },
    AddressChange = AwaitedLink::AddressChange(ContactId(1)),
    Disclosure = AwaitedLink::Disclosure(DisclosureId(1)),
    LockRequest = AwaitedLink::LockRequest(DomainName::lowest()),
    User = AwaitedLink::User { name: String::new(), serial: 1 },
} }
