//! The properties. They know what views, replies and poll messages say, but not how the rules compute it. The manual
//! lists each exception that they make.

mod deadlines;
mod forecasts;
mod limits;

use super::{
    actions::Action,
    observation::{Observation, Stage},
};
use crate::fixture::Fixture;
use registry::{
    Outcome, Refusal,
    engine::{event::Event, journal::JournalRow},
    tld::AtExpiry,
    types::epp_status::Status,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Violation {
    EarlierThanAnnounced,
    NoTimeAfterLock,
    NoTimeAfterTransfer,
    NoTimeAfterImport,
    ImportEndsHold,
    RenewalRefused,
    NewSponsorNotTold,
    ExtendedAgain,

    MeasureEnded,
    HeldDeleteRefused,
    HeldNameFreedEarly,

    UnpaidInZone,

    WrongNextEvent,
    WrongRelease,
    WrongTransferDate,
    WrongTransferFee,
    WrongFee,

    StaffCannotRestore,
    UndoChangesExpiry,
    /// A command or a task failed with an internal error.
    Defect,
}

/// What one action did to one name.
pub struct Change<'a> {
    pub name: &'static str,
    pub before: &'a Observation,
    pub after: &'a Observation,
    pub action: &'a Action,
    /// `false`: the action named its variant.
    pub is_target: bool,
    pub outcome: &'a Outcome,
    pub quote: Option<i64>,
    pub rows: &'a [JournalRow],
    pub fixture: &'a Fixture,
}

impl Change<'_> {
    /// Whether this action succeeded on this name.
    pub fn did(&self, action: &Action) -> bool {
        self.is_target && self.action == action && matches!(self.outcome, Outcome::Done(_))
    }

    pub fn sets_policy(&self) -> bool {
        matches!((self.action, self.outcome), (Action::SetPolicy(_), Outcome::Done(_)))
    }

    /// A URS lock that yields at the expiry doesn't count, nor one that ends with a purge.
    pub fn ends_lock(&self) -> bool {
        self.before.is_locked() && !self.after.is_locked() && !self.action.is_wait()
    }

    fn events(&self) -> impl Iterator<Item = &Event> {
        self.rows.iter().flat_map(|row| &row.events)
    }
}

/// What the properties remember about one name.
#[derive(Default)]
pub struct Properties {
    /// The name right before its sponsor deleted it, while that can be undone.
    pub deleted: Option<Observation>,
    deadlines: deadlines::Deadlines,
    limits: limits::Limits,
}

impl Properties {
    pub fn check(&mut self, change: &Change<'_>) -> Vec<Violation> {
        let mut found = self.deadlines.check(change);
        found.extend(self.limits.check(change));
        found.extend(forecasts::check(change));
        found.extend(check_measures(change));
        found.extend(self.check_staff_restore(change));
        if change.rows.iter().any(|row| row.outcome == Outcome::Internal) {
            found.push(Violation::Defect);
        }

        if change.after.stage == Stage::Free {
            *self = Properties::default();
        } else if change.did(&Action::Delete) && change.before.stage.is_renewable() {
            self.deleted = Some(change.before.clone());
        } else if change.after.stage.is_renewable()
            || change.after.sponsor() != change.before.sponsor()
            || change.after.expiry() != change.before.expiry()
            || *change.action == Action::ExportAndImport
        {
            self.deleted = None;
        }
        found
    }

    fn check_staff_restore(&self, change: &Change<'_>) -> Option<Violation> {
        let Change { before, after, .. } = *change;
        let is_restore = change.is_target && matches!(change.action, Action::StaffRestore | Action::Undo);
        let is_deleted = (Stage::PendingRestore..Stage::Free).contains(&before.stage);
        if !is_restore || !is_deleted || before.has(Status::ServerUpdateProhibited) {
            return None;
        }
        if !after.stage.is_renewable() {
            return Some(Violation::StaffCannotRestore);
        }

        // Without the delete, only an automatic renewal could have added a year.
        let is_free = *change.action == Action::Undo && after.tld.policy.at_expiry == AtExpiry::Hold;
        (is_free && after.expiry() != self.deleted.as_ref()?.expiry()).then_some(Violation::UndoChangesExpiry)
    }
}

/// No registrar removes a status of the registry, and a hold doesn't keep it from deleting.
fn check_measures(change: &Change<'_>) -> Option<Violation> {
    let Change { before, after, .. } = *change;
    let statuses = before.domain.as_ref()?.statuses;
    let is_lost = statuses.iter().any(|status| !status.is_client_status() && !after.has(status));
    if change.action.is_by_registrar() && after.stage != Stage::Free && is_lost {
        return Some(Violation::MeasureEnded);
    }

    let Outcome::Refused(refusal) = change.outcome else { return None };
    let has_other_cause =
        matches!(refusal, Refusal::StatusProhibits { status, .. } if status != "serverHold");
    let is_held_delete =
        change.is_target && *change.action == Action::Delete && before.has(Status::ServerHold);
    (is_held_delete && !has_other_cause).then_some(Violation::HeldDeleteRefused)
}
