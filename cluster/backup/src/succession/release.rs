//! Tells a cluster on restore hold whether its registry still runs elsewhere.

use super::{ClusterChoice, neighbours, relative};
use crate::{BackupError, BackupLocation, ClusterMarker, select_cluster};
use registry::Timestamp;
use std::ops::RangeInclusive;

/// The ID of another live cluster of this registry whose archive ends within `period`. One that ends later had a wrong
/// clock, which shows nothing.
///
/// # Errors
/// The location can't be read.
pub async fn running_relative(
    location: &BackupLocation,
    own: &ClusterMarker,
    period: RangeInclusive<Timestamp>,
) -> Result<Option<String>, BackupError> {
    let choice = ClusterChoice::read(&location.parent()).await?;
    for neighbour in neighbours(location).await? {
        if let Some(other) = relative(neighbour, own).await?
            && !choice.rejects(other.id())
            && select_cluster::archive_end(&other.location).await?.is_some_and(|end| period.contains(&end))
        {
            return Ok(Some(other.id().to_owned()));
        }
    }
    Ok(None)
}
