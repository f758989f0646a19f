//! Searches a cluster's archived log from its end for a write of a registrar or of staff.

use super::LiveCluster;
use crate::{
    BackupCatalog, BackupError, BackupLocation,
    history::{Choice, describe_write},
    log_archive::{self, LogFile, LogFileName},
};
use futures_util::future::try_join_all;
use raft::LoggedEntry;
use registry::{Command, Timestamp};

/// A cluster that runs commits every second, and an election takes a few.
const SILENCE_MAX_MS: i64 = 10_000;
/// How many files are downloaded at once, if the last one has no write.
const READS_AT_ONCE: usize = 16;

/// What may hide a write.
#[derive(Clone, Debug)]
pub(crate) enum Obstacle {
    DamagedFile(LogFileName),
    /// A fork that awaits a choice.
    Fork,
}

impl Obstacle {
    /// A sentence for the operator. `location` is the cluster's folder.
    pub(crate) fn describe(&self, location: &BackupLocation) -> String {
        let reason = match self {
            Obstacle::DamagedFile(name) => format!("{location}/{} is damaged", name.file()),
            Obstacle::Fork => "its backups have several histories".to_owned(),
        };
        format!(
            "it is unknown whether cluster {} has taken writes beside another, because {reason}",
            location.cluster_id()
        )
    }

    async fn is_gone(&self, location: &BackupLocation) -> Result<bool, BackupError> {
        match self {
            Obstacle::DamagedFile(name) => Ok(!location.exists(&name.file()).await?
                || log_archive::read_if_sound(location, *name).await?.is_some()),
            Obstacle::Fork => match BackupCatalog::load(location.clone()).await?.follow(None).await {
                Err(BackupError::Forked(_)) => Ok(false),
                followed => followed.map(|_| true),
            },
        }
    }
}

/// What a cluster did after an instant. A later search reads only what is new.
#[derive(Debug, Default)]
pub(super) struct Activity {
    pub(super) has_write: bool,
    /// The first obstacle that the searches have met. Once it is gone, they begin again.
    obstacle: Option<Obstacle>,
    /// The times of the commands right before and after the instant.
    before: Option<Timestamp>,
    after: Option<Timestamp>,
    /// The last entry of the searches that have ended.
    searched: Option<u64>,
    /// The choice among histories that they followed, and the files from about that entry on.
    choice: Option<Choice>,
    listed: Vec<LogFile>,
}

impl Activity {
    /// Why it is unknown whether there was a write.
    pub(super) fn doubt(&self, location: &BackupLocation) -> Option<String> {
        if self.has_write {
            return None;
        }
        self.obstacle.as_ref().map(|obstacle| obstacle.describe(location))
    }

    /// Whether the log shows that the cluster was stopped or paused at the instant.
    pub(super) fn was_down(&self) -> bool {
        self.before.zip(self.after).is_some_and(|(before, after)| after > before.plus_ms(SILENCE_MAX_MS))
    }

    /// The search goes back to `instant`. Writes before the cluster's own release don't count.
    pub(super) async fn search(
        &mut self,
        cluster: LiveCluster<'_>,
        instant: Option<Timestamp>,
    ) -> Result<(), BackupError> {
        let LiveCluster { location, since } = cluster;
        let choice = Choice::read(location).await?;
        let is_cleared = match &self.obstacle {
            Some(obstacle) => Box::pin(obstacle.is_gone(location)).await?,
            None => false,
        };
        if is_cleared || choice != self.choice {
            *self = Activity { choice, ..Activity::default() };
        }

        // Listing a busy month takes minutes, so a later search begins with the end.
        let mut listed = Vec::new();
        if let Some(index) = self.searched {
            listed = log_archive::files_from(location, None, index).await?;
            if listed == self.listed {
                return Ok(());
            }
        }
        let files = if self.searched.is_some() && self.choice.is_none() {
            listed.clone()
        } else {
            self.files_of_history(location).await?
        };

        let mut search =
            Search { location, since, instant, hold: Hold::Ended, last: self.searched, has_ended: false };
        search.read(self, files).await?;
        self.searched = search.last;
        self.listed = listed;
        Ok(())
    }

    /// A rejected history may have higher indexes or later times than the registry's.
    async fn files_of_history(&mut self, location: &BackupLocation) -> Result<Vec<LogFile>, BackupError> {
        let history = match BackupCatalog::load(location.clone()).await?.follow(None).await {
            Err(BackupError::Forked(_)) => {
                self.obstacle = Some(Obstacle::Fork);
                None
            }
            followed => followed?.history,
        };
        log_archive::files_from(location, history.as_deref(), self.searched.unwrap_or(0)).await
    }
}

/// An operator can end the hold again, which changes nothing. Only the first such command is the release.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Hold {
    /// The search is still after the release.
    Ended,
    /// It has passed a command that may be the release. A write before that counts if there is an earlier one.
    Possible { has_write: bool },
}

struct Search<'a> {
    location: &'a BackupLocation,
    /// The time of the cluster's marker, which is at or after its release.
    since: Timestamp,
    instant: Option<Timestamp>,
    hold: Hold,
    /// The last entry that was seen.
    last: Option<u64>,
    has_ended: bool,
}

impl Search<'_> {
    async fn read(&mut self, activity: &mut Activity, mut files: Vec<LogFile>) -> Result<(), BackupError> {
        // A legacy name doesn't say where the file ends.
        files.sort_by_key(|file| file.name.span.map_or(file.name.first, |_| file.until));
        let mut count = 1;
        while !files.is_empty() && !self.has_ended {
            let batch = files.split_off(files.len().saturating_sub(count));
            count = READS_AT_ONCE;
            let mut reads = Vec::new();
            for file in &batch {
                reads.push(log_archive::read_if_sound(self.location, file.name));
            }
            let contents = try_join_all(reads).await?;

            for (file, content) in batch.iter().zip(contents).rev() {
                let Some(content) = content else {
                    let is_new = Some(file.until) > activity.searched;
                    if is_new && !self.has_ended && self.hold != (Hold::Possible { has_write: false }) {
                        activity.obstacle.get_or_insert(Obstacle::DamagedFile(file.name));
                    }
                    continue;
                };
                for logged in content.entries.iter().rev().filter(|(index, _)| *index <= file.until) {
                    self.has_ended = self.has_ended || self.ends_at(activity, logged);
                }
            }
        }
        Ok(())
    }

    /// Notes an entry, and returns whether no earlier one matters.
    fn ends_at(&mut self, activity: &mut Activity, logged: &LoggedEntry) -> bool {
        let (index, entry) = logged;
        if Some(*index) <= activity.searched {
            return true;
        }
        self.last = self.last.max(Some(*index));
        let Some(entry) = entry else { return false };

        if Some(entry.at) <= self.instant {
            activity.before = activity.before.max(Some(entry.at));
            return true;
        }
        activity.after = Some(activity.after.map_or(entry.at, |after| after.min(entry.at)));

        match (&entry.request.command, &mut self.hold) {
            (Command::RestoreHold(_), _) if entry.at > self.since => {}
            (Command::RestoreHold(command), _) if command.is_on => return true,
            (Command::RestoreHold(_), hold) => {
                activity.has_write = *hold == Hold::Possible { has_write: true };
                *hold = Hold::Possible { has_write: false };
            }
            (_, Hold::Possible { has_write }) => *has_write |= describe_write(logged).is_some(),
            (_, Hold::Ended) => activity.has_write = describe_write(logged).is_some(),
        }
        activity.has_write
    }
}
