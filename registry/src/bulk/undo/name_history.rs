//! What has happened to the name of a host or a contact, through all the objects that have had it.

use super::{Undo, host};
use crate::{
    audit::{
        history::{ChangeValues, ChangedObject, ObjectChange, ObjectFinder},
        selection::ChangeType,
    },
    bulk::{BulkField, PlanError, plan::Group},
    engine::journal::JournalKey,
    host::HostPrevious,
};
use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    rc::Rc,
};

#[derive(Default)]
pub(in crate::bulk) struct NameHistory {
    /// Whether the thief has taken the name from an object that had got it honestly.
    pub(super) is_lost: bool,
    /// Whether an earlier undo has created an object of this name, which nobody honest has renamed or deleted.
    pub(super) is_recreated: bool,
    /// The rows after which a host had this name with addresses that only the thief had chosen.
    pub(super) stolen_rows: BTreeSet<JournalKey>,
}

/// Who made a change.
#[derive(Clone, Copy, PartialEq)]
enum Author {
    Honest,
    /// `is_selected`: by this undo, and not only by an earlier one.
    Thief {
        is_selected: bool,
    },
    Undo,
}

/// Whether an object in the history of `name` had that name before a change, and after it.
fn has_name(change: &ObjectChange, name: &str) -> (bool, bool) {
    match &change.values {
        ChangeValues::Host(values) => {
            let is_named = |values: &HostPrevious| host::name_of(values) == name;
            (values.before.as_ref().is_some_and(is_named), values.after.as_ref().is_some_and(is_named))
        }
        ChangeValues::Contact(values) => (values.before.is_some(), values.after.is_some()),
        ChangeValues::Domain(values) => (values.before.is_some(), values.after.is_some()),
    }
}

pub(super) fn creation(changes: &[ObjectChange]) -> Option<&ObjectChange> {
    changes.last().filter(|first| first.kinds.contains(&ChangeType::Create))
}

fn host_before(change: &ObjectChange) -> Option<&HostPrevious> {
    let ChangeValues::Host(values) = &change.values else { return None };
    values.before.as_ref()
}

pub(super) fn host_after(change: &ObjectChange) -> Option<&HostPrevious> {
    let ChangeValues::Host(values) = &change.values else { return None };
    values.after.as_ref()
}

impl Undo<'_> {
    pub(super) fn name_history(&self, name: &str) -> Result<Rc<NameHistory>, PlanError> {
        let key = (self.object.kind, name.to_owned());
        if let Some(known) = self.planner.name_histories.borrow().get(&key) {
            return Ok(known.clone());
        }

        let objects = self.objects_named(name)?;
        let mut is_recreated = false;
        let mut timeline = Vec::new();
        for (object, changes) in &objects {
            let other = Undo::new(self.planner, self.scopes, object);
            let is_by_undo = creation(changes).is_some_and(|created| {
                self.scopes.earlier_job(created).is_some() && has_name(created, name).1
            });
            // If the thief has renamed or deleted it since, it comes back.
            is_recreated |=
                is_by_undo && other.has_only_bad(changes, &[ChangeType::HostName, ChangeType::Delete]);
            timeline.extend(other.with_authors(changes));
        }
        timeline.retain(|(change, _)| has_name(change, name) != (false, false));
        timeline.sort_by_key(|(change, _)| change.key);

        let history = Rc::new(NameHistory { is_recreated, ..self.summarize(name, &timeline) });
        self.planner.name_histories.borrow_mut().insert(key, history.clone());
        Ok(history)
    }

    /// `timeline` has the oldest change first.
    fn summarize(&self, name: &str, timeline: &[(&ObjectChange, Author)]) -> NameHistory {
        let undoes_deletions = self.scopes.own.includes(&Group::of(BulkField::HostDeletion));
        let mut history = NameHistory::default();
        let mut stolen = BTreeSet::new();
        // The values of a selected create, while its host has the name.
        let mut created = None;

        // What was there before the selection began is honest.
        let mut named_by = Author::Honest;
        let mut honest = BTreeSet::new();
        honest.extend(timeline.first().and_then(|(first, _)| host_before(first)).map(host::value));

        for (change, author) in timeline.iter().copied() {
            let (was_named, is_named) = has_name(change, name);
            if was_named && is_named && !host::moves(&change.kinds) {
                continue;
            }
            if author == Author::Honest
                && let Some(before) = host_before(change)
            {
                honest.remove(&host::value(before));
            }
            if !is_named {
                history.is_lost |= named_by == Author::Honest && matches!(author, Author::Thief { .. });
                created = None;
                continue;
            }
            if !was_named {
                named_by = author;
            }

            let Some(value) = host_after(change).map(host::value) else { continue };
            // A create is not undone. Its addresses are, if it has replaced an honest host.
            let is_kept =
                change.kinds.contains(&ChangeType::Create) && !(history.is_lost && undoes_deletions);
            match author {
                Author::Honest => {
                    honest.insert(value.clone());
                }
                Author::Thief { .. } if is_kept => {
                    stolen.remove(&value);
                    created = Some(value.clone());
                }
                Author::Thief { is_selected: true } if created.as_ref() != Some(&value) => {
                    stolen.insert(value.clone());
                }
                Author::Thief { .. } | Author::Undo => {}
            }
            if stolen.contains(&value) && !honest.contains(&value) {
                history.stolen_rows.insert(change.key);
            }
        }
        history
    }

    fn with_authors<'c>(&self, changes: &'c [ObjectChange]) -> Vec<(&'c ObjectChange, Author)> {
        // A selected update of a host is honest if its group is left out.
        let links = self.host_links(changes);
        let kept = links.iter().filter(|link| !self.takes_back(link, &host::group));
        let kept = BTreeSet::from_iter(kept.map(|link| link.key));

        let author = |change: &ObjectChange| {
            let is_reversal = change.row.bulk.is_some_and(|job| self.scopes.reverses_undo(job));
            if is_reversal && !self.planner.order.repeats_undone {
                Author::Honest
            } else if self.scopes.is_undo(change) {
                Author::Undo
            } else if self.is_bad(change) && !kept.contains(&change.key) {
                Author::Thief { is_selected: self.selects(change) }
            } else {
                Author::Honest
            }
        };
        changes.iter().map(|change| (change, author(change))).collect()
    }

    /// The objects that have had a name since the selections began, each with its changes.
    fn objects_named(&self, name: &str) -> Result<BTreeMap<ChangedObject, Vec<ObjectChange>>, PlanError> {
        let first_row = self.scopes.first_row;
        let mut finder = ObjectFinder::new(self.planner.view, first_row, usize::MAX)
            .with_cache(self.planner.renames.clone());
        let mut objects: BTreeMap<ChangedObject, Vec<ObjectChange>> = BTreeMap::new();
        let mut from = first_row;
        loop {
            let changes = match objects.entry(finder.holder(self.object.kind, name, from)?) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(unknown) => {
                    let changes = unknown.key().changes(self.planner.view, first_row)?;
                    unknown.insert(changes)
                }
            };

            let frees_name =
                |change: &&ObjectChange| change.key >= from && has_name(change, name) == (true, false);
            let Some(freed) = changes.iter().rfind(frees_name) else { return Ok(objects) };
            from = (freed.key.0, freed.key.1.saturating_add(1));
        }
    }
}
