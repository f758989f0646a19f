//! The only place where a domain's row changes. It also updates everything that depends on it: indexes, deadlines, the
//! zone, the journal.

use super::Domain;
use crate::{
    engine::{
        event::Event,
        rule::RuleContext,
        scheduler,
        scheduler::TaskTarget,
        tables::{DOMAIN, DOMAIN_CONTACT, DOMAIN_HOST, DOMAIN_SPONSOR, DOMAIN_TRANSFER},
    },
    types::name::DomainName,
};
use storage::StorageError;

/// Replaces `old` by `new`. `old` is `None` for a create, `new` for a purge.
pub(crate) fn write(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: Option<&Domain>,
    mut new: Option<&mut Domain>,
) -> Result<(), StorageError> {
    if let Some(new) = &mut new
        && !new.is_due(ctx.at)
    {
        // only now: a task that is due before may still need them
        new.graces.retain(|grace| grace.until > ctx.at);
    }
    let new = ctx.save(&DOMAIN, name, name, old, new)?;
    let key = |id: u64| (id, name.clone());
    let sponsor = |d: &Domain| d.sponsor;
    ctx.reindex(&DOMAIN_SPONSOR, old.map(sponsor).map(key), new.map(sponsor).map(key))?;
    ctx.reindex(&DOMAIN_CONTACT, contacts(old).map(key), contacts(new).map(key))?;
    ctx.reindex(&DOMAIN_HOST, hosts(old).map(key), hosts(new).map(key))?;
    ctx.reindex(&DOMAIN_TRANSFER, transfer_keys(name, old), transfer_keys(name, new))?;
    scheduler::reschedule(
        ctx,
        &TaskTarget::Domain(name.clone()),
        old.and_then(Domain::next_task),
        new.and_then(Domain::next_task),
    )?;
    if old.and_then(Domain::delegation) != new.and_then(Domain::delegation) {
        ctx.emit(Event::Delegation { name: name.clone() });
    }
    Ok(())
}

fn contacts(domain: Option<&Domain>) -> impl Iterator<Item = u64> {
    domain.into_iter().flat_map(|d| d.registrant.into_iter().chain(d.contacts.iter().map(|(_, id)| *id)))
}

fn hosts(domain: Option<&Domain>) -> impl Iterator<Item = u64> {
    domain.into_iter().flat_map(|d| d.hosts.iter().copied())
}

fn transfer_keys(name: &DomainName, domain: Option<&Domain>) -> impl Iterator<Item = (u64, i64, DomainName)> {
    let pending = domain.and_then(Domain::pending_transfer).into_iter();
    pending.flat_map(|transfer| {
        [0, transfer.losing, transfer.gaining].map(|id| (id, transfer.action.0, name.clone()))
    })
}
