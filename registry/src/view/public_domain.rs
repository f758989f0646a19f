//! The public data of a domain. Of its contacts, it has only what they disclose.

use super::{EncodedForm, cache::ViewCache, public_registrar::PublicRegistrar};
use crate::{
    ContactId, DomainName, HostId, RuleError, Timestamp,
    contact::{self, Contact, ContactRole, DiscloseItem, PublicContact},
    domain::{Domain, HostAttribute, find_effective},
    engine::{
        defect,
        tables::{CONTACT, HOST},
    },
    host, idn,
    tld::{DnssecInterface, Policy, RegistrableRef},
    types::{
        dnssec::{DnsKey, Ds},
        roid,
    },
    verification::{self, Claim},
};
use std::{collections::BTreeSet, net::IpAddr, sync::Arc};
use storage::{Read, StorageError, View};

/// The public data of a domain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicDomain {
    pub name: DomainName,
    pub roid: String,
    /// Whether its TLD is under contract with ICANN. Then responses also include ICANN's notices.
    pub icann: bool,
    /// The words of RFC 5731 and those of RFC 3915, each once; never empty.
    pub statuses: Vec<&'static str>,
    pub registrar: Arc<PublicRegistrar>,
    pub created: Timestamp,
    pub updated: Option<Timestamp>,
    /// When the sponsor last changed.
    pub transferred: Option<Timestamp>,
    pub expiry: Timestamp,
    pub registrant: Option<Arc<PublicDomainContact>>,
    /// Whether anybody can write to the registrant through the registry.
    pub has_contact_form: bool,
    pub contacts: Vec<(ContactRole, Arc<PublicDomainContact>)>,
    pub name_servers: Vec<Arc<NameServerView>>,
    pub ds: Vec<Ds>,
    /// The keys from which the DS records were computed, in a TLD that accepts keys.
    pub keys: Vec<DnsKey>,
    /// The registered variants of its name.
    pub variants: Vec<DomainName>,
    /// The tag of the IDN table that allows its label.
    pub idn_table: Option<String>,
}

/// A contact in a domain's response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicDomainContact {
    /// `None` if neither name nor organization is disclosed: the ROID would show which domains belong to the same
    /// unnamed registrant.
    pub roid: Option<String>,
    /// Whether [`super::entity`] finds it by that ROID.
    pub is_queryable: bool,
    pub public: PublicContact,
    pub encoded: EncodedForm,
}

impl PublicDomainContact {
    /// Whether an element is disclosed. If it is, but has no value, the contact has no such element.
    pub fn shows(&self, item: DiscloseItem) -> bool {
        self.public.disclose.as_ref().is_some_and(|d| d.show && d.items.contains(&item))
    }
}

/// A name server in a domain's response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NameServerView {
    pub name: DomainName,
    /// `None` in a TLD that uses host attributes.
    pub object: Option<HostObject>,
    pub addresses: Vec<IpAddr>,
    pub encoded: EncodedForm,
}

/// The data of a name server that can also be queried by itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostObject {
    pub roid: String,
    pub statuses: Vec<&'static str>,
}

/// A registered domain as it is at the view's state time.
pub fn domain(db: &View, cache: &ViewCache, name: &DomainName) -> Result<Option<PublicDomain>, RuleError> {
    let tlds = cache.tlds(db)?;
    let Some(RegistrableRef { tld, .. }) = tlds.registrable(name.as_str().as_bytes()) else {
        return Ok(None);
    };
    let Some(domain) = find_effective(db, name)? else { return Ok(None) };

    let suffix = &cache.repository(db)?.roid_suffix;
    let linked = LinkedObjects { db, cache, name, suffix };
    let registrant = domain.registrant.map(|id| linked.contact(id, &tld.policy.publish));
    Ok(Some(PublicDomain {
        name: name.clone(),
        roid: roid::domain(&domain, tld),
        icann: tld.policy.icann,
        statuses: statuses(db, name, &domain, &tld.policy)?,
        registrar: cache.registrar(db, domain.sponsor)?,
        created: domain.created,
        updated: domain.updated,
        transferred: domain.transferred,
        expiry: domain.expiry,
        registrant: registrant.transpose()?.flatten(),
        has_contact_form: tld.policy.contact_form && domain.registrant.is_some(),
        contacts: linked.contacts(&domain)?,
        name_servers: linked.name_servers(&domain)?,
        variants: if tld.policy.idn.is_empty() {
            Vec::new()
        } else {
            idn::registered_variants(db, tld, name)?
        },
        idn_table: idn::table_of(db, tld, name.label())?.map(|table| table.tag().to_owned()),
        ds: domain.ds,
        keys: if tld.policy.dnssec == DnssecInterface::Key { domain.keys } else { Vec::new() },
    }))
}

