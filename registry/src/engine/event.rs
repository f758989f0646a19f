//! Events: what a rule did. The journal row stores the events. Poll messages and accounts refer to them.

use crate::{
    DisclosureId, RegistrarId,
    auth::{RoleSetPrevious, UserPrevious},
    billing::{LedgerEntry, Seller},
    cluster::node::Node,
    contact::ContactPrevious,
    crypto::keys::KeyEpoch,
    domain::DomainPrevious,
    engine::{journal::JournalKey, record_with_history::RecordChange},
    host::HostPrevious,
    mail::Mail,
    poll::{message::PollMessage, queue},
    registrar::RegistrarPrevious,
    repository::RepositorySettings,
    tld::{LabelEntry, TldPrevious},
    types::{domain_name::DomainName, time::Timestamp},
    verification::CaseEvent,
};
use serde::{Deserialize, Serialize};
use storage::{Record, StorageError, Tx};

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// A domain was created, changed or purged.
    Domain {
        name: DomainName,
        change: RecordChange<DomainPrevious>,
    },
    /// The name's delegation in the zone changed or was removed. Zone publishers follow the journal.
    Delegation {
        name: DomainName,
    },
    Charge(Payment),
    Refund {
        charge: EventKey,
        payment: Payment,
    },
    /// A poll message to a registrar.
    Notice {
        to: RegistrarId,
        message: PollMessage,
    },
    Host {
        name: DomainName,
        change: RecordChange<HostPrevious>,
    },
    Contact {
        name: String,
        change: RecordChange<ContactPrevious>,
    },
    Registrar {
        name: String,
        change: RecordChange<RegistrarPrevious>,
    },
    Tld {
        name: DomainName,
        change: RecordChange<TldPrevious>,
    },
    /// A label entry as it was before it was changed or removed.
    LabelEntry(LabelEntry),
    /// A key epoch as it was before it changed.
    KeyEpoch(KeyEpoch),
    /// A node as it was before it was removed.
    Node(Node),
    User {
        name: String,
        change: RecordChange<UserPrevious>,
    },
    /// A ledger entry was posted.
    LedgerEntry(Box<LedgerEntry>),
    /// A mail to a registrant, a requester or a registrar. The leader sends it.
    Mail(Box<Mail>),
    /// Something that staff must know.
    StaffAlert(Box<StaffAlert>),
    /// A verification case was opened, advanced or closed.
    Case(Box<CaseEvent>),
    /// The same message to many registrars.
    Broadcast {
        to: Vec<RegistrarId>,
        message: PollMessage,
    },
    /// The allocation token with this number was used.
    TokenUsed {
        token: u64,
    },
    /// The permissions of a role changed.
    RoleSet {
        name: String,
        change: RecordChange<RoleSetPrevious>,
    },
    /// The seller as it was before it changed.
    Seller(Box<Seller>),
    /// The repository's settings as they were before they changed. From feature level 3 on.
    Settings(Box<RepositorySettings>),
}

/// Something that staff must know. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StaffAlert {
    /// The suspension limit keeps this registrant's domains in the zone.
    SuspensionLimit { registrant: String, tld: DomainName, names: u32 },
    /// Domains of this registrant were to be deleted, and `serverDeleteProhibited` prevents it.
    Locked { registrant: String, tld: DomainName, names: u32 },
    /// The verification provider has not responded for a day.
    ProviderSilent { since: Timestamp },
    /// A third of the time for a disclosure request is over, two thirds, or all of it.
    DisclosureDeadline { request: DisclosureId, name: DomainName, due: Timestamp },
    /// Too many notices wait for the address of this registrant.
    NoticesDropped { registrant: String },
    /// The deadline of a court order or a dispute is 12 hours away, or has passed.
    CaseDeadline { case: u64, category: crate::cases::Category, due: Timestamp },
    /// A registrar did not answer a referral in time.
    CaseUnanswered { case: u64 },
    /// A registrar's domains change or leave unusually fast. `delegations` counts the changes.
    MassChange { registrar: String, since: Timestamp, delegations: u32 },
    /// Checks of `doctor` have turned to failure.
    FailuresBegun { failures: Vec<crate::cluster::failures::CheckFailure> },
    /// Those failures are over, or accepted.
    FailuresEnded { failures: Vec<crate::cluster::failures::CheckFailure> },
}

/// What registrars pay for. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BillableService {
    Create,
    Renew,
    AutoRenew,
    Transfer,
    Restore,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Payment {
    pub registrar: RegistrarId,
    pub service: BillableService,
    pub years: u8,
}

/// Where an event is: the row of the journal, and its position there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct EventKey {
    pub row: JournalKey,
    pub n: u16,
}

impl EventKey {
    /// Reads `123.0.4`: log index, step, event.
    pub fn parse(text: &str) -> Option<EventKey> {
        let (index, rest) = text.split_once('.')?;
        let (step, n) = rest.split_once('.')?;
        Some(EventKey { row: (index.parse().ok()?, step.parse().ok()?), n: n.parse().ok()? })
    }
}

impl std::fmt::Display for EventKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}.{}.{}", self.row.0, self.row.1, self.n)
    }
}

impl Record for EventKey {}

/// The registrars that get a poll message for an event.
pub(crate) fn recipients(event: &Event) -> &[RegistrarId] {
    match event {
        Event::Notice { to, .. } => std::slice::from_ref(to),
        Event::Broadcast { to, .. } => to,
        _ => &[],
    }
}

/// Adds the events of a journal row to the poll queues of their recipients.
pub(crate) fn enqueue_messages(tx: &mut Tx, row: JournalKey, events: &[Event]) -> Result<(), StorageError> {
    for (event, n) in events.iter().zip(0..) {
        recipients(event).iter().try_for_each(|to| queue::enqueue(tx, *to, &EventKey { row, n }))?;
    }
    Ok(())
}
