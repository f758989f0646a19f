//! The content of messages to registrars. Each variant has everything that its EPP element and its sentence need, even
//! if the object has changed since.

use crate::{
    billing::Money,
    domain::{DomainState, TransferInfo, TransferStatus},
    host,
    registrar::CredentialKind,
    tld::PriceChange,
    types::{dnssec::Ds, domain_name::DomainName, svtrid::SvTrid, time::Timestamp},
    verification::{Claims, RegistrantEvent, RegistrantState},
};
use serde::{Deserialize, Serialize};
use std::fmt;

/// What happened. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PollMessage {
    /// `renData`: a domain was renewed automatically for a year.
    DomainAutoRenewed {
        name: String,
        expiry: Timestamp,
        /// Until then a delete refunds the year; `None`: it is never refunded.
        refund_until: Option<Timestamp>,
    },
    /// `trnData`: another registrar requests the object.
    TransferRequested {
        transfer: TransferInfo,
        /// What the registry does if nobody answers.
        unanswered: TransferStatus,
    },
    /// `trnData`: the transfer was answered, cancelled, or ended by the registry.
    TransferEnded { transfer: TransferInfo, cause: TransferEndCause },
    /// `infData`, changePoll `custom` with op `expire`: the domain is out of the zone, but can still be renewed.
    DomainExpired {
        domain: Box<DomainState>,
        /// The sponsor can renew it before this instant.
        until: Timestamp,
    },
    /// `infData`, changePoll `autoDelete`. If the domain is removed at once: op `purge`, and the state before.
    DomainAutoDeleted {
        domain: Box<DomainState>,
        /// The sponsor can restore it before this instant; `None`: it can't be restored.
        until: Option<Timestamp>,
        gone: bool,
    },
    /// `panData` with paResult 1: a domain that the sponsor deleted was purged.
    DomainDeleted {
        name: String,
        /// The client's and the server's identifiers of the delete.
        cltrid: Option<Box<str>>,
        svtrid: SvTrid,
    },
    /// `infData`, changePoll `autoPurge` with the state before: a domain that expired or that the operator deleted was
    /// purged.
    DomainAutoPurged { domain: Box<DomainState> },
    /// `infData`, changePoll `update`: the host was removed together with its superordinate domain.
    NameServerLost { domain: Box<DomainState>, host: String },
    /// `infData` with the changePoll operation that [`OperatorAction`] names. The message has the operator's reason.
    DomainOperated { domain: Box<DomainState>, operation: OperatorAction },
    /// `infData` of a host, changePoll `update`: a name server of the registrar's domains was renamed.
    HostRenamed { host: Box<host::info::HostInfo>, was: String },
    /// `infData` of a host, with the changePoll operation that [`OperatorAction`] names.
    HostOperated { host: Box<host::info::HostInfo>, operation: OperatorAction },
    /// Only text: a contact's `infData` would contain personal data, which is sealed.
    ContactOperated { handle: String, operation: OperatorAction },
    /// Only text: the operator moved everything that one registrar had to another one. The numbers count the moved
    /// objects.
    RegistrarMoved { from: String, to: String, domains: u64, contacts: u64, hosts: u64 },
    /// Little or no money is left.
    BalanceLow {
        /// Balance plus credit limit, without reserved money.
        available: Money,
        limit: Money,
        /// The threshold of the registrar.
        warn: Money,
        is_empty: bool,
    },
    /// Only text, and the extension `verify`: the verification status of a registrant of the registrar's domains.
    Registrant {
        event: RegistrantEvent,
        tld: DomainName,
        /// One of the domains.
        name: Option<DomainName>,
        wanted: Claims,
        state: Box<RegistrantState>,
    },
    /// `panData` of a contact: a new e-mail address was confirmed (paResult 1), or the change was dropped.
    ContactChanged {
        handle: String,
        done: bool,
        /// The client's and the server's identifiers of the update.
        cltrid: Option<Box<str>>,
        svtrid: SvTrid,
    },
    /// Only text: what the registrar pays in a TLD changes.
    PricesChange {
        tld: String,
        changes: Vec<PriceChange>,
        /// How many changes are not listed.
        more: u32,
    },
    /// Only text: from now on, a command that costs more than `sum` must state its fee.
    FeeThresholdLowered { tld: String, sum: Money },
    /// `infData`, changePoll `update`: the operator moved the domain to a cheaper price class.
    DomainClassChanged { domain: Box<DomainState>, class: String },
    /// `infData`, changePoll `update`: a transferred domain got copies of its contacts.
    ContactsCopied {
        domain: Box<DomainState>,
        /// Each original with its copy.
        handles: Vec<(String, String)>,
    },
    /// `infData`, changePoll `update`: the domain's CDS or CDNSKEY records changed its DS records to `ds`.
    DsChanged { domain: Box<DomainState>, ds: Vec<Ds> },
    /// Only text: nothing had used the contact for so many days, and it was deleted.
    ContactAutoPurged { handle: String, days: u16 },
    /// `infData` of a host, changePoll `autoPurge` with the state before: the same for a host.
    HostAutoPurged { host: Box<host::info::HostInfo>, days: u16 },
    /// `panData`: a pending create was approved (paResult 1) or rejected. The message has the operator's reason.
    DomainCreateDecided {
        name: String,
        approved: bool,
        /// Whether it was rejected because nobody decided in time.
        timed_out: bool,
        /// The client's and the server's identifiers of the create.
        cltrid: Option<Box<str>>,
        svtrid: SvTrid,
    },
    /// About a case. If a domain changed: `infData`, changePoll `update` with `caseId`. Otherwise only text.
    Case { case: crate::cases::CaseRef, notice: crate::cases::CaseNotice },
    /// `infData`, changePoll `update`: the registry lock of a domain changed, or a request for that ended.
    RegistryLock { domain: Box<DomainState>, event: crate::registry_lock::LockEvent },
    /// Only text: a domain's CDS records can't be applied, or it doesn't validate.
    DnssecProblem { name: String, findings: Vec<crate::zone::Finding> },
    /// Only text: a webhook endpoint gets no more events.
    WebhookDisabled { id: u64, host: String },
    /// `infData` of RFC 9167. A cancelled maintenance is shown as it was before.
    Maintenance { item: Box<crate::notices::Maintenance>, event: crate::notices::MaintenanceEvent },
    /// Only text, which staff wrote.
    Notice { text: String },
    /// `panData` for a final status, otherwise `infData`; both with `launch:infData`.
    Application(Box<crate::launch::ApplicationMessage>),
    /// Only text: a staff user made or changed a credential. `name` is that of a token, user or webhook, otherwise empty.
    CredentialChanged { kind: CredentialKind, name: String },
    /// Only text: the harmful deadlines of a TLD are moved to `until`.
    TldPaused {
        tld: String,
        #[serde(with = "storage::Since::<6>")]
        until: Timestamp,
        is_outage: bool,
    },
    /// Only text: a zone's guard withholds so many of the registrar's holds and deletions, or staff have released them.
    RemovalsWithheld {
        tld: String,
        #[serde(with = "storage::Since::<6>")]
        names: u64,
        is_released: bool,
    },
    /// `infData`, changePoll `custom`: it has expired, and leaves the zone at `until`.
    DomainExpiredInZone {
        domain: Box<DomainState>,
        #[serde(with = "storage::Since::<6>")]
        until: Timestamp,
    },
    /// `infData`, changePoll `update`: its registrant has got a new authInfo, which is valid before `until`.
    AuthInfoIssued {
        domain: Box<DomainState>,
        #[serde(with = "storage::Since::<6>")]
        until: Timestamp,
    },
}

