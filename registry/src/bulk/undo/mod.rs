//! Plans an undo, object by object and field by field. `chain` finds the value that a field should get. The other modules
//! apply that to the fields of each kind of object.

mod chain;
mod contact;
mod delegation;
mod domain;
mod host;
mod name_history;
mod recreated;
mod scope;
mod statuses;
mod transfer;

pub(super) use host::HostOutlook;
pub(super) use name_history::NameHistory;
pub(super) use scope::UndoScopes;

use super::{
    BulkField, LeftReason, PlanError,
    plan::{ObjectPlan, Planner},
};
use crate::{
    Actor, CommandKind, DomainName, ObjectId, ObjectKind, RegistrarId,
    audit::{
        history::{ChangeValues, ChangedObject, ObjectChange},
        selection::ChangeType,
    },
    engine::{
        event::Event,
        journal::JournalKey,
        record_with_history::RecordChange,
        tables::{DOMAIN, DOMAIN_HOST, DOMAIN_TRANSFER},
    },
    view::paged_lists,
};
use std::collections::BTreeSet;
use storage::Read;

/// The objects that have a selected change, and the domains on which one can have had an effect.
pub(super) fn objects(
    planner: &Planner<'_>,
    scopes: &UndoScopes,
) -> Result<BTreeSet<ChangedObject>, PlanError> {
    let mut objects = BTreeSet::new();
    let mut moved_hosts = BTreeSet::new();
    let mut created_hosts = Vec::new();
    let mut has_contact_authinfo = false;
    let mut from = None;
    loop {
        let page = scopes.own.selection.walk(planner.view, from, usize::MAX)?;
        for change in page.changes.into_iter().filter(|it| it.by != Actor::System) {
            match change.object.kind {
                ObjectKind::Contact => has_contact_authinfo |= transfer::sets_authinfo(&change.kinds),
                ObjectKind::Host if host::moves(&change.kinds) => {
                    moved_hosts.insert(change.object.clone());
                }
                ObjectKind::Host if change.kinds.contains(&ChangeType::Create) => {
                    created_hosts.push(change.object.clone());
                }
                _ => {}
            }
            objects.insert(change.object);
        }
        from = page.next;
        if from.is_none() {
            break;
        }
    }

    for object in created_hosts {
        if Undo::new(planner, scopes, &object).was_created_with_stolen_values()? {
            moved_hosts.insert(object);
        }
    }

    let mut affected = Vec::new();
    if has_contact_authinfo {
        affected.extend(transferred_domains(planner, scopes.own.selection.registrar)?);
    }
    if planner.order.is_converging && !moved_hosts.is_empty() {
        affected.extend(users_of_hosts(planner, scopes, &moved_hosts)?);
    }
    let domain =
        |name: DomainName| ChangedObject { kind: ObjectKind::Domain, name: name.to_string(), ended: None };
    objects.extend(affected.into_iter().map(domain));
    Ok(objects)
}

/// The domains of a registrar with a pending transfer, and those that it has lost since the selection began.
fn transferred_domains(
    planner: &Planner<'_>,
    losing: Option<RegistrarId>,
) -> Result<Vec<DomainName>, PlanError> {
    let mut names = Vec::new();
    let key = |deadline| (losing.unwrap_or(RegistrarId::NONE), deadline, DomainName::lowest());
    for pending in planner.view.keys(&DOMAIN_TRANSFER, key(i64::MIN)..key(i64::MAX)) {
        names.push(pending?.2);
    }

    for item in paged_lists::journal_rows_of(planner.view, losing, Some(planner.since), true)? {
        for event in item?.1.events {
            if let Event::Domain { name, change: RecordChange::Updated { was, .. } } = event
                && was.sponsor.is_some()
            {
                names.push(name);
            }
        }
    }
    Ok(names)
}

/// The domains that must leave one of these hosts, or may have got DS records through it.
fn users_of_hosts(
    planner: &Planner<'_>,
    scopes: &UndoScopes,
    hosts: &BTreeSet<ChangedObject>,
) -> Result<Vec<DomainName>, PlanError> {
    let view = planner.view;
    let mut host_names = BTreeSet::new();
    for object in hosts {
        if object.ended.is_none() {
            host_names.insert(object.name.clone());
        }
        host_names.extend(Undo::new(planner, scopes, object).recreated_host_names()?);
    }

    let mut names = Vec::new();
    for host_name in host_names {
        let Some(id) = host::present_id(view, &host_name)? else { continue };
        let is_displaced = host::outlook(planner, scopes, id)?.is_displaced;
        for link in view.keys(&DOMAIN_HOST, id.name_keys()) {
            let (_, name) = link?;
            let Some(domain) = view.get(&DOMAIN, &name)? else { continue };
            // A registrar must not learn which domains of others use its host.
            let is_visible = planner.registrar.is_none_or(|own| own == domain.sponsor);
            if is_visible && (is_displaced || domain.row >= planner.since) {
                names.push(name);
            }
        }
    }

    // An earlier undo may have moved domains to another host of the name that this one had then.
    if planner.registrar.is_none() {
        for result in scopes.earlier_results(view) {
            let result = result?;
            if result.position.field == BulkField::Delegation && result.left.is_none() {
                names.extend(DomainName::parse(&result.position.object));
            }
        }
    }
    Ok(names)
}

