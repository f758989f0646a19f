//! Searches domains for the registry's operators. Results are sorted by name and come page by page.
//!
//! A page begins at a name, not at a row number, so every page costs the same. One request examines a limited part of
//! the state. So it may end before the page is full, and says where to continue.

use super::{ViewCache, state_time};
use crate::{
    ContactId, DomainName, HostId, ObjectId, Refusal, RegistrarId, RuleError, Timestamp, contact,
    domain::{Domain, DomainStage, find_effective},
    engine::{
        refusal::CommandField,
        scheduler::{self, TaskTarget},
        tables::{DOMAIN, DOMAIN_CONTACT, DOMAIN_HOST, DOMAIN_SPONSOR, DUE},
    },
    host, indexes, registrar,
    tld::{self, HostModel, NameLocation, Policy},
    types::{epp_status::Status, idn},
    verification,
};
use std::ops::{Bound, Range};
use storage::{Index, Read, StorageError, View};

/// How many domains a page has at most.
pub const DOMAINS_MAX: usize = 1000;
/// The maximum cost of one request: 1 for each name that is skipped, [`READ_COST`] for each domain that is read. This
/// takes some hundredths of a second.
const COST_MAX: usize = 100_000;
const READ_COST: usize = 10;

/// In a filter's statuses: the domains that an open verification case affects.
pub const UNVERIFIED: &str = "unverified";

/// Computed statuses. [`Status`] has the others.
const COMPUTED: [&str; 11] = [
    "ok",
    "inactive",
    "pendingCreate",
    "pendingDelete",
    "pendingTransfer",
    "addPeriod",
    "autoRenewPeriod",
    "renewPeriod",
    "transferPeriod",
    "redemptionPeriod",
    "pendingRestore",
];

/// The filter criteria; `None` matches everything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DomainFilter {
    /// Part of the name. With a `*` at the end, the beginning of the name, which is fast to find.
    pub name: Option<String>,
    pub tld: Option<String>,
    /// The clID of the sponsor.
    pub registrar: Option<String>,
    /// A status of RFC 5731 or RFC 3915, including computed ones. Of several with commas between them, any one matches.
    pub status: Option<String>,
    /// The earliest expiry, inclusive.
    pub expires_from: Option<Timestamp>,
    /// The latest expiry, exclusive.
    pub expires_before: Option<Timestamp>,
    pub name_server: Option<String>,
    /// The handle of a contact, in any role.
    pub contact: Option<String>,
}

/// A domain in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DomainItem {
    pub name: DomainName,
    /// The clID of the sponsor.
    pub registrar: String,
    /// The words of RFC 5731 and those of RFC 3915, each once; never empty.
    pub statuses: Vec<&'static str>,
    pub created: Timestamp,
    pub expiry: Timestamp,
    pub is_signed: bool,
    pub is_unverified: bool,
}

impl DomainItem {
    /// Whether it matches a status of a filter.
    pub fn has_status(&self, word: &str) -> bool {
        self.statuses.contains(&word) || word == UNVERIFIED && self.is_unverified
    }

