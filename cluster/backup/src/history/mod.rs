//! Tells apart the histories in one cluster's folder. A machine that was copied or rolled back adds a second one:
//!
//! ```text
//!   ───────────┬──────────── the original
//!              └───────      the copy, which writes other entries under the same indexes
//! ```
//! The name of each log file has the [`HistoryPoint`] that it continues, and the one at which it ends. A backup's has
//! its own. *Legacy* files are those from before level
//! [`registry::engine::feature_level::HISTORY_IDENTITY_SINCE`]. They count as one history.

mod choice;
mod discontinuity;
mod fork_check;
mod local;
mod point;
mod start;
mod summary;
mod survey;

pub use choice::choose;
pub(crate) use choice::{Choice, last_number};
pub(crate) use discontinuity::Discontinuity;
pub use fork_check::{ForkCheck, OwnArchive};
pub use local::LocalLog;
pub(crate) use local::{Agreement, LocalHistory};
pub use point::{HistoryPoint, ParseHistoryError};
pub use start::{MissingWrites, lists_entries_after, log_end, missing_writes};
pub use summary::HistorySummary;
pub(crate) use summary::describe_write;
pub(crate) use survey::Survey;

use crate::{
    BackupError, BackupLocation, BackupManifest,
    log_archive::{self, LogFile},
};
use raft::HistoryHash;

/// The files of one history, including those that it shares with others. Its log may have gaps.
#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    /// Up to which entry the legacy log belongs to it.
    pub(crate) legacy_until: Option<u64>,
    /// The other log files, sorted.
    pub(crate) files: Vec<LogFile>,
    /// Oldest first.
    pub(crate) backups: Vec<BackupManifest>,
    /// Where it begins. The legacy log counts from its oldest backup on.
    pub(crate) start: HistoryPoint,
    pub(crate) end: HistoryPoint,
    /// The last entry that it shares with another history, if the archive has that.
    pub(crate) fork: Option<u64>,
}

impl History {
    /// `None` if no sound file has that entry. A file is read only if the entry is in its middle.
    pub(crate) async fn hash_at(
        &self,
        location: &BackupLocation,
        index: u64,
    ) -> Result<Option<HistoryHash>, BackupError> {
        if index >= self.end.index {
            return Ok((index == self.end.index).then_some(self.end.hash));
        }
        if self.legacy_until.is_some_and(|until| index <= until) {
            return Ok(Some(HistoryHash::NONE));
        }
        if let Some(backup) = self.backups.iter().find(|backup| backup.index == index) {
            return Ok(Some(backup.point().hash));
        }

        let begun = self.files.partition_point(|file| file.name.first <= index + 1);
        for file in self.files[..begun].iter().rev() {
            if file.until >= index
                && let Some(hash) = log_archive::hash_at(location, file.name, index).await?
            {
                return Ok(Some(hash));
            }
        }
        Ok(None)
    }

    pub(crate) async fn contains(
        &self,
        location: &BackupLocation,
        point: HistoryPoint,
    ) -> Result<bool, BackupError> {
        Ok(self.hash_at(location, point.index).await? == Some(point.hash))
    }

    /// A point that no other history has. The first such point stays the same while the history grows.
    pub(crate) async fn id(&self, location: &BackupLocation) -> Result<HistoryPoint, BackupError> {
        let Some(fork) = self.fork else { return Ok(self.end) };
        let index = fork + 1;
        Ok(self.hash_at(location, index).await?.map_or(self.end, |hash| HistoryPoint { index, hash }))
    }

    /// The part up to one of its points.
    fn until(&self, end: HistoryPoint) -> History {
        let begun = self.files.iter().filter(|file| file.name.first <= end.index);
        History {
            legacy_until: self.legacy_until.map(|until| until.min(end.index)),
            files: begun.map(|file| LogFile { until: file.until.min(end.index), ..*file }).collect(),
            backups: self.backups.iter().filter(|backup| backup.index <= end.index).cloned().collect(),
            start: self.start,
            end,
            fork: None,
        }
    }

    /// Adds a later part of the same history.
    fn extend(&mut self, part: &History) {
        self.files.extend_from_slice(&part.files);
        self.files.sort();
        self.backups.extend_from_slice(&part.backups);
        self.end = self.end.max(part.end);
    }
}
