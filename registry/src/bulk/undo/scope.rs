//! Which changes an undo takes back, and which ones earlier undos did.

use crate::{
    Actor,
    audit::{history::ObjectChange, selection::ChangeSelection},
    bulk::{BulkResult, BulkStart, BulkWork, plan::Group},
    engine::{
        journal::JournalKey,
        tables::{BULK_JOB, BULK_RESULT},
    },
};
use std::collections::BTreeMap;
use storage::{Read, StorageError, View};

/// The changes that one undo has selected.
pub(in crate::bulk) struct UndoScope {
    /// Closed at the reviewed state.
    pub(super) selection: ChangeSelection,
    excluded_groups: Vec<u64>,
    excluded_names: Vec<String>,
    /// Whether it had reached the hosts at the review. A job that was cancelled before may have had a wrong selection.
    /// So may one that is undone, which counts as not run.
    pub(super) has_run: bool,
}

impl UndoScope {
    /// `None` for other work than an undo.
    fn of(order: &BulkStart) -> Option<UndoScope> {
        let BulkWork::Undo { selection, excluded } = &order.work else { return None };
        let last_index = Some(order.reviewed.min(selection.last_index.unwrap_or(u64::MAX)));
        Some(UndoScope {
            selection: ChangeSelection { last_index, ..selection.clone() },
            excluded_groups: excluded.clone(),
            excluded_names: order.excluded_names.clone(),
            has_run: false,
        })
    }

    pub(super) fn excludes(&self, name: &str) -> bool {
        self.excluded_names.iter().any(|excluded| excluded.eq_ignore_ascii_case(name))
    }

    pub(super) fn includes(&self, group: &Group) -> bool {
        self.excluded_groups.is_empty() || !self.excluded_groups.contains(&group.key())
    }
}

/// The scope of an undo, with those of the undos that have run on the same history.
pub(in crate::bulk) struct UndoScopes {
    pub(super) own: UndoScope,
    /// By the numbers of their jobs. Only those that began before the review count, so that no plan grows after it.
    pub(super) earlier: BTreeMap<u64, UndoScope>,
    /// No earlier journal row is in any of them.
    pub(super) first_row: JournalKey,
    /// The jobs that began after the review, such as this one.
    later: Vec<u64>,
}

impl UndoScopes {
    /// `None` for other work than an undo.
    pub(in crate::bulk) fn load(view: &View, order: &BulkStart) -> Result<Option<UndoScopes>, StorageError> {
        let Some(own) = UndoScope::of(order) else { return Ok(None) };
        let first_row = own.selection.first_key(view)?;
        let mut scopes = UndoScopes { own, earlier: BTreeMap::new(), first_row, later: Vec::new() };

        for row in view.range_rev(&BULK_JOB, ..) {
            let (number, job) = row?;
            if job.row < scopes.first_row {
                break;
            }
            let Some(scope) = UndoScope::of(&job.order) else { continue };
            if job.row.0 > order.reviewed {
                scopes.later.push(number);
            } else if order.is_converging {
                let has_run =
                    job.has_reached_hosts() && job.hosts_index.is_none_or(|index| index <= order.reviewed);
                scopes.first_row = scopes.first_row.min(scope.selection.first_key(view)?);
                scopes.earlier.insert(number, UndoScope { has_run, ..scope });
            }
        }

        if order.repeats_undone {
            scopes.discount_undone_jobs();
        }
        Ok(Some(scopes))
    }

    /// The newest job comes first, because the undo of an undo can be undone too.
    fn discount_undone_jobs(&mut self) {
        let mut undone = Vec::from_iter(self.own.selection.bulk);
        for (number, scope) in self.earlier.iter_mut().rev() {
            if undone.contains(number) {
                scope.has_run = false;
            } else if scope.has_run {
                undone.extend(scope.selection.bulk);
            }
        }
    }

    /// Whether `scope` selects a change of the object `name`. What the registry did by itself, such as an expiry, is never
    /// undone. Staff's undo is undone only by its number, because that brings a thief's changes back.
    pub(super) fn selects(&self, scope: &UndoScope, name: &str, change: &ObjectChange) -> bool {
        let is_staff_undo = change.row.by.is_operator() && self.earlier_job(change).is_some();
        change.row.by != Actor::System
            && (!is_staff_undo || scope.selection.bulk.is_some())
            && scope.selection.matches(change)
            && !scope.excludes(name)
    }

    /// What became of the items of the earlier undos.
    pub(super) fn earlier_results(
        &self,
        view: &View,
    ) -> impl Iterator<Item = Result<BulkResult, StorageError>> {
        let rows = self
            .earlier
            .keys()
            .flat_map(move |number| view.range(&BULK_RESULT, (*number, 0)..=(*number, u64::MAX)));
        rows.map(|row| row.map(|(_, result)| result))
    }

    /// The earlier undo that made a change.
    pub(super) fn earlier_job(&self, change: &ObjectChange) -> Option<u64> {
        change.row.bulk.filter(|number| self.earlier.contains_key(number))
    }

    /// Whether an earlier job has undone another undo. Its author has then chosen the values that came back.
    pub(super) fn reverses_undo(&self, number: u64) -> bool {
        let undone = self.earlier.get(&number).and_then(|scope| scope.selection.bulk);
        undone.is_some_and(|undone| self.earlier.contains_key(&undone))
    }

    /// Whether any undo made a change.
    pub(super) fn is_undo(&self, change: &ObjectChange) -> bool {
        self.earlier_job(change).is_some()
            || change.row.bulk.is_some_and(|number| self.later.contains(&number))
    }
}
