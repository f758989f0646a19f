//! How two live clusters of one registry relate: the *earlier* one, and the *later* one that was released after it began.
//!
//! If the earlier one's archive ends before that release, the later one is its successor. Otherwise the times at which
//! the archives end prove nothing, because a server that returns moves them. Then it counts who has taken writes of
//! registrars or staff since the release, and whether the earlier one was down at that moment:
//!
//! ```text
//!   writes in      it was down   it ran, or an operator has let it continue
//!   neither        successor     copy
//!   the later      successor     in doubt
//!   the earlier    copy          copy
//!   both           rivals        rivals
//! ```

mod activity;
mod choice;
mod release;
mod rival_check;
mod start;

pub(crate) use activity::Obstacle;
pub(crate) use choice::ClusterChoice;
pub use choice::choose_cluster;
pub use release::running_relative;
pub use rival_check::{Rival, RivalCheck};
pub use start::{Successor, SuccessorCause, is_settled, settle, successors};

use crate::{BackupError, BackupLocation, ClusterMarker};
use activity::Activity;
use registry::Timestamp;

/// What the later cluster is to the earlier one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Relation {
    Successor,
    Copy,
    InDoubt,
    Rivals,
    /// A write may be hidden, as this sentence says.
    Unknown(String),
}

/// A live cluster's folder.
#[derive(Clone, Copy)]
pub(crate) struct LiveCluster<'a> {
    pub(crate) location: &'a BackupLocation,
    pub(crate) since: Timestamp,
}

/// A fact about another cluster, which a cluster keeps in its own folder. The file's name says all.
#[derive(Clone, Copy)]
enum Note {
    /// This cluster has taken a write since both are live. The note outlasts the pruning of that write.
    Wrote,
    /// An operator has let this cluster continue, although the other one had replaced it.
    Settled,
}

impl Note {
    fn file(self, other: &str) -> String {
        match self {
            Note::Wrote => format!("relatives/{other}-wrote"),
            Note::Settled => format!("relatives/{other}-settled"),
        }
    }

    async fn exists(self, location: &BackupLocation, other: &str) -> Result<bool, BackupError> {
        location.exists(&self.file(other)).await
    }

    async fn write(self, location: &BackupLocation, other: &str) -> Result<(), BackupError> {
        let text = "This file's name records a fact about another cluster.\n";
        location.create(&self.file(other), text.into()).await.map(drop)
    }
}

impl LiveCluster<'_> {
    /// Continues the search of `activity` for a write since this cluster and `other` are both live.
    async fn update(self, other: LiveCluster<'_>, activity: &mut Activity) -> Result<(), BackupError> {
        if activity.has_write || Note::Wrote.exists(self.location, other.location.cluster_id()).await? {
            activity.has_write = true;
            return Ok(());
        }
        // A marker is written a moment after the release, so the later cluster's own log says when that was.
        let instant = (self.since < other.since).then_some(other.since);
        Box::pin(activity.search(self, instant)).await
    }
}

/// For an earlier cluster whose archive goes on beyond the release.
pub(crate) async fn of_overlapping(
    earlier: LiveCluster<'_>,
    later: LiveCluster<'_>,
) -> Result<Relation, BackupError> {
    let mut of_earlier = Activity::default();
    earlier.update(later, &mut of_earlier).await?;
    let mut of_later = Activity::default();
    later.update(earlier, &mut of_later).await?;

    if of_earlier.has_write && of_later.has_write {
        return Ok(Relation::Rivals);
    }
    if let Some(doubt) = of_earlier.doubt(earlier.location).or_else(|| of_later.doubt(later.location)) {
        return Ok(Relation::Unknown(doubt));
    }
    if of_earlier.has_write {
        return Ok(Relation::Copy);
    }
    if of_earlier.was_down() && !is_settled(earlier.location, later.location.cluster_id()).await? {
        return Ok(Relation::Successor);
    }
    Ok(if of_later.has_write { Relation::InDoubt } else { Relation::Copy })
}

/// Another live cluster with the data of the same registry.
struct Relative {
    location: BackupLocation,
    since: Timestamp,
}

impl Relative {
    fn id(&self) -> &str {
        self.location.cluster_id()
    }
}

/// The other clusters' folders in the location that has this one's.
async fn neighbours(own: &BackupLocation) -> Result<Vec<BackupLocation>, BackupError> {
    let root = own.parent();
    let mut ids = root.folders("").await?;
    ids.retain(|id| id != own.cluster_id() && config::is_cluster_id(id));
    Ok(ids.iter().map(|id| root.for_cluster(id)).collect())
}

/// `None` if that folder is of a held copy, or of another registry than `own` describes.
async fn relative(location: BackupLocation, own: &ClusterMarker) -> Result<Option<Relative>, BackupError> {
    let Some(marker) = ClusterMarker::read(&location).await? else { return Ok(None) };
    Ok(is_relative(&marker, own).then_some(Relative { location, since: Timestamp(marker.since_ms) }))
}

/// Whether `other` is of a live cluster of the same registry as `own`.
pub(crate) fn is_relative(other: &ClusterMarker, own: &ClusterMarker) -> bool {
    !other.is_held && !other.keys.is_disjoint(&own.keys)
}
