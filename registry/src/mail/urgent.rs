//! The mails about failures of `doctor`, which overtake all others.
//!
//! Such a mail gets its row in [`OUTBOX`] when it is written, and the cursor passes over it in the journal. From then on
//! it is recorded like a refused mail, so a new leader doesn't repeat it.

use super::outbox::{self, DeferredMail, DueMail, MailKey, OutboxCursor};
use crate::{
    engine::{
        event::{Event, StaffAlert},
        rule::RuleContext,
        tables::OUTBOX,
    },
    types::time::Timestamp,
};
use storage::{Read, StorageError, View};

/// Whether an alert is sent by [`send`].
pub(super) fn is_urgent(alert: &StaffAlert) -> bool {
    matches!(alert, StaffAlert::FailuresBegun { .. } | StaffAlert::FailuresEnded { .. })
}

pub(crate) fn send(ctx: &mut RuleContext<'_>, alert: StaffAlert) -> Result<(), StorageError> {
    debug_assert!(is_urgent(&alert), "the cursor would send it again");
    let (index, step) = ctx.row;
    let key = (index, step, u16::try_from(ctx.events.len()).unwrap_or(u16::MAX));
    ctx.emit(Event::StaffAlert(Box::new(alert)));

    let untried = DeferredMail { since: ctx.at, tried: ctx.at, tries: 0, next: ctx.at, error: "".into() };
    ctx.insert(&OUTBOX, &key, &untried)?;

    let mut cursor = outbox::load_cursor(ctx)?;
    cursor.urgent = waiting(ctx, &cursor)?.into_iter().map(|(key, _)| key).collect();
    cursor.urgent.push(key);
    outbox::store_cursor(ctx, &cursor)
}

/// The oldest urgent mail that is due.
pub fn next(view: &View, now: Timestamp) -> Result<Option<DueMail>, StorageError> {
    let cursor = outbox::load_cursor(view)?;
    for (key, mail) in waiting(view, &cursor)? {
        if let Some(due) = outbox::load_if_due(view, key, &mail, now, cursor.retried)? {
            return Ok(Some(due));
        }
    }
    Ok(None)
}

/// Whether an urgent mail was tried in vain, and still waits.
pub fn is_any_refused(view: &View) -> Result<bool, StorageError> {
    let cursor = outbox::load_cursor(view)?;
    Ok(waiting(view, &cursor)?.iter().any(|(_, mail)| mail.tries > 0))
}

fn waiting(db: &impl Read, cursor: &OutboxCursor) -> Result<Vec<(MailKey, DeferredMail)>, StorageError> {
    let mut waiting = Vec::new();
    for key in &cursor.urgent {
        if let Some(mail) = db.get(&OUTBOX, key)? {
            waiting.push((*key, mail));
        }
    }
    Ok(waiting)
}
