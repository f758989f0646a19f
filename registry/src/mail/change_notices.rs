//! Tells lock contacts, registrants and registrars that their domain has changed, so that they notice a hijack.
//!
//! It reads the events of a rule that has succeeded. So it covers every command, scheduled task and bulk job.

use super::{
    MailNotice, MailNoticeKind, MailRecipient, has_room_for_message,
    recipient_quota::{is_waiting, note_bulk, send_once_per_bulk},
    registrar_notice, send_or_queue, to_requester,
};
use crate::{
    Actor, ContactId, DomainName, Feature, HostId, ObjectId,
    contact::{Contact, ValueHash},
    domain::{
        self, Domain,
        changes::{self, DomainChange, DomainChanges},
    },
    engine::{
        event::Event,
        record_with_history::RecordChange,
        rule::RuleContext,
        tables::{CONTACT, DOMAIN_CONTACT, DOMAIN_HOST, HOST_NAME},
    },
    poll::message::PollMessage,
    privacy::former_data::former_address,
    registry_lock::{self, RegistryLock},
    tld::{self, NameLocation},
    verification::Claim,
};
use std::collections::BTreeMap;
use storage::{Read, StorageError};

/// How many domains of one host or contact are told, and how many locked ones. A journal row has at most 65,535 events.
const DOMAINS_MAX: usize = 10_000;

type Changed = BTreeMap<DomainName, DomainChanges>;

/// Sends the mails for the rule that has just run.
pub(crate) fn send(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let has_updates = ctx.events.iter().any(|event| {
        matches!(
            event,
            Event::Domain { change: RecordChange::Updated { .. }, .. }
                | Event::Host { change: RecordChange::Updated { .. }, .. }
        )
    });
    if !has_updates || !Feature::ChangeNotices.is_on(ctx)? {
        return Ok(());
    }

    let mut changed = changes::of_rows(&ctx.events);
    for event in &ctx.events {
        if let Event::Delegation { name } = event {
            changed.entry(name.clone()).or_insert(DomainChanges::from_iter([DomainChange::Publication]));
        }
    }
    for (name, changes) in &changed {
        if let Some(lock) = registry_lock::confirmed(ctx, name)? {
            to_lock_contacts(ctx, name, &lock, *changes)?;
        }
    }

    let is_by_staff = is_by_staff(ctx)?;
    let has_notices = is_by_staff || tld::any_policy(ctx, |policy| policy.change_notices)?;
    for (id, change) in changed_hosts(ctx)? {
        to_lock_contacts_of_host(ctx, id, change)?;
        if has_notices && change == DomainChange::NameServers {
            for link in ctx.keys(&DOMAIN_HOST, id.name_keys()).take(DOMAINS_MAX) {
                changed.entry(link?.1).or_default().insert(change);
            }
        }
    }
    if has_notices { to_registrants(ctx, &changed, is_by_staff) } else { Ok(()) }
}

/// Whether staff act outside of a case. A case has its own mails, because a court may forbid them.
fn is_by_staff(ctx: &RuleContext<'_>) -> Result<bool, StorageError> {
    let is_of_case = |event: &Event| matches!(event, Event::Notice { message: PollMessage::Case { .. }, .. });
    Ok(ctx.by.is_operator()
        && !ctx.events.iter().any(is_of_case)
        && Feature::StaffRedirectNotices.is_on(ctx)?)
}

/// The hosts that got another name or other addresses, with what that means for their domains.
fn changed_hosts(ctx: &RuleContext<'_>) -> Result<Vec<(HostId, DomainChange)>, StorageError> {
    let mut all = Vec::new();
    for event in &ctx.events {
        let Event::Host { name, change: RecordChange::Updated { was, .. } } = event else { continue };
        let Some(id) = ctx.get(&HOST_NAME, name)? else { continue };
        if was.name.is_some() {
            all.push((id, DomainChange::NameServers));
        } else if was.addresses.is_some() {
            all.push((id, DomainChange::Glue));
        }
    }
    Ok(all)
}

/// Tells the contacts of a lock that its domain has changed. Mails that a registrar causes count against a daily quota,
/// because it can name strangers as contacts, and change its domain as often as it likes during an unlock.
pub(crate) fn to_lock_contacts(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    lock: &RegistryLock,
    changes: DomainChanges,
) -> Result<(), StorageError> {
    for document in &lock.contacts {
        let Some(notice) = lock_notice(ctx, name, lock, *document, changes)? else { continue };
        if ctx.by.registrar().is_some() {
            // Not the quota for hosts, which another registrar can use up.
            let key = ValueHash::of_document(*document).for_change_notices();
            send_or_queue(ctx, (key, key), notice)?;
        } else {
            to_requester(ctx, notice);
        }
    }
    Ok(())
}

