//! Which public rows the writes of an entry may have changed. Naming too many only costs time, but a row that is missing
//! here stays wrong at the edges until their digests are compared.

use super::{
    contact::{ContactSource, LinkedContact, claim_sets, look_alike},
    derivation::{DERIVATIONS, Deriver, RowSource},
    drop_list,
};
use crate::{
    ContactId, DomainName, HostId, ObjectId, ObjectKind, Timestamp, TldId,
    billing::LaunchPhase,
    domain::links::host_attributes,
    engine::{journal::JournalKey, tables::*},
    host, idn,
    indexes::{self, LinkGroup},
    restriction::Restrictions,
    tld::{self, ListChange, ListState, Policy},
    verification::Claims,
};
use std::collections::BTreeSet;
use storage::{Key, RawKey, Read, StorageError, TableMeta, TrackedRow, TrackedRows, Tx};

/// How many rows are derived for one entry at most.
const STALE_MAX: usize = 30_000;
/// Up to how many domains a TLD's rows are derived again after a change of its policy. Commands wait meanwhile.
const TLD_DOMAINS_MAX: usize = 1000;

type OnWrite = fn(&mut StaleKeys<'_>, &TrackedRow) -> Result<(), StorageError>;

/// What a write changes, apart from the row with its own key in a table that maps or copies this one.
const TRIGGERS: &[(TableMeta, OnWrite)] = &[
    (LEVEL.meta(), on_level),
    (INDEX_BUILD.meta(), on_index_build),
    (TLD.meta(), on_tld),
    (DOMAIN.meta(), on_domain),
    (CONTACT.meta(), on_contact),
    (CONTACT_ROID.meta(), on_contact_roid),
    (DOMAIN_CONTACT.meta(), on_contact_link),
    (COUNTED_OBJECT.meta(), on_counted_object),
    (LINK_COUNT.meta(), on_link_count),
    (CASE.meta(), on_case),
    (RESTRICTION.meta(), on_restriction),
    (RESTRICTION_COVER.meta(), on_cover),
    (LABEL_ENTRY.meta(), on_label),
    (LIST_CHANGE.meta(), on_list_change),
    (APPLICATION.meta(), on_application),
    (APPLICATION_LABEL.meta(), on_application_label),
];

/// The same in a registry that may have names with leftover dependents.
const LEFTOVER_TRIGGERS: &[(TableMeta, OnWrite)] = &[
    (TLD.meta(), on_tld_of_leftovers),
    (ATTRIBUTE_SCAN.meta(), on_attribute_scan),
    (ENDED.meta(), on_purge),
    (ATTRIBUTE_LINK.meta(), on_attribute_link),
    (DOMAIN_HOST.meta(), on_host_link),
    (HOST.meta(), on_host),
];

pub(super) struct StaleKey {
    /// The number of a public table.
    pub(super) table: u8,
    pub(super) key: RawKey,
    /// Whether it certainly had no row before.
    pub(super) is_new: bool,
}

/// The keys by table and in order, each once. `None` if they are too many. `after` has the state after the entry.
pub(super) fn keys(
    after: &Deriver<'_>,
    tracked: &TrackedRows,
) -> Result<Option<Vec<StaleKey>>, StorageError> {
    let mut stale = StaleKeys {
        deriver: after,
        db: after.db,
        keys: Vec::with_capacity(8),
        former_claims: Vec::new(),
        is_too_large: false,
    };
    for derivation in DERIVATIONS {
        let RowSource::Mapped { source, .. } = derivation.rows else { continue };
        for row in tracked.of(source) {
            stale.push(StaleKey { table: derivation.table.id, key: row.raw_key(), is_new: row.is_new() });
        }
    }

    let of_leftovers: &[(TableMeta, OnWrite)] =
        if host::may_have_leftovers(after.db)? { LEFTOVER_TRIGGERS } else { &[] };
    for (table, trigger) in TRIGGERS.iter().chain(of_leftovers) {
        for row in tracked.of(*table) {
            trigger(&mut stale, row)?;
            if stale.is_too_large {
                return Ok(None);
            }
        }
    }
    on_time(&mut stale, Timestamp(tracked.state_time))?;
    if stale.is_too_large {
        return Ok(None);
    }

    // Of equal keys, a new one comes first and stays.
    let mut keys = stale.keys;
    keys.sort_unstable_by(|a, b| (a.table, &a.key, !a.is_new).cmp(&(b.table, &b.key, !b.is_new)));
    keys.dedup_by(|later, first| later.table == first.table && later.key == first.key);
    Ok(Some(keys))
}

struct StaleKeys<'a> {
    deriver: &'a Deriver<'a>,
    db: &'a Tx,
    keys: Vec<StaleKey>,
    /// What TLDs have published until this entry. `on_tld` runs before the triggers that need it.
    former_claims: Vec<Claims>,
    is_too_large: bool,
}

