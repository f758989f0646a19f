//! What the declarations of queues, counters and irregular indexes need beyond one line.

use super::check::Inspection;
use crate::{
    CommandKind, ContactId, DomainName, Feature, HostId, Outcome, RegistrarId, TldId,
    auth::{self, api_token::ApiTokenKey},
    billing::AgpCounts,
    contact::{self, Contact},
    domain::{Domain, DomainStage},
    engine::{
        event::Event,
        idempotency_key::KeyUse,
        scheduler::{self, QueueHead, TaskKey, TaskKind, TaskTarget},
        tables::{
            ADD_GRACE_DELETED, API_TOKEN, CONTACT, DOMAIN, DUE, FORMER_NAME, HOST, HOST_SUPERORDINATE,
            IDEMPOTENCY_HEAD, IDN_LABEL, JOURNAL, PAYMENT, POLL, REGISTRAR, RESTRICTION, USER, VARIANT_SET,
        },
    },
    host::Host,
    idn::{IdnLabel, VariantSet},
    poll::queue::PollQueue,
    restriction::Restrictions,
    types::{time::Month, transfer::Transfer},
    verification::VerificationCase,
    zone::{self, PublishedZone, ZoneNode},
};
use storage::{Read, StorageError, Tx};

/// The due row that an object should have.
pub(crate) fn task_of(db: &Tx, target: &TaskTarget) -> Result<Option<TaskKey>, StorageError> {
    Ok(scheduler::next_task(db, target)?.map(|task| task.key(target)))
}

/// Unlike [`task_of`], this and the next function don't rely on the index of handles.
pub(crate) fn task_of_contact(contact: &Contact) -> Option<TaskKey> {
    contact.next_task().map(|task| task.key(&TaskTarget::Contact(contact::fold_handle(&contact.handle))))
}

pub(crate) fn task_of_case(
    db: &Tx,
    key: &(ContactId, DomainName),
    case: &VerificationCase,
) -> Result<Option<TaskKey>, StorageError> {
    let Some(contact) = db.get(&CONTACT, &key.0)? else { return Ok(None) };
    let target = TaskTarget::Case(contact::fold_handle(&contact.handle), key.1.clone());
    Ok(case.next().map(|task| task.key(&target)))
}

/// The row of a retry is no finding: it goes by itself, and the postponed object has one.
pub(crate) fn inspect_due_row(db: &Tx, row: &TaskKey) -> Inspection {
    let is_wanted = row.1 == TaskKind::Retry as u8 || task_of(db, &row.2)?.as_ref() == Some(row);
    Ok((!is_wanted).then(|| format!("{} has no such task", row.2)))
}

pub(crate) fn inspect_due_head(db: &Tx, head: &QueueHead) -> Inspection {
    let hidden = db.keys(&DUE, ..head.0.clone()).next().transpose()?;
    Ok(hidden.map(|(.., target)| format!("the search for due tasks begins after that of {target}")))
}

pub(crate) fn inspect_key_expiry(db: &Tx, key: &KeyUse) -> Inspection {
    let is_hidden = db.get(&IDEMPOTENCY_HEAD, &0)?.is_some_and(|head| key.until.0 < head.cast_signed());
    Ok(is_hidden.then(|| "the search for expired keys begins after it".to_owned()))
}

