//! The objects of a registry, independent of the file format. Registrars and contacts are named by their identifiers.

use crate::RecordTime;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use words::words;

words! {
    /// The kinds of objects, in the order in which a registry can take them.
    #[derive(Serialize, Deserialize, JsonSchema)]
    #[serde(rename_all = "lowercase")]
    pub enum RecordKind {
        Registrar = "registrar" => "registrars",
        Reserved = "reserved name" => "reserved names",
        Contact = "contact" => "contacts",
        Host = "host" => "hosts",
        Domain = "domain" => "domains",
    }
    /// Several of them.
    pub fn plural;
}

/// An object of a registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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

    /// By this it is the same object: its [`canonical_name`], or its identifier in lower case.
    pub fn name(&self) -> String {
        match self.kind() {
            RecordKind::Registrar | RecordKind::Contact => self.written_name().to_ascii_lowercase(),
            RecordKind::Reserved | RecordKind::Host | RecordKind::Domain => {
                canonical_name(self.written_name())
            }
        }
    }

    pub(crate) fn written_name(&self) -> &str {
        match self {
            ObjectRecord::Registrar(registrar) => &registrar.id,
            ObjectRecord::Reserved(reserved) => &reserved.name,
            ObjectRecord::Contact(contact) => &contact.id,
            ObjectRecord::Host(host) => &host.name,
            ObjectRecord::Domain(domain) => &domain.name,
        }
    }
}

/// The one form in which the names of files are compared and imported: A-labels in lower case, without the dot of the
/// root. A text that is no name stays recognizable, for the refusal that quotes it.
pub fn canonical_name(text: &str) -> String {
    if !text.is_ascii()
        && let Ok(name) = registry::types::idn::parse_name(text)
    {
        return name.to_string();
    }
    text.strip_suffix('.').filter(|rest| !rest.ends_with('.')).unwrap_or(text).to_ascii_lowercase()
}

/// What contacts, hosts and domains have in common.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RecordMeta {
    /// The repository object identifier.
    pub roid: Option<String>,
    /// The clID of the sponsor.
    pub registrar: String,
    /// The clID of the registrar that created it.
    pub creator: Option<String>,
    /// When it was created.
    pub created: Option<RecordTime>,
    /// The clID of the registrar that last changed it.
    pub updater: Option<String>,
    /// When it was last changed.
    pub updated: Option<RecordTime>,
    /// When it was last transferred.
    pub transferred: Option<RecordTime>,
    /// The most recent transfer.
    pub transfer: Option<TransferRecord>,
    /// The statuses that somebody set.
    pub statuses: Vec<String>,
    /// The statuses that follow from everything else, such as `ok` and `linked`.
    pub computed: Vec<String>,
}

/// The most recent transfer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TransferRecord {
    /// `trStatus` of RFC 5730.
    pub status: String,
    /// The clID of the registrar that requested it.
    pub gaining: String,
    /// When it was requested.
    pub requested: RecordTime,
    /// Who must answer, or did.
    pub acting: String,
    /// The deadline of a pending transfer, or when it ended.
    pub action: RecordTime,
    /// The domain's expiry after the transfer.
    pub expiry: Option<RecordTime>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RegistrarRecord {
    /// The clID.
    pub id: String,
    /// The public name.
    pub name: String,
    /// Its IANA registrar ID.
    pub iana_id: Option<u32>,
    /// `ok`, `readonly` or `terminated`.
    pub status: Option<String>,
    /// The postal address.
    pub address: Option<AddressRecord>,
    /// The phone number.
    pub phone: Option<String>,
    /// The fax number.
    pub fax: Option<String>,
    /// The email address.
    pub email: Option<String>,
    /// Its website.
    pub url: Option<String>,
    /// The host name of its WHOIS server.
    pub whois_server: Option<String>,
    /// The base URL of its RDAP service.
    pub rdap_url: Option<String>,
    /// The email address for abuse reports.
    pub abuse_email: Option<String>,
    /// The phone number for abuse reports.
    pub abuse_phone: Option<String>,
    /// When it was created.
    pub created: Option<RecordTime>,
    /// When it was last changed.
    pub updated: Option<RecordTime>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddressRecord {
    /// At most three lines.
    pub street: Vec<String>,
    /// The city or town of the address.
    pub city: String,
    /// The state or province.
    pub state: Option<String>,
    /// The postal code.
    pub postal_code: Option<String>,
    /// ISO 3166-1, two letters.
    pub country: String,
}

/// A name that can't be registered, or only in a certain way.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReservedRecord {
    /// The domain name, with its TLD.
    pub name: String,
    /// `reserved`, `blocked` or `token`; empty: free, at another price.
    pub state: String,
    /// A note for staff.
    pub note: Option<String>,
    /// Its price class.
    pub class: Option<String>,
    /// When it was created.
    pub created: Option<RecordTime>,
    /// Only for an internationalized name. Imports ignore it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub idn: Option<IdnRecord>,
}