    /// The cursor at which [`domains_by_expiry`] begins with this domain.
    pub fn expiry_cursor(&self) -> String {
        format!("{}_{}", self.expiry.0, self.name)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DomainPage {
    pub domains: Vec<DomainItem>,
    /// Where the next page begins; `None`: this is the last one.
    pub next: Option<String>,
}

/// The domains that match a filter, from the name `from` on: at most `max`, and never more than [`DOMAINS_MAX`].
///
/// # Errors
/// The filter refers to something that does not exist.
pub fn domains(
    db: &View,
    cache: &ViewCache,
    filter: &DomainFilter,
    from: Option<&str>,
    max: usize,
) -> Result<DomainPage, RuleError> {
    let mut domains = Vec::new();

    let search = Search { needs_domains: true, ..Search::new(db, cache, filter)? };
    let next = search.run(from, max.clamp(1, DOMAINS_MAX), |name, domain| {
        if let Some(domain) = domain {
            domains.extend(search.item(name, &domain)?);
        }
        Ok(())
    })?;

    Ok(DomainPage { domains, next })
}

/// Like [`domains`], for the active domains, next expiry first. Those of one registrar have an index. The others are
/// found by their scheduled task, which is their expiry.
///
/// # Errors
/// As [`domains`].
pub fn domains_by_expiry(
    db: &View,
    cache: &ViewCache,
    filter: &DomainFilter,
    from: Option<&str>,
    max: usize,
) -> Result<DomainPage, RuleError> {
    let search = Search::new(db, cache, filter)?;
    let max = max.clamp(1, DOMAINS_MAX);
    let cursor = from.and_then(|text| text.split_once('_'));
    let first = cursor
        .and_then(|(at, name)| Some((at.parse::<i64>().ok()?, DomainName::prefix_bound(name))))
        .unwrap_or_else(|| (search.expiry.start.0.max(db.header().state_time), DomainName::lowest()));

    let lifecycle = scheduler::TaskKind::Lifecycle as u8;
    let as_task = move |(at, name): (i64, DomainName)| (at, lifecycle, TaskTarget::Domain(name));
    let is_indexed = search.sponsor.is_some() && indexes::has_objects(db)?;
    let own = is_indexed.then(|| indexes::active_by_expiry(db, search.sponsor, &first)).transpose()?;
    let due = (!is_indexed).then(|| db.keys(&DUE, as_task(first.clone())..));
    let keys = own.into_iter().flatten().map(|key| key.map(as_task)).chain(due.into_iter().flatten());

    let mut domains = Vec::new();
    let mut end = None;
    for (scanned, key) in keys.enumerate() {
        let (at, kind, target) = key?;
        if at >= search.expiry.end.0 {
            break;
        }
        let name = match target {
            TaskTarget::Domain(name) if kind == lifecycle => name,
            _ => continue,
        };
        // These reads are at random places, so they count twice.
        if domains.len() == max || scanned * 2 * READ_COST >= COST_MAX {
            end = Some((at, name));
            break;
        }
        let is_listed = |it: &Domain| it.expiry.0 == at && (is_indexed || it.pending_transfer().is_none());
        if let Some(domain) = search.active(&name)?.filter(is_listed) {
            domains.extend(search.item(name, &domain)?);
        }
    }

    // The task of a domain with a pending transfer is usually the transfer's deadline.
    let transfers = (!is_indexed).then(|| super::paged_lists::transfers(db, search.sponsor));
    for row in transfers.into_iter().flatten() {
        let (name, domain) = row?;
        let key = (domain.expiry.0, name);
        if key >= first && end.as_ref().is_none_or(|end| key < *end) && search.active(&key.1)?.is_some() {
            domains.extend(search.item(key.1, &domain)?);
        }
    }

    domains.sort_by(|a, b| (a.expiry, &a.name).cmp(&(b.expiry, &b.name)));
    let next = domains
        .get(max)
        .map(DomainItem::expiry_cursor)
        .or_else(|| end.map(|(at, name)| format!("{at}_{name}")));
    domains.truncate(max);
    Ok(DomainPage { domains, next })
}

/// How many domains match a filter, from the name `from` on, and where to continue counting.
///
/// # Errors
/// As [`domains`].
pub fn count_domains(
    db: &View,
    cache: &ViewCache,
    filter: &DomainFilter,
    from: Option<&str>,
) -> Result<(u64, Option<String>), RuleError> {
    let mut count = 0;
    let next = Search::new(db, cache, filter)?.run(from, usize::MAX, |_, _| {
        count += 1;
        Ok(())
    })?;
    Ok((count, next))
}

/// How many domains match a filter, up to `max`, and whether these are all. Cheap for pages that only need a number.
///
/// # Errors
/// As [`domains`].
pub fn count_up_to(
    db: &View,
    cache: &ViewCache,
    filter: &DomainFilter,
    max: usize,
) -> Result<(u64, bool), RuleError> {
    let mut count = 0;
    let next = Search::new(db, cache, filter)?.run(None, max, |_, _| {
        count += 1;
        Ok(())
    })?;
    Ok((count, next.is_none()))
}

/// The first names that match a filter. One search gives a list both its total and its first page.
pub struct MatchingNames {
    pub names: Vec<DomainName>,
    /// Where the search stopped; `None`: these are all.
    pub next: Option<String>,
}

impl MatchingNames {
    /// # Errors
    /// As [`domains`].
    pub fn find(db: &View, cache: &ViewCache, filter: &DomainFilter, max: usize) -> Result<Self, RuleError> {
        let mut names = Vec::new();
        let next = Search::new(db, cache, filter)?.run(None, max, |name, _| {
            names.push(name);
            Ok(())
        })?;
        Ok(MatchingNames { names, next })
    }

    /// A page that [`domains`] can continue. `db` must be the view that was searched.
    pub fn first_page(&self, db: &View, cache: &ViewCache, max: usize) -> Result<DomainPage, RuleError> {
        let max = max.clamp(1, DOMAINS_MAX);
        let any = DomainFilter::default();
        let search = Search::new(db, cache, &any)?;

        let mut domains = Vec::new();
        for name in self.names.iter().take(max) {
            if let Some(domain) = find_effective(db, name)? {
                domains.extend(search.item(name.clone(), &domain)?);
            }
        }

        let next = self.names.get(max).map(ToString::to_string).or_else(|| self.next.clone());
        Ok(DomainPage { domains, next })
    }
}

/// A filter with its references resolved.
struct Search<'s> {
    db: &'s View,
    cache: &'s ViewCache,
    /// Whether to read the domains even if their names alone are enough for the filter.
    needs_domains: bool,
    /// What names begin with, and what they contain; empty: anything.
    prefix: String,
    part: String,
    tld: Option<DomainName>,
    sponsor: Option<RegistrarId>,
    statuses: Vec<&'s str>,
    expiry: Range<Timestamp>,
    contact: Option<ContactId>,
    name_server: Option<NameServer>,
}

struct NameServer {
    name: DomainName,
    /// The number of the host object with this name.
    id: Option<HostId>,
    /// Whether a domain may have the name server as a host attribute.
    may_be_attribute: bool,
}

type Names<'s> = Box<dyn Iterator<Item = Result<DomainName, StorageError>> + 's>;

impl<'s> Search<'s> {
    fn new(db: &'s View, cache: &'s ViewCache, filter: &'s DomainFilter) -> Result<Search<'s>, RuleError> {
        let text = filter.name.as_deref().unwrap_or_default().to_lowercase();
        let is_prefix = text.ends_with('*') && !text.starts_with('*');
        let text = idn::search_text(text.trim_matches('*'));

        // Names are stored as A-labels, so a Unicode prefix is not a range of keys.
        let (prefix, part) = if is_prefix && !text.is_ascii() {
            (String::new(), format!("^{text}"))
        } else if is_prefix {
            (text, String::new())
        } else {
            (String::new(), text)
        };

        let missing =
            |about, object: &str| RuleError::from(Refusal::NotFound { about, object: object.to_owned() });
        let tld = |text: &String| {
            let name = CommandField::Object.parse_name(text)?;
            let found = tld::by_name(db, &name)?;
            found.map(|_| name).ok_or_else(|| missing(CommandField::Object, text))
        };
        let sponsor = |handle: &String| {
            let found = registrar::by_handle(db, handle)?;
            found.map(|(id, _)| id).ok_or_else(|| missing(CommandField::Object, handle))
        };
        let contact = |handle: &String| {
            let found = contact::by_handle(db, handle)?;
            found.map(|(id, _)| id).ok_or_else(|| missing(CommandField::Contact, handle))
        };

        Ok(Search {
            db,
            cache,
            needs_domains: false,
            prefix,
            part,
            tld: filter.tld.as_ref().map(tld).transpose()?,
            sponsor: filter.registrar.as_ref().map(sponsor).transpose()?,
            statuses: filter
                .status
                .iter()
                .flat_map(|words| words.split(','))
                .map(status)
                .collect::<Result<_, _>>()?,
            expiry: filter.expires_from.unwrap_or(Timestamp(i64::MIN))
                ..filter.expires_before.unwrap_or(Timestamp(i64::MAX)),
            contact: filter.contact.as_ref().map(contact).transpose()?,
            name_server: filter.name_server.as_ref().map(|text| name_server(db, cache, text)).transpose()?,
        })
    }

    /// The host object that every match uses.
    fn host(&self) -> Option<HostId> {
        self.name_server.as_ref().filter(|host| !host.may_be_attribute).and_then(|host| host.id)
    }

    /// Whether the index alone decides which domains match, without reading them.
    fn needs_names_only(&self) -> bool {
        let filters = [self.contact.is_some(), self.name_server.is_some(), self.sponsor.is_some()];
        let has_index = self.contact.is_some() || self.host().is_some() || self.sponsor.is_some();
        let indexed = filters.into_iter().filter(|is| *is).count() <= usize::from(has_index);
        indexed && self.statuses.is_empty() && self.expiry == (Timestamp(i64::MIN)..Timestamp(i64::MAX))
    }

    /// The candidates from a name on, from the index with the fewest names, or else all domains.
    fn names(&self, from: DomainName) -> Names<'_> {
        match (self.contact, self.host(), self.sponsor) {
            (Some(id), _, Some(sponsor)) => self.sponsored(&DOMAIN_CONTACT, id, sponsor, from),
            (_, Some(id), Some(sponsor)) => self.sponsored(&DOMAIN_HOST, id, sponsor, from),
            (Some(id), ..) => self.indexed(&DOMAIN_CONTACT, id, from),
            (_, Some(id), _) => self.indexed(&DOMAIN_HOST, id, from),
            (.., Some(id)) => self.indexed(&DOMAIN_SPONSOR, id, from),
            _ => Box::new(self.db.row_keys(&DOMAIN, from..)),
        }
    }

