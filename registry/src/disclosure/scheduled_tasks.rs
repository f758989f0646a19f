//! The scheduled tasks of a request: warnings, and the deletion of stored data. None of them decides the request.

use super::{
    DisclosureDocuments, DisclosureRequest, RETENTION_YEARS, WARNINGS, by_number, send_email, write,
};
use crate::{
    DisclosureId, TaskName,
    engine::{
        event::{Event, StaffAlert},
        refusal::RuleError,
        rule::RuleContext,
        scheduler::{ScheduledTask, TaskKind},
    },
    mail::MailNoticeKind,
    types::time::Timestamp,
};

impl DisclosureRequest {
    /// The request's next scheduled task.
    pub fn next_task(&self) -> Option<ScheduledTask> {
        let at = match (self.received, &self.decision) {
            (None, _) => Some(self.lapse_time()),
            (Some(received), None) => self.next_warning(received),
            (Some(_), Some(answer)) => {
                let copy = self.collectable_until();
                let notice = answer.notify_at.filter(|_| !answer.is_notified);
                let delete_documents_at = self.documents_kept_until().filter(|_| !self.documents.is_empty());
                [copy, notice, delete_documents_at].into_iter().flatten().min()
            }
        };
        at.map(|at| ScheduledTask { at, kind: TaskKind::Lifecycle })
    }

    /// When its documents are deleted, once it is decided.
    pub fn documents_kept_until(&self) -> Option<Timestamp> {
        self.decision.as_ref().map(|answer| answer.at.plus_years(RETENTION_YEARS))
    }

    /// For a request that is entered some time after it arrived: no task may be due before its row exists.
    pub(super) fn skip_warnings_until(&mut self, at: Timestamp) {
        let Some(received) = self.received else { return };
        while self.next_warning(received).is_some_and(|warning| warning <= at) {
            self.warnings += 1;
        }
    }

    fn next_warning(&self, received: Timestamp) -> Option<Timestamp> {
        let third = self.response_time_ms() / i64::from(WARNINGS);
        (self.warnings < WARNINGS).then(|| received.plus_ms(third * i64::from(self.warnings + 1)))
    }
}

/// Runs the next task of a request. Returns its name in the journal.
pub(crate) fn run_task(ctx: &mut RuleContext<'_>, number: DisclosureId) -> Result<TaskName, RuleError> {
    let old = by_number(ctx, number)?.ok_or(RuleError::Superseded)?;
    let mut new = old.clone();
    let Some(received) = old.received else {
        write(ctx, number, Some(&old), None)?;
        return Ok(TaskName::DisclosureLapse);
    };

    let step = match &mut new.decision {
        None => {
            new.warnings += 1;
            let name = old.name.clone();
            let due = received.plus_ms(old.response_time_ms());
            ctx.emit(Event::StaffAlert(Box::new(StaffAlert::DisclosureDeadline {
                request: number,
                name,
                due,
            })));
            TaskName::DisclosureWarning
        }
        Some(answer)
            if answer.notify_at.is_some_and(|notify_at| notify_at <= ctx.at) && !answer.is_notified =>
        {
            answer.is_notified = true;
            send_email(ctx, number, &mut new, MailNoticeKind::Disclosed { request: number })?;
            TaskName::DisclosureTell
        }
        Some(_) if old.collectable_until().is_some_and(|until| until <= ctx.at) => {
            new.documents.copy = None;
            TaskName::DisclosureClose
        }
        Some(_) => {
            new.documents = DisclosureDocuments::default();
            TaskName::DisclosureForget
        }
    };

    write(ctx, number, Some(&old), Some(&new))?;
    Ok(step)
}