/// What the operator did with a registrar's object. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperatorAction {
    Update,
    Renew,
    /// `gone`: purged at once (op `purge`). Then the message shows the state before.
    Delete {
        gone: bool,
    },
    /// Op `report` or `request`.
    Restore {
        report: bool,
    },
    /// The operator created the object, and this registrar is its sponsor.
    Create,
}

impl OperatorAction {
    /// The word for it in the message.
    fn past_tense(self) -> &'static str {
        match self {
            OperatorAction::Update => "changed",
            OperatorAction::Renew => "renewed",
            OperatorAction::Delete { .. } => "deleted",
            OperatorAction::Restore { .. } => "restored",
            OperatorAction::Create => "created",
        }
    }
}

/// Why a transfer ended. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TransferEndCause {
    /// One of the two registrars decided.
    Registrar,
    /// Nobody answered in time.
    Deadline,
    /// The TLD's transfers take effect at once.
    NoWait,
    /// The operator decided, or moved the domain.
    Operator,
    /// The operator prohibited transfers.
    Lock,
    /// The operator deleted the domain.
    Delete,
    /// The domain expired, and nobody renewed it in time.
    Expiry,
    /// The domain is deleted because its registrant was not verified as the TLD requires.
    Unverified,
    /// A variant of the domain was transferred.
    Variant,
    /// The gaining registrar has restored the deleted domain.
    Redemption,
}

