//! Plans one change for many domains: a restore, one name server, or one contact.

use super::{
    BulkField, BulkWork, LeftReason, PlanError, Portfolio,
    plan::{ObjectPlan, Planner, Target},
};
use crate::{
    DomainName, ObjectId, ObjectKind,
    audit::{history::ChangedObject, selection::ChangeType},
    contact,
    domain::{self, Domain, DomainStage, DomainUpdate, NameServers},
    engine::tables::DOMAIN_SPONSOR,
    host,
    tld::{self, HostModel},
};
use std::collections::BTreeSet;
use storage::{Read, View};

/// The domains of the portfolio, and the name server that they get.
pub(super) fn objects(
    planner: &Planner<'_>,
    portfolio: &Portfolio,
) -> Result<BTreeSet<ChangedObject>, PlanError> {
    let mut names = portfolio.names.clone();
    if let Some(registrar) = portfolio.registrar.filter(|_| names.is_empty()) {
        for key in planner.view.keys(&DOMAIN_SPONSOR, registrar.name_keys()) {
            names.push(key?.1);
        }
    }
    names.retain(|name| portfolio.tld.as_ref().is_none_or(|tld| name.is_child_of(tld)));

    let object = |kind, name: &DomainName| ChangedObject { kind, name: name.to_string(), ended: None };
    let mut all: BTreeSet<_> = names.iter().map(|name| object(ObjectKind::Domain, name)).collect();
    if let BulkWork::NameServer { add: Some(server), .. } = &planner.order.work
        && names.iter().any(|name| {
            tld::for_domain(planner.view, name).is_ok_and(|it| it.policy.hosts == HostModel::Objects)
        })
    {
        all.insert(object(ObjectKind::Host, server));
    }
    Ok(all)
}

pub(super) fn plan(
    planner: &Planner<'_>,
    portfolio: &Portfolio,
    object: &ChangedObject,
) -> Result<ObjectPlan, PlanError> {
    let view = planner.view;
    let mut plan = ObjectPlan::new(object);
    let Ok(name) = DomainName::parse(&object.name) else { return Ok(plan) };

    if object.kind == ObjectKind::Host {
        // A host inside our TLDs needs glue, which only its sponsor knows.
        let is_external = tld::locate(view, &name)?.superordinate_domain().is_none();
        if let Some(sponsor) = portfolio.registrar
            && is_external
            && host::by_name(view, &name)?.is_none()
        {
            plan.add(BulkField::Host, Target::NewHost { sponsor, addresses: Vec::new() });
        }
        return Ok(plan);
    }

    let (field, kind) = match planner.order.work {
        BulkWork::NameServer { .. } => (BulkField::Delegation, ChangeType::NameServers),
        BulkWork::Contact { .. } => (BulkField::Contacts, ChangeType::Contacts),
        _ => (BulkField::Deletion, ChangeType::Delete),
    };
    let found = domain::by_name(view, &name)?;
    let Some(domain) = found.filter(|it| portfolio.registrar.is_none_or(|id| id == it.sponsor)) else {
        plan.leave(field, LeftReason::Gone);
        return Ok(plan);
    };

    let as_target =
        |update: DomainUpdate| Target::Update(Box::new(DomainUpdate { name: name.to_string(), ..update }));
    let is_restorable =
        matches!(domain.stage, DomainStage::Redemption { .. } | DomainStage::PendingRestore { .. });
    let target = match &planner.order.work {
        BulkWork::NameServer { remove, add, .. } => {
            change_server(view, &name, &domain, remove.as_ref(), add.as_ref())?.map(as_target)
        }
        BulkWork::Contact { old, new, .. } => replace_contact(view, &domain, old, new)?.map(as_target),
        // For a name that was asked for, the rule says why it can't be restored.
        _ => (is_restorable || !portfolio.names.is_empty()).then_some(Target::Restore),
    };
    let Some(target) = target else { return Ok(plan) };

    // Nobody has reviewed a domain that joined the plan later.
    let joins = |other: &ChangeType| [kind, ChangeType::Create, ChangeType::Transfer].contains(other);
    let has_joined = domain.row >= planner.since
        && object.changes(view, planner.since)?.iter().any(|it| it.kinds.iter().any(joins));
    if has_joined || has_new_contact_changed(planner)? {
        plan.leave(field, LeftReason::ChangedSince);
    } else {
        plan.add(field, target);
    }
    Ok(plan)
}

/// Whether the contact that the domains get was created, or got other data, after the review.
fn has_new_contact_changed(planner: &Planner<'_>) -> Result<bool, PlanError> {
    let BulkWork::Contact { new, .. } = &planner.order.work else { return Ok(false) };
    let Some((_, contact)) = contact::by_handle(planner.view, new)? else { return Ok(false) };
    if contact.row < planner.since {
        return Ok(false);
    }

    let object = ChangedObject { kind: ObjectKind::Contact, name: contact.handle, ended: None };
    let changes = object.changes(planner.view, planner.since)?;
    let mut kinds = changes.iter().flat_map(|change| &change.kinds);
    Ok(kinds.any(|kind| matches!(kind, ChangeType::Create | ChangeType::ContactData)))
}

/// `None`: the domain lacks the server to remove, or there is nothing to add.
fn change_server(
    view: &View,
    name: &DomainName,
    domain: &Domain,
    remove: Option<&DomainName>,
    add: Option<&DomainName>,
) -> Result<Option<DomainUpdate>, PlanError> {
    let mut servers = host::existing_names(view, crate::engine::defect::READ, name, &domain.hosts)?;
    servers.extend(domain.attributes.iter().map(|server| server.name.clone()));
    let add = add.filter(|server| !servers.contains(server));
    if !remove.map_or(add.is_some(), |server| servers.contains(server)) {
        return Ok(None);
    }

    let model = tld::for_domain(view, name)?.policy.hosts;
    let list = |server: Option<&DomainName>| match server {
        Some(server) if model == HostModel::Attributes => {
            NameServers::Attributes(vec![(server.to_string(), Vec::new())])
        }
        _ => NameServers::Objects(server.iter().map(ToString::to_string).collect()),
    };
    let mut update = DomainUpdate::default();
    update.rem.hosts = list(remove);
    update.add.hosts = list(add);
    Ok(Some(update))
}

/// `None`: the domain doesn't use the old contact.
fn replace_contact(
    view: &View,
    domain: &Domain,
    old: &str,
    new: &str,
) -> Result<Option<DomainUpdate>, PlanError> {
    let found = contact::by_handle(view, old)?.map(|(id, _)| id);
    let Some(old_id) = found.filter(|id| domain.contact_ids().any(|used| used == *id)) else {
        return Ok(None);
    };
    let new_id = contact::by_handle(view, new)?.map(|(id, _)| id);

    let registrant = (domain.registrant == Some(old_id)).then(|| new.to_owned());
    let mut update = DomainUpdate { registrant, ..DomainUpdate::default() };
    for (role, _) in domain.contacts.iter().filter(|(_, id)| *id == old_id) {
        update.rem.contacts.push((*role, old.to_owned()));
        if !new_id.is_some_and(|id| domain.contacts.contains(&(*role, id))) {
            update.add.contacts.push((*role, new.to_owned()));
        }
    }
    Ok(Some(update))
}