impl StaleKeys<'_> {
    fn push(&mut self, key: StaleKey) {
        if self.keys.len() == STALE_MAX {
            self.is_too_large = true;
        } else {
            self.keys.push(key);
        }
    }

    fn add(&mut self, table: TableMeta, key: &impl Key) {
        self.push(StaleKey { table: table.id, key: RawKey::of(key), is_new: false });
    }

    /// Visits the items of a range that may be long, until there are too many keys.
    fn add_each<T>(
        &mut self,
        items: impl Iterator<Item = Result<T, StorageError>>,
        mut add: impl FnMut(&mut Self, T) -> Result<(), StorageError>,
    ) -> Result<(), StorageError> {
        for item in items {
            if self.is_too_large {
                break;
            }
            add(self, item?)?;
        }
        Ok(())
    }

    /// Wherever a contact is shown.
    fn add_contact(&mut self, id: ContactId) -> Result<(), StorageError> {
        if indexes::is_counted(self.db, id)? { self.add_shared_rows(id) } else { self.add_domains_of(id) }
    }

    fn add_shared_rows(&mut self, id: ContactId) -> Result<(), StorageError> {
        let mut sets = claim_sets(&self.deriver.tlds);
        sets.extend(&self.former_claims);
        for claims in sets {
            self.add(PUBLIC_CONTACT.meta(), &(id, claims));
        }
        if let Some(source) = ContactSource::load(self.db, id)? {
            self.add_roid(source.identity.roid.as_deref());
        }
        Ok(())
    }

    fn add_domains_of(&mut self, id: ContactId) -> Result<(), StorageError> {
        let db = self.db;
        self.add_each(db.keys(&DOMAIN_CONTACT, id.name_keys()), |stale, link| {
            stale.add(PUBLIC_DOMAIN.meta(), &link.1);
            stale.add(PUBLIC_CONTACT_LINK.meta(), &link);
            Ok(())
        })
    }

    fn add_roid(&mut self, imported: Option<&str>) {
        if let Some(roid) = imported {
            self.add(PUBLIC_CONTACT_ROID.meta(), &roid.to_ascii_uppercase());
        }
    }

    /// For a contact that a domain has begun or ceased to use in a role.
    fn add_roid_if_named(&mut self, id: ContactId) -> Result<(), StorageError> {
        let contact = self.deriver.contact(id)?;
        if let LinkedContact::Inline(source) = &*contact
            && source.identity.roid.is_some()
            && source.is_named(Claims::ALL)
        {
            self.add_roid(source.identity.roid.as_deref());
        }
        Ok(())
    }

    /// Wherever the domains of a TLD show their registrants, or are suspended for them.
    fn add_registrants_in(&mut self, tld: &DomainName) -> Result<(), StorageError> {
        let db = self.db;
        let names: Vec<DomainName> =
            indexes::domains_in(db, tld).take(TLD_DOMAINS_MAX + 1).collect::<Result<_, _>>()?;
        if names.len() > TLD_DOMAINS_MAX || !indexes::has_objects(db)? {
            self.is_too_large = true;
            return Ok(());
        }

        let mut registrants = BTreeSet::new();
        for name in names {
            let Some(id) = db.get(&DOMAIN, &name)?.and_then(|domain| domain.registrant) else { continue };
            self.add(PUBLIC_DOMAIN.meta(), &name);
            self.add(PUBLIC_CONTACT_LINK.meta(), &(id, name));
            registrants.insert(id);
        }
        for id in registrants {
            let contact = self.deriver.contact(id)?;
            match &*contact {
                LinkedContact::Shared => self.add_shared_rows(id)?,
                LinkedContact::Inline(source) => self.add_roid(source.identity.roid.as_deref()),
                LinkedContact::Missing => {}
            }
        }
        Ok(())
    }

    /// They have the sponsor of their domain.
    fn add_hosts_below(&mut self, name: &DomainName) -> Result<(), StorageError> {
        let db = self.db;
        for key in db.keys(&HOST_SUPERORDINATE, (name.clone(), HostId::NONE)..=(name.clone(), HostId::MAX)) {
            self.add(PUBLIC_HOST.meta(), &key?.1);
        }
        Ok(())
    }

    /// The id of a covered contact finds no host, and does no harm.
    fn add_covered(&mut self, restrictions: &Restrictions) {
        for id in restrictions.covered.iter().map(|id| HostId(*id)).chain(restrictions.hosts().copied()) {
            self.add(PUBLIC_HOST.meta(), &id);
        }
    }

    fn add_label(&mut self, key: &(TldId, String)) -> Result<(), StorageError> {
        self.add(LABEL_ENTRY.meta(), key);
        self.add_variants(key.0, &key.1)
    }

    /// For a label that may have become taken or free.
    fn add_variants(&mut self, tld: TldId, label: &str) -> Result<(), StorageError> {
        if !idn::is_a_label(label) {
            return Ok(());
        }
        let key = (tld, label.to_owned());
        self.add(IDN_LABEL.meta(), &key);
        for index in self.db.get(&IDN_LABEL, &key)?.unwrap_or_default().indexes {
            self.add(VARIANT_SET.meta(), &(tld, index));
        }
        Ok(())
    }

    fn add_applications_of(&mut self, tld: TldId) -> Result<(), StorageError> {
        let db = self.db;
        let keys = db.keys(&APPLICATION_LABEL, (tld, String::new(), 0)..(tld.successor(), String::new(), 0));
        self.add_each(keys, |stale, (_, label, _)| {
            stale.add(PUBLIC_APPLICATION.meta(), &(tld, label));
            Ok(())
        })
    }

    fn add_leftovers_above(&mut self, server: &DomainName) {
        for name in server.suffixes() {
            if self.deriver.tlds.registrable(name.as_str().as_bytes()).is_some() {
                self.add(PUBLIC_LEFTOVER.meta(), &name);
            }
        }
    }
}