pub(super) fn plan(
    planner: &Planner<'_>,
    scopes: &UndoScopes,
    object: &ChangedObject,
) -> Result<ObjectPlan, PlanError> {
    let mut undo = Undo::new(planner, scopes, object);
    if scopes.own.excludes(&object.name) {
        return Ok(undo.plan);
    }

    let changes = undo.changes()?;
    let is_selected_as = |change: Option<&ObjectChange>, kind| {
        change.is_some_and(|change| change.kinds.contains(&kind) && undo.selects(change))
    };
    let is_created = is_selected_as(changes.last(), ChangeType::Create);
    let is_deleted = is_selected_as(changes.first(), ChangeType::Delete);

    match object.kind {
        _ if object.ended.is_none() => {
            if is_created {
                undo.plan.leave(BulkField::Creation, LeftReason::Created);
            }
            undo.present_object(&changes)?;
        }
        // It did not exist before, and doesn't now.
        _ if is_created && is_deleted => {}
        ObjectKind::Host if undo.has_bad_end(&changes) => undo.deleted_host(&changes)?,
        ObjectKind::Contact if undo.has_bad_end(&changes) && planner.order.is_converging => {
            undo.deleted_contact(&changes)?;
        }
        _ if changes.iter().any(|change| undo.selects(change)) => {
            undo.plan.leave(BulkField::Deletion, LeftReason::Gone);
        }
        _ => {}
    }
    undo.list_recreated(&changes)?;
    Ok(undo.plan)
}

/// The planning of one object.
struct Undo<'u> {
    planner: &'u Planner<'u>,
    scopes: &'u UndoScopes,
    object: &'u ChangedObject,
    plan: ObjectPlan,
}

impl<'u> Undo<'u> {
    fn new(planner: &'u Planner<'u>, scopes: &'u UndoScopes, object: &'u ChangedObject) -> Undo<'u> {
        Undo { planner, scopes, object, plan: ObjectPlan::new(object) }
    }

    /// The object's changes, newest first.
    fn changes(&self) -> Result<Vec<ObjectChange>, PlanError> {
        let mut changes = self.object.changes(self.planner.view, self.scopes.first_row)?;
        // A rotation of the keys writes the same data again.
        changes.retain(|change| change.row.command_kind() != Some(CommandKind::Reseal));

        // The registry only ends or postpones a change of address, which belongs to the update that began it. As
        // somebody else's change, it would protect a thief's data.
        for change in changes.iter_mut().filter(|change| change.row.by == Actor::System) {
            change.kinds.retain(|kind| *kind != ChangeType::ContactData);
        }
        Ok(changes)
    }

    fn selects(&self, change: &ObjectChange) -> bool {
        self.scopes.selects(&self.scopes.own, &self.object.name, change)
    }

    /// Whether this undo or an earlier one has selected a change.
    fn is_bad(&self, change: &ObjectChange) -> bool {
        let mut earlier = self.scopes.earlier.values().filter(|scope| scope.has_run);
        self.selects(change) || earlier.any(|scope| self.scopes.selects(scope, &self.object.name, change))
    }

    fn has_bad_end(&self, changes: &[ObjectChange]) -> bool {
        changes.first().is_some_and(|last| last.kinds.contains(&ChangeType::Delete) && self.is_bad(last))
    }

    /// Whether all changes of these kinds were bad or made by an undo, so that nobody honest has chosen a value.
    fn has_only_bad(&self, changes: &[ObjectChange], kinds: &[ChangeType]) -> bool {
        !changes.is_empty() && self.last_honest(changes, kinds).is_none()
    }

    /// The latest change of these kinds that was neither bad nor made by an undo.
    fn last_honest(&self, changes: &[ObjectChange], kinds: &[ChangeType]) -> Option<JournalKey> {
        let mut relevant =
            changes.iter().filter(|change| change.kinds.iter().any(|kind| kinds.contains(kind)));
        relevant.find(|change| !self.is_bad(change) && !self.scopes.is_undo(change)).map(|change| change.key)
    }

    fn present_object(&mut self, changes: &[ObjectChange]) -> Result<(), PlanError> {
        match changes.first().map(|change| &change.values) {
            Some(ChangeValues::Host(_)) => self.host(changes),
            Some(ChangeValues::Contact(_)) => self.contact(changes),
            // A domain without changes of its own may use a host that has some.
            _ if self.object.kind == ObjectKind::Domain => self.domain(changes),
            _ => Ok(()),
        }
    }
}

fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort_unstable();
    items
}
