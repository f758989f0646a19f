//! Tells backups that were pruned from those that something else has deleted. The location can't show what it has lost, so
//! each node remembers the backups that it has seen. Pruning leaves a record of how far it went.

use crate::{BackupCatalog, BackupError, BackupLocation, BackupManifest, ClusterMarker, HistoryPoint};
use registry::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The name of a file in it is the entry before which all backups were pruned.
const PRUNED: &str = "pruned";

/// Backups of one history in one location, each with its Unix time in milliseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownBackups(BTreeMap<HistoryPoint, i64>);

/// The known backups that a history no longer has.
#[derive(Debug, Default)]
pub struct MissingBackups {
    /// The times of those that should be there, oldest first.
    pub deleted: Vec<Timestamp>,
    /// The others.
    excused: Vec<HistoryPoint>,
}

impl KnownBackups {
    pub fn add(&mut self, backups: &[BackupManifest]) {
        self.0.extend(backups.iter().map(|backup| (backup.point(), backup.at().0)));
    }

    /// Forgets those that may be gone.
    pub fn forget(&mut self, missing: &MissingBackups) {
        self.0.retain(|point, _| !missing.excused.contains(point));
    }

    /// Compares with a catalog that was loaded later than these were seen: `all` histories, and the node's `own`. Any
    /// instant from `start` on should be restorable. While none is missing, this sends no request.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn missing(
        &self,
        all: &BackupCatalog,
        own: &BackupCatalog,
        start: Timestamp,
    ) -> Result<MissingBackups, BackupError> {
        let points =
            |catalog: &BackupCatalog| BTreeSet::from_iter(catalog.backups.iter().map(BackupManifest::point));
        let of_any_history = points(all);
        let of_own_history = points(own);
        let damaged = BTreeSet::from_iter(all.damaged_indexes());
        let is_absent = |point: &HistoryPoint| !of_own_history.contains(point);
        let is_missing = |point: &HistoryPoint| is_absent(point) && !damaged.contains(&point.index);

        // A damaged backup has a warning of its own, which tells the operator to delete it.
        let excused = self.0.keys().copied().filter(|point| is_absent(point) && !is_missing(point)).collect();
        let mut missing = MissingBackups { deleted: Vec::new(), excused };
        if !self.0.keys().any(is_missing) {
            return Ok(missing);
        }

        let pruned_before = pruned_records(&all.location).await?.into_iter().max().unwrap_or(0);
        // The window's first instant needs the last backup before it. A release up to 0.8.0 leaves no record of pruning.
        let needed_from = self.0.values().copied().filter(|at| *at <= start.0).max();
        // An operator who accepts that all files are lost gets a new marker.
        let marked_since = ClusterMarker::read(&all.location).await?.map(|marker| marker.since_ms);

        for (point, at) in self.0.iter().filter(|(point, _)| is_missing(point)) {
            let is_needed = point.index >= pruned_before && Some(*at) >= needed_from.max(marked_since);
            if is_needed && !of_any_history.contains(point) {
                missing.deleted.push(Timestamp(*at));
            } else {
                missing.excused.push(*point);
            }
        }
        Ok(missing)
    }
}

/// Records that the backups before the entry `index` are being pruned.
pub(crate) async fn record_pruning(location: &BackupLocation, index: u64) -> Result<(), BackupError> {
    let text = "The backups before the entry in this file's name were pruned.\n";
    location.create(&record_file(index), text.into()).await?;

    let earlier = pruned_records(location).await?.into_iter().filter(|earlier| *earlier < index);
    location.remove(&Vec::from_iter(earlier.map(record_file))).await
}

fn record_file(index: u64) -> String {
    format!("{PRUNED}/{index}")
}

async fn pruned_records(location: &BackupLocation) -> Result<Vec<u64>, BackupError> {
    Ok(location.files(PRUNED, None).await?.iter().filter_map(|name| name.parse().ok()).collect())
}
