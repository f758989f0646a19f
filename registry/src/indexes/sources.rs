//! The entries of each source table's rows. Some depend on a second row, so a write to that one replaces them, too. The
//! functions here are called right after the write.

use super::{
    BuildProgress, case_queue, domain_groups,
    entry::{self, Entry},
    ledger_sums, link_counts,
    object_names::{self, Referrer, reference},
    progress, registrar_journal,
};
use crate::{
    Actor, ContactId, DisclosureId, DomainName, HostId, ObjectKind, RegistrarId,
    billing::AllocationToken,
    contact::{Contact, fold_handle},
    disclosure::DisclosureRequest,
    domain::{self, Domain, Transfer},
    engine::{
        journal::{JournalKey, JournalRow},
        tables::{APPLICATION, CASE, CONTACT, DISCLOSURE, DOMAIN, HOST, HOST_SUPERORDINATE, JOURNAL, TOKEN},
    },
    host::Host,
    indexes::host_renames,
    launch::Application,
    restriction::{self, Restrictions},
    verification::VerificationCase,
};
use std::fmt::Debug;
use storage::{Key, Read, Record, StorageError, Table, Tx};

type Entries = Result<Vec<Entry>, StorageError>;

/// A row of one of the [`super::SOURCES`].
pub(crate) trait Source: Record {
    type Key: Key + Debug;
    const TABLE: Table<Self::Key, Self>;

    /// Follows no link that may be broken, so that no row can stop the build.
    fn entries(&self, db: &impl Read, key: &Self::Key) -> Entries;

    /// For how many rows it counts in a batch of the build.
    fn weight(&self) -> usize {
        1
    }

    /// Called after its entries were written.
    fn count_large_objects(
        &self,
        _tx: &mut Tx,
        _progress: &BuildProgress,
        _key: &Self::Key,
        _old: Option<&Self>,
    ) -> Result<(), StorageError> {
        Ok(())
    }
}

/// The registrars that an object names besides its sponsor.
fn others(
    sponsor: RegistrarId,
    creator: RegistrarId,
    updater: Option<RegistrarId>,
    transfer: Option<Transfer>,
) -> impl Iterator<Item = RegistrarId> {
    let parties = transfer.into_iter().flat_map(|transfer| [transfer.gaining, transfer.losing]);
    [creator].into_iter().chain(updater).chain(parties).filter(move |id| *id != sponsor)
}

impl Source for Domain {
    type Key = DomainName;
    const TABLE: Table<DomainName, Domain> = DOMAIN;

    fn entries(&self, db: &impl Read, name: &DomainName) -> Entries {
        let mut entries = link_counts::entries(db, name, self, restriction::by_name(db, name)?.as_ref())?;
        entries.push(Entry::DomainGroup(domain_groups::key(name, self)));
        let named = others(self.sponsor, self.creator, self.updater, self.transfer);
        entries.extend(named.map(|id| reference(&id, Referrer::Domain, name)));
        Ok(entries)
    }

    fn count_large_objects(
        &self,
        tx: &mut Tx,
        progress: &BuildProgress,
        _: &DomainName,
        old: Option<&Domain>,
    ) -> Result<(), StorageError> {
        link_counts::count_large_objects(tx, progress, old, self)
    }
}

impl Source for Application {
    type Key = u64;
    const TABLE: Table<u64, Application> = APPLICATION;

    fn entries(&self, db: &impl Read, id: &u64) -> Entries {
        let mut entries = link_counts::application_entries(db, self)?;
        entries.push(reference(&self.domain.sponsor, Referrer::Application, id));
        Ok(entries)
    }

    fn count_large_objects(
        &self,
        tx: &mut Tx,
        progress: &BuildProgress,
        _: &u64,
        old: Option<&Application>,
    ) -> Result<(), StorageError> {
        link_counts::count_large_objects(tx, progress, old.map(|old| &old.domain), &self.domain)
    }
}

impl Source for Contact {
    type Key = ContactId;
    const TABLE: Table<ContactId, Contact> = CONTACT;

    fn entries(&self, _: &impl Read, _: &ContactId) -> Entries {
        let named = others(self.sponsor, self.creator, self.updater, self.transfer);
        let own = object_names::sponsored(self.sponsor, ObjectKind::Contact, fold_handle(&self.handle));
        Ok(named.map(|id| reference(&id, Referrer::Contact, &self.handle)).chain([own]).collect())
    }

    fn count_large_objects(
        &self,
        tx: &mut Tx,
        progress: &BuildProgress,
        id: &ContactId,
        old: Option<&Contact>,
    ) -> Result<(), StorageError> {
        link_counts::count_large_contact(tx, progress, *id, old, self)
    }
}

impl Source for Host {
    type Key = HostId;
    const TABLE: Table<HostId, Host> = HOST;

    fn entries(&self, db: &impl Read, _: &HostId) -> Entries {
        let domain = self.superordinate.as_ref().map(|name| domain::by_name(db, name)).transpose()?.flatten();
        let named = [self.sponsor, self.creator].into_iter().chain(self.updater);
        let own = [sponsored_host(self, domain.as_ref()), object_names::host_suffix(self)];
        Ok(named.map(|id| reference(&id, Referrer::Host, &self.name)).chain(own).collect())
    }
}

/// A subordinate host has the sponsor of its domain.
fn sponsored_host(host: &Host, superordinate: Option<&Domain>) -> Entry {
    let sponsor = superordinate.map_or(host.sponsor, |domain| domain.sponsor);
    object_names::sponsored(sponsor, ObjectKind::Host, host.name.to_string())
}

