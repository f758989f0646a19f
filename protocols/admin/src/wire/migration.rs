//! Importing and exporting whole registries.

use super::{DateTime, Operation, Receipt};
use escrow::{ObjectRecord, RecordKind, RecordMeta, RecordTime};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Says what would become of some objects. Changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DryRunImport {
    pub zones: Vec<String>,
    pub objects: Vec<ObjectRecord>,
    /// The open import that would continue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub import: Option<u64>,
    /// When the old registry was in this state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watermark: Option<RecordTime>,
}

/// What would be refused, and what differs from the TLD's policy but would be imported. The numbers are positions in
/// the request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportDryRun {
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
    /// The object's position in the request.
    pub object: usize,
    pub effect: ImportEffect,
    pub what: String,
}

/// What an import does to an object or to one of its values. The most severe comes first.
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

/// Lists what a client must know of the TLDs to prepare an import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListImportTlds {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportTld {
    pub name: String,
    pub has_host_attributes: bool,
    pub renews_at_expiry: bool,
    /// For how many days an expired domain is on hold, if the TLD doesn't renew it.
    pub expired_hold_days: u16,
    pub has_redemption: bool,
    /// Hosts that were here before the TLD, and that its open import has yet to adopt.
    pub waiting_hosts: Vec<String>,
}

impl Operation for ListImportTlds {
    const NAME: &'static str = "import/zones";
    type Reply = Vec<ImportTld>;
}

impl Operation for DryRunImport {
    const NAME: &'static str = "import/try";
    type Reply = ImportDryRun;
}

/// Which of these names exist here.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindExisting {
    pub kind: RecordKind,
    pub names: Vec<String>,
    /// Only contacts and domains of this registrar.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub registrar: Option<String>,
    /// Only objects that were here before this import began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before_import: Option<u64>,
}

impl Operation for FindExisting {
    const NAME: &'static str = "import/find";
    type Reply = Vec<String>;
}

/// Opens an import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeginImport {
    pub zones: Vec<String>,
    /// SHA-256 of the files, as hex.
    pub source: String,
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportBegun {
    pub import: u64,
}

impl Operation for BeginImport {
    const NAME: &'static str = "import/begin";
    type Reply = ImportBegun;
}

/// Imports a batch of objects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SendImportBatch {
    pub import: u64,
    /// The first batch has number 0.
    pub part: u32,
    pub objects: Vec<ObjectRecord>,
    /// The name servers of domains that were imported before.
    pub name_servers: Vec<(String, Vec<String>)>,
    /// Which domain is meant: by the name of a host below it, or by its own name in `name_servers`.
    pub origins: BTreeMap<String, ImportOrigin>,
    /// When the old registry was in this state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watermark: Option<RecordTime>,
}

/// What the files say of a domain, to distinguish it from another one with the same name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportOrigin {
    pub roid: Option<String>,
    pub created: Option<RecordTime>,
    pub updated: Option<RecordTime>,
}

impl From<&RecordMeta> for ImportOrigin {
    fn from(past: &RecordMeta) -> ImportOrigin {
        ImportOrigin { roid: past.roid.clone(), created: past.created, updated: past.updated }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BatchImported {
    /// What could not be imported, by its position in the batch: first the objects, then the name servers.
    pub refused: Vec<(usize, String)>,
    /// The number of the next batch.
    pub next: u32,
}

impl Operation for SendImportBatch {
    const NAME: &'static str = "import/part";
    type Reply = BatchImported;
}

/// Closes an import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FinishImport {
    pub import: u64,
    pub reason: String,
}

impl Operation for FinishImport {
    const NAME: &'static str = "import/end";
    type Reply = Receipt;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListImports {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportView {
    pub import: u64,
    pub zones: Vec<String>,
    pub source: String,
    pub begun: DateTime,
    pub ended: Option<DateTime>,
    /// How many batches were imported.
    pub parts: u32,
    pub registrars: u64,
    pub reserved: u64,
    pub contacts: u64,
    pub hosts: u64,
    pub domains: u64,
    pub refused: u64,
}

impl Operation for ListImports {
    const NAME: &'static str = "import/list";
    /// Newest first.
    type Reply = Vec<ImportView>;
}

/// Sends all objects of some TLDs, from one state of the registry: an [`ExportHeader`] and then one JSON object on each
/// line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportRegistry {
    /// Empty: all TLDs.
    pub zones: Vec<String>,
    /// Without contacts, the copy has no personal data.
    pub contacts: bool,
    pub reason: String,
}

impl Operation for ExportRegistry {
    const NAME: &'static str = "export";
    type Reply = String;
}

/// The first line of an export.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportHeader {
    pub at: DateTime,
    pub zones: Vec<String>,
}
