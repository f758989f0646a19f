//! The searches of RDAP (RFC 9082 section 3.2). They match only public data, and only in TLDs whose policy lets the
//! caller search.
//!
//! One page examines a limited part of the state. So it may be short or even empty, and still say where to continue.

use super::{
    Pattern, PublicDomain, PublicEntity, PublicHost, PublicRegistrar, ViewCache, domain, host,
    public_contact::entity_in,
};
use crate::{
    ContactId, DomainName, HostId, RegistrarId, RuleError,
    engine::{
        defect,
        tables::{DOMAIN_HOST, HOST_NAME},
    },
    public,
    tld::{HostModel, NameLocation, Policy, TldCache},
};
use serde::{Deserialize, Serialize};
use std::{net::IpAddr, ops::Bound, sync::Arc};
use storage::{Read, View};

/// How many results a page has at most.
pub const PAGE_SIZE: usize = 50;
/// The cost of one page: 1 for each name that is skipped, [`READ_COST`] for each row that is read.
const COST_MAX: usize = 100_000;
const READ_COST: usize = 10;
/// A domain is read with its contacts and name servers.
const DOMAIN_COST: usize = 5 * READ_COST;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchQuery {
    Domains(Pattern),
    DomainsByNameServer(NameServerFilter),
    NameServers(NameServerFilter),
    EntitiesByName(Pattern),
    EntitiesByHandle(Pattern),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NameServerFilter {
    Name(Pattern),
    Address(IpAddr),
}

impl NameServerFilter {
    fn matches(&self, name: &DomainName, addresses: &[IpAddr]) -> bool {
        match self {
            NameServerFilter::Name(pattern) => pattern.matches_name(name),
            NameServerFilter::Address(address) => addresses.contains(address),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchResult {
    Domain(Box<PublicDomain>),
    NameServer(Box<PublicHost>),
    Registrar(Arc<PublicRegistrar>),
    Contact(Box<PublicEntity>),
}

/// The first object that a page examines. It may name one that the caller must not see.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchPosition {
    host: String,
    domain: String,
    registrar: u64,
    /// Set once all registrars are examined.
    contact: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchPage {
    pub results: Vec<SearchResult>,
    /// `None`: this is the last page.
    pub next: Option<SearchPosition>,
}

/// Returns one page. `has_token`: the caller has proved that it has a requester account.
pub fn search(
    db: &View,
    cache: &ViewCache,
    query: &SearchQuery,
    from: &SearchPosition,
    has_token: bool,
) -> Result<SearchPage, RuleError> {
    let mut run = Run { db, cache, tlds: cache.tlds(db)?, has_token, cost: 0, results: Vec::new() };
    let has_attributes = run.tlds.any(|policy| run.allows(policy) && policy.hosts == HostModel::Attributes);
    let next = match query {
        _ if !run.tlds.any(|policy| run.allows(policy)) => None,
        SearchQuery::Domains(pattern) => run.domains(Some(pattern), from, |_| true)?,
        // host attributes have no index
        SearchQuery::DomainsByNameServer(filter) if has_attributes => {
            run.domains(None, from, |domain| first_name_server(domain, filter).is_some())?
        }
        SearchQuery::DomainsByNameServer(filter) => {
            run.hosts(filter, from, |run, (host, id)| run.domains_of_host(host, id, filter, from))?
        }
        SearchQuery::NameServers(filter) => run.hosts(filter, from, |run, (name, _)| run.add_host(name))?,
        SearchQuery::EntitiesByName(pattern) => run.entities(from, |result| has_name(result, pattern))?,
        SearchQuery::EntitiesByHandle(pattern) => run.entities(from, |result| has_handle(result, pattern))?,
    };
    Ok(SearchPage { results: run.results, next })
}

/// Where the next page begins.
type Next = Result<Option<SearchPosition>, RuleError>;

struct Run<'a> {
    db: &'a View,
    cache: &'a ViewCache,
    tlds: Arc<TldCache>,
    has_token: bool,
    cost: usize,
    results: Vec<SearchResult>,
}

impl Run<'_> {
    fn allows(&self, policy: &Policy) -> bool {
        policy.rdap_search.allows(self.has_token)
    }

    fn is_full(&self) -> bool {
        self.cost >= COST_MAX || self.results.len() >= PAGE_SIZE
    }

    fn matches(&mut self, pattern: &Pattern, name: &DomainName) -> bool {
        self.cost += if pattern.is_unicode() && name.as_str().contains("xn--") { READ_COST } else { 0 };
        pattern.matches_name(name)
    }

    fn add_domain(
        &mut self,
        name: &DomainName,
        is_match: impl Fn(&PublicDomain) -> bool,
    ) -> Result<(), RuleError> {
        if self.tlds.registrable(name.as_str().as_bytes()).is_some_and(|found| self.allows(&found.tld.policy))
        {
            self.cost += DOMAIN_COST;
            let found = domain(self.db, self.cache, name)?.filter(is_match);
            self.results.extend(found.map(|found| SearchResult::Domain(Box::new(found))));
        }
        Ok(())
    }

    fn domains(
        &mut self,
        pattern: Option<&Pattern>,
        from: &SearchPosition,
        is_match: impl Fn(&PublicDomain) -> bool,
    ) -> Next {
        let db = self.db;
        let prefix = pattern.map_or("", Pattern::name_prefix);
        let start = DomainName::prefix_bound(prefix.max(from.domain.as_str()));
        for name in public::domain_names(db, Bound::Included(start)) {
            let name = name?;
            if !name.as_str().starts_with(prefix) {
                break;
            }
            if self.is_full() {
                return Ok(Some(SearchPosition { domain: name.to_string(), ..SearchPosition::default() }));
            }
            self.cost += 1;
            if pattern.is_none_or(|pattern| self.matches(pattern, &name)) {
                self.add_domain(&name, &is_match)?;
            }
        }
        Ok(None)
    }

    /// Visits the host objects that match, until one of them ends the page.
    fn hosts(
        &mut self,
        filter: &NameServerFilter,
        from: &SearchPosition,
        mut visit: impl FnMut(&mut Self, (&DomainName, HostId)) -> Next,
    ) -> Next {
        let db = self.db;
        let prefix = if let NameServerFilter::Name(pattern) = filter { pattern.name_prefix() } else { "" };
        for row in db.range(&HOST_NAME, DomainName::prefix_bound(prefix.max(from.host.as_str()))..) {
            let (name, id) = row?;
            if !name.as_str().starts_with(prefix) {
                break;
            }
            if self.is_full() {
                return Ok(Some(SearchPosition { host: name.to_string(), ..SearchPosition::default() }));
            }

            self.cost += 2;
            let is_match = match filter {
                NameServerFilter::Name(pattern) => self.matches(pattern, &name),
                NameServerFilter::Address(address) => {
                    self.cost += READ_COST;
                    let server = defect::contain(db, defect::READ, &name, public::name_server(db, id))?;
                    server.is_some_and(|server| server.addresses.contains(address))
                }
            };
            if is_match && let Some(next) = visit(self, (&name, id))? {
                return Ok(Some(next));
            }
        }

        Ok(None)
    }

    /// A subordinate host would reveal its domain, so the policy of that TLD decides. External hosts belong to no TLD.
    fn add_host(&mut self, name: &DomainName) -> Next {
        self.cost += DOMAIN_COST;
        let is_allowed = match self.tlds.locate(name) {
            NameLocation::Registrable { tld, .. } | NameLocation::Below { tld, .. } => {
                self.allows(&tld.policy)
            }
            NameLocation::Foreign | NameLocation::Tld { .. } => true,
        };
        if is_allowed {
            self.results.extend(host(self.db, name)?.map(|found| SearchResult::NameServer(Box::new(found))));
        }
        Ok(None)
    }

    fn domains_of_host(
        &mut self,
        host: &DomainName,
        id: HostId,
        filter: &NameServerFilter,
        from: &SearchPosition,
    ) -> Next {
        let db = self.db;
        let start = if host.as_str() == from.host { from.domain.as_str() } else { "" };
        for key in db.keys(&DOMAIN_HOST, (id, DomainName::prefix_bound(start))..) {
            let (linked, name) = key?;
            if linked != id {
                break;
            }
            if self.is_full() {
                let host = host.to_string();
                let domain = name.to_string();
                return Ok(Some(SearchPosition { host, domain, ..SearchPosition::default() }));
            }

            self.cost += 1;
            // a domain with several matching name servers is listed once
            self.add_domain(&name, |domain| first_name_server(domain, filter) == Some(host))?;
        }

        Ok(None)
    }

    /// Examines the registrars, then the contacts.
    fn entities(&mut self, from: &SearchPosition, is_match: impl Fn(&SearchResult) -> bool) -> Next {
        let db = self.db;
        let registrars = match from.contact {
            None => public::registrar_ids(db, RegistrarId(from.registrar))?,
            Some(_) => Vec::new(),
        };
        for id in registrars {
            if self.is_full() {
                return Ok(Some(SearchPosition { registrar: id.0, ..SearchPosition::default() }));
            }
            self.cost += READ_COST;
            self.results
                .extend(Some(SearchResult::Registrar(self.cache.registrar(db, id)?)).filter(&is_match));
        }

        for candidate in public::entity_candidates(db, ContactId(from.contact.unwrap_or(0))) {
            let candidate = candidate?;
            let id = candidate.id;
            if self.is_full() {
                return Ok(Some(SearchPosition { contact: Some(id.0), ..SearchPosition::default() }));
            }
            self.cost += READ_COST;
            // The cost doesn't depend on the pattern, so the end of a page says nothing about hidden names.
            if candidate.may_be_named {
                let (found, reads) = entity_in(db, self.cache, id, |policy| self.allows(policy))?;
                self.cost += (reads + 1) * READ_COST;
                self.results
                    .extend(found.map(|found| SearchResult::Contact(Box::new(found))).filter(&is_match));
            }
        }

        Ok(None)
    }
}

fn first_name_server<'d>(domain: &'d PublicDomain, filter: &NameServerFilter) -> Option<&'d DomainName> {
    let matching =
        domain.name_servers.iter().filter(|server| filter.matches(&server.name, &server.addresses));
    matching.map(|server| &server.name).min()
}

fn has_name(result: &SearchResult, pattern: &Pattern) -> bool {
    match result {
        SearchResult::Registrar(registrar) => pattern.matches(&registrar.profile.name),
        SearchResult::Contact(entity) => entity.contact.public.preferred().is_some_and(|postal| {
            [&postal.name, &postal.org].into_iter().flatten().any(|name| pattern.matches(name))
        }),
        SearchResult::Domain(_) | SearchResult::NameServer(_) => false,
    }
}

fn has_handle(result: &SearchResult, pattern: &Pattern) -> bool {
    match result {
        SearchResult::Registrar(registrar) => pattern.matches(&registrar.rdap_handle()),
        SearchResult::Contact(entity) => {
            entity.contact.roid.as_ref().is_some_and(|roid| pattern.matches(roid))
        }
        SearchResult::Domain(_) | SearchResult::NameServer(_) => false,
    }
}
