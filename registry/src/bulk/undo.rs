//! Plans an undo, object by object and field by field.
//!
//! It walks back through the changes of a field, and stops at the first one that is not selected. The value there is the
//! target. Selected changes behind it are listed. So A→B→C becomes one update, and a renewal is no conflict.

use super::{
    BulkField, LeftReason, PlanError,
    plan::{Group, ObjectPlan, Planner, Target},
};
use crate::{
    Actor, ContactId, DomainName, RegistrarId,
    audit::{
        history::{BeforeAndAfter, ChangeValues, ChangedObject, ObjectChange, ObjectFinder, ObjectKind},
        selection::{ChangeSelection, ChangeType},
    },
    contact::{self, ContactPrevious},
    domain::{self, DomainPrevious, DomainStage},
    engine::{
        journal::JournalKey,
        tables::{CONTACT, DOMAIN_TRANSFER, FORMER_NAME},
    },
    host::{self, HostPrevious},
    types::{
        epp_status::{Status, Statuses},
        transfer::{Transfer, TransferStatus},
    },
};
use std::collections::BTreeSet;
use storage::Read;

/// The selection, closed at the reviewed state.
fn closed(planner: &Planner<'_>, selection: &ChangeSelection) -> ChangeSelection {
    let last_index = Some(planner.order.reviewed.min(selection.last_index.unwrap_or(u64::MAX)));
    ChangeSelection { last_index, ..selection.clone() }
}

/// Whether a change of a contact can have given it an authInfo. That opens a transfer of its domains, too.
fn sets_authinfo(kinds: &[ChangeType]) -> bool {
    kinds.contains(&ChangeType::Authinfo) || kinds.contains(&ChangeType::Create)
}

/// The objects that have a selected change, and the domains whose pending transfer one may have opened.
pub(super) fn objects(
    planner: &Planner<'_>,
    selection: &ChangeSelection,
) -> Result<BTreeSet<ChangedObject>, PlanError> {
    let selection = closed(planner, selection);
    let mut objects = BTreeSet::new();
    let mut has_contact_authinfo = false;
    let mut from = None;
    loop {
        let page = selection.walk(planner.view, from, usize::MAX)?;
        for change in page.changes.into_iter().filter(|it| it.by != Actor::System) {
            has_contact_authinfo |= change.object.kind == ObjectKind::Contact && sets_authinfo(&change.kinds);
            objects.insert(change.object);
        }
        from = page.next;
        if from.is_none() {
            break;
        }
    }

    if has_contact_authinfo {
        let party = selection.registrar.unwrap_or(RegistrarId::NONE);
        let key = |deadline| (party, deadline, DomainName::lowest());
        for pending in planner.view.keys(&DOMAIN_TRANSFER, key(i64::MIN)..key(i64::MAX)) {
            let (_, _, name) = pending?;
            objects.insert(ChangedObject { kind: ObjectKind::Domain, name: name.to_string(), ended: None });
        }
    }
    Ok(objects)
}

pub(super) fn plan(
    planner: &Planner<'_>,
    selection: &ChangeSelection,
    excluded: &[u64],
    object: &ChangedObject,
) -> Result<ObjectPlan, PlanError> {
    let selection = closed(planner, selection);
    let changes = object.changes(planner.view, planner.since)?;
    let mut undo = Undo { planner, selection, excluded, plan: ObjectPlan::new(object) };

    let is_selected_as = |change: Option<&ObjectChange>, kind| {
        change.is_some_and(|change| change.kinds.contains(&kind) && undo.selects(change))
    };
    let is_created = is_selected_as(changes.last(), ChangeType::Create);
    let is_deleted = is_selected_as(changes.first(), ChangeType::Delete);

    let mut domain = Vec::new();
    let mut host = Vec::new();
    let mut contact = Vec::new();
    let mut deleted_host = None;
    // A rotation of the keys writes the same data again.
    for change in changes.iter().filter(|change| &*change.row.command != "reseal") {
        match &change.values {
            ChangeValues::Domain(values) => domain.extend(undo.link(change, values)),
            ChangeValues::Host(values) if values.after.is_none() => deleted_host.clone_from(&values.before),
            ChangeValues::Host(values) => host.extend(undo.link(change, values)),
            ChangeValues::Contact(values) => contact.extend(undo.link(change, values)),
        }
    }

    match (object.ended, deleted_host) {
        // It did not exist before, and doesn't now.
        (Some(_), _) if is_created && is_deleted => {}
        (Some(_), Some(last)) if is_deleted => undo.deleted_host(&host, &last)?,
        (Some(_), _) => undo.plan.leave(BulkField::Deletion, LeftReason::Gone),
        (None, _) => {
            if is_created {
                undo.plan.leave(BulkField::Creation, LeftReason::Created);
            }
            match object.kind {
                ObjectKind::Domain => undo.domain(domain)?,
                ObjectKind::Host => undo.host(&host),
                _ => undo.contact(contact)?,
            }
        }
    }
    Ok(undo.plan)
}