/// The statuses of RFC 5731 and RFC 3915, each once: both define `pendingDelete`.
pub(super) fn statuses(
    db: &View,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Vec<&'static str>, StorageError> {
    let at = Timestamp(db.header().state_time);
    let mut words = domain.status_names(policy, at, verification::is_suspended(db, name, domain, policy)?);
    for status in domain.rgp_statuses(at) {
        if !words.contains(&status.name) {
            words.push(status.name);
        }
    }
    Ok(words)
}

/// Reads the contacts and hosts of one domain. One that is missing is reported as a defect, and left out.
struct LinkedObjects<'a> {
    db: &'a View,
    cache: &'a ViewCache,
    name: &'a DomainName,
    suffix: &'a str,
}

impl LinkedObjects<'_> {
    fn contacts(
        &self,
        domain: &Domain,
    ) -> Result<Vec<(ContactRole, Arc<PublicDomainContact>)>, StorageError> {
        let mut all = Vec::with_capacity(domain.contacts.len());
        for (role, id) in &domain.contacts {
            all.extend(self.contact(*id, &BTreeSet::new())?.map(|contact| (*role, contact)));
        }
        Ok(all)
    }

    /// `publish`: of a registrant that is a legal entity, the TLD may publish more than its registrar discloses.
    fn contact(
        &self,
        id: ContactId,
        publish: &BTreeSet<Claim>,
    ) -> Result<Option<Arc<PublicDomainContact>>, StorageError> {
        let load = || view_of(self.db, self.suffix, id, &contact::load_linked(self.db, id)?, publish);
        // The cache has what every TLD and role may show.
        let found = if publish.is_empty() {
            self.cache.contacts.get(self.db, &CONTACT, &id, id.0, load)
        } else {
            load().map(Arc::new)
        };
        defect::contain(self.db, defect::READ, self.name, found)
    }

    fn name_servers(&self, domain: &Domain) -> Result<Vec<Arc<NameServerView>>, StorageError> {
        let mut all = Vec::with_capacity(domain.hosts.len() + domain.attributes.len());
        for id in &domain.hosts {
            let load = || name_server(self.db, self.suffix, *id);
            let found = self.cache.name_servers.get(self.db, &HOST, id, id.0, load);
            all.extend(defect::contain(self.db, defect::READ, self.name, found)?);
        }
        for HostAttribute { name, addresses } in &domain.attributes {
            all.push(Arc::new(NameServerView {
                name: name.clone(),
                object: None,
                addresses: addresses.clone(),
                encoded: EncodedForm::default(),
            }));
        }
        Ok(all)
    }
}

pub(super) fn view_of(
    db: &impl Read,
    suffix: &str,
    id: ContactId,
    contact: &Contact,
    publish: &BTreeSet<Claim>,
) -> Result<PublicDomainContact, StorageError> {
    let public = contact.public.in_tld(publish).without_blanks();
    let is_named = public.postal.iter().any(|p| p.name.is_some() || p.org.is_some());
    let is_queryable = is_named && contact::is_found_by_roid(db, id, contact)?;
    let roid = is_named.then(|| roid::of_contact(id, contact, suffix));
    Ok(PublicDomainContact { roid, is_queryable, public, encoded: EncodedForm::default() })
}

/// The host is always `linked`, because this domain uses it.
fn name_server(db: &impl Read, suffix: &str, id: HostId) -> Result<NameServerView, StorageError> {
    let host = host::load_linked(db, id)?;
    let statuses = host.statuses.words(false, true);
    Ok(NameServerView {
        object: Some(HostObject { roid: roid::of_host(id, &host, suffix), statuses }),
        name: host.name,
        addresses: host.addresses,
        encoded: EncodedForm::default(),
    })
}
