//! Finds out for a running node whether another cluster acts as the same registry. That never stops the node.

use super::{Activity, ClusterChoice, LiveCluster, Note, neighbours, relative};
use crate::{BackupError, BackupLocation, ClusterMarker};
use registry::Timestamp;
use std::{collections::BTreeMap, fmt};

/// Why an operator must act.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rival {
    /// Both have taken writes since the later one's release.
    Writes { own: String, other: String, since: Timestamp },
    /// An operator has chosen the other one.
    Chosen { own: String, other: String },
}

impl fmt::Display for Rival {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Rival::Writes { own, other, since } => write!(
                f,
                "registrars or staff have written in both this cluster, {own}, and cluster {other} since {since}"
            ),
            Rival::Chosen { own, other } => {
                write!(f, "cluster {other} was chosen instead of this one, {own}")
            }
        }
    }
}

/// How far the logs were searched, by the other cluster's ID.
#[derive(Debug, Default)]
pub struct RivalCheck(BTreeMap<String, Searches>);

#[derive(Debug, Default)]
struct Searches {
    own: Activity,
    other: Activity,
    /// Whether the own folder has [`Note::Wrote`].
    is_noted: bool,
}

impl RivalCheck {
    /// `location` is the node's own cluster's folder. If it is the only one, this takes one request.
    ///
    /// # Errors
    /// The location can't be used, or a damaged file or a fork may hide a rival's write.
    pub async fn run(&mut self, location: &BackupLocation) -> Result<Option<Rival>, BackupError> {
        let neighbours = neighbours(location).await?;
        if neighbours.is_empty() {
            return Ok(None);
        }
        let Some(marker) = ClusterMarker::read(location).await?.filter(|marker| !marker.is_held) else {
            return Ok(None);
        };
        let own_id = location.cluster_id().to_owned();
        let own = LiveCluster { location, since: Timestamp(marker.since_ms) };
        let choice = ClusterChoice::read(&location.parent()).await?;

        // Rejected clusters are searched too, because the operator may choose again.
        let mut rival = None;
        let mut doubt = None;
        for neighbour in neighbours {
            let Some(relative) = relative(neighbour, &marker).await? else { continue };
            let other = LiveCluster { location: &relative.location, since: relative.since };
            let searches = self.0.entry(relative.id().to_owned()).or_default();
            searches.update(own, other).await?;
            if choice.rejects(relative.id()) {
                continue;
            }
            doubt = doubt.or_else(|| searches.doubt(own, other));
            if searches.own.has_write && searches.other.has_write {
                let since = own.since.max(other.since);
                rival = Some(Rival::Writes { own: own_id.clone(), other: relative.id().to_owned(), since });
            }
        }

        if let Some(chosen) = choice.chosen_instead_of(&own_id) {
            return Ok(Some(Rival::Chosen { other: chosen.to_owned(), own: own_id }));
        }
        match doubt {
            Some(doubt) if rival.is_none() => Err(BackupError::Refused(doubt)),
            _ => Ok(rival),
        }
    }
}

impl Searches {
    /// Why it is unknown whether both have written.
    fn doubt(&self, own: LiveCluster<'_>, other: LiveCluster<'_>) -> Option<String> {
        match (self.own.doubt(own.location), self.other.doubt(other.location)) {
            (Some(doubt), Some(_)) => Some(doubt),
            (Some(doubt), None) if self.other.has_write => Some(doubt),
            (None, Some(doubt)) if self.own.has_write => Some(doubt),
            _ => None,
        }
    }

    async fn update(&mut self, own: LiveCluster<'_>, other: LiveCluster<'_>) -> Result<(), BackupError> {
        own.update(other, &mut self.own).await?;
        if !self.own.has_write && self.own.doubt(own.location).is_none() {
            return Ok(());
        }
        // The other cluster may return only when that write is long pruned.
        if self.own.has_write && !self.is_noted {
            Note::Wrote.write(own.location, other.location.cluster_id()).await?;
            self.is_noted = true;
        }

        other.update(own, &mut self.other).await
    }
}
