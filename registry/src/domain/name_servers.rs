//! A domain's name servers in the form that its TLD accepts (RFC 5731 section 1.1): host objects, which other domains
//! can use as well, or host attributes, which belong to one domain.

use super::{
    Domain,
    contact_list_changes::{absent, missing, present, remove},
};
use crate::{
    Feature, HostId,
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        tables::{HOST, HOST_NAME},
    },
    host,
    tld::{HOSTS_MAX, HostModel, Policy},
    types::domain_name::DomainName,
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::{Read, StorageError};

/// Name servers as requested. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NameServers {
    /// Names of host objects; may be empty.
    Objects(Vec<String>),
    /// Names, each with its addresses.
    Attributes(Vec<(String, Vec<IpAddr>)>),
}

impl Default for NameServers {
    fn default() -> NameServers {
        NameServers::Objects(Vec::new())
    }
}

/// A name server that is not a host object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostAttribute {
    pub name: DomainName,
    /// Glue addresses. A name server below its own domain must have them; others must not.
    pub addresses: Vec<IpAddr>,
}

/// Which host objects in a TLD of this registry need an address.
#[derive(Clone, Copy, PartialEq, Eq)]
enum GlueRule {
    All,
    /// Only those at or below the domain that uses them.
    InDomain,
}

/// Whether an imported domain can use a name server in another domain that has no address.
pub fn is_imported_glue_optional(db: &impl Read) -> Result<bool, StorageError> {
    Feature::ImportedGlueIsOptional.is_on(db)
}

impl Domain {
    pub fn has_name_servers(&self) -> bool {
        !self.hosts.is_empty() || !self.attributes.is_empty()
    }

    /// A domain has no name servers, or as many as its TLD requires.
    pub(super) fn ensure_enough_name_servers(&self, policy: &Policy) -> Result<(), Refusal> {
        let count = self.hosts.len() + self.attributes.len();
        let min = policy.name_servers_min.0;
        if (1..usize::from(min)).contains(&count) { Err(Refusal::TooFewHosts { min }) } else { Ok(()) }
    }

    /// `domain_name`: the domain's name.
    pub(crate) fn add_name_servers(
        &mut self,
        db: &impl Read,
        domain_name: &DomainName,
        policy: &Policy,
        requested: &NameServers,
    ) -> Result<(), RuleError> {
        self.add_servers(db, domain_name, policy, requested, GlueRule::All)
    }

    /// Other registries have sibling name servers without glue, and resolvers find them through their own domains.
    pub(crate) fn add_imported_name_servers(
        &mut self,
        db: &impl Read,
        domain_name: &DomainName,
        policy: &Policy,
        imported: &NameServers,
    ) -> Result<(), RuleError> {
        let glue = if is_imported_glue_optional(db)? { GlueRule::InDomain } else { GlueRule::All };
        self.add_servers(db, domain_name, policy, imported, glue)
    }

    fn add_servers(
        &mut self,
        db: &impl Read,
        domain_name: &DomainName,
        policy: &Policy,
        requested: &NameServers,
        glue: GlueRule,
    ) -> Result<(), RuleError> {
        let count = match requested {
            NameServers::Objects(names) => names.len(),
            NameServers::Attributes(servers) => servers.len(),
        };
        if count > 0 && policy.dns.has_records_in(domain_name.as_str().as_bytes()) {
            return Err(Refusal::NameHasRecords { name: domain_name.to_string() }.into());
        }
        match (policy.hosts, requested) {
            (HostModel::Objects, NameServers::Objects(names)) => {
                add_objects(db, domain_name, &mut self.hosts, names, glue)
            }
            (HostModel::Attributes, NameServers::Attributes(requested)) => {
                add_attributes(db, domain_name, &mut self.attributes, requested)
            }
            (_, other) => Ok(other.ensure_empty()?),
        }
    }

    /// An attribute is identified by its name; addresses in the request are ignored.
    pub(super) fn remove_name_servers(
        &mut self,
        db: &impl Read,
        policy: &Policy,
        requested: &NameServers,
    ) -> Result<(), RuleError> {
        match (policy.hosts, requested) {
            (HostModel::Objects, NameServers::Objects(names)) => remove_objects(db, &mut self.hosts, names),
            (HostModel::Attributes, NameServers::Attributes(requested)) => {
                requested.iter().try_for_each(|(text, _)| remove_attribute(&mut self.attributes, text))
            }
            (_, other) => Ok(other.ensure_empty()?),
        }
    }
}

