//! The only way to change state. The same entries applied to the same state give the same outcomes on every node,
//! however they are batched.
//!
//! A rule works on a draft. The draft is kept if the rule succeeds. It is discarded if the rule refuses or panics. It
//! is also discarded if the rule meets an object with an overdue task: that task runs first, and the rule starts
//! again. So no rule has to declare what it touches, and a [`defect`] harms only its command, never a node.
//! Every other storage error may be this node's alone, and stops it. So does a panic inside a storage call.

use crate::{
    Actor, Command, CommandKind, Feature, Outcome, Refusal, Reply, Request, RuleError, StampedRequest,
    Timestamp,
    auth::{self, approval},
    billing,
    crypto::keys,
    engine::{
        defect::{self, DefectCause},
        event::Event,
        journal::{self, JournalSubject, JournalWriter},
        rule::{Rule, RuleContext, RunningTask},
        scheduler::{self, OverdueResult, TaskTarget},
    },
    mail::change_notices,
    public::EntryChanges,
    registrar,
};
use std::{
    cell::Cell,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::Arc,
};
use storage::{Read, StorageError, Store, Tx, View};

/// One log entry, as consensus delivers it.
#[derive(Clone, Debug)]
pub struct CommittedEntry {
    pub index: u64,
    /// Data that the replication layer commits with this entry; opaque here.
    pub meta: Arc<[u8]>,
    /// `None`: an entry that belongs to the replication layer.
    pub entry: Option<StampedRequest>,
}

/// How many old outcomes each command deletes at most. It is more than a command adds, so their number falls.
const PURGE_MAX: usize = 4;
/// The same limit for entries that no client waits for. They also arrive when the registry is idle.
const PURGE_MAX_IDLE: usize = 2000;

thread_local! {
    static IN_RULE: Cell<bool> = const { Cell::new(false) };
}

#[cfg(test)]
thread_local! {
    /// A hook for tests, called at the end of every rule.
    static PANIC_HOOK: Cell<fn(&[Event])> = const { Cell::new(|_| {}) };
}

/// Whether this thread is running a rule. A panic hook leaves such panics to [`apply_batch`].
pub fn is_inside_rule() -> bool {
    IN_RULE.get()
}

/// Applies a batch and publishes it. The outcomes are in the order of the entries. The replication layer's own entries
/// yield `None`.
///
/// # Errors
/// After a storage error the node must stop, and nothing of the batch is published.
pub fn apply_batch(store: &Store, steps: &[CommittedEntry]) -> Result<Vec<Option<Outcome>>, StorageError> {
    apply_each(store, steps, apply_step)
}

/// What [`apply_batch_deriving`] returns: one item for each entry.
#[derive(Debug, Default)]
pub struct DerivedBatch {
    pub outcomes: Vec<Option<Outcome>>,
    pub changes: Vec<EntryChanges>,
}

/// Like [`apply_batch`], and also derives the public rows that each entry has changed. They don't depend on the batches.
///
/// # Errors
/// As [`apply_batch`].
pub fn apply_batch_deriving(store: &Store, steps: &[CommittedEntry]) -> Result<DerivedBatch, StorageError> {
    let mut changes = Vec::with_capacity(steps.len());
    let outcomes = apply_each(store, steps, |tx, step| {
        let (outcome, tracked) = tx.track(|tx| apply_step(tx, step));
        let outcome = outcome?;
        changes.push(EntryChanges::derive(tx, &tracked, step.entry.as_ref().map(|entry| entry.at))?);
        Ok(outcome)
    })?;
    Ok(DerivedBatch { outcomes, changes })
}

fn apply_step(tx: &mut Tx, step: &CommittedEntry) -> Result<Option<Outcome>, StorageError> {
    step.entry.as_ref().map(|entry| apply(tx, step.index, entry)).transpose()
}

fn apply_each(
    store: &Store,
    steps: &[CommittedEntry],
    mut apply_one: impl FnMut(&mut Tx, &CommittedEntry) -> Result<Option<Outcome>, StorageError>,
) -> Result<Vec<Option<Outcome>>, StorageError> {
    let Some(last) = steps.last() else { return Ok(Vec::new()) };
    let mut batch = store.begin();

    let mut outcomes = Vec::with_capacity(steps.len());
    for step in steps {
        outcomes.push(apply_one(&mut batch, step)?);
    }

    // No outcome depends on when expired ones are deleted, so one search serves the whole batch.
    let limit = steps.iter().map(purge_limit).sum();
    journal::purge_outcomes(&mut batch, limit)?;

    batch.commit(last.index, last.meta.clone());
    Ok(outcomes)
}