impl Source for VerificationCase {
    type Key = (ContactId, DomainName);
    const TABLE: Table<(ContactId, DomainName), VerificationCase> = CASE;

    fn entries(&self, db: &impl Read, (contact, tld): &(ContactId, DomainName)) -> Entries {
        let mut entries = case_queue::entries(db, *contact, tld, self)?;
        entries.push(reference(tld, Referrer::Case, contact));
        Ok(entries)
    }
}

impl Source for AllocationToken {
    type Key = [u8; 32];
    const TABLE: Table<[u8; 32], AllocationToken> = TOKEN;

    fn entries(&self, _: &impl Read, _: &[u8; 32]) -> Entries {
        let owners = self.registrars.iter().map(|id| id.0).chain([self.tld.0]);
        Ok(owners.map(|id| reference(&id, Referrer::Token, &self.id)).collect())
    }
}

impl Source for DisclosureRequest {
    type Key = DisclosureId;
    const TABLE: Table<DisclosureId, DisclosureRequest> = DISCLOSURE;

    fn entries(&self, _: &impl Read, number: &DisclosureId) -> Entries {
        Ok(self.name.parent().iter().map(|tld| reference(tld, Referrer::Disclosure, number)).collect())
    }
}

impl Source for JournalRow {
    type Key = JournalKey;
    const TABLE: Table<JournalKey, JournalRow> = JOURNAL;

    fn entries(&self, db: &impl Read, key: &JournalKey) -> Entries {
        let mut entries = registrar_journal::entries(db, *key, self)?;
        entries.extend(ledger_sums::entries(*key, self));
        entries.extend(host_renames(*key, self).map(Entry::HostRename));
        Ok(entries)
    }

    /// A batch of an import has thousands of events.
    fn weight(&self) -> usize {
        1 + self.events.len() / 4
    }
}

/// Needs the domain's keys in the indexes by sponsor, contact and host.
pub(crate) fn on_domain_write(
    tx: &mut Tx,
    by: &Actor,
    name: &DomainName,
    old: Option<&Domain>,
    new: Option<&Domain>,
) -> Result<(), StorageError> {
    let Some(progress) = progress(&*tx)? else { return Ok(()) };
    progress.update(tx, name, old, new)?;

    if old.is_some_and(|old| new.is_none_or(|new| new.sponsor != old.sponsor)) {
        let keys = (name.clone(), HostId::NONE)..=(name.clone(), HostId::MAX);
        let subordinates: Vec<_> = tx.keys(&HOST_SUPERORDINATE, keys).collect::<Result<_, _>>()?;
        for (_, id) in subordinates.iter().filter(|(_, id)| progress.includes(&HOST, id)) {
            let Some(host) = tx.get(&HOST, id)? else { continue };
            entry::replace(tx, &[sponsored_host(&host, old)], &[sponsored_host(&host, new)])?;
        }
    }

    // A registrar's new domain has only contacts of that registrar, which sees their cases already.
    if old.is_none() && by.registrar().is_some() {
        return Ok(());
    }
    let [before, after] = [old, new].map(|domain| -> Vec<(ContactId, RegistrarId)> {
        domain.iter().flat_map(|domain| domain.contact_ids().map(move |id| (id, domain.sponsor))).collect()
    });
    let lost = before.iter().filter(|link| !after.contains(link));
    let gained = after.iter().filter(|link| !before.contains(link));
    lost.chain(gained).try_for_each(|(id, sponsor)| case_queue::refresh(tx, &progress, *id, *sponsor))
}

/// The links of a domain depend on its restrictions.
pub(crate) fn on_restriction_write(
    tx: &mut Tx,
    name: &DomainName,
    old: Option<&Restrictions>,
    new: Option<&Restrictions>,
) -> Result<(), StorageError> {
    if !progress(&*tx)?.is_some_and(|progress| progress.includes(&DOMAIN, name)) {
        return Ok(());
    }
    let Some(domain) = domain::by_name(&*tx, name)? else { return Ok(()) };
    let before = link_counts::entries(&*tx, name, &domain, old)?;
    let after = link_counts::entries(&*tx, name, &domain, new)?;
    entry::replace(tx, &before, &after)
}

pub(crate) fn on_contact_write(
    tx: &mut Tx,
    id: ContactId,
    old: Option<&Contact>,
    new: Option<&Contact>,
) -> Result<(), StorageError> {
    let Some(progress) = progress(&*tx)? else { return Ok(()) };
    progress.update(tx, &id, old, new)?;
    if old.is_some_and(|old| new.is_none_or(|new| new.sponsor != old.sponsor)) {
        for contact in old.into_iter().chain(new) {
            case_queue::refresh(tx, &progress, id, contact.sponsor)?;
        }
    }
    if new.is_none() { link_counts::forget(tx, id.0) } else { Ok(()) }
}

pub(crate) fn on_host_write(
    tx: &mut Tx,
    id: HostId,
    old: Option<&Host>,
    new: Option<&Host>,
) -> Result<(), StorageError> {
    super::update(tx, &id, old, new)?;
    if new.is_none() { link_counts::forget(tx, id.0) } else { Ok(()) }
}

pub(crate) fn on_case_write(
    tx: &mut Tx,
    key: &(ContactId, DomainName),
    old: Option<&VerificationCase>,
    new: Option<&VerificationCase>,
) -> Result<(), StorageError> {
    // Finding a case's registrars reads the links of its contact, and most writes don't move it in the queue.
    let place = |case: &VerificationCase| (case.needs_staff(), case.deadline());
    if old.map(place) == new.map(place) { Ok(()) } else { super::update(tx, key, old, new) }
}
