//! Undoes changes of client statuses. Each status is a field of its own.

use super::{Undo, chain::Link};
use crate::{
    audit::{
        history::{ChangeValues, ObjectChange},
        selection::ChangeType,
    },
    bulk::{
        BulkField, LeftReason,
        plan::{Group, Target},
    },
    types::epp_status::{Status, Statuses},
};

impl Undo<'_> {
    /// Plans the removal of client statuses, and returns those to set again.
    pub(super) fn statuses<P>(
        &mut self,
        links: &[Link<P>],
        of: impl Fn(&P) -> Option<Statuses>,
    ) -> Vec<Status> {
        let mut add = Vec::new();
        let mut rem = Vec::new();
        for status in Status::ALL {
            let has = |values: &P| of(values).is_some_and(|all| all.has(status));
            let field = |link: &Link<P>| match has(&link.after) {
                true => BulkField::StatusesSet,
                false => BulkField::StatusesRemoved,
            };
            if !status.is_client_status() {
                let changed =
                    links.iter().find(|link| link.is_selected && has(&link.before) != has(&link.after));
                changed.into_iter().for_each(|link| self.plan.leave(field(link), LeftReason::ServerStatus));
                continue;
            }

            let group = |link: &Link<P>| Group { words: vec![status.to_string()], ..Group::of(field(link)) };
            match self.revert(links, has, group) {
                Some(link) if has(&link.before) => add.push(status),
                Some(_) => rem.push(status),
                None => {}
            }
        }

        self.remove(rem);
        add
    }

    fn remove(&mut self, rem: Vec<Status>) {
        if !rem.is_empty() {
            self.plan.add(BulkField::StatusesSet, Target::Statuses { add: Vec::new(), rem });
        }
    }

    pub(super) fn set_again(&mut self, add: Vec<Status>) {
        if !add.is_empty() {
            self.plan.add(BulkField::StatusesRemoved, Target::Statuses { add, rem: Vec::new() });
        }
    }

    /// Gives the object that takes another one's place the client statuses that the other had before its selected
    /// changes. `last` are the other one's last values, and `successor` the changes of the one in its place.
    pub(super) fn inherit_statuses<P>(
        &mut self,
        links: &[Link<P>],
        last: &P,
        of: impl Fn(&P) -> Option<Statuses>,
        successor: &[ObjectChange],
    ) {
        let changes = links.iter().filter(|link| of(&link.before) != of(&link.after));
        let is_bad =
            |link: &&Link<P>| link.is_selected || link.made_by.is_some() || !link.selected_by.is_empty();
        let had = of(changes.take_while(is_bad).last().map_or(last, |link| &link.before)).unwrap_or_default();

        // An earlier undo may have made the successor, from a selection that began later.
        let mut present = Statuses::default();
        if successor.iter().any(|change| self.scopes.earlier_job(change).is_some()) {
            if !self.has_only_bad(successor, &[ChangeType::Statuses]) {
                return;
            }
            present = successor.first().and_then(statuses_after).unwrap_or_default();
        }

        let only_in = |one: Statuses, other: Statuses| {
            Vec::from_iter(one.iter().filter(|status| status.is_client_status() && !other.has(*status)))
        };
        self.remove(only_in(present, had));
        self.set_again(only_in(had, present));
    }
}

fn statuses_after(change: &ObjectChange) -> Option<Statuses> {
    match &change.values {
        ChangeValues::Host(values) => values.after.as_ref()?.statuses,
        ChangeValues::Contact(values) => values.after.as_ref()?.statuses,
        _ => None,
    }
}
