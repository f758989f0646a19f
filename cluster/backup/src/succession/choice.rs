//! An operator's choice among the clusters of one registry. It names those that were rejected, so a later restore needs
//! no new one.

use super::{neighbours, relative};
use crate::{
    BackupCatalog, BackupError, BackupLocation, ClusterMarker, history::last_number, select_cluster,
};
use config::is_cluster_id;
use registry::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// It is beside the clusters' folders. Its files are numbered, and the last one counts.
const FOLDER: &str = "choices";

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct ClusterChoice {
    /// Unix time in milliseconds, for people.
    at_ms: i64,
    /// Each cluster that was ever rejected, with the one that was chosen instead.
    rejected: BTreeMap<String, String>,
    /// For each of them, the number of the last file that has rejected it.
    #[serde(default)]
    numbers: BTreeMap<String, u32>,
}

impl ClusterChoice {
    /// A file with damaged content counts as no choice, so the operator is asked again.
    pub(crate) async fn read(root: &BackupLocation) -> Result<ClusterChoice, BackupError> {
        let Some(number) = last_number(root, FOLDER).await? else { return Ok(ClusterChoice::default()) };
        let choice = serde_json::from_slice(&root.get(&file(number)).await?).ok();
        Ok(choice.filter(ClusterChoice::is_valid).unwrap_or_default())
    }

    /// The IDs become parts of messages, of file names and of lines in a node's files.
    fn is_valid(&self) -> bool {
        self.rejected.iter().all(|(id, chosen)| is_cluster_id(id) && is_cluster_id(chosen) && id != chosen)
    }

    pub(crate) fn has_chosen(&self, id: &str) -> bool {
        self.rejected.values().any(|chosen| chosen == id)
    }

    pub(crate) fn chosen_instead_of(&self, id: &str) -> Option<&str> {
        self.rejected.get(id).map(String::as_str)
    }

    pub(super) fn number_for(&self, id: &str) -> u32 {
        self.numbers.get(id).copied().unwrap_or(0)
    }

    pub(crate) fn rejects(&self, id: &str) -> bool {
        self.rejected.contains_key(id)
    }
}

fn file(number: u32) -> String {
    format!("{FOLDER}/{number}.json")
}

/// Records that the cluster `id` is the registry. Returns the clusters that this rejects: those that were released after
/// it, or may have gone on after its release.
///
/// # Errors
/// It is on hold or has no full backup, there is no such other cluster, or the location can't be used.
pub async fn choose_cluster(
    root: &BackupLocation,
    id: &str,
    now: Timestamp,
) -> Result<Vec<String>, BackupError> {
    let location = root.for_cluster(id);
    let marker = ClusterMarker::read(&location).await?.filter(|marker| !marker.is_held && is_cluster_id(id));
    let Some(marker) = marker else {
        return Err(BackupError::Refused(format!(
            "{root} has no released cluster {id}; `backup list` shows the clusters"
        )));
    };
    if !BackupCatalog::has_backup(&location).await? {
        return Err(BackupError::Refused(format!(
            "cluster {id} has no full backup, so it can't be restored; run `backup create` on it first"
        )));
    }

    let since = Timestamp(marker.since_ms);
    let mut rejected = Vec::new();
    for neighbour in neighbours(&location).await? {
        if let Some(other) = relative(neighbour, &marker).await?
            && (other.since > since || select_cluster::may_go_beyond(&other.location, since).await?)
        {
            rejected.push(other.id().to_owned());
        }
    }
    let mut choice = ClusterChoice::read(root).await?;
    if rejected.is_empty() && !choice.rejects(id) {
        return Err(BackupError::Refused(format!(
            "no other cluster in {root} has run since cluster {id} began, so there is nothing to choose. To choose \
             among its histories, add --history"
        )));
    }

    choice.at_ms = now.0;
    choice.rejected.remove(id);
    choice.rejected.extend(rejected.iter().map(|other| (other.clone(), id.to_owned())));
    let number = last_number(root, FOLDER).await?.unwrap_or(0).saturating_add(1);
    choice.numbers.remove(id);
    choice.numbers.extend(rejected.iter().map(|other| (other.clone(), number)));
    root.put(&file(number), serde_json::to_vec_pretty(&choice).map_err(BackupError::state)?).await?;
    Ok(rejected)
}
