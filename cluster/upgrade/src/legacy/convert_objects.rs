//! Writes the old objects in today's format, with the indexes and counts that came later. `convert_journal` then gives each
//! object the row at which its history begins.

use super::table_formats::{self as old, Origin};
use registry::{
    Actor, DomainName, HostId, Timestamp,
    cluster::node::Node,
    contact::{ClaimHashes, Contact, RiskSignals},
    domain::{Domain, DomainStage},
    engine::{
        journal::JournalKey,
        scheduler::TaskTarget,
        tables::{
            CONTACT, CONTACT_HANDLE, DOMAIN, DOMAIN_CONTACT, DOMAIN_HOST, DOMAIN_SPONSOR, DUE, HOST,
            HOST_COUNT, HOST_NAME, HOST_SUPERORDINATE, KEY_EPOCH, LABEL_ENTRY, NODE, POLL_QUEUE, REGISTRAR,
            REGISTRAR_HANDLE, REGISTRAR_IANA, REGISTRAR_NAME, REGISTRAR_SUSPENDED, REPOSITORY, TLD,
        },
    },
    host::Host,
    registrar::{AcceptedCertificate, BillingProfile, Registrar},
    repository::{Repository, RepositorySettings},
    tld::{LabelEntry, Policy, Tld},
    types::authinfo::AuthInfo,
    verification::RegistrantVerification,
};
use serde::{Serialize, de::DeserializeOwned};
use std::sync::Arc;
use storage::{FlushOutcome, Index, Key, Read, Record, StorageError, Store, Table, Tx, View, codec};

/// How many old rows are converted between two writes to the file.
const BATCH_ROWS: usize = 50_000;
const NO_ROW: JournalKey = (0, 0);

pub fn objects(from: &View, to: &Store) -> Result<(), StorageError> {
    for_each(to, from.range(&old::REPOSITORY, ..), |tx, (key, old)| {
        tx.insert(&REPOSITORY, &key, &repository(old))
    })?;
    for_each(to, from.range(&old::TLD, ..), |tx, (name, old)| tx.insert(&TLD, &name, &tld(old)))?;
    for_each(to, from.range(&old::LABEL_ENTRY, ..), |tx, (key, old)| {
        tx.insert(&LABEL_ENTRY, &key, &label_entry(old))
    })?;
    for_each(to, from.range(&old::REGISTRAR, ..), |tx, (id, old)| {
        tx.insert(&REGISTRAR, &id, &registrar(old)?)
    })?;
    for_each(to, from.range(&old::CONTACT, ..), |tx, (id, old)| tx.insert(&CONTACT, &id, &contact(old)?))?;
    for_each(to, from.range(&old::HOST, ..), |tx, (id, old)| insert_host(tx, id, old))?;
    for_each(to, from.range(&old::DOMAIN, ..), |tx, (name, old)| insert_domain(tx, name, old))?;
    for_each(to, from.range(&old::NODE, ..), |tx, (id, old::Node { role, state })| {
        tx.insert(&NODE, &id, &Node::new(role, state))
    })?;

    copy_table(from, to, &REGISTRAR_HANDLE)?;
    copy_table(from, to, &REGISTRAR_IANA)?;
    copy_table(from, to, &HOST_NAME)?;
    copy_table(from, to, &CONTACT_HANDLE)?;
    copy_table(from, to, &POLL_QUEUE)?;
    copy_table(from, to, &KEY_EPOCH)?;

    copy_index(from, to, &REGISTRAR_NAME)?;
    copy_index(from, to, &REGISTRAR_SUSPENDED)?;
    copy_index(from, to, &DOMAIN_SPONSOR)?;
    copy_index(from, to, &DOMAIN_CONTACT)?;
    copy_index(from, to, &DOMAIN_HOST)?;
    copy_index(from, to, &HOST_SUPERORDINATE)
}

/// Calls `write` for each row, in batches that go to the state file.
pub fn for_each<T>(
    store: &Store,
    rows: impl Iterator<Item = Result<T, StorageError>>,
    mut write: impl FnMut(&mut Tx, T) -> Result<(), StorageError>,
) -> Result<(), StorageError> {
    let mut rows = rows.peekable();
    while rows.peek().is_some() {
        let mut batch = store.begin();
        rows.by_ref().take(BATCH_ROWS).try_for_each(|row| write(&mut batch, row?))?;
        batch.commit(0, Arc::default());
        flush(store)?;
    }
    Ok(())
}

pub fn flush(store: &Store) -> Result<(), StorageError> {
    while store.freeze() {
        while !matches!(store.flush(Some(u64::MAX))?, FlushOutcome::Nothing) {}
    }
    Ok(())
}

fn copy_table<K: Key, V: Record>(from: &View, to: &Store, table: &Table<K, V>) -> Result<(), StorageError> {
    for_each(to, from.range(table, ..), |tx, (key, value)| tx.insert(table, &key, &value))
}

fn copy_index<K: Key>(from: &View, to: &Store, index: &Index<K>) -> Result<(), StorageError> {
    for_each(to, from.keys(index, ..), |tx, key| tx.add(index, &key))
}

