//! Who uses a contact or a host, and how: its links in groups.
//!
//! Most objects have few links, which are simply read. Only objects with many get a row in [`COUNTED_OBJECT`], and from
//! then on a count for each group. So most creates write nothing here. Both ways give the same groups.
//!
//! Counting an object's links on every write would cost more than the counts. So only the writes of one domain in 256
//! check whether its objects have passed their limit. An object is therefore found a few hundred links late.
//!
//! The public rows of domains contain their uncounted contacts, so the limits here bound what one write to a contact costs
//! the voters and sends to the edges. From level 10, contacts are therefore checked more often, and by a choice that a
//! registrar can't foresee.

use super::{BuildProgress, entry::Entry, has_objects};
use crate::{
    ContactId, DomainName, Feature, HostId, ObjectId, RegistrarId,
    contact::{Contact, ContactRole},
    domain::{self, Domain},
    engine::tables::{
        APPLICATION, APPLICATION_LINK, COUNTED_OBJECT, DOMAIN, DOMAIN_CONTACT, DOMAIN_HOST, LINK_COUNT,
        REGISTRANT_DOMAIN,
    },
    launch::{self, Application},
    restriction::{self, Restrictions},
    tld,
    verification::{Claims, VerificationStatus},
};
use std::{collections::BTreeSet, ops::Range};
use storage::{Index, Read, StorageError, Tx, codec};

/// With more links than this, a contact is counted. RDAP reads them for the public.
const CONTACT_LINKS_MAX: usize = 500;
/// The same once a change to it shows in its domains, each of which every voter must then derive. That change tells the
/// edges which domains share it in any case.
const CHANGED_CONTACT_LINKS_MAX: usize = 50;
/// The same for a host. Only a rename and a refused delete read its links.
const HOST_LINKS_MAX: usize = 2000;
/// From level 10, one write in this many checks the contacts of a domain that is not large.
const CONTACT_CHECK_PERIOD: u64 = 64;
/// One domain in this many checks its other objects.
const CHECK_PERIOD: u64 = 256;
/// With more bytes that a TLD could show, a contact is counted whatever its links.
const CONTACT_BYTES_MAX: usize = 900;
/// The most that an uncounted contact adds to a domain's public row.
const INLINE_BYTES_MAX: usize = 1024;
/// A domain whose public row can grow beyond this is large. [`CONTACT_LINKS_MAX`] others fit the changes of one entry.
const DOMAIN_BYTES_MAX: usize = 6 << 10;
/// With more links than this, a contact of a large domain is counted.
const LARGE_DOMAIN_LINKS_MAX: usize = 16;

key_struct! {
    /// The links to an object that no rule tells apart.
    pub struct LinkGroup {
        /// The id of a contact or a host.
        object: u64,
        /// The sponsor of the domains.
        sponsor: RegistrarId,
        /// Their TLD; empty for a host.
        tld: DomainName,
        /// One bit for each [`ContactRole`] that the contact has in them.
        roles: u8,
        is_registrant: bool,
        /// Whether they are undecided applications instead of domains.
        is_application: bool,
        /// For a contact: whether they have [`Restrictions`].
        is_restricted: bool,
        /// Whether their restrictions protect the object, which for a host also needs the same sponsor.
        is_covering: bool,
        /// For a registrant: whether they are deleted.
        is_deleted: bool,
        /// For a registrant: the verification case that their rows name, or 0.
        case: u64,
        /// Whether they wait outside of the zone for that case.
        is_outside: bool,
    }
}

impl LinkGroup {
    /// Sorts before all other groups of the object.
    fn lowest(object: u64) -> LinkGroup {
        LinkGroup {
            object,
            sponsor: RegistrarId::NONE,
            tld: DomainName::lowest(),
            roles: 0,
            is_registrant: false,
            is_application: false,
            is_restricted: false,
            is_covering: false,
            is_deleted: false,
            case: 0,
            is_outside: false,
        }
    }

    fn keys(object: u64) -> Range<LinkGroup> {
        LinkGroup::lowest(object)..LinkGroup::lowest(object + 1)
    }

