//! What belongs in a report that is limited to some TLDs.

use crate::{ApiError, tld::show::find_tld};
use registry::{ContactId, DomainName, HostId, domain::Domain, host::Host};
use std::collections::BTreeSet;
use storage::View;

#[derive(Default)]
pub(super) struct Scope {
    /// Empty: the whole registry.
    tlds: BTreeSet<String>,
    contacts: BTreeSet<ContactId>,
    hosts: BTreeSet<HostId>,
}

impl Scope {
    /// # Errors
    /// One of the TLDs doesn't exist.
    pub fn new(view: &View, tlds: &[String]) -> Result<Scope, ApiError> {
        let mut scope = Scope::default();
        for text in tlds {
            scope.tlds.insert(find_tld(view, text)?.0.to_string());
        }
        Ok(scope)
    }

    pub fn is_limited(&self) -> bool {
        !self.tlds.is_empty()
    }

    /// `None` stands for what belongs to no TLD, such as a payment.
    pub fn has_tld(&self, name: Option<&str>) -> bool {
        !self.is_limited() || name.is_some_and(|name| self.tlds.contains(name))
    }

    pub fn has_domain(&self, name: &DomainName) -> bool {
        self.has_tld(tld_of(name))
    }

    /// Whether a TLD is left out although it is inside an included one, as `co.example` is in `example`.
    pub fn omits_inner(&self, tld: &DomainName) -> bool {
        !self.has_tld(Some(tld.as_str())) && tld.suffixes().any(|outer| self.tlds.contains(outer.as_str()))
    }

    /// Includes the contacts and hosts that a domain uses.
    pub fn add_links(&mut self, domain: &Domain) {
        if self.is_limited() {
            self.contacts.extend(domain.registrant);
            self.contacts.extend(domain.contacts.iter().map(|(_, id)| *id));
            self.hosts.extend(&domain.hosts);
        }
    }

    pub fn has_contact(&self, id: ContactId) -> bool {
        !self.is_limited() || self.contacts.contains(&id)
    }

    pub fn has_host(&self, id: HostId, host: &Host) -> bool {
        self.hosts.contains(&id) || self.has_tld(host.superordinate.as_ref().and_then(tld_of))
    }
}

pub(super) fn tld_of(name: &DomainName) -> Option<&str> {
    Some(name.as_str().split_once('.')?.1)
}
