//! Undoes the changes of a domain.

use super::{Undo, chain::Link, contact, sorted};
use crate::{
    CommandKind, ContactId, DomainName, RegistrarId, TaskName,
    audit::{
        history::{ChangeValues, ObjectChange},
        selection::ChangeType,
    },
    bulk::{
        BulkField, LeftReason, PlanError,
        plan::{Group, Target},
    },
    domain::{self, Domain, DomainPrevious, DomainStage},
    types::epp_status::Status,
};
use std::collections::BTreeSet;

type DomainLink = Link<DomainPrevious>;

fn contact_ids(values: &DomainPrevious) -> Vec<ContactId> {
    let others = values.contacts.iter().flatten().map(|(_, id)| *id);
    values.registrant.flatten().into_iter().chain(others).collect()
}

fn is_deleted(values: &DomainPrevious) -> bool {
    values.stage.as_ref().is_some_and(DomainStage::is_deleted)
}

/// An undo that ran while the domain was at another registrar has left the changes from before that time.
fn forget_undos_while_away(links: &mut [DomainLink], moved_back: usize, sponsor: RegistrarId) {
    let (since_loss, older) = links.split_at_mut(moved_back);
    let away = since_loss.iter().filter(|link| link.before.sponsor != Some(sponsor));
    let jobs: BTreeSet<u64> = away.filter_map(|link| link.made_by).collect();
    for link in older {
        link.selected_by.retain(|job| !jobs.contains(job));
    }
}

