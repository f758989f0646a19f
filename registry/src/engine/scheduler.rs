//! Scheduled tasks, sorted by time: each object has one row for its next task.
//!
//! A task takes effect at its due instant, no matter when it runs: dates count from there. Tasks are run by the
//! leader's `Tick`, and by every command that meets an object with an overdue task. Both run them in the order of the
//! rows: by instant, then transfer deadlines first, then by name. So the result is the same either way, and no two
//! tasks wait for each other.

pub mod mail_deadlines;
pub(crate) mod outage;
mod task_name;

pub use task_name::TaskName;

use crate::{
    DisclosureId, Feature, Outcome, RegistrarId, Reply, TldId, billing,
    contact::{self, ValueHash},
    disclosure, domain,
    engine::{
        actor::Actor,
        apply::{Attempt, attempt},
        defect::{self, DefectCause},
        journal::{JournalWriter, TaskRun},
        refusal::RuleError,
        rule::{RuleContext, RunningTask},
        tables::{DOMAIN, DUE, DUE_HEAD, JOURNAL},
    },
    idn, mail, tld,
    types::{
        domain_name::DomainName,
        time::{DAY_MS, Month, Timestamp},
    },
    verification,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Key, Read, Record, StorageError, Tx, View};

/// How long it is postponed: a day.
pub const RETRY_MS: i64 = DAY_MS;
/// How many tasks one tick runs at most.
pub const TICK_MAX: u16 = 500;
/// How many tasks a node asks for in one tick. Registrars' commands wait while it runs.
pub const TICK_BATCH: u16 = 100;
/// How many overdue tasks one command runs first, at most. A contact may be linked to more domains than that.
pub(crate) const OVERDUE_MAX: u16 = 500;
/// How many overdue tasks a rule examines. It is more than one task can make due, or that task would wait for itself.
const EARLIER_MAX: usize = 1000;

/// An object with scheduled tasks. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum TaskTarget {
    Domain(DomainName),
    /// By its folded handle.
    Contact(String),
    /// Domains that a registrar deleted in their add grace period: registrar, TLD, month.
    AddGrace(RegistrarId, TldId, Month),
    /// A verification case: the registrant's folded handle, and the TLD.
    Case(String, DomainName),
    /// The cases of a TLD that no longer verifies registrants.
    Tld(DomainName),
    /// Notices that wait for an email address, by its hash.
    Mailbox(ValueHash),
    /// The revoked attestations of a registrar.
    Revocation(RegistrarId),
    /// A disclosure request, by its number.
    Disclosure(DisclosureId),
    /// A long change to the lists of a TLD, by its number.
    ListChange(u64),
    /// A change of the IDN tables of a TLD.
    IdnIndex(TldId),
    /// An abuse case, a court order or a dispute, by its number.
    DomainCase(u64),
    /// The registry lock of a domain.
    RegistryLock(DomainName),
    /// An announced maintenance, by its id.
    Maintenance(u64),
    /// An application for a name, by its id.
    Application(DomainName, u64),
    /// The rest of a long `data repair`.
    DataRepair,
    /// The search for host attributes below other domains.
    AttributeScan,
    /// The drop fee of a released name: the TLD, and the label or index label.
    ReleasedLabel(DomainName, String),
}

impl TaskTarget {
    /// Whether nothing has to wait for its tasks.
    fn is_invisible(&self) -> bool {
        matches!(
            self,
            TaskTarget::ListChange(_)
                | TaskTarget::IdnIndex(_)
                | TaskTarget::DataRepair
                | TaskTarget::AttributeScan
        )
    }
}