    /// The group of a domain's link to an object; `None` if it has no such link.
    fn of(object: u64, name: &DomainName, domain: &Domain, row: Option<&Restrictions>) -> Option<LinkGroup> {
        let plain = LinkGroup { sponsor: domain.sponsor, ..LinkGroup::lowest(object) };
        let is_locked = row.is_some_and(Restrictions::has_covering_lock);
        if domain.hosts.contains(&HostId(object)) {
            let is_covering = is_locked || row.is_some_and(|row| row.saved.is_some());
            return Some(LinkGroup { is_covering, ..plain });
        }
        if !domain.contact_ids().any(|id| id.0 == object) {
            // A redirected domain keeps the hosts that it may get back, and a dispute covers its own.
            let row = row?;
            let is_saved = row.saved.iter().any(|set| set.hosts.contains(&HostId(object)));
            let is_covering = is_saved && row.has_dispute_lock();
            return row.hosts().any(|id| id.0 == object).then_some(LinkGroup { is_covering, ..plain });
        }

        let is_registrant = domain.registrant == Some(ContactId(object));
        let (case, is_outside) = match domain.verification {
            Some(VerificationStatus::Requested { case, outside }) if is_registrant => (case, outside),
            _ => (0, false),
        };
        Some(LinkGroup {
            tld: name.parent()?,
            roles: role_bits(domain.contacts.iter().filter(|(_, id)| id.0 == object).map(|(role, _)| *role)),
            is_registrant,
            is_restricted: row.is_some(),
            is_covering: is_registrant && is_locked,
            is_deleted: is_registrant && domain.stage.is_deleted(),
            case,
            is_outside,
            ..plain
        })
    }

    fn of_application(object: u64, application: &Application) -> Option<LinkGroup> {
        let group = LinkGroup::of(object, &application.name, &application.domain, None)?;
        Some(LinkGroup { is_application: true, ..group })
    }

    pub fn has_role(&self, role: ContactRole) -> bool {
        self.roles & role_bits([role]) != 0
    }

    /// Whether these are domains of the contact as their registrant, and not deleted.
    pub fn is_registered(&self) -> bool {
        self.is_registrant && !self.is_application && !self.is_deleted
    }

    /// The entries of one link. Messages about a registrant name one of its domains, so those are listed, too.
    fn into_entries(self, name: &DomainName) -> impl Iterator<Item = Entry> + use<> {
        let listed = self.is_registered().then(|| Entry::RegistrantDomain((self.clone(), name.clone())));
        [Entry::LinkCount(self)].into_iter().chain(listed)
    }
}

pub(super) fn role_bits(roles: impl IntoIterator<Item = ContactRole>) -> u8 {
    roles.into_iter().fold(0, |bits, role| bits | (1 << role as u8))
}

/// Those of a domain's objects that are counted, each once.
fn counted_objects(
    db: &impl Read,
    domain: &Domain,
    row: Option<&Restrictions>,
) -> Result<Vec<u64>, StorageError> {
    let hosts = domain.hosts.iter().chain(row.into_iter().flat_map(Restrictions::hosts));
    let mut counted = Vec::new();
    for object in domain.contact_ids().map(|id| id.0).chain(hosts.map(|id| id.0)) {
        if !counted.contains(&object) && db.has(&COUNTED_OBJECT, &object)? {
            counted.push(object);
        }
    }
    Ok(counted)
}

pub(super) fn entries(
    db: &impl Read,
    name: &DomainName,
    domain: &Domain,
    row: Option<&Restrictions>,
) -> Result<Vec<Entry>, StorageError> {
    let objects = counted_objects(db, domain, row)?.into_iter();
    let groups = objects.filter_map(|object| LinkGroup::of(object, name, domain, row));
    Ok(groups.flat_map(|group| group.into_entries(name)).collect())
}

pub(super) fn application_entries(
    db: &impl Read,
    application: &Application,
) -> Result<Vec<Entry>, StorageError> {
    if application.status.is_final() {
        return Ok(Vec::new());
    }
    let objects = counted_objects(db, &application.domain, None)?.into_iter();
    Ok(objects
        .filter_map(|object| LinkGroup::of_application(object, application))
        .map(Entry::LinkCount)
        .collect())
}

/// Reads the links of an object, each with its name. With `progress`, only those that the indexes include.
fn scan<I: ObjectId>(
    db: &impl Read,
    index: &Index<(I, DomainName)>,
    id: I,
    progress: Option<&BuildProgress>,
) -> impl Iterator<Item = Result<(LinkGroup, DomainName), StorageError>> {
    let object = id.number();
    let of_domain = move |key: Result<(I, DomainName), StorageError>| -> Result<_, StorageError> {
        let (_, name) = key?;
        let Some(domain) = domain::by_name(db, &name)? else { return Ok(None) };
        let group = LinkGroup::of(object, &name, &domain, restriction::by_name(db, &name)?.as_ref());
        Ok(group.map(|group| (group, name)))
    };
    let of_application = move |key: Result<(u64, u64), StorageError>| -> Result<_, StorageError> {
        let Some(application) = launch::by_id(db, key?.1)? else { return Ok(None) };
        Ok(LinkGroup::of_application(object, &application).map(|group| (group, application.name)))
    };

    // Both are in the order of the build, so no later link is included either.
    let domains = db.keys(index, id.name_keys()).take_while(move |key| match (key, progress) {
        (Ok((_, name)), Some(progress)) => progress.includes(&DOMAIN, name),
        _ => true,
    });
    let applications = db.keys(&APPLICATION_LINK, (object, 0)..=(object, u64::MAX));
    let applications = applications.take_while(move |key| match (key, progress) {
        (Ok((_, number)), Some(progress)) => progress.includes(&APPLICATION, number),
        _ => true,
    });
    domains.map(of_domain).chain(applications.map(of_application)).filter_map(Result::transpose)
}