/// Within the daily quota, because another registrar can change its host as often as it likes.
fn to_lock_contacts_of_host(
    ctx: &mut RuleContext<'_>,
    id: HostId,
    change: DomainChange,
) -> Result<(), StorageError> {
    let changes = DomainChanges::from_iter([change]);
    for (name, lock) in registry_lock::using(ctx, &DOMAIN_HOST, id, DOMAINS_MAX)? {
        for document in &lock.contacts {
            let Some(notice) = lock_notice(ctx, &name, &lock, *document, changes)? else { continue };
            let key = ValueHash::of_document(*document);
            send_or_queue(ctx, (key, key), notice)?;
        }
    }
    Ok(())
}

/// `None`: the contact's address has been told of this bulk action.
fn lock_notice(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    lock: &RegistryLock,
    document: u64,
    changes: DomainChanges,
) -> Result<Option<MailNotice>, StorageError> {
    let bulk = lock.address_of(document).zip(ctx.bulk);
    if let Some((address, number)) = bulk
        && !note_bulk(ctx, address, number)?
    {
        return Ok(None);
    }
    let kind = MailNoticeKind::DomainChanged { changes, is_bulk: bulk.is_some() };
    let notice = MailNotice::new(MailRecipient::Person { document }, kind);
    Ok(Some(MailNotice { name: Some(name.clone()), names: 1, ..notice }))
}

fn has_notices(db: &impl Read, name: &DomainName) -> Result<bool, StorageError> {
    Ok(matches!(tld::locate(db, name)?, NameLocation::Registrable { tld, .. } if tld.policy.change_notices))
}

/// An import links name servers after it has created their domains.
fn is_importing(db: &impl Read, name: &DomainName) -> Result<bool, StorageError> {
    Ok(matches!(tld::locate(db, name)?, NameLocation::Registrable { tld, .. } if tld.import.is_some()))
}

/// What one address is told of a rule.
struct RegistrantNotice {
    id: ContactId,
    contact: Contact,
    /// One of the domains, and how many there are.
    name: DomainName,
    names: u32,
    changes: DomainChanges,
}

fn to_registrants(
    ctx: &mut RuleContext<'_>,
    changed: &Changed,
    is_by_staff: bool,
) -> Result<(), StorageError> {
    let replaced = replaced_registrants(&ctx.events);
    let mut by_address = BTreeMap::new();
    for (name, changes) in changed {
        // A registrant hears of the registry's own redirect whatever the policy says.
        let is_redirect = is_by_staff && changes.has(DomainChange::NameServers) && !is_importing(ctx, name)?;
        if !is_redirect && !has_notices(ctx, name)? {
            continue;
        }
        let Some(found) = domain::by_name(ctx, name)? else { continue };
        // The new registrant may be the thief.
        let Some(id) = replaced.get(name).copied().unwrap_or(found.registrant) else { continue };
        let Some(contact) = ctx.get(&CONTACT, &id)? else { continue };
        let changes = for_registrant(ctx, *changes, &contact, &found)?;
        if changes.is_empty() {
            continue;
        }

        let address = contact.hashes.mail_hashes();
        let first = RegistrantNotice { id, contact, name: name.clone(), names: 0, changes };
        let notice = by_address.entry(address).or_insert(first);
        notice.names += 1;
        notice.changes.extend(changes.iter());
    }
    by_address.into_values().try_for_each(|notice| notice.send(ctx))
}

/// The registrants that domains had before the rule, if they have another one now.
fn replaced_registrants(events: &[Event]) -> BTreeMap<DomainName, Option<ContactId>> {
    let mut all = BTreeMap::new();
    for event in events {
        if let Event::Domain { name, change: RecordChange::Updated { was, .. } } = event
            && let Some(registrant) = was.registrant
        {
            all.entry(name.clone()).or_insert(registrant);
        }
    }
    all
}

