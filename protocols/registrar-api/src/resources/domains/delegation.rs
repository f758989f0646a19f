//! The name servers and the DNSSEC records of a domain.

use crate::{call::Call, problem::Problem, values::Name};
use base64::{Engine, engine::general_purpose::STANDARD};
use registry::{
    CommandField, Refusal,
    domain::NameServers,
    tld::{HostModel, NameLocation},
    types::dnssec::{DnsKey, Ds, parse_hex},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, net::IpAddr};
use storage::View;

/// A name with its glue.
pub(super) type NameServer = (String, Vec<IpAddr>);

pub(super) fn with_glue(
    names: &[Name],
    glue: &BTreeMap<Name, Vec<IpAddr>>,
) -> Result<Vec<NameServer>, Problem> {
    if let Some(Name(name)) = glue.keys().find(|name| !names.contains(name)) {
        return Err(Problem::invalid("glue", format!("{name} has glue, but is not in name_servers")));
    }
    Ok(names.iter().map(|name| (name.0.clone(), glue.get(name).cloned().unwrap_or_default())).collect())
}

/// Name servers in the form that the domain's TLD takes.
pub(super) fn name_servers(
    call: &Call,
    view: &View,
    domain: &str,
    servers: Vec<NameServer>,
) -> Result<NameServers, Problem> {
    if servers.is_empty() {
        return Ok(NameServers::default());
    }
    let has_attributes = match call.cache().tlds(view)?.locate(&CommandField::Object.parse_name(domain)?) {
        NameLocation::Registrable { tld, .. } => tld.policy.hosts == HostModel::Attributes,
        NameLocation::Foreign => return Err(Refusal::NotServed { name: domain.to_owned() }.into()),
        _ => false,
    };
    // In a TLD with host objects, the rule turns glue into hosts.
    Ok(match has_attributes || servers.iter().any(|(_, glue)| !glue.is_empty()) {
        true => NameServers::Attributes(servers),
        false => NameServers::Objects(servers.into_iter().map(|(name, _)| name).collect()),
    })
}

/// DNSSEC records (RFC 5910). A TLD takes either `ds` or `keys`; from keys it computes the DS records.
#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct Dnssec {
    pub ds: Vec<DsRecord>,
    pub keys: Vec<KeyRecord>,
}

/// A DS record (RFC 4034 section 5).
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct DsRecord {
    key_tag: u16,
    algorithm: u8,
    digest_type: u8,
    /// In hexadecimal.
    digest: String,
}

impl DsRecord {
    pub fn new(ds: &Ds) -> DsRecord {
        DsRecord {
            key_tag: ds.key_tag,
            algorithm: ds.algorithm,
            digest_type: ds.digest_type,
            digest: ds.digest_hex(),
        }
    }

    pub fn parse_all(records: &[DsRecord]) -> Result<Vec<Ds>, Problem> {
        records.iter().map(DsRecord::parse).collect()
    }

    fn parse(&self) -> Result<Ds, Problem> {
        let digest = parse_hex(&self.digest)
            .ok_or_else(|| Problem::invalid("dnssec", "the digest of a DS record must be hexadecimal"))?;
        Ok(Ds {
            key_tag: self.key_tag,
            algorithm: self.algorithm,
            digest_type: self.digest_type,
            digest: digest.into(),
        })
    }
}

/// A DNSKEY record (RFC 4034 section 2).
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct KeyRecord {
    flags: u16,
    protocol: u8,
    algorithm: u8,
    /// In Base64.
    public_key: String,
}

impl KeyRecord {
    pub fn new(key: &DnsKey) -> KeyRecord {
        KeyRecord {
            flags: key.flags,
            protocol: key.protocol,
            algorithm: key.algorithm,
            public_key: STANDARD.encode(&key.key),
        }
    }

    pub fn parse_all(records: &[KeyRecord]) -> Result<Vec<DnsKey>, Problem> {
        records.iter().map(KeyRecord::parse).collect()
    }

    fn parse(&self) -> Result<DnsKey, Problem> {
        let key = STANDARD.decode(self.public_key.split_whitespace().collect::<String>());
        let key =
            key.map_err(|_| Problem::invalid("dnssec", "the public_key of a DNSKEY record must be Base64"))?;
        Ok(DnsKey { flags: self.flags, protocol: self.protocol, algorithm: self.algorithm, key: key.into() })
    }
}