impl fmt::Display for TransferEndCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            TransferEndCause::Registrar => "the registrar decided so",
            TransferEndCause::Deadline => "nobody answered in time",
            TransferEndCause::NoWait => "transfers in this TLD are immediate",
            TransferEndCause::Operator => "the registry decided so",
            TransferEndCause::Lock => "the registry prohibited transfers of it",
            TransferEndCause::Delete => "the registry deleted it",
            TransferEndCause::Expiry => "it expired and was not renewed in time",
            TransferEndCause::Variant => "it follows its variant",
            TransferEndCause::Redemption => "the transfer has restored it from redemption",
            TransferEndCause::Unverified => "it is deleted because its registrant was not verified in time",
        })
    }
}

/// The sentence of the message.
impl fmt::Display for PollMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PollMessage::DomainAutoRenewed { name, expiry, refund_until } => {
                write!(f, "{name} reached its expiry and was renewed until {expiry}")?;
                refund_until.map_or(Ok(()), |until| write!(f, "; a delete before {until} refunds the year"))
            }
            PollMessage::TransferRequested { transfer: t, unanswered } => {
                let then = if unanswered.is_approval() { "approved" } else { "rejected" };
                write!(f, "{} asks for the transfer of {}; ", t.gaining, t.object)?;
                write!(f, "approve or reject it before {}, or it counts as {then}", t.action)
            }
            PollMessage::TransferEnded { transfer, cause } => ended(f, transfer, *cause),
            PollMessage::DomainExpired { domain, until } => {
                write!(f, "{} expired and is on hold; renew it before {until}", domain.name)
            }
            PollMessage::DomainExpiredInZone { domain, until } => {
                write!(f, "{} expired and leaves the zone on {until}; renew it before then", domain.name)
            }
            PollMessage::AuthInfoIssued { domain, .. } => {
                write!(f, "the registrant of {} got a new authInfo from the registry", domain.name)
            }
            PollMessage::DomainAutoDeleted { domain, gone: true, .. } => {
                write!(f, "{} was not renewed or verified in time and is deleted", domain.name)
            }
            PollMessage::DomainAutoDeleted { domain, until, .. } => {
                write!(f, "{} is being deleted", domain.name)?;
                until.map_or(Ok(()), |until| write!(f, "; restore it before {until}"))
            }
            PollMessage::DomainDeleted { name, .. } => {
                write!(f, "{name} was deleted as you asked, and is free")
            }
            PollMessage::DomainCreateDecided { name, approved, timed_out, .. } => {
                write!(f, "the registration of {name} {}", create_decision(*approved, *timed_out))
            }
            PollMessage::DomainAutoPurged { domain } => write!(f, "{} is deleted, and free", domain.name),
            PollMessage::NameServerLost { domain, host } => {
                let name = &domain.name;
                write!(f, "{name} lost its name server {host}: its superordinate domain was deleted")
            }
            PollMessage::DomainOperated { domain, operation } => {
                write!(f, "the registry {} {}", operation.past_tense(), domain.name)
            }
            PollMessage::HostRenamed { host, was } => {
                write!(f, "the name server {was}, which your domains use, is called {} now", host.host.name)
            }
            PollMessage::HostOperated { host, operation } => {
                write!(f, "the registry {} the host {}", operation.past_tense(), host.host.name)
            }
            PollMessage::ContactAutoPurged { handle, days } => {
                write!(f, "the contact {handle} was unused for {days} days and is deleted")
            }
            PollMessage::HostAutoPurged { host, days } => {
                write!(f, "the host {} was unused for {days} days and is deleted", host.host.name)
            }
            PollMessage::ContactOperated { handle, operation } => {
                write!(f, "the registry {} the contact {handle}", operation.past_tense())
            }
            PollMessage::RegistrarMoved { from, to, domains, contacts, hosts } => {
                write!(f, "the registry gave all that {from} had to {to}: ")?;
                write!(f, "domains: {domains}, contacts: {contacts}, hosts: {hosts}")
            }
            PollMessage::BalanceLow { available, limit, is_empty: true, .. } => {
                write!(
                    f,
                    "your account is out of funds: {available} is available, with a credit limit of {limit}"
                )
            }
            PollMessage::BalanceLow { available, limit, warn, .. } => {
                write!(
                    f,
                    "your account is low: {available} is available, with a credit limit of {limit}; you are told \
                     at {warn}"
                )
            }
            PollMessage::Maintenance { item, event } => write!(f, "{}: {}", event.label(), item.plan),
            PollMessage::Notice { text } => f.write_str(text),
            PollMessage::PricesChange { tld, changes, more } => prices(f, tld, changes, *more),
            PollMessage::FeeThresholdLowered { tld, sum } => {
                write!(f, "from now on, a command in {tld} that costs more than {sum} must state its fee")
            }
            PollMessage::WebhookDisabled { id, host } => {
                let id = crate::webhook::id_text(*id);
                write!(
                    f,
                    "the webhook endpoint {id} at {host} failed and is disabled; retry it to get what it missed"
                )
            }
            PollMessage::Application(message) => message.fmt(f),
            PollMessage::CredentialChanged { kind, name } => credential_changed(f, *kind, name),
            PollMessage::TldPaused { tld, until, is_outage } => tld_paused(f, tld, *until, *is_outage),
            PollMessage::RemovalsWithheld { tld, names, is_released } => {
                withheld(f, tld, *names, *is_released)
            }
            PollMessage::DsChanged { domain, ds } => ds_changed(f, &domain.name, ds),
            PollMessage::DnssecProblem { name, findings } => dnssec_problem(f, name, findings),
            PollMessage::Case { case, notice } => write!(f, "{case}: {notice}"),
            PollMessage::RegistryLock { domain, event } => {
                write!(f, "the registry lock of {} {event}", domain.name)
            }
            PollMessage::DomainClassChanged { domain, class } => {
                write!(f, "the registry moved {} to the price class {class}", domain.name)
            }
            PollMessage::ContactsCopied { domain, handles } => {
                let pairs: Vec<_> =
                    handles.iter().map(|(original, copy)| format!("{copy} replaces {original}")).collect();
                write!(f, "{} now has your own copies of its contacts: {}", domain.name, pairs.join(", "))
            }
            PollMessage::Registrant { event, tld, name, wanted, state } => {
                let names = AffectedDomains { tld, name: name.as_ref(), state };
                names.describe(f, *event, *wanted)
            }
            PollMessage::ContactChanged { handle, done, .. } => {
                let result = if *done {
                    "confirmed, and counts from now on"
                } else {
                    "not confirmed; the old one stays"
                };
                write!(f, "the new e-mail address of the contact {handle} was {result}")
            }
        }
    }
}

