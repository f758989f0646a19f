//! Single rows and links between objects, for interfaces that must not know the tables. These functions check no
//! permission: the caller decides who may see the result.

use crate::{
    ContactId, DomainName, HostId, ObjectId, Outcome, RegistrarId, SvTrid, Timestamp,
    billing::Seller,
    contact::Contact,
    engine::{
        journal::{JournalKey, JournalRow},
        tables::{CONTACT, DOMAIN_CONTACT, DOMAIN_HOST, DOMAIN_SPONSOR, JOURNAL, OUTCOME, SELLER, ZONE},
    },
    zone::PublishedZone,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};
use storage::{Index, Read, StorageError, View};

/// The time of the last command in this view.
pub fn state_time(db: &View) -> Timestamp {
    Timestamp(db.header().state_time)
}

/// The index of the last log entry in this view.
pub fn log_index(db: &View) -> u64 {
    db.header().index
}

pub fn contact_by_id(db: &View, id: ContactId) -> Result<Option<Contact>, StorageError> {
    db.get(&CONTACT, &id)
}

/// Who issues the invoices, once that is set.
pub fn seller(db: &View) -> Result<Option<Seller>, StorageError> {
    db.get(&SELLER, &0)
}

/// The publication state of a zone, also of one that was stopped before it had a serial.
pub fn zone_state(db: &View, name: &DomainName) -> Result<Option<PublishedZone>, StorageError> {
    db.get(&ZONE, name)
}

/// The domains of all registrars that use a contact, sorted by name.
pub fn domains_of_contact(
    db: &View,
    id: ContactId,
) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    indexed_domains(db, &DOMAIN_CONTACT, id)
}

/// The domains of all registrars that use a host, sorted by name.
pub fn domains_of_host(db: &View, id: HostId) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    indexed_domains(db, &DOMAIN_HOST, id)
}

/// Like [`domains_of_host`], but after each name it skips to the next domain of `sponsor`. So it yields all of that
/// registrar's, and at most one other for each domain that the registrar has.
pub fn domains_of_host_near(
    db: &View,
    id: HostId,
    sponsor: RegistrarId,
) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    let mut last = DomainName::lowest();
    let mut next = move || -> Result<Option<DomainName>, StorageError> {
        let later = (Bound::Excluded((sponsor, last.clone())), Bound::Excluded(sponsor.name_keys().end));
        let Some((_, own)) = db.keys(&DOMAIN_SPONSOR, later).next().transpose()? else { return Ok(None) };
        let link = db.keys(&DOMAIN_HOST, (id, own)..id.name_keys().end).next().transpose()?;
        let Some((_, name)) = link else { return Ok(None) };
        last = name.clone();
        Ok(Some(name))
    };
    std::iter::from_fn(move || next().transpose())
}

pub(super) fn indexed_domains<I: ObjectId>(
    db: &View,
    index: &'static Index<(I, DomainName)>,
    id: I,
) -> impl Iterator<Item = Result<DomainName, StorageError>> {
    db.keys(index, id.name_keys()).map(|key| Ok(key?.1))
}

pub fn journal_row(db: &View, key: JournalKey) -> Result<Option<JournalRow>, StorageError> {
    db.get(&JOURNAL, &key)
}

/// The outcomes of these commands. Reads the journal backwards until all are found, but not beyond `since`.
pub fn journal_outcomes(
    db: &View,
    mut svtrids: BTreeSet<SvTrid>,
    since: Timestamp,
) -> Result<BTreeMap<SvTrid, Outcome>, StorageError> {
    let mut found = BTreeMap::new();
    for row in db.range_rev(&JOURNAL, ..) {
        let (_, row) = row?;
        if svtrids.is_empty() || row.at < since {
            break;
        }
        if row.due.is_none() && svtrids.remove(&row.svtrid) {
            found.insert(row.svtrid, row.outcome);
        }
    }
    Ok(found)
}

/// The journal row of a command, if it is among the last `rows` ones.
pub fn recent_journal_row(
    db: &View,
    svtrid: SvTrid,
    rows: usize,
) -> Result<Option<JournalRow>, StorageError> {
    for row in db.range_rev(&JOURNAL, ..).take(rows) {
        let (_, row) = row?;
        if row.due.is_none() && row.svtrid == svtrid {
            return Ok(Some(row));
        }
    }
    Ok(None)
}

/// The journal rows of the log entries after `index`, oldest first.
pub fn journal_after(db: &View, index: u64) -> impl Iterator<Item = Result<JournalRow, StorageError>> {
    db.range(&JOURNAL, (index.saturating_add(1), 0)..).map(|row| Ok(row?.1))
}

/// The svTRIDs of recent commands that count on from `first`, and have its node and boot.
pub fn recent_svtrids(db: &View, first: SvTrid) -> impl Iterator<Item = Result<SvTrid, StorageError>> {
    db.range(&OUTCOME, first..SvTrid { seq: u64::MAX, ..first }).map(|row| Ok(row?.0))
}

/// The contacts of all registrars, sorted by id.
pub fn all_contacts(db: &View) -> impl Iterator<Item = Result<(ContactId, Contact), StorageError>> {
    db.range(&CONTACT, ..)
}
