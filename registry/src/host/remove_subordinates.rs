//! Subordinate hosts: they are removed together with their superordinate domain.

use super::{load_linked, write};
use crate::{
    HostId, ObjectId, domain,
    engine::{
        refusal::RuleError,
        rule_and_context::RuleContext,
        scheduler::{self, TaskTarget},
        tables::{APPLICATION_LINK, DOMAIN_HOST, HOST_SUPERORDINATE},
    },
    indexes, launch,
    poll::message::PollMessage,
    tld,
    types::domain_name::DomainName,
};
use storage::{Read, StorageError};

/// From how many domains one step removes name servers, at most. Any number of domains may use a host.
const UNLINK_MAX: usize = 100;
/// How many applications of a host are examined one by one. Until the indexes are complete, the others lose it without
/// a message.
const APPLICATIONS_MAX: usize = 1000;

/// The ids of a domain's subordinate hosts.
fn subordinate_ids(ctx: &RuleContext<'_>, domain: &DomainName) -> Result<Vec<HostId>, StorageError> {
    let keys = ctx.keys(&HOST_SUPERORDINATE, (domain.clone(), HostId::NONE)..=(domain.clone(), HostId::MAX));
    keys.map(|key| Ok(key?.1)).collect()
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

/// Removes a purged domain's subordinate hosts from the domains that use them, and notifies their sponsors: otherwise the
/// name's next owner would control those domains' name servers. `false`: another step is needed.
pub(crate) fn unlink_subordinates(ctx: &mut RuleContext<'_>, domain: &DomainName) -> Result<bool, RuleError> {
    let mut left = UNLINK_MAX;
    for id in subordinate_ids(ctx, domain)? {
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
    Ok(true)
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
    domain::write(ctx, user, Some(&old), Some(&mut new))?;
    let domain = new.state(ctx, user, &*tld::for_domain(ctx, user)?, ctx.at)?;
    let host = load_linked(ctx, id)?.name.to_string();
    ctx.notify(old.sponsor, PollMessage::NameServerLost { domain, host });
    Ok(())
}

/// Deletes the subordinate hosts of a purged domain.
pub(crate) fn purge_subordinates(ctx: &mut RuleContext<'_>, domain: &DomainName) -> Result<(), StorageError> {
    for id in subordinate_ids(ctx, domain)? {
        let host = load_linked(ctx, id)?;
        write(ctx, id, Some(&host), None)?;
    }
    Ok(())
}
