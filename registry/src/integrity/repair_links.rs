//! The repairs that change more than one row. None of them runs overdue tasks first, because those may be what fails.

use super::derivations::{count_subordinates, sets_without};
use crate::{
    ContactId, DomainName, HostId, ObjectId, RegistrarId, RuleError, TldId,
    domain::{self, Domain},
    engine::{
        event::{Event, EventKey},
        rule::RuleContext,
        tables::{
            CASE, CONTACT, DOMAIN_CONTACT, HOST, HOST_COUNT, HOST_SUPERORDINATE, IDEMPOTENCY_HEAD, POLL,
            POLL_QUEUE, VARIANT_SET, ZONE,
        },
    },
    host::Host,
    idn::IdnLabel,
    poll::{
        message::{OperatorAction, PollMessage},
        queue::PollQueue,
    },
    restriction::{self, Restrictions},
    tld,
    verification::VerificationCase,
    zone::{self, PublishedZone, ZoneNode},
};
use storage::{RawKey, Read, StorageError, Tx, codec};

/// How many domains of a removed case are published again at once. The next check finds the others.
const REPUBLISHED_MAX: usize = 100;

pub(crate) fn remove_missing_hosts(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
) -> Result<(), RuleError> {
    let mut new = old.clone();
    for id in missing_hosts(ctx, old.hosts.iter())? {
        restriction::forget_host(ctx, name, old, id)?;
        new.hosts.retain(|other| *other != id);
    }
    write_and_notify(ctx, name, old, new)
}

pub(crate) fn remove_missing_contacts(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
) -> Result<(), RuleError> {
    let mut contacts = Vec::new();
    for link in &old.contacts {
        contacts.extend(ctx.has(&CONTACT, &link.1)?.then_some(*link));
    }
    write_and_notify(ctx, name, old, Domain { contacts, ..old.clone() })
}

/// The hosts that a restriction has saved, or put in.
pub(crate) fn forget_missing_hosts(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    row: &Restrictions,
) -> Result<(), RuleError> {
    let Some(found) = domain::by_name(&*ctx, name)? else { return Ok(()) };
    for id in missing_hosts(ctx, row.hosts())? {
        restriction::forget_host(ctx, name, &found, id)?;
    }
    Ok(())
}

fn missing_hosts<'h>(db: &Tx, ids: impl Iterator<Item = &'h HostId>) -> Result<Vec<HostId>, StorageError> {
    let mut missing = Vec::new();
    for id in ids {
        missing.extend((!db.has(&HOST, id)?).then_some(*id));
    }
    Ok(missing)
}

fn write_and_notify(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    mut new: Domain,
) -> Result<(), RuleError> {
    domain::write(ctx, name, Some(old), Some(&mut new))?;

    let db: &Tx = ctx;
    match tld::for_domain(db, name).and_then(|tld| new.state(db, name, &tld, ctx.at)) {
        Ok(domain) => {
            ctx.notify(
                new.sponsor,
                PollMessage::DomainOperated { domain, operation: OperatorAction::Update },
            );
        }
        Err(RuleError::Storage(error)) if !error.is_defect() => return Err(error.into()),
        // Another of its links is broken, too, so there is no state to show.
        Err(_) => {}
    }
    Ok(())
}

pub(crate) fn add_subordinate(ctx: &mut RuleContext<'_>, id: &HostId, host: &Host) -> Result<(), RuleError> {
    let Some(domain) = &host.superordinate else { return Ok(()) };
    ctx.add(&HOST_SUPERORDINATE, &(domain.clone(), *id))?;
    let old = ctx.get(&HOST_COUNT, domain)?;
    let new = count_subordinates(ctx, domain)?;
    Ok(ctx.set_row(&HOST_COUNT, domain, old.as_ref(), new.as_ref())?)
}

/// The domains that the case has suspended return to the zone.
pub(crate) fn remove_case(
    ctx: &mut RuleContext<'_>,
    key: &(ContactId, DomainName),
    case: &VerificationCase,
) -> Result<(), RuleError> {
    ctx.remove(&CASE, key, case)?;
    crate::indexes::on_case_write(ctx, key, Some(case), None)?;
    let links: Vec<_> =
        ctx.keys(&DOMAIN_CONTACT, key.0.name_keys()).take(REPUBLISHED_MAX).collect::<Result<_, _>>()?;
    links.iter().try_for_each(|(_, name)| republish(ctx, name))
}

/// A message without its event would block the queue.
pub(crate) fn remove_message(
    ctx: &mut RuleContext<'_>,
    key: &(RegistrarId, u64),
    message: &EventKey,
) -> Result<(), RuleError> {
    ctx.remove(&POLL, key, message)?;
    let Some(old) = ctx.get(&POLL_QUEUE, &key.0)? else { return Ok(()) };
    Ok(ctx.replace(&POLL_QUEUE, &key.0, &old, &PollQueue { len: old.len.saturating_sub(1), ..old })?)
}

pub(crate) fn reset_idempotency_head(ctx: &mut RuleContext<'_>) -> Result<(), RuleError> {
    Ok(ctx.set_raw(IDEMPOTENCY_HEAD.meta(), &RawKey::of(&0u8), None)?)
}

pub(crate) fn add_to_variant_sets(
    ctx: &mut RuleContext<'_>,
    key: &(TldId, String),
    label: &IdnLabel,
) -> Result<(), RuleError> {
    for (index, set) in sets_without(ctx, key, label)? {
        ctx.set_raw(VARIANT_SET.meta(), &RawKey::of(&(key.0, index)), Some(codec::encode_record(&set)))?;
    }
    Ok(())
}

/// The zone follows the event, with its usual checks.
pub(crate) fn republish(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), RuleError> {
    ctx.emit(Event::Delegation { name: name.clone() });
    Ok(())
}

pub(crate) fn republish_node(
    ctx: &mut RuleContext<'_>,
    key: &(TldId, String),
    node: &ZoneNode,
) -> Result<(), RuleError> {
    let Some(name) = zone::delegated_name(ctx, key, node)? else { return Ok(()) };
    republish(ctx, &name)
}

pub(crate) fn recount_delegations(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &PublishedZone,
) -> Result<(), RuleError> {
    let delegations = zone::count_delegations(ctx, old.id)?;
    Ok(ctx.replace(&ZONE, name, old, &PublishedZone { delegations, ..old.clone() })?)
}