/// A level may change what any row looks like.
fn on_level(stale: &mut StaleKeys<'_>, _: &TrackedRow) -> Result<(), StorageError> {
    stale.is_too_large = true;
    Ok(())
}

/// Contacts are shared only while the indexes are complete.
fn on_index_build(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let was_complete = row.old(&INDEX_BUILD)?.is_some_and(|progress| progress.has_objects());
    stale.is_too_large |= was_complete != indexes::has_objects(stale.db)?;
    Ok(())
}

fn on_tld(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let db = stale.db;
    let name: DomainName = row.key()?;
    // A TLD begins and ends without domains.
    let (Some(old), Some(new)) = (row.old(&TLD)?, db.get(&TLD, &name)?) else { return Ok(()) };
    if old.policy.publish != new.policy.publish
        || old.policy.verify.is_empty() != new.policy.verify.is_empty()
    {
        stale.former_claims.push(Claims::from(&old.policy.publish));
        stale.add_registrants_in(&name)?;
    }

    if old.policy.phases != new.policy.phases {
        stale.add_applications_of(new.id)?;
    }
    if drop_list::is_affected(&old, &new) {
        stale.is_too_large |= !indexes::has_objects(db)?;
        stale.add_each(indexes::dropping_domains(db, &name), |stale, domain| {
            stale.add(PUBLIC_DROP.meta(), &(name.clone(), domain));
            Ok(())
        })?;
    }
    Ok(())
}