impl Key for TaskTarget {
    fn encode(&self, out: &mut Vec<u8>) {
        // These tags are part of stored keys, so they must never change.
        match self {
            TaskTarget::Domain(name) => {
                0u8.encode(out);
                name.encode(out);
            }
            TaskTarget::Contact(handle) => {
                1u8.encode(out);
                handle.encode(out);
            }
            TaskTarget::AddGrace(registrar, tld, month) => {
                2u8.encode(out);
                (*registrar, *tld, *month).encode(out);
            }
            TaskTarget::Case(handle, tld) => {
                3u8.encode(out);
                handle.encode(out);
                tld.encode(out);
            }
            TaskTarget::Tld(tld) => {
                4u8.encode(out);
                tld.encode(out);
            }
            TaskTarget::Mailbox(address) => {
                5u8.encode(out);
                address.encode(out);
            }
            TaskTarget::Revocation(registrar) => {
                6u8.encode(out);
                registrar.encode(out);
            }
            TaskTarget::Disclosure(number) => {
                7u8.encode(out);
                number.encode(out);
            }
            TaskTarget::ListChange(number) => {
                8u8.encode(out);
                number.encode(out);
            }
            TaskTarget::Maintenance(id) => (20u8, *id).encode(out),
            TaskTarget::Application(name, id) => (21u8, name.clone(), *id).encode(out),
            TaskTarget::DataRepair => 22u8.encode(out),
            TaskTarget::AttributeScan => 23u8.encode(out),
            TaskTarget::ReleasedLabel(tld, label) => (24u8, tld.clone(), label.clone()).encode(out),
            TaskTarget::IdnIndex(tld) => (9u8, *tld).encode(out),
            TaskTarget::DomainCase(number) => (10u8, *number).encode(out),
            TaskTarget::RegistryLock(name) => {
                11u8.encode(out);
                name.encode(out);
            }
        }
    }

    fn decode(b: &mut &[u8]) -> Result<Self, StorageError> {
        match u8::decode(b)? {
            0 => Ok(TaskTarget::Domain(DomainName::decode(b)?)),
            1 => Ok(TaskTarget::Contact(String::decode(b)?)),
            2 => <(RegistrarId, TldId, Month)>::decode(b)
                .map(|(registrar, tld, month)| TaskTarget::AddGrace(registrar, tld, month)),
            3 => Ok(TaskTarget::Case(String::decode(b)?, DomainName::decode(b)?)),
            4 => Ok(TaskTarget::Tld(DomainName::decode(b)?)),
            5 => Ok(TaskTarget::Mailbox(ValueHash::decode(b)?)),
            6 => Ok(TaskTarget::Revocation(RegistrarId::decode(b)?)),
            7 => DisclosureId::decode(b).map(TaskTarget::Disclosure),
            8 => u64::decode(b).map(TaskTarget::ListChange),
            9 => TldId::decode(b).map(TaskTarget::IdnIndex),
            10 => u64::decode(b).map(TaskTarget::DomainCase),
            11 => DomainName::decode(b).map(TaskTarget::RegistryLock),
            20 => u64::decode(b).map(TaskTarget::Maintenance),
            21 => Ok(TaskTarget::Application(DomainName::decode(b)?, u64::decode(b)?)),
            22 => Ok(TaskTarget::DataRepair),
            23 => Ok(TaskTarget::AttributeScan),
            24 => Ok(TaskTarget::ReleasedLabel(DomainName::decode(b)?, String::decode(b)?)),
            kind => Err(StorageError::corrupt(format!("no object of kind {kind} is ever due"))),
        }
    }
}

/// The text is stored in the journal: never reword it.
impl fmt::Display for TaskTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TaskTarget::Domain(name) => name.fmt(f),
            TaskTarget::Contact(handle) => handle.fmt(f),
            TaskTarget::AddGrace(registrar, tld, month) => {
                write!(f, "new names of registrar {registrar} in zone {tld}, {month}")
            }
            TaskTarget::Case(handle, tld) => write!(f, "{handle} in {tld}"),
            TaskTarget::Tld(tld) => write!(f, "holders in {tld}"),
            TaskTarget::Mailbox(_) => f.write_str("a mailbox"),
            TaskTarget::Revocation(registrar) => write!(f, "proofs of registrar {registrar}"),
            TaskTarget::Disclosure(number) => write!(f, "request {number}"),
            TaskTarget::Maintenance(id) => write!(f, "maintenance {id}"),
            TaskTarget::IdnIndex(tld) => write!(f, "IDN tables of TLD {tld}"),
            TaskTarget::DomainCase(number) => write!(f, "case {number}"),
            TaskTarget::RegistryLock(name) | TaskTarget::Application(name, _) => name.fmt(f),
            TaskTarget::ListChange(number) => write!(f, "list change {number}"),
            TaskTarget::DataRepair => f.write_str("data"),
            TaskTarget::AttributeScan => f.write_str("host attributes"),
            TaskTarget::ReleasedLabel(tld, label) => write!(f, "drop fee of {label}.{tld}"),
        }
    }
}

/// The kind of a task. Tasks of the same instant are sorted by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TaskKind {
    /// A transfer's deadline.
    Transfer,
    /// The next stage of the object's lifecycle.
    Lifecycle,
    /// A task that failed because of a bug, to be retried.
    Retry,
    /// A task about registrants. Tasks of domains in the same instant come first.
    Verification,
}

