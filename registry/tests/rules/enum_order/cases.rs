//! The enums of cases and registry locks.

use super::{T, state};
use crate::cases::order;
use registry::{
    cases::{
        CaseAction, CaseNotice, CaseOutcome, CaseSource, CaseState, CaseStep, Category, Measure, MeasureKind,
    },
    registry_lock::{LockAction, LockChange, LockEvent, NewLockChange},
    restriction::{Origin, StaffMeasure},
};

pinned! { origins Origin {
    Case = Origin::Case(1),
    RegistryLock,
} }

pinned! { categories Category {
    Phishing, Malware, Botnet, Pharming, Spam, Other, CourtOrder, Udrp, Urs, Dispute,
} }

pinned! { states CaseState { New, Referred, Answered, Unanswered, Actioned, Closed } }

pinned! { outcomes CaseOutcome { Resolved, Unfounded, Duplicate } }

pinned! { sources CaseSource {
    Staff,
    Public,
    Feed = CaseSource::Feed("".into()),
} }

pinned! { measure_kinds MeasureKind { Refer, Hold, Lock, Redirect, Transfer, Delete } }

pinned! { measures Measure {
    Refer = Measure::Refer { hours: 1 },
    Hold,
    Lock,
    Redirect = Measure::Redirect { servers: Vec::new(), ds: Vec::new() },
    Transfer = Measure::Transfer { registrar: None, registrant: None },
    Delete,
} }

pinned! { steps CaseStep {
    Opened,
    Note,
    DomainsAdded = CaseStep::DomainsAdded { domains: 1 },
    Measure = CaseStep::Measure { kind: MeasureKind::Hold, domains: 1 },
    Lifted = CaseStep::Lifted { kind: MeasureKind::Hold, domains: 1 },
    Deadline = CaseStep::Deadline { due: T },
    Answer,
    Unanswered,
    Closed = CaseStep::Closed { outcome: CaseOutcome::Resolved },
    Merged = CaseStep::Merged { case: 1 },
    MergedInto = CaseStep::MergedInto { case: 1 },
    Attached,
    AttachmentErased,
} }

pinned! { actions CaseAction {
    Note,
    AddDomains = CaseAction::AddDomains { names: Vec::new() },
    Measure = CaseAction::Measure(order(Measure::Hold)),
    Lift = CaseAction::Lift { kind: MeasureKind::Hold, names: Vec::new() },
    Deadline = CaseAction::Deadline { due: T },
    Answer,
    Close = CaseAction::Close { outcome: CaseOutcome::Resolved },
} }

pinned! { notices CaseNotice {
    Referred = CaseNotice::Referred { name: state().name, others: 0, due: T },
    DomainChanged = CaseNotice::DomainChanged { domain: state(), kind: MeasureKind::Hold, is_taken: true },
    Closed = CaseNotice::Closed { outcome: CaseOutcome::Resolved },
} }

pinned! { lock_actions LockAction {
    Request = LockAction::Request(NewLockChange::Remove),
    Respond = LockAction::Respond { request: 1, contact: 1, confirms: true },
    Override = LockAction::Override { request: 1 },
    Cancel,
    Relock,
    End,
} }

pinned! { new_lock_changes NewLockChange {
    Lock = NewLockChange::Lock(Vec::new()),
    Unlock = NewLockChange::Unlock { minutes: 1 },
    Contacts = NewLockChange::Contacts(Vec::new()),
    Remove,
} }

pinned! { lock_changes LockChange {
    Lock,
    Unlock = LockChange::Unlock { minutes: 1 },
    Contacts = LockChange::Contacts(Vec::new()),
    Remove,
} }

pinned! { lock_events LockEvent { Locked, Unlocked, Removed, ContactsChanged, Declined, Lapsed } }

pinned! { staff_measures StaffMeasure { Update, Lock, Hold } }