/// Begins to count those objects of a domain that have many links.
pub(super) fn count_large_objects(
    tx: &mut Tx,
    progress: &BuildProgress,
    old: Option<&Domain>,
    domain: &Domain,
) -> Result<(), StorageError> {
    let has_public_rows = Feature::PublicEdges.is_on(&*tx)?;
    if has_public_rows && let Some(id) = contact_past_limit(&*tx, old, domain)? {
        begin_counting(tx, progress, &DOMAIN_CONTACT, id)?;
    }

    if !is_chosen(domain.id.0, CHECK_PERIOD) {
        return Ok(());
    }
    if !has_public_rows {
        for id in domain.contact_ids() {
            count_if_large(tx, progress, &DOMAIN_CONTACT, id, CONTACT_LINKS_MAX)?;
        }
    }
    domain.hosts.iter().try_for_each(|id| count_if_large(tx, progress, &DOMAIN_HOST, *id, HOST_LINKS_MAX))
}

/// Whether a number is one of every `period`, which is a power of two.
fn is_chosen(number: u64, period: u64) -> bool {
    // Multiplying by 2^64 divided by the golden ratio spreads the chosen numbers evenly.
    number.wrapping_mul(0x9E37_79B9_7F4A_7C15) <= u64::MAX / period
}

/// The uncounted contact of a domain that is furthest past its limit. The others wait for a later write, because
/// counting one changes the public rows of all its domains.
fn contact_past_limit(
    db: &impl Read,
    old: Option<&Domain>,
    domain: &Domain,
) -> Result<Option<ContactId>, StorageError> {
    let contacts = BTreeSet::from_iter(domain.contact_ids());
    if contacts.is_empty() {
        return Ok(None);
    }
    let bytes = codec::inspect_record(domain, <[u8]>::len) + contacts.len() * INLINE_BYTES_MAX;
    let is_large = bytes > DOMAIN_BYTES_MAX;
    // A registrar can steer a domain's id, but not the millisecond at which the leader takes its command.
    let draw = domain.id.0.wrapping_add_signed(db.header().state_time);
    if !is_large && !is_chosen(draw, CONTACT_CHECK_PERIOD) {
        return Ok(None);
    }

    let mut most = if is_large { LARGE_DOMAIN_LINKS_MAX } else { CONTACT_LINKS_MAX };
    let mut found = None;
    for id in contacts {
        let was_linked = old.is_some_and(|old| old.contact_ids().any(|known| known == id));
        if was_linked && !is_large {
            continue;
        }
        let links = uncounted_links(db, &DOMAIN_CONTACT, id, 2 * CONTACT_LINKS_MAX)?;
        if links > most {
            most = links;
            found = Some(id);
        }
    }
    Ok(found)
}

/// Begins to count a contact whose public fields have become large, or have changed in many domains.
pub(super) fn count_large_contact(
    tx: &mut Tx,
    progress: &BuildProgress,
    id: ContactId,
    old: Option<&Contact>,
    contact: &Contact,
) -> Result<(), StorageError> {
    if old.is_some_and(|old| old.public == contact.public) || !Feature::PublicEdges.is_on(&*tx)? {
        return Ok(());
    }
    let shown = contact.public.in_tld(&Claims::ALL.iter().collect());
    if codec::encode(&shown).len() > CONTACT_BYTES_MAX && !tx.has(&COUNTED_OBJECT, &id.0)? {
        begin_counting(tx, progress, &DOMAIN_CONTACT, id)
    } else if let Some(old) = old {
        let is_shown = tld::any_policy(&*tx, |policy| {
            old.public.in_tld(&policy.publish) != contact.public.in_tld(&policy.publish)
        })?;
        let max = if is_shown { CHANGED_CONTACT_LINKS_MAX } else { CONTACT_LINKS_MAX };
        count_if_large(tx, progress, &DOMAIN_CONTACT, id, max)
    } else {
        Ok(())
    }
}

