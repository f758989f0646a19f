//! Finds the value that a field should get. The walk goes back through the field's changes, and stops at the first one
//! that somebody else made. Selected changes behind that one are listed. So A→B→C becomes one update.
//!
//! Two things don't stop the walk. With `t` for a selected change:
//!
//! ```text
//! A -t-> B -t-> C -undo-> B            an earlier undo, with the changes that it took back: A
//! A -t-> B -case-> S -case-> B         changes that cancel out: A
//! A -t-> B -other-> A -other-> B       but here somebody has repaired the field, and then chosen B: B
//! A -t-> B -undo-> A -its undo-> B     an undo that was undone has taken nothing back: A
//! ```

use super::Undo;
use crate::{
    CommandKind, TaskName,
    audit::{
        history::{BeforeAndAfter, ChangeValues, ObjectChange},
        selection::ChangeType,
    },
    bulk::{BulkField, LeftReason, plan::Group},
    engine::journal::JournalKey,
};

/// An update of an object, with all its values before and after. Lists of links have the newest first.
pub(super) struct Link<P> {
    pub key: JournalKey,
    pub command: Option<CommandKind>,
    pub task: Option<TaskName>,
    pub kinds: Vec<ChangeType>,
    pub before: P,
    pub after: P,
    pub is_selected: bool,
    /// The earlier undos that have selected it.
    pub selected_by: Vec<u64>,
    /// The earlier undo that made it.
    pub made_by: Option<u64>,
    /// Whether an earlier undo took it back without selecting it.
    pub is_undone: bool,
}

/// How far a walk has got.
pub(super) struct Reach<'l, P> {
    /// The oldest change that is selected or undone.
    oldest: Option<&'l Link<P>>,
    /// Whether a selected one is not undone yet.
    has_work: bool,
    /// The oldest change that it has passed, which may be an earlier undo's.
    pub end: Option<&'l Link<P>>,
    /// The oldest selected change behind somebody else's.
    behind: Option<&'l Link<P>>,
}

impl<'l, P> Reach<'l, P> {
    /// The change before which the field had the value that it should get. `None`: it stays as it is.
    pub fn source(&self) -> Option<&'l Link<P>> {
        if self.has_work { self.oldest } else { None }
    }
}