/// How many expired outcomes may be deleted for this entry.
fn purge_limit(step: &CommittedEntry) -> usize {
    let Some(entry) = &step.entry else { return 0 };
    match entry.request.command {
        Command::Heartbeat | Command::Tick { .. } => PURGE_MAX_IDLE,
        _ => PURGE_MAX,
    }
}

/// Applies the entry with this log index.
fn apply(tx: &mut Tx, index: u64, entry: &StampedRequest) -> Result<Outcome, StorageError> {
    let request = &entry.request;

    // State time never runs backwards, even if a new leader's clock is behind the old one's.
    let previous_time = Timestamp(tx.header().state_time);
    let at = entry.at.max(previous_time);
    tx.set_state_time(at.0);

    let first_outcome = journal::recall(tx, request.svtrid)?;

    // A refusal must undo nothing that came before this entry.
    tx.keep();

    let mut writer = JournalWriter::new(index, at, request);
    scheduler::outage::pause_after_outage(tx, &mut writer, previous_time)?;

    // A request can enter the log twice. The repeat gets the first outcome, and is not executed again.
    if let Some(outcome) = first_outcome {
        return Ok(outcome);
    }

    match &request.command {
        Command::Heartbeat => Ok(Outcome::Done(Reply::Ok)),
        Command::Tick { limit } => scheduler::tick(tx, *limit, &mut writer).map(Outcome::Done),
        Command::Checkpoint => Ok(Outcome::Done(Reply::Checkpoint { index, digest: tx.header().digest })),
        // Outcomes are remembered only for a while, so an older request could be a repeat that nobody recognizes.
        _ if !journal::is_timely(request.issued, at) => Ok(Outcome::Expired),
        _ => apply_command(tx, &mut writer, request),
    }
}

/// Executes a command that has a rule, and writes its journal row.
fn apply_command(
    tx: &mut Tx,
    writer: &mut JournalWriter,
    request: &Request,
) -> Result<Outcome, StorageError> {
    let command = &request.command;

    let approved_subject = approval::journal_subject(tx, command, &request.by)?;
    let revoked = match &request.credential {
        Some(credential) => credential.refusal(&*tx, &request.by, writer.at())?,
        None => None,
    };
    let (outcome, events) = match revoked {
        Some(refusal) => (Outcome::Refused(refusal), Vec::new()),
        None => execute_command(tx, writer, &request.by, command, billing::post_charges)?,
    };

    let is_done = match outcome {
        Outcome::Done(_) => true,
        Outcome::Refused(_) | Outcome::Internal => false,
        // The command was neither carried out nor refused, so the journal has nothing to record.
        Outcome::Superseded | Outcome::Expired => return Ok(outcome),
    };

    // A grant that succeeds is recorded as the approved command, and one that fails as itself.
    let subject = match approved_subject {
        Some(approved) if is_done => approved,
        _ => JournalSubject::from_request(request),
    };
    if is_done {
        resolve_defects(tx, &subject);
    }

    if needs_no_row(tx, command, &outcome, &events)? {
        // Writing a row keeps the draft. No row is written, so the draft is kept here.
        tx.keep();
        return Ok(outcome);
    }
    let row = writer.next_key();
    writer.write_command(tx, request, subject, outcome.clone(), events)?;

    // Only these two write rows after the command's own. If you add a third, update `journal::has_only_tasks`.
    crate::sandbox::follow_command(tx, writer, row)?;
    if is_done && let Command::BulkStep(step) = command {
        crate::bulk::run_step(tx, writer, step)?;
    }
    Ok(outcome)
}

/// Forgets the defects that the success of a command disproves.
fn resolve_defects(tx: &Tx, subject: &JournalSubject) {
    defect::resolve(tx, &subject.command, &subject.object);
    // Its rule can't do this, because previews run that too.
    if CommandKind::from_name(&subject.command) == Some(CommandKind::DataRepair) {
        defect::resolve_all(tx);
    }
}