fn on_domain(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let db = stale.db;
    let deriver = stale.deriver;
    let name: DomainName = row.key()?;
    let Some(tld_name) = name.parent() else { return Ok(()) };
    if let Some(tld) = deriver.tlds.get(&tld_name) {
        stale.add_variants(tld.id, name.label())?;
        if tld.policy.drop_list {
            let key = RawKey::of(&(tld_name.clone(), name.clone()));
            stale.push(StaleKey { table: PUBLIC_DROP.meta().id, key, is_new: row.is_new() });
        }
    }

    // The links of a new domain are new rows. It adopts the hosts that a defect has left below its name.
    let Some(old) = row.old(&DOMAIN)? else { return stale.add_hosts_below(&name) };
    let new = db.get(&DOMAIN, &name)?;

    // The entry that releases it may also end the TLD's drop list.
    if old.stage.is_deleted() {
        stale.add(PUBLIC_DROP.meta(), &(tld_name, name.clone()));
    }

    // A redirect and its end keep the links, and change which of them are public.
    if let Some(new) = &new
        && new.hosts != old.hosts
    {
        for id in old.hosts.iter().chain(&new.hosts) {
            stale.add(DOMAIN_HOST.meta(), &(*id, name.clone()));
        }
    }

    // A contact can keep its link in another role, in which the TLD doesn't publish its name.
    let registrant = new.as_ref().and_then(|new| new.registrant);
    if old.registrant != registrant {
        for id in old.registrant.into_iter().chain(registrant) {
            stale.add(PUBLIC_CONTACT_LINK.meta(), &(id, name.clone()));
            stale.add_roid_if_named(id)?;
        }
    }

    if new.as_ref().is_none_or(|new| new.sponsor != old.sponsor) {
        stale.add_hosts_below(&name)?;
    }
    if let Some(restrictions) = db.get(&RESTRICTION, &name)? {
        stale.add_covered(&restrictions);
    }
    Ok(())
}

fn on_contact(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    // Only domains of the same entry can use a new contact.
    let Some(old) = row.old(&CONTACT)? else { return Ok(()) };
    let id: ContactId = row.key()?;
    if let Some(new) = stale.db.get(&CONTACT, &id)?
        && new.roid == old.roid
        && look_alike(&old.public, &new.public, &stale.deriver.tlds)
    {
        return Ok(());
    }
    stale.add_roid(old.roid.as_deref());
    stale.add_contact(id)
}

fn on_contact_roid(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let new = stale.db.get(&CONTACT_ROID, &row.key()?)?;
    row.old(&CONTACT_ROID)?.into_iter().chain(new).try_for_each(|id| stale.add_contact(id))
}

fn on_contact_link(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let (id, _): (ContactId, DomainName) = row.key()?;
    stale.add_roid_if_named(id)
}

/// A contact moves from the rows of its domains into rows of its own. The id of a host finds nothing.
fn on_counted_object(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let db = stale.db;
    if !indexes::has_objects(db)? {
        return Ok(());
    }
    let id = ContactId(row.key()?);
    for key in db.row_keys(&CASE, id.name_keys()) {
        stale.add(PUBLIC_CASE.meta(), &key?);
    }
    stale.add_shared_rows(id)?;
    stale.add_domains_of(id)
}

/// Only the first and the last link of a group change a contact's uses, and whether its case suspends a domain.
fn on_link_count(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let has_stayed = !row.is_new() && stale.db.has_raw(LINK_COUNT.meta(), &row.raw_key())?;
    if has_stayed || !indexes::has_objects(stale.db)? {
        return Ok(());
    }
    let group: LinkGroup = row.key()?;
    let id = ContactId(group.object);
    if group.is_registered() {
        stale.add(PUBLIC_CASE.meta(), &(id, group.tld));
    }
    stale.add_shared_rows(id)
}