/// An update of an object, with all its values before and after. Lists of links have the newest first.
struct Link<P> {
    key: JournalKey,
    is_selected: bool,
    /// Whether the registry followed the domain's CDS records.
    is_cds: bool,
    kinds: Vec<ChangeType>,
    before: P,
    after: P,
}

/// The oldest change of a field that can be undone, and the oldest selected one behind somebody else's.
type Reach<'l, P> = (Option<&'l Link<P>>, Option<&'l Link<P>>);

/// An object's sponsor, statuses and last transfer.
type Ownership = (Option<RegistrarId>, Option<Statuses>, Option<Transfer>);

struct Undo<'u> {
    planner: &'u Planner<'u>,
    selection: ChangeSelection,
    excluded: &'u [u64],
    plan: ObjectPlan,
}

impl Undo<'_> {
    /// What the registry did by itself, such as an expiry, is never undone.
    fn selects(&self, change: &ObjectChange) -> bool {
        change.row.by != Actor::System && self.selection.matches(change)
    }

    fn link<P: Clone>(&self, change: &ObjectChange, values: &BeforeAndAfter<P>) -> Option<Link<P>> {
        Some(Link {
            key: change.key,
            is_selected: self.selects(change),
            is_cds: &*change.row.command == "cds_apply",
            kinds: change.kinds.clone(),
            before: values.before.clone()?,
            after: values.after.clone()?,
        })
    }

    /// Notes the group of a selected change, and says whether it is to be undone.
    fn includes(&mut self, group: Group) -> bool {
        let is_included = self.excluded.is_empty() || !self.excluded.contains(&group.key());
        self.plan.groups.insert(group);
        is_included
    }

    fn walk_back<'l, P: 'l>(
        &mut self,
        changes: impl Iterator<Item = &'l Link<P>>,
        group: &impl Fn(&Link<P>) -> Group,
    ) -> Reach<'l, P> {
        let mut reach = (None, None);
        let mut is_blocked = false;
        for link in changes {
            match link.is_selected && self.includes(group(link)) {
                true if is_blocked => reach.1 = Some(link),
                true => reach.0 = Some(link),
                false => is_blocked = true,
            }
        }
        reach
    }

    /// The change before which a field had the value that it should get. `None`: it stays as it is.
    fn revert<'l, P, V: PartialEq>(
        &mut self,
        links: &'l [Link<P>],
        value: impl Fn(&P) -> V,
        group: impl Fn(&Link<P>) -> Group,
    ) -> Option<&'l Link<P>> {
        let now = &links.first()?.after;
        let changes = links.iter().filter(|link| value(&link.before) != value(&link.after));
        let (oldest, behind) = self.walk_back(changes, &group);

        let target = value(oldest.map_or(now, |link| &link.before));
        if let Some(link) = behind.filter(|link| value(&link.before) != target) {
            self.plan.leave(group(link).field, LeftReason::ChangedSince);
        }
        oldest.filter(|_| target != value(now))
    }

    /// The same for a secret, of which the journal only says that it changed.
    fn revert_secret<P>(
        &mut self,
        links: &[Link<P>],
        kind: ChangeType,
        field: BulkField,
    ) -> Option<JournalKey> {
        let changes = links.iter().filter(|link| link.kinds.contains(&kind));
        let (oldest, behind) = self.walk_back(changes, &|_: &Link<P>| Group::of(field));
        if behind.is_some() {
            self.plan.leave(field, LeftReason::ChangedSince);
        }
        oldest.map(|link| link.key)
    }

    /// Plans the removal of client statuses, and returns those to set again. Each status is a field of its own.
    fn statuses<P>(&mut self, links: &[Link<P>], of: impl Fn(&P) -> Option<Statuses>) -> Vec<Status> {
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

        if !rem.is_empty() {
            self.plan.add(BulkField::StatusesSet, Target::Statuses { add: Vec::new(), rem });
        }
        add
    }

    fn set_again(&mut self, add: Vec<Status>) {
        if !add.is_empty() {
            self.plan.add(BulkField::StatusesRemoved, Target::Statuses { add, rem: Vec::new() });
        }
    }

    /// What domains and contacts have in common. Changes from the time of another sponsor are no longer selected then.
    fn owned<P>(&mut self, links: &mut [Link<P>], has_authinfo: bool, of: impl Fn(&P) -> Ownership) {
        let Some((sponsor, ..)) = links.first().map(|link| of(&link.after)) else { return };
        for link in links.iter_mut().filter(|link| link.is_selected && of(&link.before).0 != sponsor) {
            link.is_selected = false;
            self.plan.leave(BulkField::Transfer, LeftReason::Transferred);
        }
        let links = &*links;

        let add = self.statuses(links, |values| of(values).1);
        self.set_again(add);
        if has_authinfo && self.revert_secret(links, ChangeType::Authinfo, BulkField::AuthInfo).is_some() {
            self.plan.add(BulkField::AuthInfo, Target::ClearAuthInfo);
        }
    }

    /// Cancels a pending transfer whose request is selected. The request may also be another registrar's, with an authInfo
    /// or without a lock that a selected change is to blame for. The authInfo may be that of one of `contacts`.
    fn pending_transfer<P>(
        &mut self,
        links: &[Link<P>],
        of: impl Fn(&P) -> Ownership,
        contacts: impl Fn(&P) -> Vec<ContactId>,
    ) -> Result<(), PlanError> {
        let transfer = links.first().and_then(|link| of(&link.after).2);
        let pending = transfer.filter(|it| it.status == TransferStatus::Pending);
        let mut from_request = links.iter().skip_while(|link| of(&link.before).2 == of(&link.after).2);
        let (Some(pending), Some(request)) = (pending, from_request.next()) else { return Ok(()) };

        let is_locked =
            |values: &P| of(values).1.is_some_and(|all| all.has(Status::ClientTransferProhibited));
        let enables = |link: &Link<P>| {
            link.kinds.contains(&ChangeType::Authinfo) || is_locked(&link.before) && !is_locked(&link.after)
        };
        let mut is_caused = request.is_selected || from_request.any(|link| link.is_selected && enables(link));
        for contact in contacts(&request.before) {
            is_caused = is_caused || self.got_selected_authinfo(contact, pending.losing, request.key)?;
        }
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

    /// Whether a selected change before the row `request` can have given a contact of `sponsor` its authInfo. The contact
    /// may have been deleted since.
    fn got_selected_authinfo(
        &self,
        id: ContactId,
        sponsor: RegistrarId,
        request: JournalKey,
    ) -> Result<bool, PlanError> {
        let Planner { view, since, .. } = *self.planner;
        let handle = match view.get(&CONTACT, &id)? {
            Some(contact) => contact.handle,
            None => view.get(&FORMER_NAME, &id.0)?.unwrap_or_default(),
        };
        let contact = ObjectFinder::new(view, since, 0).holder(ObjectKind::Contact, &handle, request)?;

        Ok(contact.changes(view, since)?.iter().any(|change| {
            let is_sponsors = change.row.by.registrar().is_none_or(|by| by == sponsor);
            change.key < request && is_sponsors && sets_authinfo(&change.kinds) && self.selects(change)
        }))
    }

    fn domain(&mut self, mut links: Vec<Link<DomainPrevious>>) -> Result<(), PlanError> {
        let Ok(name) = DomainName::parse(&self.plan.name) else { return Ok(()) };
        let Some(now) = domain::by_name(self.planner.view, &name)? else { return Ok(()) };
        let ownership = |it: &DomainPrevious| (it.sponsor, it.statuses, it.transfer.flatten());
        self.owned(&mut links, now.authinfo.is_some(), ownership);
        self.pending_transfer(&links, ownership, |it| {
            let others = it.contacts.iter().flatten().map(|(_, id)| *id);
            it.registrant.flatten().into_iter().chain(others).collect()
        })?;
        self.deletion(&links, &now.stage);

        let selected = || links.iter().filter(|link| link.is_selected);
        if selected().any(|link| link.after.expiry < link.before.expiry) {
            self.plan.leave(BulkField::Expiry, LeftReason::LostYears);
        } else if selected().any(|link| link.after.expiry > link.before.expiry) {
            self.plan.leave(BulkField::Expiry, LeftReason::Renewed);
        }

        let group = |link: &Link<DomainPrevious>| Group {
            ids: link.after.registrant.flatten().iter().map(|id| id.0).collect(),
            ..Group::of(BulkField::Registrant)
        };
        if let Some(link) = self.revert(&links, |it| it.registrant, group) {
            self.plan.add(BulkField::Registrant, Target::Registrant(link.before.registrant.flatten()));
        }

        let group = |link: &Link<DomainPrevious>| Group {
            ids: sorted(link.after.contacts.iter().flatten().map(|(_, id)| id.0)),
            ..Group::of(BulkField::Contacts)
        };
        if let Some(link) = self.revert(&links, |it| sorted(it.contacts.iter().flatten().copied()), group) {
            self.plan
                .add(BulkField::Contacts, Target::Contacts(link.before.contacts.clone().unwrap_or_default()));
        }

        self.delegation(&mut links);
        Ok(())
    }

    fn deletion(&mut self, links: &[Link<DomainPrevious>], stage: &DomainStage) {
        let is_deleted = |it: &DomainPrevious| it.stage.as_ref().is_some_and(DomainStage::is_deleted);
        let group = |link: &Link<DomainPrevious>| {
            Group::of(if is_deleted(&link.after) { BulkField::Deletion } else { BulkField::Restore })
        };
        if self.revert(links, is_deleted, group).is_none() {
            return;
        }
        match stage {
            DomainStage::PendingDelete { .. } => self.plan.leave(BulkField::Deletion, LeftReason::Gone),
            stage if stage.is_deleted() => self.plan.add(BulkField::Deletion, Target::Restore),
            // Only those who name the very bulk action can mean that its domains go again.
            _ if self.selection.bulk.is_some() => self.plan.add(BulkField::Restore, Target::Delete),
            _ => self.plan.leave(BulkField::Restore, LeftReason::Restored),
        }
    }

    fn delegation(&mut self, links: &mut [Link<DomainPrevious>]) {
        let servers =
            |it: &DomainPrevious| (sorted(it.hosts.iter().flatten().map(|id| id.0)), it.attributes.clone());
        let moves = |link: &Link<DomainPrevious>| servers(&link.before) != servers(&link.after);
        let group = |link: &Link<DomainPrevious>| {
            let attributes = link.after.attributes.iter().flatten().flat_map(|server| {
                server.addresses.iter().map(ToString::to_string).chain([server.name.to_string()])
            });
            let mut words = sorted(attributes);
            // New servers make one group, whatever records came with them.
            if !moves(link) {
                let records = sorted(link.after.ds.iter().flatten().map(|ds| format!("DS {}", ds.key_tag)));
                words.extend(if records.is_empty() { vec!["-DS".to_owned()] } else { records });
            }
            Group { field: BulkField::Delegation, words, ids: servers(&link.after).0 }
        };

        // The thief's servers may have published CDS records. What the registry took from them is undone with them.
        let mut is_redirected = false;
        for link in links.iter_mut().rev() {
            if moves(link) {
                is_redirected = link.is_selected && self.includes(group(link));
            } else if link.is_cds && is_redirected {
                link.before.clone_from(&link.after);
            }
        }

        let value =
            |it: &DomainPrevious| (servers(it), sorted(it.ds.iter().flatten().cloned()), it.keys.clone());
        if let Some(link) = self.revert(links, value, group) {
            let values = Box::new(link.before.clone());
            self.plan.add(
                BulkField::Delegation,
                Target::Delegation { values, named_at: [self.planner.since, link.key] },
            );
        }
    }

    fn contact(&mut self, mut links: Vec<Link<ContactPrevious>>) -> Result<(), PlanError> {
        let Some((id, now)) = contact::by_handle(self.planner.view, &self.plan.name)? else { return Ok(()) };
        let ownership = |it: &ContactPrevious| (it.sponsor, it.statuses, it.transfer.flatten());
        self.owned(&mut links, now.authinfo.is_some(), ownership);
        self.pending_transfer(&links, ownership, |_| Vec::new())?;
        if let Some((index, step)) =
            self.revert_secret(&links, ChangeType::ContactData, BulkField::ContactData)
        {
            self.plan.add(BulkField::ContactData, Target::ContactData((id, index, step)));
        }
        Ok(())
    }

    fn host(&mut self, links: &[Link<HostPrevious>]) {
        let mut add = self.statuses(links, |it| it.statuses);
        let value = |it: &HostPrevious| (it.name.clone(), sorted(it.addresses.iter().flatten().copied()));
        let group = |link: &Link<HostPrevious>| {
            let name = link.after.name.iter().filter(|_| link.after.name != link.before.name);
            let addresses = value(&link.after).1.into_iter().map(|address| address.to_string());
            Group {
                words: name.map(ToString::to_string).chain(addresses).collect(),
                ..Group::of(BulkField::Host)
            }
        };

        if let Some(link) = self.revert(links, value, group) {
            let name = link.before.name.as_ref().map(ToString::to_string).unwrap_or_default();
            let add = if name == self.plan.name { Vec::new() } else { std::mem::take(&mut add) };
            let addresses = link.before.addresses.clone().unwrap_or_default();
            self.plan.add(BulkField::Host, Target::Host { name, addresses, add });
        }
        self.set_again(add);
    }

    /// Creates a host again, as it was before its deletion and the selected changes that led up to it.
    fn deleted_host(&mut self, links: &[Link<HostPrevious>], last: &HostPrevious) -> Result<(), PlanError> {
        let view = self.planner.view;
        let was = links.iter().take_while(|link| link.is_selected).last().map_or(last, |link| &link.before);
        let (Some(name), Some(sponsor), Some(addresses)) = (&was.name, was.sponsor, was.addresses.clone())
        else {
            return Ok(());
        };
        if !self.includes(Group::of(BulkField::HostDeletion)) {
            return Ok(());
        }
        self.plan.name = name.to_string();

        // A host that a selected change gave this name will have its own again by then.
        let present = ChangedObject { kind: ObjectKind::Host, name: name.to_string(), ended: None };
        let mut now = host::by_name(view, name)?.map(|(_, now)| now);
        let changes = if now.is_some() { present.changes(view, self.planner.since)? } else { Vec::new() };
        if changes.iter().any(|it| it.kinds.contains(&ChangeType::HostName) && self.selects(it)) {
            now = None;
        }
        match &now {
            None => {
                let above = was.superordinate.iter().flatten().next();
                let above = above.map(|above| domain::by_name(view, above)).transpose()?.flatten();
                let sponsor = above.map_or(sponsor, |above| above.sponsor);
                self.plan.add(BulkField::HostDeletion, Target::NewHost { sponsor, addresses });
            }
            Some(now) if now.has_addresses(&addresses) => {}
            // Domains will use this name again, so a host that the thief has put there must lose its glue.
            Some(_) if changes.first().is_some_and(|it| self.selects(it)) => {
                let target = Target::Host { name: name.to_string(), addresses, add: Vec::new() };
                self.plan.add(BulkField::HostDeletion, target);
            }
            Some(_) => {
                self.plan.leave(BulkField::HostDeletion, LeftReason::ChangedSince);
                return Ok(());
            }
        }

        let has = now.map(|now| now.statuses).unwrap_or_default();
        let changes = links.iter().filter(|link| link.before.statuses != link.after.statuses);
        let had = changes.take_while(|link| link.is_selected).last().map_or(last, |link| &link.before);
        let had = had.statuses.unwrap_or_default().iter();
        self.set_again(had.filter(|status| status.is_client_status() && !has.has(*status)).collect());
        Ok(())
    }
}

fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort_unstable();
    items
}
