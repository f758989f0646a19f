//! What domains and contacts have in common: a sponsor, authInfo and transfers.

use super::{Undo, chain::Link};
use crate::{
    CommandKind, ContactId, ObjectKind, RegistrarId,
    audit::{history::ObjectFinder, selection::ChangeType},
    bulk::{
        BulkField, LeftReason, PlanError,
        plan::{Group, Planner, Target},
    },
    engine::{
        journal::JournalKey,
        tables::{CONTACT, FORMER_NAME},
    },
    types::{
        epp_status::{Status, Statuses},
        transfer::{Transfer, TransferStatus},
    },
};
use std::collections::BTreeSet;
use storage::Read;

/// An object's sponsor, statuses and last transfer.
pub(super) type Ownership = (Option<RegistrarId>, Option<Statuses>, Option<Transfer>);

/// Whether a change of a contact can have given it an authInfo. That opens a transfer of its domains, too.
pub(super) fn sets_authinfo(kinds: &[ChangeType]) -> bool {
    kinds.contains(&ChangeType::Authinfo) || kinds.contains(&ChangeType::Create)
}

pub(super) fn is_pending(transfer: Option<Transfer>) -> bool {
    transfer.is_some_and(|it| it.status == TransferStatus::Pending)
}

impl Undo<'_> {
    /// Undoes statuses and authInfo. Changes from the time of another sponsor are no longer selected then, except
    /// among the newest `moved_back` links.
    pub(super) fn owned<P>(
        &mut self,
        links: &mut [Link<P>],
        moved_back: usize,
        has_authinfo: bool,
        of: impl Fn(&P) -> Ownership,
    ) {
        let Some((sponsor, ..)) = links.first().map(|link| of(&link.after)) else { return };
        let mut undos = BTreeSet::new();
        for link in links[moved_back..].iter_mut().rev().filter(|link| of(&link.before).0 != sponsor) {
            if link.is_selected {
                self.plan.leave(BulkField::Transfer, LeftReason::Transferred);
            }
            link.is_selected = false;
            undos.extend(link.selected_by.drain(..));
            // Going back past an undo, but not past the change that it took back, would end at the thief's value.
            link.made_by.take_if(|job| undos.contains(job));
        }
        let links = &*links;

        let add = self.statuses(links, |values| of(values).1);
        self.set_again(add);
        if has_authinfo && self.revert_secret(links, ChangeType::Authinfo, BulkField::AuthInfo).is_some() {
            self.plan.add(BulkField::AuthInfo, Target::ClearAuthInfo);
        }
        if self.planner.order.is_converging {
            self.list_what_was_taken(links, has_authinfo, of);
        }
    }

    /// Lists an authInfo that a selected change has cleared, and somebody else's transfer that one has ended.
    fn list_what_was_taken<P>(
        &mut self,
        links: &[Link<P>],
        has_authinfo: bool,
        of: impl Fn(&P) -> Ownership,
    ) {
        let last = links.iter().find(|link| link.kinds.contains(&ChangeType::Authinfo));
        if !has_authinfo && last.is_some_and(|link| link.is_selected && link.made_by.is_none()) {
            self.plan.leave(BulkField::AuthInfo, LeftReason::AuthInfoCleared);
        }

        let mut transfers = links.iter().filter(|link| of(&link.before).2 != of(&link.after).2);
        let Some(end) = transfers.next().filter(|link| link.is_selected && link.made_by.is_none()) else {
            return;
        };
        // The registry cancels a transfer with a deletion or a lock, and undoing those doesn't bring it back.
        let is_refused = |it: Transfer| {
            matches!(
                it.status,
                TransferStatus::ClientRejected
                    | TransferStatus::ClientCancelled
                    | TransferStatus::ServerCancelled
            )
        };
        let request = transfers.find(|link| !is_pending(of(&link.before).2));
        if of(&end.after).2.is_some_and(is_refused) && !request.is_some_and(|link| link.is_selected) {
            self.plan.leave(BulkField::Transfer, LeftReason::TransferEnded);
        }
    }

    /// Cancels a pending transfer whose request is selected. The request may also be another registrar's, with an authInfo
    /// or without a lock that a selected change is to blame for. The authInfo may be that of one of `contacts`.
    pub(super) fn pending_transfer<P>(
        &mut self,
        links: &[Link<P>],
        of: impl Fn(&P) -> Ownership,
        contacts: impl Fn(&P) -> Vec<ContactId>,
    ) -> Result<(), PlanError> {
        let transfer = links.first().and_then(|link| of(&link.after).2);
        let pending = transfer.filter(|it| it.status == TransferStatus::Pending);
        // A pause may have moved its deadline since the request.
        let mut from_request = links.iter().skip_while(|link| is_pending(of(&link.before).2));
        let (Some(pending), Some(request)) = (pending, from_request.next()) else { return Ok(()) };

        let is_locked =
            |values: &P| of(values).1.is_some_and(|all| all.has(Status::ClientTransferProhibited));
        let enables = |link: &Link<P>| {
            link.kinds.contains(&ChangeType::Authinfo) || is_locked(&link.before) && !is_locked(&link.after)
        };
        let is_caused = request.is_selected
            || from_request.any(|link| link.is_selected && enables(link))
            || self.any_got_selected_authinfo(&contacts(&request.before), pending.losing, request.key)?;
        if !is_caused {
            return Ok(());
        }

        if request.key.0 > self.planner.order.reviewed {
            self.plan.leave(BulkField::Transfer, LeftReason::ChangedSince);
        } else if self.includes(Group { ids: vec![pending.gaining.0], ..Group::of(BulkField::Transfer) }) {
            self.plan.add(BulkField::Transfer, Target::EndTransfer { gaining: pending.gaining });
        }
        Ok(())
    }

    /// Lists a domain that has left its sponsor, if a selected change can have given one of its contacts an authInfo.
    pub(super) fn completed_transfers<P>(
        &mut self,
        links: &[Link<P>],
        of: impl Fn(&P) -> Ownership,
        contacts: impl Fn(&P) -> Vec<ContactId>,
    ) -> Result<(), PlanError> {
        let sponsor = links.first().and_then(|link| of(&link.after).0);
        for (n, link) in links.iter().enumerate() {
            let Some(losing) = of(&link.before).0 else { continue };
            if Some(losing) == of(&link.after).0 || Some(losing) == sponsor {
                continue;
            }
            let request = links[n..].iter().find(|link| !is_pending(of(&link.before).2));
            if let Some(request) =
                request.filter(|request| request.command == Some(CommandKind::DomainTransfer))
                && self.any_got_selected_authinfo(&contacts(&request.before), losing, request.key)?
            {
                self.plan.leave(BulkField::Transfer, LeftReason::Transferred);
            }
        }
        Ok(())
    }

    /// Whether a selected change before the row `request` can have given one of these contacts of `sponsor` its authInfo.
    /// They may have been deleted since.
    fn any_got_selected_authinfo(
        &self,
        ids: &[ContactId],
        sponsor: RegistrarId,
        request: JournalKey,
    ) -> Result<bool, PlanError> {
        let Planner { view, since, .. } = *self.planner;
        for id in ids {
            let handle = match view.get(&CONTACT, id)? {
                Some(contact) => contact.handle,
                None => view.get(&FORMER_NAME, &id.0)?.unwrap_or_default(),
            };
            let contact = ObjectFinder::new(view, since, 0).holder(ObjectKind::Contact, &handle, request)?;
            let is_opened = contact.changes(view, since)?.iter().any(|change| {
                change.key < request
                    && change.row.by.registrar().is_none_or(|by| by == sponsor)
                    && sets_authinfo(&change.kinds)
                    && self.scopes.selects(&self.scopes.own, &contact.name, change)
            });
            if is_opened {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
