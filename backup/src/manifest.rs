//! The description of a backup: `backup.json`, beside its parts. It is written last, so a backup that has one is
//! complete.

use crate::{BackupError, Place, digest};
use registry::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Header, codec};

/// The format. It changes with every incompatible change.
const FORMAT: &str = "namingo backup 1";
/// The name of the states' folder in a cluster's folder.
pub(crate) const STATES: &str = "state";
const FILE: &str = "backup.json";

/// A backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    format: String,
    /// The version of the program that wrote it.
    pub version: String,
    pub owner: Owner,
    /// The last log entry that the backup includes.
    pub index: u64,
    /// The registry's time at that entry, for people.
    pub time: String,
    /// The digest of the whole state, in hexadecimal.
    pub digest: String,
    /// Fingerprints by epoch of the sealing keys that are needed to read the backup.
    pub keys: BTreeMap<u32, String>,
    /// The complete header of the state.
    header: String,
    pub(crate) parts: Vec<Part>,
}

/// The cluster that the data belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owner {
    pub cluster_id: String,
    pub cluster_name: String,
    pub repository: String,
}

/// A file with a part of the state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Part {
    pub(crate) octets: u64,
    pub(crate) sha256: String,
}

/// The content of the file: a manifest, and the hash of its text.
#[derive(Serialize, Deserialize)]
struct Signed {
    sha256: String,
    backup: Manifest,
}

fn folder(index: u64) -> String {
    format!("{STATES}/{index:012}")
}

impl Manifest {
    pub(crate) fn new(header: &Header, owner: Owner, keys: BTreeMap<u32, String>) -> Manifest {
        Manifest {
            format: FORMAT.to_owned(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            owner,
            index: header.index,
            time: Timestamp(header.state_time).to_string(),
            digest: format!("{:032x}", header.digest),
            keys,
            header: digest::hex(&codec::encode_record(header)),
            parts: Vec::new(),
        }
    }

    /// The registry's time in this state.
    pub fn at(&self) -> Timestamp {
        Timestamp::parse(&self.time).unwrap_or_default()
    }

    /// The size of all parts together, in octets.
    pub fn octets(&self) -> u64 {
        self.parts.iter().map(|part| part.octets).sum()
    }

    /// The file name of a part. The first one has the number 1.
    pub(crate) fn part(&self, number: usize) -> String {
        format!("{}/part-{number:05}", folder(self.index))
    }

    pub(crate) fn file(&self) -> String {
        format!("{}/{FILE}", folder(self.index))
    }

    pub(crate) fn header(&self, place: &Place) -> Result<Header, BackupError> {
        let damaged =
            || BackupError::damaged(&format!("{place}/{}", self.file()), "its header can't be read");
        let header = digest::octets(&self.header).ok_or_else(damaged)?;
        codec::decode_record(&header).map_err(|_| damaged())
    }

    pub(crate) async fn write(&self, place: &Place) -> Result<(), BackupError> {
        let text = serde_json::to_vec(self).map_err(BackupError::state)?;
        let signed = Signed { sha256: digest::of(&text), backup: self.clone() };
        let text = serde_json::to_vec_pretty(&signed).map_err(BackupError::state)?;
        place.put(&self.file(), text).await
    }

    /// Reads the complete backup of the same entry, if there is one.
    pub(crate) async fn existing(&self, place: &Place) -> Result<Option<Manifest>, BackupError> {
        Manifest::read(place, &format!("{:012}", self.index)).await
    }

    /// Reads the backup in the folder `index`; `None` if it was never completed.
    pub(crate) async fn read(place: &Place, index: &str) -> Result<Option<Manifest>, BackupError> {
        let file = format!("{STATES}/{index}/{FILE}");
        let named = format!("{place}/{file}");
        if !place.exists(&file).await? {
            return Ok(None);
        }
        let text = place.get(&file).await?;
        let signed: Signed = serde_json::from_slice(&text).map_err(|e| BackupError::damaged(&named, e))?;
        let Signed { sha256, backup } = signed;
        if backup.format != FORMAT {
            let why = format!("its format is \"{}\", this version reads \"{FORMAT}\"", backup.format);
            return Err(BackupError::damaged(&named, why));
        }
        let own = serde_json::to_vec(&backup).map_err(BackupError::state)?;
        if digest::of(&own) != sha256 || folder(backup.index) != format!("{STATES}/{index}") {
            return Err(BackupError::damaged(&named, "it was changed"));
        }
        Ok(Some(backup))
    }
}
