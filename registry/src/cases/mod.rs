//! Cases about domains: abuse, court orders and disputes. Verification cases, which are about registrants, are in
//! [`crate::verification`].
//!
//! A case names its domains, and has a history. What its measures do to a domain is in [`crate::restriction`], so
//! closing it takes away only its own. Evidence, notes and the reporter are sealed ([`crate::crypto::document`]).

mod act;
pub mod attachments;
mod audience;
mod close_many;
mod deadlines;
mod feed_report;
mod measures;
mod merge;
mod notices;
mod open;
mod overrule;
mod queues;
pub mod statistics;

pub use act::{CaseAction, DomainCaseAct};
pub use audience::CaseAudience;
pub use close_many::DomainCasesClose;
pub(crate) use deadlines::{next_task, run_task};
pub use feed_report::{FEED_BATCH_MAX, FeedReport, is_new_in_feed};
pub use measures::{Measure, MeasureKind, MeasureOrder};
pub use merge::DomainCasesMerge;
pub use notices::{CaseNotice, CaseRef};
pub use open::{DomainCaseOpen, Reporter};
pub use overrule::deleting_case;
pub(crate) use overrule::overrule_deletion;
pub use queues::{CaseQueue, newer_than, newest, newest_first, of_domain, of_registrar, queued};

use crate::{
    Actor, DomainId, DomainName, RegistrarId, Timestamp,
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
        scheduler::{self, TaskTarget},
        tables::{DOMAIN_CASE, DOMAIN_CASE_NAME, DOMAIN_CASE_QUEUE, DOMAIN_CASE_REGISTRAR},
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, Record, StorageError};
use words::words;

/// How many domains a case can have. A measure on all of them is one command.
pub const DOMAINS_MAX: usize = 1000;
/// How many entries the history of a case can have before staff can only lift measures and close it.
pub const HISTORY_MAX: usize = 500;
/// The time that staff have for a new case, unless they set another deadline. URS orders have the same.
pub const ACTION_HOURS: u16 = 24;

words! {
    /// What a case is about. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum Category {
        Phishing = "phishing",
        Malware = "malware",
        Botnet = "botnet",
        Pharming = "pharming",
        Spam = "spam",
        /// Any other abuse.
        Other = "other",
        CourtOrder = "court-order",
        Udrp = "udrp",
        Urs = "urs",
        /// Any other dispute procedure.
        Dispute = "dispute",
    }
}

impl Category {
    /// Whether the public and feeds can report it. The others are orders, which staff enter.
    pub fn is_abuse(self) -> bool {
        self <= Category::Other
    }
}

words! {
    /// Who has to act. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum CaseState {
        /// Staff have taken no measure yet.
        New = "new",
        /// It waits for registrars.
        Referred = "referred",
        /// All registrars have answered; it is back with staff.
        Answered = "answered",
        /// A registrar did not answer in time; it is back with staff.
        Unanswered = "unanswered",
        /// Measures were taken, and nobody has to act.
        Actioned = "actioned",
        Closed = "closed",
    }
}

words! {
    /// Why a case was closed. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum CaseOutcome {
        Resolved = "resolved",
        Unfounded = "unfounded",
        Duplicate = "duplicate",
    }
}

/// How a case came in. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CaseSource {
    Staff,
    /// The public form.
    Public,
    /// A feed, by its name.
    Feed(Box<str>),
}

words! {
    /// A [`CaseSource`] without the name of its feed.
    pub enum CaseSourceKind {
        Staff = "staff",
        Public = "public",
        Feed = "feed",
    }
}

impl CaseSource {
    pub fn kind(&self) -> CaseSourceKind {
        match self {
            CaseSource::Staff => CaseSourceKind::Staff,
            CaseSource::Public => CaseSourceKind::Public,
            CaseSource::Feed(_) => CaseSourceKind::Feed,
        }
    }
}

/// The content of the documents in a history.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    pub text: String,
    /// As reported. They are never fetched, and only shown defanged.
    pub urls: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainCase {
    pub category: Category,
    pub source: CaseSource,
    /// The number that a court or a provider uses; may be empty.
    pub reference: Box<str>,
    /// When the report or the order arrived. It may be before the case was opened.
    pub received: Timestamp,
    /// The document with a [`crate::crypto::document::Person`], until a year after the case is closed.
    pub reporter: Option<u64>,
    pub state: CaseState,
    /// The deadline: of the registrars if the case is referred, otherwise of staff.
    pub due: Option<Timestamp>,
    /// When staff are next alerted about their deadline.
    pub alert: Option<Timestamp>,
    /// The registrars whose answer is missing.
    pub awaited: Vec<RegistrarId>,
    pub domains: Vec<CaseDomain>,
    /// Oldest first; never empty.
    pub history: Vec<CaseEntry>,
    /// Oldest first.
    #[serde(with = "storage::Since::<4>")]
    pub attachments: Vec<attachments::Attachment>,
}

