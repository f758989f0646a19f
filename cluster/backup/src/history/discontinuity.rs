//! Records a fork that looks like a gap, because the two histories have no index in common.

use super::HistoryPoint;
use crate::{BackupError, BackupLocation};

const FOLDER: &str = "history/discontinuities";

/// What begins after a gap, at the entry `until` or before, doesn't continue the history with the point `after`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Discontinuity {
    pub(crate) after: HistoryPoint,
    pub(crate) until: u64,
}

impl Discontinuity {
    pub(crate) fn file(self) -> String {
        format!("{FOLDER}/{}-{}", self.after, self.until)
    }

    pub(crate) fn parse(name: &str) -> Option<Discontinuity> {
        let (after, until) = name.rsplit_once('-')?;
        Some(Discontinuity { after: after.parse().ok()?, until: until.parse().ok()? })
    }

    pub(crate) async fn write(self, location: &BackupLocation) -> Result<(), BackupError> {
        location.create(&self.file(), "This file's name records a fork.\n".into()).await.map(drop)
    }

    pub(super) async fn list(location: &BackupLocation) -> Result<Vec<Discontinuity>, BackupError> {
        let names = location.files(FOLDER, None).await?;
        Ok(names.iter().filter_map(|name| Discontinuity::parse(name)).collect())
    }
}