fn count_if_large<I: ObjectId>(
    tx: &mut Tx,
    progress: &BuildProgress,
    index: &Index<(I, DomainName)>,
    id: I,
    max: usize,
) -> Result<(), StorageError> {
    if uncounted_links(&*tx, index, id, max + 1)? > max {
        begin_counting(tx, progress, index, id)?;
    }
    Ok(())
}

/// How many links an object has, up to `max`; 0 if it is counted.
fn uncounted_links<I: ObjectId>(
    db: &impl Read,
    index: &Index<(I, DomainName)>,
    id: I,
    max: usize,
) -> Result<usize, StorageError> {
    let object = id.number();
    if db.has(&COUNTED_OBJECT, &object)? {
        return Ok(0);
    }
    let domains = db.count_keys(index, id.name_keys(), max)?;
    let applications = db.count_keys(&APPLICATION_LINK, (object, 0)..=(object, u64::MAX), max - domains)?;
    Ok(domains + applications)
}

fn begin_counting<I: ObjectId>(
    tx: &mut Tx,
    progress: &BuildProgress,
    index: &Index<(I, DomainName)>,
    id: I,
) -> Result<(), StorageError> {
    let links: Vec<_> = scan(&*tx, index, id, Some(progress)).collect::<Result<_, _>>()?;
    tx.insert(&COUNTED_OBJECT, &id.number(), &1)?;
    links
        .into_iter()
        .flat_map(|(group, name)| group.into_entries(&name))
        .try_for_each(|it| it.write(tx, true))
}

/// Removes the counts of a deleted object. A purged host may still have those of applications.
pub(super) fn forget(tx: &mut Tx, object: u64) -> Result<(), StorageError> {
    let Some(mark) = tx.get(&COUNTED_OBJECT, &object)? else { return Ok(()) };
    tx.remove(&COUNTED_OBJECT, &object, &mark)?;
    let counts: Vec<_> = tx.range(&LINK_COUNT, LinkGroup::keys(object)).collect::<Result<_, _>>()?;
    counts.iter().try_for_each(|(group, count)| tx.remove(&LINK_COUNT, group, count))
}

/// Whether the indexes are complete, and have counts for this object.
pub(crate) fn is_counted(db: &impl Read, id: impl ObjectId) -> Result<bool, StorageError> {
    Ok(db.has(&COUNTED_OBJECT, &id.number())? && has_objects(db)?)
}

/// The links of an object as stored: groups, each with a number of links. A group may come more than once. The build
/// must be past the applications.
pub(crate) fn link_groups<I: ObjectId>(
    db: &impl Read,
    index: &Index<(I, DomainName)>,
    id: I,
) -> Result<impl Iterator<Item = Result<(LinkGroup, u64), StorageError>>, StorageError> {
    let has_counts = db.has(&COUNTED_OBJECT, &id.number())?;
    let counted = has_counts.then(|| db.range(&LINK_COUNT, LinkGroup::keys(id.number())));
    let scanned = if has_counts { None } else { Some(scan(db, index, id, None)) };
    let scanned = scanned.into_iter().flatten().map(|link| link.map(|(group, _)| (group, 1)));
    Ok(counted.into_iter().flatten().chain(scanned))
}

/// Whether one of the [`link_groups`] matches.
pub(crate) fn any_link<I: ObjectId>(
    db: &impl Read,
    index: &Index<(I, DomainName)>,
    id: I,
    is_match: impl Fn(&LinkGroup) -> bool,
) -> Result<bool, StorageError> {
    for item in link_groups(db, index, id)? {
        if is_match(&item?.0) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// How many links the matching [`link_groups`] have.
pub(crate) fn count_links<I: ObjectId>(
    db: &impl Read,
    index: &Index<(I, DomainName)>,
    id: I,
    is_match: impl Fn(&LinkGroup) -> bool,
) -> Result<u64, StorageError> {
    let groups = link_groups(db, index, id)?;
    groups.map(|item| item.map(|(group, count)| if is_match(&group) { count } else { 0 })).sum()
}

/// The first domain in a group of a counted contact, for which [`LinkGroup::is_registered`] holds.
pub(crate) fn first_registered(
    db: &impl Read,
    group: &LinkGroup,
) -> Result<Option<DomainName>, StorageError> {
    let first = db.keys(&REGISTRANT_DOMAIN, (group.clone(), DomainName::lowest())..).next().transpose()?;
    Ok(first.filter(|(found, _)| found == group).map(|(_, name)| name))
}
