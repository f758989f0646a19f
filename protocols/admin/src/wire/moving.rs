//! Moving whole registries in and out.

use super::{Instant, Operation, Written};
use escrow::{Kind, Object, Past, Time};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Says what would become of some objects. Changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportTry {
    pub zones: Vec<String>,
    pub objects: Vec<Object>,
    /// The open import that would continue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub import: Option<u64>,
    /// When the old registry was in this state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watermark: Option<Time>,
}

/// What would be refused, and what differs from the zone's policy but would come. The numbers are places in the request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportTried {
    pub refused: Vec<(usize, String)>,
    pub remarks: Vec<(usize, String)>,
    /// The remarks with their effects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<ImportNote>,
    /// Objects that the registry has already.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub existing: Vec<usize>,
    /// Refused objects whose names belong to other objects here.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub taken: Vec<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportNote {
    /// The object's place in the request.
    pub object: usize,
    pub effect: ImportEffect,
    pub what: String,
}

/// What an import does to an object or to one of its values. The gravest comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ImportEffect {
    /// The name is free at once.
    Purged,
    /// The name is deleted at once, or can't be restored any more.
    Deleted,
    Renewed,
    Changed,
    Ignored,
    Assumed,
    /// It stays as it is, but is worth knowing.
    Kept,
}

/// What a client must know of the zones to prepare an import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportZones {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportZone {
    pub name: String,
    pub has_host_attributes: bool,
    pub renews_at_expiry: bool,
    /// For how many days an expired domain is on hold, if the TLD doesn't renew it.
    pub expired_hold_days: u16,
    pub has_redemption: bool,
    /// Hosts that were here before the zone, and that its open import has yet to adopt.
    pub waiting_hosts: Vec<String>,
}

impl Operation for ImportZones {
    const NAME: &'static str = "import/zones";
    type Reply = Vec<ImportZone>;
}

impl Operation for ImportTry {
    const NAME: &'static str = "import/try";
    type Reply = ImportTried;
}

/// Which of these names exist here.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportFind {
    pub kind: Kind,
    pub names: Vec<String>,
    /// Only contacts and domains of this registrar.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub registrar: Option<String>,
    /// Only objects that were here before this import began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before_import: Option<u64>,
}

impl Operation for ImportFind {
    const NAME: &'static str = "import/find";
    type Reply = Vec<String>;
}

/// Opens an import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportBegin {
    pub zones: Vec<String>,
    /// SHA-256 of the files, as hex.
    pub source: String,
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportBegun {
    pub import: u64,
}

impl Operation for ImportBegin {
    const NAME: &'static str = "import/begin";
    type Reply = ImportBegun;
}

/// Brings some objects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportPart {
    pub import: u64,
    /// The first part has number 0.
    pub part: u32,
    pub objects: Vec<Object>,
    /// The name servers of domains that came before.
    pub name_servers: Vec<(String, Vec<String>)>,
    /// Which domain is meant: by the name of a host below it, or by its own name in `name_servers`.
    pub origins: BTreeMap<String, ImportOrigin>,
    /// When the old registry was in this state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watermark: Option<Time>,
}

/// What the files say of a domain, to distinguish it from another one with the same name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportOrigin {
    pub roid: Option<String>,
    pub created: Option<Time>,
    pub updated: Option<Time>,
}

impl From<&Past> for ImportOrigin {
    fn from(past: &Past) -> ImportOrigin {
        ImportOrigin { roid: past.roid.clone(), created: past.created, updated: past.updated }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportBrought {
    /// What could not come, by its place in the part: first the objects, then the name servers.
    pub refused: Vec<(usize, String)>,
    /// The number of the next part.
    pub next: u32,
}

impl Operation for ImportPart {
    const NAME: &'static str = "import/part";
    type Reply = ImportBrought;
}

/// Closes an import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportEnd {
    pub import: u64,
    pub reason: String,
}

impl Operation for ImportEnd {
    const NAME: &'static str = "import/end";
    type Reply = Written;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportList {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportView {
    pub import: u64,
    pub zones: Vec<String>,
    pub source: String,
    pub begun: Instant,
    pub ended: Option<Instant>,
    /// How many parts came.
    pub parts: u32,
    pub registrars: u64,
    pub reserved: u64,
    pub contacts: u64,
    pub hosts: u64,
    pub domains: u64,
    pub refused: u64,
}

impl Operation for ImportList {
    const NAME: &'static str = "import/list";
    /// Newest first.
    type Reply = Vec<ImportView>;
}

/// Sends all objects of some zones, from one state of the registry: an [`ExportHead`] and then one JSON object on each
/// line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Export {
    /// Empty: all zones.
    pub zones: Vec<String>,
    /// Without contacts, the copy has no personal data.
    pub contacts: bool,
    pub reason: String,
}

impl Operation for Export {
    const NAME: &'static str = "export";
    type Reply = String;
}

/// The first line of an export.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportHead {
    pub at: Instant,
    pub zones: Vec<String>,
}