fn on_case(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let db = stale.db;
    let key: (ContactId, DomainName) = row.key()?;
    let [old, new] = [row.old(&CASE)?, db.get(&CASE, &key)?].map(|case| case.map(|case| case.scope()));
    if old == new || indexes::is_counted(db, key.0)? {
        return Ok(());
    }
    stale.add_each(db.keys(&DOMAIN_CONTACT, key.0.name_keys()), |stale, (_, name)| {
        if name.is_child_of(&key.1) {
            stale.add(PUBLIC_DOMAIN.meta(), &name);
        }
        Ok(())
    })
}

fn on_restriction(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let new = stale.db.get(&RESTRICTION, &row.key()?)?;
    for restrictions in row.old(&RESTRICTION)?.into_iter().chain(new) {
        stale.add_covered(&restrictions);
    }
    Ok(())
}

fn on_cover(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let (id, _): (HostId, DomainName) = row.key()?;
    stale.add(PUBLIC_HOST.meta(), &id);
    Ok(())
}

fn on_label(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    stale.add_label(&row.key()?)
}

/// All labels of a long change take effect with its commit.
fn on_list_change(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let db = stale.db;
    let number: u64 = row.key()?;
    let Some(ListChange { state: state @ ListState::Committed(commit), .. }) =
        db.get(&LIST_CHANGE, &number)?
    else {
        return Ok(());
    };
    if row.old(&LIST_CHANGE)?.is_some_and(|old| old.state == state) {
        return Ok(());
    }
    let labels = tld::staged_entries(db, number, String::new());
    stale.add_each(labels, |stale, (label, _)| stale.add_label(&(commit.tld, label)))
}

fn on_application(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    if let Some(old) = row.old(&APPLICATION)? {
        stale.add(PUBLIC_APPLICATION.meta(), &(old.tld, old.index_label));
    }
    Ok(())
}

fn on_application_label(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let (tld, label, _): (TldId, String, u64) = row.key()?;
    stale.add(PUBLIC_APPLICATION.meta(), &(tld, label));
    Ok(())
}

/// An application is secret while its phase runs, so no edge can work out by itself what the end of a phase changes.
fn on_time(stale: &mut StaleKeys<'_>, before: Timestamp) -> Result<(), StorageError> {
    let deriver = stale.deriver;
    let now = Timestamp(stale.db.header().state_time);
    let has_turned =
        |phase: &LaunchPhase| [phase.from, phase.until].iter().any(|at| before < *at && *at <= now);
    let has_turned_phase = |policy: &Policy| policy.phases.iter().any(has_turned);
    if !deriver.tlds.any(has_turned_phase) {
        return Ok(());
    }

    for (_, tld) in deriver.tlds.names().filter(|(_, tld)| has_turned_phase(&tld.policy)) {
        stale.add_applications_of(tld.id)?;
    }
    Ok(())
}

/// A TLD that begins or ends changes which names are registrable.
fn on_tld_of_leftovers(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    stale.is_too_large |= row.is_new() || !stale.db.has_raw(TLD.meta(), &row.raw_key())?;
    Ok(())
}

/// While the scan runs, every name of an old purge counts as a leftover.
fn on_attribute_scan(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let was_running = !row.is_new();
    stale.is_too_large |= was_running != stale.db.has_raw(ATTRIBUTE_SCAN.meta(), &row.raw_key())?;
    Ok(())
}

fn on_purge(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let (kind, name, _): (u8, String, JournalKey) = row.key()?;
    if kind == ObjectKind::Domain as u8 {
        stale.add(PUBLIC_LEFTOVER.meta(), &name);
    }
    Ok(())
}

fn on_attribute_link(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    stale.add_leftovers_above(&host_attributes::server_of(&row.key()?));
    Ok(())
}

fn on_host_link(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let (id, _): (HostId, DomainName) = row.key()?;
    if let Some(linked) = stale.db.get(&HOST, &id)? {
        stale.add_leftovers_above(&linked.name);
    }
    Ok(())
}

fn on_host(stale: &mut StaleKeys<'_>, row: &TrackedRow) -> Result<(), StorageError> {
    let new = stale.db.get(&HOST, &row.key()?)?;
    for version in row.old(&HOST)?.into_iter().chain(new) {
        stale.add_leftovers_above(&version.name);
    }
    Ok(())
}
