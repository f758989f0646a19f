//! Decides whether a voter that starts belongs to a cluster that was replaced.

use super::{ClusterChoice, Note, neighbours, relative};
use crate::{BackupError, BackupLocation, ClusterMarker, LocalLog, history::LocalHistory, select_cluster};
use registry::{Command, Timestamp};
use std::sync::Arc;

/// A cluster that has taken another's place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Successor {
    pub id: String,
    pub cause: SuccessorCause,
}

/// Why a cluster counts as a successor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SuccessorCause {
    Released(Timestamp),
    /// By an operator, in the choice with this number.
    Chosen(u32),
}

impl Successor {
    /// What an operator [settles](settle). Each choice has a key of its own, so the operator's last order counts.
    pub fn key(&self) -> String {
        match self.cause {
            SuccessorCause::Released(_) => self.id.clone(),
            SuccessorCause::Chosen(number) => format!("{}-choice-{number}", self.id),
        }
    }
}

/// The clusters that were released after both the node's log and its cluster's archive end, and the one that was
/// chosen instead of it. Those that are [settled](settle) are left out. `own` describes the node's applied state.
///
/// # Errors
/// The log or the location can't be read.
pub async fn successors(
    location: &BackupLocation,
    own: &ClusterMarker,
    log: &Arc<dyn LocalLog>,
) -> Result<Vec<Successor>, BackupError> {
    let neighbours = neighbours(location).await?;
    if neighbours.is_empty() {
        return Ok(Vec::new());
    }
    // A restored state has its backup's time, however new its cluster is. A node that is joining has none.
    let own = at_log_end(own.clone(), log).await?;
    let is_released = !own.is_held || ClusterMarker::is_live(location).await?;
    if !is_released || own.since_ms == 0 {
        return Ok(Vec::new());
    }

    // One file that can't be read must not hide what the others show.
    let mut failure = None;
    let choice = ClusterChoice::read(&location.parent()).await.unwrap_or_else(|error| {
        failure = Some(error);
        ClusterChoice::default()
    });
    let mut later = Vec::new();
    for neighbour in neighbours {
        match relative(neighbour, &own).await {
            Ok(other) => later.extend(other.filter(|other| other.since.0 > own.since_ms)),
            Err(error) => failure = Some(error),
        }
    }
    later.retain(|other| !choice.rejects(other.id()));

    // This node may have been down while the others went on.
    if !later.is_empty() {
        let end = select_cluster::archive_end(location).await?;
        later.retain(|other| Some(other.since) > end);
    }
    let mut found =
        Vec::from_iter(later.iter().map(|other| Successor {
            id: other.id().to_owned(),
            cause: SuccessorCause::Released(other.since),
        }));
    if let Some(chosen) = choice.chosen_instead_of(location.cluster_id()) {
        let cause = SuccessorCause::Chosen(choice.number_for(location.cluster_id()));
        found.push(Successor { id: chosen.to_owned(), cause });
    }

    let mut unsettled = Vec::new();
    for successor in found {
        if !is_settled(location, &successor.key()).await? {
            unsettled.push(successor);
        }
    }
    match failure {
        Some(error) if unsettled.is_empty() => Err(error),
        _ => Ok(unsettled),
    }
}

/// After a crash, the applied state is older than the log.
async fn at_log_end(mut own: ClusterMarker, log: &Arc<dyn LocalLog>) -> Result<ClusterMarker, BackupError> {
    let history = LocalHistory::new(log)?;
    let mut next = history.end.index + 1;
    loop {
        let entries = history.read(next).await?;
        let Some((last, _)) = entries.last() else { return Ok(own) };
        next = last + 1;

        for entry in entries.iter().filter_map(|(_, entry)| entry.as_ref()) {
            own.since_ms = own.since_ms.max(entry.at.0);
            if let Command::RestoreHold(hold) = entry.request.command {
                own.is_held = hold.is_on;
            }
        }
    }
}

/// Records in a cluster's folder that an operator lets it continue although it was replaced. `key` is a
/// [`Successor::key`].
///
/// # Errors
/// The location can't be written.
pub async fn settle(location: &BackupLocation, key: &str) -> Result<(), BackupError> {
    Note::Settled.write(location, key).await
}

/// Whether any voter of the cluster has recorded that.
///
/// # Errors
/// The location can't be read.
pub async fn is_settled(location: &BackupLocation, key: &str) -> Result<bool, BackupError> {
    Note::Settled.exists(location, key).await
}
