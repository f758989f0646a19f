//! Defects: a rule panics, or meets verified rows that contradict each other. Every node meets them alike, so they must
//! stop none. A command fails, a task is postponed, and work on many objects goes on with the others.
//!
//! Each node remembers what it has met, for the alert and the inbox. That list is not replicated, and no rule reads it.

use crate::{
    DAY_MS, HOUR_MS,
    engine::{apply, scheduler},
};
use std::fmt;
use storage::{Defect, Read, StorageError};

/// The action of a scheduled task that was postponed.
pub const TASK: &str = "task";
/// The action of a query, a page or a list.
pub const READ: &str = "read";
/// The action of an export or a deposit.
pub const EXPORT: &str = "export";
/// An object's name comes from a client, and may be of any length.
const OBJECT_CHARS_MAX: usize = 255;
/// How long a defect is reported after it was last met. Tasks, the scrub and deposits meet theirs again every day.
const REPORTED_MS: i64 = DAY_MS + 6 * HOUR_MS;

/// Why a rule has failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum DefectCause {
    /// Its message is only in the log, because it may quote any data.
    #[error("a rule panicked")]
    Panic,
    #[error("its rule refused to run")]
    Refusal,
    #[error("its task would never end")]
    Stall,
    #[error("{0}")]
    Rows(StorageError),
}

/// Reports that `action` has met a defect in `object`. Neither may have personal data.
pub fn report(db: &impl Read, action: &'static str, object: &dyn fmt::Display, reason: &dyn fmt::Display) {
    let at = db.header().state_time;
    let name = object.to_string().chars().take(OBJECT_CHARS_MAX).collect();
    let defect = Defect { object: name, action, reason: reason.to_string(), at };
    if db.defects().record(defect) {
        tracing::error!(action, %object, %reason, "a defect; run `namingo-admin data check`");
    }
}

/// For work on many objects: reports a defect of one of them, and returns `None` for it. The caller must still show the
/// object, as far as it can.
///
/// # Errors
/// Every error that is no defect.
pub fn contain<T>(
    db: &impl Read,
    action: &'static str,
    object: &dyn fmt::Display,
    result: Result<T, StorageError>,
) -> Result<Option<T>, StorageError> {
    match result {
        Err(error) if error.is_defect() => {
            report(db, action, object, &error);
            Ok(None)
        }
        other => other.map(Some),
    }
}

/// The handle that readers show for a contact or a registrar that is missing, so that a list doesn't end at it.
///
/// # Errors
/// In a rule, `error` itself: nothing that is stored may depend on a placeholder.
pub(crate) fn placeholder(
    db: &impl Read,
    kind: &str,
    id: u64,
    error: StorageError,
) -> Result<String, StorageError> {
    if apply::is_inside_rule() {
        return Err(error);
    }
    report(db, READ, &format!("{kind} {id}"), &error);
    Ok(format!("unknown-{id}"))
}

/// Notes that `action` works for `object` again.
pub fn resolve(db: &impl Read, action: &str, object: &str) {
    db.defects().forget(|defect| defect.action == action && defect.object == object);
}

/// Forgets all defects, after a repair. Those that remain are reported when they are met again.
pub fn resolve_all(db: &impl Read) {
    db.defects().forget(|_| true);
}

/// The defects that this node has met lately, the latest first.
pub fn recent(db: &impl Read) -> Vec<Defect> {
    let since = db.header().state_time.saturating_sub(REPORTED_MS);
    db.defects().all().into_iter().rev().filter(|defect| defect.at >= since).collect()
}

/// Reports the tasks that are postponed. For a node that has just started, or got its state from another.
pub fn recall(db: &impl Read) -> Result<(), StorageError> {
    if db.is_public() {
        return Ok(());
    }
    for object in scheduler::postponed(db)? {
        report(db, TASK, &object, &"its task has failed, and is tried again every day");
    }
    Ok(())
}
