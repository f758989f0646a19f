//! Domains: registering and showing them for the operator.

use super::{
    Context, Handle, NodeControl,
    lifecycle::lifecycle_view,
    password::{no_keys, random},
};
use crate::wire::{
    ApiError, ContactLink, CreateDomain, DateTime, DomainCreated, DomainView, DsRecord, ShowDomain,
};
use registry::{
    Actor, Backend, Command, DomainName, Refusal, Reply,
    billing::PurchaseTerms,
    contact::ContactRole,
    domain,
    domain::{HostAttribute, NameServers, Period, PeriodUnit, SecDns, info},
    tld,
    tld::HostModel,
    types::{
        authinfo::{AuthInfoStrength, NewAuthInfo},
        dnssec,
    },
    view::ViewCache,
};
use storage::View;

impl<B: Backend, C: NodeControl> Handle<B, C> for CreateDomain {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainCreated, ApiError> {
        let authinfo = match &self.authinfo {
            None => NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None },
            Some(secret) => {
                let level = registry::engine::feature_level::current(&context.view().await?)?;
                NewAuthInfo::new(&context.services().keys, level, random()?, secret.expose())
                    .map_err(|_| no_keys())?
            }
        };
        let name_servers = parse_name_servers(&context.view().await?, &self.name, self.name_servers)?;
        let create = domain::DomainCreate {
            name: self.name,
            period: self.years.map(|number| Period { number, unit: PeriodUnit::Year }),
            name_servers,
            registrant: self.registrant,
            contacts: contact_links(self.contacts),
            authinfo,
            secdns: parse_ds_records(&self.ds)?,
            sponsor: Some(self.sponsor),
        };
        let command = Command::DomainCreate(Box::new(create)).with_terms(fee_terms(self.free));
        let written = if self.free {
            context.write_with_reason(&self.reason, command).await?
        } else {
            context.with_reason(&self.reason)?.write(command).await?
        };
        match written {
            (svtrid, Reply::DomainCreated { name, created, expiry, weak_authinfo }) => Ok(DomainCreated {
                svtrid: svtrid.to_string(),
                name,
                created: DateTime(created),
                expiry: DateTime(expiry),
                warning: weak_authinfo.map(|needed| {
                    format!("the authInfo is too easy to guess and was not stored; to set one, {needed}")
                }),
            }),
            (svtrid, other) => Err(ApiError::unexpected_reply(svtrid, &other)),
        }
    }
}

/// The terms of a purchase that the operator makes for a registrar.
pub(super) fn fee_terms(waive_fee: bool) -> PurchaseTerms {
    PurchaseTerms { waives_fee: waive_fee, ..PurchaseTerms::default() }
}

/// Converts name servers to the form that the domain's TLD accepts. Host attributes may have addresses after the name,
/// separated by commas.
pub(super) fn parse_name_servers(
    view: &View,
    domain: &str,
    servers: Vec<String>,
) -> Result<NameServers, ApiError> {
    let place = DomainName::parse(domain).ok().map(|name| tld::locate(view, &name)).transpose()?;
    let Some(tld::NameLocation::Registrable { tld, .. }) = place else {
        return Ok(NameServers::Objects(servers));
    };
    if tld.policy.hosts == HostModel::Objects {
        return Ok(NameServers::Objects(servers));
    }
    let attribute = |text: &String| {
        let mut parts = text.split(',');
        let name = parts.next().unwrap_or_default().to_owned();
        let bad = || ApiError::bad_request("address", format!("{text:?} is not NAME,ADDRESS,ADDRESS"));
        let addresses = parts.map(|part| part.parse().map_err(|_| bad())).collect::<Result<_, _>>()?;
        Ok((name, addresses))
    };
    Ok(NameServers::Attributes(servers.iter().map(attribute).collect::<Result<_, ApiError>>()?))
}

/// Converts contacts to roles and handles.
pub(super) fn contact_links(contacts: Vec<ContactLink>) -> Vec<(ContactRole, String)> {
    contacts.into_iter().map(|link| (link.role.into(), link.handle)).collect()
}

pub(super) fn parse_ds_records(ds: &[DsRecord]) -> Result<SecDns, ApiError> {
    Ok(SecDns { ds: ds.iter().map(parse_ds).collect::<Result<_, _>>()?, ..SecDns::default() })
}

fn parse_ds(ds: &DsRecord) -> Result<dnssec::Ds, ApiError> {
    let digest = decode_hex(&ds.digest).ok_or_else(|| {
        ApiError::bad_request("ds_digest", format!("the digest of DS {} is not hexadecimal", ds.key_tag))
    })?;
    Ok(dnssec::Ds {
        key_tag: ds.key_tag,
        algorithm: ds.algorithm,
        digest_type: ds.digest_type,
        digest: digest.into(),
    })
}

/// Parses hexadecimal digits, at most 64 bytes.
pub(super) fn decode_hex(digits: &str) -> Option<Vec<u8>> {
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

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowDomain {
    async fn handle(self, context: &Context<B, C>) -> Result<DomainView, ApiError> {
        domain_view(&context.view().await?, &context.actor, &self.name)
    }
}

/// A domain in its present state.
pub(super) fn domain_view(view: &View, by: &Actor, name: &str) -> Result<DomainView, ApiError> {
    let (name, domain, visibility) = info::find(view, by, name)?;
    let info = info::info(view, &ViewCache::default(), name, domain, visibility, info::HostsFilter::All)?;
    let tld::NameLocation::Registrable { tld, .. } = tld::locate(view, &info.name)? else {
        return Err(Refusal::NotServed { name: info.name.to_string() }.into());
    };
    let mark = tld::label_entry(view, &tld, &info.name)?;
    let lifecycle = lifecycle_view(view, by, &info.name, &info.domain, &tld.policy)?;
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
        created: DateTime(domain.created),
        creator: info.creator,
        updated: domain.updated.map(DateTime),
        updater: info.updater,
        expiry: DateTime(domain.expiry),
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
        life: lifecycle,
    })
}

fn ds_view(ds: &dnssec::Ds) -> DsRecord {
    DsRecord {
        key_tag: ds.key_tag,
        algorithm: ds.algorithm,
        digest_type: ds.digest_type,
        digest: ds.digest.iter().map(|byte| format!("{byte:02X}")).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decodes_only_hexadecimal_digits() {
        assert_eq!(decode_hex("00fFa1"), Some(vec![0, 255, 161]));
        assert_eq!(decode_hex(""), Some(vec![]));
        for bad in ["0", "0g", "+1", "é0", &"0".repeat(130)] {
            assert_eq!(decode_hex(bad), None, "{bad}");
        }
    }
}
