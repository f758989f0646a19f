//! The scheduled tasks of a case: it returns from registrars, staff are alerted, and the reporter and the
//! attachments are erased.

use super::{ACTION_HOURS, CaseState, CaseStep, DomainCase, MeasureKind, by_number, write};
use crate::{
    HOUR_MS, TaskName, Timestamp,
    crypto::document,
    engine::{
        event::{Event, StaffAlert},
        refusal::RuleError,
        rule::RuleContext,
        scheduler::{ScheduledTask, TaskKind},
    },
    tld,
};
use storage::{Read, StorageError};

/// How long before the deadline of an order staff are alerted. They are alerted again when it passes.
const WARNING_MS: i64 = 12 * HOUR_MS;
/// How long the reporter and the attachments of a closed case are kept.
const RETENTION_DAYS: u16 = 365;

impl DomainCase {
    /// When its reporter and its attachments are erased; `None` while it is open.
    pub fn retained_until(&self) -> Option<Timestamp> {
        self.closed().map(|(at, _)| at.plus_days(RETENTION_DAYS))
    }

    pub(super) fn next_task(&self) -> Option<ScheduledTask> {
        let at = match self.state {
            CaseState::Closed => {
                self.retained_until().filter(|_| self.reporter.is_some() || !self.attachments.is_empty())
            }
            CaseState::Referred => self.due,
            _ => self.alert,
        };
        at.map(|at| ScheduledTask { at, kind: TaskKind::Lifecycle })
    }

    /// Sets the deadline of whoever has to act. Only orders cause mail: one feed may open thousands of abuse cases.
    pub(super) fn set_deadline(&mut self, ctx: &RuleContext<'_>, due: Timestamp) {
        self.due = Some(due);
        self.alert = (!self.category.is_abuse()).then(|| due.plus_ms(-WARNING_MS).max(ctx.at));
    }

    /// Whether its registrars were given their present deadline before `at`.
    fn was_referred_before(&self, at: Timestamp) -> bool {
        let last = self.history.iter().rfind(|entry| {
            matches!(
                entry.step,
                CaseStep::Measure { kind: MeasureKind::Refer, .. } | CaseStep::Deadline { .. }
            )
        });
        last.is_some_and(|entry| entry.at < at)
    }

    pub(super) fn return_to_staff(&mut self, ctx: &RuleContext<'_>, state: CaseState) {
        self.state = state;
        self.set_deadline(ctx, ctx.at.plus_ms(i64::from(ACTION_HOURS) * HOUR_MS));
    }
}

pub(crate) fn next_task(db: &impl Read, number: u64) -> Result<Option<ScheduledTask>, StorageError> {
    Ok(by_number(db, number)?.and_then(|case| case.next_task()))
}

/// Runs the task that is due at this instant. Returns its name in the journal.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>, number: u64) -> Result<TaskName, RuleError> {
    let old = by_number(ctx, number)?.ok_or(RuleError::Superseded)?;
    let mut new = old.clone();
    let (alert, task) = match old.state {
        CaseState::Closed => {
            new.reporter.take().map_or(Ok(()), |id| document::erase(ctx, id))?;
            ctx.count_changed(new.attachments.iter().map(|it| it.parts.len()).sum());
            new.attachments.drain(..).try_for_each(|it| it.erase(ctx))?;
            (None, TaskName::CaseReporterErase)
        }
        // Abuse can't wait, so a deadline that staff set during a pause holds.
        CaseState::Referred
            if let Some(pause) = tld::longest_pause(ctx, ctx.at)?
                && old.was_referred_before(pause.from) =>
        {
            new.due = Some(pause.until);
            (None, TaskName::Defer)
        }
        CaseState::Referred => {
            new.return_to_staff(ctx, CaseState::Unanswered);
            new.log(ctx, CaseStep::Unanswered, None, old.awaited.clone());
            (Some(StaffAlert::CaseUnanswered { case: number }), TaskName::CaseUnanswered)
        }
        _ => {
            new.alert = old.due.filter(|due| *due > ctx.at);
            let alert = |due| StaffAlert::CaseDeadline { case: number, category: old.category, due };
            (old.due.map(alert), TaskName::CaseDeadline)
        }
    };

    if let Some(alert) = alert {
        ctx.emit(Event::StaffAlert(Box::new(alert)));
    }

    write(ctx, number, Some(&old), &new)?;
    Ok(task)
}
