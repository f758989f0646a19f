//! Describes histories, so that an operator can tell which is the registry's.

use super::{History, HistoryPoint, Survey};
use crate::{BackupCatalog, BackupError, BackupLocation, log_archive};
use raft::LoggedEntry;
use registry::Actor;
use serde::Serialize;
use std::fmt;

/// In how many files the last write is sought. An idle registry writes that many in about three days.
const SEARCHED_FILES_MAX: usize = 500;

#[derive(Clone, Debug, Default, Serialize)]
pub struct HistorySummary {
    /// The value for `--history`.
    pub id: HistoryPoint,
    pub is_chosen: bool,
    /// The last entry that it shares with another history, if the archive has that.
    pub fork: Option<u64>,
    /// Its last entry, and the time of its last command.
    pub end: u64,
    pub end_time: Option<String>,
    /// The last command of a registrar or of staff since the fork, with its time.
    pub last_write: Option<String>,
    /// Whether all its log since the fork was searched for that.
    is_search_complete: bool,
    /// The node and machine that wrote its last file.
    pub writer: Option<String>,
    /// How many full backups it has.
    pub backups: usize,
}

/// Describes an entry if it is a write of a registrar or of staff.
pub(crate) fn describe_write(logged: &LoggedEntry) -> Option<String> {
    let entry = logged.1.as_ref()?;
    let command = &entry.request.command;
    let is_write = entry.request.by != Actor::System && command.is_journalled();
    is_write.then(|| format!("{} {} {}", entry.at, command.name(), command.object().escape_debug()))
}

impl HistorySummary {
    async fn read(location: &BackupLocation, history: &History) -> Result<HistorySummary, BackupError> {
        let mut summary = HistorySummary {
            id: history.id(location).await?,
            fork: history.fork,
            end: history.end.index,
            backups: history.backups.len(),
            ..HistorySummary::default()
        };
        let first = history.fork.map_or(0, |fork| fork + 1);
        let mut files = log_archive::files_from(location, Some(history), first).await?;
        files.retain(|file| file.until >= first);
        files.sort_by_key(|file| file.until);
        summary.is_search_complete = files.len() <= SEARCHED_FILES_MAX;

        let mut end_time = history.backups.last().map(|backup| backup.at());
        for file in files.iter().rev().take(SEARCHED_FILES_MAX) {
            let Some(mut content) = log_archive::read_if_sound(location, file.name).await? else {
                summary.is_search_complete = false;
                continue;
            };
            content.entries.retain(|(index, _)| (first..=file.until).contains(index));
            end_time =
                end_time.max(content.entries.iter().filter_map(|(_, entry)| Some(entry.as_ref()?.at)).max());
            summary.writer.get_or_insert(content.writer);
            summary.last_write = content.entries.iter().rev().find_map(describe_write);
            if summary.last_write.is_some() {
                break;
            }
        }
        summary.end_time = end_time.map(|time| time.to_string());
        Ok(summary)
    }
}

impl fmt::Display for HistorySummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "  --history {}{}", self.id, if self.is_chosen { " (chosen)" } else { "" })?;
        match self.fork {
            Some(fork) => writeln!(f, "      fork:        after entry {fork}")?,
            None => writeln!(f, "      fork:        not in the archive")?,
        }
        let no_write =
            if self.is_search_complete { "none since the fork" } else { "none in its newest files" };
        writeln!(f, "      last write:  {}", self.last_write.as_deref().unwrap_or(no_write))?;
        writeln!(f, "      writer:      {}", self.writer.as_deref().unwrap_or("unknown"))?;
        let time = self.end_time.as_deref().unwrap_or("an unknown time");
        write!(f, "      end:         entry {} of {time}; full backups: {}", self.end, self.backups)
    }
}

impl Survey {
    pub(super) async fn summaries(&self) -> Result<Vec<HistorySummary>, BackupError> {
        let chosen = self.chosen().await?;
        let mut all = Vec::new();
        for (position, history) in self.histories.iter().enumerate() {
            let summary = HistorySummary::read(&self.location, history).await?;
            all.push(HistorySummary { is_chosen: chosen == Some(position), ..summary });
        }
        Ok(all)
    }

    /// All histories, each after a line break.
    pub(crate) async fn list(&self) -> Result<String, BackupError> {
        let summaries = self.summaries().await?;
        Ok(Vec::from_iter(summaries.iter().map(|summary| format!("\n{summary}"))).concat())
    }
}

impl BackupCatalog {
    /// Describes the histories in the cluster's folder.
    ///
    /// # Errors
    /// The location can't be read.
    pub async fn histories(&self) -> Result<Vec<HistorySummary>, BackupError> {
        Survey::run(self, 0).await?.summaries().await
    }
}