    fn indexed<I: ObjectId>(
        &self,
        index: &'static Index<(I, DomainName)>,
        id: I,
        from: DomainName,
    ) -> Names<'_> {
        let keys = self.db.keys(index, (id, from)..id.name_keys().end);
        Box::new(keys.map(|key| key.map(|(_, name)| name)))
    }

    /// The links of an object, except long runs that a registrar doesn't sponsor. Both indexes are sorted by name, so each
    /// step skips to the next name that can be in both.
    fn sponsored<I: ObjectId>(
        &self,
        index: &'static Index<(I, DomainName)>,
        id: I,
        sponsor: RegistrarId,
        from: DomainName,
    ) -> Names<'_> {
        let db = self.db;
        let step = move |from: Bound<DomainName>| -> Result<Option<DomainName>, StorageError> {
            let own = (from.map(|name| (sponsor, name)), Bound::Excluded(sponsor.name_keys().end));
            let Some((_, own)) = db.keys(&DOMAIN_SPONSOR, own).next().transpose()? else { return Ok(None) };
            let linked = db.keys(index, (id, own)..id.name_keys().end).next().transpose()?;
            Ok(linked.map(|(_, name)| name))
        };
        let mut from = Some(Bound::Included(from));
        Box::new(std::iter::from_fn(move || {
            let found = step(from.take()?).transpose()?;
            from = found.as_ref().ok().cloned().map(Bound::Excluded);
            Some(found)
        }))
    }

    /// Passes each match to `take`, with the domain if it was read. Returns the name at which to continue.
    fn run(
        &self,
        from: Option<&str>,
        max: usize,
        mut take: impl FnMut(DomainName, Option<Domain>) -> Result<(), RuleError>,
    ) -> Result<Option<String>, RuleError> {
        let from = from.unwrap_or_default().max(&*self.prefix);
        let at = Timestamp(self.db.header().state_time);
        let names_only = !self.needs_domains && self.needs_names_only() && !scheduler::is_due(self.db, at)?;

        let mut cost = 0;
        let mut found = 0;
        for name in self.names(DomainName::prefix_bound(from)) {
            let name = name?;
            if !name.as_str().starts_with(&self.prefix) {
                break;
            }
            if found == max || cost >= COST_MAX {
                return Ok(Some(name.to_string()));
            }

            cost += 1;
            if !self.matches_name(&name) {
                continue;
            }
            if names_only {
                take(name, None)?;
            } else {
                cost += READ_COST;
                let Some(domain) = self.domain(&name)? else { continue };
                take(name, Some(domain))?;
            }
            found += 1;
        }

        Ok(None)
    }

    fn item(&self, name: DomainName, domain: &Domain) -> Result<Option<DomainItem>, RuleError> {
        let NameLocation::Registrable { tld, .. } = self.cache.tlds(self.db)?.locate(&name) else {
            return Ok(None);
        };
        Ok(Some(DomainItem {
            registrar: self.cache.registrar(self.db, domain.sponsor)?.handle.clone(),
            statuses: statuses(self.db, &name, domain, &tld.policy)?,
            created: domain.created,
            expiry: domain.expiry,
            is_signed: !domain.ds.is_empty(),
            is_unverified: verification::case_affecting(self.db, &name, domain, &tld.policy)?.is_some(),
            name,
        }))
    }

    /// The domain, if it is active and matches the whole filter.
    fn active(&self, name: &DomainName) -> Result<Option<Domain>, RuleError> {
        if !name.as_str().starts_with(&self.prefix) || !self.matches_name(name) {
            return Ok(None);
        }
        Ok(self.domain(name)?.filter(|domain| matches!(domain.stage, DomainStage::Active)))
    }

    fn matches_name(&self, name: &DomainName) -> bool {
        self.tld.as_ref().is_none_or(|tld| name.is_child_of(tld)) && has_part(name, &self.part)
    }

    /// The domain in its present state, if it matches the filter.
    fn domain(&self, name: &DomainName) -> Result<Option<Domain>, RuleError> {
        let Some(domain) = find_effective(self.db, name)? else { return Ok(None) };
        let has_contact =
            |id| domain.registrant == Some(id) || domain.contacts.iter().any(|(_, contact)| *contact == id);
        let is_match = self.sponsor.is_none_or(|id| domain.sponsor == id)
            && self.contact.is_none_or(has_contact)
            && self.name_server.as_ref().is_none_or(|host| host.serves(&domain))
            && self.expiry.contains(&domain.expiry)
            && self.has_status(name, &domain)?;
        Ok(is_match.then_some(domain))
    }

    fn has_status(&self, name: &DomainName, domain: &Domain) -> Result<bool, StorageError> {
        if self.statuses.is_empty() {
            return Ok(true);
        }
        let NameLocation::Registrable { tld, .. } = self.cache.tlds(self.db)?.locate(name) else {
            return Ok(false);
        };
        if self.statuses.contains(&UNVERIFIED)
            && verification::case_affecting(self.db, name, domain, &tld.policy)?.is_some()
        {
            return Ok(true);
        }
        Ok(statuses(self.db, name, domain, &tld.policy)?.iter().any(|status| self.statuses.contains(status)))
    }
}