impl Undo<'_> {
    /// The updates among an object's changes. `values` picks those of its kind.
    pub(super) fn links<P: Clone>(
        &self,
        changes: &[ObjectChange],
        values: impl Fn(&ChangeValues) -> Option<&BeforeAndAfter<P>>,
    ) -> Vec<Link<P>> {
        let link = |change: &ObjectChange| {
            let values = values(&change.values)?;
            let is_selected = self.selects(change);
            let is_reviewed = change.key.0 <= self.planner.order.reviewed;
            let earlier = self.scopes.earlier.iter();
            let selecting =
                earlier.filter(|(_, scope)| self.scopes.selects(scope, &self.object.name, change));
            Some(Link {
                key: change.key,
                command: change.row.command_kind(),
                task: change.row.task_name(),
                kinds: change.kinds.clone(),
                before: values.before.clone()?,
                after: values.after.clone()?,
                is_selected,
                selected_by: selecting.map(|(number, _)| *number).collect(),
                made_by: if is_reviewed && !is_selected { self.scopes.earlier_job(change) } else { None },
                is_undone: false,
            })
        };
        changes.iter().filter_map(link).collect()
    }

    /// Notes the group of a selected change, and says whether it is to be undone.
    pub(super) fn includes(&mut self, group: Group) -> bool {
        let is_included = self.scopes.own.includes(&group);
        self.plan.note(group, false);
        is_included
    }

    pub(super) fn takes_back<P>(&self, link: &Link<P>, group: &impl Fn(&Link<P>) -> Group) -> bool {
        link.is_selected && self.scopes.own.includes(&group(link))
    }

    /// Whether one of the earlier undos `jobs` has selected a change, and not left it out.
    pub(super) fn was_selected<P>(
        &self,
        link: &Link<P>,
        jobs: &[u64],
        group: &impl Fn(&Link<P>) -> Group,
    ) -> bool {
        let mut selecting = link.selected_by.iter().filter(|number| jobs.contains(number));
        selecting
            .any(|number| self.scopes.earlier.get(number).is_some_and(|scope| scope.includes(&group(link))))
    }

    /// `cancelling` says how many changes at the start of a list cancel out.
    fn walk_back<'l, P>(
        &mut self,
        changes: &[&'l Link<P>],
        group: &impl Fn(&Link<P>) -> Group,
        cancelling: impl Fn(&Self, &[&'l Link<P>]) -> usize,
    ) -> Reach<'l, P> {
        let mut reach = Reach { oldest: None, has_work: false, end: None, behind: None };
        // The earlier undos whose selected changes the walk may be passing.
        let mut undos = Vec::new();
        let mut is_blocked = false;
        let mut skipped = 0;

        for (n, link) in changes.iter().copied().enumerate() {
            let is_undone = link.is_undone || self.was_selected(link, &undos, group);
            if link.is_selected {
                self.plan.note(group(link), is_undone);
            }

            if n < skipped {
                continue;
            } else if let Some(job) = link.made_by {
                let is_void = is_undone && self.planner.order.repeats_undone;
                if !is_void {
                    undos.push(job);
                }
            } else if is_undone {
                if !is_blocked {
                    reach.oldest = Some(link);
                }
            } else if self.takes_back(link, group) {
                undos.clear();
                if is_blocked {
                    reach.behind = Some(link);
                } else {
                    reach.oldest = Some(link);
                    reach.has_work = true;
                }
            } else {
                skipped = n + cancelling(self, &changes[n..]);
                if skipped == n {
                    undos.clear();
                    is_blocked = true;
                }
                continue;
            }

            if !is_blocked {
                reach.end = Some(link);
            }
        }
        reach
    }

    /// How many changes of others at the start of `changes` lead back to the value that they began with.
    fn cancelling<P, V: PartialEq>(
        &self,
        changes: &[&Link<P>],
        value: &impl Fn(&P) -> V,
        group: &impl Fn(&Link<P>) -> Group,
    ) -> usize {
        let order = self.planner.order;
        let Some(newest) = changes.first().filter(|it| order.is_converging && it.key.0 <= order.reviewed)
        else {
            return 0;
        };
        let mut others =
            changes.iter().take_while(|link| link.made_by.is_none() && !self.takes_back(link, group));
        let Some(last) = others.position(|link| value(&link.before) == value(&newest.after)) else {
            return 0;
        };

        let (run, older) = changes.split_at(last + 1);
        let repairs = |link: &&Link<P>| {
            older.iter().any(|bad| self.takes_back(bad, group) && value(&bad.before) == value(&link.after))
        };
        if run.iter().skip(1).any(repairs) { 0 } else { run.len() }
    }

    /// Walks back through the changes of the field `value`, and lists it if it can't get its former value.
    pub(super) fn reach<'l, P, V: PartialEq>(
        &mut self,
        links: &'l [Link<P>],
        value: &impl Fn(&P) -> V,
        group: &impl Fn(&Link<P>) -> Group,
    ) -> Reach<'l, P> {
        let changes = Vec::from_iter(links.iter().filter(|link| value(&link.before) != value(&link.after)));
        let reach = self.walk_back(&changes, group, |undo, changes| undo.cancelling(changes, value, group));

        let target = reach.source().map(|link| &link.before).or(links.first().map(|link| &link.after));
        if let Some(link) = reach.behind
            && target.is_some_and(|target| value(target) != value(&link.before))
        {
            self.plan.leave(group(link).field, LeftReason::ChangedSince);
        }
        reach
    }

    /// The change before which a field had the value that it should get. `None`: it stays as it is.
    pub(super) fn revert<'l, P, V: PartialEq>(
        &mut self,
        links: &'l [Link<P>],
        value: impl Fn(&P) -> V,
        group: impl Fn(&Link<P>) -> Group,
    ) -> Option<&'l Link<P>> {
        let now = value(&links.first()?.after);
        self.reach(links, &value, &group).source().filter(|link| value(&link.before) != now)
    }

    /// The same for a secret, of which the journal only says that it changed. So its changes never cancel out.
    pub(super) fn revert_secret<P>(
        &mut self,
        links: &[Link<P>],
        kind: ChangeType,
        field: BulkField,
    ) -> Option<JournalKey> {
        let changes = Vec::from_iter(links.iter().filter(|link| link.kinds.contains(&kind)));
        let reach = self.walk_back(&changes, &|_: &Link<P>| Group::of(field), |_, _| 0);
        if reach.behind.is_some() {
            self.plan.leave(field, LeftReason::ChangedSince);
        }
        reach.source().map(|link| link.key)
    }
}