impl NameServers {
    /// # Errors
    /// There are some, in the form that the TLD does not accept.
    fn ensure_empty(&self) -> Result<(), Refusal> {
        match self {
            NameServers::Objects(names) => names
                .first()
                .map_or(Ok(()), |host| Err(Refusal::HostObjectsUnsupported { host: host.clone() })),
            NameServers::Attributes(_) => Err(Refusal::HostAttributesUnsupported),
        }
    }
}

/// Refuses the first name that exceeds the limit.
fn ensure_below_limit<T>(
    about: CommandField,
    before: usize,
    requested: &[T],
    name: impl Fn(&T) -> &String,
) -> Result<(), Refusal> {
    let beyond = requested.get(usize::from(HOSTS_MAX).saturating_sub(before));
    beyond
        .map_or(Ok(()), |item| Err(Refusal::TooManyHosts { about, host: name(item).clone(), max: HOSTS_MAX }))
}

fn add_objects(
    db: &impl Read,
    domain_name: &DomainName,
    list: &mut Vec<HostId>,
    names: &[String],
    glue: GlueRule,
) -> Result<(), RuleError> {
    let before = list.len();
    let about = CommandField::NameServer;
    ensure_below_limit(about, before, names, |name| name)?;
    for text in names {
        let name = about.parse_name(text)?;
        let id = db.get(&HOST_NAME, &name)?.ok_or_else(|| missing(about, name.as_str()))?;
        let lacks_glue = db.summary(&HOST, &id)?.ok_or_else(|| missing(about, name.as_str()))?;
        match list.iter().position(|known| *known == id) {
            Some(index) if index < before => return Err(present(about, name.as_str())),
            Some(_) => return Err(Refusal::HostRepeated { about, host: name.to_string() }.into()),
            None if lacks_glue && (glue == GlueRule::All || is_in_domain(&name, domain_name)) => {
                return Err(Refusal::GlueMissing { about, host: name.to_string() }.into());
            }
            None => list.push(id),
        }
    }
    Ok(())
}

fn is_in_domain(name: &DomainName, domain_name: &DomainName) -> bool {
    name == domain_name || name.is_subdomain_of(domain_name)
}

fn remove_objects(db: &impl Read, list: &mut Vec<HostId>, names: &[String]) -> Result<(), RuleError> {
    for text in names {
        let name = CommandField::NameServer.parse_name(text)?;
        let missing = || missing(CommandField::NameServer, name.as_str());
        let (id, _) = host::by_name(db, &name)?.ok_or_else(missing)?;
        remove(list, &id, || absent(CommandField::NameServer, name.as_str()))?;
    }
    Ok(())
}

fn add_attributes(
    db: &impl Read,
    domain_name: &DomainName,
    list: &mut Vec<HostAttribute>,
    requested: &[(String, Vec<IpAddr>)],
) -> Result<(), RuleError> {
    let before = list.len();
    let about = CommandField::HostAttribute;
    ensure_below_limit(about, before, requested, |(name, _)| name)?;
    for (text, addresses) in requested {
        let name = host::parse_name(db, about, text)?;
        match list.iter().position(|known| known.name == name) {
            Some(index) if index < before => return Err(present(about, name.as_str())),
            Some(_) => return Err(Refusal::HostRepeated { about, host: name.to_string() }.into()),
            None => validate_glue(db, domain_name, &name, addresses)?,
        }
        list.push(HostAttribute { name, addresses: addresses.clone() });
    }
    Ok(())
}

/// Only a name server below the domain has addresses here. Those of other names are published by their own domains, if
/// at all.
fn validate_glue(
    db: &impl Read,
    domain_name: &DomainName,
    name: &DomainName,
    addresses: &[IpAddr],
) -> Result<(), RuleError> {
    let is_inside = is_in_domain(name, domain_name);
    match addresses.first() {
        None if is_inside => {
            Err(Refusal::GlueMissing { about: CommandField::HostAttribute, host: name.to_string() }.into())
        }
        Some(address) if !is_inside => {
            let host = name.to_string();
            let domain = domain_name.to_string();
            Err(Refusal::GlueElsewhere { host, domain, address: address.to_string() }.into())
        }
        _ => host::validate_addresses(db, addresses),
    }
}

fn remove_attribute(list: &mut Vec<HostAttribute>, text: &str) -> Result<(), RuleError> {
    let name = CommandField::HostAttribute.parse_name(text)?;
    let absent = || absent(CommandField::HostAttribute, name.as_str());
    let index = list.iter().position(|known| known.name == name).ok_or_else(absent)?;
    list.remove(index);
    Ok(())
}