/// The next task of an object: when it is due, and its kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ScheduledTask {
    pub at: Timestamp,
    pub kind: TaskKind,
}

impl ScheduledTask {
    /// The key in the due table.
    pub fn key(self, object: &TaskTarget) -> (i64, u8, TaskTarget) {
        (self.at.0, self.kind as u8, object.clone())
    }
}

/// The key of a due row: instant in ms, kind, object.
pub(crate) type TaskKey = (i64, u8, TaskTarget);

/// No due row is before this one. Searches begin here: after a long downtime they would otherwise step over every row
/// that was removed since the last write to the state file, again and again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueHead(pub(crate) TaskKey);

impl Record for QueueHead {}

/// Whether something is due at `at`.
pub fn is_due(db: &impl Read, at: Timestamp) -> Result<bool, StorageError> {
    Ok(first(db, at)?.is_some())
}

/// How many tasks the tick with this log index postponed because of a bug.
pub fn postponed_count(db: &impl Read, index: u64) -> Result<usize, StorageError> {
    let rows = db.range(&JOURNAL, (index, 0)..(index + 1, 0));
    rows.map(|row| Ok(usize::from(row?.1.task_name() == Some(TaskName::Postponed)))).sum()
}

fn first(db: &impl Read, at: Timestamp) -> Result<Option<TaskKey>, StorageError> {
    overdue(db, at)?.next().transpose()
}

/// The due rows up to and including `at`, oldest first.
fn overdue(
    db: &impl Read,
    at: Timestamp,
) -> Result<impl Iterator<Item = Result<TaskKey, StorageError>>, StorageError> {
    let end = end_of(at);
    let begin =
        db.get(&DUE_HEAD, &0)?.map_or((i64::MIN, 0, TaskTarget::Domain(DomainName::lowest())), |head| head.0);
    Ok(db.keys(&DUE, begin.min(end.clone())..end))
}

/// Records that no due row is before `row`.
fn set_head(tx: &mut Tx, row: TaskKey) -> Result<(), StorageError> {
    match tx.get(&DUE_HEAD, &0)? {
        Some(old) if old.0 == row => {}
        Some(old) => tx.replace(&DUE_HEAD, &0, &old, &QueueHead(row))?,
        None => tx.insert(&DUE_HEAD, &0, &QueueHead(row))?,
    }
    tx.keep();
    Ok(())
}

/// Adds a due row that doesn't exist yet.
pub(crate) fn add(tx: &mut Tx, row: &TaskKey) -> Result<(), StorageError> {
    tx.add(&DUE, row)?;
    // the head is never later than the state's time
    if row.0 <= tx.header().state_time
        && let Some(head) = tx.get(&DUE_HEAD, &0)?
        && *row < head.0
    {
        tx.replace(&DUE_HEAD, &0, &head, &QueueHead(row.clone()))?;
    }
    Ok(())
}

/// Fails with [`RuleError::Overdue`] if any task is overdue. Commands that change what a task does call this first.
pub(crate) fn ensure_none_overdue(ctx: &RuleContext<'_>) -> Result<(), RuleError> {
    for row in overdue(ctx, ctx.at)? {
        let (.., object) = row?;
        if !object.is_invisible() && next_task(ctx, &object)?.is_some_and(|next| next.at <= ctx.at) {
            return Err(RuleError::Overdue(object));
        }
    }
    Ok(())
}

/// Fails with [`RuleError::Overdue`] unless every task before this one has run. For tasks that share something with others,
/// such as a daily limit.
pub(crate) fn ensure_none_before(
    ctx: &RuleContext<'_>,
    kind: TaskKind,
    object: &TaskTarget,
) -> Result<(), RuleError> {
    let own = ScheduledTask { at: ctx.at, kind }.key(object);
    for row in overdue(ctx, ctx.at)? {
        let row = row?;
        if row >= own {
            break;
        }
        let (.., other) = row;
        // a row that was postponed is later than the task itself
        if !other.is_invisible() && next_task(ctx, &other)?.is_some_and(|next| next.key(&other) < own) {
            return Err(RuleError::Overdue(other));
        }
    }
    Ok(())
}