impl Undo<'_> {
    pub(super) fn domain(&mut self, changes: &[ObjectChange]) -> Result<(), PlanError> {
        let Ok(name) = DomainName::parse(&self.plan.name) else { return Ok(()) };
        let Some(now) = domain::by_name(self.planner.view, &name)? else { return Ok(()) };
        let mut links = self
            .links(changes, |values| if let ChangeValues::Domain(it) = values { Some(&**it) } else { None });

        self.blame_cancellations(&mut links);
        let moved_back = self.links_since_loss(&links, now.sponsor)?;
        forget_undos_while_away(&mut links, moved_back, now.sponsor);

        let ownership = |it: &DomainPrevious| (it.sponsor, it.statuses, it.transfer.flatten());
        self.owned(&mut links, moved_back, now.authinfo.is_some(), ownership);
        self.pending_transfer(&links, ownership, contact_ids)?;
        self.completed_transfers(&links, ownership, contact_ids)?;

        let is_restored = self.deletion(&links, &now.stage);
        self.expiry(&links, &now, is_restored);
        self.registrant(&links, &now)?;
        self.contacts(&links, &now)?;

        let is_new = |change: &ObjectChange| {
            change.kinds.contains(&ChangeType::Create) && change.key.0 > self.planner.order.reviewed
        };
        let is_new = changes.last().is_some_and(is_new);
        self.delegation(&mut links, &now, is_new)
    }

    /// How many of the newest links came after the domain had left `sponsor`. 0, unless staff have moved it back there.
    fn links_since_loss(&self, links: &[DomainLink], sponsor: RegistrarId) -> Result<usize, PlanError> {
        use CommandKind::{DomainCaseAct, DomainCaseOpen, DomainMove};
        let order = self.planner.order;
        if !order.follows_moves_back || self.planner.registrar.is_some() {
            return Ok(0);
        }

        let is_own = |values: &DomainPrevious| values.sponsor == Some(sponsor);
        let Some(back) = links.iter().find(|link| !is_own(&link.before)) else { return Ok(0) };
        let is_move = matches!(back.command, Some(DomainMove | DomainCaseOpen | DomainCaseAct));
        if !is_move || back.key.0 > order.reviewed {
            return Ok(0);
        }

        let loss = links.iter().position(|link| link.key < back.key && is_own(&link.before));
        // A move that is selected without the loss is the theft itself, and has to be listed.
        if back.is_selected && !loss.is_some_and(|at| links[at].is_selected) {
            return Ok(0);
        }
        if let Some(loss) = loss {
            return Ok(loss);
        }

        // The selection may begin after the domain has left.
        let was_own = |change: &ObjectChange| match &change.values {
            ChangeValues::Domain(values) => values.before.as_ref().is_some_and(is_own),
            _ => false,
        };
        let is_back = self.object.has_change_before(self.planner.view, back.key, was_own)?;
        Ok(if is_back { links.len() } else { 0 })
    }

    /// A deletion at expiry is selected with the change that has cancelled the domain.
    fn blame_cancellations(&self, links: &mut [DomainLink]) {
        let cancels = |values: &DomainPrevious| {
            let statuses = values.statuses.unwrap_or_default();
            statuses.has(Status::ClientRenewProhibited) && !statuses.iter().any(Status::prohibits_delete)
        };
        let mut cause = (false, Vec::new());
        for link in links.iter_mut().rev() {
            if cancels(&link.after) && !cancels(&link.before) {
                cause = (link.is_selected, link.selected_by.clone());
            } else if link.task == Some(TaskName::DeleteAtExpiry) && link.key.0 <= self.planner.order.reviewed
            {
                (link.is_selected, link.selected_by) = cause.clone();
            }
        }
    }

    /// Returns whether the domain is to be restored.
    fn deletion(&mut self, links: &[DomainLink], stage: &DomainStage) -> bool {
        let group = |link: &DomainLink| {
            Group::of(if is_deleted(&link.after) { BulkField::Deletion } else { BulkField::Restore })
        };
        if self.revert(links, is_deleted, group).is_none() {
            return false;
        }

        let restores_until_purge = self.planner.order.is_converging && self.planner.registrar.is_none();
        match stage {
            DomainStage::PendingDelete { .. } if !restores_until_purge => {
                self.plan.leave(BulkField::Deletion, LeftReason::Gone);
            }
            stage if stage.is_deleted() => {
                self.plan.add(BulkField::Deletion, Target::Restore);
                return true;
            }
            // Only those who name the very bulk action can mean that its domains go again.
            _ if self.scopes.own.selection.bulk.is_some() => {
                self.plan.add(BulkField::Restore, Target::Delete);
            }
            _ => self.plan.leave(BulkField::Restore, LeftReason::Restored),
        }
        false
    }

    /// Years are only listed. Those that the last deletion took come back with the domain.
    fn expiry(&mut self, links: &[DomainLink], now: &Domain, is_restored: bool) {
        let mut expiry = Some(now.expiry);
        if is_restored
            && self.planner.order.is_converging
            && let Some(deletion) = links.iter().find(|link| !is_deleted(&link.before))
        {
            expiry = deletion.before.expiry;
        }

        let selected = || links.iter().filter(|link| link.is_selected);
        if selected().any(|link| link.after.expiry < link.before.expiry && expiry < link.before.expiry) {
            self.plan.leave(BulkField::Expiry, LeftReason::LostYears);
        } else if selected().any(|link| link.after.expiry > link.before.expiry) {
            self.plan.leave(BulkField::Expiry, LeftReason::Renewed);
        }
    }

    fn registrant(&mut self, links: &[DomainLink], now: &Domain) -> Result<(), PlanError> {
        let group = |link: &DomainLink| Group {
            ids: link.after.registrant.flatten().iter().map(|id| id.0).collect(),
            ..Group::of(BulkField::Registrant)
        };
        let Some(link) = self.revert(links, |it| it.registrant, group) else { return Ok(()) };

        let present = self.handles(now.registrant)?;
        match self.handles(link.before.registrant.flatten())? {
            None => self.plan.leave(BulkField::Registrant, LeftReason::Gone),
            former if former == present => {}
            Some(mut former) => self.plan.add(BulkField::Registrant, Target::Registrant(former.pop())),
        }
        Ok(())
    }

    fn contacts(&mut self, links: &[DomainLink], now: &Domain) -> Result<(), PlanError> {
        let group = |link: &DomainLink| Group {
            ids: sorted(link.after.contacts.iter().flatten().map(|(_, id)| id.0)),
            ..Group::of(BulkField::Contacts)
        };
        let value = |it: &DomainPrevious| sorted(it.contacts.iter().flatten().copied());
        let Some(link) = self.revert(links, value, group) else { return Ok(()) };

        let mut lists = Vec::new();
        for contacts in [&now.contacts, &value(&link.before)] {
            let roles = contacts.iter().map(|(role, _)| *role);
            lists.push(
                self.handles(contacts.iter().map(|(_, id)| *id))?.map(|handles| sorted(roles.zip(handles))),
            );
        }
        match lists.pop().flatten() {
            None => self.plan.leave(BulkField::Contacts, LeftReason::Gone),
            former if lists.contains(&former) => {}
            Some(former) => self.plan.add(BulkField::Contacts, Target::Contacts(former)),
        }
        Ok(())
    }

    /// The handles that contacts have once the undo has put the deleted ones back. `None`: one is gone for good.
    fn handles(&self, ids: impl IntoIterator<Item = ContactId>) -> Result<Option<Vec<String>>, PlanError> {
        let handles = ids.into_iter().map(|id| contact::future_handle(self.planner, self.scopes, id));
        Ok(handles.collect::<Result<Vec<_>, _>>()?.into_iter().collect())
    }
}
