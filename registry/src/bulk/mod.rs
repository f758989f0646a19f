//! Bulk jobs: an undo, a restore of many domains, or one change to a whole portfolio.
//!
//! [`BulkStart`] stores one record, with at most one approval. The leader plans outside the rules ([`BulkRunner`]), and
//! sends the plan in batches ([`BulkStep`]). Each change is an ordinary command in the author's name, with a journal row
//! of its own. The record has a cursor, so any leader can plan again and continue.

mod cancel;
mod commands;
mod plan;
mod portfolio;
mod review;
mod runner;
mod start;
mod step;
mod transfer_advice;
mod undo;

pub use cancel::BulkCancel;
pub use commands::PlanError;
pub use review::{ChangeGroup, PlanReview, ReviewedItem, groups, review, unknown_exclusion};
pub use runner::BulkRunner;
pub use start::{BulkStart, BulkWork, Portfolio, RUNNING_MAX};
pub(crate) use step::run_step;
pub use step::{BulkAction, BulkChange, BulkItem, BulkStep};
pub use transfer_advice::TransferAdvice;

use crate::{
    Actor, ObjectKind, Refusal, RegistrarId, Reply, Timestamp,
    engine::{
        journal::JournalKey,
        tables::{BULK_JOB, BULK_RESULT, BULK_RUNNING, JOURNAL},
    },
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, Record, StorageError};
use words::words;

words! {
    pub enum BulkKind {
        Undo = "undo",
        Restore = "restore",
        NameServer = "name_server",
        Contact = "contact",
    }
}

words! {
    /// What was changed, or is to be changed. A job goes through the fields in this order, so that a domain is back
    /// before its hosts, and a client's prohibition stops nothing. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum BulkField {
        Deletion = "deletion",
        Transfer = "transfer",
        StatusesSet = "statuses_set",
        AuthInfo = "authinfo",
        /// A host's name and addresses. They are one value, because only some names can have addresses.
        Host = "host",
        HostDeletion = "host_deletion",
        ContactData = "contact_data",
        Registrant = "registrant",
        Contacts = "contacts",
        /// Name servers, DS records and keys. They are one value, because a mixture would not validate.
        Delegation = "delegation",
        StatusesRemoved = "statuses_removed",
        Restore = "restore",
        Creation = "creation",
        Expiry = "expiry",
    }
}

words! {
    /// Why something is listed and left. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum LeftReason {
        ChangedSince = "changed_since" => "somebody has changed it since; check its history, and correct it by hand",
        Transferred = "transferred" => "its sponsor has changed; if a domain is still at the wrong one, staff can move it back, and undo again",
        Created = "created" => "a create is not undone; delete the object if nobody wants it",
        Renewed = "renewed" => "added years stay; staff can refund their charge",
        LostYears = "lost_years" => "years were lost; renew the domain, for which staff can waive the fee",
        Restored = "restored" => "a single restore is not undone; delete the domain again",
        Gone = "gone" => "the object, or one that it needs, is gone for good; create it again if its name is available",
        ServerStatus = "server_status" => "server statuses are not undone; change them with their hold, lock or case",
        NoFormerData = "no_former_data" => "the former data is not kept; get it from the registrar's own records",
        Refused = "refused" => "the rules refuse it; remove the cause, and start again",
        Failed = "failed" => "it met an internal error; run `namingo-admin data check`",
        Unconfirmed = "unconfirmed" => "the data is back, but the former e-mail address counts only once its owner confirms it",
        NameTaken = "name_taken" => "another host has its former name, and its domains move there; delete it if nobody wants it",
        TransferEnded = "transfer_ended" => "its transfer was rejected or cancelled; the gaining registrar must request it again",
        AuthInfoCleared = "authinfo_cleared" => "its authInfo was cleared, and the former one is not kept; set a new one if it is needed",
    }
    /// What happened, and what to do instead.
    pub fn advice;
}

/// One field of one object. A job takes its items in the order of their positions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BulkPosition {
    pub field: BulkField,
    pub kind: ObjectKind,
    pub object: String,
    /// A field can have two items: one that is listed, and one that is undone, because it came later.
    pub is_change: bool,
}

