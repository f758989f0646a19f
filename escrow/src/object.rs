//! The objects of a registry, independent of the file format. Registrars and contacts are named by their identifiers.

use crate::RecordTime;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The kinds of objects, in the order in which a registry can take them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RecordKind {
    Registrar,
    Reserved,
    Contact,
    Host,
    Domain,
}

impl RecordKind {
    pub const ALL: [RecordKind; 5] = [
        RecordKind::Registrar,
        RecordKind::Reserved,
        RecordKind::Contact,
        RecordKind::Host,
        RecordKind::Domain,
    ];

    /// Several of them.
    pub fn plural(self) -> &'static str {
        match self {
            RecordKind::Registrar => "registrars",
            RecordKind::Reserved => "reserved names",
            RecordKind::Contact => "contacts",
            RecordKind::Host => "hosts",
            RecordKind::Domain => "domains",
        }
    }
}

impl fmt::Display for RecordKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            RecordKind::Registrar => "registrar",
            RecordKind::Reserved => "reserved name",
            RecordKind::Contact => "contact",
            RecordKind::Host => "host",
            RecordKind::Domain => "domain",
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ObjectRecord {
    Registrar(Box<RegistrarRecord>),
    Reserved(ReservedRecord),
    Contact(Box<ContactRecord>),
    Host(Box<HostRecord>),
    Domain(Box<DomainRecord>),
}

impl ObjectRecord {
    pub fn kind(&self) -> RecordKind {
        match self {
            ObjectRecord::Registrar(_) => RecordKind::Registrar,
            ObjectRecord::Reserved(_) => RecordKind::Reserved,
            ObjectRecord::Contact(_) => RecordKind::Contact,
            ObjectRecord::Host(_) => RecordKind::Host,
            ObjectRecord::Domain(_) => RecordKind::Domain,
        }
    }

    /// Its name, in lower case: by this it is the same object.
    pub fn name(&self) -> String {
        let name = match self {
            ObjectRecord::Registrar(registrar) => &registrar.id,
            ObjectRecord::Reserved(reserved) => &reserved.name,
            ObjectRecord::Contact(contact) => &contact.id,
            ObjectRecord::Host(host) => &host.name,
            ObjectRecord::Domain(domain) => &domain.name,
        };
        name.trim_end_matches('.').to_ascii_lowercase()
    }
}

/// What contacts, hosts and domains have in common.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordMeta {
    pub roid: Option<String>,
    /// The sponsor.
    pub registrar: String,
    pub creator: Option<String>,
    pub created: Option<RecordTime>,
    pub updater: Option<String>,
    pub updated: Option<RecordTime>,
    pub transferred: Option<RecordTime>,
    pub transfer: Option<TransferRecord>,
    /// The statuses that somebody set.
    pub statuses: Vec<String>,
    /// The statuses that follow from everything else, such as `ok` and `linked`.
    pub computed: Vec<String>,
}

/// The most recent transfer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransferRecord {
    /// `trStatus` of RFC 5730.
    pub status: String,
    pub gaining: String,
    pub requested: RecordTime,
    /// Who must answer, or did.
    pub acting: String,
    pub action: RecordTime,
    pub expiry: Option<RecordTime>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarRecord {
    pub id: String,
    pub name: String,
    pub iana_id: Option<u32>,
    /// `ok`, `readonly` or `terminated`.
    pub status: Option<String>,
    pub address: Option<AddressRecord>,
    pub phone: Option<String>,
    pub fax: Option<String>,
    pub email: Option<String>,
    pub url: Option<String>,
    pub whois_server: Option<String>,
    pub rdap_url: Option<String>,
    pub abuse_email: Option<String>,
    pub abuse_phone: Option<String>,
    pub created: Option<RecordTime>,
    pub updated: Option<RecordTime>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddressRecord {
    /// At most three lines.
    pub street: Vec<String>,
    pub city: String,
    pub state: Option<String>,
    pub postal_code: Option<String>,
    /// ISO 3166-1, two letters.
    pub country: String,
}

/// A name that can't be registered, or only in a certain way.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReservedRecord {
    pub name: String,
    /// `reserved`, `blocked` or `token`; empty: free, at another price.
    pub state: String,
    pub note: Option<String>,
    pub class: Option<String>,
    pub created: Option<RecordTime>,
}

/// An individual or an organisation. Its texts are personal data, so `Debug` shows none.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactRecord {
    pub id: String,
    pub past: RecordMeta,
    pub postal: Vec<PostalRecord>,
    pub voice: Option<PhoneRecord>,
    pub fax: Option<PhoneRecord>,
    pub email: String,
    pub disclose: Option<DiscloseRecord>,
    /// `natural`, `legal` or `sole`: the contact's legal form. Deposits have no field for it.
    pub kind: Option<String>,
    pub authinfo: Option<String>,
}

impl fmt::Debug for ContactRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Contact").field("id", &self.id).field("past", &self.past).finish_non_exhaustive()
    }
}

/// Shows no personal data.
impl fmt::Debug for PostalRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Postal(local: {})", self.is_local)
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostalRecord {
    /// Whether it may have any script (`loc`), or only ASCII (`int`).
    pub is_local: bool,
    pub name: String,
    pub org: Option<String>,
    pub address: AddressRecord,
}

/// Shows no personal data.
impl fmt::Debug for PhoneRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Phone({} digits)", self.number.len())
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PhoneRecord {
    pub number: String,
    pub extension: Option<String>,
}

/// Which elements of a contact its registrar wants shown or hidden (RFC 5733 section 2.9).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiscloseRecord {
    pub show: bool,
    /// `name_int`, `org_loc`, `voice` and so on.
    pub items: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostRecord {
    pub name: String,
    pub past: RecordMeta,
    pub addresses: Vec<String>,
}

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainRecord {
    pub name: String,
    pub past: RecordMeta,
    pub expiry: Option<RecordTime>,
    pub registrant: Option<String>,
    /// (`admin`, `billing` or `tech`; identifier)
    pub contacts: Vec<(String, String)>,
    /// Names of host objects.
    pub hosts: Vec<String>,
    /// Name servers that are no objects.
    pub attributes: Vec<HostAttrRecord>,
    pub ds: Vec<DsDataRecord>,
    pub keys: Vec<KeyDataRecord>,
    pub rgp: Vec<RgpRecord>,
    /// The price class in which it was bought.
    pub class: Option<String>,
    pub authinfo: Option<String>,
}

/// Shows no authInfo.
impl fmt::Debug for DomainRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let DomainRecord {
            name,
            past: meta,
            expiry,
            registrant,
            contacts,
            hosts,
            attributes,
            ds,
            keys,
            rgp,
            class,
            authinfo: _,
        } = self;
        let links = (registrant, contacts, hosts, attributes);
        write!(f, "Domain({name} {expiry:?} {links:?} {ds:?} {keys:?} {rgp:?} {class:?} {meta:?})")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostAttrRecord {
    pub name: String,
    pub addresses: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DsDataRecord {
    pub key_tag: u16,
    pub algorithm: u8,
    pub digest_type: u8,
    /// Hexadecimal, in upper case.
    pub digest: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyDataRecord {
    pub flags: u16,
    pub protocol: u8,
    pub algorithm: u8,
    /// Base64.
    pub key: String,
}

/// A period of RFC 3915. Deposits have no field for its end, so it is in the free text of the status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RgpRecord {
    /// `addPeriod`, `redemptionPeriod` and so on.
    pub status: String,
    pub until: Option<RecordTime>,
    /// How many years a delete takes back.
    pub years: Option<u8>,
}
