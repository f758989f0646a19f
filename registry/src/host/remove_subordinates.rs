//! The name servers below a domain end with it: its subordinate hosts, and the external hosts and host attributes that
//! name it.

use super::{load_linked, write};
use crate::{
    Feature, HostId, ObjectId,
    domain::{self, Domain, links},
    engine::{
        refusal::RuleError,
        rule::RuleContext,
        scheduler::{self, TaskTarget},
        tables::{APPLICATION_LINK, DOMAIN_HOST, HOST_NAME, HOST_SUPERORDINATE},
    },
    indexes, launch,
    poll::message::PollMessage,
    tld::{self, HostModel},
    types::domain_name::DomainName,
};
use storage::{Read, StorageError};

/// From how many domains one step removes name servers, at most. Any number of domains may use a host.
const UNLINK_MAX: usize = 100;
/// How many applications of a host are examined one by one. Until the indexes are complete, the others lose it without
/// a message.
const APPLICATIONS_MAX: usize = 1000;

/// The ids of the hosts that end with a domain.
pub(super) fn hosts_below(db: &impl Read, domain: &DomainName) -> Result<Vec<HostId>, StorageError> {
    let keys = db.keys(&HOST_SUPERORDINATE, (domain.clone(), HostId::NONE)..=(domain.clone(), HostId::MAX));
    let mut ids = keys.map(|key| Ok(key?.1)).collect::<Result<Vec<_>, StorageError>>()?;
    if !Feature::PurgeEndsAllReferences.is_on(db)? {
        return Ok(ids);
    }

    // A host is external in a TLD with host attributes, or if it is older than its TLD and was never adopted.
    if indexes::has_objects(db)? {
        for name in indexes::hosts_at_or_below(db, domain, false) {
            ids.extend(db.get(&HOST_NAME, &name?)?);
        }
    } else if tld::any_policy(db, |policy| policy.hosts == HostModel::Attributes)? {
        ids.extend(tld::hosts_below(db, domain, usize::MAX)?.into_iter().map(|(_, id)| id));
    }
    Ok(ids)
}

/// The first name server that ends with a domain.
pub(crate) fn first_server_below(
    ctx: &RuleContext<'_>,
    domain: &DomainName,
) -> Result<Option<DomainName>, StorageError> {
    match hosts_below(ctx, domain)?.first() {
        Some(id) => Ok(Some(load_linked(ctx, *id)?.name)),
        None => Ok(links::host_attributes::below(ctx, domain).next().transpose()?.map(|(server, _)| server)),
    }
}

/// The first subordinate host of a domain, linked or not.
pub(crate) fn first_subordinate(
    ctx: &RuleContext<'_>,
    domain: &DomainName,
) -> Result<Option<DomainName>, StorageError> {
    let first =
        ctx.keys(&HOST_SUPERORDINATE, (domain.clone(), HostId::NONE)..=(domain.clone(), HostId::MAX)).next();
    first.transpose()?.map(|(_, id)| Ok(load_linked(ctx, id)?.name)).transpose()
}

/// Whether more domains use the name servers below a domain than one step may change.
pub(crate) fn needs_several_steps(db: &impl Read, domain: &DomainName) -> Result<bool, StorageError> {
    let mut links = links::host_attributes::below(db, domain).take(UNLINK_MAX + 1).count();
    for id in hosts_below(db, domain)? {
        links += db.keys(&DOMAIN_HOST, id.name_keys()).take(UNLINK_MAX + 1).count();
    }
    Ok(links > UNLINK_MAX)
}

/// Removes the name servers below a purged domain from the domains that use them, and notifies their sponsors: otherwise the
/// name's next owner would control those domains' name servers. `false`: another step is needed.
pub(crate) fn unlink_subordinates(ctx: &mut RuleContext<'_>, domain: &DomainName) -> Result<bool, RuleError> {
    links::host_attributes::ensure_complete(ctx)?;
    let mut left = UNLINK_MAX;
    for id in hosts_below(ctx, domain)? {
        ensure_applications_current(ctx, id)?;

        let users = ctx.keys(&DOMAIN_HOST, id.name_keys());
        let others = users.filter(|user| user.as_ref().map_or(true, |(_, name)| name != domain));
        let others: Vec<_> = others.take(left + 1).collect::<Result<_, _>>()?;
        for (_, user) in others {
            let Some(fewer) = left.checked_sub(1) else { return Ok(false) };
            left = fewer;
            unlink(ctx, id, &user)?;
        }
    }

    let links: Vec<_> =
        links::host_attributes::below(ctx, domain).take(left + 1).collect::<Result<_, _>>()?;
    for (server, user) in links.iter().take(left) {
        unlink_attribute(ctx, server, user)?;
    }
    Ok(links.len() <= left)
}

/// An allocation that was due earlier makes one more domain that uses the host.
fn ensure_applications_current(ctx: &RuleContext<'_>, id: HostId) -> Result<(), RuleError> {
    let mut examined = 0;
    for application in launch::linking(ctx, id.0).take(APPLICATIONS_MAX) {
        application?.ensure_current(ctx)?;
        examined += 1;
    }
    if examined < APPLICATIONS_MAX || !indexes::has_objects(ctx)? {
        return Ok(());
    }

    for task in scheduler::earlier_tasks(ctx)? {
        if let TaskTarget::Application(_, number) = task
            && ctx.contains(&APPLICATION_LINK, &(id.0, number))?
            && let Some(application) = launch::by_id(ctx, number)?
        {
            application.ensure_current(ctx)?;
        }
    }
    Ok(())
}

fn unlink(ctx: &mut RuleContext<'_>, id: HostId, user: &DomainName) -> Result<(), RuleError> {
    let Some(old) = domain::find(ctx, user)? else { return Ok(()) };
    crate::restriction::forget_host(ctx, user, &old, id)?;
    let mut new = old.clone();
    new.hosts.retain(|of| *of != id);
    let server = load_linked(ctx, id)?.name;
    write_and_notify(ctx, user, &old, new, &server)
}

fn unlink_attribute(
    ctx: &mut RuleContext<'_>,
    server: &DomainName,
    user: &DomainName,
) -> Result<(), RuleError> {
    if let Some(old) = domain::find(ctx, user)? {
        crate::restriction::forget_attribute(ctx, user, server)?;
        let mut new = old.clone();
        new.attributes.retain(|attribute| attribute.name != *server);
        write_and_notify(ctx, user, &old, new, server)?;
    }
    // A stray entry would keep the purge from ending.
    Ok(links::host_attributes::remove_unused(ctx, server, user)?)
}

fn write_and_notify(
    ctx: &mut RuleContext<'_>,
    user: &DomainName,
    old: &Domain,
    mut new: Domain,
    server: &DomainName,
) -> Result<(), RuleError> {
    domain::write(ctx, user, Some(old), Some(&mut new))?;
    let domain = new.state(ctx, user, &*tld::for_domain(ctx, user)?, ctx.at)?;
    ctx.notify(old.sponsor, PollMessage::NameServerLost { domain, host: server.to_string() });
    Ok(())
}

/// Deletes the hosts below a purged domain.
pub(crate) fn purge_subordinates(ctx: &mut RuleContext<'_>, domain: &DomainName) -> Result<(), StorageError> {
    for id in hosts_below(ctx, domain)? {
        let host = load_linked(ctx, id)?;
        write(ctx, id, Some(&host), None)?;
    }
    Ok(())
}
