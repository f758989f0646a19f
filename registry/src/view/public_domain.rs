//! The public data of a domain. Of its contacts, it has only what they disclose.

use super::{EncodedForm, cache::ViewCache, public_registrar::PublicRegistrar, state_time};
use crate::{
    DomainName, HostId, RuleError, Timestamp,
    contact::{ContactRole, DiscloseItem, PublicContact},
    domain::HostAttribute,
    engine::defect,
    idn,
    public::{self, ContactFields, ContactLink, DomainRow},
    tld::{DnssecInterface, RegistrableRef},
    types::{
        dnssec::{DnsKey, Ds},
        roid,
    },
    verification::Claims,
};
use std::{net::IpAddr, sync::Arc};
use storage::{StorageError, View};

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
    /// `suffix` is the repository's, for the ROID.
    pub(super) fn of(ContactFields { identity, public }: ContactFields, suffix: &str) -> PublicDomainContact {
        PublicDomainContact {
            roid: identity.as_ref().map(|it| roid::imported_or(it.roid.as_deref(), 'C', it.id, suffix)),
            is_queryable: identity.is_some_and(|it| it.is_queryable),
            public,
            encoded: EncodedForm::default(),
        }
    }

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

/// A registered domain as it is at the view's state time. `None` if the name is not registered here.
pub fn domain(db: &View, cache: &ViewCache, name: &DomainName) -> Result<Option<PublicDomain>, RuleError> {
    let tlds = cache.tlds(db)?;
    let Some(RegistrableRef { tld, .. }) = tlds.registrable(name.as_str().as_bytes()) else {
        return Ok(None);
    };
    let policy = &tld.policy;
    let Some(domain) = public::domain(db, name, policy)? else { return Ok(None) };

    let repository = cache.repository(db)?;
    let statuses = domain.statuses(tld, state_time(db));
    let registrar = cache.registrar(db, domain.sponsor)?;

    let linked = LinkedObjects { db, cache, name, suffix: &repository.roid_suffix };
    let mut registrant: Option<Arc<PublicDomainContact>> = None;
    let mut inline_registrant = None;
    let mut contacts = Vec::new();
    for (role, link) in domain.contacts() {
        match role {
            None => {
                registrant = linked.contact(link, Claims::from(&policy.publish))?;
                inline_registrant = matches!(link, ContactLink::Inline(_)).then_some(link);
            }
            // Unnamed contacts often look alike, and one copy serves them all.
            Some(role) if inline_registrant == Some(link) => {
                contacts.extend(registrant.clone().map(|contact| (role, contact)));
            }
            // What a TLD publishes of legal persons applies to the registrant alone.
            Some(role) => contacts.extend(linked.contact(link, Claims::NONE)?.map(|contact| (role, contact))),
        }
    }
    let name_servers = linked.name_servers(&domain)?;

    // Only IDN tables define variants, so other TLDs are spared the read.
    let variants =
        if policy.idn.is_empty() { Vec::new() } else { public::registered_variants(db, tld, name)? };
    let idn_table = idn::table_of(db, tld, name.label())?.map(|table| table.tag().to_owned());

    let roid = roid::of_domain(domain.id, domain.roid.as_deref(), &tld.roid_suffix);
    let keys = if policy.dnssec == DnssecInterface::Key { domain.keys } else { Vec::new() };
    Ok(Some(PublicDomain {
        name: name.clone(),
        roid,
        icann: policy.icann,
        statuses,
        registrar,
        created: domain.created,
        updated: domain.updated,
        transferred: domain.transferred,
        expiry: domain.expiry,
        has_contact_form: policy.contact_form && registrant.is_some(),
        registrant,
        contacts,
        name_servers,
        ds: domain.ds,
        keys,
        variants,
        idn_table,
    }))
}

/// Reads the contacts and hosts of one domain. One that is missing is reported as a defect, and left out.
struct LinkedObjects<'a> {
    db: &'a View,
    cache: &'a ViewCache,
    /// The domain, which the report of a defect names.
    name: &'a DomainName,
    /// The repository's suffix for ROIDs.
    suffix: &'a str,
}

impl LinkedObjects<'_> {
    /// `claims`: what the TLD publishes of it, if it is a legal person.
    fn contact(
        &self,
        link: &ContactLink,
        claims: Claims,
    ) -> Result<Option<Arc<PublicDomainContact>>, StorageError> {
        let show = |fields: ContactFields| PublicDomainContact::of(fields, self.suffix);
        match link {
            ContactLink::Inline(fields) => Ok(Some(Arc::new(show(fields.clone())))),
            ContactLink::Shared(id) => {
                let load = || public::shared_contact(self.db, *id, claims).map(show);
                let found = self.cache.contact(self.db, *id, claims, load);
                defect::contain(self.db, defect::READ, self.name, found)
            }
        }
    }

    fn name_servers(&self, domain: &DomainRow) -> Result<Vec<Arc<NameServerView>>, StorageError> {
        let mut all = Vec::with_capacity(domain.hosts.len() + domain.attributes.len());
        for id in &domain.hosts {
            let load = || name_server(self.db, self.suffix, *id);
            let found = self.cache.name_server(self.db, *id, load);
            if let Some(server) = defect::contain(self.db, defect::READ, self.name, found)? {
                all.push(server);
            }
        }

        // Host attributes are part of the domain's own row, so there is nothing to read or to share.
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

fn name_server(db: &View, suffix: &str, id: HostId) -> Result<NameServerView, StorageError> {
    let host = public::name_server(db, id)?;

    // The host is always `linked`, because this domain uses it.
    let is_linked = true;
    let is_pending_transfer = false;
    let statuses = host.statuses.words(is_pending_transfer, is_linked);

    Ok(NameServerView {
        object: Some(HostObject { roid: roid::imported_or(host.roid.as_deref(), 'H', id, suffix), statuses }),
        name: host.name,
        addresses: host.addresses,
        encoded: EncodedForm::default(),
    })
}