impl NameServer {
    fn serves(&self, domain: &Domain) -> bool {
        self.id.is_some_and(|id| domain.hosts.contains(&id))
            || domain.attributes.iter().any(|host| host.name == self.name)
    }
}

fn name_server(db: &View, cache: &ViewCache, text: &str) -> Result<NameServer, RuleError> {
    let name = CommandField::NameServer.parse_name(text)?;
    let id = host::by_name(db, &name)?.map(|(id, _)| id);
    let may_be_attribute = cache.tlds(db)?.any(|policy| policy.hosts == HostModel::Attributes);
    if id.is_none() && !may_be_attribute {
        return Err(Refusal::NotFound { about: CommandField::NameServer, object: name.to_string() }.into());
    }
    Ok(NameServer { name, id, may_be_attribute })
}

fn status(word: &str) -> Result<&str, Refusal> {
    let is_known = Status::parse(word).is_some() || COMPUTED.contains(&word) || word == UNVERIFIED;
    let missing = || Refusal::NotFound { about: CommandField::Status, object: word.to_owned() };
    is_known.then_some(word).ok_or_else(missing)
}

/// A part that is not ASCII is looked for in the U-labels. There `^` marks the beginning, since A-labels don't sort by it.
fn has_part(name: &DomainName, part: &str) -> bool {
    if part.is_ascii() {
        return name.as_str().contains(part);
    }
    idn::to_unicode(name).is_some_and(|unicode| format!("^{unicode}").contains(part))
}

/// The statuses of RFC 5731 and RFC 3915.
fn statuses(
    db: &View,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Vec<&'static str>, StorageError> {
    let at = state_time(db);
    let facts = domain.status_facts(verification::is_suspended(db, name, domain, policy)?);
    Ok(facts.all_names(domain.is_locked(policy, at), domain.open_graces(at).map(|grace| grace.service)))
}