/// Builds a value from the fields that it has at feature level 1, in their order. Later fields get their defaults.
pub fn from_fields<T: DeserializeOwned>(fields: &impl Serialize) -> Result<T, StorageError> {
    codec::decode_record(&codec::encode_record(fields))
}

pub fn actor(old: old::Actor) -> Actor {
    match old {
        old::Actor::Registrar(id) => Actor::Registrar(id),
        old::Actor::Operator(name) => Actor::operator(&name),
        old::Actor::System => Actor::System,
    }
}

/// An old authInfo doesn't expire.
fn authinfo(old: Option<old::AuthInfo>) -> Result<Option<AuthInfo>, StorageError> {
    old.map(|old| from_fields(&(old, Timestamp::LAST))).transpose()
}

fn repository(old: old::Repository) -> Repository {
    let old::Repository { name, roid_suffix, documentation_addresses } = old;
    let rules = RepositorySettings::default();
    Repository {
        name,
        roid_suffix,
        documentation_addresses,
        still_clock: false,
        is_dev: false,
        held_since: None,
        settings: rules,
    }
}

fn tld(old: old::Tld) -> Tld {
    let old::Tld { id, created, model, contacts_required, roid_suffix } = old;
    let contacts = contacts_required.into_iter().collect();
    let policy = Policy { data: model, contacts, authinfo_days: 0, ..Policy::default() };
    Tld { id, created, roid_suffix, import: None, policy, pause: None, outage: None, row: NO_ROW }
}

pub fn label_entry(old: old::LabelEntry) -> LabelEntry {
    LabelEntry { kind: Some(old.kind), since: old.since, note: old.note, class: None }
}

pub fn certificates(pinned: Option<[u8; 32]>) -> Vec<AcceptedCertificate> {
    pinned.map(|fingerprint| AcceptedCertificate { fingerprint, until: None }).into_iter().collect()
}

fn registrar(old: old::Registrar) -> Result<Registrar, StorageError> {
    let old::Registrar { handle, created, updated, profile, password, certificate, suspended, sessions_max } =
        old;
    let allow_from = Vec::<()>::new();
    let maximum_data = false;
    let attests = false;
    let access = (certificates(certificate), allow_from, suspended, sessions_max);
    let billing = BillingProfile::default();
    from_fields(&(
        handle,
        created,
        updated,
        profile,
        access,
        maximum_data,
        attests,
        billing,
        password,
        NO_ROW,
    ))
}

/// The sealed data stays as it is, and its hashes stay empty, until the leader has sealed it again.
fn contact(old: old::Contact) -> Result<Contact, StorageError> {
    let Origin { sponsor, creator, created, updater, updated } = old.origin;
    Ok(Contact {
        handle: old.handle,
        sponsor,
        creator,
        created,
        updater,
        updated,
        statuses: old.statuses,
        transfer: None,
        transferred: None,
        verification: RegistrantVerification::default(),
        roid: None,
        public: from_fields(&(old.public, None::<()>))?,
        summary: from_fields(&(old.summary, RiskSignals::default()))?,
        hashes: ClaimHashes::default(),
        refuted: Vec::new(),
        sealed: old.sealed,
        pending_email: None,
        authinfo: authinfo(old.authinfo)?,
        row: NO_ROW,
    })
}

fn insert_host(tx: &mut Tx, id: HostId, old: old::Host) -> Result<(), StorageError> {
    let old::Host { name, origin, addresses, statuses, superordinate } = old;
    let Origin { sponsor, creator, created, updater, updated } = origin;

    if let Some(domain) = &superordinate {
        match tx.get(&HOST_COUNT, domain)? {
            Some(count) => tx.replace(&HOST_COUNT, domain, &count, &(count + 1))?,
            None => tx.insert(&HOST_COUNT, domain, &1)?,
        }
    }

    let roid = None;
    let row = NO_ROW;
    let host = Host {
        name,
        sponsor,
        creator,
        created,
        updater,
        updated,
        addresses,
        statuses,
        superordinate,
        roid,
        row,
    };
    tx.insert(&HOST, &id, &host)
}

fn insert_domain(tx: &mut Tx, name: DomainName, old: old::Domain) -> Result<(), StorageError> {
    let Origin { sponsor, creator, created, updater, updated } = old.origin;
    let domain = Domain {
        id: old.id,
        sponsor,
        creator,
        created,
        updater,
        updated,
        expiry: old.expiry,
        registrant: old.registrant,
        contacts: old.contacts,
        hosts: old.hosts,
        attributes: Vec::new(),
        statuses: old.statuses,
        ds: old.ds,
        keys: Vec::new(),
        stage: DomainStage::Active,
        graces: Vec::new(),
        transfer: None,
        transferred: None,
        class: None,
        transfer_quote: None,
        safeguards: Default::default(),
        verification: None,
        roid: None,
        authinfo: authinfo(old.authinfo)?,
        row: NO_ROW,
    };
    tx.insert(&DOMAIN, &name, &domain)?;
    // The only old scheduled task was the renewal at expiry.
    domain.next_task().map_or(Ok(()), |next| tx.add(&DUE, &next.key(&TaskTarget::Domain(name))))
}
