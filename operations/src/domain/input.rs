//! The contacts, name servers and DS records in a request, and their conversion for the registry's commands.

use crate::{ApiError, api_error::ParseFieldError};
use registry::{
    DomainName,
    billing::PurchaseTerms,
    contact::{self, ContactRole},
    domain::{NameServers, SecDns},
    tld::{self, HostModel},
    types::{
        dnssec, idn,
        pasted_record::{self, PastedRecord},
    },
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};
use storage::View;
use words::words;

words! {
    /// The role of a contact other than the registrant.
    #[derive(Serialize, Deserialize, JsonSchema)]
    #[serde(rename_all = "lowercase")]
    pub enum ContactType {
        Admin = "admin",
        Billing = "billing",
        Tech = "tech",
    }
    impl FromStr: ParseFieldError = |_| ParseFieldError::ContactType;
}

impl From<contact::ContactRole> for ContactType {
    fn from(role: contact::ContactRole) -> ContactType {
        match role {
            contact::ContactRole::Admin => ContactType::Admin,
            contact::ContactRole::Billing => ContactType::Billing,
            contact::ContactRole::Tech => ContactType::Tech,
        }
    }
}

impl From<ContactType> for contact::ContactRole {
    fn from(role: ContactType) -> contact::ContactRole {
        match role {
            ContactType::Admin => contact::ContactRole::Admin,
            ContactType::Billing => contact::ContactRole::Billing,
            ContactType::Tech => contact::ContactRole::Tech,
        }
    }
}

/// A contact of a domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ContactLink {
    /// What the contact is for.
    pub role: ContactType,
    /// The contact's ID.
    pub handle: String,
}

/// `tech=sh8013`.
impl FromStr for ContactLink {
    type Err = ParseFieldError;

    fn from_str(s: &str) -> Result<ContactLink, Self::Err> {
        let (role, handle) = s.split_once('=').ok_or(ParseFieldError::ContactLink)?;
        Ok(ContactLink { role: role.parse()?, handle: handle.to_owned() })
    }
}

/// A DS record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DsRecord {
    /// The key tag of the DNSKEY.
    pub key_tag: u16,
    /// The number of the key's algorithm, such as 13.
    pub algorithm: u8,
    /// The number of the digest algorithm, such as 2 for SHA-256.
    pub digest_type: u8,
    /// The digest in hexadecimal.
    pub digest: String,
    /// The domain that the record was made for. If it is given, another domain refuses the record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
}

/// `12345 13 2 49FD46E6…`, as in a zone file.
impl fmt::Display for DsRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {} {}", self.key_tag, self.algorithm, self.digest_type, self.digest)
    }
}

impl FromStr for DsRecord {
    type Err = ParseFieldError;

    fn from_str(s: &str) -> Result<DsRecord, Self::Err> {
        let PastedRecord { owner, data } = pasted_record::ds(s).ok_or(ParseFieldError::DsRecord)?;
        Ok(DsRecord {
            key_tag: data.key_tag,
            algorithm: data.algorithm,
            digest_type: data.digest_type,
            digest: data.digest_hex(),
            owner,
        })
    }
}

/// The terms of a purchase that the operator makes for a registrar.
pub(crate) fn fee_terms(waive_fee: bool) -> PurchaseTerms {
    PurchaseTerms { waives_fee: waive_fee, ..PurchaseTerms::default() }
}

/// Converts name servers to the form that the domain's TLD accepts. Host attributes may have addresses after the name,
/// separated by commas.
pub(crate) fn parse_name_servers(
    view: &View,
    domain: &str,
    servers: Vec<String>,
) -> Result<NameServers, ApiError> {
    let location = DomainName::parse(domain).ok().map(|name| tld::locate(view, &name)).transpose()?;
    let Some(tld::NameLocation::Registrable { tld, .. }) = location else {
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
pub(crate) fn contact_links(contacts: Vec<ContactLink>) -> Vec<(ContactRole, String)> {
    contacts.into_iter().map(|link| (link.role.into(), link.handle)).collect()
}

pub(crate) fn parse_ds_records(ds: &[DsRecord]) -> Result<SecDns, ApiError> {
    Ok(SecDns { ds: ds.iter().map(parse_ds).collect::<Result<_, _>>()?, ..SecDns::default() })
}

/// The DS records and keys of a domain. A record of another domain would make it fail validation, and is refused.
pub(crate) fn parse_dnssec(domain: &str, ds: &[DsRecord], keys: &[String]) -> Result<SecDns, ApiError> {
    let unreadable = || {
        ApiError::bad_request("dnskey", "a DNSKEY reads \"FLAGS PROTOCOL ALGORITHM KEY\", as in a zone file")
    };
    let keys: Vec<_> =
        keys.iter().map(|text| pasted_record::key(text).ok_or_else(unreadable)).collect::<Result<_, _>>()?;

    let owners = ds.iter().map(|ds| &ds.owner).chain(keys.iter().map(|key| &key.owner));
    let other = owners.flatten().find(|owner| idn::pasted_name(owner) != idn::pasted_name(domain));
    if let Some(other) = other {
        return Err(ApiError::bad_request(
            "record_owner",
            format!("the record is for {other:?}, not for {domain}"),
        ));
    }
    Ok(SecDns { keys: keys.into_iter().map(|key| key.data).collect(), ..parse_ds_records(ds)? })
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
pub(crate) fn decode_hex(digits: &str) -> Option<Vec<u8>> {
    dnssec::parse_hex(digits).filter(|bytes| bytes.len() <= 64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_a_ds_record_as_in_a_zone_file() {
        let ds: DsRecord = "12345 13 2 49FD46E6 C4B45C55".parse().unwrap();
        assert_eq!(ds.to_string(), "12345 13 2 49FD46E6C4B45C55");
        for bad in ["", "12345 13 2", "66000 13 2 49", "a 13 2 49", "1 300 2 49"] {
            assert!(bad.parse::<DsRecord>().is_err(), "{bad}");
        }
    }

    #[test]
    fn decodes_only_hexadecimal_digits() {
        assert_eq!(decode_hex("00fFa1"), Some(vec![0, 255, 161]));
        assert_eq!(decode_hex(""), Some(vec![]));
        for bad in ["0", "0g", "+1", "é0", &"0".repeat(130)] {
            assert_eq!(decode_hex(bad), None, "{bad}");
        }
    }
}