/// Whether a command only noted attempts at a webhook, or counts. Both come far more often than anything that users do.
/// Without a row, its outcome is not remembered, so its rule must tolerate a repeat:
/// - Query counts are maxima, and counts from the journal move a cursor. So ICANN's figures never count twice.
/// - A node's count of EPP commands is added again. Only charts show it.
fn needs_no_row(
    tx: &Tx,
    command: &Command,
    outcome: &Outcome,
    events: &[Event],
) -> Result<bool, StorageError> {
    if !matches!(outcome, Outcome::Done(_)) || !events.is_empty() {
        return Ok(false);
    }
    match command {
        Command::WebhookRecord(_) => Feature::WebhookAttemptsLeaveNoRow.is_on(tx),
        _ if command.is_count() => Feature::CountsLeaveNoRow.is_on(tx),
        _ => Ok(false),
    }
}

/// The outcome that a command would have at `at`, and the events that it would cause. Nothing is changed. Used for dry
/// runs and previews.
pub fn dry_run(
    view: &View,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<(Outcome, Vec<Event>), StorageError> {
    let (mut tx, mut writer) = begin_dry_run(view, at)?;
    execute_command(&mut tx, &mut writer, by, command, billing::post_charges)
}

/// Why a command would be refused at `at`: the early check on the node that accepts a command. `None`: it found no reason
/// to refuse, or it can't tell.
///
/// # Errors
/// The state can't be read, or the command meets rows that contradict each other ([`StorageError::is_defect`]). The
/// caller must keep such a command out of the log, because a node that runs an earlier release would stop at it.
pub fn early_refusal(
    view: &View,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<Option<Refusal>, StorageError> {
    let (mut tx, mut writer) = begin_dry_run(view, at)?;
    let (outcome, _) = execute_command(&mut tx, &mut writer, by, command, billing::check_payment)?;
    match outcome {
        Outcome::Refused(refusal) => Ok(Some(refusal)),
        // An outcome has no room for a cause. `report_defect` has left it in the writer, unless it was a panic.
        Outcome::Internal => match writer.inconsistency {
            Some(error) => Err(error),
            None => Ok(None),
        },
        Outcome::Done(_) | Outcome::Expired | Outcome::Superseded => Ok(None),
    }
}

/// A draft and a journal writer for the next log entry, as if it came at `at`.
pub(crate) fn begin_dry_run(view: &View, at: Timestamp) -> Result<(Tx, JournalWriter), StorageError> {
    let previous_time = Timestamp(view.header().state_time);
    let mut tx = view.draft();
    tx.set_state_time(at.0);

    let next_index = tx.header().index + 1;
    let mut writer = JournalWriter::dry(next_index, Timestamp(tx.header().state_time));
    scheduler::outage::pause_after_outage(&mut tx, &mut writer, previous_time)?;
    Ok((tx, writer))
}

/// Takes or checks the payment for a rule that has succeeded.
type PaymentFn = fn(&mut RuleContext<'_>, &dyn Rule, Reply) -> Result<Reply, RuleError>;

/// What becomes of a command that needs a second user's approval.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ApprovalMode {
    /// It is refused.
    Enforced,
    /// It runs. For previews, which show what a command will do once it is approved.
    Assumed,
    /// It runs, even if its author may no longer issue it. For previews that show what a stored request asked for.
    Requested,
}

/// Executes a command. Overdue tasks of the objects that it touches run first.
pub(crate) fn execute_command(
    tx: &mut Tx,
    writer: &mut JournalWriter,
    by: &Actor,
    command: &Command,
    pay: PaymentFn,
) -> Result<(Outcome, Vec<Event>), StorageError> {
    execute(tx, writer, by, command, pay, ApprovalMode::Enforced)
}

/// Like [`execute_command`], with a choice about approvals.
pub(crate) fn execute(
    tx: &mut Tx,
    writer: &mut JournalWriter,
    by: &Actor,
    command: &Command,
    pay: PaymentFn,
    approval_mode: ApprovalMode,
) -> Result<(Outcome, Vec<Event>), StorageError> {
    let Some(rule) = command.rule() else { return Ok((Outcome::Done(Reply::Ok), Vec::new())) };
    // The rule of a conditional command checks the conditions. All else depends on the command inside.
    let command = command.unconditional();

    // The rule starts again after each object whose overdue tasks had to run. All rounds share one budget of tasks.
    let mut task_budget = scheduler::OVERDUE_MAX;
    for _ in 0..=scheduler::OVERDUE_MAX {
        let run = |ctx: &mut RuleContext<'_>| run_rule(ctx, command, rule, pay, approval_mode);
        let attempted = attempt(tx, by, writer.at(), writer, None, run)?;

        let outcome = match attempted {
            Attempt::Done(reply, events) => return Ok((Outcome::Done(reply), events)),
            Attempt::Refused(refusal) => Outcome::Refused(refusal),
            Attempt::Superseded => Outcome::Superseded,
            Attempt::Defect(cause) => {
                writer.report_defect(tx, command.name(), &command.object(), cause);
                Outcome::Internal
            }
            Attempt::Overdue(object) => {
                let result = scheduler::run_overdue(tx, writer, object, writer.at(), &mut task_budget)?;
                match result {
                    OverdueResult::Done => continue,
                    OverdueResult::Postponed => Outcome::Internal,
                    OverdueResult::Unfinished => Outcome::Expired,
                }
            }
        };
        return Ok((outcome, Vec::new()));
    }

    Ok((Outcome::Expired, Vec::new()))
}

/// Runs a command's rule with the steps around it: authorization, payment and approval.
fn run_rule(
    ctx: &mut RuleContext<'_>,
    command: &Command,
    rule: &dyn Rule,
    pay: PaymentFn,
    approval_mode: ApprovalMode,
) -> Result<Reply, RuleError> {
    if approval_mode != ApprovalMode::Requested {
        authorize(ctx, command, rule)?;
    }

    // Whether a command needs approval depends on the state before the rule, and on the rule's effects.
    let approval_check = approval::ApprovalCheck::begin(ctx, command)?;
    let reply = rule.apply(ctx)?;
    let reply = pay(ctx, rule, reply)?;
    if approval_mode == ApprovalMode::Enforced
        && let Some(check) = approval_check
    {
        check.finish(ctx, command)?;
    }
    Ok(reply)
}

/// The checks before every rule: the actor is permitted, and the data was sealed with keys that are in use.
pub(crate) fn authorize(ctx: &RuleContext<'_>, command: &Command, rule: &dyn Rule) -> Result<(), RuleError> {
    registrar::ensure_not_suspended(ctx, ctx.by)?;
    auth::ensure_permitted(ctx, ctx.by, command, ctx.at)?;
    for epoch in rule.epochs().into_iter().flatten() {
        keys::ensure_epoch_in_use(ctx, epoch)?;
    }
    Ok(())
}

/// The result of a rule.
pub(crate) enum Attempt<T> {
    Done(T, Vec<Event>),
    Refused(Refusal),
    Superseded,
    /// The rule met an object that has an overdue task.
    Overdue(TaskTarget),
    Defect(DefectCause),
}

/// Runs a rule. Its writes are undone if it doesn't succeed; the caller keeps them by writing the journal row.
/// `task` is the scheduled task that is running, if this is one.
pub(crate) fn attempt<T>(
    tx: &mut Tx,
    by: &Actor,
    at: Timestamp,
    writer: &JournalWriter,
    task: Option<RunningTask<'_>>,
    rule: impl FnOnce(&mut RuleContext<'_>) -> Result<T, RuleError>,
) -> Result<Attempt<T>, StorageError> {
    let mut ctx = RuleContext::new(tx, by, at, writer, task);
    IN_RULE.set(true);
    let result = catch_unwind(AssertUnwindSafe(|| {
        let result = rule(&mut ctx).and_then(|done| {
            change_notices::send(&mut ctx)?;
            Ok(done)
        });
        #[cfg(test)]
        PANIC_HOOK.get()(&ctx.events);
        result
    }));
    IN_RULE.set(false);

    let events = std::mem::take(&mut ctx.events);
    let attempt = match result {
        Ok(Ok(done)) => return Ok(Attempt::Done(done, events)),
        Ok(Err(RuleError::Refused(refusal))) => Attempt::Refused(refusal),
        Ok(Err(RuleError::Superseded)) => Attempt::Superseded,
        Ok(Err(RuleError::Overdue(object))) => Attempt::Overdue(object),

        // Every node meets the same defect, so the command can have an outcome. Other failures of storage may be this
        // node's alone: it must stop, or its state would differ from the others'.
        Ok(Err(RuleError::Storage(error))) if error.is_defect() => Attempt::Defect(DefectCause::Rows(error)),
        Ok(Err(RuleError::Storage(error))) => return Err(error),
        Err(panic) if tx.was_inside_storage() => return Err(StorageError::panicked(&*panic)),
        Err(_) => {
            tracing::error!(row = ?writer.next_key(), "a rule panicked; its command was answered as an internal error");
            Attempt::Defect(DefectCause::Panic)
        }
    };

    tx.undo();
    Ok(attempt)
}

#[cfg(test)]
mod panic_tests;