/// The objects with a task that must run before this rule. It is for rules that depend on too many objects to check each
/// of them: they look for those objects in this list instead.
///
/// # Errors
/// [`RuleError::Overdue`] with the oldest task, while there are too many.
pub(crate) fn earlier_tasks(ctx: &RuleContext<'_>) -> Result<Vec<TaskTarget>, RuleError> {
    let own = ctx.task_key();
    let mut earlier = Vec::new();
    for row in overdue(ctx, ctx.at)?.take(EARLIER_MAX + 1) {
        let row = row?;
        if own.as_ref().is_some_and(|own| row >= *own) {
            break;
        }
        earlier.push(row.2);
    }

    if earlier.len() > EARLIER_MAX {
        for object in earlier.iter().filter(|object| !object.is_invisible()) {
            if next_task(ctx, object)?.is_some_and(|next| ctx.comes_after(next, || object.clone())) {
                return Err(RuleError::Overdue(object.clone()));
            }
        }
    }
    Ok(earlier)
}

/// Whether the next task of an object was postponed because of a bug.
pub(crate) fn is_postponed(db: &impl Read, object: &TaskTarget) -> Result<bool, StorageError> {
    next_task(db, object)?.map_or(Ok(false), |next| Ok(!db.contains(&DUE, &next.key(object))?))
}

/// The objects whose tasks are postponed because of a bug, in the order of their next try. One may come more than once.
/// Reads the deadlines up to the next day, but skips a long run of one instant: a mass renewal has millions.
pub fn postponed(db: &impl Read) -> Result<Vec<TaskTarget>, StorageError> {
    /// Fewer rows are read faster than they are skipped.
    const RUN_MAX: usize = 32;

    let until = Timestamp(db.header().state_time).plus_ms(RETRY_MS);
    let Some(first) = overdue(db, until)?.next().transpose()? else { return Ok(Vec::new()) };
    let rows_from = |begin: TaskKey| db.keys(&DUE, begin..end_of(until));
    let mut rows = rows_from(first);
    let mut found = Vec::new();
    let mut previous = None;
    let mut run = 0;
    while let Some(row) = rows.next() {
        let (at, kind, object) = row?;
        run = if previous.replace((at, kind)) == Some((at, kind)) { run + 1 } else { 1 };
        if kind == TaskKind::Retry as u8 {
            if is_postponed(db, &object)? {
                found.push(object);
            }
        } else if run == RUN_MAX {
            rows = rows_from((at, kind.saturating_add(1), TaskTarget::Domain(DomainName::lowest())));
        }
    }
    Ok(found)
}

/// This runs outside any rule, so it must follow no link: a missing row means that there is no task.
pub(crate) fn next_task(db: &impl Read, object: &TaskTarget) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(match object {
        TaskTarget::Domain(name) => db.get(&DOMAIN, name)?.and_then(|domain| domain.next_task()),
        TaskTarget::Contact(handle) => {
            contact::by_handle(db, handle)?.and_then(|(_, contact)| contact.next_task())
        }
        TaskTarget::AddGrace(registrar, tld, month) => {
            billing::next_agp_task(db, (*registrar, *tld, *month))?
        }
        TaskTarget::Case(handle, tld) => verification::next(db, handle, tld)?,
        TaskTarget::Tld(tld) => verification::next_tld_task(db, tld)?,
        TaskTarget::Mailbox(address) => mail::next_task(db, *address)?,
        TaskTarget::Revocation(registrar) => verification::next_revocation_task(db, *registrar)?,
        TaskTarget::Disclosure(number) => disclosure::next_task(db, *number)?,
        TaskTarget::Maintenance(id) => crate::notices::next_task(db, *id)?,
        TaskTarget::Application(_, id) => crate::launch::next_task(db, *id)?,
        TaskTarget::IdnIndex(tld) => idn::next_task(db, *tld)?,
        TaskTarget::DomainCase(number) => crate::cases::next_task(db, *number)?,
        TaskTarget::RegistryLock(name) => crate::registry_lock::next_task(db, name)?,
        TaskTarget::ListChange(number) => tld::next_list_task(db, *number)?,
        TaskTarget::DataRepair => crate::integrity::RepairState::load(db)?.next_task(),
        TaskTarget::AttributeScan => domain::links::host_attributes::next_task(db)?,
        TaskTarget::ReleasedLabel(tld, label) => domain::releases::next_task(db, tld, label)?,
    })
}

/// Updates the due row of an object after its record changed.
pub(crate) fn reschedule(
    ctx: &mut RuleContext<'_>,
    object: &TaskTarget,
    old: Option<ScheduledTask>,
    new: Option<ScheduledTask>,
) -> Result<(), StorageError> {
    if old == new {
        return Ok(());
    }
    // absent if the task was postponed because of a bug
    if let Some(old) = old.map(|old| old.key(object))
        && ctx.contains(&DUE, &old)?
    {
        ctx.remove_key(&DUE, &old)?;
    }
    new.map_or(Ok(()), |new| add(ctx, &new.key(object)))
}