/// The changes that `contact`, the registrant before the rule, is told of.
fn for_registrant(
    ctx: &RuleContext<'_>,
    changes: DomainChanges,
    contact: &Contact,
    now: &Domain,
) -> Result<DomainChanges, StorageError> {
    let successor = now.registrant.map(|id| ctx.get(&CONTACT, &id)).transpose()?.flatten();
    let is_wanted = |change: &DomainChange| match change {
        DomainChange::NameServers => true,
        // Rollovers by CDS records are routine, and have notices of their own.
        DomainChange::Ds => *ctx.by != Actor::System,
        // After a transfer, the same person has a copy of the contact.
        DomainChange::Registrant => successor.as_ref().is_none_or(|new| new.hashes != contact.hashes),
        DomainChange::Glue
        | DomainChange::Registrar
        | DomainChange::Publication
        | DomainChange::LockEnded
        | DomainChange::LockContacts
        | DomainChange::LockBegan => false,
    };
    Ok(changes.iter().filter(is_wanted).collect())
}

impl RegistrantNotice {
    fn send(self, ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
        let RegistrantNotice { id, contact, name, names, changes } = self;
        let (mailbox, address) = contact.hashes.mail_hashes();
        let mailbox = mailbox.for_change_notices();
        let kind = MailNoticeKind::DomainChanged { changes, is_bulk: ctx.bulk.is_some() };
        let is_false = contact.refuted_claims().has(Claim::Email) && !changes.has(DomainChange::Registrant);
        // Repeated changes of one domain must not fill the queue, and so hide that of another.
        let is_same = |other: &MailNotice| {
            other.kind == kind && other.name.as_ref() == Some(&name) && other.names == names
        };
        if is_false || !has_room_for_message(ctx, mailbox)? || is_waiting(ctx, (mailbox, address), is_same)? {
            return Ok(());
        }

        // A thief could delete the contact, or change its address, before the mail is sent.
        let to = former_address(ctx, id, &contact)?;
        let registrar = domain::by_name(ctx, &name)?.map(|found| found.sponsor);
        let notice =
            MailNotice { contact: id, name: Some(name), names, registrar, ..MailNotice::new(to, kind) };
        send_once_per_bulk(ctx, (mailbox, address), notice)
    }
}

/// Sends the mails for new data of a contact, with which its domains can change hands just as well. `old` is the contact
/// before. It is told if it `loses_address` and gets no other mail about that.
pub(crate) fn on_new_contact_data(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    old: &Contact,
    loses_address: bool,
) -> Result<(), StorageError> {
    if !Feature::ChangeNotices.is_on(ctx)? {
        return Ok(());
    }
    let changes = DomainChanges::from_iter([DomainChange::Registrant]);
    for (name, lock) in registry_lock::using(ctx, &DOMAIN_CONTACT, id, DOMAINS_MAX)? {
        if is_registrant(ctx, id, &name)? {
            to_lock_contacts(ctx, &name, &lock, changes)?;
        }
    }
    if !loses_address || !tld::any_policy(ctx, |policy| policy.change_notices)? {
        return Ok(());
    }

    let mut first = None;
    let mut names = 0;
    for link in ctx.keys(&DOMAIN_CONTACT, id.name_keys()).take(DOMAINS_MAX) {
        let (_, name) = link?;
        if has_notices(ctx, &name)? && is_registrant(ctx, id, &name)? {
            first.get_or_insert(name);
            names += 1;
        }
    }
    let Some(name) = first else { return Ok(()) };
    RegistrantNotice { id, contact: old.clone(), name, names, changes }.send(ctx)
}

/// Tells the registrar and the registrant that a registry lock has begun, whatever the policy says. One user of the
/// registrar can request it and name himself as its contact, so nobody else need have known.
pub(crate) fn on_new_lock(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    found: &Domain,
) -> Result<(), StorageError> {
    if !Feature::NewLockNotices.is_on(ctx)? {
        return Ok(());
    }

    let changes = DomainChanges::from_iter([DomainChange::LockBegan]);
    let kind = MailNoticeKind::DomainChanged { changes, is_bulk: false };
    if let Some(notice) = registrar_notice(ctx, found.sponsor, kind)? {
        // Past the quota, which a thief could use up. A registrar's requests for locks are limited.
        to_requester(ctx, MailNotice { name: Some(name.clone()), names: 1, ..notice });
    }

    let Some(id) = found.registrant else { return Ok(()) };
    let Some(contact) = ctx.get(&CONTACT, &id)? else { return Ok(()) };
    RegistrantNotice { id, contact, name: name.clone(), names: 1, changes }.send(ctx)
}

fn is_registrant(db: &impl Read, id: ContactId, name: &DomainName) -> Result<bool, StorageError> {
    Ok(domain::by_name(db, name)?.is_some_and(|found| found.registrant == Some(id)))
}
