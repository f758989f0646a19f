//! Carries out one batch of a bulk job. The rule checks the batch against the job's record. Its items follow in the same
//! log entry, each with a draft and a journal row of its own, so that one refusal doesn't stop the others.

use super::{BulkKind, BulkPosition, BulkResult, BulkStart, LeftReason, by_number, unfinished};
use crate::{
    Actor, Command, Feature, Outcome, Refusal, Reply, RuleError, billing,
    engine::{
        apply::{self, Attempt},
        conditional::current_row,
        event::Event,
        journal::{JournalKey, JournalSubject, JournalWriter},
        rule::{Rule, RuleContext},
        scheduler::{self, OverdueResult},
        tables::{BULK_JOB, BULK_RESULT, BULK_RUNNING, FORMER_CONTACT},
    },
    privacy::former_data::VersionKey,
    types::transfer::TransferOp,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, Tx};

/// Only the leader sends it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkStep {
    pub job: u64,
    /// In the order of their positions, all after the job's cursor.
    pub items: Vec<BulkItem>,
    /// How many items the plan has after these. With 0 the job ends.
    pub remaining: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkItem {
    pub position: BulkPosition,
    pub action: BulkAction,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BulkAction {
    Change(BulkChange),
    Leave(LeftReason),
}

/// A command, and the state for which it was planned. If that has changed, the batch ends before it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkChange {
    #[serde(deserialize_with = "crate::auth::approval::nested_command")]
    pub command: Box<Command>,
    /// The journal row that last changed the object, if it exists.
    pub revision: Option<JournalKey>,
    /// The former version of a contact that the command brings back. It must not have been erased.
    pub former: Option<VersionKey>,
}

impl BulkStep {
    pub const ITEMS_MAX: usize = 100;
}

impl BulkItem {
    /// Whether a job with this order can have planned it.
    fn fits(&self, order: &BulkStart) -> bool {
        let kind = order.work.kind();
        let BulkAction::Change(change) = &self.action else { return true };
        let ends_transfer =
            |op| kind == BulkKind::Undo && matches!(op, TransferOp::Reject | TransferOp::Cancel);
        let is_allowed = match &*change.command {
            Command::DomainRestore(_) => matches!(kind, BulkKind::Undo | BulkKind::Restore),
            Command::DomainUpdate(_) => kind != BulkKind::Restore,
            Command::HostCreate(_) => matches!(kind, BulkKind::Undo | BulkKind::NameServer),
            Command::DomainDelete(_) | Command::HostUpdate(_) | Command::ContactUpdate(_) => {
                kind == BulkKind::Undo
            }
            Command::ContactCreate(_) => kind == BulkKind::Undo && order.is_converging,
            Command::DomainTransfer(transfer) => ends_transfer(transfer.op),
            Command::ContactTransfer(transfer) => ends_transfer(transfer.op),
            _ => false,
        };
        is_allowed && change.command.object().eq_ignore_ascii_case(&self.position.object)
    }
}

impl Rule for BulkStep {
    fn object(&self) -> String {
        format!("bulk action {}", self.job)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if *ctx.by != Actor::System {
            return Err(Refusal::NotOperator.into());
        }
        let job =
            by_number(ctx, self.job)?.filter(|job| job.finished.is_none()).ok_or(RuleError::Superseded)?;
        if self.items.len() > BulkStep::ITEMS_MAX || !self.items.iter().all(|item| item.fits(&job.order)) {
            return Err(Refusal::NotOperator.into());
        }

        // Another leader may have sent these items already.
        let positions = job.cursor.iter().chain(self.items.iter().map(|item| &item.position));
        if positions.is_sorted_by(|one, next| one < next) {
            Ok(Reply::Ok)
        } else {
            Err(RuleError::Superseded)
        }
    }
}

