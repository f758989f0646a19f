//! Undoes the changes of a contact. A deleted one is created again with its handle, while its former data is kept.

use super::{Undo, UndoScopes, chain::Link, transfer::is_pending};
use crate::{
    ContactId, ObjectKind, RegistrarId,
    audit::{
        history::{ChangeValues, ChangedObject, ObjectChange},
        selection::ChangeType,
    },
    bulk::{
        BulkField, LeftReason, PlanError,
        plan::{Group, Planner, Target},
    },
    contact::{self, ContactPrevious},
    engine::tables::{CONTACT, FORMER_CONTACT},
    privacy::former_data::{self, VersionKey},
};
use storage::Read;

const DATA_CHANGES: [ChangeType; 2] = [ChangeType::Create, ChangeType::ContactData];

/// The handle that a contact has after the undo. `None`: it is deleted, and doesn't come back.
pub(super) fn future_handle(
    planner: &Planner<'_>,
    scopes: &UndoScopes,
    id: ContactId,
) -> Result<Option<String>, PlanError> {
    let view = planner.view;
    if let Some(contact) = view.get(&CONTACT, &id)? {
        return Ok(Some(contact.handle));
    }

    // Its deletion has left its last version.
    let last = view.range_rev(&FORMER_CONTACT, (id, 0, 0)..=(id, u64::MAX, u16::MAX)).next().transpose()?;
    let Some(((_, index, step), version)) = last else { return Ok(None) };
    let name = contact::fold_handle(&version.handle);
    let object = ChangedObject { kind: ObjectKind::Contact, name, ended: Some((index, step)) };

    let mut undo = Undo::new(planner, scopes, &object);
    let changes = undo.changes()?;
    if planner.order.is_converging && undo.has_bad_end(&changes) {
        undo.deleted_contact(&changes)?;
    }
    let returns = undo.plan.items.values().any(|target| matches!(target, Target::FormerContact { .. }));
    Ok(returns.then_some(version.handle))
}

impl Undo<'_> {
    fn contact_links(&self, changes: &[ObjectChange]) -> Vec<Link<ContactPrevious>> {
        self.links(changes, |values| if let ChangeValues::Contact(it) = values { Some(&**it) } else { None })
    }

    pub(super) fn contact(&mut self, changes: &[ObjectChange]) -> Result<(), PlanError> {
        let Some((id, now)) = contact::by_handle(self.planner.view, &self.plan.name)? else { return Ok(()) };
        let mut links = self.contact_links(changes);
        let ownership = |it: &ContactPrevious| (it.sponsor, it.statuses, it.transfer.flatten());
        self.owned(&mut links, 0, now.authinfo.is_some(), ownership);
        self.pending_transfer(&links, ownership, |_| Vec::new())?;
        if let Some((index, step)) =
            self.revert_secret(&links, ChangeType::ContactData, BulkField::ContactData)
        {
            self.plan.add(BulkField::ContactData, Target::ContactData((id, index, step)));
        }
        Ok(())
    }

    pub(super) fn deleted_contact(&mut self, changes: &[ObjectChange]) -> Result<(), PlanError> {
        let Some((deletion, older)) = changes.split_first() else { return Ok(()) };
        let ChangeValues::Contact(values) = &deletion.values else { return Ok(()) };
        let Some((last, sponsor)) = values.before.as_ref().and_then(|last| Some((last, last.sponsor?)))
        else {
            return Ok(());
        };
        if !self.includes(Group::of(BulkField::Deletion)) {
            return Ok(());
        }
        let Some(key) = self.former_version(deletion, older)? else {
            self.plan.leave(BulkField::Deletion, LeftReason::NoFormerData);
            return Ok(());
        };

        let present = ChangedObject { ended: None, ..self.object.clone() };
        let other = Undo::new(self.planner, self.scopes, &present);
        let other_changes = other.changes()?;
        if !other.can_stand_in(&other_changes, sponsor)? {
            self.plan.leave(BulkField::Deletion, LeftReason::ChangedSince);
            return Ok(());
        }

        let last_honest = self.last_honest(older, &DATA_CHANGES);
        self.plan.add(BulkField::ContactData, Target::FormerContact { key, sponsor, last_honest });
        self.inherit_statuses(&self.contact_links(changes), last, |it| it.statuses, &other_changes);
        if is_pending(last.transfer.flatten()) && self.selects(deletion) {
            self.plan.leave(BulkField::Transfer, LeftReason::TransferEnded);
        }
        Ok(())
    }

    /// The data that a deleted contact had before the bad changes that led up to its deletion, if it is kept.
    fn former_version(
        &self,
        deletion: &ObjectChange,
        older: &[ObjectChange],
    ) -> Result<Option<VersionKey>, PlanError> {
        let view = self.planner.view;
        let at = deletion.row.due.unwrap_or(deletion.row.at);
        let Some(id) = former_data::contact_replaced_in(view, at, deletion.key, &self.object.name)? else {
            return Ok(None);
        };

        let updates = older.iter().filter(|change| change.kinds.contains(&ChangeType::ContactData));
        let bad = updates.take_while(|change| self.is_bad(change) || self.scopes.is_undo(change));
        let (index, step) = bad.filter(|change| self.is_bad(change)).last().unwrap_or(deletion).key;
        Ok(former_data::restorable(view, (id, index, step))?.map(|_| (id, index, step)))
    }

    /// Whether the handle is free, or that of a contact of `sponsor` whose data nobody honest has chosen.
    fn can_stand_in(&self, changes: &[ObjectChange], sponsor: RegistrarId) -> Result<bool, PlanError> {
        let Some((_, present)) = contact::by_handle(self.planner.view, &self.object.name)? else {
            return Ok(true);
        };
        Ok(present.sponsor == sponsor && self.has_only_bad(changes, &DATA_CHANGES))
    }
}
