//! Repairs what a check has found. The command does the first step, and a scheduled task the others.
//!
//! The checks and their repairs are therefore rules: to change what one does in a released version needs a
//! [`crate::Feature`].

use super::check::{Check, Row, checks};
use crate::{
    Refusal, Reply, RuleError, TaskName, Timestamp,
    engine::{
        rule::{Rule, RuleContext},
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::DATA_REPAIR,
    },
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{RawKey, Read, Record, StorageError};

/// How many rows one log entry inspects.
const REPAIRED_MAX: usize = 500;

/// Repairs rows and the digest. It replaces a repair that is under way.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataRepair {
    /// In the order in which they are repaired.
    pub spans: Vec<RepairSpan>,
    pub digest: Option<DigestCorrection>,
}

/// The rows from one key to another, for which a check is run again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RepairSpan {
    /// [`Check::name`]
    pub check: String,
    pub first: RawKey,
    pub last: RawKey,
}

/// By how much the digest missed the rows after a log entry. Sound writes don't change that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DigestCorrection {
    pub index: u64,
    pub offset: u128,
}

/// The latest repair.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RepairState {
    /// What is left to do.
    spans: Vec<RepairSpan>,
    next: Timestamp,
    /// The log index of its latest step.
    pub index: u64,
    /// The log index at which any repair last corrected the digest.
    digest_index: u64,
}

impl Record for RepairState {}

impl RepairState {
    /// The default if there never was a repair.
    pub fn load(db: &impl Read) -> Result<RepairState, StorageError> {
        Ok(db.get(&DATA_REPAIR, &0)?.unwrap_or_default())
    }

    /// The check whose findings are being repaired; `None` if the repair is complete, or has failed and is postponed.
    pub fn running_check(db: &impl Read) -> Result<Option<String>, StorageError> {
        let is_postponed = scheduler::is_postponed(db, &TaskTarget::DataRepair)?;
        Ok(RepairState::load(db)?.spans.into_iter().next().filter(|_| !is_postponed).map(|span| span.check))
    }

    pub(crate) fn next_task(&self) -> Option<ScheduledTask> {
        (!self.spans.is_empty()).then_some(ScheduledTask { at: self.next, kind: TaskKind::Verification })
    }
}

impl DataRepair {
    pub fn is_empty(&self) -> bool {
        self.spans.is_empty() && self.digest.is_none()
    }
}

impl Rule for DataRepair {
    fn object(&self) -> String {
        TaskTarget::DataRepair.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if self.is_empty() {
            return Err(Refusal::NothingToDo.into());
        }
        let checks = checks();
        self.spans.iter().try_for_each(|span| find(&checks, span).map(drop))?;

        let mut state = RepairState { spans: self.spans.clone(), ..RepairState::load(&*ctx)? };
        if let Some(correction) = self.digest {
            // Otherwise two approvals of one plan would correct it twice.
            if state.digest_index > correction.index {
                return Err(RuleError::Superseded);
            }
            ctx.correct_digest(correction.offset);
            state.digest_index = ctx.row.0;
        }

        step(ctx, &checks, state)?;
        Ok(Reply::Ok)
    }
}

/// Repairs the next rows. Returns the task's name in the journal.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>) -> Result<TaskName, RuleError> {
    let state = RepairState::load(&*ctx)?;
    step(ctx, &checks(), state)?;
    // one step for each log entry
    ctx.count_changed(REPAIRED_MAX);
    Ok(TaskName::DataRepairStep)
}

fn find<'c>(checks: &'c [Check], span: &RepairSpan) -> Result<&'c Check, RuleError> {
    checks
        .iter()
        .find(|check| check.name == span.check && check.repair.is_some())
        .ok_or(RuleError::Superseded)
}

fn step(ctx: &mut RuleContext<'_>, checks: &[Check], mut state: RepairState) -> Result<(), RuleError> {
    for _ in 0..REPAIRED_MAX {
        let Some(span) = state.spans.first_mut() else { break };
        let check = find(checks, span)?;

        // Each row is read just before its turn, because a repair may change the rows after it.
        let rows = ctx.raw_rows(check.scanned, Bound::Included(span.first.clone())).take(2);
        let mut rows: Vec<_> = rows.collect::<Result<_, _>>()?;
        rows.retain(|(key, _)| *key <= span.last);
        if let Some((key, value)) = rows.first() {
            repair_row(ctx, check, key, value)?;
        }
        match rows.into_iter().nth(1) {
            Some((next, _)) => span.first = next,
            None => drop(state.spans.remove(0)),
        }
    }

    // The next step queues behind whatever has fallen due since.
    state.next = Timestamp(ctx.header().state_time).max(ctx.at);
    state.index = ctx.row.0;
    let old = ctx.get(&DATA_REPAIR, &0)?;
    ctx.set_row(&DATA_REPAIR, &0, old.as_ref(), Some(&state))?;
    let old_task = old.and_then(|old| old.next_task());
    Ok(scheduler::reschedule(ctx, &TaskTarget::DataRepair, old_task, state.next_task())?)
}

fn repair_row(ctx: &mut RuleContext<'_>, check: &Check, key: &RawKey, value: &[u8]) -> Result<(), RuleError> {
    let Some((_, correct)) = &check.repair else { return Ok(()) };
    // Totals have no rows to inspect.
    let Some(decode) = check.decoder() else { return correct(ctx, &Row::of_index::<RawKey>(key, value)?) };
    let row = decode(key, value)?;
    match check.inspect(ctx, &row) {
        Ok(Some(_)) => correct(ctx, &row),
        Err(error) if !error.is_defect() => Err(error.into()),
        // A row that can't be judged stays in the report.
        Ok(None) | Err(_) => Ok(()),
    }
}