/// Carries out the items of a step whose rule has succeeded, and moves the job's cursor.
pub(crate) fn run_step(tx: &mut Tx, writer: &mut JournalWriter, step: &BulkStep) -> Result<(), StorageError> {
    let Some(old) = by_number(tx, step.job)? else { return Ok(()) };
    let approver = old.approver(tx)?;
    let mut job = old.clone();
    let mut remaining = step.remaining.saturating_add(step.items.len() as u64);
    let mut budget = scheduler::OVERDUE_MAX;
    let job_order = JobOrder { number: Some(step.job), order: &old.order, author: &old.author };

    for BulkItem { position, action } in &step.items {
        let (left, refusal) = match action {
            BulkAction::Leave(reason) => (Some(*reason), None),
            BulkAction::Change(change) => {
                match change.execute(tx, writer, job_order, position, &mut budget)? {
                    Execution::Done(reply, events) => {
                        let subject = JournalSubject {
                            by: old.author.clone(),
                            approver: approver.clone(),
                            command: change.command.name().into(),
                            object: change.command.object().into(),
                            bulk: Some(step.job),
                        };
                        let left = unfinished(&reply);
                        writer.write_bulk_item(tx, subject, Outcome::Done(reply), events)?;
                        (left, None)
                    }
                    Execution::Refused(refusal) => (Some(LeftReason::Refused), Some(refusal)),
                    Execution::Failed => (Some(LeftReason::Failed), None),
                    Execution::Outdated => break,
                }
            }
        };

        let result = BulkResult { position: position.clone(), left, refusal };
        tx.insert(&BULK_RESULT, &(step.job, job.changed + job.left), &result)?;
        // The next item's refusal must not undo this.
        tx.keep();
        job.changed += u64::from(left.is_none());
        job.left += u64::from(left.is_some());
        job.cursor = Some(result.position);
        remaining -= 1;
    }

    job.total = Some(remaining.saturating_add(job.changed + job.left));
    if remaining == 0 {
        job.finished = Some(writer.at());
        if let Some(key) = old.running_key(step.job)
            && tx.contains(&BULK_RUNNING, &key)?
        {
            tx.remove_key(&BULK_RUNNING, &key)?;
        }
    }
    if job.has_reached_hosts() && !old.has_reached_hosts() && Feature::ConvergingUndo.is_on(&*tx)? {
        job.hosts_index = Some(writer.next_key().0);
    }
    tx.replace(&BULK_JOB, &step.job, &old, &job)?;
    tx.keep();
    Ok(())
}

/// The job that a change is part of.
#[derive(Clone, Copy)]
pub(super) struct JobOrder<'j> {
    /// `None` in a review.
    pub number: Option<u64>,
    pub order: &'j BulkStart,
    pub author: &'j Actor,
}

pub(super) enum Execution {
    Done(Reply, Vec<Event>),
    Refused(Refusal),
    Failed,
    /// It must be planned again.
    Outdated,
}

impl BulkChange {
    /// Runs the command in the name of the job's author, who must still be permitted to. Overdue tasks run first, at
    /// most `budget` of them. The caller keeps the writes.
    pub(super) fn execute(
        &self,
        tx: &mut Tx,
        writer: &mut JournalWriter,
        job: JobOrder<'_>,
        position: &BulkPosition,
        budget: &mut u16,
    ) -> Result<Execution, StorageError> {
        let JobOrder { number, order, author } = job;
        let Some(rule) = self.command.rule() else { return Ok(Execution::Failed) };
        let admitted = |ctx: &mut RuleContext<'_>| -> Result<Reply, RuleError> {
            apply::authorize(ctx, &self.command, rule)?;
            if self.revision.is_some() && current_row(ctx, position.kind, &position.object)? != self.revision
            {
                return Err(RuleError::Superseded);
            }
            if let Some(key) = &self.former
                && !ctx.has(&FORMER_CONTACT, key)?
            {
                return Err(RuleError::Superseded);
            }

            ctx.bulk = number;
            ctx.is_staff_undo = author.is_operator() && order.work.kind() == BulkKind::Undo;
            ctx.undoes_deletion = order.is_converging && order.work.kind() == BulkKind::Undo;
            ctx.terms.waives_fee = order.waives_fees;
            let reply = rule.apply(ctx)?;
            billing::post_charges(ctx, rule, reply)
        };

        for _ in 0..=scheduler::OVERDUE_MAX {
            let at = writer.at();
            return Ok(match apply::attempt(tx, author, at, writer, None, admitted)? {
                Attempt::Done(reply, events) => Execution::Done(reply, events),
                Attempt::Refused(refusal) => Execution::Refused(refusal),
                Attempt::Superseded => Execution::Outdated,
                Attempt::Defect(cause) => {
                    writer.report_defect(tx, self.command.name(), &position.object, cause);
                    Execution::Failed
                }
                Attempt::Overdue(object) => match scheduler::run_overdue(tx, writer, object, at, budget)? {
                    OverdueResult::Done => continue,
                    OverdueResult::Postponed => Execution::Failed,
                    OverdueResult::Unfinished => Execution::Outdated,
                },
            });
        }
        Ok(Execution::Outdated)
    }
}
