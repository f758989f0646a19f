//! A domain's name servers in the form that its zone accepts (RFC 5731 section 1.1): host objects, which other domains
//! can use as well, or host attributes, which belong to one domain.

use super::{
    Domain,
    parts::{absent, missing, present, remove},
};
use crate::{
    host,
    name::DomainName,
    refusal::{About, Refusal, Stop},
    tld::{HOSTS_MAX, HostModel, Policy},
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::Read;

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

impl Domain {
    pub fn has_name_servers(&self) -> bool {
        !self.hosts.is_empty() || !self.attributes.is_empty()
    }

    /// `own`: the domain's name.
    pub(crate) fn add_name_servers(
        &mut self,
        db: &impl Read,
        own: &DomainName,
        policy: &Policy,
        requested: &NameServers,
    ) -> Result<(), Stop> {
        match (policy.hosts, requested) {
            (HostModel::Objects, NameServers::Objects(names)) => add_objects(db, &mut self.hosts, names),
            (HostModel::Attributes, NameServers::Attributes(requested)) => {
                add_attributes(db, own, &mut self.attributes, requested)
            }
            (_, other) => Ok(other.must_be_none()?),
        }
    }

    /// An attribute is identified by its name; addresses in the request are ignored.
    pub(super) fn remove_name_servers(
        &mut self,
        db: &impl Read,
        policy: &Policy,
        requested: &NameServers,
    ) -> Result<(), Stop> {
        match (policy.hosts, requested) {
            (HostModel::Objects, NameServers::Objects(names)) => remove_objects(db, &mut self.hosts, names),
            (HostModel::Attributes, NameServers::Attributes(requested)) => {
                requested.iter().try_for_each(|(text, _)| remove_attribute(&mut self.attributes, text))
            }
            (_, other) => Ok(other.must_be_none()?),
        }
    }
}

impl NameServers {
    /// # Errors
    /// There are some, in the form that the zone does not accept.
    fn must_be_none(&self) -> Result<(), Refusal> {
        match self {
            NameServers::Objects(names) => names
                .first()
                .map_or(Ok(()), |host| Err(Refusal::HostObjectsUnsupported { host: host.clone() })),
            NameServers::Attributes(_) => Err(Refusal::HostAttributesUnsupported),
        }
    }
}

/// Refuses the first name that exceeds the limit.
fn check_room<T>(
    about: About,
    before: usize,
    requested: &[T],
    name: impl Fn(&T) -> &String,
) -> Result<(), Refusal> {
    let beyond = requested.get(usize::from(HOSTS_MAX).saturating_sub(before));
    beyond.map_or(Ok(()), |item| {
        Err(Refusal::TooManyHosts { about, host: name(item).clone(), most: HOSTS_MAX })
    })
}

fn add_objects(db: &impl Read, list: &mut Vec<u64>, names: &[String]) -> Result<(), Stop> {
    let (before, about) = (list.len(), About::NameServer);
    check_room(about, before, names, |name| name)?;
    for text in names {
        let name = about.name(text)?;
        let (id, host) = host::by_name(db, &name)?.ok_or_else(|| missing(about, name.as_str()))?;
        match list.iter().position(|known| *known == id) {
            Some(place) if place < before => return Err(present(about, name.as_str())),
            Some(_) => return Err(Refusal::HostRepeated { about, host: name.to_string() }.into()),
            None if host.lacks_glue() => {
                return Err(Refusal::GlueMissing { about, host: name.to_string() }.into());
            }
            None => list.push(id),
        }
    }
    Ok(())
}

fn remove_objects(db: &impl Read, list: &mut Vec<u64>, names: &[String]) -> Result<(), Stop> {
    for text in names {
        let name = About::NameServer.name(text)?;
        let missing = || missing(About::NameServer, name.as_str());
        let (id, _) = host::by_name(db, &name)?.ok_or_else(missing)?;
        remove(list, &id, || absent(About::NameServer, name.as_str()))?;
    }
    Ok(())
}

fn add_attributes(
    db: &impl Read,
    own: &DomainName,
    list: &mut Vec<HostAttribute>,
    requested: &[(String, Vec<IpAddr>)],
) -> Result<(), Stop> {
    let (before, about) = (list.len(), About::HostAttribute);
    check_room(about, before, requested, |(name, _)| name)?;
    for (text, addresses) in requested {
        let name = host::possible(db, about, text)?;
        match list.iter().position(|known| known.name == name) {
            Some(place) if place < before => return Err(present(about, name.as_str())),
            Some(_) => return Err(Refusal::HostRepeated { about, host: name.to_string() }.into()),
            None => check_glue(db, own, &name, addresses)?,
        }
        list.push(HostAttribute { name, addresses: addresses.clone() });
    }
    Ok(())
}

/// Only a name server below the domain has addresses here. Those of other names are published by their own domains, if
/// at all.
fn check_glue(db: &impl Read, own: &DomainName, name: &DomainName, addresses: &[IpAddr]) -> Result<(), Stop> {
    let is_inside = name == own || name.is_below(own);
    match addresses.first() {
        None if is_inside => {
            Err(Refusal::GlueMissing { about: About::HostAttribute, host: name.to_string() }.into())
        }
        Some(address) if !is_inside => {
            let (host, domain) = (name.to_string(), own.to_string());
            Err(Refusal::GlueElsewhere { host, domain, address: address.to_string() }.into())
        }
        _ => host::check_addresses(db, addresses),
    }
}

fn remove_attribute(list: &mut Vec<HostAttribute>, text: &str) -> Result<(), Stop> {
    let name = About::HostAttribute.name(text)?;
    let absent = || absent(About::HostAttribute, name.as_str());
    let place = list.iter().position(|known| known.name == name).ok_or_else(absent)?;
    list.remove(place);
    Ok(())
}