/// Runs overdue tasks, oldest first, at most `limit` of them.
pub(crate) fn tick(tx: &mut Tx, limit: u16, writer: &mut JournalWriter) -> Result<Reply, StorageError> {
    let limit = limit.clamp(1, TICK_MAX);
    let mut budget = limit;
    let mut done = 0;
    for _ in 0..limit {
        let Some(row) = first(tx, writer.at())? else { break };
        set_head(tx, row.clone())?;
        if run_overdue(tx, writer, row.2.clone(), Timestamp(row.0), &mut budget)? == OverdueResult::Unfinished
        {
            break;
        }
        // otherwise it would stay the oldest row for ever, and no later one would be reached
        if tx.contains(&DUE, &row)? {
            tx.remove_key(&DUE, &row)?;
            tx.keep();
        }
        done += 1;
    }
    let next = first(tx, writer.at())?;
    if done > 0 {
        set_head(tx, next.clone().unwrap_or_else(|| end_of(writer.at())))?;
    }
    Ok(Reply::Ticked { done, more: next.is_some() })
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OverdueResult {
    Done,
    /// A task was postponed because of a bug. Commands that need it can't be executed now.
    Postponed,
    /// The budget ran out. The tasks that ran stay done.
    Unfinished,
}

/// Runs all tasks of an object that are due until `until`, and the tasks of other objects that must come first.
/// Subtracts their number from `budget`.
pub(crate) fn run_overdue(
    tx: &mut Tx,
    writer: &mut JournalWriter,
    object: TaskTarget,
    until: Timestamp,
    budget: &mut u16,
) -> Result<OverdueResult, StorageError> {
    let mut waiting = vec![(object, until)];
    while let Some((object, until)) = waiting.last().cloned() {
        let Some(next) = next_task(tx, &object)?.filter(|next| next.at <= until) else {
            waiting.pop();
            continue;
        };

        let Some(left) = budget.checked_sub(1) else { return Ok(OverdueResult::Unfinished) };
        *budget = left;

        let task = |ctx: &mut RuleContext<'_>| {
            let name = run_task(ctx, &object)?;
            billing::post_task_charges(ctx)?;
            Ok((name.as_str(), ctx.objects_changed))
        };

        // A task runs at its due time, so that its result doesn't depend on how late it is.
        let digest = tx.header().digest;
        let running = RunningTask { kind: next.kind, target: &object };
        let attempted = attempt(tx, &Actor::System, next.at, writer, Some(running), task)?;
        let cause = match attempted {
            _ if is_stalled(tx, &attempted, digest, next)? => {
                tx.undo();
                DefectCause::Stall
            }
            Attempt::Done((command, work), events) => {
                // Changed objects count too, because a single task can change many.
                *budget = budget.saturating_sub(work);
                let object = object.to_string();
                defect::resolve(&*tx, defect::TASK, &object);
                let outcome = Outcome::Done(Reply::Ok);
                writer.write_task(tx, TaskRun { command, object, at: next.at, outcome, events })?;
                continue;
            }
            Attempt::Overdue(other) => {
                waiting.push((other, next.at));
                continue;
            }
            Attempt::Refused(_) | Attempt::Superseded => DefectCause::Refusal,
            Attempt::Defect(cause) => cause,
        };

        writer.report_defect(tx, defect::TASK, &object.to_string(), cause);
        // objects that wait for this one are postponed, too
        waiting.iter().try_for_each(|(object, _)| postpone(tx, writer, object))?;
        return Ok(OverdueResult::Postponed);
    }

    Ok(OverdueResult::Done)
}

/// Whether a task would come to the same result for ever, and so keep all later ones from running: it has changed no row,
/// or waits for an object that has nothing to do before it. `digest` is that of the state before the task.
fn is_stalled<T>(
    tx: &Tx,
    attempted: &Attempt<T>,
    digest: u128,
    task: ScheduledTask,
) -> Result<bool, StorageError> {
    let is_stalled = match attempted {
        Attempt::Done(..) => tx.header().digest == digest,
        Attempt::Overdue(other) => next_task(tx, other)?.is_none_or(|next| next.at > task.at),
        Attempt::Refused(_) | Attempt::Superseded | Attempt::Defect(_) => false,
    };
    Ok(is_stalled && Feature::FailedTasksBlockNobody.is_on(tx)?)
}

