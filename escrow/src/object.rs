//! The objects of a registry, independent of the file format. Registrars and contacts are named by their identifiers.

use crate::Time;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The kinds of objects, in the order in which a registry can take them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    Registrar,
    Reserved,
    Contact,
    Host,
    Domain,
}

impl Kind {
    pub const ALL: [Kind; 5] = [Kind::Registrar, Kind::Reserved, Kind::Contact, Kind::Host, Kind::Domain];

    /// Several of them.
    pub fn plural(self) -> &'static str {
        match self {
            Kind::Registrar => "registrars",
            Kind::Reserved => "reserved names",
            Kind::Contact => "contacts",
            Kind::Host => "hosts",
            Kind::Domain => "domains",
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Kind::Registrar => "registrar",
            Kind::Reserved => "reserved name",
            Kind::Contact => "contact",
            Kind::Host => "host",
            Kind::Domain => "domain",
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Object {
    Registrar(Box<Registrar>),
    Reserved(Reserved),
    Contact(Box<Contact>),
    Host(Box<Host>),
    Domain(Box<Domain>),
}

impl Object {
    pub fn kind(&self) -> Kind {
        match self {
            Object::Registrar(_) => Kind::Registrar,
            Object::Reserved(_) => Kind::Reserved,
            Object::Contact(_) => Kind::Contact,
            Object::Host(_) => Kind::Host,
            Object::Domain(_) => Kind::Domain,
        }
    }

    /// Its name, in lower case: by this it is the same object.
    pub fn name(&self) -> String {
        let name = match self {
            Object::Registrar(registrar) => &registrar.id,
            Object::Reserved(reserved) => &reserved.name,
            Object::Contact(contact) => &contact.id,
            Object::Host(host) => &host.name,
            Object::Domain(domain) => &domain.name,
        };
        name.trim_end_matches('.').to_ascii_lowercase()
    }
}

/// What contacts, hosts and domains have in common.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Past {
    pub roid: Option<String>,
    /// The sponsor.
    pub registrar: String,
    pub creator: Option<String>,
    pub created: Option<Time>,
    pub updater: Option<String>,
    pub updated: Option<Time>,
    pub transferred: Option<Time>,
    pub transfer: Option<Transfer>,
    /// The statuses that somebody set.
    pub statuses: Vec<String>,
    /// The statuses that follow from everything else, such as `ok` and `linked`.
    pub computed: Vec<String>,
}

/// The most recent transfer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    /// `trStatus` of RFC 5730.
    pub status: String,
    pub gaining: String,
    pub requested: Time,
    /// Who must answer, or did.
    pub acting: String,
    pub action: Time,
    pub expiry: Option<Time>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Registrar {
    pub id: String,
    pub name: String,
    pub iana_id: Option<u32>,
    /// `ok`, `readonly` or `terminated`.
    pub status: Option<String>,
    pub address: Option<Address>,
    pub phone: Option<String>,
    pub fax: Option<String>,
    pub email: Option<String>,
    pub url: Option<String>,
    pub whois_server: Option<String>,
    pub rdap_url: Option<String>,
    pub abuse_email: Option<String>,
    pub abuse_phone: Option<String>,
    pub created: Option<Time>,
    pub updated: Option<Time>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Address {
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
pub struct Reserved {
    pub name: String,
    /// `reserved`, `blocked` or `token`; empty: free, at another price.
    pub state: String,
    pub note: Option<String>,
    pub class: Option<String>,
    pub created: Option<Time>,
}

/// A person or an organisation. Its texts are personal data, so `Debug` shows none.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contact {
    pub id: String,
    pub past: Past,
    pub postal: Vec<Postal>,
    pub voice: Option<Phone>,
    pub fax: Option<Phone>,
    pub email: String,
    pub disclose: Option<Disclose>,
    /// `natural`, `legal` or `sole`: what kind of person it is. Deposits have no place for it.
    pub kind: Option<String>,
    pub authinfo: Option<String>,
}

impl fmt::Debug for Contact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Contact").field("id", &self.id).field("past", &self.past).finish_non_exhaustive()
    }
}

/// Shows no personal data.
impl fmt::Debug for Postal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Postal(local: {})", self.is_local)
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Postal {
    /// Whether it may have any script (`loc`), or only ASCII (`int`).
    pub is_local: bool,
    pub name: String,
    pub org: Option<String>,
    pub address: Address,
}

/// Shows no personal data.
impl fmt::Debug for Phone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Phone({} digits)", self.number.len())
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Phone {
    pub number: String,
    pub extension: Option<String>,
}

/// Which elements of a contact its registrar wants shown or hidden (RFC 5733 section 2.9).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disclose {
    pub show: bool,
    /// `name_int`, `org_loc`, `voice` and so on.
    pub items: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Host {
    pub name: String,
    pub past: Past,
    pub addresses: Vec<String>,
}

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Domain {
    pub name: String,
    pub past: Past,
    pub expiry: Option<Time>,
    pub registrant: Option<String>,
    /// (`admin`, `billing` or `tech`; identifier)
    pub contacts: Vec<(String, String)>,
    /// Names of host objects.
    pub hosts: Vec<String>,
    /// Name servers that are no objects.
    pub attributes: Vec<Attribute>,
    pub ds: Vec<Ds>,
    pub keys: Vec<Key>,
    pub rgp: Vec<Rgp>,
    /// The price class in which it was bought.
    pub class: Option<String>,
    pub authinfo: Option<String>,
}

/// Shows no authInfo.
impl fmt::Debug for Domain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Domain {
            name,
            past,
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
        write!(f, "Domain({name} {expiry:?} {links:?} {ds:?} {keys:?} {rgp:?} {class:?} {past:?})")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attribute {
    pub name: String,
    pub addresses: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ds {
    pub key_tag: u16,
    pub algorithm: u8,
    pub digest_type: u8,
    /// Hexadecimal, in upper case.
    pub digest: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Key {
    pub flags: u16,
    pub protocol: u8,
    pub algorithm: u8,
    /// Base64.
    pub key: String,
}

/// A period of RFC 3915. Deposits have no place for its end, so it is in the free text of the status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rgp {
    /// `addPeriod`, `redemptionPeriod` and so on.
    pub status: String,
    pub until: Option<Time>,
    /// How many years a delete takes back.
    pub years: Option<u8>,
}