/// Whether a feature was on before there were any objects. Some indexes lack what is older than their feature.
pub(crate) fn was_always_on(db: &Tx, feature: Feature) -> Result<bool, StorageError> {
    // A bootstrap has two commands.
    for item in db.range(&JOURNAL, ..).take(2) {
        let (_, row) = item?;
        let is_raise =
            row.command_kind() == Some(CommandKind::LevelRaise) && matches!(row.outcome, Outcome::Done(_));
        let level = row.object.strip_prefix("level ").and_then(|level| level.parse::<u8>().ok());
        if is_raise && level.is_some_and(|level| feature.is_on_at(level)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The registrars that an object names besides its sponsor.
pub(crate) fn parties(
    creator: RegistrarId,
    updater: Option<RegistrarId>,
    transfer: Option<Transfer>,
) -> Vec<RegistrarId> {
    let of_transfer = transfer.into_iter().flat_map(|transfer| [transfer.losing, transfer.gaining]);
    let mut all: Vec<_> = of_transfer.chain([creator]).chain(updater).collect();
    all.sort_unstable();
    all.dedup();
    all
}

pub(crate) fn contacts_of(domain: &Domain) -> impl Iterator<Item = ContactId> {
    domain.registrant.into_iter().chain(domain.contacts.iter().map(|(_, id)| *id))
}

pub(crate) fn transfer_keys(name: &DomainName, domain: &Domain) -> Vec<(RegistrarId, i64, DomainName)> {
    let Some(transfer) = domain.pending_transfer() else { return Vec::new() };
    let parties = [RegistrarId::NONE, transfer.losing, transfer.gaining];
    parties.into_iter().map(|id| (id, transfer.action.0, name.clone())).collect()
}

pub(crate) fn restore_keys(name: &DomainName, domain: &Domain) -> Vec<(RegistrarId, i64, DomainName)> {
    match domain.stage {
        DomainStage::PendingRestore { until, .. } => vec![(domain.sponsor, until.0, name.clone())],
        _ => Vec::new(),
    }
}

pub(crate) fn contact_transfer_keys(id: &ContactId, contact: &Contact) -> Vec<(RegistrarId, i64, ContactId)> {
    contact.pending_transfer().map(|transfer| (transfer.losing, transfer.action.0, *id)).into_iter().collect()
}

/// An entry of the index of domains by host.
type HostLink = ((HostId, DomainName), ());

/// The hosts that a restricted domain may get back stay linked.
pub(crate) fn restricted_links(
    db: &Tx,
    name: &DomainName,
    row: &Restrictions,
) -> Result<Vec<HostLink>, StorageError> {
    let exists = db.has(&DOMAIN, name)?;
    Ok(row.hosts().filter(|_| exists).map(|id| ((*id, name.clone()), ())).collect())
}

pub(crate) fn is_host_linked(db: &Tx, host: HostId, name: &DomainName) -> Result<bool, StorageError> {
    let Some(domain) = db.get(&DOMAIN, name)? else { return Ok(false) };
    Ok(domain.hosts.contains(&host)
        || db.get(&RESTRICTION, name)?.is_some_and(|row| row.hosts().any(|id| *id == host)))
}

pub(crate) fn inspect_subordinate(db: &Tx, id: HostId, host: &Host) -> Inspection {
    let Some(domain) = &host.superordinate else { return Ok(None) };
    let is_indexed = db.contains(&HOST_SUPERORDINATE, &(domain.clone(), id))?;
    Ok((!is_indexed).then(|| format!("{domain} doesn't list it as a subordinate host")))
}

pub(crate) fn count_subordinates(db: &Tx, name: &DomainName) -> Result<Option<u64>, StorageError> {
    let mut count = 0;
    for key in db.keys(&HOST_SUPERORDINATE, (name.clone(), HostId::NONE)..=(name.clone(), HostId::MAX)) {
        let host = db.get(&HOST, &key?.1)?;
        count += u64::from(host.is_some_and(|host| host.superordinate.as_ref() == Some(name)));
    }
    Ok((count > 0).then_some(count))
}

/// Any head up to the first message is right.
pub(crate) fn count_messages(
    db: &Tx,
    registrar: &RegistrarId,
    stored: Option<&PollQueue>,
) -> Result<Option<PollQueue>, StorageError> {
    let mut queue = PollQueue { len: 0, head: stored.map_or(u64::MAX, |stored| stored.head) };
    for key in db.row_keys(&POLL, (*registrar, 0)..=(*registrar, u64::MAX)) {
        queue = PollQueue { len: queue.len + 1, head: queue.head.min(key?.1) };
    }
    Ok((stored.is_some() || queue.len > 0).then_some(queue))
}

/// A deleted registrar stays suspended.
pub(crate) fn is_suspended(db: &Tx, id: RegistrarId) -> Result<bool, StorageError> {
    match db.get(&REGISTRAR, &id)? {
        Some(registrar) => Ok(registrar.suspended.is_some()),
        None => db.has(&FORMER_NAME, &id.0),
    }
}

/// A revoked certificate stays with its user, so that it can't be used again.
pub(crate) fn has_credential(db: &Tx, credential: &str, user: &str) -> Result<bool, StorageError> {
    let user = db.get(&USER, &user.to_owned())?;
    Ok(user.is_some_and(|user| {
        credential.starts_with(auth::CERTIFICATE)
            || user.credential_keys().iter().any(|own| own == credential)
    }))
}

pub(crate) fn has_token_hash(db: &Tx, hash: &[u8; 32], key: &ApiTokenKey) -> Result<bool, StorageError> {
    Ok(db.get(&API_TOKEN, &(key.registrar, key.id))?.is_some_and(|token| token.hash == *hash))
}

/// Without its journal row nothing can tell, and the payment has a finding of its own.
pub(crate) fn is_payment(db: &Tx, key: (u64, u16, u16)) -> Result<bool, StorageError> {
    let (index, step, n) = key;
    let Some(row) = db.get(&JOURNAL, &(index, step))? else { return Ok(true) };
    let Some(Event::LedgerEntry(entry)) = row.events.get(usize::from(n)) else { return Ok(false) };
    let payment = db.get(&PAYMENT, &(entry.money.currency, entry.reference.to_string()))?;
    Ok(payment.is_some_and(|payment| payment.row == (index, step) && payment.n == n))
}

pub(crate) fn inspect_refunds(db: &Tx, key: &(RegistrarId, TldId, Month), counts: &AgpCounts) -> Inspection {
    let (registrar, tld, month) = *key;
    let refunds =
        db.row_keys(&ADD_GRACE_DELETED, (registrar, tld, month, 0)..=(registrar, tld, month, u32::MAX));
    let stored = refunds.map(|key| key.map(|_| 1u32)).sum::<Result<u32, StorageError>>()?;
    Ok((stored != counts.deleted)
        .then(|| format!("it counts {} refunds, but {stored} are stored", counts.deleted)))
}

/// The sets that should list a label and don't, as they are with it.
pub(crate) fn sets_without(
    db: &Tx,
    key: &(TldId, String),
    label: &IdnLabel,
) -> Result<Vec<(String, VariantSet)>, StorageError> {
    let mut sets = Vec::new();
    for index in &label.indexes {
        let mut set = db.get(&VARIANT_SET, &(key.0, index.clone()))?.unwrap_or_default();
        if set.0.insert(key.1.clone()) {
            sets.push((index.clone(), set));
        }
    }
    Ok(sets)
}

/// A set without the labels that don't belong to it.
pub(crate) fn variants(
    db: &Tx,
    key: &(TldId, String),
    stored: Option<&VariantSet>,
) -> Result<Option<VariantSet>, StorageError> {
    let mut set = VariantSet::default();
    for label in stored.iter().flat_map(|stored| &stored.0) {
        if db.get(&IDN_LABEL, &(key.0, label.clone()))?.is_some_and(|row| row.indexes.contains(&key.1)) {
            set.0.insert(label.clone());
        }
    }
    Ok((!set.0.is_empty()).then_some(set))
}

pub(crate) fn inspect_delegation(db: &Tx, name: &DomainName) -> Inspection {
    Ok(zone::is_misdelegated(db, name)?
        .then(|| format!("the zone has other records for {name} than it should")))
}

/// Registered domains are compared from their own side.
pub(crate) fn inspect_zone_node(db: &Tx, key: &(TldId, String), node: &ZoneNode) -> Inspection {
    match zone::delegated_name(db, key, node)? {
        Some(name) if !db.has(&DOMAIN, &name)? => inspect_delegation(db, &name),
        _ => Ok(None),
    }
}

pub(crate) fn inspect_zone_size(db: &Tx, row: &PublishedZone) -> Inspection {
    let counted = zone::count_delegations(db, row.id)?;
    Ok((counted != row.delegations)
        .then(|| format!("it counts {} delegations, but has {counted}", row.delegations)))
}

pub(crate) fn inspect_unused(db: &Tx, id: u64) -> Inspection {
    let exists = db.has(&CONTACT, &ContactId(id))? || db.has(&HOST, &HostId(id))?;
    Ok((!exists).then(|| "no contact and no host has this number".to_owned()))
}
