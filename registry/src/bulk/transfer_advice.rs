//! What to do about an object that an undo has left as [`LeftReason::Transferred`]. That depends on where the object
//! is today, so it is found when a result is shown, and never stored.

use super::{BulkResult, LeftReason};
use crate::{
    ObjectKind, RegistrarId,
    audit::history::{ChangeValues, ObjectChange, ObjectFinder},
    domain::DomainPrevious,
    engine::journal::JournalKey,
};
use storage::{StorageError, View};
use words::words;

words! {
    pub enum TransferAdvice {
        Away = "away" => "it has another sponsor now; staff can move it back, and undo again",
        BackSince = "back_since" => "it has come back to a former sponsor since; undo again",
        Back = "back" => "it is back at a former sponsor; if that is the wrong one, staff can move it, and undo again; otherwise correct by hand what is still wrong",
        Contact = "contact" => "its sponsor has changed, and only a transfer moves a single contact; check its history, and correct it by hand",
        Deleted = "deleted" => "it has been deleted since, so nothing is left to undo",
    }
    /// What happened, and what to do instead.
    pub fn advice;
}

/// A domain has changed its sponsor, in whatever way.
struct Handover {
    key: JournalKey,
    from: RegistrarId,
    to: RegistrarId,
}

impl Handover {
    fn of(change: &ObjectChange) -> Option<Handover> {
        let ChangeValues::Domain(values) = &change.values else { return None };
        let sponsor = |side: &DomainPrevious| side.sponsor;
        let from = values.before.as_ref().and_then(sponsor)?;
        let to = values.after.as_ref().and_then(sponsor)?;
        (from != to).then_some(Handover { key: change.key, from, to })
    }
}

impl TransferAdvice {
    /// The advice for a result of a job that was reviewed at the log index `reviewed`. `None`: it has another reason.
    pub fn of(
        view: &View,
        result: &BulkResult,
        reviewed: u64,
    ) -> Result<Option<TransferAdvice>, StorageError> {
        if result.left != Some(LeftReason::Transferred) {
            return Ok(None);
        }

        // The name may belong to another object by now.
        let since = (reviewed.saturating_add(1), 0);
        let position = &result.position;
        let object = ObjectFinder::new(view, since, 0).holder(position.kind, &position.object, since)?;
        if object.ended.is_some() {
            return Ok(Some(TransferAdvice::Deleted));
        }
        if position.kind == ObjectKind::Contact {
            return Ok(Some(TransferAdvice::Contact));
        }

        // The domain may have left its sponsor before the selection begins.
        let handovers = Vec::from_iter(object.changes(view, (0, 0))?.iter().filter_map(Handover::of));
        let comeback = handovers.first().filter(|last| handovers.iter().any(|it| it.from == last.to));
        Ok(Some(match comeback {
            None => TransferAdvice::Away,
            Some(comeback) if comeback.key >= since => TransferAdvice::BackSince,
            Some(_) => TransferAdvice::Back,
        }))
    }
}
