//! Domains: registering and showing them for the operator.

use super::{
    Context, Control, Handle,
    life::life,
    password::{keyless, random},
};
use crate::wire::{ContactLink, DomainCreate, DomainCreated, DomainShow, DomainView, Ds, Failure, Instant};
use registry::{
    Actor, Backend, DomainName, Refusal, Reply, Verb,
    authinfo::{NewAuthInfo, Strength},
    contact::ContactRole,
    dnssec,
    domain::{self, HostAttribute, NameServers, Period, SecDns, Unit, info},
    money::Terms,
    tld::{self, HostModel},
    view::Kept,
};
use storage::View;

impl<B: Backend, C: Control> Handle<B, C> for DomainCreate {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainCreated, Failure> {
        let authinfo = match &self.authinfo {
            None => NewAuthInfo { strength: Strength::Empty, stored: None },
            Some(secret) => {
                let level = registry::level::of(&context.view().await?)?;
                NewAuthInfo::new(&context.site().keys, level, random()?, secret.expose())
                    .map_err(|_| keyless())?
            }
        };
        let name_servers = name_servers(&context.view().await?, &self.name, self.name_servers)?;
        let create = domain::DomainCreate {
            name: self.name,
            period: self.years.map(|number| Period { number, unit: Unit::Year }),
            name_servers,
            registrant: self.registrant,
            contacts: links(self.contacts),
            authinfo,
            secdns: records(&self.ds)?,
            sponsor: Some(self.sponsor),
        };
        let verb = Verb::DomainCreate(Box::new(create)).with_terms(terms(self.free));
        let written = if self.free {
            context.act(&self.reason, verb).await?
        } else {
            context.because(&self.reason)?.write(verb).await?
        };
        match written {
            (svtrid, Reply::DomainCreated { name, created, expiry, weak_authinfo }) => Ok(DomainCreated {
                svtrid: svtrid.to_string(),
                name,
                created: Instant(created),
                expiry: Instant(expiry),
                warning: weak_authinfo.map(|needed| {
                    format!("the authInfo is too easy to guess and was not stored; to set one, {needed}")
                }),
            }),
            (svtrid, other) => Err(Failure::of_another_command(svtrid, &other)),
        }
    }
}

/// The terms of a purchase that the operator makes for a registrar.
pub(super) fn terms(is_gift: bool) -> Terms {
    Terms { is_gift, ..Terms::default() }
}

/// Converts name servers to the form that the domain's zone accepts. Host attributes may have addresses after the name,
/// separated by commas.
pub(super) fn name_servers(view: &View, domain: &str, servers: Vec<String>) -> Result<NameServers, Failure> {
    let place = DomainName::parse(domain).ok().map(|name| tld::place(view, &name)).transpose()?;
    let Some(tld::Place::Registrable { tld, .. }) = place else { return Ok(NameServers::Objects(servers)) };
    if tld.policy.hosts == HostModel::Objects {
        return Ok(NameServers::Objects(servers));
    }
    let attribute = |text: &String| {
        let mut parts = text.split(',');
        let name = parts.next().unwrap_or_default().to_owned();
        let bad = || Failure::bad_request("address", format!("{text:?} is not NAME,ADDRESS,ADDRESS"));
        let addresses = parts.map(|part| part.parse().map_err(|_| bad())).collect::<Result<_, _>>()?;
        Ok((name, addresses))
    };
    Ok(NameServers::Attributes(servers.iter().map(attribute).collect::<Result<_, Failure>>()?))
}

/// Converts contacts to roles and handles.
pub(super) fn links(contacts: Vec<ContactLink>) -> Vec<(ContactRole, String)> {
    contacts.into_iter().map(|link| (link.role.into(), link.handle)).collect()
}

pub(super) fn records(ds: &[Ds]) -> Result<SecDns, Failure> {
    Ok(SecDns { ds: ds.iter().map(record).collect::<Result<_, _>>()?, ..SecDns::default() })
}

fn record(ds: &Ds) -> Result<dnssec::Ds, Failure> {
    let digest = octets(&ds.digest).ok_or_else(|| {
        Failure::bad_request("ds_digest", format!("the digest of DS {} is not hexadecimal", ds.key_tag))
    })?;
    Ok(dnssec::Ds {
        key_tag: ds.key_tag,
        algorithm: ds.algorithm,
        digest_type: ds.digest_type,
        digest: digest.into(),
    })
}

/// Parses hexadecimal digits, at most 64 octets.
pub(super) fn octets(digits: &str) -> Option<Vec<u8>> {
    if !digits.is_ascii() || !digits.len().is_multiple_of(2) || digits.len() > 128 {
        return None;
    }
    let pair = |i: usize| {
        let pair = digits.get(i..i + 2)?;
        // from_str_radix would also accept a sign
        pair.bytes().all(|b| b.is_ascii_hexdigit()).then(|| u8::from_str_radix(pair, 16).ok())?
    };
    (0..digits.len()).step_by(2).map(pair).collect()
}

impl<B: Backend, C: Control> Handle<B, C> for DomainShow {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainView, Failure> {
        view_of(&context.view().await?, &context.by, &self.name)
    }
}

/// A domain in its present state.
pub(super) fn view_of(view: &View, by: &Actor, name: &str) -> Result<DomainView, Failure> {
    let (name, domain, standing) = info::find(view, by, name)?;
    let info = info::info(view, &Kept::default(), name, domain, standing, info::Hosts::All)?;
    let tld::Place::Registrable { tld, .. } = tld::place(view, &info.name)? else {
        return Err(Refusal::NotServed { name: info.name.to_string() }.into());
    };
    let mark = tld::mark_of(view, &tld, &info.name)?;
    let life = life(view, by, &info.name, &info.domain, &tld.policy)?;
    let domain = info.domain;
    let names = |names: Vec<DomainName>| -> Vec<String> { names.iter().map(ToString::to_string).collect() };
    let attribute = |host: &HostAttribute| {
        let addresses = host.addresses.iter().map(ToString::to_string);
        [host.name.to_string()].into_iter().chain(addresses).collect::<Vec<_>>().join(",")
    };
    Ok(DomainView {
        name: info.name.to_string(),
        roid: info.roid,
        statuses: info.statuses.into_iter().map(str::to_owned).collect(),
        mark: mark.and_then(|mark| mark.kind).map(Into::into),
        sponsor: info.sponsor,
        created: Instant(domain.created),
        creator: info.creator,
        updated: domain.updated.map(Instant),
        updater: info.updater,
        expiry: Instant(domain.expiry),
        registrant: info.registrant,
        contacts: info
            .contacts
            .into_iter()
            .map(|(role, handle)| ContactLink { role: role.into(), handle })
            .collect(),
        name_servers: [names(info.hosts), domain.attributes.iter().map(attribute).collect()].concat(),
        subordinate_hosts: names(info.subordinates),
        ds: domain.ds.iter().map(ds_view).collect(),
        authinfo_set: domain.authinfo.is_some(),
        life,
    })
}

fn ds_view(ds: &dnssec::Ds) -> Ds {
    Ds {
        key_tag: ds.key_tag,
        algorithm: ds.algorithm,
        digest_type: ds.digest_type,
        digest: ds.digest.iter().map(|octet| format!("{octet:02X}")).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hexadecimal_digits_only() {
        assert_eq!(octets("00fFa1"), Some(vec![0, 255, 161]));
        assert_eq!(octets(""), Some(vec![]));
        for bad in ["0", "0g", "+1", "é0", &"0".repeat(130)] {
            assert_eq!(octets(bad), None, "{bad}");
        }
    }
}