/// The domains of a registrant in a TLD, in a sentence.
struct AffectedDomains<'n> {
    tld: &'n DomainName,
    name: Option<&'n DomainName>,
    state: &'n RegistrantState,
}

impl AffectedDomains<'_> {
    fn describe(&self, f: &mut fmt::Formatter<'_>, event: RegistrantEvent, wanted: Claims) -> fmt::Result {
        let registrant = &self.state.handle;
        let (hold, delete) =
            self.state.cases.first().map_or((None, None), |case| (Some(case.hold), case.delete));
        let hold = hold.map(|at| at.to_string()).unwrap_or_default();
        let delete = delete.map(|at| at.to_string()).unwrap_or_default();

        match event {
            RegistrantEvent::Wanted => write!(
                f,
                "the registrant {registrant} of {self} has to prove before {hold}: {wanted}; otherwise the names concerned leave \
                 the zone"
            ),
            RegistrantEvent::Reminder if delete.is_empty() => {
                write!(
                    f,
                    "the registrant {registrant} has still not proved: {wanted}; {self} leaves the zone on {hold}"
                )
            }
            RegistrantEvent::Reminder => {
                write!(
                    f,
                    "the registrant {registrant} has still not proved: {wanted}; {self} is deleted on {delete}"
                )
            }
            RegistrantEvent::Held => write!(
                f,
                "suspended: {self}; the registrant {registrant} has not proved: {wanted}; without that the names are \
                 deleted on {delete}"
            ),
            RegistrantEvent::Failed => write!(
                f,
                "details of the registrant {registrant} were found to be false: {wanted}; correct and prove them before {hold}, or {self} leaves the \
                 zone"
            ),
            RegistrantEvent::Verified => {
                write!(f, "the registrant {registrant} of {self} is verified")
            }
            RegistrantEvent::Withdrawn => {
                write!(f, "the registrant {registrant} of {self} no longer needs verification")
            }
        }
    }
}