/// The record of a job. Its key is the number of its bulk action in the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkJob {
    pub order: BulkStart,
    pub author: Actor,
    /// The journal row that started it.
    pub row: JournalKey,
    pub started: Timestamp,
    pub finished: Option<Timestamp>,
    /// The last item that is done.
    pub cursor: Option<BulkPosition>,
    pub changed: u64,
    pub left: u64,
    /// How many items the leader expects in all; `None` before the first batch.
    pub total: Option<u64>,
    #[serde(with = "storage::Since::<6>")]
    pub is_cancelled: bool,
    /// The log index at which it reached the hosts. `None`: not yet, or before feature level 6.
    #[serde(with = "storage::Since::<6>")]
    pub hosts_index: Option<u64>,
}

impl Record for BulkJob {}

impl BulkJob {
    /// The second user, if one had to approve it.
    pub fn approver(&self, db: &impl Read) -> Result<Option<Actor>, StorageError> {
        Ok(db.get(&JOURNAL, &self.row)?.and_then(|row| row.approver))
    }

    fn has_reached_hosts(&self) -> bool {
        let is_complete = self.finished.is_some() && !self.is_cancelled;
        is_complete || self.cursor.as_ref().is_some_and(|last| last.field >= BulkField::Host)
    }

    /// Its key among the running jobs. Those of staff have no registrar.
    pub(crate) fn running_key(&self, number: u64) -> Option<(RegistrarId, u64)> {
        self.finished.is_none().then(|| (self.author.registrar().unwrap_or(RegistrarId::NONE), number))
    }
}

/// What became of one item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkResult {
    pub position: BulkPosition,
    /// `None`: it was changed.
    pub left: Option<LeftReason>,
    pub refusal: Option<Refusal>,
}

impl Record for BulkResult {}

/// Why a command that has succeeded is listed all the same.
fn unfinished(reply: &Reply) -> Option<LeftReason> {
    matches!(reply, Reply::ContactUpdatePending).then_some(LeftReason::Unconfirmed)
}

pub fn by_number(db: &impl Read, number: u64) -> Result<Option<BulkJob>, StorageError> {
    db.get(&BULK_JOB, &number)
}

/// The numbers of the jobs that are not finished, those of staff first.
pub fn running(db: &impl Read) -> Result<Vec<u64>, StorageError> {
    db.keys(&BULK_RUNNING, ..).map(|key| key.map(|(_, number)| number)).collect()
}

/// How much of a bulk action was undone, of what an undo can take back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UndoExtent {
    Partial,
    Complete,
}

/// The bulk actions, by number, that a finished undo has selected as such. It began at `since` or later.
pub fn undone_since(db: &impl Read, since: Timestamp) -> Result<BTreeMap<u64, UndoExtent>, StorageError> {
    let mut all = BTreeMap::new();
    for row in db.range_rev(&BULK_JOB, ..) {
        let (undo, job) = row?;
        if job.started < since {
            break;
        }
        let BulkWork::Undo { selection, excluded } = &job.order.work else { continue };
        let Some(number) = selection.bulk.filter(|_| job.finished.is_some() && job.changed > 0) else {
            continue;
        };

        let is_narrowed =
            !selection.kinds.is_empty() || selection.since.is_some() || selection.until.is_some();
        let has_exclusions = !excluded.is_empty() || !job.order.excluded_names.is_empty();
        let has_rest =
            is_narrowed || has_exclusions || job.is_cancelled || (job.left > 0 && can_retry(db, undo)?);
        let extent = if has_rest { UndoExtent::Partial } else { UndoExtent::Complete };
        let known = all.entry(number).or_insert(extent);
        *known = extent.max(*known);
    }
    Ok(all)
}

/// Whether a job has left something that a second attempt may change. What it has created, say, is always left.
fn can_retry(db: &impl Read, number: u64) -> Result<bool, StorageError> {
    for row in db.range(&BULK_RESULT, (number, 0)..=(number, u64::MAX)) {
        let (_, result) = row?;
        if matches!(result.left, Some(LeftReason::Refused | LeftReason::Failed | LeftReason::Transferred)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The undos of a registrar's changes that began at `since` or later, the newest first.
pub fn undos_since(
    db: &impl Read,
    registrar: RegistrarId,
    since: Timestamp,
) -> Result<Vec<(u64, BulkJob)>, StorageError> {
    let mut all = Vec::new();
    for row in db.range_rev(&BULK_JOB, ..) {
        let (number, job) = row?;
        if job.started < since {
            break;
        }
        if job.order.work.kind() == BulkKind::Undo && job.order.work.registrar() == Some(registrar) {
            all.push((number, job));
        }
    }
    Ok(all)
}