/// Runs the overdue task of an object. Returns the task's name in the journal.
fn run_task(ctx: &mut RuleContext<'_>, object: &TaskTarget) -> Result<TaskName, RuleError> {
    match object {
        TaskTarget::Domain(name) => match domain::find(ctx, name)? {
            Some(domain) => domain::run_task(ctx, name, &domain),
            None => Err(RuleError::Superseded),
        },
        TaskTarget::Contact(handle) => contact::run_task(ctx, handle),
        TaskTarget::AddGrace(registrar, tld, month) => billing::run_agp_task(ctx, (*registrar, *tld, *month)),
        TaskTarget::Case(handle, tld) => verification::run_task(ctx, handle, tld),
        TaskTarget::Tld(tld) => verification::run_tld_task(ctx, tld),
        TaskTarget::Mailbox(address) => mail::run_task(ctx, *address),
        TaskTarget::Revocation(registrar) => verification::run_revocation_task(ctx, *registrar),
        TaskTarget::Disclosure(number) => disclosure::run_task(ctx, *number),
        TaskTarget::Maintenance(id) => crate::notices::run_task(ctx, *id),
        TaskTarget::Application(_, id) => crate::launch::run_task(ctx, *id),
        TaskTarget::IdnIndex(tld) => idn::run_task(ctx, *tld),
        TaskTarget::DomainCase(number) => crate::cases::run_task(ctx, *number),
        TaskTarget::RegistryLock(name) => crate::registry_lock::run_task(ctx, name),
        TaskTarget::ListChange(number) => tld::run_list_task(ctx, *number),
        TaskTarget::DataRepair => crate::integrity::run_task(ctx),
        TaskTarget::AttributeScan => Ok(domain::links::host_attributes::run_task(ctx)?),
        TaskTarget::ReleasedLabel(tld, label) => domain::releases::run_task(ctx, tld, label),
    }
}

/// Postpones a task that failed because of a bug by a day, so that it does not block others.
fn postpone(tx: &mut Tx, writer: &mut JournalWriter, object: &TaskTarget) -> Result<(), StorageError> {
    let Some(next) = next_task(tx, object)? else { return Ok(()) };
    let again = ScheduledTask { at: writer.at().plus_ms(RETRY_MS), kind: TaskKind::Retry };
    tracing::error!(%object, due = %next.at, again = %again.at, "a scheduled task failed with an internal error and was postponed");
    for (row, stays) in [(next.key(object), false), (again.key(object), true)] {
        match (tx.contains(&DUE, &row)?, stays) {
            (true, false) => tx.remove_key(&DUE, &row)?,
            (false, true) => add(tx, &row)?,
            _ => {}
        }
    }
    let outcome = Outcome::Internal;
    writer.write_task(
        tx,
        TaskRun {
            command: TaskName::Postponed.as_str(),
            object: object.to_string(),
            at: next.at,
            outcome,
            events: Vec::new(),
        },
    )
}

/// The state as it will be once all overdue tasks of an object have run.
pub fn state_after_overdue(view: &View, object: &TaskTarget) -> Result<Tx, StorageError> {
    let mut tx = view.draft();
    let header = tx.header();
    let at = Timestamp(header.state_time);
    let index = header.index + 1;
    let mut writer = JournalWriter::dry(index, at);
    let mut budget = OVERDUE_MAX;
    run_overdue(&mut tx, &mut writer, object.clone(), at, &mut budget)?;
    if let TaskTarget::Domain(name) = object {
        // its registrant's case may suspend or delete it, and then it may have tasks of its own again
        while budget > 0
            && let Some(domain) = domain::by_name(&tx, name)?
            && let Some(case) = verification::overdue(&tx, name, &domain)?
        {
            let result = run_overdue(&mut tx, &mut writer, case, at, &mut budget)?;
            if result != OverdueResult::Done
                || run_overdue(&mut tx, &mut writer, object.clone(), at, &mut budget)? != OverdueResult::Done
            {
                break;
            }
        }
    }
    Ok(tx)
}

/// The first key after all due rows up to and including `at`. A task at the last possible instant never falls due.
fn end_of(at: Timestamp) -> TaskKey {
    let end = at.plus_ms(1).min(Timestamp::LAST);
    (end.0, 0, TaskTarget::Domain(DomainName::lowest()))
}
