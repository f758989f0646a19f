//! Domains: registering and showing them for the operator.

use super::{DateTime, LifecycleView, Operation, ReservationKind, Secret};
use registry::contact;
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

/// The role of a contact other than the registrant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ContactType {
    Admin,
    Billing,
    Tech,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ContactLink {
    pub role: ContactType,
    pub handle: String,
}

/// A DS record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DsRecord {
    pub key_tag: u16,
    pub algorithm: u8,
    pub digest_type: u8,
    /// Hexadecimal digits.
    pub digest: String,
}

/// Registers a domain for a registrar. The name may be reserved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CreateDomain {
    pub name: String,
    /// The registrar that will sponsor it, by clID.
    pub sponsor: String,
    /// 1 to 10.
    #[serde(default)]
    pub years: Option<u16>,
    #[serde(default)]
    pub registrant: Option<String>,
    #[serde(default)]
    pub contacts: Vec<ContactLink>,
    /// In a TLD without host objects, addresses may follow the name: `NAME,ADDRESS,ADDRESS`.
    #[serde(default)]
    pub name_servers: Vec<String>,
    #[serde(default)]
    pub ds: Vec<DsRecord>,
    /// `None`: unset, which prevents transfers (RFC 9154).
    #[serde(default)]
    pub authinfo: Option<Secret>,
    /// Whether the sponsor pays nothing. This needs a reason.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub free: bool,
    /// For the journal and the registrar; may be empty.
    #[serde(default)]
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainCreated {
    pub svtrid: String,
    pub name: String,
    pub created: DateTime,
    pub expiry: DateTime,
    /// Set if the authInfo was too weak to be stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowDomain {
    pub name: String,
}

/// A domain with everything except the authInfo, which nobody can see.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainView {
    pub name: String,
    pub roid: String,
    pub statuses: Vec<String>,
    /// Whether the label is reserved or blocked for new registrations.
    pub mark: Option<ReservationKind>,
    pub sponsor: String,
    pub created: DateTime,
    pub creator: Option<String>,
    pub updated: Option<DateTime>,
    pub updater: Option<String>,
    pub expiry: DateTime,
    pub registrant: Option<String>,
    pub contacts: Vec<ContactLink>,
    pub name_servers: Vec<String>,
    /// Its subordinate hosts.
    pub subordinate_hosts: Vec<String>,
    pub ds: Vec<DsRecord>,
    pub authinfo_set: bool,
    pub life: LifecycleView,
}

impl Operation for CreateDomain {
    const NAME: &'static str = "domain/create";
    type Reply = DomainCreated;
}

impl Operation for ShowDomain {
    const NAME: &'static str = "domain/show";
    type Reply = DomainView;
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

impl fmt::Display for ContactType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        contact::ContactRole::from(*self).fmt(f)
    }
}

impl FromStr for ContactType {
    type Err = &'static str;

    fn from_str(s: &str) -> Result<ContactType, Self::Err> {
        match s {
            "admin" => Ok(ContactType::Admin),
            "billing" => Ok(ContactType::Billing),
            "tech" => Ok(ContactType::Tech),
            _ => Err("a contact type is admin, billing or tech"),
        }
    }
}

/// `tech=sh8013`.
impl FromStr for ContactLink {
    type Err = &'static str;

    fn from_str(s: &str) -> Result<ContactLink, Self::Err> {
        let (role, handle) = s.split_once('=').ok_or("a contact reads TYPE=HANDLE, such as tech=sh8013")?;
        Ok(ContactLink { role: role.parse()?, handle: handle.to_owned() })
    }
}

/// `12345 13 2 49FD46E6…`, as in a zone file.
impl fmt::Display for DsRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {} {}", self.key_tag, self.algorithm, self.digest_type, self.digest)
    }
}

impl FromStr for DsRecord {
    type Err = &'static str;

    fn from_str(s: &str) -> Result<DsRecord, Self::Err> {
        const FORM: &str = "a DS reads \"KEYTAG ALGORITHM DIGESTTYPE DIGEST\", as in a zone file";
        let mut words = s.split_whitespace();
        let mut word = || words.next().ok_or(FORM);
        let key_tag = word()?.parse().map_err(|_| FORM)?;
        let algorithm = word()?.parse().map_err(|_| FORM)?;
        let digest_type = word()?.parse().map_err(|_| FORM)?;
        // A zone file may break the digest into several words.
        let digest: String = words.collect();
        if digest.is_empty() {
            return Err(FORM);
        }
        Ok(DsRecord { key_tag, algorithm, digest_type, digest })
    }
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
}