impl fmt::Display for AffectedDomains<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let others = self.state.cases.first().map_or(0, |case| case.names.saturating_sub(1));
        match self.name {
            Some(name) if others == 0 => write!(f, "{name}"),
            Some(name) => write!(f, "{name} and {others} more"),
            None => write!(f, "names in {}", self.tld),
        }
    }
}

fn credential_changed(f: &mut fmt::Formatter<'_>, kind: CredentialKind, name: &str) -> fmt::Result {
    f.write_str("the registry's staff ")?;
    match kind {
        CredentialKind::Password => f.write_str("replaced your EPP password"),
        CredentialKind::Certificate => f.write_str("changed your client certificates"),
        CredentialKind::Network => f.write_str("changed your allowed networks"),
        CredentialKind::Token => write!(f, "created the API token {name} for you"),
        CredentialKind::User => write!(f, "changed the access of your user {name}"),
        CredentialKind::Webhook => write!(f, "deleted your webhook endpoint {name}"),
    }?;
    f.write_str("; tell the registry if you didn't ask for this")
}

fn tld_paused(f: &mut fmt::Formatter<'_>, tld: &str, until: Timestamp, is_outage: bool) -> fmt::Result {
    let cause = if is_outage { "after an outage, " } else { "" };
    write!(
        f,
        "{cause}deadlines in {tld} are paused until {until}: no deadline suspends, deletes, releases or transfers a \
         domain before then; expiry dates and automatic renewals are unchanged"
    )
}

fn withheld(f: &mut fmt::Formatter<'_>, tld: &str, names: u64, is_released: bool) -> fmt::Result {
    if is_released {
        return write!(
            f,
            "the registry released your withheld holds and deletions in {tld}; domains that leave the zone: {names}"
        );
    }
    write!(
        f,
        "you removed unusually many domains from the zone {tld}, so they still resolve until the registry releases your \
         holds and deletions; further ones may wait too; withheld so far: {names}"
    )
}

fn ds_changed(f: &mut fmt::Formatter<'_>, name: &DomainName, ds: &[Ds]) -> fmt::Result {
    if ds.is_empty() {
        return write!(f, "the DS records of {name} were removed, as its CDS records asked");
    }
    let records: Vec<_> = ds.iter().map(Ds::to_string).collect();
    write!(f, "the DS records of {name} were changed, as its CDS records asked: {}", records.join(", "))
}

fn dnssec_problem(f: &mut fmt::Formatter<'_>, name: &str, findings: &[crate::zone::Finding]) -> fmt::Result {
    let sentences: Vec<_> = findings.iter().map(ToString::to_string).collect();
    write!(f, "DNSSEC of {name} needs attention: {}", sentences.join("; "))
}

fn create_decision(approved: bool, timed_out: bool) -> &'static str {
    match (approved, timed_out) {
        (true, _) => "was approved",
        (false, true) => "was not approved before its deadline; nothing was charged",
        (false, false) => "was rejected; nothing was charged",
    }
}

fn prices(f: &mut fmt::Formatter<'_>, tld: &str, changes: &[PriceChange], more: u32) -> fmt::Result {
    write!(f, "prices in {tld} change")?;
    let mut before = ": ";
    for change in changes {
        write!(f, "{before}{change}")?;
        before = "; ";
    }
    if more > 0 { write!(f, "; and {more} more: a fee check tells them") } else { Ok(()) }
}

fn ended(f: &mut fmt::Formatter<'_>, t: &TransferInfo, cause: TransferEndCause) -> fmt::Result {
    let TransferInfo { object, gaining, losing, .. } = t;
    match t.status {
        TransferStatus::ClientApproved => {
            write!(f, "{losing} approved the transfer of {object} to {gaining}")?;
        }
        TransferStatus::ClientRejected => write!(f, "{losing} rejected the transfer of {object}")?,
        TransferStatus::ClientCancelled => write!(f, "{gaining} cancelled the transfer of {object}")?,
        TransferStatus::ServerApproved => {
            write!(f, "{object} was transferred from {losing} to {gaining}: {cause}")?;
        }
        TransferStatus::Pending | TransferStatus::ServerCancelled => {
            write!(f, "the transfer of {object} from {losing} to {gaining} was cancelled: {cause}")?;
        }
    }
    t.expiry.map_or(Ok(()), |expiry| write!(f, "; it expires on {}", expiry.date()))
}
