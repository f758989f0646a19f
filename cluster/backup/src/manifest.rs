//! The manifest of a backup: `backup.json`, beside its parts. It is written last, so a backup that has one is
//! complete.

use crate::{BackupError, BackupLocation, HistoryPoint, checksum, location::FileVersion};
use data_encoding::{HEXLOWER, HEXLOWER_PERMISSIVE};
use registry::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{StateHeader, codec};

/// The format. It changes with every incompatible change.
const FORMAT: &str = "namingo backup 1";
/// The same with compressed parts.
const COMPRESSED_FORMAT: &str = "namingo backup 2";
/// The states' folders in a cluster's folder.
pub(crate) const STATES: &str = "history/state";
pub(crate) const LEGACY_STATES: &str = "state";
pub(crate) const FILE: &str = "backup.json";
/// The releases that wrote backups without checking the rows against the digest.
const UNCHECKED_RELEASES: [&str; 3] = ["0.1.", "0.2.", "0.3."];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupManifest {
    format: String,
    /// The version of the program that wrote it.
    pub version: String,
    pub owner: BackupOwner,
    /// The last log entry that the backup includes.
    pub index: u64,
    /// The registry's time at that entry, for users.
    pub time: String,
    /// The digest of the whole state, in hexadecimal.
    pub digest: String,
    /// Fingerprints by epoch of the sealing keys that are needed to read the backup.
    pub keys: BTreeMap<u32, String>,
    /// The complete header of the state.
    header: String,
    pub(crate) parts: Vec<PartInfo>,
    /// The history up to that entry; `None` in a legacy backup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    history: Option<HistoryPoint>,
}

/// The cluster that the data belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupOwner {
    pub cluster_id: String,
    pub cluster_name: String,
    pub repository: String,
}

/// A file with a part of the state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PartInfo {
    pub(crate) octets: u64,
    pub(crate) sha256: String,
    /// Its size once it is unpacked; `None`: it is not compressed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) unpacked_bytes: Option<u64>,
}

/// The content of the file: a manifest, and the hash of its text.
#[derive(Serialize, Deserialize)]
struct ManifestFile {
    sha256: String,
    backup: BackupManifest,
}

/// The last entry of the backup in a folder.
pub(crate) fn index_of(folder: &str) -> Option<u64> {
    folder.rsplit('/').next()?.split('-').next()?.parse().ok()
}

impl BackupManifest {
    pub(crate) fn new(
        header: &StateHeader,
        owner: BackupOwner,
        keys: BTreeMap<u32, String>,
    ) -> Result<BackupManifest, BackupError> {
        Ok(BackupManifest {
            format: COMPRESSED_FORMAT.to_owned(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            owner,
            index: header.index,
            time: Timestamp(header.state_time).to_string(),
            digest: format!("{:032x}", header.digest),
            keys,
            header: HEXLOWER.encode(&codec::encode_record(header)),
            parts: Vec::new(),
            history: Some(HistoryPoint::of(header)?).filter(|point| !point.is_legacy()),
        })
    }

    /// Its last entry, as a part of its history.
    pub fn point(&self) -> HistoryPoint {
        self.history.unwrap_or(HistoryPoint::legacy(self.index))
    }

    pub(crate) fn folder(&self) -> String {
        match self.history {
            Some(point) => format!("{STATES}/{:012}-{}", self.index, point.hash),
            None => format!("{LEGACY_STATES}/{:012}", self.index),
        }
    }

    /// The registry's time in this state.
    pub fn at(&self) -> Timestamp {
        Timestamp::parse(&self.time).unwrap_or_default()
    }

    /// The size of all parts together, in bytes.
    pub fn bytes(&self) -> u64 {
        self.parts.iter().map(|part| part.octets).sum()
    }

    /// The same once they are unpacked.
    pub fn unpacked_bytes(&self) -> u64 {
        self.parts.iter().map(|part| part.unpacked_bytes.unwrap_or(part.octets)).sum()
    }

    /// Whether its writer checked the rows against the digest. This is no field, because older versions would take a
    /// manifest with a new field for a changed one.
    pub(crate) fn has_checked_rows(&self) -> bool {
        !UNCHECKED_RELEASES.iter().any(|release| self.version.starts_with(release))
    }

    /// The file name of a part. The first one has the number 1.
    pub(crate) fn part_file(&self, number: usize) -> String {
        format!("{}/part-{number:05}", self.folder())
    }

    pub(crate) fn file(&self) -> String {
        format!("{}/{FILE}", self.folder())
    }

    pub(crate) fn header(&self, location: &BackupLocation) -> Result<StateHeader, BackupError> {
        let damaged =
            || BackupError::damaged(&format!("{location}/{}", self.file()), "its header can't be read");
        let header = HEXLOWER_PERMISSIVE.decode(self.header.as_bytes()).map_err(|_| damaged())?;
        codec::decode_record(&header).map_err(|_| damaged())
    }

    pub(crate) async fn write(&self, location: &BackupLocation) -> Result<(), BackupError> {
        let text = serde_json::to_vec(self).map_err(BackupError::state)?;
        let signed = ManifestFile { sha256: checksum::sha256_hex(&text), backup: self.clone() };
        let text = serde_json::to_vec_pretty(&signed).map_err(BackupError::state)?;
        location.put(&self.file(), text).await
    }

    /// Reads the backup in a folder; `None` if it was never completed.
    pub(crate) async fn read(
        location: &BackupLocation,
        folder: &str,
    ) -> Result<Option<BackupManifest>, BackupError> {
        Ok(BackupManifest::read_with_version(location, folder).await?.map(|(_, manifest)| manifest))
    }

    pub(crate) async fn read_with_version(
        location: &BackupLocation,
        folder: &str,
    ) -> Result<Option<(FileVersion, BackupManifest)>, BackupError> {
        let file = format!("{folder}/{FILE}");
        let named = format!("{location}/{file}");
        let Some((version, text)) = location.get_with_version(&file).await? else { return Ok(None) };
        let signed: ManifestFile =
            serde_json::from_slice(&text).map_err(|e| BackupError::damaged(&named, e))?;
        let ManifestFile { sha256, backup } = signed;
        if backup.format != FORMAT && backup.format != COMPRESSED_FORMAT {
            let reason =
                format!("its format is \"{}\", this version reads \"{COMPRESSED_FORMAT}\"", backup.format);
            return Err(BackupError::damaged(&named, reason));
        }
        let own = serde_json::to_vec(&backup).map_err(BackupError::state)?;
        if checksum::sha256_hex(&own) != sha256 || backup.folder() != folder {
            return Err(BackupError::damaged(&named, "it was changed"));
        }
        Ok(Some((version, backup)))
    }
}