impl Record for DomainCase {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseDomain {
    pub name: DomainName,
    /// A name that is registered again is not part of the case.
    pub id: DomainId,
    /// The sponsor at the last measure.
    pub sponsor: RegistrarId,
    /// The measures that are in force or can't be undone.
    pub measures: Vec<MeasureKind>,
    /// Every measure that was ever taken. From the first one on, the sponsor sees the case.
    pub taken: Vec<MeasureKind>,
    pub first_measure: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseEntry {
    pub at: Timestamp,
    pub by: Actor,
    pub step: CaseStep,
    /// A document with [`Evidence`].
    pub document: Option<u64>,
    /// The registrars that see the entry.
    pub shared_with: Vec<RegistrarId>,
    /// Who else got a mail about it.
    #[serde(with = "storage::Since::<4>")]
    pub notified: CaseAudience,
}

/// What happened in a case. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CaseStep {
    Opened,
    /// A note, further evidence, or another feed's report.
    Note,
    DomainsAdded {
        domains: u32,
    },
    Measure {
        kind: MeasureKind,
        domains: u32,
    },
    Lifted {
        kind: MeasureKind,
        domains: u32,
    },
    Deadline {
        due: Timestamp,
    },
    Answer,
    /// The registrars' deadline passed.
    Unanswered,
    Closed {
        outcome: CaseOutcome,
    },
    /// Another case became part of this one. The entry has its evidence.
    Merged {
        case: u64,
    },
    MergedInto {
        case: u64,
    },
    Attached,
    AttachmentErased,
}

impl DomainCase {
    /// When and why it was closed.
    pub fn closed(&self) -> Option<(Timestamp, CaseOutcome)> {
        self.history.iter().rev().find_map(|entry| match entry.step {
            CaseStep::Closed { outcome } => Some((entry.at, outcome)),
            _ => None,
        })
    }

    /// The registrars that see the case, sorted.
    pub fn registrars(&self) -> Vec<RegistrarId> {
        let mut all: Vec<_> = self.history.iter().flat_map(|entry| &entry.shared_with).copied().collect();
        all.sort_unstable();
        all.dedup();
        all
    }

    fn log(&mut self, ctx: &RuleContext<'_>, step: CaseStep, document: Option<u64>, to: Vec<RegistrarId>) {
        self.history.push(CaseEntry {
            at: ctx.at,
            by: ctx.by.clone(),
            step,
            document,
            shared_with: to,
            notified: CaseAudience::default(),
        });
    }

    fn ensure_open(&self, number: u64) -> Result<(), RuleError> {
        if self.state == CaseState::Closed {
            return Err(invalid(format!("case {number} is closed: open a new one")));
        }
        Ok(())
    }

    fn ensure_room_in_history(&self) -> Result<(), RuleError> {
        if self.history.len() >= HISTORY_MAX {
            return Err(invalid(format!("the history has {HISTORY_MAX} entries: continue in a new case")));
        }
        Ok(())
    }
}

pub fn by_number(db: &impl Read, number: u64) -> Result<Option<DomainCase>, StorageError> {
    db.get(&DOMAIN_CASE, &number)
}

/// The refusal for a case that doesn't exist, or that a registrar can't see.
pub fn not_found(number: u64) -> Refusal {
    Refusal::NotFound { about: CommandField::Object, object: format!("case {number}") }
}

/// Finds a case for a rule.
///
/// # Errors
/// There is none; [`RuleError::Overdue`].
fn load(ctx: &RuleContext<'_>, number: u64) -> Result<DomainCase, RuleError> {
    let case = by_number(ctx, number)?.ok_or_else(|| not_found(number))?;
    let object = || TaskTarget::DomainCase(number);
    if case.next_task().is_some_and(|next| ctx.comes_after(next, object)) {
        return Err(RuleError::Overdue(object()));
    }
    Ok(case)
}

/// Finds the open cases of a command that acts on several.
fn load_all(ctx: &RuleContext<'_>, numbers: &BTreeSet<u64>) -> Result<Vec<(u64, DomainCase)>, RuleError> {
    let mut all = Vec::new();
    let mut domains = 0;
    for &number in numbers {
        let case = load(ctx, number)?;
        case.ensure_open(number)?;
        domains += case.domains.len();
        if domains > DOMAINS_MAX {
            return Err(Refusal::TooManyCases { max: DOMAINS_MAX as u64 }.into());
        }
        all.push((number, case));
    }
    if all.is_empty() { Err(Refusal::NothingToDo.into()) } else { Ok(all) }
}

fn invalid(reason: impl Into<String>) -> RuleError {
    Refusal::CaseInvalid { reason: reason.into() }.into()
}

/// The only function that writes a case's row, its indexes and its next task.
fn write(
    ctx: &mut RuleContext<'_>,
    number: u64,
    old: Option<&DomainCase>,
    new: &DomainCase,
) -> Result<(), StorageError> {
    ctx.set_row(&DOMAIN_CASE, &number, old, Some(new))?;
    let names =
        |case: &DomainCase| -> Vec<_> { case.domains.iter().map(|it| (it.name.clone(), number)).collect() };
    let registrars =
        |case: &DomainCase| -> Vec<_> { case.registrars().into_iter().map(|id| (id, number)).collect() };
    let queues = |case: &DomainCase| case.queue_keys(number);
    ctx.reindex(&DOMAIN_CASE_NAME, old.map(names).unwrap_or_default(), names(new))?;
    ctx.reindex(&DOMAIN_CASE_REGISTRAR, old.map(registrars).unwrap_or_default(), registrars(new))?;
    ctx.reindex(&DOMAIN_CASE_QUEUE, old.map(queues).unwrap_or_default(), queues(new))?;
    let old_task = old.and_then(DomainCase::next_task);
    scheduler::reschedule(ctx, &TaskTarget::DomainCase(number), old_task, new.next_task())
}