/// An individual or an organisation. Its texts are personal data, so `Debug` shows none.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ContactRecord {
    /// The contact ID.
    pub id: String,
    /// Its ROID, sponsor, dates and statuses.
    pub past: RecordMeta,
    /// One or two forms of name and address.
    pub postal: Vec<PostalRecord>,
    /// The phone number.
    pub voice: Option<PhoneRecord>,
    /// The fax number.
    pub fax: Option<PhoneRecord>,
    /// The email address.
    pub email: String,
    /// What its registrar wants shown or hidden.
    pub disclose: Option<DiscloseRecord>,
    /// `natural`, `legal` or `sole`: the contact's legal form. Deposits have no field for it.
    pub kind: Option<String>,
    /// `personal` or `business`. Deposits have no field for it either.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity_type: Option<String>,
    /// The identity or company number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity_number: Option<String>,
    /// The transfer secret.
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

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PostalRecord {
    /// Whether it may have any script (`loc`), or only ASCII (`int`).
    pub is_local: bool,
    /// The name of the individual or role.
    pub name: String,
    /// The organisation.
    pub org: Option<String>,
    /// The postal address.
    pub address: AddressRecord,
}

/// Shows no personal data.
impl fmt::Debug for PhoneRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Phone({} digits)", self.number.len())
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PhoneRecord {
    /// Such as `+31.201234567`.
    pub number: String,
    /// The telephone extension.
    pub extension: Option<String>,
}

/// Which elements of a contact its registrar wants shown or hidden (RFC 5733 section 2.9).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DiscloseRecord {
    /// Whether the items are shown or hidden.
    pub show: bool,
    /// `name_int`, `org_loc`, `voice` and so on.
    pub items: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HostRecord {
    /// The host name.
    pub name: String,
    /// Its ROID, sponsor, dates and statuses.
    pub past: RecordMeta,
    /// Its IP addresses.
    pub addresses: Vec<String>,
}

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainRecord {
    /// The domain name.
    pub name: String,
    /// Its ROID, sponsor, dates and statuses.
    pub past: RecordMeta,
    /// When it expires.
    pub expiry: Option<RecordTime>,
    /// The contact ID of the registrant.
    pub registrant: Option<String>,
    /// (`admin`, `billing` or `tech`; identifier)
    pub contacts: Vec<(String, String)>,
    /// Names of host objects.
    pub hosts: Vec<String>,
    /// Name servers that are no objects.
    pub attributes: Vec<HostAttrRecord>,
    /// Its DS records.
    pub ds: Vec<DsDataRecord>,
    /// Its DNSKEY records.
    pub keys: Vec<KeyDataRecord>,
    /// What is wrong with each DS record or key that its file has, and that can't be read.
    #[serde(skip)]
    pub unreadable_dnssec: Vec<String>,
    /// Its open grace periods.
    pub rgp: Vec<RgpRecord>,
    /// The price class in which it was bought.
    pub class: Option<String>,
    /// The transfer secret.
    pub authinfo: Option<String>,
    /// Only for an internationalized name, or a variant of one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub idn: Option<IdnRecord>,
}

/// What a deposit says of an internationalized name. Readers take only the table: the rest follows from the name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IdnRecord {
    /// The language tag of its IDN table.
    pub table: String,
    /// The name with U-labels.
    pub unicode_name: Option<String>,
    /// The name of which it is a variant.
    pub original_name: Option<String>,
}

impl IdnRecord {
    pub(crate) fn of_table(table: String) -> IdnRecord {
        IdnRecord { table, ..IdnRecord::default() }
    }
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
            unreadable_dnssec: _,
            rgp,
            class,
            authinfo: _,
            idn: _,
        } = self;
        let links = (registrant, contacts, hosts, attributes);
        write!(f, "Domain({name} {expiry:?} {links:?} {ds:?} {keys:?} {rgp:?} {class:?} {meta:?})")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HostAttrRecord {
    /// The host name.
    pub name: String,
    /// Its IP addresses.
    pub addresses: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DsDataRecord {
    /// The key tag of the DNSKEY.
    pub key_tag: u16,
    /// The number of the key's algorithm.
    pub algorithm: u8,
    /// The number of the digest algorithm.
    pub digest_type: u8,
    /// Hexadecimal, in upper case.
    pub digest: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KeyDataRecord {
    /// 257 for a key signing key.
    pub flags: u16,
    /// Always 3.
    pub protocol: u8,
    /// The number of the key's algorithm.
    pub algorithm: u8,
    /// Base64.
    pub key: String,
}

/// A period of RFC 3915. Deposits have no field for its end, so it is in the free text of the status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RgpRecord {
    /// `addPeriod`, `redemptionPeriod` and so on.
    pub status: String,
    /// When the period ends.
    pub until: Option<RecordTime>,
    /// How many years a delete takes back.
    pub years: Option<u8>,
}
