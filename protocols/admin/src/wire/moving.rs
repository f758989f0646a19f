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
}

/// What would be refused, and what differs from the zone's policy but would come. The numbers are places in the request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportTried {
    pub refused: Vec<(usize, String)>,
    pub remarks: Vec<(usize, String)>,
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
