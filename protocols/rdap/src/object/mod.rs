//! The JSON objects of RFC 9083 and RFC 9537, one struct each. Members have the order of the fields, and absent ones
//! are left out. The same data always gives the same bytes. Domains have no struct: they are written directly.

mod jcard;

use std::borrow::Cow;

use registry::Timestamp;
use serde::{Serialize, Serializer};

pub(crate) use jcard::{Address, JCard};

/// The media type of this service's responses.
pub(crate) const JSON: &str = "application/rdap+json";
pub(crate) const HTML: &str = "text/html";

/// RFC 9083 section 4.2.
#[derive(Serialize)]
pub(crate) struct Link<'a> {
    /// The URI that the link starts from.
    pub value: Cow<'a, str>,
    pub rel: &'static str,
    pub href: Cow<'a, str>,
    #[serde(rename = "type")]
    pub media: &'static str,
}

/// RFC 9083 section 4.3.
#[derive(Serialize)]
pub(crate) struct Notice<'a> {
    pub title: &'static str,
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub kind: Option<&'static str>,
    pub description: Vec<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<Link<'a>>,
}

/// RFC 9083 section 4.5.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Event {
    pub event_action: &'static str,
    #[serde(serialize_with = "rfc3339")]
    pub event_date: Timestamp,
}

fn rfc3339<S: Serializer>(at: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(at)
}

/// RFC 9083 section 4.8.
#[derive(Serialize)]
pub(crate) struct PublicId {
    #[serde(rename = "type")]
    pub kind: &'static str,
    pub identifier: String,
}

/// RFC 9083 section 5.1.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Entity<'a> {
    pub object_class_name: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handle: Option<String>,
    pub roles: Vec<&'static str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub public_ids: Vec<PublicId>,
    pub vcard_array: JCard<'a>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub entities: Vec<Entity<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<Event>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<Link<'a>>,
}

/// RFC 9083 section 5.2.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NameServer<'a> {
    pub object_class_name: &'static str,
    pub handle: &'a str,
    pub ldh_name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unicode_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ip_addresses: Option<IpAddresses>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub status: Vec<&'static str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub entities: Vec<Entity<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<Event>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<Link<'a>>,
}

/// At least one of the two is not empty.
#[derive(Serialize)]
pub(crate) struct IpAddresses {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub v4: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub v6: Vec<String>,
}

/// A set of variants (RFC 9083 section 5.3).
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Variants<'a> {
    pub relation: [&'static str; 2],
    #[serde(skip_serializing_if = "Option::is_none")]
    pub idn_table: Option<&'a str>,
    pub variant_names: Vec<VariantName<'a>>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct VariantName<'a> {
    pub ldh_name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unicode_name: Option<String>,
}

/// An object with the list of what is left out of it.
#[derive(Serialize)]
pub(crate) struct Redacted<T> {
    #[serde(flatten)]
    pub object: T,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub redacted: Vec<Redaction>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SecureDns {
    pub delegation_signed: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ds_data: Vec<DsData>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub key_data: Vec<KeyData>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct DsData {
    pub key_tag: u16,
    pub algorithm: u8,
    pub digest_type: u8,
    /// Upper-case hexadecimal.
    pub digest: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct KeyData {
    pub flags: u16,
    pub protocol: u8,
    /// Base64.
    pub public_key: String,
    pub algorithm: u8,
}

/// RFC 9537 section 4.2.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Redaction {
    pub name: RedactedName,
    /// For removed elements: where the element would be.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pre_path: Option<Path>,
    /// For emptied elements: where the element is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub post_path: Option<Path>,
    /// For replaced elements: where the replacement is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replacement_path: Option<Path>,
    pub path_lang: &'static str,
    pub method: &'static str,
    pub reason: RedactionReason,
}

/// A name from IANA's registry, or a description if it has none.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum RedactedName {
    Type(JoinedText),
    Description(JoinedText),
}

/// Three texts that are joined.
pub(crate) struct JoinedText(pub [&'static str; 3]);

impl Serialize for JoinedText {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let [a, b, c] = self.0;
        serializer.collect_str(&format_args!("{a}{b}{c}"))
    }
}

/// A JSONPath into an entity of the main object.
#[derive(Clone, Copy)]
pub(crate) struct Path {
    pub entity: EntitySelector,
    /// The path inside the entity.
    pub rest: &'static str,
}

#[derive(Clone, Copy)]
pub(crate) enum EntitySelector {
    Role(&'static str),
    Index(usize),
    /// The entity is the main object.
    Root,
    SearchResult(usize),
}

impl Serialize for Path {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let rest = self.rest;
        match self.entity {
            EntitySelector::Role(role) => {
                serializer.collect_str(&format_args!("$.entities[?(@.roles[0]=='{role}')]{rest}"))
            }
            EntitySelector::Root => serializer.collect_str(&format_args!("${rest}")),
            EntitySelector::SearchResult(index) => {
                serializer.collect_str(&format_args!("$.entitySearchResults[{index}]{rest}"))
            }
            EntitySelector::Index(index) => {
                serializer.collect_str(&format_args!("$.entities[{index}]{rest}"))
            }
        }
    }
}

#[derive(Serialize)]
pub(crate) struct RedactionReason {
    pub description: &'static str,
}

/// RFC 9083 section 6.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ErrorObject<'a> {
    /// The HTTP status.
    pub error_code: u16,
    pub title: &'a str,
    pub description: [&'a str; 1],
}
